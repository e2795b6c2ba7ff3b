//! Starts a deterministic recording, shows its progress, and saves what a replay needs.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{BufRead, BufReader, Read, Write};
use std::ops::ControlFlow;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::time::{Instant, SystemTime};

use formats::passwords::Passwords;
use serde::{Deserialize, Serialize};
use supervisor::{DIRECTORY, Job, Report};

use super::inside::{ARGUMENT, Message};
use super::masking::mask_histories;
use super::recipe::Recipe;
use super::sdk_output;
use super::timeline::Timeline;
use crate::run_json::RunDescription;
use crate::run_recording::{make_directory, with_values_of};
use crate::{Error, Fault, Plan, Progress, Recorded, System, TestResult};

/// Name of the file from which a deterministic recording is replayed.
pub const REPLAY: &str = "replay.json";

/// Version of the format of [`REPLAY`].
pub(super) const SCHEMA: u32 = 1;

/// Number of characters that certainly fit into one argument of a program.
const LONGEST_ARGUMENT: usize = 30_000;

/// A deterministic run, as [`REPLAY`] has it.
#[derive(Debug, Serialize, Deserialize)]
pub struct SeededRun {
    pub(super) schema: u32,
    pub(super) recipe: Recipe,
    pub(super) interrupted: bool,
    /// Length of the run, with the start of the cluster.
    pub virtual_seconds: f64,
    /// Real time on the processor.
    pub processor_seconds: f64,
    /// Where the run has differed from a real machine.
    pub remarks: BTreeSet<String>,
    /// The checksum of each program and other file that it has read.
    pub(super) inputs: BTreeMap<String, Option<u32>>,
    pub(super) digests: BTreeMap<u64, String>,
    /// The name of the finding for which the run was kept.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finding: Option<String>,
    /// Whether a fault of a network or a disk, or a stall, has hit any call.
    #[serde(skip)]
    pub has_hit_a_call: bool,
    /// Number of messages that the test has sent to the nodes.
    #[serde(skip)]
    pub requests: u64,
    /// What became of the test.
    #[serde(skip)]
    pub(super) test: Option<TestResult>,
    /// The time of the history at which a node or the test has said that the system is ready.
    #[serde(skip)]
    pub(super) setup_ns: Option<i64>,
    /// Number of system calls until the cluster was ready.
    #[serde(default)]
    pub(super) calls_of_start: u64,
}

impl SeededRun {
    /// Returns what the supervisor knows of a run whose cluster was ready after `start_seconds`.
    fn of(recipe: &Recipe, report: Report, start_seconds: f64) -> SeededRun {
        let digests = report.digests.iter();
        let of_start = report.calls.range(..=start_seconds as u64).next_back();
        SeededRun {
            schema: SCHEMA,
            recipe: recipe.clone(),
            interrupted: false,
            virtual_seconds: report.virtual_time.as_secs_f64(),
            processor_seconds: report.processor_time.as_secs_f64(),
            remarks: report.remarks,
            inputs: report.inputs.iter().map(|path| (path.clone(), checksum(path))).collect(),
            digests: digests.map(|(second, digest)| (*second, digest_text(*digest))).collect(),
            finding: None,
            has_hit_a_call: report.has_hit_a_call,
            requests: report.requests,
            test: None,
            setup_ns: None,
            calls_of_start: of_start.map_or(0, |(_, calls)| *calls),
        }
    }

    /// Notes in the `directory` of the run for which finding it is kept.
    ///
    /// # Errors
    /// The file cannot be written.
    pub fn name_finding(&mut self, name: &str, directory: &Path) -> Result<(), Error> {
        self.finding = Some(name.to_owned());
        let path = directory.join(REPLAY);
        let new = path.with_extension("json.new");
        self.write(&new)?;
        std::fs::rename(&new, &path)
            .map_err(|error| Error::file(&path, format!("cannot be written: {error}")))
    }

    /// Only the owner may read the file, because its commands can contain secrets that nobody has recognised.
    fn write(&self, path: &Path) -> Result<(), Error> {
        let text = serde_json::to_string_pretty(self).map_err(|error| Error::file(path, error))?;
        let file = File::options().write(true).create_new(true).mode(0o600).open(path);
        file.and_then(|mut file| writeln!(file, "{text}"))
            .map_err(|error| Error::file(path, format!("cannot be written: {error}")))
    }
}

