//! The tests of `driver`, in which models play the servers. `tests/implementations/drive.rs` of the program runs real adapters.

mod changed_answers;
mod every_transition;
mod servers;
mod whole_registry;
