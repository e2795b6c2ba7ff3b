//! Starts the first process of a run, in a state that owes nothing to the user's shell.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::os::unix::process::CommandExt;
use std::process::Command;

use nix::sys::personality::{self, Persona};
use nix::sys::ptrace::{self, Options};
use nix::sys::resource::{Resource, getrlimit, setrlimit};
use nix::sys::signal::{SigSet, Signal, raise};
use nix::sys::stat::{Mode, umask};
use nix::unistd::{Pid, dup2_stderr, dup2_stdin, dup2_stdout, setsid};

use super::cures::forbidden;
use super::tracee::{Stop, Tracee};
use super::{filter, outside, raw};
use crate::job::{Error, Job};

/// The file with the standard output and the standard error of the first process.
const OUTPUT: &str = "/tmp/.supervisor/output";

/// Number of bytes of the output that a report has.
const KEPT_OUTPUT: u64 = 1 << 16;

/// Returns the process at the stop after its `execve`.
pub(super) fn start(job: &Job) -> Result<Pid, Error> {
    let Some(pid) = raw::fork()? else {
        if let Err(error) = prepare() {
            outside::end(Err(forbidden("tracing a process", &error)));
        }
        let Err(error) = execute(job);
        let _ = std::fs::write(OUTPUT, error.to_string());
        raw::exit(127)
    };
    // The supervisor borrows descriptors of all processes.
    let (_, most) = getrlimit(Resource::RLIMIT_NOFILE)?;
    setrlimit(Resource::RLIMIT_NOFILE, most, most)?;
    raw::wait(pid, 0)?;
    let borrowed = raw::open_process(pid).and_then(|process| raw::borrow(&process, 0));
    borrowed.map_err(|error| forbidden("borrowing a descriptor", &error.into()))?;
    ptrace::setoptions(
        pid,
        Options::PTRACE_O_TRACESECCOMP
            | Options::PTRACE_O_TRACESYSGOOD
            | Options::PTRACE_O_TRACECLONE
            | Options::PTRACE_O_TRACEFORK
            | Options::PTRACE_O_TRACEVFORK
            | Options::PTRACE_O_TRACEEXEC
            | Options::PTRACE_O_TRACEEXIT
            | Options::PTRACE_O_EXITKILL,
    )?;
    let mut tracee = Tracee::stopped(pid)?;
    loop {
        match tracee.run(0, false) {
            Stop::Exec => return Ok(pid),
            Stop::Call => {}
            _ => {
                return Err(Error::Failed(format!(
                    "the first process does not start: {}",
                    output()
                )));
            }
        }
    }
}

fn prepare() -> io::Result<()> {
    // A signal to the process group would otherwise reach the host, outside the namespace.
    setsid()?;
    raw::reset_inherited_state()?;
    SigSet::empty().thread_set_mask()?;
    umask(Mode::S_IWGRP | Mode::S_IWOTH);
    for (resource, wanted) in [
        (Resource::RLIMIT_NOFILE, 16_384),
        (Resource::RLIMIT_STACK, 8 << 20),
        (Resource::RLIMIT_CORE, 0),
    ] {
        let limit = getrlimit(resource)?.1.min(wanted);
        setrlimit(resource, limit, limit)?;
    }
    personality::set(Persona::ADDR_NO_RANDOMIZE)?;
    ptrace::traceme()?;
    Ok(raise(Signal::SIGSTOP)?)
}

fn execute(job: &Job) -> io::Result<std::convert::Infallible> {
    let output = File::options().create(true).append(true).open(OUTPUT)?;
    dup2_stdin(File::open("/dev/null")?)?;
    dup2_stdout(&output)?;
    dup2_stderr(&output)?;
    let (program, arguments) = job.command.split_first().ok_or(io::ErrorKind::InvalidInput)?;
    let mut command = Command::new(program);
    command.args(arguments).env_clear().envs(&job.environment).current_dir(&job.working_directory);
    filter::install(!job.hosts.is_empty()).map_err(io::Error::other)?;
    raw::trap_time_stamps(true)?;
    Err(command.exec())
}

pub(super) fn output() -> String {
    let mut bytes = Vec::new();
    let _ = File::open(OUTPUT).and_then(|mut file| {
        file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(KEPT_OUTPUT)))?;
        file.read_to_end(&mut bytes)
    });
    String::from_utf8_lossy(&bytes).into_owned()
}
