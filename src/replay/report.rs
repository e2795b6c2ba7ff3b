//! The report of `replay` on a counterexample, with its verdict.

use std::path::Path;

use adapter::{PROMPT_PROGRESS, Rerun};
use checker::system::Kind;
use registry::{Instance, LassoView, LoopView, Replayed, SavedCounterexample};

use crate::shared::runtime::command_context::Registry;
use crate::shared::runtime::error::Exit;

/// What the steps of a saved counterexample have shown when they were executed again.
pub(super) struct ReplayReport<'a> {
    pub(super) registry: Registry,
    /// The file that has the steps.
    pub(super) file: &'a Path,
    pub(super) instance: &'a dyn Instance,
    pub(super) replayed: &'a Replayed,
    /// The same path with its loop, if it is about liveness.
    pub(super) lasso: Option<&'a LassoView>,
    /// How real code or a design has deviated from the saved steps; `None` for a model.
    pub(super) rerun: Option<&'a Rerun>,
    /// The path in the form in which it is saved.
    pub(super) executed: &'a SavedCounterexample,
    /// The last lines of the text, which say how to look at the steps.
    pub(super) advice: String,
}

impl ReplayReport<'_> {
    /// Whether the steps still violate or reach their property. Code may have been repaired since they were saved.
    pub(super) fn is_confirmed(&self) -> bool {
        self.rerun.is_none_or(|rerun| rerun.is_shown)
    }

    pub(super) fn repeats(&self) -> Option<&LoopView> {
        self.lasso.map(|lasso| &lasso.repeats)
    }

    /// Counts the steps after the scope's script.
    pub(super) fn steps(&self) -> usize {
        self.replayed.path.len() - self.replayed.prefix_steps
    }

    /// A confirmed example is no violation, because a `sometimes` property should be reached. Nor is a loop with a way
    /// out. Slow progress of real code is only a suspicion.
    pub(super) fn verdict(&self) -> Exit {
        let property = self.replayed.property;
        let has_way_out = self.repeats().is_some_and(|repeats| repeats.has_way_out == Some(true));
        match property.kind {
            _ if has_way_out || !self.is_confirmed() => Exit::Holds,
            Kind::Sometimes => Exit::Holds,
            Kind::Always if self.rerun.is_some() && property.name == PROMPT_PROGRESS => {
                Exit::Inconclusive
            }
            Kind::Always => Exit::Violated,
        }
    }
}
