//! What can be wrong with a run, and what its history shows of that. Two runs have the same finding if a symptom has
//! the same name in both.

use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::shared::output::formatting::{BOLD, fact};
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::output::style::one_line;
use crate::shared::runtime::error::Exit;
use crate::traces::output::{Evidence, ValidationReport};

/// The beginning of the names of symptoms that a node has logged.
pub(super) const ALARM: &str = "alarm";

/// One thing that is wrong with a run.
#[derive(Clone, Serialize)]
pub(super) struct Symptom {
    pub(super) name: String,
    pub(super) summary: String,
    /// The time of the history by which it has shown, if that is known.
    #[serde(rename = "at_ns")]
    pub(super) at: Option<u64>,
    /// The node and the line of its log that show it.
    #[serde(skip)]
    pub(super) line: Option<(usize, usize)>,
    /// False if a correct system can show it, too.
    #[serde(rename = "certain")]
    pub(super) is_certain: bool,
}

impl Symptom {
    pub(super) fn new(name: &str, summary: String) -> Symptom {
        Symptom { name: name.to_owned(), summary, at: None, line: None, is_certain: true }
    }

    /// Whether a value of `--skip` means this symptom.
    pub(super) fn is_named(&self, name: &str) -> bool {
        self.name == name || [recorder::ABORT, ALARM].contains(&name) && self.name.starts_with(name)
    }

    pub(super) fn is_among(&self, skipped: &[String]) -> bool {
        skipped.iter().any(|name| self.is_named(name))
    }
}

pub(super) fn lines(path: &Path) -> impl Iterator<Item = String> + use<> {
    File::open(path).into_iter().flat_map(|file| BufReader::new(file).lines().map_while(Result::ok))
}

/// Returns the violations that `validate` has found.
pub(super) fn of_history(outcome: &Outcome, report: &ValidationReport) -> Vec<Symptom> {
    let recording = report.worst_recording();
    let broken = recording.map_or(&[][..], |recording| &recording.survey.findings);
    let operations = match recording.map(|recording| &recording.evidence) {
        Some(Evidence::Operations(single)) => single.core.as_ref().map(|core| &core.operations),
        Some(Evidence::Anomalies(counted)) => {
            counted.anomalies.iter().find(|one| !one.allowed).map(|one| &one.operations)
        }
        Some(Evidence::Transactions(_)) | None => None,
    };
    let violated = outcome.checks.iter().filter(|check| check.verdict == Some(Exit::Violated));
    let others = violated.filter(|check| broken.iter().all(|one| one.breaks != check.class));
    let mut all = Vec::from_iter(others.map(|Check { class, name, summary, .. }| {
        let verdict = summary.trim_start_matches(name).trim_start_matches([':', ' ']);
        let at = operations
            .into_iter()
            .flatten()
            .filter_map(|one| time_of(one.file.as_ref()?, one.line))
            .max();
        Symptom { at, ..Symptom::new(&format!("not-{class}"), verdict.to_owned()) }
    }));
    all.extend(broken.iter().map(|one| Symptom {
        at: one.rows.iter().filter_map(|row| time_of(&row.file, row.line)).max(),
        ..Symptom::new(one.breaks, format!("breaks {}", one.breaks))
    }));
    // Later violations tend to follow from the first.
    all.sort_by_key(|symptom| symptom.at.unwrap_or(u64::MAX));
    all
}

/// The times in a line of a recording: an operation has the first, and a notification the second.
#[derive(Deserialize)]
struct Times {
    #[serde(rename = "return")]
    end: Option<u64>,
    at: Option<u64>,
}

/// Returns the time of the operation or the notification in a line of a file, on the clock of the recorder.
fn time_of(file: &str, line: u32) -> Option<u64> {
    let text = lines(Path::new(file)).nth(line.checked_sub(1)? as usize)?;
    let Times { end, at } = serde_json::from_str(&text).ok()?;
    end.or(at)
}

/// Adds the symptoms of nodes to the outcome of their history. `gap` says what could not be seen.
pub(super) fn add_to(outcome: &mut Outcome, symptoms: &[Symptom], gap: Option<&str>) {
    let mut facts = String::new();
    for symptom in symptoms {
        let verdict = if symptom.is_certain { Exit::Violated } else { Exit::Inconclusive };
        let summary = format!("{}: {}", symptom.name, one_line(&symptom.summary));
        facts += &fact(if symptom.is_certain { "finding" } else { "undecided" }, &summary);
        let check = Check {
            summary,
            names_subject: true,
            ..Check::new("nodes", "finding", &symptom.name, Some(verdict))
        };
        if verdict > outcome.exit() {
            outcome.details.insert_str(0, &format!("\n{}\n", outcome.headline));
            outcome.lead_with(check);
        } else {
            outcome.checks.push(check);
        }
    }
    if let Some(gap) = gap.filter(|_| outcome.exit() == Exit::Holds) {
        facts += &fact("not checked", gap);
        outcome.not_checked.push(gap.to_owned());
    }
    if !facts.is_empty() {
        outcome.details += &format!("\n{BOLD}Nodes{BOLD:#}\n{facts}");
    }
}
