//! Errors in the files of a recording, each with its file and line. A mistake is an error only if it would
//! make a verdict on the history meaningless. Everything that is merely suspicious is a
//! [`Warning`](history::Warning).

use std::io;
use std::num::NonZeroU32;

use history::{TransactionError, TransactionProblem};

/// Reason why a history cannot be read, with its place: `history.jsonl:12: …`.
#[derive(Debug, thiserror::Error)]
#[error("{file}{}: {problem}", if *line == 0 { String::new() } else { format!(":{line}") })]
pub struct Error {
    /// Name of the file.
    pub file: String,
    /// Line, from 1. 0 if the error concerns the whole file.
    pub line: u32,
    /// The problem at this place.
    #[source]
    pub problem: Problem,
}

/// Kind of a problem in a file.
#[derive(Debug, thiserror::Error)]
pub enum Problem {
    /// The operating system or the decompression returned an error.
    #[error("cannot be read: {0}")]
    Unreadable(io::Error),
    /// The file has a compression that is not supported.
    #[error("is compressed with {name}, which is not supported; decompress it or use gzip")]
    Compressed {
        /// Name of the compression.
        name: &'static str,
    },
    /// The file is an archive, and was not opened as one, for example because it came from the standard input.
    #[error("is a tar archive; name the file or the unpacked directory on the command line")]
    Archive,
    /// The file belongs to a test of Jepsen, but has no history that can be read.
    #[error("is {what}, and not a history that can be read; take history.edn beside it")]
    OtherFileOfJepsen {
        /// Description of the file.
        what: &'static str,
    },
    /// Porcupine's operations lack a field, probably because Go has not written it.
    #[error(
        "{missing}. Go's JSON leaves out fields whose names begin with a small letter; rename them, as in `{example}`"
    )]
    UnexportedFields {
        /// Description of the missing field.
        missing: &'static str,
        /// A declaration in Go whose fields are written.
        example: &'static str,
    },
    /// An operation is a transaction, by the name of its function or by its first step, but has other steps than
    /// reads, writes and appends.
    #[error(
        "{found} cannot be judged as a transaction; expected a list of steps, each of which is \
             [:r key value], [:w key value] or [:append key value]"
    )]
    Transaction {
        /// The value of the operation, its wrong step, or the name of its function.
        found: String,
    },
    /// The recording has transactions, and an operation that cannot become one.
    #[error(transparent)]
    NotATransaction(TransactionProblem),
    /// The content has no known format.
    #[error("its format cannot be recognised; if it is one of {known}, name the format explicitly")]
    UnknownFormat {
        /// Names of the known formats.
        known: String,
    },
    /// A file has another format than the files before it.
    #[error("has the format {found}, but the files before it have the format {expected}")]
    MixedFormats {
        /// Format of this file.
        found: &'static str,
        /// Format of the files before it.
        expected: &'static str,
    },
    /// A line or an EDN value exceeds the maximum length. The maximum exists because a line or value must fit
    /// into memory as a whole.
    #[error("a line or value is longer than the limit of {limit} bytes")]
    TooLong {
        /// Maximum length in bytes.
        limit: usize,
    },
    /// A directory contains no recording.
    #[error(
        "is a directory without a recording; expected files like {known}, or these \
             with .gz, or client-*/operations.json, at any depth"
    )]
    EmptyDirectory {
        /// Patterns of the names that recordings have.
        known: String,
    },
    /// The text does not follow the grammar of its format.
    #[error("{0}")]
    Syntax(String),
    /// A required field is missing.
    #[error("`{0}` is missing")]
    Missing(&'static str),
    /// The value of a field is not one of the allowed values.
    #[error("`{field}` must be {expected}, not {found}")]
    Wrong {
        /// Name of the field.
        field: &'static str,
        /// Description of the allowed values.
        expected: &'static str,
        /// Description of the value.
        found: String,
    },
    /// A client called an unknown function.
    #[error("`{name}` is not a known function{}", hint(.nearest.as_deref()))]
    UnknownFunction {
        /// Name of the function.
        name: String,
        /// Most similar name of a known function.
        nearest: Option<String>,
    },
    /// A line has a type that is neither a call nor a kind of return.
    #[error("`{name}` is not a known type; the types are {known}")]
    UnknownType {
        /// Name of the type.
        name: String,
        /// Names of the known types.
        known: &'static str,
    },
    /// A line describes an event at a node, such as a sent message, and the name of the event is unknown.
    #[error("`{name}` is not a known event; the events are {known}")]
    UnknownEvent {
        /// Name of the event.
        name: String,
        /// Names of the known events.
        known: &'static str,
    },
    /// A process returned without a call.
    #[error(
        "process {process} returns without a call; the call must be in the same line or in an earlier one"
    )]
    ReturnWithoutCall {
        /// Name of the process.
        process: String,
    },
    /// A process called again before its last call returned.
    #[error("process {process} calls again, but its call in line {line} has not returned")]
    CalledTwice {
        /// Name of the process.
        process: String,
        /// Line of the earlier call.
        line: u32,
    },
    /// An operation returned before it was called, or a fault ended before it began, according to their times.
    #[error("the return at time {at} is earlier than the call at time {call}")]
    ReturnBeforeCall {
        /// Time of the call, or of the beginning of the fault.
        call: u64,
        /// Time of the return, or of the end of the fault.
        at: u64,
    },
    /// A return does not belong to the open call of its process.
    #[error("the {what} is {found}, but in the call in line {line} it is {expected}")]
    OtherReturn {
        /// The field that differs: the function, the key, or the value.
        what: &'static str,
        /// Value in the return.
        found: String,
        /// Value in the call.
        expected: String,
        /// Line of the call.
        line: u32,
    },
    /// Two operations or events of the recording have the same ID.
    #[error("the {field} {id} is used twice")]
    DuplicateId {
        /// Name of the field with the ID.
        field: &'static str,
        /// The ID.
        id: u64,
    },
    /// The values in the recording are tuples with a key, but the value of this operation is not.
    #[error(
        "the values in this recording are tuples [key value], but this value is {found}; \
             if the recording has no keys, set the option keys to none"
    )]
    NoKey {
        /// The value that is not a tuple with a key.
        found: String,
    },
    /// A header is not in the first line of its file, or differs from the header of the first file. The text
    /// of the message says which.
    #[error("{0}")]
    Header(&'static str),
    /// The file is a table, but its columns are not those of a history.
    #[error(
        "is a table with the columns {found}; a history needs the columns process, f, value, result, type, \
         invoke and return, and key if it has keys"
    )]
    UnknownColumns {
        /// Names of the columns.
        found: String,
    },
    /// The problem is in one of several objects that share a line.
    #[error("item {item}: {problem}")]
    InItem {
        /// Position of the object in its file, from 1.
        item: NonZeroU32,
        /// The problem in this object.
        problem: Box<Problem>,
    },
}

