//! Interface for users of stateright: a model needs a single call to get a search with the methods
//! of stateright's own checkers.
//!
//! ```
//! use checker::Quorate;
//! use stateright::Checker;
//! # use stateright::{Model, Property};
//! # struct Clock;
//! # impl Model for Clock {
//! #     type State = u8;
//! #     type Action = ();
//! #     fn init_states(&self) -> Vec<u8> { vec![0] }
//! #     fn actions(&self, _: &u8, actions: &mut Vec<()>) { actions.push(()) }
//! #     fn next_state(&self, hour: &u8, _: ()) -> Option<u8> { Some((hour + 1) % 24) }
//! #     fn properties(&self) -> Vec<Property<Clock>> {
//! #         vec![Property::always("an hour of the day", |_, hour| *hour < 24)]
//! #     }
//! # }
//!
//! Clock.quorate().threads(2).spawn_bfs().join().assert_properties();
//! ```
//!
//! [`CheckerBuilder`] collects the settings of a search. Afterwards it either blocks and returns a [`Report`], or
//! becomes a [`Checking`], which is a [`stateright::Checker`]. This module explores no states itself, but calls
//! the functions of [`mod@crate::search`]. `docs/stateright.md` explains the library to its users.
//!
//! A search of an [`ActorModel`](stateright::actor::ActorModel) stores the components of a state (the states of the
//! actors, the messages and the history) separately. A search of any other model stores each state as a whole. A
//! single method cannot do both, because Rust has no specialization. Therefore [`CheckerBuilder`] itself has the
//! methods that begin a search of an actor system (`search_actor_model.rs`). [`Plain`], to which the builder
//! dereferences, has methods of the same names for all models (`search_any_model.rs`). The compiler uses these if it
//! finds no suitable method in the builder.

mod background_search;
mod builder;
mod remarks;
mod search_actor_model;
mod search_any_model;
mod sendable_result;
mod stateright_explorer_adapter;

use std::sync::Arc;

use stateright::Model;

pub use self::background_search::Checking;
pub use self::builder::CheckerBuilder;
pub use self::search_actor_model::QuorateActors;
pub use self::search_any_model::Plain;
use crate::search::{Options, Report, SearchError, Watch};

/// Result of a search: a report, or the reason why there is none.
pub type Outcome<M> = Result<Report<<M as Model>::State, <M as Model>::Action>, SearchError>;

/// Adds the method [`quorate`](Quorate::quorate), which returns a search by Quorate, to every model of
/// stateright.
pub trait Quorate: Model + Sized {
    /// Returns a search of this model with the default options: Quorate's breadth-first engine, all cores, no
    /// limits. The search stores each state as a whole, except for an [`ActorModel`](stateright::actor::ActorModel),
    /// whose actors, messages and history it stores separately.
    fn quorate(self) -> CheckerBuilder<Self> {
        CheckerBuilder::new(self, Opaque)
    }
}

impl<M: Model> Quorate for M {}

/// Information about a model that determines how [`Plain`] explores it. [`Opaque`] contains none, so the search
/// stores each state as a whole. [`Declared`](crate::Declared) exists only for actor systems, and says which
/// components of a state the properties read: the states of the actors, or the history. The search then stores these
/// components separately.
pub trait Knowledge<M: Model>: Send + 'static {
    /// Explores the model and judges its properties.
    ///
    /// # Errors
    /// See [`SearchError`].
    fn search(&self, model: &Arc<M>, options: &Options, watch: &Watch) -> Outcome<M>;
}

/// Says nothing about a model, so a search can only call the model's own methods.
#[derive(Clone, Copy, Debug, Default)]
pub struct Opaque;
