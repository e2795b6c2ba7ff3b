//! The page of a judged recording: its operations, faults and verdict, as JSON.
//!
//! This file has the types. `build` fills them for a history of single objects, and `transactions` for one of
//! transactions. The command line passes in the functions that describe operations and contradictions, see [`Words`], so
//! page and terminal use equal sentences.

mod build;
mod explanation;
#[cfg(feature = "server")]
mod in_parts;
mod latency;
mod states;
mod survey;
mod transactions;
mod workloads;

use std::collections::BTreeMap;
use std::num::NonZeroU32;

use explanations::ShortReason;
use history::{History, Operation};
use linearize::Core;
use serde::Serialize;

pub use self::explanation::{Arrow, Explanation, ExplanationRow};
#[cfg(feature = "server")]
pub use self::in_parts::Recording;
pub use self::states::StatesView;
use self::survey::SurveyView;
use self::transactions::AnomalyView;

/// Functions that describe a recording in words. The command line provides them, and prints the same texts.
#[derive(Clone, Copy)]
pub struct Words {
    /// Describes an operation in a few words.
    pub operation: fn(&History, &Operation) -> String,
    /// Explains in sentences why these operations cannot be ordered.
    pub argument: fn(&History, &Core) -> Vec<String>,
    /// Lists suspicious facts about the recording, such as mistakes in how it was made: one line for
    /// each kind.
    pub warnings: fn(&History) -> Vec<String>,
}

/// A judged recording, as a page shows it.
#[derive(Clone, Debug, Serialize)]
pub struct HistoryPage {
    /// Version of this JSON: [`crate::SCHEMA`].
    pub schema: u32,
    /// Identifier of the whole recording on the server, by which a page requests further operations;
    /// `None` if no server holds the recording.
    pub handle: Option<String>,
    /// Name to display: the names of the recording's files, or another title that the caller has set.
    pub file: String,
    /// Name of the format in which the recording was written.
    pub format: &'static str,
    /// Name of the object that the history was judged against, for example `register`.
    pub object: &'static str,
    /// Verdict on the recording: `linearizable`, `not-linearizable` or `unknown`. If another consistency
    /// level than linearizability was judged: `kept`, `broken` or `unknown`.
    pub verdict: &'static str,
    /// Name of the consistency level that was judged.
    pub level: &'static str,
    /// Verdicts for the consistency levels that are weaker than linearizability. For transactions, verdicts for all
    /// isolation levels.
    pub weaker: Vec<LevelView>,
    /// Names of the engines that have found the verdict, joined by `+`.
    pub engine: String,
    /// For a history that is not linearizable, one line on whether anything is lost.
    pub in_the_end: Option<String>,
    /// Reason for the verdict `unknown`, for example the limit that was reached.
    pub reason: Option<String>,
    /// Keys with their verdicts, in the order of their first use.
    pub keys: Vec<KeyView>,
    /// The clients. Operations refer to them by index.
    pub processes: Vec<Process>,
    /// Operations in the order of the recording; not all of them, if `omitted` is not 0.
    pub operations: Vec<OperationView>,
    /// Number of operations that are missing from `operations`, because the recording is too large.
    pub omitted: usize,
    /// Faults that were injected into the system during the recording.
    pub faults: Vec<FaultView>,
    /// The few operations that contradict each other. `None` if there is no contradiction, or no small group
    /// of operations that shows it.
    pub core: Option<CoreView>,
    /// Unit and origin of all times in this view.
    pub clock: ClockView,
    /// Suspicious facts about the recording, one line for each kind.
    pub warnings: Vec<String>,
    /// Header and faults of the recording, as lines of text. The page writes them at the beginning of the
    /// file when it exports some of the operations.
    pub recorded: RecordedView,
    /// The reason for a violation, if operations show it.
    pub explanation: Option<Explanation>,
    /// For transactions, an example of each further anomaly.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    further: Vec<AnomalyView>,
    /// States of the object for some keys; empty unless [`HistoryPage::add_states`] was called.
    pub states: Vec<StatesView>,
    #[serde(flatten)]
    survey: SurveyView,
    /// For the `id` of each operation that shares its line, its position in its file.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    items: BTreeMap<usize, NonZeroU32>,
}

