//! Tests `record --search --test`, with small tests in bash against the server `kv`.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;

use serde_json::{Value, json};

use super::workshop::{Workshop, result};
use crate::common::record_command::assert_nowhere;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// Functions for the tests. `ask` sends a line to the first node, and `insist` repeats that until the node answers.
const FUNCTIONS: &str = r#"#!/bin/bash
first=${QUORATE_ADDRESSES%%,*}
ask() { { echo "$@" >&3 && read -r word value <&3; } 3<> "/dev/tcp/${first/://}" && [ "$word" = OK ]; }
insist() { until ask "$@"; do sleep 0.3; done 2> /dev/null; }
assert() {
    printf '{"antithesis_assert":{"assert_type":"%s","message":"%s","condition":%s,"hit":%s,"must_hit":true}}\n' \
        "$1" "$2" "$3" "${4:-true}" >> "$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
}
trap '' PIPE
"#;

const WRITE_ALL: &str = "for key in {1..100}; do insist SET $key $key; done";
const READ_ALL: &str = "for key in {1..100}; do insist GET $key; [ $key = \"$value\" ] || { echo $key is gone; exit 1; }; done";

impl Workshop {
    fn script(&self, name: &str, body: &str) {
        self.write_program(name, &format!("{FUNCTIONS}{body}\n"));
    }

    /// Searches one node of `kv` with the command `./test`, which gets this `body`.
    fn search(&self, mode: &str, body: &str, options: &str) -> (i32, Value) {
        self.script("test", body);
        let mut command = self.searcher(&format!("--nodes 1 --test ./test {options}"));
        command.args(["--node-command", &format!("./kv {mode}")]);
        result(command)
    }

    fn searcher(&self, options: &str) -> Command {
        drop(std::fs::remove_dir_all(self.path("out")));
        self.quorate(&format!("record command --search --out out {options}"))
    }

    /// Returns the only finding of a search, after its replay has shown it again.
    fn only_finding(&self, (code, report): (i32, Value), name: &str) -> Value {
        let finding = &report["findings"][0];
        assert!(code == 1 && finding["name"] == name && finding["repeats"] == true, "{report}");
        let (code, again) = self.replay(finding["directory"].as_str().unwrap());
        assert!(code == 1 && again["same"] == true, "{again}");
        finding.clone()
    }
}

#[track_caller]
fn assert_ends((code, report): (i32, Value), expected: i32, words: &str) {
    assert!(code == expected && report.to_string().contains(words), "{words}: {report}");
}

#[test]
#[ignore = "starts live servers"]
fn the_example_of_the_guide_is_shrunk_to_one_loss_of_power() {
    let workshop = Workshop::new();
    let mut search = workshop.searcher("--nodes 1");
    let node = "redis-server --port ${QUORATE_ADDRESS#*:} --dir $QUORATE_DATA --appendonly yes";
    let test = format!("python3 '{ROOT}/examples/orders_test.py'");
    search.args(["--node-command", node, "--test", &test]);
    let finding = workshop.only_finding(result(search), "test-failed");
    assert!(finding["output"].to_string().contains("were acknowledged, and are gone"), "{finding}");
    assert!(finding["faults"].as_array().unwrap().len() == 1, "{finding}");
    assert_eq!(finding["needs"][0]["fault"], "power-loss");
}

#[test]
#[ignore = "starts live servers"]
fn a_patient_test_passes_a_correct_server_and_a_final_test_finds_a_loss() {
    let workshop = Workshop::new();
    workshop.script("final", READ_ALL);
    let options = "--final-test ./final --runs 5";
    let (code, report) = workshop.search("ok", WRITE_ALL, options);
    assert!(code == 0 && report["test"]["passed"] == 10, "{report}");
    let found = workshop.search("no-fsync", WRITE_ALL, "--final-test ./final --faults power-loss");
    let finding = workshop.only_finding(found, "final-test-failed");
    assert!(finding["output"].to_string().contains("is gone"), "{finding}");
}

#[test]
#[ignore = "starts live servers"]
fn a_test_that_fails_or_never_ends_without_faults_is_an_error() {
    let workshop = Workshop::new();
    for (body, options, words) in [
        (
            "echo no table; exit 7",
            "",
            "fails even without faults: `./test` ended with exit code 7; its last output:\\n  no table",
        ),
        ("./absent", "", "the test cannot be started"),
        ("exit 7", "--skip test-failed", "fails even without faults"),
        ("ask GET a", "--final-test false", "the final test fails even without faults"),
        ("ask GET a; sleep 1000", "--timeout 20s", "the test never ends"),
        ("echo '{' > $QUORATE_HISTORY", "", "the run without faults has no verdict"),
        ("echo '{\"antithesis_assert\":7}' > $ANTITHESIS_SDK_LOCAL_OUTPUT", "", "cannot be read"),
    ] {
        assert_ends(workshop.search("ok", body, options), 2, words);
        assert!(workshop.path("out/without-faults/test/log").exists());
    }
    let shares_a_file = "echo 1 >> acknowledged; read -r _ < acknowledged";
    assert_ends(workshop.search("ok", shares_a_file, ""), 2, "the test keeps data in");
}

