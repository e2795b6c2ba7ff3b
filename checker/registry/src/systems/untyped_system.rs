//! Interface to a system that hides the types of its protocol. Code that treats all protocols alike uses this
//! interface, so that it is compiled only once and not for each protocol.
//!
//! Each method of the trait is compiled again for each protocol. Whatever can be derived from them belongs in
//! `derived.rs`.

use std::any::Any;
use std::sync::Arc;

use checker::fingerprint::Fingerprint;
use checker::search::liveness::{AtRest, FinalNetwork, Lasting, LivenessQuestion, Order, Verdicts};
use checker::search::scale::{Scale, ScaleError, ScaleReport};
use checker::search::stepping::Steppable;
use checker::search::{GraphError, GraphWork, Path, Report};
use checker::system::{Environment, EventKind, Ignored, Links, Pace, UnboundedFaults, Witness};
use checker::{Limits, Options, SearchError, Watch};
use serde_json::Value;

use super::coverage::{Covered, Declared};
use crate::protocol_description::PropertyInfo;
use crate::protocol_description::free_play::Badge;
use crate::view::table::Table;
use crate::view::{ActorView, MessageView, SentView, StateView};

/// State of a system, with its type hidden. Only the system that the state belongs to can read it.
#[derive(Clone)]
pub struct AnyState(pub(crate) Arc<dyn Any + Send + Sync>);

/// Event of a system, with its type hidden. Only the system that the event belongs to can read it.
#[derive(Clone)]
pub(crate) struct AnyEvent(pub(crate) Arc<dyn Any + Send + Sync>);

/// Path of a system: an initial state, and each event with the state after it.
pub(crate) type AnyPath = Path<AnyState, AnyEvent>;

/// The parts of an event that every protocol has.
pub(crate) struct EventHead {
    pub(crate) kind: &'static EventKind,
    /// Index of the actor to which the event happens.
    pub(crate) actor: usize,
    /// Index of the sender, if the event concerns a message in flight.
    pub(crate) from: Option<usize>,
}

/// What an event concerns besides its actor, in the protocol's words and as JSON.
pub(crate) enum EventContent {
    /// A crash or a restart.
    Nothing,
    /// A message in flight.
    Message(MessageView),
    /// A timer or a random choice, with the sentence for the whole event.
    Local { detail: Value, label: String },
    /// A client's command, unless the protocol has none with this number.
    Command { message: Option<Value>, label: String },
    /// A local event, and the actors that receive the messages that follow from it.
    Round { trigger: AnyEvent, peers: Vec<usize> },
}

/// Result of an event within the bounds. Each message is given as the event that would deliver it.
pub(crate) struct AnyTransition {
    pub(crate) state: AnyState,
    /// The messages that were sent, each with [whether it arrives](SentView::arrives).
    pub(crate) sent: Vec<(AnyEvent, Option<bool>)>,
    pub(crate) lost: Vec<AnyEvent>,
    pub(crate) obsolete: Vec<AnyEvent>,
}

/// Result of a single handler; see [`SingleStep`](checker::system::SingleStep). Each message is given as the event that
/// would deliver it.
pub(crate) struct AnySingleStep {
    pub(crate) state: AnyState,
    pub(crate) sent: Vec<AnyEvent>,
    pub(crate) lost: Vec<AnyEvent>,
    pub(crate) is_changed: bool,
}

/// A system of actors, for code that does not know the protocol's types. States and events that are passed to a
/// method must come from the same system.
pub(crate) trait UntypedSystem: Send + Sync {
    /// Returns the bounds on what the network, faults, clients and timers may do.
    fn environment(&self) -> &Environment;
    /// Whether messages travel over connections, where a message is lost only when its connection breaks.
    fn has_connections(&self) -> bool;
    /// Returns what is unbounded and what is left out; `None` if faults are bounded.
    fn unbounded_faults(&self) -> Option<&UnboundedFaults>;
    /// Returns the properties. Other methods identify a property by its index in this list.
    fn properties(&self) -> Vec<PropertyInfo>;
    /// Returns the path of the scope's script, starting in the initial state.
    fn script(&self) -> AnyPath;
    /// Returns the names of all bounds that have prevented an event of this system so far.
    fn bounds_reached(&self) -> Vec<&'static str>;
    /// Returns the parts of the protocol that were found to have no effect so far.
    fn ignored(&self) -> Vec<Ignored>;

