//! Questions about liveness, and the reports that answer them.

use super::analysis::{FirstLeaders, Outlook};
use super::handlers::Undecided;
use super::lasting_run::{AtRest, FinalNetwork, Loop, Move};
use super::rest::Order;
use super::untyped_actors::GoalInfo;
use crate::search::spaces::interned::LocalStates;
use crate::system::Links;

/// The states in which the faults end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Starts {
    /// Every reachable state.
    Any,
    /// States in which all follow one leader, which has this index if one is given.
    Led(Option<usize>),
}

/// A question about liveness: which network lasts, and from which states on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LivenessQuestion {
    /// Pairs of actors that reach each other.
    pub links: Links,
    /// Sets of actors that are down for ever, each as a bitmask. The verdict is the worst for any of these sets.
    pub down: Vec<u8>,
    /// The states in which the faults end.
    pub starts: Starts,
}

/// A run that misses a goal for ever. `W` is the way to the state in which the faults end.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Lasso<W> {
    /// The way to the state in which the faults end.
    pub way: W,
    /// The network from then on.
    pub network: FinalNetwork,
    /// Order within the first rest.
    pub order: Order,
    /// Events after the faults, including one pass through the loop.
    pub moves: Vec<Move>,
    /// The loop at the end of the events.
    pub repeats: Loop,
}

/// Verdict on one goal in one network.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct GoalReport<W> {
    /// The goal.
    pub goal: GoalInfo,
    /// The verdict.
    pub outlook: Outlook,
    /// How the verdict depends on who leads when the faults end.
    pub first_leaders: FirstLeaders,
    /// Number of distinct states after the first rest, or after the goal's command.
    pub starts: u64,
    /// Number of distinct states that follow, including the starts.
    pub states: u64,
    /// Number of steps whose result depends on the order within the rest. Both results were explored.
    pub order_mattered: u64,
    /// A run that misses the goal, unless the goal is always reached or the verdict is open.
    pub lasso: Option<Lasso<W>>,
    /// With [`Undecided::Restless`], a state and the first ones that follow it, each after one message or timer.
    pub unrest: Vec<AtRest>,
}

impl<W> GoalReport<W> {
    /// Converts the way to the state in which the faults end.
    pub fn map<V>(self, convert: impl FnOnce(W) -> V) -> GoalReport<V> {
        let GoalReport {
            goal,
            outlook,
            first_leaders,
            starts,
            states,
            order_mattered,
            lasso,
            unrest,
        } = self;
        let lasso = lasso.map(|Lasso { way, network, order, moves, repeats }| Lasso {
            way: convert(way),
            network,
            order,
            moves,
            repeats,
        });
        GoalReport { goal, outlook, first_leaders, starts, states, order_mattered, lasso, unrest }
    }

    pub(super) fn undecided(goal: GoalInfo, reason: Undecided) -> Self {
        GoalReport {
            goal,
            outlook: Outlook::Undecided(reason),
            first_leaders: FirstLeaders::default(),
            starts: 0,
            states: 0,
            order_mattered: 0,
            lasso: None,
            unrest: Vec::new(),
        }
    }
}

/// A state in which the faults end.
pub(super) struct End<'a> {
    /// Index among all local states of the scope.
    pub(super) state: usize,
    pub(super) found: &'a LocalStates,
    /// The leader that all follow as a bitmask; 0 if there is none.
    pub(super) leader: u8,
}
