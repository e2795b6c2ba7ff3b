//! The parts of a recording's page that no level decides: the broken guarantees of the store, and the plot of latency.

use consistency::guarantees::{self, Finding, Row};
use history::revisions::Origin;
use history::{History, Timeline};
use serde::Serialize;

use super::latency::LatencyView;

/// Number of responses of a watch that a page gets on each side of one in a finding. A watch can have millions, and the
/// page draws only the period around the finding.
const NEIGHBOURS: usize = 200;

/// The broken and the unchecked guarantees of the store, and the plot of latency.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct SurveyView {
    findings: Vec<FindingView>,
    not_checked: Vec<&'static str>,
    latency: Option<LatencyView>,
}

/// A broken guarantee, with the evidence for it.
#[derive(Clone, Debug, Serialize)]
struct FindingView {
    guarantee: &'static str,
    sentence: String,
    rows: Vec<RowView>,
}

/// An operation, or a response of a watch, that a finding names.
#[derive(Clone, Debug, Serialize)]
struct RowView {
    text: String,
    whereabouts: String,
    /// Index of the operation, if the row is one.
    id: Option<usize>,
    /// Index of the client; `None` for a watch.
    process: Option<u32>,
    /// The times on the page's axis, if they are recorded.
    call: Option<u64>,
    #[serde(rename = "return")]
    end: Option<u64>,
    watch: Option<WatchView>,
}

/// The watch that has received a row.
#[derive(Clone, Debug, Serialize)]
struct WatchView {
    /// Index among the watches of the recording.
    id: usize,
    node: Option<String>,
    /// Times of the responses around the row.
    responses: Vec<u64>,
}

impl SurveyView {
    pub(crate) fn of(history: &History, guarantees: &guarantees::GuaranteeReport) -> SurveyView {
        let timeline = Timeline::of(history);
        let finding = |finding: &Finding| FindingView {
            guarantee: finding.guarantee.name(),
            sentence: finding.sentence.clone(),
            rows: finding.rows.iter().map(|row| RowView::of(history, &timeline, row)).collect(),
        };
        SurveyView {
            findings: guarantees.findings.iter().map(finding).collect(),
            not_checked: history.revisions.unchecked.iter().copied().collect(),
            latency: LatencyView::of(history, &timeline),
        }
    }

    /// Returns the name of the first guarantee that is broken.
    pub(crate) fn broken(&self) -> Option<&'static str> {
        self.findings.first().map(|finding| finding.guarantee)
    }

    /// Returns the operations of the findings. Those of the first one come last, where a large page has its middle.
    pub(crate) fn operations(&self) -> impl Iterator<Item = u32> {
        let rows = self.findings.iter().rev().flat_map(|finding| &finding.rows);
        rows.filter_map(|row| row.id).map(|id| id as u32)
    }
}

impl RowView {
    fn of(history: &History, timeline: &Timeline, row: &Row) -> RowView {
        let origin = &row.origin;
        // A transaction may have been split into several operations, of which the last one is drawn on top.
        let id = history.operations.iter().rposition(|one| {
            (Some(one.process), one.call, one.line) == (origin.process, origin.call, origin.line)
        });
        RowView {
            text: row.text.clone(),
            whereabouts: row.whereabouts.clone(),
            id,
            process: origin.process,
            call: on_axis(timeline, origin.call),
            end: on_axis(timeline, origin.end),
            watch: WatchView::of(history, timeline, origin),
        }
    }
}

impl WatchView {
    /// Returns `None` if `origin` is that of no watch's response.
    fn of(history: &History, timeline: &Timeline, origin: &Origin) -> Option<WatchView> {
        history.revisions.watches.iter().enumerate().find_map(|(id, watch)| {
            let place = watch.responses.iter().position(|response| response.origin == *origin)?;
            let around = watch
                .responses
                .iter()
                .take(place + NEIGHBOURS + 1)
                .skip(place.saturating_sub(NEIGHBOURS));
            Some(WatchView {
                id,
                node: origin.node.map(|node| history.names.text(node).to_owned()),
                responses: around.filter_map(|one| on_axis(timeline, one.origin.end)).collect(),
            })
        })
    }
}

fn on_axis(timeline: &Timeline, time: u64) -> Option<u64> {
    (time != u64::MAX).then(|| timeline.at(time))
}
