//! Keeps runs of a search in its directory, and describes those that are findings.

use std::path::{Path, PathBuf};

use recorder::System;
use tempfile::TempDir;

use crate::harness::output::cluster_search::{Finding, Origin};
use crate::harness::record::examiner::{Examined, Examiner};
use crate::harness::record::node_logs::NodeLogs;
use crate::harness::record::symptoms::Symptom;
use crate::shared::files::{self, ResultFile};
use crate::shared::output::formatting::shell_word;
use crate::shared::runtime::error::Failure;
use crate::traces::validate::{self, validate};

/// The folder of the first run without a verdict.
pub(super) const UNDECIDED: &str = "undecided";

/// The folder of the run that Ctrl-C or the time limit has stopped, if the search has no verdict.
pub(super) const STOPPED: &str = "stopped";

/// The folder of the first run of a test, if the test does not pass there.
pub(super) const WITHOUT_FAULTS: &str = "without-faults";

/// The folders that no finding may take.
const OTHER_FOLDERS: [&str; 3] = [UNDECIDED, STOPPED, WITHOUT_FAULTS];

/// Number of characters of a finding's name that its folder has. File systems allow 255.
const LONGEST_NAME: usize = 120;

/// The directory of a search.
pub(super) struct FindingStore<'a> {
    pub(super) examiner: &'a Examiner<'a>,
    pub(super) system: &'a dyn System,
    pub(super) directory: &'a Path,
}

impl FindingStore<'_> {
    /// Gives the files of a run a lasting name, in place of another run of that name.
    pub(super) fn save(&self, folder: &Path, name: &str) -> Result<PathBuf, Failure> {
        let path = self.directory.join(name);
        let unwritable = |error| files::unwritable(&path, error);
        if folder != path {
            let old = TempDir::with_prefix_in(".run-", self.directory).map_err(unwritable)?;
            if path.exists() {
                std::fs::rename(&path, old.path()).map_err(unwritable)?;
            }
            std::fs::rename(folder, &path).map_err(unwritable)?;
        }
        Ok(path)
    }

    /// Returns the name of a new folder for a finding. The message of an assertion can be any text.
    pub(super) fn new_folder(&self, name: &str) -> String {
        let words = name.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let words = Vec::from_iter(words.filter(|word| !word.is_empty())).join("-");
        let plain = match words == name && !OTHER_FOLDERS.contains(&name) {
            true => format!("{name:.LONGEST_NAME$}"),
            false => format!("assertion-{:.LONGEST_NAME$}", words.to_lowercase()),
        };
        let mut names = [plain.clone()].into_iter().chain((2..).map(|at| format!("{plain}-{at}")));
        names.find(|name| !self.directory.join(name).exists()).unwrap_or_default()
    }

    /// Saves a run with its page in a `folder`, as the evidence of one of its symptoms.
    pub(super) fn keep(
        &self,
        run: &mut Examined,
        symptom: &Symptom,
        folder: &str,
        origin: Origin,
    ) -> Result<Finding, Failure> {
        run.directory = self.save(&run.directory, folder)?;
        let mut finding = self.describe(run, symptom, origin);
        let mut page = explorer::Page::default();
        // A node can abort before there is any history.
        if let Some(plan) = self.examiner.plan(&run.directory, &run.recipe)?
            && let Ok(validation) = self.examiner.runner.without_bar(|| validate(&plan))
        {
            let (outcome, report) = validation.report();
            (finding.history, finding.validation) = (outcome, Some(report));
            page = validate::page(&plan, &validation, true);
        }
        page.outcome = Some(finding.outcome().view());
        files::write_text(&finding.page, ResultFile::Page, &explorer::report_on_page(&page)?)?;
        Ok(finding)
    }

    fn describe(&self, run: &Examined, symptom: &Symptom, origin: Origin) -> Finding {
        let logs = NodeLogs { directory: &run.directory, sizes: &run.seeded.log_sizes };
        let excerpt = |node| {
            let around = symptom.line.filter(|(own, _)| *own == node).map(|(_, line)| line);
            logs.excerpt(node, symptom.at.unwrap_or(u64::MAX), around)
        };
        let mut also =
            Vec::from_iter(run.diagnosis.symptoms.iter().map(|other| other.name.clone()));
        also.retain(|name| *name != symptom.name);
        also.sort();
        also.dedup();
        let trust = if run.seeded.needs_trust(self.system) { " --trust" } else { "" };
        let place = shell_word(&run.directory.to_string_lossy());
        Finding {
            name: symptom.name.clone(),
            summary: symptom.summary.clone(),
            at_ns: symptom.at,
            details: symptom.details.clone(),
            output: symptom.output.clone(),
            hosts: run.recipe.hosts.clone(),
            recipe: Some(run.recipe.clone()),
            also,
            origin,
            setup: run.recipe.summary(),
            operations: run.operations(),
            faults: run.diagnosis.injected().cloned().collect(),
            logs: (0..run.recipe.processes()).flat_map(excerpt).collect(),
            replay: format!("{} replay {place}{trust}", self.examiner.context.program()),
            page: run.directory.join("report.html"),
            directory: run.directory.clone(),
            ..Finding::default()
        }
    }

    /// Returns the page with the history of a finding.
    pub fn page(&self, finding: Option<&Finding>) -> Result<explorer::Page, Failure> {
        let plan = match finding {
            Some(Finding { directory, recipe: Some(recipe), .. }) => {
                self.examiner.plan(directory, recipe)?
            }
            _ => None,
        };
        let page = plan.and_then(|plan| Some(validate::page(&plan, &validate(&plan).ok()?, true)));
        Ok(page.unwrap_or_default())
    }
}
