//! Describes a protocol as actors, with a network, faults, clients and invariants.
//!
//! Implement [`Protocol`]. Its [`Environment`] bounds crashes, losses and duplicates, and a [`System`] makes a model of
//! both. This is `examples/own_protocol.rs`:
//!
//! ```
#![doc = include_str!("../../examples/own_protocol.rs")]
//! ```

#[doc(inline)]
pub use checker::system::{
    Cause, Condition, Course, Cue, Envelope, Environment, Event, Goal, Kind, Linked, Liveness,
    Local, NetworkKind, Pace, Pending, Place, Property, Protocol, Renumbering, Returning, Running,
    Step, System, SystemError, SystemState, Together, View, Witness,
};
#[doc(inline)]
pub use models::clients;
