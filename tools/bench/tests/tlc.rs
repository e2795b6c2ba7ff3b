//! Tests `--tlc` with a shell script in the place of `java`. The script answers with the counts that a real
//! TLC gave, which the `.cfg` files record.

use std::fs;
use std::path::Path;
use std::process::{Command, ExitStatus, Output};

use serde_json::Value;
use tempfile::TempDir;

use crate::PROGRAM;

/// Output and exit status of a command.
struct Printed {
    stdout: String,
    stderr: String,
    status: ExitStatus,
}

impl Printed {
    fn of(command: &mut Command) -> Printed {
        let Output { status, stdout, stderr } = command.output().expect("the command starts");
        let text = |bytes| String::from_utf8(bytes).expect("text");
        Printed { stdout: text(stdout), stderr: text(stderr), status }
    }
}

/// Verifies how it was called, runs `instead.sh` for a mirror, and then prints what TLC prints.
const JAVA: &str = r#"#!/bin/sh
set -e
for word; do
    case $word in
        -Duser.home=*) home=${word#*=} ;;
        *.jar) jar=$word ;;
    esac
    module=$word
done
grep -qx NO_STATISTICS "$home/.tlaplus/esc.txt"
grep -q "MODULE $module " "$module.tla"
echo "$*" | grep -q 'tlc2.TLC -workers 1 '
if ! grep -q TLC "$jar"; then
    echo 'Error: Could not find or load main class tlc2.TLC' >&2
    exit 1
fi
echo $$ > "$TEST/pid"
echo 'TLC2 Version 2.19'
counts=$(sed -n 's/.*\.tla: //p' "$module.cfg")
[ "$module" = OneState ] || . "$TEST/instead.sh"
echo 'Progress(2) at 12:00:00: 7 states generated, 5 distinct states found, 0 states left on queue.'
echo 'Model checking completed. No error has been found.'
echo "$counts, 0 states left on queue."
"#;

const SMALLEST: &str = "--tlc tools.jar --only commit-5";

/// Runs a script in which `$0` is the program.
fn shell(script: &str, folder: &Path) -> Printed {
    Printed::of(Command::new("sh").args(["-c", script]).arg(PROGRAM).current_dir(folder))
}

/// Runs `bench`, and asserts that it leaves neither a process nor a temporary file.
fn bench(options: &str, instead: &str) -> Printed {
    let folder = TempDir::new().expect("a folder");
    let files =
        [("script", JAVA), ("instead.sh", instead), ("tools.jar", "TLC"), ("other.jar", "")];
    for (name, text) in files {
        fs::write(folder.path().join(name), text).expect("a file");
    }
    // A copy, because a file that this process has just written can be busy while other tests fork.
    let prepare = "mkdir tmp && cp script java && chmod +x java";
    let variables = r#"TEST="$PWD" TMPDIR="$PWD/tmp" PATH="$PWD:$PATH" COLUMNS="#;
    let printed = shell(&format!("{prepare} && {variables} \"$0\" {options}"), folder.path());
    assert_eq!(fs::read_dir(folder.path().join("tmp")).expect("a folder").count(), 0);
    assert!(!shell("test -f pid && kill -0 $(cat pid)", folder.path()).status.success());
    printed
}

fn report(options: &str, instead: &str, code: i32) -> Value {
    let printed = bench(&format!("{options} --format json"), instead);
    assert_eq!(printed.status.code(), Some(code), "{}{}", printed.stdout, printed.stderr);
    serde_json::from_str(&printed.stdout).expect("JSON")
}

fn assert_refused(printed: &Printed, message: &str) {
    assert_eq!((printed.status.code(), &*printed.stdout), (Some(2), ""), "{}", printed.stderr);
    assert!(printed.stderr.contains(message), "{}", printed.stderr);
}

#[test]
fn the_table_has_a_row_for_each_module() {
    let printed = bench("--tlc tools.jar --quick", "");
    assert!(printed.status.success(), "{}", printed.stderr);
    let words = printed.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in
        ["raft-small 48,594 134,407", "paxos-small 22,150", "commit-5 8,832", "TLC 2.19 takes"]
    {
        assert!(words.contains(part), "{words}");
    }
}

