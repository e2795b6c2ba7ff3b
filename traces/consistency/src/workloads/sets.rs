//! Sets and broadcasts that may lag, as in Jepsen's `set-full`.
//!
//! An element is *known* once its addition or a read with it has returned. Each final read that begins later owes it.

use history::Value;
use rustc_hash::{FxHashMap, FxHashSet};

use super::{Anomaly, Item, Part, WorkloadReport};

/// Stands for an element that nobody has tried to add.
const NOT_ADDED: u32 = u32::MAX;

/// An element that somebody has tried to add.
struct Element {
    value: Value,
    /// The first addition.
    add: u32,
    /// The time from which the element is known, or `u64::MAX`.
    known: u64,
    /// Number of final reads that have the element.
    finals: usize,
}

/// The elements of a set, each with a number.
struct Elements<'a> {
    part: &'a Part<'a>,
    all: Vec<Element>,
    /// For each distinct result of a read, the numbers of its elements, or [`NOT_ADDED`].
    results: FxHashMap<Value, Vec<u32>>,
    /// For each element, the pass over a read that has last seen it. A read may list an element twice.
    seen_in: Vec<u32>,
    pass: u32,
}

pub(super) fn check(part: &Part<'_>, finals: &[u32], report: &mut WorkloadReport) {
    let mut elements = Elements::added(part);
    elements.learn_from_reads(report);
    for &read in finals {
        elements.visit(read, |_, element| element.finals += 1);
    }
    let last_final_without = elements.last_without(finals.iter().copied());
    let last_read_without = elements.last_without(part.answers().map(|(place, _)| place));
    let mut diverged = Vec::new();
    for (number, element) in elements.all.iter().enumerate() {
        let item = |read| Item { change: Some(element.add), ..part.item(element.value, read) };
        let is_owed = |read: &u32| element.known < part.at(*read).call;
        let is_due = part.is_of_workload(part.at(element.add));
        match last_final_without[number].filter(|read| is_due && is_owed(read)) {
            Some(read) if element.finals == 0 => report.add(Anomaly::Lost, item(read)),
            Some(read) => {
                report.add(Anomaly::Diverged, item(read));
                diverged.push(number);
            }
            None => {
                if let Some(read) = last_read_without[number].filter(is_owed)
                    && element.finals > 0
                {
                    report.add(Anomaly::Late, Item { since: Some(element.known), ..item(read) });
                }
            }
        }
    }
    if !diverged.is_empty() {
        report.entry(Anomaly::Diverged).lacking = elements.lacking(&diverged, finals);
    }
}

impl<'a> Elements<'a> {
    fn added(part: &'a Part<'a>) -> Elements<'a> {
        let (mut all, mut numbers) = (Vec::<Element>::new(), FxHashMap::default());
        for (add, one) in part.changes() {
            let value = one.argument;
            let number = *numbers.entry(value).or_insert_with(|| {
                all.push(Element { value, add, known: u64::MAX, finals: 0 });
                all.len() - 1
            });
            all[number].known = all[number].known.min(one.end());
        }
        let mut results = FxHashMap::default();
        let number = |value| numbers.get(value).map_or(NOT_ADDED, |number| *number as u32);
        for (_, read) in part.answers() {
            let numbered = || part.elements(read.result).iter().map(number).collect();
            results.entry(read.result).or_insert_with(numbered);
        }
        Elements { part, seen_in: vec![0; all.len()], all, results, pass: 0 }
    }

    /// Finds the times from which elements are known, and reports those that nobody had added.
    fn learn_from_reads(&mut self, report: &mut WorkloadReport) {
        let (part, mut unexpected) = (self.part, FxHashSet::default());
        for (read, one) in part.answers() {
            for (&value, &number) in
                part.elements(one.result).iter().zip(&self.results[&one.result])
            {
                let element = self.all.get_mut(number as usize);
                match element.filter(|element| part.at(element.add).call <= one.end()) {
                    Some(element) => element.known = element.known.min(one.end()),
                    None if unexpected.insert(value) => {
                        report.add(Anomaly::Unexpected, part.item(value, read));
                    }
                    None => {}
                }
            }
        }
    }

    /// Calls `each` once with every added element of a read, and marks it as seen in a new pass.
    fn visit(&mut self, read: u32, mut each: impl FnMut(usize, &mut Element)) {
        self.pass += 1;
        for &number in &self.results[&self.part.at(read).result] {
            if let Some(seen_in) = self.seen_in.get_mut(number as usize)
                && std::mem::replace(seen_in, self.pass) != self.pass
            {
                each(number as usize, &mut self.all[number as usize]);
            }
        }
    }

    /// Returns for each element the last of `reads` that lacks it. Going backwards, only the elements of the read before
    /// are still open, so that the work is linear.
    fn last_without(&mut self, reads: impl DoubleEndedIterator<Item = u32>) -> Vec<Option<u32>> {
        let mut last = vec![None; self.all.len()];
        let mut open = Vec::from_iter(0..self.all.len());
        for read in reads.rev() {
            if open.is_empty() {
                break;
            }
            self.visit(read, |_, _| {});
            for number in open.extract_if(.., |number| self.seen_in[*number] != self.pass) {
                last[number] = Some(read);
            }
        }
        last
    }

    /// Returns the final reads that lack one of the `diverged` elements, which are sorted, although they owe it.
    fn lacking(&mut self, diverged: &[usize], finals: &[u32]) -> Vec<u32> {
        let mut times = Vec::from_iter(diverged.iter().map(|number| self.all[*number].known));
        times.sort_unstable();
        let mut lacking = finals.to_vec();
        lacking.retain(|&read| {
            let call = self.part.at(read).call;
            let mut missing = times.partition_point(|known| *known < call);
            self.visit(read, |number, element| {
                missing -=
                    usize::from(element.known < call && diverged.binary_search(&number).is_ok());
            });
            missing > 0
        });
        lacking
    }
}
