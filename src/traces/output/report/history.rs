//! The fields of a report on one history that single operations and transactions share.

use serde::Serialize;
use serde_json::Value;

use super::operations::OperationsReport;
use super::transactions::TransactionsReport;
use crate::shared::output::json::Pairs;
use crate::shared::runtime::error::Exit;
use crate::traces::output::remarks::Warning;

/// The result for one history. The variants without a verdict have `core` too, which is always `null`, so that a
/// script can read it in every report.
#[derive(Clone, Serialize)]
#[serde(untagged)]
pub(crate) enum HistoryReport {
    Judged(Box<RecordingReport>),
    Unread(UnreadReport),
    /// Stands for files with errors, if every other history passes.
    Failed {
        schema: u32,
        core: (),
        verdict: &'static str,
    },
}

impl HistoryReport {
    /// Returns the report with an error as its verdict, because another file could not be checked.
    pub(crate) fn beside_error(mut self) -> HistoryReport {
        let verdict = match &mut self {
            HistoryReport::Judged(recording) => &mut recording.verdict,
            HistoryReport::Unread(unread) => &mut unread.verdict,
            HistoryReport::Failed { verdict, .. } => verdict,
        };
        *verdict = Exit::Failed.name();
        self
    }
}

/// Files whose check a limit or Ctrl-C has ended without any result.
#[derive(Clone, Serialize)]
pub(crate) struct UnreadReport {
    pub(crate) schema: u32,
    pub(crate) file: String,
    pub(crate) verdict: &'static str,
    pub(crate) reason: &'static str,
    pub(crate) core: (),
}

/// A history with the worst of its verdicts. The manual describes the fields.
#[derive(Clone, Serialize)]
pub(crate) struct RecordingReport {
    pub(crate) schema: u32,
    pub(crate) file: String,
    pub(crate) format: &'static str,
    pub(crate) object: &'static str,
    pub(crate) verdict: &'static str,
    pub(crate) operations: usize,
    pub(crate) keys: usize,
    pub(crate) pending: usize,
    pub(crate) engine: String,
    /// Time of the engines.
    pub(crate) seconds: f64,
    /// Time since the start of the process.
    pub(crate) total_seconds: f64,
    pub(crate) peak_memory_bytes: u64,
    pub(crate) warnings: Vec<Warning>,
    /// The name of the reason for an unknown verdict.
    pub(crate) reason: Option<&'static str>,
    #[serde(flatten)]
    pub(crate) evidence: Evidence,
    pub(crate) nil_read: &'static str,
    pub(crate) initial: Value,
    pub(crate) clock: &'static str,
    pub(crate) faults: usize,
    pub(crate) memory_limit_bytes: Option<u64>,
    pub(crate) notes: Vec<String>,
    pub(crate) reason_text: Option<String>,
    /// Kinds of requests that no guarantee covers.
    pub(crate) not_checked: Vec<&'static str>,
    /// All that the verdict does not cover, in words.
    pub(crate) missing: Vec<String>,
    #[serde(flatten)]
    pub(crate) survey: SurveyReport,
}

/// The part of a [`RecordingReport`] that comes from the check of its level.
pub(crate) struct LevelReport {
    pub(crate) object: &'static str,
    pub(crate) operations: usize,
    pub(crate) keys: usize,
    pub(crate) engine: String,
    pub(crate) evidence: Evidence,
}

/// The fields that depend on how a history was judged.
#[derive(Clone, Serialize)]
#[serde(untagged)]
pub(crate) enum Evidence {
    Operations(OperationsReport),
    Transactions(TransactionsReport),
    Anomalies(super::AnomaliesReport),
}

/// The fields that no level decides.
#[derive(Clone, Serialize)]
pub(crate) struct SurveyReport {
    /// Each guarantee of the store, with `kept`, `broken` or `untested`.
    pub(crate) guarantees: Pairs<&'static str, &'static str>,
    pub(crate) findings: Vec<BrokenGuarantee>,
    pub(crate) outage: Option<Outage>,
    pub(crate) writes: Option<WriteCounts>,
}

/// An example that breaks a guarantee of the store.
#[derive(Clone, Serialize)]
pub(crate) struct BrokenGuarantee {
    /// Name of the guarantee.
    pub(crate) breaks: &'static str,
    pub(crate) argument: String,
    pub(crate) rows: Vec<GuaranteeRow>,
}

/// An answer, or a response of a watch, that an argument names by its label.
#[derive(Clone, Serialize)]
pub(crate) struct GuaranteeRow {
    pub(crate) label: String,
    pub(crate) text: String,
    pub(crate) file: String,
    pub(crate) line: u32,
}

/// The longest time in which no operation has succeeded.
#[derive(Clone, Serialize)]
pub(crate) struct Outage {
    pub(crate) from_seconds: f64,
    pub(crate) seconds: f64,
}

/// The acknowledged writes, and those whose loss the history could not show; see [`consistency::survey::Writes`].
#[derive(Clone, Serialize)]
pub(crate) struct WriteCounts {
    pub(crate) acknowledged: u64,
    pub(crate) unconfirmed: u64,
    pub(crate) never_read: u64,
}
