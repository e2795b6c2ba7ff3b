//! The threads that wait, indexed by what can wake them. A thread may wake without need, and then waits again.

use std::collections::BTreeSet;
use std::os::fd::{AsRawFd, RawFd};
use std::rc::Rc;

use nix::sys::epoll::{Epoll, EpollCreateFlags, EpollEvent, EpollFlags, EpollTimeout};
use nix::unistd::Pid;
use rustc_hash::FxHashMap;

use super::clocks::Time;
use super::descriptors::Descriptor;
use super::procfs::{FileId, Signals};

/// The identity of a futex.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Futex {
    /// An address in a process.
    Private(Pid, u64),
    /// An offset in a mapped file.
    Shared(FileId, u64),
}

/// What becomes of a waiting call if a signal arrives.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum OnSignal {
    #[default]
    KeepWaiting,
    /// The kernel executes it, and interrupts it at once by its own rules, such as `SA_RESTART`.
    Pass,
    Return(i64),
}

/// The events that wake one waiting thread.
#[derive(Default)]
pub(super) struct Wait {
    pub until: Option<Time>,
    /// Each with its events of poll(2).
    pub files: Vec<(Rc<Descriptor>, i16)>,
    /// With the bits of `FUTEX_WAIT_BITSET`.
    pub futex: Option<(Futex, u32)>,
    /// Whether the end of any thread or process wakes it.
    pub is_for_exit: bool,
    /// Whether the opening of any named pipe wakes it.
    pub is_for_pipe: bool,
    pub on_signal: OnSignal,
    /// The result of the call if its process is stopped meanwhile. Most calls go on; signal(7) lists the others.
    pub on_pause: Option<i64>,
    /// The blocked signals, if the call replaces them.
    pub mask: Option<u64>,
    /// Signals that end the wait even if they are blocked.
    pub wanted: u64,
}

impl Wait {
    pub fn until(time: Time) -> Wait {
        Wait { until: Some(time), ..Wait::default() }
    }

    pub fn is_ended_by(&self, signals: &Signals) -> bool {
        let open = !self.mask.unwrap_or(signals.blocked) & !signals.ignored;
        self.on_signal != OnSignal::KeepWaiting && signals.pending & (open | self.wanted) != 0
    }
}

/// All waiting threads, with an index for each kind of event.
pub(super) struct Waiting {
    waits: FxHashMap<Pid, Wait>,
    deadlines: BTreeSet<(Time, Pid)>,
    futexes: FxHashMap<Futex, Vec<(Pid, u32)>>,
    files: FxHashMap<RawFd, Vec<(Pid, i16)>>,
    epoll: Epoll,
    events: Vec<EpollEvent>,
}

impl Waiting {
    pub fn new() -> nix::Result<Waiting> {
        Ok(Waiting {
            waits: FxHashMap::default(),
            deadlines: BTreeSet::new(),
            futexes: FxHashMap::default(),
            files: FxHashMap::default(),
            epoll: Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC)?,
            events: vec![EpollEvent::empty(); 256],
        })
    }

    pub fn add(&mut self, tid: Pid, wait: Wait) {
        if let Some(time) = wait.until {
            self.deadlines.insert((time, tid));
        }
        if let Some((futex, bits)) = wait.futex {
            self.futexes.entry(futex).or_default().push((tid, bits));
        }
        for (descriptor, events) in &wait.files {
            let number = descriptor.file.as_raw_fd();
            let waiters = self.files.entry(number).or_default();
            waiters.push((tid, *events));
            let all = waiters.iter().fold(0, |all, (_, events)| all | *events as u16);
            if descriptor.watched.replace(Some(all)) == Some(all) {
                continue;
            }
            // A thread waits only for what is not ready, so no edge can be missed.
            let flags = EpollFlags::from_bits_retain(all.into()) | EpollFlags::EPOLLET;
            let mut event = EpollEvent::new(flags, number as u64);
            if self.epoll.modify(&descriptor.file, &mut event).is_err() {
                // A file that epoll refuses never changes its readiness.
                let _ = self.epoll.add(&descriptor.file, event);
            }
        }
        self.waits.insert(tid, wait);
    }

    pub fn remove(&mut self, tid: Pid) -> Option<Wait> {
        let wait = self.waits.remove(&tid)?;
        if let Some(time) = wait.until {
            self.deadlines.remove(&(time, tid));
        }
        if let Some((futex, _)) = wait.futex
            && let Some(waiters) = self.futexes.get_mut(&futex)
        {
            waiters.retain(|(other, _)| *other != tid);
            if waiters.is_empty() {
                self.futexes.remove(&futex);
            }
        }
        for (descriptor, _) in &wait.files {
            self.files
                .entry(descriptor.file.as_raw_fd())
                .or_default()
                .retain(|(other, _)| *other != tid);
        }
        Some(wait)
    }

    /// Stops watching a descriptor that is being closed, because its file may live on and its number is used again.
    pub fn forget(&self, descriptor: &Descriptor) {
        if self.files.get(&descriptor.file.as_raw_fd()).is_some_and(Vec::is_empty) {
            descriptor.watched.set(None);
            let _ = self.epoll.delete(&descriptor.file);
        }
    }

    pub fn of(&self, tid: Pid) -> Option<&Wait> {
        self.waits.get(&tid)
    }

    pub fn all(&self, is_chosen: impl Fn(Pid, &Wait) -> bool) -> Vec<Pid> {
        let chosen = self.waits.iter().filter(|(tid, wait)| is_chosen(**tid, wait));
        sorted(chosen.map(|(tid, _)| *tid).collect())
    }

    pub fn earliest(&self) -> Option<(Time, Pid)> {
        self.deadlines.first().copied()
    }

    pub fn first_at(&self, futex: Futex, bits: u32) -> Option<Pid> {
        self.futexes.get(&futex)?.iter().find(|(_, own)| own & bits != 0).map(|(tid, _)| *tid)
    }

    /// Returns the threads for whose files something has happened. They must be woken, because it is reported only once.
    pub fn with_ready_files(&mut self) -> Vec<Pid> {
        let mut ready = Vec::new();
        loop {
            let count = self.epoll.wait(&mut self.events, EpollTimeout::ZERO).unwrap_or(0);
            for event in &self.events[..count] {
                ready.extend(self.files[&(event.data() as RawFd)].iter().map(|(tid, _)| *tid));
            }
            if count < self.events.len() {
                return sorted(ready);
            }
        }
    }
}

fn sorted(mut threads: Vec<Pid>) -> Vec<Pid> {
    threads.sort_unstable();
    threads
}
