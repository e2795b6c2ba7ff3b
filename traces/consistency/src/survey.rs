//! Facts about a recording that need no search: its longest outage, and the writes whose loss it could not show.

use history::{Format, Function, History, Key, Operation, Outcome, StepKind, Timeline, Value};
use rustc_hash::FxHashMap;

/// Shortest recording whose times are taken for nanoseconds. Handwritten ones count in small numbers.
const SHORTEST: u64 = 1_000_000;

/// Returns the operations without the assumed ones: writes of initial values, and ends of leases.
pub fn recorded(history: &History) -> impl Iterator<Item = &Operation> {
    history
        .operations
        .iter()
        .filter(|operation| operation.line > 0 || history.files.is_empty())
        .filter(|one| history.format != Format::EtcdReport || history.waited_until(one).is_some())
}

/// Returns the first and the last moment of any operation, if the recording has real times.
#[must_use]
pub fn span(history: &History, timeline: &Timeline) -> Option<(u64, u64)> {
    if timeline.unit() != "ns" || history.has_no_clock {
        return None;
    }
    let (first, last) = recorded(history)
        .map(|one| (one.call, history.waited_until(one).unwrap_or(one.call)))
        .reduce(|all, one| (all.0.min(one.0), all.1.max(one.1)))?;
    let (first, last) = (timeline.at(first), timeline.at(last));
    (last.saturating_sub(first) >= SHORTEST).then_some((first, last))
}

/// Returns the longest time in which no operation has succeeded, if the recording has real times.
#[must_use]
pub fn longest_outage(history: &History, timeline: &Timeline) -> Option<(u64, u64)> {
    let (first, last) = span(history, timeline)?;
    // Final reads wait for the slowest node, while the others could serve.
    let last = history.workload_end.map_or(last, |until| timeline.at(until).clamp(first, last));
    let successes = recorded(history)
        .filter(|one| matches!(one.outcome, Outcome::Ok { .. }))
        .map(Operation::end);
    // Some requests in a report of etcd are no operations.
    let answers = match history.format {
        Format::EtcdReport => &history.revisions.answers[..],
        _ => &[],
    };
    let ends = successes.chain(answers.iter().map(|answer| answer.origin.end));
    // No gap within a period that is shorter than the mean gap is the longest, so the times need no sorting.
    let period = ((last - first) / (history.operations.len() + answers.len() + 1) as u64).max(1);
    let mut periods = vec![(u64::MAX, 0); ((last - first) / period) as usize + 1];
    ends.map(|end| timeline.at(end).clamp(first, last)).chain([first, last]).for_each(|time| {
        let (earliest, latest) = &mut periods[((time - first) / period) as usize];
        (*earliest, *latest) = (time.min(*earliest), time.max(*latest));
    });
    periods.retain(|(earliest, latest)| earliest <= latest);
    let gaps = periods.windows(2).rev().map(|pair| (pair[0].1, pair[1].0));
    gaps.max_by_key(|(from, to)| to - from).or(Some((first, last)))
}

/// The acknowledged writes of a recording.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Writes {
    /// Number of all of them. Each step of a transaction counts.
    pub acknowledged: u64,
    /// Number of those whose value no later operation has seen, usually because another write came first.
    pub unconfirmed: u64,
    /// Number of the unconfirmed ones whose key was never read again.
    pub never_read: u64,
}

/// Counts the writes to registers, sets, lists, queues and stacks. Returns `None` for other objects, whose reads do not
/// show single writes.
#[must_use]
pub fn writes(history: &History) -> Option<Writes> {
    let mut seen = Seen::default();
    let mut written = Vec::new();
    for operation in recorded(history) {
        let Operation { key, argument, result, .. } = *operation;
        let names = &history.names;
        let mut write = |key, value| written.push((key, value, operation.end()));
        match (operation.outcome, operation.function) {
            (Outcome::Failed { .. }, Function::Cas)
                if result != Value::Nil && names.refusal(result).is_none() =>
            {
                seen.add(key, &[result], operation);
            }
            (Outcome::Failed { .. } | Outcome::Pending, _) => {}
            (_, Function::Write | Function::Add | Function::Enqueue | Function::Push) => {
                write(key, argument);
                names.previous(result).inspect(|old| seen.add(key, &[*old], operation));
            }
            (_, Function::Delete) => write(key, Value::Nil),
            (_, Function::Cas) => {
                let (old, new) = names.pair(argument)?;
                write(key, new);
                seen.add(key, &[old], operation);
            }
            (_, Function::Read | Function::Dequeue | Function::Pop | Function::Drain) => {
                seen.add(key, &[result], operation);
                if let Value::List(list) = result {
                    seen.add(key, names.list(list), operation);
                }
            }
            _ => {
                for step in history.steps(operation)? {
                    match step.kind {
                        StepKind::Read => seen.add(Some(step.key), &[step.value()], operation),
                        StepKind::ReadList => {
                            seen.add(Some(step.key), history.elements(step), operation)
                        }
                        _ if step.is_change() => write(Some(step.key), step.value()),
                        _ => {}
                    }
                }
            }
        }
    }
    let mut writes = Writes { acknowledged: written.len() as u64, ..Writes::default() };
    for (key, value, end) in written {
        let reads = seen.of(key);
        if reads.values.get(&value).is_none_or(|seen| *seen <= end) {
            writes.unconfirmed += 1;
            writes.never_read += u64::from(reads.last_call.is_none_or(|call| call < end));
        }
    }
    Some(writes)
}

/// The reads of each key. Recordings use few keys at a time, whose own tables then stay in the processor's cache.
#[derive(Default)]
struct Seen(Vec<Reads>);

/// What the reads of one key have seen.
#[derive(Default)]
struct Reads {
    /// For each value, the last return of an operation that has seen it.
    values: FxHashMap<Value, u64>,
    last_call: Option<u64>,
}

impl Seen {
    fn of(&mut self, key: Option<Key>) -> &mut Reads {
        let place = key.map_or(0, |key| key.index() + 1);
        if place >= self.0.len() {
            self.0.resize_with(place + 1, Reads::default);
        }
        &mut self.0[place]
    }

    fn add(&mut self, key: Option<Key>, values: &[Value], by: &Operation) {
        let reads = self.of(key);
        reads.last_call = reads.last_call.max(Some(by.call));
        for value in values {
            let last = reads.values.entry(*value).or_default();
            *last = by.end().max(*last);
        }
    }
}
