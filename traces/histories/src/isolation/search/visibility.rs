//! Decides monotonic atomic view, read atomic and causal in polynomial time.
//!
//! They share one rule: if a writer of a key is *visible* to a read, it comes no later than the write that the read
//! returned. Visibility does not depend on the order of writes, so the rule leaves no choices. Only writers between a
//! read and its source in the current order can violate it. Each pass adds an edge for those that are visible, until
//! there are none, or an edge closes a cycle.

use std::collections::VecDeque;

use super::decision::Decision;
use super::order::{Order, positions};
use crate::isolation::graph::{Adjacency, Graph};
use crate::isolation::level::{Isolation, Timing};
use crate::isolation::observed::{
    Access, INITIAL, NONE, Observed, Source, by_version, source_among,
};
use crate::linearize::Reason;
use crate::linearize::common::budget::Budget;

/// A read whose origin is certain.
#[derive(Clone, Copy)]
struct Read {
    access: Access,
    /// Index in [`Observed::keys`].
    key: u32,
    /// The transaction with the last write that the read has seen, or [`NONE`].
    source: u32,
}

struct Search<'a> {
    observed: &'a Observed,
    graph: &'a Graph,
    reads: &'a [Read],
    /// For each transaction, the indices of its reads.
    of_reader: &'a Adjacency,
    order: Order<'a>,
    /// For each added edge, the visible writer and the reader.
    reasons: Vec<[u32; 2]>,
    /// For each transaction, the last reader that was found to have seen it, and the first step in which it did.
    seen_by: Vec<(u32, u32)>,
    /// For each node, a bit for each reader of the current group that it has caused.
    effects: Vec<u64>,
}

pub(super) fn decide(
    observed: &Observed,
    graph: &Graph,
    sorted: &[u32],
    budget: &Budget<'_>,
) -> Result<Decision, Reason> {
    let (reads, later) = (certain_reads(observed), graph.earlier.reversed());
    let numbered = reads.iter().map(|read| read.access.by).zip(0..reads.len() as u32);
    let mut search = Search {
        observed,
        graph,
        reads: &reads,
        of_reader: &Adjacency::new(sorted.len(), numbered),
        order: Order::new([&graph.earlier, &later], &[], sorted),
        reasons: Vec::new(),
        seen_by: vec![(NONE, 0); sorted.len()],
        effects: vec![0; sorted.len()],
    };
    let sorted = loop {
        let (edges, sorted) = (search.reasons.len(), search.order.nodes());
        if let Some(nodes) = search.pass(&sorted, budget)? {
            let involved =
                nodes.into_iter().filter_map(|node| observed.transactions.get(node as usize));
            return Ok(Decision::Impossible(involved.map(|one| one.place).collect()));
        } else if search.reasons.len() == edges {
            break sorted;
        }
    };
    if reads.len() == observed.reads.len() {
        return Ok(Decision::Order(sorted));
    }
    // Trying all sources of repeated values would take exponential time.
    let Some(guessed) = with_likely_sources(observed, &positions(&sorted)) else {
        return Ok(Decision::Ambiguous);
    };
    let graph = Graph::new(&guessed, graph.level);
    let decision = graph
        .sorted(&graph.times(&guessed))
        .map(|sorted| decide(&guessed, &graph, &sorted, budget));
    Ok(decision
        .transpose()?
        .filter(|one| matches!(one, Decision::Order(_)))
        .unwrap_or(Decision::Ambiguous))
}

fn certain_reads(observed: &Observed) -> Vec<Read> {
    let mut all = Vec::with_capacity(observed.reads.len());
    for (accesses, key) in observed.keys.iter().zip(0..) {
        let (reads, writes) = observed.accesses(accesses);
        for (same, sources) in by_version(reads, writes) {
            for &access in same.iter().filter(|read| !observed.is_optional(read)) {
                let source = match source_among(access, sources) {
                    _ if accesses.is_list => {
                        appends_in(access, writes).last().map_or(NONE, |last| last.by)
                    }
                    Source::Initial => NONE,
                    Source::Write(write) => write.by,
                    Source::Ambiguous => continue,
                };
                all.push(Read { access, key, source });
            }
        }
    }
    all
}

