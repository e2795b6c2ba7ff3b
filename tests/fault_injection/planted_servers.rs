//! Tests the defaults of `record` on small servers in C, each of which has one planted bug or none.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::io::{BufRead, BufReader};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Stdio;

use serde_json::{Value, json};

use super::workshop::{SERVERS, Workshop, result};
use crate::common::record_command::{assert_nowhere, lines_of};

/// Options for a short recording of one node.
const SHORT: &str = "--nodes 1 --seconds 3 --rate 20 --clients 2 --faults none";

impl Workshop {
    /// Asserts that the first run of a default search has a finding. Skipping it saves the time of shrinking.
    fn assert_found_at_once(&self, node: &str, options: &str, name: &str) {
        let (_, report) = self.record(&format!("--search --runs 1 --skip {name} {options}"), node);
        assert!(
            report["skipped"][name] == 1 && report["findings"] == json!([]),
            "{node}: {report}"
        );
    }

    fn assert_passes(&self, node: &str, options: &str) -> Value {
        let (code, report) = self.record(&format!("--search {options}"), node);
        assert_eq!(code, 0, "{node}: {report}");
        report
    }
}

#[test]
#[ignore = "starts live servers"]
fn the_first_run_of_a_default_search_finds_each_bug() {
    let workshop = Workshop::new();
    for (mode, name) in [
        ("lease-wall", "stale-read"),
        // Its first violation looks like a stale read.
        ("no-fsync /var/tmp/quorate-db", "lost-write"),
        ("read-only", "no-writes"),
        ("writes-hang", "no-writes"),
        ("never-rejoins", "node-out-of-service"),
        ("stuck-at-restart", "node-out-of-service"),
    ] {
        workshop.assert_found_at_once(&format!("./kv {mode}"), "", name);
    }
    assert!(!Path::new("/var/tmp/quorate-db-1").exists());
    let child = "sh -c 'sleep 2; kill -SEGV $$' & exec ./kv ok";
    workshop.assert_found_at_once(child, SHORT, "abort-sigsegv");
    let logs = "echo 12:00 applied ahead of commit >&2; exec ./kv ok";
    workshop.assert_found_at_once(logs, &format!("{SHORT} --alarm ahead"), "alarm-ahead");
}

#[test]
#[ignore = "starts live servers"]
fn correct_servers_pass_a_default_search_that_has_had_all_faults() {
    let workshop = Workshop::new();
    let report = workshop.assert_passes("./kv lease-ok", "--runs 4");
    let gaps = report["outcome"]["not_checked"].to_string();
    // The two networks need five nodes, and the others come only on request.
    assert!(
        gaps.contains(
            "no run had: wipe, quorum-loss, constrained-election, corrupt and disk-error\""
        ),
        "{gaps}"
    );
    workshop.assert_passes("./kv rename-ok", "--runs 1");
    workshop.assert_passes("./store copies", "--runs 1 --nodes 1 --seconds 5");
}

#[test]
#[ignore = "starts live servers"]
fn thorough_correct_servers_pass_long_searches() {
    let workshop = Workshop::new();
    for mode in ["ok", "lease-ok", "rename-ok"] {
        workshop.assert_passes(&format!("./kv {mode}"), "--runs 24");
    }
    workshop
        .assert_passes("./store same-boot", "--runs 20 --nodes 1 --seconds 10 --faults power-loss");
    let examples = concat!(env!("CARGO_MANIFEST_DIR"), "/examples");
    let mut search = workshop.quorate("record command --search --runs 8 --out example");
    search.args(["--node-command", &format!("/usr/bin/python3 -S '{examples}/small_store.py'")]);
    search.args(["--", "/usr/bin/python3", "-S", &format!("{examples}/small_store_client.py")]);
    let (code, report) = result(search);
    assert_eq!(code, 0, "{report}");
}

#[test]
#[ignore = "starts live servers"]
fn a_server_may_stop_at_a_wrong_clock() {
    let node = "./kv ok & old=$(date +%s)
        while sleep 0.5; do new=$(date +%s); [ $((new - old)) -gt 9 -o $new -lt $old ] && exit 1; old=$new; done";
    let report =
        Workshop::new().assert_passes(node, "--runs 1 --nodes 2 --seconds 10 --faults clock");
    assert!(report["remarks"].to_string().contains("stopped while a clock was wrong"), "{report}");
}

#[test]
#[ignore = "starts live servers"]
fn a_kill_also_hits_a_worker_with_a_session_of_its_own() {
    let node = r#"lock="$QUORATE_DATA/lock"; flock --nonblock "$lock" true || exit 1
        setsid flock "$lock" sleep 30 & exec ./kv ok"#;
    let options = "--nodes 1 --seconds 5 --rate 20 --clients 2 --faults kill --validate";
    for mode in ["--deterministic", ""] {
        let (code, report) = Workshop::new().record(&format!("{options} {mode}"), node);
        assert!(code == 0 && report["faults"].as_u64() > Some(0), "{report}");
    }
}

