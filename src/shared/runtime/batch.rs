//! Does many small pieces of work on all cores.

use std::cell::Cell;
use std::panic::resume_unwind;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::thread::{Builder, available_parallelism, scope};

/// Size of the stack of a thread that works for a command. Readers recurse, and rely on as much as the main thread has.
pub(super) const STACK_BYTES: usize = 8 << 20;

thread_local! {
    static IS_WITHIN: Cell<bool> = const { Cell::new(false) };
}

/// Whether this thread works for [`map`]. Its work is then too short for a further thread that watches it or shows it.
pub(crate) fn is_within() -> bool {
    IS_WITHIN.get()
}

/// Returns the result of `work` for each item, in their order. The work must neither block nor take long.
pub(crate) fn map<T: Sync, R: Send>(items: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let next = AtomicUsize::new(0);
    let share = || {
        IS_WITHIN.set(true);
        let indices = std::iter::repeat_with(|| next.fetch_add(1, Relaxed));
        Vec::from_iter(indices.map_while(|index| Some((index, work(items.get(index)?)))))
    };
    let mut results = Vec::from_iter(items.iter().map(|_| None));
    scope(|scope| {
        let start = |_| {
            let thread = Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, share);
            thread.expect("the system allows a thread")
        };
        let cores = available_parallelism().map_or(1, usize::from);
        for thread in Vec::from_iter((0..cores.min(items.len())).map(start)) {
            for (index, result) in thread.join().unwrap_or_else(|panic| resume_unwind(panic)) {
                results[index] = Some(result);
            }
        }
    });
    results.into_iter().flatten().collect()
}
