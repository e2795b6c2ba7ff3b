//! Keeps the revisions of operations.

use crate::error::ProblemAtLine;
use crate::history_builder::HistoryBuilder;
use crate::syntax::json_scalar::Scalar;
use history::revisions::{Answer, Change, Origin};
use history::{Function, Operation, Outcome, Value};

/// Adds the answer to an operation. `current` is its field `revision`.
pub(super) fn add_answer(
    operation: &Operation,
    current: Option<u64>,
    builder: &mut HistoryBuilder<'_>,
) {
    let Operation { process, function, argument, result, call, outcome, node, line, .. } =
        *operation;
    let writes = matches!(outcome, Outcome::Ok { .. }) && argument != Value::Nil;
    let version = operation.version.map(u64::from).or(current.filter(|_| writes));
    let Some(revision) = current.or(version).filter(|_| outcome != Outcome::Pending) else {
        return;
    };
    let (is_ok, mut changes, mut found) =
        (matches!(outcome, Outcome::Ok { .. }), Vec::new(), Vec::new());
    if let Some(steps) = builder.history.steps(operation) {
        let steps = steps.iter().filter(|step| is_ok && step.is_change());
        changes.extend(steps.map(|step| Change {
            revision,
            key: step.key,
            value: Some(step.value()),
        }));
    } else if let Some(revision) = version {
        let key = operation.key.unwrap_or_else(|| builder.names().intern_key(Value::Nil));
        let change = |value| vec![Change { revision, key, value }];
        match (function, result) {
            (Function::Write | Function::Add, _) if is_ok => changes = change(Some(argument)),
            (Function::Delete, _) if is_ok => changes = change(Some(Value::Nil)),
            (Function::Cas, _) if is_ok => {
                changes = change(builder.names().pair(argument).map(|pair| pair.1))
            }
            // The version of a set, or of a key without a value, is that of the whole store.
            (_, Value::List(_) | Value::Nil) => {}
            (Function::Read | Function::Cas, _) => found = change(Some(result)),
            _ => {}
        }
    }
    let origin =
        Origin { process: Some(process), node, call, ..builder.origin(line, operation.end()) };
    let is_current = current.is_some() || !changes.is_empty();
    let revision = changes.first().map_or(revision, |change| change.revision);
    builder.revisions.answers.push(Answer {
        origin,
        revision,
        is_current,
        changes,
        found,
        as_of: current,
    });
}

/// Reads a revision. 0 stands for none.
pub(super) fn positive(
    number: &Scalar<'_>,
    field: &'static str,
    line: u32,
) -> Result<Option<u64>, ProblemAtLine> {
    let number = (!number.is_nothing()).then(|| number.natural(field, line)).transpose()?;
    Ok(number.filter(|number| *number > 0))
}
