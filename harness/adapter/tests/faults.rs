//! The faults of the network, crashes and an adapter's own events reach the servers as the format says.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use adapter::Check;
use serde_json::{Value, json};

use crate::toy::{count, toy, verdict};

/// Returns everything that S2 can see when S1 sends it `a` and `b` at its start: each sequence as a word.
fn sequences(configure: impl Fn(Check) -> Check) -> Vec<String> {
    let seen = Arc::new(Mutex::new(BTreeSet::new()));
    let shared = Arc::clone(&seen);
    let check = toy(move |memory, question| {
        let letter = match question["do"].as_str() {
            Some("deliver") => question["message"].as_str().expect("a letter"),
            Some("reconnect") => "~",
            Some("restart") => "^",
            Some("event") => "!",
            _ => "",
        };
        if question["at"] == "S2" {
            *memory = format!("{}{letter}", memory.as_str().unwrap_or_default()).into();
            shared.lock().expect("no panic").insert(memory.as_str().unwrap_or_default().to_owned());
        }
        let sent = ["a", "b"].map(|letter| json!({"to": "S2", "message": letter}));
        let sends = question["at"] == "S1" && question["do"] == "start";
        json!({"state": {"seen": memory}, "invariants": {"true": true}, "sent": sends.then_some(sent)})
    });
    assert_eq!(verdict(configure(check.set("servers", 2))).0, "holds");
    // Leaves out what the search asks only to learn whether a bound has prevented anything.
    let is_within =
        |word: &&String| ["^", "!", "~"].iter().all(|sign| word.matches(sign).count() < 2);
    seen.lock()
        .expect("no panic")
        .iter()
        .filter(|word| !word.is_empty())
        .filter(is_within)
        .cloned()
        .collect()
}

#[test]
fn messages_are_reordered_lost_and_duplicated_unless_the_network_is_ordered() {
    let ordered = |check: Check| check.declare("network", "ordered");
    assert_eq!(sequences(ordered), ["a", "ab"]);
    assert_eq!(sequences(|check| check.set("network", "ordered")), ["a", "ab"]);
    let has = |all: &[String], word: &str| all.iter().any(|known| known == word);
    let plain = sequences(|check| check.set("stale", 1));
    assert_eq!(plain, ["a", "ab", "b", "ba"]);
    let twice = sequences(|check| check.set("stale", 1).set("duplicates", 1));
    assert!(["aab", "aba", "bab", "bba"].iter().all(|word| has(&twice, word)), "{twice:?}");
}

#[test]
fn a_broken_connection_loses_its_messages_and_is_announced_on_request() {
    let announced = |check: Check| check.declare("network", "ordered").declare("reconnects", true);
    assert_eq!(
        sequences(|check| announced(check).set("disconnects", 1)),
        ["a", "ab", "ab~", "a~", "~"]
    );
    let crashed = sequences(|check| announced(check).set("crashes", 1));
    assert_eq!(crashed, ["^", "a", "a^", "ab", "ab^", "ab~", "a~", "~"]);
    assert_eq!(
        sequences(|check| check.declare("network", "ordered").set("disconnects", 1)),
        ["a", "ab"]
    );
}

#[test]
fn an_own_event_can_happen_in_any_state() {
    let declared = |check: Check| {
        check.declare("network", "ordered").declare("events", json!({"snapshot": 1}))
    };
    assert_eq!(sequences(declared), ["!", "!a", "!ab", "a", "a!", "a!b", "ab", "ab!"]);
    assert_eq!(sequences(|check| declared(check).set("snapshot", 0)), ["a", "ab"]);
}

#[test]
fn a_timer_counts_by_what_it_does_and_not_by_its_name() {
    let states = |timers: Value| {
        let check = toy(move |memory, question| {
            if let Some(timer) = question["timer"].as_str() {
                count(memory, timer);
            }
            json!({"state": {"epoch": memory["heartbeat"]}, "dump": memory, "invariants": {"true": true}, "timers": timers})
        });
        verdict(
            check.set("servers", 1).set("elections", 4).declare("bounds", json!({"heartbeats": 2})),
        )
        .1
    };
    assert_eq!(states(json!(["ElectionTimeout"])), 5);
    assert_eq!(states(json!(["prepare"])), 5);
    assert_eq!(states(json!(["heartbeat"])), 5);
    assert_eq!(states(json!(["heartbeat", "election", "retry"])), 5 * 6);
}

#[test]
fn a_message_that_is_ignored_at_first_is_lost_only_on_request() {
    let check = || {
        toy(|memory, question| {
            match question["do"].as_str() {
                Some("timeout") => *memory = "armed".into(),
                Some("deliver") if *memory == "armed" => *memory = "hit".into(),
                _ => {}
            }
            let sent = (question["do"] == "start").then(|| json!([{"to": "S1", "message": "early"}]));
            json!({"state": {"is": memory}, "invariants": {"unhurt": *memory != "hit"}, "sent": sent, "timers": ["t"]})
        })
        .set("servers", 1)
    };
    let outcome = check().set("stale", 0).run().expect("a verdict");
    assert_eq!(
        (outcome.violated(), outcome.checked.bounds_reached.contains(&"stale")),
        (None, true)
    );
    assert_eq!(verdict(check()), ("unhurt", 2));
}
