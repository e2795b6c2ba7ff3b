//! Handles Ctrl-C. The first one ends the work early, and the program still prints its report. The second one
//! ends the program at once. SIGTERM and a closed terminal have the same effect as Ctrl-C.

use std::process::exit;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use checker::Watch;
use linearize::Attention;

use super::error::{Failure, Kind};

/// Exit code that shells expect of a program that was ended by Ctrl-C.
const EXIT_CODE: i32 = 130;

/// Time after the first signal during which further signals are ignored. A terminal that is closed sends two
/// signals, directly and through its shell, and they follow each other faster than anybody can press Ctrl-C
/// twice.
const IGNORED_AFTER_FIRST: Duration = Duration::from_millis(100);

static IS_REQUESTED: AtomicBool = AtomicBool::new(false);

static IS_IGNORED: AtomicBool = AtomicBool::new(false);

/// Ignores Ctrl-C during some work, in which it is meant for another program in the same terminal.
#[cfg(feature = "record")]
pub(crate) fn ignoring<T>(work: impl FnOnce() -> T) -> T {
    IS_IGNORED.store(true, Ordering::SeqCst);
    let result = work();
    IS_IGNORED.store(false, Ordering::SeqCst);
    result
}

/// Whether the first Ctrl-C has come.
pub fn is_requested() -> bool {
    IS_REQUESTED.load(Ordering::SeqCst)
}

/// Returns a [`Watch`] for a single search. The first Ctrl-C then interrupts this search.
pub fn watch() -> Result<Arc<Watch>, Failure> {
    let watch = Arc::new(Watch::new());
    let interrupted = Arc::clone(&watch);
    on_first_ctrl_c(move || interrupted.interrupt())?;
    Ok(watch)
}

/// Creates a [`Watch`] for each of several searches that run one after the other. The first Ctrl-C interrupts
/// the search that is running, and all later ones.
pub struct Watches(Arc<Mutex<Arc<Watch>>>);

impl Watches {
    pub fn new() -> Result<Watches, Failure> {
        let current = Arc::<Mutex<Arc<Watch>>>::default();
        let interrupted = Arc::clone(&current);
        on_first_ctrl_c(move || {
            interrupted.lock().unwrap_or_else(PoisonError::into_inner).interrupt();
        })?;
        Ok(Watches(current))
    }

    /// Returns the [`Watch`] for the next search.
    pub fn next(&self) -> Arc<Watch> {
        let watch = Arc::new(Watch::new());
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Arc::clone(&watch);
        if is_requested() {
            watch.interrupt();
        }
        watch
    }
}

/// Returns a flag that the first Ctrl-C sets, for work that has no [`Watch`].
pub fn flag() -> Result<Arc<AtomicBool>, Failure> {
    let flag = Arc::<AtomicBool>::default();
    let raised = Arc::clone(&flag);
    on_first_ctrl_c(move || raised.store(true, Ordering::Relaxed))?;
    Ok(flag)
}

/// Lets the first Ctrl-C end the judging of a recording.
pub(crate) fn end_judging_on_ctrl_c(attention: &Arc<Attention>) -> Result<(), Failure> {
    let attention = Arc::clone(attention);
    on_first_ctrl_c(move || attention.interrupt.store(true, Ordering::Relaxed))
}

/// Lets the first Ctrl-C call `first`, and the second one end the program. A later call replaces `first`.
/// The main thread must make the first call before it starts other threads,
/// because `keep_ignoring_sighup` affects only new threads.
pub(crate) fn on_first_ctrl_c(first: impl Fn() + Send + 'static) -> Result<(), Failure> {
    static FIRST: Mutex<Option<Box<dyn Fn() + Send>>> = Mutex::new(None);
    let current = || FIRST.lock().unwrap_or_else(PoisonError::into_inner);
    let has_handler = current().replace(Box::new(first)).is_some();
    if has_handler {
        current().iter().filter(|_| is_requested()).for_each(|first| first());
        return Ok(());
    }
    keep_ignoring_sighup();
    let mut since: Option<Instant> = None;
    let handler = move || match since {
        _ if IS_IGNORED.load(Ordering::SeqCst) => {}
        Some(since) if since.elapsed() < IGNORED_AFTER_FIRST => {}
        Some(_) => exit(EXIT_CODE),
        None => {
            since = Some(Instant::now());
            IS_REQUESTED.store(true, Ordering::SeqCst);
            current().iter().for_each(|first| first());
        }
    };
    ctrlc::set_handler(handler)
        .map_err(|error| Failure::new(Kind::Internal, format!("Ctrl-C cannot be handled: {error}")))
}

/// Keeps ignoring SIGHUP if the program was started with `nohup`. Otherwise, the handler of Ctrl-C would end
/// the work when the terminal is closed. SIGHUP is blocked in this thread and in all threads that it starts
/// later, because threads inherit blocked signals.
#[cfg(target_os = "linux")]
fn keep_ignoring_sighup() {
    use nix::sys::signal::{SigSet, Signal};

    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let ignored = ignored.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok());
    if ignored.unwrap_or(0) & (1 << (Signal::SIGHUP as u32 - 1)) != 0 {
        let mut hang_up = SigSet::empty();
        hang_up.add(Signal::SIGHUP);
        // If blocking the signal fails, the program behaves as if it had been started without `nohup`.
        let _ = hang_up.thread_block();
    }
}

#[cfg(not(target_os = "linux"))]
fn keep_ignoring_sighup() {}
