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

use super::raw;
use crate::job::{DIRECTORY, Error, Job, OWN_FOLDER};

/// Directories that begin empty, because their contents change between runs.
const PRIVATE: [&str; 4] = ["/tmp", "/var/tmp", "/dev/shm", "/sys/fs/cgroup"];

/// Returns only in the first process of the new namespaces, with the entries of temporary directories that stay visible.
pub(super) fn enter(job: &Job) -> Result<Vec<PathBuf>, Error> {
    create().map_err(|error| forbidden("creating namespaces", &error))?;
    if let Some(supervisor) = raw::fork()? {
        let (_, status) = raw::wait(supervisor, 0)?;
        raw::exit(i32::from(status != 0));
    }
    mount_new("proc", "/proc").map_err(|error| forbidden("mounting /proc", &error))?;
    sethostname("localhost").map_err(|error| forbidden("setting the host name", &error.into()))?;
    hide_temporary_files(job).map_err(|error| forbidden("mounting directories", &error))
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
    fs::write("/proc/self/uid_map", format!("{user} {user} 1"))?;
    fs::write("/proc/self/gid_map", format!("{group} {group} 1"))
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
    fs::create_dir(Path::new("/tmp").join(OWN_FOLDER))?;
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

/// Returns the error for a step that the machine does not permit, with the cure that fits its settings.
pub(super) fn forbidden(step: &str, error: &io::Error) -> Error {
    let is = |setting: &str, value| {
        fs::read_to_string(format!("/proc/sys/{setting}")).is_ok_and(|text| text.trim() == value)
    };
    let cure = if is("user/max_user_namespaces", "0") {
        "user namespaces are switched off; raise the sysctl user.max_user_namespaces".to_owned()
    } else if is("kernel/unprivileged_userns_clone", "0") {
        "only root may create user namespaces; set the sysctl kernel.unprivileged_userns_clone to 1"
            .to_owned()
    } else if is("kernel/yama/ptrace_scope", "3") {
        "Yama forbids ptrace; boot with the sysctl kernel.yama.ptrace_scope below 3".to_owned()
    } else if ["/.dockerenv", "/run/.containerenv"].iter().any(|mark| Path::new(mark).exists()) {
        "start the container with --security-opt systempaths=unconfined, and with profiles of seccomp and \
         AppArmor that allow unshare, mount, sethostname, personality and pidfd_getfd, or else with --security-opt \
         seccomp=unconfined --security-opt apparmor=unconfined"
            .to_owned()
    } else if is("kernel/apparmor_restrict_unprivileged_userns", "1") {
        format!(
            "AppArmor restricts user namespaces; allow them for this program alone: write `abi <abi/4.0>, profile \
             quorate {:?} flags=(unconfined) {{ userns, }}` to /etc/apparmor.d/quorate, and run `apparmor_parser -r` \
             on that file",
            std::env::current_exe().unwrap_or_default()
        )
    } else {
        "they need Linux 5.11 or later, with user namespaces, seccomp and ptrace, and no debugger or sandbox around them"
            .to_owned()
    };
    Error::Unavailable(format!("{step} fails with: {error}; {cure}"))
}
