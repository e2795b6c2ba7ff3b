//! The JSON objects in a report. The names of the fields are those of Go's encoder. Fields that are not
//! needed are in `others`.

use std::borrow::Cow;

use serde::Deserialize;

use crate::error::{Problem, ProblemAtLine};
use crate::history_builder::HistoryBuilder;
use crate::syntax::json_members::Members;
use history::{Value, short};

/// A request with its response.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct ReportLine<'a> {
    pub(super) client_id: i64,
    #[serde(borrow)]
    pub(super) input: Request<'a>,
    pub(super) call: u64,
    #[serde(borrow)]
    pub(super) output: Response<'a>,
    #[serde(default, rename = "Return")]
    pub(super) end: i64,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// What a client asked for. `kind` says which of the other fields is set.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Request<'a> {
    #[serde(borrow, rename = "Type")]
    pub(super) kind: Cow<'a, str>,
    #[serde(borrow, default)]
    pub(super) range: Option<Range<'a>>,
    #[serde(borrow, default)]
    pub(super) txn: Option<Transaction<'a>>,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// A read of one key, or of all keys from `start` up to `end`, without `end`.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Range<'a> {
    #[serde(borrow)]
    pub(super) start: Cow<'a, str>,
    #[serde(borrow)]
    pub(super) end: Cow<'a, str>,
    pub(super) revision: i64,
    /// Largest number of keys in the answer, or 0.
    pub(super) limit: i64,
    pub(super) keys_only: bool,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// Conditions, the steps that run if all of them hold, and those that run otherwise.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Transaction<'a> {
    #[serde(borrow, default)]
    pub(super) conditions: Option<Vec<Condition<'a>>>,
    #[serde(borrow, default)]
    pub(super) operations_on_success: Option<Vec<Step<'a>>>,
    #[serde(borrow, default)]
    pub(super) operations_on_failure: Option<Vec<Step<'a>>>,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// Condition that a key has this revision or version. If both are 0, the key must not exist.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Condition<'a> {
    #[serde(borrow)]
    pub(super) key: Cow<'a, str>,
    #[serde(default)]
    pub(super) expected_revision: u64,
    #[serde(default)]
    pub(super) expected_version: i64,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// A condition of a transaction: the revision or the version that a key must have.
#[derive(Debug, Clone, Copy)]
pub(super) enum Expected {
    Revision(u64),
    Version(u64),
}

impl Condition<'_> {
    /// Returns the revision or the version that the key must have, or `None` if the key must not exist.
    pub(super) fn expected(&self) -> Option<Expected> {
        match (self.expected_version, self.expected_revision) {
            (0, 0) => None,
            (0, revision) => Some(Expected::Revision(revision)),
            (version, _) => Some(Expected::Version(u64::try_from(version).unwrap_or(0))),
        }
    }
}

/// A step of a transaction.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Step<'a> {
    #[serde(borrow, rename = "Type")]
    pub(super) kind: Cow<'a, str>,
    #[serde(borrow, default)]
    pub(super) range: Range<'a>,
    #[serde(borrow, default)]
    pub(super) put: Put<'a>,
    #[serde(borrow, default)]
    pub(super) delete: Delete<'a>,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// A write of a value to a key, perhaps with a lease.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Put<'a> {
    #[serde(borrow)]
    pub(super) key: Cow<'a, str>,
    #[serde(borrow)]
    pub(super) value: Content<'a>,
    #[serde(rename = "LeaseID")]
    pub(super) lease: i64,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// The deletion of a key.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Delete<'a> {
    #[serde(borrow)]
    pub(super) key: Cow<'a, str>,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// A value. If the value is long, the report contains only its hash.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Content<'a> {
    #[serde(borrow)]
    pub(super) value: Cow<'a, str>,
    pub(super) hash: u32,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// The answer to a request: its result or its error, and the revision of the store.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Response<'a> {
    #[serde(borrow, default)]
    pub(super) txn: Option<TransactionResult<'a>>,
    #[serde(borrow, default)]
    pub(super) range: Option<StepResult<'a>>,
    #[serde(default)]
    pub(super) revision: i64,
    #[serde(borrow, default)]
    pub(super) error: Cow<'a, str>,
    #[serde(borrow, default)]
    pub(super) client_error: Cow<'a, str>,
    #[serde(default)]
    pub(super) persisted: bool,
    #[serde(default)]
    pub(super) partial_response: bool,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

impl Response<'_> {
    /// Whether the response shows the outcome of the request.
    pub(super) fn is_known(&self) -> bool {
        let is_error = !self.error.is_empty() || !self.client_error.is_empty();
        !is_error && !self.persisted && !self.partial_response
    }
}

/// Which branch of a transaction has run, and the results of its steps.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct TransactionResult<'a> {
    #[serde(default)]
    pub(super) failure: bool,
    #[serde(borrow, default)]
    pub(super) results: Option<Vec<StepResult<'a>>>,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// Result of a step: the keys that a read found, or the number of keys that a deletion deleted.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct StepResult<'a> {
    #[serde(borrow, rename = "KVs")]
    pub(super) kvs: Option<Vec<KeyValue<'a>>>,
    pub(super) deleted: i64,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// A key that a read has found, with its value and the revision of its last change.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct KeyValue<'a> {
    #[serde(borrow)]
    pub(super) key: Cow<'a, str>,
    #[serde(borrow, default)]
    pub(super) value: Content<'a>,
    #[serde(default)]
    pub(super) mod_revision: u64,
    /// Number of writes since the key was created.
    #[serde(default)]
    pub(super) version: u64,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// A watch with its responses.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Watch<'a> {
    pub(super) request: WatchRequest<'a>,
    #[serde(borrow)]
    pub(super) responses: Option<Vec<WatchResponse<'a>>>,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// The keys that a client watches, and the revision from which on.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct WatchRequest<'a> {
    pub(super) key: String,
    pub(super) revision: i64,
    pub(super) with_prefix: bool,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// One message of a watch: some events, or a progress notification.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct WatchResponse<'a> {
    #[serde(borrow)]
    pub(super) events: Option<Vec<WatchEvent<'a>>>,
    pub(super) is_progress_notify: bool,
    pub(super) revision: i64,
    pub(super) time: i64,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// A put or a deletion that a watch has reported.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct WatchEvent<'a> {
    #[serde(borrow, rename = "Type")]
    pub(super) kind: Cow<'a, str>,
    #[serde(borrow)]
    pub(super) key: Cow<'a, str>,
    pub(super) value: Content<'a>,
    pub(super) revision: u64,
    pub(super) is_create: bool,
    pub(super) prev_value: Option<PreviousValue<'a>>,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

/// What a key held before an event of a watch.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct PreviousValue<'a> {
    #[serde(borrow)]
    pub(super) value: Content<'a>,
    pub(super) mod_revision: u64,
    #[serde(borrow, flatten)]
    pub(super) others: Members<'a>,
}

impl Range<'_> {
    /// Returns the key, if the range contains only one. The end `k\0` is the next possible key after `k`.
    pub(super) fn single(&self) -> Option<&str> {
        let is_single = self.end.is_empty() || self.end.strip_suffix('\0') == Some(&*self.start);
        is_single.then_some(&*self.start)
    }
}

impl Content<'_> {
    pub(super) fn value(&self, builder: &mut HistoryBuilder<'_>) -> Value {
        match self.hash {
            0 => Value::Text(builder.names().intern(&self.value)),
            hash => Value::Int(i64::from(hash)),
        }
    }
}

/// A [`Step`] with only the fields that belong to its kind: a read, a put, or a deletion.
#[derive(Debug, Clone, Copy)]
pub(super) enum ParsedStep<'a> {
    Read(&'a Range<'a>),
    Put(&'a Put<'a>),
    Delete(&'a str),
}

impl<'a> Step<'a> {
    pub(super) fn parsed(&'a self, line: u32) -> Result<ParsedStep<'a>, ProblemAtLine> {
        match &*self.kind {
            "range-operation" => Ok(ParsedStep::Read(&self.range)),
            "put-operation" => Ok(ParsedStep::Put(&self.put)),
            "delete-operation" => Ok(ParsedStep::Delete(&self.delete.key)),
            other => {
                let known = "range-operation, put-operation and delete-operation";
                Err(Problem::UnknownType { name: short(other), known }.at(line))
            }
        }
    }
}

impl<'a> ParsedStep<'a> {
    /// Returns the key that the step reads or writes, if there is only one.
    pub(super) fn key(self) -> Option<&'a str> {
        match self {
            ParsedStep::Read(range) => range.single(),
            ParsedStep::Put(put) => Some(&put.key),
            ParsedStep::Delete(key) => Some(key),
        }
    }

    pub(super) fn is_read(self) -> bool {
        matches!(self, ParsedStep::Read(_))
    }
}
