//! A history in memory: operations of 88 bytes each, and the facts that hold for the history as a whole.
//!
//! This module parses no files, and does not decide whether a history is linearizable.

mod annotations;
pub mod error;
mod fault_periods;
mod format;
pub mod guesses;
pub mod ignored;
mod interned_values;
pub mod meanings;
pub mod revisions;
pub mod steps;
mod timeline;
mod transactions;
pub mod unjudged_answers;
pub mod verbatim;
mod warning_texts;

use std::num::NonZeroU64;

pub use annotations::{Annotations, Doubt, Notice};
pub use error::{Error, Problem};
pub use fault_periods::FaultPeriod;
pub use interned_values::{Key, List, Names, Shown, Text, Value};
pub use meanings::{FieldMeaning, OutcomeMeaning};
pub use steps::{Step, StepKind};
pub use timeline::Timeline;

/// The operations that clients called, with their results, in the order of the lines in the files.
#[derive(Debug, Clone, Default)]
pub struct History {
    /// The operations of clients. They need not be in the order of their times, and operations of one
    /// process need not be next to each other.
    pub operations: Vec<Operation>,
    /// The texts, lists, keys and processes that operations refer to by number.
    pub names: Names,
    /// Faults that were injected into the system. They do not influence any verdict.
    pub faults: Vec<Fault>,
    /// Events inside the system, such as messages. They do not influence any verdict.
    pub events: Vec<ProtocolEvent>,
    /// Suspicious facts about the recording, with one entry for each kind.
    pub warnings: Vec<Warning>,
    /// Facts that the header of the recording states.
    pub header: Header,
    /// Meaning of a read that returned nil and of a failed compare-and-set, and the initial value of each key.
    /// The options of the caller take precedence over the header, and the header over the default of the
    /// format.
    pub conventions: Conventions,
    /// Whether the initial value is only the default of the format, because neither the caller nor the
    /// header states it.
    pub is_initial_assumed: bool,
    /// Format of the files. For one that [`Format`] lacks, this is the default; see [`History::format_name`].
    pub format: Format,
    /// Meaning of all times in this history.
    pub clock: Clock,
    /// The files of the history, in the order in which they were read.
    pub files: Vec<Span>,
    /// Further facts that the reader has found, such as parts of the recording that are not judged.
    pub annotations: Annotations,
}

impl History {
    /// Returns the name of the file that contains the call of an operation, or `None` for a history without
    /// files.
    #[must_use]
    pub fn file_of(&self, operation: usize) -> Option<&str> {
        let after = self.files.partition_point(|span| span.first_operation <= operation);
        Some(&self.files.get(after.checked_sub(1)?)?.name)
    }

    /// Returns the line of an operation's call for people: `7`, or `1, item 7` if it shares its line.
    ///
    /// # Panics
    /// The history has no operation with this index.
    #[must_use]
    pub fn line_of(&self, operation: usize) -> String {
        let line = self.operations[operation].line;
        let item = self.annotations.item(operation);
        item.map_or_else(|| line.to_string(), |item| format!("{line}, item {item}"))
    }

    /// Returns a history with only the operations at the indices `places`, and without protocol events. All
    /// other fields are kept.
    #[must_use]
    pub fn part(&self, places: &[u32]) -> History {
        // Moves the beginnings of the files, which is right if `places` is sorted.
        let in_part = |span: &Span| Span {
            name: span.name.clone(),
            first_operation: places.partition_point(|&p| (p as usize) < span.first_operation),
        };
        History {
            operations: places.iter().map(|&place| self.operations[place as usize]).collect(),
            names: self.names.clone(),
            faults: self.faults.clone(),
            events: Vec::new(),
            warnings: self.warnings.clone(),
            header: self.header.clone(),
            conventions: self.conventions,
            is_initial_assumed: self.is_initial_assumed,
            format: self.format,
            clock: self.clock,
            files: self.files.iter().map(in_part).collect(),
            annotations: self.annotations.part(places),
        }
    }

    /// Whether some operations were replaced by weaker ones, as in [`WarningKind::Weakened`]. If such a
    /// history is linearizable, nothing is proved about the recording.
    #[must_use]
    pub fn is_weakened(&self) -> bool {
        self.warnings.iter().any(|warning| matches!(warning.kind, WarningKind::Weakened(_)))
    }

    /// Returns the time at which an operation returned or its client gave up, if the recording has one.
    #[must_use]
    pub fn waited_until(&self, operation: &Operation) -> Option<u64> {
        match operation.outcome {
            Outcome::Pending => {
                self.annotations.given_up.get(&(operation.process, operation.call)).copied()
            }
            _ => Some(operation.end()),
        }
    }

