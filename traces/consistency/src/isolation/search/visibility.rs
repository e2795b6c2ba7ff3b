//! Decides monotonic atomic view, read atomic and causal in polynomial time.
//!
//! They share one rule: if a writer of a key is *visible* to a read, it comes no later than the write that the read
//! returned. Visibility does not depend on the order of writes, so the rule leaves no choices. Only writers between a
//! read and its source in the current order can violate it. Each pass adds an edge for those that are visible, until
//! there are none, or an edge closes a cycle. After the first pass, only reads near a node that has moved are checked.

use std::collections::VecDeque;
use std::ops::Range;

use super::decision::Decision;
use super::order::{Order, positions};
use crate::isolation::graph::{Adjacency, Graph};
use crate::isolation::level::{Isolation, Timing};
use crate::isolation::observed::{
    Access, INITIAL, NONE, Observed, Source, by_version, source_among,
};
use linearize::Reason;
use linearize::common::budget::Budget;

/// Number of readers whose causes are found together. With thousands of clients, each group has to go far back.
const GROUP: usize = 512;

/// A bit for each reader of a group.
type Readers = [u128; GROUP / 128];

/// A read whose origin is certain.
#[derive(Clone, Copy)]
struct Read {
    access: Access,
    /// Index in [`Observed::keys`].
    key: u32,
    /// The transaction with the last write that the read has seen, or [`NONE`].
    source: u32,
}

/// A read with writers of its key between its source and itself.
#[derive(Clone, Copy)]
struct StaleRead {
    /// Position of its transaction in the order.
    reader: u32,
    /// Index in [`Search::reads`].
    read: u32,
    first: u32,
    count: u32,
}

impl StaleRead {
    /// Returns the indices of these writers among the sorted writers of all keys.
    fn missed(&self) -> Range<usize> {
        self.first as usize..(self.first + self.count) as usize
    }
}

/// The current order, and the reasons for the edges that were added to it.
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
    /// For each node, whether it has moved since the last pass began. True before the first pass.
    has_moved: Vec<bool>,
}

