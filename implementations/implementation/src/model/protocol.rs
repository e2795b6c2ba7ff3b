//! The servers with their environment and properties, as a search needs them.

use std::borrow::Cow;
use std::sync::Arc;

use checker::system::{
    Cause, Condition, Course, Environment, Event, NetworkKind, Pending, Property, Protocol, Step,
    SystemState, Witness,
};
use registry::register_histories::Register;

use super::actor::{Message, RealServer, Timer};
use super::bounds::{Bounds, ELECTIONS, HEARTBEATS, STALE, TERMS};
use super::ghost::{Ghost, Observer};
use super::invariants::{self, Invariants, LEADER_COMPLETENESS, LINEARIZABILITY, NO_ERROR};
use super::recovery;
use crate::adapter::input::Operation;
use crate::adapter::shown::{Field, Shown};
use crate::json::Json;
use crate::servers::node::{Node, Status};

/// Name under which the search notes the steps whose answers it has not waited for.
pub(crate) const UNANSWERED: &str = "unanswered";

/// Real code within bounds.
pub(crate) struct RealCode {
    pub(crate) server: RealServer,
    pub(crate) bounds: Bounds,
    pub(crate) invariants: Arc<Invariants>,
    /// The state of the first server after `start`.
    pub(crate) first: Node,
    /// The highest `current_term` that a server may reach.
    pub(crate) last_term: Option<u64>,
    pub(crate) has_unbounded_faults: bool,
}

impl RealCode {
    /// Whether a timer counts against `elections`: if its name says so, or else if a new server sets it and has no
    /// timer with such a name.
    fn is_election(&self, timer: &Json) -> bool {
        let says = |timer: &Json, word| timer.text().to_lowercase().contains(word);
        let at_start = &self.first.timers;
        says(timer, "elect")
            || at_start.contains(timer)
                && !says(timer, "beat")
                && !at_start.iter().any(|timer| says(timer, "elect"))
    }

    fn has_connections(&self) -> bool {
        self.bounds.is_ordered()
            && (self.server.may_disconnect || self.server.servers.declaration.reconnects)
    }

    /// Returns the properties that a search must reach. Without them, servers that do nothing would be correct.
    fn goals(&self) -> Vec<Property<Self>> {
        let shown = &self.first.shown;
        let leader = Condition::Actor(|_, _, node: &Node| node.shown.is_leader == Some(true));
        let committed = Condition::Actor(|code: &Self, _, node: &Node| {
            node.shown.commit_index > code.first.shown.commit_index
        });
        let applied = Condition::Actor(|_, _, node: &Node| has_applied_command(&node.shown));
        let read = Condition::Aux(|_, ghost: &Ghost| {
            ghost.clients.returned().any(|(_, value)| value.is_some())
        });
        let reads = self.invariants.has(LINEARIZABILITY) && self.bounds.get("reads") > 0;
        let all = [
            // Many protocols have roles, but no leader. Those with terms have one.
            (
                shown.has(Field::Role) && shown.has(Field::Term),
                "a leader is elected",
                "Some server becomes leader",
                leader,
            ),
            (
                shown.has(Field::CommitIndex),
                "an entry is committed",
                "The commit index of some server rises",
                committed,
            ),
            (
                shown.has(Field::Applied),
                "a command is applied",
                "Some server applies the command of a client",
                applied,
            ),
            (reads, "a written value is read", "Some read returns the number of a command", read),
        ];
        let possible = all.into_iter().filter(|(is_shown, ..)| *is_shown);
        let mut goals: Vec<_> = possible
            .map(|(_, name, says, condition)| Property::sometimes(name, says, condition))
            .collect();
        if goals.is_empty() {
            let changed = Condition::Actor(|_, _, node: &Node| node.way().len() > 1);
            goals.push(Property::sometimes(
                "a server changes",
                "Some server leaves its first state",
                changed,
            ));
        }
        goals
    }
}

