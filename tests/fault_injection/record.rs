//! Tests the command `record` from end to end: with the cluster in the recorder's own process, and with real
//! servers where they are installed.
//!
//! Tests with real servers are ignored by `cargo test`, and run by `.ci/run`.

#![cfg(target_os = "linux")]

use std::io::Write;
use std::net::TcpListener;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use super::stale_reads::assert_linearizable_but_for_stale_reads;
use crate::common::record_command::{
    begin, first_violation, lines_of, read, record, record_steps, recorded, require, run_of,
    schedule_of, signal, until,
};
use crate::common::servers::Server;
use crate::common::{self, json, quorate};
use serde_json::Value;

// ---- The cluster in the recorder's process ----------------------------------------------------

#[test]
#[ignore = "slow"]
fn equal_seeds_give_equal_recordings() {
    let arguments = ["raft-rs", "--seconds", "20", "--seed", "7"];
    let (first, report, one) = record(&arguments);
    let (_, _, two) = record(&arguments);
    let (_, _, other) = record(&["raft-rs", "--seconds", "20", "--seed", "8"]);
    assert_eq!(first, 0, "{report}");
    assert!(report["operations"].as_u64() > Some(2_000), "{report}");
    assert!(report["faults"].as_u64() > Some(5), "{report}");
    for name in ["history.jsonl", "faults.jsonl", "schedule.json"] {
        assert_eq!(read(&one, name), read(&two, name), "{name}");
        assert_ne!(read(&one, name), read(&other, name), "{name}");
    }
    let run: Value = serde_json::from_slice(&read(&one, "run.json")).expect("JSON");
    assert_eq!(
        (&run["system"], &run["seed"], &run["clock"]),
        (&"raft-rs".into(), &7.into(), &"virtual".into())
    );
}

#[test]
#[ignore = "slow"]
fn a_cluster_without_seeded_bugs_is_linearizable_under_every_fault() {
    for object in ["register", "set"] {
        for seed in ["1", "2", "3"] {
            let (code, report, _) = record(&[
                "raft-rs",
                "--seconds",
                "15",
                "--seed",
                seed,
                "--object",
                object,
                "--validate",
            ]);
            assert_eq!(code, 0, "{object}, seed {seed}: {report}");
            assert_eq!(report["validation"]["verdict"], "linearizable");
        }
    }
}

#[test]
#[ignore = "slow"]
fn counting_passes_a_correct_cluster_and_its_stale_reads() {
    for options in [
        "--level no-overdraft",
        "--level unique",
        "--level exactly-once",
        "--level eventual --object set --bug stale-reads",
    ] {
        let arguments = format!("raft-rs --seconds 8 --validate {options}");
        let (code, report, _) = record(&Vec::from_iter(arguments.split(' ')));
        assert!(code == 0 && report["validation"]["engine"] == "counting", "{options}: {report}");
    }
}

#[test]
#[ignore = "slow"]
fn seeded_bugs_make_recordings_not_linearizable() {
    for bug in ["vote-not-persisted", "acknowledged-entry-dropped", "stale-reads"] {
        let (code, report, _) =
            record(&["raft-rs", "--demo", bug, "--seconds", "20", "--seed", "1", "--validate"]);
        assert_eq!(code, 1, "{bug}: {report}");
        assert_eq!(report["validation"]["verdict"], "not-linearizable", "{bug}");
    }
    // Without a seeded bug, these faults cause no violation.
    let (code, report, _) =
        record(&["raft-rs", "--demo", "elections", "--seconds", "20", "--seed", "1", "--validate"]);
    assert_eq!(code, 0, "{report}");
}

