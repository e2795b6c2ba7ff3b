//! A history after all its checks: of its level, of the store's guarantees, and of its completeness.

use std::cmp::Reverse;
use std::time::Instant;

use consistency::judge::JudgeOptions;
use explorer::HistoryPage;
use formats::directory::{Missing, RecordingFiles};
use history::Clock;
use registry::SCHEMA;

use super::judged::{Judged, Verdict};
use super::remarks::{Warning, nil_read, warnings};
use super::report::{HistoryReport, LevelReport, RecordingReport, value};
use super::section::{Section, check};
use super::survey::{Survey, title};
use crate::shared::output::formatting::{bytes, fact, seconds};
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::runtime::error::Exit;
use crate::shared::runtime::memory;

/// Follows the guarantees that a history keeps although it breaks its level.
const ABOUT_REVISIONS: &str = ", which are about revisions, and allow stale reads";

/// A judged history with its files.
pub(crate) struct Recording {
    pub(crate) files: RecordingFiles,
    pub(crate) judged: Box<dyn Judged>,
    pub(crate) survey: Survey,
    pub(crate) missing: Missing,
    /// Whether this command has made the recording, and was interrupted at that.
    pub(crate) was_interrupted: bool,
    /// The start of the process.
    pub(crate) began: Instant,
    pub(crate) memory_limit: Option<u64>,
}

impl Recording {
    /// Returns this history's part of the results. Without `has_json`, leaves out the report, which can be large.
    /// Without `has_details`, leaves out the text below the headline, which takes longer than a small check.
    pub(crate) fn section(&self, has_json: bool, has_details: bool) -> Section {
        let (history, level) = (self.judged.history(), self.judged.verdict());
        let early_end = self.missing.early_end.filter(|_| self.was_interrupted).map(str::to_owned);
        let early_end = early_end.map(|why| Verdict::unknown("whole-run", "incomplete", why));
        let mut verdicts = vec![level.clone()];
        verdicts.extend(self.survey.verdict().into_iter().chain(early_end));
        verdicts.sort_by_key(|verdict| Reverse(verdict.exit));

        let (file, worst) = (title(history), &verdicts[0]);
        let headline = |verdict: &Verdict| match (verdict.exit, self.missing.early_end) {
            (Exit::Violated, _) => format!("{file}: {}", verdict.words),
            (Exit::Holds, Some(end)) => format!("{file}: {} so far, but {end}", verdict.words),
            _ => format!("{file}: {}{}", verdict.words, verdict.because),
        };
        let values = if worst.level == level.level { "" } else { &level.words };
        let evidence = self.judged.evidence() + &self.survey.evidence();
        // The names of the guarantees sound as if they contradicted a stale read.
        let keeps_guarantees = self.survey.verdict().is_some_and(|one| one.exit == Exit::Holds);
        let proviso =
            if keeps_guarantees && level.exit == Exit::Violated { ABOUT_REVISIONS } else { "" };
        let details = has_details.then(|| fact("values", values) + &self.details(proviso));
        let outcome = Outcome::new(headline(worst), details.unwrap_or_default());
        let mut outcome = Outcome { evidence, ..outcome }.with(Check {
            took: self.judged.elapsed(),
            ..check(worst.level, &file, Some(worst.exit))
        });
        for other in &verdicts[1..] {
            let check = check(other.level, &file, Some(other.exit));
            let proviso = if other.exit == Exit::Holds { proviso } else { "" };
            outcome.checks.push(Check { summary: headline(other) + proviso, ..check });
        }
        outcome.not_checked =
            [self.missing.evidence.clone(), self.survey.not_checked(history)].concat();
        let refusals = Warning::of_refusals(history);
        outcome.warnings.extend(refusals.iter().map(|warning| warning.message.clone()));
        let warnings = Vec::from_iter(refusals.into_iter().chain(Warning::of_reader(history)));
        let report = has_json
            .then(|| HistoryReport::Judged(Box::new(self.report(worst, &warnings, &outcome))));
        let mut remarks = self.judged.remarks();
        remarks.extend(warnings.into_iter().map(|one| one.message).chain(self.judged.undone()));
        let because =
            if worst.exit == Exit::Violated { worst.because.clone() } else { String::new() };
        Section { outcome, file, verdict: Some(worst.words.clone()), because, remarks, report }
    }

    fn notes(&self) -> impl Iterator<Item = String> {
        let all_clients = self.files.completed_from().map(|report| {
            format!(
                "all clients of the report in {report} are judged together, because each reads the writes of the others"
            )
        });
        all_clients.into_iter().chain(self.judged.notes())
    }

    /// `proviso` follows the guarantees that are kept.
    fn details(&self, proviso: &str) -> String {
        let history = self.judged.history();
        let cost = format!(
            "{} in {}; {} in all, peak memory {}{}",
            self.judged.engines(),
            seconds(self.judged.elapsed().as_secs_f64()),
            seconds(self.began.elapsed().as_secs_f64()),
            bytes(memory::peak()),
            self.memory_limit.map_or(String::new(), |limit| format!(" (limit {})", bytes(limit))),
        );
        let mut text = self.judged.facts() + &self.survey.facts(history, proviso);
        text += &(fact("judged by", cost.trim_start()) + &self.judged.other_levels());
        text.extend(self.notes().map(|note| fact("note", &note)));
        text.extend(warnings(history).iter().map(|warning| fact("warning", warning)));
        text.extend(self.judged.undone().map(|undone| fact("undone", &undone)));
        text
    }

    fn report(&self, worst: &Verdict, warnings: &[Warning], outcome: &Outcome) -> RecordingReport {
        let history = self.judged.history();
        let level =
            if worst.exit == Exit::Violated { worst.level } else { self.judged.verdict().level };
        let LevelReport { object, operations, keys, engine, evidence } = self.judged.report(level);
        let (reason, reason_text) = worst.reason.clone().unzip();
        RecordingReport {
            schema: SCHEMA,
            file: Vec::from_iter(history.files.iter().map(|span| &*span.name)).join(", "),
            format: history.format.name(),
            object,
            verdict: worst.name,
            operations,
            keys,
            pending: history.pending(),
            engine,
            seconds: self.judged.elapsed().as_secs_f64(),
            total_seconds: self.began.elapsed().as_secs_f64(),
            peak_memory_bytes: memory::peak(),
            warnings: warnings.to_vec(),
            reason,
            evidence,
            nil_read: nil_read(history.conventions.nil_read),
            initial: value(history, history.conventions.initial),
            clock: match history.clock {
                _ if history.has_no_clock => "none",
                Clock::Order => "order",
                Clock::Nanoseconds => "nanoseconds",
            },
            faults: history.faults.len(),
            memory_limit_bytes: self.memory_limit,
            notes: self.notes().chain(self.judged.undone()).collect(),
            reason_text: reason_text.flatten(),
            not_checked: history.revisions.unchecked.iter().copied().collect(),
            missing: outcome.not_checked.clone(),
            survey: self.survey.report(history),
        }
    }

    pub fn page(&self, for_states: Option<&JudgeOptions<'_>>) -> HistoryPage {
        let mut page = self.judged.page(&self.survey.guarantees, for_states);
        page.warnings.extend(self.notes().chain(self.judged.undone()));
        page
    }
}
