//! All dependencies among a few transactions, each with its evidence. Orders of writes are derived from the other
//! dependencies until there is a cycle.

use std::collections::VecDeque;

use base::sort::SharedSort;
use history::Key;
use rustc_hash::FxHashSet;

use crate::isolation::finding::DependencyKind;
use crate::isolation::graph::Nodes;
use crate::isolation::level::{Isolation, Level, Timing};
use crate::isolation::observed::{
    Access, AssumedOrder, KeyAccesses, Observed, Source, UNSEEN, source,
};

/// Largest number of transactions among which orders of writes are derived one by one.
const MOST_FOR_SINGLE_STEPS: usize = 12;

/// A dependency between two transactions, which are indices in [`Observed::transactions`].
#[derive(Clone, Debug)]
pub(super) struct Fact {
    pub from: u32,
    pub to: u32,
    pub kind: DependencyKind,
    pub key: Option<Key>,
    /// The steps of the two transactions on the key.
    pub accesses: Option<[Access; 2]>,
    pub evidence: Evidence,
}

/// The reason for a [`Fact`]. Other facts are named by their indices.
#[derive(Clone, Debug)]
pub(super) enum Evidence {
    /// The two transactions show the fact themselves.
    Own,
    /// The list that the transaction with this index in the history has read shows the order of two appends.
    List(u32),
    Assumed(AssumedOrder),
    /// These facts lead from the first writer to the second one.
    Path(Vec<usize>),
    /// These facts lead from the first writer to a transaction that has made this read of the second writer's value.
    PathToReader(Vec<usize>, Access),
    /// The value that was read was overwritten, as this fact shows.
    Overwritten(usize),
}

/// How a path reaches a node: the node before it, and the index of the fact between them. `None` if no path does.
type LastStep = Option<(u32, Option<usize>)>;

/// The dependencies that are known so far, as a graph.
pub(super) struct Facts<'a> {
    pub observed: &'a Observed,
    pub level: Level,
    pub all: Vec<Fact>,
    nodes: Nodes,
    /// Whether each transaction belongs to the argument. The others are only possible sources of reads.
    is_member: Vec<bool>,
    /// For each node, the indices of the facts that begin at it.
    leaving: Vec<Vec<usize>>,
    /// The ends, the kind and the key of each fact, and its steps if their order matters.
    known: FxHashSet<([u32; 4], DependencyKind, Option<Key>)>,
    has_clock: bool,
}

impl<'a> Facts<'a> {
    /// Returns the facts about the transactions at `places`, and the indices of those that form the shortest cycle.
    /// Returns `None` if each order of the writes has a cycle of its own.
    pub fn until_a_cycle(
        observed: &'a Observed,
        places: &[u32],
        level: Level,
        has_clock: bool,
    ) -> Option<(Facts<'a>, Vec<usize>)> {
        let nodes = Nodes::new(observed, level);
        let is_member =
            observed.transactions.iter().map(|one| places.contains(&one.place)).collect();
        let leaving = vec![Vec::new(); nodes.count() as usize];
        let mut facts = Facts {
            observed,
            level,
            all: Vec::new(),
            nodes,
            is_member,
            leaving,
            known: FxHashSet::default(),
            has_clock,
        };
        observed.keys.iter().for_each(|key| facts.add_of_key(key));
        for order in &observed.assumed {
            facts.add(
                DependencyKind::WriteWrite,
                order.key,
                order.writes,
                Evidence::Assumed(*order),
            );
        }
        facts.add_of_time();
        loop {
            if let Some(cycle) = facts.shortest_cycle() {
                return Some((facts, cycle));
            }
            let has_grown = level.isolation > Isolation::ReadCommitted
                && (facts.add_overwritten() || facts.add_write_orders());
            has_grown.then_some(())?;
        }
    }

    /// Whether `second` had returned before `first` was called.
    pub fn is_against_time(&self, both: [Access; 2]) -> bool {
        let [first, second] = both.map(|access| &self.observed.transactions[access.by as usize]);
        self.has_clock && second.end < first.call || second.is_before_in_session(first)
    }

    fn members(&self) -> impl Iterator<Item = u32> + use<'_, 'a> {
        (0..self.is_member.len() as u32).filter(|&one| self.is_member[one as usize])
    }

    fn push(&mut self, fact: Fact) -> bool {
        let is_inside = fact.from != fact.to
            && self.is_member[fact.from as usize]
            && self.is_member[fact.to as usize];
        let steps =
            fact.accesses.filter(|_| self.level.isolation == Isolation::MonotonicAtomicView);
        let [first, second] = steps.map_or([0; 2], |both| both.map(|access| access.step));
        let is_new = is_inside
            && self.known.insert(([fact.from, fact.to, first, second], fact.kind, fact.key));
        if is_new {
            let start = self.ends(&fact)[0];
            self.leaving[start as usize].push(self.all.len());
            self.all.push(fact);
        }
        is_new
    }

