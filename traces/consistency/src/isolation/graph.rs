//! The graph of the dependencies that hold for every order of versions.
//!
//! A transaction is one node. Under snapshot isolation, it is two nodes, its beginning and its commit: a missed write
//! then orders only the reader's beginning before the writer's commit, so that two such dependencies in a row make no
//! path. Further nodes, the *junctions*, connect many transactions with many others by few edges.

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use super::level::{Isolation, Level, Timing};
use super::observed::{Access, INITIAL, NONE, Observed, Source, UNSEEN, by_version, source_among};
use linearize::common::budget::{Budget, Reason};

/// Estimated bytes for each node while the nodes are sorted, or searched for cycles.
pub(super) const BYTES_PER_NODE: usize = 48;

/// Numbers the nodes of the transactions. The junctions follow them.
#[derive(Clone, Copy, Debug)]
pub(super) struct Nodes {
    transactions: u32,
    /// 1 if each transaction has two nodes, and otherwise 0.
    split: u32,
}

impl Nodes {
    pub fn new(observed: &Observed, level: Level) -> Nodes {
        let split = u32::from(level.isolation == Isolation::Snapshot);
        Nodes { transactions: observed.transactions.len() as u32, split }
    }

    pub fn begin(self, transaction: u32) -> u32 {
        transaction << self.split
    }

    pub fn commit(self, transaction: u32) -> u32 {
        (transaction << self.split) + self.split
    }

    /// Returns the number of nodes that belong to transactions.
    pub fn count(self) -> u32 {
        self.transactions << self.split
    }

    /// Returns the transaction of a node, or `None` for a junction.
    pub fn transaction(self, node: u32) -> Option<u32> {
        (node < self.count()).then_some(node >> self.split)
    }
}

/// A list of numbers for each node, in one vector.
#[derive(Debug, Default)]
pub(super) struct Adjacency {
    starts: Vec<u32>,
    items: Vec<u32>,
}

impl Adjacency {
    /// Collects pairs of a node and an item. The items of a node keep their order.
    pub fn new(
        nodes: usize,
        pairs: impl DoubleEndedIterator<Item = (u32, u32)> + Clone,
    ) -> Adjacency {
        let mut starts = vec![0; nodes + 1];
        pairs.clone().for_each(|(node, _)| starts[node as usize] += 1);
        let mut total = 0;
        for start in &mut starts {
            total += *start;
            *start = total;
        }
        let mut items = vec![0; total as usize];
        pairs.rev().for_each(|(node, item)| {
            starts[node as usize] -= 1;
            items[starts[node as usize] as usize] = item;
        });
        Adjacency { starts, items }
    }

    #[inline]
    pub fn of(&self, node: u32) -> &[u32] {
        &self.items[self.starts[node as usize] as usize..self.starts[node as usize + 1] as usize]
    }

    /// Returns the items of one node after the other.
    pub fn all(&self) -> &[u32] {
        &self.items
    }

    pub fn nodes(&self) -> usize {
        self.starts.len() - 1
    }

    pub fn bytes(&self) -> usize {
        (self.starts.len() + self.items.len()) * size_of::<u32>()
    }

    /// Returns the graph with each node replaced by its position in `sorted`.
    pub fn renumbered(&self, sorted: &[u32], positions: &[u32]) -> Adjacency {
        let mut starts = Vec::with_capacity(self.starts.len());
        let mut items = Vec::with_capacity(self.items.len());
        starts.push(0);
        for &node in sorted {
            items.extend_from_slice(self.of(node));
            starts.push(items.len() as u32);
        }
        items.iter_mut().for_each(|node| *node = positions[*node as usize]);
        Adjacency { starts, items }
    }

    /// Returns the graph with all edges turned around.
    pub fn reversed(&self) -> Adjacency {
        let edges = (0..self.nodes() as u32)
            .flat_map(|node| self.of(node).iter().map(move |&other| (other, node)));
        Adjacency::new(self.nodes(), edges)
    }
}

