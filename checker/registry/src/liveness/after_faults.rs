//! The steps of a path after its faults have ended, as texts and JSON.

use std::time::Duration;

use checker::search::Path;
use checker::search::liveness::{AtRest, FinalNetwork, GoalInfo, Loop, Move, Order};
use checker::system::{Links, MOST_LINKED};
use checker::{Limits, Watch};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::systems::derived::ExecutedEvent;
use crate::systems::untyped_system::{AnyState, UntypedSystem};
use crate::view::{EventView, MessageView, StateView, Vanished, step_number};

/// Kind of the event that ends the faults.
const NETWORK: &str = "lasting-network";
/// Kind of the event in which the slow timers of an actor expire.
const TIMEOUT: &str = "lasting-timeout";
/// Kind of the event in which an actor takes the command of a goal.
const COMMAND: &str = "lasting-command";

/// Limits of the search for a way out of a loop, which has to end while a user waits for a page.
const WAY_OUT: Limits = Limits {
    states: Some(1_000_000),
    depth: None,
    time: Some(Duration::from_secs(20)),
    memory: None,
};

/// Whether an event ends the faults, or comes after their end.
pub fn is_after_faults(event: &EventView) -> bool {
    [NETWORK, TIMEOUT, COMMAND].contains(&&*event.kind)
}

/// The loop at the end of a path, which misses a goal for ever.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LoopView {
    /// The goal that is missed.
    #[serde(skip)]
    pub goal: GoalInfo,
    /// Index in the path of the step that ends the faults. The steps of the scope's script count.
    pub faults_end: usize,
    /// Index in the path of the first step that repeats. Equals the number of steps if nothing happens any more.
    pub first: usize,
    /// Whether another order of timeouts leads out of the loop to the goal; null if that is not known.
    pub has_way_out: Option<bool>,
    /// Says which steps repeat, and which counters grow each time.
    pub sentence: String,
}

impl LoopView {
    /// Says which steps repeat, and whether the goal can still be reached.
    pub fn conclusion(&self) -> String {
        let name = self.goal.name;
        let outlook = match self.has_way_out {
            Some(true) => format!(
                "`{name}` needs luck: only another order of timeouts leads out of this loop"
            ),
            Some(false) => format!("`{name}` is never reached from here, in any order of timeouts"),
            None => format!("`{name}` is not reached in this order of timeouts"),
        };
        format!("{}. {outlook}.", self.sentence)
    }
}

/// The detail of the event that ends the faults: the network that stays, by the names of its actors.
#[derive(Serialize, Deserialize)]
struct Ending {
    links: Vec<[String; 2]>,
    down: Vec<String>,
    order: Order,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    one_way: Vec<[String; 2]>,
}

/// The detail of a later timeout or command.
#[derive(Serialize, Deserialize)]
struct Turn {
    /// The goal whose command the actor takes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    property: Option<String>,
    order: Order,
}

/// The part of a path from the end of its faults on.
#[derive(Clone)]
pub(crate) struct AfterFaults {
    /// State in which the faults have ended.
    pub(crate) before: AnyState,
    /// Index in the path of the step that has ended the faults.
    index: usize,
    /// The state after that step, and after each later one.
    run: Vec<AtRest>,
}

impl AfterFaults {
    /// Returns the event that ends the faults.
    pub(crate) fn ending(
        system: &dyn UntypedSystem,
        network: FinalNetwork,
        order: Order,
    ) -> EventView {
        let names = system.names();
        let named = |(one, other): (usize, usize)| [names[one].clone(), names[other].clone()];
        let down = (0..names.len()).filter(|at| network.down >> at & 1 == 1);
        let ending = Ending {
            links: network.links.pairs().map(named).collect(),
            down: down.map(|at| names[at].clone()).collect(),
            order,
            one_way: network.links.one_way().map(named).collect(),
        };
        let label = format!("the faults end: {}", describe(network.links, network.down, &names));
        view(NETWORK, "network", json!(ending), label)
    }

