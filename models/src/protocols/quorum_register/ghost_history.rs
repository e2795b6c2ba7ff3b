//! The auxiliary history: the operations of the clients, and which of them returned while the network was
//! cut. Properties read the history, and actors never do.

use std::borrow::Cow;

use checker::system::{Cause, Step};
use serde::Serialize;

use super::Register;
use super::algorithm::Operation;
use super::state::{Message, Role, Timer, Value};
use crate::protocols::shared::{Name, Optional};
use registry::register_histories::{self, Call};

/// Facts about past events of a run that the properties need.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct History {
    /// Calls and returns of the clients' operations. The history begins with a write of the empty value, so
    /// that every value that a read can return, also the empty one, has been written.
    pub register: register_histories::History<Value>,
    /// Operations that returned during the partition. The field is absent in scopes without a partition.
    #[serde(skip_serializing_if = "Optional::is_absent")]
    pub partition: Optional<Partition>,
}

/// Operations that returned before the network began to heal.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Partition {
    /// Whether the network has begun to heal. From then on, returns are not recorded here.
    pub is_over: bool,
    /// Kinds of the operations that have returned, sorted and without duplicates.
    pub answered: Vec<Answered>,
}

/// Kind of an operation that returned during a partition: on which side, and whether it was a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Answered {
    /// Whether the client of the operation was on the smaller side of the partition.
    pub apart: bool,
    /// Whether the operation was a write, and not a read.
    pub wrote: bool,
}

/// Returns the number that identifies an operation in the history. `client` is the number in the client's
/// name, and `number` says which of its operations this is; both count from 1.
pub fn name(client: u8, number: u8) -> u8 {
    client * 16 + number
}

/// Returns the number in the name of the client that has called the operation `name`. The result is `None`
/// for the write with which the history begins, because no client has called it.
pub fn client_of(name: u8) -> Option<u8> {
    (name > 0).then_some(name / 16)
}

/// Returns the history at the beginning of a run. The only operation in this history is a write of the empty
/// value.
pub(super) fn initial(register: &Register) -> History {
    let mut known = register_histories::History::default();
    known.call(0, Call::Put(Value::default()));
    known.returns(0, None);
    let partition = Optional::when(register.node.bounds.partition == 1, Partition::default);
    History { register: known, partition }
}

/// Updates the history after a step of one actor.
pub(super) fn record(
    register: &Register,
    history: &mut Cow<'_, History>,
    step: &Step<'_, Register>,
) {
    if matches!(step.cause, Cause::Timeout(Timer::Heal))
        && !history.partition.get().is_none_or(|partition| partition.is_over)
        && let Some(partition) = history.to_mut().partition.get_mut()
    {
        partition.is_over = true;
    }
    let (Some(client), Some(Role::Client(state))) =
        (register.node.client(step.actor), step.after.map(|state| &state.role))
    else {
        return;
    };
    let name = name(client, state.begun);
    if matches!(step.cause, Cause::Timeout(Timer::Next)) {
        let call = match register.node.operations(client)[usize::from(state.begun) - 1] {
            Operation::Write(value) => Call::Put(value),
            Operation::Read => Call::Get,
        };
        history.to_mut().register.call(name, call);
    }
    for sent in step.sent {
        let read = match sent.message {
            Message::Written => None,
            Message::Read { value } => Some(value),
            _ => continue,
        };
        let history = history.to_mut();
        history.register.returns(name, read);
        if let Some(partition) = history.partition.get_mut().filter(|partition| !partition.is_over)
        {
            let apart = register.node.is_on_smaller_side(Name::of(step.actor));
            let answered = Answered { apart, wrote: read.is_none() };
            if let Err(place) = partition.answered.binary_search(&answered) {
                partition.answered.insert(place, answered);
            }
        }
    }
}
