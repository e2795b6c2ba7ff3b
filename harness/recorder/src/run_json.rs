//! The file `run.json`, which describes a recording. Its first part says how the recording was made, and is
//! written before the cluster starts. The results are added at the end. A recorder that is killed therefore
//! leaves a file with all facts that were known until then.

use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};

use serde_json::{Value, json};

use formats::passwords::Passwords;
use serde::{Deserialize, Serialize};

use crate::credentials::{command_line, masked_command_line};
use crate::{Counts, Error, Plan, Progress};

/// Name of the file that says how a recording was made.
pub const RUN: &str = "run.json";

/// The cluster that was recorded.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct RecordedCluster {
    /// Name and version of the system.
    pub version: String,
    /// Command line of each node.
    pub commands: Vec<Vec<String>>,
    /// Addresses that clients connected to.
    pub endpoints: Vec<String>,
    /// Common prefix of all keys of the recording. Set only for a cluster that already ran before.
    pub prefix: Option<String>,
    /// Reason why the keys of the recording could not be deleted from a cluster that already ran before.
    /// `None` if they were deleted, or if the recorder has started the cluster.
    pub left_behind: Option<String>,
    /// Seconds from the first start of a process until the cluster was ready.
    pub start_seconds: f64,
}

impl RecordedCluster {
    /// Returns a copy with each password masked.
    pub(crate) fn masked(&self, passwords: &Passwords) -> RecordedCluster {
        RecordedCluster {
            version: passwords.masked(&self.version),
            commands: self.commands.iter().map(|command| masked(command, passwords)).collect(),
            endpoints: masked(&self.endpoints, passwords),
            left_behind: self.left_behind.as_ref().map(|why| passwords.masked(why)),
            ..self.clone()
        }
    }
}

fn masked(texts: &[String], passwords: &Passwords) -> Vec<String> {
    texts.iter().map(|text| passwords.masked(text)).collect()
}

/// A recording that has ended.
#[derive(Debug)]
pub struct Recorded {
    /// Directory with the files of the recording.
    pub directory: PathBuf,
    /// The cluster that was recorded.
    pub cluster: RecordedCluster,
    /// Numbers of operations and faults.
    pub counts: Counts,
    /// Time in seconds during which clients called operations. For a simulated cluster, this is virtual time.
    pub seconds: f64,
    /// Real time in seconds that the whole recording took, with the start of the cluster.
    pub wall_seconds: f64,
    /// Whether the user stopped the recording before its planned end.
    pub is_interrupted: bool,
}

/// Contents of `run.json`, as far as they are known.
#[derive(Debug)]
pub(crate) struct RunDescription {
    path: PathBuf,
    fields: Mutex<Value>,
}

impl RunDescription {
    /// Returns the description of a recording whose cluster has not been started yet.
    pub(crate) fn of(
        system: &str,
        is_embedded: bool,
        plan: &Plan,
        directory: &Path,
        command_line: Vec<String>,
        passwords: &Passwords,
    ) -> RunDescription {
        let at = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        let fields = json!({
            "schema": 1,
            "quorate": env!("CARGO_PKG_VERSION"),
            "system": system,
            "version": null,
            "command": masked(&masked_command_line(command_line), passwords),
            "began_unix_seconds": at.as_secs(),
            "seed": plan.seed,
            "nodes": plan.nodes,
            "planned_seconds": plan.duration.as_secs_f64(),
            "reads": plan.reads.name,
            "object": plan.object_name(),
            "sessions": plan.sessions,
            "rate": plan.rate,
            "clients": plan.clients,
            "timeout_ms": plan.timeout.as_millis() as u64,
            "bug": plan.bug,
            "node_commands": [],
            "endpoints": masked(&plan.endpoints, passwords),
            "prefix": null,
            "start_seconds": null,
            "clock": if is_embedded { "virtual" } else { "monotonic" },
            "finished": false,
        });
        RunDescription { path: directory.join(RUN), fields: Mutex::new(fields) }
    }

    /// Reads what a recorder under the supervisor has written, and adds what only the outside knows.
    pub(crate) fn of_supervised(directory: &Path, took: Duration) -> Option<RunDescription> {
        let path = directory.join(RUN);
        let fields = serde_json::from_slice(&std::fs::read(&path).ok()?).ok()?;
        let description = RunDescription { path, fields: Mutex::new(fields) };
        description.with(json!({
            "command": masked_command_line(command_line()),
            "wall_seconds": took.as_secs_f64(),
            "deterministic": true,
        }));
        Some(description)
    }

    fn fields(&self) -> MutexGuard<'_, Value> {
        self.fields.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn with(&self, more: Value) -> &RunDescription {
        if let (Value::Object(fields), Value::Object(more)) = (&mut *self.fields(), more) {
            fields.extend(more);
        }
        self
    }

    /// Adds the facts about the cluster that was started.
    pub(crate) fn started(&self, cluster: &RecordedCluster) -> &RunDescription {
        self.with(json!({
            "version": cluster.version,
            "node_commands": cluster.commands,
            "endpoints": cluster.endpoints,
            "prefix": cluster.prefix,
            "start_seconds": cluster.start_seconds,
        }))
    }

    /// Adds the time of the wall clock at which the history has the time 0.
    pub(crate) fn began(&self, zero: SystemTime) -> &RunDescription {
        let zero = zero.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        self.with(json!({ "zero_unix_seconds": zero.as_secs_f64() }))
    }

    /// Adds the results.
    pub(crate) fn finished(&self, recorded: &Recorded, progress: &Progress) -> &RunDescription {
        let description = self.started(&recorded.cluster).with(json!({
            "finished": true,
            "seconds": recorded.seconds,
            "wall_seconds": recorded.wall_seconds,
            "interrupted": recorded.is_interrupted,
            "counts": recorded.counts,
            "final_reads": progress.final_reads(),
        }));
        match progress.why_nothing_succeeded() {
            Some(why) => description.with(json!({ "error": why })),
            None => description,
        }
    }

    /// Adds the error that ended the recording.
    pub(crate) fn failed(&self, error: &Error) -> &RunDescription {
        self.with(json!({ "error": error.to_string() }))
    }

    /// Writes the file under another name first and renames it, so that readers never see half of a file.
    pub(crate) fn write(&self) -> Result<(), Error> {
        let failed =
            |error: std::io::Error| Error::file(&self.path, format!("cannot be written: {error}"));
        let text = format!("{:#}\n", *self.fields());
        let new = self.path.with_extension("json.new");
        std::fs::write(&new, text)
            .inspect_err(|_| drop(std::fs::remove_file(&new)))
            .map_err(failed)?;
        std::fs::rename(&new, &self.path).map_err(failed)
    }
}
