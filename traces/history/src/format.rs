//! The formats of recordings, and the conventions that say what their values and times mean.

use crate::Value;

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
    /// Plume's text format: a line for each step of a transaction, without times.
    Plume,
}

impl Format {
    /// All formats.
    pub const ALL: [Format; 6] = [
        Format::JsonLines,
        Format::JepsenEdn,
        Format::JepsenLog,
        Format::PorcupineKv,
        Format::EtcdReport,
        Format::Plume,
    ];

    /// Returns the name on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Format::JsonLines => "json-lines",
            Format::JepsenEdn => "jepsen-edn",
            Format::JepsenLog => "jepsen-log",
            Format::PorcupineKv => "porcupine-kv",
            Format::EtcdReport => "etcd-report",
            Format::Plume => "plume",
        }
    }

    /// Returns the names of all formats.
    #[must_use]
    pub fn names() -> Vec<&'static str> {
        Format::ALL.map(Format::name).to_vec()
    }

    /// Returns the format with this name.
    #[must_use]
    pub fn named(name: &str) -> Option<Format> {
        Format::ALL.into_iter().find(|format| format.name() == name)
    }

    /// Returns the conventions that are usual in this format, such as the meaning of a read that returned nil.
    /// The initial value of a key-value log is the empty text, which is not set here, because texts need the
    /// [`Names`](crate::Names) of a history.
    pub fn usual_conventions(self) -> Conventions {
        let (nil_read, failed_cas, initial) = match self {
            Format::JsonLines | Format::Plume => (NilRead::Value, FailedCas::Absent, Value::Int(0)),
            Format::JepsenEdn | Format::JepsenLog => {
                (NilRead::Wildcard, FailedCas::Absent, Value::Nil)
            }
            Format::PorcupineKv => (NilRead::Value, FailedCas::Absent, Value::Nil),
            Format::EtcdReport => (NilRead::Value, FailedCas::Observed, Value::Nil),
        };
        Conventions { nil_read, failed_cas, initial }
    }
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

/// Meaning of the times in a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub enum Clock {
    /// Nanoseconds since an arbitrary moment.
    #[default]
    Nanoseconds,
    /// Positions in the order of all calls and returns.
    Order,
}
