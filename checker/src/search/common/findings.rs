//! The result of a strategy, before its paths are confirmed and its verdicts derived.

use super::options::Engine;
use super::path::Trail;
use super::untyped_values::{Complete, Part};
use crate::fingerprint::collision_probability;

/// Findings of an engine, from which a report is made.
pub(crate) struct Findings<A> {
    /// For each property, the path to a state that violates an `always` or satisfies a `sometimes`.
    pub(crate) trails: Vec<Option<Trail<A>>>,
    pub(crate) distinct: u64,
    pub(crate) generated: u64,
    pub(crate) depth: u32,
    /// Whether all reachable states were explored.
    pub(crate) exhausted: bool,
    /// Whether states were distinguished with certainty, and not only by fingerprints.
    pub(crate) exact: bool,
    /// Number of possible renamings of the interchangeable actors. States that differ only by such a renaming
    /// count as one. 1 if only equal states count as one.
    pub(crate) renamings: usize,
    /// Number of distinct states that were explored. Each other state differs from one of these
    /// only in actors' names.
    pub(crate) explored: u64,
    /// For each kind of action that was taken, an example and the number of times.
    pub(crate) coverage: Vec<(A, u64)>,
}

impl<A> Findings<A> {
    /// Returns the probability that two different states shared a fingerprint in a search by this engine.
    pub(crate) fn collision_probability(&self, engine: Engine) -> f64 {
        if self.exact {
            return 0.0;
        }
        // Multiplies the probability by the number of renamings, n. With symmetry reduction, each state is identified
        // by the smallest of n fingerprints, which collides at most n times as often as a single one.
        let one = collision_probability(self.explored, engine.fingerprint_bits());
        (one * self.renamings as f64).min(1.0)
    }

    /// Returns the findings for a model with this number of properties, but without states.
    pub(crate) fn of_no_states(properties: usize) -> Self {
        Findings {
            trails: (0..properties).map(|_| None).collect(),
            distinct: 0,
            generated: 0,
            depth: 0,
            exhausted: true,
            exact: true,
            renamings: 1,
            explored: 0,
            coverage: Vec::new(),
        }
    }
}

impl Findings<Part> {
    /// Converts the actions to those of an erased model.
    pub(crate) fn erased(self) -> Findings<Complete> {
        let trail = |Trail { initial, actions }: Trail<Part>| {
            let actions = actions.into_iter().map(Complete).collect();
            Trail { initial, actions }
        };
        Findings {
            trails: self.trails.into_iter().map(|found| found.map(trail)).collect(),
            coverage: self.coverage.into_iter().map(|(a, times)| (Complete(a), times)).collect(),
            distinct: self.distinct,
            generated: self.generated,
            depth: self.depth,
            exhausted: self.exhausted,
            exact: self.exact,
            renamings: self.renamings,
            explored: self.explored,
        }
    }
}
