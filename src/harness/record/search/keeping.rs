//! Keeps runs of a search in its directory, and the page that leads to its findings.

use std::path::{Component, Path, PathBuf};

use explorer::{FindingLink, Page};
use tempfile::TempDir;

use crate::harness::output::finding::{Finding, Origin};
use crate::harness::record::examiner::{Examined, Examiner};
use crate::harness::record::findings::{PAGE, write_page};
use crate::harness::record::symptoms::Symptom;
use crate::shared::files;
use crate::shared::output::outcome::Outcome;
use crate::shared::runtime::error::Failure;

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
        self.examiner.keep_finding(run, symptom, Some(origin))
    }

    /// Writes the page that leads to all findings, and returns its path.
    pub(super) fn write_index(
        &self,
        findings: &[Finding],
        outcome: &Outcome,
    ) -> Result<PathBuf, Failure> {
        let path = self.directory.join(PAGE);
        let page = Page {
            outcome: Some(outcome.view()),
            findings: links(findings, &path),
            ..Page::default()
        };
        write_page(&path, &page).map(|()| path)
    }
}

/// Returns the ways from a page to those of the findings.
pub(super) fn links(findings: &[Finding], page: &Path) -> Vec<FindingLink> {
    let real = |path: &Path| std::path::absolute(path).ok()?.parent()?.canonicalize().ok();
    let from = real(page).unwrap_or_default();
    let link = |finding: &Finding| {
        let to = real(&finding.page).unwrap_or_default().join(PAGE);
        let common =
            from.components().zip(to.components()).take_while(|(one, other)| one == other).count();
        let up = from.components().skip(common).map(|_| Component::ParentDir);
        let parts = up.chain(to.components().skip(common));
        FindingLink {
            name: finding.name.clone(),
            summary: finding.in_two_sentences(),
            path: parts.map(|part| part.as_os_str().to_string_lossy().into_owned()).collect(),
        }
    };
    findings.iter().map(link).collect()
}