    /// Counts an operation about which the user has to know `message`.
    #[doc(hidden)]
    pub fn notice(&mut self, place: usize, message: &str) {
        let file = self.file_of(place).unwrap_or_default().to_owned();
        self.annotations.notice(message, &file, self.operations[place].line);
    }

    /// Returns the number of keys that are in use.
    #[doc(hidden)]
    #[must_use]
    pub fn keys(&self) -> usize {
        self.names.keys().saturating_sub(self.annotations.replaced_keys)
    }

    /// Returns the number of operations with an unknown outcome.
    #[must_use]
    pub fn pending(&self) -> usize {
        self.operations.iter().filter(|operation| operation.outcome == Outcome::Pending).count()
    }
}

/// A call and its return. The return is missing if the outcome is unknown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Operation {
    /// The client, as an index for [`Names::process`]. A client is sequential: it calls one operation at a
    /// time.
    pub process: u32,
    /// The object on which the operation works, if the history has several independent objects.
    pub key: Option<Key>,
    /// The called function.
    pub function: Function,
    /// The argument. For a compare-and-set, a list with the expected and the new value.
    pub argument: Value,
    /// The result, if the outcome is [`Outcome::Ok`]. For a failed compare-and-set, the value that it
    /// found, if the recording has it. Otherwise `Nil`. If a write has returned the previous value,
    /// [`Names::previous`] finds this value in the result.
    pub result: Value,
    /// Time of the call, by the [`Clock`] of the history.
    pub call: u64,
    /// How the operation ended, and when.
    pub outcome: Outcome,
    /// Version that the system assigned to the value that was read or written, if the recording has it.
    pub version: Option<NonZeroU64>,
    /// Node that received the request, if the recording has it.
    pub node: Option<Text>,
    /// Line of the call in its file, from 1. 0 if the operation was not read from a file.
    pub line: u32,
}

impl Operation {
    pub fn is_ok(&self) -> bool {
        matches!(self.outcome, Outcome::Ok { .. })
    }

    /// Returns the value that a write or a compare-and-set stores if it succeeds.
    pub fn written(&self, names: &Names) -> Option<Value> {
        match self.function {
            Function::Write => Some(self.argument),
            Function::Cas => names.pair(self.argument).map(|(_, new)| new),
            _ => None,
        }
    }

    /// Returns the time of the return, or `u64::MAX` for a pending operation.
    #[must_use]
    pub fn end(&self) -> u64 {
        match self.outcome {
            Outcome::Ok { at } | Outcome::Failed { at } => at,
            Outcome::Pending => u64::MAX,
        }
    }

    /// Whether this operation returned before the other one was called. Operations with equal times are
    /// concurrent, unless they belong to one process, which waits for an answer before it calls again.
    #[must_use]
    pub fn precedes(&self, other: &Operation) -> bool {
        let is_own = self.process == other.process && self.end() == other.call;
        // If neither operation takes any time, their order is unknown.
        let takes_time = |one: &Operation| one.outcome != Outcome::Pending && one.call < one.end();
        let is_first = is_own && (takes_time(self) || takes_time(other));
        self.outcome != Outcome::Pending && (self.end() < other.call || is_first)
    }
}

/// How an operation ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Outcome {
    /// The operation took effect, and the client has the result.
    Ok {
        /// Time of the return.
        at: u64,
    },
    /// The operation certainly had no effect. [`FailedCas`] decides whether a failed compare-and-set says
    /// something about the value that it found.
    Failed {
        /// Time of the return.
        at: u64,
    },
    /// The outcome is unknown: the operation may take effect at any time after its call, or never.
    Pending,
}

/// A function that clients can call. Synonyms are one variant, for example `get` and `read`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Function {
    /// Returns the value: `read` or `get`.
    Read,
    /// Replaces the value: `write`, `put` or `set`.
    Write,
    /// Replaces the value if it equals an expected value: `cas`.
    Cas,
    /// Adds to the end of a text or a log: `append`.
    Append,
    /// Removes the value of a key: `delete`.
    Delete,
    /// Adds an element to a set: `add`.
    Add,
    /// Removes an element from a set: `remove`.
    Remove,
    /// Returns whether a set has an element: `contains`.
    Contains,
    /// Adds a value to the end of a queue: `enqueue`.
    Enqueue,
    /// Removes and returns the first value of a queue: `dequeue`.
    Dequeue,
    /// Removes and returns all values of a queue: `drain`.
    Drain,
    /// Adds a value to the top of a stack: `push`.
    Push,
    /// Removes and returns the top of a stack: `pop`.
    Pop,
    /// Adds a value to a priority queue: `insert`.
    Insert,
    /// Removes and returns the least value of a priority queue: `delete-min`.
    DeleteMin,
    /// Adds to a counter: `increment`.
    Increment,
    /// Subtracts from a counter: `decrement`.
    Decrement,
    /// Takes a lock: `acquire` or `lock`.
    Acquire,
    /// Releases a lock: `release` or `unlock`.
    Release,
    /// A function with any other name. Objects that are defined by users of this crate can have such
    /// functions.
    Other(Text),
}

