//! All logs that servers ever had, as one tree. A leader's entries form a branch, which begins where its log ended at
//! its election. A log is a place in the tree, so it can be copied and compared at once, however long it is.

use std::hash::Hash;

use rustc_hash::FxHashMap;

use crate::cluster::servers::Server;

/// Position of an entry in a log, from 1; 0 stands for the position before the first entry.
pub type Index = u64;

/// A term or an epoch.
pub type Term = u64;

/// A log: the path from the root of the tree to an entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Log {
    /// Index of the last entry, which is on `branch`.
    pub(crate) last: Index,
    branch: u32,
}

/// Entries of one term that follow a log. A branch has no end: logs on it differ only in their lengths.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Branch<X> {
    /// The log before the first entry.
    pub(crate) parent: Log,
    pub(crate) term: Term,
    /// The leader that has made the entries; `None` if they are believed, because no log shows their origin.
    pub(crate) leader: Option<Server>,
    /// Further facts that the protocol derives from a log.
    pub(crate) facts: X,
}

/// A branch with its position in the tree.
struct Node<X> {
    branch: Branch<X>,
    depth: u32,
    /// An ancestor, chosen so that each ancestor can be reached in logarithmically many jumps.
    jump: u32,
}

/// The tree. A branch that no log uses has no effect, so a search may add branches for steps that it then drops.
pub(crate) struct LogTree<X> {
    nodes: Vec<Node<X>>,
    numbers: FxHashMap<Branch<X>, u32>,
}

impl<X: Copy + Eq + Hash> LogTree<X> {
    /// Returns a tree whose only log is the empty one, which has these facts.
    pub(crate) fn new(facts: X) -> LogTree<X> {
        let branch = Branch { parent: Log::default(), term: 0, leader: None, facts };
        LogTree { nodes: vec![Node { branch, depth: 0, jump: 0 }], numbers: FxHashMap::default() }
    }

    /// Returns the branch of the last entry of a log.
    pub(crate) fn branch(&self, log: Log) -> &Branch<X> {
        &self.nodes[log.branch as usize].branch
    }

    /// Returns the log that ends at the index `last` of a branch.
    pub(crate) fn grow(&mut self, branch: Branch<X>, last: Index) -> Log {
        if last <= branch.parent.last {
            return self.prefix(branch.parent, last);
        }
        let nodes = &mut self.nodes;
        let number = *self.numbers.entry(branch).or_insert_with(|| {
            let parent = &nodes[branch.parent.branch as usize];
            let far = &nodes[parent.jump as usize];
            let is_even = parent.depth - far.depth == far.depth - nodes[far.jump as usize].depth;
            let jump = if is_even { far.jump } else { branch.parent.branch };
            nodes.push(Node { branch, depth: parent.depth + 1, jump });
            nodes.len() as u32 - 1
        });
        Log { last, branch: number }
    }

    /// Returns the first `length` entries of a log, or the whole log if it is shorter.
    pub(crate) fn prefix(&self, log: Log, length: Index) -> Log {
        if length == 0 || length >= log.last {
            return if length == 0 { Log::default() } else { log };
        }
        let mut branch = log.branch;
        let begins_later = |number: u32| self.nodes[number as usize].branch.parent.last >= length;
        while begins_later(branch) {
            let node = &self.nodes[branch as usize];
            branch = if begins_later(node.jump) { node.jump } else { node.branch.parent.branch };
        }
        Log { last: length, branch }
    }

    /// Returns the branch of the entry at `index`; `None` if the log is shorter.
    pub(crate) fn at(&self, log: Log, index: Index) -> Option<&Branch<X>> {
        (index <= log.last).then(|| self.branch(self.prefix(log, index)))
    }

    /// Returns whether `log` begins with all entries of `part`.
    pub(crate) fn contains(&self, log: Log, part: Log) -> bool {
        self.prefix(log, part.last) == part
    }

    /// Returns the longest log with which both logs begin.
    pub(crate) fn common(&self, one: Log, other: Log) -> Log {
        let (mut one, mut other) = (self.prefix(one, other.last), self.prefix(other, one.last));
        while one != other {
            let length = self.branch(one).parent.last.max(self.branch(other).parent.last);
            (one, other) = (self.prefix(one, length), self.prefix(other, length));
        }
        one
    }

    /// Returns `base` followed by the entries of `source` after the index `from`. Unless `base` is the beginning of
    /// `source`, only a seeded bug makes such a log.
    pub(crate) fn graft(&mut self, base: Log, source: Log, from: Index) -> Log {
        if base == self.prefix(source, from) {
            return source;
        }
        let (mut runs, mut rest) = (Vec::new(), source);
        while rest.last > from {
            let branch = *self.branch(rest);
            runs.push((branch, rest.last - branch.parent.last.max(from)));
            rest = branch.parent;
        }
        runs.into_iter().rfold(base, |parent, (branch, count)| {
            self.grow(Branch { parent, ..branch }, parent.last + count)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn logs_in_the_tree_behave_as_lists_of_their_entries() {
        let mut random = fastrand::Rng::with_seed(1);
        let mut tree = LogTree::new(());
        let mut logs = vec![(Log::default(), Vec::<Term>::new())];
        for term in 1..400 {
            let (log, list) = &logs[random.usize(logs.len().saturating_sub(3)..logs.len())];
            let (kept, added) = (list.len().saturating_sub(random.usize(..3)), random.usize(1..5));
            let parent = tree.prefix(*log, kept as Index);
            let log = tree
                .grow(Branch { parent, term, leader: None, facts: () }, (kept + added) as Index);
            logs.push((log, [&list[..kept], &vec![term; added]].concat()));
        }
        let terms = |tree: &LogTree<()>, log: Log| -> Vec<Term> {
            (1..=log.last)
                .filter_map(|index| tree.at(log, index))
                .map(|branch| branch.term)
                .collect()
        };
        for _ in 0..300 {
            let [(one, first), (other, second)] =
                [(); 2].map(|()| &logs[random.usize(..logs.len())]);
            assert_eq!(terms(&tree, *one), *first);
            let same = first.iter().zip(second).take_while(|(one, other)| one == other).count();
            assert_eq!(tree.common(*one, *other), tree.prefix(*one, same as Index));
            assert_eq!(tree.contains(*one, *other), same == second.len());
            let from = random.usize(..=second.len());
            let grafted = tree.graft(*one, *other, from as Index);
            assert_eq!(terms(&tree, grafted), [first, &second[from..]].concat());
        }
    }
}
