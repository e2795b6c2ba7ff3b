//! The parts of a report that no level decides: the guarantees of the store, the longest outage, and unconfirmed
//! writes. They are the same for single operations and for transactions.

use std::cell::OnceCell;
use std::path::Path;

use consistency::guarantees::{self, Finding};
use consistency::survey::{self, Writes};
use history::{Format, History, Timeline};
use linearize::Reason;

use super::contradiction_explanation::label;
use super::judged::Verdict;
use super::report::{BrokenGuarantee, GuaranteeRow, Outage, SurveyReport, WriteCounts};
use super::section::why_stopped;
use super::violation::bars;
use crate::shared::output::formatting::{
    BOLD, DIM, and, counted, fact, listed, paragraph, seconds, thousands, width,
};
use crate::shared::output::json::Pairs;
use crate::shared::output::style::one_line;

/// What a history shows without a search.
pub(crate) struct Survey {
    pub(super) guarantees: guarantees::GuaranteeReport,
    /// Why the guarantees have no verdict.
    stopped: Option<Reason>,
    timeline: Timeline,
    /// The beginning and the end of the longest outage, in nanoseconds.
    outage: Option<(u64, u64)>,
    writes: Option<Writes>,
}

impl Survey {
    pub(crate) fn of(history: &History, object: &str, stop: &dyn Fn() -> Option<Reason>) -> Survey {
        let stopped = OnceCell::new();
        let is_stopped = || stop().inspect(|reason| _ = stopped.set(*reason)).is_some();
        let guarantees = guarantees::check_until(history, &is_stopped);
        let stopped = stopped.into_inner().filter(|_| guarantees.is_none());
        let timeline = Timeline::of(history);
        let outage = stop().is_none().then(|| survey::longest_outage(history, &timeline)).flatten();
        // Only faults lose writes. A counter has `add`, but its reads show sums.
        let has_faults = !history.faults.is_empty()
            || history.files.iter().any(|file| file.name.ends_with("faults.jsonl"));
        let has_revisions = !history.revisions.answers.is_empty();
        let writes = ((has_faults || has_revisions)
            && stop().is_none()
            && object != "counter"
            && !history.has_no_clock)
            .then(|| survey::writes(history))
            .flatten();
        Survey { guarantees: guarantees.unwrap_or_default(), stopped, timeline, outage, writes }
    }

    /// Returns the verdict on the guarantees, if any was put to a test.
    pub(super) fn verdict(&self) -> Option<Verdict> {
        const ALL: &str = "guarantees";
        if let Some(finding) = self.guarantees.findings.first() {
            let rows = finding.rows.iter().map(|row| format!("{} ({})", row.text, row.whereabouts));
            let because = format!(": {}", Vec::from_iter(rows).join("; "));
            return Some(Verdict::broken(finding.guarantee.name(), because));
        }
        let kept = Vec::from_iter(self.guarantees.kept.iter().map(|one| one.name()));
        match self.stopped {
            Some(reason) => Some(Verdict::cut_short(ALL, reason.name(), &why_stopped(reason))),
            None if kept.is_empty() => None,
            None => Some(Verdict { words: format!("keeps {}", and(&kept)), ..Verdict::kept(ALL) }),
        }
    }

    pub(super) fn not_checked(&self, history: &History) -> Vec<String> {
        let untested =
            self.guarantees.untested.chunk_by(|one, next| one.1 == next.1).map(|group| {
                let names = Vec::from_iter(group.iter().map(|(guarantee, _)| guarantee.name()));
                format!("{}: {}", and(&names), group[0].1)
            });
        let stopped = self.stopped.map(|_| "the guarantees about revisions and watches");
        let others = history.revisions.unchecked.iter().copied().chain(stopped);
        others.map(str::to_owned).chain(untested).collect()
    }

