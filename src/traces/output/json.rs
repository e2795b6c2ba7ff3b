//! The fields in JSON that only a report on single operations has, and the file of `--witness`.

use consistency::judge::{Answer, Weaker};
use explanations::{Row, ShortReason};
use history::{History, Outcome, Value};
use linearize::Core;
use registry::SCHEMA;
use serde::Serialize;
use serde_json::json;

use super::contradiction_explanation::{describe, explain, label};
use super::operations::Operations;
use super::remarks::failed_cas;

/// Converts a value to JSON.
pub(super) fn value(history: &History, value: Value) -> serde_json::Value {
    match value {
        Value::Nil => serde_json::Value::Null,
        Value::Bool(known) => known.into(),
        Value::Int(number) => number.into(),
        Value::Text(text) => history
            .names
            .large_number(value)
            .map_or_else(|| history.names.text(text).into(), Into::into),
        Value::List(list) => {
            history.names.list(list).iter().map(|&element| self::value(history, element)).collect()
        }
    }
}

pub(super) fn report(judged: &Operations) -> serde_json::Value {
    let Operations { history, judgement, remarks, .. } = judged;
    let (core, broken_by) = match &judgement.answer {
        Answer::NotLinearizable(core) => {
            (Some(core_json(history, core, judged.reason.as_ref())), None)
        }
        Answer::Broken(operations) => (None, Some(operations_json(history, operations))),
        _ => (None, None),
    };
    let weaker = judgement.weaker.iter().map(|(level, weaker)| match weaker {
        Weaker::Kept => (level.name(), "kept"),
        Weaker::Broken => (level.name(), "broken"),
        Weaker::Unknown(_) => (level.name(), "unknown"),
    });
    let nil_reads = remarks.nil_reads.map(|reads| {
        let verdict = match reads.holds_strictly {
            Some(true) => "linearizable",
            Some(false) => "not-linearizable",
            None => "unknown",
        };
        json!({ "count": reads.count, "strict_verdict": verdict })
    });
    json!({
        "object": judged.object.name(),
        "operations": judged.recorded,
        "keys": judgement.keys.unwrap_or(1),
        "engine": judgement.engines.join("+"),
        "core": core,
        "level": judgement.level.name(),
        "weaker": (!judgement.weaker.is_empty()).then(|| serde_json::Value::from_iter(weaker)),
        "broken_by": broken_by,
        "failed_cas": failed_cas(history.conventions.failed_cas),
        "protocol_events": history.events.len(),
        "first_values": remarks.first_values,
        "nil_reads": nil_reads,
        "better_initial": remarks.better_initial,
        "depends_on": Vec::from_iter(remarks.depends_on.iter().map(|other| other.options())),
        "undone": Vec::from_iter(remarks.undone.iter().map(|undone| undone.words().0)),
    })
}

fn operations_json(history: &History, places: &[u32]) -> serde_json::Value {
    let operation = |(index, &place): (usize, &u32)| {
        let (names, operation) = (&history.names, &history.operations[place as usize]);
        let error = names.refusal(operation.result);
        let result = names.previous(operation.result).unwrap_or(operation.result);
        let mut fields = json!({
            "label": label(index),
            "process": value(history, names.process(operation.process)),
            "key": operation.key.map(|key| value(history, names.key(key))),
            "f": operation.function.name(names),
            "value": value(history, operation.argument),
            "result": error.is_none().then(|| value(history, result)),
            "call": operation.call,
            "return": (operation.outcome != Outcome::Pending).then(|| operation.end()),
            "line": operation.line,
            "file": history.file_of(place as usize).filter(|_| operation.line > 0),
            "item": history.item(place as usize),
            "error": error,
        });
        if let Some(text) = history.description(operation) {
            let written = format!("{{{}}}", history.verbatim(operation.argument));
            let mut written: serde_json::Value = written.parse().unwrap_or_default();
            fields["value"] = written["input"].take();
            fields["result"] = written["output"].take();
            fields["text"] = text.into();
        }
        fields
    };
    places.iter().enumerate().map(operation).collect()
}

fn core_json(history: &History, core: &Core, reason: Option<&ShortReason>) -> serde_json::Value {
    let of = |place: u32| &history.operations[place as usize];
    let first = |place: u32| {
        json!({
            "file": history.file_of(place as usize),
            "line": of(place).line,
            "item": history.item(place as usize),
            "return_line": history.return_line(place as usize).unwrap_or(of(place).line),
        })
    };
    let row = |row: &Row| {
        json!({
            "text": row.summary.clone().unwrap_or_else(|| describe(history, of(row.operations[0]))),
            "lines": Vec::from_iter(row.operations.iter().map(|&place| of(place).line)),
            "items": items(history, &row.operations),
        })
    };
    json!({
        "operations": operations_json(history, &core.operations),
        "minimal": core.is_minimal,
        "by_element": core.is_by_element,
        "argument": reason.map_or_else(|| explain(history, core).join(" "), |r| r.sentence.clone()),
        "first_unexplained": reason.and_then(|reason| reason.first_unexplained).map(first),
        "rows": reason.map(|reason| Vec::from_iter(reason.rows.iter().map(row))),
    })
}

/// Returns the positions of operations in their files, if any of them shares its line.
fn items(history: &History, places: &[u32]) -> Option<Vec<Option<u32>>> {
    let items = places.iter().map(|&place| history.item(place as usize).map(u32::from));
    items.clone().any(|item| item.is_some()).then(|| items.collect())
}

/// Content of the file of `--witness`: an order of the operations for each key. Operations are given by their
/// index in the recording, from 0, and by the line of their call.
#[derive(Serialize)]
pub(crate) struct Witness {
    schema: u32,
    orders: Vec<OrderJson>,
}

#[derive(Serialize)]
struct OrderJson {
    key: serde_json::Value,
    operations: Vec<u32>,
    lines: Vec<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    items: Option<Vec<Option<u32>>>,
}

pub(crate) fn witness(history: &History, orders: &[Vec<u32>]) -> Witness {
    let of = |place: u32| &history.operations[place as usize];
    let order = |order: &Vec<u32>| {
        let key = order.first().and_then(|&place| of(place).key);
        OrderJson {
            key: value(history, key.map_or(Value::Nil, |key| history.names.key(key))),
            operations: order.clone(),
            lines: order.iter().map(|&place| of(place).line).collect(),
            items: items(history, order),
        }
    };
    Witness { schema: SCHEMA, orders: orders.iter().map(order).collect() }
}
