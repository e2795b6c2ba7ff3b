//! Shows for each command and kind of input that exit code, headline, JSON, JUnit and page have one verdict.

#![cfg(target_os = "linux")]

use std::path::Path;

use quick_junit::Report;
use serde_json::Value;
use tempfile::TempDir;

use super::output_files::FAULTY;
use crate::common::options::{INPUTS, in_help};
use crate::common::shell::shell;

/// A command, its exit code, words of its headline, and words about what it has not checked.
type Row = (&'static str, i32, &'static str, &'static str);

const MODELS: &[Row] = &[
    ("check raft --scope lone-server", 0, "every property holds", "beyond the bounds"),
    ("check raft --bug votes-twice --save path.json", 1, "is violated", ""),
    ("check raft --scope small --max-depth 3", 3, "inconclusive", ""),
    (
        "check raft --scope lone-server --example 'a leader is elected' --save example.json",
        0,
        "holds",
        "",
    ),
    ("check two-phase-commit --scope all --max-depth 2", 3, "inconclusive", ""),
    ("check raft --network chained --surely", 1, "with luck", ""),
    ("check raft --network all --max-states 10", 3, "inconclusive", ""),
    ("check all --network full --set terms=1 --max-states 10", 3, "inconclusive", "totem: "),
    ("check --threads 1 --save code.json FAULTY", 1, "is violated", "election safety"),
    ("simulate basic-paxos --runs 100", 0, "no violation", "no proof"),
    ("simulate --threads 1 FAULTY", 1, "is violated", ""),
    ("drive raft --scope lone-server --save difference.json FAULTY", 1, "differ", ""),
    ("replay path.json", 1, "confirmed", ""),
    ("replay - < example.json", 0, "is reached", "other schedules"),
    ("replay code.json FAULTY", 1, "confirmed", ""),
    ("replay difference.json FAULTY", 1, "differ", ""),
    ("replay - < difference.json", 3, "not run again", ""),
    ("compare raft lone-server", 0, "no unexpected violation", ""),
    ("compare raft small --memory-limit 1", 3, "inconclusive", ""),
    ("measure gossip --runs 1", 0, "gossip", ""),
];

const RECORDINGS: &[Row] = &[
    ("validate nil-read.edn", 0, ": linearizable", ""),
    ("validate nil-read.edn --nil-read value", 1, "not linearizable", ""),
    ("validate nil-read.edn --nil-read value --level sequential", 0, "keeps sequential", ""),
    ("validate watch-one-key.jsonl --memory-limit 1", 3, "memory limit", "the guarantees"),
    ("validate lost-elements.jsonl", 1, "not linearizable", ""),
    ("validate short-read.edn", 0, "keeps strict-serializable", ""),
    ("validate watch-gap.jsonl", 1, "breaks reliable-watches", ""),
    ("validate watch-start-revision.jsonl", 1, "breaks resumable-watches", ""),
    ("validate watch-one-key.jsonl", 0, ": linearizable", ""),
    ("validate watch-no-header.jsonl", 3, "the header lacks `versions`", "reliable-watches"),
    ("validate unread-node", 0, ": linearizable", "n1, which got no final reads"),
    ("validate unfinished", 0, "is unfinished", "the rest of the run"),
    ("validate interrupted", 0, "was interrupted", "the rest of the run"),
    ("validate nil-read.edn watch-gap.jsonl --separately", 1, ": 1 breaks", ""),
    ("validate nil-read.edn unread-node --separately", 0, "2 linearizable", "n1, which"),
    ("validate watch-gap.jsonl empty.jsonl --separately", 2, ": 1 with an error", ""),
    ("validate nil-read.edn broken.jsonl --separately", 2, ": 1 with an error", ""),
    ("record raft-rs --seconds 3 --out run --validate", 0, ": linearizable", ""),
    ("validate --protocol raft run", 0, "conforms", ""),
    ("validate --protocol raft run/servers.jsonl.gz watch-gap.jsonl", 1, "reliable-watches", ""),
    ("validate --protocol raft run/servers.jsonl.gz unfinished", 0, "conforms", "is unfinished"),
    ("validate --protocol raft run/servers.jsonl.gz empty.jsonl", 2, "error", ""),
    ("validate --protocol raft run/servers.jsonl.gz --memory-limit 1", 3, "memory limit", ""),
    ("validate --protocol raft run/servers.jsonl.gz diverged", 3, "the members differ", ""),
    ("validate --protocol raft cut.ndjson.gz", 0, "conforms", "cut.ndjson.gz"),
    ("validate --protocol raft faulty.ndjson.gz nil-read.edn", 1, "does not conform", ""),
    (
        "record raft-rs --demo stale-transactions --seconds 5 --out run --validate --protocol raft",
        1,
        "breaks strict-serializable",
        "",
    ),
    ("validate run --level read-committed", 0, "keeps read-committed", ""),
];

fn inputs() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let logs = concat!(env!("CARGO_MANIFEST_DIR"), "/traces/conformance/data");
    let script = format!(
        r#"cp -r '{INPUTS}'/* .; touch empty.jsonl
        cp '{logs}/raft-rs-vote-not-persisted.ndjson.gz' faulty.ndjson.gz
        cp -r '{logs}/excerpts/01-etcd-diverged' diverged
        head -c -500 '{logs}/raft-rs.ndjson.gz' > cut.ndjson.gz
        cp -r unread-node unfinished; sed -i '/"finished"/s/true/false/' unfinished/run.json
        cp -r unread-node interrupted; sed -i '/"interrupted"/s/false/true/' interrupted/run.json"#
    );
    assert_eq!(shell(&script, folder.path()).stderr, "");
    folder
}

