//! Puts all results of `validate` together, into one outcome with the worst verdict first.

use std::cmp::Reverse;

use registry::SCHEMA;
use serde::ser::SerializeMap;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

use super::recording::Recording;
use super::section::{SUITE, Section, joined};
use super::server_logs::ServerLogs;
use crate::shared::output::formatting::{BOLD, counted, paragraph, thousands, width};
use crate::shared::output::json::error;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::output::style::one_line;
use crate::shared::runtime::error::{Exit, Failure};

/// Largest number of recordings whose reports are printed in full. With more, each recording without the verdict
/// "linearizable" gets one line.
pub(crate) const MOST_IN_FULL: usize = 10;

/// Largest number of names in a line about several files. The JSON has all names.
const MOST_NAMED: usize = 3;

#[derive(Default)]
pub(crate) struct Validation {
    pub(crate) histories: Vec<Section>,
    /// The last of these histories, for the outputs that are about a single one.
    pub(crate) last: Option<Recording>,
    pub(crate) logs: Option<ServerLogs>,
    /// Files and directories that are not recordings, or that repeat another recording.
    pub(crate) left_out: Vec<LeftOut>,
    /// Errors of the files that could not be checked.
    pub(crate) errors: Vec<Failure>,
}

/// A file or a directory without a verdict, and the reason.
#[derive(Serialize)]
pub(crate) struct LeftOut {
    file: String,
    reason: String,
}

impl LeftOut {
    pub(crate) fn new(file: &str, reason: &str) -> LeftOut {
        LeftOut { file: file.to_owned(), reason: reason.to_owned() }
    }
}

/// The report in JSON. Those on logs are written directly, because a tree of thousands of regions takes gigabytes.
pub(crate) struct Json<'a> {
    fields: Value,
    logs: Option<&'a ServerLogs>,
}

impl Serialize for Json<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(None)?;
        for (key, value) in self.fields.as_object().into_iter().flatten() {
            match self.logs.filter(|_| key == "logs") {
                Some(logs) => map.serialize_entry(key, &logs.reports)?,
                None => map.serialize_entry(key, value)?,
            }
        }
        map.end()
    }
}

impl Validation {
    pub(crate) fn has_verdict(&self) -> bool {
        self.judged().next().is_some() || self.logs.iter().any(|logs| !logs.reports.is_empty())
    }

    fn judged(&self) -> impl Iterator<Item = &Section> {
        self.histories.iter().filter(|section| section.verdict.is_some())
    }

    /// Returns the outcome, and the report in JSON.
    pub(crate) fn report(&self) -> (Outcome, Json<'_>) {
        let (outcome, fields) = match (&self.logs, &self.histories[..]) {
            (Some(logs), _) => self.with_logs(logs),
            (None, [only]) if self.left_out.is_empty() && self.errors.is_empty() => {
                (joined(vec![only.outcome.clone()]), only.json.clone())
            }
            (None, _) => self.several(),
        };
        (outcome, Json { fields, logs: self.logs.as_ref() })
    }

    fn failed(&self) -> impl Iterator<Item = Check> {
        // Each message begins with the name of its file.
        self.errors.iter().map(|failure| {
            Check::failed(SUITE, failure.message.split(": ").next().unwrap_or_default(), failure)
        })
    }

    fn with_logs(&self, logs: &ServerLogs) -> (Outcome, Value) {
        let mut parts = logs.outcomes();
        parts.extend(self.histories.iter().map(|history| history.outcome.clone()));
        if let (Some(history), sentences @ [_, ..]) = (parts.last_mut(), &logs.explanations()[..]) {
            history.evidence += &format!("\n  {BOLD}What the servers did:{BOLD:#}\n");
            history
                .evidence
                .extend(sentences.iter().map(|one| paragraph("  ", &format!("{one}."), width())));
        }
        for check in self.failed() {
            let headline = format!("{}: error, so not all was checked", check.name);
            parts.push(Outcome { headline, checks: vec![check], ..Outcome::default() });
        }
        let mut outcome = joined(parts);
        outcome.not_checked.extend(logs.unchecked_fields());
        let worst = self.judged().min_by_key(|one| Reverse(one.outcome.exit()));
        let mut json = logs.json(outcome.exit(), worst.map(|one| &one.json));
        if let Some(failure) = self.errors.first() {
            json["error"] = error(failure);
        }
        (outcome, json)
    }

