//! Reads and writes histories, in the formats of Quorate, Jepsen, Porcupine, Plume and etcd.
//!
//! [`read`] makes a [`history::History`] from files of any known format. A mistake in a file is an error with file
//! and line, something suspicious is a warning, and nothing is repaired. This crate does not decide which results are
//! correct: that is the task of the crate `consistency`.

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
pub use write::{JsonLines, write_jepsen_edn, write_json_lines};
