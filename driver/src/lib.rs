//! Runs real servers through the schedules that a model allows, and finds the first step at which they differ.
//!
//! A server sees only its own state and the event that happens to it. Each such pair is a *question*, and [`drive`]
//! asks each question of a scope once, up to the names of the servers. An [`Adapter`] passes the questions on to the
//! servers. This crate knows no protocol by name.

mod adapter;
mod allowed;
mod answer;
mod comparison;
mod cover;
mod driving;
mod exported_test;
mod failure;
mod model_adapter;
mod process;
mod replaying;
mod report;
mod run;
mod shortening;
mod suggestions;
mod tally;

pub use adapter::{Adapter, Error, Fault};
pub use allowed::{Allowed, Rule, RuleError, Topic};
pub use comparison::Difference;
pub use driving::{Options, Walks, drive};
pub use exported_test::{EXPORTED, exported_test};
pub use failure::{Failure, Repeated, SavedFailure};
pub use model_adapter::ModelAdapter;
pub use process::Process;
pub use replaying::replay;
pub use report::{Paths, Report};
pub use suggestions::{SUGGESTED, Suggestions};
pub use tally::{Compared, EventTally, Tally};