impl Recipe {
    /// Checks the recipe, and creates the directory for [`Recipe::record`].
    ///
    /// # Errors
    /// Those of [`prepare`](crate::prepare), or the system cannot be recorded deterministically.
    pub fn prepare(&self, system: &dyn System, directory: &Path) -> Result<(), Error> {
        self.plan(system)?;
        if self.node_command.is_none() {
            system.check_installed()?;
        }
        let mut variables = self.secret_variables.iter();
        if let Some(name) = variables.find(|name| std::env::var(name).is_err()) {
            return Err(Error::Plan(format!("--env passes the variable {name}, which is not set")));
        }
        make_directory(directory)
    }

    /// Records into a prepared directory. The program must call [`serve_if_asked`](super::serve_if_asked).
    ///
    /// # Errors
    /// The machine does not permit the supervisor, a program does what it cannot control, or the recording fails.
    pub fn record(
        &self,
        directory: &Path,
        progress: &Progress,
    ) -> Result<(Recorded, SeededRun), Error> {
        let (began, mut last) = (Instant::now(), None);
        let job = self.job(directory).map_err(|error| Error::file(directory, error))?;
        // The first report of the run can take minutes of real time.
        progress.set_status(format!("starting {}", Plan::node_name(0)));
        let report = job.run(&mut |text| {
            match serde_json::from_str(text) {
                Ok(Message::Progress(snapshot)) => progress.follow(snapshot),
                Ok(Message::Time(_)) | Err(_) => {}
                Ok(other) => last = Some(other),
            }
            match self.has_to_end(directory, progress) {
                true => ControlFlow::Break(()),
                false => ControlFlow::Continue(()),
            }
        });
        mask_histories(directory, &self.secrets())?;
        let report = self
            .cut_full_logs(directory)
            .and(report.map_err(|error| Error::Plan(error.to_string())));
        let description = RunDescription::of_supervised(directory, began.elapsed());
        let end = report.and_then(|report| match last {
            Some(Message::Recorded { cluster, is_interrupted }) => {
                Ok((report, cluster, is_interrupted))
            }
            other => Err(error_of(other, &report, directory)),
        });
        let (mut report, cluster, is_interrupted) =
            end.inspect_err(|error| match &description {
                Some(description) => drop(description.failed(error).write()),
                None => drop(std::fs::remove_dir(directory)),
            })?;
        description.iter().try_for_each(RunDescription::write)?;
        let zero = description.as_ref().map_or(0, RunDescription::zero_unix_ns);
        let observations = std::mem::take(&mut report.observations);
        Timeline::of(observations, zero, &self.secrets()).write(directory)?;
        let run = SeededRun {
            interrupted: is_interrupted,
            test: description.and_then(|description| description.test()),
            setup_ns: sdk_output::write(directory, &report.letters, zero, &self.secrets())?,
            ..SeededRun::of(self, report, cluster.start_seconds)
        };
        run.write(&directory.join(REPLAY))?;
        let recorded = Recorded {
            directory: directory.to_owned(),
            cluster,
            counts: progress.counts(),
            seconds: progress.elapsed() as f64 / 1e9,
            wall_seconds: began.elapsed().as_secs_f64(),
            is_interrupted,
        };
        Ok((recorded, run))
    }

    pub(super) fn secrets(&self) -> Passwords {
        with_values_of(&self.secret_variables, Passwords::default())
    }

    pub(super) fn has_to_end(&self, directory: &Path, progress: &Progress) -> bool {
        progress.is_stopped() || self.full_logs(directory).next().is_some()
    }

    /// Returns each log that is larger than its limit, with that limit.
    fn full_logs(&self, directory: &Path) -> impl Iterator<Item = (PathBuf, u64)> {
        let logs = self.logs().filter_map(|log| Some((directory.join(log), self.log_limit?)));
        logs.filter(|(path, limit)| path.metadata().is_ok_and(|about| about.len() > *limit))
    }

    /// Cuts each log at its limit, and fails if one was longer.
    pub(super) fn cut_full_logs(&self, directory: &Path) -> Result<(), Error> {
        let cut = self.full_logs(directory).map(|(path, limit)| {
            drop(File::options().write(true).open(&path).and_then(|file| file.set_len(limit)));
            Error::file(&path, format!("has reached {limit} bytes; log less, or raise --log-limit"))
        });
        Vec::from_iter(cut).into_iter().next().map_or(Ok(()), Err)
    }