/// The dependencies that a level has to keep.
#[derive(Debug)]
pub(super) struct Graph {
    pub level: Level,
    pub nodes: Nodes,
    /// For each node, the nodes that have to come before it.
    pub earlier: Adjacency,
    /// For the level causal, the edges along which transactions see each other: all but the orders of writes.
    pub causes: Adjacency,
    /// A junction after all transactions that have returned, if some reads are optional. Transactions after it have no
    /// effect that anybody could see.
    pub end: Option<u32>,
    /// For each junction, the time at which it belongs, or `u64::MAX`.
    junction_times: Vec<u64>,
}

/// Collects the edges of a [`Graph`].
struct Builder<'a> {
    observed: &'a Observed,
    nodes: Nodes,
    /// Pairs of a later node and an earlier one.
    edges: Vec<(u32, u32)>,
    /// The indices of the edges that only order two writes.
    write_orders: Vec<usize>,
    junction_times: Vec<u64>,
    /// For each transaction, the index of the last key for which it was marked as a writer.
    marks: Vec<u32>,
}

impl Graph {
    pub fn new(observed: &Observed, level: Level, budget: &Budget<'_>) -> Result<Graph, Reason> {
        let nodes = Nodes::new(observed, level);
        let marks = vec![NONE; observed.transactions.len()];
        let mut builder = Builder {
            observed,
            nodes,
            edges: Vec::with_capacity(observed.reads.len()),
            write_orders: Vec::new(),
            junction_times: Vec::new(),
            marks,
        };
        for transaction in (0..nodes.transactions).filter(|_| nodes.split == 1) {
            builder.edges.push((nodes.commit(transaction), nodes.begin(transaction)));
        }
        let has_optional = observed.transactions.iter().any(|one| one.is_optional)
            && observed.reads.iter().any(|read| observed.is_optional(read));
        for (key, number) in observed.keys.iter().zip(0..) {
            budget.check_before(key.span())?;
            let (reads, writes) = observed.accesses(key);
            let certain: Option<Vec<Access>> = has_optional.then(|| {
                reads.iter().copied().filter(|read| !observed.is_optional(read)).collect()
            });
            let reads = certain.as_deref().unwrap_or(reads);
            let reads = if level.isolation == Isolation::ReadUncommitted { &[] } else { reads };
            match key.is_list {
                true if level.isolation == Isolation::ReadUncommitted => {
                    let committed: Vec<_> = writes
                        .iter()
                        .copied()
                        .filter(|write| observed.counts(write, level))
                        .collect();
                    builder.list(reads, &committed, number, level);
                }
                true => builder.list(reads, writes, number, level),
                false => builder.register(reads, writes, number, level),
            }
        }
        observed.assumed.iter().for_each(|order| builder.overwritten(order.writes));
        builder.timing(level.timing, budget)?;
        let end = has_optional.then(|| builder.end());
        let all = nodes.count() as usize + builder.junction_times.len();
        let bytes = (all + builder.edges.len()) * size_of::<u32>();
        budget.reserve(bytes)?;
        let earlier = Adjacency::new(all, builder.edges.iter().copied());
        let mut causes = Adjacency::default();
        if level.isolation == Isolation::Causal {
            for &index in builder.write_orders.iter().rev() {
                builder.edges.swap_remove(index);
            }
            budget.reserve(bytes)?;
            causes = Adjacency::new(all, builder.edges.iter().copied());
        }
        Ok(Graph { level, nodes, earlier, causes, end, junction_times: builder.junction_times })
    }

    /// Returns for each node the time at which the recording suggests it.
    pub fn times(&self, observed: &Observed) -> Vec<u64> {
        let time = |node: u32| match self
            .nodes
            .transaction(node)
            .map(|one| (one, &observed.transactions[one as usize]))
        {
            None => self.junction_times[(node - self.nodes.count()) as usize],
            Some((_, transaction)) if !transaction.has_returned() => u64::MAX,
            Some((_, transaction)) if self.nodes.split == 0 => {
                transaction.call.midpoint(transaction.end)
            }
            Some((index, transaction)) if node == self.nodes.begin(index) => transaction.call,
            Some((_, transaction)) => transaction.end,
        };
        (0..self.earlier.nodes() as u32).map(time).collect()
    }

