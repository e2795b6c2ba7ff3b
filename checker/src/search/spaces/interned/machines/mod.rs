//! The interface to an actor system, and its implementations. Only these know the types of a system.

pub(crate) mod actor_system_interface;
pub(crate) mod event_codes;
pub(crate) mod quorate_actor_system;
pub(crate) mod stateright_actor_system;
pub(crate) mod stateright_network;
