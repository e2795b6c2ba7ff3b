//! The progress of a recording: its counts, and lines for the user.

use std::collections::{BTreeMap, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, OnceLock};
use std::time::Instant;

use crate::Error;

/// Progress of a recording, for a caller who shows it and may stop the recording.
#[derive(Debug, Default)]
pub struct Progress {
    /// Set this to stop the recording. Everything that was recorded until then is kept.
    pub stop: AtomicBool,
    pub(crate) ok: AtomicU64,
    pub(crate) failed: AtomicU64,
    pub(crate) pending: AtomicU64,
    pub(crate) faults: AtomicU64,
    /// Time since the clients began to call, in nanoseconds.
    elapsed: AtomicU64,
    status: Mutex<String>,
    /// Number of operations that were never executed, because the cluster refused them or did not answer when
    /// a client connected. They are part of `failed`, like compare-and-sets that found another value.
    pub(crate) refused: AtomicU64,
    /// Errors that clients received instead of an answer, each with the number of times that it occurred.
    errors: Mutex<BTreeMap<String, u64>>,
    /// Lines for the user about faults and other events, which the caller has not fetched yet.
    events: Mutex<VecDeque<String>>,
    /// Number of writes that have succeeded.
    pub(crate) acknowledged: AtomicU64,
    pub(crate) final_reads: OnceLock<FinalReads>,
    /// The moment at which the history has the time 0.
    pub(crate) zero: OnceLock<Instant>,
    writer: Mutex<Option<usize>>,
    /// The first file that could not be written, with the problem.
    failed_write: OnceLock<(PathBuf, String)>,
}

/// The operations that were never executed.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Refusals {
    /// Their number.
    pub count: u64,
    /// The error that clients have received most often.
    pub error: String,
}

/// The result of reading all written keys at each node, after the faults. A search also tests whether the cluster has
/// recovered.
#[derive(Debug, Clone, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct FinalReads {
    /// Number of keys.
    pub keys: usize,
    /// The nodes that have not answered for all keys, each with the reason.
    pub unread: BTreeMap<String, String>,
    /// The nodes that served before the faults and never again, although no other took their place. Each has its error.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub out_of_service: BTreeMap<String, String>,
    /// One of those nodes, if it led before the faults, and another one leads now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deposed: Option<String>,
    /// The error of a write, if none has succeeded since the faults.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refused_write: Option<String>,
}

/// Maximum number of lines in `events`. Without this limit, the memory would grow if the caller never fetched
/// the lines.
const MOST_EVENTS: usize = 1000;

/// Maximum number of different errors in `errors`. Without this limit, the memory could grow forever,
/// because the errors of some systems contain a changing number.
const MOST_ERRORS: usize = 100;

/// Numbers of operations and faults in a recording.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Counts {
    /// Number of all operations.
    pub operations: u64,
    /// Number of operations that succeeded.
    pub ok: u64,
    /// Number of operations that were refused, and of compare-and-sets that found another value.
    pub failed: u64,
    /// Number of operations whose outcome is unknown.
    pub pending: u64,
    /// Number of faults that have ended.
    pub faults: u64,
}

/// The progress of a recording, on its way to the [`Progress`] of another process.
#[derive(serde::Serialize, serde::Deserialize)]
pub(crate) struct Snapshot {
    numbers: [u64; 7],
    status: String,
    events: Vec<String>,
    most_common_error: Option<String>,
    final_reads: Option<FinalReads>,
}

impl Progress {
    fn numbers(&self) -> [&AtomicU64; 7] {
        [
            &self.ok,
            &self.failed,
            &self.pending,
            &self.faults,
            &self.refused,
            &self.elapsed,
            &self.acknowledged,
        ]
    }

    pub(crate) fn snapshot(&self) -> Snapshot {
        Snapshot {
            numbers: self.numbers().map(|number| number.load(Ordering::Relaxed)),
            status: self.status(),
            events: self.take_events(),
            most_common_error: self.refusals().map(|refusals| refusals.error),
            final_reads: self.final_reads().cloned(),
        }
    }

    pub(crate) fn follow(&self, snapshot: Snapshot) {
        for (own, number) in self.numbers().into_iter().zip(snapshot.numbers) {
            own.store(number, Ordering::Relaxed);
        }
        self.set_status(snapshot.status);
        snapshot.events.into_iter().for_each(|line| self.report(line));
        if let (Ok(mut errors), Some(error)) = (self.errors.lock(), snapshot.most_common_error) {
            *errors = BTreeMap::from([(error, 1)]);
        }
        if let Some(reads) = snapshot.final_reads {
            self.final_reads.get_or_init(|| reads);
        }
    }

    /// Returns the result of the final reads. A recording that was interrupted has none.
    #[must_use]
    pub fn final_reads(&self) -> Option<&FinalReads> {
        self.final_reads.get()
    }

