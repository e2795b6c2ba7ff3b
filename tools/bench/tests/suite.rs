//! Tests the comparisons of the suite: every comparison runs, its engines count the same states, and
//! its judges reach the same verdict.

use std::path::Path;

use serde_json::Value;

use crate::{json, run};

/// Comparisons on models: the name, the number of distinct states with `--quick`, and the number of engines.
const LINES: [(&str, u64, usize); 13] = [
    ("stateright-replicas", 1_953, 4),
    ("small-commit", 8_832, 4),
    ("small-replicas", 8_001, 4),
    ("small-paxos", 16_668, 4),
    ("small-single-copy", 4_243, 4),
    ("small-abd", 544, 4),
    ("paxos", 16_668, 2),
    ("raft", 48_594, 3),
    ("raft-actors", 1_829, 2),
    ("two-phase-commit", 8_832, 2),
    ("paxos-threads", 16_668, 3),
    ("raft-threads", 48_594, 4),
    ("scaling", 144_084, 2),
];

#[test]
fn engines_agree_on_every_model_of_the_benchmark_suite() {
    let lines = LINES;
    let names: Vec<_> = lines.iter().flat_map(|(name, _, _)| ["--only", name]).collect();
    let bench = [&["--quick", "--format", "json"], &names[..]].concat();
    let (code, report) = json(&bench);
    assert_eq!((code, &report["runs"]), (0, &Value::from(1)));
    let models = report["models"].as_array().expect("a list");
    let names: Vec<_> = models.iter().map(|model| model["name"].as_str()).collect();
    assert_eq!(names, lines.iter().map(|(name, _, _)| Some(*name)).collect::<Vec<_>>());
    for (model, &(name, distinct, count)) in models.iter().zip(&lines) {
        let engines = model["engines"].as_array().expect("a list");
        assert_eq!(engines.len(), count, "{name}");
        for engine in engines {
            assert_eq!(engine["error"], Value::Null, "{name}: {engine}");
            assert_eq!(engine["distinct_states"], distinct, "{name}: {engine}");
            assert_eq!(engine["runs"].as_array().map(Vec::len), Some(1), "{name}: {engine}");
            assert!(engine["time_ratio"]["median"].is_number(), "{name}: {engine}");
        }
        assert_eq!(engines[0]["time_ratio"]["median"], 1.0, "{name}");
    }
    // The engine of stateright must run with `workload`, which uses the protocol's own types. With `check`,
    // the engine would be slower, and the comparison unfair.
    let raft = models.iter().find(|model| model["name"] == "raft").expect("the line `raft`");
    let commands = raft["engines"].as_array().expect("a list").iter().map(|e| &e["command"]);
    let raft = "check raft --scope small";
    assert_eq!(commands.collect::<Vec<_>>(), [raft, raft, "workload raft/small"]);
}

/// Comparisons on histories: the name, and whether the history for `--quick` is linearizable.
const HISTORIES: [(&str, bool); 11] = [
    ("kv", true),
    ("register", true),
    ("register-small", true),
    ("cas-violated", false),
    ("cas-20", true),
    ("cas-long", true),
    ("cas-pending", true),
    ("set", true),
    ("queue", true),
    ("stack", true),
    ("stack-growing", true),
];

/// Whether the program under test has porcupine-rs. The tests are built with the same features as the
/// program.
const HAS_PORCUPINE: bool = cfg!(feature = "rivals");

#[test]
fn judges_agree_on_every_history_of_the_benchmark_suite() {
    let names = HISTORIES.map(|(name, _)| ["--only", name]).concat();
    let bench = [&["--quick", "--format", "json"], &names[..]].concat();
    let (code, report) = json(&bench);
    assert_eq!(code, 0, "{report}");
    assert_eq!(report["models"].as_array().map(Vec::len), Some(0));
    let left_out = report["left_out"].as_str().unwrap_or_default();
    assert_eq!(left_out.contains("--features rivals"), !HAS_PORCUPINE, "{left_out}");
    let lines = report["histories"].as_array().expect("a list");
    let names: Vec<_> = lines.iter().map(|line| line["name"].as_str()).collect();
    assert_eq!(names, HISTORIES.map(|(name, _)| Some(name)));
    for (line, (name, is_linearizable)) in lines.iter().zip(HISTORIES) {
        let judges = line["judges"].as_array().expect("a list");
        assert_eq!(judges.len(), if HAS_PORCUPINE { 3 } else { 2 }, "{name}");
        for judge in judges {
            let told = format!("{name}: {judge}");
            assert_eq!(
                (&judge["error"], &judge["unfinished"]),
                (&Value::Null, &Value::Null),
                "{told}"
            );
            assert_eq!(judge["linearizable"], u8::from(is_linearizable), "{told}");
            assert_eq!(judge["not_linearizable"], u8::from(!is_linearizable), "{told}");
            assert_eq!(judge["operations"], judges[0]["operations"], "{told}");
            assert!(judge["time_ratio"]["median"].is_number(), "{told}");
        }
    }
}

