//! Consistency levels that are weaker than linearizability, checked on the history as a whole.
//!
//! - *Sequential consistency* (Lamport 1979): there is one order of all operations that the object allows,
//!   and that keeps the order of each process. Times of different processes are not compared. Unlike
//!   linearizability, sequential consistency of every key does not imply that of the whole history.
//! - The *session guarantees* (Terry et al. 1994; in the terms of Viotti and Vukolić 2016) are about
//!   registers. There is an order of all writes, the *arbitration*. Every read sees some set of writes, and
//!   returns the last one of its key in that order, or the initial value. The guarantees restrict what a read
//!   sees:
//!   - *read your writes*: a read sees the earlier writes of its session;
//!   - *monotonic reads*: a read sees everything that earlier reads of its session saw;
//!   - *monotonic writes*: the arbitration keeps the order of the writes of a session, and a read that
//!     sees a write also sees the earlier writes of its session;
//!   - *writes follow reads*: a write comes in the arbitration after everything that earlier reads of its
//!     session saw, and a read that sees the write also sees all these earlier writes.
//!
//! A compare-and-set is a read followed by a write. In the arbitration, its write comes after the write whose
//! value it read, but not necessarily right after it. Each level is checked independently. Every linearizable
//! history is sequentially consistent, and every sequentially consistent history keeps all four guarantees.

mod order_constraints_from_reads;
mod sequential;
mod session_guarantees;
mod split_into_sessions;
mod topological_order;
mod verify_sequential_order;

use super::{Attention, Verdict, check_untyped};
use crate::common::budget::{Budget, Limits, Reason};
use crate::common::history::Entry;
use crate::common::object::Object;
use crate::common::outcome::Outcome;
use crate::common::untyped_object::{Typed, Untyped};
use crate::preparation::unwritten_values;

pub use sequential::RequiredOrder;
pub(super) use sequential::check as check_as_a_whole;
pub use verify_sequential_order::verify_sequential;
pub use verify_sequential_order::verify_sequential_untyped;

/// A consistency level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Level {
    /// There is one order of all operations that the object allows and that keeps real time.
    Linearizable,
    /// There is one order of all operations that the object allows and that keeps the order of each process.
    Sequential,
    /// A session sees its own writes.
    ReadYourWrites,
    /// A read of a session sees everything that earlier reads of the session saw.
    MonotonicReads,
    /// The writes of a session take effect in the order in which the session called them.
    MonotonicWrites,
    /// A write takes effect after everything that its session has read.
    WritesFollowReads,
}

impl Level {
    /// All levels, the strongest first.
    pub const ALL: [Level; 6] = [
        Level::Linearizable,
        Level::Sequential,
        Level::ReadYourWrites,
        Level::MonotonicReads,
        Level::MonotonicWrites,
        Level::WritesFollowReads,
    ];

    /// Name of the level on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Level::Linearizable => "linearizable",
            Level::Sequential => "sequential",
            Level::ReadYourWrites => "read-your-writes",
            Level::MonotonicReads => "monotonic-reads",
            Level::MonotonicWrites => "monotonic-writes",
            Level::WritesFollowReads => "writes-follow-reads",
        }
    }

    /// Finds a level by its name on the command line.
    pub fn named(name: &str) -> Option<Level> {
        Level::ALL.into_iter().find(|level| level.name() == name)
    }
}

/// The verdict on one level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LevelVerdict {
    /// The history keeps the level. For [`Level::Sequential`], this holds an order of all operations; for
    /// other levels, `None`.
    Yes(Option<Vec<u32>>),
    /// The history violates the level. These operations show why; the list is empty if the violation was
    /// found only by trying all orders.
    No(Vec<u32>),
    /// A limit was reached before there was a verdict.
    Unknown(Reason),
    /// The level is not defined for this object: the session guarantees are about registers.
    Undefined,
}

/// Maximum number of steps of the first attempt to check a session guarantee. If the attempt needs more, the
/// checker looks for a sequentially consistent order next, because a history with such an order keeps every
/// guarantee.
const FIRST_STEPS: u64 = 50_000;

/// Checks whether a history keeps a consistency level. `processes` has the caller of each operation.
pub fn check_level<T: Object>(
    level: Level,
    object: &T,
    history: &[Entry<T::Operation>],
    processes: &[u32],
    limits: &Limits,
    attention: &Attention,
) -> LevelVerdict {
    let (typed, numbered) = Typed::new(object, history);
    level_untyped(level, &typed, &numbered, processes, limits, attention)
}

/// Whether the session guarantees are defined for these operations.
pub fn has_guarantees(object: &dyn Untyped, history: &[Entry<u32>]) -> bool {
    session_guarantees::is_defined(object, history)
}

/// Like [`check_level`], for a type-erased object.
pub fn level_untyped(
    level: Level,
    object: &dyn Untyped,
    history: &[Entry<u32>],
    processes: &[u32],
    limits: &Limits,
    attention: &Attention,
) -> LevelVerdict {
    if level != Level::Linearizable
        && let Some(place) = unwritten_values::find_at_any_time(object, history)
    {
        let is_defined = level == Level::Sequential || object.initial_value().is_some();
        return if is_defined { LevelVerdict::No(vec![place]) } else { LevelVerdict::Undefined };
    }
    match level {
        Level::Linearizable => {
            match check_untyped(object, history, processes, limits, attention).verdict {
                Verdict::Linearizable(_) => LevelVerdict::Yes(None),
                Verdict::NotLinearizable(contradiction) => LevelVerdict::No(contradiction.suspects),
                Verdict::Unknown(reason) => LevelVerdict::Unknown(reason),
            }
        }
        Level::Sequential => {
            let budget = Budget::new(limits, Some(&attention.interrupt));
            match check_as_a_whole(object, history, processes, RequiredOrder::Sessions, &budget) {
                Outcome::Linearizable(order) => LevelVerdict::Yes(Some(order)),
                Outcome::Violation(places) => LevelVerdict::No(places),
                Outcome::Unknown(reason) => LevelVerdict::Unknown(reason),
            }
        }
        guarantee => {
            let most = limits.steps.map_or(FIRST_STEPS, |most| most.min(FIRST_STEPS));
            let few = Limits { steps: Some(most), ..limits.clone() };
            let budget = || Budget::new(&few, Some(&attention.interrupt));
            let kept = session_guarantees::check(guarantee, object, history, processes, &budget());
            if kept != LevelVerdict::Unknown(Reason::Steps) {
                return kept;
            }
            // Looks for a sequentially consistent order, which may be easier to find. A history with such an
            // order keeps every guarantee.
            let order =
                check_as_a_whole(object, history, processes, RequiredOrder::Sessions, &budget());
            if let Outcome::Linearizable(_) = order {
                return LevelVerdict::Yes(None);
            }
            let budget = Budget::new(limits, Some(&attention.interrupt));
            session_guarantees::check(guarantee, object, history, processes, &budget)
        }
    }
}
