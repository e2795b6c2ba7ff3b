//! Limits on the work for a verdict, shared by all threads that work on it.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU8, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use base::limits::{Meter, Resource, resident_bytes};

/// Limits on the work for a verdict, each `None` if there is no limit. If one is reached, the verdict is
/// unknown, and never wrong.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Limits {
    /// Maximum wall-clock time until the verdict.
    pub time: Option<Duration>,
    /// Maximum resident memory of the whole process, in bytes.
    pub memory: Option<u64>,
    /// Maximum number of steps of the engines that search, for all parts of the history together. In one
    /// step, an engine tries about one operation.
    pub steps: Option<u64>,
}

/// The reason why there is no verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Reason {
    /// The limit on time was reached.
    Time,
    /// The limit on memory was reached.
    Memory,
    /// The limit on steps was reached.
    Steps,
    /// The caller interrupted the work.
    Interrupt,
}

impl Reason {
    const ALL: [Reason; 4] = [Reason::Time, Reason::Memory, Reason::Steps, Reason::Interrupt];

    /// The word for this reason in reports.
    pub fn name(self) -> &'static str {
        match self {
            Reason::Time => "time",
            Reason::Memory => "memory",
            Reason::Steps => "steps",
            Reason::Interrupt => "interrupt",
        }
    }
}

/// Number of steps between two checks of the limits. Small, because one step can take a millisecond if the
/// object is large.
pub(crate) const STEPS_BETWEEN_CHECKS: u64 = 32;

/// Number of items between two checks of the limits in a pass over a history. An item takes nanoseconds, so the checks
/// cost nothing beside so many.
const ITEMS_BETWEEN_CHECKS: usize = 4096;

/// Smallest allocation in bytes that is worth a measurement of the memory. A measurement needs a system call, and
/// smaller allocations hardly change its result.
const LEAST_RESERVED: usize = 1 << 20;

/// Resources that all threads together have used, and their limits.
#[derive(Debug)]
struct SharedUsage<'a> {
    limits: &'a Limits,
    interrupt: Option<&'a AtomicBool>,
    meter: Meter,
    steps: AtomicU64,
    exhausted: AtomicU8,
    /// Position of the earliest turn in which a violation was found, or [`NO_TURN`]. [`Budget`] explains what
    /// a turn is.
    decided: AtomicU64,
}

/// A position after all turns, which are the attempts to check the parts of a history. Means that no violation
/// was found yet, or that a budget does not belong to any turn.
const NO_TURN: u64 = u64::MAX;

/// Counts the work for a verdict, and says when the work has to end. A history is checked in parts, and each
/// part in one or more *turns*: if a search does not finish within the steps of its turn, the next turn
/// allows more steps. Each turn has its own budget, but all budgets of a verdict share the same limits.
///
/// A violation ends only the work of later turns, and the order of turns is the same on every run. The
/// violation that is reported therefore does not depend on which thread was faster.
#[derive(Clone, Debug)]
pub struct Budget<'a> {
    shared: Arc<SharedUsage<'a>>,
    turn: u64,
}

