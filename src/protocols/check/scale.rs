//! `check` with a checkpoint, on disk, or in several processes.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use checker::search::scale::{Accident, Scale, ScaleError, ScaleReport};
use checker::{Options, Watch};
use registry::{CheckReport, Instance};

use super::plan::Plan;
#[cfg(feature = "processes")]
use super::processes::Group;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Failure, Kind};
use crate::shared::runtime::{memory, waiting};
use crate::shared::{files, output, progress};

/// Name of the build in the identity of a search.
const PROGRAM: &str = "the version of the program";

/// Facts about a check with one of these options, beside its report.
pub(super) struct Scaled {
    pub(super) facts: ScaleReport,
    /// Whether this process prints the report and writes the files of results.
    pub(super) is_first: bool,
    /// Sum of the peaks of memory of the other processes on this machine, in bytes.
    pub(super) peak_of_others: u64,
}

/// Checks an instance. Always returns the facts about the checkpoint, the disk and the processes.
pub(super) fn check(
    (plan, options): (&Plan<'_>, &Options),
    instance: &dyn Instance,
    watch: &Arc<Watch>,
) -> Result<(CheckReport, Option<Scaled>), Failure> {
    let mut scale = Scale::default();
    scale.identity = identity(plan.context, instance)?;
    scale.build.push(PROGRAM.to_owned());
    // A bound that is 0 switches its part off, as it was before the bound existed.
    let unused =
        instance.bounds().into_iter().filter(|(name, value)| value.number == 0 && *name != "purge");
    scale.optional = unused.map(|(name, _)| format!("the bound `{name}`")).collect();
    if plan.asked.scale.trust_checkpoint {
        scale.trusted.push(PROGRAM.to_owned());
    }
    scale.on_repetition = Some(&|reason| progress::beside(|| output::note(reason)));
    let mut locks = Vec::new();
    let mut prepare = |index: usize| {
        scale.checkpoint =
            plan.asked.scale.checkpoint.as_deref().map(|path| of_process(path, index));
        scale.disk = plan.asked.scale.disk.as_deref().map(|path| of_process(path, index));
        lock_all([&scale.checkpoint, &scale.disk]).map(|all| locks = all)
    };
    let group = Group::form(plan, watch, &mut prepare)?;
    scale.peers = group.as_ref().map(Group::peers);
    let is_first = scale.peers.is_none_or(|peers| peers.index() == 0);
    let mut options = options.clone();
    options.limits.time =
        options.limits.time.map(|time| time.saturating_sub(plan.context.began.elapsed()));
    let search = || instance.check_at_scale(&options, &scale, watch);
    let found = progress::searching(watch, &options.limits, search);
    let peak_of_others = group.map_or(0, |group| group.leave(memory::peak()));
    let (checked, facts) = found.map_err(failure)?;
    if let ([first, others @ ..], true) = (&*facts.damaged, is_first) {
        let others = match others.len() {
            0 => "was".to_owned(),
            count => {
                format!("and {} were", output::formatting::counted(count as u64, "other file"))
            }
        };
        output::note(&format!("{first} {others} damaged or missing, and had to be written again"));
    }
    for name in facts.unjudged.iter().filter(|_| is_first) {
        output::warning(&format!(
            "`{name}` is newer than the checkpoint, and the verdict does not cover it"
        ));
    }
    if !is_first {
        output::note(&ending(instance.judge(&checked).verdict.name(), facts.accident.as_ref()));
    }
    Ok((checked, Some(Scaled { facts, is_first, peak_of_others })))
}

/// Says how the search has ended, for a process that prints no report.
fn ending(verdict: &str, accident: Option<&Accident>) -> String {
    match accident {
        // The lost process may be the first one, and then there is no report.
        Some(Accident::ProcessLost(which)) => {
            format!("the verdict is `{verdict}`, because {which}")
        }
        Some(accident) => {
            format!("the verdict is `{verdict}` ({accident}); process 1 has the report")
        }
        None => format!("the verdict is `{verdict}`; process 1 has the report"),
    }
}

/// Returns the directory of one process. The first process uses the given one itself, so that a run with another
/// number of processes finds its journal and is refused.
fn of_process(directory: &Path, index: usize) -> PathBuf {
    match index {
        0 => directory.to_owned(),
        _ => directory.join(format!("process-{}", index + 1)),
    }
}

/// Returns what must be equal for one run to continue another, beside the options that the search itself compares.
fn identity(context: &Context, instance: &dyn Instance) -> Result<Vec<(String, String)>, Failure> {
    let bug = instance.bug().map_or_else(|| "off".to_owned(), |bug| format!("`{}`", bug.name));
    let mut identity = vec![
        ("the protocol".to_owned(), format!("`{}`", instance.protocol())),
        ("the scope".to_owned(), format!("`{}`", instance.scope())),
        ("the seeded bug".to_owned(), bug),
    ];
    let bounds = instance.bounds().into_iter();
    identity.extend(bounds.map(|(name, value)| (format!("the bound `{name}`"), value.to_string())));
    let build = checksum_of_program().map_err(|error| {
        Failure::new(Kind::File, format!("{} cannot read its own file: {error}", context.program()))
    })?;
    let version = format!("{} (build {build:08x})", env!("CARGO_PKG_VERSION"));
    identity.push((PROGRAM.to_owned(), version));
    Ok(identity)
}

/// Returns the checksum of the running program. The number of the version is not enough, because it stays the same
/// when a user changes a protocol.
fn checksum_of_program() -> std::io::Result<u32> {
    files::checksum(File::open(std::env::current_exe()?)?)
}

/// Creates the directories, and keeps other searches out of them until the result is dropped.
fn lock_all(directories: [&Option<PathBuf>; 2]) -> Result<Vec<Lock>, Failure> {
    let (mut locks, mut locked) = (Vec::new(), Vec::new());
    for directory in directories.into_iter().flatten() {
        if directory.exists() && !directory.is_dir() {
            return Err(files::unwritable(directory, "it is a file, and not a directory"));
        }
        let real = std::fs::create_dir_all(directory).and_then(|()| directory.canonicalize());
        let real = real.map_err(|error| files::unwritable(directory, error))?;
        if !locked.contains(&real) {
            locks.push(lock(directory)?);
            locked.push(real);
        }
    }
    Ok(locks)
}

/// Lock on a directory. `None` if its file system has no locks.
#[cfg(unix)]
type Lock = Option<nix::fcntl::Flock<File>>;

/// Locks a directory. Waits two seconds for the lock, because the processes of a killed search need a moment to end.
#[cfg(unix)]
fn lock(directory: &Path) -> Result<Lock, Failure> {
    use nix::fcntl::{Flock, FlockArg};
    for _ in 0..100 {
        let file = File::open(directory).map_err(|error| files::unwritable(directory, error))?;
        match Flock::lock(file, FlockArg::LockExclusiveNonblock) {
            Err((_, nix::Error::EWOULDBLOCK)) if waiting::why_over().is_some() => break,
            Err((_, nix::Error::EWOULDBLOCK)) => {
                std::thread::sleep(std::time::Duration::from_millis(20))
            }
            locked => return Ok(locked.ok()),
        }
    }
    let message = format!("{}: another search is using this directory", directory.display());
    Err(Failure::new(Kind::File, message).hint("wait for its end, or choose another directory"))
}

/// Other systems lock no directory.
#[cfg(not(unix))]
type Lock = ();

#[cfg(not(unix))]
fn lock(_: &Path) -> Result<Lock, Failure> {
    Ok(())
}

fn failure(error: ScaleError) -> Failure {
    let message = error.to_string();
    match error {
        ScaleError::Search(error) => error.into(),
        ScaleError::OtherCheckpoint { .. } => Failure::new(Kind::File, message)
            .hint("the checkpoint is unchanged; choose another directory, or delete this one to begin again"),
        ScaleError::OtherProcess { .. } => {
            Failure::new(Kind::Usage, message).hint("start the same program with the same options on each machine")
        }
        ScaleError::NotBegun(_) => Failure::new(Kind::File, message),
        _ => Failure::new(Kind::Usage, message),
    }
}

/// Stands for the processes of a search in a program that was built without them.
#[cfg(not(feature = "processes"))]
enum Group {}

#[cfg(not(feature = "processes"))]
impl Group {
    fn form(
        plan: &Plan<'_>,
        _: &Watch,
        prepare: &mut dyn FnMut(usize) -> Result<(), Failure>,
    ) -> Result<Option<Group>, Failure> {
        match plan.asked.scale.local_processes() > 1 || plan.asked.scale.hosts.is_some() {
            true => Err(crate::shared::runtime::missing_features::failure(
                "a search in several processes",
                "processes",
            )),
            false => prepare(0).map(|()| None),
        }
    }

    fn peers(&self) -> &dyn checker::search::scale::Peers {
        match *self {}
    }

    fn leave(self, _: u64) -> u64 {
        match self {}
    }
}
