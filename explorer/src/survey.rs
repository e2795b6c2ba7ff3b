//! The parts of a recording's page that no level decides: the broken guarantees of the store, and the plot of latency.

use histories::guarantees::{self, Finding, Row};
use serde::Serialize;
use traces::{History, Timeline};

use crate::latency::LatencyView;

#[derive(Clone, Debug, Serialize)]
pub(crate) struct SurveyView {
    findings: Vec<FindingView>,
    not_checked: Vec<&'static str>,
    latency: Option<LatencyView>,
}

#[derive(Clone, Debug, Serialize)]
struct FindingView {
    guarantee: &'static str,
    sentence: String,
    rows: Vec<RowView>,
}

#[derive(Clone, Debug, Serialize)]
struct RowView {
    text: String,
    whereabouts: String,
    /// Index of the operation, if the row is one.
    id: Option<usize>,
}

impl SurveyView {
    pub(crate) fn of(history: &History, guarantees: &guarantees::Report) -> SurveyView {
        let row = |Row { text, whereabouts, origin, .. }: Row| {
            let mut all = history.operations.iter();
            let id = all.position(|one| {
                (Some(one.process), one.call, one.line)
                    == (origin.process, origin.call, origin.line)
            });
            RowView { text, whereabouts, id }
        };
        let finding = |Finding { guarantee, sentence, rows, .. }: Finding| FindingView {
            guarantee: guarantee.name(),
            sentence,
            rows: rows.into_iter().map(row).collect(),
        };
        SurveyView {
            findings: guarantees.findings.iter().cloned().map(finding).collect(),
            not_checked: history.annotations.revisions.unchecked.iter().copied().collect(),
            latency: LatencyView::of(history, &Timeline::of(history)),
        }
    }

    /// Returns the name of the first guarantee that is broken.
    pub(crate) fn broken(&self) -> Option<&'static str> {
        self.findings.first().map(|finding| finding.guarantee)
    }
}
