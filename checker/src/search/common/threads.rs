//! The threads of a search, which work together again and again, for example once for each level.

use std::sync::Mutex;

use rayon::{ThreadPool, ThreadPoolBuilder};

/// The calling thread, and helpers that live as long as the search: the operating system might place new threads on a
/// core that is already busy. The caller works too, so that it reuses the memory that it has freed before.
pub(crate) struct Threads {
    helpers: Option<ThreadPool>,
}

impl Threads {
    /// Prepares this number of threads, or only the calling one if the operating system provides no more.
    pub(crate) fn new(count: usize) -> Threads {
        let start = || ThreadPoolBuilder::new().num_threads(count - 1).build().ok();
        Threads { helpers: if count > 1 { start() } else { None } }
    }

    pub(crate) fn count(&self) -> usize {
        1 + self.helpers.as_ref().map_or(0, ThreadPool::current_num_threads)
    }

    /// Calls `work` on each thread with the thread's index, and returns the results in this order. If there are not
    /// several `tasks`, only the calling thread works.
    pub(crate) fn share<T: Send>(&self, tasks: usize, work: impl Fn(usize) -> T + Sync) -> Vec<T> {
        if tasks < 2 {
            return vec![work(0)];
        }
        let results: Vec<_> = (0..self.count()).map(|_| Mutex::new(None)).collect();
        self.on_all(&|thread| {
            let result = work(thread);
            *results[thread].lock().expect(UNSHARED) = Some(result);
        });
        results.into_iter().filter_map(|result| result.into_inner().expect(UNSHARED)).collect()
    }

    /// Calls `work` on each thread, with the thread's index. The calling thread has the index 0.
    pub(crate) fn on_all(&self, work: &(dyn Fn(usize) + Sync)) {
        let Some(helpers) = &self.helpers else { return work(0) };
        helpers.in_place_scope(|scope| {
            scope.spawn_broadcast(|_, helper| work(1 + helper.index()));
            work(0);
        });
    }
}

const UNSHARED: &str = "no thread panics while it stores its result";

#[cfg(test)]
mod tests {
    use std::sync::Barrier;
    use std::thread::current;

    use super::*;

    #[test]
    fn the_caller_works_at_the_same_time_as_its_helpers() {
        for count in 1..=3 {
            let (threads, all) = (Threads::new(count), Barrier::new(count));
            let caller = current().id();
            let results = threads.share(2, |index| {
                all.wait();
                (index, current().id() == caller)
            });
            assert_eq!(results, (0..count).map(|index| (index, index == 0)).collect::<Vec<_>>());
            assert_eq!(threads.share(1, |_| current().id()), [caller]);
        }
    }
}
