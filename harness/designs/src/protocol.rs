//! The nodes of a design with their environment and properties, as a search needs them.

use std::borrow::Cow;
use std::sync::Arc;

use adapter::{IMPOSSIBLE, NO_ERROR};
use checker::system::{
    Condition, Course, Environment, Property, Protocol, Purpose, Step, SystemState, View, Witness,
};
use serde::Serialize;
use stateright::actor::Id;

use crate::actor::{Message, Node, Phase, State, Timer};
use crate::code::Code;
use crate::declaration::{Claim, ClaimKind, Crash, Declaration, GOAL, MOST};
use crate::values::Value;

/// All that properties read. The engine evaluates them once for each such value, and not for each state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct World {
    #[serde(skip)]
    nodes: Vec<Option<Value>>,
    history: Value,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) error: Option<Value>,
    /// On an ordered network, a bit for each node that is between a step and its choice.
    #[serde(skip)]
    choosing: u64,
    /// Whether a crash in such a moment has lost or spared a message. Steps are atomic, so no property looks at this run.
    #[serde(skip)]
    pub(crate) is_torn: bool,
}

/// Whether a goal can still be reached.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Prospect {
    Reachable,
    Lost,
    Undecided,
}

/// Decides that for the property with an index.
pub(crate) type Prospects = Arc<dyn Fn(usize, &SystemState<Designed>) -> Prospect + Send + Sync>;

/// A design within bounds.
#[derive(Clone)]
pub(crate) struct Designed {
    pub(crate) declaration: &'static Declaration,
    pub(crate) code: Code,
    pub(crate) nodes: Vec<Node>,
    pub(crate) environment: Environment,
    pub(crate) history: Value,
    /// `None` in the system that looks for goals, whose actions have no bounds.
    pub(crate) prospects: Option<Prospects>,
}

impl Designed {
    /// Returns `None` until all nodes have started, after an error, and in a torn run.
    pub(crate) fn judge(&self, property: usize, world: &World) -> Option<bool> {
        let parts: Vec<_> =
            world.nodes.iter().copied().chain([Some(world.history)]).collect::<Option<_>>()?;
        let name = &self.declaration.properties[property].name;
        (world.error.is_none() && !world.is_torn).then(|| self.code.judge((property, name), &parts))
    }

    fn record_choices(&self, world: &mut Cow<'_, World>, step: &Step<'_, Self>) {
        let is_choosing = |node: Option<&State>| {
            node.is_some_and(|node| matches!(node.phase, Phase::Choosing(_)))
        };
        let at = usize::from(step.actor);
        if step.after.is_none()
            && (world.choosing != 0 || is_choosing(step.before) && self.nodes[at].takes_all)
        {
            world.to_mut().is_torn = true;
        }
        if self.declaration.ordered && is_choosing(step.before) != is_choosing(step.after) {
            world.to_mut().choosing ^= 1 << at;
        }
    }

    fn prospect(&self, goal: usize, state: &SystemState<Designed>) -> Option<Prospect> {
        self.prospects.as_ref().map(|decide| decide(goal, state))
    }
}

fn is_true<const INDEX: usize>(design: &Designed, world: &World) -> bool {
    let is_invariant = design.declaration.properties[INDEX].kind == ClaimKind::Invariant;
    design.judge(INDEX, world).unwrap_or(is_invariant)
}

fn is_not_lost<const INDEX: usize>(view: &View<'_, Designed>) -> bool {
    view.protocol.prospect(INDEX, view.state) != Some(Prospect::Lost)
}

fn is_undecided<const INDEX: usize>(view: &View<'_, Designed>) -> bool {
    view.protocol.prospect(INDEX, view.state) == Some(Prospect::Undecided)
}

/// Lists a generic function for each index below [`MOST`]. A condition is a plain function, so each property needs its
/// own.
macro_rules! for_each_index {
    ($function:ident) => {
        for_each_index!($function: 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23)
    };
    ($function:ident: $($index:literal)*) => { [$($function::<$index>),*] };
}

