//! An operation: a call of a function by a client, and how it ended.

use std::num::NonZeroU64;

use crate::{Key, Names, Text, Value};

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
    /// Time of the call, by the [`Clock`](crate::Clock) of the history.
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
    /// Whether the operation took effect, and its client has the result.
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
    /// The operation certainly had no effect. [`FailedCas`](crate::FailedCas) decides whether a failed
    /// compare-and-set says something about the value that it found.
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

    /// Name of the [`Function::Other`] that returns a new identifier. A user's object may give it another meaning.
    pub const GENERATE: &'static str = "generate";

    /// Likewise for the function that moves money between two accounts.
    pub const TRANSFER: &'static str = "transfer";

    /// Whether the function is called for its result.
    pub fn observes(self) -> bool {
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

// A long history has millions of operations, so their size decides how much memory a check needs.
const _: () = assert!(size_of::<Operation>() == 88 && size_of::<Value>() == 16);
