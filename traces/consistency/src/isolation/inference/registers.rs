//! The reads and writes of one register. Equal values get one version, so a read can have several possible sources.

use history::Value;
use rustc_hash::FxHashMap;

use super::key_steps::{Collector, KeyStep, by_transaction};
use crate::isolation::finding::Anomaly;
use crate::isolation::observed::{INITIAL, NONE, UNWRITTEN};

/// The writes of one value.
#[derive(Clone, Copy)]
struct Written {
    /// A number for the value by its first write, so that no result depends on how values compare.
    version: u32,
    /// Number of transactions that may have committed the value.
    commits: u32,
    /// Indices among the steps of the first write that failed, and of the first that its own transaction replaced.
    aborted: u32,
    intermediate: u32,
}

/// Adds the accesses and the anomalies of a register.
pub(super) fn infer(steps: &[KeyStep], initial: Value, collector: &mut Collector<'_>) {
    let (first_read, mut updates) = (collector.observed.reads.len(), Vec::new());
    let written = add_writes(steps, initial, collector);
    for own in by_transaction(steps) {
        let change = own.iter().rfind(|one| one.step.is_change());
        let (outside, inside) =
            own.split_at(own.iter().take_while(|one| !one.step.is_change()).count());
        if own.len() > 1 {
            check_own_steps(own, collector);
            for read in
                inside.iter().filter(|one| one.is_ok && !written.contains_key(&one.step.value()))
            {
                collector.garbage(read, read.step.value());
            }
        }
        for (index, read) in outside.iter().enumerate() {
            let (value, same) = (read.step.value(), written.get(&read.step.value()));
            let is_own = change.is_some_and(|change| change.step.value() == value);
            let (version, sources) = same
                .map_or((UNWRITTEN, 0), |same| (same.version, same.commits - u32::from(is_own)));
            if version == UNWRITTEN && read.is_ok || version == INITIAL {
                collector.add_unwritten(value);
            }
            if sources > 0 || !read.is_ok {
                collector.observed.reads.push(read.access(if sources > 0 {
                    version
                } else {
                    UNWRITTEN
                }));
            } else if index == 0 || outside[index - 1].step.value() != value {
                report_impossible_read(read, same, (steps, inside), collector);
            }
            if let Some(change) = change.filter(|_| read.is_ok && index == 0 && sources > 0) {
                updates.push((version, read, change));
            }
        }
    }
    collector.lost_updates(updates, &|read| written[&read.step.value()].commits as usize);
    collector.observed.reads[first_read..].sort_by_key(|read| read.version);
    collector.observed.end_key(steps[0].step.key, false, NONE);
}

/// Adds the last write of each transaction that has not failed. The initial value counts as one more commit.
fn add_writes(
    steps: &[KeyStep],
    initial: Value,
    collector: &mut Collector<'_>,
) -> FxHashMap<Value, Written> {
    let new = |version, commits| Written { version, commits, aborted: NONE, intermediate: NONE };
    let mut written = FxHashMap::with_capacity_and_hasher(steps.len(), Default::default());
    written.insert(initial, new(INITIAL, 1));
    let first = collector.observed.writes.len();
    for (write, number) in steps.iter().zip(0..).filter(|(one, _)| one.step.is_change()) {
        let same = written.entry(write.step.value()).or_insert(new(number + 1, 0));
        if write.has_failed {
            same.aborted = same.aborted.min(number);
        } else if replacement(steps, number).is_some() {
            same.intermediate = same.intermediate.min(number);
        } else {
            same.commits += 1;
            collector.observed.writes.push(write.access(same.version));
        }
    }
    collector.observed.writes[first..].sort_unstable();
    written
}

/// Returns the next write of the same transaction.
#[inline]
fn replacement(steps: &[KeyStep], write: u32) -> Option<&KeyStep> {
    let (write, later) = steps.get(write as usize..)?.split_first()?;
    later.iter().take_while(|one| one.by == write.by).find(|one| one.step.is_change())
}

/// Checks that each read of a transaction agrees with the transaction's earlier steps on the key.
fn check_own_steps(own: &[KeyStep], collector: &mut Collector<'_>) {
    let mut last_write = None;
    for (index, step) in own.iter().enumerate().filter(|(_, step)| step.is_ok) {
        let differs = |other: &&KeyStep| other.step.value() != step.step.value();
        if step.step.is_change() {
            last_write = Some(step);
        } else if let Some(write) = last_write.filter(differs) {
            collector.missed_own_write(write, step);
        } else if let (None, Some(read)) = (last_write, own[..index].last().filter(differs)) {
            collector.non_repeatable_read(read, step);
        }
    }
}

/// Names the anomaly of a read whose value no other transaction has committed. `steps` are all of the key, and `later`
/// those of the reader from its first write on.
fn report_impossible_read(
    read: &KeyStep,
    same: Option<&Written>,
    (steps, later): (&[KeyStep], &[KeyStep]),
    collector: &mut Collector<'_>,
) {
    let Some(same) = same else { return collector.garbage(read, read.step.value()) };
    let mut changes = later.iter().filter(|one| one.step.is_change());
    if let Some(next) = replacement(steps, same.intermediate).filter(|next| next.by != read.by) {
        collector.intermediate_read([&steps[same.intermediate as usize], next], read);
    } else if let Some(aborted) = steps.get(same.aborted as usize) {
        collector.aborted_read(aborted, read);
        let Some(change) = changes.next_back() else { return };
        collector.uncommitted(Anomaly::DirtyUpdate, [aborted, change], |[aborted, change]| {
            format!("T1 {aborted} and failed. T2 read this value, {change}, and committed.")
        });
    } else if let Some(own) = changes.find(|own| own.step.value() == read.step.value()) {
        collector.read_of_own_future(read, own);
    }
}
