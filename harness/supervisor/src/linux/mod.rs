//! The supervisor on Linux. It is the first process of a PID namespace, so that the kernel ends all others with it.
//!
//! `machine` holds the state of a run, `scheduler` gives threads their turns, and `calls` answers their system calls.

mod aiming;
mod calls;
mod clocks;
mod cures;
mod descriptors;
mod disk;
mod file_uses;
mod filter;
mod first_process;
mod halting;
mod lifecycle;
mod loopback;
mod machine;
mod namespaces;
mod network;
mod observer;
mod observing;
mod outside;
mod places;
mod procfs;
mod random_device;
pub(crate) mod raw;
mod scheduler;
mod shortcuts;
mod threads;
mod timers;
mod tracee;
mod traps;
mod virtual_files;
mod waiting;
mod x86_64;

use crate::job::{Error, Report};

pub(crate) fn serve() -> ! {
    outside::end(supervise())
}

fn supervise() -> Result<Report, Error> {
    let (job, halt) = outside::job()?;
    let _core = namespaces::take_core()?;
    let visible = namespaces::enter(&job)?;
    loopback::set_up(!job.hosts.is_empty())
        .map_err(|error| cures::forbidden("setting up the loopback", &error))?;
    let mut machine = machine::Machine::new(&job)?;
    (machine.host_files.visible, machine.halt) = (visible, halt);
    machine.adopt_first(first_process::start(&job)?)?;
    outside::watch(job.spin_timeout);
    raw::silence_stops()?;
    x86_64::speed_up_switches()?;
    let report = machine.run()?;
    Ok(Report { output: first_process::output(), ..report })
}

impl From<nix::errno::Errno> for Error {
    fn from(error: nix::errno::Errno) -> Error {
        Error::Failed(error.to_string())
    }
}
