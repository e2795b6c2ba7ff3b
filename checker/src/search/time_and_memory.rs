//! Stops a search at its limits on time and memory.

use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use super::options::Limits;
use super::report::Cut;
use super::resident_memory::resident_bytes;
use super::watch::Watch;

/// Time between two checks of the limits on time and memory. A search allocates only a few megabytes in this
/// time, so it hardly exceeds its limit on memory.
const LOOK_EVERY: Duration = Duration::from_millis(5);

/// Runs the engine while a second thread watches time and memory, and stops the engine at a limit.
pub(super) fn with_limits<T>(limits: &Limits, watch: &Watch, run: impl FnOnce() -> T) -> T {
    if limits.time.is_none() && limits.memory.is_none() {
        return run();
    }
    std::thread::scope(|scope| {
        let (_done, finished) = channel::<()>();
        scope.spawn(move || stop_at(limits, watch, &finished));
        // `_done` is dropped at the end of this closure, also if `run` panics. This ends the second thread.
        let _done = _done;
        run()
    })
}

fn stop_at(limits: &Limits, watch: &Watch, finished: &Receiver<()>) {
    let deadline = limits.time.map(|time| Instant::now() + time);
    while finished.recv_timeout(LOOK_EVERY) == Err(RecvTimeoutError::Timeout) {
        if deadline.is_some_and(|deadline| Instant::now() >= deadline) {
            watch.stop(Cut::Time);
        }
        if limits.memory.is_some_and(|limit| resident_bytes() >= limit) {
            watch.stop(Cut::Memory);
        }
    }
}
