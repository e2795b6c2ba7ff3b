//! Finds the verdict on a recording, and nothing more.

use std::time::{Duration, Instant};

use consistency::judge::{
    Answer, FirstValues, Judge, Judgement, Misuse, Refusal, decide_as, fitting,
};
use consistency::workloads::Object;
use history::History;
use linearize::Reason;

use super::initial_values;
use super::other_conventions::Retrial;
use super::plan::Plan;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Failure, Kind};
use crate::traces::output::{Operations, Remarks};

pub(super) fn judge(plan: &Plan, mut history: History) -> Result<Operations, Failure> {
    let began = Instant::now();
    let recorded = history.operations.len();
    let mut values =
        plan.args.any_initial.then(|| initial_values::assume(&mut history)).transpose()?;
    let (object, mut judgement) = by_object(plan, &mut history, plan.time_limit)?;
    if let Some(values) = &mut values {
        let retrial = Retrial { plan, object, began, time: plan.time_limit };
        judgement = with_other_initial_values(&retrial, &mut history, values, judgement)?;
    }
    let first_values = values.map_or(0, |values| values.count());
    let remarks = Remarks { first_values, ..Remarks::default() };
    Ok(Operations { history, recorded, object, judgement, reason: None, remarks })
}

/// Assumes other initial values for keys whose operations cannot be explained, and judges again after each
/// change. Stops when the recording is explained, when no initial value explains a key, or when the time is
/// over.
fn with_other_initial_values(
    retrial: &Retrial<'_>,
    history: &mut History,
    values: &mut FirstValues,
    mut judgement: Judgement,
) -> Result<Judgement, Failure> {
    while let Answer::NotLinearizable(_) = judgement.answer {
        match initial_values::change(retrial, history, values, &judgement) {
            Some(true) => judgement = by_object(retrial.plan, history, retrial.left())?.1,
            Some(false) => break,
            None => {
                let answer = Answer::Unknown(retrial.interruption().unwrap_or(Reason::Time));
                return Ok(judgement.withdrawn(answer));
            }
        }
    }
    Ok(judgement)
}

/// Judges the recording within `time`, by the object that the options or the recording name, or else by the first
/// one that has all functions of the recording.
fn by_object(
    plan: &Plan,
    history: &mut History,
    time: Option<Duration>,
) -> Result<(&'static dyn Judge, Judgement), Failure> {
    let (context, objects) = (&plan.context, plan.context.objects);
    let limits = plan.limits(history.operations.len(), time);
    // Judges that cannot stop at the verdict use the time for the explanation here.
    let options = plan.options(&limits, plan.explain_time(Duration::ZERO) / 2);
    decide_as(objects, plan.object.as_deref(), history, &options).map_err(|refusal| match refusal {
        Refusal::Unknown(name) => {
            Failure::new(Kind::UnknownName, format!("there is no object `{name}`"))
                .hint(known_objects(objects))
        }
        Refusal::Unfit => {
            Failure::new(Kind::UnknownName, "no object has all functions of this recording")
                .hint(known_objects(objects))
        }
        Refusal::Misused(object, misuse) => misuse_failure(context, history, object, &misuse),
    })
}

/// Returns a hint that lists the objects.
fn known_objects(objects: &[&dyn Judge]) -> String {
    let names: Vec<_> = objects
        .iter()
        .map(|object| object.name())
        .chain([Object::UniqueIds.name(), Object::Bank.name(), consistency::isolation::OBJECT])
        .collect();
    format!("the objects are {}", names.join(", "))
}

/// Returns the error for a recording with an operation that `object` does not allow. The hint names the
/// objects that would allow all operations.
pub(super) fn misuse_failure(
    context: &Context,
    history: &History,
    object: &str,
    misuse: &Misuse,
) -> Failure {
    let place = misuse.operation.and_then(|place| {
        let line = history.operations.get(place).map(|_| history.line_of(place))?;
        Some(format!("{}:{line}: ", history.file_of(place)?))
    });
    let message = format!("{}{}", place.unwrap_or_default(), misuse.problem);
    let failure = Failure::new(Kind::File, message);
    let others: Vec<_> =
        fitting(context.objects, history).iter().map(|object| object.name()).collect();
    if others.is_empty() || others.contains(&object) {
        failure
    } else {
        let others = others.join(", ");
        failure.hint(format!(
            "the recording was judged as a {object}; these objects allow all its operations: \
             {others}"
        ))
    }
}
