//! What can be wrong with a run, and what its history shows of that. Two runs have the same finding if a symptom has
//! the same name in both.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::Path;

use explanations::Anomaly;
use serde::{Deserialize, Serialize};

use crate::shared::output::formatting::{BOLD, fact};
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::output::style::one_line;
use crate::shared::runtime::error::Exit;
use crate::traces::output::{Evidence, Judged, NamedViolation, ValidationReport};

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
    /// The file of the recording and the line of it that show it, or else `crash` and the number of one.
    #[serde(skip)]
    pub(super) place: Option<(String, usize)>,
    /// False if a correct system can show it, too.
    #[serde(rename = "certain")]
    pub(super) is_certain: bool,
    /// What an assertion says about its failure, in JSON.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) details: Option<String>,
    /// The last lines of a test that has failed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) output: Vec<String>,
}

impl Symptom {
    pub(super) fn new(name: &str, summary: String) -> Symptom {
        let (name, output) = (name.to_owned(), Vec::new());
        Symptom { name, summary, at: None, place: None, is_certain: true, details: None, output }
    }

    /// Whether a value of `--skip` means this symptom.
    pub(super) fn is_named(&self, name: &str) -> bool {
        let kind = self.name.split_once('-').map(|(kind, _)| kind);
        self.name == name || [recorder::ABORT, ALARM].contains(&name) && kind == Some(name)
    }

    pub(super) fn is_among(&self, skipped: &[String]) -> bool {
        skipped.iter().any(|name| self.is_named(name))
    }
}

pub(super) fn lines(path: &Path) -> impl Iterator<Item = String> + use<> {
    File::open(path).into_iter().flat_map(|file| BufReader::new(file).lines().map_while(Result::ok))
}

/// Returns the violations that `validate` has found, each by the name of what has happened if it has one.
pub(super) fn of_history(
    outcome: &Outcome,
    report: &ValidationReport,
    judged: Option<&dyn Judged>,
) -> Vec<Symptom> {
    let recording = report.worst_recording();
    let broken = recording.map_or(&[][..], |recording| &recording.survey.findings);
    let (mut all, named_class) = judged.map(named).unwrap_or_default();
    let operations = match recording.map(|recording| &recording.evidence) {
        Some(Evidence::Operations(single)) => single.core.as_ref().map(|core| &core.operations),
        _ => None,
    };
    let violated = outcome.checks.iter().filter(|check| check.verdict == Some(Exit::Violated));
    let others = violated.filter(|check| {
        broken.iter().all(|one| one.breaks != check.class) && named_class != Some(&check.class)
    });
    all.extend(others.map(|Check { class, name, summary, .. }| {
        let verdict = summary.trim_start_matches(name).trim_start_matches([':', ' ']);
        let at = operations
            .into_iter()
            .flatten()
            .filter_map(|one| time_of(Path::new(one.file.as_ref()?), one.line))
            .max();
        Symptom { at, ..Symptom::new(&format!("not-{class}"), verdict.to_owned()) }
    }));
    all.extend(broken.iter().map(|one| Symptom {
        at: one.rows.iter().filter_map(|row| time_of(Path::new(&row.file), row.line)).max(),
        ..Symptom::new(one.breaks, format!("breaks {}", one.breaks))
    }));
    // Later violations tend to follow from the first. But a stale read may be harmless, and a loss never is.
    all.sort_by_key(|symptom| symptom.at.unwrap_or(u64::MAX));
    let place = |anomaly: Anomaly| all.iter().position(|symptom| symptom.name == anomaly.name());
    if let (Some(stale), Some(lost)) = (place(Anomaly::StaleRead), place(Anomaly::LostWrite)) {
        all.swap(stale.min(lost), lost);
    }
    all
}

/// Returns the violations of a history that have names, and its level if they include the one of its verdict.
fn named(judged: &dyn Judged) -> (Vec<Symptom>, Option<&'static str>) {
    let (history, violations) = (judged.history(), judged.named_violations());
    let level = violations.iter().any(|one| one.is_main).then(|| judged.verdict().level);
    let time = |place: &u32| {
        time_of(
            Path::new(history.file_of(*place as usize)?),
            history.operations[*place as usize].line,
        )
    };
    let symptoms =
        violations.into_iter().map(|NamedViolation { name, sentence, operations, .. }| {
            let last = operations.iter().max_by_key(|at| history.operations[**at as usize].call);
            Symptom { at: last.and_then(time), ..Symptom::new(&name, sentence) }
        });
    (distinct(symptoms), level)
}

/// Keeps the first symptom of each name.
pub(super) fn distinct(symptoms: impl IntoIterator<Item = Symptom>) -> Vec<Symptom> {
    let mut names = BTreeSet::new();
    symptoms.into_iter().filter(|symptom| names.insert(symptom.name.clone())).collect()
}

/// The times in a line of a recording: an operation has the first two, and a notification the last.
#[derive(Deserialize)]
struct Times {
    #[serde(rename = "return")]
    end: Option<u64>,
    invoke: Option<u64>,
    at: Option<u64>,
}

/// Returns the time of the operation or the notification in a line of a file, on the clock of that file.
pub(super) fn time_of(file: &Path, line: u32) -> Option<u64> {
    let text = lines(file).nth(line.checked_sub(1)? as usize)?;
    let Times { end, invoke, at } = serde_json::from_str(&text).ok()?;
    end.or(at).or(invoke)
}

/// Adds the symptoms of nodes to the outcome of their history. `gap` says what could not be seen.
pub(super) fn add_to(outcome: &mut Outcome, symptoms: &[Symptom], gap: Option<&str>) {
    let mut facts = String::new();
    for symptom in symptoms {
        let verdict = if symptom.is_certain { Exit::Violated } else { Exit::Inconclusive };
        let summary = format!("{}: {}", symptom.name, one_line(&symptom.summary));
        facts += &fact(if symptom.is_certain { "finding" } else { "undecided" }, &summary);
        facts += &fact("details", &one_line(symptom.details.as_deref().unwrap_or_default()));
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