    fn add(
        &mut self,
        kind: DependencyKind,
        key: Key,
        accesses: [Access; 2],
        evidence: Evidence,
    ) -> bool {
        let [from, to] = accesses.map(|access| access.by);
        self.push(Fact { from, to, kind, key: Some(key), accesses: Some(accesses), evidence })
    }

    /// Returns the origin of a read of a register. An optional read proves nothing, like an ambiguous one.
    fn source(&self, read: Access, writes: &[Access]) -> Source {
        if self.observed.is_optional(&read) { Source::Ambiguous } else { source(read, writes) }
    }

    /// Returns the nodes that a fact orders.
    fn ends(&self, fact: &Fact) -> [u32; 2] {
        match fact.kind {
            DependencyKind::ReadWrite => [self.nodes.begin(fact.from), self.nodes.commit(fact.to)],
            _ => [self.nodes.commit(fact.from), self.nodes.begin(fact.to)],
        }
    }

    fn add_of_key(&mut self, key: &KeyAccesses) {
        let (reads, writes) = self.observed.accesses(key);
        let reads = if self.level.isolation == Isolation::ReadUncommitted { &[] } else { reads };
        let writes = &Vec::from_iter(
            writes.iter().copied().filter(|write| self.observed.counts(write, self.level)),
        );
        for &read in reads {
            let origin = (!key.is_list).then(|| self.source(read, writes));
            for &write in writes {
                let (is_seen, is_missed) = match origin {
                    None => (write.version <= read.version, write.version > read.version),
                    Some(Source::Initial) => (false, true),
                    Some(Source::Write(source)) => (source == write, false),
                    Some(Source::Ambiguous) => (false, false),
                };
                if is_seen {
                    self.add(DependencyKind::WriteRead, key.key, [write, read], Evidence::Own);
                } else if is_missed && self.level.isolation > Isolation::ReadCommitted {
                    self.add(DependencyKind::ReadWrite, key.key, [read, write], Evidence::Own);
                }
            }
        }
        for (index, &first) in
            writes.iter().enumerate().filter(|(_, write)| key.is_list && write.version != UNSEEN)
        {
            for &second in &writes[index + 1..] {
                self.add(
                    DependencyKind::WriteWrite,
                    key.key,
                    [first, second],
                    Evidence::List(key.witness),
                );
            }
        }
    }

    fn add_of_time(&mut self) {
        let members: Vec<u32> = self.members().collect();
        for (&from, &to) in members.iter().flat_map(|from| members.iter().map(move |to| (from, to)))
        {
            let [first, second] = [from, to].map(|one| &self.observed.transactions[one as usize]);
            let kind = match self.level.timing {
                Timing::Sessions | Timing::RealTime if first.is_before_in_session(second) => {
                    DependencyKind::Session
                }
                Timing::RealTime if first.end < second.call => DependencyKind::RealTime,
                _ => continue,
            };
            self.push(Fact { from, to, kind, key: None, accesses: None, evidence: Evidence::Own });
        }
    }

    /// Adds that the readers of a register's value have missed each later value. Returns whether this was new.
    fn add_overwritten(&mut self) -> bool {
        let (observed, mut has_grown) = (self.observed, false);
        for index in 0..self.all.len() {
            let Fact {
                kind: DependencyKind::WriteWrite, key, accesses: Some([first, second]), ..
            } = self.all[index]
            else {
                continue;
            };
            let Some(key) = observed.keys.iter().find(|one| Some(one.key) == key && !one.is_list)
            else {
                continue;
            };
            let (reads, writes) = observed.accesses(key);
            for &read in reads {
                if !matches!(self.source(read, writes), Source::Write(write) if write == first) {
                    continue;
                }
                has_grown |= self.add(
                    DependencyKind::ReadWrite,
                    key.key,
                    [read, second],
                    Evidence::Overwritten(index),
                );
            }
        }
        has_grown
    }

    /// Orders two writes to a key if the first writer begins before the second one commits, or is visible to a reader
    /// of the second write. Returns whether an order was new.
    fn add_write_orders(&mut self) -> bool {
        let (observed, mut found) = (self.observed, Vec::new());
        for key in observed.keys.iter().filter(|key| key.writes.len() > 1) {
            let (reads, writes) = observed.accesses(key);
            let open = writes.iter().filter(|write| {
                self.is_member[write.by as usize] && (!key.is_list || write.version == UNSEEN)
            });
            for &first in open.clone() {
                let start = self.nodes.begin(first.by);
                let paths = self.paths_from(start, true);
                for &second in open.clone() {
                    let path = self.path(&paths, start, self.nodes.commit(second.by));
                    found.extend(path.map(|path| (key.key, [first, second], Evidence::Path(path))));
                }
                let paths = self.paths_to_readers(first.by);
                for &read in reads.iter().filter(|read| !key.is_list && read.by != first.by) {
                    let Source::Write(second) = self.source(read, writes) else { continue };
                    let path = self.visible(first.by, read, &paths);
                    found.extend(path.map(|path| {
                        (key.key, [first, second], Evidence::PathToReader(path, read))
                    }));
                }
            }
        }
        // Among few transactions, adds only the best order, so that the argument derives no more than it needs. An order
        // that agrees with the times is the one that the system probably had. Without snapshots, paths always come
        // first, so that a missed write closes the cycle.
        found.sort_cold_by_key(|(_, writes, evidence)| match evidence {
            Evidence::Path(path) => {
                (self.level.has_snapshots() && self.is_against_time(*writes), false, path.len())
            }
            Evidence::PathToReader(path, _) => (self.is_against_time(*writes), true, path.len()),
            _ => (false, false, 0),
        });
        let (before, is_small) = (self.all.len(), self.members().count() <= MOST_FOR_SINGLE_STEPS);
        for (key, writes, evidence) in found {
            if self.add(DependencyKind::WriteWrite, key, writes, evidence) && is_small {
                break;
            }
        }
        self.all.len() > before
    }

