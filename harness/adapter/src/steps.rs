//! Converts the events of a path, as reports show them, to the steps of single servers.

use registry::EventView;
use rustc_hash::FxHashMap;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::adapter::input::{Operation, index_of};
use crate::json::Json;
use crate::model::actor::RealServer;
use crate::model::events::Message;
use crate::model::server_state::ServerState;
use crate::model::transition::Trigger;
use crate::servers::NoOutcome;
use crate::servers::node::{Node, Step};

/// The states of all servers, while the events of a path are executed again.
struct Retraced<'a> {
    actor: &'a RealServer,
    states: Vec<ServerState>,
    has_failed: Vec<bool>,
    /// The first step that has ended in an error.
    failure: Option<Step>,
    /// The messages so far, by their form in reports, in which a number may be rounded.
    sent: FxHashMap<Json, Message>,
    steps: Vec<Step>,
}

/// Returns the start of all servers, followed by the steps of a path that has been executed.
pub(crate) fn steps_of<'a>(
    actor: &RealServer,
    events: impl IntoIterator<Item = &'a EventView>,
) -> Result<Vec<Step>, NoOutcome> {
    let count = actor.rules.servers.count;
    let mut path = Retraced {
        actor,
        states: (0..count).map(Node::unstarted).map(ServerState::new).collect(),
        has_failed: vec![false; count],
        failure: None,
        sent: FxHashMap::from_iter(by_form(Message::ConnectionClosed)),
        steps: Vec::new(),
    };
    (0..count).try_for_each(|server| path.take(server, Trigger::Start))?;
    events.into_iter().try_for_each(|event| path.follow(event))?;
    // Takes a failed step last, because it may end the process. It has no effect on any later step.
    path.steps.extend(path.failure.filter(|step| path.states[step.from.server].node == step.from));
    Ok(path.steps)
}

/// The text comes first, because the order of keys may count.
fn forms(message: &Value) -> [Json; 2] {
    [Json::verbatim(&message.to_string()), Json::of(message)]
}

fn by_form(message: Message) -> [(Json, Message); 2] {
    forms(&json!(message)).map(|form| (form, message.clone()))
}

impl Retraced<'_> {
    fn follow(&mut self, event: &EventView) -> Result<(), NoOutcome> {
        let count = self.states.len();
        let Some(server) = index_of(&event.actor, count) else { return Ok(()) };
        let from = event.from.as_ref().and_then(|name| index_of(name, count)).unwrap_or(count);
        let subject = event.message.as_ref().or(event.detail.as_ref()).unwrap_or(&Value::Null);
        let message = match &*event.kind {
            "crash" => return self.crash(server),
            "restart" => return self.take(server, Trigger::Restart),
            "timeout" => {
                let timers = self.actor.timers(&self.states[server]);
                let timer = timers.iter().find(|timer| json!(timer) == *subject);
                return timer.map_or(Ok(()), |timer| self.take(server, Trigger::Timer(timer)));
            }
            "deliver" | "duplicate" => {
                forms(subject).iter().find_map(|form| self.sent.get(form)).cloned()
            }
            "client" => Operation::deserialize(subject).ok().map(Message::Command),
            _ => None,
        };
        message.map_or(Ok(()), |message| self.take(server, Trigger::Message(from, &message)))
    }

    fn crash(&mut self, server: usize) -> Result<(), NoOutcome> {
        let crash = self.actor.rules.crash(&self.states[server])?;
        self.states[server] = self.states[server].crashed(crash.outcome.node.clone());
        self.has_failed[server] = false;
        self.steps.push(crash);
        Ok(())
    }

    fn take(&mut self, server: usize, trigger: Trigger<'_>) -> Result<(), NoOutcome> {
        if self.has_failed[server] {
            return Ok(());
        }
        let next = self.actor.rules.transition(&self.states[server], trigger)?;
        if next.state.error().is_some() {
            self.has_failed[server] = true;
            self.failure = self.failure.take().or(next.step);
            return Ok(());
        }
        let sent = next.sent.into_iter().filter(|(to, _)| *to < self.states.len());
        self.sent.extend(sent.flat_map(|(_, message)| by_form(message)));
        self.states[server] = next.state;
        self.steps.extend(next.step);
        Ok(())
    }
}
