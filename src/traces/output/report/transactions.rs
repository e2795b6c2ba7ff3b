//! The fields that only a report on transactions has.

use std::num::NonZeroU32;

use consistency::isolation::{Dependency, Finding};
use history::{History, Outcome, Step, StepKind};
use serde::Serialize;
use serde_json::Value;

use super::values::value;
use crate::shared::output::json::Pairs;

/// The verdicts on all isolation levels, and the anomalies that break them.
#[derive(Clone, Serialize)]
pub(crate) struct TransactionsReport {
    pub(crate) workload: &'static str,
    pub(crate) level: &'static str,
    /// Each level, with `kept`, `broken` or `unknown`.
    pub(crate) levels: Pairs<&'static str, &'static str>,
    /// The kept levels that no other kept level implies.
    pub(crate) strongest: Vec<&'static str>,
    pub(crate) anomalies: Vec<AnomalyReport>,
    pub(crate) assumptions: Vec<AssumptionReport>,
    pub(crate) failed: usize,
    /// Number of transactions of unknown outcome whose effect a read has seen.
    pub(crate) pending_seen: usize,
    /// Options with which the level would be kept.
    pub(crate) depends_on: Vec<&'static str>,
}

/// An assumption on which the verdicts rest.
#[derive(Clone, Serialize)]
pub(crate) struct AssumptionReport {
    pub(crate) name: &'static str,
    /// Its meaning, with the option that changes it.
    pub(crate) text: String,
}

/// An anomaly with one example; see [`Finding`].
#[derive(Clone, Serialize)]
pub(crate) struct AnomalyReport {
    name: String,
    anomaly: &'static str,
    common_name: Option<&'static str>,
    elle_name: Option<String>,
    breaks: &'static str,
    count: Option<usize>,
    minimal: bool,
    transactions: Vec<TransactionReport>,
    cycle: Vec<Edge>,
    argument: Vec<String>,
}

/// A transaction that an argument names by its label.
#[derive(Clone, Serialize)]
struct TransactionReport {
    label: String,
    process: Value,
    #[serde(rename = "type")]
    outcome: &'static str,
    /// Each step as Jepsen writes it: its function, its key and its value.
    steps: Vec<[Value; 3]>,
    call: u64,
    #[serde(rename = "return")]
    end: Option<u64>,
    file: Option<String>,
    line: u32,
    item: Option<NonZeroU32>,
    return_line: u32,
}

/// A dependency between the transactions with two labels.
#[derive(Clone, Serialize)]
struct Edge {
    from: Option<String>,
    to: Option<String>,
    kind: &'static str,
    key: Option<Value>,
}

impl AnomalyReport {
    pub(crate) fn of(history: &History, finding: &Finding) -> AnomalyReport {
        let label = |index: usize| format!("T{}", index + 1);
        let label_of =
            |place: u32| finding.transactions.iter().position(|other| *other == place).map(label);
        let edge = |one: &Dependency| Edge {
            from: label_of(one.from),
            to: label_of(one.to),
            kind: one.kind.name(),
            key: one.key.map(|key| value(history, history.names.key(key))),
        };
        let places = finding.transactions.iter().enumerate();
        AnomalyReport {
            name: finding.name(),
            anomaly: finding.anomaly.words().0,
            common_name: finding.common_name,
            elle_name: finding.elle_name(),
            breaks: finding.level.name(),
            count: finding.count,
            minimal: finding.is_minimal,
            transactions: places
                .map(|(index, &place)| transaction(history, place as usize, label(index)))
                .collect(),
            cycle: finding.cycle.iter().map(edge).collect(),
            argument: finding.sentences.clone(),
        }
    }
}

fn transaction(history: &History, place: usize, label: String) -> TransactionReport {
    let operation = &history.operations[place];
    let steps = history.steps(operation).unwrap_or_default();
    TransactionReport {
        label,
        process: value(history, history.names.process(operation.process)),
        outcome: match operation.outcome {
            Outcome::Ok { .. } => "ok",
            Outcome::Failed { .. } => "fail",
            Outcome::Pending => "info",
        },
        steps: steps.iter().map(|one| step(history, one)).collect(),
        call: operation.call,
        end: (operation.outcome != Outcome::Pending).then(|| operation.end()),
        file: history.file_of(place).map(str::to_owned),
        line: operation.line,
        item: history.item(place),
        return_line: history.return_line(place).unwrap_or(operation.line),
    }
}

fn step(history: &History, step: &Step) -> [Value; 3] {
    let result = match step.kind {
        StepKind::ReadList => {
            history.elements(step).iter().map(|element| value(history, *element)).collect()
        }
        _ => value(history, step.value()),
    };
    [step.kind.name().into(), value(history, history.names.key(step.key)), result]
}
