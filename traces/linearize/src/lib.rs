//! Decides whether a history of concurrent operations is linearizable: whether its operations can be put into an
//! order in which the object allows each of them, and in which none comes before another that had returned when it was
//! called. Pending operations may be left out.
//!
//! This crate knows no file format, no built-in object, and not the crate `history`. It sees an [`Object`], which is a
//! sequential specification, and a list of [`Entry`], each an operation with two times. The crate `consistency` makes
//! both of a recording.
//!
//! # The engines
//!
//! [`check()`] splits the history by keys where the object allows it (Herlihy and Wing: a history is linearizable if
//! the history of every single object is). It checks the parts on all threads, and stops at the first part that has no
//! order. The kind of part decides which engine checks it:
//!
//! | part | method | folder |
//! |---|---|---|
//! | a register whose values are written once | sorting ([`Engine::Distinct`]) | `register/` |
//! | a register with versions | the order of the versions, if that works ([`Engine::Versions`]) | `register/` |
//! | a queue or stack that gets each element once | sorting ([`Engine::Queue`], [`Engine::Stack`]) | `collections/` |
//! | a priority queue that gets each element once | sorting ([`Engine::PriorityQueue`]) | `collections/` |
//! | any queue | a search for the put of each take ([`Engine::QueuePairs`]) | `collections/` |
//! | a set that only grows | sorting ([`Engine::Growing`]) | `collections/` |
//! | a counter | a beam search, which reports count as [`Engine::DepthFirst`] | `counter/` |
//! | any register | a frontier of configurations ([`Engine::Frontier`]) | `register/frontier/` |
//! | any object | a depth-first search ([`Engine::DepthFirst`]) | `depth_first/` |
//!
//! The last two engines take turns with growing budgets, because each of them is sometimes far too slow where the
//! other is quick. A verdict comes with its reason: [an order](verify()), [a few operations that contradict each
//! other](minimal_core()), or the limit that was reached.
//!
//! # In reading order
//!
//! - [`common`] has the types that all engines share. Its `untyped_object.rs` replaces operations and states by
//!   numbers, so that each engine is compiled once for all objects.
//! - `verify.rs` is the definition of linearizability as code.
//! - `preparation/` splits a history into parts, and orders calls and returns that have equal times.
//! - `depth_first/` is the engine to read first. For a user's model in another process, its `in_batches.rs` asks for
//!   many steps at once. The other engines are faster for special objects.
//! - `minimal_core/` explains a violation, and `levels/` checks the levels that are weaker than linearizability.
//!
//! # Invariants
//!
//! - Every engine has the same verdict as a search through all orders. Tested in `traces/consistency/tests`, where
//!   `metamorphic.rs` also changes histories in ways that must not change the verdict.
//! - No engine is trusted with a pass: `consistency` reports a history as linearizable only after [`verify()`] has
//!   accepted the order.
//! - A limit leads to [`Verdict::Unknown`], and never to a pass or a violation.

mod collections;
pub mod common;
mod counter;
mod depth_first;
mod levels;
mod minimal_core;
mod preparation;
mod register;
mod verify;

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};

use base::sort::SharedSort;
use rayon::prelude::*;
use rustc_hash::FxHashMap;

pub use common::budget::{Limits, Reason};
pub use common::history::{Entry, PENDING};
pub use common::object::{Access, Discipline, Edit, Growth, Object, Transfer};
pub use levels::{Level, LevelVerdict, RequiredOrder, check_level, verify_sequential};
pub use minimal_core::{Core, minimal_core, minimal_core_with};
pub use verify::{InvalidOrder, verify};

pub use common::untyped_object::{Typed, Untyped};
pub use levels::{has_guarantees, level_untyped, verify_sequential_untyped};
pub use minimal_core::core_untyped;
pub use verify::verify_untyped;

use common::budget::Budget;
use common::outcome::Outcome;
use levels::check_as_a_whole;
use preparation::equal_times::Ties;
use register::{
    Register, distinct_values, frontier, guessed_reads_from, order_by_version,
    violations_in_unambiguous_values,
};

