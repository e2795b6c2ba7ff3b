//! The servers with their environment and properties, as a search needs them.

use std::borrow::Cow;
use std::sync::{Arc, Mutex};

use checker::fingerprint::Fingerprint;
use checker::system::{
    Cause, Condition, Course, Environment, Healing, NetworkKind, Pending, Property, Protocol,
    Purpose, Standing, Step, SystemState, Witness,
};
use registry::register_histories::Register;

use super::actor::{Message, RealServer, Timer};
use super::bounds::{Bounds, ELECTIONS, HEARTBEATS, STALE, TERMS};
use super::ghost::{Ghost, Observer};
use super::invariants::{self, Invariants, LEADER_COMPLETENESS, LINEARIZABILITY, NO_ERROR};
use crate::adapter::input::Operation;
use crate::servers::node::{Node, Status};

/// Name under which the search notes the steps whose answers it has not waited for.
pub(crate) const UNANSWERED: &str = "unanswered";

/// The state that was judged last, with the invariant that it violates and the explanation. A report asks many times.
pub(crate) type LastJudged = Arc<Mutex<Option<(Fingerprint, Option<(&'static str, String)>)>>>;

/// Real code within bounds.
#[derive(Clone)]
pub(crate) struct RealCode {
    pub(crate) server: RealServer,
    pub(crate) bounds: Bounds,
    pub(crate) invariants: Arc<Invariants>,
    /// The state of the first server after `start`.
    pub(crate) first: Node,
    /// The highest `current_term` that a server may reach.
    pub(crate) last_term: Option<u64>,
    pub(crate) has_unbounded_faults: bool,
    pub(crate) loses_stale: bool,
    /// Whether the servers and the bounds allow a change of leader.
    pub(crate) needs_new_leader: bool,
    pub(crate) last_judged: LastJudged,
}

impl RealCode {
    /// Lifts the bounds on timers, commands and losses. Clients do not wait for so many commands.
    pub(super) fn healed(mut self) -> RealCode {
        (self.server.is_healed, self.last_term) = (true, None);
        self.invariants = Arc::new(Arc::unwrap_or_clone(self.invariants).without(LINEARIZABILITY));
        self
    }

    fn has_connections(&self) -> bool {
        self.bounds.is_ordered()
            && (self.server.may_disconnect || self.server.servers.declaration.reconnects)
    }

    /// Records what only the goals and the healed runs need.
    fn record_reach(&self, ghost: &mut Cow<'_, Ghost>, step: &Step<'_, Self>) {
        if ghost.is_healed != matches!(step.cause, Cause::Timeout(Timer::Healed)) {
            ghost.to_mut().is_healed ^= true;
        }
        let Some(after) = step.after.filter(|after| !after.is_idle) else { return };
        let servers = &self.server.servers;
        if let Cause::Timeout(Timer::Event(event)) = step.cause
            && let Some(index) = servers.declaration.index_of(event)
        {
            ghost.to_mut().effective_events |= 1 << index;
        }
        if servers.is_live
            && let Some(progress) = after.shown.progress().filter(|now| *now > ghost.progress)
        {
            ghost.to_mut().progress = progress;
        }
    }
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
        let own = self.server.servers.declaration.events.iter().map(|event| event.name);
        let timers = [ELECTIONS, HEARTBEATS, "disconnects"].into_iter().chain(own);
        let bounded = Environment {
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
        };
        let losses = if is_ordered { 0 } else { u8::MAX };
        match self.server.is_healed {
            true => Environment { commands: u8::MAX, losses, downtime: true, ..bounded },
            false => bounded,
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
        let progress = RealCode::progress_properties()
            .into_iter()
            .filter(|_| self.server.is_healed && self.invariants.has_progress);
        invariants.chain(progress).chain(self.goals()).collect()
    }

    fn witness(&self, property: &str, course: &Course<'_, Self>) -> Option<Witness> {
        if let Some(explanation) = self.lack_of(property, course.last()) {
            return Some(Witness::default().say(explanation));
        }
        let how = course.aux().violations.get(property)?;
        let place = course.made(how.clone(), |state| state.aux.violations.contains_key(property));
        Some(Witness::of(place).say(format!(" {how}")))
    }

    fn initial_aux(&self) -> Ghost {
        Ghost::default()
    }

    fn record(&self, ghost: &mut Cow<'_, Ghost>, step: &Step<'_, Self>) {
        self.record_reach(ghost, step);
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
        if self.server.is_healed && number > commands + reads {
            return Some(Message::Command(Operation::ClientCommand { command: number - reads }));
        }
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
            Timer::Disconnect(_) => Some(2),
            _ if self.server.is_healed => None,
            Timer::Healed => None,
            Timer::Election(_) => Some(0),
            Timer::Heartbeat(_) => Some(1),
            Timer::Event(event) => Some(3 + self.server.servers.declaration.index_of(event)?),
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
        (self.has_unbounded_faults, self.server.notes_terms) = (true, true);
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
        let may_lose = self.loses_stale && (is_old || !self.has_unbounded_faults);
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

    fn message_variant(message: &Message) -> Option<&str> {
        match message {
            Message::Sent(sent) => Some(sent.content.kind()),
            Message::ConnectionClosed => Some("the end of the connection"),
            Message::Command(_) => None,
        }
    }

    fn timer_variant(timer: &Timer) -> Option<(&str, Purpose)> {
        match timer {
            Timer::Election(timer) => Some((timer.kind(), Purpose::Election)),
            Timer::Heartbeat(timer) => Some((timer.kind(), Purpose::Heartbeat)),
            Timer::Event(event) => Some((event, Purpose::Own)),
            Timer::Disconnect(_) => Some(("disconnect", Purpose::Disconnect)),
            Timer::Healed => None,
        }
    }

    fn standing(&self, node: &Node) -> Standing {
        let leads = node.shown.is_leader.filter(|_| self.server.timers.has_leaders);
        Standing { leads, is_silent: node.is_silent, is_idle: node.is_idle }
    }

    fn recovers(&self, state: &SystemState<Self>) -> Option<Healing> {
        self.lose_and_heal(state)
    }

    fn close(&self) -> Option<Message> {
        self.has_connections().then_some(Message::ConnectionClosed)
    }

    fn closes(&self, message: &Message) -> bool {
        *message == Message::ConnectionClosed
    }
}