#[test]
#[ignore = "starts live servers"]
fn a_test_that_the_faults_keep_from_ending_is_a_finding() {
    let workshop = Workshop::new();
    let found = workshop.search("read-only", WRITE_ALL, "--faults kill --timeout 5s");
    let finding = workshop.only_finding(found, "test-hangs");
    assert_eq!(finding["needs"][0]["fault"], "kill");
}

#[test]
#[ignore = "starts live servers"]
fn a_search_that_has_checked_nothing_is_inconclusive() {
    let workshop = Workshop::new();
    let gives_up = "for key in {1..300}; do ask SET $key 1 || exit 1; done";
    let unreached =
        format!("{WRITE_ALL}; assert sometimes never false; assert sometimes unseen true false");
    for (body, options, words) in [
        (
            "assert sometimes begun true; assert always alive true; sleep 3",
            "",
            "the test has sent nothing",
        ),
        (&format!("assert always alive true; {gives_up}"), "--skip test-failed", "in most runs"),
        (gives_up, "--skip test-failed", "in most runs, the test has not passed"),
        (WRITE_ALL, "--level linearizable", "the test has left no history"),
        (&unreached, "", "no run has reached any `sometimes`"),
    ] {
        let options = format!("--runs 4 --faults kill {options}");
        assert_ends(workshop.search("ok", body, &options), 3, words);
    }
    let reached = format!("{unreached}; assert sometimes once true");
    let (code, report) = workshop.search("ok", &reached, "--runs 2 --faults kill");
    assert!(code == 0 && report["assertions"]["once"]["runs"] == 2, "{report}");
    assert_ends((code, report), 0, "no run has reached: `never`, `unseen`");
}

#[test]
#[ignore = "starts live servers"]
fn the_history_of_a_test_decides_although_the_test_gives_up() {
    let workshop = Workshop::new();
    let records = r#"note() { echo "{\"process\":$((++n)),\"f\":\"$1\",\"key\":$key,\"$2\":${3:-null},\"type\":\"ok\",\"invoke\":$((2*n)),\"return\":$((2*n+1))}" >> $QUORATE_HISTORY; }
        for key in {1..60}; do insist SET $key 7; note write value 7; done
        for key in {1..60}; do insist GET $key; note read result "$value"; done
        ask GET a && [ $SECONDS -lt 2 ]"#;
    let options = "--faults power-loss --skip test-failed --runs 8";
    let (code, report) = workshop.search("ok", records, options);
    assert!(code == 0 && report["operations"] == 8 * 120, "{report}");
    assert!(report["skipped"]["test-failed"].as_u64() > Some(0), "{report}");
    let finding =
        workshop.only_finding(workshop.search("no-fsync", records, options), "stale-read");
    assert_eq!(finding["validation"]["verdict"], "not-linearizable");
    let directory = finding["directory"].as_str().unwrap();
    assert_ends(result(workshop.quorate(&format!("validate {directory}"))), 1, "not linearizable");
}

