//! Keeps a failure that does not always recur from being retried away. Before `ties.rs` discards a result, the
//! invariants judge it, as if it had come in the run that first took its step. After a harmful one the runs go on, because
//! they may still find a counterexample that recurs, but they cannot pass.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, OnceLock};

use checker::fingerprint::{Fingerprint, fingerprint};
use rustc_hash::FxHashMap;

use super::node::{Harm, Node, Step, StepOutcome};
use super::second_look::labels;
use super::session::{Difference, Trouble};
use super::{NoOutcome, Servers};
use crate::adapter::effects::Effects;
use crate::adapter::input::{Input, name};
use crate::adapter::shown::Shown;
use crate::error::{Cause, Error};
use crate::threads::lock;

/// How often a failure outside of any run has to recur, before it is left to the runs to find it again.
const RECURRENCES: usize = 3;

const REMARK: &str = "the failure does not always recur: the same steps have also ended without it";

/// Discarded results of the steps that no run has finished yet, by the step's state and event.
pub(super) type Unjudged = FxHashMap<Fingerprint, Vec<(Arc<Shown>, Arc<Effects>)>>;

impl Servers {
    /// Judges the result that has caused this trouble, before its step is tried again.
    pub(super) fn discard(&self, trouble: &Trouble) {
        let failed = |error| format!("failed: {error}");
        let (step, result) = match trouble {
            Trouble::Changed(step) => {
                let StepOutcome { node, effects } = &step.outcome;
                let result = (Arc::clone(&node.shown), Arc::clone(effects));
                (&**step, node.error().map(failed).map_or(Ok(result), Err))
            }
            Trouble::Differs(difference) => {
                let Difference { step, answer, .. } = &**difference;
                if self.harm_of(&step.outcome).is_some() {
                    self.launcher.note(REMARK);
                }
                let result = answer.as_ref().map_err(|how| format!("failed: the adapter {how}"));
                let result = result.and_then(|answer| match &answer.error {
                    Some(error) => Err(failed(error)),
                    None => match self.shown(answer, &step.from.shown) {
                        Ok(shown) => Ok((shown, Arc::clone(&answer.effects))),
                        Err(reason) => Err(format!("gave a wrong answer: {reason}")),
                    },
                });
                (step, result)
            }
            _ => return,
        };
        let how = match (result, step.outcome.node.harm.get()) {
            (Err(how), _) => self.reports_errors.then_some(how),
            (Ok((shown, effects)), Some(harm)) => harm(&shown, &effects),
            (Ok(result), None) => {
                lock(&self.unjudged).entry(key(step)).or_default().push(result);
                None
            }
        };
        keep(how, step, &self.launcher.discarded_failure);
    }

    /// Learns how to judge the results of the step to `node`, and judges those so far.
    pub(crate) fn judge_results(&self, node: &Node, harm: Harm) {
        let Some(step) = node.last_step() else { return };
        let harm = node.harm.get_or_init(|| harm);
        keep(self.harm_of(&step.outcome), &step, &self.launcher.first_failure);
        let others = lock(&self.unjudged).remove(&key(&step)).unwrap_or_default();
        let how = others.iter().find_map(|(shown, effects)| harm(shown, effects));
        keep(how, &step, &self.launcher.discarded_failure);
    }

    fn harm_of(&self, StepOutcome { node, effects }: &StepOutcome) -> Option<String> {
        match node.error() {
            Some(error) => self.reports_errors.then(|| format!("failed: {error}")),
            None => node.harm.get()?(&node.shown, effects),
        }
    }

    /// Takes a state that was reached outside of any run, and how it has `failed` by its own account. Such a failure has
    /// to recur in new processes, and the other invariants judge the state when a run takes the same step.
    pub(crate) fn hand_over(&self, node: &Node, failed: Option<String>) -> Result<(), NoOutcome> {
        if let Some(step) = node.last_step().filter(|_| node.error().is_none()) {
            let result = (Arc::clone(&node.shown), Arc::clone(&step.outcome.effects));
            lock(&self.unjudged).entry(key(&step)).or_default().push(result);
        }
        // A hang takes long, and has been repeated already.
        let Some(how) = &failed.filter(|_| !self.has_hung.load(Relaxed)) else { return Ok(()) };
        let way = node.way();
        let repeat = |_| self.new_session()?.repeat(&way, 0, &self.declaration);
        (0..RECURRENCES).try_for_each(repeat).map_err(|trouble| match (trouble, way.last()) {
            (Trouble::Differs(_), Some(step)) => failure(how, &step.from, &step.input).into(),
            (trouble, _) => self.explain(trouble, &way),
        })
    }
}

fn keep(how: Option<String>, step: &Step, first: &OnceLock<Error>) {
    if let Some(how) = how {
        first.get_or_init(|| failure(&how, &step.from, &step.input));
    }
}

pub(super) fn key(step: &Step) -> Fingerprint {
    fingerprint(&(step.from.print, &step.input))
}

/// Describes a failure in the step from `from`. `how` continues the name of the server.
pub(super) fn failure(how: &str, from: &Node, input: &Input) -> Error {
    let (server, way) = (name(from.server), from.way());
    let steps = labels(way.iter().map(|step| &step.input).chain([input]));
    Error::adapter(
        format!("a failure does not always recur: {server} {how}\n  steps of {server}  {steps}"),
        "look for a race, something that `start` does not reset, or a lack of memory; --answer-time gives a slow \
         adapter more time",
    )
    .caused_by(Cause::SporadicFailure)
}
