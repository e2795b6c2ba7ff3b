//! Tests the parts of `record` that reach the bugs of real releases: final reads, faults of disks and links, and
//! watches.

#![cfg(target_os = "linux")]

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

use serde_json::{Value, json};

use super::stale_reads::assert_linearizable_but_for_stale_reads;
use crate::common::quorate;
use crate::common::record_command::{assert_nowhere, at_once, lines_of, read, record, require};

fn record_words(arguments: &str) -> (i32, Value, tempfile::TempDir) {
    record(&arguments.split(' ').collect::<Vec<_>>())
}

/// Asserts that each node has answered a read of each written key after the last fault.
fn assert_final_reads(report: &Value, run: &Path) {
    assert_eq!(report["final_reads"]["unread"], json!({}), "{report}");
    let healed =
        lines_of(run, "faults.jsonl").iter().filter_map(|fault| fault["return"].as_u64()).max();
    let mut all = lines_of(run, "history.jsonl");
    all.retain(|one| one["type"] == "ok");
    let late = all.iter().filter(|one| one["f"] == "read" && one["invoke"].as_u64() >= healed);
    let read: BTreeSet<_> = late.map(|one| (one["key"].as_u64(), one["node"].as_str())).collect();
    for write in all.iter().filter(|one| one["f"] != "read") {
        assert!(
            ["n1", "n2", "n3"]
                .iter()
                .all(|node| read.contains(&(write["key"].as_u64(), Some(node)))),
            "{write}"
        );
    }
}

#[test]
fn final_reads_leave_no_key_unread() {
    for object in ["register", "set", "queue", "transactions"] {
        let faults = "kill-after-ack,quorum-loss,constrained-election,wipe";
        let (code, report, folder) = record_words(&format!(
            "raft-rs --seconds 7 --rate 100 --faults {faults} --object {object} --validate"
        ));
        let writes = &report["validation"]["writes"];
        assert_eq!(
            (code, &report["nodes"], &writes["never_read"]),
            (0, &json!(5), &json!(0)),
            "{report}"
        );
        // Only a register forgets a value, and only a dequeue without an answer hides one.
        match object {
            "register" => assert_final_reads(&report, &folder.path().join("run")),
            "queue" => {
                assert!(writes["unconfirmed"].as_u64() <= report["pending"].as_u64(), "{report}")
            }
            _ => assert_eq!(writes["unconfirmed"], 0, "{report}"),
        }
    }
}

#[test]
fn a_kill_follows_an_acknowledgement_and_its_schedule_repeats() {
    let begin = "raft-rs --seconds 4 --rate 100";
    let (_, _, one) =
        record_words(&format!("{begin} --faults kill-after-ack,pause --network S1-S2,S1-S3"));
    let run = one.path().join("run");
    let (faults, all) = (lines_of(&run, "faults.jsonl"), lines_of(&run, "history.jsonl"));
    let kill = faults.iter().find(|fault| fault["f"] == "kill-after-ack").expect("a kill");
    assert!(
        all.iter().any(|one| one["return"] == kill["invoke"]
            && one["type"] == "ok"
            && one["f"] != "read")
    );
    assert!(faults.iter().any(|fault| fault["note"] == "n2-n3 cut"), "{faults:?}");
    let (_, _, two) =
        record_words(&format!("{begin} --schedule {}", run.join("schedule.json").display()));
    assert_eq!(read(&one, "history.jsonl"), read(&two, "history.jsonl"));
}

#[test]
fn a_cluster_is_out_of_service_where_the_model_never_recovers() {
    for network in registry::NETWORKS {
        let (code, report, _) = record_words(&format!(
            "raft-rs --seconds 10 --rate 100 --network {network} --validate"
        ));
        let outage = report["validation"]["outage"]["seconds"].as_f64().expect("an outage");
        assert_eq!(
            (code, outage > 7.5),
            (0, network == "constrained-election"),
            "{network}: {report}"
        );
    }
}

#[test]
fn impossible_faults_and_load_are_refused() {
    for (arguments, what) in [
        ("raft-rs --faults slow-disk", "does not support the fault `slow-disk`"),
        ("zookeeper --faults compact", "does not support the fault `compact`"),
        ("raft-rs --faults compact --seconds 1", "does not support the fault `compact`"),
        ("etcd --faults command --seconds 1", "needs a --fault-command"),
        ("etcd --endpoints 127.0.0.1:1 --faults compact", "can only have the faults of"),
        ("raft-rs --network chained --nodes 5", "needs 3 nodes, but there are 5"),
        ("raft-rs --network S1-S4 --nodes 3", "needs 4 nodes, but there are 3"),
        ("raft-rs --network kill", "there is no network `kill`"),
        ("redis --watch steady", "does not support --watch"),
        ("etcd --watch stedy", "there is no kind of watcher `stedy`"),
        ("etcd --set pre-vote", "--set needs NAME=VALUE"),
        ("raft-rs --set a=b", "does not support --set"),
    ] {
        let (code, report, _) = record_words(arguments);
        assert!(
            code == 2 && report["error"]["message"].to_string().contains(what),
            "{arguments}: {report}"
        );
    }
}

#[test]
fn a_slow_disk_says_what_it_lacks() {
    let folder = tempfile::tempdir().expect("a folder");
    let strace = folder.path().join("strace");
    std::os::unix::fs::symlink("/bin/true", folder.path().join("etcd")).expect("a link");
    for expected in ["apt-get install --no-install-recommends strace", "ptrace_scope=0"] {
        let mut command = Command::new(quorate());
        command.args(["record", "etcd", "--faults", "slow-disk"]).env("PATH", folder.path());
        let output = command.current_dir(&folder).output().expect("it runs");
        assert!(
            output.status.code() == Some(2)
                && String::from_utf8_lossy(&output.stderr).contains(expected),
            "{output:?}"
        );
        if !strace.exists() {
            std::os::unix::fs::symlink("/bin/false", &strace).expect("a link");
        }
    }
}

