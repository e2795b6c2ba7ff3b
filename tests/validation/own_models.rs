//! Tests `validate FILE -- MODEL` with models that answer in lines.

#![cfg(unix)]

use std::path::Path;

use serde_json::{Value, json};

use crate::common::{quorate, run};

/// Allows everything, prints each operation on standard error, and runs its argument before each answer.
const MODEL: &str = r#"
import json, sys, time
for count, line in enumerate(sys.stdin):
    request = json.loads(line)
    do = request.pop("do")
    answer = {"begin": {"state": None, "pending": True, "failed": True}, "step": {"ok": True, "state": None}}.get(do, {})
    if do == "operation": print(json.dumps(request), file=sys.stderr)
    is_second = do == "step" and request["input"] == 2
    exec(sys.argv[1])
    print(json.dumps(answer), flush=True)
"#;

const THREE: &str = r#"{"process":1,"type":"ok","invoke":1,"return":9,"input":1}
{"process":2,"type":"ok","invoke":2,"return":9,"input":2}
{"process":3,"type":"info","invoke":3,"input":3}"#;

/// Returns the exit code, the report, and the operations that the model has got.
fn validate(history: &str, options: &str, code: &str) -> (i32, Value, Value) {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("file"), history).unwrap();
    let words = ["validate", "file", "--format=json"].into_iter().chain(options.split_whitespace());
    let words = Vec::from_iter(words.chain(["--", "python3", "-c", MODEL, code]));
    let output = run(&quorate(), &words, folder.path());
    let lines = output.stderr.split(|byte| *byte == b'\n');
    let operations = lines.filter_map(|line| serde_json::from_slice::<Value>(line).ok()).collect();
    (output.status.code().unwrap(), serde_json::from_slice(&output.stdout).unwrap(), operations)
}

fn assert_refused(history: &str, options: &str, code: &str, words: &str) {
    let (exit, report, _) = validate(history, options, code);
    let message = report["error"]["message"].as_str().unwrap_or_default();
    assert!(exit == 2 && message.contains(words), "{words}: {report}");
}

#[test]
fn the_model_gets_each_format_as_it_is_written() {
    let call = json!({"process": 0, "f": "take", "value": null});
    let cases = [
        (
            r#"{"process":0,"f":"put","value":{"a":0.5},"type":"invoke","invoke":1.5}
               {"process":"nemesis","f":"kill","invoke":2}
               {"process":0,"f":"put","value":{"a":0.5},"type":"ok","invoke":1.5,"return":2,"result":1,"tag":"t"}"#,
            json!([{"input": {"process": 0, "f": "put", "value": {"a": 0.5}, "tag": "t"}, "output": {"result": 1, "tag": "t"}}]),
        ),
        (
            "process;type;invoke;return;input;output\r\n0;ok;1;2;take;7\r\n1;info;1;;take;\r\n",
            json!([{"input": "take", "output": 7}, {"input": "take"}]),
        ),
        (
            "[#jepsen.history.Op{:process 0 :type :invoke :f :take :value nil :time 5}
             {:process :nemesis :type :info :f :start}
             {:process 0 :type :ok :f :take :value {1 #{:a}, :b [2N \"c\"]}}]",
            json!([{"input": call, "output": {"value": {"1": ["a"], "b": [2, "c"]}}}]),
        ),
        (
            "INFO  jepsen.util - 0\t:invoke\t:take\tnil\nINFO  jepsen.util - 0\t:fail\t:take\t:busy\n\
             INFO  jepsen.util - 0\t:invoke\t:take\tnil\nINFO  jepsen.util - 0\t:ok\t:take\t3\n",
            json!([{"input": call, "output": {"value": "busy"}, "failed": true}, {"input": call, "output": {"value": 3}}]),
        ),
        (
            r#"[{"Input": [1,
                  2], "Call": 1, "Output": 18446744073709551615, "Return": 9223372036854775807},
                {"Input": 2, "Call": 1, "Output": null, "Return": 9223372036854775807}]"#,
            json!([{"input": [1, 2], "output": u64::MAX}, {"input": 2}]),
        ),
        (
            r#"[{"Kind":false,"Id":0,"Value":1},{"Kind":false,"Id":1,"Value":2},{"Kind":true,"Id":1,"Value":3}]"#,
            json!([{"input": 1}, {"input": 2, "output": 3}]),
        ),
    ];
    for (history, expected) in cases {
        let (exit, report, operations) = validate(history, "", "");
        assert_eq!((exit, operations), (0, expected), "{report}");
    }
}

