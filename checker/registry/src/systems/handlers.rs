//! The handlers of a model as pure functions, for code that compares real servers with the model and does not know the
//! protocol's types. See [`checker::system::System::single_step`].

use checker::fingerprint::{Fingerprint, fingerprint};
use checker::search::{GraphError, GraphWork, guarded};
use checker::system::EventKind;
use checker::{Limits, Watch};

use super::untyped_system::{AnyEvent, AnySingleStep, AnyState, EventHead, UntypedSystem};
use crate::view::{ActorView, EventView, MessageView};

/// An event that runs at most one handler. Only the [`Handlers`] that made the value can execute it.
#[derive(Clone)]
pub struct SingleEvent {
    event: AnyEvent,
    /// Kind of the event, which is never a round.
    pub kind: &'static EventKind,
    /// Index of the actor to which the event happens. The index after the last actor stands for clients.
    pub actor: usize,
    /// Fingerprint of the message with its sender and receiver, if the event concerns a message in flight.
    pub message: Option<Fingerprint>,
}

/// Result of a [`SingleEvent`], or of the start of all actors.
pub struct Stepped {
    /// The state after the event.
    pub state: AnyState,
    /// For each message that was sent, the event that delivers it. If an actor crashes, these are the messages that
    /// close its connections.
    pub sent: Vec<SingleEvent>,
    /// Fingerprints of the messages that were dropped by the network, or lost with their connection.
    pub lost: Vec<Fingerprint>,
    /// Whether the local state of the event's actor has changed.
    pub is_changed: bool,
}

/// The handlers of an instance, without bounds, and without the removal of obsolete messages. Unlike a
/// [`Walk`](crate::Walk), the value has no position: the caller keeps the states.
#[derive(Clone, Copy)]
pub struct Handlers<'a>(pub(crate) &'a dyn UntypedSystem);

impl Handlers<'_> {
    /// Returns the names of the actors, by index.
    pub fn names(self) -> Vec<String> {
        self.0.names()
    }

    /// Whether the messages on each link keep their order.
    pub fn keeps_order(self) -> bool {
        self.0.keeps_order()
    }

    /// Starts all actors. The scope's script is not executed.
    pub fn start(self) -> Stepped {
        self.stepped(self.0.start())
    }

    /// Executes an event; `None` if the event is impossible, or its handler panics.
    pub fn step(self, state: &AnyState, event: &SingleEvent) -> Option<Stepped> {
        Some(self.stepped(guarded(|| self.0.single_step(state, &event.event)).ok()??))
    }

    /// Executes an event like [`Handlers::step`], but neither reads nor changes the messages in flight.
    pub fn react(self, state: &AnyState, event: &SingleEvent) -> Option<Stepped> {
        Some(self.stepped(guarded(|| self.0.reaction(state, &event.event)).ok()??))
    }

    /// Returns the events that [`Handlers::step`] may be able to execute in a state.
    pub fn single_events(self, state: &AnyState) -> Vec<SingleEvent> {
        self.singles(self.0.single_events(state))
    }

    /// Returns the key of the question that an event asks of its actor; see
    /// [`QuestionKeys`](checker::system::QuestionKeys).
    pub fn question(self, state: &AnyState, event: &SingleEvent) -> Fingerprint {
        self.0.question(state, &event.event)
    }

    /// Converts an event to names, texts and JSON.
    pub fn event_view(self, event: &SingleEvent) -> EventView {
        self.0.event(&event.event)
    }

    /// Converts the message in flight that an event concerns, if there is one.
    pub fn message_view(self, event: &SingleEvent) -> Option<MessageView> {
        event.message.and_then(|_| self.0.message(&event.event))
    }

    /// Converts the state of the actor with this index.
    pub fn actor_view(self, state: &AnyState, actor: usize) -> ActorView {
        self.0.actor(state, actor)
    }

    /// Explores the instance, and calls `work` with its graph; see [`checker::search::with_question_graph`]. The events
    /// of each path begin with those of the scope's script.
    ///
    /// # Errors
    /// See [`GraphError`].
    pub fn with_graph(
        self,
        limits: &Limits,
        watch: &Watch,
        work: &mut GraphWork<'_, SingleEvent>,
    ) -> Result<(), GraphError> {
        self.0.with_graph(limits, watch, &mut |graph, follow| {
            work(graph, &mut |edges, seed| Ok(self.singles(follow(edges, seed)?)));
        })
    }

    fn singles(self, events: Vec<AnyEvent>) -> Vec<SingleEvent> {
        let single = |event| {
            let EventHead { kind, actor, from } = self.0.head(&event);
            let message = from.map(|from| fingerprint(&(from, actor, self.0.content_key(&event))));
            SingleEvent { event, kind, actor, message }
        };
        events.into_iter().map(single).collect()
    }

    fn stepped(self, AnySingleStep { state, sent, lost, is_changed }: AnySingleStep) -> Stepped {
        let lost = self.singles(lost).into_iter().filter_map(|delivery| delivery.message).collect();
        Stepped { state, sent: self.singles(sent), lost, is_changed }
    }
}
