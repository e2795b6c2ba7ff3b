//! The registry: how a protocol describes itself, and how the rest of the program, which knows no protocol by
//! name, works with it.
//!
//! A protocol implements [`Describe`], which uses the protocol's types. All other code uses [`Listed`] and
//! [`Instance`], which hide these types: they show states and events as [`StateView`] and [`EventView`].
//!
//! The module `typed_system` is compiled again for each protocol, and implements the trait `UntypedSystem` for
//! the protocol's systems. The code for walks, replays, minimisation, coverage and reports uses only this
//! trait, so it is compiled once.

mod bounds;
mod instance;
mod listed_protocol;
mod liveness;
pub mod measure;
mod networks;
mod paths;
#[doc(hidden)]
pub mod play;
mod protocol_description;
pub mod register_histories;
mod request;
mod scenario_paths;
mod shrunk;
mod systems;
mod view;
mod within_bounds;

#[doc(hidden)]
pub use bounds::BoundSetting as Setting;
pub use bounds::added_bounds::{AddedBounds, UNBOUNDED_FAULTS};
pub use bounds::{BoundSet, BoundSetting, BoundSpec, BoundValue, NamedValue};
pub use instance::judgement::Judgement;
#[doc(hidden)]
pub use instance::simulated::Simulated;
pub use instance::{CheckReport, Instance};
pub use listed_protocol::{Listed, find, instance_with_property, missing_bound};
pub use liveness::{GoalView, LassoView, LoopView, is_after_faults};
pub use networks::{
    NETWORKS, Network, NetworkError, NetworkGroup, group_by_scope, instance_in_network,
    network_of_bug, network_of_event,
};
pub use paths::replay::{ReplayError, Replayed};
pub use paths::saved_counterexample::{
    Explained, SCHEMA, SavedBound, SavedCounterexample, SavedStep,
};
pub use paths::walk::{Hindrance, Mark, Minimised, Possible, Walk, WalkError};
#[doc(hidden)]
pub use protocol_description::naming::{Naming, SHORT_LIST};
#[doc(hidden)]
pub use protocol_description::scenarios::{Scenario, ScenarioStep};
pub use protocol_description::simulation_hints::SimulationHints;
pub use protocol_description::{
    Bug, Describe, Excerpt, LivenessBug, PropertyInfo, Scope, ScopeInfo, SystemStateOf, Variant,
};
pub use request::system_from_request::system;
pub use request::{Request, RequestError, nearest};
#[doc(hidden)]
pub use shrunk::{shrink_paths, shrunk};
pub use systems::coverage::{Covered, never_fired};
pub use systems::stepper::{SingleEvent, Stepped, SteppedState, Stepper};
pub use view::picture::{Ballot, BallotCell, EpochEntry, EpochsOf, LogEntry, LogOf, Picture};
pub use view::table::{Cell, Table, TableRow, TokenRing};
pub use view::{
    ActorView, EventView, MessageView, PlaceView, SentView, StateView, Vanished, WitnessView,
    compact, step_number,
};
pub use within_bounds::{WithinBounds, within_bounds};