/// Runs a command with further options, and returns its exit code, stdout and stderr.
fn run(command: &str, options: &str, folder: &Path) -> (i32, String, String) {
    let before = if command.starts_with("record") { "rm -rf run;" } else { "" };
    let command = command.replacen(' ', &format!(" {options} "), 1).replace("FAULTY", FAULTY);
    let printed = shell(&format!("{before} COLUMNS= quorate {command}"), folder);
    (printed.status.code().unwrap(), printed.stdout, printed.stderr)
}

/// Returns the exit code that a released field `verdict` stands for.
fn code_of(verdict: &str) -> Option<i32> {
    Some(match verdict {
        "holds" | "linearizable" | "kept" | "no-violation" | "same" => 0,
        "violated" | "not-linearizable" | "broken" | "differs" => 1,
        "error" => 2,
        "inconclusive" | "unknown" => 3,
        "confirmed" => return None,
        other => panic!("`{other}` is no verdict"),
    })
}

/// All rows write to the same files, so a result that is left from the row before would show.
fn assert_agreement(&(command, expected, words, gap): &Row, folder: &Path) {
    let read = |name: &str| std::fs::read_to_string(folder.join(name)).unwrap();
    let files = "--junit out.xml --report out.html";
    let (code, json, said) = run(command, &format!("{files} --format json"), folder);
    assert_eq!(code, expected, "{command}: {json}{said}");
    let json: Value = serde_json::from_str(&json).unwrap();
    let (outcome, verdict) = (&json["outcome"], json["outcome"]["verdict"].as_str().unwrap());
    assert_eq!(code_of(verdict), Some(code), "{command}");
    assert_eq!(outcome["checks"][0]["verdict"], verdict, "{command}");
    assert!(outcome["not_checked"].to_string().contains(gap), "{command}: {outcome}");
    let released = json["verdict"].as_str().or(json["validation"]["verdict"].as_str());
    assert!(released.and_then(code_of).is_none_or(|it| it == code), "{command}");

    let junit = Report::deserialize_from_str(&read("out.xml")).unwrap();
    let fits = [
        junit.failures + junit.errors == 0,
        junit.failures > 0,
        junit.errors > 0,
        junit.errors > 0 && junit.failures == 0,
    ];
    assert!(fits[code as usize], "{command}: {junit:?}");
    let headline = outcome["headline"].as_str().unwrap();
    let head = junit.test_suites[0].system_out.as_ref().unwrap().as_str();
    assert!(
        headline.contains(words) && head.contains(headline) && head.contains(gap),
        "{command}: {head}"
    );

    let page = read("out.html");
    let data = page.split_once("id=\"report\">").unwrap().1.split_once("</script>").unwrap().0;
    assert_eq!(&serde_json::from_str::<Value>(data).unwrap()["outcome"], outcome, "{command}");

    let (code, text, _) = run(command, files, folder);
    // These two first tell what they have done.
    let is_late = command.starts_with("record") || command.contains("--scope all");
    let line = text.lines().position(|line| line == headline);
    assert!(code == expected && line.is_some_and(|at| at == 0 || is_late), "{command}: {text}");
    assert!(!command.starts_with("validate") || text.contains(gap), "{command}: {text}");
}

#[test]
#[ignore = "slow"]
fn all_outputs_agree_on_models_and_code() {
    let folder = inputs();
    MODELS.iter().for_each(|row| assert_agreement(row, folder.path()));
}

#[test]
fn all_outputs_agree_on_recordings() {
    let folder = inputs();
    RECORDINGS.iter().for_each(|row| assert_agreement(row, folder.path()));
}

