//! The report of `validate`, with the fields and in the order of its JSON. The files beside this folder fill it in.

mod anomalies;
mod history;
mod operations;
mod transactions;
mod values;
mod witness;

use std::sync::Arc;

use diagnosis::ClusterReport;
use serde::{Serialize, Serializer};

use crate::shared::output::json::ErrorReport;
use crate::shared::runtime::error::Exit;

pub(crate) use self::anomalies::AnomaliesReport;
pub(crate) use self::history::{
    BrokenGuarantee, Evidence, GuaranteeRow, HistoryReport, LevelReport, Outage, RecordingReport,
    SurveyReport, UnreadReport, WriteCounts,
};
pub(crate) use self::operations::{CoreReport, NilReadsReport, OperationReport, OperationsReport};
pub(crate) use self::transactions::{AnomalyReport, AssumptionReport, TransactionsReport};
pub(crate) use self::values::value;
pub(crate) use self::witness::witness;

/// All that one run of `validate` has found.
#[derive(Clone, Serialize)]
#[serde(untagged)]
pub(crate) enum ValidationReport {
    /// One history and nothing else. `None` unless the plan has asked for JSON.
    Single(Option<HistoryReport>),
    Several(SeveralReport),
    WithLogs(LogsReport),
}

impl ValidationReport {
    /// Returns the report with an error as its verdict, because a result file could not be written.
    pub(crate) fn overruled(&self) -> ValidationReport {
        match self.clone() {
            ValidationReport::Single(history) => {
                ValidationReport::Single(history.map(HistoryReport::beside_error))
            }
            ValidationReport::Several(several) => {
                let worst = several.worst.map(HistoryReport::beside_error);
                ValidationReport::Several(SeveralReport { worst, ..several })
            }
            ValidationReport::WithLogs(logs) => {
                ValidationReport::WithLogs(LogsReport { verdict: Exit::Failed.name(), ..logs })
            }
        }
    }

    /// Returns the history with the worst verdict, if it was judged.
    #[cfg(feature = "record")]
    pub(crate) fn worst_recording(&self) -> Option<&RecordingReport> {
        let worst = match self {
            ValidationReport::Single(history) => history,
            ValidationReport::Several(several) => &several.worst,
            ValidationReport::WithLogs(logs) => &logs.history,
        };
        match worst.as_ref()? {
            HistoryReport::Judged(recording) => Some(recording),
            HistoryReport::Unread(_) | HistoryReport::Failed { .. } => None,
        }
    }
}

/// Histories that were judged separately.
#[derive(Clone, Serialize)]
pub(crate) struct SeveralReport {
    /// Stands at the top, so that a script for one history also works for several.
    #[serde(flatten)]
    pub(super) worst: Option<HistoryReport>,
    pub(super) recordings: Vec<HistoryReport>,
    /// The files that could not be checked, each in the form that all commands have for an error.
    pub(super) errors: Vec<ErrorReport>,
    pub(super) left_out: Vec<LeftOut>,
    /// The histories that a limit has kept from being read to their end.
    pub(super) unread: Vec<LeftOut>,
}

/// The logs of servers, and the history of their clients.
#[derive(Clone, Serialize)]
pub(crate) struct LogsReport {
    pub(super) schema: u32,
    pub(super) protocol: &'static str,
    /// The verdict on the logs and the history together.
    pub(super) verdict: &'static str,
    /// The reason why the work has ended early.
    pub(super) stopped: Option<String>,
    /// Shared, because a store of TiKV has thousands of regions.
    #[serde(serialize_with = "as_list")]
    pub(super) logs: Arc<[ClusterReport]>,
    pub(super) history: Option<HistoryReport>,
    /// What the servers did at the operations of a violation.
    pub(super) explanations: Vec<String>,
    pub(super) seconds: f64,
    pub(super) peak_memory_bytes: u64,
    /// The first file that could not be checked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) error: Option<ErrorReport>,
}

fn as_list<S: Serializer>(
    reports: &Arc<[ClusterReport]>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(reports.iter())
}

/// A file or a directory without a verdict, and the reason.
#[derive(Clone, Serialize)]
pub(crate) struct LeftOut {
    pub(super) file: String,
    pub(super) reason: String,
}

impl LeftOut {
    pub(crate) fn new(file: &str, reason: &str) -> LeftOut {
        LeftOut { file: file.to_owned(), reason: reason.to_owned() }
    }
}