#[test]
#[ignore = "starts live servers"]
fn a_finding_names_its_fault_and_its_replay_is_a_regression_test() {
    let workshop = Workshop::new();
    let write =
        |mode: &str| std::fs::write(workshop.path("node"), format!("exec ./kv {mode}")).unwrap();
    write("no-fsync");
    let (code, report) = workshop.record("--search --clients 2 --seconds 8", "sh node");
    let finding = &report["findings"][0];
    assert!(
        code == 1 && finding["run"] == 1 && finding["shrinking_cut_short"].is_null(),
        "{report}"
    );
    let need = json!({"fault": "power-loss", "nodes": 1, "of": 3, "without": "power-loss"});
    assert_eq!(finding["needs"], json!([need]));

    let replay = || workshop.replay("out/lost-write");
    let (code, same) = replay();
    assert!(code == 1 && same["same"] == true && same["runs"] == 1, "{same}");
    std::fs::write(workshop.path("node"), "sleep 0.1; echo new; exec ./kv no-fsync").unwrap();
    let (code, changed) = replay();
    assert!(code == 1 && changed["same"] == false, "{changed}");
    write("ok");
    let (code, repaired) = replay();
    assert!(code == 0 && repaired["runs"] == 33, "{repaired}");

    let report = workshop.assert_passes("./kv no-fsync", "--runs 1 --without power-loss");
    assert!(report["faults"]["power-loss"].is_null(), "{report}");
}

#[test]
#[ignore = "starts live servers"]
fn a_finding_is_saved_before_it_is_shrunk() {
    let workshop = Workshop::new();
    for (signal, expected) in [("KILL", None), ("INT", Some(1))] {
        let mut search = workshop.recorder("--search --clients 2 --seconds 8", "./kv memory");
        let mut search = search.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        let mut lines = BufReader::new(search.stderr.take().unwrap()).lines();
        assert!(lines.any(|line| line.unwrap().contains("has found")));
        crate::common::record_command::signal(signal, search.id());
        let output = search.wait_with_output().unwrap();
        assert_eq!(output.status.code(), expected);
        if expected.is_some() {
            let report: Value = serde_json::from_slice(&output.stdout).unwrap();
            assert_eq!(report["findings"][0]["shrinking_cut_short"], "interrupted");
        }
        assert!(workshop.path("out/lost-write/report.html").exists());
        assert_eq!(workshop.replay("out/lost-write").0, 1);
    }
}

#[test]
#[ignore = "starts live servers"]
fn a_crash_fails_a_single_recording_too() {
    let workshop = Workshop::new();
    let ending = |end: &str| format!("./kv ok & sleep 2; kill {end}");
    for (options, node, expected, name) in [
        ("--deterministic", ending("-ABRT $!; wait $!"), 1, json!("abort-sigabrt")),
        ("", ending("-SEGV $!; wait $!"), 1, json!("abort-sigsegv")),
        ("", "sh -c 'sleep 1; kill -FPE $$' & exec ./kv ok".to_owned(), 1, json!("abort-sigfpe")),
        (
            "",
            ending("$!; echo ERROR port is taken; echo bye; exit 1"),
            3,
            json!("abort-error-port-is-taken"),
        ),
        ("--deterministic", ending("-STOP $!; wait"), 3, json!("no-service")),
        (
            "--deterministic --skip abort",
            "sh -c 'kill -BUS $$'; exec ./kv ok".to_owned(),
            0,
            json!(null),
        ),
    ] {
        let (code, report) = workshop.record(&format!("{SHORT} --validate {options}"), &node);
        assert_eq!((code, &report["findings"][0]["name"]), (expected, &name), "{node}: {report}");
        if !options.is_empty() {
            assert_eq!(workshop.replay("out").0, expected, "{node}");
        }
    }
}

#[test]
#[ignore = "starts live servers"]
fn a_crashed_worker_is_noticed_in_real_time_although_its_parent_collects_it() {
    let node = "setsid sh -c 'sleep 1; kill -SEGV $$' & ./kv ok; exit";
    let (code, report) = Workshop::new().record(&format!("{SHORT} --validate"), node);
    let release = std::fs::read_to_string("/proc/sys/kernel/osrelease").unwrap();
    let version: Vec<u32> = release.split('.').take(2).flat_map(str::parse).collect();
    if version >= vec![6, 15] {
        assert!(code == 1 && report["findings"][0]["name"] == "abort-sigsegv", "{report}");
    } else {
        assert!(report.to_string().contains("Linux 6.15"), "{report}");
    }
}

#[test]
#[ignore = "starts live servers"]
fn data_that_all_runs_would_share_is_refused_by_its_name() {
    let workshop = Workshop::new();
    for _ in 0..2 {
        let (code, report) = workshop.record("--search --runs 1", "./kv ok db");
        assert!(code == 2 && report["error"].to_string().contains("/db-"), "{report}");
    }
}