/// Checks that reads become stale if two reads use the same context, which is the ID by which the library
/// raft-rs finds the read that other nodes have confirmed. No bug is seeded: this is a fault of the library, and
/// harmless if every read has a context of its own.
#[test]
#[ignore = "slow"]
fn reads_that_reuse_a_context_become_stale() {
    for (reads, expected, verdict) in
        [("reused-context", 1, "not-linearizable"), ("linearizable", 0, "linearizable")]
    {
        for seed in ["0", "1", "2"] {
            let demonstration = ["raft-rs", "--demo", "reused-context", "--seconds", "20"];
            let changed = ["--reads", reads, "--seed", seed, "--validate"];
            let (code, report, _) = record(&[&demonstration[..], &changed].concat());
            assert_eq!(code, expected, "{reads}, seed {seed}: {report}");
            assert_eq!(report["validation"]["verdict"], verdict, "{reads}, seed {seed}");
        }
    }
}

#[test]
fn repeating_a_saved_schedule_gives_the_same_recording() {
    let arguments = ["raft-rs", "--seconds", "15", "--seed", "3", "--faults", "kill,one-way"];
    let (_, _, one) = record(&arguments);
    let schedule = one.path().join("run/schedule.json");
    let schedule = schedule.to_str().expect("a path");
    let (_, _, two) =
        record(&["raft-rs", "--seconds", "15", "--seed", "3", "--schedule", schedule]);
    for name in ["history.jsonl", "faults.jsonl", "schedule.json"] {
        assert_eq!(read(&one, name), read(&two, name), "{name}");
    }
}

/// Runs `record` and returns its stderr.
fn stderr_of(arguments: &[&str]) -> String {
    let directory = tempfile::tempdir().expect("a directory");
    let output = common::run(&quorate(), &[&["record"], arguments].concat(), directory.path());
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn record_prints_each_fault_that_the_schedule_contains() {
    let arguments = ["raft-rs", "--seconds", "3", "--faults", "pause", "--out", "here"];
    let good = stderr_of(&arguments);
    let lines: Vec<&str> = good.lines().collect();
    assert!(lines[0].starts_with("recording raft-rs for 3.00 s in here; "), "{good}");
    assert!(lines[0].ends_with(" planned in schedule.json"), "{good}");
    assert!(lines[1].starts_with("   0.5 s  pause n") && lines[1].contains(" for "), "{good}");
    assert!(lines.last().is_some_and(|last| last.contains("the end: ")), "{good}");
    let (_, report, recorded) = record(&arguments[..5]);
    let schedule: Value = serde_json::from_slice(&read(&recorded, "schedule.json")).expect("JSON");
    let planned = schedule["steps"].as_array().map_or(0, Vec::len);
    assert_eq!(lines.len(), planned + 2, "{good}");
    assert_eq!(report["faults"].as_u64(), Some(planned as u64), "{report}");
    let directory = tempfile::tempdir().expect("a directory");
    std::fs::write(directory.path().join("mine"), "").expect("it is written");
    let full = directory.path().to_str().expect("a path");
    for arguments in [
        &["raft-rs", "--nodes", "0"][..],
        &["raft-rs", "--out", full],
        &["raft-rs", "--base-port", "4000"],
    ] {
        let bad = stderr_of(arguments);
        assert!(bad.starts_with("error:"), "{arguments:?}: {bad}");
    }
}

#[test]
fn record_names_faults_that_do_not_fit_into_the_time() {
    let short = stderr_of(&["raft-rs", "--seconds", "1", "--faults", "kill,pause,delay,wipe"]);
    assert!(short.contains("too short for the faults "), "{short}");
    let long = stderr_of(&["raft-rs", "--seconds", "4", "--faults", "kill"]);
    assert!(long.contains("kill") && !long.contains("too short for the faults "), "{long}");
}

#[test]
fn record_refuses_invalid_arguments() {
    for (arguments, what) in [
        (&["etcs"][..], "there is no system `etcs`"),
        (&["raft-rs", "--faults", "kil"], "there is no fault `kil`"),
        (&["raft-rs", "--reads", "dirty"], "there is no way to read raft-rs `dirty`"),
        (&["raft-rs", "--target", "boss"], "there is no target `boss`"),
        (&["raft-rs", "--demo", "none"], "there is no demonstration of raft-rs `none`"),
        (&["etcd", "--bug", "stale-reads"], "etcd has no seeded bugs"),
        (&["raft-rs", "--nodes", "0"], "the number of nodes must be from 1 to 9"),
        (&["raft-rs", "--schedule", "/nonexistent"], "cannot be read"),
        (
            &["raft-rs", "--endpoints", "127.0.0.1:1", "--faults", "none"],
            "neither addresses nor ports",
        ),
        (
            &["etcd", "--endpoints", "127.0.0.1:1", "--faults", "kill"],
            "can only have the faults of",
        ),
    ] {
        let (code, report, _) = record(arguments);
        let message = report["error"]["message"].as_str().unwrap_or_default();
        assert!(code == 2 && message.contains(what), "{arguments:?}: {report}");
    }
}

#[test]
fn record_refuses_a_directory_that_is_not_empty() {
    let (_, _, directory) = record(&["raft-rs", "--seconds", "1"]);
    let out = directory.path().join("run");
    let out = out.to_str().expect("a path");
    let (code, report) = json(&quorate(), &["record", "raft-rs", "--out", out, "--format", "json"]);
    assert!(code == 2 && report["error"]["message"].to_string().contains("not empty"), "{report}");
}

/// Checks the verdicts on the recordings that come with Quorate. Some were made by demonstrations of a
/// violation, the others by demonstrations of correct reads.
#[test]
fn recorded_demonstrations_have_their_verdicts() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("traces/data");
    for (name, verdict) in [
        ("etcd-cut-off-member", "not-linearizable"),
        ("etcd-linearizable-reads", "linearizable"),
        ("etcd-serializable-transactions", "broken"),
        ("etcd-linearizable-transactions", "kept"),
        ("zookeeper-paused-leader", "not-linearizable"),
        ("zookeeper-cut-off-follower", "not-linearizable"),
        ("zookeeper-sync-reads", "linearizable"),
        ("redis-delayed-replica", "not-linearizable"),
        ("redis-primary-reads", "linearizable"),
    ] {
        let file = folder.join(format!("{name}.jsonl.gz"));
        let path = file.to_str().expect("a path");
        let (_, report) = json(&quorate(), &["validate", path, "--format", "json"]);
        assert_eq!(report["verdict"], verdict, "{name}: {report}");
        assert!(report["faults"].as_u64() > Some(0), "{name}");
        assert_eq!(report["warnings"], Value::Array(vec![]), "{name}");
    }
}

