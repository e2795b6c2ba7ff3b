//! Reads the logs of a run's nodes: their alarms, their last words, and their lines around a moment.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;

use recorder::Plan;
use recorder::seeded::LogSizes;

use crate::harness::output::cluster_search::LogLine;

/// Number of lines of a node that a report shows.
const SHOWN: usize = 3;

/// Longer lines are read in parts.
const LONGEST_LINE: u64 = 1 << 16;

/// Time in nanoseconds within which the recorder notices the end of a node, even while it waits for a leader.
const NOTICE: u64 = 3_000_000_000;

/// How C, Rust, Redis, Python and JavaScript name the cause of a crash.
const CAUSES: [&str; 6] =
    ["Assertion", "panicked at", "' is not true", "crashed by signal", "Error: ", "Exception: "];

/// How common formats of logs mark an error.
const ERROR_LEVELS: [&str; 4] = ["ERROR", "FATAL", "level=error", "level=fatal"];

/// The logs of all nodes of a recording.
pub(super) struct NodeLogs<'a> {
    pub(super) directory: &'a Path,
    /// Their lengths at many moments, if these were measured.
    pub(super) sizes: &'a [LogSizes],
}

/// A line, with a time by which it was written, if the log was measured.
pub(super) type Timed = (Option<u64>, LogLine);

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

impl NodeLogs<'_> {
    pub(super) fn lines(&self, node: usize) -> impl Iterator<Item = Timed> {
        let name = Plan::node_name(node);
        let mut file = File::open(self.directory.join(&name).join("log")).ok().map(BufReader::new);
        let (mut offset, mut next) = (0, 1);
        let all = std::iter::from_fn(move || {
            let (mut bytes, line) = (Vec::new(), next);
            file.as_mut()?.take(LONGEST_LINE).read_until(b'\n', &mut bytes).ok()?;
            next += usize::from(*bytes.last()? == b'\n');
            offset += bytes.len() as u64;
            let later = self.sizes.partition_point(|sizes| sizes.bytes[node] < offset);
            let at = self.sizes.get(later).or(self.sizes.last()).map(|sizes| sizes.at_ns);
            let text = String::from_utf8_lossy(&bytes).trim_end().to_owned();
            Some((at, LogLine { node: name.clone(), line, text }))
        });
        all.filter(|(_, line)| !line.text.is_empty())
    }

    /// Returns the lines up to the first measurement after a moment.
    fn until(&self, node: usize, moment: u64) -> impl Iterator<Item = Timed> {
        let end =
            self.sizes.iter().map(|sizes| sizes.at_ns).find(|at| *at >= moment).unwrap_or(u64::MAX);
        self.lines(node).take_while(move |(at, _)| *at <= Some(end))
    }

    /// Returns why a node has ended shortly before a moment.
    pub(super) fn last_lines(&self, node: usize, moment: u64) -> Option<ExitMessage> {
        let recent =
            self.until(node, moment).filter(|(at, _)| at.is_none_or(|at| at + NOTICE >= moment));
        let ranked = recent.map(|(_, LogLine { line, text, .. })| {
            let (crash, has) = (conformance::crash_in(&text), |words: &&str| text.contains(words));
            let names_cause = crash.is_some() || CAUSES.iter().any(has);
            let is_error = !names_cause && ERROR_LEVELS.iter().any(has);
            ExitMessage { names_cause, is_error, line, text: crash.unwrap_or(text) }
        });
        ranked.max()
    }

    /// Returns the lines of a node around one of them, or else its last ones at a moment.
    pub(super) fn excerpt(
        &self,
        node: usize,
        moment: u64,
        around: Option<usize>,
    ) -> VecDeque<LogLine> {
        let mut last = VecDeque::new();
        for (_, line) in self.until(node, moment) {
            if around.is_some_and(|middle| line.line > middle + 1) {
                break;
            }
            // The frames of a stack would crowd out all events.
            if around.is_some_and(|middle| line.line >= middle)
                || !line.text.starts_with(char::is_whitespace)
            {
                last.push_back(line);
                last.drain(..last.len().saturating_sub(SHOWN));
            }
        }
        last
    }
}
