//! State of a system. Every `Hash` and `Eq` in this file is derived and covers all fields.

use std::sync::Arc;

use derive_where::derive_where;
use serde::{Serialize, Serializer};
use stateright::actor::{Actor, Id};

use super::Protocol;
use super::environment::Spent;
use super::network::Network;
use super::renaming::{Alternatives, Unordered};

/// State of one actor: its memory if it is running, and its storage.
#[derive_where(Clone, Debug; A::State, A::Timer, A::Random, A::Storage)]
#[derive_where(PartialEq, Eq, Hash; A::State, A::Timer, A::Random, A::Storage)]
pub struct Local<A: Actor> {
    /// Memory of the actor; `None` while the actor is crashed, because a crash erases all memory.
    pub running: Option<Running<A>>,
    /// Data that the actor has saved and that survives crashes.
    pub storage: Option<A::Storage>,
}

/// Memory of a running actor.
#[derive_where(Clone, Debug; A::State, A::Timer, A::Random)]
#[derive_where(PartialEq, Eq, Hash; A::State, A::Timer, A::Random)]
pub struct Running<A: Actor> {
    /// Local state, as the handlers of the actor see it.
    pub state: A::State,
    /// Timers that are set, sorted.
    pub timers: Vec<A::Timer>,
    /// Open random choices, each with its possible values, sorted by key.
    pub choices: Vec<(String, Vec<A::Random>)>,
}

/// State of a whole system.
#[derive_where(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SystemState<P: Protocol> {
    /// States of the actors, by index.
    pub locals: Vec<Arc<Local<P::Actor>>>,
    /// The messages in flight.
    pub network: Network<<P::Actor as Actor>::Msg>,
    /// The auxiliary history.
    pub aux: Arc<P::Aux>,
    /// Numbers of crashes, lost messages, commands and other limited events so far.
    pub spent: Spent,
}

impl<P: Protocol> SystemState<P> {
    /// Returns the local state of an actor; `None` if the actor is crashed or does not exist.
    pub fn state_of(&self, actor: Id) -> Option<&<P::Actor as Actor>::State> {
        let local = self.locals.get(usize::from(actor))?;
        Some(&local.running.as_ref()?.state)
    }

    /// Iterates over the running actors and their local states.
    pub fn running(&self) -> impl Iterator<Item = (Id, &<P::Actor as Actor>::State)> {
        self.locals
            .iter()
            .enumerate()
            .filter_map(|(index, local)| Some((Id::from(index), &local.running.as_ref()?.state)))
    }
}

// Implemented by hand, because serde's derive would require that the type of the actor is `Serialize`.
impl<A: Actor> Serialize for Local<A>
where
    A::State: Serialize,
    A::Timer: Serialize,
    A::Random: Serialize,
    A::Storage: Serialize,
{
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        use serde::ser::SerializeStruct;
        let mut fields = serializer.serialize_struct("Local", 5)?;
        let running = self.running.as_ref();
        fields.serialize_field("crashed", &running.is_none())?;
        fields.serialize_field("state", &running.map(|running| &running.state))?;
        fields.serialize_field("timers", &running.map(|running| Unordered(&running.timers)))?;
        let choices = running.map(|running| {
            Vec::from_iter(running.choices.iter().map(|(key, values)| (key, Alternatives(values))))
        });
        fields.serialize_field("choices", &choices)?;
        fields.serialize_field("storage", &self.storage)?;
        fields.end()
    }
}
