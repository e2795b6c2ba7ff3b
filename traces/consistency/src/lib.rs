//! Judges recorded histories: defines objects such as registers and queues, and decides whether an object that
//! works correctly could have produced a history.
//!
//! [`linearize`] has the engines that search for a valid order of the operations. [`objects`] has the objects
//! that recordings are judged by; an object is one file there and one line in [`OBJECTS`]. [`judge`] translates
//! a recording for an engine, and translates the engine's verdict back. [`generate`] makes random histories.
//! [`isolation`] judges histories of transactions, and `guarantees` the revisions and watches of a store.
//!
//! This crate knows no protocol and reads no file: recordings come from the crate `traces`. Without the feature
//! `recordings`, this crate has only the engines.

pub mod generate;
pub mod guarantees;
pub mod isolation;
pub mod judge;
pub mod objects;
pub mod survey;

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
