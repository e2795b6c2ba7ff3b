//! Interface between the search and an actor system, which is either one of Quorate's own or one of stateright's.
//!
//! Only a [`Machine`] knows the Rust types of the components of a state: local states, messages, history and counters.
//! The search handles each component as a [`Part`], which hides its type. Therefore the search is compiled only once,
//! and not for each system. The search caches the results of the methods by their arguments, so all methods must be
//! pure functions.

use serde::{Deserialize, Serialize};

use crate::fingerprint::Fingerprint;
use crate::search::common::untyped_values::{Opaque, Part};
use crate::system::MessageStatus;

/// Number that identifies a component (a part of a state, such as a message): its index in the table for this kind of
/// component.
pub(crate) type Number = u32;

/// How the network stores messages in flight, and what a delivery does to them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Discipline {
    /// Unordered, with copies. A delivery removes one copy.
    Multiset,
    /// Unordered, without copies. A delivered message stays in flight, and can be delivered again.
    Set,
    /// A queue for each direction between two actors. Messages are delivered in the order of sending.
    Queue,
}

/// Input to an actor.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Input<E> {
    /// A message is delivered.
    Message(E),
    /// A timer fires: its index among the timers that are set at the actor.
    Timeout(u32),
    /// A random choice is made: the index of the choice, and that of the chosen value.
    Random(u32, u32),
    /// A client issues the command with this number.
    Client(u8),
    /// The actor crashes.
    Crash,
    /// The actor starts again after a crash.
    Restart,
}

impl<E> Input<E> {
    /// Converts the message with a function, and leaves all other inputs as they are.
    pub(crate) fn map<F>(self, message: impl FnOnce(E) -> F) -> Input<F> {
        match self {
            Input::Message(envelope) => Input::Message(message(envelope)),
            Input::Timeout(index) => Input::Timeout(index),
            Input::Random(choice, index) => Input::Random(choice, index),
            Input::Client(number) => Input::Client(number),
            Input::Crash => Input::Crash,
            Input::Restart => Input::Restart,
        }
    }
}

/// An event at one actor other than the delivery of a message: a timeout, a random choice, a client's
/// command, a crash or a restart.
pub(crate) struct OwnEvent {
    pub(crate) input: Input<Number>,
    /// Counters of limited events (such as crashes) after this event, or `None` if they do not change. An
    /// error has the name of the bound that forbids the event.
    pub(crate) counters: Result<Option<Part>, &'static str>,
}

/// Events that are still allowed, given how many crashes, losses and other limited events have already
/// happened.
pub(crate) struct Rules {
    /// Counters of limited events (such as crashes) after the loss of a message. `None` if no message can be
    /// lost.
    pub(crate) drop: Option<Part>,
    /// Counters of limited events (such as crashes) after a delivery of which the network keeps a copy. An
    /// error has the name of the bound that forbids such copies. `None` if this network never duplicates
    /// messages.
    pub(crate) duplicate: Option<Result<Part, &'static str>>,
    /// Whether a running actor may still crash and start again.
    pub(crate) may_restart: bool,
    /// Whether a crashed actor must restart before any other event happens.
    pub(crate) restarts_at_once: bool,
}

/// Effect of an input on one actor.
pub(crate) struct Effect {
    pub(crate) local: Part,
    /// Messages to actors of the system, in the order of sending.
    pub(crate) sent: Vec<Part>,
    /// Whether the actor has also sent a message to a receiver outside the system, such as a client.
    pub(crate) tells_clients: bool,
    /// All messages that the actor has sent, also those to clients. Only [`Machine::record`] reads them.
    pub(crate) said: Opaque,
    /// Whether the actor ignores the delivered message, so that the event only removes the message from its queue.
    /// Such an event is not recorded in the history.
    pub(crate) is_ignored: bool,
}

/// An input to an actor and its effect, as they are recorded in the history.
pub(crate) struct Recorded<'a> {
    pub(crate) slot: usize,
    pub(crate) input: Input<&'a Part>,
    pub(crate) before: &'a Part,
    pub(crate) after: &'a Part,
    pub(crate) said: &'a Opaque,
}

