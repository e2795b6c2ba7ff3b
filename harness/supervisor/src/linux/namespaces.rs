//! Gives a run its own core, process numbers, network, host name and temporary directories.

use std::fs::{self, File};
use std::io;
use std::os::fd::AsRawFd;
use std::os::linux::net::SocketAddrExt;
use std::os::unix::fs::OpenOptionsExt;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::path::{Path, PathBuf};

use nix::libc;
use nix::mount::{MsFlags, mount};
use nix::sched::{CloneFlags, CpuSet, sched_getaffinity, sched_getcpu, sched_setaffinity, unshare};
use nix::unistd::{Pid, getegid, geteuid, sethostname};

use super::cures::forbidden;
use super::raw;
use crate::job::{DIRECTORY, Error, Job, MAILBOX_FOLDER, OWN_FOLDER, host_address};

/// Directories that begin empty, because their contents change between runs.
const PRIVATE: [&str; 4] = ["/tmp", "/var/tmp", "/dev/shm", "/sys/fs/cgroup"];

/// The number of the user `nobody`, and of its group.
const NOBODY: u32 = 65_534;

/// Returns only in the first process of the new namespaces, with the entries of temporary directories that stay visible.
pub(super) fn enter(job: &Job) -> Result<Vec<PathBuf>, Error> {
    create().map_err(|error| forbidden("creating namespaces", &error))?;
    if let Some(supervisor) = raw::fork()? {
        let (_, status) = raw::wait(supervisor, 0)?;
        raw::exit(i32::from(status != 0));
    }
    mount_new("proc", "/proc").map_err(|error| forbidden("mounting /proc", &error))?;
    sethostname("localhost").map_err(|error| forbidden("setting the host name", &error.into()))?;
    let visible =
        hide_temporary_files(job).map_err(|error| forbidden("mounting directories", &error))?;
    name_hosts(&job.hosts).map_err(|error| forbidden("mounting /etc/hosts", &error))?;
    Ok(visible)
}

/// Lets the host names of the nodes, if they have any, resolve to their addresses.
fn name_hosts(names: &[String]) -> io::Result<()> {
    if names.is_empty() {
        return Ok(());
    }
    let lines =
        names.iter().enumerate().map(|(node, name)| format!("{} {name}\n", host_address(node)));
    let path = Path::new("/tmp").join(OWN_FOLDER).join("hosts");
    fs::write(&path, format!("127.0.0.1 localhost\n{}", String::from_iter(lines)))?;
    Ok(mount(Some(&path), "/etc/hosts", None::<&str>, MsFlags::MS_BIND, None::<&str>)?)
}

/// Keeps the run on one core, within which a switch is several times faster. Other runs avoid that core while the
/// returned socket holds its name.
pub(super) fn take_core() -> io::Result<Option<UnixDatagram>> {
    let (allowed, present) = (sched_getaffinity(Pid::this())?, sched_getcpu()?);
    let mut cores = (present..CpuSet::count())
        .chain(0..present)
        .filter(|core| allowed.is_set(*core) == Ok(true));
    let claim = |core| {
        UnixDatagram::bind_addr(&SocketAddr::from_abstract_name(format!("quorate-core-{core}"))?)
    };
    let (core, socket) = cores.find_map(|core| Some((core, claim(core).ok()?))).unzip();
    let mut only = CpuSet::new();
    only.set(core.unwrap_or(present))?;
    sched_setaffinity(Pid::this(), &only)?;
    Ok(socket)
}

fn create() -> io::Result<()> {
    let (user, group) = (geteuid(), getegid());
    unshare(
        CloneFlags::CLONE_NEWUSER
            | CloneFlags::CLONE_NEWPID
            | CloneFlags::CLONE_NEWNET
            | CloneFlags::CLONE_NEWNS
            | CloneFlags::CLONE_NEWIPC
            | CloneFlags::CLONE_NEWUTS,
    )?;
    fs::write("/proc/self/setgroups", "deny")?;
    // Many servers refuse to run as root. Under its new name, root still owns its files.
    let line = |id: u32| format!("{} {id} 1", if user.is_root() { NOBODY } else { id });
    fs::write("/proc/self/uid_map", line(user.as_raw()))?;
    fs::write("/proc/self/gid_map", line(group.as_raw()))
}

fn mount_new(kind: &str, place: &str) -> io::Result<()> {
    let flags = MsFlags::MS_NOSUID | MsFlags::MS_NODEV;
    Ok(mount(Some(kind), place, Some(kind), flags, None::<&str>)?)
}

fn hide_temporary_files(job: &Job) -> io::Result<Vec<PathBuf>> {
    let open = |path: &Path| File::options().read(true).custom_flags(libc::O_PATH).open(path);
    let mut kept = vec![(open(&job.directory)?, PathBuf::from(DIRECTORY))];
    let private = PRIVATE.into_iter().filter(|place| Path::new(place).is_dir());
    for place in private.clone() {
        let entries = fs::read_dir(place).into_iter().flatten().flatten();
        let named = entries.map(|entry| entry.path()).filter(|path| is_named(path, job));
        kept.extend(named.filter_map(|path| Some((open(&path).ok()?, path))));
    }
    kept.sort_by(|one, other| one.1.cmp(&other.1));
    private.clone().try_for_each(|place| mount_new("tmpfs", place))?;
    fs::create_dir_all(MAILBOX_FOLDER)?;
    for (file, path) in &kept {
        if file.metadata()?.is_dir() {
            fs::create_dir(path)?
        } else {
            fs::write(path, "")?
        }
        let source = format!("/proc/self/fd/{}", file.as_raw_fd());
        let flags = MsFlags::MS_BIND | MsFlags::MS_REC;
        mount(Some(&*source), path, None::<&str>, flags, None::<&str>)?;
    }
    Ok(kept.into_iter().map(|(_, path)| path).filter(|path| path != Path::new(DIRECTORY)).collect())
}

/// Whether the job mentions this entry of a temporary directory, where its programs may be.
fn is_named(path: &Path, job: &Job) -> bool {
    let name = path.strip_prefix(&job.working_directory).unwrap_or(path).to_string_lossy();
    let is_of_name = |c: char| c.is_alphanumeric() || "._-".contains(c);
    let mentions = |text: &String| {
        text.match_indices(&*name).any(|(at, _)| {
            !text[..at].ends_with(is_of_name) && !text[at + name.len()..].starts_with(is_of_name)
        })
    };
    path != Path::new(DIRECTORY)
        && (job.working_directory.starts_with(path)
            || job.command.iter().chain(job.environment.values()).any(mentions))
}