#[test]
fn a_judge_is_stopped_at_the_time_limit() {
    // stateright's tester would try all orders of this history, which no computer finishes in time.
    let judge = ["judge", "cas-violated", "--by", "stateright", "--time-limit", "100ms"];
    let arguments = [&judge[..], &["--format", "json"]].concat();
    let (code, report) = json(&arguments);
    assert_eq!((code, &report["limit_reached"]), (3, &Value::from("time")), "{report}");
    let verdicts = &report["verdicts"];
    assert_eq!((&verdicts["linearizable"], &verdicts["not_linearizable"]), (&0.into(), &0.into()));

    let bench = ["--only", "cas-violated", "--runs", "2", "--time-limit", "2s"];
    let output = run(&bench, Path::new("."));
    let text = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(0), "{output:?}");
    let row = text.lines().find(|line| line.trim_start().starts_with("stateright"));
    let row = row.expect("a row of the tester");
    assert!(row.contains("did not finish in 2.") && row.contains(" >"), "{text}");
}

#[test]
fn bench_adds_up_the_verdicts_on_all_recordings_of_a_directory() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    for (seed, violation) in [("1", &[][..]), ("2", &["--violation", "stale"])] {
        let path = folder.path().join(format!("{seed}.jsonl"));
        let path = path.to_str().expect("a path");
        let generate = ["generate", "--operations", "20", "--clients", "2", "--save", path];
        let arguments = [&generate[..], &["--seed", seed], violation].concat();
        let output = run(&arguments, folder.path());
        assert!(output.status.success(), "{output:?}");
    }
    std::fs::write(folder.path().join("verdicts.tsv"), "not a recording").expect("it is written");
    let path = folder.path().to_str().expect("a path");
    let bench = ["--histories", path, "--runs", "1", "--format", "json"];
    let (code, report) = json(&bench);
    let lines = report["histories"].as_array().expect("a list");
    assert_eq!((code, lines.len(), &lines[0]["instance"]), (0, 1, &Value::from("2 recordings")));
    for judge in lines[0]["judges"].as_array().expect("a list") {
        let verdicts = (&judge["linearizable"], &judge["not_linearizable"]);
        assert_eq!(verdicts, (&1.into(), &1.into()), "{judge}");
        assert_eq!(judge["operations"], 43, "{judge}");
    }
}

#[test]
fn bench_refuses_a_directory_without_recordings() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    std::fs::write(folder.path().join("notes.md"), "# Nothing").expect("it is written");
    for path in [folder.path().to_owned(), folder.path().join("absent")] {
        let path = path.to_str().expect("a path");
        let bench = ["--histories", path];
        let output = run(&bench, folder.path());
        let text = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(2), "{output:?}");
        assert!(text.contains(path), "{text}");
    }
}

#[test]
fn bench_runs_only_the_comparison_chosen_by_name() {
    let only = ["--quick", "--only", "raft-actors", "--runs", "2", "--format", "json"];
    let (code, report) = json(&only);
    let models = report["models"].as_array().expect("a list");
    assert_eq!((code, models.len(), &models[0]["name"]), (0, 1, &Value::from("raft-actors")));
    assert_eq!(models[0]["engines"][1]["runs"].as_array().map(Vec::len), Some(2));
}

/// Checks that all engines count the same states in small models, on two threads too. The suite
/// compares the engines on larger ones.
#[test]
fn every_engine_finds_the_same_counts_in_small_models_of_the_suite() {
    let models = [
        (["paxos", "--size", "1"], 265, 482),
        (["raft-actors", "--size", "1"], 1_829, 6_959),
        (["two-phase-commit", "--size", "3"], 288, 1_146),
    ];
    for (model, distinct, generated) in models {
        for engine in ["quorate", "stateright-bfs", "stateright-dfs"] {
            let more = ["--engine", engine, "--threads", "2", "--format", "json"];
            let arguments = [&["workload"][..], &model, &more].concat();
            let (code, report) = json(&arguments);
            assert_eq!((code, &report["verdict"]), (0, &Value::from("holds")), "{arguments:?}");
            assert_eq!(report["distinct_states"], distinct, "{arguments:?}");
            assert_eq!(report["generated_states"], generated, "{arguments:?}");
        }
    }
}

#[test]
fn a_way_to_store_states_that_fails_makes_the_benchmark_inconclusive() {
    let bench = "--scale --protocol raft --scope small --set terms=1 --memory-limit 1 --runs 1 --format json";
    let (code, report) = json(&Vec::from_iter(bench.split(' ')));
    assert_eq!(code, 3, "{report}");
}
