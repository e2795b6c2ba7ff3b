//! Tests the exports of traces: parses them again, and compares them with the trace.

use std::collections::BTreeMap;

use crate::common::{FOUND, FoundPath};
use explorer::trace::Trace;
use explorer::{Form, export};
use registry::SavedCounterexample;

fn exported(form: Form, found: &FoundPath, trace: &Trace) -> explorer::Exported {
    export(form, models::PROTOCOLS, &*found.instance, trace).expect("an export")
}

#[test]
#[ignore = "slow"]
fn the_json_export_is_a_counterexample_that_can_be_replayed() {
    for found in FOUND.iter() {
        let exported = exported(Form::Json, found, &found.trace());
        let saved: SavedCounterexample = serde_json::from_str(&exported.text).expect("one");
        assert_eq!(saved, found.saved(), "{}", found.bug);
        assert!(found.instance.replay(&saved).is_ok(), "{}", found.bug);
        assert!(exported.name.ends_with(".json") && !exported.name.contains(' '));
    }
}

/// Parses the arrows of a sequence diagram: (from, to, form of the arrow, text).
fn arrows(diagram: &str) -> Vec<(usize, usize, String, String)> {
    let mut lines = diagram.lines();
    assert_eq!(lines.next(), Some("sequenceDiagram"));
    let mut arrows = Vec::new();
    for line in lines.map(|line| line.strip_prefix("    ").expect("an indented line")) {
        assert!(!line.contains(';') || line.contains('#'), "{line}");
        if line.starts_with("participant L") || line.starts_with("Note over L") {
            continue;
        }
        let (head, text) = line.split_once(": ").expect("a text");
        let how = ["->>", "--)", "-x"].into_iter().find(|arrow| head.contains(arrow));
        let how = how.unwrap_or_else(|| panic!("no arrow in {line}"));
        let (from, to) = head.split_once(how).expect("two ends");
        let lane = |name: &str| name.strip_prefix('L').expect("a lane").parse().expect("a number");
        arrows.push((lane(from), lane(to), how.to_owned(), text.to_owned()));
    }
    arrows
}

#[test]
#[ignore = "slow"]
fn the_sequence_diagram_has_an_arrow_for_each_delivery_and_each_loss() {
    for found in FOUND.iter() {
        let trace = found.trace();
        let arrows = arrows(&exported(Form::Mermaid, found, &trace).text);
        let mut expected = BTreeMap::new();
        for message in &trace.messages {
            for end in message.ends.iter().filter(|end| end.how != "ignored") {
                let how = if end.how == "lost" { "-x" } else { "->>" };
                *expected.entry((message.from, message.to, how.to_owned())).or_insert(0) += 1;
            }
            if message.in_flight {
                let key = (message.from, message.to, "--)".to_owned());
                *expected.entry(key).or_insert(0) += 1;
            }
        }
        let mut drawn = BTreeMap::new();
        for (from, to, how, _) in arrows {
            *drawn.entry((from, to, how)).or_insert(0) += 1;
        }
        assert_eq!(drawn, expected, "{}", found.bug);
    }
}

/// Parses the events of a ShiViz log: (text, host, clock).
fn events(log: &str) -> Vec<(String, String, BTreeMap<String, u64>)> {
    let mut lines = log.lines();
    assert_eq!(lines.next(), Some(r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})"));
    assert_eq!(lines.next(), Some(""));
    let mut events = Vec::new();
    while let Some(text) = lines.next() {
        let (host, clock) = lines.next().expect("a clock").split_once(' ').expect("a host");
        let clock: BTreeMap<String, u64> = serde_json::from_str(clock).expect("a clock");
        events.push((text.to_owned(), host.to_owned(), clock));
    }
    events
}