#[test]
fn a_mistake_of_the_model_names_its_operation() {
    for (mistake, words) in [
        ("1 / 0", "ended with exit code 1"),
        ("time.sleep(600)", "gave no answer within 3s"),
        ("print('hello')", "printed `hello`"),
        ("answer = {'error': 'no idea'}", "failed: no idea"),
        ("answer = {}", "gave an answer without `ok`"),
        ("del answer['state']", "allowed the step, but gave no next `state`"),
        ("answer['state'] = 'x' * 2**20", "gave an answer of more than 1 MiB"),
        ("answer['state'] = count", "is not deterministic"),
    ] {
        let limit = if mistake.contains("sleep") { "--answer-time=3s" } else { "" };
        let words = format!("at `2` (line 2 of file), the model {words}");
        assert_refused(THREE, limit, &format!("if is_second: {mistake}"), &words);
    }
}

#[test]
fn nothing_is_passed_over_in_silence() {
    assert_refused(THREE, "", "answer.pop('pending', 0)", "(line 3 of file) is pending");
    assert_refused(THREE, "", "if count == 1: answer['key'] = 1", "for only some operations");
    assert_refused(THREE, "--initial 1", "", "cannot be used with it");
    assert_refused(THREE, "--level serializable", "", "linearizable or sequential");
    for (old, new, words) in [
        (r#""input":2"#, r#""input":2,"key":5"#, r#"file:2: the model would not get {"key":5}"#),
        (r#""input":2"#, r#""input":2,"input":5"#, "file:2: `input` occurs twice"),
        (r#""invoke":2,"#, "", "file:2: `invoke` is missing"),
        (r#""invoke":2,"#, r#""invoke":20,"#, "file:2: the return at time 9"),
    ] {
        assert_refused(&THREE.replace(old, new), "", "", words);
    }
    assert_eq!(validate(&THREE.replace(r#""ok""#, r#""info""#), "", "").0, 3);
}

#[test]
fn a_limit_at_any_request_gives_no_pass() {
    for level in ["linearizable", "sequential"] {
        for slow in ["do == 'begin'", "do == 'operation'", "is_second", "'earlier' in request"] {
            let options = format!("--level {level} --time-limit 200ms");
            let (exit, report, _) =
                validate(THREE, &options, &format!("if {slow}: time.sleep(600)"));
            assert_eq!(exit, 3, "{report}");
        }
    }
}

#[test]
fn the_fenced_lock_accepts_only_a_higher_token() {
    let examples = Path::new(env!("CARGO_MANIFEST_DIR")).join("examples/own_models");
    let history = std::fs::read_to_string(examples.join("fenced_lock.jsonl")).unwrap();
    let file = tempfile::NamedTempFile::new().unwrap();
    for (token, expected) in [(7, 1), (8, 0)] {
        std::fs::write(&file, history.replace(":5,", &format!(":{token},"))).unwrap();
        let words = ["validate", file.path().to_str().unwrap(), "--", "python3", "fenced_lock.py"];
        assert_eq!(run(&quorate(), &words, &examples).status.code(), Some(expected));
    }
}

#[test]
fn histories_behind_two_dashes_are_no_model() {
    let (root, file) = (Path::new(env!("CARGO_MANIFEST_DIR")), "traces/data/stale-read.jsonl");
    for words in [
        &["validate", "--", file][..],
        &["validate", "--separately", file, "--", "tests/recordings/crlf.txt"],
    ] {
        assert_eq!(run(&quorate(), words, root).status.code(), Some(1));
    }
}
