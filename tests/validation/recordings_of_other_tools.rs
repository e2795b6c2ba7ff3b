//! Judges what testers bring from Jepsen, Porcupine and etcd: whole stores, parts of reports, and recordings whose
//! verdict depends on a convention. Nothing in them may be passed over in silence.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::common;

fn recordings() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/recordings")
}

/// Runs `validate` in a folder. Returns the exit code and the output, with stderr after stdout.
fn validate(folder: &Path, arguments: &str) -> (i32, String) {
    let arguments: Vec<&str> =
        ["validate"].into_iter().chain(arguments.split_whitespace()).collect();
    let output = common::run(&common::quorate(), &arguments, folder);
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    (output.status.code().expect("an exit code"), text)
}

fn report(folder: &Path, arguments: &str) -> Value {
    let (_, text) = validate(folder, &format!("{arguments} --format json"));
    let report = serde_json::Deserializer::from_str(&text).into_iter().next();
    report.and_then(Result::ok).unwrap_or_else(|| panic!("{arguments}: {text}"))
}

/// Joins the lines of a text, so that a test does not depend on where they are wrapped.
fn unwrapped(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Checks the exit code of each command, and that its output contains a text.
fn assert_verdicts(folder: &Path, expected: &[(&str, i32, &str)]) {
    for (arguments, code, part) in expected {
        let (found, text) = validate(folder, arguments);
        assert!(found == *code && unwrapped(&text).contains(part), "{arguments}: {found}, {text}");
    }
}

/// Makes a folder with files, given by their names and contents.
fn folder(files: &[(&str, &str)]) -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a temporary directory");
    for (name, text) in files {
        let path = folder.path().join(name);
        std::fs::create_dir_all(path.parent().expect("a folder")).expect("it is made");
        std::fs::write(path, text).expect("it is written");
    }
    folder
}

fn text_of(name: &str) -> String {
    std::fs::read_to_string(recordings().join(name)).expect("it is there")
}

const BAD_RUN: &str = "store-root/etcd/20260101T100000.000Z/history.edn";
const GOOD_RUN: &str = "store-root/etcd/20260102T100000.000Z/history.edn";

#[test]
fn recordings_that_were_judged_wrongly_have_the_right_verdict() {
    let strictly = "(--nil-read value), the recording is not linearizable";
    assert_verdicts(
        &recordings(),
        &[
            (
                "store-root",
                1,
                "2 recordings, each judged separately: 1 not linearizable, 1 linearizable",
            ),
            ("etcd-report", 0, "operations 2,"),
            (
                "etcd-report/client-2",
                0,
                "all clients of the report in etcd-report are judged together",
            ),
            ("etcd-report/client-2/operations.json", 0, "operations 2,"),
            ("reads-of-empty.edn", 3, "no write was acknowledged"),
            ("cas-same-value.txt", 0, "(--failed-cas observed), the recording is not linearizable"),
            (
                "cas-same-value.txt --failed-cas observed",
                1,
                "(--failed-cas absent), the recording is linearizable",
            ),
            ("nil-read.txt", 3, "every read returned nil"),
            ("nil-read.edn", 0, strictly),
            ("nil-read.edn --level sequential", 0, "(--nil-read value), the verdict is the same"),
            (
                "nil-read.edn --nil-read value",
                1,
                "(--nil-read wildcard), the recording is linearizable",
            ),
            (
                "put-returns-old.jsonl",
                3,
                "put-returns-old.jsonl:2: answers of `put` are not judged",
            ),
            ("put-returns-old.jsonl --put-returns old", 1, "getset -8 = -2"),
            ("slow-after-verdict.txt", 1, "cas 3 → 2 (process 2, line 23)"),
            ("porcupine-operations.json", 0, "operations 2,"),
            ("broadcast.edn", 0, "object set"),
            ("jepsen-store/results.edn", 2, "take history.edn beside it"),
        ],
    );
}