/// An algorithm that checks one part of a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Engine {
    /// Checks registers in which every observed value is written once, in O(n log n).
    Distinct,
    /// Checks registers with versions, in O(n log n). Tries only the order of the versions, and never reports
    /// a violation, because versions may be recorded wrongly.
    Versions,
    /// Checks queues into which every element is put once, in O(n log n).
    Queue,
    /// Checks stacks onto which every element is put once.
    Stack,
    /// Checks priority queues into which every element is put once, in O(n log n).
    PriorityQueue,
    /// Checks sets that only grow, in O(n log n) plus the total length of the reads.
    Growing,
    /// Checks any queues. Searches for the put that belongs to each take.
    QueuePairs,
    /// Checks any registers. Follows all ways in which the operations can have taken effect, from each call
    /// or return to the next one.
    Frontier,
    /// Checks any object. Tries orders one after the other, and backtracks.
    DepthFirst,
}

impl Engine {
    /// Every engine, the fastest first.
    pub const ALL: [Engine; 9] = [
        Engine::Distinct,
        Engine::Versions,
        Engine::Queue,
        Engine::Stack,
        Engine::PriorityQueue,
        Engine::Growing,
        Engine::QueuePairs,
        Engine::Frontier,
        Engine::DepthFirst,
    ];

    /// Name of the engine in reports.
    pub fn name(self) -> &'static str {
        match self {
            Engine::Distinct => "register-distinct",
            Engine::Versions => "register-versions",
            Engine::Queue => "queue-distinct",
            Engine::Stack => "stack-distinct",
            Engine::PriorityQueue => "priority-queue-distinct",
            Engine::Growing => "growing-set",
            Engine::QueuePairs => "queue-pairs",
            Engine::Frontier => "register-frontier",
            Engine::DepthFirst => "depth-first",
        }
    }
}

/// The verdict on a history. Operations are given as indices in the history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The history is linearizable. Holds one order for each part of the history that was checked separately.
    Linearizable(Vec<Vec<u32>>),
    /// The history is not linearizable: no order explains these operations.
    NotLinearizable(Contradiction),
    /// A limit was reached before there was a verdict.
    Unknown(Reason),
}

/// Operations that cannot be ordered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contradiction {
    /// All operations of the part of the history that cannot be ordered.
    pub members: Vec<u32>,
    /// Members that are probably enough to show the contradiction. [`minimal_core()`] finds out for certain.
    pub suspects: Vec<u32>,
}

/// A verdict, and how much work it took.
#[derive(Clone, Debug)]
pub struct Report {
    /// Whether the history is linearizable, with the reason.
    pub verdict: Verdict,
    /// Number of parts that each engine of [`Engine::ALL`] has checked. If the history is not linearizable,
    /// only the part that shows this is counted.
    pub engines: [usize; Engine::ALL.len()],
    /// Number of parts that were checked separately.
    pub parts: usize,
    /// Whether the history was divided by key, so that each part contains the operations on one key.
    pub is_by_key: bool,
    /// Number of steps of the engines that search.
    pub steps: u64,
    /// Wall-clock time of the check.
    pub elapsed: Duration,
}

impl Report {
    /// Returns the report of a check that a limit has ended outside of the engines.
    fn unknown(reason: Reason) -> Report {
        Report {
            verdict: Verdict::Unknown(reason),
            engines: [0; Engine::ALL.len()],
            parts: 0,
            is_by_key: false,
            steps: 0,
            elapsed: Duration::ZERO,
        }
    }

    /// The engines that checked at least one part of the history, the fastest first.
    pub fn engines(&self) -> impl Iterator<Item = Engine> {
        let used = Engine::ALL.into_iter().zip(self.engines);
        used.filter(|(_, parts)| *parts > 0).map(|(engine, _)| engine)
    }
}

/// Shared with the thread that waits for a verdict: a flag to interrupt the work, and counters of progress.
#[derive(Debug, Default)]
pub struct Attention {
    /// Set this flag to end the work.
    pub interrupt: AtomicBool,
    /// Number of operations in the parts that were checked so far.
    pub operations: AtomicU64,
    /// Number of parts that were checked so far.
    pub parts: AtomicU64,
    /// Number of parts that have to be checked, or 0 until the history is split.
    pub all_parts: AtomicU64,
}

/// Checks whether a history is linearizable, on all threads.
pub fn check<T: Object>(object: &T, history: &[Entry<T::Operation>], limits: &Limits) -> Report {
    check_with(object, history, &[], limits, &Attention::default())
}

/// Like [`check()`], but reports its progress in `attention`, and can be interrupted through it.
///
/// `processes` has the caller of each operation, or is empty if the callers are unknown. A process waits for
/// its answer before it calls again. Its operations are therefore in sequence even if one returns at the very
/// time at which the next is called.
pub fn check_with<T: Object>(
    object: &T,
    history: &[Entry<T::Operation>],
    processes: &[u32],
    limits: &Limits,
    attention: &Attention,
) -> Report {
    let (typed, numbered) = Typed::new(object, history);
    check_untyped(&typed, &numbered, processes, limits, attention)
}

