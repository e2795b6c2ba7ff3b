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

    /// Saves a run with its page, as the evidence of one of its symptoms.
    pub(super) fn keep(
        &self,
        run: &mut Examined,
        symptom: &Symptom,
        origin: Origin,
    ) -> Result<Finding, Failure> {
        run.directory = self.save(&run.directory, &symptom.name)?;
        let mut finding = self.describe(run, symptom, origin);
        let mut page = explorer::Page::default();
        let plan = self.examiner.plan(&run.directory)?;
        // A node can abort before there is any history.
        if let Ok(validation) = self.examiner.runner.without_bar(|| validate(&plan)) {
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
            also,
            origin,
            setup: run.recipe.summary(),
            operations: run.recorded.counts.operations,
            faults: run.diagnosis.injected().cloned().collect(),
            logs: (0..run.recipe.nodes).flat_map(excerpt).collect(),
            replay: format!("{} replay {place}{trust}", self.examiner.context.program()),
            page: run.directory.join("report.html"),
            directory: run.directory.clone(),
            ..Finding::default()
        }
    }

    /// Returns the page with the history of a finding.
    pub fn page(&self, finding: Option<&Finding>) -> Result<explorer::Page, Failure> {
        let plan = finding.map(|finding| self.examiner.plan(&finding.directory)).transpose()?;
        let page = plan.and_then(|plan| Some(validate::page(&plan, &validate(&plan).ok()?, true)));
        Ok(page.unwrap_or_default())
    }
}
