//! Puts the reports on recordings together: their verdicts, everything that was left out, and a summary.

use serde::Serialize;
use serde_json::Value;

use super::lengths::Text;
use super::transactions::Transactions;
use super::validated::Validated;
use super::{json, transactions_json};
use crate::args::Format;
use crate::output::formatting::{BOLD, counted, thousands};
use crate::runtime::error::{Exit, Failure};

/// Largest number of recordings whose reports are printed in full. With more, each recording without the verdict
/// "linearizable" gets one line.
pub(crate) const MOST_IN_FULL: usize = 10;

/// Largest number of names in a line about several files. The JSON has all names.
const MOST_NAMED: usize = 3;

/// The report on one recording, in the output format that the user asked for.
pub(crate) enum Printed {
    Human(Box<Text>),
    Json(Value),
}

impl Printed {
    pub(crate) fn new(validated: &Validated<'_>, format: Format) -> Printed {
        match format {
            Format::Json => Printed::Json(
                validated.survey.complete_json(serde_json::json!(json::report(validated))),
            ),
            Format::Human => Printed::Human(Box::new(Text::new(validated))),
        }
    }

    pub(crate) fn of_transactions(judged: &Transactions<'_>, format: Format) -> Printed {
        match format {
            Format::Json => {
                Printed::Json(judged.survey.complete_json(transactions_json::report(judged)))
            }
            Format::Human => Printed::Human(Box::new(judged.text())),
        }
    }

    /// Returns the text to print if this is the only recording.
    pub(crate) fn text(self) -> Result<String, Failure> {
        match self {
            Printed::Human(text) => Ok(text.whole),
            Printed::Json(report) => crate::output::json::text(&report),
        }
    }

    fn human(&self) -> Option<&Text> {
        if let Printed::Human(text) = self { Some(text) } else { None }
    }

    fn json(&self) -> Option<&Value> {
        if let Printed::Json(report) = self { Some(report) } else { None }
    }
}

/// The results for several recordings. At least one of them was judged.
#[derive(Default)]
pub(crate) struct Several {
    /// The reports, each with the exit code for its verdict.
    pub(crate) judged: Vec<(Exit, Printed)>,
    /// Files and directories that are not recordings, or that repeat another recording.
    pub(crate) left_out: Vec<LeftOut>,
    /// Recordings that were not read to their end, because of Ctrl-C or of the memory limit.
    pub(crate) unread: Vec<LeftOut>,
    /// Errors of the recordings that could not be judged.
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

/// The JSON: the fields of the first report with the worst verdict, followed by all results.
#[derive(Serialize)]
struct Json<'a> {
    #[serde(flatten)]
    worst: Option<&'a Value>,
    recordings: Vec<&'a Value>,
    errors: Vec<crate::output::json::Error<'a>>,
    left_out: &'a [LeftOut],
    unread: &'a [LeftOut],
}

impl Several {
    /// Returns the exit code for the worst result.
    pub(crate) fn exit(&self) -> Exit {
        match self.worst().map_or(Exit::Holds, |(exit, _)| *exit) {
            _ if !self.errors.is_empty() => Exit::Failed,
            Exit::Holds if !self.unread.is_empty() => Exit::Inconclusive,
            exit => exit,
        }
    }

    /// Returns the first recording with the worst verdict.
    fn worst(&self) -> Option<&(Exit, Printed)> {
        self.judged.iter().min_by_key(|(exit, _)| (*exit != Exit::Violated, *exit == Exit::Holds))
    }

    /// Returns the report in an output format, which must be that of the single reports.
    pub(crate) fn text(&self, format: Format) -> Result<String, Failure> {
        if !format.is_json() {
            return Ok(self.human());
        }
        crate::output::json::text(&Json {
            worst: self.worst().and_then(|(_, report)| report.json()),
            recordings: self.judged.iter().filter_map(|(_, report)| report.json()).collect(),
            errors: self.errors.iter().map(crate::output::json::error).collect(),
            left_out: &self.left_out,
            unread: &self.unread,
        })
    }

