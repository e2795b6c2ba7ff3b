//! Events of a system, and a description of each kind of event. Reports, saved counterexamples,
//! coverage, the explorer and its exports use these descriptions.

use std::mem::discriminant;

use derive_where::derive_where;
use stateright::actor::{Actor, Id};

use super::Protocol;
use super::environment::Environment;
use super::network::{Envelope, NetworkKind};

/// Event of a system: one step from a state to the next.
#[derive_where(Clone, Debug; A::Msg, A::Timer, A::Random)]
#[derive_where(PartialEq, Eq, Hash; A::Msg, A::Timer, A::Random)]
pub enum Event<A: Actor> {
    /// A message arrives.
    Deliver(Envelope<A::Msg>),
    /// A message arrives, and the network keeps a copy to deliver again.
    Duplicate(Envelope<A::Msg>),
    /// The network loses a message.
    Drop(Envelope<A::Msg>),
    /// A timer fires.
    Timeout {
        /// Actor whose timer fires.
        actor: Id,
        /// The timer that fires.
        timer: A::Timer,
    },
    /// An actor receives the value of a random choice that it has asked for.
    Random {
        /// Actor that asked for the choice.
        actor: Id,
        /// Key by which the actor distinguishes its random choices.
        key: String,
        /// Value that is chosen.
        value: A::Random,
    },
    /// A client issues its next command to an actor.
    Client {
        /// Actor that receives the command.
        actor: Id,
        /// Position of the command among all commands of the run, from 1.
        number: u8,
    },
    /// An actor crashes and loses everything in its memory.
    Crash(Id),
    /// A crashed actor starts again from its storage.
    Restart(Id),
    /// A timeout, command or choice of one actor, together with the delivery of all messages that follow from
    /// it among that actor and `peers`. Messages to other actors are lost.
    Round {
        /// Timeout, command or random choice from which all messages of this event follow.
        trigger: Box<Event<A>>,
        /// Other actors that can receive messages in this event, sorted. Each receives at least one.
        peers: Vec<Id>,
    },
}

/// Message, timer, choice or command that an event concerns, besides the actor to which it happens.
#[derive_where(Clone, Copy, Debug; A::Msg, A::Timer, A::Random)]
pub enum Subject<'a, A: Actor> {
    /// The event concerns only the actor.
    Actor,
    /// A message in flight.
    Message(&'a Envelope<A::Msg>),
    /// The timer that fires.
    Timer(&'a A::Timer),
    /// The key of a random choice, and the value that is chosen.
    Choice(&'a str, &'a A::Random),
    /// Position of a client's command among all commands of the run, from 1.
    Command(u8),
    /// For an event that also delivers all messages that follow from it: the timeout, command or random choice at
    /// its beginning, and the other actors that can receive these messages.
    Round(&'a Event<A>, &'a [Id]),
}

impl<A: Actor> Event<A> {
    /// Splits an event into its kind, the actor to which it happens, and its subject.
    fn parts(&self) -> (&'static EventKind, Id, Subject<'_, A>) {
        match self {
            Event::Deliver(envelope) => (&DELIVER, envelope.to, Subject::Message(envelope)),
            Event::Duplicate(envelope) => (&DUPLICATE, envelope.to, Subject::Message(envelope)),
            Event::Drop(envelope) => (&DROP, envelope.to, Subject::Message(envelope)),
            Event::Timeout { actor, timer } => (&TIMEOUT, *actor, Subject::Timer(timer)),
            Event::Random { actor, key, value } => (&RANDOM, *actor, Subject::Choice(key, value)),
            Event::Client { actor, number } => (&CLIENT, *actor, Subject::Command(*number)),
            Event::Crash(actor) => (&CRASH, *actor, Subject::Actor),
            Event::Restart(actor) => (&RESTART, *actor, Subject::Actor),
            Event::Round { trigger, peers } => {
                (&ROUND, trigger.actor(), Subject::Round(trigger, peers))
            }
        }
    }

    /// Returns the name of this kind of event in reports and saved counterexamples.
    pub fn kind(&self) -> &'static str {
        self.described().name
    }

    /// Returns the description of this kind of event.
    pub fn described(&self) -> &'static EventKind {
        self.parts().0
    }

    /// Returns the actor to which the event happens.
    pub fn actor(&self) -> Id {
        self.parts().1
    }

    /// Returns the message, timer, choice or command that the event concerns, besides its actor.
    pub fn subject(&self) -> Subject<'_, A> {
        self.parts().2
    }

    /// Whether two events are of the same kind and concern the same variant of a message or timer, the same command,
    /// or a random choice with the same key. Actors and values may differ.
    pub fn is_like(&self, other: &Event<A>) -> bool {
        let is_same = discriminant(self) == discriminant(other);
        is_same
            && match (self.subject(), other.subject()) {
                (Subject::Message(one), Subject::Message(two)) => {
                    discriminant(&one.message) == discriminant(&two.message)
                }
                (Subject::Timer(one), Subject::Timer(two)) => {
                    discriminant(one) == discriminant(two)
                }
                (Subject::Choice(one, _), Subject::Choice(two, _)) => one == two,
                (Subject::Command(one), Subject::Command(two)) => one == two,
                (Subject::Round(one, _), Subject::Round(two, _)) => one.is_like(two),
                _ => true,
            }
    }
}

