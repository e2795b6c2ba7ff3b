//! Tests `record --deterministic` and `replay DIRECTORY`. The supervisor's own tests cover single calls and faults.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::{Value, json};
use tempfile::TempDir;
use testing::slow_test_sample::seeds;

use crate::common::record_command::{
    begin, lines_of, record, recorded, require, run_of, signal, until,
};
use crate::common::{json, quorate};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// Debian's, because a version manager would make each client start slowly.
const PYTHON: &str = "/usr/bin/python3";

const FAULTS: &str = "kill,pause,partition,one-way,delay,slow-disk,disconnect,stall,clock";

/// Each of `words` is one argument, and follows the `options`.
fn seeded(options: &str, words: &[&str]) -> (i32, Value, TempDir) {
    let folder = tempfile::tempdir().unwrap();
    let fixed =
        ["record", "--deterministic", "--format", "json", "--out", folder.path().to_str().unwrap()];
    let (code, report) =
        json(&quorate(), &[&fixed, &Vec::from_iter(options.split(' '))[..], words].concat());
    (code, report, folder)
}

fn of_store(options: &str, node: &str) -> (i32, Value, TempDir) {
    let client = format!("{ROOT}/examples/small_store_client.py");
    seeded(
        &format!("command --clients 3 --rate 30 {options}"),
        &["--node-command", node, "--", PYTHON, "-S", &client],
    )
}

/// Replays as if from another terminal.
fn replay(folder: &Path, options: &[&str]) -> (i32, Value) {
    let mut command = Command::new(quorate());
    command.args(["replay", ".", "--format", "json"]).args(options).current_dir(folder);
    command.env("PATH", format!("/absent:{}", std::env::var("PATH").unwrap())).env("TERM", "other");
    let output = command.output().unwrap();
    (output.status.code().unwrap(), serde_json::from_slice(&output.stdout).unwrap())
}

/// The findings by which real bugs of ZooKeeper 3.8.0 show under these faults; see docs/track-record.md.
const BUGS_OF_ZOOKEEPER: [&str; 2] =
    ["abort-ioexception-no-snapshot-found-but-there", "alarm-dead-log-writer"];

fn assert_repeats((code, report, folder): (i32, Value, TempDir), options: &[&str]) {
    assert!(code == 0 && report["ok"].as_u64() > Some(10) && report["faults"] != 0, "{report}");
    let (code, again) = replay(folder.path(), options);
    let has_known_bug = BUGS_OF_ZOOKEEPER.iter().any(|name| again["findings"][0]["name"] == *name);
    assert_eq!((code, &again["same"]), (has_known_bug.into(), &json!(true)), "{report}\n{again}");
}

fn assert_error((code, report): (i32, Value), words: &str) {
    assert!(code == 2 && report["error"].to_string().contains(words), "{words}: {report}");
}

fn assert_system_repeats(system: &str) {
    require(system);
    for seed in seeds(system, 50, 50) {
        let options =
            format!("{system} --seconds 5 --rate 50 --faults {FAULTS},power-loss --seed {seed}");
        assert_repeats(seeded(&options, &[]), &[]);
    }
}

fn assert_store_repeats(node: &str) {
    for seed in seeds("stores", 10, 10) {
        let options = format!("--seconds 4 --faults {FAULTS} --validate --seed {seed}");
        assert_repeats(of_store(&options, node), &["--trust"]);
    }
}

#[test]
#[ignore = "starts live servers"]
fn etcd_and_redis_repeat() {
    ["etcd", "redis"].into_iter().for_each(assert_system_repeats);
}

#[test]
#[ignore = "starts live servers"]
fn zookeeper_repeats() {
    assert_system_repeats("zookeeper");
}

#[test]
#[ignore = "starts live servers"]
fn servers_in_python_and_node_repeat() {
    assert_store_repeats(&format!("{PYTHON} '{ROOT}/examples/small_store.py'"));
    assert_store_repeats(&format!("node '{ROOT}/tests/fault_injection/servers/store.js'"));
}

