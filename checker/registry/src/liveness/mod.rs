//! Liveness for code that does not know the protocol's types: verdicts, and runs that end in a loop.

mod after_faults;

use checker::Verdict;
use checker::search::Path;
use checker::search::liveness::{FirstLeaders, GoalInfo, Outlook};

pub(crate) use self::after_faults::{AfterFaults, describe, unrest};
pub use self::after_faults::{LoopView, is_after_faults};
use crate::view::{EventView, StateView};

/// Verdict on one goal in one network.
#[derive(Clone, Debug)]
pub struct GoalView {
    /// The goal.
    pub goal: GoalInfo,
    /// The verdict.
    pub outlook: Outlook,
    /// How the verdict depends on who leads when the faults end.
    pub first_leaders: FirstLeaders,
    /// Number of distinct states in which the question starts.
    pub starts: u64,
    /// Number of distinct states that follow, including the starts.
    pub states: u64,
    /// Number of steps whose result depends on the order of messages and fast timers. Both results were explored.
    pub order_mattered: u64,
    /// A run that misses the goal for ever, unless the goal is always reached or the verdict is open.
    pub lasso: Option<LassoView>,
    /// If the actors never come to rest, the first messages and timers that keep them busy.
    pub unrest: Option<Path<StateView, EventView>>,
}

impl GoalView {
    /// Returns the verdict of a check. With `surely`, a goal that needs luck is violated.
    pub fn verdict(&self, surely: bool) -> Verdict {
        match self.outlook {
            Outlook::WithLuck { .. } if surely => Verdict::Violated,
            Outlook::Always { .. } | Outlook::WithLuck { .. } => Verdict::Holds,
            Outlook::Never => Verdict::Violated,
            _ => Verdict::Inconclusive,
        }
    }

    /// Says in a few words whether the goal is reached, and how soon.
    pub fn summary(&self) -> String {
        match self.outlook {
            Outlook::Always { .. } if self.starts == 0 => "not asked, no leader lasts".to_owned(),
            Outlook::Always { rounds: Some(0) } => "always, at once".to_owned(),
            Outlook::Always { rounds: Some(1) } => "always, within 1 round of timeouts".to_owned(),
            Outlook::Always { rounds: Some(rounds) } => {
                format!("always, within {rounds} rounds of timeouts")
            }
            Outlook::Always { rounds: None } => "always, but after any number of rounds".to_owned(),
            Outlook::WithLuck { mean_rounds } => {
                format!("with luck, in {mean_rounds:.1} rounds on average")
            }
            Outlook::Never => "never, from some states".to_owned(),
            _ => "inconclusive".to_owned(),
        }
    }
}

/// A path that ends in a loop.
#[derive(Clone, Debug)]
pub struct LassoView {
    /// All steps: the scope's script, the faults, their end, and one pass through the loop.
    pub path: Path<StateView, EventView>,
    /// Number of steps at the beginning of the path that belong to the scope's script.
    pub prefix_steps: usize,
    /// The loop at the end of the path.
    pub repeats: LoopView,
}
