//! Timers that fire without a waiting thread: those of `timerfd_create`, for which an eventfd stands in, and alarms.

use std::rc::Rc;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::clocks::{Clock, Clocks, Deadline, Time};
use super::descriptors::Descriptor;

/// What happens when a timer expires.
pub(super) enum Expiry {
    /// Adds to the eventfd that stands in for a timerfd.
    Counter(Rc<Descriptor>),
    /// Sends `SIGALRM` to a process.
    Alarm(Pid),
}

/// A timer of a node. It repeats unless its `interval` is 0.
pub(super) struct Timer {
    pub expiry: Expiry,
    pub node: usize,
    pub clock: Clock,
    pub deadline: Option<Deadline>,
    pub interval: Time,
}

impl Timer {
    pub fn new(expiry: Expiry, node: usize, clock: Clock) -> Timer {
        Timer { expiry, node, clock, deadline: None, interval: 0 }
    }

    pub fn counter(&self) -> Option<&Descriptor> {
        if let Expiry::Counter(counter) = &self.expiry { Some(counter) } else { None }
    }

    /// Fires if it is due, and returns whether it was.
    pub fn fire(&mut self, clocks: &Clocks, now: Time) -> bool {
        let Some(Deadline(clock, due)) = self.deadline.filter(|at| clocks.left(*at, now) == 0)
        else {
            return false;
        };
        let count = 1 + (clocks.read(clock, now) - due).checked_div(self.interval).unwrap_or(0);
        self.deadline = (self.interval > 0).then_some(Deadline(clock, due + count * self.interval));
        match &self.expiry {
            Expiry::Counter(counter) => counter.count(count),
            Expiry::Alarm(pid) => drop(kill(*pid, Signal::SIGALRM)),
        }
        true
    }
}