    /// Returns all nodes in an order that keeps the dependencies, or `None` if they have a cycle. The order follows the
    /// times as far as possible: a node is early only if a node of an earlier time depends on it.
    pub fn sorted(&self, times: &[u64], budget: &Budget<'_>) -> Result<Option<Vec<u32>>, Reason> {
        budget.reserve(times.len() * BYTES_PER_NODE)?;
        let mut by_time: Vec<(u64, u32)> = times.iter().copied().zip(0..).collect();
        by_time.sort_by_number(|(time, _)| *time);
        let (mut is_open, mut is_done) = (vec![false; by_time.len()], vec![false; by_time.len()]);
        let (mut order, mut stack) = (Vec::with_capacity(by_time.len()), Vec::new());
        for (_, root) in by_time {
            stack.extend((!is_done[root as usize]).then_some((root, 0)));
            while let Some((node, next)) = stack.last_mut() {
                is_open[*node as usize] = true;
                match self.earlier.of(*node).get(std::mem::replace(next, *next + 1)) {
                    Some(&other) if is_done[other as usize] => {}
                    Some(&other) if is_open[other as usize] => return Ok(None),
                    Some(&other) => stack.push((other, 0)),
                    None => {
                        is_done[*node as usize] = true;
                        budget.check_at(order.len())?;
                        order.push(*node);
                        stack.pop();
                    }
                }
            }
        }
        Ok(Some(order))
    }
}

