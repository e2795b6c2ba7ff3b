//! The anomalies of transactions as JSON.

use consistency::isolation::{Dependency, Finding};
use history::{History, Outcome, Step, StepKind};
use serde_json::{Value, json};

use super::json::value;

pub(super) fn finding(history: &History, finding: &Finding) -> Value {
    let label = |place: u32| {
        finding
            .transactions
            .iter()
            .position(|other| *other == place)
            .map(|index| format!("T{}", index + 1))
    };
    let transaction = |(&place, number): (&u32, usize)| {
        let operation = &history.operations[place as usize];
        let steps =
            history.steps(operation).unwrap_or_default().iter().map(|one| step(history, one));
        json!({
            "label": format!("T{number}"),
            "process": value(history, history.names.process(operation.process)),
            "type": match operation.outcome {
                Outcome::Ok { .. } => "ok",
                Outcome::Failed { .. } => "fail",
                Outcome::Pending => "info",
            },
            "steps": steps.collect::<Vec<_>>(),
            "call": operation.call,
            "return": (operation.outcome != Outcome::Pending).then(|| operation.end()),
            "file": history.file_of(place as usize),
            "line": operation.line,
            "item": history.item(place as usize),
            "return_line": history.return_line(place as usize).unwrap_or(operation.line),
        })
    };
    let dependency = |one: &Dependency| {
        let key = one.key.map(|key| value(history, history.names.key(key)));
        json!({ "from": label(one.from), "to": label(one.to), "kind": one.kind.name(), "key": key })
    };
    json!({
        "name": finding.name(),
        "anomaly": finding.anomaly.words().0,
        "common_name": finding.common_name,
        "elle_name": finding.elle_name(),
        "breaks": finding.level.name(),
        "count": finding.count,
        "minimal": finding.is_minimal,
        "transactions": finding.transactions.iter().zip(1..).map(transaction).collect::<Vec<_>>(),
        "cycle": finding.cycle.iter().map(dependency).collect::<Vec<_>>(),
        "argument": finding.sentences,
    })
}

fn step(history: &History, step: &Step) -> Value {
    let result = match step.kind {
        StepKind::ReadList => {
            history.elements(step).iter().map(|element| value(history, *element)).collect()
        }
        _ => value(history, step.value()),
    };
    json!([step.kind.name(), value(history, history.names.key(step.key)), result])
}
