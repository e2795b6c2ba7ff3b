//! Tests `record` on systems of the user's own: with a client that answers lines of JSON, and with one in Rust.

#![cfg(target_os = "linux")]

use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::LazyLock;

use serde_json::Value;

use crate::common::record_command::{
    assert_nowhere, at_once, lines_of, processes, recorded, run_of, schedule_of, until,
};
use crate::common::{self, example, quorate};

const STORE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/small_store.py");
const CLIENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/small_store_client.py");

/// Faults of each kind that the store survives, if its mistake is not planted.
const STEPS: &str = r#"{"at_ms": 1000, "for_ms": 1500, "fault": "partition", "target": "leader"},
    {"at_ms": 2600, "for_ms": 200, "fault": "kill", "target": "leader"},
    {"at_ms": 3400, "for_ms": 200, "fault": "pause", "target": "follower"}"#;

/// Returns the path of the Python interpreter. The command `python3` can be the script of a version manager, which
/// takes twice as long to start, and a recording starts a process for each connection.
fn python() -> &'static str {
    static PATH: LazyLock<String> = LazyLock::new(|| {
        let arguments = ["-c", "import sys; print(sys.executable, end='')"];
        let output = Command::new("python3").args(arguments).output().expect("Python runs");
        String::from_utf8(output.stdout).expect("a path")
    });
    &PATH
}

/// Runs `record` in a directory, into its folder `run`. Returns the exit code and the report.
fn record_in(program: &Path, directory: &Path, arguments: &[&str]) -> (Option<i32>, Value) {
    let output = common::run(
        program,
        &[&["record", "--out", "run", "--format", "json"], arguments].concat(),
        directory,
    );
    (
        output.status.code(),
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}")),
    )
}

#[test]
#[ignore = "starts live servers"]
fn the_planted_mistake_of_the_example_is_found_by_both_clients() {
    let correct = format!("'{}' -S '{STORE}'", python());
    let mistaken = format!("{correct} --cache");
    // The first case is the one recording of such a system in real time, through proxies.
    let cases = [
        (quorate(), vec!["command", "--node-command", &correct, "--", python(), "-S", CLIENT], 0),
        (
            quorate(),
            vec![
                "command",
                "--deterministic",
                "--node-command",
                &mistaken,
                "--",
                python(),
                "-S",
                CLIENT,
            ],
            1,
        ),
        (example("own_system"), vec!["small-store", "--deterministic"], 1),
    ];
    let schedule = schedule_of(STEPS);
    for (program, system, expected) in cases {
        let directory = tempfile::tempdir().expect("a directory");
        let options = "--seconds 4 --clients 3 --rate 30 --validate --schedule".split(' ');
        let arguments = Vec::from_iter(options.chain(schedule.path().to_str()).chain(system));
        let (code, report) = record_in(&program, directory.path(), &arguments);
        assert_eq!(code, Some(expected), "{arguments:?}: {report}");
        let faults = lines_of(&directory.path().join("run"), "faults.jsonl");
        if arguments.contains(&"--deterministic") {
            assert!(faults.len() == 3 && faults[0]["value"] == "n1", "the client names the leader");
        }
    }
}

