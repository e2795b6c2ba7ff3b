//! The question about a history of transactions, and the assumptions under which it is answered.

use std::time::{Duration, Instant};

use super::level::Level;
use linearize::Limits;

/// Time that the other levels get by default, even after a quick verdict. A user hardly notices this delay.
const USUAL_TIME_FOR_OTHERS: Duration = Duration::from_millis(500);

/// A fact about the order of a register's values that the user knows of the system. Without assumptions, every order
/// is considered. An assumption can only turn a level from kept to broken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Assumption {
    /// A value that a transaction writes is later than the one that it has read from the same key.
    WritesFollowReads,
    /// A process never sees or writes an earlier value of a key than it did before.
    SequentialKeys,
    /// A transaction never sees or writes an earlier value of a key than one that returned before its call.
    LinearizableKeys,
}

impl Assumption {
    /// All assumptions.
    pub const ALL: &[Assumption] =
        &[Assumption::WritesFollowReads, Assumption::SequentialKeys, Assumption::LinearizableKeys];

    /// Returns the name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Assumption::WritesFollowReads => "writes-follow-reads",
            Assumption::SequentialKeys => "sequential-keys",
            Assumption::LinearizableKeys => "linearizable-keys",
        }
    }

    /// Says what is assumed.
    pub fn summary(self) -> &'static str {
        match self {
            Assumption::WritesFollowReads => {
                "a value is later than the one that its transaction read from the key"
            }
            Assumption::SequentialKeys => "each process sees the values of a key in their order",
            Assumption::LinearizableKeys => {
                "the values of a key are seen and written in the order of real time"
            }
        }
    }
}

/// Options for [`judge`](super::judge()).
#[derive(Clone, Debug)]
pub struct Options {
    /// The level that is decided first, and that may use all the time of `limits`.
    pub level: Level,
    /// Facts about the order of the values of registers.
    pub assumptions: Vec<Assumption>,
    /// Whether registers may have any initial values. A level is then kept if some values explain the history.
    pub any_initial: bool,
    /// Limits for all work.
    pub limits: Limits,
    /// Time for the other levels, once `level` has its verdict. If absent, as long as the verdict took, or half a second
    /// if that is more. A large history is then not searched for stronger levels if `level` is weaker than snapshot
    /// isolation.
    pub time_for_others: Option<Duration>,
}

impl Default for Options {
    fn default() -> Options {
        Options {
            level: Level::STRICT_SERIALIZABLE,
            assumptions: Vec::new(),
            any_initial: false,
            limits: Limits::default(),
            time_for_others: None,
        }
    }
}

impl Options {
    /// Returns the time for the other levels after a verdict that `took` this long.
    pub(super) fn time_after(&self, took: Duration) -> Duration {
        self.time_for_others.unwrap_or(took.max(USUAL_TIME_FOR_OTHERS))
    }

    /// Returns the limits for the rest of a work that has begun at this time, with at most `steps` and `time`.
    pub(super) fn limits_since(
        &self,
        began: Instant,
        steps: Option<u64>,
        time: Option<Duration>,
    ) -> Limits {
        let left = self.limits.time.map(|time| time.saturating_sub(began.elapsed()));
        Limits {
            time: left.into_iter().chain(time).min(),
            memory: self.limits.memory,
            steps: self.limits.steps.into_iter().chain(steps).min(),
        }
    }
}
