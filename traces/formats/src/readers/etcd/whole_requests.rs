//! Keeps each request of a report as one transaction on registers, for
//! [`History::into_transactions`](history::History::into_transactions).
//!
//! A condition that held is a read of the value with the expected revision. A read of a range reads every key of the
//! report that is in the range. Conditions that failed, and the number of deleted keys unless it is 0, say only which
//! value a key did not have, and are not checked.

use super::report_lines::{Condition, Expected, ParsedStep, Range, ReportLine, StepResult};
use crate::history_builder::HistoryBuilder;
use history::steps::{Step, WholeRequest};
use history::{Key, Value};

/// The requests of all lines so far.
#[derive(Debug, Default)]
pub(super) struct WholeRequests(Vec<(WholeRequest, Vec<Access>)>);

/// A part of a request. Some parts become steps only when the whole report is known.
#[derive(Debug)]
enum Access {
    Step(Step),
    Condition(Key, Expected),
    /// All keys from the first text up to the second one were absent, except for the listed keys. Without a second
    /// text, the range has no end.
    Absent(String, Option<String>, Vec<Key>),
}

impl WholeRequests {
    /// Adds the request of a line, whose form the caller has checked.
    pub(super) fn add(
        &mut self,
        entry: &ReportLine<'_>,
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) {
        let is_known = entry.output.is_known();
        if let (Some(range), Some(found), true) =
            (&entry.input.range, &entry.output.range, is_known)
        {
            let accesses = read(range, found, builder);
            return self.push(accesses, entry, line, builder);
        }
        let Some(request) = entry.input.txn.as_ref().filter(|_| entry.input.kind == "txn") else {
            return;
        };
        let outcome = entry.output.txn.as_ref().filter(|_| is_known);
        let results = outcome.and_then(|outcome| outcome.results.as_deref()).unwrap_or_default();
        let conditions = request.conditions.as_deref().unwrap_or_default();
        // A request of unknown outcome becomes one transaction for each branch that writes.
        for (has_failed, steps) in
            [(false, &request.operations_on_success), (true, &request.operations_on_failure)]
        {
            if outcome.is_some_and(|outcome| outcome.failure != has_failed) {
                continue;
            }
            let held = conditions.iter().filter(|_| !has_failed);
            let mut accesses: Vec<Access> = held.map(|held| condition(held, builder)).collect();
            let steps = steps.iter().flatten().filter_map(|step| step.parsed(line).ok());
            for (index, parsed) in steps.enumerate() {
                accesses.extend(self.step(parsed, results.get(index), entry, line, builder));
            }
            let is_change =
                |access: &Access| matches!(access, Access::Step(step) if step.is_change());
            if is_known || accesses.iter().any(is_change) {
                self.push(accesses, entry, line, builder);
                if let Some((request, _)) = self.0.last_mut().filter(|_| has_failed && !is_known) {
                    request.lacks_condition = true;
                }
            }
        }
    }

    fn step(
        &mut self,
        parsed: ParsedStep<'_>,
        found: Option<&StepResult<'_>>,
        entry: &ReportLine<'_>,
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) -> Vec<Access> {
        vec![Access::Step(match parsed {
            ParsedStep::Read(range) => {
                return found.map(|found| read(range, found, builder)).unwrap_or_default();
            }
            ParsedStep::Delete(key) if found.is_some_and(|found| found.deleted == 0) => {
                Step::read(builder.text_key(key), Value::Nil)
            }
            ParsedStep::Delete(key) => Step::write(builder.text_key(key), Value::Nil),
            ParsedStep::Put(put) => {
                let key = builder.text_key(&put.key);
                if put.lease != 0 {
                    // The end of the lease may delete the key at any time after the call.
                    let put = request(entry, line, builder);
                    self.0.push((
                        WholeRequest { end: None, ..put },
                        vec![Access::Step(Step::write(key, Value::Nil))],
                    ));
                }
                Step::write(key, put.value.value(builder))
            }
        })]
    }

