//! Runs one recording from its beginning to its end, and manages its directory.

use std::hash::RandomState;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use formats::passwords::Passwords;
use nix::sys::signal::{SigSet, Signal};

use crate::environment::{Environment, RealTime, SlowDisk};
use crate::journal::{CALLS, FAULTS, HISTORY, Header, WATCHES};
use crate::run_json::{RUN, Recorded, RunDescription};

use crate::{Error, Fault, Journal, Output, Plan, PlannedFault, Progress, System, TRANSACTIONS};

/// Name of the file with the schedule of faults.
pub const SCHEDULE: &str = "schedule.json";

/// A recording that can begin: its plan was checked, and its directory exists.
pub struct Prepared<'a> {
    system: &'a dyn System,
    plan: &'a Plan,
    directory: PathBuf,
    environment: Arc<dyn Environment>,
}

/// Checks that a system can be recorded as planned, and creates the directory, which must be empty or not
/// exist yet. No process is started.
///
/// # Errors
/// The plan is impossible, a program is not installed, or the directory cannot be written.
pub fn prepare<'a>(
    system: &'a dyn System,
    plan: &'a Plan,
    directory: &Path,
) -> Result<Prepared<'a>, Error> {
    plan.check()?;
    system.check(plan)?;
    check_in_real_time(system, plan)?;
    Prepared::new(system, plan, directory, Arc::new(RealTime::default()))
}

fn check_in_real_time(system: &dyn System, plan: &Plan) -> Result<(), Error> {
    if plan.test.is_some() || !plan.hosts.is_empty() {
        let what = "a test, and nodes with host names, need --search or --deterministic";
        return Err(Error::Plan(what.to_owned()));
    }
    plan.schedule.faults().iter().try_for_each(PlannedFault::check_in_real_time)?;
    if plan.endpoints.is_empty() && plan.node_command.is_none() {
        system.check_installed()?;
    }
    if plan.schedule.has(Fault::SlowDisk) { SlowDisk::check() } else { Ok(()) }
}

impl<'a> Prepared<'a> {
    /// Creates the directory for a plan that has been checked.
    pub(crate) fn new(
        system: &'a dyn System,
        plan: &'a Plan,
        directory: &Path,
        environment: Arc<dyn Environment>,
    ) -> Result<Prepared<'a>, Error> {
        make_directory(directory)?;
        Ok(Prepared { system, plan, directory: directory.to_owned(), environment })
    }

    /// Runs the recording. Starts a cluster first, unless the plan names one that already runs. Blocks SIGXFSZ in this
    /// thread.
    ///
    /// # Errors
    /// The cluster does not start, or a file cannot be written.
    pub fn record(self, progress: &Arc<Progress>) -> Result<Recorded, Error> {
        let Prepared { system, plan, directory, environment } = self;
        let command_line = environment.command_line();
        let (began, passwords) = (Instant::now(), secrets(plan, &command_line));
        seed_hashing(plan);
        let description = RunDescription::of(
            system.name(),
            system.is_embedded(),
            plan,
            &directory,
            command_line,
            &passwords,
        );

        survive_file_size_limit();
        let is_buffered = system.is_embedded();
        let object = plan.transactions.map_or(plan.object.judged_as(), |_| TRANSACTIONS);
        let header = Header {
            object,
            failed_cas: system.failed_cas(),
            versions: system.versions(),
            initial: (plan.object == crate::Object::Bank).then_some(crate::bank::TOTAL),
            until: plan.duration.as_nanos() as u64,
        };
        let begin = || -> Result<Journal, Error> {
            description.write()?;
            plan.schedule.write(&directory.join(SCHEDULE))?;
            let mut journal = Journal::open(&directory, header, is_buffered, progress)?;
            if !plan.watchers.is_empty() {
                journal.open_watches(&directory)?;
            }
            Ok(journal)
        };
        let journal = begin().inspect_err(|_| remove_if_useless(&directory, 0))?;
        let output = Output {
            directory: directory.clone(),
            journal,
            description,
            environment,
            passwords,
            progress: progress.clone(),
        };
        let cluster = system.record(plan, &output);
        let cluster = cluster
            .map(|cluster| cluster.masked(&output.passwords))
            .map_err(|error| error.masked(&output.passwords));
        // A failed write comes first, because other errors may only follow from it.
        let cluster = output.journal.finish(&directory).and(cluster).inspect_err(|error| {
            drop(output.description.failed(error).write());
            remove_if_useless(&output.directory, progress.counts().operations);
        })?;
        if plan.test.is_some() {
            // Without clients, this file has only its header.
            drop(std::fs::remove_file(directory.join(HISTORY)));
        }
        let recorded = Recorded {
            directory,
            cluster,
            counts: progress.counts(),
            seconds: progress.elapsed() as f64 / 1e9,
            wall_seconds: began.elapsed().as_secs_f64(),
            is_interrupted: progress.is_stopped(),
        };
        output.description.finished(&recorded, progress).write()?;
        Ok(recorded)
    }
}

