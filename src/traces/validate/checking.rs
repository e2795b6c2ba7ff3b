//! Checks a history: against its level, as single operations or as transactions, and against the guarantees of its
//! store. Only then is a violation explained, because explaining may use up the time.

use std::time::{Duration, Instant};

use consistency::guarantees;
use consistency::isolation::{self, OBJECT, Undecided, Verdict};
use consistency::judge::Answer;
use formats::directory::RecordingFiles;
use history::guesses::{self, Guesses};
use history::{FailedCas, Format, Function, History, Outcome};
use linearize::{Level, Reason};

use super::plan::Plan;
use super::{judging, own_model, reasoning, transactions, workloads};
use crate::shared::progress;
use crate::shared::runtime::error::{Failure, Kind};
use crate::shared::runtime::waiting;
use crate::traces::output::{Judged, Operations, Recording, Survey, Transactions, Workload};

/// `is_in_full` says that the report will have more than one line. The inner error is the limit at which the history was given up.
pub(super) fn check(
    plan: &Plan,
    (files, mut history): (&RecordingFiles, History),
    is_in_full: bool,
) -> Result<Result<Recording, Reason>, Failure> {
    let (began, missing) = (Instant::now(), files.missing());
    if missing.lacks_lines {
        // The calls behind the last recorded return would look like an outage.
        let returned = history.operations.iter().filter(|one| one.outcome != Outcome::Pending);
        let last = returned.map(history::Operation::end).max();
        history.workload_end = last.into_iter().chain(history.workload_end).min();
    }
    let survey = |history: &History, object: &str| {
        Survey::of(history, object, &plan.since(began).with_grace().stop())
    };
    let view = match &plan.model {
        Some(model) => View::Operations(Box::new(own_model::judge(model, plan, history)?)),
        None => match within_limits(plan, history) {
            Ok(view) => view?,
            Err(reason) => return Ok(Err(reason)),
        },
    };
    let (survey, judged): (_, Box<dyn Judged>) = match view {
        View::Transactions(mut judged) => {
            if judged.result() == Verdict::Unknown(Undecided::WrongOrder) {
                return Err(wrong_order("it does not explain the transactions"));
            }
            let survey = survey(&judged.history, OBJECT);
            transactions::explain(plan, &mut judged);
            (survey, judged)
        }
        View::Workload(judged) => {
            (survey(&judged.history, judged.report.options.object.name()), judged)
        }
        View::Operations(mut judged) => {
            if let Answer::Contradictory(mistake) = &judged.judgement.answer {
                return Err(wrong_order(mistake));
            }
            let took = began.elapsed();
            let survey = survey(&judged.history, judged.object.name());
            judged.remarks.losses =
                plan.stop()().is_none().then(|| workloads::losses(plan, &judged)).flatten();
            reasoning::explain(plan, &mut judged, took, is_in_full);
            if files.logs_clock().is_some() && judged.judgement.answer.is_explained() == Some(false)
            {
                // Our own recorder knows what its answers mean.
                judged.remarks.depends_on.clear();
            }
            plan.model.iter().try_for_each(|model| model.check())?;
            (survey, judged)
        }
    };
    Ok(Ok(Recording {
        files: files.clone(),
        judged,
        survey,
        missing,
        was_interrupted: plan.was_interrupted,
        began: plan.context.began,
        memory_limit: plan.memory_limit,
    }))
}

/// Judges on a thread of its own, which is left behind if it overruns a limit. Engines stop by themselves, but they and
/// the objects have phases that cannot, and some histories make these long.
fn within_limits(plan: &Plan, history: History) -> Result<Result<View, Failure>, Reason> {
    let name = history.files.first().map(|span| span.name.clone()).unwrap_or_default();
    let (own, has_transactions) = (plan.clone(), history.has_transactions());
    let work = || waiting::until(plan.overrun(), move || judge_firmly(&own, history));
    match has_transactions {
        true => progress::during("judging transactions", work),
        false => progress::judging(&name, &plan.attention, work),
    }
}

/// The view of a history that decides its verdict.
enum View {
    Operations(Box<Operations>),
    Transactions(Box<Transactions>),
    Workload(Box<Workload>),
}

impl View {
    /// Whether the history is free of violations, if that was decided. It need not prove anything.
    fn is_explained(&self) -> Option<bool> {
        match self {
            View::Operations(single) => single.judgement.answer.is_explained(),
            View::Transactions(whole) => whole.result().is_explained(),
            View::Workload(counted) => Some(counted.report.violations().next().is_none()),
        }
    }

    /// Whether the verdict is a pass or a violation. `None` if it is unknown.
    fn holds(&self) -> Option<bool> {
        self.is_explained().filter(|_| match self {
            View::Operations(single) => !matches!(single.judgement.answer, Answer::Weakened),
            View::Transactions(whole) => !matches!(whole.result(), Verdict::Unknown(_)),
            View::Workload(counted) => {
                !matches!(counted.report.verdict(), consistency::workloads::Verdict::Unknown(_))
            }
        })
    }

    /// Returns the history, and the name of its object if that is built in.
    fn subject(&mut self) -> (&mut History, Option<&'static str>) {
        match self {
            View::Operations(single) => {
                let name = single.built_in_name();
                (&mut single.history, name)
            }
            View::Workload(counted) => {
                (&mut counted.history, Some(counted.report.options.object.name()))
            }
            View::Transactions(whole) => (&mut whole.history, Some(OBJECT)),
        }
    }
}

