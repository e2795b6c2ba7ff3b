//! A check without bounds grows them, says what it has exhausted, and passes only after a change of leader.

use adapter::Check;
use checker::Verdict;
use serde_json::{Value, json};

use crate::toy::{count, see, unbounded_toy};

/// Two servers, of which S1 leads after one timeout, and S2 after this many.
fn rivals(timeouts: u64) -> Check {
    let check = unbounded_toy(move |memory: &mut Value, question| {
        let (term, needed) = if question["at"] == "S1" { (1, 1) } else { (2, timeouts) };
        let ticks = memory["ticks"].as_u64().unwrap_or(0);
        let ticks = if question["do"] == "timeout" && ticks < needed {
            count(memory, "ticks")
        } else {
            ticks
        };
        let role = if ticks == needed { "leader" } else { "follower" };
        json!({"state": {"term": term, "role": role}, "timers": ["tick"], "dump": ticks})
    });
    check.declare("bounds", json!({"servers": 2, "crashes": 0, "commands": 0}))
}

#[test]
fn bounds_grow_until_the_leader_changes_unless_they_are_set() {
    let outcome = rivals(5).run().expect("a verdict");
    assert_eq!(outcome.verdict, Verdict::Holds);
    let stages = &outcome.facts.stages;
    assert_eq!((stages[0].result, stages[0].unit), ("exhausted", "set-state"));
    assert_eq!((stages[1].result, stages[1].size), ("sampled", 480));
    assert!(
        stages
            .iter()
            .any(|stage| stage.result == "exhausted" && stage.bounds.contains(&("elections", 6)))
    );
    assert_eq!((stages[2].result, stages[2].unit), ("exhausted", "set-state"));
    let timers: Vec<_> =
        outcome.facts.timers.iter().map(|timer| (&*timer.name, timer.bound)).collect();
    assert_eq!(timers, [("tick", "elections"), ("tick", "heartbeats")]);

    let text = |check: Check| check.run().expect("a verdict").to_string();
    assert!(text(rivals(5).set("elections", 2)).ends_with("`the leader changes` is never reached"));
    assert!(text(rivals(5).set("elections", 1)).starts_with("holds"));
    let sampled = rivals(1000).simulate(&simulation::Settings::with_runs(16)).expect("an outcome");
    assert_eq!(
        (sampled.verdict, sampled.summary.never_reached()),
        (Verdict::Inconclusive, vec!["the leader changes"])
    );
}

#[test]
fn a_limit_on_states_gives_no_pass_for_a_smaller_scope() {
    // After a heartbeat, the server counts without end.
    let check = unbounded_toy(|memory, question| {
        let counts = question["do"] == "deliver" || question["do"] == "timeout";
        let sent = counts.then(|| json!([{"to": "S1", "message": count(memory, "sent")}]));
        if question["do"] == "command" {
            count(memory, "commands");
        }
        json!({"state": {"role": "leader"}, "timers": ["t"], "sent": sent, "dump": memory, "invariants": {"fine": true}})
    });
    let mut options = checker::Options::default();
    options.limits.states = Some(50);
    let outcome =
        check.set("servers", 1).set("crashes", 0).options(options).run().expect("a verdict");
    let results: Vec<_> = outcome.facts.stages.iter().map(|stage| stage.result).collect();
    assert_eq!(
        (outcome.verdict, outcome.checked.report.distinct, &*results),
        (Verdict::Inconclusive, 51, &["exhausted", "unfinished"][..])
    );
}

#[test]
fn some_runs_have_five_servers_unless_the_adapter_has_chosen_their_number() {
    let check = || {
        let check = unbounded_toy(|_, question| {
            let is_fine = question["at"] != "S5" || question["do"] == "start";
            json!({"state": {"last": question["do"]}, "invariants": {"fine": is_fine}})
        });
        check.declare("bounds", json!({"crashes": 0, "commands": 1}))
    };
    assert_eq!(check().run().expect("a verdict").violated(), Some("fine"));
    check().declare("bounds", json!({"servers": 3, "crashes": 0, "commands": 1})).assert_holds();
}

