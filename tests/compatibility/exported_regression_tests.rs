//! Compiles and runs the regression tests that the explorer generates from a violation. Such a test follows
//! the path to the violation: it fails with the bug, and passes without it. If a step of the path is
//! impossible before the bug has an effect, the test fails too, because it no longer shows anything.

use std::path::Path;
use std::process::{Command, Output};
use std::sync::Arc;

use checker::{Options, Watch};
use explorer::{Form, Subject, TraceRequest, export, trace};

use super::compiling::compile;

/// Tests that earlier versions have generated. Users have such tests in their code, so they must still
/// compile.
const RELEASED: [&str; 4] = [
    include_str!("../released/1aa4676/exported.rs"),
    include_str!("../released/12c8fef/exported.rs"),
    include_str!("../released/35d1bf45/exported.rs"),
    include_str!("../released/1ad2dccc/exported.rs"),
];

/// Compiles the tests in `text`, and runs them.
fn run(text: &str, directory: &Path) -> Output {
    let (source, program) = (directory.join("generated.rs"), directory.join("generated"));
    std::fs::write(&source, text).expect("the source");
    compile(&source, &["--test", "-D", "warnings"], &program);
    Command::new(program).args(["--show-output", "--test-threads", "1"]).output().expect("it runs")
}

/// Finds a counterexample of a seeded bug, and returns the test that the explorer generates from it.
fn generated(protocol: &str, bug: &str) -> String {
    let registry = models::PROTOCOLS;
    let subject =
        Subject { protocol: protocol.to_owned(), bug: Some(bug.to_owned()), ..Subject::default() };
    let instance = subject.instance(registry).expect("the instance");
    let subject = Subject::of(registry, &*instance);
    let checked = instance.check(&Options::default(), &Arc::new(Watch::new())).expect("a report");
    let (name, path) = checked.report.counterexample().expect("a counterexample");
    let steps = path.steps[checked.prefix_steps..].iter();
    let actions: Vec<_> = steps.map(|(action, _)| action.clone()).collect();
    let trace = trace(&TraceRequest {
        instance: &*instance,
        subject: &subject,
        property: Some(name),
        actions: &actions,
        fingerprints: &[],
        with_next: false,
    });
    let trace = trace.expect("a trace");
    export(Form::Rust, registry, &*instance, &trace).expect("a test").text
}

/// Wraps Rust code in a module.
fn module(name: &str, text: &str) -> String {
    format!("mod {name} {{\n{text}}}\n")
}

#[test]
#[ignore = "slow"]
fn generated_tests_fail_with_the_bug_and_pass_without_it() {
    let bugs = [
        ("raft", "vote-not-persisted"),
        ("raft", "commits-earlier-term"),
        ("raft", "commits-unverified"),
        ("basic-paxos", "promise-not-persisted"),
        ("multi-paxos", "skips-phase-1"),
        ("fast-paxos", "votes-twice"),
        ("zab", "accepted-epoch-not-persisted"),
    ];
    let released =
        (0..).zip(RELEASED).map(|(index, text)| module(&format!("released_{index}"), text));
    let mut all: String = released.collect();
    for (index, (protocol, bug)) in bugs.into_iter().enumerate() {
        let wrong = generated(protocol, bug);
        let with = format!("const BUG: Option<&str> = Some({bug:?});");
        let right = wrong.replace(&with, "const BUG: Option<&str> = None;");
        assert_ne!(wrong, right);
        // Makes the first step impossible, by changing the name of its actor to one that does not exist. The
        // test then cannot follow the path to the point where the bug has an effect.
        let apart = right.replacen("\"actor\":\"", "\"actor\":\"X", 1);
        all += &module(&format!("wrong_{index}"), &wrong);
        all += &module(&format!("right_{index}"), &right);
        all += &module(&format!("apart_{index}"), &apart);
    }
    let directory = tempfile::tempdir().expect("a directory");
    let output = run(&all, directory.path());
    let text = String::from_utf8_lossy(&output.stdout);
    for (index, (protocol, bug)) in bugs.into_iter().enumerate() {
        let line = |kind: &str| {
            let name = format!("test {kind}_{index}::");
            let found = text.lines().find(|line| line.starts_with(&name));
            found.unwrap_or_else(|| panic!("{name} is not in\n{text}"))
        };
        assert!(line("wrong").ends_with("FAILED"), "{protocol} {bug}: {text}");
        assert!(line("right").ends_with("ok"), "{protocol} {bug}: {text}");
        assert!(line("apart").ends_with("FAILED"), "{protocol} {bug}: {text}");
    }
    let released = text.lines().filter(|line| line.starts_with("test released_"));
    assert_eq!(released.filter(|line| line.ends_with("FAILED")).count(), RELEASED.len(), "{text}");
    // Counts the generated tests that print this text as the reason for their result.
    let count = |said: &str| text.matches(said).count();
    assert_eq!(count("` is broken after step "), bugs.len() + RELEASED.len(), "{text}");
    assert_eq!(count("\nrefused: step ") + count("\nharmless: every step "), bugs.len(), "{text}");
    assert_eq!(count("the path is interrupted at step 1: "), bugs.len(), "{text}");
}
