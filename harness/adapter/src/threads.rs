//! Tools for handlers that wait for another process, and that report its failure by a panic.

use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// Time between two polls: Ctrl-C seems to act at once, and the polls cost no measurable time.
const POLL_EVERY: Duration = Duration::from_millis(10);

/// Locks a mutex even after a panic, by which a broken adapter ends a search. Its error is read afterwards.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Runs `work`, and meanwhile calls `poll` every few milliseconds.
pub fn polling<T>(poll: &(dyn Fn() + Sync), work: impl FnOnce() -> T) -> T {
    std::thread::scope(|scope| {
        let (_working, ended) = channel::<()>();
        scope.spawn(move || {
            while ended.recv_timeout(POLL_EVERY) == Err(RecvTimeoutError::Timeout) {
                poll();
            }
        });
        work()
    })
}