    /// Returns a later event, without a label.
    pub(crate) fn event(system: &dyn UntypedSystem, event: Move) -> Option<EventView> {
        let (kind, actor, turn) = match event {
            Move::Timeout(actor, order) => (TIMEOUT, actor, Turn { property: None, order }),
            Move::Command(actor, goal, order) => {
                let property = Some(system.lasting()?.goals().get(goal)?.name.to_owned());
                (COMMAND, actor, Turn { property, order })
            }
            _ => return None,
        };
        Some(view(kind, system.names().get(actor)?, json!(turn), String::new()))
    }

    /// Ends the faults in a state, by the step with this index. Returns `None` if `wanted` is no such event.
    pub(crate) fn begin(
        system: &dyn UntypedSystem,
        (before, index): (&AnyState, usize),
        wanted: &EventView,
    ) -> Option<(AfterFaults, ExecutedEvent)> {
        let detail = wanted.detail.as_ref().filter(|_| wanted.kind == NETWORK)?;
        let Ending { links, down, order, one_way } = Ending::deserialize(detail).ok()?;
        let names = system.names();
        let actor = |name: &String| names.iter().take(MOST_LINKED).position(|known| name == known);
        let pairs = |list: &[[String; 2]]| -> Option<Vec<_>> {
            list.iter().map(|[one, other]| actor(one).zip(actor(other))).collect()
        };
        let network = FinalNetwork {
            links: Links::of(pairs(&links)?).with_one_way(pairs(&one_way)?),
            down: down.iter().try_fold(0, |down, name| Some(down | 1 << actor(name)?))?,
        };
        let after = AfterFaults {
            before: before.clone(),
            index,
            run: vec![system.cut(before, network, order)?],
        };
        let mut executed = after.executed(system, AfterFaults::ending(system, network, order))?;
        executed.vanished.lost = system.network(before);
        Some((after, executed))
    }

    /// Executes a later event. Returns `None` if the event is not possible.
    pub(crate) fn next(
        &self,
        system: &dyn UntypedSystem,
        wanted: &EventView,
    ) -> Option<(AfterFaults, ExecutedEvent)> {
        let lasting = system.lasting()?;
        let Turn { property, order } = Turn::deserialize(wanted.detail.as_ref()?).ok()?;
        let actor = system.names().iter().position(|name| *name == wanted.actor)?;
        let goal =
            || lasting.goals().iter().position(|goal| property.as_deref() == Some(goal.name));
        let event = match &*wanted.kind {
            TIMEOUT => Move::Timeout(actor, order),
            COMMAND => Move::Command(actor, goal()?, order),
            _ => return None,
        };
        let mut after = self.clone();
        after.run.push(lasting.next(self.run.last()?, event).ok()??);
        let executed = after.executed(system, AfterFaults::event(system, event)?)?;
        Some((after, executed))
    }

    /// Executes each timeout that is due in the current round.
    pub(crate) fn possible(&self, system: &dyn UntypedSystem) -> Vec<ExecutedEvent> {
        let due = self.run.last().into_iter().flat_map(AtRest::due);
        let events = due
            .filter_map(|actor| AfterFaults::event(system, Move::Timeout(actor, Order::Forwards)));
        events.filter_map(|event| Some(self.next(system, &event)?.1)).collect()
    }

    /// Finds the loop at the end of the path that misses the goal with this name, or else any goal. The scope's script
    /// has `prefix_steps` steps.
    pub(crate) fn find_loop(
        &self,
        system: &dyn UntypedSystem,
        name: Option<&str>,
        prefix_steps: usize,
    ) -> Option<LoopView> {
        let lasting = system.lasting()?;
        let mut goals = lasting
            .goals()
            .into_iter()
            .enumerate()
            .filter(|(_, goal)| name.is_none_or(|name| name == goal.name));
        let (index, goal, found) = goals
            .find_map(|(index, goal)| Some((index, goal, lasting.find_loop(index, &self.run)?)))?;
        let has_way_out =
            lasting.has_way_out(index, self.run.last()?, (&WAY_OUT, &Watch::new())).ok();
        let end = self.index + self.run.len();
        let sentence = sentence(&found, end, prefix_steps);
        Some(LoopView {
            goal,
            faults_end: self.index,
            first: end - found.steps,
            has_way_out,
            sentence,
        })
    }

