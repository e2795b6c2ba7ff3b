//! Validates what real servers write during the procedures of their manuals, and under injected faults.

#![cfg(target_os = "linux")]

use std::path::Path;
use std::process::Command;

use serde_json::Value;

use crate::common::record_command::{at_once, lines_of, record, require};
use crate::common::{json, quorate};

fn validate(protocol: &str, path: &Path) -> Vec<Value> {
    let arguments =
        ["validate", "--protocol", protocol, path.to_str().unwrap(), "--format", "json"];
    let (_, report) = json(&quorate(), &arguments);
    report["logs"].as_array().unwrap_or_else(|| panic!("{report}")).clone()
}

fn items(list: &Value) -> impl DoubleEndedIterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Recognises a real bug of ZooKeeper 3.8.0: the thread that writes a follower's log dies with the link to the leader.
fn has_lost_its_writer(report: &Value) -> bool {
    let home = report["refusal"]["file"].as_str().and_then(|file| file.split_once("/datalog/"));
    let log = home.map(|(home, _)| std::fs::read_to_string(format!("{home}/server.log")).unwrap());
    log.is_some_and(|log| log.contains("unrecoverable error, from thread : SyncThread"))
}

/// Returns whether the lines that a report cites are ZooKeeper's own alarms, which that bug causes now and then.
fn has_alarm(report: &Value) -> bool {
    for alarm in items(&report["alarms"]) {
        let log = std::fs::read_to_string(alarm["file"].as_str().unwrap()).unwrap();
        let line = log.lines().nth(alarm["line"].as_u64().unwrap() as usize - 1).unwrap();
        assert!(
            ["from thread : SyncThread", "Digests are not matching"]
                .iter()
                .any(|words| line.contains(words)),
            "{line}"
        );
    }
    report["alarms"][0].is_object()
}

/// Compares the reports after a procedure with what the servers themselves have answered.
fn check_stage(stage: &Value, reports: &[Value]) {
    for report in reports {
        let is_forced = stage["name"] == "force-new-cluster"
            && report["unknown"].to_string().contains("--force-new-cluster");
        assert!(
            is_forced
                || has_alarm(report)
                || has_lost_its_writer(report)
                || report["verdict"] == "conforms",
            "{stage}: {report}"
        );
    }
    let last = reports.last().unwrap();
    assert_eq!(
        last["verdict"] == "unknown",
        stage["name"] == "force-new-cluster" || has_alarm(last)
    );
    // A busy machine may add elections of its own.
    let account = &last["account"];
    let has = |list: &str, is_it: &dyn Fn(&Value) -> bool| {
        assert!(items(&account[list]).any(is_it), "{stage}: {account}")
    };
    has("leaders", &|period| {
        period["server"] == stage["leader"] && period["term"] == stage["term"]
    });
    if stage["ended"].is_string() {
        has("leaders", &|period| {
            period["ended"] == stage["ended"] && period["server"] == stage["former"]
        });
    }
    if stage["name"] == "lose-quorum" {
        has("elections", &|election| {
            election["candidate"] == stage["former"] && election["outcome"] == "no-answer"
        });
    }
}

#[test]
#[ignore = "needs etcd and ZooKeeper"]
fn the_procedures_of_the_manuals_conform() {
    at_once(
        &[("etcd", "raft", &["--logger=zap", "--pre-vote"][..], 11), ("zookeeper", "zab", &[], 8)],
        |(system, protocol, options, count)| {
            require(system);
            let out = tempfile::tempdir().unwrap();
            let script = format!("{}/tests/procedures/{system}.py", env!("CARGO_MANIFEST_DIR"));
            let done = Command::new("python3")
                .args(["-B", &script])
                .arg(out.path())
                .args(options)
                .output()
                .unwrap();
            assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
            let stages: Value =
                std::fs::read_to_string(out.path().join("stages.json")).unwrap().parse().unwrap();
            assert_eq!(items(&stages).count(), count);
            for stage in items(&stages) {
                check_stage(
                    stage,
                    &validate(protocol, &out.path().join(stage["name"].as_str().unwrap())),
                );
            }
        },
    );
}

#[test]
#[ignore = "needs etcd and ZooKeeper"]
fn the_account_of_a_recording_names_the_killed_leaders() {
    at_once(&[("etcd", "raft"), ("zookeeper", "zab")], |(system, protocol)| {
        require(system);
        let (_, _, directory) = record(&[
            system,
            "--deterministic",
            "--seconds",
            "12",
            "--rate",
            "10",
            "--faults",
            "kill",
            "--target",
            "leader",
            "--seed",
            "1",
        ]);
        let run = directory.path().join("run");
        let account = validate(protocol, &run).pop().unwrap()["account"].take();
        let killed: Vec<_> = lines_of(&run, "faults.jsonl")
            .iter()
            .map(|fault| format!("/{}/log", fault["value"].as_str().unwrap()))
            .collect();
        let down: Vec<_> =
            items(&account["leaders"]).filter(|period| period["ended"] == "leader-down").collect();
        // The last server may not start again, and a fault hits any server while nobody leads.
        let mut rest = killed.iter();
        let is_killed = |period: &&Value| {
            rest.any(|log| period["from"]["file"].as_str().unwrap().ends_with(log))
        };
        assert!(!down.is_empty() && down.iter().all(is_killed), "{killed:?}: {account}");
    });
}
