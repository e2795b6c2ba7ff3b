//! Drives every protocol through its own model, and through its seeded bugs.

use checker::{Verdict, Watch};
use drive::{Allowed, ModelAdapter, Options, Repeated, SavedFailure, Walks};
use registry::Instance;
use serde_json::Value;
use testing::slow_test_sample::{is_everything, part};

use crate::servers::{drive, drive_bug, instance, request};

/// Returns the scopes that are small enough for this run of the tests, with their protocols. The smallest come first.
fn small_scopes() -> Vec<(&'static str, String)> {
    let mut scopes = Vec::new();
    for protocol in models::PROTOCOLS.iter().map(|protocol| protocol.name()) {
        let file =
            format!("{}/../../models/tests/golden/{protocol}.txt", env!("CARGO_MANIFEST_DIR"));
        let golden = std::fs::read_to_string(file).expect("the counts of the protocol");
        for line in golden.lines().filter(|line| line.starts_with("scope")) {
            let cells: Vec<_> = line.split('|').map(str::trim).collect();
            let states: u64 = cells[2].replace(',', "").parse().expect("a number of states");
            scopes.push((states, protocol, cells[1].to_owned()));
        }
    }
    scopes.sort();
    scopes.retain(|(states, ..)| *states <= if is_everything() { 25_000 } else { 1_000 });
    scopes.into_iter().map(|(_, protocol, scope)| (protocol, scope)).collect()
}

/// Half of the scopes get no `id`, so that the adapter has to find each message by its content.
#[test]
#[ignore = "slow"]
fn every_model_does_the_same_as_itself_in_all_questions() {
    for (protocol, scope) in part(small_scopes(), 16, Clone::clone) {
        let model = instance(protocol, &request(&scope, None)).expect("an instance");
        eprintln!("{protocol} {scope}");
        let options = Options {
            walks: Some(Walks::Count(5)),
            thorough: scope.len() % 3 == 0,
            ..Options::default()
        };
        let report = drive(&*model, &*model, &options, |_, answer| {
            let sent = answer["sent"].as_array_mut().into_iter().flatten();
            sent.filter(|_| scope.len() % 2 == 0).for_each(|message| message["id"] = Value::Null);
        });
        assert_eq!(
            (report.verdict(), report.walks.same),
            (Verdict::Holds, 5),
            "{protocol} {scope}: {report:?}"
        );
    }
}

/// Seeded bugs that no question shows. The first two change only what a property computes from a state, and the third
/// sets a timer that the model does not set.
const INVISIBLE: [&str; 3] =
    ["no-deduplication", "snapshot-without-sessions", "changes-before-own-entry"];
/// Seeded bugs that react to an event which the model ignores, so that only a thorough run finds them.
const IN_IGNORED_EVENTS: [&str; 2] = ["campaigns-before-applying", "reads-before-own-entry"];

#[test]
fn seeded_bugs_are_found_and_their_failures_are_minimal_and_can_be_replayed() {
    let bugs = ["raft", "basic-paxos", "multi-paxos", "zab"].into_iter().flat_map(|name| {
        let bugs = registry::find(models::PROTOCOLS, name).expect("a protocol").bugs().iter();
        bugs.filter(move |bug| name != "raft" || !INVISIBLE.contains(&bug.name))
            .map(move |bug| (name, bug))
    });
    let is_cheap =
        |scope| is_everything() || ["small", "crash", "restart", "late-accept"].contains(&scope);
    for (protocol, bug) in
        part(bugs.filter(|(_, bug)| is_cheap(bug.scope)), 8, |(name, bug)| (*name, bug.name))
    {
        let options =
            Options { thorough: IN_IGNORED_EVENTS.contains(&bug.name), ..Options::default() };
        let failure =
            drive_bug(protocol, bug.scope, bug.name, &options).and_then(|report| report.failure);
        let failure = failure.unwrap_or_else(|| panic!("{protocol} {}", bug.name));
        assert_eq!(failure.repeated, Repeated::Same);

        let model = instance(protocol, &request(bug.scope, None)).expect("an instance");
        let text = serde_json::to_string(&SavedFailure::new(
            &*model,
            Some(bug.name),
            &Allowed::default(),
            &failure,
        ));
        let saved: SavedFailure =
            serde_json::from_str(&text.expect("JSON")).expect("a saved failure");
        let seeded = instance(protocol, &saved.request()).expect("an instance");
        let replay = |servers: &dyn Instance, steps: &[_]| {
            let mut adapter = ModelAdapter::new(servers.handlers());
            drive::replay(&*model, &mut adapter, (steps, &saved.allowed), &Watch::new())
        };
        let again = replay(&*seeded, &saved.steps).expect("a report").failure.expect("a failure");
        assert_eq!(again.differences, failure.differences);
        assert_eq!(replay(&*model, &saved.steps).expect("a report").verdict(), Verdict::Holds);
        for index in 0..saved.steps.len() {
            let fewer = [&saved.steps[..index], &saved.steps[index + 1..]].concat();
            let report = replay(&*seeded, &fewer).ok();
            assert!(
                report.is_none_or(|report| report.failure.is_none()),
                "{}: step {index}",
                bug.name
            );
        }
    }
}