fn has_applied_command(shown: &Shown) -> bool {
    // Counts values of other forms too, because they may be commands that the adapter shows in its own way.
    let is_no_op = |value: &Json| {
        matches!(value.text(), "null" | "0" | r#"{"command":0}"# | r#"{"command":null}"#)
    };
    shown
        .applied
        .iter()
        .flatten()
        .any(|applied| applied.command.is_some() || !is_no_op(&applied.value))
}

/// Condition of the invariant with this index. A condition is a plain function, so each index needs its own.
fn holds<const INDEX: usize>(code: &RealCode, ghost: &Ghost) -> bool {
    let (name, _) = code.invariants.checked[INDEX];
    !ghost.violations.contains_key(name)
        && (name != LINEARIZABILITY || ghost.clients.is_linearizable(Register::ReadWrite))
}

macro_rules! conditions {
    ($($index:literal)*) => { [$(holds::<$index>),*] };
}

const CONDITIONS: [fn(&RealCode, &Ghost) -> bool; invariants::MOST] = conditions! {
    0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31
};

impl Protocol for RealCode {
    type Actor = RealServer;
    type Aux = Ghost;

    fn actors(&self) -> Vec<RealServer> {
        vec![self.server.clone(); self.server.servers.count]
    }

    fn environment(&self) -> Environment {
        let (bounds, is_ordered) = (&self.bounds, self.bounds.is_ordered());
        let own = self.server.servers.declaration.events.iter().map(|(name, _)| *name);
        let timers = [ELECTIONS, HEARTBEATS, "disconnects"].into_iter().chain(own);
        Environment {
            network: if is_ordered { NetworkKind::Ordered } else { NetworkKind::Unordered },
            crashes: bounds.get("crashes"),
            restarts: bounds.get("crashes"),
            duplicates: bounds.get("duplicates"),
            commands: bounds.get("commands") + bounds.get("reads"),
            timers: timers.map(|name| (name, bounds.get(name))).collect(),
            downtime: is_ordered,
            // No message is called obsolete. The bound `stale` works without this.
            purge: false,
            ..Environment::default()
        }
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let invariants = self.invariants.checked.iter().zip(CONDITIONS);
        let invariants = invariants.map(|((name, says), holds)| {
            let condition = match *name {
                LEADER_COMPLETENESS if self.has_unbounded_faults => {
                    Condition::ActorAndAux(|_, _, node: &Node, ghost: &Ghost| {
                        node.status != Status::Running || ghost.is_complete_leader(&node.shown)
                    })
                }
                _ => Condition::Aux(holds),
            };
            Property::always(name, says, condition)
        });
        invariants.chain(self.goals()).collect()
    }

    fn witness(&self, property: &str, course: &Course<'_, Self>) -> Option<Witness> {
        let how = course.aux().violations.get(property)?;
        let place = course.made(how.clone(), |state| state.aux.violations.contains_key(property));
        Some(Witness::of(place).say(format!(" {how}")))
    }

    fn initial_aux(&self) -> Ghost {
        Ghost::default()
    }

    fn record(&self, ghost: &mut Cow<'_, Ghost>, step: &Step<'_, Self>) {
        let servers = self.server.servers.count;
        let mut observer = Observer {
            ghost,
            invariants: &self.invariants,
            server: step.actor.into(),
            servers,
            is_quiet: self.has_unbounded_faults,
        };
        if let Cause::Message { message: Message::Command(operation), .. } = step.cause {
            observer.calls(*operation);
        }
        let Some(after) = step.after else { return observer.crashes() };
        match &after.status {
            Status::Failed(error) => observer.violates(NO_ERROR, || format!("failed: {error}")),
            // Skips a step that shows nothing new. `Shown` is interned, so its address tells.
            Status::Running
                if !step.before.is_some_and(|before| Arc::ptr_eq(&before.shown, &after.shown)) =>
            {
                observer.shows(step.before.map(|before| &*before.shown), &after.shown);
            }
            _ => {}
        }
        for sent in step.sent.iter().filter(|sent| usize::from(sent.to) == servers) {
            if let Message::Sent(reply) = &sent.message {
                observer.replies(&reply.content);
            }
        }
    }

    /// Returns the commands first, and then the reads. In a simulation, they alternate.
    fn command(&self, number: u8) -> Option<Message> {
        let (commands, reads) = (self.bounds.get("commands"), self.bounds.get("reads"));
        let pairs = if self.server.servers.is_live { commands.min(reads) } else { 0 };
        let number = match number {
            _ if number > commands + pairs => number,
            _ if number > 2 * pairs => number - pairs,
            _ if number % 2 == 1 => number.div_ceil(2),
            _ => commands + number / 2,
        };
        let operation = match number.checked_sub(commands) {
            Some(read @ 1..) if self.server.servers.declaration.has_clients => {
                Operation::ClientRead { read }
            }
            _ => Operation::ClientCommand { command: number },
        };
        Some(Message::Command(operation))
    }

    fn timer_bound(&self, timer: &Timer) -> Option<usize> {
        match timer {
            Timer::Named(timer) => Some(usize::from(!self.is_election(timer))),
            Timer::Disconnect(_) => Some(2),
            Timer::Event(event) => {
                let events = &self.server.servers.declaration.events;
                events.iter().position(|(name, _)| name == event).map(|index| 3 + index)
            }
        }
    }

    fn beyond(&self, node: &Node) -> Option<&'static str> {
        let is_late = node.status == Status::Running
            && self.last_term.is_some()
            && node.shown.term > self.last_term;
        (node.status == Status::Unknown).then_some(UNANSWERED).or(is_late.then_some(TERMS))
    }

    /// With a bound on terms, no timer is counted, whatever its name.
    fn tolerates_any_number_of(&self, limit: &str) -> bool {
        matches!(limit, "crashes" | "duplicates" | HEARTBEATS)
            || limit == ELECTIONS && self.last_term.is_some()
    }

    fn expect_unbounded_faults(&mut self, environment: &mut Environment) {
        environment.purge = true;
        self.has_unbounded_faults = true;
    }

    /// Only a guess, for unbounded faults: that search drops such a message if it has no effect, and verifies this.
    fn is_obsolete(&self, pending: &Pending<'_, Self>) -> bool {
        let Message::Sent(sent) = &pending.envelope.message else { return false };
        sent.term.is_some() && sent.term <= pending.receiver.shown.term
    }

    /// Loses stale messages, which would otherwise stay in flight in all combinations. This is a bound, and no sound
    /// reduction: a later state of the receiver might react to them.
    fn never_delivered(&self, pending: &Pending<'_, Self>) -> Option<&'static str> {
        let (receiver, envelope) = (pending.receiver, pending.envelope);
        let Message::Sent(sent) = &envelope.message else { return None };
        let is_old = sent.term.is_some() && sent.term < receiver.shown.term;
        let may_lose = self.server.loses_stale && (is_old || !self.has_unbounded_faults);
        if !may_lose || receiver.status != Status::Running {
            return None;
        }
        let outcome =
            self.server.next(receiver, &self.server.input_of(envelope.from, &envelope.message)?);

        let clients = self.server.servers.count;
        let is_refused = is_old && outcome.sent.iter().all(|(to, _)| *to != clients);
        (outcome.node == *receiver && (outcome.sent.is_empty() || is_refused)).then_some(STALE)
    }

    fn has_slow_handlers(&self) -> bool {
        true
    }

    fn variant_of(&self, event: &Event<RealServer>) -> Option<String> {
        match event {
            Event::Deliver(envelope) => {
                self.server.input_of(envelope.from, &envelope.message).map(|input| input.kind())
            }
            Event::Timeout { timer: Timer::Named(timer), .. } => timer.kind(),
            Event::Timeout { timer: Timer::Event(event), .. } => Some((*event).to_owned()),
            _ => None,
        }
    }

    fn recovers(&self, state: &SystemState<Self>) -> Option<Result<(), String>> {
        recovery::progress(&self.first)?;
        recovery::recovers(&self.server, &|timer| self.is_election(timer), state)
    }

    fn close(&self) -> Option<Message> {
        self.has_connections().then_some(Message::ConnectionClosed)
    }

    fn closes(&self, message: &Message) -> bool {
        *message == Message::ConnectionClosed
    }
}