    /// Returns the numbers of operations and faults that were recorded so far.
    #[must_use]
    pub fn counts(&self) -> Counts {
        let load = |count: &AtomicU64| count.load(Ordering::Relaxed);
        let (ok, failed, pending) = (load(&self.ok), load(&self.failed), load(&self.pending));
        let operations = ok + failed + pending;
        Counts { operations, ok, failed, pending, faults: load(&self.faults) }
    }

    /// Returns the number of writes that have succeeded.
    #[must_use]
    pub fn acknowledged_writes(&self) -> u64 {
        self.acknowledged.load(Ordering::Relaxed)
    }

    /// Returns the time since the clients began to call, in nanoseconds.
    #[must_use]
    pub fn elapsed(&self) -> u64 {
        self.elapsed.load(Ordering::Relaxed)
    }

    /// Returns a short text for the user about the current event of the recording, for example `pause n1` or
    /// `starting the cluster`. The text is empty if nothing special happens.
    #[must_use]
    pub fn status(&self) -> String {
        self.status.lock().map(|status| status.clone()).unwrap_or_default()
    }

    /// Returns a line for the user about each event since the last call of this method, such as the beginning
    /// of a fault or the end of a session. If there were more than `MOST_EVENTS` events, the oldest ones are
    /// missing.
    #[must_use]
    pub fn take_events(&self) -> Vec<String> {
        self.events.lock().map(|mut events| events.drain(..).collect()).unwrap_or_default()
    }

    pub(crate) fn report(&self, what: String) {
        let Ok(mut events) = self.events.lock() else { return };
        if events.len() == MOST_EVENTS {
            events.pop_front();
        }
        events.push_back(what);
    }

    /// Returns the reason why no operation was executed, or `None` if at least one was. A failed
    /// compare-and-set counts as executed, because the cluster has compared the values. Also returns `None`
    /// if the user stopped the recording before any client received an answer or an error.
    #[must_use]
    pub fn why_nothing_succeeded(&self) -> Option<String> {
        let (counts, refused) = (self.counts(), self.refused.load(Ordering::Relaxed));
        if counts.ok + counts.failed > refused {
            return None;
        }
        let Some(Refusals { error: most, .. }) = self.refusals() else {
            let why = "no operation succeeded: the recording ended before any client called one";
            return (!self.is_stopped()).then(|| why.to_owned());
        };
        let what = match (refused, counts.pending) {
            (0, 0) => return Some(format!("no operation succeeded; most common error: `{most}`")),
            (refused, 0) => format!("{refused} were refused"),
            (0, pending) => format!("{pending} received no answer"),
            (refused, pending) => format!("{refused} were refused, {pending} received no answer"),
        };
        Some(format!("no operation succeeded: {what}; most common error: `{most}`"))
    }

    /// Returns the number of operations that were never executed, with the most common error. `None` if no client has
    /// received an error.
    #[must_use]
    pub fn refusals(&self) -> Option<Refusals> {
        let errors = self.errors.lock().ok()?;
        let (most, _) = errors.iter().max_by_key(|(_, times)| **times)?;
        Some(Refusals { count: self.refused.load(Ordering::Relaxed), error: most.clone() })
    }

    /// Counts an error that a client received instead of an answer.
    pub(crate) fn count_error(&self, what: &str) {
        let Ok(mut errors) = self.errors.lock() else { return };
        if let Some(times) = errors.get_mut(what) {
            *times += 1;
        } else if errors.len() < MOST_ERRORS {
            errors.insert(what.to_owned(), 1);
        }
    }

    /// Returns the node that has last taken a write which was meant for another one. It probably leads.
    pub(crate) fn writer(&self) -> Option<usize> {
        *self.writer.lock().ok()?
    }

    pub(crate) fn note_writer(&self, node: usize) {
        if let Ok(mut writer) = self.writer.lock() {
            *writer = Some(node);
        }
    }

    pub(crate) fn set_status(&self, what: impl Into<String>) {
        if let Ok(mut status) = self.status.lock() {
            *status = what.into();
        }
    }

    /// Ends the recording, because one of its files cannot be written.
    pub(crate) fn fail(&self, path: &Path, error: &std::io::Error) {
        self.failed_write.get_or_init(|| (path.to_owned(), format!("cannot be written: {error}")));
        self.stop.store(true, Ordering::Relaxed);
    }

    /// Returns the error of the first write that has failed.
    pub(crate) fn written(&self) -> Result<(), Error> {
        self.failed_write.get().map_or(Ok(()), |(path, what)| Err(Error::file(path, what)))
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    pub(crate) fn set_elapsed(&self, nanoseconds: u64) {
        self.elapsed.store(nanoseconds, Ordering::Relaxed);
    }
}
