//! The page of a recording of transactions: the verdicts for the isolation levels, and the cycle of an anomaly.

use consistency::guarantees;
use consistency::isolation::{Dependency, Finding, IsolationReport, Level, OBJECT};
use history::{History, Timeline};
use serde::Serialize;

use super::build::{Judged, core_of, key_name, page_of};
use super::{Arrow, CoreView, Explanation, ExplanationRow, HistoryPage, LevelView, Words};

/// An example of an anomaly, which the page can show in place of the main one.
#[derive(Clone, Debug, Serialize)]
pub(super) struct AnomalyView {
    title: String,
    /// The weakest level that the example breaks.
    level: &'static str,
    core: CoreView,
    explanation: Explanation,
}

impl HistoryPage {
    /// Builds the page of a recording of transactions, for the level that the user has asked for.
    pub fn of_isolation(
        history: &History,
        report: &IsolationReport,
        level: Level,
        words: &Words,
        guarantees: &guarantees::GuaranteeReport,
    ) -> HistoryPage {
        let (finding, verdict) = (report.main_finding(level), report.verdict(level));
        let core = finding.map_or(&[][..], |finding| &finding.transactions);
        let timeline = Timeline::of(history);
        let core_view = |one: &Finding| {
            core_of(history, &one.transactions, one.sentences.clone(), one.is_minimal, &timeline)
        };
        let further = report.further_findings(level);
        let of_further = further.iter().flat_map(|one| &one.transactions);
        let others = report
            .verdicts
            .iter()
            .map(|(level, verdict)| LevelView { level: level.name(), verdict: verdict.name() });
        let judged = Judged {
            object: OBJECT,
            verdict: verdict.name(),
            level: level.name(),
            weaker: others.collect(),
            engine: "dependencies".to_owned(),
            reason: verdict.reason(history).map(|(_, text)| text),
            core_places: core,
            core: finding.map(core_view),
            named: of_further.chain(core.last()).copied().collect(),
            explanation: finding.map(|finding| explanation(history, finding, level)),
            orders: places_in_order(history, report, level),
        };
        let anomaly = |one: &Finding| AnomalyView {
            title: one.title(),
            level: one.level.name(),
            core: core_view(one),
            explanation: explanation(history, one, level),
        };
        let further = further.into_iter().map(anomaly).collect();
        HistoryPage { further, ..page_of(history, judged, words, &timeline, guarantees) }
    }
}

/// Returns the position of each transaction in the serial order, if there is one that keeps real time. The page marks
/// it within the transaction's bar.
pub(crate) fn places_in_order(
    history: &History,
    report: &IsolationReport,
    level: Level,
) -> Vec<Option<usize>> {
    let mut places = vec![None; history.operations.len()];
    let order = report.order.iter().flatten().filter(|_| level.implies(Level::STRICT_SERIALIZABLE));
    order.enumerate().for_each(|(position, &place)| places[place as usize] = Some(position));
    places
}

fn explanation(history: &History, finding: &Finding, asked: Level) -> Explanation {
    let row = |(&place, number): (&u32, usize)| ExplanationRow {
        operations: vec![place],
        summary: Some(finding.describe(history, place)),
        name: Some(format!("T{number}")),
    };
    let arrow = |one: &Dependency| Arrow {
        from: one.from,
        to: one.to,
        kind: one.kind.name(),
        key: one.key.map(|key| key_name(history, key)),
    };
    let (title, weakest) = (finding.title(), finding.level.name());
    Explanation {
        sentence: match (asked.implies(finding.level), finding.level.implies(asked)) {
            (true, true) => format!("Found: {title}."),
            (true, false) => format!("Found: {title}, which even breaks {weakest}."),
            (false, _) => format!("But it breaks {weakest}: {title}."),
        },
        is_folded: false,
        rows: finding.transactions.iter().zip(1..).map(row).collect(),
        cycle: finding.cycle.iter().map(arrow).collect(),
    }
}
