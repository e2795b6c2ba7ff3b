//! The plot of latency and throughput over time. It is a grid of a fixed size over all operations, so a page draws a
//! million of them as fast as a thousand, and a report covers those that it leaves out.

use consistency::survey::{longest_outage, recorded, span};
use history::{History, Outcome, Timeline};
use serde::Serialize;

/// Number of columns of dots: about one for two pixels of the plot. Operations in one cell share a dot, so the plot has
/// a bounded size.
const COLUMNS: usize = 480;

/// Number of rows of dots for each factor of ten, so that neighbouring rows differ by 15 %.
const ROWS_PER_DECADE: usize = 16;

/// Number of rows: enough for any latency, and a last one for operations that have no end.
const ROWS: usize = 20 * ROWS_PER_DECADE;

/// Largest number of intervals with quantiles and a throughput: one for five columns of dots.
const MOST_INTERVALS: usize = 96;

/// Lists by outcome have the order ok, failed, pending. Times are in nanoseconds.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct LatencyView {
    span: (u64, u64),
    columns: usize,
    rows_per_decade: usize,
    /// By outcome, the column of a call and the row of its latency. An operation without an end has no row.
    dots: [Vec<(usize, Option<usize>)>; 3],
    intervals: Vec<Interval>,
    outage: (u64, u64),
}

/// The throughput and the latency in one period of the recording.
#[derive(Clone, Debug, Default, Serialize)]
struct Interval {
    /// By outcome, the number of operations that have ended.
    ended: [u32; 3],
    /// The 50th, 95th and 99th percentile of the successful operations that have begun.
    quantiles: Option<[u64; 3]>,
}

impl LatencyView {
    /// Returns `None` if the recording has no real times.
    pub(crate) fn of(history: &History, timeline: &Timeline) -> Option<LatencyView> {
        let (first, last) = span(history, timeline)?;
        let part = |time: u64, parts: usize| {
            ((time.saturating_sub(first) as f64 / (last - first) as f64 * parts as f64) as usize)
                .min(parts - 1)
        };
        let count = (history.operations.len() / 10).clamp(1, MOST_INTERVALS);
        let (mut intervals, mut latencies) =
            (vec![Interval::default(); count], vec![Vec::new(); count]);
        let mut grid = vec![[false; 3]; COLUMNS * ROWS];
        for operation in recorded(history) {
            let outcome = match operation.outcome {
                Outcome::Ok { .. } => 0,
                Outcome::Failed { .. } => 1,
                Outcome::Pending => 2,
            };
            let (call, end) = (
                timeline.at(operation.call),
                history.waited_until(operation).map(|end| timeline.at(end)),
            );
            let latency = end.map(|end| end.saturating_sub(call));
            let row = latency.map_or(ROWS - 1, |latency| {
                ((latency as f64).log10() * ROWS_PER_DECADE as f64).round() as usize
            });
            grid[part(call, COLUMNS) * ROWS + row][outcome] = true;
            intervals[part(end.unwrap_or(call), count)].ended[outcome] += 1;
            latencies[part(call, count)].extend(latency.filter(|_| outcome == 0));
        }
        for (interval, mut all) in
            intervals.iter_mut().zip(latencies).filter(|(_, all)| !all.is_empty())
        {
            all.sort_unstable();
            interval.quantiles =
                Some([50, 95, 99].map(|percent| all[(all.len() * percent).div_ceil(100) - 1]));
        }
        let dots = [0, 1, 2].map(|outcome| {
            let cells = (0..grid.len()).filter(|cell| grid[*cell][outcome]);
            cells
                .map(|cell| (cell / ROWS, Some(cell % ROWS).filter(|row| *row < ROWS - 1)))
                .collect()
        });
        let outage = longest_outage(history, timeline)?;
        Some(LatencyView {
            span: (first, last),
            columns: COLUMNS,
            rows_per_decade: ROWS_PER_DECADE,
            dots,
            intervals,
            outage,
        })
    }
}