#[test]
#[ignore = "starts live servers"]
fn a_fault_for_the_leader_waits_for_a_slow_client_and_lasts_its_whole_time() {
    let python = python();
    let changed = |edit| format!(r#"'{python}' -S -c "$(sed '{edit}' '{CLIENT}')""#);
    let cases = [
        (changed("s/host, port =/import time; time.sleep(2.2); &/"), "partition n1 for 0.5 s\n"),
        (
            changed("s/n1/none/"),
            "partition n3 for 0.5 s (a random node, because no leader is known)\n",
        ),
    ];
    let schedule = schedule_of(r#"{"at_ms":0,"for_ms":500,"fault":"partition","target":"leader"}"#);
    for (client, line) in cases {
        let directory = tempfile::tempdir().expect("a directory");
        let (out, node) = (directory.path().join("run"), format!("'{python}' '{STORE}'"));
        let options =
            "record command --out run --deterministic --seconds 5 --clients 1 --rate 10 --schedule";
        let options = options.split(' ').chain(schedule.path().to_str());
        let arguments =
            Vec::from_iter(options.chain(["--node-command", &node, "--", "sh", "-c", &client]));
        let output = common::run(&quorate(), &arguments, directory.path());
        assert!(String::from_utf8_lossy(&output.stderr).contains(line), "{output:?}");
        assert_eq!(run_of(&out)["version"], "small store");
        let fault = &lines_of(&out, "faults.jsonl")[0];
        let time = |field: &str| fault[field].as_u64().expect("a time");
        assert!(time("return") - time("invoke") >= 500_000_000, "{fault}");
    }
}

#[test]
#[ignore = "starts live servers"]
fn logs_of_nodes_and_clients_have_no_password_and_all_processes_end() {
    let directory = tempfile::tempdir().expect("a directory");
    let out = directory.path().join("run");
    // The store is a child of the node's shell. Its arguments let the test find its process.
    let python = python();
    let node =
        format!("echo \"node $QUORATE_PASSWORD\"; '{python}' '{STORE}' \"$QUORATE_DATA\"; true");
    let client =
        format!("echo \"client $QUORATE_PASSWORD\" >&2; '{python}' '{CLIENT}' '{}'", out.display());
    let mut recorder = Command::new(quorate());
    recorder.args([
        "record",
        "command",
        "--nodes",
        "1",
        "--clients",
        "1",
        "--faults",
        "kill",
        "--seconds",
        "200",
    ]);
    recorder
        .args(["--node-command", &node, "--out"])
        .arg(&out)
        .args(["--", "sh", "-c", &client, "hunter2"]);
    let mut recorder =
        recorder.env("QUORATE_PASSWORD", "hunter2").stderr(Stdio::null()).spawn().expect("it runs");
    let is_served_again = || {
        let end = lines_of(&out, "faults.jsonl")
            .first()
            .map_or(u64::MAX, |fault| fault["return"].as_u64().expect("a time"));
        lines_of(&out, "history.jsonl")
            .iter()
            .any(|line| line["type"] == "ok" && line["invoke"].as_u64() > Some(end))
    };
    until("the node is killed, and returns", is_served_again);
    assert!(lines_of(&out, "history.jsonl").iter().any(|line| line["error"].is_string()));
    recorder.kill().and_then(|()| recorder.wait()).expect("it is killed");
    until("no process is left", || processes(&out).is_empty());
    assert_nowhere("hunter2", &out);
    for (log, line) in [("n1/log", "node ***\n"), ("clients.log", "client ***\n")] {
        assert!(
            std::fs::read_to_string(out.join(log)).is_ok_and(|text| text.starts_with(line)),
            "{log}"
        );
    }
}

/// A client that keeps each kind of object in its own memory, and writes its questions to a file.
const IN_MEMORY: &str = r#"
import json, sys
data = {}
for line in sys.stdin:
    print(line, end="", file=open("questions", "a"))
    asked = json.loads(line)
    f, items = asked["f"], data.setdefault(asked.get("key"), [])
    items += [asked["value"]] if "value" in asked else []
    result = (items.pop(0) if items else None) if f == "dequeue" else items
    print(json.dumps({"type": "ok", "result": result, "version": "memory 1"}), flush=True)
"#;

#[test]
#[ignore = "starts live servers"]
fn a_client_gets_addresses_credentials_and_operations_on_sets_and_queues() {
    at_once(&["set", "queue"], |object| {
        let directory = tempfile::tempdir().expect("a directory");
        let options = format!(
            "command --object {object} --endpoints any/thing --user me:word --cacert ca.jks --clients 1 \
             --seconds 1 --validate"
        );
        let arguments =
            [&options.split(' ').collect::<Vec<_>>()[..], &["--", python(), "-c", IN_MEMORY]]
                .concat();
        let (code, report) = record_in(&quorate(), directory.path(), &arguments);
        assert!(
            code == Some(0) && report["version"] == "memory 1" && report["left_behind"].is_null(),
            "{report}"
        );
        let questions = lines_of(directory.path(), "questions");
        let open = serde_json::json!({
            "f": "open", "node": "n1", "address": "any/thing", "object": object, "timeout_ms": questions[0]["timeout_ms"],
            "user": "me", "password": "word", "tls": { "cacert": "ca.jks", "cert": null, "key": null, "verify": true },
            "socket": questions[0]["socket"].as_str().expect("a path"),
        });
        assert_eq!(questions[0], open);
        let prefix = format!("{}/", report["prefix"].as_str().expect("text"));
        assert_eq!(questions.last(), Some(&serde_json::json!({ "f": "clean", "key": prefix })));
    });
}

#[test]
#[ignore = "starts live servers"]
fn a_broken_client_is_named_instead_of_being_judged() {
    let opened = r#"read _; echo '{"type":"ok"}'; read _;"#;
    let tried = format!(r#"{opened} echo '{{"type":"ok","result":null}}'; read _;"#);
    let cases = [
        ("echo 'no module' >&2; exit 3".to_owned(), "exit status: 3; its last lines:\n  no module"),
        ("cat > /dev/null".to_owned(), "check that the client flushes its output"),
        (
            "echo connecting; cat".to_owned(),
            "answered `open` with `connecting`, which is not one line of JSON",
        ),
        ("cat".to_owned(), "needs the field `type`"),
        ("cat /dev/zero".to_owned(), "is not one line of JSON"),
        (
            r#"read _; echo '{"type":"fail","error":"no route"}'"#.to_owned(),
            "at n1 cannot be recorded: no route",
        ),
        (format!(r#"{opened} echo '{{"type":"ok"}}'"#), "needs the field `result`"),
        (format!(r#"{opened} echo '{{"type":"ok","result":[1]}}'"#), "which does not fit"),
        (format!("{tried} echo oops"), "with `oops`"),
        (
            format!(r#"{tried} yes '{{"type":"ok","result":null}}'"#),
            "printed two lines for one question",
        ),
    ];
    at_once(&cases.each_ref(), |(script, why)| {
        let directory = tempfile::tempdir().expect("a directory");
        let arguments = [
            "command",
            "--seconds",
            "3600",
            "--clients",
            "1",
            "--user",
            "me:hunter2",
            "--",
            "sh",
            "-c",
            script,
        ];
        let (code, report) = record_in(&quorate(), directory.path(), &arguments);
        let message = report["error"]["message"].as_str().unwrap_or_default();
        assert!(
            code == Some(2) && message.contains(why) && !message.contains("hunter2"),
            "{script}: {report}"
        );
        let out = directory.path().join("run");
        assert!(recorded(&out) == 0 || run_of(&out)["error"] == message, "{script}");
    });
    for (arguments, why) in [
        (&["command"][..], "needs a client after --"),
        (&["command", "--", "./missing"], "the client `./missing` cannot be started"),
        (
            &["command", "--faults", "kill", "--", "cat"],
            "can only have the faults of the kind `command`",
        ),
        (&["command", "--node-command", "echo no disk; exit 4", "--", "cat"], "no disk"),
        (&["etcd", "--", "cat"], "only for the system `command`"),
    ] {
        let (code, report) =
            record_in(&quorate(), tempfile::tempdir().expect("a directory").path(), arguments);
        assert!(
            code == Some(2) && report["error"]["message"].to_string().contains(why),
            "{report}"
        );
    }
}
