//! Facts about a recording that the caller can state when its files do not.

use std::str::FromStr;

use crate::function_names::FunctionNames;
use history::revisions::Counter;
use history::{Clock, FailedCas, Format, Names, NilRead};

/// Options for reading a history. Where an option is not set, the content of the files decides, and then the
/// default of their format.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Options {
    /// Format of the files. If absent, it is recognised from the content.
    pub format: Option<Format>,
    /// Meaning of a read that returned nil. If absent, the header decides, and then the default of the
    /// format.
    pub nil_read: Option<NilRead>,
    /// Meaning of a failed compare-and-set. If absent, the header decides, and then the default of the
    /// format.
    pub failed_cas: Option<FailedCas>,
    /// Value before the first write, in the form of [`Names::show`](history::Names::show). A text that does
    /// not look like a value is taken literally.
    pub initial: Option<String>,
    /// Functions that clients may call in addition to [`Function::NAMES`](history::Function::NAMES).
    pub functions: Vec<String>,
    /// Whether the values in Jepsen's formats are tuples of a key and a value.
    pub keys: Keys,
    /// Meaning of times in formats that write a call and its return separately. [`Clock::Nanoseconds`] uses
    /// the field `:time`, and [`Clock::Order`] uses the positions of calls and returns in the file. If absent,
    /// the header decides, and then the default, which is the positions.
    pub clock: Option<Clock>,
    /// Meaning of the answer to a write. If absent, the header decides. If the header says nothing either, answers
    /// are not checked, and the history has a [`Notice`](history::Notice) about them.
    pub put_returns: Option<PutReturns>,
    /// Functions that numbers stand for in Porcupine's operations. If absent, 0 is get, 1 is put and 2 is append.
    pub operation_numbers: Option<OperationNumbers>,
    /// Meanings of fields that would otherwise be ignored or taken as they are written.
    pub fields: Vec<history::FieldMeaning>,
    /// Meanings of errors and statuses. The first that fits an operation counts.
    pub outcomes: Vec<history::OutcomeMeaning>,
    /// Whether to trust only the order within each process, and no times.
    pub has_no_clock: bool,
    /// The counter from which all versions come, for a recording whose header does not name it.
    pub counter: Option<Counter>,
}

/// Meaning of the answer to a write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum PutReturns {
    /// The answer says nothing about the value.
    Nothing,
    /// The answer is the value that the key had before the write.
    Old,
}

/// Names of functions by their numbers. Parsed from a text such as `get,put,cas` or `1=get,2=put`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OperationNumbers(Vec<(i64, String)>);

impl OperationNumbers {
    /// Returns the name of the function with this number.
    pub(crate) fn name(&self, number: i64) -> Option<&str> {
        self.0.iter().find(|(known, _)| *known == number).map(|(_, name)| name.as_str())
    }
}

impl FromStr for OperationNumbers {
    type Err = String;

    fn from_str(text: &str) -> Result<OperationNumbers, String> {
        let known = FunctionNames::new(&[], &mut Names::default());
        let (mut names, mut next) = (Vec::new(), Some(0));
        for item in text.split(',') {
            let (number, name) = match item.split_once('=') {
                Some((number, name)) => (number.trim().parse::<i64>().ok(), name.trim()),
                None => (next, item.trim()),
            };
            let number = number.ok_or("expected a list such as `get,put,cas` or `1=get,2=put`")?;
            known.find(name).map_err(|problem| problem.to_string())?;
            if names.iter().any(|(known, _)| *known == number) {
                return Err(format!("the number {number} is used twice"));
            }
            names.push((number, name.to_owned()));
            next = number.checked_add(1);
        }
        Ok(OperationNumbers(names))
    }
}

/// Whether values are tuples `[key value]`, as Jepsen writes them for independent keys. For example, a
/// compare-and-set from 1 to 2 is `[1 2]` without a key, and `[key [1 2]]` with one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub enum Keys {
    /// The form of the first call decides whether values are tuples.
    #[default]
    Detect,
    /// Values are tuples with a key.
    Tuples,
    /// Values have no keys.
    None,
}