#[test]
fn each_command_with_reports_has_a_row_and_siblings_share_their_options() {
    let options = in_help("(?m)^ +(--[a-z-]+)");
    for (verb, _) in
        options.iter().filter(|(verb, option)| option == "--junit" && verb != "explore")
    {
        assert!(MODELS.iter().chain(RECORDINGS).any(|row| row.0.starts_with(verb)), "{verb}");
    }
    for (_, option) in
        options.iter().filter(|(verb, it)| verb == "validate" && it != "--separately")
    {
        assert!(options.contains(&("explore".to_owned(), option.clone())), "{option}");
    }
}

#[test]
fn an_interrupted_recording_without_a_violation_is_inconclusive() {
    let folder = tempfile::tempdir().unwrap();
    let script = "quorate record raft-rs --seconds 36000 --out run --validate --junit out.xml &
        while kill -0 $! && ! grep -qs '\"write\".*\"ok\"' run/history.jsonl; do sleep 0.05; done
        kill $!; wait $!";
    let printed = shell(script, folder.path());
    assert_eq!(printed.status.code(), Some(3), "{}", printed.stderr);
    let junit = std::fs::read_to_string(folder.path().join("out.xml")).unwrap();
    for text in [printed.stdout, junit] {
        assert!(text.contains("unknown: the recording was interrupted"), "{text}");
    }
}

#[test]
fn the_leaders_of_a_simulated_cluster_have_the_clock_of_its_history() {
    let folder = tempfile::tempdir().unwrap();
    let command = "record raft-rs --seconds 3 --out run --validate --protocol raft";
    let json: Value =
        serde_json::from_str(&run(command, "--format json", folder.path()).1).unwrap();
    let from = &json["validation"]["logs"][0]["account"]["elections"][0]["from"];
    let line =
        shell(&format!("gzip -dc run/servers.jsonl.gz | sed -n {}p", from["line"]), folder.path());
    let millis =
        serde_json::from_str::<Value>(&line.stdout).unwrap()["at"].as_u64().unwrap() / 1_000_000;
    assert_eq!(from["time"], format!("00:00:{:02}.{:03}", millis / 1000, millis % 1000));
}

#[test]
fn a_violation_that_all_scopes_expect_is_no_failure_in_junit() {
    let folder = tempfile::tempdir().unwrap();
    let command = "token_ring check token-ring --scope all --set hundreds=1 --engine quorate-dfs --max-depth 1000 --junit out.xml";
    let text = shell(&format!("{command} && cat out.xml"), folder.path()).stdout;
    assert!(text.contains("violated, as expected") && text.contains("<testcase"), "{text}");
    assert!(!text.contains("<failure") && !text.contains("<error"), "{text}");
}

#[test]
fn calls_without_their_lines_are_no_outage() {
    let folder = inputs();
    let outage = || {
        let json = run("validate unfinished", "--format json", folder.path()).1;
        serde_json::from_str::<Value>(&json).unwrap()["outage"]["seconds"].as_f64().unwrap()
    };
    let (before, call) = (
        outage(),
        r#"{"process":9,"key":0,"f":"add","value":99,"type":"info","invoke":900000000000}"#,
    );
    shell(&format!("echo '{call}' >> unfinished/history.jsonl"), folder.path());
    assert_eq!(outage(), before);
}

#[test]
fn a_full_disk_costs_no_verdict() {
    let folder = inputs();
    run("check raft --bug votes-twice", "--save path.json", folder.path());
    for (command, options, verdict) in [
        ("validate nil-read.edn", "--report --witness --junit", ": linearizable"),
        ("validate short-read.edn", "--report --witness", ": keeps"),
        ("validate --protocol raft cut.ndjson.gz", "--report", ": conforms"),
        ("record raft-rs --seconds 2 --out run --validate", "--report", ": linearizable"),
        ("replay path.json", "--report --save --junit", ": confirmed"),
        ("check raft --scope lone-server", "--report", "holds"),
    ] {
        for option in options.split(' ') {
            let (code, text, said) = run(command, &format!("{option} /dev/full"), folder.path());
            assert!(code == 2 && text.contains(verdict), "{command} {option}: {text}");
            assert!(said.contains("hint: free some space"), "{command} {option}: {said}");
        }
    }
}

