//! An adapter whose servers are the actors of a model, usually of one with a seeded bug.

use adapter::client::Fault;
use registry::{AnyState, Handlers, SingleEvent, Stepped};
use serde_json::{Value, json};

use crate::answer;
use crate::interface::Adapter;

/// Answers questions with the handlers of a model, and shows all messages and fields.
pub struct ModelAdapter<'a> {
    handlers: Handlers<'a>,
    state: AnyState,
    /// Deliveries of all messages since `begin`. The index of a message is its `id`.
    sent: Vec<SingleEvent>,
}

impl<'a> ModelAdapter<'a> {
    /// Creates an adapter for the actors of a model.
    pub fn new(handlers: Handlers<'a>) -> ModelAdapter<'a> {
        ModelAdapter { handlers, state: handlers.start().state, sent: Vec::new() }
    }

    /// Returns the event that a question describes.
    fn event(&self, question: &Value) -> Option<SingleEvent> {
        if let Some(id) = question["id"].as_u64() {
            return self.sent.get(id as usize).cloned();
        }
        let actor = self.handlers.names().iter().position(|name| question["at"] == *name)?;
        let candidates = match question["do"] == "deliver" {
            true => self.sent.clone(),
            false => self.handlers.single_events(&self.state),
        };
        let mut candidates = candidates.into_iter().filter(|event| event.actor == actor);
        candidates
            .find(|event| answer::question(&self.handlers.event_view(event), None) == *question)
    }

    /// Adopts the state after a step, and returns the messages of the step as an answer shows them.
    fn adopt(&mut self, stepped: Stepped) -> Vec<Value> {
        self.state = stepped.state;
        let first = self.sent.len();
        self.sent.extend(stepped.sent);
        let shown = |id: usize| {
            let view = self.handlers.message_view(&self.sent[id])?;
            Some(json!({"from": view.from, "to": view.to, "id": id, "message": view.message}))
        };
        (first..self.sent.len()).filter_map(shown).collect()
    }
}

impl Adapter for ModelAdapter<'_> {
    fn ask(&mut self, question: &Value) -> Result<Value, Fault> {
        if question["do"] == "begin" {
            self.sent.clear();
            return Ok(json!({"sent": self.adopt(self.handlers.start())}));
        }
        // Does nothing if the event is impossible, for example because a seeded bug has not set a timer.
        let stepped =
            self.event(question).and_then(|event| self.handlers.react(&self.state, &event));
        let sent = stepped.map(|stepped| self.adopt(stepped)).unwrap_or_default();
        let actor = self.handlers.names().iter().position(|name| question["at"] == *name);
        let state = actor.map(|actor| self.handlers.actor_view(&self.state, actor).state);
        Ok(json!({"sent": sent, "state": state}))
    }

    fn reset(&mut self) {
        *self = ModelAdapter::new(self.handlers);
    }
}
