//! Tests `record --search`, and the servers of one's own that it is meant for.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::path::Path;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::common::record_command::{begin, lines_of, record, require, signal, until};
use crate::common::{json, quorate};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

const JOIN: &str = "redis-cli -u redis://$(echo $QUORATE_ADDRESSES | cut -d, -f2) JOIN";

const REDIS: &str =
    "redis-server --bind 127.0.0.1 --port ${QUORATE_ADDRESS#*:} --dir $QUORATE_DATA";

/// Each of `words` is one argument.
fn recorded(options: &str, words: &[&str]) -> (i32, Value, TempDir) {
    record(&[&Vec::from_iter(options.split(' ')), words].concat())
}

fn of_store(bugs: &str, options: &str) -> (i32, Value, TempDir) {
    require("redis");
    let node =
        format!("/usr/bin/python3 -S '{ROOT}/tests/fault_injection/servers/leader_only.py' {bugs}");
    // At this rate, no round of operations falls on the planned time of the first fault.
    let options = format!("redis --nodes 2 --seconds 6 --rate 21 --clients 2 {options}");
    recorded(&options, &["--node-command", &node, "--join-command", JOIN])
}

fn names(report: &Value) -> Vec<&str> {
    let findings = report["findings"].as_array().unwrap_or_else(|| panic!("{report}"));
    findings.iter().map(|one| one["name"].as_str().unwrap()).collect()
}

fn directory(finding: &Value) -> &Path {
    Path::new(finding["directory"].as_str().unwrap())
}

fn replay(finding: &Value) -> (i32, Value) {
    json(
        &quorate(),
        &["replay", finding["directory"].as_str().unwrap(), "--trust", "--format", "json"],
    )
}

#[test]
#[ignore = "starts live servers"]
fn clients_find_the_only_node_that_answers_and_need_no_compare_and_set() {
    let (code, report, folder) =
        of_store("", "--deterministic --faults pause --target leader --validate");
    assert!(
        code == 0 && report["ok"].as_u64() > report["refused"].as_u64().map(|few| 5 * few),
        "{report}"
    );
    let run = folder.path().join("run");
    assert!(lines_of(&run, "history.jsonl").iter().all(|one| one["f"] != "cas"));
    assert_eq!(lines_of(&run, "faults.jsonl")[0]["value"], "n2");
    let (_, pinned, _) =
        of_store("", "--deterministic --faults none --validate --level sequential");
    assert!(pinned["error"].to_string().contains("cannot be recorded"), "{pinned}");
}

#[test]
#[ignore = "starts live servers"]
fn a_client_can_say_that_it_has_no_compare_and_set() {
    let client = r#"while read _; do echo '{"type":"ok","result":null,"cas":false}'; done"#;
    let folder = tempfile::tempdir().unwrap();
    let options = "record command --seconds 1 --clients 1 --out run -- sh -c".split(' ');
    crate::common::run(&quorate(), &Vec::from_iter(options.chain([client])), folder.path());
    let history = lines_of(&folder.path().join("run"), "history.jsonl");
    assert!(!history.is_empty() && history.iter().all(|one| one["f"] != "cas"));
}

#[test]
#[ignore = "starts live servers"]
fn correct_servers_have_no_finding_and_leave_no_files() {
    let etcd = "etcd --data-dir $QUORATE_DATA --listen-client-urls http://$QUORATE_ADDRESS \
                --advertise-client-urls http://$QUORATE_ADDRESS --listen-peer-urls http://$QUORATE_PEERS";
    let with_replicas = format!(
        "{REDIS} $([ $QUORATE_NODE = n1 ] || echo --replicaof $(echo ${{QUORATE_ADDRESSES%%,*}} | tr : ' '))"
    );
    for (code, report, folder) in [
        of_store("", "--search --runs 3"),
        recorded("redis --search --runs 4 --seconds 6", &[]),
        recorded(
            "redis --search --runs 2 --seconds 6 --faults pause",
            &["--node-command", &with_replicas],
        ),
        recorded(
            "etcd --search --runs 2 --seconds 6 --nodes 1 --faults pause",
            &["--node-command", etcd],
        ),
    ] {
        assert!(code == 0 && !folder.path().join("run").exists(), "{report}");
    }
}

