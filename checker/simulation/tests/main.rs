//! The tests of this crate, as one program.

mod actor_models;
mod oracle;
mod protocols;