/// Like [`check_with`], for a type-erased object.
pub fn check_untyped(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    processes: &[u32],
    limits: &Limits,
    attention: &Attention,
) -> Report {
    let began = Instant::now();
    let budget = Budget::new(limits, Some(&attention.interrupt));
    let report = check_by_process(object, history, processes, &budget, attention);
    Report { steps: budget.steps(), elapsed: began.elapsed(), ..report }
}

/// Checks a history by the times of its operations. If a process returns and calls again at the same time,
/// the return comes first.
fn check_by_process(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    processes: &[u32],
    budget: &Budget<'_>,
    attention: &Attention,
) -> Report {
    let Some(ties) = Ties::find(history, processes) else {
        return check_by_time(object, history, budget, attention);
    };
    // Tries assumptions about the order of returns and calls at the same time, until one of them leads to a
    // verdict. An order counts only if it keeps the sequence of every process, and a violation only if the
    // assumption is certainly true.
    for assumed in ties.assumptions() {
        let report = match ties.resolved(history, assumed, budget) {
            Ok(resolved) => check_by_time(object, &resolved, budget, attention),
            Err(reason) => return Report::unknown(reason),
        };
        match &report.verdict {
            Verdict::Linearizable(orders) => match ties.allow(history, orders, budget) {
                Ok(true) => return report,
                Ok(false) => {}
                Err(reason) => return Report::unknown(reason),
            },
            Verdict::NotLinearizable(_) if assumed.is_guess() => budget.reopen(),
            _ => return report,
        }
    }
    let (parts, is_by_key) = preparation::independent_parts::split(object, history);
    let verdict = match check_as_a_whole(object, history, processes, RequiredOrder::Time, budget) {
        Outcome::Linearizable(order) => Verdict::Linearizable(of_parts(&parts, &order)),
        Outcome::Violation(suspects) => {
            let members = (0..history.len() as u32).collect();
            Verdict::NotLinearizable(Contradiction { members, suspects })
        }
        Outcome::Unknown(reason) => Verdict::Unknown(reason),
    };
    let mut engines = [0; Engine::ALL.len()];
    engines[Engine::DepthFirst as usize] = 1;
    Report { verdict, engines, parts: parts.len(), is_by_key, steps: 0, elapsed: Duration::ZERO }
}

/// Splits an order of all operations into one order for each part.
fn of_parts(parts: &[Vec<u32>], order: &[u32]) -> Vec<Vec<u32>> {
    let mut part_of = FxHashMap::default();
    for (part, members) in parts.iter().enumerate() {
        part_of.extend(members.iter().map(|&member| (member, part)));
    }
    let mut orders = vec![Vec::new(); parts.len()];
    order.iter().for_each(|place| orders[part_of[place]].push(*place));
    orders
}

/// Checks each part of a history separately. Only the times of the operations matter: if one returns at the
/// time at which another is called, the two are concurrent, even if one process called both.
fn check_by_time(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    budget: &Budget<'_>,
    attention: &Attention,
) -> Report {
    let (mut parts, is_by_key) = preparation::independent_parts::split(object, history);
    parts.sort_cold_by_key(|part| std::cmp::Reverse(part.len()));
    attention.all_parts.store(parts.len() as u64, Relaxed);
    attention.operations.store(0, Relaxed);
    attention.parts.store(0, Relaxed);
    let count = |part: &[u32]| {
        attention.operations.fetch_add(part.len() as u64, Relaxed);
        attention.parts.fetch_add(1, Relaxed);
    };
    let run = |(place, part): (usize, &Vec<u32>)| {
        let mut budget = budget.of_turn(0, place);
        if budget.is_decided() || budget.exhausted().is_some() || budget.check_limits().is_err() {
            return None;
        }
        let (outcome, engine) = check_part(object, history, part, place, &mut budget);
        if let Outcome::Violation(_) = outcome {
            budget.decide();
        }
        count(part);
        Some(PartOutcome { outcome, engine, turn: budget.turn() })
    };
    let outcomes: Vec<Option<PartOutcome>> = match (&parts[..], object.remote()) {
        (parts, Some(remote)) => {
            let mut outcomes = Vec::from_iter(parts.iter().map(|_| None));
            let mut tell = |part: usize, outcome| {
                count(&parts[part]);
                outcomes[part] = Some(PartOutcome { outcome, engine: Engine::DepthFirst, turn: 0 });
            };
            depth_first::in_batches::search(object, remote, history, parts, budget, &mut tell);
            outcomes
        }
        // Checks a single part on this thread, because starting others takes longer than checking most parts.
        ([part], None) => vec![run((0, part))],
        (parts, None) => parts.par_iter().enumerate().with_max_len(1).map(run).collect(),
    };
    let (verdict, engines) = conclude(&parts, outcomes, budget);
    Report { verdict, engines, parts: parts.len(), is_by_key, steps: 0, elapsed: Duration::ZERO }
}

