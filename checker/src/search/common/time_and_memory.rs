//! Stops a search at its limits on time and memory.

use std::sync::mpsc::{RecvTimeoutError, channel};

use base::limits::{LOOK_EVERY, Meter, Resource};

use super::options::Limits;
use super::report::Cut;
use super::watch::Watch;

/// Runs the engine while a second thread watches time and memory, and stops the engine at a limit.
pub fn with_limits<T>(limits: &Limits, watch: &Watch, run: impl FnOnce() -> T) -> T {
    let (mut run, mut result) = (Some(run), None);
    watch_while(limits, watch, &mut || result = run.take().map(|run| run()));
    result.expect("the engine runs once")
}

/// Does the work of [`with_limits`] without its types, so that the thread is compiled only once.
fn watch_while(limits: &Limits, watch: &Watch, run: &mut dyn FnMut()) {
    if limits.time.is_none() && limits.memory.is_none() {
        return run();
    }
    let meter = Meter::start(limits.time, limits.memory);
    std::thread::scope(|scope| {
        // `_done` is dropped at the end of this closure, also if `run` panics. This ends the second thread.
        let (_done, finished) = channel::<()>();
        scope.spawn(move || {
            while finished.recv_timeout(LOOK_EVERY) == Err(RecvTimeoutError::Timeout) {
                match meter.exceeded() {
                    Some(Resource::Time) => watch.stop(Cut::Time),
                    Some(Resource::Memory) => watch.stop(Cut::Memory),
                    None => {}
                }
            }
        });
        run();
    });
}
