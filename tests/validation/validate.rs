//! Tests the command `validate`: weaker consistency levels, directories, several formats, and recordings that
//! `generate` has made.

use std::path::Path;

use crate::common;
use serde_json::Value;

/// Runs `quorate`. Returns the exit code and the output, with stderr after stdout.
fn quorate(folder: &Path, command: &str) -> (i32, String) {
    let arguments: Vec<&str> = command.split_whitespace().collect();
    let output = common::run(&common::quorate(), &arguments, folder);
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    let errors = String::from_utf8_lossy(&output.stderr);
    (output.status.code().expect("an exit code"), text + &errors)
}

fn report(folder: &Path, command: &str) -> (i32, Value) {
    let (code, text) =
        quorate(folder, &format!("validate --format json --explain-time 5s {command}"));
    let report = serde_json::from_str(&text).unwrap_or_else(|e| panic!("{command}: {e} in {text}"));
    (code, report)
}

fn folder() -> tempfile::TempDir {
    tempfile::tempdir().expect("a temporary directory")
}

#[test]
fn weaker_levels_are_reported_for_violations() {
    let folder = folder();
    let folder = folder.path();
    let made = quorate(folder, "generate --keys 3 --violation stale --seed 7 --save stale.jsonl");
    assert_eq!(made.0, 0, "{}", made.1);
    let (code, judged) = report(folder, "stale.jsonl");
    assert_eq!((code, &judged["level"]), (1, &"linearizable".into()));
    let levels = judged["weaker"].as_object().expect("levels");
    assert_eq!(levels.len(), 5);
    assert!(levels.values().all(|level| level == "kept"), "{levels:?}");
    let (code, text) = quorate(folder, "validate stale.jsonl --explain-time 5s");
    assert_eq!(code, 1);
    assert!(text.contains("keeps sequential, read-your-writes,"), "{text}");

    let (code, judged) = report(folder, "stale.jsonl --level sequential --witness order.json");
    assert_eq!((code, &judged["verdict"]), (0, &"kept".into()));
    let order = std::fs::read_to_string(folder.join("order.json")).expect("an order");
    let order: Value = serde_json::from_str(&order).expect("JSON");
    assert_eq!(order["orders"][0]["operations"].as_array().map(Vec::len), Some(1003));
    let (code, text) = quorate(folder, "validate stale.jsonl --level read-your-writes");
    assert_eq!(code, 0, "{text}");
}

#[test]
fn a_broken_consistency_level_is_explained_by_operations() {
    let folder = folder();
    let lines = [
        r#"{"process":0,"key":"x","f":"write","value":1,"type":"ok","invoke":0,"return":1}"#,
        r#"{"process":0,"key":"x","f":"read","result":0,"type":"ok","invoke":2,"return":3}"#,
    ];
    std::fs::write(folder.path().join("lost.jsonl"), lines.join("\n")).expect("a file");
    let (code, judged) = report(folder.path(), "lost.jsonl --level read-your-writes");
    assert_eq!((code, &judged["verdict"]), (1, &"broken".into()));
    assert_eq!(judged["broken_by"].as_array().map(Vec::len), Some(2));
    let (code, text) = quorate(folder.path(), "validate lost.jsonl --level read-your-writes");
    assert!(code == 1 && text.contains("key \"x\", line 2"), "{text}");
    let (_, judged) = report(folder.path(), "lost.jsonl");
    assert_eq!(judged["weaker"]["read-your-writes"], "broken");
    assert_eq!(judged["weaker"]["monotonic-reads"], "kept");

    let (code, text) = quorate(folder.path(), "validate lost.jsonl --level pram");
    assert!(code == 2 && text.contains("writes-follow-reads"), "{text}");
    quorate(folder.path(), "generate --object queue --operations 9 --save queue.jsonl");
    let (code, text) = quorate(folder.path(), "validate queue.jsonl --level monotonic-reads");
    assert!(code == 2 && text.contains("reads and writes of whole values"), "{text}");
}