#[test]
#[ignore = "needs Go, and Debian's gRPC"]
fn thorough_a_server_with_grpc_repeats() {
    let folder = tempfile::tempdir().unwrap();
    let (program, mut go) = (folder.path().join("store"), Command::new("go"));
    go.envs([("GO111MODULE", "off"), ("GOPATH", "/usr/share/gocode"), ("CGO_ENABLED", "0")]);
    go.args(["build", "-o"]).arg(&program).arg("tests/fault_injection/servers/store.go");
    assert!(go.status().expect("`.ci/install go` installs Go").success());
    assert_store_repeats(program.to_str().unwrap());
}

#[test]
#[ignore = "starts live servers"]
fn redis_loses_writes_only_if_the_power_fails_before_a_sync() {
    for (fault, sync, expected) in
        [("power-loss", "no", 1), ("power-loss", "always", 0), ("kill", "no", 0)]
    {
        let options = format!(
            "redis --nodes 1 --rate 30 --faults {fault} --set appendfsync={sync} --validate"
        );
        let (code, report, folder) = seeded(&options, &[]);
        assert_eq!(code, expected, "{options}: {report}");
        let faults = json!(lines_of(folder.path(), "faults.jsonl")).to_string();
        assert!(code == 0 || faults.contains("bytes of data/appendonly"), "{faults}");
    }
}

#[test]
#[ignore = "starts live servers"]
fn a_replay_runs_no_command_by_itself_and_names_what_has_changed() {
    let own = tempfile::tempdir().unwrap();
    let (script, mark) = (own.path().join("node.sh"), own.path().join("mark"));
    let write = |first: &str| {
        std::fs::write(&script, format!("{first}\n{PYTHON} '{ROOT}/examples/small_store.py'"))
            .unwrap()
    };
    write("echo old");
    let (_, _, folder) = of_store("--seconds 1 --nodes 1", &format!("sh {}", script.display()));
    write(&format!("echo new; touch {}", mark.display()));
    assert_error(replay(folder.path(), &[]), "--node-command sh");
    assert!(!mark.exists());

    let (code, report) = replay(folder.path(), &["--trust"]);
    let found = &report["comparison"];
    assert!(code == 3 && mark.exists() && found["diverges_in_second"] == 0, "{report}");
    assert_eq!(found["changed_inputs"], json!([script]));
    let line = json!({"file": "n1/log", "line": 1, "recorded": "old", "replayed": "new"});
    assert!(found["differences"].as_array().unwrap().contains(&line), "{report}");
    write("exit 1");
    assert_error(replay(folder.path(), &["--trust"]), "changed since the recording");
}

#[test]
#[ignore = "starts live servers"]
fn no_edit_of_the_saved_file_causes_a_panic_or_a_violation() {
    let (_, _, folder) = seeded("redis --nodes 1 --seconds 1 --rate 20", &[]);
    let path = folder.path().join("replay.json");
    let saved: Value = serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap();
    let edited = |name: &str, value: Value| {
        let mut saved = saved.clone();
        saved["recipe"][name] = value;
        std::fs::write(&path, saved.to_string()).unwrap();
        replay(folder.path(), &[])
    };
    for name in saved["recipe"].as_object().unwrap().keys() {
        for value in [json!(0), json!(u64::MAX), json!("x"), json!(true)] {
            let (code, report) = edited(name, value);
            assert!(
                code != 1
                    && !report.to_string().contains("panic")
                    && report["error"]["kind"] != "internal",
                "{name}: {report}"
            );
        }
    }
    assert_error(edited("settings", json!([["loadmodule", "x.so"]])), "--trust");
    assert_eq!(edited("environment", json!({"PATH": "/absent"})).0, 0);
}

#[test]
#[ignore = "starts live servers"]
fn most_operations_overlap_with_another() {
    let (_, _, folder) = seeded("redis --nodes 1 --seconds 2 --rate 100 --faults none", &[]);
    let all = &lines_of(folder.path(), "history.jsonl");
    let overlaps =
        all.windows(2).filter(|two| two[1]["invoke"].as_u64() < two[0]["return"].as_u64());
    assert!((180..220).contains(&all.len()) && overlaps.count() > all.len() / 2);
}

