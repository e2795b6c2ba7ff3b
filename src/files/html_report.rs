//! Writes pages for a browser. Each page is a single file with a counterexample or a recording.

use std::path::{Path, PathBuf};

use explorer::{HistoryPage, MOST_STEPS_WITH_EVENTS, Words};
use models::registry::SavedCounterexample;

use crate::files::ResultFile;
use crate::output::validate::{Transactions, Validated};
use crate::runtime::command_context::Registry;
use crate::runtime::error::Failure;
use crate::{files, output};

/// Functions that describe recordings in words, so that pages say the same as the terminal.
pub(crate) const WORDS: Words = Words {
    operation: output::validate::contradiction_explanation::describe,
    argument: output::validate::contradiction_explanation::explain,
    warnings: output::validate::warnings,
};

/// Writes a page about a saved counterexample or example to the file `path`.
pub(crate) fn write_counterexample(
    path: &Path,
    registry: Registry,
    saved: &SavedCounterexample,
) -> Result<(), Failure> {
    let with_next = saved.steps.len() <= MOST_STEPS_WITH_EVENTS;
    let trace = explorer::saved_trace(registry, saved, with_next)?;
    files::write_text(path, ResultFile::Page, &explorer::report_on_trace(&trace)?)
}

/// Writes a page about the steps after which servers differ from a model.
pub(crate) fn write_difference(
    path: &Path,
    registry: Registry,
    saved: &serde_json::Value,
) -> Result<(), Failure> {
    let trace = explorer::trace::difference(registry, saved)?;
    files::write_text(path, ResultFile::Page, &explorer::report_on_trace(&trace)?)
}

/// Returns the content of a page about a recording. `files` are the files that the user named.
pub(crate) fn recording_view(files: &[PathBuf], validated: &Validated<'_>) -> HistoryPage {
    let Validated { history, object, decision, .. } = *validated;
    let mut page = HistoryPage::new(history, object, decision, &WORDS);
    page.view.warnings.extend(validated.notes().into_iter().chain(validated.undone()));
    titled(page, files)
}

/// Returns the content of a page about a recording of transactions. `files` are the files that the user named.
pub(crate) fn transactions_view(files: &[PathBuf], judged: &Transactions<'_>) -> HistoryPage {
    let mut page =
        HistoryPage::of_transactions(judged.history, judged.report, judged.options.level, &WORDS);
    let assumed = judged
        .options
        .assumptions
        .iter()
        .map(|one| format!("assumed: {}: {}", one.name(), one.summary()));
    page.view.warnings.extend(assumed.chain(judged.notes()));
    titled(page, files)
}

fn titled(mut page: HistoryPage, files: &[PathBuf]) -> HistoryPage {
    page.view.file = files.iter().map(|path| title(path)).collect::<Vec<_>>().join(", ");
    page
}

/// Returns the name of a recording for the title of its page: the path as the user named it. For a
/// directory, this is the path of the directory, however many files it has.
fn title(path: &Path) -> String {
    if path == Path::new("-") {
        return "standard input".to_owned();
    }
    // Paths such as `.` say nothing in a title, so they are replaced by the full path.
    let is_nameless = path.file_name().is_none();
    let whole = is_nameless.then(|| std::fs::canonicalize(path).ok()).flatten();
    // Jepsen calls every recording `history`, so only the folder tells them apart.
    let folder = || Some(PathBuf::from(std::env::current_dir().ok()?.file_name()?).join(path));
    let is_bare =
        path.parent() == Some(Path::new("")) && path.to_string_lossy().starts_with("history.");
    whole.or_else(|| is_bare.then(folder)?).as_deref().unwrap_or(path).display().to_string()
}
