//! Interrupts a program under test.

use std::process::{Child, Command};

/// Returns whether a process handles the signal SIGINT yet.
fn handles_interrupts(process: u32) -> bool {
    const SIGINT: u64 = 1 << 1;
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).unwrap_or_default();
    let caught = status.lines().find_map(|line| line.strip_prefix("SigCgt:"));
    caught.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok()).unwrap_or(0) & SIGINT != 0
}

/// Interrupts a process, as Ctrl-C does, as soon as it handles the signal.
pub fn interrupt(process: &mut Child) {
    while !handles_interrupts(process.id()) {
        assert!(process.try_wait().expect("a child").is_none(), "it has ended");
        std::thread::yield_now();
    }
    let sent = Command::new("kill").args(["-INT", &process.id().to_string()]).status();
    assert!(sent.expect("kill").success());
}
