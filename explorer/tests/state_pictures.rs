//! The table that a protocol provides for its states must show the effect of a seeded bug.

use crate::common::{FOUND, FoundPath, search_for};
use checker::Engine;
use serde_json::{Value, json};

/// Returns the protocol's table for the state in which a seeded bug violates a property, and the names of the
/// actors.
fn last_view(bug: &str) -> (Value, Vec<String>) {
    let found = FOUND.iter().find(|found| found.bug == bug);
    last_view_of(found.unwrap_or_else(|| panic!("{bug} is not found quickly")))
}

fn last_view_of(found: &FoundPath) -> (Value, Vec<String>) {
    let view = json!(found.path.last().view);
    let names = found.path.last().actors.iter().map(|actor| actor.name.clone()).collect();
    (view, names)
}

fn texts(list: &Value) -> Vec<&str> {
    list.as_array().expect("a list").iter().map(|text| text.as_str().expect("a text")).collect()
}

#[test]
#[ignore = "slow"]
fn every_state_has_the_logs_ballots_or_epochs_view_of_its_protocol() {
    for found in FOUND.iter() {
        let trace = found.trace();
        assert!(["logs", "ballots", "epochs"].contains(&trace.view.as_str()), "{}", found.bug);
        let states =
            std::iter::once(&found.path.initial).chain(found.path.steps.iter().map(|s| &s.1));
        for state in states {
            let view = json!(state.view);
            assert_eq!(view["kind"], trace.view, "{}", found.bug);
            let crashed = state.actors.iter().filter(|actor| actor.crashed).count();
            if let Some(servers) = view["servers"].as_array() {
                let shown = servers.iter().filter(|server| server["role"] == "crashed").count();
                assert_eq!((servers.len(), shown), (state.actors.len(), crashed));
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn the_logs_view_of_raft_shows_two_leaders_of_one_term() {
    let (view, names) = last_view("raft votes-twice");
    let servers = view["servers"].as_array().expect("servers");
    let leaders: Vec<_> = servers.iter().filter(|server| server["role"] == "leader").collect();
    assert_eq!(leaders.len(), 2, "{view}");
    assert_eq!(leaders[0]["term"], leaders[1]["term"]);
    let shown: Vec<_> = servers.iter().map(|server| server["name"].clone()).collect();
    assert_eq!(shown, names);
}

#[test]
#[ignore = "slow"]
fn the_ballots_view_of_paxos_shows_a_second_chosen_value() {
    // Most of these bugs violate another property before `agreement`, so the search looks only for violations
    // of `agreement`.
    let bugs = ["any-vote-of-last-round", "collision-is-free", "recovers-without-quorum"];
    let find = |bug| search_for(Some("agreement"), "fast-paxos", bug, Engine::Quorate, 30_000);
    let more: Vec<FoundPath> = bugs.into_iter().filter_map(find).collect();
    let mut seen = 0;
    for found in FOUND.iter().filter(|found| found.property == "agreement").chain(&more) {
        let (view, names) = last_view_of(found);
        if view["kind"] != "ballots" {
            continue;
        }
        seen += 1;
        assert!(texts(&view["chosen"]).len() >= 2, "{}: {view}", found.bug);
        let columns = texts(&view["columns"]);
        assert!(columns.iter().all(|column| names.iter().any(|name| name == column)));
        let rows = view["rows"].as_array().expect("rows");
        for row in rows {
            assert_eq!(row["cells"].as_array().expect("cells").len(), columns.len());
            let Some(chosen) = row["chosen"].as_str() else { continue };
            assert!(texts(&row["proposed"]).contains(&chosen), "{}: {row}", found.bug);
        }
    }
    assert!(seen >= 3, "{seen} paths to two chosen values");
}

#[test]
#[ignore = "slow"]
fn the_epochs_view_of_zab_shows_the_stable_storage_of_crashed_servers() {
    let found = FOUND.iter().filter(|found| found.bug.starts_with("zab "));
    let mut transactions = 0;
    for found in found {
        for (_, state) in &found.path.steps {
            let view = json!(state.view);
            for (server, actor) in
                view["servers"].as_array().expect("servers").iter().zip(&state.actors)
            {
                if actor.crashed && !actor.storage.is_null() {
                    assert_eq!(server["current_epoch"], actor.storage["current_epoch"]);
                    let entries = server["entries"].as_array().expect("entries");
                    let stored = actor.storage["history"].as_array().expect("a history");
                    assert_eq!(entries.len(), stored.len(), "{}", found.bug);
                }
                transactions += server["entries"].as_array().expect("entries").len();
            }
        }
    }
    assert!(transactions > 0, "some history is not empty");
}

#[test]
#[ignore = "slow"]
fn the_table_of_a_protocol_has_a_whole_row_for_each_actor_in_every_state() {
    let mut protocols = std::collections::BTreeSet::new();
    for found in FOUND.iter() {
        let (mut walk, mut actions) = (found.instance.begin(), found.actions().into_iter());
        while let Some(table) = walk.table() {
            protocols.insert(found.instance.protocol());
            let actors = walk.state().actors;
            assert_eq!(table.rows.len(), actors.len(), "{}", found.bug);
            for (row, actor) in table.rows.iter().zip(actors) {
                assert_eq!((&row.name, row.cells.len() + 1), (&actor.name, table.columns.len()));
                assert_eq!(row.cells[0].text == "crashed", actor.crashed, "{}", found.bug);
            }
            if walk.script().is_none() {
                let Some(action) = actions.next() else { break };
                walk.take(&action).expect("the path that was found");
            }
        }
    }
    assert_eq!(protocols.len(), 8, "{protocols:?}");
}

#[test]
#[ignore = "slow"]
fn the_bug_shows_in_a_step_before_which_all_fields_are_right() {
    let mut shown = 0;
    for found in FOUND.iter() {
        let Some(effect) = found.trace().witness.and_then(|witness| witness.bug_effect) else {
            continue;
        };
        shown += 1;
        let right = explorer::Subject { bug: None, ..found.subject.clone() };
        let right = right.instance(models::PROTOCOLS).expect("the instance without the bug");
        let mut walk = right.begin();
        for (action, state) in &found.path.steps[..effect.step - 1] {
            if walk.script().is_none() {
                walk.take(action).unwrap_or_else(|error| panic!("{}: {error}", found.bug));
            }
            for (due, now) in walk.state().actors.iter().zip(&state.actors) {
                assert_eq!(due.fields, now.fields, "{}", found.bug);
            }
        }
    }
    assert!(shown * 10 >= FOUND.len() * 8, "{shown} of {} bugs show in a step", FOUND.len());
}
