//! Reads the logs of a run's nodes: their alarms, their last words, and their lines around a moment.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;

use recorder::Plan;

use crate::output::cluster_search::LogLine;

/// Number of lines of a node that a report shows.
const SHOWN: usize = 3;

/// Longer lines are read in parts.
const LONGEST_LINE: u64 = 1 << 16;

/// Time in nanoseconds within which the recorder notices the end of a node, even while it waits for a leader.
const NOTICE: u64 = 3_000_000_000;

/// How C, Rust, Redis, Python and JavaScript name the cause of a crash.
const CAUSES: [&str; 6] =
    ["Assertion", "panicked at", "' is not true", "crashed by signal", "Error: ", "Exception: "];

pub(super) struct NodeLogs<'a> {
    pub(super) directory: &'a Path,
    /// Times, each with the length of each log.
    pub(super) sizes: &'a [(u64, Vec<u64>)],
}

/// A line, with a time by which it was written.
pub(super) type Timed = (u64, LogLine);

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
            let later = self.sizes.partition_point(|(_, sizes)| sizes[node] < offset);
            let at = self.sizes.get(later).or(self.sizes.last()).map_or(0, |(at, _)| *at);
            let text = String::from_utf8_lossy(&bytes).trim_end().to_owned();
            Some((at, LogLine { node: name.clone(), line, text }))
        });
        all.filter(|(_, line)| !line.text.is_empty())
    }

    /// Returns the lines up to the first measurement after a moment.
    fn until(&self, node: usize, moment: u64) -> impl Iterator<Item = Timed> {
        let end = self.sizes.iter().map(|(at, _)| *at).find(|at| *at >= moment).unwrap_or(u64::MAX);
        self.lines(node).take_while(move |(at, _)| *at <= end)
    }

    /// Returns why a node has ended shortly before a moment, with the number of that line.
    pub(super) fn last_words(&self, node: usize, moment: u64) -> Option<(usize, String)> {
        let recent = self.until(node, moment).filter(|(at, _)| at + NOTICE >= moment);
        let ranked =
            recent.map(|(_, LogLine { line, text, .. })| match conformance::crash_in(&text) {
                Some(message) => (true, line, message),
                None => (CAUSES.iter().any(|words| text.contains(words)), line, text),
            });
        ranked.max().map(|(_, line, text)| (line, text))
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
