//! Interface that executes an instance one handler at a time, for code that holds real servers against the model and
//! does not know the protocol's types. See [`checker::system::System::single_step`].

use std::any::Any;
use std::sync::Arc;

use checker::fingerprint::Fingerprint;
use checker::search::{GraphError, GraphWork};
use checker::system::EventKind;
use checker::{Limits, Watch};

use crate::view::{ActorView, EventView, MessageView};

/// States of all actors, with the messages in flight. Only the [`Stepper`] that made the value can read it.
#[derive(Clone)]
pub struct SteppedState(pub(crate) Arc<dyn Any + Send + Sync>);

/// An event that runs at most one handler. Only the [`Stepper`] that made the value can execute it.
#[derive(Clone)]
pub struct SingleEvent {
    pub(crate) event: Arc<dyn Any + Send + Sync>,
    /// Kind of the event, which is never a round.
    pub kind: &'static EventKind,
    /// Index of the actor to which the event happens. The index after the last actor stands for clients.
    pub actor: usize,
    /// Fingerprint of the message with its sender and receiver, if the event concerns a message in flight.
    pub message: Option<Fingerprint>,
}

/// Result of a [`SingleEvent`], or of the start of all actors.
#[non_exhaustive]
pub struct Stepped {
    /// The state after the event.
    pub state: SteppedState,
    /// For each message that was sent, the event that delivers it. If an actor crashes, these are the messages that
    /// close its connections.
    pub sent: Vec<SingleEvent>,
    /// Fingerprints of the messages that were dropped by the network, or lost with their connection.
    pub lost: Vec<Fingerprint>,
    /// Whether the local state of the event's actor has changed.
    pub is_changed: bool,
}

/// Executes an instance without bounds, and without removing obsolete messages.
pub trait Stepper: Send + Sync {
    /// Returns the names of the actors, by index.
    fn names(&self) -> Vec<String>;
    /// Whether the messages on each link keep their order.
    fn keeps_order(&self) -> bool;
    /// Starts all actors. The scope's script is not executed.
    fn start(&self) -> Stepped;
    /// Executes an event; `None` if the event is impossible, or its handler panics.
    fn step(&self, state: &SteppedState, event: &SingleEvent) -> Option<Stepped>;
    /// Executes an event like [`Stepper::step`], but neither reads nor changes the messages in flight.
    fn react(&self, state: &SteppedState, event: &SingleEvent) -> Option<Stepped>;
    /// Returns the events that [`Stepper::step`] may be able to execute in a state.
    fn single_events(&self, state: &SteppedState) -> Vec<SingleEvent>;
    /// Returns the key of the question that an event asks of its actor; see
    /// [`QuestionKeys`](checker::system::QuestionKeys).
    fn question(&self, state: &SteppedState, event: &SingleEvent) -> Fingerprint;

    /// Converts an event to names, texts and JSON.
    fn event_view(&self, event: &SingleEvent) -> EventView;
    /// Converts the message in flight that an event concerns, if there is one.
    fn message_view(&self, event: &SingleEvent) -> Option<MessageView>;
    /// Converts the state of the actor with this index.
    fn actor_view(&self, state: &SteppedState, actor: usize) -> ActorView;

    /// Explores the instance, and calls `work` with its graph; see [`checker::search::with_question_graph`]. The events
    /// of each path begin with those of the scope's script.
    ///
    /// # Errors
    /// See [`GraphError`].
    fn with_graph(
        &self,
        limits: &Limits,
        watch: &Watch,
        work: &mut GraphWork<'_, SingleEvent>,
    ) -> Result<(), GraphError>;
}