    /// Describes the last step.
    fn executed(&self, system: &dyn UntypedSystem, mut event: EventView) -> Option<ExecutedEvent> {
        let (state, sent, timers) = system.at_rest(&self.before, self.run.last()?);
        match &*event.kind {
            TIMEOUT => event.label = timers.join("; "),
            COMMAND => {
                event.label =
                    format!("a client sends {} to {}", sent.first()?.message.label, event.actor)
            }
            _ => {}
        }
        let is_reached = |name: &String| {
            sent.iter().any(|sent| sent.arrives == Some(true) && sent.message.to == *name)
        };
        event.peers = Some(
            system
                .names()
                .into_iter()
                .filter(|name| *name != event.actor && is_reached(name))
                .collect(),
        );
        Some(ExecutedEvent {
            state,
            event,
            sent,
            vanished: Vanished::default(),
            undelivered: Vec::new(),
        })
    }
}

/// Describes states that follow each other by single messages and timers; `None` without states.
pub(crate) fn unrest(
    system: &dyn UntypedSystem,
    states: &[AtRest],
) -> Option<Path<StateView, EventView>> {
    let ((first, later), start) = (states.split_first()?, system.script().initial);
    let step = |state| {
        let (state, sent, timers) = system.at_rest(&start, state);
        let label = match sent.first().map(|sent| &sent.message) {
            Some(MessageView { from, to, label, .. }) => {
                format!("{to} receives {label} from {from}")
            }
            None => timers.concat(),
        };
        (view("unrest", "", Value::Null, label), system.show(&state))
    };
    Some(Path { initial: step(first).1, steps: later.iter().map(step).collect() })
}

fn view(kind: &str, actor: &str, detail: Value, label: String) -> EventView {
    let (kind, actor, detail) = (kind.to_owned(), actor.to_owned(), Some(detail));
    EventView {
        kind,
        actor,
        from: None,
        message: None,
        detail,
        peers: None,
        answers: Vec::new(),
        label,
    }
}

/// Says which steps repeat at the end of a path with `end` steps.
fn sentence(found: &Loop, end: usize, prefix_steps: usize) -> String {
    let last = step_number(end - 1, prefix_steps);
    let repeats = match found.steps {
        0 => return format!("After step {last}, nothing happens any more"),
        1 => format!("Step {last} repeats for ever"),
        steps => {
            format!("Steps {} to {last} repeat for ever", step_number(end - steps, prefix_steps))
        }
    };
    let grows = |(name, by): &(&str, u8)| match by {
        1 => format!("the {name} grows by one"),
        by => format!("the {name} grows by {by}"),
    };
    match found.growth.iter().map(grows).collect::<Vec<_>>().join(" and ") {
        growth if growth.is_empty() => repeats,
        growth => format!("{repeats}; each time {growth}"),
    }
}

/// Says which actors reach each other, and which are down.
pub(crate) fn describe(links: Links, down: u8, names: &[String]) -> String {
    let is_up = |actor: usize| down >> actor & 1 == 0;
    let between_running =
        |links: Links| links.pairs().filter(|(one, other)| is_up(*one) && is_up(*other)).collect();
    let (pairs, all): (Vec<_>, Vec<_>) =
        (between_running(links), between_running(Links::full(names.len())));
    let stopped: Vec<&str> =
        (0..names.len()).filter(|actor| !is_up(*actor)).map(|actor| &*names[actor]).collect();
    let mut named: Vec<String> =
        pairs.iter().map(|(one, other)| format!("{}-{}", names[*one], names[*other])).collect();
    let one_way = links.one_way().filter(|(from, to)| is_up(*from) && is_up(*to));
    named.extend(one_way.map(|(from, to)| format!("{}->{}", names[from], names[to])));
    let linked = match (pairs == all, stopped.is_empty()) {
        (true, true) => "all reach each other".to_owned(),
        (true, false) => "the others reach each other".to_owned(),
        (false, _) if named.is_empty() => "no links work".to_owned(),
        (false, _) => format!("only the links {} work", named.join(", ")),
    };
    match stopped[..] {
        [] => linked,
        [one] => format!("{one} is down, and {linked}"),
        _ => format!("{} are down, and {linked}", stopped.join(", ")),
    }
}
