//! The page of a recording of transactions: the verdicts for the isolation levels, and the cycle of an anomaly.

use consistency::guarantees;
use consistency::isolation::{Dependency, Finding, IsolationReport, Level, OBJECT};
use history::{History, Timeline};

use super::build::{Judged, core_of, key_name, page_of};
use super::{Arrow, Explanation, ExplanationRow, HistoryPage, LevelView, Words};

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
            core: finding.map(|finding| {
                core_of(history, core, finding.sentences.clone(), finding.is_minimal, &timeline)
            }),
            named: Vec::from_iter(core.last().copied()),
            explanation: finding.map(|finding| explanation(history, finding, level)),
            orders: places_in_order(history, report, level),
        };
        page_of(history, judged, words, &timeline, guarantees)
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