#[test]
#[ignore = "starts live servers"]
fn an_aimed_kill_finds_a_lost_write_that_other_kills_miss() {
    let unaimed = of_store("early-answer", "--deterministic --faults kill --target n2 --validate");
    assert_eq!(unaimed.0, 0, "{}", unaimed.1);
    shrunk_loss(2);
}

/// Returns the history of the finding.
fn shrunk_loss(threads: usize) -> Vec<Value> {
    let options = format!("--search --faults kill --target n2 --threads {threads}");
    let (code, report, folder) = of_store("early-answer", &options);
    assert_eq!((code, names(&report)), (1, vec!["lost-write"]));
    let finding = &report["findings"][0];
    let faults = finding["faults"].as_array().unwrap();
    assert!(faults.iter().any(|fault| fault["note"].to_string().contains("n2 was ")), "{finding}");
    assert!(replay(finding).0 == 1 && directory(finding).join("report.html").exists());
    assert_eq!(std::fs::read_dir(folder.path().join("run")).unwrap().count(), 1);
    lines_of(directory(finding), "history.jsonl")
}

#[test]
#[ignore = "starts live servers"]
fn thorough_the_number_of_cores_changes_no_finding() {
    assert_eq!(shrunk_loss(1), shrunk_loss(3));
}

#[test]
#[ignore = "starts live servers"]
fn an_abort_that_does_not_repeat_is_inconclusive() {
    let folder = tempfile::tempdir().unwrap();
    let node =
        format!("{REDIS} & mkdir {}/once && sleep 1 && exit 9; wait", folder.path().display());
    let (code, report, _) = recorded(
        "redis --search --nodes 1 --seconds 2 --runs 1 --faults none",
        &["--node-command", &node],
    );
    assert!(code == 3 && report["findings"][0]["repeats"] == false, "{report}");
}

#[test]
#[ignore = "starts live servers"]
fn an_abort_is_named_by_its_cause_and_a_fault_changes_nothing_before_it() {
    let (_, report, _folder) = of_store("in-place", "--search --faults kill --target n2");
    assert_eq!(names(&report), ["abort-jsondecodeerror-expecting-value-line-column-char"]);
    let finding = &report["findings"][0];
    assert!(finding["logs"].to_string().contains("JSONDecodeError"), "{finding}");

    let path = directory(finding).join("replay.json");
    let mut saved: Value = serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap();
    let step = saved["recipe"]["schedule"]["steps"].as_array_mut().unwrap().remove(0);
    std::fs::write(&path, saved.to_string()).unwrap();
    // Without its abort, the recording has no finding that the replay would seek with further seeds.
    std::fs::write(directory(finding).join("faults.jsonl"), "").unwrap();
    let (_, again) = replay(finding);
    let first = again["comparison"]["differences"][0]["recorded"].as_str().unwrap();
    let first: Value = serde_json::from_str(first).unwrap();
    assert!(first["return"].as_u64() >= step["at_ms"].as_u64().map(|at| at * 1_000_000), "{again}");
}

#[test]
#[ignore = "starts live servers"]
fn each_finding_is_listed_once_and_can_be_skipped() {
    let options = "--search --faults kill --target n2 --runs 2 --keep-going";
    let (_, report, _) = of_store("alarm", options);
    assert_eq!(names(&report), ["alarm-diverged"]);
    assert_eq!(report["findings"][0]["runs_with_it"], 2);
    let gaps = report["outcome"]["not_checked"].to_string();
    assert!(gaps.contains("the final state of some nodes, in 2 runs (n1: "), "{gaps}");
    let finding = &report["findings"][0];
    assert!(
        finding["faults"].as_array().unwrap().len() == 1 && finding["faults_at_first"] != 1,
        "{finding}"
    );
    assert!(finding["setup"].to_string().contains("clients 1,"), "{finding}");
    assert!(finding["operations"].as_u64() < finding["operations_at_first"].as_u64(), "{finding}");
    let manual = std::fs::read_to_string(Path::new(ROOT).join("docs/json.md")).unwrap();
    for object in [&report, finding, &finding["faults"][0]] {
        for field in object.as_object().unwrap().keys() {
            assert!(manual.contains(&format!("`{field}`")), "docs/json.md lacks {field}");
        }
    }
    let (_, report, _) = of_store("alarm stuck", &format!("{options} --skip alarm"));
    assert_eq!((names(&report), &report["skipped"]), (vec!["no-service"], &json!({"alarm": 2})));
}

