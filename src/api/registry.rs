//! Finds protocols, scopes and seeded bugs by name.
//!
//! [`PROTOCOLS`] has the built-in protocols. Implement [`Describe`] for your own, and pass it to [`main`](crate::main) to
//! get the whole command line; `examples/own_registry.rs` does that.
//!
//! ```
//! use quorate::model_checking::{Options, Watch};
//! use quorate::registry::{PROTOCOLS, Request, find};
//!
//! let request = Request { bug: Some("vote-not-persisted".to_owned()), ..Request::default() };
//! let instance = find(PROTOCOLS, "raft")?.instance(&request)?;
//! let checked = instance.check(&Options::default(), &Watch::new())?;
//! let (invariant, path) = checked.report.counterexample().expect("a server votes twice");
//! assert_eq!((invariant, path.len()), ("election safety", 8));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#[doc(inline)]
pub use models::PROTOCOLS;
#[doc(inline)]
pub use registry::{
    BoundSet, BoundSetting, BoundSpec, Bug, CheckReport, Describe, EventView, Instance, Listed,
    LivenessBug, Picture, Request, RequestError, SavedCounterexample, Scope, StateView, Table,
    Variant, find,
};
#[doc(inline)]
pub use registry::{bounds, seeded_bugs};
