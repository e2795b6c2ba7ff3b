//! The nodes of a design with their environment and properties, as a search needs them.

use std::borrow::Cow;
use std::sync::Arc;

use adapter::{IMPOSSIBLE, NO_ERROR};
use checker::system::{
    Condition, Course, Environment, Event, HistoryBound, MessageTest, Property, Protocol, Purpose,
    Standing, Step, SystemState, View, Witness,
};
use stateright::actor::Id;

use crate::actor::Node;
use crate::code::{Call, Code, InFlight};
use crate::declaration::{ClaimKind, Crash, Declaration, MOST};
use crate::events::{CRASH_WITHIN, Message, Phase, State, Timer, choice_of};
use crate::signals::Signals;
use crate::values::Value;
use crate::world::World;

/// The fewest nodes of a role among which a majority can do without one.
const SMALLEST_CLUSTER: usize = 3;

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

    /// Evaluates any property. Returns `None` in a state at which it must not look.
    pub(crate) fn judge(&self, property: usize, state: &SystemState<Designed>) -> Option<bool> {
        if !self.declaration.properties[property].reads_messages {
            return self.judge_world(property, &state.aux, None);
        } else if state.running().any(|(_, node)| choice_of(Some(node)).is_some()) {
            // The message of that step has left the network, but has had no effect yet.
            return None;
        }
        let messages = state.network.in_flight().into_iter();
        let messages = messages
            .filter_map(|one| Some((one.from.into(), one.to.into(), one.message.content()?)));
        self.judge_world(property, &state.aux, Some(&Vec::from_iter(messages)))
    }

    /// Returns `None` after an error, and while a node has no value.
    fn judge_world(
        &self,
        property: usize,
        world: &World,
        messages: Option<&[InFlight]>,
    ) -> Option<bool> {
        let parts: Vec<_> =
            world.nodes.iter().copied().chain([Some(world.history)]).collect::<Option<_>>()?;
        let name = &self.declaration.properties[property].name;
        world.error.is_none().then(|| self.code.judge((property, name), &parts, messages))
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

fn exceeded_bound(design: &Designed, world: &World) -> Option<&'static str> {
    let has_too_many = design.reserves_crashes && world.crashes > design.environment.crashes;
    world.is_impossible.then_some(IMPOSSIBLE).or(has_too_many.then_some("crashes"))
}

fn is_true_of_world<const INDEX: usize>(design: &Designed, world: &World) -> bool {
    design.judge_world(INDEX, world, None).unwrap_or(design.is_invariant(INDEX))
}

fn is_true_of_state<const INDEX: usize>(view: &View<'_, Designed>) -> bool {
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

const IS_TRUE_OF_WORLD: [fn(&Designed, &World) -> bool; MOST] = for_each_index!(is_true_of_world);
const IS_TRUE_OF_STATE: Conditions = for_each_index!(is_true_of_state);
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
                _ if one.reads_messages => Condition::System(IS_TRUE_OF_STATE[index]),
                _ => Condition::Aux(IS_TRUE_OF_WORLD[index]),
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
