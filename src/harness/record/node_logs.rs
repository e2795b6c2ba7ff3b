//! Reads the logs of a run's nodes: their alarms, their last words, and their lines around a moment.

use std::cell::OnceCell;
use std::collections::VecDeque;
use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;

use recorder::Plan;
use recorder::seeded::Timeline;

use super::symptoms::Symptom;
use crate::harness::output::finding::LogLine;

/// Number of lines of a node that a report shows.
const SHOWN: usize = 3;

/// Longer lines are read in parts.
const LONGEST_LINE: u64 = 1 << 16;

/// Time in nanoseconds within which the recorder notices the end of a node, even while it waits for a leader.
const NOTICE: i64 = 3_000_000_000;

/// How C, Rust, Redis, Python and JavaScript name the cause of a crash.
const CAUSES: [&str; 6] =
    ["Assertion", "panicked at", "' is not true", "crashed by signal", "Error: ", "Exception: "];

/// How common formats of logs mark an error.
const ERROR_LEVELS: [&str; 4] = ["ERROR", "FATAL", "level=error", "level=fatal"];

/// The logs of all nodes of a recording.
pub(super) struct NodeLogs<'a> {
    pub(super) directory: &'a Path,
    /// Most runs never need it, so it is read at its first use.
    timeline: OnceCell<Option<Timeline>>,
}

/// The line that says best why a node has ended.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ExitMessage {
    /// Whether it is the message of a crash, and not merely the last line.
    pub(super) names_cause: bool,
    /// Whether it is logged as an error, after which many servers still say goodbye.
    is_error: bool,
    pub(super) line: usize,
    pub text: String,
}

/// Returns the path of a node's log within a recording.
pub(super) fn log_of(node: usize) -> String {
    format!("{}/log", Plan::node_name(node))
}

impl NodeLogs<'_> {
    pub(super) fn new(directory: &Path) -> NodeLogs<'_> {
        NodeLogs { directory, timeline: OnceCell::new() }
    }

    pub(super) fn timeline(&self) -> Option<&Timeline> {
        self.timeline.get_or_init(|| Timeline::read(self.directory).ok().flatten()).as_ref()
    }

    /// Returns the lines of a log that are not empty, each with its number.
    pub(super) fn lines_of(&self, log: &str) -> impl Iterator<Item = (usize, String)> + use<> {
        let mut file = File::open(self.directory.join(log)).ok().map(BufReader::new);
        let mut next = 1;
        let all = std::iter::from_fn(move || {
            let (mut bytes, line) = (Vec::new(), next);
            file.as_mut()?.take(LONGEST_LINE).read_until(b'\n', &mut bytes).ok()?;
            next += usize::from(*bytes.last()? == b'\n');
            Some((line, String::from_utf8_lossy(&bytes).trim_end().to_owned()))
        });
        all.filter(|(_, text)| !text.is_empty())
    }

    pub(super) fn timed(&self, node: usize, (line, text): (usize, String)) -> LogLine {
        let at_ns = self.timeline().and_then(|all| all.time_of_line(&log_of(node), line as u64));
        LogLine { node: Plan::node_name(node), line, at_ns, text }
    }

    /// Returns the lines that a node has written until a moment, or all if their times are not known.
    fn until(&self, node: usize, moment: i64) -> impl Iterator<Item = LogLine> {
        let lines = self.lines_of(&log_of(node)).map(move |line| self.timed(node, line));
        lines.take_while(move |line| line.at_ns <= Some(moment))
    }

    /// Returns why a node has ended shortly before a moment.
    pub(super) fn last_lines(&self, node: usize, moment: i64) -> Option<ExitMessage> {
        let is_recent = |line: &LogLine| line.at_ns.is_none_or(|at| at + NOTICE >= moment);
        let ranked =
            self.until(node, moment).filter(is_recent).map(|LogLine { line, text, .. }| {
                let (crash, has) =
                    (conformance::crash_in(&text), |words: &&str| text.contains(words));
                let names_cause = crash.is_some() || CAUSES.iter().any(has);
                let is_error = !names_cause && ERROR_LEVELS.iter().any(has);
                ExitMessage { names_cause, is_error, line, text: crash.unwrap_or(text) }
            });
        ranked.max()
    }

    /// Returns the lines around the one that shows a symptom, and the last ones of the other nodes at that time.
    pub(super) fn excerpt(&self, nodes: usize, symptom: &Symptom) -> Vec<LogLine> {
        merged((0..nodes).map(|node| match &symptom.place {
            Some((log, middle)) if *log == log_of(node) => {
                let lines = self.until(node, i64::MAX).take_while(|line| line.line <= middle + 1);
                last_events(lines, *middle)
            }
            _ => last_events(
                self.until(node, symptom.at.map_or(i64::MAX, u64::cast_signed)),
                usize::MAX,
            ),
        }))
    }

    /// Returns the last lines in the directory of a replay that was stopped, with the times that they have here.
    pub(super) fn last_of_copy(&self, copy: &Path, nodes: usize) -> Vec<LogLine> {
        merged((0..nodes).map(|node| {
            let lines = NodeLogs::new(copy).lines_of(&log_of(node));
            last_events(lines.map(|line| self.timed(node, line)), usize::MAX)
        }))
    }
}

/// Before the line `first_whole`, leaves out the frames of stacks, which would crowd out all events.
fn last_events(lines: impl Iterator<Item = LogLine>, first_whole: usize) -> VecDeque<LogLine> {
    let mut last = VecDeque::new();
    for line in lines {
        if line.line >= first_whole || !line.text.starts_with(char::is_whitespace) {
            last.push_back(line);
            last.drain(..last.len().saturating_sub(SHOWN));
        }
    }
    last
}

fn merged(logs: impl Iterator<Item = VecDeque<LogLine>>) -> Vec<LogLine> {
    let mut all = Vec::from_iter(logs.flatten());
    all.sort_by_key(|line| line.at_ns);
    all
}
