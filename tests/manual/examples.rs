//! Runs the example programs and checks their output. Also checks that the example of a protocol is as short
//! as the documents promise.

use std::path::Path;

use crate::common;

#[test]
fn the_example_own_protocol_is_checked_through_the_library() {
    let output = common::run(&common::example("own_protocol"), &[], Path::new("."));
    assert!(output.status.success());
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(text.ends_with("states: close holds, five reached\n"), "{text}");

    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("examples/own_protocol.rs");
    let lines = std::fs::read_to_string(source).expect("the example").lines().count();
    assert!(lines < 60, "{lines} lines");
}

#[test]
fn chain_replication_is_as_short_as_its_page_says() {
    let lines: Vec<&str> = include_str!("../../examples/chain_replication.rs").lines().collect();
    assert!(lines.len() <= 200, "{} lines", lines.len());
    let clients = lines.iter().skip_while(|line| !line.contains("type Aux"));
    let clients =
        clients.take_while(|line| !line.contains("fn properties")).filter(|line| !line.is_empty());
    assert_eq!(clients.count(), 19, "the condition is the twentieth line");
}

/// Raises each bound that feeds the environment. The report has to name exactly those that add states.
#[test]
#[ignore = "slow"]
fn chain_replication_holds_with_other_bounds_and_names_those_that_cut() {
    let check = |bounds: [(&str, u8); 4]| {
        let set = bounds.map(|(name, value)| format!("--set={name}={value}"));
        let arguments =
            ["check", "chain", "--format=json"].into_iter().chain(set.iter().map(|set| &**set));
        let (code, report) =
            common::json(&common::example("chain_replication"), &arguments.collect::<Vec<_>>());
        assert_eq!(code, 0, "{bounds:?}");
        report
    };
    for [servers, clients, gets, crashes] in
        [[1, 1, 0, 0], [1, 2, 2, 1], [2, 2, 1, 2], [3, 1, 1, 1], [4, 2, 0, 1]]
    {
        let bounds =
            [("servers", servers), ("clients", clients), ("gets", gets), ("crashes", crashes)];
        let report = check(bounds);
        let named = report["bounds_reached"].as_array().expect("a list");
        for index in 1..bounds.len() {
            let mut raised = bounds;
            raised[index].1 += 1;
            let has_cut = check(raised)["distinct_states"] != report["distinct_states"];
            assert_eq!(named.contains(&bounds[index].0.into()), has_cut, "{bounds:?}, {raised:?}");
        }
    }
}

#[test]
fn chain_replication_is_driven_with_an_adapter() {
    let adapter = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/chain_adapter.py");
    let drive = |mistake: &[&str]| {
        let arguments =
            [&["drive", "chain", "--format=json", "--", "python3", adapter], mistake].concat();
        common::json(&common::example("chain_replication"), &arguments)
    };
    let (code, right) = drive(&[]);
    assert_eq!(
        (code, &right["verdict"], &right["asked"]),
        (0, &"same".into(), &right["questions"])
    );
    let (code, wrong) = drive(&["forgetful"]);
    assert_eq!((code, &wrong["failure"]["differences"][0]["topic"]), (1, &"missing".into()));
}

/// Runs an example and returns its stdout.
fn printed(name: &str, arguments: &[&str]) -> String {
    let output = common::run(&common::example(name), arguments, Path::new("."));
    assert!(output.status.success(), "{name} {arguments:?}: {output:?}");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Compares the counts with those of other model checkers on the same protocol, action by action. The depth
/// counts steps, while other checkers count the states of a path.
#[test]
#[ignore = "slow"]
fn two_phase_commit_has_the_counts_that_other_checkers_find() {
    let text = |managers: &str| printed("two_phase_commit", &[managers]);
    assert_eq!(
        text("3"),
        "two-phase commit, 3 resource managers: holds\n  \
         nobody commits what another aborts: holds\n  all commit: reached\n  \
         all abort: reached\n  288 distinct states, 1146 generated, depth 10\n"
    );
    assert_eq!(text("7"), printed("two_phase_commit", &[]));
    assert!(text("7").ends_with("296448 distinct states, 2744706 generated, depth 22\n"));
    let wrong = common::run(&common::example("two_phase_commit"), &["17"], Path::new("."));
    assert!(!wrong.status.success());
}

#[test]
fn paxos_has_the_counts_that_stateright_finds() {
    let counts = "\n  linearizable: holds\n  value chosen: reached\n  \
                  16668 distinct states, 32971 generated\n";
    let text = printed("paxos", &[]);
    assert_eq!(text, format!("Paxos, 3 servers, 2 clients: holds{counts}"));
    assert!(printed("paxos", &["1"]).ends_with("265 distinct states, 482 generated\n"));
}

#[test]
fn objects_defined_by_a_user_judge_recordings() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    // Creates a recording from functions with their arguments and results. Each operation is called after the
    // previous one has returned.
    let recording = |calls: &[(&str, &str, &str)]| {
        let line = |(index, (f, argument, result)): (usize, &(&str, &str, &str))| {
            let at = index * 10;
            format!(
                r#"{{"process":0,"f":"{f}","value":{argument},"result":{result},"type":"ok","invoke":{at},"return":{}}}"#,
                at + 5
            )
        };
        calls.iter().enumerate().map(line).collect::<Vec<_>>().join("\n")
    };
    let (deposit, withdraw) = (("deposit", "100", "null"), ("withdraw", "80", "null"));
    let (first, second) = (("lease", "null", "33"), ("lease", "null", "34"));
    let (stale, fresh) = (("write-with", "33", "null"), ("write-with", "34", "null"));
    for (calls, object, code) in [
        (&[deposit, withdraw, ("balance", "null", "20")][..], "account", 0),
        (&[deposit, withdraw, withdraw], "account", 1),
        (&[deposit, ("balance", "null", "0")], "account", 1),
        (&[first, stale, second, fresh], "fenced-store", 0),
        (&[first, second, fresh, stale], "fenced-store", 1),
        (&[second, first], "fenced-store", 1),
    ] {
        std::fs::write(folder.path().join("h.jsonl"), recording(calls)).expect("a file");
        let arguments = ["validate", "h.jsonl", "--format", "json"];
        let output = common::run(&common::example("own_object"), &arguments, folder.path());
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).expect("a report");
        let found = (output.status.code(), &report["object"]);
        assert_eq!(found, (Some(code), &object.into()), "{calls:?}");
    }
    // The program `quorate` does not know the functions of these objects, and refuses the recording.
    let output = common::run(&common::quorate(), &["validate", "h.jsonl"], folder.path());
    assert_eq!(output.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&output.stderr).contains("`lease` is not a known function"));
    // A program without protocols still lists the objects that it can judge.
    assert!(printed("own_object", &["list"]).contains("fenced-store"));
}

#[test]
fn a_registry_defined_by_a_user_has_the_whole_command_line() {
    let program = common::example("own_registry");
    for verb in ["list", "check", "replay"] {
        let output = common::run(&program, &[verb, "--help"], Path::new("."));
        assert!(output.status.success(), "{verb}");
    }
    let output = common::run(&program, &["check", "lease"], Path::new("."));
    assert!(output.status.success());
}