fn hint(nearest: Option<&str>) -> String {
    let usual = "; write one of these instead: read, write, cas, append or delete for a value; add, remove or \
                 contains for a set; enqueue or dequeue; push or pop; increment or decrement; acquire or release";
    nearest.map_or(usual.to_owned(), |name| format!("; did you mean `{name}`?"))
}

/// Message about bytes that are not UTF-8.
pub(crate) const NOT_UTF8: &str = "the text is not UTF-8; save the file with the encoding UTF-8";

/// A problem with its line, which becomes an [`Error`] when the name of the file is added.
#[derive(Debug, thiserror::Error)]
#[error("line {line}: {problem}")]
pub(crate) struct ProblemAtLine {
    pub line: u32,
    pub problem: Problem,
}

impl Problem {
    pub(crate) fn at(self, line: u32) -> ProblemAtLine {
        ProblemAtLine { line, problem: self }
    }

    pub(crate) fn syntax(text: impl Into<String>) -> Problem {
        Problem::Syntax(text.into())
    }
}

impl ProblemAtLine {
    /// Adds the position of an object that shares its line, unless the problem has one.
    pub fn in_item(self, item: Option<NonZeroU32>) -> ProblemAtLine {
        match (item, &self.problem) {
            (None, _) | (_, Problem::InItem { .. } | Problem::Unreadable(_)) => self,
            (Some(item), _) => Problem::InItem { item, problem: self.problem.into() }.at(self.line),
        }
    }

    pub fn in_file(self, file: &str) -> Error {
        Error { file: file.to_owned(), line: self.line, problem: self.problem }
    }
}

impl From<TransactionError> for Error {
    fn from(error: TransactionError) -> Error {
        Problem::NotATransaction(error.problem)
            .at(error.line)
            .in_item(error.item)
            .in_file(&error.file)
    }
}