impl HistoryPage {
    /// Returns a copy that contains only the operations that contradict each other.
    #[cfg(feature = "server")]
    pub(crate) fn brief(&self) -> HistoryPage {
        let all = self.operations.len();
        let operations: Vec<_> = self.operations.iter().filter(|one| one.core).cloned().collect();
        let omitted = self.omitted + all - operations.len();
        // The page gets the items with the columns of all operations.
        HistoryPage {
            operations,
            omitted,
            states: Vec::new(),
            items: BTreeMap::new(),
            ..self.clone()
        }
    }
}

/// Lines of a recording, in the format that `validate` reads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RecordedView {
    /// First line of the file: the schema, the object, and the conventions, such as the meaning of a read
    /// that returned nil.
    pub header: String,
    /// One line for each fault.
    pub faults: Vec<String>,
}

/// A consistency level that is weaker than linearizability, with the verdict for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LevelView {
    /// Name of the level, as `validate --level` takes it.
    pub level: &'static str,
    /// Whether the history satisfies the level: `kept`, `broken` or `unknown`.
    pub verdict: &'static str,
}

/// A client of the system, which calls one operation after the other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Process {
    /// Name of the client in the recording.
    pub name: String,
}

/// A key of the recorded data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct KeyView {
    /// Name of the key; `None` stands for all operations without a key.
    pub key: Option<String>,
    /// Verdict on the operations of this key. `not-judged` if the judge has stopped earlier, at another key
    /// whose operations contradict each other.
    pub verdict: &'static str,
    /// Number of operations on this key.
    pub operations: usize,
}

/// An operation: a call and, unless it is pending, its return.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct OperationView {
    /// Index of the operation in the recording.
    pub id: usize,
    /// Index of the client in [`HistoryPage::processes`].
    pub process: usize,
    /// Name of the key that the operation uses, if it has one.
    pub key: Option<String>,
    /// Names of the keys that the steps of a transaction use.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub keys: Vec<String>,
    /// Describes the call and the result of the operation in a few words.
    pub label: String,
    /// Name of the called function, for example `write`.
    pub function: String,
    /// Time of the call, relative to [`ClockView::base`].
    pub call: u64,
    /// Time of the return, relative to [`ClockView::base`]; `None` while the operation is pending.
    #[serde(rename = "return")]
    pub end: Option<u64>,
    /// Outcome of the operation: `ok`, `failed` or `pending`.
    pub outcome: &'static str,
    /// Name of the node that received the call, if it was recorded.
    pub node: Option<String>,
    /// Line number of the operation in its file.
    pub line: u32,
    /// Position of the operation in the linearization of its key, if one was found.
    pub order: Option<usize>,
    /// Whether the operation is one of the few operations that show the contradiction.
    pub core: bool,
    /// The operation as a line of a recording, with every recorded field.
    pub recorded: String,
}

/// A fault that was injected into the system, or another disturbance.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct FaultView {
    /// Name of the fault and what it was applied to.
    pub label: String,
    /// Time at which the fault began, relative to [`ClockView::base`].
    pub from: u64,
    /// Time at which the fault ended; `None` if the recording contains no end of the fault.
    pub to: Option<u64>,
}

/// The core: a few operations that contradict each other, whatever the other operations returned.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CoreView {
    /// Indices of the operations in the recording. The sentences call them A, B, C in this order.
    pub operations: Vec<u32>,
    /// Sentences that explain the contradiction.
    pub sentences: Vec<String>,
    /// Whether the contradiction is known to disappear when any one of the operations is left out.
    pub minimal: bool,
    /// Time of the first call among these operations.
    pub from: u64,
    /// Time of the last return among these operations. A pending operation has no return, so the time of its
    /// call counts instead.
    pub to: u64,
}

impl CoreView {
    /// Replaces the sentences by the short reason for the violation, if it has one.
    #[must_use]
    pub fn with_reason(self, reason: Option<&ShortReason>) -> CoreView {
        let sentences = reason.map_or(self.sentences, |reason| vec![reason.sentence.clone()]);
        CoreView { sentences, ..self }
    }
}

/// Unit and origin of the times in a [`HistoryPage`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ClockView {
    /// `ns` for nanoseconds; `index` if the page shows only an order of events and no times.
    pub unit: &'static str,
    /// Value that was subtracted from all times, as decimal digits, because it may exceed the integers
    /// that JavaScript represents exactly.
    pub base: String,
    /// What the clock of a test showed at the time 0 of its run, as decimal digits, if that is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub run_zero: Option<String>,
}