#[test]
fn an_output_that_cannot_be_written_is_the_verdict_of_all_others() {
    let folder = inputs();
    let outputs = ["--witness out.order", "--report out.html", "--junit out.xml", "> out.json"];
    for lost in outputs {
        let full = format!("{} /dev/full", lost.split_once(' ').unwrap().0);
        let options = outputs.join(" ").replace(lost, &full);
        let command = format!("rm -f out.*; quorate validate nil-read.edn --format json {options}");
        assert_eq!(shell(&command, folder.path()).status.code(), Some(2), "{lost}");
        let read = |name| {
            (!lost.ends_with(name))
                .then(|| std::fs::read_to_string(folder.path().join(name)).unwrap())
        };
        if let Some(json) = read("out.json") {
            let json: Value = serde_json::from_str(&json).unwrap();
            assert_eq!([&json["verdict"], &json["outcome"]["verdict"]], ["error"; 2], "{lost}");
            assert!(
                json["outcome"]["headline"].to_string().contains("cannot be written"),
                "{json}"
            );
            assert_eq!(json["outcome"]["checks"][1]["verdict"], "holds", "{lost}");
        }
        let failed = r#""outcome":{"verdict":"error""#;
        assert!(read("out.html").is_none_or(|page| page.contains(failed)), "{lost}");
        assert!(read("out.xml").is_none_or(|junit| junit.contains("<error")), "{lost}");
    }
}

#[test]
fn a_server_whose_report_was_not_written_ends_with_an_error() {
    let script =
        "mkfifo address; quorate explore nil-read.edn --port 0 --junit /dev/full > address &
        read line < address; kill $!; wait $!";
    assert_eq!(shell(script, inputs().path()).status.code(), Some(2));
}

#[test]
fn junit_escapes_the_characters_that_xml_forbids() {
    let name = "\u{1}\u{fffe}\u{ffff}.edn";
    let script =
        format!("cp nil-read.edn {name}; quorate validate {name} --junit out.xml >&2; cat out.xml");
    let junit = shell(&script, inputs().path()).stdout;
    assert!(junit.contains(r"\u0001\ufffe\uffff.edn"), "{junit}");
    assert!(!junit.contains(['\u{1}', '\u{fffe}', '\u{ffff}']), "{junit}");
}

#[test]
fn a_file_of_an_earlier_run_is_called_old() {
    let folder = inputs();
    for (first, second, option) in [
        ("check raft --bug votes-twice", "check raft --scope lone-server", "--save a"),
        ("validate nil-read.edn", "validate lost-elements.jsonl", "--witness b"),
        ("validate nil-read.edn", "validate nowhere", "--report c"),
    ] {
        let is_old = |command| run(command, option, folder.path()).2.contains("is an old file");
        assert_eq!([second, first, second].map(is_old), [false, false, true], "{option}");
    }
}

#[test]
fn independent_histories_are_told_from_parts_of_one() {
    let folder = inputs();
    let script = r#"quorate generate --seed 1 > a.txt; quorate generate --seed 2 > b.txt
        quorate generate --violation stale > all; head -n 300 all > early; sed 2,300d all > late
        grep -v '"process":[01],' all > some; grep -E 'schema|"process":[01],' all > others
        { tail -n 2 nil-read.edn; head -n 2 nil-read.edn; } | tee x.edn > y.edn"#;
    assert_eq!(shell(script, folder.path()).stderr, "");
    for files in ["a.txt b.txt", "x.edn y.edn --nil-read value"] {
        let (code, text, _) = run(&format!("validate {files}"), "", folder.path());
        assert!(
            code == 1 && text.starts_with("warning: these histories look independent"),
            "{text}"
        );
        assert!(text.contains("--separately"), "{text}");
        assert_eq!(run(&format!("validate {files}"), "--separately", folder.path()).0, 0);
    }
    for files in ["early late", "late early", "some others"] {
        let (code, text, _) = run(&format!("validate {files}"), "", folder.path());
        assert!(code == 1 && !text.contains("independent"), "{text}");
    }
}

#[test]
fn only_our_own_colours_reach_a_terminal() {
    let folder = inputs();
    let adapter = r#"printf '\033[35m\r' >&2
        exec sed -u -e 's/.*"timeout".*/{"state":{"term":1},"dump":1,"invariants":{"\\u001b[35m\\r":false}}/;t' \
            -e 's/.*/{"timers":["T"],"state":{"term":0},"dump":0}/'"#;
    std::fs::write(folder.path().join("adapter.sh"), adapter).unwrap();
    std::fs::copy(folder.path().join("nil-read.edn"), folder.path().join("\x1b[35m.edn")).unwrap();
    for command in [
        "validate watch-colour.jsonl",
        "validate *35m.edn",
        "replay *35m.edn",
        "check -- sh adapter.sh",
    ] {
        let text =
            shell(&format!("NO_COLOR= CLICOLOR_FORCE=1 quorate {command} 2>&1"), folder.path())
                .stdout;
        assert!(text.contains("\\u001b[35m") && text.contains("\x1b[1m"), "{command}: {text:?}");
        assert!(!text.contains("\x1b[35m") && !text.contains('\r'), "{command}: {text:?}");
    }
}
