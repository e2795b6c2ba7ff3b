//! Simulations of real code step live servers, need no dump, and draw only faults that the servers should survive.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use adapter::Check;
use checker::Verdict;
use serde_json::{Value, json};
use simulation::{Outcome, Settings, Symptom};

use crate::toy::{count, toy};

fn simulate(check: Check) -> Outcome {
    check.simulate(&Settings::with_runs(64)).unwrap_or_else(|error| panic!("{error}"))
}

#[test]
fn a_violation_behind_hidden_state_is_found_and_shrunk() {
    let check = toy(|memory, question| {
        let is_fine = question["do"] != "timeout" || count(memory, "hidden") < 5;
        json!({"state": {}, "timers": ["Election"], "invariants": {"fine": is_fine}, "dump": fastrand::u32(..)})
    });
    let finding = simulate(check).finding.expect("a violation");
    assert_eq!((finding.violated(), finding.path.len()), (Some("fine"), 5));
    assert!(finding.path.initial.actors.len() <= 3);
}

#[test]
fn servers_that_are_not_deterministic_get_no_verdict() {
    let check = toy(|_, question| {
        let dice = (question["do"] == "timeout").then(|| fastrand::u64(..));
        json!({"state": {"dice": dice}, "timers": ["Election"], "invariants": {"fine": dice.is_none()}})
    });
    let error = check.simulate(&Settings::with_runs(8)).err().expect("an error").to_string();
    assert!(error.contains("is not deterministic"), "{error}");
}

#[test]
fn messages_are_duplicated_only_if_the_adapter_allows_it() {
    let check = || {
        toy(|memory, question| {
            let is_once = question["do"] != "deliver" || count(memory, "heard") == 1;
            let sends = question["do"] == "start" && question["at"] == "S1";
            json!({"state": {}, "dump": memory, "sent": sends.then(|| json!([{"to": "S2", "message": "a"}])), "invariants": {"once": is_once}})
        })
    };
    let verdict =
        |check: Check| check.simulate(&Settings::with_runs(400)).expect("an outcome").verdict;
    assert_eq!(verdict(check()), Verdict::Holds);
    assert_eq!(verdict(check().declare("bounds", json!({"duplicates": 1}))), Verdict::Violated);
}

#[test]
fn reads_alternate_with_commands() {
    let seen = Arc::new(Mutex::new(BTreeSet::new()));
    let shared = Arc::clone(&seen);
    let check = toy(move |memory, question| {
        if let Some((kind, fields)) =
            question["message"].as_object().and_then(|one| one.iter().next())
        {
            let number = fields.get("command").unwrap_or(&fields["read"]);
            *memory =
                format!("{}{}{number}", memory.as_str().unwrap_or_default(), &kind[6..7]).into();
            shared.lock().expect("no panic").insert(memory.to_string());
        }
        json!({"state": {}})
    });
    simulate(
        check.declare("clients", "register").set("servers", 1).set("commands", 4).set("reads", 2),
    );
    assert!(seen.lock().expect("no panic").contains(r#""C1R1C2R2C3C4""#), "{seen:?}");
}

#[test]
fn a_server_that_commits_nothing_after_a_restart_is_only_suspected() {
    let server = |is_faulty: bool| {
        let check = toy(move |memory: &mut Value, question| {
            match question["do"].as_str() {
                Some("restart") => memory["stuck"] = is_faulty.into(),
                Some("command") if memory["stuck"] != true => drop(count(memory, "commit")),
                _ => {}
            }
            json!({"state": {"commit_index": memory["commit"].as_u64().unwrap_or(0)}})
        });
        simulate(check.set("servers", 1).set("crashes", 1).set("commands", 2))
    };
    let correct = server(false);
    assert_eq!((correct.verdict, correct.summary.recoveries.recovered), (Verdict::Holds, 14));
    let faulty = server(true);
    assert_eq!(faulty.verdict, Verdict::Inconclusive);
    let finding = faulty.finding.expect("a suspicion");
    assert!(
        matches!(&finding.symptom, Symptom::Suspicion(seen) if seen.starts_with("nothing new is committed"))
    );
    assert_eq!(
        (finding.path.len(), finding.saved()),
        (4, None),
        "a crash, a restart, a command, and the end"
    );
}

/// S1 leads after ten ticks, commits each command at once, and tells S2.
fn pair(is_deaf: bool) -> Outcome {
    let check = toy(move |memory, question| {
        let mut sent = Value::Null;
        match question["do"].as_str() {
            Some("timeout") if question["at"] == "S1" => {
                memory["leads"] = (count(memory, "ticks") >= 10).into()
            }
            Some("command") if memory["leads"] == true => {
                sent = json!([{"to": "S2", "message": {"Commit": count(memory, "commit")}}]);
            }
            Some("deliver") if !is_deaf => memory["commit"] = question["message"]["Commit"].clone(),
            _ => {}
        }
        let role = if memory["leads"] == true { "leader" } else { "follower" };
        let state = json!({"role": role, "commit_index": memory["commit"].as_u64().unwrap_or(0)});
        json!({"state": state, "timers": ["Tick"], "sent": sent})
    });
    simulate(check.set("servers", 2).set("elections", 0))
}

#[test]
fn a_timer_may_be_a_tick_and_followers_have_to_catch_up() {
    let correct = pair(false).summary;
    assert_eq!(correct.recoveries.recovered, 14);
    assert_eq!(correct.doubt(), Some("a `sometimes` property was not reached"));
    let symptom = pair(true).finding.expect("a suspicion").symptom;
    assert!(
        matches!(symptom, Symptom::Suspicion(seen) if seen.starts_with("S2 does not catch up"))
    );
}