#[test]
#[ignore = "starts live servers"]
fn a_search_that_has_tested_little_is_inconclusive() {
    for (bugs, options, why) in [
        ("read-only", "--runs 2", "few operations succeeded"),
        ("sharded", "--runs 1 --faults none --object register", "1 run had no verdict"),
        ("", "--runs 2 --faults partition", "no fault took effect"),
        ("", "--time-limit 1ms", "--time-limit was reached before run"),
    ] {
        let (code, report, _) = of_store(bugs, &format!("--search {options}"));
        assert!(code == 3 && report["outcome"]["headline"].to_string().contains(why), "{report}");
    }
    let folder = tempfile::tempdir().unwrap();
    let mut search = begin(&["redis", "--search", "--seconds", "8000"], folder.path());
    let entries = || std::fs::read_dir(&folder).unwrap().count();
    let has_log = |run: std::fs::DirEntry| run.path().join("n1/log").exists();
    until("a run has begun", || std::fs::read_dir(&folder).unwrap().flatten().any(has_log));
    signal("INT", search.id());
    assert_eq!((search.wait().unwrap().code(), entries()), (Some(3), 1));
    assert!(folder.path().join("stopped/run.json").exists());
}

#[test]
#[ignore = "starts live servers"]
fn a_cluster_that_does_not_start_is_an_error_with_its_log() {
    for words in [["echo no disk; exit 4", "true"], [REDIS, "echo no disk; exit 4"]] {
        let (code, report, _) =
            recorded("redis --search", &["--node-command", words[0], "--join-command", words[1]]);
        let message = report["error"]["message"].to_string();
        assert!(
            code == 2 && message.contains("no disk") && message.contains("undecided/"),
            "{report}"
        );
    }
}

#[test]
#[ignore = "starts live servers"]
fn a_report_says_what_a_loss_of_power_has_discarded() {
    let (_, report, _) = recorded("redis --search --nodes 1 --seconds 5 --set appendfsync=no", &[]);
    assert_eq!(names(&report), ["lost-write"]);
    assert!(
        report["findings"][0]["faults"].to_string().contains("bytes of data/appendonly"),
        "{report}"
    );
}

#[test]
#[ignore = "starts live servers"]
fn thorough_redis_cluster_loses_writes() {
    let [node, join] =
        ["node", "join"].map(|part| format!("'{ROOT}/examples/redis_cluster.sh' {part}"));
    let commands = ["--node-command", &node, "--join-command", &join];
    let (_, report, _) = recorded("redis --search --nodes 6", &commands);
    assert_eq!(report["findings"][0]["needs"][0]["without"], "power-loss", "{report}");
    let (_, report, _folder) = recorded("redis --search --nodes 6 --without power-loss", &commands);
    assert_eq!(names(&report), ["lost-write"]);
    assert_eq!(replay(&report["findings"][0]).0, 1);
}

#[test]
fn impossible_searches_are_refused() {
    for (options, words) in [
        ("raft-rs --search", "runs inside the program"),
        ("etcd --search --endpoints 127.0.0.1:1", "cannot be used with"),
        ("etcd --search --runs 0", "--runs"),
        ("etcd --keep-going", "--search"),
        ("etcd --alarm oops", "need --validate or --search"),
        ("etcd --search --without power-los:all", "did you mean `power-loss`"),
        ("etcd --search --without zero-tails", "did you mean `zero-tail`"),
        ("etcd --search --without kill --network chained", "which fix the faults"),
        ("etcd --search --env TOKEN=value", "only the name of a variable"),
        ("etcd --search --env QUORATE_ABSENT", "which is not set"),
        ("etcd --join-command true", "needs --node-command"),
        ("zookeeper --node-command true", "the protocols of etcd and redis"),
        ("redis --node-command true --set a=b", "put their settings into that command"),
    ] {
        let (code, report, _) = recorded(options, &[]);
        assert!(code == 2 && report["error"].to_string().contains(words), "{options}: {report}");
    }
}
