//! The facts about a protocol that are needed to judge its liveness: how fast its timers are, which counters grow,
//! and which goals it has to reach.

pub(crate) mod renumbering;

use derive_where::derive_where;
use stateright::actor::{Actor, Id};

use self::renumbering::Renumbering;
use super::Protocol;
use super::network::links::Links;
use super::state::Running;

type StateOf<P> = <<P as Protocol>::Actor as Actor>::State;
type TimerOf<P> = <<P as Protocol>::Actor as Actor>::Timer;
type MessageOf<P> = <<P as Protocol>::Actor as Actor>::Msg;

/// Describes how a protocol behaves after its faults have ended; see [`Protocol::liveness`].
pub trait Liveness<P: Protocol> {
    /// Returns the goals. The first one must be a [`Goal::settles`].
    fn goals(&self) -> Vec<Goal<P>>;

    /// Returns how long a timer runs, compared with the others.
    fn pace(&self, timer: &TimerOf<P>) -> Pace;

    /// Renumbers everything that can grow for ever in the states of the running actors. The actors must behave as
    /// before, and a second call must change nothing.
    fn renumber(&self, states: &mut [StateOf<P>], renumbering: &mut Renumbering);

    /// Returns the function that finds the leader in a state in which no actor competes with the leader. `None` for a
    /// protocol without a leader.
    fn leader(&self) -> Option<FindLeader<P>> {
        None
    }

    /// Returns the length of an actor's log, if the protocol has one. A network that is hard only with a lagging log
    /// then gets no "always" in a scope without one.
    fn log_length(&self, state: &StateOf<P>) -> Option<usize> {
        let _ = state;
        None
    }

    /// Returns a sentence about what the model leaves out, which reports print beside its verdicts.
    fn caveat(&self) -> Option<&'static str> {
        None
    }

    /// Returns the actors to run after the faults, if they differ from [`Protocol::actors`]. A scope may leave out
    /// heartbeats and repetitions, which add nothing to safety, but which progress needs.
    fn actors(&self) -> Option<Vec<P::Actor>> {
        None
    }

    /// Adds the timers and variables that the scope leaves out to a running actor. Called when the faults end, and
    /// after each handler from then on.
    fn complete(&self, actor: Id, running: &mut Running<P::Actor>) {
        let _ = (actor, running);
    }

    /// Whether a slow timer that is set can expire in this state. Needed only if the model leaves out the messages,
    /// such as pings, that would restart the timer.
    fn expires(&self, cluster: &Linked<'_, P>, actor: Id, timer: &TimerOf<P>) -> bool {
        let _ = (cluster, actor, timer);
        true
    }

    /// Names the documented weakness because of which the protocol makes no progress in this state, although all links
    /// work. A simulation lists it, and reports no violation. The state is the last one of a lasso, or else the one in
    /// which the faults have ended.
    fn known_limit(&self, cluster: &Linked<'_, P>) -> Option<&'static str> {
        let _ = cluster;
        None
    }
}

/// Function that returns the leader which all actors follow, if there is one. Followers may lag behind.
pub type FindLeader<P> = fn(&Linked<'_, P>) -> Option<Id>;

/// Speed of a timer. If several slow timers of an actor expire, they fire in the order of these variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Pace {
    /// The timer fires many times within an election timeout, like that of a heartbeat or a disk.
    Often,
    /// The timer is like a [`Pace::Patient`] one, but expires a little earlier.
    Early,
    /// The timer expires after about an election timeout, unless a handler sets it again before.
    Patient,
    /// The timer stands for a fault or an operator, and does not fire any more.
    Never,
}

/// The states of all actors, and the links between them.
pub struct Linked<'a, P: Protocol> {
    /// The protocol with its bounds.
    pub protocol: &'a P,
    states: Vec<Option<&'a StateOf<P>>>,
    links: Links,
}

impl<'a, P: Protocol> Linked<'a, P> {
    /// Combines the states of the actors, which are `None` for actors that are down, with their links.
    pub fn new(protocol: &'a P, states: Vec<Option<&'a StateOf<P>>>, links: Links) -> Self {
        Linked { protocol, states, links }
    }

    /// Returns the state of an actor; `None` if the actor is down or does not exist.
    pub fn state_of(&self, actor: Id) -> Option<&'a StateOf<P>> {
        *self.states.get(usize::from(actor))?
    }

    /// Iterates over the running actors and their states.
    pub fn running(&self) -> impl Iterator<Item = (Id, &'a StateOf<P>)> {
        self.states
            .iter()
            .enumerate()
            .filter_map(|(index, state)| Some((Id::from(index), (*state)?)))
    }

    /// Whether messages from `from` arrive at `to`: their link works in this direction, and `to` is running.
    pub fn reaches(&self, from: Id, to: Id) -> bool {
        self.links.has(from.into(), to.into()) && self.state_of(to).is_some()
    }

    /// Iterates over the running actors that an actor reaches, including itself.
    pub fn reached_by(&self, actor: Id) -> impl Iterator<Item = (Id, &'a StateOf<P>)> {
        self.running().filter(move |(other, _)| self.reaches(actor, *other))
    }
}

/// A liveness property: something that has to become true and to stay true.
#[derive_where(Clone)]
pub struct Goal<P: Protocol> {
    /// Name of the property in reports.
    pub name: &'static str,
    /// The property as a sentence.
    pub statement: &'static str,
    condition: Condition<P>,
}

/// What a goal demands: that the cluster settles on a value, or that a message leads to a state.
#[derive_where(Clone)]
enum Condition<P: Protocol> {
    Settles(fn(&Linked<'_, P>) -> Option<u64>),
    LeadsTo(MessageOf<P>, fn(&Linked<'_, P>) -> bool),
}

impl<P: Protocol> Goal<P> {
    /// Creates the goal that `value` returns the same number from some time on, for example one that stands for a
    /// leader and its term. A goal "there is a leader" would be reached even if leaders deposed each other for ever.
    pub fn settles(
        name: &'static str,
        statement: &'static str,
        value: fn(&Linked<'_, P>) -> Option<u64>,
    ) -> Goal<P> {
        Goal { name, statement, condition: Condition::Settles(value) }
    }

    /// Creates the goal that `is_done` becomes true and stays true, if an actor takes a client's `command` after the
    /// first goal has settled.
    pub fn leads_to(
        name: &'static str,
        statement: &'static str,
        command: MessageOf<P>,
        is_done: fn(&Linked<'_, P>) -> bool,
    ) -> Goal<P> {
        Goal { name, statement, condition: Condition::LeadsTo(command, is_done) }
    }

    /// Returns the number that has to stay the same; `None` if the goal is not reached in this state.
    pub fn value(&self, cluster: &Linked<'_, P>) -> Option<u64> {
        match self.condition {
            Condition::Settles(value) => value(cluster),
            Condition::LeadsTo(_, is_done) => is_done(cluster).then_some(0),
        }
    }

    /// Returns the command of a [`Goal::leads_to`].
    pub fn command(&self) -> Option<&MessageOf<P>> {
        match &self.condition {
            Condition::Settles(_) => None,
            Condition::LeadsTo(command, _) => Some(command),
        }
    }
}
