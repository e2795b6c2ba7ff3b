//! Applies the rule of `history::guesses` for callers that have only single operations and one set of options.

use history::History;
use history::guesses::{Guesses, Judged};

use super::choose_object::by_first_fitting;
use super::{Answer, Judge, JudgeOptions, Judgement, Refusal, decide_as};

/// Judges a recording by the object called `name`. Without a name, judges it by the object that the recording
/// names, or else by the first of `objects` that allows all recorded operations. If the recording keeps the
/// consistency level, but no write was acknowledged, the answer is
/// [`Answer::Weakened`], because a recording without writes proves nothing. The same holds without
/// an answered read, and if a guess of the reader can have decided the verdict.
///
/// If a recording in Quorate's own format does not state an initial value, this function stores the value that
/// it assumes, 0 or nil, in `history`.
///
/// # Errors
/// Returns an error if there is no object with this name, or if no object allows all recorded operations.
pub fn judge_as(
    objects: &[&'static dyn Judge],
    name: Option<&str>,
    history: &mut History,
    options: &JudgeOptions<'_>,
) -> Result<(&'static dyn Judge, Judgement), Refusal> {
    let judge = |history: &mut History| {
        by_first_fitting(objects, name, history, &|object, history| object.judge(history, options))
    };
    firmly(objects, name, history, options, judge)
}

/// Takes the verdict of `decide`, which uses `objects` and `name`. If a guess can have decided it, the answer becomes
/// [`Answer::Weakened`], and the history gets the doubt.
///
/// # Errors
/// `decide` has refused the history.
pub fn firmly(
    objects: &[&'static dyn Judge],
    name: Option<&str>,
    history: &mut History,
    options: &JudgeOptions<'_>,
    decide: impl FnOnce(&mut History) -> Result<(&'static dyn Judge, Judgement), Refusal>,
) -> Result<(&'static dyn Judge, Judgement), Refusal> {
    let conventions = history.conventions;
    let (object, judgement) = decide(history)?;
    let holds = match judgement.answer {
        Answer::Linearizable(_) => true,
        Answer::NotLinearizable(_) => false,
        _ => return Ok((object, judgement)),
    };
    let retrial = |other| is_explained(objects, name, other, options);
    let mut judged = Judged::new(history, conventions, Some(object.name()), holds);
    judged.is_object_named |= name.is_some();
    let Some(doubt) = Guesses::of(judged).why_inconclusive(&retrial) else {
        return Ok((object, judgement));
    };
    history.why_inconclusive = Some(doubt);
    Ok((object, judgement.withdrawn(Answer::Weakened)))
}

/// Checks another reading of a history. One that the object does not allow explains nothing.
pub fn is_explained(
    objects: &[&'static dyn Judge],
    name: Option<&str>,
    mut history: History,
    options: &JudgeOptions<'_>,
) -> Option<bool> {
    decide_as(objects, name, &mut history, options)
        .map_or(Some(false), |(_, judgement)| judgement.answer.is_explained())
}
