//! Records a system of your own: runs clients and fault injection against its cluster, and writes the history.
//!
//! Implement [`System`] and [`Client`], and pass the system to [`main_with_systems`](crate::main_with_systems), as
//! `examples/own_system.rs` does. Your program then has the command `record` for that system.
//!
//! - [`System`] names the system, and says how to start a node. Its method `record` calls [`record_with`].
//! - [`record_with`] opens a [`Client`] for each connection, from a [`Contact`].
//! - [`Client::call`] sends one [`Request`], and returns its [`Outcome`] or a [`RequestError`].
//!
//! The other types serve the optional methods of [`System`], and the fields of the [`Plan`].

#[doc(inline)]
pub use recorder::{
    Bug, Call, Client, Contact, Credentials, Defaults, Demonstration, Error, Expectation, Fault,
    FaultPattern, Object, Outcome, Output, Pace, Plan, PlannedFault, ReadMode, RecordedCluster,
    Request, RequestError, Returned, Schedule, Sessions, System, Target, Watcher, bank,
    record_with,
};
