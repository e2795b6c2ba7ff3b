//! The last step of every command that checks something: tells its outcome in all outputs that the user asked for.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use explorer::{OutcomeView, Page};
use serde::Serialize;

use crate::shared::args::{self, Format, ReportArgs};
use crate::shared::files::{self, ResultFile};
use crate::shared::output;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure};
use crate::shared::runtime::waiting;

/// The result of a command. Its text, its JSON, its JUnit report, its page and its exit code are all made from this.
pub(crate) trait Report {
    /// Returns the checks with their verdicts, and the text for people. JUnit and the exit code need nothing else.
    fn outcome(&self) -> Outcome;

    /// Returns the fields of the JSON that stand before `outcome`. If the report has a field `verdict` of its own, it
    /// fills that with [`Overruled::or`].
    fn json(&self, overruled: Overruled) -> impl Serialize;

    /// Returns the evidence for `--report`, to which the teller adds the outcome. Called only if the user wants a page.
    fn page(&self) -> Result<Page, Failure> {
        Ok(Page::default())
    }
}

/// Whether a result file could not be written. That turns the verdict into an error, whatever the command has found.
#[derive(Clone, Copy, Default)]
pub(crate) struct Overruled(pub(crate) bool);

impl Overruled {
    /// Returns the name of the verdict to report: `error`, or else `own`.
    pub(crate) fn or(self, own: &str) -> &str {
        if self.0 { Exit::Failed.name() } else { own }
    }
}

/// Tells a [`Report`] in the outputs that the user has asked for, and remembers the files that could not be written.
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

    /// Prints a report, writes its page and its JUnit file, and returns the exit code.
    pub(crate) fn tell(mut self, report: &impl Report) -> Exit {
        let mut outcome = report.outcome();
        let page = || report.page();
        if !self.format.is_json() {
            // People need not wait for the files, because they see an error below the verdict.
            self.wrote(Some(match self.breaks_lines {
                true => output::print_report(&outcome.text(), self.format),
                false => output::print(&outcome.text()),
            }));
            return self.write(outcome, page);
        }
        let before = outcome.exit();
        let mut reports = self.write_reports(&mut outcome, page);
        if let Err(failure) =
            print_json(&report.json(Overruled(outcome.exit() != before)), &outcome)
        {
            fail(&mut outcome, &failure);
            reports.write(&mut outcome);
        }
        outcome.exit()
    }

    /// Writes the reports. If any output is missing, the exit code is that of a failure, whatever the verdict.
    pub fn write(self, mut outcome: Outcome, page: impl FnOnce() -> Result<Page, Failure>) -> Exit {
        self.write_reports(&mut outcome, page);
        outcome.exit()
    }

    fn write_reports(
        self,
        outcome: &mut Outcome,
        page: impl FnOnce() -> Result<Page, Failure>,
    ) -> ReportFiles<'a> {
        self.unwritten.iter().for_each(|failure| fail(outcome, failure));
        let mut reports =
            ReportFiles { page: None, junit: self.files.junit.as_deref(), began: Instant::now() };
        if let Some(path) = &self.files.report {
            match page() {
                Ok(page) => reports.page = Some((path, Arc::new(page))),
                Err(failure) => fail_page(outcome, path, &failure),
            }
        }
        reports.write(outcome);
        reports
    }
}

/// The reports that can still be written. A file is replaced if the verdict changes, but a pipe gets only one report.
struct ReportFiles<'a> {
    page: Option<(&'a Path, Arc<Page>)>,
    junit: Option<&'a Path>,
    began: Instant,
}

impl ReportFiles<'_> {
    fn write(&mut self, outcome: &mut Outcome) {
        if let Some((path, mut page)) = self.page.take() {
            Arc::make_mut(&mut page).outcome = Some(outcome.view());
            match write_page(path, Arc::clone(&page), self.began) {
                Ok(()) => self.page = path.is_file().then_some((path, page)),
                Err(failure) => fail_page(outcome, path, &failure),
            }
        }
        if let Some(path) = self.junit.take() {
            match write_junit(path, outcome) {
                Ok(()) => self.junit = path.is_file().then_some(path),
                Err(failure) => {
                    files::note_old(path, ResultFile::Junit);
                    fail(outcome, &failure);
                    self.write(outcome);
                }
            }
        }
    }
}

/// Makes a missing output the verdict. The other checks keep their results.
fn fail(outcome: &mut Outcome, failure: &Failure) {
    output::diagnose(failure);
    let check = Check::failed("files", &failure.message, failure);
    outcome.lead_with(Check { verdict: Some(Exit::Failed), ..check });
}

fn fail_page(outcome: &mut Outcome, path: &Path, failure: &Failure) {
    files::note_old(path, ResultFile::Page);
    fail(outcome, failure);
}

/// Tells that a command has ended without a verdict. The options come from the raw arguments, which may be the cause.
pub(crate) fn tell_failure(context: &Context, failure: Failure) -> Exit {
    // The other arguments may have a password behind a misspelt option.
    let verb =
        context.command.get(1).and_then(|word| word.to_str()).filter(|word| !word.starts_with('-'));
    let command = format!("{} {}", context.program(), verb.unwrap_or_default());
    let failure = failure.masked(&context.command);
    let mut outcome = Outcome::default();
    outcome.lead_with(Check::failed(&command, &command, &failure));
    let is_json = args::requested_format(&context.command).is_json();
    if !is_json || print_json(&output::json::FailureReport::of(&failure), &outcome).is_err() {
        output::diagnose(&failure);
    }
    match args::requested_file(&context.command, "--junit").map(|path| write_junit(&path, &outcome))
    {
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

fn write_page(path: &Path, page: Arc<Page>, began: Instant) -> Result<(), Failure> {
    let bare = Page { outcome: page.outcome.clone(), ..Page::default() };
    // Only a history can be so large that it takes seconds.
    let text = match page.history {
        Some(_) => waiting::unless_interrupted(began, move || explorer::report_on_page(&page)),
        None => Some(explorer::report_on_page(&page)),
    };
    let text = text.unwrap_or_else(|| {
        output::note("interrupted, so the page has only the verdict");
        explorer::report_on_page(&bare)
    })?;
    files::write_text(path, ResultFile::Page, &text)
}

fn print_json(report: &impl Serialize, outcome: &Outcome) -> Result<(), Failure> {
    /// The fields of a report, and then its outcome.
    #[derive(Serialize)]
    struct WithOutcome<T> {
        #[serde(flatten)]
        report: T,
        outcome: OutcomeView,
    }
    output::print(&output::json::text(&WithOutcome { report, outcome: outcome.view() })?)
}

fn write_junit(path: &Path, outcome: &Outcome) -> Result<(), Failure> {
    files::check_writable(path, ResultFile::Junit)?;
    files::write_text(path, ResultFile::Junit, &output::junit::xml(outcome)?)
}