/// A connection that breaks because an actor crashes.
pub(crate) struct Break {
    /// Index of the actor at the other end of the connection.
    pub(crate) peer: usize,
    /// Message by which the peer learns that the connection is closed, if the protocol has one.
    pub(crate) closing: Option<Part>,
}

/// Reference to a component of a state.
pub(crate) enum Piece<'a> {
    /// Local state of an actor, with the actor's index.
    Local(usize, &'a Part),
    Envelope(&'a Part),
    History(&'a Part),
    Counters(&'a Part),
}

/// A change of a whole state whose network is unordered.
pub(crate) enum Change<'a> {
    Local(usize, &'a Part),
    /// Puts a copy of this message on the network.
    Add(&'a Part),
    /// Removes a copy of this message.
    Remove(&'a Part),
    History(&'a Part),
    Counters(&'a Part),
}

/// A whole state, divided into its components: local states, messages, history, and counters of limited events (such as
/// crashes).
pub(crate) struct Parts {
    pub(crate) locals: Vec<Part>,
    /// Messages in flight, one entry per copy. Messages of the same queue are in the order of sending.
    pub(crate) envelopes: Vec<Part>,
    pub(crate) history: Part,
    pub(crate) counters: Part,
}

/// Which components of a state a property reads.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reads {
    Local,
    Pair,
    History,
    LocalAndHistory,
    /// Local states of all actors.
    Locals,
    State,
}

/// Parts of a state on which a property is evaluated: those that it reads according to its [`Reads`]. Each local state
/// comes with the index of its actor.
pub(crate) enum Evidence<'a> {
    Local(usize, &'a Part),
    /// Local states of two actors. The first actor has the lower index.
    Pair((usize, &'a Part), (usize, &'a Part)),
    History(&'a Part),
    LocalAndHistory(usize, &'a Part, &'a Part),
    Locals(&'a [&'a Part]),
    State(&'a Opaque),
}

/// Facts about a system that are the same in all its states. The search asks for them once, at its beginning.
pub(crate) struct Shape {
    /// Number of actors.
    pub(crate) slots: usize,
    pub(crate) discipline: Discipline,
    /// Name of each property, and which parts of a state it reads.
    pub(crate) properties: Vec<(&'static str, Reads)>,
    /// Whether the user has declared, for some properties, a second form of the condition that reads only a
    /// part of the state. [`Machine::is_contradicted`] compares both forms.
    pub(crate) declares: bool,
    /// Whether `==` and `Hash` of the components may leave out parts that matter. The search then looks for signs of
    /// this, see [`Machine::needs_whole_states`].
    pub(crate) may_leave_out: bool,
    /// Whether the history is one of stateright's consistency testers.
    pub(crate) has_tester: bool,
    /// Whether histories take much memory. The search then does not keep most of them, but recomputes them on demand
    /// by calling [`Machine::record`] again. Changes by [`Machine::begin_event`] would get lost, so this method must
    /// not change a history.
    pub(crate) has_large_histories: bool,
    /// Indices of the actors that can be renamed into each other without changing the behaviour of the
    /// system.
    pub(crate) interchangeable: Vec<usize>,
    /// Maximum number of copies of one message in flight. More copies end the search with an error.
    pub(crate) most_copies: usize,
    /// Whether the search removes messages from the network when they are obsolete, which means that they can never
    /// have an effect any more.
    pub(crate) purges: bool,
    /// Whether the delivery of a message can change the counters of limited events (such as crashes). In the
    /// duplicating networks of stateright, the last delivered message is stored together with these counters.
    pub(crate) traces_deliveries: bool,
    /// Whether [`Machine::is_lasting`] can be true.
    pub(crate) has_lasting_messages: bool,
    /// Whether [`Machine::beyond_history`] can name a bound.
    pub(crate) has_bound_on_history: bool,
    /// Name of the bound on lost messages. The search reports this bound as reached when a message is in flight but no
    /// more losses are allowed. `None` if this need not be reported.
    pub(crate) bound_on_losses: Option<&'static str>,
    /// Whether the model has a boundary: a function that the search must call for each state, and that can exclude the
    /// state.
    pub(crate) has_boundary: bool,
    /// Whether the scope has rounds: an event then includes the delivery of all messages that follow from its input.
    /// Messages that were sent outside a round, for example when the actors started, are never delivered.
    pub(crate) rounds: bool,
}

/// An actor system whose states are divided into components: local states, messages, history, and counters of limited
/// events (such as crashes).
pub(crate) trait Machine: Sync {
    fn shape(&self) -> Shape;
    fn initial(&self) -> Vec<Opaque>;
    fn take_apart(&self, state: &Opaque) -> Parts;
    fn put_together(&self, parts: Parts) -> Opaque;
    fn change(&self, state: &mut Opaque, change: Change<'_>);

    /// Returns the indices of a message's sender and receiver. An index that belongs to no actor stands for a sender
    /// or receiver outside the system, such as a client.
    fn ends(&self, envelope: &Part) -> (usize, usize);
    fn is_running(&self, local: &Part) -> bool;
    /// Whether an actor in this state can only receive messages, because no timeout, random choice, command, crash or
    /// restart is possible. May also return false if this is not certain.
    fn is_passive(&self, local: &Part) -> bool;
    /// Returns the name of the bound that a local state exceeds, if any.
    fn beyond(&self, local: &Part) -> Option<&'static str>;
    /// Whether there is a bound on the local states of all actors together.
    fn has_bound_on_all(&self) -> bool {
        false
    }
    /// Returns the name of the bound that the local states of all actors together exceed, if any.
    fn beyond_together(&self, locals: &[&Part]) -> Option<&'static str> {
        let _ = locals;
        None
    }

    /// Returns the name of the bound that a history exceeds, if any.
    fn beyond_history(&self, history: &Part) -> Option<&'static str> {
        let _ = history;
        None
    }
    /// Whether a message stands for one or more copies: sending it again adds nothing, and its duplicates are free.
    fn is_lasting(&self, envelope: &Part) -> bool {
        let _ = envelope;
        false
    }

    /// Applies an input to an actor. Returns `None` if the input has no effect. Such an input does not count as an
    /// event.
    fn react(&self, slot: usize, local: &Part, input: Input<&Part>) -> Option<Effect>;
    /// Called at the beginning of each event. Returns the history without what concerns only the previous event, or
    /// `None` if there is nothing to remove.
    fn begin_event(&self, history: &Part) -> Option<Part>;
    /// Returns the history after an event, or `None` if it does not change.
    fn record(&self, history: &Part, what: &Recorded<'_>) -> Option<Part>;

    /// Returns the possible events at an actor other than deliveries, in a fixed order. With `has_to_restart`, returns
    /// only restarts, because a crashed actor must restart before anything else happens.
    fn own_events(
        &self,
        slot: usize,
        local: &Part,
        counters: &Part,
        has_to_restart: bool,
    ) -> Vec<OwnEvent>;
    fn rules(&self, counters: &Part) -> Rules;
    /// Returns the counters of limited events (such as crashes) after the delivery of a message, or `None` if
    /// a delivery does not change them.
    fn counters_after_delivery(&self, counters: &Part, of: &Part) -> Option<Part>;

    /// Writes the counters of limited events (such as crashes) as bytes, for a checkpoint.
    fn counters_to_bytes(&self, counters: &Part) -> Vec<u8> {
        let _ = counters;
        unreachable!("a search of this system has no checkpoints")
    }
    /// Reads what [`Machine::counters_to_bytes`] has written. Returns `None` for other bytes.
    fn counters_from_bytes(&self, bytes: &[u8]) -> Option<Part> {
        let _ = bytes;
        None
    }

    /// Whether a message closes the connection over which it is sent. Called only for ordered links.
    fn closes(&self, envelope: &Part) -> bool {
        let _ = envelope;
        false
    }
    /// Returns the connections that break when an actor crashes, or `None` if a crash breaks none. The actor
    /// itself is among the peers, because the messages that it has sent to itself are lost too.
    fn breaks(&self, slot: usize) -> Option<Vec<Break>> {
        let _ = slot;
        None
    }

    /// Returns whether a message can still have an effect, given its receiver's local state. `None` if the answer also
    /// depends on the sender, or on whether an actor can still restart. Called only for systems with
    /// [`Shape::purges`].
    fn status(&self, envelope: &Part, receiver: &Part) -> Option<MessageStatus> {
        let _ = (envelope, receiver);
        Some(MessageStatus::Lives)
    }
    /// Returns whether a message can still have an effect, given the local states of its receiver and its sender.
    /// `sender` is `None` for a sender outside the system. `may_restart` says whether a running actor may still crash
    /// and start again.
    fn status_between(
        &self,
        envelope: &Part,
        receiver: &Part,
        sender: Option<&Part>,
        may_restart: bool,
    ) -> MessageStatus {
        let _ = (envelope, receiver, sender, may_restart);
        MessageStatus::Lives
    }
    /// Returns the messages that were sent before the search began, for example when the actors started, and that were
    /// removed because they were obsolete or a bound forbids their delivery.
    fn dropped_before(&self) -> Vec<Part> {
        Vec::new()
    }
    /// Formats a component with `Debug`.
    fn describe(&self, piece: &Piece<'_>) -> String;

    /// Reports that a bound has excluded some behaviour.
    fn note(&self, bound: &'static str) {
        let _ = bound;
    }
    /// Returns the names of all bounds that were reported with [`Machine::note`].
    fn noted(&self) -> Vec<&'static str> {
        Vec::new()
    }
    /// Returns the name of the bound on duplicated messages, unless it has been reported as reached already.
    fn unnoted_duplicates(&self) -> Option<&'static str> {
        None
    }

    /// Whether the parts of a state in `evidence` show this property: they violate an `always`, or satisfy a
    /// `sometimes`.
    fn shows(&self, property: usize, evidence: &Evidence<'_>) -> bool;
    /// Whether the condition of a property has another result in this state than the condition that the user
    /// has declared for the same property.
    fn is_contradicted(&self, property: usize, state: &Opaque) -> bool {
        let _ = (property, state);
        false
    }

    /// Called when the search gives up, because equal components cannot stand for each other. The results of the
    /// search are void after this call. Called only for systems with [`Shape::may_leave_out`].
    fn needs_whole_states(&self, reason: String) {
        let _ = reason;
    }

    /// Hashes a component of a state after renaming the actors that occur in it. `by` has the new index of each actor.
    /// Called only if some actors are interchangeable.
    fn renamed(&self, piece: &Piece<'_>, by: &[usize]) -> Fingerprint {
        let _ = (piece, by);
        unreachable!("this system has no interchangeable actors to rename")
    }

    fn is_within(&self, state: &Opaque) -> bool {
        let _ = state;
        true
    }

    /// Converts an event into the model's action, or returns `None` if the event is impossible. `slot` and
    /// `local` are the index and the local state of the actor that the event happens to, if there is one.
    fn action(&self, slot: usize, local: Option<&Part>, event: Event<&Part>) -> Option<Part>;
    /// Returns the state after an action, or `None` if the action is impossible.
    fn next(&self, state: &Opaque, action: &Part) -> Option<Opaque>;
}

/// An event, with all that the model needs to execute it.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Event<E> {
    /// A message arrives. The [`Discipline`] of the network decides whether it stays in flight.
    Deliver(E),
    /// A message arrives, and the network keeps a copy.
    Duplicate(E),
    /// A message is lost.
    Drop(E),
    /// An actor gets another input than a message from the network.
    Own(Input<E>),
    /// An actor gets an input, and all messages that follow from it are delivered among the actor and its
    /// peers. The number has a bit for each peer.
    Round(Input<E>, u64),
}

impl<E> Event<E> {
    /// Converts the message with a function, and leaves the rest of the event as it is.
    pub(crate) fn map<F>(self, message: impl FnOnce(E) -> F) -> Event<F> {
        match self {
            Event::Deliver(envelope) => Event::Deliver(message(envelope)),
            Event::Duplicate(envelope) => Event::Duplicate(message(envelope)),
            Event::Drop(envelope) => Event::Drop(message(envelope)),
            Event::Own(input) => Event::Own(input.map(message)),
            Event::Round(input, peers) => Event::Round(input.map(message), peers),
        }
    }
}
