//! What can be wrong with a run, and what its history shows of that. Two runs have the same finding if a symptom has
//! the same name in both.

use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::Path;

use serde::Serialize;
use serde_json::Value;

use crate::shared::output::formatting::{BOLD, fact};
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::output::style::one_line;
use crate::shared::runtime::error::Exit;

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

/// Returns the violations that `validate` has found. `report` is its JSON.
pub(super) fn of_history(outcome: &Outcome, report: &Value) -> Vec<Symptom> {
    let history = report.get("history").unwrap_or(report);
    let findings = history["findings"].as_array().into_iter().flatten();
    let broken =
        Vec::from_iter(findings.filter_map(|one| Some((one["breaks"].as_str()?, &one["rows"]))));
    let symptom = |name: String, summary: String, rows: &Value| {
        let at = rows.as_array().into_iter().flatten().filter_map(time_of).max();
        Symptom { at, ..Symptom::new(&name, summary) }
    };
    let violated = outcome.checks.iter().filter(|check| check.verdict == Some(Exit::Violated));
    let others = violated.filter(|check| broken.iter().all(|(name, _)| *name != check.class));
    let mut all = Vec::from_iter(others.map(|Check { class, name, summary, .. }| {
        let verdict = summary.trim_start_matches(name).trim_start_matches([':', ' ']);
        let rows = history.pointer("/core/operations").unwrap_or(&Value::Null);
        symptom(format!("not-{class}"), verdict.to_owned(), rows)
    }));
    all.extend(
        broken.iter().map(|(name, rows)| symptom(name.to_string(), format!("breaks {name}"), rows)),
    );
    // Later violations tend to follow from the first.
    all.sort_by_key(|symptom| symptom.at.unwrap_or(u64::MAX));
    all
}

/// Returns the time of the operation or the notification that a report names by its file and line.
fn time_of(row: &Value) -> Option<u64> {
    let number = usize::try_from(row["line"].as_u64()?).ok()?.checked_sub(1)?;
    let line: Value =
        serde_json::from_str(&lines(Path::new(row["file"].as_str()?)).nth(number)?).ok()?;
    line["return"].as_u64().or(line["at"].as_u64())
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
