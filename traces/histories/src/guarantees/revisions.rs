//! The guarantees about revisions: they are unique, they increase, and reads agree with them.

use rustc_hash::FxHashMap;
use traces::revisions::{Answer, Change, Response, Revisions, Watch};
use traces::{Function, History, Key, Operation, Outcome, Value};

use super::findings::{Evidence, Findings, Guarantee};

/// A change that some client knows of.
#[derive(Clone, Copy)]
pub(super) struct Known<'a> {
    pub change: &'a Change,
    pub evidence: Evidence<'a>,
    /// Its position in its transaction, if that was acknowledged.
    pub step: Option<usize>,
    /// The next known revision of its key.
    next: Option<u64>,
}

/// All changes that clients know of, by revision and key.
pub(super) struct Changes<'a>(pub FxHashMap<(u64, Key), Known<'a>>);

impl<'a> Changes<'a> {
    /// Collects the changes, and checks that all clients agree on them.
    pub(super) fn collect(recorded: &'a Revisions, findings: &mut Findings<'_>) -> Changes<'a> {
        let (mut known, mut writers) = (FxHashMap::default(), FxHashMap::<u64, &Answer>::default());
        for answer in recorded.answers.iter().filter(|answer| !answer.changes.is_empty()) {
            findings.tested(Guarantee::UniqueRevisions);
            let evidence = Evidence::Answer(answer);
            if let Some(other) = writers.insert(answer.revision, answer) {
                let sentence = "A and B were both acknowledged with the same revision, so the store has lost a change, \
                    or its members disagree.";
                findings.broken(
                    Guarantee::UniqueRevisions,
                    &[Evidence::Answer(other), evidence],
                    sentence,
                );
            }
            for (step, change) in answer.changes.iter().enumerate() {
                known.insert(
                    (change.revision, change.key),
                    Known { change, evidence, step: Some(step), next: None },
                );
            }
        }
        let events = responses(recorded).flat_map(|(watch, response)| {
            response
                .events
                .iter()
                .map(move |change| (Evidence::Event(watch, response, change), change))
        });
        for (evidence, change) in
            events.chain(reads(recorded).map(|(evidence, change, _)| (evidence, change)))
        {
            let new = Known { change, evidence, step: None, next: None };
            let first = known.entry((change.revision, change.key)).or_insert(new);
            let differs =
                first.change.value.zip(change.value).is_some_and(|(one, other)| one != other);
            let writer = first.step.is_none().then(|| writers.get(&change.revision)).flatten();
            if let Some(other) =
                differs.then_some(first.evidence).or(writer.map(|one| Evidence::Answer(one)))
            {
                let sentence = "A and B disagree on what this revision has changed.";
                findings.broken(Guarantee::UniqueRevisions, &[other, evidence], sentence);
            } else if first.change.value.is_none() && first.step.is_none() {
                *first = new;
            }
        }
        let mut changes = Changes(known);
        let mut later = FxHashMap::default();
        for place @ (revision, key) in changes.in_order().into_iter().rev() {
            changes.0.entry(place).and_modify(|known| known.next = later.insert(key, revision));
        }
        changes
    }

    pub(super) fn in_order(&self) -> Vec<(u64, Key)> {
        let mut all: Vec<_> = self.0.keys().copied().collect();
        all.sort_unstable();
        all
    }

    /// Checks that the value of a single request has one revision at most, and none if the request has failed.
    pub(super) fn check_repeats(&self, history: &History, findings: &mut Findings<'_>) {
        let (mut seen, mut requests) = (FxHashMap::default(), None);
        let all = self.in_order().into_iter().map(|place| &self.0[&place]);
        // Changes before the first acknowledged one may be left from an earlier run with the same values.
        for known in all.skip_while(|known| known.step.is_none()) {
            let Some(value) = known.change.value.filter(|value| *value != Value::Nil) else {
                continue;
            };
            let written = (known.change.key, value);
            let requests = requests.get_or_insert_with(|| only_requests(history));
            match (requests.get(&written).copied().flatten(), seen.insert(written, known.evidence))
            {
                (Some(Operation { outcome: Outcome::Failed { .. }, line, .. }), _) => {
                    let sentence = format!(
                        "Only the request in line {line} writes the value of A, and it has failed."
                    );
                    findings.broken(Guarantee::UniqueRevisions, &[known.evidence], &sentence);
                }
                (Some(_), Some(first)) => {
                    let sentence = "Only one request writes this value, so it was applied twice.";
                    findings.broken(Guarantee::UniqueRevisions, &[first, known.evidence], sentence);
                }
                _ => {}
            }
        }
    }

    pub(super) fn check_reads(&self, recorded: &Revisions, findings: &mut Findings<'_>) {
        for (evidence, &Change { revision, key, .. }, as_of) in reads(recorded) {
            let Some(as_of) = as_of else { continue };
            findings.tested(Guarantee::ConsistentReads);
            let known = &self.0[&(revision, key)];
            let is_own = match evidence {
                Evidence::Found(by, _) => !by.changes.is_empty() && by.revision == revision,
                _ => false,
            };
            if let Some(missed) = known.next.filter(|next| *next <= as_of) {
                let sentence = "B shows a value that A had replaced by that revision.";
                findings.broken(
                    Guarantee::ConsistentReads,
                    &[self.0[&(missed, key)].evidence, evidence],
                    sentence,
                );
            } else if revision > as_of && !is_own {
                findings.broken(
                    Guarantee::ConsistentReads,
                    &[evidence],
                    "A shows a value of a later revision.",
                );
            }
        }
    }
}