    fn human(&self) -> String {
        let reports: Vec<(Exit, &Text)> = self
            .judged
            .iter()
            .filter_map(|(exit, report)| Some((*exit, report.human()?)))
            .collect();
        let is_brief = reports.len() > MOST_IN_FULL;
        let is_in_full = |exit: Exit| reports.len() == 1 || !is_brief && exit != Exit::Holds;
        let (in_full, in_short): (Vec<(Exit, &Text)>, Vec<_>) =
            reports.iter().partition(|(exit, _)| is_in_full(*exit));
        let listed = in_short.iter().filter(|(exit, _)| !is_brief || *exit != Exit::Holds);
        let mut parts = vec![listed.map(|&(_, text)| text.line.as_str()).collect::<String>()];
        parts.extend(in_full.iter().map(|&(_, text)| text.whole.clone()));
        let remarks = in_short.iter().flat_map(|&(_, text)| {
            text.remarks.iter().map(move |remark| (text.file.as_str(), remark.as_str()))
        });
        let of = |files: &[LeftOut], label| {
            grouped(label, files.iter().map(|one| (&*one.file, &*one.reason)))
        };
        let rest = grouped("note", remarks)
            + &of(&self.left_out, "left out")
            + &of(&self.unread, "not judged");
        parts.push(rest + &self.summary(&reports, is_brief));
        parts.retain(|part| !part.is_empty());
        parts.join("\n")
    }

    /// Counts the recordings by their verdicts.
    fn summary(&self, reports: &[(Exit, &Text)], is_brief: bool) -> String {
        let mut verdicts: Vec<(usize, &str)> = Vec::new();
        for exit in [Exit::Holds, Exit::Violated, Exit::Inconclusive] {
            for (_, text) in reports.iter().filter(|(other, _)| *other == exit) {
                match verdicts.iter_mut().find(|(_, verdict)| *verdict == text.verdict) {
                    Some((count, _)) => *count += 1,
                    None => verdicts.push((1, &text.verdict)),
                }
            }
        }
        let others = [(self.errors.len(), "with an error"), (self.unread.len(), "not judged")];
        let counts = verdicts.into_iter().chain(others).filter(|(count, _)| *count > 0);
        let all = counts.clone().map(|(count, _)| count as u64).sum();
        let counts: Vec<_> =
            counts.map(|(count, what)| format!("{} {what}", thousands(count as u64))).collect();
        let apart = if all > 1 { ", each judged separately" } else { "" };
        let mut text = format!("{BOLD}{}{apart}: {}", counted(all, "recording"), counts.join(", "));
        if !self.left_out.is_empty() {
            text += &format!("; {} left out", counted(self.left_out.len() as u64, "other path"));
        }
        text += &format!("{BOLD:#}\n");
        if is_brief && reports.iter().any(|(exit, _)| *exit != Exit::Holds) {
            text += "Name one recording to see its whole report.\n";
        }
        text
    }
}

/// Returns one line for each distinct text about files, which begins with `label` and names the first files.
fn grouped<'a>(label: &str, texts: impl Iterator<Item = (&'a str, &'a str)>) -> String {
    let mut groups: Vec<(&str, Vec<&str>)> = Vec::new();
    for (file, text) in texts {
        match groups.iter_mut().find(|(other, _)| *other == text) {
            Some((_, files)) => files.push(file),
            None => groups.push((text, vec![file])),
        }
    }
    let line = |(text, files): &(&str, Vec<&str>)| {
        let (named, others) = files.split_at(files.len().min(MOST_NAMED));
        let more = if others.is_empty() {
            String::new()
        } else {
            format!(" and {} more", thousands(others.len() as u64))
        };
        format!("{label}: {}{more}: {text}\n", named.join(", "))
    };
    groups.iter().map(line).collect()
}
