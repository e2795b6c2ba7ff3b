//! A path at whose end the servers differ from the model, and the file in which it is saved.

use std::collections::BTreeMap;

use checker::fingerprint::Fingerprint;
use checker::search::Path;
use registry::{
    EventView, Instance, MessageView, Request, SCHEMA, SavedBound, SingleEvent, StateView,
};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::allowed::Allowed;
use crate::comparison::Difference;
use crate::interface::Error;

/// A path at whose last step the servers differ from the model.
#[derive(Clone)]
pub struct Failure {
    /// The steps, each with the states of the model's actors after it.
    pub path: Path<StateView, EventView>,
    /// The differences in the last step.
    pub differences: Vec<Difference>,
    /// Result of running the steps again.
    pub repeated: Repeated,
    /// Number of steps of the path on which the difference was found, before the path was shortened.
    pub found_after: usize,
    /// Whether the last step delivers a message that does not change the state of the model.
    pub is_stale: bool,
    pub(crate) events: Vec<SingleEvent>,
    /// Key of the last question; `None` for `begin`.
    pub(crate) key: Option<Fingerprint>,
    /// The questions, from `begin` on.
    pub(crate) asked: Vec<Asked>,
    pub(crate) needs_start: bool,
    /// Messages that the model sends in the last step.
    pub(crate) expected: Vec<MessageView>,
    /// The end of the adapter's process, if that is the difference.
    pub(crate) abort: Option<Error>,
}

impl std::fmt::Debug for Failure {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let steps: Vec<_> = self.path.steps.iter().map(|(event, _)| &event.label).collect();
        write!(f, "{:?} after {steps:?}, {:?}", self.differences, self.repeated)
    }
}

/// A question that was asked.
#[derive(Clone, Debug)]
pub(crate) struct Asked {
    pub(crate) question: Value,
    /// For a delivery with an `id`, the place where the adapter has shown the message.
    pub(crate) origin: Option<Origin>,
}

/// Place of a message in the answers of an adapter.
#[derive(Clone, Copy, Debug, Serialize)]
pub(crate) struct Origin {
    /// Index of the answer; 0 is the answer to `begin`.
    pub(crate) answer: usize,
    /// Index of the message among those of this answer that have the same receiver and kind.
    pub(crate) index: usize,
}

/// Result of running a failure again, with an adapter that was started again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Repeated {
    /// Equal differences appeared in the same step.
    Same,
    /// The servers did something else, which the text describes. They are not deterministic.
    Changed(String),
    /// The run was stopped before the failure was repeated.
    NotTried,
}

/// A failure on disk, with everything that is needed to run it again.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SavedFailure {
    /// Version of the file's format; see [`SCHEMA`].
    pub schema: u32,
    /// Always true: distinguishes the file from a counterexample of the model.
    pub driven: bool,
    /// Name of the protocol.
    pub protocol: String,
    /// Name of the scope.
    pub scope: String,
    /// Value of every bound.
    pub bounds: BTreeMap<String, SavedBound>,
    /// Name of the seeded bug, if the model with this bug has played the servers.
    #[serde(default)]
    pub bug: Option<String>,
    /// The rules that applied.
    #[serde(default)]
    pub allowed: Allowed,
    /// The events of the path.
    pub steps: Vec<EventView>,
    /// The differences in the last step. Not read from the file.
    #[serde(skip_deserializing)]
    pub differences: Vec<Difference>,
}

impl SavedFailure {
    /// Describes a failure of servers that were driven through this instance.
    pub fn new(
        instance: &dyn Instance,
        bug: Option<&str>,
        allowed: &Allowed,
        failure: &Failure,
    ) -> SavedFailure {
        let bounds = instance.bounds().into_iter();
        SavedFailure {
            schema: SCHEMA,
            driven: true,
            protocol: instance.protocol().to_owned(),
            scope: instance.scope().to_owned(),
            bounds: bounds.map(|(name, value)| (name.to_owned(), value.into())).collect(),
            bug: bug.map(str::to_owned),
            allowed: allowed.clone(),
            steps: failure.path.steps.iter().map(|(event, _)| event.clone()).collect(),
            differences: failure.differences.clone(),
        }
    }

    /// Returns the request for the instance of the failure, with the seeded bug if there is one.
    pub fn request(&self) -> Request {
        let set = self.bounds.iter().map(|(name, value)| (name.clone(), value.to_string()));
        Request { scope: Some(self.scope.clone()), set: set.collect(), bug: self.bug.clone() }
    }
}