    /// Returns the events that may happen in a state. Some of them have no effect or exceed a bound; for these,
    /// [`UntypedSystem::next`] returns `None`.
    fn events(&self, state: &AnyState) -> Vec<AnyEvent>;
    /// Whether [`UntypedSystem::events`] contains this event.
    fn may_happen(&self, state: &AnyState, event: &AnyEvent) -> bool;
    /// Returns the state after an event; `None` if the event has no effect or exceeds a bound.
    fn next(&self, state: &AnyState, event: &AnyEvent) -> Option<AnyState>;
    /// Executes an event like [`UntypedSystem::next`], and also returns what has happened to messages. In a scope's
    /// script, messages that the network loses do not count against the bound on losses.
    fn transition(
        &self,
        state: &AnyState,
        event: &AnyEvent,
        is_scripted: bool,
    ) -> Option<AnyTransition>;
    /// Returns the protocol's addition to the label of an event in this state.
    fn remark(&self, state: &AnyState, event: &AnyEvent) -> Option<String>;
    /// Whether a state satisfies the condition of a property.
    fn satisfies(&self, state: &AnyState, property: usize) -> bool;
    /// Names the actors that violate or reach a property in the last state of a path. The path has to include
    /// the scope's script. Also returns whether the text is the default one.
    fn witness(&self, path: &AnyPath, property: usize) -> (Witness, bool);
    /// Returns the fingerprint of a state.
    fn fingerprint(&self, state: &AnyState) -> Fingerprint;
    /// Whether this state comes from a system of the same protocol, so that this system can read it.
    fn is_state(&self, state: &AnyState) -> bool;

    /// Returns the name of the actor with this index. The index after the last actor stands for all clients.
    fn name(&self, index: usize) -> String;
    /// Converts the state of the actor with this index.
    fn actor(&self, state: &AnyState, index: usize) -> ActorView;
    /// Converts the parts of a state that are neither actors nor messages, and leaves those empty.
    fn show_rest(&self, state: &AnyState) -> StateView;
    /// Returns the protocol's table for a state; see [`Describe::table`](crate::Describe::table).
    fn table(&self, state: &AnyState) -> Option<Table>;
    /// Names the content of a field; see [`Describe::memory_labels`](crate::Describe::memory_labels).
    fn memory_label(&self, field: &str) -> String;
    /// Returns the deliveries of the messages that are in flight in a state.
    fn in_flight(&self, state: &AnyState) -> Vec<AnyEvent>;
    /// Returns the kind and the actors of an event.
    fn head(&self, event: &AnyEvent) -> EventHead;
    /// Converts the message, timer, choice or command of an event.
    fn content(&self, event: &AnyEvent) -> EventContent;
    /// Returns the fingerprint of an event's message or timer, and 0 for other events.
    fn content_key(&self, event: &AnyEvent) -> Fingerprint;
    /// See [`Describe::round_label`](crate::Describe::round_label).
    fn round_label(&self, trigger: &AnyEvent, label: String, reached: &[String]) -> String;