impl Function {
    /// All functions with a fixed name. If a function has several names, all are read, and the first one is
    /// written.
    pub const NAMES: [(&'static str, Function); 24] = [
        ("read", Function::Read),
        ("write", Function::Write),
        ("cas", Function::Cas),
        ("append", Function::Append),
        ("delete", Function::Delete),
        ("add", Function::Add),
        ("remove", Function::Remove),
        ("contains", Function::Contains),
        ("enqueue", Function::Enqueue),
        ("dequeue", Function::Dequeue),
        ("push", Function::Push),
        ("pop", Function::Pop),
        ("insert", Function::Insert),
        ("delete-min", Function::DeleteMin),
        ("increment", Function::Increment),
        ("decrement", Function::Decrement),
        ("acquire", Function::Acquire),
        ("release", Function::Release),
        ("drain", Function::Drain),
        ("get", Function::Read),
        ("put", Function::Write),
        ("set", Function::Write),
        ("lock", Function::Acquire),
        ("unlock", Function::Release),
    ];

    /// Whether the function is called for its result.
    pub(crate) fn observes(self) -> bool {
        use Function::{Contains, DeleteMin, Dequeue, Drain, Pop, Read};
        matches!(self, Read | Contains | Dequeue | Pop | DeleteMin | Drain)
    }

    /// Returns the function with this name, if it is one of [`Function::NAMES`].
    #[must_use]
    pub fn named(name: &str) -> Option<Function> {
        Function::NAMES.iter().find(|(known, _)| *known == name).map(|(_, function)| *function)
    }

    /// Returns the name of the function, as it stands in files and messages.
    #[must_use]
    pub fn name(self, names: &Names) -> &str {
        match self {
            Function::Other(name) => names.text(name),
            known => {
                let entry = Function::NAMES.iter().find(|(_, function)| *function == known);
                entry.map_or("", |(name, _)| name)
            }
        }
    }
}

/// An event inside the system: a message, a write to disk, or an election.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProtocolEvent {
    /// Kind of the event.
    pub kind: EventKind,
    /// Node at which the event happened.
    pub node: Text,
    /// Receiver of a message that was sent, or sender of one that was received.
    pub peer: Option<Text>,
    /// Number that connects the sending and the receiving of a message.
    pub message: Option<u64>,
    /// The term, ballot, epoch or view, whichever the protocol has.
    pub term: Option<u64>,
    /// Content that was sent, received or persisted: JSON, as in the file.
    pub detail: Option<Text>,
    /// Time, by the [`Clock`](crate::Clock) of the history.
    pub at: u64,
    /// Line in its file, from 1.
    pub line: u32,
}

/// Kind of an event at a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum EventKind {
    /// The node sent a message.
    Send,
    /// The node received a message.
    Receive,
    /// The node wrote something to its disk.
    Persist,
    /// The node became the leader.
    Lead,
}

impl EventKind {
    /// All kinds, with their names in files.
    pub const NAMES: [(&'static str, EventKind); 4] = [
        ("send", EventKind::Send),
        ("receive", EventKind::Receive),
        ("persist", EventKind::Persist),
        ("lead", EventKind::Lead),
    ];

    /// Returns the name in files.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            EventKind::Send => "send",
            EventKind::Receive => "receive",
            EventKind::Persist => "persist",
            EventKind::Lead => "lead",
        }
    }

    /// Returns the name of the JSON field for the other node of a message.
    pub fn peer_field(self) -> Option<&'static str> {
        match self {
            EventKind::Send => Some("to"),
            EventKind::Receive => Some("from"),
            EventKind::Persist | EventKind::Lead => None,
        }
    }
}

/// A fault or a repair: something that was done to the system, and not by a client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Fault {
    /// Name of the process that caused the fault or repaired it, mostly `nemesis`.
    pub process: Text,
    /// Name of the fault, for example `partition`, `start` or `kill`.
    pub function: Text,
    /// The affected nodes, or other details. A value that is not a text is kept as in the file.
    pub detail: Option<Text>,
    /// Beginning, by the [`Clock`] of the history.
    pub at: u64,
    /// End, if it is in the same line of the file. In some formats, the end is a line of its own, which
    /// becomes another `Fault`.
    pub until: Option<u64>,
    /// Line in its file, from 1.
    pub line: u32,
}

