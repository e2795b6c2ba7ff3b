//! Protocols without their types: how a protocol describes itself, and how the rest of the program works with it. This
//! crate knows no protocol by name, and has no search engine.
//!
//! A protocol implements [`Describe`], which uses the protocol's types. All other code uses [`Listed`] for a protocol,
//! and [`Instance`] for one with a scope, bounds and perhaps a seeded bug. They show states and events as [`StateView`]
//! and [`EventView`]. A search says what it has found, and [`Instance::judge`] decides what this means for the
//! protocol.
//!
//! # Reading order
//!
//! - `protocol_description/` and `bounds/`: what a protocol declares. Its bounds are a struct from [`bounds!`], or
//!   [`RuntimeBounds`] if they are known only at run time.
//! - `request/`, `listed_protocol.rs` and `instance/`: from the names on a command line to an [`Instance`].
//! - `systems/`: hides the types. `typed_system.rs` is compiled again for each protocol, so it does as little as it
//!   can; `derived.rs` does the rest, and is compiled once.
//! - `view/`: states and events as names, texts and JSON.
//! - `paths/`: walks, and by them the replay, shrinking and explanation of counterexamples. `liveness/` and
//!   `networks.rs` add the steps after the last fault.
//! - `play/`: runs a cluster between the moves of a player, and searches breadth-first from its state. The random runs
//!   that follow are in the crate `simulation`.
//! - `measure/`: estimates quantities, such as the time that a cluster is without a leader.
//! - `register_histories.rs`: the history that the clients of a replicated register see, and whether it is
//!   linearizable.
//!
//! # Two ways to step through a path
//!
//! - A [`Walk`] takes events by their names, on whole states. Saved files, the explorer and exported tests use it.
//! - A [`Run`](checker::search::stepping::Run) changes one state in place, and describes nothing. Random runs use it.
//!
//! Both stay within the bounds. To compare a model with real servers, [`Handlers`] offers its handlers as pure
//! functions, without bounds and without a position of its own.
//!
//! # Invariants
//!
//! - A saved counterexample is confirmed by its events alone, and the states in its file are ignored. Tested by
//!   `models/tests/damaged_counterexamples.rs`.
//! - Free play and scenarios take only steps of the model. Tested by `explorer/tests/play.rs` and
//!   `tests/manual/scenarios.rs`.
//! - With equal seeds, measurements have equal results, on any number of threads. Tested by
//!   `tests/protocols/measure.rs`.

mod bounds;
mod instance;
mod listed_protocol;
mod liveness;
pub mod measure;
mod networks;
mod paths;
pub mod play;
mod protocol_description;
pub mod register_histories;
mod request;
mod scenario_paths;
mod shrunk;
mod systems;
mod view;
mod within_bounds;

pub use bounds::runtime_bounds::RuntimeBounds;
pub use bounds::{BoundSet, BoundSetting, BoundSpec, BoundValue, NamedValue, UNBOUNDED_FAULTS};
pub use instance::judgement::Judgement;
pub use instance::simulated::Simulated;
pub use instance::{CheckReport, Instance};
pub use listed_protocol::{Listed, find, instance_with_property, missing_bound};
pub use liveness::{GoalView, LassoView, LoopView, is_after_faults};
pub use networks::{
    NETWORKS, Network, NetworkError, NetworkGroup, group_by_scope, instance_in_network,
    network_of_bug, network_of_event,
};
pub use paths::minimise::Minimised;
pub use paths::replay::{ReplayError, Replayed};
pub use paths::saved_counterexample::{
    Explained, SCHEMA, SavedBound, SavedCounterexample, SavedStep,
};
pub use paths::walk::{Hindrance, Mark, Possible, Walk, WalkError};
pub use protocol_description::naming::{Naming, SHORT_LIST};
pub use protocol_description::scenarios::{Scenario, ScenarioStep};
pub use protocol_description::simulation_hints::SimulationHints;
pub use protocol_description::{
    Bug, Describe, Excerpt, LivenessBug, PropertyInfo, Scope, ScopeInfo, SystemStateOf, Variant,
};
pub use request::system_from_request::system;
pub use request::{Request, RequestError, nearest};
pub use shrunk::{shrink_paths, shrunk};
pub use systems::coverage::{Covered, never_fired};
pub use systems::handlers::{Handlers, SingleEvent, Stepped};
pub use systems::untyped_system::AnyState;
pub use view::picture::{Ballot, BallotCell, EpochEntry, EpochsOf, LogEntry, LogOf, Picture};
pub use view::table::{Cell, Table, TableRow, TokenRing};
pub use view::{
    ActorView, EventView, MessageView, PlaceView, SentView, StateView, Vanished, WitnessView,
    compact, step_number,
};
pub use within_bounds::{WithinBounds, within_bounds};
