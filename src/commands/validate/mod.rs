//! `validate`: judges whether recordings of real operations are linearizable, or satisfy another consistency
//! level.
//!
//! The options are worked out once, into a [`Plan`]. Five steps follow, each of which takes the plan and the
//! result of the step before it: `finding`, and for each recording `reading`, `judging`, `reasoning` and `telling`.
//! For transactions, `verdict` takes `transactions` instead of `judging` and `reasoning`.
//! With `--protocol`, `servers` holds the logs of servers against a model.

mod finding;
mod initial_values;
mod judging;
mod other_conventions;
mod plan;
mod reading;
mod reasoning;
pub(crate) mod servers;
mod telling;
mod transactions;
#[cfg(feature = "explore")]
pub(crate) mod uploads;
mod verdict;

use std::sync::atomic::Ordering;
use std::time::Instant;

use checker::linearize::Reason;
use traces::directory::RecordingFiles;

use crate::args::ValidateArgs;
use crate::files::ResultFile;
use crate::files::{file_kinds, junit};
use crate::runtime::command_context::Context;
use crate::runtime::error::{Exit, Failure, Kind};
use crate::runtime::interrupt;
use crate::{files, output};
pub(crate) use plan::Plan;
use reading::Read;
use telling::{Outcome, Verdicts};

pub(crate) fn run(context: &Context, args: &ValidateArgs) -> Result<Exit, Failure> {
    let plan = Plan::new(context, args);
    files::check_all_writable(&[
        (&plan.witness, ResultFile::Witness),
        (&plan.report, ResultFile::Page),
        (&plan.junit, ResultFile::Junit),
    ])?;
    if args.any_initial && args.level.is_some() && plan.isolation.is_none() {
        let message = "the argument '--any-initial' cannot be used with a consistency level of single operations";
        return Err(Failure::new(Kind::Usage, message).hint("leave --level out, or give --initial"));
    }
    if args.protocol.is_none() {
        plan.paths
            .iter()
            .try_for_each(|path| file_kinds::refuse_counterexample(path, &context.program()))?;
    }
    interrupt::end_judging_on_ctrl_c(&plan.attention)?;
    let advised = |failure: Failure| match servers::advice(&plan.paths) {
        Some(advice) if failure.kind == Kind::File => failure.hint(advice),
        _ => failure,
    };
    let Verdicts { exit, text, cases } = match &args.protocol {
        Some(protocol) => servers::judge_all(&plan, protocol)?,
        None => judge_all(&plan).map_err(advised)?,
    };
    output::print(&text)?;
    if exit == Exit::Violated
        && args.protocol.is_none()
        && plan.paths.iter().all(|path| path.is_dir())
    {
        servers::advice(&plan.paths).inspect(|advice| output::note(advice));
    }
    if let Some(path) = &plan.junit {
        // The verdict is already printed. The failure is only reported, and does not replace the verdict.
        if let Err(failure) = junit::write(path, &output::junit::recordings(cases)) {
            output::diagnose(&failure);
            return Ok(Exit::Failed);
        }
    }
    Ok(exit)
}

/// Takes all recordings of a plan through all steps.
pub(crate) fn judge_all(plan: &Plan<'_>) -> Result<Verdicts, Failure> {
    let found = finding::find(plan)?;
    let is_brief = telling::is_brief(plan, &found);
    let outcome = |files: &RecordingFiles| {
        if plan.attention.interrupt.load(Ordering::Relaxed) {
            return Outcome::Stopped(Reason::Interrupt);
        }
        // A recording that cannot be judged does not prevent the verdicts on the others.
        judge_one(plan, files, is_brief).unwrap_or_else(Outcome::Failed)
    };
    let outcomes = found.recordings.iter().map(outcome).collect();
    telling::all(plan, &found, outcomes)
}

/// Takes one recording through all steps. `is_brief` says that its report will be a single line.
fn judge_one(plan: &Plan<'_>, files: &RecordingFiles, is_brief: bool) -> Result<Outcome, Failure> {
    let began = Instant::now();
    let history = match reading::read(plan, files)? {
        Read::Recorded(history) => *history,
        Read::NotARecording(failure) => return Ok(Outcome::NotARecording(failure)),
        Read::Stopped(reason) => return Ok(Outcome::Stopped(reason)),
    };
    telling::one(plan, files, &verdict::decide(&plan.since(began), history, !is_brief)?)
}

/// Takes the only recording of a plan through all steps, and returns it with its page instead of a report.
#[cfg(feature = "explore")]
pub(crate) fn open(
    plan: &Plan<'_>,
) -> Result<(explorer::HistoryView, explorer::Recording), Failure> {
    let found = finding::find(plan)?;
    let files = finding::only(&found, "only one recording can be opened")?;
    let history = match reading::read(plan, files)? {
        Read::Recorded(history) => *history,
        Read::NotARecording(failure) => return Err(failure),
        Read::Stopped(reason) => return Err(Failure::new(Kind::File, plan.why_stopped(reason))),
    };
    let decided = verdict::decide(plan, history, true)?;
    let (page, words) = (telling::page(plan, files, &decided), crate::files::html_report::WORDS);
    let recording = match decided {
        verdict::Decided::Operations(reasoned) => {
            let judging::Judged { history, object, decision, .. } = reasoned.judged;
            explorer::Recording::new(history, object, &decision.judgement, words)
        }
        verdict::Decided::Transactions(judged) => explorer::Recording::of_transactions(
            judged.history,
            &judged.report,
            judged.options.level,
            words,
        ),
    };
    Ok((page.view, recording.explained_by(page.explanation)))
}
