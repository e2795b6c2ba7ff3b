//! The nodes of a design with their environment and properties, as a search needs them.

use std::borrow::Cow;
use std::sync::Arc;

use adapter::{IMPOSSIBLE, NO_ERROR};
use checker::system::{
    Condition, Course, Environment, Event, HistoryBound, MessageTest, Property, Protocol, Purpose,
    Standing, Step, SystemState, View, Witness,
};
use smallvec::SmallVec;
use stateright::actor::Id;

use crate::actor::Node;
use crate::code::{Call, Code};
use crate::declaration::{ClaimKind, Crash, Declaration, MOST};
use crate::events::{CRASH_WITHIN, Message, Phase, State, Timer, choice_of};
use crate::signals::Signals;
use crate::values::Value;
use crate::verdicts::Evidence;
use crate::world::World;

/// The fewest nodes of a role among which a majority can do without one.
const SMALLEST_CLUSTER: usize = 3;

/// Number of nodes, with the history, that a property can read without an allocation. Larger designs are rare.
const USUAL_PARTS: usize = 16;

/// Decides whether the goal with an index can still be reached from a state.
pub(crate) trait Prospects: Send + Sync {
    /// Whether no way is left, whichever of the undeclared actions are fair.
    fn is_lost(&self, goal: usize, state: &SystemState<Designed>) -> bool;

    /// Whether the goal is neither lost, nor within reach of the actions that are declared fair.
    fn is_undecided(&self, goal: usize, state: &SystemState<Designed>) -> bool;
}

/// A design within bounds.
#[derive(Clone)]
pub(crate) struct Designed {
    pub(crate) declaration: &'static Declaration,
    pub(crate) code: Code,
    pub(crate) signals: &'static Signals,
    pub(crate) nodes: Vec<Node>,
    pub(crate) environment: Environment,
    pub(crate) history: Value,
    /// `None` in a design without timers.
    pub(crate) drift: Option<u8>,
    /// Whether a node can reserve a crash for a later step.
    pub(crate) reserves_crashes: bool,
    /// `None` in a system that looks for a goal, whose actions have no bounds.
    pub(crate) goals: Option<Arc<dyn Prospects>>,
}

impl Designed {
    pub(crate) fn name(&self, node: usize) -> &'static str {
        &self.code.setup.nodes[node].0
    }

    /// Evaluates any property. Returns `None` after an error, while a node has no value, and in any other state at which
    /// the property must not look.
    pub(crate) fn judge(&self, property: usize, state: &SystemState<Designed>) -> Option<bool> {
        let claim = &self.declaration.properties[property];
        // The message of such a step has left the network, but has had no effect yet.
        let is_choosing = || state.running().any(|(_, node)| choice_of(Some(node)).is_some());
        if state.aux.error.is_some() || claim.reads_messages && is_choosing() {
            return None;
        }
        let mut parts = SmallVec::<Value, USUAL_PARTS>::new();
        for value in values(state) {
            parts.push(value?);
        }
        parts.push(state.aux.history);
        let messages = || {
            let all = state.network.in_flight().into_iter();
            all.filter_map(|one| Some((one.from.into(), one.to.into(), one.message.content()?)))
                .collect()
        };
        Some(self.code.judge((property, claim), &Evidence { parts: &parts, messages: &messages }))
    }

    /// Guesses a leader, at which random runs aim their faults: one of several equal nodes that can no longer take the
    /// action with which all began, such as a timeout. A wrong guess only makes other runs.
    fn leads(&self, node: &State) -> Option<bool> {
        let nodes = &self.code.setup.nodes;
        let peers = nodes.iter().filter(|(_, role)| *role == nodes[node.at].1).count();
        let first = &self.code.outcomes(node.at, Call::FIRST_START)[0].enabled;
        (peers >= SMALLEST_CLUSTER && !first.is_empty())
            .then(|| first.iter().any(|task| !node.enabled.contains(task)))
    }

    fn is_invariant(&self, property: usize) -> bool {
        self.declaration.properties[property].kind == ClaimKind::Invariant
    }
}

/// Iterates over the nodes as properties see them; `None` for one that has not started yet, or is about to crash within a
/// handler.
pub(crate) fn values(state: &SystemState<Designed>) -> impl Iterator<Item = Option<Value>> {
    state.locals.iter().map(|local| match local.running.as_ref().map(|running| &running.state) {
        Some(State { phase: Phase::Crashing(_), .. }) => None,
        Some(node) => node.value,
        None => local.storage?.disk,
    })
}

fn exceeded_bound(design: &Designed, world: &World) -> Option<&'static str> {
    let has_too_many = design.reserves_crashes && world.crashes > design.environment.crashes;
    world.is_impossible.then_some(IMPOSSIBLE).or(has_too_many.then_some("crashes"))
}

fn is_true<const INDEX: usize>(view: &View<'_, Designed>) -> bool {
    view.protocol.judge(INDEX, view.state).unwrap_or(view.protocol.is_invariant(INDEX))
}

