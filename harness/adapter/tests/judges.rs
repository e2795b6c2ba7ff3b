//! What an adapter says about all servers together: invariants, goals, how many are down, and how many lead.

use std::collections::BTreeSet;
use std::sync::Mutex;

use adapter::Check;
use serde_json::{Value, json};

use crate::toy::{combinations, count, error, toy, unbounded_toy, verdict};

/// Each server counts its timeouts up to 2, on its disk.
fn counting(memory: &mut Value, question: &Value) -> Value {
    if question["do"] == "timeout" {
        count(memory, "count");
    }
    json!({"state": {"count": memory["count"]}, "dump": [memory], "timers": (memory["count"] != 2).then_some(["t"])})
}

#[test]
fn each_combination_is_asked_once_by_all_stages_and_threads() {
    static ASKED: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    let check = unbounded_toy(counting).declare("bounds", json!({"servers": 2, "commands": 0}));
    check
        .invariant("is new", |states| {
            ASKED.lock().expect("no panic").insert(json!(states).to_string())
        })
        .assert_holds();
    // Each server has three states or is down, but not both are down.
    assert_eq!(ASKED.lock().expect("no panic").len(), 4 * 4 - 1);
}

#[test]
fn an_invariant_across_servers_is_found_with_bounded_and_unbounded_faults() {
    let check = || {
        let check = toy(counting).set("elections", 6).set("crashes", 1);
        check.invariant("one is behind", |states| {
            states.values().filter(|state| state["count"] == 2).count() < 3
        })
    };
    assert_eq!(verdict(check()), ("one is behind", 6));
    assert_eq!(verdict(check().unbounded_faults()), ("one is behind", 6));
    assert_eq!(verdict(check().skip("one is behind")).0, "holds");
}

#[test]
fn a_goal_has_to_be_true_once_and_a_check_without_random_runs_says_so() {
    let check = |count: u64| {
        toy(counting)
            .set("servers", 2)
            .goal("counted", move |states| states["S2"]["count"] == count)
    };
    let violated = |check: Check| {
        let outcome = check.simulate(&simulation::Settings::with_runs(4)).expect("a verdict");
        outcome.finding.map(|finding| finding.violated())
    };
    assert_eq!(violated(check(2)), None);
    assert_eq!(violated(check(1).set("elections", 0)), None);
    assert_eq!(violated(check(3)), Some(Some("counted")));
    assert_eq!(violated(check(3).skip("counted")), None);
    assert_eq!(verdict(check(3)).0, "counted");
    assert_eq!(check(2).run().expect("a verdict").facts.goals_reached, ["counted"]);
    let facts = check(3)
        .options(checker::Options { keep_going: true, ..Default::default() })
        .run()
        .expect("a verdict")
        .facts;
    assert!(facts.not_explored.contains(&"goals") && facts.goals_reached.is_empty());
}

#[test]
fn a_wrong_verdict_is_refused_with_its_request_and_its_field() {
    for (later, reason) in [
        (r#"{"error":"KeyError"}"#, "an `error` in place of `invariants`"),
        (r#"{"invariants":{"fine":1}}"#, "`fine` in `invariants` is neither true nor false"),
        (r#"{"goals":{"fine":true}}"#, "`fine` is in the `invariants` of some answers"),
        (r#"{"goals":[]}"#, "`goals` is not an object"),
        ("[]", "neither `invariants` nor `goals`"),
        ("fine", "not JSON"),
    ] {
        let check = Check::answering(move |_| {
            Box::new(move |question| match question.contains("judge") {
                true if question.contains("true") => later.to_owned(),
                true => json!({"invariants": {"fine": true}}).to_string(),
                false => json!({"judges": true, "state": {"has": question.contains("command")}})
                    .to_string(),
            })
        });
        let message = error(check.set("crashes", 0));
        assert!(message.contains(reason) && message.contains(r#"→ {"do":"judge""#), "{message}");
    }
    let throwing =
        toy(counting).set("crashes", 1).invariant("has S1", |states| states["S1"].is_object());
    assert!(error(throwing).contains("`has S1`: panic"));
}

#[test]
fn no_more_servers_are_down_or_recovering_than_the_bound_allows() {
    let fewest_up = |down: usize, unbounded: bool| {
        let check = toy(|memory, question| {
            if question["do"] != "command" {
                *memory = (question["do"] == "restart").into();
            }
            let timers = (*memory == true).then_some(["recover"]);
            json!({"state": {"recovering": memory, "seen": timers.map_or("up", |_| "")}, "timers": timers, "dump": {}})
        });
        let check = if unbounded { check.unbounded_faults() } else { check };
        let all = combinations(check.set("crashes", 3).set("heartbeats", 3).set("down", down));
        all.iter().map(|seen| seen.matches("up").count()).min()
    };
    for unbounded in [false, true] {
        assert_eq!([1, 2, 3].map(|down| fewest_up(down, unbounded)), [2, 1, 0].map(Some));
    }
}

#[test]
fn several_leaders_in_a_term_need_the_declaration_that_the_violation_suggests() {
    let check = |commits: u64| {
        toy(move |memory, question| {
            if question["do"] == "timeout" {
                *memory = json!([{"term": 1, "leader": question["at"]}]);
            }
            let (role, commit) = if memory.is_null() { ("follower", 0) } else { ("leader", commits) };
            json!({"state": {"term": 1, "role": role, "log": memory, "commit": commit}, "timers": ["t"]})
        })
        .skip("committed entry on a quorum")
    };
    assert!(check(0).run().expect("a verdict").to_string().contains(r#""several_leaders":true"#));
    let declared =
        |commits| check(commits).declare("several_leaders", true).run().expect("a verdict");
    assert_eq!(
        [declared(0).violated(), declared(1).violated()],
        [None, Some("state machine safety")]
    );
    let unchecked =
        declared(0).facts.unchecked.into_iter().filter(|one| one.ruled_out_by.is_some());
    assert_eq!(Vec::from_iter(unchecked.map(|one| one.name)), ["election safety", "log matching"]);
}
