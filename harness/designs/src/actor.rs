//! A node of a design as an actor. An action is a timer, and a step with several outcomes ends in a random choice.

use std::borrow::Cow;
use std::time::Duration;

use checker::system::SendToClient;
use serde::Serialize;
use stateright::actor::{Actor, Id, Out};

use crate::code::{Call, CallOutcome, Code};
use crate::declaration::Crash;
use crate::values::Value;

/// The state of a node as an actor.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(transparent)]
pub(crate) struct State {
    /// What properties see; `None` until the first start has ended.
    pub(crate) value: Option<Value>,
    /// What they would see after a crash.
    #[serde(skip)]
    pub(crate) disk: Option<Value>,
    #[serde(skip)]
    pub(crate) phase: Phase,
}

/// Whether a node can take its next step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) enum Phase {
    #[default]
    Ready,
    /// Nothing of this call has happened yet, and the node takes no other.
    Choosing(Call),
    Failed(Value),
    /// The event cannot happen, and the search leaves this state out.
    Impossible,
}

/// What a node sends: a message of the design, or a note to the checker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(untagged)]
pub(crate) enum Message {
    Sent(Value),
    /// Leaves the system, with the changes that a step makes to the history.
    Recorded(Value),
    /// Leaves the system, so that a delivery counts as a step even if it changes nothing.
    Taken,
}

/// An action of one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub(crate) struct Timer {
    /// Its index among the actions of the role.
    #[serde(skip)]
    pub(crate) action: usize,
    pub(crate) name: &'static str,
    /// Its index in `Environment::timers`.
    #[serde(skip)]
    pub(crate) limit: Option<usize>,
    #[serde(skip)]
    pub(crate) is_fault: bool,
}

/// The index of an outcome, and its choices as a text.
pub(crate) type Choice = (usize, &'static str);

/// A node of a design, whose handlers ask the design's process.
#[derive(Clone)]
pub(crate) struct Node {
    pub(crate) code: Code,
    pub(crate) crash: Crash,
    pub(crate) timers: Vec<Timer>,
    /// Whether a message is used up even if it is ignored. Only a goal can miss it later.
    pub(crate) takes_all: bool,
}

impl Node {
    fn call(&self, id: Id, before: State, call: Call, out: &mut Out<Self>) -> State {
        self.timers.iter().for_each(|timer| out.cancel_timer(*timer));
        match self.code.outcomes(id.into(), call) {
            [only] => self.end(before, only, out),
            several => {
                out.choose_random(
                    "choice",
                    several.iter().map(|one| &*one.choice).enumerate().collect(),
                );
                State { phase: Phase::Choosing(call), ..before }
            }
        }
    }

    fn end(&self, before: State, outcome: &CallOutcome, out: &mut Out<Self>) -> State {
        if let Some(error) = outcome.error {
            return State { phase: Phase::Failed(error), ..before };
        }
        for (to, message) in &outcome.sent {
            out.send((*to).into(), Message::Sent(message));
        }
        if let Some(changes) = outcome.recorded {
            out.send_to_client(Message::Recorded(changes));
        }
        for timer in self.timers.iter().filter(|timer| outcome.enabled.contains(&timer.action)) {
            out.set_timer(*timer, Duration::ZERO..Duration::ZERO);
        }
        out.save(outcome.disk);
        State { value: outcome.state, disk: outcome.disk, phase: Phase::Ready }
    }
}

impl Actor for Node {
    type Msg = Message;
    type State = State;
    type Timer = Timer;
    /// `None` while the first start has not ended.
    type Storage = Option<Value>;
    type Random = Choice;

    fn on_start(&self, id: Id, saved: &Option<Option<Value>>, out: &mut Out<Self>) -> State {
        if saved.is_some() && self.crash == Crash::StaysDown {
            return State { phase: Phase::Impossible, ..State::default() };
        }
        let disk = saved.flatten();
        out.save(disk);
        self.call(id, State { value: disk, disk, phase: Phase::Ready }, Call::Start { disk }, out)
    }

    fn on_msg(
        &self,
        id: Id,
        node: &mut Cow<'_, State>,
        from: Id,
        message: Message,
        out: &mut Out<Self>,
    ) {
        let (Phase::Ready, Some(state), Message::Sent(message)) = (node.phase, node.value, message)
        else {
            node.to_mut().phase = Phase::Impossible;
            return;
        };
        if self.takes_all {
            out.send_to_client(Message::Taken);
        }
        *node = Cow::Owned(self.call(
            id,
            **node,
            Call::Receive { state, from: from.into(), message },
            out,
        ));
    }

    fn on_timeout(&self, id: Id, node: &mut Cow<'_, State>, timer: &Timer, out: &mut Out<Self>) {
        if let Some(state) = node.value {
            *node =
                Cow::Owned(self.call(id, **node, Call::Act { state, action: timer.action }, out));
        }
    }

    fn on_random(
        &self,
        id: Id,
        node: &mut Cow<'_, State>,
        (index, _): &Choice,
        out: &mut Out<Self>,
    ) {
        if let Phase::Choosing(call) = node.phase {
            *node = Cow::Owned(self.end(**node, &self.code.outcomes(id.into(), call)[*index], out));
        }
    }
}
