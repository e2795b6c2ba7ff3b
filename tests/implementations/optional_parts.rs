//! Adapters with syncs, durations, calls and judges get the right verdicts, and their counterexamples can be used.

#![cfg(unix)]

use std::path::Path;

use serde_json::json;

use super::earned_pass::{ADAPTERS, on, violated};
use crate::common::shell::shell;

#[test]
fn correct_designs_pass_and_the_report_names_the_parts_that_they_leave_out() {
    for (adapter, used) in [
        ("send_before_sync.py swapped", "crashes within a step"),
        ("send_before_sync.py swapped early", "crashes within a step"),
        ("lease.py", "drift"),
        ("one_holder.py", "own invariants across servers"),
        ("diverges.py tie-break", "goals"),
        ("diskless.py", "call timeouts"),
    ] {
        assert_eq!(on("check", "--set heartbeats=1", adapter).0, 0, "{adapter}");
        let (code, report) = on("simulate", "--runs 48", adapter);
        let mut left_out = report["not_explored"].as_array().expect("a list").clone();
        left_out.retain(|part| part != "progress with a minority down");
        let has_connections = adapter == "diskless.py";
        assert_eq!(left_out.contains(&json!("broken connections")), has_connections, "{adapter}");
        assert_eq!(
            (code, left_out.len(), left_out.contains(&json!(used))),
            (0, 4 + usize::from(has_connections), false),
            "{adapter}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_counterexample_is_found_replayed_shown_and_exported_until_the_repair() {
    for (file, [faulty, repaired], property, words) in [
        (
            "send_before_sync.py",
            ["", "swapped early"],
            "committed entry on a quorum",
            "crashes within its step: after sending Ack to S1, before syncing `log`",
        ),
        ("lease.py", ["long", ""], "linearizability", "if the clock of S2 is 10% slow"),
        ("lease.py", ["forgets", ""], "linearizability", "starts Grant (10 s)"),
        ("one_holder.py", ["two", ""], "one holder", "set `holds true`"),
        ("diverges.py", ["", "tie-break"], "convergence", "No other order of events helps"),
        ("diskless.py", ["hasty", ""], "state machine safety", "receives Recover() from S1"),
    ] {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let exit = |command: &str| shell(command, folder.path()).status.code();
        let read = |name| std::fs::read_to_string(folder.path().join(name)).expect("a file");
        let choose = |words| {
            exit(&format!("echo \"exec python3 -B '{ADAPTERS}/{file}' {words}\" > adapter"))
        };
        choose(faulty);
        assert_eq!(exit("quorate check --save c.json -- sh adapter"), Some(1), "{file}");
        assert_eq!(
            exit("quorate replay c.json --report page.html -- sh adapter"),
            Some(1),
            "{file}"
        );
        assert!(read("c.json").contains(&format!(r#""property": "{property}""#)), "{file}");
        assert!(read("page.html").contains(words) && !read("c.json").contains("70001"), "{file}");
        let is_exported = property != "convergence";
        let exported = exit("quorate replay c.json --export test.py -- sh adapter");
        assert_eq!(exported, Some(if is_exported { 1 } else { 2 }), "{file}");
        assert!(!is_exported || exit("python3 test.py") == Some(1), "{file}");
        choose(repaired);
        assert_eq!(exit("quorate replay c.json -- sh adapter"), Some(0), "{file}");
        assert!(!is_exported || exit("python3 test.py") == Some(0), "{file}");
    }
}

#[test]
fn a_counterexample_still_shows_after_a_step_has_got_a_new_pause() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let saved = format!("'{}/c.json'", folder.path().display());
    assert_eq!(
        on("check", &format!("--set heartbeats=0 --save {saved}"), "send_before_sync.py").0,
        1
    );
    assert_eq!(
        violated(&on("replay", &saved, "send_before_sync.py early")),
        (1, "committed entry on a quorum")
    );
}

#[test]
fn a_suspicion_after_many_crashes_suggests_the_bound_that_clears_it() {
    let printed = shell(
        "quorate simulate --runs 160 -- python3 -B diskless.py undeclared",
        Path::new(ADAPTERS),
    );
    assert!(
        printed.status.code() == Some(3) && printed.stdout.contains("`down`"),
        "{}",
        printed.stdout
    );
    assert_eq!(on("simulate", "--runs 160 --set down=1", "diskless.py undeclared").0, 0);
    assert_eq!(on("simulate", "--runs 80", "diskless.py gives-up").0, 3);
}