#[test]
#[ignore = "starts live servers"]
fn a_log_has_a_cap() {
    let workshop = Workshop::new();
    let (code, report) = workshop.record("--search --log-limit 5MB", "./kv flood");
    assert!(code == 2 && report["error"].to_string().contains("--log-limit"), "{report}");
    assert_eq!(workshop.path("out/undecided/n1/log").metadata().unwrap().len(), 5_000_000);
}

#[test]
#[ignore = "starts live servers"]
fn no_secret_reaches_a_file_that_others_can_read() {
    let (workshop, options) = (Workshop::new(), format!("--deterministic {SHORT}"));
    for node in [
        "API_TOKEN=made-up ./kv ok",
        "./kv ok # --requirepass made-up",
        "./kv ok # --db-password=made-up",
    ] {
        let (code, report) = workshop.record(&options, node);
        assert!(code == 2 && report["error"].to_string().contains("--env NAME"), "{report}");
        assert!(
            !report.to_string().contains("made-up") && !workshop.path("out").exists(),
            "{report}"
        );
    }
    let node = "echo $TOKEN; [ ${#TOKEN} = 7 ] && exec ./kv ok # unrecognised";
    let (code, report) = workshop.record(&format!("{options} --env TOKEN"), node);
    assert!(code == 0 && !lines_of(&workshop.path("out"), "history.jsonl").is_empty(), "{report}");
    assert_eq!(workshop.replay("out").0, 0);
    assert_nowhere("made-up", &workshop.path("out"));
    let saved = workshop.path("out/replay.json");
    assert_eq!(saved.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    std::fs::remove_file(saved).unwrap();
    assert_nowhere("unrecognised", &workshop.path("out"));
}

#[test]
#[ignore = "starts live servers"]
fn a_skipped_stale_read_or_duplicate_hides_no_loss() {
    let workshop = Workshop::new();
    let steps = json!([
        {"at_ms": 300, "for_ms": 2000, "fault": "clock", "target": "n1", "by_ms": 2000, "ahead": true},
        {"at_ms": 5000, "for_ms": 9000, "fault": "kill", "target": "n1"},
    ]);
    let schedule = json!({"schema": 1, "steps": steps});
    std::fs::write(workshop.path("schedule.json"), schedule.to_string()).unwrap();
    let options = "--runs 1 --seconds 6 --rate 40 --schedule schedule.json --skip stale-read";
    let (_, report) =
        workshop.record(&format!("--search {options},lost-write"), "./kv lease-wall,memory");
    assert_eq!(report["skipped"], json!({"lost-write": 1, "stale-read": 1}));
    let report = workshop.assert_passes("./kv lease-wall", options);
    assert_eq!(report["skipped"]["stale-read"], 1);
    assert!(report["outcome"]["not_checked"].to_string().contains("looks like a stale read"));

    for (mode, lost) in [("redelivers", 0), ("redelivers-and-forgets", 1)] {
        let options =
            "--nodes 1 --runs 1 --seconds 10 --rate 20 --clients 2 --object queue --faults kill";
        let mut search = workshop
            .quorate(&format!("record command --search {options} --skip duplicate,lost-write"));
        search
            .args(["--node-command", &format!("/usr/bin/python3 -S '{SERVERS}/queues.py' {mode}")]);
        search.args(["--", "/usr/bin/python3", "-S", &format!("{SERVERS}/queue_client.py")]);
        assert_eq!(result(search).1["skipped"], json!({"duplicate": 1, "lost-write": lost}));
    }
}

#[test]
#[ignore = "starts live servers"]
fn the_write_that_tests_the_recovery_hides_no_loss() {
    let workshop = Workshop::new();
    let loss = json!({"at_ms": 1000, "for_ms": 9000, "fault": "kill", "target": "all"});
    let schedule = json!({"schema": 1, "steps": [loss]});
    std::fs::write(workshop.path("schedule.json"), schedule.to_string()).unwrap();
    let options = "--nodes 1 --seconds 2 --rate 20 --schedule schedule.json --level eventual";
    workshop.assert_found_at_once("./kv memory", options, "lost-write");
}

#[test]
#[ignore = "starts live servers"]
fn a_slow_start_is_shown_and_leads_to_fewer_and_longer_runs() {
    let workshop = Workshop::new();
    let node =
        "sleep 1; echo busy; while :; do head -c 50000000 /dev/zero | cksum > /dev/null; done";
    let output = workshop.recorder("--search --nodes 1 --time-limit 3s", node).output().unwrap();
    assert!(
        String::from_utf8_lossy(&output.stderr).contains("the first run; now starting n1"),
        "{output:?}"
    );
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert!(report["stopped_while"].to_string().contains("starting n1"), "{report}");

    let node = "bash -c 'for n in {1..9000}; do [ -e / ]; [ -e / ]; done'; exec ./kv ok";
    let report = workshop.assert_passes(node, "--nodes 1 --runs 2 --rate 5 --faults pause");
    assert!(report["remarks"].to_string().contains("2 times as long"), "{report}");
}
