//! A recorded history in memory: the operations that clients called, and the facts that hold for all of them.
//!
//! This crate is what the readers (`formats`) and the checkers (`consistency`) share. It parses no file, and it does
//! not decide whether a history is correct. An edit of a reader therefore rebuilds no checker.
//!
//! # In reading order
//!
//! - `history.rs` has [`History`], and `operation.rs` its [`Operation`]s. An operation has 88 bytes and owns no memory:
//!   it refers to texts, lists and keys by numbers, which `interned_values.rs` gives out.
//! - `format.rs` has the [`Conventions`] that say what nil and a failed compare-and-set mean.
//! - `warnings.rs` has what the user must know about a recording, and `events.rs` what happened beside the operations.
//!   `fault_periods.rs` and `timeline.rs` prepare faults and times for reports.
//! - Some histories have more than operations on single keys. `transactions.rs` and [`steps`] store transactions,
//!   [`revisions`] the answers and watches of stores such as etcd, and [`verbatim`] operations that only a user's model
//!   understands.
//! - [`ignored`] keeps the fields and errors that a reader has passed over, and [`unjudged_answers`] finds the results
//!   that no built-in object checks. [`meanings`] applies what the user says about them, with `--field` and
//!   `--outcome`. [`guesses`] tries the meanings that the user has not given, with the help of `rewrites.rs`.
//!
//! # Invariants
//!
//! - Two values of one history are equal exactly if they have the same content, because each text and list is stored
//!   once.
//! - A verdict is firm only if nothing that was ignored or assumed can have decided it. Otherwise the history has
//!   [`History::why_inconclusive`], and the verdict is unknown. Tested by `tests/validation/guesses.rs` of the program.

mod descriptions;
mod events;
mod fault_periods;
mod format;
pub mod guesses;
mod history;
pub mod ignored;
mod interned_values;
pub mod meanings;
mod operation;
pub mod revisions;
mod rewrites;
pub mod steps;
mod timeline;
mod transactions;
pub mod unjudged_answers;
pub mod verbatim;
mod warnings;

pub use events::{EventKind, Fault, ProtocolEvent};
pub use fault_periods::FaultPeriod;
pub use format::{Clock, Conventions, FailedCas, Format, Header, NilRead};
pub use history::{History, Span};
pub use interned_values::{Key, List, Names, Shown, Text, Value};
pub use meanings::{FieldMeaning, OutcomeMeaning};
pub use operation::{Function, Operation, Outcome};
pub use steps::{Step, StepKind};
pub use timeline::Timeline;
pub use transactions::{TransactionError, TransactionProblem};
pub use warnings::{Inconclusive, LeftOut, Notice, Warning, WarningKind, Weakened, short};
