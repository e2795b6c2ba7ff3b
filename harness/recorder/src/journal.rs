//! Writes the files of a recording line by line: each operation when it returns, and each fault when it ends.
//! Therefore the history can be checked for linearizability even if this program is killed. After a failed write,
//! nothing more is written to any of its files, so that they are as a kill would have left them.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Mutex};

use serde::Serialize;

use crate::fault_schedule::moment;
use crate::watchers::Notification;
use crate::{Call, Error, FinalReads, Outcome, Plan, Progress, Request, Returned};

/// Name of the file with the operations.
pub const HISTORY: &str = "history.jsonl";

/// Name of the file with the faults.
pub const FAULTS: &str = "faults.jsonl";

/// The name in [`FAULTS`] of a crash, and of a node that has ended by itself.
pub const ABORT: &str = "abort";

/// The words before the name of the signal, in the note of an [`ABORT`] that is a crash.
pub const DIED_OF: &str = "died of";

/// The name in [`FAULTS`] of a node's end at a wrong clock or a broken disk, which a correct server may choose.
pub const STOP: &str = "stop";

/// Name of the file with the responses of watches.
pub const WATCHES: &str = "watches.jsonl";

/// Name of the file with the calls of all operations except reads. If this program is killed, the file still
/// has the calls that had not returned. The file is deleted when the recording is complete.
pub const CALLS: &str = "calls.jsonl";

/// Writer of the files of a recording: calls, operations and faults.
///
/// An operation is written when it returns. If the program were killed before that, the operation would be
/// missing, although other clients may already have read the value that it wrote. Therefore its call is
/// written first, to a separate file, which is deleted when the recording is complete.
pub struct Journal {
    calls: Mutex<Lines>,
    operations: Mutex<Lines>,
    faults: Mutex<Lines>,
    watches: Option<Mutex<Lines>>,
    processes: AtomicU32,
    /// For each key, the number of calls that may have changed it.
    changed: Mutex<BTreeMap<u64, u64>>,
    shared: Arc<Shared>,
}

/// What all files of a journal have in common.
struct Shared {
    progress: Arc<Progress>,
    /// Whether a write to one of them has failed.
    is_broken: AtomicBool,
}

/// A file to which lines are added.
struct Lines {
    file: File,
    /// Lines that were not passed to the operating system yet.
    waiting: Vec<u8>,
    /// Maximum length of `waiting` in bytes. As soon as there are more, all of them are written to the file.
    most: usize,
    path: PathBuf,
    shared: Arc<Shared>,
}

impl Lines {
    fn open(path: &Path, is_buffered: bool, shared: &Arc<Shared>) -> Result<Lines, Error> {
        let file = File::create(path)
            .map_err(|error| Error::file(path, format!("cannot be written: {error}")))?;
        let most = if is_buffered { BLOCK } else { 0 };
        Ok(Lines {
            file,
            waiting: Vec::with_capacity(most + 256),
            most,
            path: path.to_owned(),
            shared: Arc::clone(shared),
        })
    }

    /// Adds a line. Returns whether `waiting` is full and has to be written.
    fn add(&mut self, line: &str) -> bool {
        self.waiting.extend(line.as_bytes());
        self.waiting.len() > self.most
    }

    fn write(&mut self) {
        if !self.shared.is_broken.load(Ordering::SeqCst)
            && let Err(error) = self.file.write_all(&self.waiting)
        {
            self.shared.is_broken.store(true, Ordering::SeqCst);
            self.shared.progress.fail(&self.path, &error);
        }
        self.waiting.clear();
    }
}

/// Size in bytes of the buffer of a file, if the cluster is simulated. The files of a real cluster have no
/// buffer, so that no line is lost if this program is killed.
const BLOCK: usize = 1 << 16;

/// The call of an operation, without its result.
#[derive(Clone, Copy)]
pub(crate) struct Called {
    pub(crate) process: u32,
    pub(crate) node: usize,
    pub(crate) request: Request,
    pub(crate) at: u64,
    /// Revision of the whole store at which the operation took effect, once it is known.
    pub(crate) revision: Option<u64>,
}

