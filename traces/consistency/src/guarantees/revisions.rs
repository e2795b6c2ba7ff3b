//! The guarantees about revisions: they are unique, they increase, and reads agree with them.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU64;

use base::pace::Pace;
use history::revisions::{Answer, Change, Response, Revisions, Watch};
use history::{Function, History, Key, Operation, Outcome, Value};

use super::findings::{Evidence, Findings, Guarantee};

/// A change that some client knows of.
#[derive(Clone, Copy)]
pub(super) struct Known<'a> {
    pub change: &'a Change,
    pub evidence: Evidence<'a>,
    /// Its position in its transaction, if that was acknowledged.
    pub step: Option<u32>,
    /// Whether more than the events of one watch tell of it, so that its loss on a watch would show.
    pub is_confirmed: bool,
    /// The next known revision of its key.
    next: Option<NonZeroU64>,
}

/// All changes that clients know of.
#[derive(Default)]
pub(super) struct Changes<'a> {
    known: Vec<Known<'a>>,
    /// Indices of `known`, by revision and key.
    places: BTreeMap<(u64, Key), usize>,
}

impl<'a> Changes<'a> {
    /// Collects the changes, and checks that all clients agree on them.
    pub(super) fn collect(
        history: &'a History,
        pace: &Pace<'_>,
        findings: &mut Findings<'_>,
    ) -> Changes<'a> {
        let recorded = &*history.revisions;
        let mut changes = Changes::default();
        let writers = changes.add_writes(recorded, pace, findings);
        let events = responses(recorded).flat_map(|(watch, response)| {
            response
                .events
                .iter()
                .map(move |change| (Evidence::Event(watch, response, change), change))
        });
        let reads = reads(recorded).map(|(evidence, change, _)| (evidence, change));
        for (evidence, change) in pace.over(events.chain(reads)) {
            let first = changes.add(change, evidence);
            first.is_confirmed |= !are_of_one_watch(first.evidence, evidence);
            if first.step.is_some() {
                findings.tested(Guarantee::UniqueRevisions);
            }
            let differs =
                first.change.value.zip(change.value).is_some_and(|(one, other)| one != other);
            let writer = first.step.is_none().then(|| writers.get(&change.revision)).flatten();
            if let Some(other) =
                differs.then_some(first.evidence).or(writer.map(|one| Evidence::Answer(one)))
            {
                let sentence = "A and B disagree on what this revision has changed.";
                findings.broken(Guarantee::UniqueRevisions, &[other, evidence], sentence);
            } else if first.change.value.is_none() && first.step.is_none() {
                *first = Known { change, evidence, ..*first };
            }
        }
        let mut later = vec![None; history.names.keys()];
        for (&(revision, key), &place) in pace.over(changes.places.iter().rev()) {
            changes.known[place].next =
                std::mem::replace(&mut later[key.index()], NonZeroU64::new(revision));
        }
        changes
    }

    /// Adds the acknowledged changes, and returns their answers by revision.
    fn add_writes(
        &mut self,
        recorded: &'a Revisions,
        pace: &Pace<'_>,
        findings: &mut Findings<'_>,
    ) -> BTreeMap<u64, &'a Answer> {
        let mut writers = BTreeMap::new();
        for answer in pace.over(&recorded.answers).filter(|answer| !answer.changes.is_empty()) {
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
            for (change, step) in pace.over(&answer.changes).zip(0..) {
                *self.add(change, evidence) =
                    Known { change, evidence, step: Some(step), is_confirmed: true, next: None };
            }
        }
        if writers.len() > 1 {
            findings.tested(Guarantee::UniqueRevisions);
        }
        writers
    }

    /// Returns the entry for the revision and the key of a change, which is added if there is none.
    fn add(&mut self, change: &'a Change, evidence: Evidence<'a>) -> &mut Known<'a> {
        let place = self.places.entry((change.revision, change.key)).or_insert_with(|| {
            self.known.push(Known {
                change,
                evidence,
                step: None,
                is_confirmed: false,
                next: None,
            });
            self.known.len() - 1
        });
        &mut self.known[*place]
    }

    pub(super) fn at(&self, revision: u64, key: Key) -> &Known<'a> {
        &self.known[self.places[&(revision, key)]]
    }

    pub(super) fn in_order(&self) -> impl Iterator<Item = &Known<'a>> {
        self.places.values().map(|place| &self.known[*place])
    }

    /// Checks that the value of a single request has one revision at most, and none if the request has failed.
    pub(super) fn check_repeats(
        &self,
        history: &History,
        pace: &Pace<'_>,
        findings: &mut Findings<'_>,
    ) {
        // Each acknowledged change has a successful request of its own, so only the values of others can be wrong.
        let unacknowledged = pace.over(&self.known).filter(|known| known.step.is_none());
        let mut suspects = BTreeSet::new();
        suspects.extend(unacknowledged.filter_map(|known| written_by(known.change)));
        if suspects.is_empty() {
            return;
        }
        let mut requests = only_requests(history, &suspects, pace);
        // Changes before the first acknowledged one may be left from an earlier run with the same values.
        for known in pace.over(self.in_order()).skip_while(|known| known.step.is_none()) {
            let Some(written) = written_by(known.change) else { continue };
            let Some(Some((request, seen))) = requests.get_mut(&written) else { continue };
            match (*request, seen.replace(known)) {
                (Operation { outcome: Outcome::Failed { .. }, line, .. }, _) => {
                    let sentence = format!(
                        "Only the request in line {line} writes the value of A, and it has failed."
                    );
                    findings.broken(Guarantee::UniqueRevisions, &[known.evidence], &sentence);
                }
                (_, Some(first)) => {
                    let sentence = "Only one request writes this value, so it was applied twice.";
                    findings.broken(
                        Guarantee::UniqueRevisions,
                        &[first.evidence, known.evidence],
                        sentence,
                    );
                }
                _ => {}
            }
        }
    }

    pub(super) fn check_reads(
        &self,
        recorded: &Revisions,
        pace: &Pace<'_>,
        findings: &mut Findings<'_>,
    ) {
        for (evidence, &Change { revision, key, .. }, as_of) in pace.over(reads(recorded)) {
            let Some(as_of) = as_of else { continue };
            findings.tested(Guarantee::ConsistentReads);
            let known = self.at(revision, key);
            let is_own = match evidence {
                Evidence::Found(by, _) => !by.changes.is_empty() && by.revision == revision,
                _ => false,
            };
            if let Some(missed) = known.next.map(u64::from).filter(|next| *next <= as_of) {
                let sentence = "B shows a value that A had replaced by that revision.";
                findings.broken(
                    Guarantee::ConsistentReads,
                    &[self.at(missed, key).evidence, evidence],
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

fn written_by(change: &Change) -> Option<(Key, Value)> {
    Some((change.key, change.value.filter(|value| *value != Value::Nil)?))
}

fn are_of_one_watch(one: Evidence<'_>, other: Evidence<'_>) -> bool {
    matches!((one, other), (Evidence::Event(one, ..), Evidence::Event(other, ..)) if std::ptr::eq(one, other))
}

/// An operation, with room for the change that it has made.
type Request<'a> = (&'a Operation, Option<&'a Known<'a>>);

/// Returns the operation that writes each of these values, or `None` if several do.
fn only_requests<'a>(
    history: &'a History,
    values: &BTreeSet<(Key, Value)>,
    pace: &Pace<'_>,
) -> BTreeMap<(Key, Value), Option<Request<'a>>> {
    let mut requests = BTreeMap::new();
    for operation in pace.over(&history.operations) {
        let pair =
            history.names.pair(operation.argument).filter(|_| operation.function == Function::Cas);
        let single =
            operation.key.map(|key| (key, pair.map_or(operation.argument, |(_, new)| new)));
        let steps = history.steps(operation).into_iter().flatten().filter(|step| step.is_change());
        let all = steps.map(|step| (step.key, step.value())).chain(single);
        for written in all.filter(|written| values.contains(written)) {
            requests
                .entry(written)
                .and_modify(|only| *only = None)
                .or_insert(Some((operation, None)));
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
pub(super) fn check_increasing(recorded: &Revisions, pace: &Pace<'_>, findings: &mut Findings<'_>) {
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
    let records = rises(pace.over(answers.chain(events).chain(notifications)));
    let records: Vec<_> = pace.over(&records).map(|(end, record)| (*end, record)).collect();
    let mut before = 0;
    for answer in pace.over(&recorded.answers).filter(|answer| answer.is_current) {
        before = partition_near(&records, before, |(end, _)| *end < answer.origin.call);
        let Some(&(_, &(highest, evidence))) = records[..before].last() else { continue };
        findings.tested(Guarantee::IncreasingRevisions);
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

/// Takes times with the revisions that were received then, and keeps those at which the highest revision rose.
fn rises<'a>(
    received: impl Iterator<Item = (u64, u64, Evidence<'a>)>,
) -> BTreeMap<u64, (u64, Evidence<'a>)> {
    let mut records = BTreeMap::<u64, (u64, Evidence<'a>)>::new();
    for (end, revision, evidence) in received {
        // Lines mostly come in the order of their ends, and then need no search.
        let last = records.last_key_value().filter(|(time, _)| **time <= end);
        let is_last = last.is_some();
        let before = last.or_else(|| records.range(..=end).next_back());
        if before.is_none_or(|(_, record)| record.0 < revision) {
            while !is_last
                && let Some((&later, record)) = records.range(end..).next()
                && record.0 <= revision
            {
                records.remove(&later);
            }
            records.insert(end, (revision, evidence));
        }
    }
    records
}

/// Like `partition_point`, but faster if the point is near `guess`.
fn partition_near<T>(items: &[T], guess: usize, is_before: impl Fn(&T) -> bool) -> usize {
    let mut reach = 1;
    loop {
        let (from, to) = (guess.saturating_sub(reach), items.len().min(guess + reach));
        if items[..from].last().is_none_or(&is_before) && !items.get(to).is_some_and(&is_before) {
            return from + items[from..to].partition_point(is_before);
        }
        reach *= 8;
    }
}
