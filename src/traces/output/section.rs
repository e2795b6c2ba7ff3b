//! The part of a report that is about one history, or about the logs of one cluster.

use linearize::Reason;
use registry::SCHEMA;

use super::report::{HistoryReport, UnreadReport};
use crate::shared::output::formatting::fact;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::runtime::error::Exit;

/// The suite of JUnit for all checks of `validate`.
pub(super) const SUITE: &str = "recordings";

/// The results for one history, which outlive the history itself.
#[derive(Default)]
pub(crate) struct Section {
    pub(crate) outcome: Outcome,
    pub(super) file: String,
    /// The verdict in a few words; `None` if the files were not read to their end.
    pub(super) verdict: Option<String>,
    /// The reason for a violation, as the rest of the headline, or the reason why there is no verdict.
    pub(super) because: String,
    /// The warnings, and the notes that could change the verdict. Their texts are equal for all recordings.
    pub(super) remarks: Vec<String>,
    /// The fields for the JSON, if they are wanted.
    pub(super) report: Option<HistoryReport>,
}

impl Section {
    /// Returns the section on files whose check a limit or Ctrl-C has ended without any result.
    pub(crate) fn unread(file: String, reason: Reason, why: &str) -> Section {
        let check = check("", &file, Some(Exit::Inconclusive));
        let outcome = Outcome::new(format!("{file}: unknown, {why}"), String::new()).with(check);
        let unread = UnreadReport {
            schema: SCHEMA,
            file: file.clone(),
            verdict: "unknown",
            reason: reason.name(),
            core: (),
        };
        let report = Some(HistoryReport::Unread(unread));
        Section { outcome, file, because: why.to_owned(), report, ..Section::default() }
    }
}

pub(super) fn check(class: &str, file: &str, verdict: Option<Exit>) -> Check {
    let kind = (verdict == Some(Exit::Inconclusive)).then_some("unknown");
    Check { kind, names_subject: true, ..Check::new(SUITE, class, file, verdict) }
}

pub(crate) fn why_stopped(reason: Reason) -> String {
    match reason {
        Reason::Interrupt => "judging was interrupted".to_owned(),
        limit => format!("the {} limit was reached", limit.name()),
    }
}

/// Joins the outcomes on one run. The worst comes first, with all that was not checked beside it.
pub(super) fn joined(mut parts: Vec<Outcome>) -> Outcome {
    let checks = parts.iter().flat_map(|part| part.checks.clone()).collect();
    parts.sort_by_key(|part| std::cmp::Reverse(part.checks.iter().map(|one| one.verdict).max()));
    let mut parts = parts.into_iter();
    let mut all = Outcome { checks, ..parts.next().unwrap_or_default() };
    for part in parts {
        all.details += &format!("\n{}\n{}\n{}", part.title(), part.evidence, part.details);
        all.warnings.extend(part.warnings);
        all.not_checked.extend(part.not_checked);
    }
    let gaps: String = all.not_checked.iter().map(|gap| fact("not checked", gap)).collect();
    if !all.details.is_empty() {
        all.details = format!("\n{gaps}{}", all.details);
    }
    all
}