fn appends_in(read: Access, appends: &[Access]) -> &[Access] {
    &appends[..appends.partition_point(|append| append.version <= read.version)]
}

/// Gives each write to a register a version of its own, and lets each read see the last equal value before it.
fn with_likely_sources(observed: &Observed, positions: &[u32]) -> Option<Observed> {
    let mut guessed =
        Observed { transactions: observed.transactions.clone(), ..Observed::default() };
    guessed.add_keys(observed);
    let version = |access: &Access| positions[access.by as usize] + 1;
    for key in observed.keys.iter().filter(|key| !key.is_list) {
        let (reads, writes) = observed.accesses(key);
        let mut new_reads = guessed.reads[key.reads.clone()].iter_mut();
        for (same, sources) in by_version(reads, writes) {
            let mut versions: Vec<u32> = sources.iter().map(version).collect();
            versions.extend((same[0].version == INITIAL).then_some(INITIAL));
            versions.sort_unstable();
            for read in new_reads.by_ref().take(same.len()) {
                let (before, after) =
                    versions.split_at(versions.partition_point(|one| *one < version(read)));
                let nearest = before.last().or(after.iter().find(|one| **one != version(read)));
                read.version = *nearest.filter(|_| !observed.is_optional(read))?;
            }
        }
        guessed.writes[key.writes.clone()]
            .iter_mut()
            .for_each(|write| write.version = version(write));
        guessed.writes[key.writes.clone()].sort_unstable();
        guessed.reads[key.reads.clone()].sort_unstable();
    }
    Some(guessed)
}

