//! Runs clients and fault injection against a cluster, and records the history.
//!
//! [`SYSTEMS`] has the built-in systems. For your own, implement [`System`] and [`Client`], and call
//! [`main_with_systems`](crate::main_with_systems), as `examples/own_system.rs` does. The system below runs inside this
//! process, with a virtual clock:
//!
//! ```
//! use std::time::Duration;
//!
//! use quorate::history::{ReadOptions, Source, read};
//! use quorate::recording::{HISTORY, Object, Plan, SYSTEMS, Schedule, Sessions, record};
//!
//! # if !cfg!(target_os = "linux") { return Ok(()); }
//! let system = *SYSTEMS.iter().find(|system| system.name() == "raft-rs").expect("it is built in");
//! let plan = Plan {
//!     nodes: 3,
//!     duration: Duration::from_secs(5),
//!     seed: 1,
//!     rate: 50,
//!     clients: 3,
//!     reads: &system.reads()[0],
//!     object: Object::Register,
//!     sessions: Sessions::Pinned,
//!     timeout: Duration::from_secs(1),
//!     schedule: Schedule::repeat(&[], 0, Duration::ZERO),
//!     bug: None,
//!     endpoints: Vec::new(),
//!     commands: [None, None],
//!     base_port: None,
//!     keep_data: false,
//! };
//! let directory = tempfile::tempdir()?;
//! record(system, &plan, directory.path(), &Default::default())?;
//! let history = read([Source::open(&directory.path().join(HISTORY))?], &ReadOptions::default())?;
//! assert!(history.operations.len() > 10);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#[doc(inline)]
pub use recorder::{
    Call, Client, Contact, Defaults, Error, HISTORY, Kind, Object, Outcome, Output, Plan, ReadMode,
    Recorded, RecordedCluster, RepeatedFault, Request, RequestError, Returned, SYSTEMS, Schedule,
    Sessions, Step, System, Target, Watch, record, record_with,
};
