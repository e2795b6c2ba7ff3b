//! Replays a saved run of Totem in which a processor broadcasts a and b, and crashes. Only b has arrived, and b may
//! depend on a, so the other processors must not deliver b.

use registry::{Instance, ReplayError, SavedCounterexample, find};

use crate::common::instance;

const PROPERTY: &str = "no message is delivered without its causes";

fn group(saved: &SavedCounterexample, bug: Option<&str>) -> Box<dyn Instance> {
    let protocol = find(models::PROTOCOLS, &saved.protocol).expect("a protocol");
    let set = [("messages", 2), ("passes", 9), ("exclusions", 2), ("crashes", 1)];
    instance(protocol, &saved.scope, bug, &set)
}

#[test]
fn a_message_behind_a_gap_is_delivered_only_with_a_seeded_bug() {
    let text = include_str!("counterexamples/totem-message-behind-gap.json");
    let mut saved: SavedCounterexample = serde_json::from_str(text).expect("a saved run");
    let replayed = group(&saved, None).replay(&saved).expect("every step is possible");
    assert_eq!(replayed.path.steps.len(), 21, "the file is replayed to its end");

    PROPERTY.clone_into(&mut saved.property);
    let refused = group(&saved, None).replay(&saved).expect_err("the correct protocol is right");
    assert!(matches!(refused, ReplayError::NotShown { .. }), "{refused}");
    let buggy = group(&saved, Some("orphans-delivered")).replay(&saved);
    assert_eq!(buggy.expect("the property is violated").property.name, PROPERTY);
}