    pub(super) fn job(&self, directory: &Path) -> std::io::Result<Job> {
        let program = std::env::current_exe()?;
        let json = Vec::from_iter(serde_json::to_string(self)?.chars());
        let mut command = vec![program.to_string_lossy().into_owned(), ARGUMENT.to_owned()];
        command.extend(json.chunks(LONGEST_ARGUMENT).map(String::from_iter));
        let mut job = Job::new(program, command, directory.to_owned());
        job.environment.clone_from(&self.environment);
        // Even the length of a variable can change a run, so built-in systems get only what they need.
        let is_built_in = crate::SYSTEMS.iter().any(|system| system.name() == self.system);
        let commands = [&self.node_command, &self.join_command];
        let has_commands = self.fault_commands.iter().chain(commands).any(Option::is_some);
        if is_built_in && !has_commands && self.test.is_none() {
            job.environment.retain(|name, _| ["JAVA_HOME", "LD_LIBRARY_PATH"].contains(&&**name));
            job.environment.insert("PATH".to_owned(), self.shortest_path());
        } else {
            job.working_directory.clone_from(&self.working_directory);
        }
        job.environment.extend(self.variables.clone());
        let secrets = self.secret_variables.iter();
        job.environment
            .extend(secrets.filter_map(|name| Some((name.clone(), std::env::var(name).ok()?))));
        job.seed = self.seed;
        job.hosts.clone_from(&self.hosts);
        job.logs = self.logs().collect();
        job.is_disposable = self.variation.is_some();
        job.follows_disks =
            self.schedule.has(Fault::PowerLoss) || self.schedule.has(Fault::DiskError);
        job.liberties.clone_from(&self.liberties);
        Ok(job)
    }

    /// Returns the entries of `PATH` in which the programs of built-in systems are found.
    fn shortest_path(&self) -> String {
        let mut missing = crate::systems::PROGRAMS.to_vec();
        let entries =
            self.environment.get("PATH").map_or("/usr/bin:/bin", String::as_str).split(':');
        let folders = entries.map(|entry| self.working_directory.join(entry));
        let needed = folders.filter(|folder| {
            missing.extract_if(.., |name| folder.join(name).is_file()).count() > 0
        });
        Vec::from_iter(needed.map(|folder| folder.display().to_string())).join(":")
    }
}

pub(super) fn digest_text(digest: u64) -> String {
    format!("{digest:016x}")
}

fn error_of(last: Option<Message>, report: &Report, directory: &Path) -> Error {
    let output = &report.output;
    // A program may have failed only because of such a difference from a real machine.
    let remarks = String::from_iter(report.remarks.iter().map(|one| format!("\nremark: {one}")));
    let real = |path: PathBuf| directory.join(path.strip_prefix(DIRECTORY).unwrap_or(&path));
    match last {
        Some(Message::File { path, what }) => Error::File { path: real(path), what },
        Some(Message::Start { node, what, path, log }) => {
            Error::Start { node, what, path: real(path), log: log + &remarks }
        }
        Some(Message::Endpoint { endpoint, what }) => {
            Error::Endpoint { endpoint, what: what + &remarks }
        }
        Some(Message::OtherError(what)) => Error::Plan(what),
        _ => Error::Plan(format!(
            "the recorder has ended under the supervisor without a result\n{output}"
        )),
    }
}

/// Returns `None` unless there is a readable regular file.
pub(super) fn checksum(path: &str) -> Option<u32> {
    // Each run of a search reads the same large programs.
    static KNOWN: Mutex<BTreeMap<(String, u64, SystemTime), Option<u32>>> =
        Mutex::new(BTreeMap::new());
    let about = std::fs::metadata(path).ok().filter(std::fs::Metadata::is_file)?;
    let version = (path.to_owned(), about.len(), about.modified().ok()?);
    // This program, or a copy, would take a tenth of a short run to read. Its first page has a hash of the rest.
    let own = std::env::current_exe().and_then(std::fs::metadata);
    let size = if own.is_ok_and(|own| own.len() == about.len()) { 4096 } else { about.len() };
    *KNOWN.lock().ok()?.entry(version).or_insert_with(|| checksum_of_first(size, path))
}

fn checksum_of_first(size: u64, path: &str) -> Option<u32> {
    let mut file = BufReader::with_capacity(1 << 16, File::open(path).ok()?.take(size));
    let mut hasher = crc32fast::Hasher::new();
    while let bytes @ [_, ..] = file.fill_buf().ok()? {
        let count = bytes.len();
        hasher.update(bytes);
        file.consume(count);
    }
    Some(hasher.finalize())
}
