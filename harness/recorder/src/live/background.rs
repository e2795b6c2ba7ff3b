//! Load beside that of the clients, for stores with revisions: watches, compaction and defragmentation.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use super::fault_injection::FaultyNodes;
use super::{Clock, Setup};
use crate::fault_schedule::moment;
use crate::streams;
use crate::watchers::Notification;
use crate::workload::stream;
use crate::{Fault, Output, Plan, RequestError, Watcher};

/// Largest number of revisions by which a watcher jumps back or ahead.
const LONGEST_JUMP: u64 = 300;

/// A system that keeps old revisions of its keys.
pub(crate) trait Store: Sync {
    /// Returns the newest revision that a node knows.
    fn revision(&self, node: usize, setup: &Setup) -> Result<u64, RequestError>;

    /// Compacts the store up to its newest revision, or defragments a node.
    fn maintain(&self, fault: Fault, node: usize, setup: &Setup) -> Result<(), RequestError>;

    /// Watches all keys of the recording until the watch ends. An error means that it has never begun, or that a
    /// response could not be understood.
    fn watch(
        &self,
        watch: &WatchRequest,
        setup: &Setup,
        receive: &mut dyn FnMut(Notification),
    ) -> Result<(), RequestError>;
}

/// The request for one watch.
pub(crate) struct WatchRequest {
    pub(crate) node: usize,
    /// First revision whose events are wanted, or 0 for the next one.
    pub(crate) from: u64,
    pub(crate) asks_for_progress: bool,
    pub(crate) length: Duration,
    /// Ends the watch earlier.
    pub(crate) is_over: Arc<AtomicBool>,
}

/// What the threads of the background load share.
pub(super) struct Background<'a> {
    pub(super) store: &'a dyn Store,
    pub(super) plan: &'a Plan,
    pub(super) output: &'a Output,
    pub(super) setup: &'a Setup,
    pub(super) clock: Clock,
    pub(super) faulty_nodes: &'a FaultyNodes,
    pub(super) is_over: Arc<AtomicBool>,
    /// Number of watches so far.
    pub(super) watches: AtomicU64,
}

impl Background<'_> {
    pub(super) fn spawn<'scope>(&'scope self, scope: &'scope std::thread::Scope<'scope, '_>) {
        for fault in [Fault::Compact, Fault::Defragment] {
            if self.plan.may_have(fault) {
                scope.spawn(move || self.maintain(fault));
            }
        }
        for (number, &kind) in (0..).zip(&self.plan.watchers) {
            for node in 0..self.plan.nodes {
                let random = stream(self.plan.seed, streams::WATCHERS + 10 * number + node as u64);
                scope.spawn(move || self.watch(kind, node, random));
            }
        }
    }

    /// Repeats a kind of maintenance at the nodes whose fault it is.
    fn maintain(&self, fault: Fault) {
        let (mut random, mut best) = (stream(self.plan.seed, streams::MAINTENANCE), None);
        while !self.is_over.load(Ordering::Relaxed) {
            for node in self.faulty_nodes.with(fault) {
                let done = self.store.maintain(fault, node, self.setup);
                best = best.filter(Result::is_ok).or(Some(done));
            }
            std::thread::sleep(Duration::from_millis(random.u64(20..200)));
        }
        self.report_failure(fault.name(), best);
    }

    fn watch(&self, kind: Watcher, home: usize, mut random: fastrand::Rng) {
        let (mut next, mut best) = (None, None);
        while !self.is_over.load(Ordering::Relaxed) {
            let first = next.map_or_else(|| self.store.revision(home, self.setup), Ok);
            let done = first.and_then(|first| {
                let watching = self.request(kind, home, first, &mut random);
                self.receive_all(&watching, next.insert(first))
            });
            best = best.filter(Result::is_ok).or(Some(done));
            std::thread::sleep(Duration::from_millis(random.u64(5..50)));
        }
        self.report_failure(&format!("a {} watcher", kind.name()), best);
    }

    fn request(
        &self,
        kind: Watcher,
        home: usize,
        next: u64,
        random: &mut fastrand::Rng,
    ) -> WatchRequest {
        let is_over = Arc::clone(&self.is_over);
        if kind == Watcher::Steady {
            let length = self.plan.duration + Duration::from_secs(60);
            return WatchRequest {
                node: home,
                from: next,
                asks_for_progress: false,
                length,
                is_over,
            };
        }
        let from = match random.u8(..4) {
            0 => next.saturating_sub(random.u64(..LONGEST_JUMP)).max(1),
            1 => next + random.u64(..LONGEST_JUMP),
            // A correct server answers a request for progress only if the watch has nothing to catch up on.
            2 if kind == Watcher::Progress => 0,
            _ => next,
        };
        let (node, length) =
            (random.usize(..self.plan.nodes), Duration::from_millis(random.u64(50..600)));
        WatchRequest { node, from, asks_for_progress: kind == Watcher::Progress, length, is_over }
    }

    /// Records the responses of one watch, and sets `next` to the revision at which another one would resume.
    fn receive_all(&self, watching: &WatchRequest, next: &mut u64) -> Result<(), RequestError> {
        let number = self.watches.fetch_add(1, Ordering::Relaxed);
        self.store.watch(watching, self.setup, &mut |notification| {
            *next = match &notification {
                Notification::Events(events) => {
                    events.last().map_or(*next, |(revision, ..)| revision + 1)
                }
                Notification::Compacted(oldest) => *oldest,
                Notification::Progress(_) => *next,
            };
            self.output.journal.notified(
                (number, watching.from),
                watching.node,
                self.clock.now(),
                &notification,
            );
        })
    }

    /// Tells the user if the `best` of all attempts has failed, because the recording then tests less than they think.
    fn report_failure(&self, what: &str, best: Option<Result<(), RequestError>>) {
        if let Some(Err(why)) = best {
            let line = format!("{}  {what} has never succeeded: {why}", moment(self.clock.now()));
            self.output.progress.report(self.output.passwords.masked(&line));
        }
    }
}