// ---- With real servers -------------------------------------------------------------------------

/// Checks that the model of Raft refuses no log of a recording. Returns whether the write-ahead logs were explained to
/// their ends.
fn do_servers_conform(run: &Path) -> bool {
    let arguments =
        ["validate", "--protocol", "raft", run.to_str().expect("a path"), "--format", "json"];
    let (_, report) = json(&quorate(), &arguments);
    let logs = report["logs"].as_array().expect("logs");
    assert!(logs.iter().all(|log| log["verdict"] != "refused"), "{report}");
    logs[0]["verdict"] == "conforms"
}

/// Requires the verdict of a demonstration. ZooKeeper also permits stale reads where none are expected.
fn assert_demonstration(system: &str, (demo, seconds, verdict): (&str, &str, &str)) {
    require(system);
    let arguments = [system, "--demo", demo, "--seconds", seconds, "--rate", "100"];
    let (report, folder) = if ["not-linearizable", "broken"].contains(&verdict) {
        first_violation(&arguments)
    } else {
        let (_, report, folder) =
            record(&[&arguments[..], &["--deterministic", "--validate"]].concat());
        (report, folder)
    };
    assert!(report["ok"].as_u64() > Some(100) && report["faults"] != 0, "{demo}: {report}");
    let run = folder.path().join("run");
    match system {
        "zookeeper" => assert_linearizable_but_for_stale_reads(&run),
        _ => assert_eq!(report["validation"]["verdict"], verdict, "{demo}: {report}"),
    }
    assert!(system != "etcd" || do_servers_conform(&run), "{demo}");
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn demonstrations_of_etcd_have_their_verdicts() {
    let demonstrations = [
        ("linearizable-reads", "4", "linearizable"),
        ("cut-off-member", "6", "not-linearizable"),
        ("linearizable-transactions", "4", "kept"),
        ("serializable-transactions", "6", "broken"),
    ];
    demonstrations
        .into_iter()
        .for_each(|demonstration| assert_demonstration("etcd", demonstration));
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn a_follower_of_zookeeper_that_is_cut_off_serves_stale_reads() {
    assert_demonstration("zookeeper", ("cut-off-follower", "7", "not-linearizable"));
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn thorough_demonstrations_of_zookeeper_with_sync_have_their_verdicts() {
    assert_demonstration("zookeeper", ("sync-reads", "5", "linearizable"));
    assert_demonstration("zookeeper", ("paused-leader", "20", "not-linearizable"));
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn demonstrations_of_redis_have_their_verdicts() {
    let demonstrations =
        [("primary-reads", "4", "linearizable"), ("delayed-replica", "5", "not-linearizable")];
    demonstrations
        .into_iter()
        .for_each(|demonstration| assert_demonstration("redis", demonstration));
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn an_operation_that_times_out_stays_pending_and_ends_its_process() {
    require("redis");
    let (code, report, recorded) = record_steps(
        &["redis", "--seconds", "3", "--timeout", "200ms", "--validate"],
        r#"{"at_ms":500,"for_ms":1200,"fault":"pause","target":"leader"}"#,
    );
    assert_eq!(code, 0, "{report}");
    assert!(report["pending"].as_u64() > Some(0), "{report}");
    let history = String::from_utf8(read(&recorded, "history.jsonl")).expect("text");
    let lines: Vec<Value> =
        history.lines().skip(1).map(|line| serde_json::from_str(line).expect("JSON")).collect();
    for pending in lines.iter().filter(|line| line["type"] == "info") {
        let of_process = lines.iter().filter(|line| line["process"] == pending["process"]);
        let last = of_process.map(|line| line["invoke"].as_u64()).max().flatten();
        assert_eq!(last, pending["invoke"].as_u64(), "a process goes on after {pending}");
    }
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn faults_in_an_existing_cluster_are_caused_by_commands() {
    require("redis");
    let directory = tempfile::tempdir().expect("a directory");
    let redis = Server::redis(directory.path(), &[]);
    let process = redis.child.id();
    let commands = ["STOP", "CONT"].map(|name| format!("echo {name}; kill -{name} {process}"));
    let schedule = directory.path().join("schedule.json");
    let text =
        r#"{"schema":1,"steps":[{"at_ms":500,"for_ms":1500,"fault":"command","target":"all"}]}"#;
    std::fs::write(&schedule, text).expect("it is written");
    let (code, report, recorded) = record(&[
        "redis",
        "--endpoints",
        &redis.endpoint,
        "--fault-command",
        &commands[0],
        "--heal-command",
        &commands[1],
        "--schedule",
        schedule.to_str().expect("a path"),
        "--seconds",
        "4",
        "--timeout",
        "200ms",
        "--validate",
    ]);
    assert_eq!(code, 0, "{report}");
    assert!(report["ok"].as_u64() > Some(5), "{report}");
    // Calls have timed out, so the command has really stopped the server.
    assert!(report["pending"].as_u64() > Some(0), "{report}");
    let faults = String::from_utf8(read(&recorded, "faults.jsonl")).expect("text");
    let lines: Vec<Value> =
        faults.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
    assert_eq!(lines.len(), 1, "{faults}");
    let time = |name: &str| lines[0][name].as_u64().expect("a time");
    assert_eq!(lines[0]["f"], "command");
    assert!(time("return") > time("invoke"), "{faults}");
    let log = String::from_utf8(read(&recorded, "commands.log")).expect("text");
    assert_eq!(log, "STOP\nCONT\n");
    // The recorder has not started this server, so it must leave the server running.
    assert!(std::net::TcpStream::connect(&redis.endpoint).is_ok());
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn refused_writes_are_recorded_as_failed_with_their_error() {
    require("redis");
    let directory = tempfile::tempdir().expect("a directory");
    // This server has no replicas, so the option makes it refuse all writes.
    let redis = Server::redis(directory.path(), &["--min-replicas-to-write", "1"]);
    let out = directory.path().join("run");
    let mut recorder = begin(&["redis", "--endpoints", &redis.endpoint, "--seconds", "2"], &out);
    until("operations are recorded", || recorded(&out) > 1);
    // All operations are over after three seconds. Then the recorder deletes its keys, and would try that for a quarter
    // of a minute if the server still refused writes.
    std::thread::sleep(Duration::from_secs(3));
    let mut server = std::net::TcpStream::connect(&redis.endpoint).expect("Redis listens");
    server.write_all(b"CONFIG SET min-replicas-to-write 0\r\n").expect("a command is sent");
    assert!(recorder.wait().is_ok_and(|status| status.success()));
    let counts = &run_of(&out)["counts"];
    assert!(counts["ok"].as_u64() > Some(0) && counts["failed"].as_u64() > Some(0), "{counts}");
    assert_eq!(counts["pending"], 0, "{counts}");
    for operation in lines_of(&out, "history.jsonl") {
        let is_read = operation["f"] == "read";
        assert_eq!(operation["type"], if is_read { "ok" } else { "fail" }, "{operation}");
        assert_eq!(operation.get("result").is_some(), is_read, "{operation}");
        let error = operation["error"].as_str().unwrap_or_default();
        assert!(is_read || error.starts_with("NOREPLICAS "), "{operation}");
    }
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn refused_connections_are_recorded_as_failed() {
    require("redis");
    let step = r#"{"at_ms":500,"for_ms":1000,"fault":"kill","target":"leader"}"#;
    let (code, report, recorded) = record_steps(&["redis", "--seconds", "3"], step);
    assert_eq!(code, 0, "{report}");
    let refused =
        |operation: &&Value| operation["error"].as_str().is_some_and(|why| why.contains("refused"));
    let all = lines_of(&recorded.path().join("run"), "history.jsonl");
    assert!(all.iter().filter(refused).count() > 5, "{report}");
    assert!(all.iter().filter(refused).all(|operation| operation["type"] == "fail"));
    // Each client can have had one request in flight when the server was killed. Its outcome is unknown.
    assert!(report["pending"].as_u64() <= Some(9), "{report}");
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn an_etcd_member_that_has_lost_its_data_is_replaced() {
    require("etcd");
    for (target, note) in [
        ("leader", "removed from the cluster, and added as a new member"),
        ("all", "all nodes had lost their data, and started a new cluster"),
    ] {
        let step = format!(r#"{{"at_ms":1000,"for_ms":500,"fault":"wipe","target":"{target}"}}"#);
        let (code, report, folder) =
            record_steps(&["etcd", "--seconds", "3", "--rate", "30", "--validate"], &step);
        // If all nodes lose their data, written values disappear.
        assert_eq!(code, i32::from(target == "all"), "{report}");
        assert_eq!(report["final_reads"]["unread"], serde_json::json!({}), "{report}");
        assert_eq!(lines_of(&folder.path().join("run"), "faults.jsonl")[0]["note"], note);
    }
}

/// Checks that the second of two wipes in a row waits until the first node is back, so that a quorum remains.
#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn a_fault_waits_for_the_return_of_a_wiped_node() {
    require("etcd");
    let schedule = schedule_of(
        r#"{"at_ms":1000,"for_ms":200,"fault":"wipe","target":"n1"},
           {"at_ms":1200,"for_ms":200,"fault":"wipe","target":"n2"}"#,
    );
    for system in ["raft-rs", "etcd --deterministic"] {
        let more = ["--rate", "10", "--schedule", schedule.path().to_str().expect("a path")];
        let (_, _, folder) = record(&Vec::from_iter(system.split(' ').chain(more)));
        let faults = lines_of(&folder.path().join("run"), "faults.jsonl");
        let time = |fault: usize, field: &str| faults[fault][field].as_u64().expect("a time");
        assert!(time(0, "return") <= time(1, "invoke"), "{system}: {faults:?}");
        assert!(time(1, "return") - time(1, "invoke") >= 200_000_000, "{system}: {faults:?}");
        let is_back =
            |fault: &Value| fault["note"] == "removed from the cluster, and added as a new member";
        assert!(faults.iter().all(is_back), "{system}: {faults:?}");
    }
}

#[test]
#[ignore = "slow"]
fn a_raft_rs_node_that_has_lost_its_data_is_replaced() {
    for (nodes, target) in [("3", "leader"), ("3", "random"), ("5", "minority")] {
        let arguments = ["raft-rs", "--seconds", "30", "--faults", "wipe", "--nodes", nodes];
        let (code, report, recorded) =
            record(&[&arguments[..], &["--target", target, "--validate"]].concat());
        assert_eq!(code, 0, "{nodes} {target}: {report}");
        let faults = String::from_utf8(read(&recorded, "faults.jsonl")).expect("text");
        // A failed assertion of the library raft-rs would be recorded as the fault `abort`.
        assert!(faults.lines().all(|line| line.contains(r#""f":"wipe""#)), "{faults}");
        let is_back =
            |line: &&str| line.contains("removed from the cluster, and added as a new member");
        assert!(faults.lines().filter(is_back).count() > 10, "{faults}");
        let all = lines_of(&recorded.path().join("run"), "history.jsonl");
        for line in faults.lines().filter(is_back) {
            let fault: Value = serde_json::from_str(line).expect("JSON");
            let serves = |node: &str| {
                all.iter().any(|operation| {
                    operation["node"] == node
                        && operation["type"] == "ok"
                        && operation["invoke"].as_u64() > fault["return"].as_u64()
                })
            };
            assert!(fault["value"].as_str().expect("nodes").split(',').all(serves), "{fault}");
        }
    }
}

/// Setting with which sessions of ZooKeeper expire after one second without a message, at most.
const SHORT_SESSIONS: &str = "maxSessionTimeout=1000";

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn zookeeper_sessions_stay_open_if_clients_call_rarely() {
    require("zookeeper");
    let directory = tempfile::tempdir().expect("a directory");
    let server = Server::zookeeper(directory.path(), SHORT_SESSIONS, &[]);
    // Eight clients share two calls per second, so each client calls every four seconds.
    let arguments = ["zookeeper", "--endpoints", &server.endpoint, "--rate", "2", "--clients", "8"];
    let (code, report, recorded) = record(&[&arguments[..], &["--seconds", "8"]].concat());
    assert_eq!(code, 0, "{report}");
    assert!(report["ok"].as_u64() > Some(10), "{report}");
    assert_eq!(report["pending"], 0, "{report}");
    assert!(
        lines_of(&recorded.path().join("run"), "history.jsonl")
            .iter()
            .all(|operation| operation.get("error").is_none())
    );
    // The recorded version must come from the server itself.
    let run: Value = serde_json::from_slice(&read(&recorded, "run.json")).expect("JSON");
    let version = run["version"].as_str().and_then(|version| version.strip_prefix("ZooKeeper "));
    let is_number = |part: &str| part.parse::<u32>().is_ok();
    assert!(version.is_some_and(|version| version.split('.').all(is_number)), "{run}");
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn an_expired_zookeeper_session_is_reported_and_replaced() {
    require("zookeeper");
    let directory = tempfile::tempdir().expect("a directory");
    let server = Server::zookeeper(directory.path(), SHORT_SESSIONS, &[]);
    let (out, said) = (directory.path().join("run"), directory.path().join("said"));
    let mut recorder = Command::new(quorate())
        .args(["record", "zookeeper", "--endpoints", &server.endpoint, "--seconds", "3600"])
        .args(["--rate", "4", "--clients", "8", "--out"])
        .arg(&out)
        .stdout(Stdio::null())
        .stderr(std::fs::File::create(&said).expect("a file"))
        .spawn()
        .expect("it runs");
    until("operations are recorded", || recorded(&out) > 8);
    signal("STOP", server.child.id());
    let said = || std::fs::read_to_string(&said).expect("text");
    until("sessions end", || said().contains("with n1 ended: the session expired"));
    signal("CONT", server.child.id());
    let served = || {
        let history = std::fs::read_to_string(out.join("history.jsonl")).expect("text");
        history.lines().filter(|line| line.contains(r#""type":"ok""#)).count()
    };
    let before = served();
    until("clients are served again", || served() > before + 8);
    signal("INT", recorder.id());
    assert!(recorder.wait().is_ok_and(|status| status.success()), "{}", said());
}

#[test]
#[ignore = "slow"]
fn the_cost_of_recording_is_reported() {
    let (code, report) = json(&quorate(), &["record", "--cost", "--format", "json"]);
    assert_eq!(code, 0, "{report}");
    let records = report["records"].as_array().expect("a list");
    assert_eq!(records.len(), 4, "{report}");
    for one in records {
        let of = |name: &str| one[name].as_u64().expect("a number");
        assert!(of("median_ns") <= of("p99_ns") && of("p99_ns") <= of("most_ns"), "{one}");
        assert!(of("records") >= 20_000 && of("median_ns") > 0, "{one}");
    }
    assert!(report["clock"]["step_ns"].as_u64() > Some(0), "{report}");
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn record_shows_the_log_of_a_node_that_cannot_start() {
    require("etcd");
    // This script replaces the program `etcd`: a server that prints a reason and fails to start.
    let directory = tempfile::tempdir().expect("a directory");
    let program = directory.path().join("etcd");
    let text = "#!/bin/sh\n[ \"$1\" = --version ] && echo 'etcd Version: 0' && exit\n\
                echo 'there is no disk' >&2\nexit 3\n";
    // Another process writes the script. If this process wrote it, a child that another thread starts at the
    // same moment would inherit the open file, and Linux refuses to run a program that is open for writing.
    let mut writer = Command::new("sh")
        .args(["-c", "cat > \"$0\" && chmod 755 \"$0\""])
        .arg(&program)
        .stdin(Stdio::piped())
        .spawn()
        .expect("a shell");
    writer.stdin.take().expect("a pipe").write_all(text.as_bytes()).expect("it is written");
    assert!(writer.wait().is_ok_and(|status| status.success()));
    let path = std::env::var_os("PATH").unwrap_or_default();
    let path = std::iter::once(directory.path().to_owned()).chain(std::env::split_paths(&path));
    let output = Command::new(quorate())
        .args(["record", "etcd", "--seconds", "1", "--out"])
        .arg(directory.path().join("run"))
        .env("PATH", std::env::join_paths(path).expect("a path"))
        .output()
        .expect("it runs");
    let said = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2), "{said}");
    assert!(said.contains("ended with exit code 3") && said.contains("there is no disk"), "{said}");
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn record_names_the_port_that_is_already_in_use() {
    require("redis");
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let port = listener.local_addr().expect("an address").port().to_string();
    let (code, report, _) = record(&["redis", "--seconds", "1", "--base-port", &port]);
    let message = report["error"]["message"].as_str().unwrap_or_default();
    assert!(code == 2 && message.contains(&format!("port {port}")), "{report}");
}

#[test]
fn record_names_the_package_of_a_missing_server() {
    let directory = tempfile::tempdir().expect("a directory");
    for (system, package) in
        [("etcd", "etcd-server"), ("zookeeper", "zookeeper"), ("redis", "redis-server")]
    {
        let output = Command::new(quorate())
            .args(["record", system, "--out"])
            .arg(directory.path().join("run"))
            .env("PATH", directory.path())
            .output()
            .expect("it runs");
        let said = String::from_utf8_lossy(&output.stderr);
        let hint = format!("apt-get install --no-install-recommends {package}");
        assert!(output.status.code() == Some(2) && said.contains(&hint), "{said}");
        assert!(said.starts_with("error:"), "{said}");
    }
}

#[test]
fn a_demonstration_of_a_system_that_is_not_installed_is_inconclusive() {
    let arguments = ["record", "--demonstrations=1", "--demo", "cut-off-member"];
    let output = Command::new(quorate()).args(arguments).env("PATH", "").output().expect("it runs");
    assert_eq!(output.status.code(), Some(3), "{output:?}");
}