/// The outcome of checking one part of a history. A part has the operations on one key, or all operations if some
/// of them have no key.
struct PartOutcome {
    outcome: Outcome,
    engine: Engine,
    /// Position of the turn in which the outcome was found. A turn is one attempt to check a part; see
    /// [`Budget`]. The violation with the earliest turn is reported.
    turn: u64,
}

/// Combines the outcomes of the parts into one verdict, and counts the parts that each engine has checked. A
/// part without an outcome was not finished. If there are several violations, reports the one with the least
/// [`PartOutcome::turn`], so that every run reports the same.
fn conclude(
    parts: &[Vec<u32>],
    outcomes: Vec<Option<PartOutcome>>,
    budget: &Budget<'_>,
) -> (Verdict, [usize; Engine::ALL.len()]) {
    let mut engines = [0; Engine::ALL.len()];
    let violations = outcomes.iter().zip(parts).filter_map(|(part, members)| match part {
        Some(PartOutcome { outcome: Outcome::Violation(suspects), engine, turn }) => {
            Some((turn, engine, members, suspects))
        }
        _ => None,
    });
    if let Some((_, engine, members, suspects)) = violations.min_by_key(|(turn, ..)| *turn) {
        engines[*engine as usize] = 1;
        let (members, suspects) = (members.clone(), suspects.clone());
        return (Verdict::NotLinearizable(Contradiction { members, suspects }), engines);
    }
    let mut orders = Vec::with_capacity(outcomes.len());
    let mut unknown = None;
    for part in outcomes {
        match part {
            Some(PartOutcome { outcome: Outcome::Linearizable(order), engine, .. }) => {
                engines[engine as usize] += 1;
                orders.push(order);
            }
            Some(PartOutcome { outcome: Outcome::Unknown(reason), engine, .. }) => {
                engines[engine as usize] += 1;
                unknown = Some(reason);
            }
            _ => unknown = unknown.or(budget.exhausted()).or(Some(Reason::Interrupt)),
        }
    }
    match budget.exhausted().or(unknown) {
        Some(reason) if unknown.is_some() => (Verdict::Unknown(reason), engines),
        _ => (Verdict::Linearizable(orders), engines),
    }
}

/// Two engines take turns to search for an order, until one of them reaches a verdict. This is the number of steps
/// that each engine has in its first turn, however small the part is, so that most small parts need only one turn.
const FIRST_TURN_STEPS: u64 = 2_000;

/// Further steps in the first turn for each operation of the part, because even an easy order takes a few for each.
const FIRST_TURN_STEPS_PER_OPERATION: u64 = 8;

/// Factor by which the maximum number of steps of an engine grows each time that it gets another turn to search. Each
/// turn starts from the beginning, and with this factor all earlier turns add only a seventh to the last.
const TURN_GROWTH: u64 = 8;

/// Maximum number of steps of a short depth-first search, for each operation of the part. This search finds the
/// easy orders, before two engines take turns to search for the others.
const SHORT_SEARCH_STEPS: u64 = 2;

/// Maximum number of pending operations with which the short depth-first search is tried. With more of them,
/// it hardly ever finds an order.
const MOST_PENDING: usize = 64;