pub(super) fn decide(
    observed: &Observed,
    graph: &Graph,
    sorted: &[u32],
    budget: &Budget<'_>,
) -> Result<Decision, Reason> {
    budget.reserve(observed.reads.len() * size_of::<(Read, u32)>())?;
    let reads = certain_reads(observed);
    budget.reserve(Order::bytes(&graph.earlier))?;
    let later = graph.earlier.reversed();
    let numbered = reads.iter().map(|read| read.access.by).zip(0..reads.len() as u32);
    let mut search = Search {
        observed,
        graph,
        reads: &reads,
        of_reader: &Adjacency::new(sorted.len(), numbered),
        order: Order::new([&graph.earlier, &later], &[], sorted),
        reasons: Vec::new(),
        seen_by: vec![(NONE, 0); sorted.len()],
        has_moved: vec![true; sorted.len()],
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
    budget.reserve(observed.bytes())?;
    // Trying all sources of repeated values would take exponential time.
    let Some(guessed) = with_likely_sources(observed, &positions(&sorted)) else {
        return Ok(Decision::Ambiguous);
    };
    let graph = Graph::new(&guessed, graph.level, budget)?;
    let decision = graph
        .sorted(&graph.times(&guessed), budget)?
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

/// Returns the indices of the sorted `positions` that lie after a source and before its reader.
fn between(positions: &[u32], source: Option<u32>, reader: u32) -> Range<usize> {
    let start = positions.partition_point(|one| Some(*one) <= source);
    start..start + positions[start..].partition_point(|one| *one < reader)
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
        let positions = positions(sorted);
        budget
            .reserve(self.observed.writes.len() * size_of::<u32>() + self.graph.causes.bytes())?;
        let mut writers =
            Vec::from_iter(self.observed.writes.iter().map(|write| positions[write.by as usize]));
        let stale = self.stale_reads((sorted, &positions), &mut writers, budget)?;
        self.has_moved.fill(false);
        let is_causal = self.graph.level.isolation == Isolation::Causal;
        let causes = (is_causal && !stale.is_empty())
            .then(|| self.graph.causes.renumbered(sorted, &positions));
        let by_reader = Vec::from_iter(stale.chunk_by(|one, other| one.reader == other.reader));
        let mut effects = Effects::default();
        for group in by_reader.chunks(GROUP) {
            if let Some(causes) = &causes {
                let first_missed =
                    group.iter().copied().flatten().map(|one| writers[one.missed().start]);
                let readers = Vec::from_iter(group.iter().map(|own| own[0].reader));
                effects.fill(causes, first_missed.min().unwrap_or(0), &readers, budget)?;
            }
            for (bit, own) in group.iter().enumerate() {
                if !is_causal {
                    self.mark_sources(sorted[own[0].reader as usize]);
                }
                for one in *own {
                    let read = &self.reads[one.read as usize];
                    self.order.steps += one.missed().len() as u64;
                    for &position in writers[one.missed()].iter().rev() {
                        let writer = sorted[position as usize];
                        let is_visible = match is_causal {
                            true => effects.has(position, bit),
                            false => self.is_seen(writer, read.access),
                        };
                        if is_visible && let Err(nodes) = self.put_before_source(writer, read) {
                            return Ok(Some(nodes));
                        }
                    }
                }
                if bit % 64 == 0 {
                    budget.spend(std::mem::take(&mut self.order.steps))?;
                }
            }
        }
        Ok(None)
    }

    /// Returns the reads that this pass has to check, in the order of their transactions. `writers` has the position
    /// of each write, and is sorted within the keys of these reads.
    ///
    /// If a source, a missed writer and a reader have all stayed in place, the last pass found the writer invisible.
    fn stale_reads(
        &self,
        (sorted, positions): (&[u32], &[u32]),
        writers: &mut [u32],
        budget: &Budget<'_>,
    ) -> Result<Vec<StaleRead>, Reason> {
        let has_moved = Vec::from_iter(sorted.iter().map(|node| self.has_moved[*node as usize]));
        let (mut stale, mut moved_writers) = (Vec::new(), Vec::new());
        let (mut key, mut is_sorted) = (NONE, false);
        for (index, read) in self.reads.iter().enumerate() {
            budget.check_at(index)?;
            let writes = &self.observed.keys[read.key as usize].writes;
            let all = &mut writers[writes.clone()];
            if read.key != key {
                (key, is_sorted) = (read.key, false);
                moved_writers.clear();
                moved_writers
                    .extend(all.iter().copied().filter(|writer| has_moved[*writer as usize]));
                moved_writers.sort_unstable();
            }
            let source = positions.get(read.source as usize).copied();
            let reader = positions[read.access.by as usize];
            let is_new = has_moved[reader as usize]
                || source.is_some_and(|source| has_moved[source as usize])
                || !between(&moved_writers, source, reader).is_empty();
            if !is_new {
                continue;
            }
            if !std::mem::replace(&mut is_sorted, true) {
                all.sort_unstable();
            }
            let missed = between(all, source, reader);
            if !missed.is_empty() {
                let first = (writes.start + missed.start) as u32;
                stale.push(StaleRead {
                    reader,
                    read: index as u32,
                    first,
                    count: missed.len() as u32,
                });
            }
        }
        budget.reserve(stale.len() * size_of::<(StaleRead, u32)>())?;
        let numbered = stale.iter().map(|one| one.reader).zip(0..stale.len() as u32);
        let of_reader = Adjacency::new(sorted.len(), numbered);
        Ok(of_reader.all().iter().map(|index| stale[*index as usize]).collect())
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

    /// Whether a writer is visible to a read under the levels below causal.
    fn is_seen(&self, writer: u32, read: Access) -> bool {
        let (level, (reader, step)) = (self.graph.level, self.seen_by[writer as usize]);
        let all = &self.observed.transactions;
        let (first, second) = (&all[writer as usize], &all[read.by as usize]);
        match level.isolation {
            Isolation::MonotonicAtomicView => reader == read.by && step < read.step,
            _ => {
                reader == read.by
                    || level.timing >= Timing::Sessions && first.is_before_in_session(second)
                    || level.timing == Timing::RealTime && first.end < second.call
            }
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
        let mut moved = |node: u32, _: &[u64]| self.has_moved[node as usize] = true;
        self.order.add([writer, read.source], owner, &mut moved).map(drop).map_err(|cycle| {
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
        let (mut next, mut queue) = (vec![None; self.seen_by.len()], VecDeque::from([reader]));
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

/// The readers of a group that each node in a part of the order has caused. Nodes are given by their positions, so
/// that the part is in one piece of memory, and stays in the cache however long the history is.
#[derive(Default)]
struct Effects {
    from: u32,
    of_nodes: Vec<Readers>,
}

impl Effects {
    /// Finds the effects of the nodes from the position `from` to the last of the sorted `readers`.
    fn fill(
        &mut self,
        causes: &Adjacency,
        from: u32,
        readers: &[u32],
        budget: &Budget<'_>,
    ) -> Result<(), Reason> {
        let length = readers.last().map_or(0, |last| (last + 1 - from) as usize);
        budget.reserve(length.saturating_sub(self.of_nodes.capacity()) * size_of::<Readers>())?;
        self.from = from;
        self.of_nodes.clear();
        self.of_nodes.resize(length, Readers::default());
        for (bit, reader) in readers.iter().enumerate() {
            self.of_nodes[(reader - from) as usize][bit / 128] = 1 << (bit % 128);
        }
        for index in (0..length).rev() {
            let [a, b, c, d] = self.of_nodes[index];
            for cause in causes.of(from + index as u32) {
                let Some(cause) = cause.checked_sub(from) else { continue };
                let known = &mut self.of_nodes[cause as usize];
                *known = [known[0] | a, known[1] | b, known[2] | c, known[3] | d];
            }
        }
        budget.spend(length as u64)
    }

    fn has(&self, position: u32, bit: usize) -> bool {
        self.of_nodes[(position - self.from) as usize][bit / 128] >> (bit % 128) & 1 == 1
    }
}