/// Restarts a node before the other faults. After them, a restart could lose writes by ZOOKEEPER-4409.
const KILL_FIRST: &str = r#"{"schema":1,"steps":[
    {"at_ms":500,"for_ms":500,"fault":"kill-after-ack","target":"follower"},
    {"at_ms":4000,"for_ms":1000,"fault":"slow-disk","target":"random","by_ms":100},
    {"at_ms":5500,"for_ms":1500,"fault":"chained","target":"follower"}]}"#;

/// The one recording of each system in real time, through proxies and strace.
#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn correct_clusters_survive_the_faults_of_disks_and_links() {
    let schedule = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&schedule, KILL_FIRST).expect("it is written");
    let faults = "--faults slow-disk,kill-after-ack,chained";
    let clusters = [
        ("etcd", &format!("{faults},defragment --watch steady,reconnecting")),
        ("zookeeper", &format!("--reads sync --schedule {}", schedule.path().display())),
        ("redis", &faults.to_owned()),
    ];
    at_once(&clusters, |(system, options)| {
        require(system);
        let (code, report, folder) =
            record_words(&format!("{system} --seconds 8 --rate 60 {options} --validate"));
        let run = folder.path().join("run");
        let validation = &report["validation"];
        if system == "zookeeper" && validation["verdict"] == "not-linearizable" {
            assert_eq!(code, 1, "{report}");
            assert_linearizable_but_for_stale_reads(&run);
        } else {
            assert_eq!(code, 0, "{report}");
        }
        assert_eq!(validation["findings"], json!([]), "{report}");
        let keeps = |guarantee: &str| validation["guarantees"][guarantee] == "kept";
        assert!(system == "redis" || keeps("unique-revisions"), "{report}");
        assert!(system != "etcd" || keeps("resumable-watches"), "{report}");
        assert_final_reads(&report, &run);
    });
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn bugs_of_an_old_etcd_are_rediscovered() {
    let old = Path::new("/usr/local/lib/quorate/etcd-3.4.16");
    assert!(old.join("etcd").exists(), "etcd 3.4.16 is not installed; `.ci/install` installs it");
    let path = format!("{}:{}", old.display(), std::env::var("PATH").expect("a path"));
    let bugs = [
        ("lost-write --seconds 5 --rate 100", "unique-revisions"),
        ("lost-delete --seconds 5 --rate 100", "resumable-watches"),
        ("early-progress --rate 100", "bookmarkable-watches"),
        ("falling-revision", "increasing-revisions"),
        ("lost-delete-after-crash", "resumable-watches"),
        ("repeated-events", "unique-watches"),
    ];
    for (demo, guarantee) in bugs {
        let is_broken = |seed: u32| {
            let folder = tempfile::tempdir().expect("a folder");
            let arguments = format!("record etcd --demo {demo} --deterministic --seed {seed}");
            let mut command = Command::new(quorate());
            command.args(arguments.split(' ')).args(["--validate", "--format", "json"]);
            let output = command.env("PATH", &path).current_dir(&folder).output().expect("it runs");
            let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
            report["validation"]["guarantees"][guarantee] == "broken"
        };
        assert!((0..30).any(is_broken), "{demo}");
    }
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn a_node_that_ends_by_itself_is_reported() {
    require("redis");
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("pid").display().to_string();
    let (setting, crash) =
        (format!("pidfile={file}"), format!("kill -9 $(cat '{file}'); rm '{file}'"));
    let begin =
        ["redis", "--nodes", "1", "--seconds", "3", "--faults", "command", "--deterministic"];
    let (_, report, made) =
        record(&[&begin[..], &["--set", &setting, "--fault-command", &crash]].concat());
    assert_eq!(
        report["final_reads"]["unread"]["n1"], "ended with exit code 137 by itself; see n1/log",
        "{report}"
    );
    assert!(
        lines_of(&made.path().join("run"), "faults.jsonl")
            .iter()
            .any(|fault| fault["f"] == "abort")
    );
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn a_disk_stays_slow_after_a_restart_and_secret_settings_are_masked() {
    require("redis");
    let schedule = tempfile::NamedTempFile::new().expect("a file");
    let text = r#"{"schema":1,"steps":[{"at_ms":0,"for_ms":9000,"fault":"slow-disk","target":"n1","by_ms":50},
        {"at_ms":50,"for_ms":50,"fault":"slow-disk","target":"n1","by_ms":1},
        {"at_ms":200,"for_ms":50,"fault":"kill","target":"n1"}]}"#;
    std::fs::write(&schedule, text).expect("it is written");
    let begin = "redis --nodes 1 --seconds 4 --rate 50 --set masterauth=sekret1 --schedule";
    let (_, report, folder) = record_words(&format!("{begin} {}", schedule.path().display()));
    let time = |one: &Value, field: &str| one[field].as_u64().expect("a time");
    let run = folder.path().join("run");
    let restart = time(&lines_of(&run, "faults.jsonl")[1], "return");
    let is_slow = |one: &Value| {
        one["type"] == "ok"
            && time(one, "invoke") > restart
            && time(one, "return") - time(one, "invoke") >= 100_000_000
    };
    assert!(lines_of(&run, "history.jsonl").iter().any(is_slow), "{report}");
    assert_nowhere("sekret1", &run);
}
