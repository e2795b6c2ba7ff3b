//! Finds the reason for a verdict, and everything else that the report says about it. All of this shares the time
//! that the plan allows after a verdict, and the most useful part comes first.

use std::time::{Duration, Instant};

use consistency::judge::{Answer, Weaker};
use linearize::{Level, Reason};

use super::other_conventions::{self, Retrial};
use super::plan::Plan;
use super::{initial_values, own_model};
use crate::shared::progress;
use crate::traces::output::contradiction_explanation::describe;
use crate::traces::output::{Operations, Undone};

/// Explains a verdict that `took` this long. Judges the weaker levels only if `shows_weaker`.
pub(super) fn explain(plan: &Plan, judged: &mut Operations, took: Duration, shows_weaker: bool) {
    progress::during("explaining the verdict", || match &plan.model {
        Some(model) => own_model::explain(model, plan, judged, took),
        None => add_reasons(plan, judged, took, shows_weaker),
    });
    let Operations { judgement, reason, remarks, .. } = judged;
    let is_large = matches!(&judgement.answer, Answer::NotLinearizable(core) if !core.is_minimal);
    let lacks_line = reason.as_ref().is_some_and(|reason| reason.first_unexplained.is_none());
    let is_late = |(_, weaker): &(Level, Weaker)| *weaker == Weaker::Unknown(Reason::Time);
    let undone = [
        (lacks_line, Undone::FirstViolation),
        // More time rarely helps a model, whose search grows exponentially once operations become pending.
        (is_large && plan.model.is_none(), Undone::MinimalCore),
        (judgement.weaker.iter().any(is_late), Undone::WeakerLevels),
    ];
    remarks.undone.extend(undone.into_iter().filter(|(is, _)| *is).map(|(_, undone)| undone));
    remarks.undone.sort_unstable();
}

fn add_reasons(plan: &Plan, judged: &mut Operations, took: Duration, shows_weaker: bool) {
    let Operations { history, object, judgement, reason, remarks, .. } = judged;
    let (began, time) = (Instant::now(), plan.explain_time(took));
    let left = || time.saturating_sub(began.elapsed());
    let limits = plan.limits(history.operations.len(), None);
    *reason =
        explanations::explain(judgement, *object, history, &plan.options(&limits, time), describe);

    // Leaves half of the rest for the weaker levels, if there are any.
    let is_violated = matches!(judgement.answer, Answer::NotLinearizable(_));
    let share = Some(if is_violated { left() / 2 } else { left() });
    let retrial = Retrial { plan, object: *object, began: Instant::now(), time: share };
    other_conventions::compare(&retrial, history, &judgement.answer, remarks);
    if is_violated && history.is_initial_assumed && !plan.args.any_initial {
        match initial_values::better_initial(&retrial, history, judgement) {
            Some(option) => remarks.better_initial = option,
            None => remarks.undone.push(Undone::InitialValues),
        }
    }
    // With --any-initial, the weaker levels could be kept with other initial values than the assumed ones.
    if shows_weaker && !plan.args.any_initial {
        judgement.judge_weaker(*object, history, &plan.options(&limits, left()));
    }
}