#[test]
fn an_adapter_that_cannot_start_five_servers_passes_with_that_stage_skipped() {
    let check = unbounded_toy(|_, question| match question["at"] == "S4" {
        true => json!({"error": "no such server"}),
        false => json!({"state": {"last": question["do"]}, "invariants": {"fine": true}}),
    });
    let outcome =
        check.declare("bounds", json!({"crashes": 0, "commands": 1})).run().expect("a verdict");
    assert_eq!((outcome.verdict, outcome.facts.stages[1].result), (Verdict::Holds, "skipped"));
}

/// Returns the result and size of each stage of a pass, which are the same on one thread and on three. The only server
/// sends itself this many messages, and notes each that arrives.
fn stages_with_messages(
    messages: u8,
    note: fn(&mut Value, &str),
    mut bounds: Value,
) -> Vec<(&'static str, u64)> {
    (bounds["servers"], bounds["stale"]) = (json!(1), json!(1));
    let [alone, together] = [1, 3].map(|threads| {
        let check = unbounded_toy(move |memory, question| {
            let all = (0..messages).map(|number| json!({"to": "S1", "message": number}));
            let sent = (question["do"] == "start").then(|| Value::from_iter(all));
            note(memory, &question["message"].to_string());
            json!({"state": memory, "sent": sent, "invariants": {"fine": true}})
        });
        let options = checker::Options { threads, ..Default::default() };
        let check =
            check.declare("copies", true).declare("bounds", bounds.clone()).options(options);
        let outcome = check.run().expect("a verdict");
        assert_eq!(outcome.verdict, Verdict::Holds);
        Vec::from_iter(outcome.facts.stages.iter().map(|stage| (stage.result, stage.size)))
    });
    assert_eq!(alone, together);
    alone
}

#[test]
#[ignore = "slow"]
fn an_extra_search_ends_at_its_budget_of_states() {
    let flip = |memory: &mut Value, _: &str| memory["bit"] = json!(memory["bit"] != true);
    let stages = stages_with_messages(18, flip, json!({"crashes": 0, "commands": 0}));
    assert!(
        matches!(stages[1..], [("exhausted", 1), ("unfinished", 150_001..150_020)]),
        "{stages:?}"
    );
}

#[test]
#[ignore = "slow"]
fn thorough_a_first_scope_with_too_many_requests_is_tried_on_an_ordered_network() {
    let stages = stages_with_messages(8, see, json!({"crashes": 0, "commands": 0, "elections": 0}));
    assert_eq!((stages[1].0, stages[2]), ("unfinished", ("exhausted", 9)));
}

#[cfg(unix)]
#[test]
fn the_instance_that_fit_has_chosen_has_the_verdict_of_all_stages() {
    /// Only random runs have a ninth command.
    const ADAPTER: &str = r#"
        while read -r line; do
            case $line in
                *begin*) echo '{"bounds":{"servers":1,"crashes":0}}' ;;
                *'"command":9'*) echo '{"error":"full"}' ;;
                *) echo '{"state":{"last":'"$line"'},"invariants":{"fine":true}}' | sed 's/,"repeated":true//' ;;
            esac
        done"#;
    let (request, mut options, watch) = Default::default();
    let command = ["sh", "-c", ADAPTER].map(Into::into);
    let code = adapter::Implementation::connect(&command, &request, Default::default(), &watch)
        .expect("an adapter");
    let fitted = code.fit(&request, &mut options, &watch).expect("bounds");
    let instance = code.listed().instance(&fitted).expect("an instance");
    let checked = instance.check(&options, &watch).expect("a report");
    assert_eq!(instance.judge(&checked).violated, ["no error"]);
    assert_eq!(code.facts(&*instance, &checked).stages[0].result, "violated");
}
