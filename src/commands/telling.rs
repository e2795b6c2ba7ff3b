//! The last step of every command that checks something: tells its outcome in all outputs that the user asked for.

use std::path::PathBuf;
use std::time::Instant;

use explorer::Page;
use serde::Serialize;

use crate::args::{self, Format, ReportArgs};
use crate::files::{self, ResultFile};
use crate::output;
use crate::output::outcome::{Check, Outcome};
use crate::runtime::command_context::Context;
use crate::runtime::error::{Exit, Failure};
use crate::runtime::waiting;

pub(crate) struct Teller<'a> {
    format: Format,
    files: &'a ReportArgs,
    breaks_lines: bool,
    /// Reported after the verdict, which they must not cost.
    unwritten: Vec<Failure>,
}

impl<'a> Teller<'a> {
    /// Fails if the reports or the `others` cannot be written. Commands call this before their work.
    pub(crate) fn new(
        format: Format,
        files: &'a ReportArgs,
        others: &[(&Option<PathBuf>, ResultFile)],
    ) -> Result<Teller<'a>, Failure> {
        let reports = [(&files.report, ResultFile::Page), (&files.junit, ResultFile::Junit)];
        files::check_all_writable(&[others, &reports].concat())?;
        Ok(Teller { format, files, breaks_lines: true, unwritten: Vec::new() })
    }

    /// Leaves lines whole that are longer than the terminal, for reports with drawings.
    pub(crate) fn with_whole_lines(self) -> Teller<'a> {
        Teller { breaks_lines: false, ..self }
    }

    /// Takes the result of writing a file, and returns whether that was done.
    pub(crate) fn wrote(&mut self, result: Option<Result<(), Failure>>) -> bool {
        result.is_some_and(|result| result.map_err(|error| self.unwritten.push(error)).is_ok())
    }

    /// Prints the outcome, writes the reports, and returns the exit code. `json` and `page` have the evidence.
    pub(crate) fn tell(
        mut self,
        outcome: Outcome,
        json: &impl Serialize,
        page: impl FnOnce() -> Result<Page, Failure>,
    ) -> Exit {
        self.wrote(Some(match self.format {
            Format::Json => print_json(json, &outcome),
            Format::Human if self.breaks_lines => {
                output::print_report(&outcome.text(), self.format)
            }
            Format::Human => output::print(&outcome.text()),
        }));
        self.write(outcome, page)
    }

    /// Writes the reports. If any output is missing, the exit code is that of a failure, whatever the verdict.
    pub(crate) fn write(
        mut self,
        mut outcome: Outcome,
        page: impl FnOnce() -> Result<Page, Failure>,
    ) -> Exit {
        if let Some(path) = &self.files.report {
            let written = html(page, &outcome)
                .and_then(|text| files::write_text(path, ResultFile::Page, &text));
            if !self.wrote(Some(written)) {
                files::note_old(path, ResultFile::Page);
            }
        }
        let unwritten = self.unwritten.iter().map(|why| Check::failed("files", &why.message, why));
        outcome.checks.extend(unwritten);
        self.wrote(write_junit(self.files.junit.as_ref(), &outcome));
        self.unwritten.iter().for_each(output::diagnose);
        if self.unwritten.is_empty() { outcome.exit() } else { Exit::Failed }
    }
}

/// Tells that a command has ended without a verdict. The options come from the raw arguments, which may be the cause.
pub(crate) fn tell_failure(context: &Context, failure: Failure) -> Exit {
    // The other arguments may have a password behind a misspelt option.
    let verb =
        context.command.get(1).and_then(|word| word.to_str()).filter(|word| !word.starts_with('-'));
    let command = format!("{} {}", context.program(), verb.unwrap_or_default());
    let failure = failure.masked(&context.command);
    let mut outcome = Outcome::new(failure.message.clone(), String::new());
    outcome.checks.push(Check::failed(&command, &command, &failure));
    let is_json = args::requested_format(&context.command).is_json();
    if !is_json || print_json(&output::json::failure(&failure), &outcome).is_err() {
        output::diagnose(&failure);
    }
    match write_junit(args::requested_file(&context.command, "--junit").as_ref(), &outcome) {
        Some(Err(unwritten)) if unwritten.message != failure.message => {
            output::diagnose(&unwritten)
        }
        _ => {}
    }
    if let Some(path) = args::requested_file(&context.command, "--report") {
        files::note_old(&path, ResultFile::Page);
    }
    outcome.exit()
}

fn html(
    page: impl FnOnce() -> Result<Page, Failure>,
    outcome: &Outcome,
) -> Result<String, Failure> {
    let (began, mut page, mut bare) = (Instant::now(), page()?, Page::default());
    (page.outcome, bare.outcome) = (outcome.json(), outcome.json());
    // Only a history can be so large that it takes seconds.
    let text = match page.history {
        Some(_) => waiting::unless_interrupted(began, move || explorer::report_on_page(&page)),
        None => Some(explorer::report_on_page(&page)),
    };
    Ok(text.unwrap_or_else(|| {
        output::note("interrupted, so the page has only the verdict");
        explorer::report_on_page(&bare)
    })?)
}

fn print_json(report: &impl Serialize, outcome: &Outcome) -> Result<(), Failure> {
    #[derive(Serialize)]
    struct Whole<T> {
        #[serde(flatten)]
        report: T,
        outcome: serde_json::Value,
    }
    output::print(&output::json::text(&Whole { report, outcome: outcome.json() })?)
}

fn write_junit(path: Option<&PathBuf>, outcome: &Outcome) -> Option<Result<(), Failure>> {
    path.map(|path| {
        files::check_writable(path, ResultFile::Junit)?;
        files::write_text(path, ResultFile::Junit, &output::junit::xml(outcome)?)
    })
}