    fn several(&self) -> (Outcome, Value) {
        let mut judged = Vec::from_iter(self.judged());
        judged.sort_by_key(|section| Reverse(section.outcome.exit()));
        let unread = self.histories.iter().filter(|section| section.verdict.is_none());
        let unread = Vec::from_iter(unread.map(|one| LeftOut::new(&one.file, &one.because)));
        let mut outcome = Outcome::new(self.summary(), self.details(&judged, &unread));
        for Section { file, outcome: own, .. } in &self.histories {
            outcome.checks.extend(own.checks.clone());
            outcome.not_checked.extend(own.not_checked.iter().map(|gap| format!("{file}: {gap}")));
        }
        outcome.checks.extend(self.failed());
        let left_out = self.left_out.iter().map(|one| format!("{}: {}", one.file, one.reason));
        outcome.not_checked.extend(left_out);

        let mut json = self.fields_of_worst();
        json["recordings"] = self.judged().map(|one| one.json.clone()).collect();
        json["errors"] = self.errors.iter().map(error).collect();
        (json["left_out"], json["unread"]) = (json!(self.left_out), json!(unread));
        (outcome, json)
    }

    /// Returns the report on the worst recording. One that passes never stands for a file without a verdict.
    fn fields_of_worst(&self) -> Value {
        let rank = |one: &&Section| Reverse((one.outcome.exit(), one.verdict.is_some()));
        let worst = self.histories.iter().min_by_key(rank);
        if self.errors.is_empty() {
            return worst.map(|one| one.json.clone()).unwrap_or_default();
        }
        let mut json = match worst.filter(|one| one.outcome.exit() != Exit::Holds) {
            Some(worst) => worst.json.clone(),
            None => json!({ "schema": SCHEMA, "core": null }),
        };
        json["verdict"] = Exit::Failed.name().into();
        json
    }

    fn details(&self, judged: &[&Section], unread: &[LeftOut]) -> String {
        let is_brief = judged.len() > MOST_IN_FULL;
        let holds = |one: &Section| one.outcome.exit() == Exit::Holds;
        let (in_full, in_short): (Vec<&Section>, Vec<_>) =
            judged.iter().partition(|one| judged.len() == 1 || !is_brief && !holds(one));
        let mut parts =
            Vec::from_iter(in_full.iter().map(|one| joined(vec![one.outcome.clone()]).text()));
        let listed = in_short.iter().filter(|one| !is_brief || !holds(one));
        parts
            .push(listed.map(|one| one.outcome.title() + &one_line(&one.because) + "\n").collect());
        let about = |label, texts: fn(&Section) -> &Vec<String>| {
            let all =
                in_short.iter().flat_map(|one| texts(one).iter().map(|text| (&*one.file, &**text)));
            grouped(label, all)
        };
        let of = |files: &[LeftOut], label| {
            grouped(label, files.iter().map(|one| (&*one.file, &*one.reason)))
        };
        let mut rest = about("not checked", |one| &one.outcome.not_checked)
            + &about("note", |one| &one.remarks)
            + &of(&self.left_out, "left out")
            + &of(unread, "not judged");
        if is_brief && !holds(judged[0]) {
            rest += "Name one recording to see its whole report.\n";
        }
        parts.push(rest);
        parts.iter().filter(|part| !part.is_empty()).flat_map(|part| ["\n", part]).collect()
    }

    /// Counts the recordings by their verdicts, the worst first.
    fn summary(&self) -> String {
        let mut sections = Vec::from_iter(&self.histories);
        sections.sort_by_key(|section| Reverse(section.outcome.exit()));
        let verdicts = sections.iter().map(|one| one.verdict.as_deref().unwrap_or("not judged"));
        let verdicts = self.errors.iter().map(|_| "with an error").chain(verdicts);
        let counts = groups(verdicts.map(|verdict| ("", verdict))).into_iter();
        let counts =
            counts.map(|(verdict, all)| format!("{} {verdict}", thousands(all.len() as u64)));
        let all = (self.histories.len() + self.errors.len()) as u64;
        let apart = if all > 1 { ", each judged separately" } else { "" };
        let mut text =
            format!("{}{apart}: {}", counted(all, "recording"), Vec::from_iter(counts).join(", "));
        if !self.left_out.is_empty() {
            text += &format!("; {} left out", counted(self.left_out.len() as u64, "other path"));
        }
        text
    }
}

/// Returns one line for each distinct text about files, which begins with `label` and names the first files.
fn grouped<'a>(label: &str, texts: impl Iterator<Item = (&'a str, &'a str)>) -> String {
    let line = |(text, files): &(&str, Vec<&str>)| {
        let (named, others) = files.split_at(files.len().min(MOST_NAMED));
        let more = if others.is_empty() {
            String::new()
        } else {
            format!(" and {} more", thousands(others.len() as u64))
        };
        one_line(&format!("{label}: {}{more}: {text}", named.join(", "))) + "\n"
    };
    groups(texts).iter().map(line).collect()
}

/// Returns each distinct text with its files, in the order of appearance.
fn groups<'a>(texts: impl Iterator<Item = (&'a str, &'a str)>) -> Vec<(&'a str, Vec<&'a str>)> {
    let mut groups: Vec<(&str, Vec<&str>)> = Vec::new();
    for (file, text) in texts {
        match groups.iter_mut().find(|(other, _)| *other == text) {
            Some((_, files)) => files.push(file),
            None => groups.push((text, vec![file])),
        }
    }
    groups
}
