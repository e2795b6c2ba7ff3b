//! Reads and writes histories, in the formats of Quorate, Jepsen, Porcupine, Plume and etcd.
//!
//! [`read()`] makes a [`history::History`] from files of any known format. A mistake in a file is an [`Error`] with
//! file and line, something suspicious is a warning, and nothing is repaired. This crate does not decide which results
//! are correct: that is the task of the crate `consistency`, which does not depend on it.
//!
//! # In reading order
//!
//! `read.rs` asks `recognition.rs` for the format of a file, and passes the file through these layers:
//!
//! 1. `bytes/` turns bytes into text. It undoes gzip and UTF-16, and removes colours, the fences of Markdown and the
//!    quotes of spreadsheets. [`TextLines`] offers this layer to other crates.
//! 2. `syntax/` turns text into values of JSON and EDN.
//! 3. `readers/` has a reader for each format. Tables and Porcupine's events become another format while they are read.
//! 4. `calls_and_returns/` joins each call with its return, for the formats that write them apart.
//! 5. `history_builder/` checks the operations, collects warnings, and builds the history.
//!
//! For a user's model, [`verbatim`] takes the place of the last three layers, and interprets no operation.
//! [`directory`] finds the files of each recording in directories and archives. `write.rs` writes histories, and
//! [`passwords`] finds and masks passwords, for the recorder and for `validate`.
//!
//! # Invariants
//!
//! - A broken file leads to an error with the file's name and the line, and never to a panic. Tested by `tests/cases/`,
//!   by `tests/random_files.rs`, which damages files at random, and by the fuzzers in `tools/fuzz`.
//! - A reader names each field that it does not read (`history_builder/unread_fields.rs`), and the order of fields
//!   changes nothing. Tested by `tests/fields.rs`.
//! - No file is loaded as a whole. Only a line or a value must fit into memory, up to a limit. Tested in
//!   `bytes/text_decoding/mod.rs`.

mod bytes;
mod calls_and_returns;
pub mod directory;
mod error;
mod event_fields;
mod function_names;
mod history_builder;
pub mod passwords;
mod read;
mod read_options;
mod readers;
mod recognition;
mod syntax;
pub mod verbatim;
mod write;

pub use bytes::gzip::decompressed;
pub use bytes::text_decoding::Source;
pub use bytes::text_lines::TextLines;
pub use error::{Error, Problem};
pub use function_names::SYNONYMS;
pub use read::read;
pub use read_options::{Keys, OperationNumbers, Options, PutReturns};
pub use write::{JsonLines, json_value, write_jepsen_edn, write_json_lines};