    fn push(
        &mut self,
        accesses: Vec<Access>,
        entry: &ReportLine<'_>,
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) {
        if !accesses.is_empty() {
            self.0.push((request(entry, line, builder), accesses));
        }
    }

    /// Stores the requests in the history. `expected` returns the value that a condition stands for, if it is known.
    pub(super) fn finish(
        self,
        expected: impl Fn(Key, Expected) -> Option<Value>,
        builder: &mut HistoryBuilder<'_>,
    ) {
        let history = &mut builder.history;
        let name = |key: Key| match history.names.key(key) {
            Value::Text(text) => history.names.text(text),
            _ => "",
        };
        let mut written: Vec<(&str, Key)> = Vec::new();
        for access in self.0.iter().flat_map(|(_, accesses)| accesses) {
            written.extend(if let Access::Step(step) = access {
                Some((name(step.key), step.key))
            } else {
                None
            });
        }
        written.sort_unstable();
        written.dedup();
        let store = &mut history.step_store;
        for (mut request, accesses) in self.0 {
            let mut steps = Vec::new();
            for access in accesses {
                match access {
                    Access::Step(step) => steps.push(step),
                    Access::Condition(key, condition) => {
                        let value = expected(key, condition);
                        request.lacks_condition |= value.is_none();
                        steps.extend(value.map(|value| Step::read(key, value)));
                    }
                    Access::Absent(start, end, present) => {
                        let from = written.partition_point(|(name, _)| **name < *start);
                        let inside = written[from..]
                            .iter()
                            .take_while(|(name, _)| end.as_deref().is_none_or(|end| *name < end));
                        let absent = inside.filter(|(_, key)| present.binary_search(key).is_err());
                        steps.extend(absent.map(|(_, key)| Step::read(*key, Value::Nil)));
                    }
                }
            }
            store.has_several_keys |= steps.iter().any(|step| step.key != steps[0].key);
            let steps = store.add(&steps);
            store.requests.push(WholeRequest { steps, ..request });
        }
    }
}

fn request(entry: &ReportLine<'_>, line: u32, builder: &mut HistoryBuilder<'_>) -> WholeRequest {
    WholeRequest {
        process: builder.names().intern_process(Value::Int(entry.client_id)),
        call: entry.call,
        end: entry.output.is_known().then(|| u64::try_from(entry.end).unwrap_or(0).max(entry.call)),
        file: builder.history.files.len().saturating_sub(1),
        line,
        lacks_condition: false,
        steps: Value::Nil,
    }
}

fn condition(condition: &Condition<'_>, builder: &mut HistoryBuilder<'_>) -> Access {
    let key = builder.text_key(&condition.key);
    condition.expected().map_or(Access::Step(Step::read(key, Value::Nil)), |expected| {
        Access::Condition(key, expected)
    })
}

/// Returns the reads of a range. Reads of old revisions are left out.
fn read(
    range: &Range<'_>,
    found: &StepResult<'_>,
    builder: &mut HistoryBuilder<'_>,
) -> Vec<Access> {
    if range.revision != 0 {
        return Vec::new();
    }
    let kvs = found.kvs.as_deref().unwrap_or_default();
    let mut present: Vec<Key> = kvs.iter().map(|kv| builder.text_key(&kv.key)).collect();
    let valued = kvs.iter().zip(&present).filter(|_| !range.keys_only);
    let mut accesses: Vec<Access> =
        valued.map(|(kv, key)| Access::Step(Step::read(*key, kv.value.value(builder)))).collect();
    let is_cut_off = range.limit > 0 && kvs.len() as i64 >= range.limit;
    let end = match (range.single(), kvs.last()) {
        (Some(key), _) => Some(format!("{key}\0")),
        (None, Some(last)) if is_cut_off => Some(last.key.to_string()),
        // For etcd, the end `\0` means that the range has no end.
        _ => (range.end != "\0").then(|| range.end.to_string()),
    };
    present.sort_unstable();
    accesses.push(Access::Absent(range.start.to_string(), end, present));
    accesses
}