impl Builder<'_> {
    /// Requires that one transaction commits before another begins.
    #[inline]
    fn before(&mut self, first: u32, second: u32) {
        if first != second {
            self.edges.push((self.nodes.begin(second), self.nodes.commit(first)));
        }
    }

    fn overwritten(&mut self, [first, second]: [Access; 2]) {
        self.write_orders.extend((first.by != second.by).then_some(self.edges.len()));
        self.before(first.by, second.by);
    }

    /// Lets each read of a list follow all appends that it has seen, by a chain of junctions.
    fn all_seen(&mut self, reads: &[Access], seen: &[Access]) {
        let (mut seen, mut last) = (seen.iter().peekable(), None);
        for read in reads {
            while let Some(write) = seen.next_if(|write| write.version <= read.version) {
                let junction = self.junction(u64::MAX);
                self.edges.push((junction, write.by));
                self.edges.extend(last.replace(junction).map(|last| (junction, last)));
            }
            self.edges.extend(last.map(|last| (read.by, last)));
        }
    }

    /// Requires that a reader begins before the commit of a writer, whose write it has missed.
    fn missed(&mut self, reader: u32, writer: u32) {
        if reader != writer {
            self.edges.push((self.nodes.commit(writer), self.nodes.begin(reader)));
        }
    }

    fn junction(&mut self, time: u64) -> u32 {
        self.junction_times.push(time);
        self.nodes.count() + self.junction_times.len() as u32 - 1
    }

    /// Adds a junction after all transactions that have returned.
    fn end(&mut self) -> u32 {
        let end = self.junction(u64::MAX - 1);
        let returned =
            self.observed.transactions.iter().zip(0..).filter(|(one, _)| one.has_returned());
        self.edges.extend(returned.map(|(_, index)| (end, self.nodes.commit(index))));
        end
    }

    fn mark(&mut self, writes: &[Access], key: u32) {
        writes.iter().for_each(|write| self.marks[write.by as usize] = key);
    }

    /// Requires that all `reads` come before all `writes` of other transactions. The writers must be marked with `key`.
    fn all_missed(&mut self, reads: &[Access], writes: &[Access], key: u32) {
        if reads.is_empty() || writes.is_empty() {
            return;
        }
        // A reader that also writes would reach itself through a junction. But it comes before all other writers, so
        // the other readers only have to come before it.
        if let Some(updater) = reads.iter().find(|read| self.marks[read.by as usize] == key) {
            writes.iter().for_each(|write| self.missed(updater.by, write.by));
            reads.iter().for_each(|read| self.missed(read.by, updater.by));
        }
        let junction = self.junction(u64::MAX);
        let only_readers = reads.iter().filter(|read| self.marks[read.by as usize] != key);
        self.edges.extend(only_readers.map(|read| (junction, self.nodes.begin(read.by))));
        self.edges.extend(writes.iter().map(|write| (self.nodes.commit(write.by), junction)));
    }

    fn list(&mut self, reads: &[Access], writes: &[Access], key: u32, level: Level) {
        let (seen, unseen) =
            writes.split_at(writes.partition_point(|write| write.version != UNSEEN));
        seen.windows(2).for_each(|pair| self.overwritten([pair[0], pair[1]]));
        if let Some(last) = seen.last() {
            unseen.iter().for_each(|write| self.overwritten([*last, *write]));
        }
        if level.isolation == Isolation::Causal {
            return self.all_seen(reads, seen);
        }
        let mut next = 0;
        for read in reads {
            next += seen[next..].iter().take_while(|write| write.version <= read.version).count();
            if let Some(last) = seen[..next].last() {
                self.before(last.by, read.by);
            }
            if let Some(missed) = seen.get(next).filter(|_| level.has_snapshots()) {
                self.missed(read.by, missed.by);
            }
        }
        if level.has_snapshots() {
            let all = seen.last().map_or(0, |last| last.version);
            self.mark(unseen, key);
            self.all_missed(
                &reads[reads.partition_point(|read| read.version < all)..],
                unseen,
                key,
            );
        }
    }

    fn register(&mut self, reads: &[Access], writes: &[Access], key: u32, level: Level) {
        if level.has_snapshots() {
            self.mark(writes, key);
        }
        for (same, sources) in by_version(reads, writes) {
            let mut is_certain = true;
            for read in same {
                match source_among(*read, sources) {
                    Source::Write(write) => self.before(write.by, read.by),
                    Source::Initial => {}
                    Source::Ambiguous => is_certain = false,
                }
            }

            if !level.has_snapshots()
                || !is_certain
                || sources.len() > usize::from(same[0].version != INITIAL)
            {
                continue;
            }
            if same[0].version == INITIAL {
                self.all_missed(same, writes, key);
            } else if let Some(updater) =
                same.iter().find(|read| self.marks[read.by as usize] == key)
            {
                // A transaction that has read a value and writes the key has written the next value.
                same.iter().for_each(|read| self.missed(read.by, updater.by));
            }
        }
    }

    fn timing(&mut self, timing: Timing, budget: &Budget<'_>) -> Result<(), Reason> {
        if timing == Timing::Any {
            return Ok(());
        }
        let all = &self.observed.transactions;
        budget.reserve(all.len() * BYTES_PER_NODE)?;
        let mut by_call: Vec<u32> = (0..all.len() as u32).collect();
        by_call.sort_by_number(|&one| all[one as usize].end);
        by_call.sort_by_number(|&one| all[one as usize].call);
        // The returned transactions of each process that no later one of the process is known to follow.
        let mut latest: FxHashMap<u32, Vec<u32>> = FxHashMap::default();
        for &index in &by_call {
            budget.check_at(index as usize)?;
            let transaction = &all[index as usize];
            let own = latest.entry(transaction.process).or_default();
            let is_before = |other: &u32| all[*other as usize].is_before_in_session(transaction);
            own.iter()
                .filter(|other| is_before(other))
                .for_each(|&other| self.before(other, index));
            if transaction.has_returned() {
                own.retain(|other| !is_before(other));
                own.push(index);
            }
        }
        if timing == Timing::RealTime {
            self.real_time(&by_call);
        }
        Ok(())
    }

    /// Adds a chain of junctions, one for each moment at which a call follows a return.
    fn real_time(&mut self, by_call: &[u32]) {
        let all = &self.observed.transactions;
        let mut ends: Vec<(u64, u32)> =
            all.iter().zip(0..).map(|(one, index)| (one.end, index)).collect();
        ends.sort_unstable();
        let (mut ends, mut last) = (&ends[..], None);
        for &index in by_call {
            let call = all[index as usize].call;
            let (returned, rest) =
                ends.split_at(ends.iter().take_while(|(end, _)| *end < call).count());
            if let Some(&(time, _)) = returned.last() {
                let junction = self.junction(time);
                self.edges.extend(last.replace(junction).map(|last| (junction, last)));
                self.edges
                    .extend(returned.iter().map(|&(_, one)| (junction, self.nodes.commit(one))));
            }
            self.edges.extend(last.map(|last| (self.nodes.begin(index), last)));
            ends = rest;
        }
    }
}