/// Returns all texts that are masked in a recording.
fn secrets(plan: &Plan, command_line: &[String]) -> Passwords {
    let mut passwords = plan.passwords(command_line);
    let settings = plan.settings.iter().filter(|(name, _)| is_secret(name));
    settings.for_each(|(_, value)| passwords.add(value));
    with_values_of(&plan.secret_variables, passwords)
}

/// Adds the values of the environment variables with these names.
pub(crate) fn with_values_of(variables: &[String], mut passwords: Passwords) -> Passwords {
    variables.iter().flat_map(std::env::var).for_each(|value| passwords.add(&value));
    passwords
}

/// Lets the standard library fetch its random keys now, and skips as many of them as stored deterministic runs expect.
/// The fetch is a system call, whose place decides the order of threads, and the next key gives the prefix of all keys.
fn seed_hashing(plan: &Plan) {
    for _ in 0..=usize::from(plan.transactions.is_some()) {
        std::hint::black_box(RandomState::new());
    }
}

/// Makes a write beyond `ulimit -f` fail, in this thread and those that it starts. Its signal would end the program
/// before the faults are healed.
fn survive_file_size_limit() {
    let _ = SigSet::from(Signal::SIGXFSZ).thread_block();
}

/// Removes the directory of a recording without any operation, so that the user can try the same command
/// again. Keeps a directory with logs of nodes, because they may explain the failure.
fn remove_if_useless(directory: &Path, operations: u64) {
    let mut entries = std::fs::read_dir(directory).into_iter().flatten().flatten();
    let has_logs = entries.any(|entry| entry.path().is_dir());
    if operations == 0 && !has_logs {
        // Keeps the files that the user's own commands have written there.
        for name in [SCHEDULE, RUN, HISTORY, CALLS, FAULTS, WATCHES] {
            drop(std::fs::remove_file(directory.join(name)));
        }
        drop(std::fs::remove_dir(directory));
    }
}

/// Whether the name of a setting suggests that its value is a password.
pub(crate) fn is_secret(name: &str) -> bool {
    ["pass", "secret", "masterauth", "primaryauth"]
        .iter()
        .any(|word| name.to_lowercase().contains(word))
}

pub(crate) fn make_directory(directory: &Path) -> Result<(), Error> {
    let failed = |error| Error::file(directory, format!("cannot be created: {error}"));
    std::fs::create_dir_all(directory).map_err(failed)?;
    let mut entries = std::fs::read_dir(directory).map_err(failed)?;
    match entries.next() {
        None => Ok(()),
        Some(_) => {
            Err(Error::file(directory, "is not empty; a recording needs a new or empty directory"))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_directories_without_operations_and_logs_are_removed() {
        let folder = tempfile::tempdir().expect("a folder");
        let made = |name: &str, with_logs: bool| {
            let directory = folder.path().join(name);
            std::fs::create_dir(&directory).expect("a folder");
            std::fs::write(directory.join("history.jsonl"), "{}").expect("a file");
            if with_logs {
                std::fs::create_dir(directory.join("n1")).expect("a folder");
            }
            directory
        };
        for (name, with_logs, operations, stays) in
            [("recorded", false, 1, true), ("logged", true, 0, true), ("empty", false, 0, false)]
        {
            let directory = made(name, with_logs);
            remove_if_useless(&directory, operations);
            assert_eq!(directory.exists(), stays, "{name}");
        }
    }
}
