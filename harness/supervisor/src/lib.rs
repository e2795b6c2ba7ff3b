//! Runs a tree of unchanged processes one thread at a time, in virtual time, so that a seed decides all that happens.
//!
//! A seccomp filter stops a thread at each system call that could block or differ between runs. No call blocks in the
//! kernel: the thread stays at its stop, and its call is tried again when something has changed. When all threads wait,
//! the clock jumps to the next deadline. Files and sockets are real, in namespaces of their own.
//!
//! [`Job::run`] starts a run from the outside. Its first process causes faults with [`Order::send`].
//! The crate knows no protocol. It builds everywhere, and works on Linux for x86-64.

mod job;
#[cfg(all(target_os = "linux", target_arch = "x86_64", target_env = "gnu"))]
mod linux;
mod order;
mod process_handle;

pub use job::{DIRECTORY, Error, Job, Report};
pub use order::{CRASH_SIGNALS, CallKind, Crash, Order, STOP};
pub use process_handle::ProcessHandle;

/// If [`Job::run`] has started this process, becomes the supervisor and never returns. Call it first in `main`, because
/// only a process with a single thread can enter a user namespace.
pub fn serve_if_asked() {
    #[cfg(all(target_os = "linux", target_arch = "x86_64", target_env = "gnu"))]
    if std::env::args_os().nth(1).is_some_and(|word| word == job::ARGUMENT) {
        linux::serve();
    }
}
