//! The page of a recording that was checked by counting.

use std::collections::HashSet;

use consistency::guarantees;
use consistency::workloads::{ENGINE, Verdict, WorkloadReport};
use explanations::WorkloadWords;
use history::{History, Timeline};

use super::build::{Judged, core_of, key_name, page_of};
use super::{Explanation, HistoryPage, Words};

impl HistoryPage {
    /// Builds the page of a report. Its core has the operations that show the worst violation.
    pub fn of_workload(
        history: &History,
        report: &WorkloadReport,
        words: &Words,
        guarantees: &guarantees::GuaranteeReport,
    ) -> HistoryPage {
        let (told, timeline) = (WorkloadWords::new(history, report), Timeline::of(history));
        let core = core(history, report);
        let sentence = |finding| told.sentence(finding) + ".";
        let sentences = Vec::from_iter(report.findings.iter().map(sentence));
        let judged = Judged {
            object: report.options.object.name(),
            verdict: match report.verdict() {
                Verdict::Kept => "kept",
                Verdict::Broken => "broken",
                Verdict::Unknown(_) => "unknown",
            },
            level: report.options.level.name(),
            weaker: Vec::new(),
            engine: ENGINE.to_owned(),
            reason: told.why_unknown().map(|(_, text)| text),
            core_places: &core,
            core: (!core.is_empty()).then(|| core_of(history, &core, sentences, true, &timeline)),
            named: Vec::from_iter(core.last().copied()),
            explanation: report.violations().chain(&report.findings).next().map(|finding| {
                Explanation {
                    sentence: sentence(finding),
                    is_folded: false,
                    rows: Vec::new(),
                    cycle: Vec::new(),
                }
            }),
            orders: vec![None; history.operations.len()],
        };
        let mut page = page_of(history, judged, words, &timeline, guarantees);
        if report.verdict() == Verdict::Broken {
            // All keys were checked, and not only those up to the first violation.
            let items = report.violations().flat_map(|finding| &finding.items);
            let keys = HashSet::<_>::from_iter(items.map(|item| item.key));
            let broken = HashSet::<_>::from_iter(
                keys.iter().map(|key| key.map(|key| key_name(history, key))),
            );
            let others = if report.undecided.is_some() { "unknown" } else { "kept" };
            for view in &mut page.keys {
                view.verdict = if broken.contains(&view.key) { "broken" } else { others };
            }
        }
        page
    }
}

/// Returns the operations that show the worst violation, or none.
pub(super) fn core(history: &History, report: &WorkloadReport) -> Vec<u32> {
    let worst = report.violations().next();
    worst.map(|finding| WorkloadWords::new(history, report).operations(finding)).unwrap_or_default()
}