/// A line of [`FAULTS`], in the form of an operation of Jepsen's nemesis.
#[derive(Serialize)]
struct FaultLine<'a> {
    process: &'a str,
    f: &'a str,
    value: &'a str,
    r#type: &'a str,
    invoke: u64,
    r#return: u64,
    #[serde(skip_serializing_if = "str::is_empty")]
    note: &'a str,
}

/// A line of [`WATCHES`].
#[derive(Serialize)]
struct WatchLine<'a> {
    watch: u64,
    from: u64,
    node: String,
    at: u64,
    #[serde(flatten)]
    response: &'a Notification,
}

/// The fields of a history's first line that differ between recordings.
#[derive(Clone, Copy)]
pub(crate) struct Header {
    pub(crate) object: &'static str,
    pub(crate) failed_cas: &'static str,
    pub(crate) versions: Option<&'static str>,
    /// The total of a bank. Other objects begin without a value.
    pub(crate) initial: Option<i64>,
    /// Planned end of the workload.
    pub(crate) until: u64,
}

impl Default for Header {
    fn default() -> Header {
        Header {
            object: "cas-register",
            failed_cas: "observed",
            versions: None,
            initial: None,
            until: 0,
        }
    }
}

impl Journal {
    /// Creates the files of a recording in `directory`. If `is_buffered` is false, each line is passed to the
    /// operating system at once, so that no line is lost if this program is killed.
    pub(crate) fn open(
        directory: &Path,
        Header { object, failed_cas, versions, initial, until }: Header,
        is_buffered: bool,
        progress: &Arc<Progress>,
    ) -> Result<Journal, Error> {
        let shared = Arc::new(Shared { progress: Arc::clone(progress), is_broken: false.into() });
        let open = |name, is_buffered| {
            Lines::open(&directory.join(name), is_buffered, &shared).map(Mutex::new)
        };
        let journal = Journal {
            calls: open(CALLS, is_buffered)?,
            operations: open(HISTORY, is_buffered)?,
            // There are few faults, so their file needs no buffer.
            faults: open(FAULTS, false)?,
            watches: None,
            processes: AtomicU32::new(0),
            changed: Mutex::default(),
            shared,
        };
        let versions = versions.map(|name| format!(",\"versions\":\"{name}\"")).unwrap_or_default();
        let initial = serde_json::Value::from(initial);
        journal.add_operation(&format!(
            "{{\"schema\":1,\"object\":\"{object}\",\"initial\":{initial},\"clock\":\"ns\",\
             \"nil_read\":\"value\",\"failed_cas\":\"{failed_cas}\"{versions},\"until\":{until}}}\n"
        ));
        journal.flush()?;
        Ok(journal)
    }

    pub(crate) fn open_watches(&mut self, directory: &Path) -> Result<(), Error> {
        self.watches =
            Some(Mutex::new(Lines::open(&directory.join(WATCHES), false, &self.shared)?));
        Ok(())
    }

    /// Writes a response of the watch with a number and a first revision.
    pub(crate) fn notified(
        &self,
        (watch, from): (u64, u64),
        node: usize,
        at: u64,
        response: &Notification,
    ) {
        let line = WatchLine { watch, from, node: Plan::node_name(node), at, response };
        if let Some(watches) = &self.watches {
            add(watches, &(serde_json::to_string(&line).unwrap_or_default() + "\n"));
        }
    }

    /// Returns the keys that may have been changed, each with the number of such calls.
    pub(crate) fn changed_keys(&self) -> BTreeMap<u64, u64> {
        self.changed.lock().map(|keys| keys.clone()).unwrap_or_default()
    }

    /// Notes the end of the final reads, with the error of each node.
    pub(crate) fn read_finally(
        &self,
        errors: Vec<Option<String>>,
        recovery: FinalReads,
        progress: &Progress,
    ) {
        let unread = errors
            .into_iter()
            .enumerate()
            .filter_map(|(node, why)| Some((Plan::node_name(node), why?)));
        let _ = progress.final_reads.set(FinalReads {
            keys: self.changed_keys().len(),
            unread: unread.collect(),
            ..recovery
        });
    }

    /// Returns the number of a new process in the history. A client continues as a new process after an
    /// operation with an unknown outcome, because this operation can still take effect, and a process has
    /// only one operation at a time.
    pub(crate) fn process(&self) -> u32 {
        self.processes.fetch_add(1, Ordering::Relaxed)
    }

