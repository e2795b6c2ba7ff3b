//! Decides what the result of a search says about a protocol. Everything that reports a verdict on an instance gets it
//! from here.

use checker::Verdict;
use checker::search::{PropertyVerdict, Report};
use stateright::Expectation;

use crate::view::{EventView, StateView};

/// Verdict on an instance of a protocol; see [`Instance::judge`](crate::Instance::judge).
///
/// The verdicts in [`CheckReport::report`](crate::CheckReport::report) say only what the search has found. There, a
/// `sometimes` property is violated whenever it is true in no state. Here, it counts as violated only if this is
/// certainly the protocol's fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judgement {
    /// Verdict on the whole instance.
    pub verdict: Verdict,
    /// Names of the violated properties.
    pub violated: Vec<&'static str>,
    /// Names of the `sometimes` properties that are true in no state, but do not count as violated: bounds of the scope
    /// were changed, and a correct protocol may be unable to reach these properties with the new values.
    pub not_reached: Vec<&'static str>,
}

impl Judgement {
    /// Judges the result of a search. `is_excused` says whether it is no violation if a `sometimes` property is never
    /// reached. `is_question` says whether the property with this name is only a question, so that neither answer is a
    /// violation.
    pub(crate) fn of(
        report: &Report<StateView, EventView>,
        is_excused: bool,
        is_question: impl Fn(&'static str) -> bool,
    ) -> Judgement {
        let (mut violated, mut not_reached) = (Vec::new(), Vec::new());
        for property in &report.properties {
            let is_sometimes = property.expectation == Expectation::Sometimes;
            if property.verdict != PropertyVerdict::Violated || is_question(property.name) {
                continue;
            }
            match is_sometimes && is_excused {
                true => not_reached.push(property.name),
                false => violated.push(property.name),
            }
        }
        let is_open =
            report.properties.iter().any(|one| one.verdict == PropertyVerdict::Inconclusive);
        let verdict = match report.verdict {
            Verdict::Violated if violated.is_empty() && is_open => Verdict::Inconclusive,
            // Holds, because only a complete search shows that a property is never reached.
            Verdict::Violated if violated.is_empty() => Verdict::Holds,
            verdict => verdict,
        };
        Judgement { verdict, violated, not_reached }
    }
}