#[test]
fn several_files_are_one_recording_but_a_directory_has_several() {
    let folder = folder();
    let (code, text) = quorate(folder.path(), "generate --operations 60 --pending 5");
    assert_eq!(code, 0);
    let parts = folder.path().join("parts");
    std::fs::create_dir(&parts).expect("a directory");
    let (code, text_of_empty) = quorate(folder.path(), "validate parts");
    assert!(code == 2 && text_of_empty.contains("without a recording"), "{text_of_empty}");
    let lines: Vec<&str> = text.lines().collect();
    let header = lines[0];
    for (part, lines) in lines[1..].chunks(20).enumerate() {
        let part = parts.join(format!("client-{part}.jsonl"));
        let with_header = [&[header][..], lines].concat();
        std::fs::write(part, with_header.join("\n")).expect("a file");
    }
    std::fs::write(parts.join("notes.md"), "not a recording").expect("a file");
    let (code, judged) =
        report(folder.path(), "parts/client-0.jsonl parts/client-1.jsonl parts/client-2.jsonl");
    assert_eq!((code, &judged["operations"], &judged["recordings"]), (0, &60.into(), &Value::Null));
    let (_, judged) = report(folder.path(), "parts");
    let recordings = judged["recordings"].as_array().expect("several");
    assert!(
        recordings.len() == 3 && recordings.iter().all(|one| one["operations"] == 20),
        "{judged}"
    );
}