    /// Writes the call of an operation, unless the operation is a read, which has no effect. The caller must
    /// use this method before another client can see the effect of the operation.
    pub(crate) fn called(&self, called: &Called) {
        if !called.request.call.is_read() {
            add(&self.calls, &call_line(called));
            if let Ok(mut changed) = self.changed.lock() {
                called.request.changed_keys().for_each(|key| *changed.entry(key).or_default() += 1);
            }
        }
    }

    /// Writes an operation that has returned, with its outcome.
    pub(crate) fn returned(
        &self,
        called: &Called,
        end: u64,
        outcome: &Outcome,
        progress: &Progress,
    ) {
        if called.request.is_acknowledged_by(outcome) {
            progress.acknowledged.fetch_add(1, Ordering::Relaxed);
        }
        let count = match outcome {
            Outcome::Ok(..) => &progress.ok,
            Outcome::Failed(..) => &progress.failed,
            Outcome::Unknown(what) => {
                progress.count_error(what);
                &progress.pending
            }
        };
        count.fetch_add(1, Ordering::Relaxed);
        self.add_operation(&line(called, end, outcome));
    }

    /// Writes an operation that was never executed, for the reason `why`. The operation has no effect and no
    /// result.
    pub(crate) fn refused(&self, called: &Called, end: u64, why: &str, progress: &Progress) {
        progress.count_error(why);
        progress.refused.fetch_add(1, Ordering::Relaxed);
        progress.failed.fetch_add(1, Ordering::Relaxed);
        self.add_operation(&ended(begun(called, &[]), called, end, "fail", None, None, Some(why)));
    }

    /// Adds the line of an operation. If the buffer is full, writes the waiting calls to their file first,
    /// and then the operations to theirs. An operation may have read the value of a write that has not
    /// returned yet, so the call of this write must be in its file before the operation.
    fn add_operation(&self, line: &str) {
        let Ok(mut operations) = self.operations.lock() else { return };
        if operations.add(line) {
            if operations.most > 0
                && let Ok(mut calls) = self.calls.lock()
            {
                calls.write();
            }
            operations.write();
        }
    }

    /// Writes a fault with its name, its nodes, its beginning and end, and a note, which may be empty.
    pub(crate) fn fault(
        &self,
        what: &str,
        whom: &str,
        (from, to): (u64, u64),
        note: &str,
        progress: &Progress,
    ) {
        progress.faults.fetch_add(1, Ordering::Relaxed);
        if !note.is_empty() {
            progress.report(format!("{}  {what} {whom}: {note}", moment(to)));
        }
        let line = FaultLine {
            process: "nemesis",
            f: what,
            value: whom,
            r#type: "info",
            invoke: from,
            r#return: to,
            note,
        };
        add(&self.faults, &(serde_json::to_string(&line).unwrap_or_default() + "\n"));
    }

    /// Writes all waiting lines, the calls first. Fails if any write of the recording has failed.
    fn flush(&self) -> Result<(), Error> {
        for lines in [&self.calls, &self.operations] {
            if let Ok(mut lines) = lines.lock() {
                lines.write();
            }
        }
        self.shared.progress.written()
    }

    /// Writes all waiting lines, and deletes the file of calls, because every call now has a line with its
    /// outcome in the file of operations.
    pub(crate) fn finish(self, directory: &Path) -> Result<(), Error> {
        self.flush()?;
        let calls = directory.join(CALLS);
        std::fs::remove_file(&calls)
            .map_err(|error| Error::file(&calls, format!("cannot be removed: {error}")))
    }
}

fn add(lines: &Mutex<Lines>, line: &str) {
    if let Ok(mut lines) = lines.lock()
        && lines.add(line)
    {
        lines.write();
    }
}

fn call_line(called: &Called) -> String {
    let mut line = begun(called, &[]);
    let (at, node) = (called.at, Plan::node_name(called.node));
    let _ = writeln!(line, ",\"type\":\"invoke\",\"invoke\":{at},\"node\":\"{node}\"}}");
    line
}

