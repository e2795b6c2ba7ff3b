//! Names the commands with which a user can go on after a report.

use std::path::Path;

use registry::Request;

use super::formatting::{BOLD, command_lines, shell_word};
use crate::shared::runtime::missing_features;

/// A path in a file, or the command that would save it.
pub(crate) struct SavedPath {
    /// Name of this program.
    pub(crate) program: String,
    /// The check as the user typed it, without the options that say where results go.
    pub(crate) check: String,
    /// The file that has the path, quoted for a shell; `None` if the path was not saved.
    pub(crate) file: Option<String>,
    /// The end of every command, which names the adapter of real code; empty for a model.
    pub(crate) adapter: String,
    /// What follows the file of a design's counterexample.
    pub(crate) design: String,
    /// Whether a kit has started the check, whose users have no command to go on with.
    pub(crate) is_for_kit: bool,
}

/// Name of the file in the commands that are suggested.
const FILE: &str = "counterexample.json";

impl SavedPath {
    fn file(&self) -> String {
        self.file.as_deref().unwrap_or(FILE).to_owned() + &self.design
    }

    /// Returns the commands that execute the path again: `replay`, after a check with `--save` if there is no file.
    pub(crate) fn replay(&self) -> Vec<String> {
        let SavedPath { program, check, adapter, .. } = self;
        let save = self.file.is_none().then(|| format!("{check} --save {FILE}{adapter}"));
        save.into_iter().chain([format!("{program} replay {}{adapter}", self.file())]).collect()
    }

    /// Says how to execute the path again, and how to look at it. `has_page` says that a page is already written.
    pub(crate) fn advice(&self, has_page: bool) -> String {
        if self.is_for_kit {
            return String::new();
        }
        commands("To execute these steps again", &self.replay())
            + &in_browser(&self.program, (&self.file(), &self.adapter), has_page)
    }
}

/// Says how to look at a saved path in a browser, and how to write it as a page unless `has_page`.
pub(crate) fn in_browser(program: &str, (file, adapter): (&str, &str), has_page: bool) -> String {
    let explore =
        missing_features::is_built("explore").then(|| format!("{program} explore {file}{adapter}"));
    let page = (!has_page).then(|| format!("{program} replay {file} --report page.html{adapter}"));
    let title = match (&explore, &page) {
        (None, None) => return String::new(),
        (Some(_), Some(_)) => "To look at them in a browser, or to write a page for others",
        _ => "To look at them in a browser",
    };
    commands(title, &Vec::from_iter(explore.into_iter().chain(page)))
}

/// Names the page of a counterexample.
pub fn page(path: &Path) -> String {
    format!("\n{BOLD}To look at these steps, open in a browser:{BOLD:#}\n  {}\n", path.display())
}

/// Returns the command that simulates a protocol, or real code, with the bug and the bounds that a request sets.
pub(crate) fn simulate_command(program: &str, protocol: Option<&str>, request: &Request) -> String {
    let words = [format!("{program} simulate")].into_iter().chain(protocol.map(shell_word));
    with_bug_and_bounds(words, request)
}

/// Returns the command that checks a request.
pub(crate) fn check_command(program: &str, protocol: &str, request: &Request) -> String {
    let scope = request.scope.iter().map(|scope| format!("--scope {}", shell_word(scope)));
    with_bug_and_bounds(
        [format!("{program} check"), shell_word(protocol)].into_iter().chain(scope),
        request,
    )
}

fn with_bug_and_bounds(words: impl Iterator<Item = String>, request: &Request) -> String {
    let bug = request.bug.iter().map(|bug| format!("--bug {}", shell_word(bug)));
    let set = request
        .set
        .iter()
        .map(|(name, value)| format!("--set {}", shell_word(&format!("{name}={value}"))));
    words.chain(bug).chain(set).collect::<Vec<_>>().join(" ")
}

/// Shows commands below a heading that says what they are for.
pub(crate) fn commands(title: &str, commands: &[String]) -> String {
    let lines: String = commands.iter().map(|command| command_lines(command)).collect();
    format!("\n{BOLD}{title}:{BOLD:#}\n{lines}")
}
