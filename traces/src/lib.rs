//! Histories of replicated systems: the operations that clients called, and the results that they received.
//!
//! [`read`] makes a [`History`] from files of any known format. A mistake in a file is an [`Error`] with file
//! and line, something suspicious is a [`Warning`], and nothing is repaired. This crate does not decide which
//! results are correct: that is the task of the crate `histories`, which judges a [`History`].

mod bytes;
mod calls_and_returns;
pub mod directory;
mod error;
mod event_fields;
mod formats;
mod function_names;
#[doc(hidden)]
pub mod guesses;
mod history;
mod history_builder;
mod meanings;
pub mod passwords;
mod read;
mod read_options;
mod syntax;
mod transactions;
mod write;

pub use bytes::text_decoding::Source;
pub use bytes::text_lines::TextLines;
pub use error::{Error, Problem};
pub use function_names::SYNONYMS;
pub use history::annotations::{Annotations, Doubt, Notice};
pub use history::fault_periods::FaultPeriod;
pub use history::interned_values::{Key, List, Names, Shown, Text, Value};
pub use history::steps::{Step, StepKind};
pub use history::{
    Clock, Conventions, EventKind, FailedCas, Fault, Format, Function, Header, History, LeftOut,
    NilRead, Operation, Outcome, ProtocolEvent, Span, Warning, WarningKind, Weakened,
};
#[doc(hidden)]
pub use history::{revisions, timeline::Timeline};
pub use meanings::{FieldMeaning, OutcomeMeaning};
pub use read::{read, read_with};
pub use read_options::{Dialect, Keys, OperationNumbers, Options, PutReturns};
pub use write::{JsonLines, write_jepsen_edn, write_json_lines};

// Older name of this type, for programs that still use it.
#[doc(hidden)]
pub use history::fault_periods::FaultPeriod as Disturbance;