/// Returns the beginning of the line for an operation, with all fields that are known when it is called. The steps of a
/// transaction also have their `results`.
fn begun(Called { process, request, .. }: &Called, results: &[Returned]) -> String {
    let mut line = String::with_capacity(160);

    if let Call::Transaction(transaction) = &request.call {
        let _ = write!(line, "{{\"process\":{process},\"f\":\"txn\",\"value\":");
        transaction.write(|step| results.get(step)?.json(), &mut line);
        return line;
    }
    let name = request.call.name();
    let _ = write!(line, "{{\"process\":{process},\"key\":{},\"f\":\"{name}\"", request.key);
    let _ = match request.call {
        Call::Write(value) | Call::Add(value) | Call::Enqueue(value) => {
            write!(line, ",\"value\":{value}")
        }
        Call::Cas(expected, value) => write!(line, ",\"value\":[{expected},{value}]"),
        Call::Delete => write!(line, ",\"value\":null"),
        Call::Transfer(transfer) => write!(line, ",\"value\":{}", serde_json::json!(transfer)),
        Call::Read
        | Call::Elements
        | Call::Dequeue
        | Call::Generate
        | Call::Balances
        | Call::Transaction(_) => Ok(()),
    };
    line
}

fn line(called: &Called, end: u64, outcome: &Outcome) -> String {
    match outcome {
        Outcome::Ok(Returned::Steps(results), _) => {
            ended(begun(called, results), called, end, "ok", None, None, None)
        }
        Outcome::Ok(returned, version) => {
            ended(begun(called, &[]), called, end, "ok", Some(returned), *version, None)
        }
        Outcome::Failed(returned, version) => {
            ended(begun(called, &[]), called, end, "fail", Some(returned), *version, None)
        }
        Outcome::Unknown(what) => {
            ended(begun(called, &[]), called, end, "info", None, None, Some(what))
        }
    }
}

