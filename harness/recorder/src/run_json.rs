//! The file `run.json`, which describes a recording. Its first part says how the recording was made, and is
//! written before the cluster starts. The results are added at the end. A recorder that is killed therefore
//! leaves a file with all facts that were known until then.

use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};

use formats::passwords::Passwords;
use serde::{Deserialize, Serialize};

use crate::credentials::{command_line, masked_command_line};
use crate::{Counts, Error, FinalReads, Plan, Progress, TestResult};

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

/// Version of the format of [`RUN`].
const SCHEMA: u32 = 1;

/// The fields of [`RUN`], in their order. Those after `finished` are absent until they are known.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Fields {
    schema: u32,
    quorate: String,
    system: String,
    version: Option<String>,
    command: Vec<String>,
    began_unix_seconds: u64,
    seed: u64,
    nodes: usize,
    planned_seconds: f64,
    reads: String,
    object: String,
    sessions: String,
    rate: u32,
    clients: usize,
    timeout_ms: u64,
    bug: Option<String>,
    node_commands: Vec<Vec<String>>,
    endpoints: Vec<String>,
    prefix: Option<String>,
    start_seconds: Option<f64>,
    clock: String,
    finished: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    zero_unix_seconds: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    seconds: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    wall_seconds: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    interrupted: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    counts: Option<Counts>,
    /// Null if the recording has finished without them.
    #[serde(skip_serializing_if = "Option::is_none")]
    final_reads: Option<Option<FinalReads>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    test: Option<TestResult>,
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    deterministic: Option<bool>,
}

impl Fields {
    fn read(directory: &Path) -> Option<Fields> {
        let text = base::text::read(&directory.join(RUN)).ok()?;
        let fields: Fields = serde_json::from_str(&text).ok()?;
        // Serde reads a null as an absent field.
        let final_reads = fields.finished.then_some(fields.final_reads.flatten());
        Some(Fields { final_reads, ..fields })
    }
}

/// The file [`RUN`] of a recording in progress.
#[derive(Debug)]
pub(crate) struct RunDescription {
    path: PathBuf,
    fields: Mutex<Fields>,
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
        let fields = Fields {
            schema: SCHEMA,
            quorate: env!("CARGO_PKG_VERSION").to_owned(),
            system: system.to_owned(),
            command: masked(&masked_command_line(command_line), passwords),
            began_unix_seconds: since_1970(SystemTime::now()).as_secs(),
            seed: plan.seed,
            nodes: plan.nodes,
            planned_seconds: plan.duration.as_secs_f64(),
            reads: plan.reads.name.to_owned(),
            object: plan.object_name().to_owned(),
            sessions: plan.sessions.name().to_owned(),
            rate: plan.rate,
            clients: plan.clients,
            timeout_ms: plan.timeout.as_millis() as u64,
            bug: plan.bug.map(str::to_owned),
            endpoints: masked(&plan.endpoints, passwords),
            clock: if is_embedded { "virtual" } else { "monotonic" }.to_owned(),
            ..Fields::default()
        };
        RunDescription { path: directory.join(RUN), fields: Mutex::new(fields) }
    }

    /// Reads what a recorder under the supervisor has written, and adds what only the outside knows.
    pub(crate) fn of_supervised(directory: &Path, took: Duration) -> Option<RunDescription> {
        let fields = Fields {
            command: masked_command_line(command_line()),
            wall_seconds: Some(took.as_secs_f64()),
            deterministic: Some(true),
            ..Fields::read(directory)?
        };
        Some(RunDescription { path: directory.join(RUN), fields: Mutex::new(fields) })
    }

    fn fields(&self) -> MutexGuard<'_, Fields> {
        self.fields.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds the facts about the cluster that was started.
    pub(crate) fn started(&self, cluster: &RecordedCluster) -> &RunDescription {
        let mut fields = self.fields();
        fields.version = Some(cluster.version.clone());
        fields.node_commands.clone_from(&cluster.commands);
        fields.endpoints.clone_from(&cluster.endpoints);
        fields.prefix.clone_from(&cluster.prefix);
        fields.start_seconds = Some(cluster.start_seconds);
        self
    }

    /// Adds the time of the wall clock at which the history has the time 0.
    pub(crate) fn began(&self, zero: SystemTime) -> &RunDescription {
        self.fields().zero_unix_seconds = Some(since_1970(zero).as_secs_f64());
        self
    }

    /// Returns that time, or else the beginning of the wall clock.
    pub(crate) fn zero_unix_ns(&self) -> i64 {
        (self.fields().zero_unix_seconds.unwrap_or_default() * 1e9) as i64
    }

    /// Adds what became of the user's test.
    pub(crate) fn tested(&self, result: TestResult) -> &RunDescription {
        self.fields().test = Some(result);
        self
    }

    pub(crate) fn test(&self) -> Option<TestResult> {
        self.fields().test.clone()
    }

    /// Adds the results.
    pub(crate) fn finished(&self, recorded: &Recorded, progress: &Progress) -> &RunDescription {
        let mut fields = self.started(&recorded.cluster).fields();
        fields.finished = true;
        fields.seconds = Some(recorded.seconds);
        fields.wall_seconds = Some(recorded.wall_seconds);
        fields.interrupted = Some(recorded.is_interrupted);
        fields.counts = Some(recorded.counts);
        fields.final_reads = Some(progress.final_reads().cloned());
        fields.error = progress.why_nothing_succeeded().filter(|_| fields.test.is_none());
        self
    }

    /// Adds the error that ended the recording.
    pub(crate) fn failed(&self, error: &Error) -> &RunDescription {
        self.fields().error = Some(error.to_string());
        self
    }

    /// Writes the file under another name first and renames it, so that readers never see half of a file.
    pub(crate) fn write(&self) -> Result<(), Error> {
        let failed =
            |error: std::io::Error| Error::file(&self.path, format!("cannot be written: {error}"));
        let text = serde_json::to_string_pretty(&*self.fields())
            .map_err(|error| failed(error.into()))?
            + "\n";
        let new = self.path.with_extension("json.new");
        std::fs::write(&new, text)
            .inspect_err(|_| drop(std::fs::remove_file(&new)))
            .map_err(failed)?;
        std::fs::rename(&new, &self.path).map_err(failed)
    }
}

/// Gives a replay the command line of its `original`, whose options say how both are checked.
///
/// # Errors
/// The file of the replay cannot be written.
pub fn inherit_command(original: &Path, replay: &Path) -> Result<(), Error> {
    let (Some(old), Some(new)) = (Fields::read(original), Fields::read(replay)) else {
        return Ok(());
    };
    let fields = Mutex::new(Fields { command: old.command, ..new });
    RunDescription { path: replay.join(RUN), fields }.write()
}

fn since_1970(time: SystemTime) -> Duration {
    time.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default()
}
