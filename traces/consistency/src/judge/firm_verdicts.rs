//! Applies the rule of `history::guesses` for callers that have only single operations and one set of options.

use history::History;
use history::guesses::{Guesses, Judged};

use super::{Answer, Judge, JudgeOptions, Judgement, Refusal, decide_as};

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
