//! Finds violations by random runs, where no search can be exhaustive and nobody has written a scope.
//!
//! `bounds.rs` draws the bounds of a batch of runs, `rota.rs` its strategies, `runs/` chooses their events,
//! `search.rs` spreads the batches over threads, and `shrinking/` makes a finding readable. These know a model only as a
//! `Family`: a protocol (`protocol.rs`), or the single model of `actor_model.rs` or `free_play.rs`. `stages.rs` puts
//! random runs and searches in a row, as every `check` does.
//!
//! Only counters and a bounded set of behaviours outlive a batch. The shrinker counts its effort in steps, so its
//! result does not depend on the machine. In real code, a server's state is identified by the events that led to it, so
//! a step costs one request to the adapter.

mod actor_model;
mod bounds;
mod family;
mod free_play;
mod protocol;
mod report;
mod rota;
mod runs;
mod search;
mod settings;
mod shrinking;
#[doc(hidden)]
pub mod stages;
mod summary;

pub use actor_model::{ActorOutcome, simulate_actors};
#[doc(hidden)]
pub use free_play::search_from;
pub use protocol::{Finding, Outcome, Simulation, Symptom};
#[doc(hidden)]
pub use report::Report;
pub use settings::{Settings, Strategy};
pub use summary::{PropertyCount, Recoveries, Summary};
