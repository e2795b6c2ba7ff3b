//! The outcome of an attempt at a system call, and deadlines that last through several attempts.

use nix::errno::Errno;

use crate::job::Error;
use crate::linux::clocks::{Time, join};
use crate::linux::machine::Machine;
use crate::linux::threads::Thread;
use crate::linux::waiting::{OnSignal, Wait};

/// What the scheduler does with a thread after an attempt at its system call.
pub(in crate::linux) enum Action {
    /// The kernel executes the call, which cannot block now.
    Pass,
    Return(i64),
    /// Passes or returns, but takes no time and ends no turn. So the way in which a program finds and loads its files
    /// does not change the order of threads.
    Quiet(Option<i64>),
    Wait(Wait),
    /// Quiet, too, so that the length of `PATH` does not matter.
    Exec,
    Exit,
    /// Ends the run, with the name of what is not supported.
    Refuse(String),
    Fail(Error),
}

/// An error becomes the result of the call.
pub(super) type Answer = nix::Result<Action>;

/// The answer of a call that succeeds with 0.
pub(super) const DONE: Answer = Ok(Action::Return(0));

/// The result of a call that fails with `EINTR`.
pub(super) const INTERRUPTION: i64 = -(Errno::EINTR as i64);

/// Lets a signal end a wait with `EINTR`.
pub(super) const INTERRUPTED: OnSignal = OnSignal::Return(INTERRUPTION);

/// Returns a quiet answer, also for an error.
pub(super) fn quietly(result: nix::Result<i64>) -> Answer {
    Ok(Action::Quiet(Some(result.unwrap_or_else(|error| -(error as i64)))))
}

/// Reads a `timespec` or a `timeval` whose address may be null.
pub(super) fn timeout(thread: &Thread, address: u64, unit: Time) -> nix::Result<Option<Time>> {
    (address != 0).then(|| join(thread.tracee.words(address)?, unit)).transpose()
}

impl Machine {
    /// Limits the current call to a `length` from its first attempt.
    pub(super) fn limit(&self, thread: &mut Thread, length: Option<Time>) {
        if thread.progress.deadline.is_none() {
            thread.progress.deadline =
                length.map(|length| self.clocks(thread).after(length, self.now));
        }
    }

    pub(super) fn time_left(&self, thread: &Thread) -> Time {
        thread.progress.deadline.map_or(0, |deadline| self.clocks(thread).left(deadline, self.now))
    }

    /// Waits at most until the limit of the current call. Returns `None` if that has passed.
    pub(super) fn wait(&self, thread: &Thread, mut wait: Wait) -> Option<Action> {
        if let Some(deadline) = thread.progress.deadline {
            wait.until = Some(self.clocks(thread).when(deadline, self.now)?);
        }
        Some(Action::Wait(wait))
    }

    /// Lets the current call take some time. Returns `None` once that is over.
    pub(super) fn spend_time(&self, thread: &mut Thread, length: Time) -> Option<Action> {
        self.limit(thread, Some(length));
        self.wait(thread, Wait::default())
    }
}
