//! Puts all results of `validate` together, into one outcome with the worst verdict first.

use std::cmp::Reverse;

use registry::SCHEMA;

use super::recording::Recording;
use super::report::{HistoryReport, LeftOut, LogsReport, SeveralReport, ValidationReport};
use super::section::{SUITE, Section, joined};
use super::server_logs::ServerLogs;
use crate::shared::output::formatting::{BOLD, counted, paragraph, thousands, width};
use crate::shared::output::json::ErrorReport;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::output::style::one_line;
use crate::shared::runtime::error::{Exit, Failure};

/// Largest number of recordings whose reports are printed in full. With more, each recording without the verdict
/// "linearizable" gets one line.
pub(crate) const MOST_IN_FULL: usize = 10;

/// Largest number of names in a line about several files. The JSON has all names.
const MOST_NAMED: usize = 3;

/// The results for all histories and logs that the user has named.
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

impl Validation {
    pub(crate) fn has_verdict(&self) -> bool {
        self.judged().next().is_some() || self.logs.iter().any(|logs| !logs.reports.is_empty())
    }

    /// Whether so many histories have a verdict that the report has at most a line for each.
    pub(crate) fn is_brief(&self) -> bool {
        self.judged().nth(MOST_IN_FULL).is_some()
    }

    fn judged(&self) -> impl Iterator<Item = &Section> {
        self.histories.iter().filter(|section| section.verdict.is_some())
    }

    /// Returns the outcome, and the report that is written as JSON.
    pub(crate) fn report(&self) -> (Outcome, ValidationReport) {
        match (&self.logs, &self.histories[..]) {
            (Some(logs), _) => self.with_logs(logs),
            (None, [only]) if self.left_out.is_empty() && self.errors.is_empty() => {
                (joined(vec![only.outcome.clone()]), ValidationReport::Single(only.report.clone()))
            }
            (None, _) => self.several(),
        }
    }

    fn failed(&self) -> impl Iterator<Item = Check> {
        // Each message begins with the name of its file.
        self.errors.iter().map(|failure| {
            Check::failed(SUITE, failure.message.split(": ").next().unwrap_or_default(), failure)
        })
    }

    fn with_logs(&self, logs: &ServerLogs) -> (Outcome, ValidationReport) {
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
        let report = LogsReport {
            error: self.errors.first().map(ErrorReport::of),
            ..logs.report(outcome.exit(), worst.and_then(|one| one.report.clone()))
        };
        (outcome, ValidationReport::WithLogs(report))
    }

    fn several(&self) -> (Outcome, ValidationReport) {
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

        let report = SeveralReport {
            worst: self.worst(),
            recordings: self.judged().filter_map(|one| one.report.clone()).collect(),
            errors: self.errors.iter().map(ErrorReport::of).collect(),
            left_out: self.left_out.clone(),
            unread,
        };
        (outcome, ValidationReport::Several(report))
    }

    /// Returns the report on the worst recording. One that passes never stands for a file without a verdict.
    fn worst(&self) -> Option<HistoryReport> {
        let rank = |one: &&Section| Reverse((one.outcome.exit(), one.verdict.is_some()));
        let worst = self.histories.iter().min_by_key(rank);
        if self.errors.is_empty() {
            return worst?.report.clone();
        }
        match worst.filter(|one| one.outcome.exit() != Exit::Holds) {
            Some(worst) => worst.report.clone().map(HistoryReport::beside_error),
            None => Some(HistoryReport::Failed {
                schema: SCHEMA,
                core: (),
                verdict: Exit::Failed.name(),
            }),
        }
    }

    fn details(&self, judged: &[&Section], unread: &[LeftOut]) -> String {
        let is_brief = self.is_brief();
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
