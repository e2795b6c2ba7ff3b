//! `validate`: checks what a real cluster did, in the histories of its clients and in the logs of its servers.
//!
//! There is one way, which `explore` and `record` take too. The options become a [`Plan`], and [`validate`] goes through
//! `finding`, for each history `reading` and `checking`, and for logs `servers`. Its result has one outcome to tell.

mod checking;
mod finding;
mod independence;
mod initial_values;
mod judging;
mod other_conventions;
mod own_model;
mod plan;
mod reading;
mod reasoning;
mod result;
mod running_model;
mod servers;
mod small_histories;
mod transactions;
#[cfg(feature = "explore")]
pub(crate) mod uploads;
mod workloads;

use std::ffi::OsString;
use std::path::PathBuf;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use explorer::Page;
use formats::directory::RecordingFiles;
use linearize::Reason;

use crate::shared::files::{self, ResultFile};
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::{interrupt, waiting};
use crate::shared::telling::Teller;
use crate::shared::{kit, output};
use crate::traces::args::ValidateArgs;
use crate::traces::output::{LeftOut, MOST_IN_FULL, Recording, Section, Validation};
pub(crate) use plan::{Plan, teller};
use reading::Read;
pub(crate) use result::Validated;
pub(crate) use running_model::OwnModel;

pub(crate) fn run(context: &Context, args: &ValidateArgs) -> Result<Exit, Failure> {
    let (paths, command) = paths_and_model(args);
    let mut plan = Plan::new(context, &args.judging, paths)?;
    (plan.object, plan.is_separate) = (args.object.clone(), args.separately);
    plan.format = args.output.format;
    let mut teller = teller(plan.format, &args.judging)?;
    interrupt::end_judging_on_ctrl_c(&plan.attention)?;
    args.model.kit.folder.as_deref().map(kit::clear).transpose()?;
    plan.hidden_folder = args.model.hide_folder.clone().unwrap_or_default();
    plan.model = OwnModel::start(command, args.model.answer_time)?;
    let validation = validate(&plan)?;
    write_witness(&plan, &validation, &mut teller);
    let (mut outcome, report) = validation.report();
    let page = || {
        let page = page(&plan, &validation, true);
        plan.model.iter().try_for_each(|model| model.check()).map(|()| page)
    };
    if let Some(folder) =
        args.model.kit.folder.as_ref().filter(|_| outcome.exit() == Exit::Violated)
    {
        teller.wrote(Some(page().and_then(|page| kit::write_page(folder, page, &outcome))));
        outcome.details.extend(kit::page(folder).map(|page| output::next_steps::page(&page)));
    }
    let exit = teller.tell(&Validated { outcome, report, page: &page });
    let has_unread_logs = plan.protocol.is_none() && plan.paths.iter().all(|path| path.is_dir());
    if exit == Exit::Violated && has_unread_logs {
        finding::advice(&plan.paths).inspect(|advice| output::note(advice));
    }
    Ok(exit)
}

/// Tells a model from files that stand behind `--` because their names may begin with a dash.
fn paths_and_model(args: &ValidateArgs) -> (Vec<PathBuf>, &[OsString]) {
    let behind = Vec::from_iter(args.model.command.iter().map(PathBuf::from));
    let has_recording =
        |path: &PathBuf| path.is_dir() || path.is_file() && files::file_kinds::is_recording(path);
    if args.files.is_empty() || args.judging.protocol.is_some() || behind.iter().all(has_recording)
    {
        return ([&args.files[..], &behind].concat(), &[]);
    }
    (args.files.clone(), &args.model.command)
}

/// Checks all that a plan names. Fails only if nothing has a verdict.
pub(crate) fn validate(plan: &Plan) -> Result<Validation, Failure> {
    let began = Instant::now();
    if plan.model.is_some() {
        own_model::refuse_other_options(plan)?;
    }
    let (found, logs) = finding::find(plan).map_err(|failure| finding::advised(plan, failure))?;
    let mut all = Validation::default();
    all.left_out.extend(found.skipped.iter().map(|one| LeftOut::new(&one.name, &one.reason)));
    all.errors.extend(found.errors.iter().map(|error| Failure::new(Kind::File, error.to_string())));
    let has_reports = plan.format.is_json() || plan.has_junit();
    let is_in_full = has_reports || found.recordings.len() <= MOST_IN_FULL;
    let (mut unknown, mut ahead) = (None, None);
    for (index, files) in found.recordings.iter().enumerate() {
        if all.is_brief() {
            let check = || small_histories::check(plan, &found.recordings[index..], is_in_full);
            if let Some(section) = ahead.get_or_insert_with(|| check().into_iter()).next().flatten()
            {
                all.histories.push(section);
                continue;
            }
        }
        match add_history(plan, files, is_in_full, &mut all) {
            Ok(failure) => unknown = unknown.or(failure),
            Err(failure) if plan.model.iter().any(|model| model.check().is_err()) => {
                return Err(failure);
            }
            Err(failure) if files.parts().is_empty() || logs.is_some() => all.errors.push(failure),
            Err(failure) => {
                let hints = failure.hint.as_deref().into_iter().chain([independence::ADVICE]);
                all.errors
                    .push(Failure { hint: Some(Vec::from_iter(hints).join("\n")), ..failure });
            }
        }
    }
    if let Some(logs) = logs {
        if unknown.is_some() {
            finding::refuse_other_files(&logs)?;
        }
        servers::check(&plan.since(began), logs, &mut all);
    }
    let first = (!all.has_verdict() && !all.errors.is_empty()).then(|| all.errors.remove(0));
    all.errors.iter().for_each(output::diagnose);
    match first.or(unknown.filter(|_| all.histories.is_empty() && all.logs.is_none())) {
        Some(failure) => Err(finding::advised(plan, failure)),
        None => Ok(all),
    }
}

