//! The fields that only a report on single operations has.

use std::num::NonZeroU32;

use explanations::{Row, ShortReason};
use history::{History, Outcome};
use linearize::Core;
use serde::Serialize;
use serde_json::Value;

use super::values::{items, value};
use crate::shared::output::json::Pairs;
use crate::traces::output::contradiction_explanation::{describe, explain, label};

/// The evidence for a verdict on single operations, and the conventions on which it depends.
#[derive(Clone, Serialize)]
pub(crate) struct OperationsReport {
    /// The violation of linearizability.
    pub(crate) core: Option<CoreReport>,
    pub(crate) level: &'static str,
    /// Each weaker level, with `kept`, `broken` or `unknown`.
    pub(crate) weaker: Option<Pairs<&'static str, &'static str>>,
    /// The operations that break a level below linearizability.
    pub(crate) broken_by: Option<Vec<OperationReport>>,
    /// After a violation, one line on whether anything is lost.
    pub(crate) in_the_end: Option<String>,
    pub(crate) failed_cas: &'static str,
    pub(crate) protocol_events: usize,
    pub(crate) first_values: usize,
    pub(crate) nil_reads: Option<NilReadsReport>,
    pub(crate) better_initial: Option<&'static str>,
    /// Options with which the verdict would be the opposite.
    pub(crate) depends_on: Vec<String>,
    /// Work for which there was no time.
    pub(crate) undone: Vec<&'static str>,
}

/// The reads of nil that may stand for any value.
#[derive(Clone, Serialize)]
pub(crate) struct NilReadsReport {
    pub(crate) count: u64,
    /// The verdict if nil meant that there was no value.
    pub(crate) strict_verdict: &'static str,
}

/// Operations that contradict each other, and why.
#[derive(Clone, Serialize)]
pub(crate) struct CoreReport {
    pub(crate) operations: Vec<OperationReport>,
    minimal: bool,
    by_element: bool,
    argument: String,
    first_unexplained: Option<FirstUnexplained>,
    /// The operations that a short reason names.
    rows: Option<Vec<ReasonRow>>,
}

/// The place of the first operation whose return leaves no order.
#[derive(Clone, Serialize)]
struct FirstUnexplained {
    file: Option<String>,
    line: u32,
    item: Option<NonZeroU32>,
    return_line: u32,
}

/// One operation, or several that play one role in a short reason.
#[derive(Clone, Serialize)]
struct ReasonRow {
    text: String,
    lines: Vec<u32>,
    items: Option<Vec<Option<u32>>>,
}

/// An operation that an argument names by its label.
#[derive(Clone, Serialize)]
pub(crate) struct OperationReport {
    label: String,
    process: Value,
    key: Option<Value>,
    #[serde(rename = "f")]
    function: String,
    value: Value,
    result: Value,
    call: u64,
    #[serde(rename = "return")]
    end: Option<u64>,
    /// 0 for an assumed operation.
    pub(crate) line: u32,
    pub(crate) file: Option<String>,
    /// The position in its file, if it shares its line.
    item: Option<NonZeroU32>,
    error: Option<String>,
    /// The description by a user's model.
    #[serde(skip_serializing_if = "Option::is_none")]
    text: Option<String>,
}

impl CoreReport {
    pub(crate) fn of(history: &History, core: &Core, reason: Option<&ShortReason>) -> CoreReport {
        let of = |place: u32| &history.operations[place as usize];
        let first = |place: u32| FirstUnexplained {
            file: history.file_of(place as usize).map(str::to_owned),
            line: of(place).line,
            item: history.item(place as usize),
            return_line: history.return_line(place as usize).unwrap_or(of(place).line),
        };
        let row = |row: &Row| ReasonRow {
            text: row.summary.clone().unwrap_or_else(|| describe(history, of(row.operations[0]))),
            lines: row.operations.iter().map(|&place| of(place).line).collect(),
            items: items(history, &row.operations),
        };
        CoreReport {
            operations: OperationReport::all(history, &core.operations),
            minimal: core.is_minimal,
            by_element: core.is_by_element,
            argument: reason
                .map_or_else(|| explain(history, core).join(" "), |r| r.sentence.clone()),
            first_unexplained: reason.and_then(|reason| reason.first_unexplained).map(first),
            rows: reason.map(|reason| reason.rows.iter().map(row).collect()),
        }
    }
}

impl OperationReport {
    /// Returns the operations at these indices of the history, labelled in this order.
    pub(crate) fn all(history: &History, places: &[u32]) -> Vec<OperationReport> {
        let one = |(index, &place): (usize, &u32)| {
            OperationReport::of(history, place as usize, label(index))
        };
        places.iter().enumerate().map(one).collect()
    }

    fn of(history: &History, place: usize, label: String) -> OperationReport {
        let (names, operation) = (&history.names, &history.operations[place]);
        let error = names.refusal(operation.result);
        let text = history.description(operation);
        let (argument, result) = if text.is_some() {
            // The operations of a user's model are kept as the user has written them.
            let written: Value = history.original(operation).parse().unwrap_or_default();
            (written["input"].clone(), written["output"].clone())
        } else {
            let result = names.previous(operation.result).unwrap_or(operation.result);
            let result = if error.is_none() { value(history, result) } else { Value::Null };
            (value(history, operation.argument), result)
        };
        OperationReport {
            label,
            process: value(history, names.process(operation.process)),
            key: operation.key.map(|key| value(history, names.key(key))),
            function: operation.function.name(names).to_owned(),
            value: argument,
            result,
            call: operation.call,
            end: (operation.outcome != Outcome::Pending).then(|| operation.end()),
            line: operation.line,
            file: history.file_of(place).filter(|_| operation.line > 0).map(str::to_owned),
            item: history.item(place),
            error: error.map(str::to_owned),
            text,
        }
    }
}
