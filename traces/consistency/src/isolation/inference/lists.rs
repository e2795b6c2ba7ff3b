//! The reads and appends of one list. Each element is appended once, so the longest list shows the order of versions.

use history::{History, StepKind, Value};

use super::key_steps::{Collector, KeyStep, by_transaction};
use crate::isolation::finding::Anomaly;
use crate::isolation::level::Isolation;
use crate::isolation::observed::{Access, NONE, UNSEEN};

/// The steps on a list, with an index of its appends.
struct List<'a> {
    steps: &'a [KeyStep],
    /// For each element, the index of its append among the steps; sorted by the elements.
    appends: Vec<(Value, usize)>,
}

/// Adds the accesses and the anomalies of a list. Adds nothing and returns `false` if a value that was read may have
/// been appended twice, because the reads then do not show which append they have seen.
pub(super) fn infer(steps: &[KeyStep], collector: &mut Collector<'_>) -> bool {
    let history = collector.words.0;
    let changes = steps.iter().enumerate().filter(|(_, one)| one.step.is_change());
    let mut appends: Vec<_> = changes.map(|(index, one)| (one.step.value(), index)).collect();
    appends.sort_unstable_by_key(|&(value, index)| (value, steps[index].has_failed, index));
    let longest = longest_reads(steps, collector);
    let is_read = |value| longest.iter().any(|read| history.elements(&read.step).contains(&value));
    let is_twice = |pair: &[(Value, usize)]| {
        pair[0].0 == pair[1].0 && !steps[pair[1].1].has_failed && is_read(pair[0].0)
    };
    if appends.windows(2).any(is_twice) {
        return false;
    }
    let list = List { steps, appends };
    let mut versions = vec![UNSEEN; steps.len()];
    let mut known = longest.first().map_or(0, |read| history.elements(&read.step).len());
    for read in longest.iter().skip(1) {
        let [first, own] = [longest[0], read].map(|read| history.elements(&read.step));
        let common = first.iter().zip(own).take_while(|(one, other)| one == other).count();
        known = known.min(common);
        report_disagreement([longest[0], read], common, collector);
        list.place_elements(read, &mut versions, collector);
        own.iter()
            .filter_map(|element| list.append_of(*element))
            .for_each(|index| versions[index] = UNSEEN);
    }
    if let Some(read) = longest.first() {
        list.place_elements(read, &mut versions, collector);
        list.check_own_order(read, &versions, collector);
    }
    let reads = list.reads(known, collector);
    collector.observed.reads.extend(reads);
    let committed =
        steps.iter().zip(versions).filter(|(one, _)| one.step.is_change() && !one.has_failed);
    let mut writes: Vec<_> = committed.map(|(append, version)| append.access(version)).collect();
    let mut witness = longest.first().copied();
    if longest.len() > 1 {
        writes.retain(|write| write.version as usize <= known);
        witness = list.add_committed((&longest, known), &mut writes, history);
    }
    writes.sort_unstable();
    collector.observed.writes.extend(writes);
    collector.observed.end_key(steps[0].step.key, true, witness.map_or(NONE, |read| read.by));
    true
}

/// Returns the longest read of each group of reads that agree with each other.
fn longest_reads<'a>(steps: &'a [KeyStep], collector: &Collector<'_>) -> Vec<&'a KeyStep> {
    let mut reads: Vec<&KeyStep> = steps.iter().filter(|one| one.step.branch().is_some()).collect();
    let length = |read: &KeyStep| collector.words.0.elements(&read.step).len();
    reads.sort_by_key(|read| (read.step.branch(), std::cmp::Reverse(length(read))));
    reads.dedup_by_key(|read| read.step.branch());
    reads
}

/// Counts two reads whose lists differ after `common` elements.
fn report_disagreement(reads: [&KeyStep; 2], common: usize, collector: &mut Collector<'_>) {
    let words = collector.words;
    let [first, second] = reads.map(|read| words.0.elements(&read.step).get(common).copied());
    let Some((first, second)) = first.zip(second) else { return };
    let other = if reads[0].by == reads[1].by { "T1" } else { "T2" };
    collector.uncommitted(Anomaly::IncompatibleOrder, reads, |[one, two]| {
        let (first, second) = (words.value(first), words.value(second));
        format!("T1 {one}, and {other} {two}. Element number {} is {first} in one list, and {second} in the other.", common + 1)
    });
}