/// Reads and checks one history. If the files are something else, leaves them out and returns the reason.
fn add_history(
    plan: &Plan,
    files: &RecordingFiles,
    is_in_full: bool,
    all: &mut Validation,
) -> Result<Option<Failure>, Failure> {
    let began = Instant::now();
    // Frees the memory of the history before, unless it may be the only one, which the page shows.
    if all.histories.len() > 1 || !plan.has_page {
        all.last = None;
    }
    let read = match plan.stops_reading(began) {
        Some(_) => Read::Stopped(Reason::Interrupt),
        None => reading::read(plan, files)?,
    };
    let given_up =
        |reason, is_read| Section::unread(files.name(), reason, plan.why_stopped(reason, is_read));
    match read {
        Read::NotARecording(failure) => {
            let reason = "contains no operations in a known format";
            all.left_out.push(LeftOut::new(&files.name(), reason));
            return Ok(Some(failure));
        }
        Read::Stopped(reason) => all.histories.push(given_up(reason, false)),
        Read::Recorded(history) => {
            let recording =
                match checking::check(&plan.since(began), (files, *history), is_in_full)? {
                    Ok(recording) => recording,
                    Err(reason) => {
                        all.histories.push(given_up(reason, true));
                        return Ok(None);
                    }
                };
            let mut section =
                recording.section(plan.format.is_json(), plan.has_junit() || !all.is_brief());
            let warning =
                independence::warning(plan, &recording, section.outcome.exit(), began.elapsed());
            section.outcome.warnings.splice(..0, warning);
            all.histories.push(section);
            all.last = Some(recording);
        }
    }
    Ok(None)
}

pub(crate) fn write_witness(plan: &Plan, validation: &Validation, teller: &mut Teller<'_>) {
    let recording = validation.last.as_ref().filter(|_| plan.args.witness.is_some());
    let text =
        recording.ok_or("no history was checked").and_then(|Recording { judged, .. }| {
            let witness = crate::traces::output::witness(judged.history(), &judged.witness()?);
            let stop = || plan.attention.interrupt.load(Ordering::Relaxed).then_some("interrupted");
            waiting::until(stop, move || output::json::text(&witness))
        });
    let (kind, why) = (ResultFile::Witness, text.as_ref().err().copied().unwrap_or_default());
    let file = files::with_content((&plan.args.witness, kind), text.ok(), why);
    teller.wrote(file.map(|(path, text)| files::write_text(path, kind, &text?)));
}

/// Returns the page with the history and the logs, for a file or for a server.
pub fn page(plan: &Plan, validation: &Validation, is_file: bool) -> Page {
    let mut page = Page::default();
    if let Some(recording) = validation.last.as_ref().filter(|_| validation.histories.len() == 1) {
        let operations = recording.judged.history().operations.len();
        if let Some(why) = plan.why_not_drawn(operations) {
            output::note(&format!("{why}, so the page does not show the history"));
        } else {
            let limits = plan.limits(operations, None);
            let options = plan.options(&limits, Duration::ZERO);
            page.history.insert(recording.page(is_file.then_some(&options))).file =
                plan.title(&recording.files);
        }
        page.logs_clock = recording.files.logs_clock();
    }
    page.trace = validation.logs.as_ref().and_then(crate::traces::output::page);
    page.begins_with_trace = validation.logs.as_ref().is_some_and(|logs| logs.is_refused());
    page
}

/// Returns the page of a validation with its outcome, and the whole history for the server.
#[cfg(feature = "explore")]
pub(crate) fn for_server(
    plan: &Plan,
    validation: Validation,
) -> (Page, Option<explorer::Recording>) {
    let mut page = page(plan, &validation, false);
    page.outcome = Some(validation.report().0.view());
    (page, validation.last.map(|recording| recording.judged.for_server()))
}