#[cfg(unix)]
#[test]
fn each_run_of_a_store_is_judged_once_also_in_an_archive() {
    let folder = folder(&[(BAD_RUN, &text_of(BAD_RUN)), (GOOD_RUN, &text_of(GOOD_RUN))]);
    for (link, to) in [("latest", "etcd/"), ("current", "etcd/"), ("etcd/latest", "")] {
        let link = folder.path().join("store-root").join(link);
        std::os::unix::fs::symlink(format!("{to}20260102T100000.000Z"), link).expect("a link");
    }
    let judged = report(folder.path(), "store-root");
    let files: Vec<_> =
        judged["recordings"].as_array().expect("several").iter().map(|one| &one["file"]).collect();
    assert_eq!(files, [BAD_RUN, GOOD_RUN]);
    assert_eq!(judged["left_out"].as_array().map(Vec::len), Some(3), "{judged}");
    // With `-h`, tar stores the files behind links, as hard links or as copies.
    for (flags, name) in [("czf", "links.tar.gz"), ("czhf", "copies.tgz")] {
        assert!(
            common::run(Path::new("tar"), &[flags, name, "store-root"], folder.path())
                .status
                .success()
        );
        let summary = "2 recordings, each judged separately: 1 not linearizable, 1 linearizable";
        assert_verdicts(
            folder.path(),
            &[(name, 1, summary), (name, 1, &format!("{name}/{BAD_RUN}: not"))],
        );
    }
    assert_verdicts(
        folder.path(),
        &[
            ("store-root", 1, "store-root/latest: leads to store-root/etcd/20260102T100000.000Z"),
            ("links.tar.gz --memory-limit 100B", 2, "unpack the archive first"),
        ],
    );
}

#[test]
#[ignore = "slow"]
fn a_large_store_has_one_line_for_each_run_that_is_not_linearizable() {
    let texts = [GOOD_RUN, BAD_RUN, "nil-read.edn", "reads-of-empty.edn"].map(text_of);
    let names: Vec<_> = (0..200).map(|run| format!("store/test/{run:03}/history.edn")).collect();
    let kind = |run: usize| {
        [(10, 1), (7, 2), (199, 3)]
            .iter()
            .find(|(n, _)| run % n == n - 1)
            .map_or(0, |(_, kind)| *kind)
    };
    let mut files: Vec<_> =
        names.iter().enumerate().map(|(run, name)| (&**name, &*texts[kind(run)])).collect();
    files.push(("store/test/broken/history.edn", "{:process 0"));
    files.push(("store/test/crashed/jepsen.log", "INFO  jepsen.core - Running"));
    let (code, text) = validate(folder(&files).path(), "store");
    let lines: Vec<&str> = text.lines().filter(|line| line.starts_with("store/")).collect();
    assert_eq!((code, lines.len()), (2, 21), "{text}");
    assert_eq!(
        lines[0],
        "store/test/009/history.edn: not linearizable. `read = 1` (line 5) contradicts `write 1` (line 1) and `write 2` (line 3)."
    );
    for part in [
        "and 23 more: the verdict is the opposite with --nil-read value",
        "left out: store/test/crashed/jepsen.log",
        "201 recordings, each judged separately: 1 with an error, 20 not linearizable, 1 unknown, 179 linearizable; 1 other path left out",
        "error: store/test/broken/history.edn:1",
    ] {
        assert!(text.contains(part), "{part} is missing in {text}");
    }
}

/// From the twelfth on, small recordings are checked side by side.
#[test]
fn each_of_many_small_recordings_has_the_report_that_it_has_alone() {
    let texts = [GOOD_RUN, BAD_RUN, "nil-read.edn", "reads-of-empty.edn"].map(text_of);
    let names = Vec::from_iter((10..26).map(|run| format!("runs/{run}.edn")));
    let files = Vec::from_iter(
        names.iter().zip(texts.iter().cycle()).map(|(name, text)| (&**name, &**text)),
    );
    let folder = folder(&files);
    let together = report(folder.path(), "runs");
    for (index, name) in names.iter().enumerate().skip(12) {
        let (among, alone) = (&together["recordings"][index], report(folder.path(), name));
        for field in ["file", "verdict", "operations", "core", "reason", "notes", "warnings"] {
            assert_eq!(among[field], alone[field], "{name}: {field}");
        }
    }
}

