//! Tests the timeline of a run, and the replays that are changed, kept or stopped.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;

use serde_json::{Value, json};

use super::workshop::{SERVERS, Workshop, result};

/// Options for a short recording without faults.
const SHORT: &str = "--deterministic --nodes 3 --seconds 2 --rate 20 --clients 3 --faults none";

/// A node with two processes, of which only the first logs.
const TICKING: &str = "./ticking & exec ./kv ok";

impl Workshop {
    fn with_ticking() -> Workshop {
        let workshop = Workshop::new();
        let mut compiler = Command::new("cc");
        compiler.args(["-w", "-g", &format!("{SERVERS}/ticking.c"), "-o"]);
        assert!(compiler.arg(workshop.path("ticking")).status().unwrap().success());
        workshop
    }

    fn text_of(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).unwrap()
    }

    fn json_of(&self, name: &str) -> Value {
        serde_json::from_str(&self.text_of(name)).unwrap()
    }

    /// Returns the data of a page.
    fn page_of(&self, name: &str) -> Value {
        let page = self.text_of(name);
        let data = page.split_once(r#"id="report">"#).unwrap().1;
        serde_json::from_str(data.split_once("</script>").unwrap().0).unwrap()
    }

    /// Returns what gdb prints for some commands, at a moment of the recording `out`.
    fn debugged(&self, moment: &str, commands: &[&str]) -> String {
        let mut replay = self.quorate(&format!("replay out --trust --until {moment} --gdb n1"));
        replay.args(["--", "-nx", "-batch"]).args(commands.iter().flat_map(|one| ["-ex", one]));
        let output = replay.output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    fn assert_refused(&self, options: &str, words: &str) {
        let (code, report) = result(self.quorate(&format!("replay {options}")));
        assert!(code == 2 && report["error"].to_string().contains(words), "{options}: {report}");
    }
}

#[test]
#[ignore = "starts live servers"]
fn each_line_has_the_time_of_its_write_also_while_secrets_are_masked() {
    let workshop = Workshop::with_ticking();
    for secret in ["", "--env TOKEN"] {
        let options = format!("{SHORT} {secret} --validate --report page.html");
        assert_eq!(workshop.record(&options, TICKING).0, 0);
        let zero = workshop.json_of("out/timeline.json")["zero_unix_ns"].as_i64().unwrap();
        let run = &workshop.page_of("page.html")["run"];
        let lines = run["lines"].as_array().unwrap();
        assert!(lines.len() >= 60, "{run}");
        for line in lines {
            let own: i64 =
                line["text"].as_str().unwrap().rsplit(' ').next().unwrap().parse().unwrap();
            let error = zero + line["at"].as_i64().unwrap() - own;
            assert!(error.abs() < 200_000, "{secret}: {line} is off by {error} ns");
        }
        assert!(lines.is_sorted_by_key(|line| line["at"].as_i64()));
    }
}

#[test]
#[ignore = "starts live servers"]
fn a_node_that_opens_its_output_again_does_not_erase_an_alarm() {
    let workshop = Workshop::new();
    let node = "echo worried; echo calm > /dev/stderr; echo again > /dev/fd/1; exec ./kv ok";
    for options in [SHORT, &SHORT.replace("--deterministic", "")] {
        let (code, report) =
            workshop.record(&format!("{options} --validate --alarm worried"), node);
        assert_eq!(code, 1, "{report}");
        assert_eq!(workshop.text_of("out/n1/log"), "worried\ncalm\nagain\n");
    }
}

#[test]
#[ignore = "starts live servers"]
fn a_run_with_a_test_stops_at_its_assertion_and_puts_its_history_on_the_clock() {
    let workshop = Workshop::new();
    let script = r#"#!/bin/sh
        record() { echo "{\"process\":0,$1,\"type\":\"ok\",\"invoke\":$(date +%s%N),\"return\":$(date +%s%N)}"; }
        sleep 1; record '"f":"write","value":1' >> $QUORATE_HISTORY
        sleep 1; record '"f":"read","result":7' >> $QUORATE_HISTORY
        echo '{"antithesis_assert":{"message":"odd","assert_type":"always","hit":true,"condition":false}}' >> $ANTITHESIS_SDK_LOCAL_OUTPUT
        echo afterwards"#;
    workshop.write_program("test", script);
    let mut search =
        workshop.quorate("record command --search --runs 1 --nodes 1 --out out --test ./test");
    search.args(["--node-command", "./kv ok"]);
    let finding = &result(search).1["findings"][0];
    assert!((2.0e9..2.1e9).contains(&finding["at_ns"].as_f64().unwrap()), "{finding}");
    let folder = finding["directory"].as_str().unwrap();
    let page = workshop.page_of(&format!("{folder}/report.html"));
    assert_eq!(page["run"]["facts"][0], json!(["system", "kv"]));
    workshop.quorate(&format!("validate {folder} --report again.html")).output().unwrap();
    for history in [&page["history"], &workshop.page_of("again.html")["history"]] {
        assert_eq!(history["clock"]["base"], history["clock"]["run_zero"]);
        assert_eq!(history["operations"][1]["return"], finding["at_ns"]);
    }

    let (code, report) =
        result(workshop.quorate(&format!("replay {folder} --trust --until assertions.log:1")));
    assert_eq!(code, 0, "{report}");
    assert_eq!(workshop.text_of("stopped-1/test/log"), "$ ./test\n");
}

#[test]
#[ignore = "starts live servers"]
fn the_timeline_has_the_sync_and_the_traffic_of_each_write() {
    let workshop = Workshop::new();
    assert_eq!(workshop.record(SHORT, "./kv ok").0, 0);
    let timeline = workshop.json_of("out/timeline.json");
    let times = |list: &str, is_meant: &dyn Fn(&Value) -> bool| {
        let meant = timeline[list].as_array().unwrap().iter().filter(|one| is_meant(one));
        Vec::from_iter(
            meant.flat_map(|one| one["at_ns"].as_array().unwrap()).flat_map(Value::as_i64),
        )
    };
    let sent =
        |from: usize, to: usize| times("traffic", &|one| one["from"] == from && one["to"] == to);
    let synced = times("syncs", &|one| one["file"] == "n1/data/log");
    assert_eq!(sent(1, 2), [0; 0], "the nodes talk only to n1");

    let history = workshop.text_of("out/history.jsonl");
    let operations = history.lines().flat_map(serde_json::from_str::<Value>);
    let writes =
        Vec::from_iter(operations.filter(|one| one["f"] == "write" && one["node"] == "n2"));
    assert!(!writes.is_empty());
    for write in writes {
        let during = write["invoke"].as_i64().unwrap()..write["return"].as_i64().unwrap();
        for (what, times) in [("request", &sent(1, 0)), ("sync", &synced), ("answer", &sent(0, 1))]
        {
            assert!(times.iter().any(|at| during.contains(at)), "no {what} during {write}");
        }
    }
}

#[test]
#[ignore = "starts live servers"]
fn a_replay_stops_at_a_line_a_time_or_an_operation_and_keeps_the_files() {
    let workshop = Workshop::with_ticking();
    // With a secret, lines reach the log only later.
    assert_eq!(workshop.record(&format!("{SHORT} --env TOKEN"), TICKING).0, 0);
    let stop = |moment: &str| {
        let (code, report) =
            result(workshop.quorate(&format!("replay out --trust --until {moment}")));
        assert_eq!(code, 0, "{report}");
        let folder = report["files"].as_str().unwrap();
        let lines = workshop.text_of(&format!("{folder}/n2/log")).lines().count();
        (lines, workshop.text_of(&format!("{folder}/n2/data/count")), report)
    };
    for (line, count) in [(1, "1"), (7, "7"), (8, "7")] {
        let (lines, data, _) = stop(&format!("out/n2/log:{line}"));
        assert_eq!((lines, &*data), (line, count));
    }
    let at = stop("n2/log:8").2["at_ns"].as_i64().unwrap();
    assert_eq!(stop(&format!("{}ms", at / 1_000_000 + 100)).0, 8);
    let history = workshop.text_of("out/history.jsonl");
    let tenth: Value = serde_json::from_str(history.lines().nth(9).unwrap()).unwrap();
    assert_eq!(stop("history.jsonl:10").2["at_ns"], tenth["return"]);

    for (moment, words) in [
        ("soon", "is no moment"),
        ("99s", "is not within the run"),
        ("n2/log:999", "is not there"),
        ("n9/log:1", "neither a log nor the history"),
        ("history.jsonl:1", "no line with the time of an operation"),
        ("crash:1", "is not there"),
        ("finding", "has no finding"),
        ("1s --gdb n7", "there is no node `n7`"),
    ] {
        workshop.assert_refused(&format!("out --trust --out never --until {moment}"), words);
        assert!(!workshop.path("never").exists(), "{moment}");
    }
    workshop.assert_refused("out --trust --var VERBOSE=made-up", "seems to contain a secret");
    workshop.assert_refused("out --trust --report page.html", "needs its files");
    workshop.write_program("ticking", "#!/bin/sh\necho another\n");
    workshop.assert_refused("out --trust --until 1s", "differs from the recording");
}

#[test]
#[ignore = "starts live servers, and needs gdb"]
fn gdb_finds_a_node_at_its_line_or_its_crash_and_writes_its_core() {
    let workshop = Workshop::with_ticking();
    let options = SHORT.replace("--nodes 3", "--nodes 1") + " --validate";
    let (_, report) = workshop.record(&options, "./ticking 9 & exec ./kv ok");
    assert_eq!(
        report["findings"][0]["at_ns"],
        workshop.json_of("out/timeline.json")["crashes"][0][1]
    );
    for line in [5, 6] {
        let stack = workshop.debugged(&format!("n1/log:{line}"), &["backtrace"]);
        assert!(stack.contains(&format!("announce (count={line})")), "{stack}");
    }
    let stack = workshop.debugged("finding", &["backtrace", "up", "print count"]);
    assert!(stack.contains("follow_null ()") && stack.contains("$1 = 9"), "{stack}");
    assert!(!workshop.path("stopped-1").exists());

    let (code, report) = result(workshop.quorate("replay out --trust --until crash:1 --core n1"));
    assert_eq!(code, 0, "{report}");
    let mut gdb = Command::new("gdb");
    gdb.args(["-nx", "-batch", "-ex", "backtrace"]).current_dir(workshop.path(""));
    gdb.args(["program", "file"].map(|field| report["cores"][0][field].as_str().unwrap()));
    let stack = String::from_utf8(gdb.output().unwrap().stdout).unwrap();
    assert!(stack.contains("follow_null ()"), "{stack}");

    let (_, report) = result(workshop.quorate("replay out --trust --out kept"));
    let page = workshop.page_of("kept/report.html");
    assert_eq!(page["run"]["place"], "crash:1", "{report}");
    assert_eq!(page["history"]["faults"][0]["from"], report["finding"]["at_ns"]);
}

#[test]
#[ignore = "starts live servers"]
fn only_a_plain_replay_of_a_changed_server_passes() {
    let workshop = Workshop::new();
    workshop.write_program("node", "#!/bin/sh\n/bin/echo bad; exec ./kv ok\n");
    let options = "--deterministic --nodes 1 --seconds 1 --rate 40 --clients 1 --faults none --validate --alarm bad";
    assert_eq!(workshop.record(options, "./node").0, 1);
    let assert_is_hidden = |options: &[&str]| {
        let mut replay = workshop.quorate("replay out --trust");
        replay.args(options);
        let (code, report) = result(replay);
        assert_eq!((code, &report["runs"]), (3, &json!(33)), "{report}");
        assert!(report["undecided"].to_string().contains("can merely hide it"), "{report}");
        report
    };
    let report = assert_is_hidden(&["--node-command", "exec ./kv ok"]);
    assert_eq!(report["comparison"]["changed_inputs"], json!([]));

    workshop.write_program("node", "#!/bin/sh\nexec ./kv ok\n");
    assert_is_hidden(&["--var", "VERBOSE=1"]);
    assert_is_hidden(&["--out", "louder"]);
    assert_eq!(workshop.replay("out").0, 0);
}

#[test]
#[ignore = "starts live servers"]
fn a_changed_replay_is_kept_with_the_same_finding_and_the_options_of_its_recording() {
    let workshop = Workshop::with_ticking();
    let options =
        "--search --runs 1 --nodes 1 --seconds 4 --rate 2 --clients 2 --faults kill --alarm chatty";
    let (_, report) = workshop.record(options, "./ticking & exec ./kv memory");
    let finding = &report["findings"][0];
    assert_eq!(finding["name"], "lost-write", "{report}");

    // One clock: the report of `validate` and the page have the times of the file.
    let fault = finding["faults"].as_array().unwrap().last().unwrap();
    let seconds = format!("{:.2}", fault["from_ns"].as_f64().unwrap() / 1e9);
    let page = workshop.page_of("out/lost-write/report.html");
    assert!(
        page["run"]["summary"][1].as_str().unwrap().contains(&format!("at {seconds} s: kill n1"))
    );
    assert!(
        finding["validation"].to_string().contains(&format!("down from {seconds} to")),
        "{finding}"
    );
    assert_eq!(
        page["history"]["faults"].as_array().unwrap().last().unwrap()["from"],
        fault["from_ns"]
    );
    assert!(!page.to_string().contains("--nil-read") && !page.to_string().contains("./kv"));

    let replay = "replay out/lost-write --trust --out louder --var VERBOSE=chatty";
    let (code, report) = result(workshop.quorate(replay));
    assert_eq!((code, &report["same"]), (1, &json!(false)), "{report}");
    assert_eq!(report["finding"]["name"], "lost-write");
    assert_eq!(report["finding"]["also"], json!(["alarm-chatty"]));
    assert_eq!(workshop.page_of("louder/report.html")["run"]["lines"][0]["text"], "verbose chatty");
    let (code, again) = workshop.replay("louder");
    assert_eq!((code, &again["same"], &again["findings"]), (1, &json!(true), &report["findings"]));

    workshop.assert_refused("louder --trust --out out", "is not empty");
    workshop.assert_refused("louder --trust --set loglevel=debug", "does not reach");
    workshop
        .assert_refused("louder --trust --var DB_PASSWORD=hunter2", "seems to contain a secret");
    workshop.assert_refused("louder/run.json --out other", "is no directory of a recording");
}

#[test]
#[ignore = "starts live servers"]
fn a_kept_replay_tries_further_seeds_until_the_same_finding_is_back() {
    let workshop = Workshop::new();
    let options =
        SHORT.replace("--nodes 3", "--nodes 1") + " --validate --alarm always --alarm rare";
    assert_eq!(workshop.record(&options, "echo rare; exec ./kv ok").0, 1);
    // The seed decides this byte.
    let seldom =
        "echo always; [ $(od -An -N1 -tu1 /dev/urandom) -ge 40 ] || echo rare; exec ./kv ok";
    let mut replay = workshop.quorate("replay out --trust --out kept");
    replay.args(["--node-command", seldom]);
    let (code, report) = result(replay);
    assert!(code == 1 && report["runs"].as_u64() > Some(1), "{report}");
    assert_eq!(report["finding"]["name"], "alarm-rare");
    assert_eq!(workshop.text_of("kept/n1/log"), "always\nrare\n");
    assert_eq!(workshop.replay("kept").1["same"], true);
}

#[test]
#[ignore = "starts live servers"]
fn the_page_of_a_finding_has_the_steps_of_its_protocol() {
    let workshop = Workshop::empty();
    let options = "--search --protocol raft --runs 1 --nodes 1 --seconds 1 --clients 1 --rate 10 --faults none";
    let (code, report) =
        result(workshop.quorate(&format!("record etcd {options} --alarm elected --out out")));
    assert_eq!(code, 1, "{report}");
    let page = workshop.page_of("out/alarm-elected/report.html");
    assert!(page["trace"]["steps"].as_array().is_some_and(|steps| !steps.is_empty()));
    assert!(page["run"]["facts"][0][1].as_str().unwrap().starts_with("etcd 3."));
}