fn descendants(pid: &str) -> Vec<PathBuf> {
    let folder = Path::new("/proc").join(pid);
    let threads = std::fs::read_dir(folder.join("task")).into_iter().flatten().flatten();
    let children = String::from_iter(
        threads.flat_map(|one| std::fs::read_to_string(one.path().join("children"))),
    );
    children.split_whitespace().flat_map(descendants).chain([folder]).collect()
}

#[test]
#[ignore = "starts live servers"]
fn nothing_outlives_the_recorder() {
    for name in ["INT", "KILL"] {
        let folder = tempfile::tempdir().unwrap();
        let out = folder.path();
        let mut recorder =
            begin(&["redis", "--deterministic", "--seconds", "80000", "--faults", "none"], out);
        until("operations", || recorded(out) > 50);
        let all = descendants(&recorder.id().to_string());
        assert!(all.len() > 6, "{all:?}");
        signal(name, recorder.id());
        recorder.wait().unwrap();
        until("the end of all processes", || all.iter().all(|one| !one.join("exe").exists()));
        assert_eq!(run_of(out)["interrupted"] == true, name == "INT");
        assert_error(
            replay(out, &[]),
            if name == "INT" { "interrupted" } else { "without replay.json" },
        );
    }
}

/// Returns the error of a recording without user namespaces, after a script has changed what the machine shows.
fn error_without_namespaces(script: &str) -> String {
    let folder = tempfile::tempdir().unwrap();
    // The limit and all mounts hold only within the namespaces that `unshare` creates.
    let script = format!(
        "echo 0 > /proc/sys/user/max_user_namespaces; unset GITHUB_ACTIONS; {script}
        exec \"$0\" record command --deterministic --node-command true -- true"
    );
    let mut unshare = Command::new("unshare");
    unshare.args(["-Urm", "sh", "-ec", &script]).arg(quorate()).current_dir(&folder);
    let output = unshare.output().unwrap();
    assert_eq!(output.status.code(), Some(2), "{output:?}");
    assert_eq!(std::fs::read_dir(&folder).unwrap().count(), 0);
    String::from_utf8_lossy(&output.stderr).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
#[ignore = "needs user namespaces"]
fn a_machine_without_namespaces_gets_the_cause_and_its_own_cure() {
    assert!(error_without_namespaces("").contains("raise the sysctl user.max_user"));
    let plain = "mount -t tmpfs none /proc/sys; mount -t tmpfs none /run; mkdir /proc/sys/kernel";
    let ubuntu = "echo 1 > /proc/sys/kernel/apparmor_restrict_unprivileged_userns";
    let (container, github) = ("touch /run/.containerenv", "export GITHUB_ACTIONS=true");
    let cures = ["seccomp=unconfined", "SYS_ADMIN", "sysctl -w", "apparmor_parser"];
    for (machine, expected) in [
        (&[plain, ubuntu][..], &cures[3..]),
        (&[plain, ubuntu, github], &cures[2..3]),
        (&[plain, container], &cures[..1]),
        (&[plain, container, ubuntu], &cures[..3]),
        (&[plain, container, ubuntu, github], &cures[..2]),
    ] {
        // Docker's own mark cannot be hidden.
        if machine.contains(&container) || !Path::new("/.dockerenv").exists() {
            let error = error_without_namespaces(&machine.join("; "));
            let named = Vec::from_iter(cures.into_iter().filter(|cure| error.contains(cure)));
            assert_eq!(named, expected, "{error}");
        }
    }
}

#[test]
fn impossible_recordings_are_refused() {
    for (options, words) in [
        ("raft-rs", "without --deterministic"),
        ("command -- true", "--node-command"),
        ("redis --endpoints 127.0.0.1:1", "cannot be used with"),
        ("redis --set requirepass=made-up", "--set seems to contain a secret"),
    ] {
        let (code, report, _) = seeded(options, &[]);
        assert_error((code, report), words);
    }
    for (fault, seconds) in [
        ("stall", "20"),
        ("clock", "20"),
        ("disconnect", "20"),
        ("disk-error", "20"),
        ("power-loss", "1"),
    ] {
        let (code, report, _) = record(&["redis", "--faults", fault, "--seconds", seconds]);
        assert_error((code, report), "needs --deterministic");
    }
}