    /// Returns lines for the facts of a report. `proviso` follows the guarantees.
    pub(super) fn facts(&self, history: &History, proviso: &str) -> String {
        let broken: Vec<_> =
            self.guarantees.findings.iter().map(|one| one.guarantee.name()).collect();
        let kept: Vec<_> = self.guarantees.kept.iter().map(|one| one.name()).collect();
        let verdicts = [("breaks", broken), ("keeps", kept)]
            .into_iter()
            .filter(|(_, names)| !names.is_empty());
        let verdicts: Vec<_> =
            verdicts.map(|(verb, names)| format!("{verb} {}", and(&names))).collect();
        let writes = self.writes.map(|Writes { acknowledged, unconfirmed, never_read }| {
            let [all, unconfirmed, never_read] =
                [acknowledged, unconfirmed, never_read].map(thousands);
            format!(
                "{all} acknowledged, {unconfirmed} of them not confirmed by a later operation; \
                 {never_read} on keys that were never read again"
            )
        });
        let mut text = String::new();
        if !history.faults.is_empty() {
            text +=
                &fact("faults", &format!("{} recorded", thousands(history.faults.len() as u64)));
        }
        text.extend(
            self.outage.map(|outage| fact("outage", &self.outage_in_words(history, outage))),
        );
        text += &fact("writes", &writes.unwrap_or_default());
        text += &fact("guarantees", &(verdicts.join("; ") + proviso));
        if !history.events.is_empty() {
            let events = counted(history.events.len() as u64, "event");
            let ignored =
                "inside the system, such as messages and elections, which the verdict ignores";
            text += &fact("protocol", &format!("{events} {ignored}"));
        }
        text
    }

    fn outage_in_words(&self, history: &History, (from, to): (u64, u64)) -> String {
        let time = |time: u64| match time {
            1..100_000_000 => format!("{:.2} ms", time as f64 / 1e6),
            _ => seconds(time as f64 / 1e9),
        };
        let mut names = Vec::new();
        for fault in history.fault_periods() {
            let overlaps = self.timeline.at(fault.from) < to
                && from < self.timeline.at(fault.to.unwrap_or(fault.from));
            if overlaps && !names.contains(&fault.name) {
                names.push(fault.name);
            }
        }
        let during = if names.is_empty() {
            String::new()
        } else {
            format!(" (faults then: {})", listed(names.into_iter().map(str::to_owned)))
        };
        format!(
            "the longest time without a success is {}, from {} on{during}",
            time(to - from),
            time(from)
        )
    }

    pub(super) fn evidence(&self) -> String {
        self.guarantees.findings.first().map(shown).unwrap_or_default()
    }

    pub(super) fn report(&self, history: &History) -> SurveyReport {
        let row = |(index, row): (usize, &guarantees::Row)| GuaranteeRow {
            label: label(index),
            text: row.text.clone(),
            file: history.files[row.origin.file].name.clone(),
            line: row.origin.line,
        };
        let finding = |finding: &Finding| BrokenGuarantee {
            breaks: finding.guarantee.name(),
            argument: finding.sentence.clone(),
            rows: finding.rows.iter().enumerate().map(row).collect(),
        };
        let kept = self.guarantees.kept.iter().map(|one| (*one, "kept"));
        let all = kept.chain(self.guarantees.findings.iter().map(|one| (one.guarantee, "broken")));
        let all = all.chain(self.guarantees.untested.iter().map(|(one, _)| (*one, "untested")));
        SurveyReport {
            guarantees: Pairs(all.map(|(one, verdict)| (one.name(), verdict)).collect()),
            findings: self.guarantees.findings.iter().map(finding).collect(),
            outage: self.outage.map(|(from, to)| Outage {
                from_seconds: from as f64 / 1e9,
                seconds: (to - from) as f64 / 1e9,
            }),
            writes: self.writes.map(|Writes { acknowledged, unconfirmed, never_read }| {
                WriteCounts { acknowledged, unconfirmed, never_read }
            }),
        }
    }
}

fn shown(finding: &Finding) -> String {
    let mut text =
        format!("\n{BOLD}This breaks the guarantee {}:{BOLD:#}\n\n", finding.guarantee.name());
    let extents: Vec<_> =
        finding.rows.iter().map(|row| (row.origin.call, row.origin.end)).collect();
    for (index, (row, bar)) in finding.rows.iter().zip(bars(&extents)).enumerate() {
        text += &format!(
            "  {BOLD}{}{BOLD:#}  {bar}  {} {DIM}({}){DIM:#}\n",
            label(index),
            one_line(&row.text),
            one_line(&row.whereabouts)
        );
    }
    text + "\n" + &paragraph("  ", &finding.sentence, width())
}

/// Returns the name of a recording in its verdict: its files, or the directory of a report of etcd.
pub(super) fn title(history: &History) -> String {
    let names: Vec<_> = history.files.iter().map(|span| span.name.as_str()).collect();
    let reports: Vec<_> = names.iter().map(|name| Path::new(name).ancestors().nth(2)).collect();
    match reports[..] {
        [Some(report), _, ..]
            if history.format == Format::EtcdReport
                && reports.iter().all(|one| *one == Some(report)) =>
        {
            if report == Path::new("") {
                ".".to_owned()
            } else {
                report.display().to_string()
            }
        }
        _ => names.join(", "),
    }
}
