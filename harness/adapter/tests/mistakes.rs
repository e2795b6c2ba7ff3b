//! The mistakes of an adapter are named, and do not count against its servers.

use adapter::{Check, Event, Outbox, Server};
use serde_json::{Value, json};

use crate::toy::{error, toy, verdict};

#[test]
fn fields_that_look_misplaced_or_misspelt_are_named_and_others_are_not() {
    let answer = json!({"state": {"term": 0, "comit_index": 0, "votes": [], "voted_for": null}, "timer": [], "role": "x", "note": 1});
    let check = toy(move |_, _| answer.clone()).declare("event", json!({})).declare("servers", 2);
    assert_eq!(
        check.run().expect("a verdict").facts.ignored_fields,
        [
            "`comit_index` in `state` is ignored; did you mean `commit_index`?",
            "`event` in the answer to `begin` is ignored; did you mean `events`?",
            "`role` is ignored; did you mean `role` in `state`?",
            "`servers` in the answer to `begin` is ignored; did you mean `servers` in `bounds`?",
            "`timer` is ignored; did you mean `timers`?",
        ]
    );
    assert!(
        error(toy(|_, _| json!({"state": {"term": 0}, "invariant": {"fine": false}})))
            .contains("`invariants`?")
    );
    assert!(error(toy(|_, _| json!({"state": {"aplied": []}}))).contains("`applied`?"));
}

#[test]
fn an_unknown_request_an_unwritable_answer_and_a_hidden_compaction_are_no_violations() {
    let with_log = |index: u64| json!({"state": {"term": 1, "log": [{"term": 1, "index": index}]}});
    let restarting = |answer: Value| {
        toy(
            move |_, question| {
                if question["do"] == "restart" { answer.clone() } else { with_log(1) }
            },
        )
        .set("crashes", 1)
    };
    for text in [
        "KeyError: 'restart'",
        "unknown request: restart",
        "Object of type set is not JSON serializable",
    ] {
        assert!(
            error(restarting(json!({"error": text}))).starts_with("the adapter itself has failed"),
            "{text}"
        );
    }
    assert!(error(restarting(with_log(2))).contains("`snapshot_index`"));
    assert_eq!(
        verdict(restarting(json!({"error": "unknown peer after restart"}))),
        ("no error", 2)
    );
}

struct BadDump(bool);

impl Server for BadDump {
    type Message = ();

    fn step(&mut self, event: Event<()>, _: &mut Outbox<()>) {
        self.0 = event != Event::Start;
    }

    fn timers(&self) -> Vec<&'static str> {
        Vec::new()
    }

    fn state(&self) -> Value {
        json!({"term": 0})
    }

    fn dump(&self) -> Value {
        assert!(!self.0, "cannot dump");
        Value::Null
    }
}

#[test]
fn a_panic_outside_of_a_step_is_no_violation() {
    assert!(error(Check::of(|_, _| BadDump(false))).contains("cannot dump"));
}