impl List<'_> {
    /// For reads that differ after `known` elements, adds the later appends that are known to have committed, as far as
    /// the reads agree on these. A dirty read differs from later ones only in aborted elements. Returns the read that
    /// shows the order.
    fn add_committed<'a>(
        &self,
        (longest, known): (&[&'a KeyStep], usize),
        writes: &mut Vec<Access>,
        history: &History,
    ) -> Option<&'a KeyStep> {
        let committed = |elements: &[Value]| -> Vec<usize> {
            elements
                .iter()
                .filter_map(|one| self.append_of(*one))
                .filter(|index| self.steps[*index].is_ok)
                .collect()
        };
        let rests: Vec<_> =
            longest.iter().map(|read| committed(&history.elements(&read.step)[known..])).collect();
        let (rest, witness) = rests.iter().zip(longest).max_by_key(|(rest, _)| rest.len())?;
        let differs_at = rests
            .iter()
            .filter_map(|other| other.iter().zip(rest).position(|(one, other)| one != other))
            .min();
        let mut is_left: Vec<bool> =
            self.steps.iter().map(|one| one.is_ok && one.step.is_change()).collect();
        committed(&history.elements(&witness.step)[..known])
            .into_iter()
            .for_each(|index| is_left[index] = false);
        let seen = rest[..differs_at.unwrap_or(rest.len())].iter().copied().zip(known as u32 + 1..);
        let unseen =
            (0..self.steps.len()).filter(|_| differs_at.is_none()).map(|index| (index, UNSEEN));
        let new = seen.chain(unseen).filter(|(index, _)| std::mem::take(&mut is_left[*index]));
        writes.extend(new.map(|(index, version)| self.steps[index].access(version)));
        Some(witness)
    }

    /// Returns the index of the step that has appended an element, preferring one that has not failed.
    fn append_of(&self, element: Value) -> Option<usize> {
        let found =
            self.appends.get(self.appends.partition_point(|(value, _)| *value < element))?;
        (found.0 == element).then_some(found.1)
    }

    /// Stores for each append the place of its element in the list of `read`, from 1. All `versions` must be [`UNSEEN`]
    /// before. Counts the elements that no list may have.
    fn place_elements(&self, read: &KeyStep, versions: &mut [u32], collector: &mut Collector<'_>) {
        let words = collector.words;
        let mut aborted = None;
        for (&element, version) in words.0.elements(&read.step).iter().zip(1..) {
            let Some(index) = self.append_of(element) else {
                collector.garbage(read, element);
                continue;
            };
            let append = &self.steps[index];
            if versions[index] != UNSEEN {
                let kind = (Anomaly::DuplicateElements, Isolation::ReadUncommitted, None);
                collector.tally.add(kind, read.step.key, &[read.by], || {
                    let (read, element) = (words.did_with(&read.step, element), words.value(element));
                    format!("T1 {read}. The list has {element} more than once, but it was appended only once.")
                });
                continue;
            }
            versions[index] = version;
            if append.has_failed {
                collector.aborted_read(append, read);
                aborted = Some(append);
            } else if let Some(aborted) = aborted.take() {
                collector.uncommitted(Anomaly::DirtyUpdate, [aborted, append], |[aborted, append]| {
                    format!("T1 {aborted} and failed. T2 {append} after it, as the list in {} shows.", words.line(read.by))
                });
            }
        }
    }

    /// Checks that the list of `read` has the appends of each transaction in their order, without a gap.
    fn check_own_order(&self, read: &KeyStep, versions: &[u32], collector: &mut Collector<'_>) {
        let mut last: Option<(&KeyStep, u32)> = None;
        for (append, &version) in
            self.steps.iter().zip(versions).filter(|(one, _)| one.step.is_change())
        {
            let Some((first, before)) = last.replace((append, version)) else { continue };
            if first.by == append.by && before > version {
                let words = collector.words;
                let reader = if read.by == first.by { "T1" } else { "T2" };
                collector.uncommitted(Anomaly::IncompatibleOrder, [first, read], |[one, read]| {
                    let (first, second) = (words.result(&first.step), words.result(&append.step));
                    format!("T1 {one}, and then {second}. {reader} {read}, in which {second} does not follow {first}.")
                });
            }
        }
    }

    /// Returns the reads that have seen at most `known` elements, sorted. Checks all reads against their own
    /// transactions.
    fn reads(&self, known: usize, collector: &mut Collector<'_>) -> Vec<Access> {
        let history = collector.words.0;
        let (mut reads, mut updates, mut appended) = (Vec::new(), Vec::new(), Vec::new());
        for own in by_transaction(self.steps) {
            let mut earlier: Option<(&KeyStep, usize)> = None;
            appended.clear();
            for (index, step) in own.iter().enumerate().filter(|(_, step)| step.is_ok) {
                let elements = history.elements(&step.step);
                if step.step.is_change() {
                    appended.push(step.step.value());
                    continue;
                } else if step.step.kind == StepKind::Read && step.step.value() != Value::Nil {
                    collector.garbage(step, step.step.value());
                    continue;
                }
                let Some(seen) = elements.strip_suffix(&appended[..]) else {
                    let last = own[..index].iter().rfind(|one| one.step.is_change());
                    collector.missed_own_write(last.unwrap_or(step), step);
                    continue;
                };
                let before = earlier.replace((step, seen.len()));
                if let Some((read, _)) = before.filter(|(_, length)| *length != seen.len()) {
                    collector.non_repeatable_read(read, step);
                }
                let next = own[index..].iter().find(|one| one.step.is_change());
                if let Some(append) = next.filter(|append| seen.contains(&append.step.value())) {
                    collector.read_of_own_future(step, append);
                } else if self.ends_with_a_commit(step, seen, collector) && seen.len() <= known {
                    reads.push(step.access(seen.len() as u32));
                    updates.extend(
                        next.filter(|_| index == 0).map(|append| (seen.len() as u32, step, append)),
                    );
                }
            }
        }
        collector.lost_updates(updates, &|_| 1);
        reads.sort_unstable();
        reads
    }

    /// Whether the list `seen` ends with the last append of a transaction. Counts an intermediate read otherwise.
    fn ends_with_a_commit(
        &self,
        read: &KeyStep,
        seen: &[Value],
        collector: &mut Collector<'_>,
    ) -> bool {
        let Some(index) = seen.last().and_then(|last| self.append_of(*last)) else { return true };
        let append = &self.steps[index];
        let mut rest = self.steps[index + 1..].iter().take_while(|one| one.by == append.by);
        let later = rest
            .find(|one| one.step.is_change())
            .filter(|_| append.by != read.by && !append.has_failed);
        later.inspect(|later| collector.intermediate_read([append, later], read)).is_none()
    }
}
