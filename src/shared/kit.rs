//! The folder of `--kit`, in which a test finds its counterexample, or the cause of an error.

use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use adapter::Cause;
use registry::{Instance, SavedCounterexample};
use serde_json::json;

use crate::shared::args::KitArg;
use crate::shared::files::{self, ResultFile, html_report};
use crate::shared::output;
use crate::shared::output::outcome::Outcome;
use crate::shared::runtime::command_context::Registry;
use crate::shared::runtime::error::Failure;

const COUNTEREXAMPLE: &str = "counterexample.json";
const PAGE: &str = "counterexample.html";
const REQUESTS: &str = "requests.jsonl";
const CAUSE: &str = "cause.json";

/// Removes the results of an earlier run, which a kit would take for new ones. Refuses to remove any other file.
pub fn clear(folder: &Path) -> Result<(), Failure> {
    if !folder.exists() {
        return Ok(());
    }
    if fs::read(folder.join(CAUSE)).is_ok_and(|text| text.starts_with(br#"{"cause":"#)) {
        fs::remove_file(folder.join(CAUSE)).map_err(|error| files::unwritable(folder, error))?;
    }
    let paths = [COUNTEREXAMPLE, PAGE, REQUESTS].map(|name| folder.join(name));
    let [counterexample, page, requests] = &paths;
    files::check_writable(counterexample, ResultFile::Counterexample)?;
    files::check_writable(page, ResultFile::Page)?;
    if fs::read(requests).is_ok_and(|text| !text.starts_with(br#"{"do":"begin""#)) {
        return Err(files::unwritable(requests, "it exists, and Quorate has not written it"));
    }
    let mut old = paths.iter().filter(|path| path.exists());
    old.try_for_each(|path| fs::remove_file(path).map_err(|error| files::unwritable(path, error)))
}

pub fn write(
    folder: &Path,
    registry: Registry,
    (instance, saved): (&dyn Instance, &SavedCounterexample),
    requests: &[String],
    outcome: &Outcome,
) -> Result<(), Failure> {
    let unwritable = |error| files::unwritable(folder, error);
    create(folder).map_err(unwritable)?;
    let explained = instance.explained(saved);
    files::write_json(&folder.join(COUNTEREXAMPLE), ResultFile::Counterexample, &explained)?;
    write_page(folder, html_report::counterexample(registry, Some(saved))?, outcome)?;
    fs::write(folder.join(REQUESTS), requests.join("\n") + "\n").map_err(unwritable)
}

pub fn write_page(
    folder: &Path,
    mut page: explorer::Page,
    outcome: &Outcome,
) -> Result<(), Failure> {
    create(folder).map_err(|error| files::unwritable(folder, error))?;
    page.outcome = Some(outcome.view());
    files::write_text(&folder.join(PAGE), ResultFile::Page, &explorer::report_on_page(&page)?)
}

/// Leaves the cause of a failure, if it has one, for the kit to read and remove. Only the kit's advice depends on it.
pub fn write_cause(folder: &Path, failure: &Failure) {
    let Some(cause) = failure.cause else { return };
    let path = folder.join(CAUSE);
    let file = create(folder).and_then(|()| fs::File::create_new(&path));
    if let Err(error) = file.and_then(|mut file| writeln!(file, "{}", json!({"cause": cause}))) {
        output::note(&files::unwritable(&path, error).message);
    }
}

/// Ends a report with what the kit has said of its language, as far as that applies.
pub(crate) fn advise(kit: &KitArg, cause: Option<Cause>) {
    let has_steps = kit.folder.as_ref().is_some_and(|folder| folder.join(REQUESTS).exists());
    let is_random = matches!(cause, Some(Cause::NotDeterministic | Cause::SporadicFailure));
    let causes = kit.nondeterminism.clone().filter(|_| is_random);
    let debugger = kit.debugger.as_ref().filter(|_| has_steps);
    let debugger =
        debugger.map(|line| format!("To replay these steps under a debugger:\n  {line}"));
    causes.into_iter().chain(debugger).for_each(|advice| output::help(&format!("\n{advice}\n")));
}

fn create(folder: &Path) -> io::Result<()> {
    if folder.exists() {
        return Ok(());
    }
    fs::create_dir_all(folder)?;
    fs::write(folder.join(".gitignore"), "*\n")
}

/// Returns the page of the counterexample, if there is one.
pub fn page(folder: &Path) -> Option<PathBuf> {
    Some(folder.join(PAGE)).filter(|page| page.exists())
}