/// Returns the operation that writes each value of each key, or `None` if several do.
fn only_requests(history: &History) -> FxHashMap<(Key, Value), Option<&Operation>> {
    let mut requests = FxHashMap::default();
    for operation in &history.operations {
        let pair =
            history.names.pair(operation.argument).filter(|_| operation.function == Function::Cas);
        let single =
            operation.key.map(|key| (key, pair.map_or(operation.argument, |(_, new)| new)));
        let steps = history.steps(operation).into_iter().flatten().filter(|step| step.is_change());
        for written in steps.map(|step| (step.key, step.value())).chain(single) {
            requests.entry(written).and_modify(|only| *only = None).or_insert(Some(operation));
        }
    }
    requests
}

fn responses(recorded: &Revisions) -> impl Iterator<Item = (&Watch, &Response)> {
    recorded
        .watches
        .iter()
        .flat_map(|watch| watch.responses.iter().map(move |response| (watch, response)))
}

/// Returns each change that was shown as the last one of its key, and as of which revision.
fn reads(recorded: &Revisions) -> impl Iterator<Item = (Evidence<'_>, &Change, Option<u64>)> {
    let found = recorded.answers.iter().flat_map(|answer| {
        answer
            .found
            .iter()
            .map(move |change| (Evidence::Found(answer, change), change, answer.as_of))
    });
    found.chain(responses(recorded).flat_map(|(_, response)| {
        let previous = response.previous.iter();
        previous.map(move |(at, change)| {
            (Evidence::Previous(response, *at, change), change, at.checked_sub(1))
        })
    }))
}

/// Compares each answer with the highest revision that any client had received before its request.
pub(super) fn check_increasing(recorded: &Revisions, findings: &mut Findings<'_>) {
    let answers = recorded
        .answers
        .iter()
        .map(|answer| (answer.origin.end, answer.revision, Evidence::Answer(answer)));
    let events = responses(recorded).filter_map(|(watch, response)| {
        let last = response.events.iter().max_by_key(|event| event.revision)?;
        Some((response.origin.end, last.revision, Evidence::Event(watch, response, last)))
    });
    let notifications = responses(recorded).filter_map(|(watch, response)| {
        Some((response.origin.end, response.progress?, Evidence::Progress(watch, response)))
    });
    let mut records: Vec<_> = answers.chain(events).chain(notifications).collect();
    records.sort_by_key(|(end, ..)| *end);
    records.dedup_by(|later, highest| later.1 <= highest.1);
    for answer in recorded.answers.iter().filter(|answer| answer.is_current) {
        findings.tested(Guarantee::IncreasingRevisions);
        let before = &records[..records.partition_point(|(end, ..)| *end < answer.origin.call)];
        let Some(&(_, highest, evidence)) = before.last() else { continue };
        if answer.revision < highest || answer.revision == highest && !answer.changes.is_empty() {
            let sentence = match answer.changes.is_empty() {
                true => {
                    "B began after A had ended, but has a lower revision: it is stale, or writes were lost."
                }
                false => {
                    "B began after A had ended, but has no higher revision: the store has gone back."
                }
            };
            findings.broken(
                Guarantee::IncreasingRevisions,
                &[evidence, Evidence::Answer(answer)],
                sentence,
            );
        }
    }
}