    /// Returns the messages, timers and commands that the protocol declares.
    fn declared(&self) -> Declared;
    /// Whether coverage counts two events together.
    fn is_same_kind(&self, one: &AnyEvent, other: &AnyEvent) -> bool;
    /// Returns the kind of an event for coverage, given the [kinds of all commands](UntypedSystem::commands).
    fn covered(&self, event: &AnyEvent, commands: &[Option<String>]) -> Covered;
    /// Returns the kind of each command that the bounds allow, in the order of their numbers.
    fn commands(&self) -> Vec<Option<String>>;
    /// Returns the interface that executes single runs.
    fn steppable(&self) -> &dyn Steppable;
    /// Explores the system.
    fn search(&self, options: &Options, watch: &Watch) -> Result<Searched, SearchError>;
    /// Explores the system like [`UntypedSystem::search`], with a checkpoint, on disk or in several processes.
    fn search_at_scale(
        &self,
        options: &Options,
        scale: &Scale<'_>,
        watch: &Watch,
    ) -> Result<(Searched, ScaleReport), ScaleError>;
    /// Counts the distinct states by plain exploration; see [`Instance::oracle`](crate::Instance::oracle).
    fn oracle(&self, most: u64) -> Option<checker::oracle::Exploration>;

    /// Returns the interface that executes runs after the faults; `None` if the protocol has no goals.
    fn lasting(&self) -> Option<Lasting<'_>>;
    /// Ends the faults in a state; `None` if the protocol has no goals, or its actors do not come to rest.
    fn cut(&self, state: &AnyState, network: FinalNetwork, order: Order) -> Option<AtRest>;
    /// Converts a state after the faults, which ended in the state `before`. Also returns the messages of the last
    /// step, and the labels of its slow timers.
    fn at_rest(&self, before: &AnyState, state: &AtRest) -> (AnyState, Vec<SentView>, Vec<String>);
    /// Judges the goals; see [`judge_liveness`](checker::search::liveness::judge_liveness).
    fn judge_liveness(
        &self,
        asked: (&[LivenessQuestion], u8),
        options: &Options,
        watch: &Watch,
    ) -> Result<Verdicts<AnyEvent>, SearchError>;

    // Single handlers, without bounds. `Handlers` has the public form of these methods.

    /// Whether single handlers keep the order of messages on each link.
    fn keeps_order(&self) -> bool;
    /// Starts all actors, without the scope's script.
    fn start(&self) -> AnySingleStep;
    /// Runs the handler of an event, and updates the messages in flight; `None` if the event is impossible.
    fn single_step(&self, state: &AnyState, event: &AnyEvent) -> Option<AnySingleStep>;
    /// Runs the handler of an event even if its message is not in flight; `None` for a round, and if the actor is down.
    fn reaction(&self, state: &AnyState, event: &AnyEvent) -> Option<AnySingleStep>;
    /// Returns the events that [`UntypedSystem::single_step`] may be able to execute.
    fn single_events(&self, state: &AnyState) -> Vec<AnyEvent>;
    /// Returns the key of the local transition that an event causes in its actor.
    fn question(&self, state: &AnyState, event: &AnyEvent) -> Fingerprint;
    /// Explores the system, and calls `work` with its graph. Paths consist of events with single handlers.
    fn with_graph(
        &self,
        limits: &Limits,
        watch: &Watch,
        work: &mut GraphWork<'_, AnyEvent>,
    ) -> Result<(), GraphError>;

    // What the protocol declares for free play. All methods but the first panic if it has none.

    /// Whether the protocol implements [`FreePlay`](crate::play::FreePlay).
    fn has_free_play(&self) -> bool;
    /// Says how soon a timeout happens; [`Pace::Never`] for any other event.
    fn urgency(&self, state: &AnyState, links: Links, event: &AnyEvent) -> Pace;
    /// Summarises the state of an actor; `None` if it is down.
    fn badge(&self, state: &AnyState, actor: usize) -> Option<Badge>;
    /// Whether two actors ever exchange messages.
    fn are_linked(&self, one: usize, other: usize) -> bool;
    /// Whether the actors make up for lost messages.
    fn tolerates_loss(&self) -> bool;
}

/// Report of a search, with the types of states and events hidden.
pub(crate) type Searched = Report<AnyState, AnyEvent>;
