//! Servers that are not what a search assumes get an error, and never a verdict.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use adapter::Check;
use checker::{Limits, Options};
use serde_json::{Value, json};

use crate::toy::{count, error, toy, verdict};

/// Returns one server with the timers `a` and `b`. `answer` gets its memory, which counts their timeouts.
fn counting(answer: impl Fn(u64, u64) -> Value + Clone + Send + Sync + 'static) -> Check {
    let check = toy(move |memory, question| {
        if let Some(timer) = question["timer"].as_str() {
            count(memory, timer);
        }
        let mut whole = json!({"state": {}, "timers": ["a", "b"], "invariants": {"fine": true}});
        let own = answer(memory["a"].as_u64().unwrap_or(0), memory["b"].as_u64().unwrap_or(0));
        whole
            .as_object_mut()
            .expect("an object")
            .extend(own.as_object().expect("an object").clone());
        whole
    });
    check.set("servers", 1).set("elections", 3)
}

#[test]
fn a_complete_dump_holds_with_and_without_copies() {
    for copies in [false, true] {
        assert_eq!(
            verdict(counting(|a, b| json!({"dump": [a, b]})).declare("copies", copies)),
            ("holds", 10)
        );
    }
}

#[test]
fn an_incomplete_dump_is_reported_with_both_paths() {
    for copies in [false, true] {
        // Without `b` in the dump, the search would take it for an event without effect, and miss the violation.
        let hidden = toy(|memory, question| {
            if let Some(timer) = question["timer"].as_str() {
                count(memory, timer);
            }
            let is_fine = question["timer"] != "a" || memory["a"] != 2 || memory["b"].is_null();
            json!({"state": {}, "timers": ["a", "b"], "dump": memory["a"], "invariants": {"fine": is_fine}})
        });
        let hidden = hidden.set("servers", 1).set("elections", 3);
        let message = error(hidden.declare("copies", copies));
        let lines: Vec<_> = message.lines().collect();
        assert!(
            lines[0].starts_with("S1 has the same `state`, `timers` and `dump` after two paths"),
            "{message}"
        );
        assert_eq!(lines[1], "  first   start; timeout a");
        assert!(
            lines[2].starts_with("  second  start; ") && lines[2].contains("timeout b"),
            "{message}"
        );
        assert_eq!(
            lines[3],
            "  `invariants.fine` is true after the first, and false after the second"
        );
    }
}

#[test]
fn a_hidden_field_that_one_of_many_idle_steps_changes_is_found() {
    let check = toy(|memory, question| {
        match question["timer"].as_u64() {
            Some(0) => _ = count(memory, "shown"),
            Some(17) if memory["shown"] == 29 => _ = count(memory, "hidden"),
            _ => {}
        }
        let sent = (question["timer"] == 33)
            .then(|| json!([{"to": "client", "message": [memory["hidden"]]}]));
        json!({"state": {}, "timers": Vec::from_iter(0..40), "dump": memory["shown"], "sent": sent, "invariants": {"true": true}})
    });
    let message = error(check.set("servers", 1).set("elections", 30));
    assert!(message.contains("timeout 0; timeout 17\n  `sent.0.message.0` is null"), "{message}");
}

#[test]
fn a_counterexample_that_only_wrong_copies_show_is_not_reported() {
    // `load` adds to the counter, so the search sees values that no live server has.
    let check = Check::answering(|declaration| {
        let (mut value, mut copies) = (0, json!({}));
        Box::new(move |line| {
            let question: Value = serde_json::from_str(line).expect("JSON");
            match question["do"].as_str().expect("an action") {
                "begin" => return declaration.to_string(),
                "start" => value = 0,
                "save" => copies[question["copy"].to_string()] = value.into(),
                "load" => {
                    value = copies[question["copy"].to_string()].as_u64().expect("a copy") + 100
                }
                _ => value += 1,
            }
            json!({"state": {"value": value}, "timers": ["a", "b"], "invariants": {"small": value < 100}}).to_string()
        })
    });
    let message = error(check.declare("copies", true).set("servers", 1).set("crashes", 0));
    assert!(message.starts_with("S1 is not deterministic"), "{message}");
}

