//! Registers that may be read stale. A read *misses* a write that was acknowledged before the read began, if the read's
//! value is older: the initial one, or one whose writes had all returned before that write was called.

use history::{Operation, Value};
use rustc_hash::{FxHashMap, FxHashSet};

use super::{Anomaly, Item, Part, WorkloadReport};
use crate::judge::written_by;

/// The writes of one value.
#[derive(Clone, Copy)]
struct Source {
    first_call: u64,
    /// `u64::MAX` if one of them may still take effect during the final reads.
    last_return: u64,
}

/// The writes of a register, prepared for the question of which ones a read misses.
struct Writes<'a> {
    part: &'a Part<'a>,
    sources: FxHashMap<Value, Source>,
    /// The acknowledged writes of the workload, in the order of their calls.
    acknowledged: Vec<u32>,
    /// For each index into `acknowledged`, the write from there on that has returned first.
    first_returned: Vec<u32>,
}

pub(super) fn check(part: &Part<'_>, finals: &[u32], report: &mut WorkloadReport) {
    let writes = Writes::of(part);
    let written = |write: u32| written_by(part.history, part.at(write)).unwrap_or_default();
    let item =
        |write: u32, read: u32| Item { change: Some(write), ..part.item(written(write), read) };
    let mut unexpected = FxHashSet::default();
    for (read, one) in part.answers() {
        if !writes.explain(one) && unexpected.insert(one.result) {
            report.add(Anomaly::Unexpected, part.item(one.result, read));
        }
    }
    let mut finals = finals.to_vec();
    finals.retain(|read| writes.explain(part.at(*read)));
    // Final reads begin after all these writes, so each of them misses those from some index on.
    let first_missed = |read: &u32| writes.first_newer(part.at(*read).result);
    let Some(newest) = finals.iter().copied().max_by_key(first_missed) else { return };
    let lost = &writes.acknowledged[first_missed(&newest)..];
    lost.iter().for_each(|write| report.add(Anomaly::Lost, item(*write, newest)));

    let lacking = writes.disagreeing(&finals, newest);
    for &read in &lacking {
        report.add(Anomaly::Diverged, part.item(part.at(read).result, read));
    }
    if !lacking.is_empty() {
        report.entry(Anomaly::Diverged).lacking = lacking;
    } else if report.findings.is_empty() {
        for (read, one) in part.answers() {
            let missed = writes.first_returned.get(writes.first_newer(one.result));
            if let Some(&write) = missed.filter(|write| part.at(**write).end() < one.call) {
                report.add(
                    Anomaly::Late,
                    Item { since: Some(part.at(write).end()), ..item(write, read) },
                );
            }
        }
    }
}

impl<'a> Writes<'a> {
    fn of(part: &'a Part<'a>) -> Writes<'a> {
        let mut sources = FxHashMap::<Value, Source>::default();
        for (_, one) in part.changes() {
            let Some(value) = written_by(part.history, one) else { continue };
            let last_return = if part.is_of_workload(one) { one.end() } else { u64::MAX };
            let source =
                sources.entry(value).or_insert(Source { first_call: one.call, last_return });
            source.last_return = source.last_return.max(last_return);
        }
        let certain = part.changes().filter(|(_, one)| one.is_ok() && part.is_of_workload(one));
        let acknowledged = Vec::from_iter(certain.map(|(place, _)| place));
        let mut first_returned = acknowledged.clone();
        for index in (1..acknowledged.len()).rev() {
            let (own, later) = (acknowledged[index - 1], first_returned[index]);
            first_returned[index - 1] =
                if part.at(own).end() <= part.at(later).end() { own } else { later };
        }
        Writes { part, sources, acknowledged, first_returned }
    }

    /// Whether the value of a read is the initial one, or was written by then.
    fn explain(&self, read: &Operation) -> bool {
        let history = self.part.history;
        read.result == history.conventions.initial
            || read.result == Value::Nil
            || self.sources.get(&read.result).is_some_and(|source| source.first_call <= read.end())
    }

    /// Returns the index from which on the acknowledged writes are newer than a value.
    fn first_newer(&self, value: Value) -> usize {
        self.sources.get(&value).map_or(0, |source| {
            self.acknowledged
                .partition_point(|write| self.part.at(*write).call <= source.last_return)
        })
    }

    /// Whether a value can still appear during the final reads.
    fn is_open(&self, value: Value) -> bool {
        self.sources.get(&value).is_some_and(|source| source.last_return == u64::MAX)
    }

    /// Returns the final reads that differ from the others for good. Two may differ only if one of them has the value of a
    /// write that was still open, and has not returned before the other began.
    fn disagreeing(&self, finals: &[u32], newest: u32) -> Vec<u32> {
        let of = |read: &u32| self.part.at(*read);
        let is_open = |read: &u32| self.is_open(of(read).result);
        let first_open =
            finals.iter().filter(|read| is_open(read)).map(|read| of(read).end()).min();
        let settled = finals.iter().copied().filter(|read| !is_open(read));
        let usual = settled.clone().max_by_key(|read| self.first_newer(of(read).result));
        let newest = self.first_newer(of(&newest).result);
        let differs = |read: &u32| {
            usual.is_some_and(|usual| of(&usual).result != of(read).result)
                || first_open.is_some_and(|seen| seen < of(read).call)
                || self.first_newer(of(read).result) < newest
        };
        settled.filter(differs).collect()
    }
}
