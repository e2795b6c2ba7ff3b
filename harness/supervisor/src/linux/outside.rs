//! The supervisor's contact with real time: the pipes to its caller, and the watch for threads that never stop.

use std::io::{self, Write};
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicI32, AtomicU64};
use std::time::Duration;

use nix::unistd::Pid;

use super::{procfs, raw};
use crate::job::{Error, Event, Job, Report};
use crate::observations::Halt;

/// Real time between two signs of life. It bounds how long a request to stop goes unnoticed.
const INTERVAL: Duration = Duration::from_millis(200);

static IS_STOP_REQUESTED: AtomicBool = AtomicBool::new(false);

/// The thread for which the supervisor waits, or 0.
static RUNNING: AtomicI32 = AtomicI32::new(0);

static STOPS: AtomicU64 = AtomicU64::new(0);

pub(super) fn job() -> io::Result<(Job, Option<Halt>)> {
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    Ok(serde_json::from_str(&line)?)
}

pub(super) fn tell(event: &Event) {
    let line = serde_json::to_string(event).unwrap_or_default();
    if writeln!(io::stdout(), "{line}").is_err() {
        raw::exit(1);
    }
}

pub(super) fn end(end: Result<Report, Error>) -> ! {
    tell(&Event::Ended(Box::new(end)));
    raw::exit(0)
}

pub(super) fn is_stop_requested() -> bool {
    IS_STOP_REQUESTED.load(Relaxed)
}

pub(super) fn stops() -> u64 {
    STOPS.load(Relaxed)
}

pub(super) fn while_running<T>(tid: Pid, wait: impl FnOnce() -> T) -> T {
    STOPS.store(stops() + 1, Relaxed);
    RUNNING.store(tid.as_raw(), Relaxed);
    let result = wait();
    RUNNING.store(0, Relaxed);
    result
}

/// Ends the run when its caller has ended, or when a thread does not come back.
pub(super) fn watch(spin_timeout: Duration) {
    std::thread::spawn(|| {
        io::stdin()
            .lines()
            .map_while(Result::ok)
            .for_each(|_| IS_STOP_REQUESTED.store(true, Relaxed));
        raw::exit(1)
    });
    std::thread::spawn(move || {
        loop {
            if let Some(what) = watch_one_turn(spin_timeout) {
                end(Err(Error::Unsupported(what)));
            }
        }
    });
}

/// Counts only the time in which the thread computes or sleeps, so that a busy machine ends no run.
fn watch_one_turn(spin_timeout: Duration) -> Option<String> {
    let turn = || (stops(), Pid::from_raw(RUNNING.load(Relaxed)));
    let first @ (_, tid) = turn();
    let (mut before, mut asleep) = (None, Duration::ZERO);
    loop {
        std::thread::sleep(INTERVAL);
        tell(&Event::Message(String::new()));
        let (state, used) = procfs::activity(tid).filter(|_| turn() == first)?;
        asleep += INTERVAL * u32::from(state == 'S');
        if used - *before.get_or_insert(used) >= spin_timeout {
            return Some(format!(
                "{} has computed for {spin_timeout:?} without a system call that lets other threads run; if it \
                 spins, let it yield or sleep",
                procfs::name(tid)
            ));
        }
        if asleep >= spin_timeout {
            let (name, call) = (procfs::name(tid), procfs::current_call(tid));
            return Some(format!("{name} blocks in `{call}` in a way that is not supported"));
        }
    }
}
