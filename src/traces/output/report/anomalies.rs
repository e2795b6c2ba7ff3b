//! The fields of a report on a history that was checked by counting.

use consistency::workloads::{Finding, Item, WorkloadReport};
use explanations::WorkloadWords;
use history::History;
use serde::Serialize;
use serde_json::Value;

use super::OperationReport;
use super::values::value;

/// What was counted, and what was found.
#[derive(Clone, Serialize)]
pub(crate) struct AnomaliesReport {
    level: &'static str,
    acknowledged: usize,
    final_reads: usize,
    pub(crate) anomalies: Vec<CountedAnomaly>,
}

/// All occurrences of one anomaly.
#[derive(Clone, Serialize)]
pub(crate) struct CountedAnomaly {
    name: &'static str,
    /// Whether the level allows it.
    pub(crate) allowed: bool,
    argument: String,
    /// The nodes or processes whose final reads lack something.
    lacking: Vec<String>,
    /// The operations that show the first occurrence.
    pub(crate) operations: Vec<OperationReport>,
    occurrences: Vec<Occurrence>,
}

/// One element, value or read with an anomaly.
#[derive(Clone, Serialize)]
struct Occurrence {
    key: Option<Value>,
    value: Value,
    /// The line of the operation that shows it.
    line: u32,
    late_seconds: Option<f64>,
}

impl AnomaliesReport {
    pub(crate) fn of(
        history: &History,
        report: &WorkloadReport,
        level: &'static str,
    ) -> AnomaliesReport {
        let words = WorkloadWords::new(history, report);
        let occurrence = |item: &Item| Occurrence {
            key: item.key.map(|key| value(history, history.names.key(key))),
            value: value(history, item.value),
            line: history.operations[item.shown_by as usize].line,
            late_seconds: words.delay(item).map(|nanoseconds| nanoseconds as f64 / 1e9),
        };
        let anomaly = |finding: &Finding| CountedAnomaly {
            name: finding.anomaly.name(),
            allowed: !report.options.level.forbids(finding.anomaly),
            argument: words.sentence(finding) + ".",
            lacking: words.readers(&finding.lacking),
            operations: OperationReport::all(history, &words.operations(finding)),
            occurrences: finding.items.iter().map(occurrence).collect(),
        };
        let WorkloadReport { acknowledged, final_reads, .. } = *report;
        AnomaliesReport {
            level,
            acknowledged,
            final_reads,
            anomalies: report.findings.iter().map(anomaly).collect(),
        }
    }
}
