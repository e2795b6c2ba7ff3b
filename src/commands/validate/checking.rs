//! Checks a history: against its level, as single operations or as transactions, and against the guarantees of its
//! store. Only then is a violation explained, because explaining may use up the time.

use std::time::Instant;

use checker::linearize::Level;
use models::isolation::{OBJECT, Undecided, Verdict};
use models::judge::Answer;
use traces::directory::RecordingFiles;
use traces::{History, Outcome};

use super::plan::Plan;
use super::{judging, reasoning, transactions};
use crate::output::validate::{Judged, Recording, Survey, Transactions};
use crate::runtime::error::{Failure, Kind};

/// `is_in_full` says that the report will have more than one line.
pub(super) fn check(
    plan: &Plan<'_>,
    (files, mut history): (&RecordingFiles, History),
    is_in_full: bool,
) -> Result<Recording, Failure> {
    let (began, missing) = (Instant::now(), files.missing());
    if missing.lacks_lines {
        // The calls behind the last recorded return would look like an outage.
        let returned = history.operations.iter().filter(|one| one.outcome != Outcome::Pending);
        let last = returned.map(traces::Operation::end).max();
        history.annotations.until = last.into_iter().chain(history.annotations.until).min();
    }
    let survey = |history: &History, object: &str| {
        Survey::of(history, object, &plan.since(began).with_grace().stop())
    };
    let recording = |survey, judged: Box<dyn Judged>| Recording {
        files: files.clone(),
        judged,
        survey,
        missing: missing.clone(),
        was_interrupted: plan.was_interrupted,
        began: plan.context.began,
        memory_limit: plan.memory_limit,
    };
    let of_transactions = |mut judged: Transactions| {
        if judged.result() == Verdict::Unknown(Undecided::WrongOrder) {
            return Err(wrong_order("it does not explain the transactions"));
        }
        let survey = survey(&judged.history, OBJECT);
        transactions::explain(plan, &mut judged);
        Ok(recording(survey, Box::new(judged)))
    };
    if transactions::are_wanted(plan, &history)? {
        return of_transactions(transactions::judge(plan, history)?);
    }
    let is_usual = plan.object.is_none() && plan.level == Level::Linearizable;
    let whole = (is_usual && history.has_split_transactions()).then(|| history.clone());
    let mut judged = judging::judge(plan, history)?;
    let took = began.elapsed();
    match (whole, &judged.decision.judgement.answer) {
        (_, Answer::Contradictory(mistake)) => return Err(wrong_order(mistake)),
        // A report of etcd is judged key by key first, which also covers failed conditions. If that finds no
        // violation, its transactions over several keys are judged as a whole.
        (Some(whole), answer @ (Answer::Linearizable(_) | Answer::Weakened)) => {
            let isolated = transactions::judge(&plan.since(began), whole)?;
            if isolated.result() == Verdict::Broken || matches!(answer, Answer::Weakened) {
                return of_transactions(isolated);
            }
        }
        _ => {}
    }
    let survey = survey(&judged.history, judged.object.name());
    reasoning::explain(plan, &mut judged, took, is_in_full);
    Ok(recording(survey, Box::new(judged)))
}

fn wrong_order(mistake: &str) -> Failure {
    let what = format!("internal error: an engine returned a wrong order: {mistake}");
    Failure::new(Kind::Internal, what)
        .hint("this is a bug in this program; please report it with the recording")
}
