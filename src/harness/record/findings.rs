//! Describes a run as the evidence of one of its symptoms, for the terminal and for a page.

use std::path::Path;

use explorer::Page;
use recorder::seeded::Recipe;

use super::examiner::{Examined, Examiner};
use super::node_logs::NodeLogs;
use super::run_view::{RunFiles, clock_in_words};
use super::symptoms::Symptom;
use crate::harness::output::finding::{Finding, Origin};
use crate::shared::files::{self, ResultFile};
use crate::shared::output::formatting::shell_word;
use crate::shared::output::outcome::Outcome;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::Failure;
use crate::traces::output::ValidationReport;
use crate::traces::validate::{self, validate};

/// Name of the page of a run that is kept, and of the one that leads to all findings of a search.
pub(super) const PAGE: &str = "report.html";

/// Returns the command that repeats the recording of a recipe.
pub(super) fn replay_command(context: &Context, directory: &Path, recipe: &Recipe) -> String {
    let has_commands = recipe.has_commands(context.systems);
    let (place, trust) = (directory.to_string_lossy(), if has_commands { " --trust" } else { "" });
    format!("{} replay {}{trust}", context.program(), shell_word(&place))
}

pub(super) fn write_page(path: &Path, page: &Page) -> Result<(), Failure> {
    files::write_text(path, ResultFile::Page, &explorer::report_on_page(page)?)
}

impl Examiner<'_> {
    pub(super) fn replay_command(&self, directory: &Path, recipe: &Recipe) -> String {
        replay_command(self.context, directory, recipe)
    }

    /// Describes a run that has got its lasting place, and writes its page there.
    pub(super) fn keep_finding(
        &self,
        run: &mut Examined,
        symptom: &Symptom,
        origin: Option<Origin>,
    ) -> Result<Finding, Failure> {
        run.seeded.name_finding(&symptom.name, &run.directory)?;
        let mut finding = self.describe(run, symptom, origin);
        let (mut page, checked) = self.page_of_history(run)?;
        if let Some((outcome, report)) = checked {
            (finding.history, finding.validation) = (outcome, Some(report));
        }
        page.outcome = Some(finding.outcome().view());
        self.files_of(run).add_to(&mut page, Some(&finding))?;
        write_page(&finding.page, &page)?;
        finding.shown = page;
        Ok(finding)
    }

    /// Returns the page of a run without an outcome, and without a word about any finding.
    pub(super) fn page_of_run(&self, run: &Examined) -> Result<Page, Failure> {
        let (mut page, _) = self.page_of_history(run)?;
        self.files_of(run).add_to(&mut page, None)?;
        Ok(page)
    }

    fn files_of<'a>(&self, run: &'a Examined) -> RunFiles<'a> {
        let Examined { directory, recipe, recorded, .. } = run;
        let replay = self.replay_command(directory, recipe);
        RunFiles { directory, recipe, version: &recorded.cluster.version, replay }
    }

    /// Also returns what `validate` says. A node can abort before there is any history.
    fn page_of_history(&self, run: &Examined) -> Result<(Page, Option<Checked>), Failure> {
        let mut plan = self.plan(&run.directory, &run.recipe)?;
        plan.iter_mut().for_each(|plan| plan.has_page = true);
        let validation =
            plan.as_ref().and_then(|plan| self.runner.without_bar(|| validate(plan)).ok());
        let Some((plan, validation)) = plan.zip(validation) else { return Ok(Default::default()) };
        let mut page = validate::page(&plan, &validation, true);
        // Its directory has the name of a finding, which is no subject for a headline.
        page.history.iter_mut().for_each(|history| history.file.clear());
        Ok((page, Some(validation.report())))
    }

    fn describe(&self, run: &Examined, symptom: &Symptom, origin: Option<Origin>) -> Finding {
        let logs = NodeLogs::new(&run.directory);
        let mut also =
            Vec::from_iter(run.diagnosis.symptoms.iter().map(|other| other.name.clone()));
        also.retain(|name| *name != symptom.name);
        also.sort();
        also.dedup();
        Finding {
            name: symptom.name.clone(),
            summary: symptom.summary.clone(),
            at_ns: symptom.at,
            place: symptom.place.as_ref().map(|(file, line)| format!("{file}:{line}")),
            details: symptom.details.clone(),
            output: symptom.output.clone(),
            hosts: run.recipe.hosts.clone(),
            also,
            origin,
            setup: run.recipe.summary(),
            clock: logs.timeline().map(clock_in_words).unwrap_or_default(),
            operations: run.operations(),
            faults: run.diagnosis.injected().cloned().collect(),
            logs: logs.excerpt(run.recipe.processes(), symptom),
            replay: self.replay_command(&run.directory, &run.recipe),
            page: run.directory.join(PAGE),
            directory: run.directory.clone(),
            ..Finding::default()
        }
    }
}

/// The outcome and the report of `validate`.
type Checked = (Outcome, ValidationReport);