impl Search<'_> {
    /// Checks all reads in the order `sorted`. Returns the nodes of a contradiction, if there is one.
    fn pass(&mut self, sorted: &[u32], budget: &Budget<'_>) -> Result<Option<Vec<u32>>, Reason> {
        let (observed, positions) = (self.observed, positions(sorted));
        let mut writers: Vec<u32> =
            observed.writes.iter().map(|write| positions[write.by as usize]).collect();
        observed.keys.iter().for_each(|key| writers[key.writes.clone()].sort_unstable());
        let between = |read: &Read| {
            let all = &writers[observed.keys[read.key as usize].writes.clone()];
            let (source, reader) =
                (positions.get(read.source as usize), positions[read.access.by as usize]);
            let later = &all[all.partition_point(|writer| Some(writer) <= source)..];
            &later[..later.partition_point(|writer| *writer < reader)]
        };
        let missed: Vec<&[u32]> = self.reads.iter().map(between).collect();
        let (reads, of_reader) = (self.reads, self.of_reader);
        let own = |reader: u32| {
            of_reader
                .of(reader)
                .iter()
                .map(|&index| (&reads[index as usize], missed[index as usize]))
        };
        let earliest = |reader: &u32| own(*reader).filter_map(|(_, missed)| missed.first()).min();
        let stale: Vec<u32> =
            sorted.iter().copied().filter(|node| earliest(node).is_some()).collect();
        let is_causal = self.graph.level.isolation == Isolation::Causal;
        for group in stale.chunks(u64::BITS as usize) {
            if is_causal {
                let from =
                    group.iter().filter_map(earliest).min().map_or(0, |first| *first as usize);
                self.mark_causes(
                    group,
                    &sorted[from..=positions[group[group.len() - 1] as usize] as usize],
                );
            }
            for (bit, &reader) in group.iter().enumerate() {
                if !is_causal {
                    self.mark_sources(reader);
                }
                for (read, missed) in own(reader) {
                    self.order.steps += missed.len() as u64;
                    for writer in missed.iter().rev().map(|position| sorted[*position as usize]) {
                        if self.is_visible(writer, read.access, bit)
                            && let Err(nodes) = self.put_before_source(writer, read)
                        {
                            return Ok(Some(nodes));
                        }
                    }
                }
            }
            budget.spend(std::mem::take(&mut self.order.steps))?;
        }
        Ok(None)
    }

    /// Fills `effects` for the nodes in `window`, a part of the order that has all `readers`.
    fn mark_causes(&mut self, readers: &[u32], window: &[u32]) {
        window.iter().for_each(|node| self.effects[*node as usize] = 0);
        readers.iter().zip(0..).for_each(|(reader, bit)| self.effects[*reader as usize] = 1 << bit);
        for &node in window.iter().rev() {
            let effects = self.effects[node as usize];
            self.graph
                .causes
                .of(node)
                .iter()
                .for_each(|cause| self.effects[*cause as usize] |= effects);
        }
        self.order.steps += window.len() as u64;
    }

    /// Fills `seen_by` for the transactions whose values `reader` has read.
    fn mark_sources(&mut self, reader: u32) {
        for &index in self.of_reader.of(reader) {
            let Read { access, key, source } = self.reads[index as usize];
            let key = &self.observed.keys[key as usize];
            let appends =
                if key.is_list { appends_in(access, self.observed.accesses(key).1) } else { &[] };
            for writer in appends.iter().map(|append| append.by).chain([source]) {
                if let Some(mark) = self.seen_by.get_mut(writer as usize)
                    && (mark.0 != reader || mark.1 > access.step)
                {
                    *mark = (reader, access.step);
                }
            }
        }
    }

    fn is_visible(&self, writer: u32, read: Access, bit: usize) -> bool {
        let (level, (reader, step)) = (self.graph.level, self.seen_by[writer as usize]);
        let [first, second] =
            [writer, read.by].map(|one| &self.observed.transactions[one as usize]);
        match level.isolation {
            Isolation::MonotonicAtomicView => reader == read.by && step < read.step,
            Isolation::ReadAtomic => {
                reader == read.by
                    || level.timing >= Timing::Sessions && first.is_before_in_session(second)
                    || level.timing == Timing::RealTime && first.end < second.call
            }
            _ => self.effects[writer as usize] >> bit & 1 == 1,
        }
    }

    /// Applies the rule to a visible writer. Fails with the nodes of a contradiction.
    fn put_before_source(&mut self, writer: u32, read: &Read) -> Result<(), Vec<u32>> {
        let (reason, labels) = ([writer, read.access.by], &self.order.labels);
        if read.source == NONE {
            return Err(self.chain(reason));
        } else if labels[writer as usize] < labels[read.source as usize] {
            return Ok(());
        }
        let owner = self.reasons.len() as u32;
        self.reasons.push(reason);
        self.order.add([writer, read.source], owner, &mut |_, _| {}).map(drop).map_err(|cycle| {
            let owners = cycle.owners.into_iter().chain([owner]);
            owners
                .flat_map(|owner| self.chain(self.reasons[owner as usize]))
                .chain(cycle.nodes)
                .collect()
        })
    }

    /// Returns the fewest nodes through which a writer is visible to a reader.
    fn chain(&self, [writer, reader]: [u32; 2]) -> Vec<u32> {
        if self.graph.level.isolation != Isolation::Causal {
            return vec![writer, reader];
        }
        let (mut next, mut queue) = (vec![None; self.effects.len()], VecDeque::from([reader]));
        while let Some(node) = queue.pop_front().filter(|node| *node != writer) {
            for &cause in self.graph.causes.of(node) {
                if next[cause as usize].is_none() {
                    next[cause as usize] = Some(node);
                    queue.push_back(cause);
                }
            }
        }
        std::iter::successors(Some(writer), |node| next[*node as usize]).collect()
    }
}
