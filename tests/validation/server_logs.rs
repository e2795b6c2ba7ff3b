//! Tests `validate --protocol` from end to end: exit codes, streams, limits, result files, and recordings that have
//! both the logs of the servers and the history of the clients.

#![cfg(unix)]

use std::path::Path;

use serde_json::Value;

use crate::common::shell::shell;
use crate::common::{json, quorate};

fn data(name: &str) -> String {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("traces/conformance/data")
        .join(name)
        .display()
        .to_string()
}

fn judge(path: &str, options: &[&str]) -> (i32, Value) {
    json(
        &quorate(),
        &[&["validate", "--protocol", "raft", path, "--format", "json"], options].concat(),
    )
}

#[test]
fn each_verdict_has_its_exit_code() {
    for (name, code, verdict) in [
        ("raft-rs.ndjson.gz", 0, "holds"),
        ("raft-rs-vote-not-persisted.ndjson.gz", 1, "violated"),
        ("etcd-cut-off-member", 1, "violated"),
        ("etcd-member.log.gz", 3, "unknown"),
    ] {
        let (found, report) = judge(&data(name), &[]);
        assert_eq!((found, &report["verdict"]), (code, &verdict.into()), "{name}: {report}");
    }
}

#[test]
fn a_limit_makes_the_verdict_unknown() {
    let log = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&log, "{\"event\":\"state\",\"node\":1}\n".repeat(50_000)).expect("room");
    let (code, report) = judge(log.path().to_str().expect("a path"), &["--time-limit", "1ns"]);
    assert_eq!((code, &report["stopped"]), (3, &"the time limit was reached".into()), "{report}");
}

#[test]
fn a_log_on_standard_input_is_diagnosed_although_that_needs_several_passes() {
    let log = data("raft-rs-vote-not-persisted.ndjson.gz");
    let printed =
        shell(&format!("cat '{log}' | quorate validate --protocol raft -"), Path::new("."));
    assert!(
        printed.stdout.contains("`vote-not-persisted`: 3 times, first at line 211"),
        "{}",
        printed.stdout
    );
}

#[test]
fn a_wrong_protocol_or_file_is_an_error_that_says_what_to_do() {
    let (log, other) = (data("raft-rs.ndjson.gz"), data("zookeeper-debug.log.gz"));
    for (arguments, advice) in [
        (&[&*log][..], "--protocol raft"),
        (&["--protocol", "rat", &log], "did you mean `raft`"),
        (&["--protocol", "gossip", &log], "raft or zab"),
        (&["--protocol", "raft", &other], "found no log of raft"),
        (&["--protocol", "raft", &log, "--report", &log], "raft-rs.ndjson.gz"),
    ] {
        let (code, report) =
            json(&quorate(), &[&["validate", "--format", "json"], arguments].concat());
        assert!(
            code == 2 && report["error"].to_string().contains(advice),
            "{arguments:?}: {report}"
        );
    }
}

#[test]
fn junit_has_a_case_for_each_format_and_for_the_history() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("junit.xml");
    judge(&data("etcd-cut-off-member"), &["--junit", file.to_str().expect("a path")]);
    let xml = std::fs::read_to_string(file).expect("the file");
    assert_eq!(
        (xml.matches("<testcase").count(), xml.matches("<failure").count()),
        (3, 1),
        "{xml}"
    );
}

#[test]
fn logs_are_not_named_after_the_history_beside_them() {
    let files = ["history.jsonl.gz", "n1/log.gz", "n2/log.gz", "n3/log.gz"];
    let mut command = std::process::Command::new(quorate());
    command.args(["validate", "--protocol", "raft"]).args(files);
    let output = command.current_dir(data("etcd-cut-off-member")).output().expect("it runs");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(text.contains("\nn1/log.gz, n2/log.gz, n3/log.gz: conforms to raft"), "{text}");
}

/// Records the cluster in the recorder's process, and judges its servers and clients.
#[cfg(target_os = "linux")]
fn recorded(arguments: &[&str]) -> Value {
    let (_, _, directory) =
        crate::common::record_command::record(&[&["raft-rs"], arguments].concat());
    judge(directory.path().join("run").to_str().expect("a path"), &["--explain-time", "1ms"]).1
}

#[cfg(target_os = "linux")]
#[test]
fn recorded_servers_conform_while_they_are_replaced() {
    let report = recorded(&[
        "--seconds",
        "5",
        "--rate",
        "100",
        "--faults",
        "wipe,kill,partition",
        "--seed",
        "2",
    ]);
    assert_eq!(report["verdict"], "holds", "{report}");
    assert!(
        report["logs"][0]["servers"].as_array().is_some_and(|servers| servers.len() > 3),
        "{report}"
    );
}

#[cfg(target_os = "linux")]
#[test]
fn a_recorded_lost_vote_is_named_before_clients_notice_it() {
    let report = recorded(&[
        "--demo",
        "vote-not-persisted",
        "--seconds",
        "4",
        "--rate",
        "50",
        "--seed",
        "3",
    ]);
    assert_eq!(report["logs"][0]["suspects"][0]["bug"], "vote-not-persisted", "{report}");
    assert_eq!(report["history"]["verdict"], "linearizable");
}

#[cfg(target_os = "linux")]
#[test]
fn a_recorded_stale_read_is_tied_to_the_entry_that_it_missed() {
    let report = recorded(&["--demo", "stale-reads", "--seconds", "4", "--seed", "1"]);
    let sentence = report["explanations"][0].as_str().unwrap_or_default();
    assert!(sentence.contains("was already committed in term"), "{report}");
}

#[test]
fn the_terminal_shows_the_most_urgent_of_many_regions() {
    let folder = tempfile::tempdir().unwrap();
    let script = r#"for n in $(seq 25); do
            echo "09:00:01 [INFO] [became leader at term 6] [raft_id=1$n] [region_id=$n]"
        done > tikv.log
        echo '09:00:02 [FATAL] [[region 25] 125 hash at 9 not correct, want a, got b]' >> tikv.log
        quorate validate --protocol raft tikv.log"#;
    let text = shell(script, folder.path()).stdout;
    assert!(text.starts_with("tikv.log (region_id 25): unknown, server 125 reports"), "{text}");
    assert!(text.matches("Leaders").count() == 10 && text.contains("15 more reports"), "{text}");
    let (_, report) = judge(folder.path().to_str().unwrap(), &[]);
    assert_eq!(report["outcome"]["checks"].as_array().unwrap().len(), 25);
}
