//! Lets a user's own model judge a history, and explain a violation.

use std::time::{Duration, Instant};

use consistency::judge::{Answer, Judge, decide_as, states_of_key};
use history::History;
use linearize::Level;

use super::plan::Plan;
use super::running_model::OwnModel;
use crate::shared::progress;
use crate::shared::runtime::error::{Failure, Kind};
use crate::traces::args::JudgingArgs;
use crate::traces::output::contradiction_explanation::describe;
use crate::traces::output::{Operations, Remarks};

pub(super) fn judge(
    model: &OwnModel,
    plan: &Plan,
    mut history: History,
) -> Result<Operations, Failure> {
    let (began, recorded) = (Instant::now(), history.operations.len());
    let limits = plan.limits(recorded, plan.time_limit);
    let judge = model.judge_of(&mut history, &plan.options(&limits, Duration::ZERO))?;
    let name = history.file_of(0).unwrap_or_default().to_owned();
    let limits = plan.limits(recorded, plan.since(began).time_limit);
    let options = plan.options(&limits, Duration::ZERO);
    let decide = || decide_as(&[judge], Some(judge.name()), &mut history, &options);
    let (object, judgement) = progress::judging(&name, &plan.attention, decide)
        .map_err(|refusal| Failure::new(Kind::Internal, refusal.to_string()))?;
    model.check()?;
    if judgement.answer.is_explained() == Some(false) && history.pending() > 0 {
        judge.warn_of_refusals(&mut history);
    }
    Ok(Operations {
        history,
        recorded,
        object,
        judgement,
        reason: None,
        remarks: Remarks::default(),
    })
}

/// Finds the states before a violation, and then its core. The verdict `took` this long.
pub(super) fn explain(model: &OwnModel, plan: &Plan, judged: &mut Operations, took: Duration) {
    let Operations { history, object, judgement, reason, remarks, .. } = judged;
    let Answer::NotLinearizable(core) = &judgement.answer else { return };
    // Finding the first operation that does not fit takes several searches like that of the verdict.
    let usual = plan.explain_time(took);
    let has_limit = plan.explain_time.or(plan.time_limit).is_some();
    let time = if has_limit { usual } else { usual * 4 };
    let began = Instant::now();
    let key = core.operations.last().and_then(|&place| history.operations[place as usize].key);
    let places = history.operations.iter().zip(0..).filter(|(one, _)| one.key == key);
    let places = Vec::from_iter(places.map(|(_, place)| place));
    let limits = plan.limits(history.operations.len(), Some(time));
    remarks.states = states_of_key(*object, history, &places, &plan.options(&limits, time));
    let left =
        if has_limit { time.saturating_sub(began.elapsed()) } else { usual + began.elapsed() };
    let options = plan.options(&limits, left);
    *reason = explanations::explain(judgement, *object, history, &options, describe);
    if let Answer::NotLinearizable(core) = &judgement.answer {
        model.restore_values(history, &core.operations);
    }
}

/// Refuses the options that say what operations mean, which would have no effect.
pub(super) fn refuse_other_options(plan: &Plan) -> Result<(), Failure> {
    let JudgingArgs { time, explain_time, memory, level, witness, reports, .. } =
        (*plan.args).clone();
    let allowed = JudgingArgs {
        time,
        explain_time,
        memory,
        level,
        witness,
        reports,
        ..JudgingArgs::default()
    };
    if allowed != *plan.args || plan.object.is_some() {
        let message = "a model alone says what operations mean, so the options for objects, formats, conventions \
                       and logs cannot be used with it";
        return Err(Failure::new(Kind::Usage, message)
            .hint("a model allows --level, --separately, the limits and the reports"));
    }
    if plan.isolation.is_some() || !matches!(plan.level, Level::Linearizable | Level::Sequential) {
        return Err(Failure::new(
            Kind::Usage,
            "with a model, --level is linearizable or sequential",
        ));
    }
    Ok(())
}
