//! What a recording says about a store that numbers all its changes with one counter, as etcd and ZooKeeper do.

use std::borrow::Cow;
use std::collections::BTreeSet;

use crate::{Key, Names, Text, Value};

/// The name of a store's counter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Counter {
    /// etcd's revision.
    #[default]
    Revision,
    /// ZooKeeper's ID of a transaction.
    Zxid,
}

/// The answers and the watches of a recording. Empty unless its system is known to have such a counter.
#[derive(Debug, Clone, Default)]
pub struct Revisions {
    /// The name of the counter.
    pub counter: Counter,
    /// The answers that name a revision.
    pub answers: Vec<Answer>,
    /// The watches.
    pub watches: Vec<Watch>,
    /// Things in the recording that no checker looks at.
    pub unchecked: BTreeSet<&'static str>,
}

/// Where an answer or a response is recorded, and who received it when.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Origin {
    /// Index of the file.
    pub file: usize,
    /// Line in the file.
    pub line: u32,
    /// The client of a request; `None` for a watch.
    pub process: Option<u32>,
    /// The node, if it is recorded.
    pub node: Option<Text>,
    /// Time of the request. For a watch, that of the response.
    pub call: u64,
    /// Time of the answer; `u64::MAX` if it is not recorded.
    pub end: u64,
}

/// The change of a key in a revision.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Change {
    /// The revision.
    pub revision: u64,
    /// The key.
    pub key: Key,
    /// The new value, if it is known. Nil stands for a deletion.
    pub value: Option<Value>,
}

/// The answer to a request.
#[derive(Debug, Clone)]
pub struct Answer {
    /// Its place and time.
    pub origin: Origin,
    /// The highest revision that it names.
    pub revision: u64,
    /// Whether the store promises that this revision was the newest one at some time during the request.
    pub is_current: bool,
    /// All changes that the request has made, in their order.
    pub changes: Vec<Change>,
    /// For each key that it has read, the change that it has found.
    pub found: Vec<Change>,
    /// The revision as of which it has read, apart from its own changes, if that is known.
    pub as_of: Option<u64>,
}

/// One watch, from its creation until it ends or breaks.
#[derive(Debug, Clone)]
pub struct Watch {
    /// The watched key, or the beginning of all watched keys.
    pub key: String,
    /// Whether `key` is a beginning.
    pub is_prefix: bool,
    /// The first revision that was asked for; `None` if the server chose it.
    pub from: Option<u64>,
    /// The responses, in the order of their arrival.
    pub responses: Vec<Response>,
}

impl Watch {
    /// Returns the name by which watches select a key. That of a number is its digits.
    #[must_use]
    pub fn name_of(key: Value, names: &Names) -> Cow<'_, str> {
        match key {
            Value::Text(text) => names.text(text).into(),
            Value::Nil => "".into(),
            other => names.show(other).to_string().into(),
        }
    }

    /// Whether the key with this name is watched.
    #[must_use]
    pub fn covers(&self, name: &str) -> bool {
        if self.is_prefix { name.starts_with(&self.key) } else { name == self.key }
    }
}

/// One response of a watch.
#[derive(Debug, Clone)]
pub struct Response {
    /// Its place and time.
    pub origin: Origin,
    /// The events.
    pub events: Vec<Change>,
    /// The revisions of the events that name the previous change of their key, each with that change.
    pub previous: Vec<(u64, Change)>,
    /// The revision of a progress notification.
    pub progress: Option<u64>,
}