/// Without `--time-limit`, other readings get this time, and [`TRIALS`] times that of the verdict. They can be much
/// harder than the history itself.
const TIME_FOR_GUESSES: Duration = Duration::from_secs(30);
/// A history may have dozens of guesses, each of which needs a verdict of its own.
const TRIALS: u32 = 100;

/// Judges a history, and makes the verdict unknown if something that was ignored or assumed can have decided it.
fn judge_firmly(plan: &Plan, mut history: History) -> Result<View, Failure> {
    let began = Instant::now();
    let (time, stop) = (plan.time_limit.unwrap_or(TIME_FOR_GUESSES), plan.stop());
    guarantees::question(&mut history, &retrial(plan, time), &|| stop().is_some());
    let conventions = history.conventions;
    let is_rewritten = !history.has_transactions()
        && workloads::question(plan, &history)?.is_none()
        && (plan.args.any_initial || transactions::are_wanted(plan, &history)?);
    let as_read = is_rewritten.then(|| history.clone());
    let mut view = judge(&plan.since(began), history)?;
    let took = began.elapsed();
    let Some(holds) = view.holds() else { return Ok(view) };

    let of_store = match &view {
        View::Operations(single) => workloads::doubt_about_staleness(plan, single),
        _ => None,
    };
    let (history, object) = view.subject();
    let mut judged =
        guesses::Judged::new(as_read.as_ref().unwrap_or(history), conventions, object, holds);
    judged.is_object_named |= plan.object.is_some();
    judged.is_initial_assumed &= !plan.args.any_initial;
    let guesses = Guesses::of(judged);
    let time = plan.since(began).time_limit.unwrap_or(TIME_FOR_GUESSES + took * TRIALS);
    if let Some(doubt) = of_store.or_else(|| guesses.why_inconclusive(&retrial(plan, time))) {
        drop(guesses);
        let mut history = as_read.unwrap_or_else(|| std::mem::take(history));
        history.why_inconclusive = Some(doubt);
        // No engine runs on a history in doubt.
        return judge(&Plan { time_limit: None, ..plan.clone() }, history);
    }
    drop(guesses);
    Ok(view)
}

/// Returns a check for other readings of a history, all of which share `time`.
fn retrial(plan: &Plan, time: Duration) -> impl Fn(History) -> Option<bool> {
    let began = Instant::now();
    let plan = Plan { time_limit: Some(time), explain_time: Some(Duration::ZERO), ..plan.clone() };
    let stop = plan.stop();
    move |history| match stop() {
        Some(_) => None,
        // A reading that the object does not allow explains nothing.
        None => judge(&plan.since(began), history).map_or(Some(false), |view| view.is_explained()),
    }
}

/// Single operations lack what ties the keys of a request together, and transactions lack failed conditions. If the
/// first view lacks something, a pass at the strongest level needs the other view too.
fn judge(plan: &Plan, history: History) -> Result<View, Failure> {
    if let Some(question) = workloads::question(plan, &history)? {
        return Ok(View::Workload(Box::new(workloads::judge(plan, history, question)?)));
    }
    match transactions::are_wanted(plan, &history)? {
        true => transactions_first(plan, history),
        false => operations_first(plan, history),
    }
}

fn operations_first(plan: &Plan, history: History) -> Result<View, Failure> {
    let began = Instant::now();
    let needs_both = plan.level == Level::Linearizable && history.has_split_transactions();
    let copy = needs_both.then(|| history.clone());
    let single = judging::judge(plan, history)?;
    if let Some(copy) = copy.filter(|_| is_explained(&single)) {
        let whole = transactions::judge(&plan.since(began), copy)?;
        // Without a read of what another transaction has changed, nothing ties the keys together.
        let agrees =
            matches!(whole.result(), Verdict::Kept | Verdict::Unknown(Undecided::NothingInferred));
        if !agrees || matches!(single.judgement.answer, Answer::Weakened) {
            return Ok(View::Transactions(Box::new(whole)));
        }
    }
    Ok(View::Operations(Box::new(single)))
}

fn transactions_first(plan: &Plan, history: History) -> Result<View, Failure> {
    let began = Instant::now();
    let copy = loses_evidence_as_transactions(&history).then(|| history.clone());
    let whole = transactions::judge(plan, history)?;
    let is_strongest = whole.options.level == isolation::Level::STRICT_SERIALIZABLE;
    if let Some(copy) = copy.filter(|_| is_strongest && whole.result() == Verdict::Kept) {
        let single = judging::judge(&Plan { object: None, ..plan.since(began) }, copy)?;
        if !is_explained(&single) {
            return Ok(View::Operations(Box::new(single)));
        }
    }
    Ok(View::Transactions(Box::new(whole)))
}

fn is_explained(single: &Operations) -> bool {
    matches!(single.judgement.answer, Answer::Linearizable(_) | Answer::Weakened)
}

/// Whether single operations may say what a key was not, for which transactions have no step.
fn loses_evidence_as_transactions(history: &History) -> bool {
    let is_observed = history.conventions.failed_cas == FailedCas::Observed;
    let is_failed_cas = |one: &history::Operation| {
        one.function == Function::Cas && matches!(one.outcome, Outcome::Failed { .. })
    };
    let are_single =
        !history.has_transactions() && history.header.object.as_deref() != Some(OBJECT);
    history.format == Format::EtcdReport
        || are_single && is_observed && history.operations.iter().any(is_failed_cas)
}

fn wrong_order(mistake: &str) -> Failure {
    let what = format!("internal error: an engine returned a wrong order: {mistake}");
    Failure::new(Kind::Internal, what)
        .hint("this is a bug in this program; please report it with the recording")
}
