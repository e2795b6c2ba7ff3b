//! The report of `compare`, with its verdicts.

use checker::search::PropertyVerdict;
use checker::system::Kind;
use registry::{CheckReport, Instance, Listed};

use crate::protocols::args::CompareArgs;
use crate::shared::runtime::error::Exit;

/// The results of several scopes of one protocol.
pub(super) struct CompareReport<'a> {
    /// Name of this program, for commands that a user can type.
    pub(super) program: String,
    pub(super) args: &'a CompareArgs,
    pub(super) protocol: &'static dyn Listed,
    /// The results in the order of the scopes in `args`. After Ctrl-C, the last scopes have none.
    pub(super) compared: Vec<ComparedScope>,
}

/// A scope that was explored, with its result.
pub(super) struct ComparedScope {
    pub(super) instance: Box<dyn Instance>,
    pub(super) checked: CheckReport,
}

/// The verdict on a property in one scope, and the number of steps in the path that shows this verdict.
pub(super) struct Answer {
    verdict: PropertyVerdict,
    /// Least number of steps to a state that violates or reaches the property; `None` if no such state was found.
    pub(super) steps: Option<usize>,
}

impl CompareReport<'_> {
    /// Returns the verdict on the scope at this position of the command line.
    pub(super) fn verdict_on(&self, index: usize) -> Exit {
        match self.compared.get(index) {
            Some(one) if one.instance.is_wrong(&one.checked) => Exit::Violated,
            Some(one) if one.checked.report.complete => Exit::Holds,
            _ => Exit::Inconclusive,
        }
    }
}

impl ComparedScope {
    /// Returns the verdict on the property `name`, or `None` if this scope has no such property.
    pub(super) fn answer(&self, name: &str) -> Option<Answer> {
        let property = self.checked.report.property(name)?;
        let steps = property.path.as_ref().map(|path| path.len() - self.checked.prefix_steps);
        Some(Answer { verdict: property.verdict, steps })
    }
}

impl Answer {
    /// Says whether an `always` property holds, or whether a `sometimes` property is reached.
    pub(super) fn word(&self, kind: Kind) -> &'static str {
        match (kind, self.verdict) {
            (_, PropertyVerdict::Holds) => "holds",
            (_, PropertyVerdict::Reached) => "yes",
            (Kind::Always, PropertyVerdict::Violated) => "violated",
            (Kind::Sometimes, PropertyVerdict::Violated) => "no",
            _ => "unknown",
        }
    }
}
