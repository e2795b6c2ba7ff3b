//! Remembers the results of a property by what it has read, so that Python evaluates it only for new values of that.
//!
//! A property is a pure function. Its result therefore holds in every world that has the same values in the places that
//! it has read. The results form a decision tree: each inner node is such a place, with a branch for each value.

use checker::fingerprint::fingerprint;
use rustc_hash::FxHashMap;
use serde::Deserialize;

use crate::values::{Name, Value};

/// A message in flight, with the indices of its sender and its receiver.
pub(crate) type InFlight = (usize, usize, Value);

/// All that a property can read.
pub(crate) struct Evidence<'a> {
    /// The nodes, and then the history.
    pub(crate) parts: &'a [Value],
    pub(crate) messages: &'a dyn Fn() -> Vec<InFlight>,
}

impl Evidence<'_> {
    /// Whether the attributes of each node can be read one by one.
    pub(crate) fn is_divisible(&self) -> bool {
        self.parts.iter().all(|part| !part.is_indivisible)
    }

    fn digest(&self, read: &Read) -> u128 {
        match read {
            Read::Part(part) => self.parts[*part].digest,
            Read::Attribute(part, name) => self.parts[*part].attribute(*name),
            Read::Messages => fingerprint(&(self.messages)()),
        }
    }
}

/// A place that a property has read. Parts are given by their indices.
#[derive(Clone, PartialEq, Deserialize)]
pub(crate) enum Read {
    Part(usize),
    Attribute(usize, Name),
    Messages,
}

/// A node of the decision tree.
enum Fork {
    Reads(Read),
    Returns(bool),
}

/// The node above the root. Its branches divide the worlds by [`Evidence::is_divisible`].
const TOP: usize = usize::MAX;

/// The known results of one property.
#[derive(Default)]
pub(crate) struct Verdicts {
    forks: Vec<Fork>,
    /// The index of the next fork, by that of a fork and the digest of what it reads.
    branches: FxHashMap<(usize, u128), usize>,
}

impl Verdicts {
    pub(crate) fn get(&self, evidence: &Evidence<'_>) -> Option<bool> {
        self.follow(evidence, |_| {}).ok()
    }

    /// Stores a result that depends only on these reads.
    pub(crate) fn insert(&mut self, evidence: &Evidence<'_>, mut reads: Vec<Read>, result: bool) {
        let known = self.follow(evidence, |passed| reads.retain(|read| read != passed));
        let Err(mut branch) = known else { return };
        for read in reads {
            let next = (self.forks.len(), evidence.digest(&read));
            self.add(std::mem::replace(&mut branch, next), Fork::Reads(read));
        }
        self.add(branch, Fork::Returns(result));
    }

    fn add(&mut self, branch: (usize, u128), fork: Fork) {
        self.branches.insert(branch, self.forks.len());
        self.forks.push(fork);
    }

    /// Walks down the tree, and passes each read to `visit`. An error has the first branch that is missing.
    fn follow(
        &self,
        evidence: &Evidence<'_>,
        mut visit: impl FnMut(&Read),
    ) -> Result<bool, (usize, u128)> {
        let mut branch = (TOP, evidence.is_divisible().into());
        loop {
            let index = *self.branches.get(&branch).ok_or(branch)?;
            match &self.forks[index] {
                Fork::Returns(result) => return Ok(*result),
                Fork::Reads(read) => {
                    visit(read);
                    branch = (index, evidence.digest(read));
                }
            }
        }
    }
}
