//! Tests the reader for reports of etcd's robustness tests: the directory with its clients, and the
//! operations that each kind of request becomes.

use std::path::{Path, PathBuf};

use formats::{Error, Options, Source, directory, read};
use history::{
    FailedCas, Format, Function, History, LeftOut, Outcome, Value, WarningKind, Weakened,
};

/// Returns a line of a report: the client, its request, the time of the call, the response, and the time of
/// the return.
fn line(client: u32, request: &str, call: u64, response: &str, end: u64) -> String {
    format!(
        "{{\"ClientId\":{client},\"Input\":{request},\"Call\":{call},\
         \"Output\":{response},\"Return\":{end}}}\n"
    )
}

fn get(key: &str, until: &str, revision: i64) -> String {
    format!(
        r#"{{"Type":"range","LeaseGrant":null,"Range":{{"Start":"{key}","End":"{until}","Limit":0,"Revision":{revision}}},"Txn":null}}"#
    )
}

fn found(kvs: &[(&str, &str, u64)], revision: u64) -> String {
    format!(r#"{{"Txn":null,"Range":{},"Revision":{revision},"Error":""}}"#, result(kvs))
}

fn result(kvs: &[(&str, &str, u64)]) -> String {
    let kv = |(key, value, revision): &(&str, &str, u64)| {
        format!(
            r#"{{"Key":"{key}","Value":{{"Value":"{value}","Hash":0}},"ModRevision":{revision}}}"#
        )
    };
    let kvs: Vec<String> = kvs.iter().map(kv).collect();
    format!(r#"{{"KVs":[{}],"Count":{},"Deleted":0}}"#, kvs.join(","), kvs.len())
}

fn put(key: &str, value: &str, lease: i64) -> String {
    format!(
        r#"{{"Type":"put-operation","Range":{{"Start":"","End":"","Limit":0}},"Put":{{"Key":"{key}","Value":{{"Value":"{value}","Hash":0}},"LeaseID":{lease}}},"Delete":{{"Key":""}}}}"#
    )
}

fn delete(key: &str) -> String {
    format!(r#"{{"Type":"delete-operation","Delete":{{"Key":"{key}"}}}}"#)
}

fn range(key: &str) -> String {
    format!(r#"{{"Type":"range-operation","Range":{{"Start":"{key}","End":"","Limit":0}}}}"#)
}

fn txn(conditions: &str, successes: &[String], failures: &[String]) -> String {
    format!(
        r#"{{"Type":"txn","Range":null,"Txn":{{"Conditions":{conditions},"OperationsOnSuccess":[{}],"OperationsOnFailure":[{}]}}}}"#,
        successes.join(","),
        failures.join(",")
    )
}

/// Returns the condition that the key was last modified in this revision.
fn at(key: &str, revision: u64) -> String {
    format!(r#"[{{"Key":"{key}","ExpectedRevision":{revision}}}]"#)
}

const NOTHING: &str = r#"{"KVs":null,"Count":0,"Deleted":0}"#;

fn done(has_failed: bool, results: &[&str], revision: u64) -> String {
    let results = results.join(",");
    format!(
        r#"{{"Txn":{{"Failure":{has_failed},"Results":[{results}]}},"Range":null,"Revision":{revision},"PartialResponse":false,"Error":""}}"#
    )
}

const LOST: &str = r#"{"Txn":null,"Range":null,"Revision":0,"Error":"context deadline exceeded"}"#;

fn try_read(text: &str) -> Result<History, Error> {
    read([Source::bytes("operations.json", text)], &Options::default())
}

fn history(lines: &[String]) -> History {
    let history = try_read(&lines.concat()).unwrap_or_else(|error| panic!("{error}"));
    assert_eq!(history.format, Format::EtcdReport);
    history
}

/// Returns the operations of a history as text.
fn told(history: &History) -> Vec<String> {
    let names = &history.names;
    let tell = |operation: &history::Operation| {
        let key = operation.key.map_or(Value::Nil, |key| names.key(key));
        let version = operation.version.map_or(0, u64::from);
        let end = match operation.outcome {
            Outcome::Ok { at } => format!("–{at} = {} v{version}", names.show(operation.result)),
            Outcome::Failed { at } => format!("–{at} failed"),
            Outcome::Pending => "– ?".to_owned(),
        };
        let (process, argument) = (names.process(operation.process), operation.argument);
        format!(
            "{} {} {} {} {}{end}",
            names.show(process),
            operation.function.name(names),
            names.show(key),
            names.show(argument),
            operation.call
        )
    };
    history.operations.iter().map(tell).collect()
}

fn kinds(history: &History) -> Vec<(WarningKind, u64)> {
    history.warnings.iter().map(|warning| (warning.kind, warning.count)).collect()
}

#[test]
fn requests_of_one_key_are_operations() {
    let write = txn("null", &[put("k", "a", 0)], &[]);
    let lines = [
        line(1, &get("k", "", 0), 1, &found(&[], 1), 2),
        line(1, &write, 3, &done(false, &[NOTHING], 2), 4),
        line(1, &get("k", "", 0), 5, &found(&[("k", "a", 2)], 2), 6),
        // A range up to the next possible key also contains only one key.
        line(1, &get("k", "k\\u0000", 0), 7, &found(&[("k", "a", 2)], 9), 8),
        line(2, &txn("[]", &[put("k", "b", 0)], &[]), 3, LOST, 0),
        line(1, &txn("[]", &[delete("k")], &[]), 9, &done(false, &[r#"{"Deleted":1}"#], 4), 10),
        line(1, &txn("[]", &[delete("k")], &[]), 11, &done(false, &[r#"{"Deleted":0}"#], 4), 12),
        line(1, &txn("[]", &[range("k")], &[]), 13, &done(false, &[&result(&[])], 4), 14),
    ];
    let history = history(&lines);
    assert_eq!(
        told(&history),
        [
            r#"1 read "k" nil 1–2 = nil v0"#,
            r#"1 write "k" "a" 3–4 = nil v2"#,
            r#"1 read "k" nil 5–6 = "a" v2"#,
            r#"1 read "k" nil 7–8 = "a" v2"#,
            r#"2 write "k" "b" 3– ?"#,
            r#"1 delete "k" nil 9–10 = nil v4"#,
            r#"1 read "k" nil 11–12 = nil v0"#,
            r#"1 read "k" nil 13–14 = nil v0"#,
        ]
    );
    assert_eq!(history.conventions.failed_cas, FailedCas::Observed);
    assert_eq!(history.conventions.initial, Value::Nil);
    assert_eq!(kinds(&history), []);
    assert!(!history.is_weakened());
}

#[test]
fn compared_revisions_become_expected_values() {
    let swap = |revision, new: &str| txn(&at("k", revision), &[put("k", new, 0)], &[range("k")]);
    let lines = [
        // The value of revision 2 is in a later line, and that of revision 5 in the response to a read of
        // several keys.
        line(1, &swap(2, "b"), 30, &done(false, &[NOTHING], 3), 31),
        line(2, &swap(2, "c"), 32, &done(true, &[&result(&[("k", "b", 3)])], 3), 33),
        line(3, &swap(0, "d"), 34, LOST, 0),
        line(4, &txn(&at("k", 0), &[put("k", "a", 0)], &[]), 1, &done(false, &[NOTHING], 2), 2),
        line(4, &txn(&at("k", 0), &[put("k", "z", 0)], &[]), 3, &done(true, &[], 2), 4),
        line(4, &txn(&at("k", 3), &[put("k", "z", 0)], &[]), 5, &done(true, &[], 2), 6),
        line(5, &get("a", "z", 0), 50, &found(&[("k", "q", 5)], 5), 51),
        line(5, &txn(&at("k", 5), &[delete("k")], &[]), 52, &done(false, &[NOTHING], 6), 53),
    ];
    let history = history(&lines);
    assert_eq!(
        told(&history),
        [
            r#"1 cas "k" ["a" "b"] 30–31 = nil v3"#,
            r#"2 read "k" nil 32–33 = "b" v3"#,
            r#"3 cas "k" [nil "d"] 34– ?"#,
            r#"4 cas "k" [nil "a"] 1–2 = nil v2"#,
            r#"4 cas "k" [nil "z"] 3–4 failed"#,
            r#"5 cas "k" ["q" nil] 52–53 = nil v6"#,
        ]
    );
    let left_out = [
        (WarningKind::LeftOut(LeftOut::SeveralKeys), 1),
        (WarningKind::LeftOut(LeftOut::Comparison), 1),
    ];
    assert_eq!(kinds(&history), left_out);
}

#[test]
fn requests_that_match_no_operation_are_counted() {
    let revoke = r#"{"Type":"leaseRevoke","LeaseRevoke":{"LeaseID":7}}"#;
    let grant = r#"{"Type":"leaseGrant","LeaseGrant":{"LeaseID":7}}"#;
    let answer = r#"{"LeaseGrant":{"LeaseID":0},"Revision":1,"Error":""}"#;
    let several = [range("a"), put("b", "x", 0), put("c", "y", 0), delete("d")];
    let results = [NOTHING; 4];
    let lines = [
        line(1, &get("a", "b", 0), 1, &found(&[], 1), 2),
        line(1, &get("a", "", 3), 3, &found(&[], 1), 4),
        line(1, grant, 5, answer, 6),
        line(1, revoke, 7, answer, 8),
        line(1, r#"{"Type":"defragment","Defragment":{}}"#, 9, answer, 10),
        line(1, r#"{"Type":"compact","Compact":{"Revision":3}}"#, 11, answer, 12),
        line(1, &txn("[]", &several, &[]), 13, &done(false, &results, 4), 14),
        line(1, &txn("[]", &[put("e", "z", 7)], &[]), 15, &done(false, &[NOTHING], 5), 16),
        line(1, &txn(&at("e", 99), &[put("e", "w", 0)], &[]), 17, LOST, 0),
        line(2, &txn(&at("x", 0), &[put("b", "q", 0)], &[]), 17, LOST, 0),
        line(3, &get("a", "", 0), 18, LOST, 0),
    ];
    let watched = r#"{"Request":{"Key":"k"},"Responses":[{"Events":[{"Type":"put"},{"Type":"put"}],"Revision":3},{"Events":null,"IsProgressNotify":true}]}"#;
    let history = history(&[lines.concat(), format!("{watched}\n")]);
    assert_eq!(
        told(&history),
        [
            r#"1 write "b" "x" 13–14 = nil v4"#,
            r#"1 write "c" "y" 13–14 = nil v4"#,
            r#"1 write "e" "z" 15–16 = nil v5"#,
            r#""lease 7, put 1" delete "e" nil 15– ?"#,
            r#"1 write "e" "w" 17– ?"#,
            r#"2 write "b" "q" 17– ?"#,
        ]
    );
    let counted = [
        (WarningKind::Overlap, 1),
        (WarningKind::Tie, 0),
        (WarningKind::LeftOut(LeftOut::SeveralKeys), 1),
        (WarningKind::LeftOut(LeftOut::OldRevision), 1),
        (WarningKind::LeftOut(LeftOut::UnknownRead), 1),
        (WarningKind::LeftOut(LeftOut::Lease), 2),
        (WarningKind::LeftOut(LeftOut::Maintenance), 2),
        (WarningKind::LeftOut(LeftOut::Watch), 2),
        (WarningKind::Weakened(Weakened::Transaction), 2),
        (WarningKind::Weakened(Weakened::Lease), 1),
        (WarningKind::Weakened(Weakened::Comparison), 1),
    ];
    let expected: Vec<_> = counted.into_iter().filter(|(_, count)| *count > 0).collect();
    assert_eq!(kinds(&history), expected);
    assert!(history.is_weakened());
    assert_eq!(history.operations[1].function, Function::Write);
}

#[test]
fn long_values_are_represented_by_their_hash() {
    let long = r#"{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"k","Value":{"Hash":3837104880}}}]}}"#;
    let empty = r#"{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"k","Value":{}}}]}}"#;
    let lines = [
        line(1, long, 1, &done(false, &[NOTHING], 2), 2),
        line(1, empty, 3, &done(false, &[NOTHING], 3), 4),
    ];
    let expected = [r#"1 write "k" 3837104880 1–2 = nil v2"#, r#"1 write "k" "" 3–4 = nil v3"#];
    assert_eq!(told(&history(&lines)), expected);
}

#[test]
fn contradictory_responses_give_no_expected_value() {
    let lines = [
        line(1, &get("k", "", 0), 1, &found(&[("k", "a", 2)], 2), 2),
        line(1, &get("k", "", 0), 3, &found(&[("k", "b", 2)], 2), 4),
        line(1, &txn(&at("k", 2), &[put("k", "c", 0)], &[]), 5, &done(false, &[NOTHING], 3), 6),
    ];
    let history = history(&lines);
    assert_eq!(told(&history)[2], r#"1 write "k" "c" 5–6 = nil v3"#);
    assert_eq!(kinds(&history), [(WarningKind::Weakened(Weakened::Comparison), 1)]);
    assert_eq!(history.warnings[0].line, 3);
}

#[test]
fn errors_in_an_etcd_report_name_the_wrong_line() {
    let good = line(1, &get("k", "", 0), 1, &found(&[], 1), 2);
    let said = |bad: &str| {
        let error = try_read(&format!("{good}\n{bad}\n")).expect_err("it is broken").to_string();
        error.strip_prefix("operations.json:3: ").unwrap_or(&error).to_owned()
    };
    let bad = |request: &str, response: &str| said(line(1, request, 5, response, 6).trim_end());
    let ok = done(false, &[NOTHING], 1);
    assert_eq!(
        said("{\"ClientId\":1"),
        "the JSON text ends in column 13, but is not complete; if the program that wrote it was killed, \
         delete the incomplete text"
    );
    assert_eq!(said("{\"ClientId\":1}"), "missing field `Input` (column 14)");
    assert_eq!(
        said(line(1, &get("k", "", 0), 5, &found(&[], 1), 4).trim_end()),
        "the return at time 4 is earlier than the call at time 5"
    );
    assert_eq!(bad(r#"{"Type":"txn"}"#, &ok), "`Txn` is missing");
    assert_eq!(bad(r#"{"Type":"range"}"#, &ok), "`Range` is missing");
    assert_eq!(bad(&get("k", "", 0), &ok), "`Range` is missing");
    assert_eq!(bad(&txn("[]", &[delete("k")], &[]), &found(&[], 1)), "`Txn` is missing");
    assert_eq!(
        bad(r#"{"Type":"alarm"}"#, &ok),
        "`alarm` is not a known type; the types are range, txn, leaseGrant, leaseRevoke, defragment \
         and compact"
    );
    assert_eq!(
        bad(&txn("[]", &[r#"{"Type":"put","Key":"k"}"#.to_owned()], &[]), &ok),
        "`put` is not a known type; the types are range-operation, put-operation and \
         delete-operation"
    );
    assert_eq!(
        bad(&txn("[]", &[put("k", "a", 0)], &[]), &done(false, &[], 1)),
        "0 results for 1 operations; a transaction needs one result for each"
    );
    assert_eq!(
        bad(&get("k", "", 0), &found(&[("q", "a", 1)], 1)),
        "`KVs` must be only the key that was read, not q"
    );
    let negative = line(1, &get("k", "", 0), 5, &found(&[], 1), 6).replace(":6}", ":-6}");
    let expected = "`Return` must be 0 or a positive whole number, not -6";
    assert_eq!(said(negative.trim_end()), expected);
    let watch = r#"{"Request":{},"Responses":[{"Events":7}]}"#;
    assert_eq!(said(watch), "invalid type: integer `7`, expected a sequence (column 38)");
}

/// A directory for one test.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Folder {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        let _ = std::fs::remove_dir_all(&folder);
        std::fs::create_dir_all(&folder).expect("a directory");
        Folder(folder)
    }

    fn write(&self, name: &str, text: &str) {
        let path = self.0.join(name);
        std::fs::create_dir_all(path.parent().expect("a parent")).expect("a directory");
        std::fs::write(path, text).expect("a file");
    }

    fn names(&self) -> Vec<String> {
        let sources = directory::sources(&self.0).expect("a report");
        let history = read(sources, &Options::default()).expect("it is whole");
        let tail = |span: &history::Span| {
            let path = Path::new(&span.name);
            path.strip_prefix(&self.0).expect("inside").display().to_string()
        };
        history.files.iter().map(tail).collect()
    }
}

#[test]
fn an_etcd_report_is_a_directory_with_a_file_for_each_client() {
    let folder = Folder::new("etcd-report");
    let read = line(1, &get("k", "", 0), 1, &found(&[], 1), 2);
    folder.write("client-10/operations.json", &read.replace("\"ClientId\":1,", "\"ClientId\":10,"));
    folder.write("client-2/operations.json", &read);
    folder.write("client-1/watch.json", "{\"Request\":{},\"Responses\":[]}\n");
    folder.write("server-0/member/wal/0.wal", "binary");
    folder.write("history.html", "<html>");
    folder.write("notes.txt", "not ours");
    let expected = ["client-1/watch.json", "client-2/operations.json", "client-10/operations.json"];
    assert_eq!(folder.names(), expected);

    folder.write("client-2/operations.json", &format!("{read}{{\"ClientId\":1}}\n"));
    let sources = directory::sources(&folder.0).expect("a report");
    let error = formats::read(sources, &Options::default()).expect_err("it is broken");
    assert!(error.file.ends_with("client-2/operations.json"), "{error}");
    assert_eq!(error.line, 2);

    // Without `operations.json` the directory is not a report, and it has no other recording.
    let folder = Folder::new("no-etcd-report");
    folder.write("client-1/watch.json", "{\"Request\":{},\"Responses\":[]}\n");
    let error = directory::sources(&folder.0).err().expect("there is none").to_string();
    assert!(error.contains("client-*/operations.json"), "{error}");
}

/// Returns the requests of a report as transactions, in the form of Quorate's own format.
fn as_transactions(lines: &[String]) -> (Vec<String>, Vec<WarningKind>) {
    let history = history(lines).into_transactions().expect("transactions");
    let step = |step: &history::Step| {
        let (key, value) =
            (history.names.show(history.names.key(step.key)), history.names.show(step.value()));
        format!("{} {key} {value}", step.kind.name()).replace('"', "")
    };
    let tell = |one: &history::Operation| {
        let steps: Vec<_> = history.steps(one).unwrap_or_default().iter().map(step).collect();
        format!(
            "{}: {}{}",
            one.line,
            steps.join(", "),
            if one.outcome == Outcome::Pending { "?" } else { "" }
        )
    };
    (
        history.operations.iter().map(tell).collect(),
        history.warnings.iter().map(|warning| warning.kind).collect(),
    )
}

#[test]
fn whole_requests_become_transactions_with_their_conditions_and_ranges() {
    let deleted = r#"{"KVs":null,"Count":0,"Deleted":1}"#;
    let limited = get("a", "z", 0).replace(r#""Limit":0"#, r#""Limit":1"#);
    let lines = [
        line(
            1,
            &txn("null", &[put("a", "1", 0), put("c", "2", 0)], &[]),
            1,
            &done(false, &[NOTHING, NOTHING], 2),
            2,
        ),
        line(
            1,
            &txn(&at("a", 2), &[delete("c"), delete("b")], &[]),
            3,
            &done(false, &[deleted, NOTHING], 3),
            4,
        ),
        line(1, &get("a", "c", 0), 5, &found(&[("a", "1", 2)], 3), 6),
        line(1, &limited, 7, &found(&[("b", "9", 4)], 4), 8),
        line(1, &txn(&at("c", 0), &[put("b", "3", 0)], &[range("c")]), 9, LOST, 0),
    ];
    let expected = [
        "1: w a 1, w c 2",
        "2: r a 1, w c nil, r b nil",
        "3: r a 1, r b nil",
        "4: r b 9, r a nil",
        "5: r c nil, w b 3?",
    ];
    assert!(history(&lines).has_split_transactions());
    assert_eq!(as_transactions(&lines), (expected.map(str::to_owned).to_vec(), vec![]));
}

#[test]
fn leases_and_unknown_conditions_weaken_transactions_too() {
    let lines = [line(
        1,
        &txn(&at("a", 7), &[put("a", "1", 5), put("b", "2", 0)], &[]),
        1,
        &done(false, &[NOTHING, NOTHING], 8),
        2,
    )];
    let (transactions, warnings) = as_transactions(&lines);
    assert_eq!(transactions, ["1: w a nil?", "1: w a 1, w b 2"]);
    assert_eq!(warnings, [Weakened::Lease, Weakened::Comparison].map(WarningKind::Weakened));
}
