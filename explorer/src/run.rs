//! A run of a cluster on one clock, as the page of a finding shows it. The operations come from the page's history.
//!
//! All times are nanoseconds, and are negative while the cluster starts. Lanes are named by their indices.

use serde::Serialize;

/// What the nodes of a deterministic run did and logged.
#[derive(Clone, Debug, Default, Serialize)]
pub struct RunView {
    /// What happened, in two sentences. Empty if the run has no finding.
    pub summary: Vec<String>,
    /// The system, its settings and so on, each with its name.
    pub facts: Vec<(&'static str, String)>,
    /// The command that repeats the run.
    pub replay: String,
    /// The beginning and the end of the run.
    pub span: (i64, i64),
    /// The time at which the finding has shown, if there is one.
    pub moment: Option<i64>,
    /// The line or the crash that shows it, such as `n1/log:46`, if there is one.
    pub place: Option<String>,
    /// The names of the nodes, and that of the test if there is one.
    pub lanes: Vec<String>,
    /// Faults, starts, crashes and failures, in the order of their beginnings.
    pub events: Vec<RunEvent>,
    /// The writes of nodes to each other.
    pub traffic: Vec<TrafficView>,
    /// The syncs of each file.
    pub syncs: Vec<SyncsView>,
    /// The length to which the times of both are rounded down.
    pub resolution: i64,
    /// The paths of the logs, each with its lane if it has one.
    pub logs: Vec<(String, Option<usize>)>,
    /// The lines of all logs, in the order of their times.
    pub lines: Vec<LineView>,
    /// Number of lines that are left out before these, and after them.
    pub omitted_lines: (usize, usize),
}

/// Something that happened to nodes, or that they have reported.
#[derive(Clone, Debug, Default, Serialize)]
pub struct RunEvent {
    /// `fault`, `start`, `failure` for what should not happen, or `assertion` for one that has held.
    pub kind: &'static str,
    /// The lanes that it concerns.
    pub lanes: Vec<usize>,
    /// Its beginning.
    pub from: i64,
    /// Its end, which is the same time if it has no length.
    pub to: i64,
    /// A word or two for the chart.
    pub name: String,
    /// All about it, such as what a loss of power has discarded.
    pub text: String,
    /// The value of `--until` that stops a replay there, if that is not its time.
    pub until: Option<String>,
}

/// The times at which a node has written to another.
#[derive(Clone, Debug, Serialize)]
pub struct TrafficView {
    /// The lane of the writer.
    pub from: usize,
    /// The other lane.
    pub to: usize,
    /// Whether a fault had cut the link at these times.
    pub is_cut: bool,
    /// The times, in their order.
    pub times: Vec<i64>,
}

/// The times at which the syncs of a file have ended.
#[derive(Clone, Debug, Serialize)]
pub struct SyncsView {
    /// The lane of the node.
    pub lane: usize,
    /// The path, or `None` for a mapping or the whole disk.
    pub file: Option<String>,
    /// The times, in their order.
    pub times: Vec<i64>,
}

/// A line of a log.
#[derive(Clone, Debug, Serialize)]
pub struct LineView {
    /// Index in [`RunView::logs`].
    pub log: usize,
    /// Its number there, from 1.
    pub number: usize,
    /// The time at which it was written.
    pub at: i64,
    /// Its text.
    pub text: String,
    /// Whether the terminal shows it, too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_cited: bool,
}

/// One of the findings of a search, on the page that leads to them all.
#[derive(Clone, Debug, Serialize)]
pub struct FindingLink {
    /// Its name.
    pub name: String,
    /// What happened, in two sentences.
    pub summary: Vec<String>,
    /// The parts of the path from this page to its own.
    pub path: Vec<String>,
}
