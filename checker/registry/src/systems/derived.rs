//! What follows from the methods of an [`UntypedSystem`], and is therefore compiled only once: mostly names, texts and
//! JSON for states, events and paths.

use checker::search::Path;
use checker::system::Names;

use super::coverage::Covered;
use super::untyped_system::{
    AnyEvent, AnyPath, AnyState, AnyTransition, EventContent, EventHead, UntypedSystem,
};
use crate::view::{EventView, MessageView, SentView, StateView, Vanished};

/// Result of an event: the state after it, and the messages that were sent, lost or removed.
pub(crate) struct ExecutedEvent {
    pub(crate) state: AnyState,
    /// The event, including the answers that it sends to clients.
    pub(crate) event: EventView,
    pub(crate) sent: Vec<SentView>,
    pub(crate) vanished: Vanished,
    /// For each message in [`Vanished::obsolete`], the event that would have delivered it.
    pub(crate) undelivered: Vec<AnyEvent>,
}

impl dyn UntypedSystem + '_ {
    /// Returns the number of actors.
    pub(crate) fn actors(&self) -> usize {
        self.steppable().actors()
    }

    /// Returns the names of the actors.
    pub(crate) fn names(&self) -> Vec<String> {
        (0..self.actors()).map(|index| self.name(index)).collect()
    }

    /// Returns all events that lead to another state, each with that state.
    pub(crate) fn possible(&self, state: &AnyState) -> Vec<(AnyEvent, AnyState)> {
        let events = self.events(state).into_iter();
        events.filter_map(|event| self.next(state, &event).map(|next| (event, next))).collect()
    }

    /// Finds the event that a view describes among the events that may happen in a state.
    pub(crate) fn find(&self, state: &AnyState, wanted: &EventView) -> Option<AnyEvent> {
        self.events(state).into_iter().find(|event| self.is_shown_by(event, wanted))
    }

    /// Whether this event is the one that `view` describes.
    pub(crate) fn is_shown_by(&self, event: &AnyEvent, view: &EventView) -> bool {
        let head = self.head(event);
        head.kind.name == view.kind
            && self.name(head.actor) == view.actor
            && self.event(event).is_same(view)
    }

    /// Executes an event, and describes it; `None` if the event has no effect or exceeds a bound.
    pub(crate) fn execute(&self, state: &AnyState, event: &AnyEvent) -> Option<ExecutedEvent> {
        let mut executed = self.executed(event, self.transition(state, event, false)?);
        executed.event.label.extend(self.remark(state, event));
        Some(executed)
    }

    /// Executes an event of the scope's script, in the state that the events before it lead to.
    pub(crate) fn execute_scripted(&self, state: &AnyState, event: &AnyEvent) -> ExecutedEvent {
        let transition = self.transition(state, event, true);
        self.executed(
            event,
            transition.expect("a system is created only with a script that it can execute"),
        )
    }

    fn executed(&self, event: &AnyEvent, transition: AnyTransition) -> ExecutedEvent {
        let AnyTransition { state, sent: deliveries, lost, obsolete } = transition;
        let (mut event, mut sent) = (self.event(event), Vec::new());
        for (delivery, arrives) in deliveries {
            let Some(message) = self.message(&delivery) else { continue };
            // No state contains messages to clients, so they are shown with the event that sends them.
            if self.head(&delivery).actor >= self.actors() {
                event.answers.push(message.clone());
            }
            sent.push(SentView { message, arrives });
        }
        let vanished = Vanished { lost: self.messages(&lost), obsolete: self.messages(&obsolete) };
        ExecutedEvent { state, event, sent, vanished, undelivered: obsolete }
    }

    /// Converts a state to names, texts and JSON.
    pub(crate) fn show(&self, state: &AnyState) -> StateView {
        StateView {
            actors: (0..self.actors()).map(|index| self.actor(state, index)).collect(),
            network: self.network(state),
            ..self.show_rest(state)
        }
    }

    /// Returns the messages that are in flight in a state.
    pub(crate) fn network(&self, state: &AnyState) -> Vec<MessageView> {
        self.messages(&self.in_flight(state))
    }

    /// Converts the message in flight that an event concerns, if there is one.
    pub(crate) fn message(&self, event: &AnyEvent) -> Option<MessageView> {
        match self.content(event) {
            EventContent::Message(message) => Some(message),
            _ => None,
        }
    }

    /// Converts the messages that these events deliver.
    pub(crate) fn messages(&self, deliveries: &[AnyEvent]) -> Vec<MessageView> {
        deliveries.iter().filter_map(|delivery| self.message(delivery)).collect()
    }

    /// Converts an event to names, texts and JSON. Answers to clients are missing, because only the execution of the
    /// event shows them.
    pub(crate) fn event(&self, event: &AnyEvent) -> EventView {
        let EventHead { kind, actor, .. } = self.head(event);
        let actor = self.name(actor);
        let sentence = |message: &str, from: &str| {
            let names = Names { actor: &actor, message, from };
            kind.sentence.map_or_else(|| kind.name.to_owned(), |say| say(&names))
        };
        let plain = EventView {
            kind: kind.name.to_owned(),
            actor: actor.clone(),
            from: None,
            message: None,
            detail: None,
            peers: None,
            answers: Vec::new(),
            label: String::new(),
        };
        match self.content(event) {
            EventContent::Nothing => EventView { label: sentence("", ""), ..plain },
            EventContent::Message(MessageView { from, message, label, .. }) => EventView {
                label: sentence(&label, &from),
                from: Some(from),
                message: Some(message),
                ..plain
            },
            EventContent::Local { detail, label } => {
                EventView { detail: Some(detail), label, ..plain }
            }
            EventContent::Command { message, label } => {
                EventView { message, label: sentence(&label, ""), ..plain }
            }
            EventContent::Round { trigger, peers } => {
                let EventView { message, detail, label, .. } = self.event(&trigger);
                let peers: Vec<_> = peers.into_iter().map(|peer| self.name(peer)).collect();
                let label = self.round_label(&trigger, label, &peers);
                EventView { message, detail, peers: Some(peers), label, ..plain }
            }
        }
    }

    /// Converts a path to names, texts and JSON, with the scope's script in front of it.
    pub(crate) fn view(&self, found: &AnyPath) -> Path<StateView, EventView> {
        let script = self.script();
        let mut before = &script.initial;
        let mut steps = Vec::with_capacity(script.len() + found.len());
        for (index, (event, after)) in script.steps.iter().chain(&found.steps).enumerate() {
            let executed = match index < script.len() {
                true => Some(self.execute_scripted(before, event)),
                false => self.execute(before, event),
            };
            let event = executed.map_or_else(|| self.event(event), |executed| executed.event);
            steps.push((event, self.show(after)));
            before = after;
        }
        Path { initial: self.show(&script.initial), steps }
    }

    /// Adds up how often each kind of event fired, given events with their counts.
    pub(crate) fn fired(&self, events: Vec<(AnyEvent, u64)>) -> Vec<Covered> {
        let mut kinds: Vec<(AnyEvent, u64)> = Vec::new();
        for (event, times) in events {
            match kinds.iter_mut().find(|(known, _)| self.is_same_kind(known, &event)) {
                Some((_, sum)) => *sum += times,
                None => kinds.push((event, times)),
            }
        }
        let commands = self.commands();
        kinds
            .into_iter()
            .map(|(event, fired)| Covered { fired, ..self.covered(&event, &commands) })
            .collect()
    }

    /// Returns the kinds of events in the scope's script, each with the number of times that it happens there.
    pub(crate) fn scripted(&self) -> Vec<Covered> {
        self.fired(self.script().steps.into_iter().map(|(event, _)| (event, 1)).collect())
    }
}