impl<'a> Budget<'a> {
    /// Begins to count. The work ends at one of the `limits`, or when `interrupt` is set.
    pub fn new(limits: &'a Limits, interrupt: Option<&'a AtomicBool>) -> Budget<'a> {
        let shared = SharedUsage {
            limits,
            interrupt,
            meter: Meter::start(limits.time, limits.memory),
            steps: AtomicU64::new(0),
            exhausted: AtomicU8::new(0),
            decided: AtomicU64::new(NO_TURN),
        };
        Budget { shared: Arc::new(shared), turn: NO_TURN }
    }

    /// Returns a budget with the same limits for another turn, which is one attempt to check a part of the
    /// history. `part` is the index of this part. Turn 0 of every part comes before turn 1 of any part.
    pub(crate) fn of_turn(&self, turn: u32, part: usize) -> Budget<'a> {
        Budget { shared: self.shared.clone(), turn: (u64::from(turn) << 32) | part as u64 }
    }

    /// Position of this budget's turn, which is one attempt to check a part of the history, in the sequence of
    /// all turns of all parts.
    pub(crate) fn turn(&self) -> u64 {
        self.turn
    }

    /// Records that a violation was found in this budget's turn, which is one attempt to check a part of the
    /// history. Ends the work of all later turns, because only the earliest violation is reported.
    pub(crate) fn decide(&self) {
        self.shared.decided.fetch_min(self.turn, Relaxed);
    }

    /// Forgets the violation that was found, so that work can continue. Called if the violation followed from
    /// an assumption that may be false.
    pub(crate) fn reopen(&self) {
        self.shared.decided.store(NO_TURN, Relaxed);
    }

    pub(crate) fn is_decided(&self) -> bool {
        self.shared.decided.load(Relaxed) < self.turn
    }

    /// Returns the number of steps that all threads have taken so far.
    pub fn steps(&self) -> u64 {
        self.shared.steps.load(Relaxed)
    }

    /// The reason why the work had to end early, if any: the limit that was reached first, or an interrupt by
    /// the caller.
    pub fn exhausted(&self) -> Option<Reason> {
        match self.shared.exhausted.load(Relaxed) {
            0 => None,
            code => Some(Reason::ALL[usize::from(code) - 1]),
        }
    }

    /// Counts `steps`, and checks the limits. Engines call this about once in `STEPS_BETWEEN_CHECKS` steps,
    /// and stop if it returns an error.
    pub fn spend(&self, steps: u64) -> Result<(), Reason> {
        let spent = self.shared.steps.fetch_add(steps, Relaxed) + steps;
        if let Some(reason) = self.exhausted() {
            return Err(reason);
        }
        if self.is_decided() {
            return Err(Reason::Interrupt);
        }
        self.reached(spent).map_or(Ok(()), |reason| Err(self.exhaust(reason)))
    }

    /// Ends the work of all threads.
    fn exhaust(&self, reason: Reason) -> Reason {
        let code = Reason::ALL.iter().position(|&r| r == reason).unwrap_or(0) as u8 + 1;
        let _ = self.shared.exhausted.compare_exchange(0, code, Relaxed, Relaxed);
        reason
    }

    /// Checks the limits before a phase that needs about `bytes` of memory, and cannot stop halfway. A small phase is
    /// always allowed.
    pub fn reserve(&self, bytes: usize) -> Result<(), Reason> {
        if bytes < LEAST_RESERVED {
            return Ok(());
        }
        self.check_limits()?;
        match self.shared.limits.memory {
            Some(most) if resident_bytes() + bytes as u64 > most => {
                Err(self.exhaust(Reason::Memory))
            }
            _ => Ok(()),
        }
    }

    /// Checks the limits now and then in a long pass, which has come to the item `index`.
    #[inline]
    pub fn check_at(&self, index: usize) -> Result<(), Reason> {
        self.check_before(index..index + 1)
    }

    /// Like [`Budget::check_at`], before several items.
    #[inline]
    pub fn check_before(&self, items: Range<usize>) -> Result<(), Reason> {
        let is_due = items.start / ITEMS_BETWEEN_CHECKS < items.end / ITEMS_BETWEEN_CHECKS;
        if is_due { self.check_limits() } else { Ok(()) }
    }

    /// Checks the limits without counting a step.
    pub fn check_limits(&self) -> Result<(), Reason> {
        self.spend(0)
    }

    /// Whether work should continue: no limit was reached, and no violation was found in an earlier turn, which
    /// is an earlier attempt to check a part of the history.
    pub(crate) fn goes_on(&self) -> bool {
        !self.is_decided() && self.exhausted().is_none()
    }

    /// Returns a share of this budget for one engine, which may take this many steps.
    pub(crate) fn allowance(&self, steps: u64) -> Allowance<'_> {
        Allowance { budget: self, left: steps }
    }

    /// Returns the limit that is reached after `spent` steps, or [`Reason::Interrupt`] if the caller
    /// interrupted the work. Returns `None` if the work can continue.
    fn reached(&self, spent: u64) -> Option<Reason> {
        let shared = &self.shared;
        if shared.interrupt.is_some_and(|flag| flag.load(Relaxed)) {
            return Some(Reason::Interrupt);
        }
        if shared.limits.steps.is_some_and(|most| spent > most) {
            return Some(Reason::Steps);
        }
        shared.meter.exceeded().map(|resource| match resource {
            Resource::Time => Reason::Time,
            Resource::Memory => Reason::Memory,
        })
    }
}

/// Number of steps that one engine may take from a budget.
#[derive(Debug)]
pub(crate) struct Allowance<'a> {
    budget: &'a Budget<'a>,
    left: u64,
}

impl Allowance<'_> {
    /// Like [`Budget::spend`], but also returns [`Reason::Steps`] when the allowance is used up.
    pub fn spend(&mut self, steps: u64) -> Result<(), Reason> {
        self.budget.spend(steps)?;
        self.left = self.left.checked_sub(steps).ok_or(Reason::Steps)?;
        Ok(())
    }
}