/// Completes `line`, which [`begun`] has returned.
fn ended(
    mut line: String,
    called: &Called,
    end: u64,
    kind: &str,
    returned: Option<&Returned>,
    version: Option<u64>,
    error: Option<&str>,
) -> String {
    let _ = write!(line, ",\"type\":\"{kind}\"");
    if let Some(result) = returned.and_then(Returned::json) {
        let _ = write!(line, ",\"result\":{result}");
    }
    let (at, node) = (called.at, Plan::node_name(called.node));
    let _ = write!(line, ",\"invoke\":{at},\"return\":{end},\"node\":\"{node}\"");
    if let Some(version) = version {
        let _ = write!(line, ",\"version\":{version}");
    }
    if let Some(revision) = called.revision.filter(|_| error.is_none()) {
        let _ = write!(line, ",\"revision\":{revision}");
    }
    if let Some(error) = error {
        let _ = write!(line, ",\"error\":{}", serde_json::Value::from(error));
    }
    line.push_str("}\n");
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_files_of_a_journal_are_read_as_a_history() {
        let directory = tempfile::tempdir().expect("a directory");
        let journal = Journal::open(directory.path(), Header::default(), false, &Arc::default());
        let journal = journal.expect("it is opened");
        let progress = Progress::default();
        let ok = Outcome::Ok(Returned::Nothing, Some(7));
        let other = Outcome::Failed(Returned::Number(3), None);
        let lost = Outcome::Unknown("a \"time-out\"".to_owned());
        for (call, outcome) in
            [(Call::Write(1), &ok), (Call::Cas(1, 2), &other), (Call::Read, &lost)]
        {
            let request = Request { key: 4, call };
            let process = journal.process();
            let called = Called { process, node: 1, request, at: 5, revision: None };
            journal.called(&called);
            journal.returned(&called, 9, outcome, &progress);
        }
        let request = Request { key: 4, call: Call::Write(8) };
        let called = Called { process: journal.process(), node: 0, request, at: 6, revision: None };
        journal.called(&called);
        journal.refused(&called, 7, "READONLY", &progress);
        journal.fault("pause", "n1", (6, 8), "", &progress);
        journal.finish(directory.path()).expect("it is written");
        assert!(!directory.path().join(CALLS).exists());
        let history = read(directory.path());
        assert_eq!((history.operations.len(), history.pending(), history.faults.len()), (4, 1, 1));
        assert_eq!(history.warnings, []);
        let counts = progress.counts();
        assert_eq!((counts.ok, counts.failed, counts.pending, counts.faults), (1, 2, 1, 1));
        assert_eq!(progress.why_nothing_succeeded(), None);
        let text = std::fs::read_to_string(directory.path().join(HISTORY)).expect("text");
        let refused =
            "\"type\":\"fail\",\"invoke\":6,\"return\":7,\"node\":\"n1\",\"error\":\"READONLY\"}";
        assert!(text.contains(refused), "{text}");
    }

    #[test]
    fn the_most_frequent_error_is_reported_as_the_obstacle() {
        let directory = tempfile::tempdir().expect("a directory");
        let journal = Journal::open(directory.path(), Header::default(), false, &Arc::default());
        let journal = journal.expect("it is opened");
        let progress = Progress::default();
        assert!(
            progress
                .why_nothing_succeeded()
                .is_some_and(|why| why.contains("before any client called"))
        );
        let request = Request { key: 0, call: Call::Read };
        let called = Called { process: 0, node: 0, request, at: 1, revision: None };
        for why in ["LOADING", "NOAUTH", "NOAUTH"] {
            journal.refused(&called, 2, why, &progress);
        }
        journal.returned(&called, 3, &Outcome::Unknown("time-out".to_owned()), &progress);
        let why = progress.why_nothing_succeeded().expect("nothing succeeded");
        assert!(why.contains("3 were refused, 1 received no answer"), "{why}");
        assert!(why.ends_with("most common error: `NOAUTH`"), "{why}");
        let other = Outcome::Failed(Returned::Number(3), None);
        journal.returned(&called, 4, &other, &progress);
        assert_eq!(progress.why_nothing_succeeded(), None);
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn no_read_is_written_after_the_call_of_its_write_was_lost() {
        for is_buffered in [false, true] {
            let directory = tempfile::tempdir().expect("a directory");
            std::os::unix::fs::symlink("/dev/full", directory.path().join(CALLS)).expect("a link");
            let progress = Arc::default();
            let journal =
                Journal::open(directory.path(), Header::default(), is_buffered, &progress);
            let journal = journal.expect("it is opened");
            let called = |process, call| {
                let request = Request { key: 0, call };
                Called { process, node: 0, request, at: 1, revision: None }
            };
            journal.called(&called(0, Call::Write(7)));
            journal.returned(
                &called(1, Call::Read),
                2,
                &Outcome::Ok(Returned::Number(7), None),
                &progress,
            );
            let error = journal.finish(directory.path()).expect_err("the disk is full");
            assert!(progress.is_stopped() && error.to_string().contains(CALLS), "{error}");
            assert!(error.hint().is_some_and(|hint| hint.starts_with("the disk is full")));
            let history = std::fs::read_to_string(directory.path().join(HISTORY)).expect("text");
            assert_eq!(history.lines().count(), 1, "{history}");
        }
    }

    fn read(directory: &Path) -> history::History {
        let sources = formats::directory::sources(directory).expect("a recording");
        formats::read(sources, &formats::Options::default()).expect("a history")
    }

    /// Even if the recorder is killed, the recording contains the write of every value that was read.
    #[test]
    fn unfinished_recordings_contain_the_write_of_every_read_value() {
        for is_buffered in [false, true] {
            let directory = tempfile::tempdir().expect("a directory");
            let journal =
                Journal::open(directory.path(), Header::default(), is_buffered, &Arc::default());
            let journal = journal.expect("it is opened");
            let progress = Progress::default();
            for value in 0..3_000 {
                // The write is never answered, but the following read sees its value.
                let request = Request { key: 0, call: Call::Write(value) };
                let write =
                    Called { process: journal.process(), node: 0, request, at: 1, revision: None };
                journal.called(&write);
                let request = Request { key: 0, call: Call::Read };
                let read = Called { process: 0, node: 0, request, at: 2, revision: None };
                journal.called(&read);
                let seen = Outcome::Ok(Returned::Number(value), None);
                journal.returned(&read, 3, &seen, &progress);
            }
            let history = read(directory.path());
            let of = |function| {
                history.operations.iter().filter(move |operation| operation.function == function)
            };
            let reads = of(history::Function::Read).count();
            assert!(reads > 1_000 && (is_buffered || reads == 3_000), "{reads}");
            let written: Vec<_> =
                of(history::Function::Write).map(|operation| operation.argument).collect();
            assert!(of(history::Function::Read).all(|read| written.contains(&read.result)));
        }
    }
}
