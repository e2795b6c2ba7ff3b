//! The names of the formats, and the conventions that are usual in each.

use crate::{Conventions, FailedCas, Format, History, NilRead, Value};

impl History {
    /// Returns the name of the format of the files.
    #[must_use]
    pub fn format_name(&self) -> &'static str {
        if self.annotations.is_plume { Format::PLUME } else { self.format.name() }
    }
}

impl Format {
    /// Name of Plume's text format. It has no variant, because programs may match on all variants.
    #[doc(hidden)]
    pub const PLUME: &str = "plume";

    /// Returns the names of all formats that can be read.
    #[doc(hidden)]
    #[must_use]
    pub fn names() -> Vec<&'static str> {
        Format::ALL.map(Format::name).into_iter().chain([Format::PLUME]).collect()
    }

    /// All formats.
    pub const ALL: [Format; 5] = [
        Format::JsonLines,
        Format::JepsenEdn,
        Format::JepsenLog,
        Format::PorcupineKv,
        Format::EtcdReport,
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
        }
    }

    /// Returns the format with this name.
    #[must_use]
    pub fn named(name: &str) -> Option<Format> {
        Format::ALL.into_iter().find(|format| format.name() == name)
    }

    /// Returns the conventions that are usual in this format, such as the meaning of a read that returned nil.
    /// The initial value of a key-value log is the empty text, which is not set here, because texts need the
    /// [`Names`](crate::Names) of a history.
    pub fn custom(self) -> Conventions {
        let (nil_read, failed_cas, initial) = match self {
            Format::JsonLines => (NilRead::Value, FailedCas::Absent, Value::Int(0)),
            Format::JepsenEdn | Format::JepsenLog => {
                (NilRead::Wildcard, FailedCas::Absent, Value::Nil)
            }
            Format::PorcupineKv => (NilRead::Value, FailedCas::Absent, Value::Nil),
            Format::EtcdReport => (NilRead::Value, FailedCas::Observed, Value::Nil),
        };
        Conventions { nil_read, failed_cas, initial }
    }
}