#[test]
fn a_server_with_a_clock_is_not_deterministic() {
    let clock = Arc::new(AtomicU64::new(0));
    let ticking = move |a: u64, _| json!({"dump": {"a": a, "now": (a > 0).then(|| clock.fetch_add(1, Relaxed))}});
    let message = error(counting(ticking));
    assert!(
        message.starts_with("S1 is not deterministic") && message.contains("`dump.now` is "),
        "{message}"
    );
}

#[test]
fn the_order_of_keys_and_of_receivers_does_not_count() {
    let turn = Arc::new(AtomicU64::new(0));
    let shuffled = move |a: u64, _| {
        let (one, other) =
            (json!({"to": "client", "message": 1}), json!({"to": "S1", "message": 2}));
        match turn.fetch_add(1, Relaxed) % 2 {
            0 => json!({"dump": {"a": a, "z": 0}, "sent": [one, other]}),
            _ => json!({"dump": {"z": 0, "a": a}, "sent": [other, one]}),
        }
    };
    let check = counting(shuffled).declare("network", "ordered").set("elections", 1);
    assert_eq!(verdict(check).0, "holds");
}

#[test]
fn an_error_or_a_hang_that_repeats_is_a_counterexample() {
    let failing = || {
        counting(
            |a, b| if a == 2 { json!({"error": "out of\nrange"}) } else { json!({"dump": [a, b]}) },
        )
    };
    let text = failing().run().expect("a verdict").to_string();
    assert!(text.contains("S1 (step 2) failed: out of range.\n"), "{text}");
    assert_eq!(verdict(failing().skip("no error")).0, "holds");

    let traceback =
        "Traceback (most recent call last):\n  File \"a.py\", line 7, in f\n    g()\nKeyError: 3\n";
    let text = counting(move |a, _| json!({"error": (a > 0).then_some(traceback)}))
        .run()
        .expect("a verdict")
        .to_string();
    assert!(text.contains("failed: KeyError: 3 (File \"a.py\", line 7, in f).\n"), "{text}");

    let gate = Arc::new(Mutex::new(()));
    let (_closed, waiting) = (gate.lock().expect("no panic"), Arc::clone(&gate));
    let hanging = counting(move |a, b| {
        drop((a + b == 2).then(|| waiting.lock()));
        json!({"dump": [a, b]})
    });
    assert_eq!(verdict(hanging.answer_time(Duration::from_secs(1))), ("no error", 2));
}

#[test]
fn an_error_that_does_not_repeat_is_no_counterexample() {
    let times = Arc::new(AtomicU64::new(0));
    let once = move |a, b| match a == 2 && times.fetch_add(1, Relaxed) == 0 {
        true => json!({"error": "bad luck"}),
        false => json!({"dump": [a, b]}),
    };
    let message = error(counting(once).options(Options { threads: 1, ..Options::default() }));
    assert!(message.ends_with("only the first ends in an error: bad luck"), "{message}");
}

#[test]
fn a_search_that_does_not_end_names_the_field_with_the_most_values() {
    let limits = Limits { states: Some(40), ..Limits::default() };
    let largest = |dump: fn(u64, u64) -> Value| {
        let check = counting(move |a, b| json!({"dump": dump(a, b)})).set("elections", 99);
        let outcome = check
            .options(Options { limits: limits.clone(), ..Options::default() })
            .run()
            .expect("a verdict");
        outcome.facts.largest_field.expect("a field").name
    };
    assert_eq!(
        largest(|a, b| json!({"odd": a % 2, "metrics": {"sent": a + b}})),
        "dump.metrics.sent"
    );
    assert_eq!(
        largest(|a, b| format!("Node {{ odd: {}, ticks: {} }}", a % 2, a + b).into()),
        "dump.ticks"
    );
}