fn is_not_lost<const INDEX: usize>(view: &View<'_, Designed>) -> bool {
    !view.protocol.goals.as_ref().is_some_and(|goals| goals.is_lost(INDEX, view.state))
}

fn is_undecided<const INDEX: usize>(view: &View<'_, Designed>) -> bool {
    view.protocol.goals.as_ref().is_some_and(|goals| goals.is_undecided(INDEX, view.state))
}

/// Lists a generic function for each index below [`MOST`]. A condition is a plain function, so each property needs its
/// own.
macro_rules! for_each_index {
    ($function:ident) => {
        for_each_index!($function: 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23)
    };
    ($function:ident: $($index:literal)*) => { [$($function::<$index>),*] };
}

/// A condition on whole states for each property.
type Conditions = [fn(&View<'_, Designed>) -> bool; MOST];

const IS_TRUE: Conditions = for_each_index!(is_true);
const IS_NOT_LOST: Conditions = for_each_index!(is_not_lost);
const IS_UNDECIDED: Conditions = for_each_index!(is_undecided);

impl Protocol for Designed {
    type Actor = Node;
    type Aux = World;

    fn actors(&self) -> Vec<Node> {
        self.nodes.clone()
    }

    fn environment(&self) -> Environment {
        self.environment.clone()
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let own = self.declaration.properties.iter().enumerate().map(|(index, one)| {
            let condition = match one.kind {
                ClaimKind::Goal => Condition::System(IS_NOT_LOST[index]),
                _ => Condition::System(IS_TRUE[index]),
            };
            match one.kind {
                ClaimKind::Sometimes => Property::sometimes(&one.name, &one.statement, condition),
                _ => Property::always(&one.name, &one.statement, condition),
            }
        });
        let has_no_error = Condition::Aux(|_, world: &World| world.error.is_none());
        [Property::always(NO_ERROR, "No step raises an exception", has_no_error)]
            .into_iter()
            .chain(own)
            .collect()
    }

    fn questions(&self) -> Vec<Property<Self>> {
        let statement = "No way from here to the goal was found with the actions that are declared fair, but there may be one";
        let goals = self.declaration.goals();
        goals
            .map(|(index, one)| {
                Property::sometimes(
                    &one.question,
                    statement,
                    Condition::System(IS_UNDECIDED[index]),
                )
            })
            .collect()
    }

    fn witness(&self, property: &str, course: &Course<'_, Self>) -> Option<Witness> {
        self.explain(property, course)
    }

    fn remark(&self, state: &SystemState<Self>, event: &Event<Node>) -> Option<String> {
        self.remark_on(state, event)
    }

    fn initial_aux(&self) -> World {
        World::first(self.nodes.len(), self.history, self.drift)
    }

    fn record(&self, world: &mut Cow<'_, World>, step: &Step<'_, Self>) {
        self.record_step(world, step);
    }

    fn timer_bound(&self, timer: &Timer) -> Option<usize> {
        let Timer::Task(_, action) = timer else { return None };
        action.limit.filter(|_| self.goals.is_some())
    }

    fn beyond(&self, node: &State) -> Option<&'static str> {
        (node.phase == Phase::Impossible).then_some(IMPOSSIBLE)
    }

    fn beyond_history(&self) -> Option<HistoryBound<Self>> {
        (self.environment.crashes > 0).then_some(exceeded_bound)
    }

    fn lasting_messages(&self) -> Option<MessageTest<Self>> {
        self.nodes
            .iter()
            .any(|node| node.retries.has_endless_action())
            .then_some(Message::is_lasting)
    }

    fn may_crash(&self, node: Id) -> bool {
        self.nodes[usize::from(node)].crash != Crash::Never
    }

    fn has_slow_handlers(&self) -> bool {
        true
    }

    fn has_clocks(&self) -> bool {
        self.drift.is_some()
    }

    fn is_due(&self, world: &World, node: Id, timer: &Timer) -> bool {
        let Timer::Task(task, _) = timer else { return true };
        world.is_due(node.into(), task)
    }

    fn standing(&self, node: &State) -> Standing {
        let is_syncing = matches!(node.phase, Phase::Crashing(_));
        Standing { leads: self.leads(node), is_syncing, ..Standing::default() }
    }

    fn message_variant(message: &Message) -> Option<&str> {
        Some(&message.content()?.kind)
    }

    fn timer_variant(timer: &Timer) -> Option<(&str, Purpose)> {
        Some(match timer {
            Timer::Task(_, action) => (action.name, Purpose::Unknown),
            Timer::Crash => (CRASH_WITHIN, Purpose::Crash),
        })
    }

    fn is_internal(message: &Message) -> bool {
        message.content().is_none()
    }

    fn is_milestone(&self, before: &World, after: &World) -> bool {
        before.history != after.history
    }
}
