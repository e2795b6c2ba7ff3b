//! `a chosen command survives a change of leader` of multi-paxos, scope `small`, with the bug `skips-phase-1`.
//! S1 (step 3) and S3 (step 4) accepted a in instance 1 and ballot 1, so this value is chosen, and S2 (step 1) leads ballot 2, but has not adopted this value.
//!
//! Executes a path that violates the property. The test fails on the model with the bug. The model without the bug refuses step 3 (a client sends command a:write 1 to S1). The states of the two models differ from step 1 (S2 tries to become leader) on. If the model refuses an earlier step, the test fails as well, because it then shows nothing about the bug.

// To test a protocol of your own, import your own list of protocols instead.
use quorate::models::PROTOCOLS;
use quorate::models::registry::{EventView, Request, find};

const PROTOCOL: &str = "multi-paxos";
const SCOPE: &str = "small";
const SET: &[(&str, &str)] = &[];
/// The seeded bug. `None` selects the model without a bug.
const BUG: Option<&str> = Some("skips-phase-1");
const PROPERTY: &str = "a chosen command survives a change of leader";

/// The steps: a description, the event as JSON, and the fingerprint of the state after the step.
const PATH: &[(&str, &str, u128)] = &[
    ("1: S2 tries to become leader", r#"{"kind":"timeout","actor":"S2","detail":"Takeover","label":""}"#, 0xf017a05445dc1c81c7bf6868b31e77c8),
    ("2: S1 tries to become leader", r#"{"kind":"timeout","actor":"S1","detail":"Takeover","label":""}"#, 0x8d340097cfbef4bdacb0adbaff54724c),
    ("3: a client sends command a:write 1 to S1", r#"{"kind":"client","actor":"S1","message":{"Request":{"command":1}},"label":""}"#, 0xb7e0d6fd8bfbe256622c00766c7c7cbc),
    ("4: S3 receives Accept(ballot 1, 1:a) from S1", r#"{"kind":"deliver","actor":"S3","from":"S1","message":{"Accept":{"ballot":1,"instance":1,"value":{"command":1}}},"label":""}"#, 0xcffc4a9f8c19d95c0ae2b2d8aa07fa1c),
];

/// Before the step with this index, the path leads to equal states with the bug and without it.
const SAME_BEFORE: usize = 0;
/// A model without the bug can take every step before the one with this index.
const TAKEN_BEFORE: usize = 2;

#[test]
fn multi_paxos_a_chosen_command_survives_a_change_of_leader() {
    let protocol = find(PROTOCOLS, PROTOCOL).expect("the protocol");
    let set = SET.iter().map(|(name, value)| (name.to_string(), value.to_string())).collect();
    let request = Request { scope: Some(SCOPE.into()), set, bug: BUG.map(str::to_string) };
    let instance = protocol.instance(&request).expect("the instance");
    let properties = instance.properties();
    let property = properties.iter().position(|known| known.name == PROPERTY);
    let property = property.expect("the property");

    let mut walk = instance.begin();
    while walk.script().is_some() {}
    for (index, (label, action, fingerprint)) in PATH.iter().enumerate() {
        let action = EventView::from_json(action).expect("an action");
        if walk.take(&action).is_err() {
            assert!(
                index >= TAKEN_BEFORE,
                "the path is interrupted at step {label}. This step does not depend on the bug, so the \
                 model has changed in another way, and this test shows nothing about the bug any more"
            );
            println!("refused: step {label}. `{PROPERTY}` holds before this step");
            return;
        }
        assert!(walk.satisfied()[property], "`{PROPERTY}` is broken after step {label}");
        assert!(
            index >= SAME_BEFORE || walk.fingerprint() == *fingerprint,
            "step {label} no longer leads to the same state, although the bug has no effect yet: the \
             model has changed in another way, so this test shows nothing about the bug any more"
        );
    }
    println!("harmless: every step can be taken, and `{PROPERTY}` holds after each");
}