/// A suspicious fact about a recording. The recording can be judged nevertheless.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Warning {
    /// Kind of the warning.
    pub kind: WarningKind,
    /// File of the first line that the warning concerns.
    pub file: String,
    /// First line that the warning concerns.
    pub line: u32,
    /// Number of times that the fact was seen.
    pub count: u64,
}

/// Kind of a warning.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum WarningKind {
    /// A process calls again, although the outcome of its last call is unknown. If its client still waits
    /// for the old answer, the process is not sequential.
    UsedAfterUnknown,
    /// A process has two operations at the same time.
    Overlap,
    /// An operation returned at the same time at which another one was called. The two are treated as
    /// concurrent.
    Tie,
    /// A line of a log that is not about an operation.
    OtherLine,
    /// An operation was left out because Quorate cannot judge it, for example a read of several keys. The
    /// verdict on the other operations is valid, because the operation has not changed any value that they can
    /// read.
    LeftOut(LeftOut),
    /// A write was replaced by weaker operations, which allow everything that the system may have done. If
    /// the history is not linearizable, neither was the recording. If it is linearizable, the recording may
    /// or may not be.
    Weakened(Weakened),
}

/// Kind of an operation that was left out of a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum LeftOut {
    /// A read of several keys at once.
    SeveralKeys,
    /// A read of an old revision.
    OldRevision,
    /// A read whose value is not in the recording.
    UnknownRead,
    /// A transaction that only compared values.
    Comparison,
    /// The grant of a lease, or its revocation.
    Lease,
    /// A defragmentation or a compaction.
    Maintenance,
    /// An event that a client received from a watch.
    Watch,
}

/// Kind of a write that was replaced by weaker operations.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Weakened {
    /// A transaction of several steps, or with conditions on other keys. Each of its writes becomes an
    /// operation of its own, without conditions.
    Transaction,
    /// A write with a lease. A deletion is added, which may happen at any time after the write.
    Lease,
    /// A compare-and-set whose expected value is unknown. A plain write replaces the operation.
    Comparison,
    /// A write that took effect, although its client received no complete response. A pending write replaces
    /// the operation.
    Persisted,
}

/// Facts that the header of a recording states. Fields are `None` where it says nothing.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Header {
    /// Version of the format.
    pub schema: Option<u32>,
    /// Name of the recorded object, for example `register`.
    pub object: Option<String>,
}

/// Meaning of a read that returned nil and of a failed compare-and-set, and the initial value of each key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Conventions {
    /// Meaning of a read that returned nil.
    pub nil_read: NilRead,
    /// Meaning of a failed compare-and-set.
    pub failed_cas: FailedCas,
    /// Value of every key before the first write.
    pub initial: Value,
}

impl Default for Conventions {
    fn default() -> Self {
        Conventions { nil_read: NilRead::Value, failed_cas: FailedCas::Absent, initial: Value::Nil }
    }
}

/// Meaning of a read that returned nil.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum NilRead {
    /// The read says nothing about the value.
    Wildcard,
    /// The key had no value.
    Value,
}

/// Meaning of a failed compare-and-set.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum FailedCas {
    /// The operation had no effect, and says nothing about the value.
    Absent,
    /// At some moment between call and return, the value was not the expected one.
    Observed,
}

/// File format of a recording.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub enum Format {
    /// Quorate's own format: a line of JSON for each operation.
    #[default]
    JsonLines,
    /// Jepsen's histories: a map of EDN for each call and each return.
    JepsenEdn,
    /// Log files of Jepsen, in which calls and returns are lines among others.
    JepsenLog,
    /// Key-value logs of Porcupine: maps of EDN with a field for the key.
    PorcupineKv,
    /// Reports of etcd's robustness tests: a line of JSON for each request.
    EtcdReport,
}

/// Meaning of the times in a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub enum Clock {
    /// Nanoseconds since an arbitrary moment.
    #[default]
    Nanoseconds,
    /// Positions in the order of all calls and returns.
    Order,
}

/// A file, and the operations that were read from it: from `first_operation` up to the first operation of
/// the next file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Span {
    /// Name of the file, as the caller gave it.
    pub name: String,
    /// Index of the first operation whose call is in this file.
    pub first_operation: usize,
}

const _: () = assert!(size_of::<Operation>() == 88 && size_of::<Value>() == 16);
