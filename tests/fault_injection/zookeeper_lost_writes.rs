//! Tests the evidence for ZOOKEEPER-4409 in the track record: the kept recording, and the demonstration that made it.

#![cfg(target_os = "linux")]

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

use super::stale_reads::{
    assert_linearizable_but_for_stale_reads, final_readers, nodes_that_logged,
};
use crate::common::record_command::{first_violation, lines_of, require, run_of};
use crate::common::{json, quorate};

const KEPT: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/traces/conformance/data/zookeeper-lost-writes");

/// What a server logs when the thread that writes its transactions dies.
const DEAD_THREAD: &str = "Severe unrecoverable error, from thread : SyncThread";

/// The end of the exception that kills this thread, and the top of its stack trace.
const NULL_SOCKET: &str = "\"this.learner.sock\" is null\n\
    \tat org.apache.zookeeper.server.quorum.SendAckRequestProcessor.flush";

/// Returns a copy of the kept recording whose files are not compressed.
fn unpacked() -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    let mut command = Command::new("sh");
    command.args(["-c", r#"cp -R "$0"/. . && gunzip -r ."#, KEPT]).current_dir(&folder);
    assert!(command.status().is_ok_and(|status| status.success()));
    folder
}

/// Returns the zxids of the acknowledged additions that the final reads lack, for each node that lacks any.
fn lost_writes(run: &Path) -> BTreeMap<String, Vec<u64>> {
    let mut history = lines_of(run, "history.jsonl");
    history.retain(|operation| operation["type"] == "ok");
    let readers = final_readers(run);
    let mut lost = BTreeMap::<String, Vec<u64>>::new();
    for read in history.iter().filter(|operation| readers.contains(&operation["process"])) {
        for write in history.iter().filter(|operation| misses(read, operation)) {
            let node = read["node"].as_str().expect("a node").to_owned();
            lost.entry(node).or_default().push(write["version"].as_u64().expect("a zxid"));
        }
    }
    lost.values_mut().for_each(|zxids| zxids.sort_unstable());
    lost
}

/// Whether a read lacks an element that `operation` had added to its set before.
fn misses(read: &Value, operation: &Value) -> bool {
    operation["f"] == "add"
        && operation["key"] == read["key"]
        && operation["return"].as_u64() < read["invoke"].as_u64()
        && !read["result"].as_array().expect("elements").contains(&operation["value"])
}

#[test]
fn the_lost_writes_are_the_gap_in_the_log_of_the_server_whose_thread_died() {
    let (before, after) = (0x1_0000_004f_u64, 0x1_0000_0071);
    let (code, report) =
        json(&quorate(), &["validate", "--protocol", "zab", KEPT, "--format", "json"]);
    assert!(code == 1 && report["history"]["verdict"] == "not-linearizable", "{report}");
    let mut logs = report["logs"].as_array().expect("logs").iter();
    let transactions =
        logs.find(|log| log["format"] == "zookeeper-transactions").expect("a report");
    let refusal = &transactions["refusal"];
    assert_eq!(refusal["server"], "1", "{report}");
    assert_eq!(refusal["label"], format!("stores {after:#x} directly after {before:#x}"));

    let run = unpacked();
    let gap = Vec::from_iter(before + 1..after);
    assert_eq!(lost_writes(run.path()), BTreeMap::from([("n1".to_owned(), gap)]));
    for words in [DEAD_THREAD, NULL_SOCKET, "First digest mismatch"] {
        assert_eq!(nodes_that_logged(run.path(), words), ["n1"], "{words}");
    }
}

#[test]
#[should_panic(expected = "not-linearizable")]
fn lost_writes_do_not_pass_for_stale_reads() {
    assert_linearizable_but_for_stale_reads(unpacked().path());
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn the_demonstration_loses_writes_after_the_death_of_the_thread() {
    require("zookeeper");
    let (report, folder) = first_violation(&["zookeeper", "--demo", "lost-writes"]);
    let run = folder.path().join("run");
    assert_eq!(run_of(&run)["object"], "set", "{report}");
    let schedule =
        |run: &Path| std::fs::read_to_string(run.join("schedule.json")).expect("a schedule");
    assert_eq!(schedule(&run), schedule(Path::new(KEPT)));
    assert!(!lost_writes(&run).is_empty(), "{report}");
    assert!(!nodes_that_logged(&run, NULL_SOCKET).is_empty(), "{report}");
}
