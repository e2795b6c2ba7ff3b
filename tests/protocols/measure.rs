//! Tests the command `measure` as users call it.

use std::path::Path;

use crate::common::{json, quorate, run};

fn measured(arguments: &[&str]) -> (i32, serde_json::Value) {
    json(&quorate(), &[&["measure"], arguments, &["--format", "json"]].concat())
}

#[test]
fn equal_seeds_give_equal_measurements_on_any_number_of_threads() {
    let rumours = |threads, seed| {
        let set = ["gossip", "--set", "sites=50,60", "--runs", "200", "--seed", seed];
        let (code, report) = measured(&[&set[..], &["--threads", threads]].concat());
        assert_eq!(code, 0, "{report}");
        report["cases"].clone()
    };
    let one = rumours("1", "3");
    assert_eq!(one.as_array().map(Vec::len), Some(2));
    assert_eq!(one, rumours("3", "3"));
    assert_ne!(one, rumours("1", "4"));
}

#[test]
fn wrong_settings_of_measurements_are_reported() {
    for (arguments, kind, said) in [
        (&["zab"][..], "unknown-name", "the protocol `zab` has no experiments"),
        (&["gossip", "rumors"], "unknown-name", "available: rumours, anti-entropy"),
        (&["gossip", "--set", "site=3"], "unknown-name", "there is no parameter `site`"),
        (&["gossip", "--set", "sites=1"], "bounds", "a whole number from 2 to 1000000"),
        (&["gossip", "--set", "fanout=9", "--set", "sites=3"], "bounds", "set fanout lower"),
        (&["gossip", "anti-entropy", "--published"], "usage", "no published results"),
        (&["gossip", "--runs", "0"], "usage", "0 is not in 1..=10000000"),
    ] {
        let (code, report) = measured(arguments);
        let error = &report["error"];
        assert_eq!((code, error["kind"].as_str()), (2, Some(kind)), "{arguments:?}: {report}");
        assert!(error["message"].as_str().is_some_and(|text| text.contains(said)), "{report}");
    }
}

/// Checks that a limit on time keeps the results that were measured before, and that the exit code says that
/// the measurement is incomplete.
#[test]
fn a_time_limit_keeps_the_results_measured_before_it() {
    let large = ["gossip", "--set", "sites=20000", "--runs", "1000000", "--time-limit", "1s"];
    let (code, report) = measured(&large);
    assert_eq!((code, &report["complete"]), (3, &false.into()));
    let runs = report["cases"][0]["runs"].as_u64().expect("a number");
    assert!((1..1_000_000).contains(&runs), "{runs}");
}

#[test]
fn published_numbers_are_compared_with_measured_ones() {
    let output =
        run(&quorate(), &["measure", "gossip", "--published", "--runs", "3"], Path::new("."));
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(
        text.contains("Table 1, feedback and counters") || text.contains("feedback and counters")
    );
    assert!(
        text.contains("(0.037)") && text.contains("The numbers in brackets are from the paper"),
        "{text}"
    );
}