#[test]
fn a_recording_that_is_incomplete_or_ambiguous_or_empty_is_unknown() {
    let go = r#"[{"ClientId":0,"Input":{"Op":1,"Arg1":3,"Arg2":0},"Call":1,"Output":{"Ok":false},"Return":2},
                 {"ClientId":0,"Input":{"Op":2,"Arg1":3,"Arg2":4},"Call":3,"Output":{"Ok":false},"Return":4}]"#;
    let empty = text_of("reads-of-empty.edn");
    let failed = |f: &str| {
        format!(
            "{{:process 1 :type :invoke :f :{f} :value 1}}\n{{:process 1 :type :fail :f :{f} :value 1}}\n{empty}"
        )
    };
    let folder = folder(&[
        ("one.json", &text_of("etcd-report/client-2/operations.json")),
        ("go.json", go),
        ("add.edn", &failed("add")),
        ("append.edn", &failed("append")),
        ("zero.edn", &empty.replace("[]", "0")),
        ("invented.edn", &empty.replace("[]", "[1]")),
        ("test.fressian", "\u{1}\u{2}"),
    ]);
    assert_verdicts(
        folder.path(),
        &[
            ("one.json", 3, "name the directory of the report"),
            ("go.json", 3, "as in --op-numbers"),
            ("go.json --op-numbers get,put,cas", 1, "cas 3 → 4, failed"),
            ("go.json --op-numbers get,put,withdraw", 2, "`withdraw` is not a known function"),
            ("zero.edn", 3, "proves nothing"),
            ("zero.edn --initial 1", 1, "not linearizable"),
            ("invented.edn", 3, "if keys begin with [1]"),
            ("test.fressian", 2, "take history.edn beside it"),
        ],
    );
    for name in ["add.edn", "append.edn", "add.edn --object set", "go.json"] {
        let (code, text) = validate(folder.path(), name);
        assert!(code == 3 && !text.contains("limit was reached"), "{name}: {text}");
    }
    assert_eq!(report(folder.path(), "one.json")["reason"], "incomplete");
    assert_eq!(report(folder.path(), "go.json")["reason"], "ambiguous");
}

#[test]
fn a_convention_that_decides_the_verdict_is_named_in_every_output() {
    let both = "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n0\t:invoke\t:cas\t[1 2]\n0\t:fail\t:cas\t[1 2]\n\
                0\t:invoke\t:read\tnil\n0\t:ok\t:read\tnil\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t1\n";
    let folder = folder(&[("both.txt", both), ("cas.txt", &text_of("cas-same-value.txt"))]);
    let depends_on = |arguments| report(folder.path(), arguments)["depends_on"].take();
    assert_eq!(depends_on("both.txt"), json!(["--nil-read value", "--failed-cas observed"]));
    let strict = "both.txt --nil-read value --failed-cas observed";
    assert_eq!(depends_on(strict), json!(["--nil-read wildcard --failed-cas absent"]));
    assert_eq!(validate(folder.path(), "cas.txt --report page.html --junit junit.xml").0, 0);
    for name in ["page.html", "junit.xml"] {
        let text = std::fs::read_to_string(folder.path().join(name)).expect("it was written");
        assert!(unwrapped(&text).contains("--failed-cas observed"), "{name}");
    }
}

#[test]
fn a_long_reason_is_one_sentence_in_the_terminal_in_the_json_and_on_the_page() {
    let folder = folder(&[]);
    std::fs::copy(recordings().join("long-reason.edn.gz"), folder.path().join("a.edn.gz"))
        .expect("a copy");
    let arguments = "a.edn.gz --any-initial --explain-time 1s";
    let (code, text) = validate(folder.path(), &format!("{arguments} --report page.html"));
    let core = report(folder.path(), arguments)["core"].take();
    let sentence = core["argument"].as_str().expect("a sentence");
    assert!(sentence.starts_with(
        "Up to line 2004 there is an order; with line 2005 there is none: `cas 1 → 5`"
    ));
    assert_eq!(
        core["first_unexplained"],
        json!({"file": "a.edn.gz", "line": 1998, "item": null, "return_line": 2005})
    );
    assert!(
        code == 1 && text.lines().count() <= 24 && unwrapped(&text).contains(sentence),
        "{text}"
    );
    let page = std::fs::read_to_string(folder.path().join("page.html")).expect("a page");
    assert!(page.contains(sentence));
}

#[test]
fn work_after_the_verdict_that_is_left_undone_is_named_with_its_option() {
    let judged = report(&recordings(), "not-fresh-keys.edn --explain-time 0s");
    assert_eq!(judged["verdict"], "not-linearizable");
    assert_eq!(judged["undone"], json!(["initial-values", "weaker-levels"]));
    assert_eq!(judged["weaker"]["sequential"], "unknown");
    let advice = "judge all weaker levels; allow more with --explain-time";
    assert_verdicts(&recordings(), &[("not-fresh-keys.edn --explain-time 0s", 1, advice)]);
    assert_eq!(
        report(&recordings(), "not-fresh-keys.edn --explain-time 1min")["undone"],
        json!([])
    );
}
