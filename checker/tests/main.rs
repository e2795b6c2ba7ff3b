//! Tests of the engines, as one program. `cargo test --test checker symmetry` runs the tests of the
//! file `symmetry.rs`.

// stateright's trait `Actor` prescribes `&mut Cow<…>` in the signatures of handlers, which this lint
// would reject.
#![allow(clippy::owned_cow)]

mod actor_models;
mod common;
mod connections;
mod engines;
mod equal_hashes;
mod events_and_effects;
mod eventually;
mod ignored_parts;
mod invalid_actor_models;
mod large_levels;
mod left_out_parts;
mod library;
mod library_actor_models;
mod like_stateright;
mod limits;
mod liveness;
mod obsolete_message_error;
mod oversized_systems;
mod random_actor_models;
mod random_left_out_parts;
mod random_systems;
mod runs_without_faults;
mod stateright_defects;
mod symmetry;
mod symmetry_mistakes;
mod timed_simulation;
mod unusual_models;
mod what_properties_read;
