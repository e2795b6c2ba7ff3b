//! A crash within a step leaves exactly what has come before some point of it.

use std::collections::BTreeSet;

use adapter::Check;
use serde_json::json;

use crate::toy::{combinations, error, see, toy};

/// At its timeout, S1 sends S2 a message for each `m` in the script, and syncs for each `s`. After a restart, it shows how
/// many syncs its disk has.
fn following(script: String, obeys: bool) -> Check {
    let check = toy(move |memory, question| {
        let (mut sent, disk) = (Vec::new(), memory["disk"].as_u64().unwrap_or(0));
        match question["do"].as_str().expect("an action") {
            "timeout" => {
                *memory = json!({"seen": "done", "disk": script.matches('s').count()});
                sent.extend(script.chars().map(|part| match part {
                    's' => json!({"sync": "x"}),
                    _ => json!({"to": "S2", "message": "m"}),
                }));
            }
            "crash" => {
                let lost = question["lost_syncs"].as_u64().filter(|_| obeys).unwrap_or(0);
                *memory = json!({"disk": disk - lost});
                return json!({"dump": memory});
            }
            "restart" => see(memory, &disk.to_string()),
            "deliver" => see(memory, "m"),
            _ => {}
        }
        let timers = (question["at"] == "S1" && memory.is_null()).then_some(["t"]);
        json!({"state": {"seen": memory["seen"]}, "sent": sent, "timers": timers})
    });
    check.set("servers", 2).set("crashes", 1).set("heartbeats", 0)
}

#[test]
fn each_order_of_sends_and_syncs_leaves_the_disks_and_messages_of_its_prefixes() {
    for bits in 0..16 {
        let script = String::from_iter((0..4).map(|bit| ['m', 's'][bits >> bit & 1]));
        let prefixes = (0..=script.len()).map(|end| &script[..end]);
        let expected = BTreeSet::from_iter(prefixes.flat_map(|done| {
            let arrived = 0..=done.matches('m').count();
            arrived.map(|count| format!("{}|{}", done.matches('s').count(), "m".repeat(count)))
        }));
        for network in ["unordered", "ordered"] {
            let mut all = combinations(
                following(script.clone(), true)
                    .set("network", network)
                    .declare("copies", bits % 3 == 0),
            );
            all.retain(|seen| seen.starts_with(char::is_numeric) && seen.contains('|'));
            assert_eq!(all, expected, "{script}, {network}");
        }
    }
}

#[test]
fn no_invariant_sees_a_message_arrive_before_the_step_that_sends_it() {
    assert!(!combinations(following("ms".to_owned(), true)).contains("|m"));
}

#[test]
fn a_message_waits_on_its_ordered_link_for_the_end_of_a_sync() {
    let check = toy(|memory, question| {
        see(memory, question["message"].as_str().unwrap_or_default());
        let sent = match question["do"].as_str() {
            Some("start") => {
                json!([{"to": "S1", "message": "a"}, {"to": "S1", "message": "b"}, {"to": "S1", "message": "c"}])
            }
            Some("deliver") => json!([{"sync": "x"}, {"sync": "y"}]),
            _ => json!([]),
        };
        json!({"state": memory, "sent": sent})
    });
    let all = combinations(check.set("servers", 1).set("network", "ordered").set("crashes", 1));
    assert_eq!(Vec::from_iter(all), ["", "a", "ab", "abc"]);
}

#[test]
fn an_adapter_that_ignores_lost_syncs_gets_no_verdict() {
    let message = error(following("ms".to_owned(), false).invariant("true", |_| true));
    assert!(message.contains(r#"{"do":"crash","at":"S1","lost_syncs":1}"#), "{message}");
}
