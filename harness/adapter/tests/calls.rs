//! Each call ends once, with its own reply or a timeout, and its id is part of no state.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use adapter::Check;
use serde_json::{Value, json};

use crate::toy::{combinations, count, error, see, toy, verdict};

/// S1 has one call at a time, always with the same request. S2 replies with a number that each command raises.
fn polling(id: fn(&mut Value) -> Value) -> Check {
    let check = toy(move |memory, question| {
        let mut sent = Vec::new();
        match (question["do"].as_str().expect("an action"), question["at"] == "S1") {
            ("crash", _) => return json!({}),
            ("deliver", false) => {
                let version = memory["version"].as_u64().unwrap_or(0);
                sent.push(json!({"to": "S1", "message": version, "reply": question["call"]}));
            }
            ("command", false) => drop(count(memory, "version")),
            ("deliver" | "call_timeout" | "start" | "restart", true) => {
                if question
                    .get("reply")
                    .or(question.get("call"))
                    .is_some_and(|id| *id != memory["open"])
                {
                    return json!({"error": "the end of another call"});
                } else if let Some(version) = question["message"].as_u64() {
                    if Some(version) < memory["version"].as_u64() {
                        return json!({"error": "the reply to an older call"});
                    }
                    memory["version"] = version.into();
                }
                memory["open"] = id(memory);
                sent.push(json!({"to": "S2", "message": "Poll", "call": memory["open"]}));
            }
            _ => {}
        }
        json!({"state": {"version": memory["version"]}, "sent": sent, "invariants": {"true": true}})
    });
    check.declare("calls", true).set("servers", 2)
}

fn counter(memory: &mut Value) -> Value {
    count(memory, "calls").into()
}

#[test]
fn ids_multiply_no_states_and_a_late_reply_answers_no_later_call() {
    // The request or the reply is in flight, before or after the first reply.
    assert_eq!(verdict(polling(counter).set("call-timeouts", 0)), ("holds", 4));
    for network in ["unordered", "ordered"] {
        let faulty =
            |id| verdict(polling(id).set("network", network).set("commands", 1).set("crashes", 1));
        assert_eq!(("holds", faulty(|_| json!(0)).1), faulty(counter), "{network}");
    }
}

#[test]
fn a_duplicated_request_or_reply_answers_no_later_call() {
    let check =
        polling(counter).set("commands", 9).set("duplicates", 9).set("network", "unordered");
    check.simulate(&simulation::Settings::with_runs(100)).expect("a verdict").assert_no_violation();
}

#[test]
fn ids_that_start_does_not_reset_are_the_fault_of_the_adapter() {
    static CALLS: AtomicU64 = AtomicU64::new(0);
    let message = error(polling(|_| CALLS.fetch_add(1, Relaxed).into()));
    assert!(message.contains("the ids in `call` are"), "{message}");
}

#[test]
fn equal_calls_end_in_any_order_each_with_its_own_id() {
    let check = toy(|memory, question| {
        let mut sent = Vec::new();
        let id = question["reply"].as_str().or(question["call"].as_str());
        match (question["do"].as_str().expect("an action"), id) {
            ("start", _) => {
                sent.extend(["a", "b"].map(|id| json!({"to": "S1", "message": "Ask", "call": id})))
            }
            ("deliver", None) => {
                sent.push(json!({"to": "S1", "message": "Yes", "reply": question["call"]}))
            }
            ("deliver", Some(id)) => see(memory, id),
            ("call_timeout", Some(id)) => see(memory, &id.to_uppercase()),
            _ => {}
        }
        json!({"state": {"seen": memory["seen"]}, "sent": sent})
    });
    let all =
        combinations(check.declare("calls", true).set("servers", 1).set("network", "ordered"));
    // The replies keep their order, and one call may time out.
    assert_eq!(Vec::from_iter(all), ["", "A", "Ab", "B", "Ba", "a", "aB", "ab"]);
}

#[test]
fn a_loop_of_calls_is_a_proven_livelock_and_shows_no_ids() {
    let check = toy(|memory, question| {
        let sent = match question["do"].as_str().expect("an action") {
            "timeout" => {
                Some(json!({"to": "S1", "message": "Ask", "call": 7000 + count(memory, "calls")}))
            }
            "deliver" if question["message"] == "Ask" => {
                Some(json!({"to": "S1", "message": "No", "reply": question["call"]}))
            }
            _ => None,
        };
        if question["message"] != "Ask" && question["do"] != "command" {
            memory["waits"] = (question["do"] == "timeout").into();
        }
        let timers = (memory["waits"] == false).then_some(["Retry"]);
        json!({"state": {}, "dump": {}, "sent": Vec::from_iter(sent), "timers": timers})
    });
    let check = check.declare("calls", true).set("servers", 1).goal("granted", |_| false);
    let outcome = check.simulate(&simulation::Settings::with_runs(1)).expect("a verdict");
    let saved = json!(outcome.finding.and_then(|finding| finding.saved()));
    assert_eq!(saved["property"], "granted");
    assert!(
        saved.to_string().contains("S1 receives No from S1") && !saved.to_string().contains("700"),
        "{saved}"
    );
}

#[test]
fn a_healed_run_waits_for_a_reply_that_a_timer_of_the_callee_sends() {
    let check = toy(|memory, question| {
        let mut sent = Vec::new();
        match (question["do"].as_str().expect("an action"), question["at"] == "S1") {
            ("timeout", true) if memory["waits"] != true => {
                memory["waits"] = true.into();
                sent.push(json!({"to": "S2", "message": "Write", "call": 0}));
            }
            ("deliver", false) => memory["held"] = question["call"].clone(),
            ("timeout", false) if memory["held"].is_number() => {
                sent.push(json!({"to": "S1", "message": "Done", "reply": memory["held"].take()}));
            }
            (end @ ("deliver" | "call_timeout"), true) => {
                count(memory, end);
                memory["waits"] = false.into();
            }
            _ => {}
        }
        json!({"state": {"replies": memory["deliver"]}, "sent": sent, "timers": ["t"]})
    });
    let check = check.declare("calls", true).set("servers", 2).set("elections", 0);
    let check = check.goal("written", |states| states["S1"]["replies"] == 3);
    let outcome = check.simulate(&simulation::Settings::with_runs(1)).expect("a verdict");
    assert_eq!(outcome.summary.recoveries.recovered, 1, "{outcome}");
}

#[test]
fn without_the_declaration_a_call_is_a_plain_message() {
    let check = || {
        toy(|memory, question| {
            if question["do"] == "deliver" {
                see(memory, &question.to_string().replace(r#","repeated":true"#, ""));
            }
            let sent = (question["do"] == "start")
                .then(|| json!([{"to": "S1", "message": null, "call": 1, "reply": 2, "sync": 3}]));
            json!({"state": {"seen": memory["seen"]}, "sent": sent})
        })
    };
    let outcome = check().invariant("true", |_| true).run().expect("a verdict");
    assert!(outcome.to_string().contains("`call` in `sent` is ignored"), "{outcome}");
    let all = combinations(check().set("servers", 1));
    assert_eq!(
        Vec::from_iter(all),
        ["", r#"{"do":"deliver","at":"S1","from":"S1","message":null}"#]
    );
}