#[test]
#[ignore = "starts live servers"]
fn each_command_may_overwrite_its_history_and_no_secret_stays_there() {
    let workshop = Workshop::new();
    let line =
        |fields: &str| format!("ask GET a; echo '{{\"process\":1,{fields}}}' > $QUORATE_HISTORY");
    let write =
        line(r#""f":"write","value":1,"type":"ok","node":"'$TOKEN'","invoke":0,"return":1"#);
    workshop
        .script("final", &line(r#""f":"read","result":null,"type":"ok","invoke":2,"return":3"#));
    let found = workshop.search("ok", &write, "--final-test ./final --env TOKEN");
    let finding = workshop.only_finding(found, "stale-read");
    assert_eq!(finding["operations"], 2);
    assert_nowhere("made-up", &workshop.path("out"));
}

#[test]
#[ignore = "starts live servers"]
fn a_history_can_have_transactions_or_a_model_of_its_own() {
    let workshop = Workshop::new();
    let skew = r#"ask GET a; for keys in '"x","y"' '"y","x"'; do
        echo "{\"process\":$((++n)),\"f\":\"txn\",\"value\":[[\"r\",${keys%,*},null],[\"w\",${keys#*,},1]],\"type\":\"ok\",\"invoke\":1,\"return\":2}"
        done > $QUORATE_HISTORY"#;
    let finding = workshop.only_finding(workshop.search("ok", skew, ""), "write-skew");
    assert_eq!(finding["needs"], json!([]));
    assert_eq!(
        workshop.search("ok", skew, "--level snapshot-isolation --runs 1 --faults none").0,
        0
    );

    let lock = format!("'{ROOT}/examples/own_models/fenced_lock'");
    workshop.write_program("model", &format!("#!/bin/sh\nexec python3 {lock}.py\n"));
    let copies = format!("cat {lock}.jsonl > $QUORATE_HISTORY");
    let finding = workshop
        .only_finding(workshop.search("ok", &copies, "--model ./model"), "not-linearizable");
    let directory = finding["directory"].as_str().unwrap();
    assert_ends(result(workshop.quorate(&format!("replay {directory}"))), 2, "--model ./model");
}

#[test]
#[ignore = "starts live servers"]
fn an_assertion_of_the_real_sdk_is_a_finding_that_its_message_skips() {
    let workshop = Workshop::new();
    let name = "few, or none: ../x < 3";
    let python = format!(
        "import os\nfrom antithesis.assertions import always\nalways(False, '{name}', {{'token': os.environ['TOKEN']}})"
    );
    workshop.write_program("check.py", &python);
    let options = "--env TOKEN --runs 1 --faults none";
    let finding =
        workshop.only_finding(workshop.search("ok", "ask GET a; python3 check.py", options), name);
    assert!(finding["summary"].to_string().contains("in the test, at "), "{finding}");
    assert!(finding["summary"].to_string().contains("check.py:3"), "{finding}");
    assert_eq!(finding["details"], r#"{"token":"***"}"#);
    assert_eq!(finding["directory"], "out/assertion-few-or-none-x-3");
    assert_nowhere("made-up", &workshop.path("out"));

    let mut search = workshop.searcher(&format!("--nodes 1 --test ./test {options}"));
    search.args(["--node-command", "./kv ok", "--skip", &format!("abort,{name}")]);
    let (code, report) = result(search);
    assert!(code == 0 && report["skipped"][name] == 1, "{report}");
}

#[test]
#[ignore = "starts live servers"]
fn no_process_can_erase_the_assertion_of_a_node() {
    let workshop = Workshop::new();
    let node = r#": > $ANTITHESIS_SDK_LOCAL_OUTPUT
        [ -e $QUORATE_DATA/log ] && assert always 'starts once' false
        echo '{"antithesis_sdk":{}}' > $ANTITHESIS_SDK_LOCAL_OUTPUT
        exec ./kv ok"#;
    workshop.script("node", node);
    let options = "--nodes 1 --seconds 5 --rate 20 --clients 2 --deterministic --validate --faults";
    assert_eq!(workshop.record(&format!("{options} none"), "./node").0, 0);
    let (code, report) = workshop.record(&format!("{options} kill"), "./node");
    assert!(code == 1 && report["findings"][0]["name"] == "starts once", "{report}");
}

#[test]
#[ignore = "starts live servers"]
fn the_commands_of_a_folder_run_as_their_prefixes_say() {
    let workshop = Workshop::new();
    let alone =
        "mkdir running/$$; sleep 0.5; [ $(ls running | wc -l) = 1 ] || exit 9; rmdir running/$$";
    let beside = "mkdir running/$$; sleep 1; [ $(ls running | wc -l) = 1 ] || assert sometimes beside true; rmdir running/$$";
    for (name, body) in [
        ("first_prepare", "mkdir running && ask SET a 1".to_owned()),
        ("parallel_driver_write", format!("insist SET b 2; {beside}")),
        ("serial_driver_check", alone.to_owned()),
        ("singleton_driver_all", format!("{alone}; sleep 5; {alone}")),
        ("anytime_look", "[ -d running ]".to_owned()),
        ("eventually_answers", "ask GET a && [ $value = 1 ]".to_owned()),
        ("finally_is_quiet", "[ -z \"$(ls running)\" ] && ask GET a".to_owned()),
        ("helper_unused", "exit 9".to_owned()),
    ] {
        workshop.script(&format!("v1/main/{name}"), &format!("cd $QUORATE_DATA; {body}"));
    }
    let mut search = workshop.searcher("--nodes 1 --test v1 --runs 8 --seconds 6 --clients 3");
    search.args(["--node-command", "./kv ok"]);
    let (code, report) = result(search);
    assert!(code == 0 && report["test"]["never_passed"] == json!([]), "{report}");
    assert!(report["assertions"]["beside"]["runs"].as_u64() > Some(0), "{report}");

    workshop.script("v1/main/serial_driver_check", "absent");
    workshop.script("v1/main/finally-misspelt", "true");
    let mut search =
        workshop.searcher("--nodes 1 --test v1 --runs 6 --seconds 6 --skip test-failed");
    search.args(["--node-command", "./kv ok"]);
    let (code, report) = result(search);
    assert_eq!(report["test"]["ignored"], json!(["v1/main/finally-misspelt"]));
    assert_ends((code, report), 3, "serial_driver_check` has failed each time");
}

#[test]
#[ignore = "starts live servers"]
fn faults_wait_until_the_test_says_that_its_setup_is_complete() {
    let workshop = Workshop::new();
    let test = format!(
        "for key in {{1..8}}; do ask GET a || exit 1; sleep 1; done
        echo '{{\"antithesis_setup\":{{}}}}' >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl; {WRITE_ALL}"
    );
    let (code, report) = workshop.search("ok", &test, "--runs 4 --faults kill");
    assert!(code == 0 && report["faults"]["kill"].as_u64() > Some(0), "{report}");
}

#[test]
#[ignore = "starts live servers"]
fn the_nodes_of_a_procfile_have_their_own_names_and_can_share_a_port() {
    let workshop = Workshop::new();
    let redis = "redis-server --dir $QUORATE_DATA --protected-mode no";
    let procfile = format!(
        "\u{feff}# Both use Redis's usual port.\r\n\r\nmonitor: {redis} --port $PORT --bind 127.0.0.1\r\nmain: {redis} --repl-diskless-sync-delay 0\r\n\
         copy.1 : [ $(uname -n) = 'copy.1' ] && {redis} --replicaof main 6379\r\n"
    );
    std::fs::write(workshop.path("Procfile"), procfile).unwrap();
    let test = "redis-cli -p 5200 ping | grep PONG && redis-cli -h ::1 ping | grep PONG &&
        redis-cli -h main role | grep -x 127.0.1.2 || exit 1
        for n in {1..10}; do redis-cli -h main set x $n; sleep 0.5; [ $(redis-cli -h copy.1 get x) = $n ] || exit 2; done";
    workshop.script("test", test);
    let options =
        "--procfile Procfile --spare monitor --test ./test --faults partition --target copy.1";
    let finding = workshop.only_finding(result(workshop.searcher(options)), "test-failed");
    assert!(finding["summary"].to_string().contains("exit code 2"), "{finding}");
    assert_eq!(finding["hosts"], json!(["main", "copy.1", "monitor"]));
    assert_eq!(finding["faults"][0]["nodes"], "n2");

    std::fs::write(workshop.path("Procfile"), "n1: ./kv ok\nsetup: true\nmonitor: sleep 4; exit 5")
        .unwrap();
    let options = "--procfile Procfile --spare setup,monitor --test true";
    assert_ends(result(workshop.searcher(options)), 2, "n3 ended with exit code 5");
}

#[test]
fn wrong_procfiles_and_folders_of_tests_are_refused_with_their_causes() {
    let workshop = Workshop::empty();
    let refused = |options: &str, words| {
        assert_ends(result(workshop.searcher(options)), 2, words);
        assert!(!workshop.path("out").exists());
    };
    for (text, words) in [
        ("# nothing", "has no line of the form"),
        ("a: true\nredis-server", "line 2 needs the form `name: command`"),
        ("a: true \\\n --x", "line 1 needs the form"),
        ("a; b: true", "must begin with a host name"),
        ("a: true\nA: true", "has the name `A`, which another host has"),
    ] {
        std::fs::write(workshop.path("Procfile"), text).unwrap();
        refused("--procfile Procfile --test true", words);
    }
    std::fs::write(workshop.path("Procfile"), "db: true").unwrap();
    refused("--procfile Procfile --test true --spare dv", "did you mean `db`?");
    refused("--procfile Procfile --test true --spare db", "leaves no node");
    refused(
        "--procfile Procfile --test true --faults kill-after-ack",
        "cannot be used with --test",
    );
    refused("--procfile Procfile --test API_TOKEN=abcdef", "--test seems to contain a secret");
    refused("--procfile Procfile --test true --model TOKEN=abcdef", "--model seems to contain");
    let mut search = workshop.searcher("--procfile Procfile --env KEY --test ./test-abcdef");
    search.env("KEY", "abcdef");
    assert_ends(result(search), 2, "--test seems to contain a secret");
    workshop.script("tests/first_only", "true");
    refused("--procfile Procfile --test tests", "has no command whose name begins with");
    std::fs::write(workshop.path("tests/anytime_text"), "").unwrap();
    refused("--procfile Procfile --test tests", "is not executable");
}
