//! Connects a running search with its observers: live counters, and a way to stop the search.

use std::sync::atomic::{AtomicBool, AtomicU8, AtomicU32, AtomicU64, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};

use super::report::Cut;

/// Live counters of a search, and a way to end it early. Each search needs its own watch, because
/// counters continue from their last values, and a stopped watch remains stopped. Counters are
/// updated in small batches, and are exact once the search has returned.
#[derive(Debug, Default)]
pub struct Watch {
    distinct: AtomicU64,
    generated: AtomicU64,
    frontier: AtomicU64,
    depth: AtomicU32,
    /// Share of the slots in the table of visited states that are used, in units of 1/10,000.
    table_load: AtomicU32,
    table_bytes: AtomicU64,
    cut: AtomicU8,
    /// Set even if `cut` has an earlier reason.
    is_interrupted: AtomicBool,
    has_hidden_states: AtomicBool,
    /// Number of generated states at which the search ends; 0 if there is no such limit.
    aim: AtomicU64,
    remarks: Mutex<Vec<String>>,
    /// Number of distinct states up to each depth.
    totals: Mutex<Vec<u64>>,
}

/// Counters of a [`Watch`] at one moment.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Progress {
    /// Number of distinct states so far.
    pub distinct: u64,
    /// Number of generated states so far, repetitions included.
    pub generated: u64,
    /// Number of states that were found but not expanded yet.
    pub frontier: u64,
    /// Number of steps from an initial state to the level that is being explored.
    pub depth: u32,
    /// Share of the slots in the table of visited states that are used, from 0 to 1.
    pub table_load: f64,
    /// Size of the table of visited states, in bytes.
    pub table_bytes: u64,
}

/// All reasons to stop. A watch stores the index of its reason, plus one.
pub(crate) const CUTS: [Cut; 5] = [Cut::States, Cut::Depth, Cut::Time, Cut::Memory, Cut::Interrupt];

impl Watch {
    /// Creates a watch whose counters are zero.
    pub fn new() -> Watch {
        Watch::default()
    }

    /// Asks the search to stop and to report what it has, as after Ctrl-C.
    pub fn interrupt(&self) {
        self.is_interrupted.store(true, Relaxed);
        self.stop(Cut::Interrupt);
    }

    /// Returns the current values of the counters.
    pub fn progress(&self) -> Progress {
        Progress {
            distinct: self.distinct.load(Relaxed),
            generated: self.generated.load(Relaxed),
            frontier: self.frontier.load(Relaxed),
            depth: self.depth.load(Relaxed),
            table_load: f64::from(self.table_load.load(Relaxed)) / 10_000.0,
            table_bytes: self.table_bytes.load(Relaxed),
        }
    }

    /// Returns sentences about surprises in the model's types, for example that the search had to begin again
    /// because states that are equal behave differently. Most searches have none.
    pub fn remarks(&self) -> Vec<String> {
        self.remarks.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns the number of distinct states at each depth that a breadth-first search in memory has completed.
    pub fn levels(&self) -> Vec<u64> {
        let totals = self.totals.lock().unwrap_or_else(PoisonError::into_inner);
        totals
            .iter()
            .zip([&0].into_iter().chain(&*totals))
            .map(|(all, before)| all.saturating_sub(*before))
            .collect()
    }

    /// Notes that all states at this depth were found.
    pub(crate) fn end_level(&self, depth: u32) {
        let mut totals = self.totals.lock().unwrap_or_else(PoisonError::into_inner);
        totals.resize(depth as usize, 0);
        totals.push(self.distinct.load(Relaxed));
    }

    pub(crate) fn remark(&self, text: String) {
        self.remarks.lock().unwrap_or_else(PoisonError::into_inner).push(text);
    }

    /// Notes that different states have counted as one, with a `remark` that says why.
    pub(crate) fn note_hidden_states(&self, remark: String) {
        if !self.has_hidden_states.swap(true, Relaxed) {
            self.remark(remark);
        }
    }

    /// Whether a collision is known to have hidden states, so that no limit explains why the search is incomplete.
    pub(crate) fn has_hidden_states(&self) -> bool {
        self.has_hidden_states.load(Relaxed)
    }

    /// Ends the search for this reason, unless it already has another reason to end.
    pub(crate) fn stop(&self, cut: Cut) {
        let code = CUTS.iter().position(|&c| c == cut).map_or(0, |index| index as u8 + 1);
        let _ = self.cut.compare_exchange(0, code, Relaxed, Relaxed);
    }

    /// Returns the reason why the search was asked to stop, if it was.
    pub fn stopped(&self) -> Option<Cut> {
        match self.cut.load(Relaxed) {
            0 => None,
            code => Some(CUTS[usize::from(code) - 1]),
        }
    }

    /// Counts initial states. Unlike [`Watch::add`], never ends the search, because stateright explores a block of
    /// states before it looks at their number.
    pub(crate) fn add_initial(&self, distinct: u64, generated: u64) {
        self.distinct.fetch_add(distinct, Relaxed);
        self.generated.fetch_add(generated, Relaxed);
    }

    pub(crate) fn add(&self, distinct: u64, generated: u64) {
        self.distinct.fetch_add(distinct, Relaxed);
        let before = self.generated.fetch_add(generated, Relaxed);
        let aim = self.aim.load(Relaxed);
        if aim > 0 && before + generated >= aim {
            self.stop(Cut::States);
        }
    }

    /// Resets the counters for a search that begins again. If the old search was stopped by the limit on
    /// depth or on states, this reason to stop is deleted, because the new search reaches the limit by
    /// itself. Any other reason to stop remains. Returns the old values for `go_back`.
    #[doc(hidden)]
    pub fn restart(&self) -> (u64, u64, u8) {
        let cut = self.cut.load(Relaxed);
        if matches!(self.stopped(), Some(Cut::Depth | Cut::States)) {
            self.cut.store(0, Relaxed);
        }
        self.set_level(0, 0);
        (self.distinct.swap(0, Relaxed), self.generated.swap(0, Relaxed), cut)
    }

    /// Prepares the watch for a search with other limits. Only an interrupt remains.
    #[doc(hidden)]
    pub fn renew(&self) {
        self.cut.store(0, Relaxed);
        if self.is_interrupted.load(Relaxed) {
            self.stop(Cut::Interrupt);
        }
        self.has_hidden_states.store(false, Relaxed);
        self.remarks.lock().unwrap_or_else(PoisonError::into_inner).clear();
        self.totals.lock().unwrap_or_else(PoisonError::into_inner).clear();
        self.restart();
    }

    /// Restores the values that `restart` has returned, so that the counts of the search before the restart
    /// are reported.
    pub(crate) fn go_back(&self, (distinct, generated, cut): (u64, u64, u8)) {
        self.distinct.store(distinct, Relaxed);
        self.generated.store(generated, Relaxed);
        self.cut.store(cut, Relaxed);
    }

    /// Makes the search end when it has generated this number of states.
    pub(crate) fn aim(&self, generated: Option<u64>) {
        self.aim.store(generated.unwrap_or(0), Relaxed);
    }

    pub(crate) fn set_level(&self, depth: u32, frontier: u64) {
        self.depth.store(depth, Relaxed);
        self.frontier.store(frontier, Relaxed);
    }

    pub(crate) fn set_table(&self, load: f64, bytes: u64) {
        self.table_load.store((load * 10_000.0) as u32, Relaxed);
        self.table_bytes.store(bytes, Relaxed);
    }

    pub(crate) fn take_from_frontier(&self, expanded: u64) {
        self.frontier.fetch_sub(expanded, Relaxed);
    }
}
