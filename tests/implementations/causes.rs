//! A report on real code or a design begins with what happened, and marks the steps that matter.

#![cfg(unix)]

use std::path::Path;

use crate::common::shell::shell;

fn report(command: &str) -> String {
    let printed = shell(command, Path::new(env!("CARGO_MANIFEST_DIR")));
    assert_eq!(printed.status.code(), Some(1), "{command}: {}", printed.stderr);
    printed.stdout
}

/// Returns the paragraph below the verdict as one line.
fn explanation(report: &str) -> String {
    let paragraph = report.split("\n\n").nth(1).expect("an explanation");
    Vec::from_iter(paragraph.split_whitespace()).join(" ")
}

fn of_small_raft(mistake: &str) -> String {
    report(&format!(
        "quorate simulate --runs 300 -- python3 examples/small_raft_adapter.py {mistake}"
    ))
}

#[test]
fn each_kind_of_setback_is_told_with_its_steps() {
    for (mistake, sentence) in [
        (
            "forgets-vote",
            "In step 6, S1 lost `voted_for S3` in its restart; it had that since step 3.",
        ),
        (
            "counts-old-votes",
            "In step 7, S2 won term 2 on a message of step 2, from the earlier term 1.",
        ),
        (
            "truncates-always",
            "In step 6, S1 removed the entry `1@1` at index 1 on a message of step 3, although a later one had arrived in step 5.",
        ),
        ("compares-length-only", "In step 11, S2 was the first to commit index 1."),
    ] {
        let told = explanation(&of_small_raft(mistake));
        assert!(told.contains(sentence), "{mistake}: {told}");
        assert!(told.matches("* In step").count() <= 3, "{mistake}: {told}");
    }
}

#[test]
fn the_cause_comes_before_the_steps_and_the_way_to_switch_the_check_off_after_them() {
    let report = of_small_raft("forgets-vote");
    let parts =
        ["is violated", "* In step 6", "  *6  S1 restarts", "  bounds  ", "several_leaders"];
    let places = parts.map(|part| report.find(part).unwrap_or_else(|| panic!("{part}: {report}")));
    assert!(places.is_sorted(), "{report}");
}

#[test]
fn a_design_has_the_last_change_of_its_history_marked() {
    let folder = tempfile::tempdir().expect("a folder");
    let design = folder.path().join("lock.py");
    let text =
        include_str!("../../examples/designs/fenced_lock.py").replace("or NO_FENCE", "or True");
    std::fs::write(&design, text).expect("a file");
    let told = explanation(&report(&format!("quorate check '{}'", design.display())));
    assert!(told.contains("In step 7, store set `highest 2`, and changed the history."), "{told}");
}

#[test]
fn a_pass_fits_thirty_lines_and_keeps_the_details_for_an_option() {
    let printed =
        |options| shell(&format!("COLUMNS=100 quorate check raft {options}"), Path::new("."));
    let (short, full) = (printed("").stdout, printed("--scope small --verbose").stdout);
    assert!(short.lines().count() <= 30, "{short}");
    assert!(!["purge", "set-state", "::"].iter().any(|word| short.contains(word)), "{short}");
    assert!(full.contains("distinct states") && full.contains("sometimes  reached"), "{full}");
}
