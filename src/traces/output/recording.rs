//! A history after all its checks: of its level, of the store's guarantees, and of its completeness.

use std::cmp::Reverse;
use std::time::Instant;

use consistency::judge::JudgeOptions;
use explorer::HistoryPage;
use formats::directory::{Missing, RecordingFiles};
use history::Clock;
use registry::SCHEMA;
use serde_json::{Value, json};

use super::json::value;
use super::judged::{Judged, Verdict};
use super::remarks::{Warning, nil_read, warnings};
use super::section::{Section, check};
use super::survey::{Survey, title};
use crate::shared::output::formatting::{bytes, fact, seconds};
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::runtime::error::Exit;
use crate::shared::runtime::memory;

const ABOUT_REVISIONS: &str = ", which are about revisions, and allow stale reads";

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
    pub(crate) fn section(&self, has_json: bool) -> Section {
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
        let outcome =
            Outcome::new(headline(worst), fact("values", values) + &self.details(proviso));
        let mut outcome = Outcome { evidence, ..outcome }.with(Check {
            took: self.judged.work().1,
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
        let json = if has_json { self.json(worst, &warnings, &outcome) } else { Value::Null };
        let mut remarks = self.judged.remarks();
        remarks.extend(warnings.into_iter().map(|one| one.message).chain(self.judged.undone()));
        let because =
            if worst.exit == Exit::Violated { worst.because.clone() } else { String::new() };
        Section { outcome, file, verdict: Some(worst.words.clone()), because, remarks, json }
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
        let (history, (engines, took, other_levels)) = (self.judged.history(), self.judged.work());
        let cost = format!(
            "{engines} in {}; {} in all, peak memory {}{}",
            seconds(took.as_secs_f64()),
            seconds(self.began.elapsed().as_secs_f64()),
            bytes(memory::peak()),
            self.memory_limit.map_or(String::new(), |limit| format!(" (limit {})", bytes(limit))),
        );
        let mut text = self.judged.facts() + &self.survey.facts(history, proviso);
        text += &(fact("judged by", cost.trim_start()) + &other_levels);
        text.extend(self.notes().map(|note| fact("note", &note)));
        text.extend(warnings(history).iter().map(|warning| fact("warning", warning)));
        text.extend(self.judged.undone().map(|undone| fact("undone", &undone)));
        text
    }

    fn json(&self, worst: &Verdict, warnings: &[Warning], outcome: &Outcome) -> Value {
        let (history, own) = (self.judged.history(), self.judged.json());
        let (reason, reason_text) = worst.reason.clone().unzip();
        let first = json!({
            "schema": SCHEMA,
            "file": Vec::from_iter(history.files.iter().map(|span| &*span.name)).join(", "),
            "format": history.format.name(),
            "object": own["object"],
            "verdict": worst.name,
            "operations": own["operations"],
            "keys": own["keys"],
            "pending": history.pending(),
            "engine": own["engine"],
            "seconds": self.judged.work().1.as_secs_f64(),
            "total_seconds": self.began.elapsed().as_secs_f64(),
            "peak_memory_bytes": memory::peak(),
            "warnings": warnings,
            "reason": reason,
        });
        let last = json!({
            "level": if worst.exit == Exit::Violated { worst.level.into() } else { own["level"].clone() },
            "nil_read": nil_read(history.conventions.nil_read),
            "initial": value(history, history.conventions.initial),
            "clock": match history.clock {
                _ if history.has_no_clock => "none",
                Clock::Order => "order",
                Clock::Nanoseconds => "nanoseconds",
            },
            "faults": history.faults.len(),
            "memory_limit_bytes": self.memory_limit,
            "notes": Value::from_iter(self.notes().chain(self.judged.undone())),
            "reason_text": reason_text,
            "not_checked": history.revisions.unchecked,
        "missing": outcome.not_checked,
        });
        let mut parts = [first, own, last, self.survey.json(history)];
        parts.iter_mut().filter_map(Value::as_object_mut).flat_map(std::mem::take).collect()
    }

    pub fn page(&self, for_states: Option<&JudgeOptions<'_>>) -> HistoryPage {
        let mut page = self.judged.page(&self.survey.guarantees, for_states);
        page.warnings.extend(self.notes().chain(self.judged.undone()));
        page
    }
}
