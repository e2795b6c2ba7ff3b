//! Runs a tree of unchanged processes one thread at a time, in virtual time, so that a seed decides all that happens.
//!
//! A seccomp filter stops a thread at each system call that could block or differ between runs. No call blocks in the
//! kernel: the thread stays at its stop, and its call is tried again when something has changed. When all threads wait,
//! the clock jumps to the next deadline. Files and sockets are real, in namespaces of their own.
//!
//! [`Job::run`] starts a run from the outside, and returns its [`Report`]. The first process of the run starts the
//! nodes, and causes faults with [`Order::send`]. The crate knows no protocol, no client and no history. It builds
//! everywhere, and works on Linux for x86-64.
//!
//! # The modules, in reading order
//!
//! `job`, `order`, `liberty` and `observations` are the interface. All others but the last are in `linux/`.
//!
//! | Module | Job |
//! |---|---|
//! | `namespaces`, `loopback`, `first_process` | Set up a machine that owes nothing to the real one. |
//! | `cures` | Says what to do if the real machine forbids that. |
//! | `machine`, `threads` | The state of a run. Most other modules add methods to `Machine`. |
//! | `scheduler` | Chooses the next thread, gives it a turn, and moves the clock. |
//! | `filter` | Lists the system calls that need no stop. |
//! | `calls/` | Answers all others, and executes the orders. |
//! | `waiting`, `timers`, `clocks` | What threads wait for, and virtual time. |
//! | `network/` | Gives nodes their addresses. Holds back messages and connection attempts during cuts and delays. |
//! | `disk/` | States the model of the disk, and undoes what was not durable when the power fails. |
//! | `places`, `file_uses`, `virtual_files` | Which files are on a node's disk, and which show other contents. |
//! | `lifecycle`, `tracee`, `descriptors`, `procfs` | Processes under ptrace. |
//! | `aiming` | Stops a node amid its work, so that a fault can fall there. |
//! | `observer`, `observing`, `halting` | Note when things happen, and halt a replay at such a moment for a debugger. |
//! | `shortcuts` | Saves the stops of reads and writes that cannot block. |
//! | `x86_64`, `traps`, `random_device` | Registers, the vDSO, and instructions such as `rdtsc` and `rdrand`. |
//! | `raw` | All `unsafe` code. |
//! | `process_handle` | Serves recordings in real time. It is here because it needs `raw`. |
//!
//! # Invariants
//!
//! The tests are in `tests/main.rs`, and run the programs in `tests/programs/`.
//!
//! - **The seed alone decides what a program sees.** Tested by `the_seed_alone_decides_what_a_program_sees`.
//! - **A call has the result that the kernel could have given.** A new call needs a case in `like_the_kernel.c`, which
//!   runs both with and without the supervisor.
//! - **What cannot be controlled ends the run with its name**, and is never blamed on the program. Tested by
//!   `what_cannot_be_controlled_ends_the_run_with_its_name`.
//! - **A loss of power leaves only states that a real disk could have.** Tested by
//!   `a_loss_of_power_leaves_exactly_the_documented_states`.

mod job;
mod liberty;
#[cfg(all(target_os = "linux", target_arch = "x86_64", target_env = "gnu"))]
mod linux;
mod observations;
mod order;
mod process_handle;

pub use job::{
    DIRECTORY, Error, Halted, Job, Letter, MAILBOX, MAILBOX_FOLDER, Report, host_address,
};
pub use liberty::{Liberties, Liberty};
pub use observations::{Activity, Halt, Observations, Standstill, StillProcess};
pub use order::{CRASH_SIGNALS, CallKind, Crash, DiskError, Order, STOP};
pub use process_handle::ProcessHandle;

/// If [`Job::run`] has started this process, becomes the supervisor and never returns. Call it first in `main`, because
/// only a process with a single thread can enter a user namespace.
pub fn serve_if_asked() {
    #[cfg(all(target_os = "linux", target_arch = "x86_64", target_env = "gnu"))]
    if std::env::args_os().nth(1).is_some_and(|word| word == job::ARGUMENT) {
        linux::serve();
    }
}
