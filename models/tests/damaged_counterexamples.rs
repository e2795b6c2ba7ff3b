//! Tests that damage saved counterexamples at random. Reading and replaying such a file has to end with a path or an
//! error, and never with a panic. Counterexamples that came from a mistake in a model are read, too, and must not be
//! confirmed.

use std::sync::LazyLock;

use checker::{Engine, Limits, Options, Watch};
use fastrand::Rng;
use models::PROTOCOLS;
use registry::{ReplayError, Request, SavedCounterexample, find};
use testing::slow_test_sample;

/// Number of damaged versions of each counterexample. `QUORATE_TESTS=all` tests many more.
static ROUNDS: LazyLock<u64> =
    LazyLock::new(|| if slow_test_sample::is_everything() { 200_000 } else { 4_000 });

/// Counterexamples to damage: a protocol, a scope, and a seeded bug that a search finds there quickly.
const COUNTEREXAMPLES: [(&str, &str, &str); 3] = [
    ("raft", "small", "quorum-too-small"),
    ("multi-paxos", "small", "quorum-too-small"),
    ("zab", "votes", "no-zxid-compared"),
];

/// Counterexamples to correct protocols, which mistakes in their models once led to: the name of the file in
/// `counterexamples/`, and the first step that the protocol does not take.
const REFUTED: [(&str, usize); 3] = [
    ("raft-applied-change-on-disk", 16),
    ("raft-joint-change-on-disk", 24),
    ("raft-vote-of-earlier-term", 17),
];

/// Returns a counterexample as JSON, as `check --save` writes it.
fn saved(protocol: &str, scope: &str, bug: &str) -> String {
    let protocol = find(PROTOCOLS, protocol).expect("a protocol");
    let request = Request { scope: Some(scope.to_owned()), bug: Some(bug.to_owned()), set: vec![] };
    let instance = protocol.instance(&request).expect("an instance");
    let limits = Limits { states: Some(200_000), ..Limits::default() };
    let options = Options { engine: Engine::Quorate, limits, ..Options::default() };
    let report = instance.check(&options, &Watch::default()).expect("it is explored");
    let (property, path) = report.report.counterexample().expect("it is violated");
    let saved = instance.save(property, report.prefix_steps, path);
    serde_json::to_string_pretty(&saved).expect("it is JSON")
}

/// Reads a text in the same way as the command `replay`. If the text is a counterexample, replays it and
/// returns `true`; otherwise returns `false`.
fn replay(text: &str) -> bool {
    let saved: SavedCounterexample = match serde_json::from_str(text) {
        Ok(saved) => saved,
        Err(error) => {
            let lines = text.lines().count() + 1;
            assert!(error.line() <= lines, "{error}");
            return false;
        }
    };
    let set = saved.bounds.iter().map(|(name, value)| (name.clone(), value.to_string()));
    let request =
        Request { scope: Some(saved.scope.clone()), bug: saved.bug.clone(), set: set.collect() };
    if let Ok(protocol) = find(PROTOCOLS, &saved.protocol)
        && let Ok(instance) = protocol.instance(&request)
    {
        let _ = instance.replay(&saved).map_err(|error| error.to_string());
    }
    true
}

/// Returns the text with a few random changes.
fn broken(text: &str, rng: &mut Rng) -> Vec<u8> {
    const PARTS: [&str; 14] = [
        "\"",
        "{",
        "}",
        "[",
        "]",
        ",",
        "null",
        "-1",
        "255",
        "256",
        "18446744073709551616",
        "1e999",
        "\\u0000",
        "\u{feff}",
    ];
    let mut bytes = text.as_bytes().to_vec();
    for _ in 0..rng.usize(1..4) {
        let at = rng.usize(..=bytes.len());
        let to = (at + rng.usize(..40)).min(bytes.len());
        match rng.u8(..6) {
            0 => bytes.truncate(at),
            1 => drop(bytes.drain(at..to)),
            2 => bytes.insert(at, rng.u8(..)),
            3 => drop(bytes.splice(at..at, PARTS[rng.usize(..PARTS.len())].bytes())),
            4 => {
                let part = bytes[at..to].to_vec();
                let other = rng.usize(..=bytes.len());
                bytes.splice(other..other, part);
            }
            // Replaces a digit by another number.
            _ => {
                let digit = (at..to).find(|at| bytes[*at].is_ascii_digit());
                let number = PARTS[rng.usize(7..12)].bytes();
                let _ = digit.map(|digit| bytes.splice(digit..=digit, number).count());
            }
        }
    }
    bytes
}

#[test]
#[ignore = "slow"]
fn damaged_counterexamples_never_cause_a_panic() {
    let (mut tried, mut read) = (0, 0);
    for (protocol, scope, bug) in COUNTEREXAMPLES {
        let text = saved(protocol, scope, bug);
        assert!(replay(&text), "{protocol}: the undamaged file has to be readable");
        for seed in slow_test_sample::seeds(protocol, *ROUNDS, 4) {
            tried += 1;
            let bytes = broken(&text, &mut Rng::with_seed(seed));
            // Files that are not valid UTF-8 are rejected before they are parsed.
            if let Ok(text) = std::str::from_utf8(&bytes) {
                read += u64::from(replay(text));
            }
        }
    }
    assert!(read * 30 > tried, "too few damaged files are still readable: {read} of {tried}");
}

/// Replays a file in `counterexamples/` on the correct protocol, and returns why it is not confirmed.
fn refutation(name: &str) -> ReplayError {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/counterexamples");
    let text = std::fs::read_to_string(format!("{folder}/{name}.json")).expect("the file");
    let saved: SavedCounterexample = serde_json::from_str(&text).expect("a counterexample");
    let set = saved.bounds.iter().map(|(name, value)| (name.clone(), value.to_string()));
    let request = Request { scope: Some(saved.scope.clone()), bug: None, set: set.collect() };
    let protocol = find(PROTOCOLS, &saved.protocol).expect("a protocol");
    protocol.instance(&request).expect("an instance").replay(&saved).expect_err(name)
}

#[test]
fn replay_names_the_first_impossible_step_of_a_refuted_counterexample() {
    for (name, first) in REFUTED {
        match refutation(name) {
            ReplayError::Impossible { step, .. } => assert_eq!(step, first, "{name}"),
            other => panic!("{name}: {other:?}"),
        }
    }
}

#[test]
fn late_messages_and_rival_takeovers_are_no_failure_to_recover() {
    for name in ["redis-late-heartbeats", "redis-rival-of-crashed-master"] {
        let error = refutation(name);
        assert!(matches!(error, ReplayError::NotShown { .. }), "{name}: {error}");
    }
}

#[test]
fn deep_nesting_does_not_overflow_the_stack() {
    for open in ["[", "{\"a\":", "{\"steps\":[", "{\"schema\":1,\"initial\":["] {
        assert!(!replay(&open.repeat(100_000)));
    }
}