/// Checks that each recording in a directory has its own verdict, and that the worst one decides the exit
/// code.
#[test]
fn the_worst_of_several_recordings_decides_the_exit_code() {
    let folder = folder();
    std::fs::create_dir(folder.path().join("d")).expect("a folder");
    let write = r#"{"process":0,"f":"write","value":1,"type":"ok","invoke":0,"return":1}"#;
    let stale = r#"{"process":1,"f":"read","result":0,"type":"ok","invoke":2,"return":3}"#;
    let lost = write.replace("\"ok\"", "\"info\"");
    let fresh = stale.replace(r#""result":0"#, r#""result":1"#);
    write_file(folder.path(), "d/a.jsonl", &format!("{write}\n{fresh}"));
    write_file(folder.path(), "d/b.jsonl", &lost);
    let (code, judged) = report(folder.path(), "d");
    assert_eq!((code, &judged["verdict"]), (3, &"unknown".into()));
    write_file(folder.path(), "d/c.jsonl", &format!("{write}\n{stale}"));
    let (code, judged) = report(folder.path(), "d");
    assert_eq!(
        (code, &judged["verdict"], &judged["file"]),
        (1, &"not-linearizable".into(), &"d/c.jsonl".into())
    );
    let own: Vec<_> = judged["recordings"]
        .as_array()
        .expect("several")
        .iter()
        .map(|one| &one["verdict"])
        .collect();
    assert_eq!(own, ["linearizable", "unknown", "not-linearizable"]);
    assert_eq!(judged["core"]["operations"][1]["line"], 2);
    write_file(folder.path(), "d/notes.txt", "# Notes\n");
    let (code, text) = quorate(folder.path(), "validate d");
    assert!(
        code == 1
            && text.contains("d/a.jsonl: linearizable")
            && text.contains("left out: d/notes.txt"),
        "{text}"
    );
    let (code, text) = quorate(folder.path(), "validate d --witness order.json");
    assert!(code == 2 && text.contains("there are"), "{text}");
}

#[test]
#[ignore = "slow"]
fn histories_of_every_object_can_be_generated_and_judged() {
    let folder = folder();
    for object in ["register", "cas-register", "kv", "set", "queue", "stack"] {
        let make = |more: &str| format!("generate --object {object} --save made.jsonl {more}");
        assert_eq!(quorate(folder.path(), &make("--operations 300")).0, 0);
        let (code, judged) = report(folder.path(), "made.jsonl");
        assert_eq!((code, &judged["object"]), (0, &object.into()), "{judged}");
        for violation in ["stale", "invented"] {
            let made = make(&format!("--operations 60 --violation {violation}"));
            assert_eq!(quorate(folder.path(), &made).0, 0);
            assert_eq!(report(folder.path(), "made.jsonl").0, 1, "{object} {violation}");
        }
    }
    let (code, text) = quorate(folder.path(), "generate --object queue --format jepsen-edn");
    assert!(code == 0 && text.contains(":f :enqueue"), "{text}");
}

/// Returns a put and a read of one client, in the format of reports from etcd's robustness tests. The put has
/// a lease unless `lease` is 0, and `read` is the value that the client has read.
fn etcd_client(client: u32, lease: u32, read: &str) -> String {
    let put = format!(
        r#"{{"ClientId":{client},"Input":{{"Type":"txn","Txn":{{"Conditions":null,"OperationsOnSuccess":[{{"Type":"put-operation","Put":{{"Key":"k","Value":{{"Value":"a{client}","Hash":0}},"LeaseID":{lease}}}}}],"OperationsOnFailure":null}}}},"Call":{client}10,"Output":{{"Txn":{{"Failure":false,"Results":[{{"KVs":null,"Count":0,"Deleted":0}}]}},"Revision":{client}1,"Error":""}},"Return":{client}20}}"#
    );
    let get = format!(
        r#"{{"ClientId":{client},"Input":{{"Type":"range","Range":{{"Start":"k","End":"","Limit":0,"Revision":0}}}},"Call":{client}30,"Output":{{"Range":{{"KVs":[{{"Key":"k","Value":{{"Value":"{read}","Hash":0}},"ModRevision":{client}1}}],"Count":1}},"Revision":{client}1,"Error":""}},"Return":{client}40}}"#
    );
    format!("{put}\n{get}\n")
}

#[test]
fn a_write_with_a_lease_weakens_the_verdict_on_an_etcd_report() {
    let folder = folder();
    let write = |client: u32, text: &str| {
        let client = folder.path().join(format!("report/client-{client}"));
        std::fs::create_dir_all(&client).expect("a directory");
        std::fs::write(client.join("operations.json"), text).expect("a file");
    };
    write(2, &etcd_client(2, 0, "a2"));
    write(10, &etcd_client(10, 0, "a10"));
    let (code, judged) = report(folder.path(), "report");
    assert_eq!((code, &judged["format"]), (0, &"etcd-report".into()), "{judged}");
    assert_eq!((&judged["operations"], &judged["clock"]), (&4.into(), &"nanoseconds".into()));

    write(10, &etcd_client(10, 0, "a2"));
    let (code, judged) = report(folder.path(), "report");
    assert_eq!((code, &judged["verdict"]), (1, &"not-linearizable".into()), "{judged}");

    // A key with a lease can disappear at any time. Such a write is judged less strictly: a violation is
    // still proved, but "linearizable" is not.
    write(10, &etcd_client(10, 7, "a10"));
    let (code, judged) = report(folder.path(), "report");
    let expected = (3, &"unknown".into(), &"weakened".into());
    assert_eq!((code, &judged["verdict"], &judged["reason"]), expected, "{judged}");
    let warning = judged["warnings"][0]["message"].as_str().expect("a warning");
    assert!(warning.contains("a write with a lease"), "{warning}");
    let (code, text) = quorate(folder.path(), "validate report --level sequential");
    assert!(code == 3 && text.contains("some writes could only be judged approximately"), "{text}");
    write(10, &etcd_client(10, 7, "a2"));
    let (code, judged) = report(folder.path(), "report");
    assert_eq!(code, 1, "{judged}");

    let (code, text) = quorate(folder.path(), "validate --input-format jepsen-edn report");
    assert!(code == 2 && text.contains("client-2/operations.json:1: "), "{text}");
}

fn write_file(folder: &Path, name: &str, text: &str) {
    std::fs::write(folder.join(name), text).expect("a file");
}

#[test]
fn empty_recordings_have_no_verdict() {
    let folder = folder();
    write_file(folder.path(), "empty.jsonl", "");
    let (code, text) = quorate(folder.path(), "validate empty.jsonl");
    assert!(code == 2 && text.contains("empty.jsonl: the recording has no operations"), "{text}");
    let log = "INFO  jepsen.core - Running\nINFO  jepsen.core - Done\n";
    write_file(folder.path(), "jepsen.log", log);
    for command in ["validate jepsen.log", "validate --input-format jepsen-log jepsen.log"] {
        let (code, text) = quorate(folder.path(), command);
        assert!(code == 2 && text.contains("2 lines about something else"), "{text}");
    }
}

#[test]
fn logs_of_jepsen_are_recognised_by_their_content() {
    let folder = folder();
    let line = |process: &str, rest: &str| {
        let at = "2021-06-01 12:00:00,123{GMT}\tINFO\t";
        format!("{at}[jepsen worker 0] jepsen.util: {process}\t{rest}\n")
    };
    // A real log has many other lines before the first operation.
    let mut log =
        format!("{}\n", "2021-06-01{GMT}\tINFO\t[main] jepsen.core: Setting up").repeat(2_000);
    log += &line("0", ":invoke\t:write\t3");
    log += &line("0", ":ok\t:write\t3");
    log += &line("1", ":invoke\t:read\tnil");
    write_file(folder.path(), "good.log", &(log.clone() + &line("1", ":ok\t:read\t3")));
    write_file(folder.path(), "bad.log", &(log + &line("1", ":ok\t:read\tnil")));
    let (code, judged) = report(folder.path(), "good.log");
    assert_eq!((code, &judged["operations"]), (0, &2.into()), "{judged}");
    assert_eq!(report(folder.path(), "bad.log --nil-read value").0, 1);
}

#[test]
fn options_for_output_never_overwrite_a_recording() {
    let folder = folder();
    quorate(folder.path(), "generate --operations 9 --save history.jsonl");
    let before = std::fs::read(folder.path().join("history.jsonl")).expect("it is there");
    for option in ["--witness history.jsonl", "--report ./history.jsonl"] {
        let (code, text) = quorate(folder.path(), &format!("validate history.jsonl {option}"));
        assert!(code == 2 && text.contains("would be overwritten"), "{text}");
    }
    let (code, _) = quorate(folder.path(), "validate . --witness history.jsonl");
    assert_eq!(code, 2);
    assert_eq!(std::fs::read(folder.path().join("history.jsonl")).expect("it is there"), before);
}

#[test]
fn options_decide_the_meaning_of_keys_and_times() {
    let folder = folder();
    let of = |read: &str| {
        format!(
            "{{:process 0 :type :invoke :f :write :value [1 2] :time 5}}\n\
             {{:process 0 :type :ok :f :write :value [1 2] :time 6}}\n\
             {{:process 1 :type :invoke :f :read :value nil :time 3}}\n\
             {{:process 1 :type :ok :f :read :value {read} :time 9}}\n"
        )
    };
    write_file(folder.path(), "pairs.edn", &of("[1 2]"));
    let (code, text) = quorate(folder.path(), "validate pairs.edn");
    assert!(code == 2 && text.contains("are tuples [key value]"), "{text}");
    assert_eq!(report(folder.path(), "pairs.edn --keys none").0, 0);
    write_file(folder.path(), "late.edn", &of("false"));
    let (code, _) = report(folder.path(), "late.edn --keys none --initial false");
    assert_eq!(code, 3, "the times contradict the order of the lines");
    let (code, _) = report(folder.path(), "late.edn --keys none --initial false --clock order");
    assert_eq!(code, 1, "the read came later, by the order of the lines");
    let by_time = "late.edn --keys none --initial false --clock time";
    let (code, judged) = report(folder.path(), by_time);
    assert_eq!((code, &judged["clock"]), (0, &"nanoseconds".into()));
}

#[test]
#[ignore = "slow"]
fn a_core_says_whether_it_consists_of_elements_or_operations() {
    let folder = folder();
    for (object, by_element) in [("queue", true), ("register", false)] {
        let made = format!("generate --object {object} --violation stale --save made.jsonl");
        quorate(folder.path(), &made);
        let (_, judged) = report(folder.path(), "made.jsonl");
        assert_eq!(judged["core"]["by_element"], by_element, "{object}");
    }
}

#[test]
fn reading_a_value_that_was_never_written_breaks_every_level() {
    let folder = folder();
    let made = "generate --object cas-register --values 5 --clients 10 --violation invented --seed 1 \
                --save made.jsonl";
    quorate(folder.path(), made);
    let (code, judged) = report(folder.path(), "made.jsonl");
    assert_eq!((code, judged["core"]["operations"].as_array().map(Vec::len)), (1, Some(1)));
    let levels = judged["weaker"].as_object().expect("levels");
    assert!(levels.len() == 5 && levels.values().all(|level| level == "broken"), "{levels:?}");
    let (code, judged) = report(folder.path(), "made.jsonl --level sequential");
    assert_eq!((code, judged["broken_by"].as_array().map(Vec::len)), (1, Some(1)));
    // If neither an option nor the recording states the initial value, `validate` assumes one. A violation
    // may only mean that this value is wrong, so the report suggests the one that was read.
    let read = |result: &str, at: u8| {
        let end = at + 1;
        format!(
            r#"{{"process":0,"f":"read","result":{result},"type":"ok","invoke":{at},"return":{end}}}"#
        )
    };
    write_file(folder.path(), "seven.jsonl", &read("7", 1));
    let (code, text) = quorate(folder.path(), "validate seven.jsonl");
    assert!(code == 3 && text.contains("--initial '7'"), "{text}");
    // With the right initial value, the read is correct, but a recording without a write proves nothing. The
    // verdict is therefore "unknown".
    assert_eq!(quorate(folder.path(), "validate seven.jsonl --initial 7").0, 3);
    // A read of null before any removal shows that the key did not exist at first.
    let write = r#"{"process":0,"f":"write","value":5,"type":"ok","invoke":3,"return":4}"#;
    let absent = [&read("null", 1), write, &read("5", 5)].join("\n");
    write_file(folder.path(), "absent.jsonl", &absent);
    assert_eq!(quorate(folder.path(), "validate absent.jsonl").0, 0);
    assert_eq!(quorate(folder.path(), "validate absent.jsonl --initial 0").0, 1);
    write_file(folder.path(), "back.jsonl", &[&absent, &read("null", 7)[..]].join("\n"));
    assert_eq!(quorate(folder.path(), "validate back.jsonl").0, 1);
    write_file(folder.path(), "zero.jsonl", &[&absent, &read("0", 7)[..]].join("\n"));
    assert_eq!(report(folder.path(), "zero.jsonl").1["initial"], 0);
}

/// Checks that `--any-initial` accepts a history if some initial value explains it, even if clients write at
/// the same time as the first reads.
#[test]
fn any_initial_accepts_a_history_that_some_initial_value_explains() {
    let folder = folder();
    let read = |call: u8, end: u8, value: &str| {
        format!(
            r#"{{"process":1,"f":"read","result":{value},"type":"ok","invoke":{call},"return":{end}}}"#
        )
    };
    let other = |f: &str, value: &str, call: u8, end: u8| {
        format!(
            r#"{{"process":2,"f":"{f}","value":{value},"type":"ok","invoke":{call},"return":{end}}}"#
        )
    };
    let pending = r#"{"process":3,"f":"cas","value":[1,2],"type":"info","invoke":2}"#.to_owned();
    let right = [
        // The initial value "x" explains this history.
        vec![other("append", r#""a""#, 1, 5), read(11, 15, r#""xa""#)],
        vec![
            read(1, 3, "1"),
            other("write", "1", 2, 8),
            other("write", "5", 4, 5),
            read(9, 10, "1"),
        ],
        vec![other("cas", "[1,1]", 1, 2), other("write", "2", 3, 4)],
        // With `--nil-read wildcard`, a read of null can mean any value, so it does not show the initial
        // value.
        vec![
            read(1, 2, "null"),
            read(3, 5, "1"),
            other("write", "1", 4, 10),
            other("write", "5", 6, 7),
            read(11, 12, "1"),
        ],
        vec![read(1, 2, "5"), other("write", "5", 2, 3)],
        vec![read(1, 3, "2"), pending, other("write", "3", 5, 6)],
    ];
    for lines in right {
        write_file(folder.path(), "first.jsonl", &lines.join("\n"));
        let arguments = "first.jsonl --any-initial --nil-read wildcard";
        let (code, judged) = report(folder.path(), arguments);
        assert_eq!((code, &judged["verdict"]), (0, &"linearizable".into()), "{lines:?} {judged}");
    }
    // The program must find out that the initial value of key `b` is 4, although it does not judge the two
    // keys separately here. At time 32, each process gets an answer and calls its next operation. If several
    // processes do this at one time, sometimes only a search over all keys together reaches a verdict.
    let two_keys = r#"{"process":0,"key":"a","f":"write","value":2,"type":"ok","invoke":16,"return":24}
{"process":0,"key":"b","f":"write","value":3,"type":"ok","invoke":24,"return":32}
{"process":1,"key":"a","f":"read","result":0,"type":"ok","invoke":8,"return":16}
{"process":0,"key":"b","f":"write","value":4,"type":"ok","invoke":32,"return":40}
{"process":1,"key":"b","f":"read","result":4,"type":"ok","invoke":24,"return":32}
{"process":1,"key":"b","f":"read","result":3,"type":"ok","invoke":32,"return":64}"#;
    write_file(folder.path(), "first.jsonl", two_keys);
    assert_eq!(report(folder.path(), "first.jsonl --any-initial").0, 0);
    let wrong = [read(1, 2, "5"), read(3, 4, "6"), other("write", "5", 5, 6)].join("\n");
    write_file(folder.path(), "first.jsonl", &wrong);
    let (code, judged) = report(folder.path(), "first.jsonl --any-initial");
    // The report must explain why the most likely initial value is impossible, and not why the last value
    // that was tried is impossible.
    let argument = judged["core"]["argument"].as_str().expect("an argument");
    assert!(code == 1 && argument.starts_with("6 is not the initial value"), "{judged}");
    assert_eq!((&judged["first_values"], &judged["operations"]), (&1.into(), &3.into()));
    let log = [other("append", "1", 1, 2), read(3, 4, "[3, 1]")].join("\n");
    write_file(folder.path(), "first.jsonl", &log);
    let (code, text) = quorate(folder.path(), "validate first.jsonl --any-initial");
    assert!(code == 2 && text.contains("only for recordings of reads and writes"), "{text}");
}

/// Checks that a read of null means an empty object, unless `--nil-read wildcard` says that it can mean
/// anything.
#[test]
fn a_read_of_null_means_an_empty_collection() {
    let folder = folder();
    for (add, object) in [("add", "set"), ("append", "log"), ("increment", "counter")] {
        let lines = format!(
            r#"{{"schema":1,"object":"{object}"}}
{{"process":0,"f":"{add}","value":1,"type":"ok","invoke":1,"return":5}}
{{"process":0,"f":"read","result":null,"type":"ok","invoke":11,"return":15}}"#
        );
        write_file(folder.path(), "nil.jsonl", &lines);
        assert_eq!(report(folder.path(), "nil.jsonl").0, 1, "{object}");
        let (code, judged) = report(folder.path(), "nil.jsonl --nil-read wildcard");
        assert_eq!((code, &judged["reason"]), (3, &"no-read-answered".into()), "{object}");
    }
}
