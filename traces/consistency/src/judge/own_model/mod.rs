//! Judges a history by a user's own model, which runs in another process and may be written in any language.
//!
//! The history comes from `history::verbatim`, so nothing here knows what an operation or a state means.

mod conversation;
mod introduction;
mod model;
mod object;
mod steps;

use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;

use history::{Format, Function, History, Outcome, verbatim};

use self::introduction::Operations;
use self::model::Declaration;
use self::object::Object;
use self::steps::Steps;
use super::{
    Answer, Judge, JudgeOptions, Judgement, KeyStates, Misuse, Numbered, StateChange, Weaker,
    has_failed, unjudged,
};
use linearize::common::budget::Budget;
use linearize::{Contradiction, Core, Entry, Level, Limits};

pub use introduction::Unfit;
pub use model::{Model, ModelFailure};

/// Time that a model has to describe the states of one key, or the operations of a core. They only illustrate a verdict
/// that the user is waiting for.
const DESCRIBING_TIME: Duration = Duration::from_secs(2);

/// A model as the judge of one history and its parts.
pub struct ModelJudge {
    model: Arc<Model>,
    operations: Operations,
    declared: Declaration,
    steps: Mutex<Steps>,
}

impl ModelJudge {
    /// Shows the operations to the model, and stores its keys and descriptions in `history`.
    ///
    /// # Errors
    /// See [`Unfit`].
    pub fn new(
        model: &Arc<Model>,
        history: &mut History,
        options: &JudgeOptions<'_>,
    ) -> Result<ModelJudge, Unfit> {
        let budget = model::budget(options);
        let declared = model.begin(&budget)?;
        introduction::check_outcomes(history, &declared)?;
        Ok(ModelJudge {
            model: Arc::clone(model),
            operations: introduction::introduce(model, history, &budget)?,
            steps: Mutex::new(Steps::new(&declared.initial)),
            declared,
        })
    }

    /// Warns of pending operations that no state has allowed. The model may take their missing output for a wrong one.
    pub fn warn_of_refusals(&self, history: &mut History) {
        let allowed = self.steps.lock().unwrap_or_else(PoisonError::into_inner).allowed();
        for place in 0..history.operations.len() {
            let one = &history.operations[place];
            if one.outcome == Outcome::Pending
                && allowed.get(&verbatim::number(one)) == Some(&false)
            {
                history.notice(place, "the model refused this pending operation in every state; does it expect an output?");
            }
        }
    }

    /// Asks a kit for the user's values of these operations. At a limit, the others keep the kit's numbers.
    pub fn ask_for_originals(&self, history: &mut History, places: &[u32]) {
        let limits = Limits { time: Some(DESCRIBING_TIME), ..Limits::default() };
        let budget = Budget::new(&limits, None);
        let _ = introduction::ask_for_originals(&self.model, history, places, &budget);
    }

    /// Frees the memory of the cached steps.
    pub fn forget(&self) {
        *self.steps.lock().unwrap_or_else(PoisonError::into_inner) =
            Steps::new(&self.declared.initial);
    }

    fn object<'a>(&'a self, history: &'a History, budget: Budget<'a>) -> Object<'a> {
        let ModelJudge { model, operations, steps, .. } = self;
        Object {
            model,
            operations,
            steps,
            has_chains: self.declared.has_chains,
            history,
            budget,
            stopped: OnceLock::new(),
        }
    }

    fn numbered<R>(
        &self,
        object: &Object<'_>,
        level: Level,
        work: impl FnOnce(&Numbered<'_>) -> R,
    ) -> R {
        let history = object.history;
        let all = history.operations.iter().zip(0..);
        let judged = all.filter(|(one, _)| self.declared.takes_failed || !has_failed(one));
        let judged = judged.map(|(one, place)| {
            let operation = verbatim::number(one);
            (Entry { call: one.call, end: one.end(), operation, version: 0 }, place)
        });
        let (entries, places): (_, Vec<u32>) = judged.unzip();
        let mut numbered = Numbered::new(object, entries, &places, history);
        // Porcupine needs no `ClientId`, so equal ones do not show an order.
        if history.format == Format::PorcupineKv && level == Level::Linearizable {
            numbered.processes.clear();
        }
        work(&numbered)
    }
}

impl Judge for ModelJudge {
    fn name(&self) -> &'static str {
        "model"
    }

    fn summary(&self) -> &'static str {
        "your own model"
    }

    fn functions(&self) -> &'static [Function] {
        &[]
    }

    fn named_functions(&self) -> &'static [&'static str] {
        &[]
    }

    fn is_absent_at_first(&self) -> bool {
        false
    }

    fn judge(&self, history: &History, options: &JudgeOptions<'_>) -> Result<Judgement, Misuse> {
        let mut judgement = self.decide(history, options)?;
        if let Some(core) =
            judgement.contradiction.as_ref().and_then(|found| self.core(history, found, options))
        {
            judgement.answer = Answer::NotLinearizable(core);
        }
        Ok(judgement)
    }

    fn decide(&self, history: &History, options: &JudgeOptions<'_>) -> Result<Judgement, Misuse> {
        let object = self.object(history, model::budget(options));
        let judgement = self.numbered(&object, options.level, |all| all.decide(options))?;
        if let Answer::Unknown(_) = judgement.answer {
            return Ok(judgement);
        }
        Ok(match object.stopped.get().copied().or_else(|| object.repeat().err()) {
            None => judgement,
            Some(reason) => {
                unjudged(Answer::Unknown(reason), history, history.operations.len(), options.level)
            }
        })
    }

    fn core(
        &self,
        history: &History,
        contradiction: &Contradiction,
        options: &JudgeOptions<'_>,
    ) -> Option<Core> {
        let limits = Limits { time: Some(options.core_time), ..options.limits.clone() };
        let object = self.object(history, Budget::new(&limits, Some(&options.attention.interrupt)));
        let find = |all: &Numbered<'_>| all.core(contradiction, options.core_time, options);
        let core = self.numbered(&object, Level::Linearizable, find);
        object.stopped.get().is_none().then_some(core)
    }

    fn weaker(&self, _: &History, _: &JudgeOptions<'_>) -> Vec<(Level, Weaker)> {
        Vec::new()
    }

    fn states(&self, history: &History, orders: &[Vec<u32>]) -> Option<KeyStates> {
        let limits = Limits { time: Some(DESCRIBING_TIME), ..Limits::default() };
        let object = self.object(history, Budget::new(&limits, None));
        let (mut states, mut changes) = (vec![0], Vec::new());
        for &operation in orders.iter().flatten() {
            let number = verbatim::number(&history.operations[operation as usize]);
            let before = states.len() - 1;
            let next = object.after(states[before], number)?;
            if next != states[before] {
                states.push(next);
            }
            changes.push(StateChange {
                operation,
                before: before as u32,
                after: states.len() as u32 - 1,
            });
        }
        Some(KeyStates { states: object.describe(&states).ok()?, changes, unexplained: None })
    }
}