/// Description of a kind of event, used by reports, exports and engines.
#[derive(Clone, Copy, Debug)]
pub struct EventKind {
    /// Name in reports and in JSON.
    pub name: &'static str,
    /// Thing that events of this kind concern besides the actor, such as a message or a timer.
    pub about: About,
    /// Field of [`Environment`] that limits how often such events happen; `None` if no single field
    /// limits all events of this kind.
    pub bound: Option<&'static str>,
    /// Whether the engine that represents states as rows of numbers supports events of this kind.
    /// See `Environment::fits_rows`.
    pub(super) fits_rows: bool,
    /// Tells whether an environment allows events of this kind at all.
    pub is_allowed: fn(&Environment) -> bool,
    /// Describes an event of this kind in a sentence; `None` if the protocol describes such events itself.
    pub sentence: Option<fn(&Names<'_>) -> String>,
}

/// Thing that the events of one kind concern, besides the actor to which they happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum About {
    /// Events of this kind concern only the actor, as a crash does.
    Actor,
    /// A message in flight, which arrives, is copied or is lost.
    Message(Ending),
    /// The timer that fires.
    Timer,
    /// The random choice that is made.
    Choice,
    /// The command that a client issues.
    Command,
    /// A timeout, command or random choice, together with all messages that follow from it.
    Round,
}

/// Says whether an event delivers its message, delivers only a copy of it, or loses it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The message arrives.
    Delivered,
    /// The message arrives, and a copy stays in flight.
    Copied,
    /// The message never arrives, and its receiver does not notice.
    Lost,
}

impl Ending {
    /// Returns the word in JSON that says whether the message arrives, is copied or is lost.
    pub fn name(self) -> &'static str {
        match self {
            Ending::Delivered => "delivered",
            Ending::Copied => "copied",
            Ending::Lost => "lost",
        }
    }
}

/// Names from which [`EventKind::sentence`] builds the sentence of an event.
#[derive(Clone, Copy, Debug)]
pub struct Names<'a> {
    /// Name of the actor to which the event happens.
    pub actor: &'a str,
    /// Message or command in a few words; empty if the event has none.
    pub message: &'a str,
    /// Name of the message's sender; empty if the event has no message.
    pub from: &'a str,
}

impl EventKind {
    /// All kinds of events, in the order in which reports show them.
    pub const ALL: [&'static EventKind; 9] =
        [&CLIENT, &TIMEOUT, &RANDOM, &DELIVER, &DUPLICATE, &DROP, &CRASH, &RESTART, &ROUND];

    /// Finds a kind of event by its name in reports and JSON.
    pub fn named(name: &str) -> Option<&'static EventKind> {
        EventKind::ALL.into_iter().find(|kind| kind.name == name)
    }

    /// Returns whether events of this kind deliver, copy or lose a message; `None` if they concern no message.
    pub fn ending(&self) -> Option<Ending> {
        match self.about {
            About::Message(ending) => Some(ending),
            _ => None,
        }
    }
}

static CLIENT: EventKind = EventKind {
    name: "client",
    about: About::Command,
    bound: Some("commands"),
    fits_rows: true,
    is_allowed: |environment| environment.commands > 0,
    sentence: Some(|Names { actor, message, .. }| format!("a client sends {message} to {actor}")),
};

static TIMEOUT: EventKind = EventKind {
    name: "timeout",
    about: About::Timer,
    bound: None,
    fits_rows: true,
    is_allowed: |_| true,
    sentence: None,
};