const IS_TRUE: [fn(&Designed, &World) -> bool; MOST] = for_each_index!(is_true);
const IS_NOT_LOST: [fn(&View<'_, Designed>) -> bool; MOST] = for_each_index!(is_not_lost);
const IS_UNDECIDED: [fn(&View<'_, Designed>) -> bool; MOST] = for_each_index!(is_undecided);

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
        let own =
            self.declaration.properties.iter().enumerate().map(|(index, one)| match one.kind {
                ClaimKind::Invariant => {
                    Property::always(&one.name, &one.statement, Condition::Aux(IS_TRUE[index]))
                }
                ClaimKind::Sometimes => {
                    Property::sometimes(&one.name, &one.statement, Condition::Aux(IS_TRUE[index]))
                }
                ClaimKind::Goal => Property::always(
                    &one.name,
                    &one.statement,
                    Condition::System(IS_NOT_LOST[index]),
                ),
            });
        let has_no_error =
            Condition::Aux(|_, world: &World| world.error.is_none() || world.is_torn);
        [Property::always(NO_ERROR, "No step raises an exception", has_no_error)]
            .into_iter()
            .chain(own)
            .collect()
    }

    fn questions(&self) -> Vec<Property<Self>> {
        let statement =
            "No way from here to the goal was found, but too many states follow to rule one out";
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
        let world = course.aux();
        if let Some(error) = world.error {
            let last = course.made(property, |_| false);
            let subject = match last.actor {
                Some(_) => Witness::of(last),
                None => Witness::default().say("The start"),
            };
            return Some(subject.say(format!(" raised {}", error.text)));
        }
        let is_invariant = |one: &Claim| one.name == property && one.kind == ClaimKind::Invariant;
        let sentence = if let Some(goal) = property.strip_prefix(GOAL) {
            format!("No steps lead to `{goal}` any more, not even beyond the bounds of the actions")
        } else if world.history != self.history
            && self.declaration.properties.iter().any(is_invariant)
        {
            format!("`{property}` is false with the history {}", world.history.text)
        } else {
            return None;
        };
        Some(Witness::default().say(sentence))
    }

    fn initial_aux(&self) -> World {
        World {
            nodes: vec![None; self.nodes.len()],
            history: self.history,
            error: None,
            choosing: 0,
            is_torn: false,
        }
    }

    fn record(&self, world: &mut Cow<'_, World>, step: &Step<'_, Self>) {
        let at = usize::from(step.actor);
        let value = step.after.map_or(step.before.and_then(|node| node.disk), |node| node.value);
        if world.nodes[at] != value {
            world.to_mut().nodes[at] = value;
        }
        if let Some(State { phase: Phase::Failed(error), .. }) = step.after {
            world.to_mut().error = Some(error);
        }
        self.record_choices(world, step);
        for sent in step.sent {
            let Message::Recorded(changes) = sent.message else { continue };
            match self.code.record(world.history, changes) {
                Ok(history) => world.to_mut().history = history,
                Err(error) => world.to_mut().error = Some(error),
            }
        }
    }

    fn timer_bound(&self, timer: &Timer) -> Option<usize> {
        timer.limit.filter(|_| self.prospects.is_some())
    }

    fn beyond(&self, node: &State) -> Option<&'static str> {
        (node.phase == Phase::Impossible).then_some(IMPOSSIBLE)
    }

    fn may_crash(&self, node: Id) -> bool {
        self.nodes[usize::from(node)].crash != Crash::Never
    }

    fn has_slow_handlers(&self) -> bool {
        true
    }

    fn message_variant(message: &Message) -> Option<&str> {
        if let Message::Sent(value) = message { Some(&value.kind) } else { None }
    }

    fn timer_variant(timer: &Timer) -> Option<(&str, Purpose)> {
        Some((timer.name, Purpose::Unknown))
    }

    fn is_internal(message: &Message) -> bool {
        !matches!(message, Message::Sent(_))
    }

    fn is_milestone(&self, before: &World, after: &World) -> bool {
        before.history != after.history
    }
}
