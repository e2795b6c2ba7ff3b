//! Tests of the engines, as one program. `cargo test --test checker symmetry` runs the tests of the
//! file `symmetry.rs`.

// stateright's trait `Actor` prescribes `&mut Cow<…>` in the signatures of handlers, which this lint
// would reject.
#![allow(clippy::owned_cow)]

mod common;
mod reductions;
mod search;
mod stateright_models;
mod systems;
mod temporal;