/// Checks one part of a history with the fastest engine that applies. `place` is the index of the part. If
/// engines have to take turns, `budget` becomes the budget of the turn in which the outcome is found.
fn check_part(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    members: &[u32],
    place: usize,
    budget: &mut Budget<'_>,
) -> (Outcome, Engine) {
    let mut register = Register::new(object, history, members);
    if let Some(outcome) = register.as_ref().and_then(distinct_values::decide) {
        return (outcome, Engine::Distinct);
    }
    if let Some(outcome) =
        register.as_ref().and_then(|register| order_by_version::decide(register, history))
    {
        return (outcome, Engine::Versions);
    }
    let by_values = |register: &Register| {
        budget.check_before(0..members.len()).ok()?;
        violations_in_unambiguous_values::refute(register)
            .or_else(|| guessed_reads_from::decide(register, budget))
    };
    if let Some(outcome) = register.as_ref().and_then(by_values) {
        return (outcome, Engine::Distinct);
    }
    if let Some(decided) = of_collection(object, history, members, budget) {
        return decided;
    }
    if let Some(outcome) = counter::decide(object, history, members, budget) {
        return (outcome, Engine::DepthFirst);
    }
    if let Err(reason) = budget.check_before(0..members.len()) {
        return (Outcome::Unknown(reason), Engine::DepthFirst);
    }
    if register.as_ref().is_some_and(|register| register.pending() <= MOST_PENDING) {
        let mut short_search = budget.allowance(SHORT_SEARCH_STEPS * members.len() as u64);
        let outcome = depth_first::search(object, history, members, &mut short_search);
        if let Outcome::Linearizable(_) = outcome {
            return (outcome, Engine::DepthFirst);
        }
    }
    let mut steps = FIRST_TURN_STEPS + FIRST_TURN_STEPS_PER_OPERATION * members.len() as u64;
    let mut turn = 0;
    loop {
        turn += 1;
        *budget = budget.of_turn(turn, place);
        if let Err(reason) = budget.check_before(0..members.len()) {
            return (Outcome::Unknown(reason), Engine::DepthFirst);
        }
        if let Some(of_register) = &register {
            match frontier::search(of_register, &mut budget.allowance(steps)) {
                Some(Outcome::Unknown(reason)) if budget.exhausted().is_some() => {
                    return (Outcome::Unknown(reason), Engine::Frontier);
                }
                Some(Outcome::Unknown(_)) => {}
                Some(outcome) => return (outcome, Engine::Frontier),
                None => register = None,
            }
        }
        let most = if register.is_some() { steps } else { u64::MAX };
        match depth_first::search(object, history, members, &mut budget.allowance(most)) {
            Outcome::Unknown(Reason::Steps) if budget.goes_on() => {}
            outcome => return (outcome, Engine::DepthFirst),
        }
        steps = steps.saturating_mul(TURN_GROWTH);
    }
}

/// Checks queues, stacks, priority queues and sets that only grow. Returns `None` for all other operations, or if these
/// engines reach no verdict.
fn of_collection(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    members: &[u32],
    budget: &Budget<'_>,
) -> Option<(Outcome, Engine)> {
    let growing = || collections::growing_set::decide(object, history, members);
    collections::decide(object, history, members, budget)
        .or_else(|| Some((growing()?, Engine::Growing)))
}

/// Checks with one engine only, on one thread. Returns `None` if the engine cannot check these operations.
/// For tests and comparisons.
pub fn check_by<T: Object>(
    engine: Engine,
    object: &T,
    history: &[Entry<T::Operation>],
    limits: &Limits,
) -> Option<Verdict> {
    let (typed, numbered) = Typed::new(object, history);
    by_engine(engine, &typed, &numbered, limits)
}

fn by_engine(
    engine: Engine,
    object: &dyn Untyped,
    history: &[Entry<u32>],
    limits: &Limits,
) -> Option<Verdict> {
    let budget = Budget::new(limits, None);
    let members: Vec<u32> = (0..history.len() as u32).collect();
    let mut allowance = budget.allowance(u64::MAX);
    let outcome = match engine {
        Engine::Distinct => distinct_values::decide(&Register::new(object, history, &members)?)?,
        Engine::Versions => {
            order_by_version::decide(&Register::new(object, history, &members)?, history)?
        }
        Engine::Queue
        | Engine::Stack
        | Engine::PriorityQueue
        | Engine::Growing
        | Engine::QueuePairs => {
            of_collection(object, history, &members, &budget).filter(|(_, used)| *used == engine)?.0
        }
        Engine::Frontier => {
            frontier::search(&Register::new(object, history, &members)?, &mut allowance)?
        }
        Engine::DepthFirst => depth_first::search(object, history, &members, &mut allowance),
    };
    Some(match outcome {
        Outcome::Linearizable(order) => Verdict::Linearizable(vec![order]),
        Outcome::Violation(suspects) => {
            Verdict::NotLinearizable(Contradiction { members, suspects })
        }
        Outcome::Unknown(reason) => Verdict::Unknown(reason),
    })
}
