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
mod bounds_behind_limits;
mod bug_effect;
mod coverage;
mod default_texts;
mod history_explanation;
mod instance;
mod judgement;
mod lasso;
mod listed_protocol;
mod liveness;
pub mod measure;
mod networks;
mod picture;
mod protocol_description;
pub mod register_histories;
mod replay;
mod request;
mod saved_counterexample;
mod seeded_bugs_macro;
mod stepper;
mod system_from_request;
mod table;
mod typed_system;
mod untyped_system;
mod view;
mod violation_explanation;
mod walk;

#[doc(hidden)]
pub use bounds::BoundSetting as Setting;
pub use bounds::{BoundSet, BoundSetting, BoundSpec, BoundValue, NamedValue};
pub use coverage::{Covered, never_fired};
pub use instance::{CheckReport, Instance};
pub use judgement::Judgement;
pub use listed_protocol::{Listed, find, instance_with_property, missing_bound};
pub use liveness::{GoalView, LassoView, LoopView, is_after_faults};
pub use networks::{
    NETWORKS, Network, NetworkError, NetworkGroup, group_by_scope, instance_in_network,
};
pub use picture::{Ballot, BallotCell, EpochEntry, EpochsOf, LogEntry, LogOf, Picture};
pub use protocol_description::{
    Bug, Describe, Excerpt, LivenessBug, PropertyInfo, Scope, ScopeInfo, SystemStateOf, Variant,
};
pub use replay::{ReplayError, Replayed};
pub use request::{Request, RequestError, nearest};
pub use saved_counterexample::{Explained, SCHEMA, SavedBound, SavedCounterexample, SavedStep};
pub use stepper::{SingleEvent, Stepped, SteppedState, Stepper};
pub use system_from_request::system;
pub use table::{Cell, Table, TableRow, TokenRing};
pub use view::{
    ActorView, EventView, MessageView, PlaceView, SentView, StateView, Vanished, WitnessView,
    compact, step_number,
};
pub use walk::{Hindrance, Mark, Minimised, Possible, Walk, WalkError};
