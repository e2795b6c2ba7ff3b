//! Tests programs that are interrupted, or whose output cannot be written.

#![cfg(unix)]

use std::process::{Command, Stdio};

#[cfg(target_os = "linux")]
use testing::signals::interrupt;

use crate::common;
#[cfg(target_os = "linux")]
use crate::common::long_running_inputs::{LONG_CHECK, write_hard_recording};

#[cfg(target_os = "linux")]
#[test]
fn the_first_ctrl_c_ends_check_with_a_report() {
    let mut check = Command::new(common::example("own_registry"))
        .args(LONG_CHECK)
        // If the signal is lost, these limits end the program, and the test fails instead of hanging.
        .args(["--time-limit", "60s", "--memory-limit", "2GiB", "--format", "json"])
        .stdout(Stdio::piped())
        .spawn()
        .expect("the check begins");
    interrupt(&mut check);

    let output = check.wait_with_output().expect("the check ends");
    assert_eq!(output.status.code(), Some(3));
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).expect("a report");
    assert_eq!(report["verdict"], "inconclusive");
    assert_eq!(report["limit_reached"], "interrupt");
}

#[cfg(target_os = "linux")]
#[test]
fn ctrl_c_ends_validate_with_a_report() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    write_hard_recording(&folder.path().join("hard.jsonl"));
    let mut validate = Command::new(common::quorate())
        .args(["validate", "hard.jsonl", "--format", "json"])
        // If the signal is lost, these limits end the program, and the test fails instead of hanging.
        .args(["--time-limit", "60s", "--memory-limit", "2GiB"])
        .current_dir(folder.path())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the judging begins");
    interrupt(&mut validate);
    let output = validate.wait_with_output().expect("it ends");
    assert_eq!(output.status.code(), Some(3));
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).expect("a report");
    assert_eq!((&report["verdict"], &report["reason"]), (&"unknown".into(), &"interrupt".into()));
}

/// Checks on a terminal that `validate` shows its progress, and that Ctrl-C ends it with a report.
#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs `script`, which makes a terminal"]
fn validate_shows_its_progress_on_a_terminal_and_ends_with_ctrl_c() {
    use std::io::{Read, Write};
    use std::sync::mpsc::RecvTimeoutError;
    use std::time::Duration;

    let folder = tempfile::tempdir().expect("a temporary directory");
    write_hard_recording(&folder.path().join("hard.jsonl"));
    let quorate = common::quorate();
    // If Ctrl-C is lost, these limits end the program, and the test fails instead of hanging.
    let limits = "--time-limit 60s --memory-limit 2GiB";
    // `script` runs the command in a shell. `exec` replaces that shell, which Ctrl-C would end too.
    let command = format!("exec '{}' validate hard.jsonl {limits}", quorate.display());
    let mut terminal = Command::new("script")
        .args(["--quiet", "--return", "--command", &command, "/dev/null"])
        .env("TERM", "xterm")
        .current_dir(folder.path())
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("a terminal");
    let mut screen = terminal.stdout.take().expect("a screen");
    let (sender, shown) = std::sync::mpsc::channel();
    let reading = std::thread::spawn(move || {
        let mut bytes = [0; 4096];
        while let Ok(read @ 1..) = screen.read(&mut bytes) {
            let _ = sender.send(String::from_utf8_lossy(&bytes[..read]).into_owned());
        }
    });
    let mut text = String::new();
    let mut keys = terminal.stdin.take().expect("keys");
    let progress =
        regex::Regex::new(r"judging: \d+ of 3 parts, \S+ operations, \S+/s").expect("a pattern");
    let mut is_pressed = false;
    loop {
        match shown.recv_timeout(Duration::from_secs(90)) {
            Ok(more) => text += &more,
            Err(RecvTimeoutError::Disconnected) => break,
            Err(RecvTimeoutError::Timeout) => panic!("nothing happens any more: {text}"),
        }
        if !is_pressed && progress.is_match(&text) {
            keys.write_all(b"\x03").expect("it is pressed");
            is_pressed = true;
        }
    }
    reading.join().expect("it has read");
    let code = terminal.wait().expect("it ends").code();
    assert!(is_pressed, "no progress was shown: {text}");
    assert_eq!(code, Some(3), "{text}");
    assert!(text.contains("hard.jsonl: unknown, judging was interrupted"), "{text}");
    assert!(text.contains("operations  "), "{text}");
}

#[test]
fn a_closed_output_pipe_is_no_failure() {
    let (reader, writer) = std::io::pipe().expect("a pipe");
    drop(reader);
    let output = Command::new(common::example("own_registry"))
        .args(["check", "lease"])
        .stdout(writer)
        .stderr(Stdio::piped())
        .output()
        .expect("the check runs");
    assert_eq!(output.status.code(), Some(0));
    assert_eq!(String::from_utf8_lossy(&output.stderr), "");
}

#[cfg(target_os = "linux")]
#[test]
fn a_report_that_cannot_be_printed_is_an_error() {
    let full = std::fs::OpenOptions::new().write(true).open("/dev/full").expect("/dev/full");
    let output = Command::new(common::example("own_registry"))
        .args(["check", "lease"])
        .stdout(full)
        .stderr(Stdio::piped())
        .output()
        .expect("the check runs");
    assert_eq!(output.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&output.stderr).contains("cannot be printed"));
}
