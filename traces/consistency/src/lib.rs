//! Checks the histories that clients have recorded: linearizability and weaker levels for single operations, isolation
//! levels for transactions, and the guarantees of a store with revisions.
//!
//! This crate knows no protocol and reads no file. It takes a [`history::History`], and returns verdicts that may be
//! *unknown* at a limit. The engines that search for an order of single operations are in [`linearize`]. The crate
//! `explanations` puts a violation into words. What stays here runs for each operation, and is optimised in every build
//! for users. `docs/internals/histories.md` describes the methods.
//!
//! # In reading order
//!
//! 1. [`objects`] has the sequential specifications, such as a register and a queue. An object is one file there, and one
//!    line in [`OBJECTS`].
//! 2. [`judge`] connects objects and engines. It chooses the object, translates a history for an engine, and translates
//!    the verdict back. `judge/own_model/` does the same for a user's model in another process.
//! 3. [`isolation`] checks transactions by cycles of dependencies, as Elle does, and uses no object.
//! 4. [`guarantees`] checks revisions and watches, for which no search is needed.
//! 5. [`workloads`] counts what is lost in the end or given out twice, and needs no search either.
//! 6. [`survey`] finds the longest outage, and the writes whose loss a history could not show.
//! 7. [`generate`] and [`isolation::generate`] make random histories, with or without a planted violation.
//!
//! # Invariants
//!
//! The tests are in `tests/`.
//!
//! - A history is linearizable only after the order that an engine has found was verified, step by step on the object
//!   (`judge/verification.rs`). `linearizability.rs` and `collections.rs` also compare the engines with brute force.
//! - Changes of a history that keep its meaning keep its verdict: `metamorphic.rs`.
//! - Transactions keep snapshot isolation or serializability only after `isolation/replay.rs` has run them in the order
//!   that was found. `isolation.rs` compares the verdicts with the brute force of `isolation_oracle.rs`.
//! - Each built-in object keeps its verdicts if it runs as a user's model: `own_models.rs`.
//! - The guarantees have the verdicts of a comparison of all pairs: `guarantees.rs`.
//! - The checks that count have the verdicts of their definitions, tried by brute force: `workloads.rs`.
//! - A limit or an interrupt can make a verdict unknown, and never changes it: `limits.rs`.

pub mod generate;
pub mod guarantees;
pub mod isolation;
pub mod judge;
pub mod objects;
pub mod survey;
pub mod workloads;

use judge::{Judge, Of};
use objects::{
    CasRegister, Counter, KeyValue, Lock, Log, PriorityQueue, Queue, Register, Set, Stack,
};

/// The objects that recordings are judged by. If the user names no object, the first one in this list that
/// has all functions of the recording is used.
pub static OBJECTS: &[&dyn Judge] = &[
    &Of::<Register>::new(),
    &Of::<CasRegister>::new(),
    &Of::<KeyValue>::new(),
    &Of::<Set>::new(),
    &Of::<Queue>::new(),
    &Of::<Stack>::new(),
    &Of::<PriorityQueue>::new(),
    &Of::<Counter>::new(),
    &Of::<Lock>::new(),
    &Of::<Log>::new(),
];
