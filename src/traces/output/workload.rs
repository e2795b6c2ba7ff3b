//! The report on a history that was checked by counting.

use std::time::Duration;

use consistency::guarantees;
use consistency::judge::JudgeOptions;
use consistency::workloads::{self, Anomaly, Level, WorkloadReport};
use explanations::WorkloadWords;
use explorer::HistoryPage;
use history::History;

use super::judged::{Judged, Verdict, WORDS};
use super::report::{AnomaliesReport, Evidence, LevelReport};
use super::violation;
use crate::shared::output::formatting::{BOLD, counted, fact, paragraph, thousands, width};

/// A history with what was counted in it.
pub(crate) struct Workload {
    pub(crate) history: History,
    pub(crate) report: WorkloadReport,
}

impl Workload {
    fn words(&self) -> WorkloadWords<'_> {
        WorkloadWords::new(&self.history, &self.report)
    }
}

/// Says in one line whether a history that is not linearizable has lost anything.
pub(super) fn losses(history: &History, report: &WorkloadReport) -> String {
    let (words, level) = (WorkloadWords::new(history, report), report.options.level.name());
    let is_loss = |finding: &&workloads::Finding| finding.anomaly <= Anomaly::Diverged;
    match (report.findings.iter().find(is_loss), report.undecided) {
        (Some(loss), _) if takes_last_reads(history, report) => {
            format!(
                "{}, unless the last reads came too early (--level {level})",
                words.sentence(loss)
            )
        }
        (Some(loss), _) => format!("{} (--level {level})", words.sentence(loss)),
        (None, Some(_)) => format!("whether anything is lost is unknown; --level {level} says why"),
        (None, None) if report.verdict() == workloads::Verdict::Kept => {
            format!("nothing is lost; the recording keeps --level {level}")
        }
        (None, None) => format!("nothing is lost, but the recording breaks --level {level} too"),
    }
}

/// Whether the last reads count as final, although nothing says that the system had settled.
pub(super) fn takes_last_reads(history: &History, report: &WorkloadReport) -> bool {
    let is_unmarked = history.workload_end.is_none() && !report.options.has_final_reads;
    is_unmarked && report.options.level == Level::Eventual && report.final_reads > 0
}

impl Judged for Workload {
    fn history(&self) -> &History {
        &self.history
    }

    fn verdict(&self) -> Verdict {
        let (level, words) = (self.report.options.level.name(), self.words());
        match (self.report.violations().next(), words.why_unknown()) {
            (Some(finding), _) => Verdict::broken(level, format!(". {}.", words.sentence(finding))),
            (None, Some((name, text))) => Verdict::unknown(level, name, text),
            (None, None) => Verdict::kept(level),
        }
    }

    fn facts(&self) -> String {
        let Workload { history, report } = self;
        let operations = format!(
            "{}, {} pending, {}",
            thousands(history.operations.len() as u64),
            thousands(history.pending() as u64),
            counted(history.keys().max(1) as u64, "key"),
        );
        let mut checked = counted(report.acknowledged as u64, "acknowledged change");
        if report.options.object.has_order() {
            checked += &format!(", against {}", counted(report.final_reads as u64, "final read"));
        }
        let words = self.words();
        let allowed =
            report.findings.iter().filter(|one| !report.options.level.forbids(one.anomaly));
        fact("object", report.options.object.name())
            + &fact("format", history.format.name())
            + &fact("operations", &operations)
            + &fact("checked", &checked)
            + &String::from_iter(allowed.map(|finding| fact("allowed", &words.sentence(finding))))
    }

    fn engines(&self) -> String {
        workloads::ENGINE.to_owned()
    }

    fn elapsed(&self) -> Duration {
        self.report.elapsed
    }

    fn other_levels(&self) -> String {
        String::new()
    }

    fn notes(&self) -> Vec<String> {
        let Workload { history, report } = self;
        let unmarked = takes_last_reads(history, report)
            .then_some("no read is marked as final, so the last reads count; they must wait until the system has settled");
        let overdrawn = report.violations().any(|one| one.anomaly == Anomaly::NegativeBalance);
        let overdrawn =
            overdrawn.then_some("if accounts may be overdrawn, give --level constant-total");
        let is_assumed =
            report.options.object == workloads::Object::Bank && history.is_initial_assumed;
        let total = is_assumed.then_some("the total is taken from the reads; --initial states it");
        [unmarked, overdrawn, total].into_iter().flatten().map(str::to_owned).collect()
    }

    #[cfg(feature = "record")]
    fn named_violations(&self) -> Vec<super::judged::NamedViolation> {
        self.named()
    }

    fn evidence(&self) -> String {
        let words = self.words();
        let shown = |finding| {
            let sentence = paragraph("", &(words.sentence(finding) + "."), width());
            let operations = violation::draw_operations(
                &self.history,
                &words.operations(finding),
                self.history.keys() > 1,
            );
            format!("\n{BOLD}{}{BOLD:#}\n\n{operations}", sentence.trim_end())
        };
        self.report.violations().map(shown).collect()
    }

    fn report(&self, level: &'static str) -> LevelReport {
        let Workload { history, report } = self;
        LevelReport {
            object: report.options.object.name(),
            operations: history.operations.len(),
            keys: history.keys().max(1),
            engine: self.engines(),
            evidence: Evidence::Anomalies(AnomaliesReport::of(history, report, level)),
        }
    }

    fn witness(&self) -> Result<Vec<Vec<u32>>, &'static str> {
        Err("--witness is only possible for the levels linearizable and sequential")
    }

    fn page(
        &self,
        store: &guarantees::GuaranteeReport,
        _: Option<&JudgeOptions<'_>>,
    ) -> HistoryPage {
        HistoryPage::of_workload(&self.history, &self.report, &WORDS, store)
    }

    #[cfg(feature = "explore")]
    fn for_server(self: Box<Self>) -> explorer::Recording {
        explorer::Recording::of_workload(self.history, &self.report, WORDS)
    }
}
