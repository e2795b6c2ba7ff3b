//! The report of `check --scope all`.

use registry::{Covered, Listed, SavedCounterexample};
use simulation::stages::Stage;

use crate::protocols::check::report::ScopeReport;
use crate::protocols::simulate::report::SimulateReport;
use crate::shared::runtime::command_context::Registry;

/// The results of all scopes of a protocol, and of the random runs after them.
pub(super) struct AllScopesReport<'a> {
    /// Name of this program, for commands that a user can type.
    pub(super) program: String,
    pub(super) registry: Registry,
    pub(super) protocol: &'static dyn Listed,
    /// The scopes that were explored before a violation or Ctrl-C.
    pub(super) scopes: Vec<ScopeReport<'a>>,
    pub(super) impossible: &'a [ImpossibleScope],
    /// Kinds of events that had no effect in any scope.
    pub(super) never_fired: Vec<Covered>,
    /// The stage of the random runs; `None` after a violation, or if the protocol is unfit for them.
    pub(super) random: Option<&'a Stage>,
    /// The report on these runs, unless they were skipped.
    pub(super) simulation: Option<SimulateReport<'a>>,
    /// The path of the first unexpected violation, in a scope or in the random runs.
    pub(super) saved: Option<&'a SavedCounterexample>,
}

/// A scope that cannot be explored with the given bounds or bug.
#[derive(serde::Serialize)]
pub(super) struct ImpossibleScope {
    pub(super) scope: &'static str,
    pub(super) reason: String,
}

impl<'a> AllScopesReport<'a> {
    /// Returns the first scope with an unexpected violation.
    pub(super) fn wrong(&self) -> Option<&ScopeReport<'a>> {
        self.scopes.iter().find(|run| run.instance.is_wrong(run.checked))
    }
}
