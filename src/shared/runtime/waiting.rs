//! Ends waits for other programs, such as those at the far end of a pipe, at the time limit or at Ctrl-C.

use std::sync::OnceLock;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use checker::Watch;

use super::error::{Failure, Kind};
use super::{batch, interrupt};

/// Time that any wait gets, so that a tiny limit still leads to a report.
pub(crate) const GRACE: Duration = Duration::from_millis(500);

/// Time between two checks whether a wait is over.
pub(crate) const LOOK_EVERY: Duration = Duration::from_millis(10);

static DEADLINE: OnceLock<Instant> = OnceLock::new();

/// Starts the clock of `--time-limit`.
pub(crate) fn limit_to(time: Option<Duration>) {
    base::line_process::hurry_when(|| why_over().is_some());
    if let Some(deadline) = time.and_then(|time| Instant::now().checked_add(time.max(GRACE))) {
        DEADLINE.get_or_init(|| deadline);
    }
}

/// Says why the command must not wait any longer.
pub(crate) fn why_over() -> Option<&'static str> {
    let is_late = DEADLINE.get().is_some_and(|deadline| Instant::now() >= *deadline);
    interrupt::is_requested()
        .then_some("interrupted")
        .or(is_late.then_some("--time-limit was reached"))
}

/// Shortens a time to what `--time-limit` leaves.
#[cfg(feature = "record")]
pub(crate) fn at_most(time: Duration) -> Duration {
    DEADLINE
        .get()
        .map_or(time, |deadline| time.min(deadline.saturating_duration_since(Instant::now())))
}

/// Returns the failure of a command that must not wait any longer for `what`.
pub(crate) fn given_up(what: impl std::fmt::Display) -> Option<Failure> {
    why_over().map(|why| {
        Failure::new(Kind::Stopped, format!("{why} while waiting for {what}; nothing was checked"))
    })
}

/// Runs work that obeys a watch but knows no time limit, and interrupts the watch at the limit.
pub(crate) fn watching<T>(watch: &Watch, work: impl FnOnce() -> T) -> T {
    looking(|| why_over().into_iter().for_each(|_| watch.interrupt()), work)
}

/// Runs work, and meanwhile calls `look` again and again on another thread.
pub(crate) fn looking<T>(look: impl Fn() + Send, work: impl FnOnce() -> T) -> T {
    std::thread::scope(|scope| {
        let (_working, done) = channel::<()>();
        scope.spawn(move || {
            while done.recv_timeout(LOOK_EVERY) == Err(RecvTimeoutError::Timeout) {
                look();
            }
        });
        work()
    })
}

/// Runs work that may block in the operating system, until `stop` returns a reason. The work is then left to its
/// thread, which ends with the process at the latest.
pub(crate) fn until<T: Send + 'static, R>(
    stop: impl Fn() -> Option<R>,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, R> {
    if batch::is_within() {
        return Ok(work());
    }
    let (builder, (sender, receiver)) =
        (std::thread::Builder::new().stack_size(batch::STACK_BYTES), channel());
    let thread =
        builder.spawn(move || drop(sender.send(work()))).expect("the system allows a thread");
    loop {
        match receiver.recv_timeout(LOOK_EVERY) {
            Ok(result) => return Ok(result),
            Err(RecvTimeoutError::Timeout) => stop().map_or(Ok(()), Err)?,
            Err(RecvTimeoutError::Disconnected) => {
                std::panic::resume_unwind(thread.join().expect_err("only a panic sends nothing"))
            }
        }
    }
}

/// Runs work that knows nothing of Ctrl-C. Returns `None` after a Ctrl-C, but not within the [`GRACE`] since `began`.
pub(crate) fn unless_interrupted<T: Send + 'static>(
    began: Instant,
    work: impl FnOnce() -> T + Send + 'static,
) -> Option<T> {
    until(|| (interrupt::is_requested() && began.elapsed() > GRACE).then_some(()), work).ok()
}
