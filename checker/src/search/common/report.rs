//! Report of a search. Verdicts have three values, and the report says what the search has covered.

use std::fmt;
use std::time::Duration;

use stateright::Expectation;

use super::options::Engine;
use super::untyped_values::Complete;
use crate::path::Path;

/// Verdict on a whole search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// All reachable states of the scope were explored, and no property is violated.
    Holds,
    /// A property is violated: a counterexample leads to a state that violates an `always`, or certainly no
    /// reachable state satisfies a `sometimes`.
    Violated,
    /// A limit was reached before another verdict was certain, or a bound ends paths before they satisfy an
    /// `eventually` property.
    Inconclusive,
}

/// Verdict on one property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PropertyVerdict {
    /// An `always` property that is true in every reachable state, or an `eventually` that every path satisfies.
    Holds,
    /// An `always` property that is false in some reachable state, a `sometimes` property that is true in
    /// none, or an `eventually` property that some path never satisfies.
    Violated,
    /// A `sometimes` property that is true in some reachable state.
    Reached,
    /// The search ended before the verdict was certain, or a bound ends paths before they satisfy an `eventually`
    /// property.
    Inconclusive,
}

impl Verdict {
    /// Returns the word for this verdict in reports.
    pub fn name(self) -> &'static str {
        match self {
            Verdict::Holds => "holds",
            Verdict::Violated => "violated",
            Verdict::Inconclusive => "inconclusive",
        }
    }
}

impl PropertyVerdict {
    /// Returns the word for this verdict in reports.
    pub fn name(self) -> &'static str {
        match self {
            PropertyVerdict::Holds => "holds",
            PropertyVerdict::Violated => "violated",
            PropertyVerdict::Reached => "reached",
            PropertyVerdict::Inconclusive => "inconclusive",
        }
    }
}

/// Reason why a search ended before it had explored everything.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cut {
    /// The limit on distinct states was reached.
    States,
    /// The limit on depth was reached: a state at that depth was not expanded.
    Depth,
    /// The limit on time was reached.
    Time,
    /// The limit on memory was reached.
    Memory,
    /// The search was asked to stop, for example with Ctrl-C.
    Interrupt,
}

impl Cut {
    /// Returns the word in reports: the name of the option that sets the limit, or `interrupt`.
    pub fn name(self) -> &'static str {
        match self {
            Cut::States => "max-states",
            Cut::Depth => "max-depth",
            Cut::Time => "time-limit",
            Cut::Memory => "memory-limit",
            Cut::Interrupt => "interrupt",
        }
    }
}

impl fmt::Display for Cut {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// Result for one property of the model.
#[derive(Clone, Debug)]
pub struct PropertyReport<S, A> {
    /// Name of the property in the model.
    pub name: &'static str,
    /// Kind of the property: `always`, `sometimes`, or `eventually`.
    pub expectation: Expectation,
    /// Verdict on the property.
    pub verdict: PropertyVerdict,
    /// Path to a state that violates an `always`, or satisfies a `sometimes`. The path that violates an `eventually`
    /// ends in a state without successors, or in one of its own earlier states. Each path has been executed a second
    /// time, step by step, before it is reported.
    pub path: Option<Path<S, A>>,
}

/// Report of a search.
#[derive(Clone, Debug)]
pub struct Report<S, A> {
    /// Engine that explored the model.
    pub engine: Engine,
    /// Number of threads that explored the model.
    pub threads: usize,
    /// Verdict on the whole search.
    pub verdict: Verdict,
    /// Results for all properties, in the model's order.
    pub properties: Vec<PropertyReport<S, A>>,
    /// Number of distinct states, initial ones included.
    pub distinct: u64,
    /// Number of distinct states that were explored and stored. Each other state differs from one of these
    /// only in the names of interchangeable actors ([`Options::symmetry`](super::options::Options::symmetry)).
    pub explored: u64,
    /// Number of possible renamings of the interchangeable actors. States that differ only by such a renaming
    /// were explored once. 1 if all distinct states were explored.
    pub renamings: usize,
    /// Number of generated states, repetitions and initial ones included.
    pub generated: u64,
    /// Greatest number of steps from an initial state at which a state was found.
    pub depth: u32,
    /// Whether every reachable state was explored.
    pub complete: bool,
    /// Limit that ended the search. `None` if everything was explored, or if the search ended at a violation.
    pub cut: Option<Cut>,
    /// Wall-clock time of the search.
    pub elapsed: Duration,
    /// For each kind of action that was taken, an example and the number of times. A kind may occur more than
    /// once in this list. Empty unless [`Options::coverage`](super::options::Options::coverage) is set.
    pub coverage: Vec<(A, u64)>,
    /// Whether states were distinguished with certainty, and not by fingerprints.
    pub exact: bool,
    /// Probability that two different states shared a fingerprint, so that one was not explored.
    pub collision_probability: f64,
}

impl<S, A> Report<S, A> {
    /// Whether all states were explored and no `always` property is violated. These statements are wrong if the search
    /// has removed messages that still had an effect.
    pub(crate) fn shows_no_mistake(&self) -> bool {
        let has_path = |p: &PropertyReport<S, A>| p.path.is_some();
        self.complete
            && !self.properties.iter().any(|p| p.expectation == Expectation::Always && has_path(p))
    }

