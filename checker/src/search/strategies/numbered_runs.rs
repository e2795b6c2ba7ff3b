//! Hands out numbered random runs to threads. The choices of a run depend only on the seed and its number, and the
//! finding of the lowest number counts, so findings do not depend on the number of threads.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};

use fastrand::Rng;

use crate::fingerprint::fingerprint;
use crate::search::common::error::{SearchError, guarded};
use crate::search::common::watch::Watch;

/// The runs from number 0 on.
pub struct NumberedRuns<'a> {
    seed: u64,
    watch: &'a Watch,
    next: AtomicU64,
    /// Lowest number that is not needed any more.
    end: AtomicU64,
    /// Whether a run has ended in an error, so that all threads stop.
    has_failed: AtomicBool,
}

impl<'a> NumberedRuns<'a> {
    /// Prepares runs that go on until `watch` is stopped.
    pub fn new(seed: u64, watch: &'a Watch) -> Self {
        NumberedRuns { seed, watch, next: 0.into(), end: u64::MAX.into(), has_failed: false.into() }
    }

    /// Returns the source of a run's random choices.
    pub fn random(&self, number: u64) -> Rng {
        Rng::with_seed(fingerprint(&(self.seed, number)) as u64)
    }

    /// Ends the run with this number and all later ones. Earlier ones go on.
    pub fn end_at(&self, number: u64) {
        self.end.fetch_min(number, Relaxed);
    }

    /// Ends all runs, as the time limit would.
    pub fn time_out(&self) {
        self.watch.stop(crate::search::Cut::Time);
    }

    /// Returns the lowest number that was passed to [`NumberedRuns::end_at`], or else `u64::MAX`.
    pub fn end(&self) -> u64 {
        self.end.load(Relaxed)
    }

    /// Whether the run with this number need not begin, or has to end.
    pub fn is_over(&self, number: u64) -> bool {
        self.watch.stopped().is_some() || self.has_failed.load(Relaxed) || number >= self.end()
    }

    /// Adds to the counters of the watch.
    pub fn count(&self, distinct: u64, steps: u64) {
        self.watch.add(distinct, steps);
    }

    /// Calls `run` with each number, on one thread for each worker. Run 0 begins even if the watch is stopped, so that a
    /// report counts at least one state.
    ///
    /// # Errors
    /// A run has failed or panicked.
    pub fn on_threads<W: Send>(
        &self,
        workers: &mut [W],
        run: impl Fn(u64, &mut W) -> Result<(), SearchError> + Sync,
    ) -> Result<(), SearchError> {
        let result = Mutex::new(Ok(()));
        let work = |worker: &mut W| {
            let numbers = std::iter::repeat_with(|| self.next.fetch_add(1, Relaxed));
            let mut needed = numbers.take_while(|number| *number == 0 || !self.is_over(*number));
            let outcome = guarded(|| needed.try_for_each(|number| run(number, worker)));
            if let Err(error) = outcome.and_then(|outcome| outcome) {
                self.has_failed.store(true, Relaxed);
                *result.lock().unwrap_or_else(PoisonError::into_inner) = Err(error);
            }
        };
        std::thread::scope(|scope| {
            let (mine, others) = workers.split_first_mut().expect("there is at least one thread");
            for worker in others {
                scope.spawn(|| work(worker));
            }
            work(mine);
        });
        result.into_inner().unwrap_or_else(PoisonError::into_inner)
    }
}