#[test]
#[ignore = "slow"]
fn thorough_searches_of_the_designs_have_the_counts_of_their_mirrors() {
    let report =
        report("--tlc tools.jar --only design-termination --only design-commit --runs 1", "", 0);
    let states = [0, 1].map(|row| report["mirrors"][row]["runs"][0]["distinct_states"].clone());
    assert_eq!(states, [481_964, 840_055]);
}

#[test]
#[ignore = "slow"]
fn thorough_search_of_the_larger_commit_has_the_counts_of_its_mirror() {
    let report = report("--tlc tools.jar --only commit-7 --runs 1", "", 0);
    assert_eq!(report["mirrors"][0]["runs"][0]["distinct_states"], 296_448);
}

#[test]
fn the_ratio_is_the_median_of_the_rounds() {
    let report = report(SMALLEST, "", 0);
    let mirror = &report["mirrors"][0];
    let number = |value: &Value| value.as_f64().expect("a number");
    let runs = mirror["runs"].as_array().expect("a list").iter();
    let mut ratios: Vec<_> =
        runs.map(|run| number(&run["tlc_seconds"]) / number(&run["seconds"])).collect();
    ratios.sort_by(f64::total_cmp);
    assert_eq!(ratios.len(), 3);
    assert!((number(&mirror["time_ratio"]["median"]) / ratios[1] - 1.0).abs() < 1e-9, "{mirror}");
}

#[test]
fn a_search_that_differs_or_fails_gives_no_ratio() {
    for (instead, message) in [
        ("counts='58146 states generated, 8831 distinct states found'", "but TLC 8,831 distinct"),
        ("counts='58145 states generated, 8832 distinct states found'", "and 58,145 generated"),
        ("counts=", "no final counts"),
        ("echo 'Error: Invariant Consistent is violated.'; exit 12", "Consistent is violated"),
        ("exit 0", "did not complete its search"),
    ] {
        assert_refused(&bench(SMALLEST, instead), message);
    }
}

#[test]
fn wrong_arguments_are_explained() {
    for (options, message) in [
        ("--tlc missing.jar", "missing.jar: cannot be read"),
        ("--tlc tmp", "tmp: this is not a file"),
        ("--tlc other.jar", "Could not find or load main class"),
        ("--tlc tools.jar --only raft-smal", "raft-conflicts"),
        ("--tlc tools.jar --threads 2", "cannot be used with"),
        ("--tlc tools.jar --memory-limit 1GiB", "cannot be used with"),
        ("--tlc tools.jar --scale", "cannot be used with"),
    ] {
        assert_refused(&bench(options, ""), message);
    }
}

#[test]
fn a_missing_java_is_named() {
    let empty = TempDir::new().expect("a folder");
    let any_file = Path::new(env!("CARGO_MANIFEST_DIR")).join("Cargo.toml");
    let mut command = Command::new(PROGRAM);
    command.arg("--tlc").arg(any_file).env("PATH", empty.path());
    assert_refused(&Printed::of(&mut command), "`java` cannot be started");
}

#[test]
fn the_time_limit_ends_a_run() {
    let report = report(&format!("{SMALLEST} --time-limit 3s"), "exec sleep 600", 3);
    // On a busy machine, the limit may already end a run before that of the mirror.
    assert!(report.to_string().contains("did not finish in"), "{report}");
    assert!(report["mirrors"][0]["time_ratio"].is_null());
}

#[test]
fn ctrl_c_ends_tlc_and_keeps_the_complete_rounds() {
    let in_second_round = r#"mkdir "$TEST/once" || { kill -INT $PPID; exec sleep 600; }"#;
    let report = report(SMALLEST, in_second_round, 3);
    assert_eq!(report["interrupted"], true);
    assert_eq!(report["mirrors"][0]["runs"].as_array().map(Vec::len), Some(1));
}
