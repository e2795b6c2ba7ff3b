//! Tests of the published variants of Basic Paxos, and of values that only some acceptors have accepted.

use checker::search::PropertyVerdict;
use checker::{Options, Watch};
use registry::{BoundSpec, CheckReport, Instance, Request, find};

fn instance(scope: &str, bug: Option<&str>, set: &[(&str, &str)]) -> Box<dyn Instance> {
    let set = set.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    let request = Request { scope: Some(scope.to_owned()), bug: bug.map(str::to_owned), set };
    let protocol = find(models::PROTOCOLS, "basic-paxos").expect("the protocol");
    protocol.instance(&request).expect("an instance")
}

fn check(instance: &dyn Instance, keep_going: bool) -> CheckReport {
    let options = Options { threads: 2, keep_going, ..Options::default() };
    instance.check(&options, &Watch::new()).expect("a report")
}

fn violated(found: &CheckReport) -> Vec<&'static str> {
    let violated = found.report.properties.iter();
    violated.filter(|p| p.verdict == PropertyVerdict::Violated).map(|p| p.name).collect()
}

/// Returns the names of all values that a bound of Basic Paxos can have. Such a bound selects a variant of the
/// protocol.
fn values(bound: &str) -> Vec<&'static str> {
    let protocol = find(models::PROTOCOLS, "basic-paxos").expect("the protocol");
    let is_it = |spec: &&BoundSpec| spec.name == bound;
    let spec = protocol.bounds().iter().find(is_it).expect("the bound");
    spec.values.iter().map(|value| value.name).collect()
}

/// Verifies the verdict on each combination of variants. Every variant with `accept=greater` is wrong, because
/// no value can be chosen. If two proposers may use the same number, two more kinds of variants are wrong:
/// those in which acceptors always answer as if they granted the request, and those in which acceptors compare
/// the numbers of `Prepare` with `>=`. All other variants are right.
#[test]
fn each_variant_of_basic_paxos_gets_the_expected_verdict() {
    let mut asked = 0;
    for numbering in values("numbering") {
        for acceptor in values("acceptor") {
            for prepare in values("prepare") {
                for accept in values("accept") {
                    let expected = match (numbering, acceptor, prepare, accept) {
                        (_, "answers-always", _, "greater") => {
                            Some("a learner learns only a chosen value")
                        }
                        ("shared", "answers-always", ..) | ("shared", _, "greater-or-equal", _) => {
                            Some("one value per number")
                        }
                        (.., "greater") => Some("a value is chosen"),
                        _ => None,
                    };
                    let set = [
                        ("numbering", numbering),
                        ("acceptor", acceptor),
                        ("prepare", prepare),
                        ("accept", accept),
                        ("commands", "0"),
                        // If the proposers share their numbers, both use the number 1, so one number is enough
                        // for a conflict.
                        ("numbers", if numbering == "shared" { "1" } else { "2" }),
                    ];
                    let variant = instance("small", None, &set);
                    let found = check(&*variant, false);
                    let violated = violated(&found).first().copied();
                    assert_eq!(
                        (violated, variant.known_violation()),
                        (expected, expected),
                        "{set:?}"
                    );
                    assert!(found.report.complete || expected.is_some(), "{set:?}");
                    asked += 1;
                }
            }
        }
    }
    assert_eq!(asked, 24);
}

/// Verifies that each of these bugs can lead to two chosen values. The bugs violate other properties on shorter
/// paths, so the search continues after the first violation.
#[test]
fn several_bugs_of_basic_paxos_can_lead_to_two_chosen_values() {
    for (scope, bug) in [
        ("small", "proposes-own-value"),
        ("small", "quorum-too-small"),
        ("two-accepted", "adopts-first"),
        ("two-accepted", "adopts-lowest"),
        ("late-accept", "accepts-below-promise"),
    ] {
        let violated = violated(&check(&*instance(scope, Some(bug), &[]), true));
        assert!(violated.contains(&"agreement"), "{bug}: {violated:?}");
    }
}

/// The acceptors A and B have accepted the value 7 with the number 5, and C has accepted nothing. A proposer
/// with the number 9 that wants the value 6 then has to propose 7.
#[test]
fn a_proposer_has_to_propose_a_value_accepted_by_a_majority() {
    let scope = instance("five-seven-nine", None, &[]);
    let found = check(&*scope, false);
    assert_eq!((violated(&found), found.report.complete), (vec![], true));
    let adopts = found.report.property("a proposer adopts the value of another").expect("asked");
    let path = adopts.path.as_ref().expect("reached");
    let text = |state| serde_json::to_value(state).expect("JSON");
    let begin = text(&path.steps[found.prefix_steps - 1].1);
    let accepted = |name: &str, number: u8, value: u8| {
        let actors = begin["actors"].as_array().expect("actors");
        let actor = actors.iter().find(|actor| actor["name"] == name).expect("an acceptor");
        let state = &actor["state"]["acceptor"];
        assert_eq!(state["accepted_proposal"], number, "{name}");
        assert_eq!(state["accepted_value"], value, "{name}");
    };
    accepted("A", 5, 7);
    accepted("B", 5, 7);
    accepted("C", 0, 0);
    let (last, state) = path.steps.last().expect("a step");
    assert_eq!(last.actor, "P3");
    let sent = state.network.iter().filter(|sent| sent.from == "P3");
    assert!(sent.into_iter().any(|sent| sent.label == "Accept[9, 7]"));

    // Verifies that the example can be saved and replayed.
    let saved = scope.save(adopts.name, found.prefix_steps, path);
    let text = serde_json::to_string(&saved).expect("JSON");
    let read = serde_json::from_str(&text).expect("an example");
    assert_eq!(scope.replay(&read).expect("it is confirmed").path, *path);
}

/// Only the acceptor A has accepted the value 7. If another proposer hears of 7, it proposes 7, which can then
/// be chosen. If it does not, its own value 6 can be chosen.
#[test]
fn a_value_accepted_by_a_minority_can_be_chosen_or_lost() {
    let found = check(&*instance("half-accepted", None, &[]), false);
    assert_eq!((violated(&found), found.report.complete), (vec![], true));
    for outcome in ["completed", "lost"] {
        let property = found.report.property(&format!("a half-accepted value is {outcome}"));
        let path = property.and_then(|property| property.path.as_ref()).expect("reached");
        let chosen = serde_json::to_value(&path.steps.last().expect("a step").1).expect("JSON");
        let value = if outcome == "completed" { 7 } else { 6 };
        assert_eq!(chosen["history"]["chosen"][0]["value"], value, "{outcome}");
    }
}
