//! A check without bounds grows them, says what it has exhausted, and passes only after a change of leader.

use checker::Verdict;
use implementation::Check;
use serde_json::{Value, json};

use crate::toy::{count, unbounded_toy};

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
    assert_eq!((stages[0].result, stages[0].size), ("sampled", 400));
    assert!(
        stages
            .iter()
            .any(|stage| stage.result == "exhausted" && stage.bounds.contains(&("elections", 6)))
    );
    assert_eq!(
        stages.last().map(|stage| (stage.result, stage.unit)),
        Some(("exhausted", "set-state"))
    );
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
fn the_largest_scope_that_has_ended_is_the_result() {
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
        (Verdict::Holds, 2, &["exhausted", "unfinished"][..])
    );
}