#[test]
#[ignore = "slow"]
fn the_shiviz_log_has_the_vector_clocks_of_the_trace() {
    let is_before = |one: &BTreeMap<String, u64>, other: &BTreeMap<String, u64>| {
        one.iter().all(|(host, count)| other.get(host) >= Some(count))
    };
    for found in FOUND.iter() {
        let trace = found.trace();
        let events = events(&exported(Form::ShiViz, found, &trace).text);
        let mut seen: BTreeMap<String, u64> = BTreeMap::new();
        for (text, host, clock) in &events {
            let own = seen.entry(host.clone()).or_default();
            *own += 1;
            assert_eq!(clock[host], *own, "{}: {text}", found.bug);
            let known = clock.iter().all(|(host, count)| seen.get(host) >= Some(count));
            assert!(known, "{}: {text} knows of what has not happened", found.bug);
        }
        // The event of a step must come after the events of the steps that caused it.
        let number = |index: usize| match index.checked_sub(found.prefix_steps) {
            Some(behind) => format!("{}. ", behind + 1),
            None => format!("s{}. ", index + 1),
        };
        let of = |index: usize| {
            let label = format!("{}{}", number(index), trace.steps[index].label);
            events.iter().find(|(text, _, _)| *text == label).map(|(_, _, clock)| clock)
        };
        for (index, step) in trace.steps.iter().enumerate() {
            // Skips rounds, which are steps in which several actors receive messages. The log has an entry for
            // each of them. The function `of` finds only the entry of the actor that starts the round, and this
            // entry need not come after every cause of the round.
            if step.action.kind == "round" {
                continue;
            }
            for cause in &step.causes {
                let (Some(before), Some(after)) = (of(*cause), of(index)) else { continue };
                assert!(is_before(before, after), "{}: {cause} before {index}", found.bug);
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn exported_rust_tests_say_what_only_the_bug_allows() {
    let mut not_compared = Vec::new();
    for found in FOUND.iter() {
        let trace = found.trace();
        let text = exported(Form::Rust, found, &trace).text;
        let steps = text.lines().filter(|line| line.starts_with("    (\"")).count();
        assert_eq!(steps, trace.steps.len() - found.prefix_steps, "{}", found.bug);
        assert!(text.contains("#[test]") && text.contains("TAKEN_BEFORE: usize"));
        // The heading has this sentence only if the path was compared with the model without the bug.
        if !text.contains("The test fails on the model with the bug.") {
            not_compared.push(&found.bug);
        }
    }
    // These bugs already take effect in the script of their scope, so the models have no common state after it.
    let expected = [
        "raft stale-match-index",
        "raft changes-before-own-entry",
        "raft lease-kept-in-transfer",
        "raft lease-kept-in-change",
        "raft read-context-reused",
        "redis-cluster late-votes",
    ];
    assert_eq!(not_compared, expected);
}

#[test]
#[ignore = "slow"]
fn markup_in_labels_does_not_break_exports() {
    let found = &FOUND[0];
    let mut trace = found.trace();
    let hostile = "a\nS1 {\"x\":1}; <img onerror=alert(1)> # \u{202e}";
    for message in &mut trace.messages {
        message.label = hostile.to_owned();
    }
    for step in &mut trace.steps {
        step.label = hostile.to_owned();
    }
    let diagram = exported(Form::Mermaid, found, &trace).text;
    assert!(!arrows(&diagram).is_empty() && !diagram.contains("<img"));
    assert!(!events(&exported(Form::ShiViz, found, &trace).text).is_empty());
}

#[test]
#[ignore = "slow"]
fn a_path_without_violation_cannot_be_exported_as_counterexample() {
    let found = &FOUND[0];
    let mut actions = found.actions();
    actions.pop();
    let trace = explorer::trace(&found.request(&actions)).expect("a path");
    for form in [Form::Json, Form::Rust] {
        let problem = export(form, models::PROTOCOLS, &*found.instance, &trace);
        assert_eq!(problem.expect_err("nothing to say").kind(), "malformed");
    }
    for form in [Form::Mermaid, Form::ShiViz] {
        assert!(export(form, models::PROTOCOLS, &*found.instance, &trace).is_ok());
    }
}