    /// Returns for each node the last step of the shortest path from `start`: the node before it, and the fact between
    /// them. The step from the beginning of a transaction to its commit has no fact.
    fn paths_from(&self, start: u32, follows_writes: bool) -> Vec<LastStep> {
        // Without snapshots, a missed write orders nothing.
        let counts = |index: &&usize| match self.all[**index].kind {
            DependencyKind::ReadWrite => self.level.has_snapshots(),
            DependencyKind::WriteWrite => follows_writes,
            _ => true,
        };
        let mut last_steps = vec![None; self.leaving.len()];
        let mut queue = VecDeque::from([start]);
        while let Some(node) = queue.pop_front() {
            let commit = self.nodes.transaction(node).map(|own| self.nodes.commit(own));
            if let Some(commit) =
                commit.filter(|&commit| commit != node && last_steps[commit as usize].is_none())
            {
                last_steps[commit as usize] = Some((node, None));
                queue.extend((commit != start).then_some(commit));
            }
            for &index in self.leaving[node as usize].iter().filter(counts) {
                let next = self.ends(&self.all[index])[1];
                if last_steps[next as usize].is_none() {
                    last_steps[next as usize] = Some((node, Some(index)));
                    queue.extend((next != start).then_some(next));
                }
            }
        }
        last_steps
    }

    /// Returns the facts on the path from `start` to `end`, which may be a cycle.
    fn path(&self, last_steps: &[LastStep], start: u32, mut end: u32) -> Option<Vec<usize>> {
        let mut path = Vec::new();
        loop {
            let (before, fact) = last_steps[end as usize]?;
            path.extend(fact);
            if before == start {
                path.reverse();
                return Some(path);
            }
            end = before;
        }
    }

    /// Returns the paths on which readers have to see a writer.
    fn paths_to_readers(&self, writer: u32) -> Vec<LastStep> {
        self.paths_from(self.nodes.commit(writer), self.level.has_snapshots())
    }

    /// Returns the facts because of which a read must not miss a writer. `paths` are [`Facts::paths_to_readers`].
    fn visible(&self, writer: u32, read: Access, paths: &[LastStep]) -> Option<Vec<usize>> {
        if self.level.isolation == Isolation::MonotonicAtomicView {
            let is_earlier = |fact: &Fact| {
                fact.kind == DependencyKind::WriteRead
                    && fact
                        .accesses
                        .is_some_and(|[_, own]| own.by == read.by && own.step < read.step)
            };
            return self.leaving[writer as usize]
                .iter()
                .find(|index| is_earlier(&self.all[**index]))
                .map(|index| vec![*index]);
        }
        let path = self.path(paths, self.nodes.commit(writer), self.nodes.begin(read.by));
        path.filter(|path| path.len() == 1 || self.level.isolation != Isolation::ReadAtomic)
    }

    /// Returns the cycles in which a read misses this writer, although it is visible.
    fn missed_though_visible(&self, writer: u32) -> Vec<Vec<usize>> {
        let paths = self.paths_to_readers(writer);
        let missed = self
            .all
            .iter()
            .enumerate()
            .filter(|(_, fact)| fact.kind == DependencyKind::ReadWrite && fact.to == writer);
        let cycle = |(index, fact): (usize, &Fact)| {
            let mut cycle =
                [self.visible(writer, fact.accesses?[0], &paths)?, vec![index]].concat();
            let first = (0..cycle.len()).min_by_key(|at| self.all[cycle[*at]].from)?;
            cycle.rotate_left(first);
            Some(cycle)
        };
        missed.filter_map(cycle).collect()
    }

    /// Returns the cycle with the fewest facts, and among these with the fewest missed writes.
    fn shortest_cycle(&self) -> Option<Vec<usize>> {
        let starts = self.members().flat_map(|one| [self.nodes.begin(one), self.nodes.commit(one)]);
        let cycles =
            starts.filter_map(|start| self.path(&self.paths_from(start, true), start, start));
        let cycles = cycles.chain(
            self.members()
                .filter(|_| self.level.has_visibility())
                .flat_map(|writer| self.missed_though_visible(writer)),
        );
        let missed = |cycle: &[usize]| {
            cycle.iter().filter(|&&index| self.all[index].kind == DependencyKind::ReadWrite).count()
        };
        cycles.min_by_key(|cycle| (cycle.len(), missed(cycle)))
    }
}
