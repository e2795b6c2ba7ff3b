//! The file that puts logs, starts, syncs and traffic on the clock of the history.

use std::collections::BTreeMap;
use std::path::Path;

use formats::directory::TIMELINE;
use formats::passwords::Passwords;
use serde::{Deserialize, Serialize};
use supervisor::{Activity, Observations};

use crate::Error;

/// Version of the format of [`TIMELINE`].
const SCHEMA: u32 = 1;

/// When the nodes of a run did what. Times are those of the history, and so negative while the cluster starts. Nodes
/// are numbered from 0.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Timeline {
    schema: u32,
    /// What a right wall clock showed at the time 0.
    pub zero_unix_ns: i64,
    /// What the monotonic clock of the clients and the test showed then.
    pub zero_monotonic_ns: i64,
    /// The time at which the first process began.
    pub from_ns: i64,
    /// The time at which the last one ended.
    pub to_ns: i64,
    /// For each log that has lines, their number after each write, with the time of that write.
    pub logs: BTreeMap<String, Vec<(u64, i64)>>,
    /// The names of the nodes' programs that have listened on a socket.
    pub servers: Vec<String>,
    /// Each start of a node, with its time.
    pub starts: Vec<(usize, i64)>,
    /// Each end of a node, whatever its cause, with its time.
    pub ends: Vec<(usize, i64)>,
    /// Each death of a node's process by a crash signal, with the time of that signal.
    pub crashes: Vec<(usize, i64)>,
    /// The length to which the times of traffic and syncs are rounded down.
    pub resolution_ns: i64,
    /// The writes of nodes to each other.
    pub traffic: Vec<Traffic>,
    /// The syncs that have succeeded.
    pub syncs: Vec<Syncs>,
}

/// The times at which a node has written to another.
#[derive(Debug, Serialize, Deserialize)]
pub struct Traffic {
    /// The writer.
    pub from: usize,
    /// The other node.
    pub to: usize,
    /// Whether a fault had cut the link at these times.
    pub cut: bool,
    /// The times, in their order.
    pub at_ns: Vec<i64>,
}

/// The times at which the syncs of a file have ended.
#[derive(Debug, Serialize, Deserialize)]
pub struct Syncs {
    /// The node that has synced.
    pub node: usize,
    /// The path, or `None` for a mapping or the whole disk.
    pub file: Option<String>,
    /// The times, in their order.
    pub at_ns: Vec<i64>,
}

impl Timeline {
    /// Returns the observations of a run on the clock of its history, which begins at `zero`.
    pub(super) fn of(seen: Observations, zero: i64, passwords: &Passwords) -> Timeline {
        fn moved<T>(events: Vec<(T, i64)>, zero: i64) -> Vec<(T, i64)> {
            events.into_iter().map(|(what, at)| (what, at - zero)).collect()
        }
        let mut timeline = Timeline {
            schema: SCHEMA,
            zero_unix_ns: zero,
            zero_monotonic_ns: zero - seen.monotonic_zero_ns,
            from_ns: seen.span_ns.0 - zero,
            to_ns: seen.span_ns.1 - zero,
            logs: seen.logs.into_iter().map(|(log, growth)| (log, moved(growth, zero))).collect(),
            servers: seen.servers.iter().map(|name| passwords.masked(name)).collect(),
            starts: moved(seen.starts, zero),
            ends: moved(seen.ends, zero),
            crashes: moved(seen.crashes, zero),
            resolution_ns: seen.resolution_ns,
            ..Timeline::default()
        };
        for (activity, times) in seen.activities {
            let at_ns = times.into_iter().map(|at| at - zero).collect();
            match activity {
                Activity::Sent { from, to, is_cut: cut } => {
                    timeline.traffic.push(Traffic { from, to, cut, at_ns });
                }
                Activity::Synced { node, file } => {
                    let file = file.map(|file| passwords.masked(&file));
                    timeline.syncs.push(Syncs { node, file, at_ns });
                }
            }
        }
        timeline
    }

    pub(super) fn write(&self, directory: &Path) -> Result<(), Error> {
        let path = directory.join(TIMELINE);
        let text = serde_json::to_string(self).map_err(|error| Error::file(&path, error))?;
        std::fs::write(&path, text + "\n")
            .map_err(|error| Error::file(&path, format!("cannot be written: {error}")))
    }

    /// Reads the timeline of a recording. Those in real time and those of version 0.1.5 have none.
    ///
    /// # Errors
    /// Its file cannot be read.
    pub fn read(directory: &Path) -> Result<Option<Timeline>, Error> {
        let path = directory.join(TIMELINE);
        if !path.exists() {
            return Ok(None);
        }
        let text = base::text::read(&path)
            .map_err(|error| Error::file(&path, format!("cannot be read: {error}")))?;
        let what = match serde_json::from_str::<Timeline>(&text) {
            Ok(timeline) if timeline.schema == SCHEMA => return Ok(Some(timeline)),
            Ok(Timeline { schema, .. }) => {
                format!("has the schema {schema}, but only {SCHEMA} can be read")
            }
            Err(error) => format!("is no timeline of a recording: {error}"),
        };
        Err(Error::file(&path, what))
    }

    /// Returns the time at which a line of a log was written. A last line without its end gets that of the one before.
    #[must_use]
    pub fn time_of_line(&self, log: &str, number: u64) -> Option<i64> {
        let growth = self.logs.get(log)?;
        let write = growth.partition_point(|(lines, _)| *lines < number);
        growth.get(write).or(growth.last()).map(|(_, at)| *at)
    }
}
