//! Inputs that are written in other ways than the documents show: none of them may pass unchecked.

#![cfg(unix)]

use crate::common::options::INPUTS;
use crate::common::shell::shell;

/// Returns the exit code and all output of a command in a new directory. `$I` is the folder of the inputs.
fn run(command: &str) -> (i32, String) {
    let printed =
        shell(&format!("export I='{INPUTS}'; {command}"), tempfile::tempdir().unwrap().path());
    (printed.status.code().unwrap(), printed.stdout + &printed.stderr)
}

fn assert_says(command: &str, expected: i32, words: &str) {
    let (code, text) = run(command);
    let flat = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        code == expected && flat.contains(words) && text.lines().count() < 150,
        "{command}: {code}\n{text}"
    );
}

const ADAPTER: &str = "python3 \"$I/odd_adapter.py\"";
const DRIVE: &str = "quorate drive raft --scope small --set terms=1";

#[test]
fn a_lost_vote_is_found_however_the_log_is_written() {
    for name in ["votedFor", "omitempty", "floats", "torn-line"] {
        assert_says(
            &format!("quorate validate --protocol raft \"$I/log-{name}.jsonl\""),
            1,
            "b has lost its vote",
        );
    }
    let (code, text) = run(
        "sed s/votedFor/ballot/ \"$I/log-votedFor.jsonl\" | quorate validate --protocol raft -",
    );
    assert!(code == 0 && !text.contains("vote-not-persisted"), "{text}");
    assert!(
        text.contains("not checked: state.voted_for") && text.contains("format: state.ballot"),
        "{text}"
    );
}

#[test]
fn fields_of_a_history_are_read_in_any_spelling_or_named() {
    let history = r#"{"Schema":1,"nilRead":"value","Initial":null}
{"Process":0,"F":"write","Key":"a","Value":1,"Type":"ok","Invoke":1,"Return":2}
{"process":0,"f":"read","Key":"b","result":null,"type":"ok","invoke":3,"return":4}"#;
    assert_says(&format!("echo '{history}' | quorate validate -"), 0, "linearizable");
    let misnamed = history.replace("Key", "row");
    assert_says(
        &format!("echo '{misnamed}' | quorate validate -"),
        3,
        "the field `row` is unknown",
    );
}

#[test]
#[ignore = "slow"]
fn all_commands_with_an_adapter_read_its_answers_alike() {
    for command in [DRIVE, "quorate check --threads 1", "quorate simulate --threads 1 --runs 1000"]
    {
        for (oddity, code, words) in [
            ("Error", 1, "panicked"),
            ("adapter_error", 2, "panicked"),
            ("log-line", 2, r#"{"level":"info","msg":"started"}"#),
            ("go votes-twice", 1, " step"),
        ] {
            assert_says(&format!("{command} -- {ADAPTER} {oddity}"), code, words);
        }
    }
    assert_says(&format!("{DRIVE} -- {ADAPTER} banner"), 2, r#"{"port":80}"#);
    assert_says(
        &format!("{DRIVE} --walks 100 -- {ADAPTER} dies-late"),
        2,
        "ended with exit code 9",
    );
}

#[test]
#[ignore = "slow"]
fn each_kind_of_difference_is_short_saved_and_exported() {
    for (oddity, words) in [
        ("error", "S1 fails, but the model does not: panicked"),
        ("abort", "the process ended with exit code 101"),
        ("line-break", "but the model does not."),
        ("odd-receiver", "but the model does not."),
        ("flood", "(5000 times)"),
        ("varied-flood", "and 4,988 more"),
        ("go forgets-vote", "has `voted_for` = null"),
    ] {
        let script = format!(
            "echo 'exec {ADAPTER} $ODD' > a; export ODD='{oddity}'
            {DRIVE} --save d.json --export t.py --junit j.xml --report p.html -- sh a
            grep -q '<failure' j.xml && grep -q 'differ from the model in step' p.html || exit 9
            codes() {{ quorate replay d.json -- sh a > log; echo $?; python3 t.py 2>&1 | tail -n 1; }}
            test \"$(echo $(codes; ODD=go; codes))\" = '1 FAILED (failures=1) 0 OK'"
        );
        assert_says(&script, 0, words);
    }
}

#[test]
fn what_may_be_a_loss_or_a_failure_is_inconclusive() {
    let replay = format!("{DRIVE} --save d -- {ADAPTER} none forgets-vote > log; quorate replay d");
    assert_says(&format!("{DRIVE} -- {ADAPTER} omitempty"), 0, "the same as the model");
    assert_says(
        &format!("{replay} -- {ADAPTER} omitempty forgets-vote"),
        3,
        "`voted_for` is missing after a restart",
    );
    assert_says(&format!("{DRIVE} -- {ADAPTER} bare-assert"), 3, "may be a failure");
    let blank = r#"sed -E '/receive/d; s/, "[a-z_]+": 0//g; /start/s/"current_term": ., //' "$I/log-omitempty.jsonl""#;
    assert_says(
        &format!("{blank} | quorate validate --protocol raft -"),
        3,
        "lacks `current_term`",
    );
}

#[test]
fn the_exported_test_of_a_violation_passes_only_after_the_repair() {
    let script = format!(
"echo 'exec {ADAPTER} $ODD' > a; ODD='none votes-twice' quorate check --export t.py -- sh a > log
        for odd in 'go votes-twice' omitempty 'adapter_error votes-twice' log-line go; do ODD=$odd python3 t.py 2> log; echo $?; done"
);
    assert_says(&script, 0, "1 1 1 1 0");
}

#[test]
fn rules_that_ignore_a_field_come_with_a_warning() {
    let faulty = format!("-- {ADAPTER} none forgets-vote");
    let suggest = format!("{DRIVE} --suggest rules {faulty}");
    assert_says(&format!("{suggest}; grep -q '^# Warning' rules"), 0, "quorate check -- python3");
    assert_says(
        &format!("echo ignore voted_for > rules; {DRIVE} --allow rules {faulty}; true"),
        0,
        "`ignore voted_for` can hide safety bugs",
    );
}

#[test]
fn a_stopped_run_is_not_green_in_junit() {
    let command = "mkfifo pipe; quorate validate --protocol raft pipe --time-limit 1ms --junit j.xml; cat j.xml";
    assert_says(command, 0, "errors=\"1\"");
}

#[test]
fn a_restart_shows_the_fields_that_it_has_lost() {
    assert_says("quorate check redis-cluster --bug vote-not-persisted", 1, "voted in 4 → gone");
}

#[test]
fn absurd_sizes_are_refused() {
    for object in ["register", "list-append"] {
        assert_says(
            &format!("quorate generate --object {object} --operations 100000000000"),
            2,
            "do not fit into",
        );
    }
}
