//! Keeps the revisions in the answers of a report, and its watches.

use super::report_lines::{self, KeyValue, ParsedStep, Range, ReportLine, StepResult};
use crate::error::{Problem, ProblemAtLine};
use crate::history_builder::HistoryBuilder;
use history::revisions::{Answer, Change, Origin, Response, Watch};
use history::{Value, short};

/// Adds the answer in a line, whose form the caller has checked. Leaves out the answers about leases and maintenance,
/// for whose revisions etcd promises nothing.
pub(super) fn add_answer(entry: &ReportLine<'_>, line: u32, builder: &mut HistoryBuilder<'_>) {
    if !entry.output.client_error.is_empty() {
        unchecked("errors, such as that a revision is compacted", builder);
    }
    let (Some(revision), true) = (positive(entry.output.revision), entry.output.is_known()) else {
        return;
    };
    let process = Some(builder.names().intern_process(Value::Int(entry.client_id)));
    let end = u64::try_from(entry.end).ok().filter(|end| *end >= entry.call).unwrap_or(u64::MAX);
    let origin = Origin { process, call: entry.call, ..builder.origin(line, end) };
    let (changes, found) = (Vec::new(), Vec::new());
    let mut answer =
        Answer { origin, revision, is_current: true, changes, found, as_of: Some(revision) };
    if let (Some(range), Some(found)) = (&entry.input.range, &entry.output.range) {
        answer.found = read(range, found, builder);
        answer.is_current = range.revision == 0;
        answer.as_of = positive(range.revision).or(answer.as_of);
    } else if let (Some(request), Some(outcome)) = (&entry.input.txn, &entry.output.txn) {
        let steps = if outcome.failure {
            &request.operations_on_failure
        } else {
            &request.operations_on_success
        };
        for (step, result) in steps.iter().flatten().zip(outcome.results.iter().flatten()) {
            let (key, value) = match step.parsed(line) {
                Ok(ParsedStep::Put(put)) => (&*put.key, put.value.value(builder)),
                Ok(ParsedStep::Delete(key)) if result.deleted > 0 => (key, Value::Nil),
                Ok(ParsedStep::Read(range)) if range.revision == 0 => {
                    answer.found.extend(read(range, result, builder));
                    continue;
                }
                _ => continue,
            };
            answer.changes.push(Change {
                revision,
                key: builder.text_key(key),
                value: Some(value),
            });
            answer.as_of = Some(revision - 1);
        }
    } else {
        return;
    }
    builder.revisions.answers.push(answer);
}

fn read(
    range: &Range<'_>,
    found: &StepResult<'_>,
    builder: &mut HistoryBuilder<'_>,
) -> Vec<Change> {
    let kvs = found.kvs.as_deref().unwrap_or_default();
    if range.revision != 0 {
        unchecked("keys that a read of an old revision lacks", builder);
    }
    if range.single().is_none() {
        unchecked("the count of a range", builder);
    }
    if kvs.iter().any(|kv| kv.version > 0) {
        unchecked("the versions of keys", builder);
    }
    let change = |kv: &KeyValue<'_>| Change {
        revision: kv.mod_revision,
        key: builder.text_key(&kv.key),
        value: (!range.keys_only).then(|| kv.value.value(builder)),
    };
    kvs.iter().filter(|kv| kv.mod_revision > 0).map(change).collect()
}

pub(super) fn add_watch(
    watch: &report_lines::Watch<'_>,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let mut responses = Vec::new();
    for response in watch.responses.iter().flatten() {
        let (mut events, mut previous) = (Vec::new(), Vec::new());
        for event in response.events.iter().flatten() {
            let value = match &*event.kind {
                // Older reports have other fields, and still have a verdict on their requests.
                _ if event.key.is_empty() || event.kind.is_empty() || event.revision == 0 => {
                    unchecked("watches whose events lack a type, a key or a revision", builder);
                    return Ok(());
                }
                "put-operation" => event.value.value(builder),
                "delete-operation" => Value::Nil,
                other => {
                    let known = "put-operation and delete-operation";
                    return Err(Problem::UnknownType { name: short(other), known }.at(line));
                }
            };
            let key = builder.text_key(&event.key);
            events.push(Change { revision: event.revision, key, value: Some(value) });
            if let Some(old) = event.prev_value.as_ref().filter(|old| old.mod_revision > 0) {
                let value = Some(old.value.value(builder));
                previous.push((event.revision, Change { revision: old.mod_revision, key, value }));
            }
            if event.is_create {
                unchecked("whether an event creates its key", builder);
            }
        }
        let origin = builder.origin(line, positive(response.time).unwrap_or(u64::MAX));
        let progress = positive(response.revision).filter(|_| response.is_progress_notify);
        responses.push(Response { origin, events, previous, progress });
    }
    let report_lines::WatchRequest { key, revision, with_prefix, .. } = &watch.request;
    if *revision < 0 {
        unchecked("where a watch from a negative revision begins", builder);
    }
    let is_prefix = *with_prefix || key.is_empty();
    builder.revisions.watches.push(Watch {
        key: key.clone(),
        is_prefix,
        from: positive(*revision),
        responses,
    });
    Ok(())
}

fn positive(number: i64) -> Option<u64> {
    u64::try_from(number).ok().filter(|number| *number > 0)
}

fn unchecked(what: &'static str, builder: &mut HistoryBuilder<'_>) {
    builder.revisions.unchecked.insert(what);
}
