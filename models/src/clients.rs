//! Everything that a protocol needs for its clients: a way to answer them, and the history of a register.
//! `docs/first-protocol.md` has an example.

pub use checker::system::{SendToClient, client_id};
pub use registry::register_histories::*;
