//! Tests the names and options that newcomers try: each works, or gets the hint that leads to the right command.

use std::path::Path;

use serde_json::Value;

use crate::common;

fn report(command: &str) -> (i32, Value) {
    let (own, adapter) = command.split_at(command.find(" -- ").unwrap_or(command.len()));
    let words = own.split(' ').chain(["--format", "json"]).chain(adapter.split_whitespace());
    common::json(&common::quorate(), &words.collect::<Vec<_>>())
}

#[test]
fn a_wrong_guess_gets_the_right_hint() {
    for (command, hint) in [
        ("check raft --servers 5", "`--set servers=5`"),
        ("check raft --nodes=5", "`--set nodes=5`"),
        ("check --pre-vote raft", "`--set pre-vote=1`"),
        ("check raft servers=5", "`--set servers=5`"),
        ("simulate zab --crashes 2", "`--set crashes=2`"),
        ("check --servers 5 -- ./adapter", "`--set servers=5`"),
        ("check raft --set stickiness=1", "`leader-stickiness`"),
        ("check raft --resume", "`--checkpoint DIR`"),
        ("check raft --liveness", "`--network full`"),
        ("check raft --workers 2", "`--threads`"),
        ("check raft -workers 2", "`--threads`"),
        ("check raft --depth 5", "`--max-depth`"),
        ("check raft --scoep small", "`--scope`"),
        ("check raft --quiet", "`quorate check --help`"),
        ("check raft small", "`--scope small`"),
        ("check raft pre-vote", "`--scope pre-vote`"),
        ("check raft votes-twice", "`--bug votes-twice`"),
        ("check raft --scope huge", "--scopes`"),
        ("check all", "--scope all`"),
        ("check pbft", "no such model"),
        ("check zookeeper", "`zab`"),
        ("explore ZooKeeper", "`zab`"),
        ("check 2pc", "`two-phase-commit`"),
        ("check MultiPaxos", "`multi-paxos`"),
        ("check history.jsonl", "`validate history.jsonl`"),
        ("check adapter.py", "`check -- python3 adapter.py`"),
        ("check Raft.tla", "written in Rust"),
        ("check Raft.tla", "in Python"),
        ("check raft --scenario split-vote", "`explore PROTOCOL --scenario NAME`"),
        ("check zab --unbounded-faults", "`simulate`"),
        ("check byzantine-generals --scope small --unbounded-faults", "without --unbounded-faults"),
        ("explore raft split-vote --port 0", "`explore raft --scenario split-vote`"),
        ("play raft", "`quorate explore raft`"),
        ("serve", "`quorate explore`"),
        ("verify raft", "`quorate check raft`"),
        ("raft", "`quorate check raft`"),
        ("record etcd --nemesis kill", "`--faults`"),
        ("validate h.edn --model register", "`--object`"),
    ] {
        let (code, report) = report(command);
        let given = report["error"]["hint"].as_str().unwrap_or_default();
        assert!(code == 2 && given.contains(hint), "{command}: {report}");
    }
}

#[test]
fn bounds_answer_to_their_usual_names_and_are_reported_by_their_own() {
    let bounds = |set: &str| report(&format!("check raft --max-depth 1 {set}")).1["bounds"].take();
    for (alias, name, value) in [
        ("nodes=5", "servers", 5),
        ("check-quorum=1", "checks", 1),
        ("CheckQuorum=true", "checks", 1),
        ("pre_vote=on", "prevote", 1),
        ("leader-stickiness=1", "loyalty", 1),
        ("noop=1", "blank", 1),
    ] {
        let mut expected = bounds("--set purge=on");
        expected[name] = value.into();
        assert_eq!(bounds(&format!("--set {alias}")), expected, "{alias}");
    }
    let (_, twice) = report("check raft --set nodes=3 --set servers=5");
    assert_eq!(twice["error"]["message"], "the bound `servers` is set twice");
}

#[test]
fn bounds_can_share_an_option_and_restarts_follow_the_crashes() {
    let bounds = report("check raft --max-depth 1 --set servers=2,crashes=0").1["bounds"].take();
    assert_eq!(["servers", "crashes", "restarts"].map(|name| &bounds[name]), [2, 0, 0]);
    assert_eq!(report("check raft --set crashes=0 --set restarts=1").0, 2);
}

#[test]
fn a_short_help_fits_one_screen_and_has_an_example() {
    for verb in ["check", "simulate", "validate", "record", "explore", "drive", "generate"] {
        let help = common::shell::shell(&format!("quorate {verb} -h"), Path::new(".")).stdout;
        let options = help.lines().filter(|line| line.starts_with("      --")).count();
        assert!(help.lines().count() <= 30 && (9..=10).contains(&options), "{help}");
        assert!(help.contains(&format!("Example:\n  quorate {verb}")), "{help}");
    }
}

#[test]
fn aliases_work_in_every_command_with_bounds() {
    let example = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/small_raft_adapter.py");
    let real_code = format!("check --set nodes=2 --max-depth 1 -- python3 {example}");
    for (command, pointer, value) in [
        ("simulate basic-paxos --set nodes=4 --runs 1", "/drawn/acceptors/0", 4),
        ("compare raft small --set nodes=2", "/scopes/0/bounds/servers", 2),
        ("drive raft --bug vote-not-persisted --set nodes=2", "/bounds/servers", 2),
        ("measure raft --set nodes=4 --runs 1", "/cases/0/settings/servers", 4),
        (&real_code, "/bounds/servers", 2),
    ] {
        let (_, report) = report(command);
        let found = report.pointer(pointer).map(|found| found.to_string().replace('"', ""));
        assert_eq!(found, Some(value.to_string()), "{command}: {report}");
    }
}