    /// Turns each verdict that needs a complete search into "inconclusive", because the search ended before it had
    /// verified that obsolete messages have no effect. `cut` is the reason for this end.
    pub(crate) fn left_open(mut self, cut: Option<Cut>) -> Self {
        for property in &mut self.properties {
            property.verdict = judge(&property.expectation, property.path.is_some(), false);
        }
        Report { verdict: Verdict::Inconclusive, complete: false, cut, ..self }
    }

    /// Turns the verdicts on these properties into "inconclusive", unless they have a path.
    pub(crate) fn undecided(mut self, names: &[&str]) -> Self {
        for property in self.properties.iter_mut().filter(|one| names.contains(&one.name)) {
            property.verdict = judge(&property.expectation, property.path.is_some(), false);
        }
        Report {
            verdict: overall(self.properties.iter().map(|one| one.verdict), self.complete),
            ..self
        }
    }

    /// Returns the first violated property that has a counterexample, in the model's order.
    pub fn counterexample(&self) -> Option<(&'static str, &Path<S, A>)> {
        self.properties
            .iter()
            .filter(|property| property.verdict == PropertyVerdict::Violated)
            .find_map(|property| Some((property.name, property.path.as_ref()?)))
    }

    /// Converts the paths and actions of the report with these functions.
    pub fn map<T, B>(
        self,
        mut path: impl FnMut(Path<S, A>) -> Path<T, B>,
        mut action: impl FnMut(A) -> B,
    ) -> Report<T, B> {
        let properties = self.properties.into_iter().map(|property| PropertyReport {
            name: property.name,
            expectation: property.expectation,
            verdict: property.verdict,
            path: property.path.map(&mut path),
        });
        Report {
            properties: properties.collect(),
            engine: self.engine,
            threads: self.threads,
            verdict: self.verdict,
            distinct: self.distinct,
            explored: self.explored,
            renamings: self.renamings,
            generated: self.generated,
            depth: self.depth,
            complete: self.complete,
            cut: self.cut,
            elapsed: self.elapsed,
            coverage: self.coverage.into_iter().map(|(a, times)| (action(a), times)).collect(),
            exact: self.exact,
            collision_probability: self.collision_probability,
        }
    }

    /// Returns the result for the property with this name.
    pub fn property(&self, name: &str) -> Option<&PropertyReport<S, A>> {
        self.properties.iter().find(|property| property.name == name)
    }
}

/// Derives the verdict on a property from the facts: whether the search has found a path, and
/// whether the search was exhaustive.
pub(crate) fn judge(expectation: &Expectation, has_path: bool, complete: bool) -> PropertyVerdict {
    match (expectation, has_path, complete) {
        (Expectation::Eventually, ..) => PropertyVerdict::Inconclusive,
        (Expectation::Sometimes, true, _) => PropertyVerdict::Reached,
        (Expectation::Sometimes, false, true) => PropertyVerdict::Violated,
        (_, true, _) => PropertyVerdict::Violated,
        (_, false, true) => PropertyVerdict::Holds,
        (_, false, false) => PropertyVerdict::Inconclusive,
    }
}

/// Derives the verdict on a search from the verdicts on its properties.
pub(crate) fn overall(verdicts: impl Iterator<Item = PropertyVerdict>, complete: bool) -> Verdict {
    let mut verdict = if complete { Verdict::Holds } else { Verdict::Inconclusive };
    for property in verdicts {
        match property {
            PropertyVerdict::Violated => return Verdict::Violated,
            PropertyVerdict::Inconclusive => verdict = Verdict::Inconclusive,
            PropertyVerdict::Holds | PropertyVerdict::Reached => {}
        }
    }
    verdict
}

/// Restores the types of the states and actions in the report on an erased model.
pub(crate) fn typed_report<S: Clone + 'static, A: Clone + 'static>(
    report: Report<Complete, Complete>,
) -> Report<S, A> {
    let event = |Complete(part): Complete| part.get::<A>().clone();
    let state = |Complete(part): Complete| part.get::<S>().clone();
    let path = |path: Path<Complete, Complete>| Path {
        initial: state(path.initial),
        steps: path.steps.into_iter().map(|(taken, after)| (event(taken), state(after))).collect(),
    };
    report.map(path, event)
}
