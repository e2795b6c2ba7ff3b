//! Keeps the revisions of operations, and reads the lines of watches.

use base::spelling::{self, Spelled};

use crate::error::{Problem, ProblemAtLine};
use crate::history_builder::HistoryBuilder;
use crate::revisions::{Answer, Change, Origin, Response, Watch};
use crate::syntax::json_scalar::{Scalar, syntax};
use crate::{Function, Operation, Outcome, Value};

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
        let change = |value| Change { revision, key, value };
        match (function, result) {
            (Function::Write | Function::Add, _) if is_ok => changes.push(change(Some(argument))),
            (Function::Delete, _) if is_ok => changes.push(change(Some(Value::Nil))),
            (Function::Cas, _) if is_ok => {
                changes.push(change(builder.names().pair(argument).map(|pair| pair.1)))
            }
            // The version of a set, or of a key without a value, is that of the whole store.
            (_, Value::List(_) | Value::Nil) => {}
            (Function::Read | Function::Cas, _) => found.push(change(Some(result))),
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

/// One response of a watch over all keys.
#[derive(Debug, Default, serde::Deserialize)]
#[serde(default)]
struct WatchLine<'a> {
    #[serde(borrow)]
    watch: Scalar<'a>,
    from: Scalar<'a>,
    node: Scalar<'a>,
    at: Scalar<'a>,
    events: Option<Vec<[Scalar<'a>; 3]>>,
    progress: Scalar<'a>,
    compacted: Scalar<'a>,
}

impl spelling::Fields for WatchLine<'_> {}

pub(super) fn add_response(
    text: &str,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let fields = Spelled::<WatchLine>::parse(text).map_err(|error| syntax(&error, line))?;
    // A misspelt `events` would look like lost events.
    if fields.events.is_none() && fields.progress.is_nothing() && fields.compacted.is_nothing() {
        return Err(Problem::Missing("events").at(line));
    }
    let mut events = Vec::new();
    for [revision, key, value] in fields.events.iter().flatten() {
        let (key, value) = (
            key.value("events", builder.names(), line)?,
            value.value("events", builder.names(), line)?,
        );
        let (revision, key) = (revision.natural("events", line)?, builder.names().intern_key(key));
        events.push(Change { revision, key, value: Some(value) });
    }
    let node = fields.node.optional_text("node", builder.names(), line)?;
    let origin = Origin { node, ..builder.origin(line, fields.at.moment("at", line)?) };
    let (from, progress) =
        (positive(&fields.from, "from", line)?, positive(&fields.progress, "progress", line)?);
    if builder.counter().is_none() {
        builder.notice(
            "watches are not compared with writes, because the header lacks `versions`",
            line,
        );
    }
    let watches = &mut builder.revisions.watches;
    let known =
        builder.watch_places.entry(fields.watch.natural("watch", line)?).or_insert(watches.len());
    if watches.get(*known).is_none_or(|watch| from.is_some() && watch.from != from) {
        *known = watches.len();
        watches.push(Watch { key: String::new(), is_prefix: true, from, responses: Vec::new() });
    }
    watches[*known].responses.push(Response { origin, events, previous: Vec::new(), progress });
    Ok(())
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