static RANDOM: EventKind = EventKind {
    name: "random",
    about: About::Choice,
    bound: None,
    fits_rows: true,
    is_allowed: |_| true,
    sentence: None,
};

static DELIVER: EventKind = EventKind {
    name: "deliver",
    about: About::Message(Ending::Delivered),
    bound: None,
    fits_rows: true,
    is_allowed: |environment| !environment.rounds,
    sentence: Some(|Names { actor, message, from }| {
        format!("{actor} receives {message} from {from}")
    }),
};

static DUPLICATE: EventKind = EventKind {
    name: "duplicate",
    about: About::Message(Ending::Copied),
    bound: Some("duplicates"),
    fits_rows: true,
    is_allowed: |environment| {
        let is_unordered = environment.network == NetworkKind::Unordered;
        environment.duplicates > 0 && is_unordered && !environment.rounds
    },
    sentence: Some(|Names { actor, message, from }| {
        format!("{actor} receives {message} from {from}, and a copy stays in flight")
    }),
};

static DROP: EventKind = EventKind {
    name: "drop",
    about: About::Message(Ending::Lost),
    bound: Some("losses"),
    fits_rows: true,
    is_allowed: |environment| environment.losses > 0 && !environment.rounds,
    sentence: Some(|Names { actor, message, from }| {
        format!("{message} from {from} to {actor} is lost")
    }),
};

static CRASH: EventKind = EventKind {
    name: "crash",
    about: About::Actor,
    bound: Some("crashes"),
    fits_rows: true,
    is_allowed: |environment| environment.crashes > 0,
    sentence: Some(|Names { actor, .. }| format!("{actor} crashes")),
};

static RESTART: EventKind = EventKind {
    name: "restart",
    about: About::Actor,
    bound: Some("restarts"),
    fits_rows: true,
    is_allowed: |environment| environment.crashes > 0 && environment.restarts > 0,
    sentence: Some(|Names { actor, .. }| format!("{actor} restarts")),
};

static ROUND: EventKind = EventKind {
    name: "round",
    about: About::Round,
    bound: None,
    fits_rows: true,
    is_allowed: |environment| environment.rounds,
    sentence: None,
};

/// Reason for a step of an actor.
#[derive_where(Clone, Copy, Debug)]
pub enum Cause<'a, P: Protocol> {
    /// The actor started for the first time.
    Start,
    /// The actor started again after a crash.
    Restart,
    /// The actor crashed.
    Crash,
    /// A message arrived. If a client sent the message, `from` is [`client_id`](super::client_id).
    Message {
        /// Sender of the message.
        from: Id,
        /// Content of the message.
        message: &'a <P::Actor as Actor>::Msg,
    },
    /// A timer fired.
    Timeout(&'a <P::Actor as Actor>::Timer),
    /// A random choice was made.
    Random(&'a <P::Actor as Actor>::Random),
}

/// A step that one actor has just made, as [`Protocol::record`] receives it.
#[derive_where(Clone, Copy)]
pub struct Step<'a, P: Protocol> {
    /// Actor that made the step.
    pub actor: Id,
    /// Reason for the step.
    pub cause: Cause<'a, P>,
    /// Local state before the step; `None` if the actor was not running.
    pub before: Option<&'a <P::Actor as Actor>::State>,
    /// Local state after the step; `None` if the actor crashed.
    pub after: Option<&'a <P::Actor as Actor>::State>,
    /// Messages that the actor sent. In a message to a client, the receiver is [`client_id`](super::client_id).
    pub sent: &'a [Envelope<<P::Actor as Actor>::Msg>],
}

impl<'a, P: Protocol> Step<'a, P> {
    /// Returns the message or command to which the actor has reacted; `None` if the step has another cause.
    pub fn received(&self) -> Option<&'a <P::Actor as Actor>::Msg> {
        match self.cause {
            Cause::Message { message, .. } => Some(message),
            _ => None,
        }
    }
}

impl Environment {
    /// Whether the engine that represents states as rows of numbers supports every event that this
    /// environment allows. Otherwise the engine for whole states explores the system.
    pub(crate) fn fits_rows(&self) -> bool {
        let mut allowed = EventKind::ALL.into_iter().filter(|kind| (kind.is_allowed)(self));
        allowed.all(|kind| kind.fits_rows)
    }
}
