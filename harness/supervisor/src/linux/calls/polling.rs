//! Calls that wait for descriptors.

use std::rc::Rc;

use nix::errno::Errno;
use nix::libc::{self, POLLIN, POLLOUT, POLLPRI};
use nix::sys::socket::{getsockopt, sockopt};
use nix::sys::time::TimeValLike;
use syscalls::Sysno;

use super::action::{Action, Answer, INTERRUPTED, INTERRUPTION, timeout};
use crate::linux::clocks::{FAR, MICROSECOND, MILLISECOND, Time, split};
use crate::linux::descriptors::Descriptor;
use crate::linux::machine::Machine;
use crate::linux::procfs;
use crate::linux::threads::Thread;
use crate::linux::waiting::{OnSignal, Wait};

/// Limit of descriptors in one call, which bounds the memory for it. It is Linux's default for `fs.nr_open`.
const MOST_DESCRIPTORS: u64 = 1 << 20;

/// The descriptors for which a call waits, each with its events of poll(2).
type Files = Vec<(Rc<Descriptor>, i16)>;

impl Machine {
    pub(super) fn epoll_wait(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let [epoll, _, _, length, mask, _] = thread.arguments();
        let epoll = self.descriptor(thread.pid, epoll)?;
        if epoll.is_ready(POLLIN) {
            return Ok(Action::Pass);
        }
        let length = if call == Sysno::epoll_pwait2 {
            timeout(thread, length, 1)?
        } else {
            milliseconds(length)
        };
        self.limit(thread, length);
        let mask = if call == Sysno::epoll_wait { 0 } else { mask };
        Ok(match self.await_files(thread, vec![(epoll, POLLIN)], mask)? {
            Some(Action::Wait(wait)) => Action::Wait(Wait { on_pause: Some(INTERRUPTION), ..wait }),
            _ => Action::Return(0),
        })
    }

    pub(super) fn poll(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let [address, count, length, mask, ..] = thread.arguments();
        if count > MOST_DESCRIPTORS {
            return Err(Errno::EINVAL);
        }
        let mask = if call == Sysno::ppoll {
            self.count_down(thread, length, 1)?;
            mask
        } else {
            self.limit(thread, milliseconds(length));
            0
        };
        let mut entries = vec![[0; size_of::<libc::pollfd>()]; count as usize];
        thread.tracee.read_into(address, entries.as_flattened_mut())?;
        let (mut files, mut ready) = (Files::new(), 0);
        for entry in &mut entries {
            let [a, b, c, d, low, high, ..] = *entry;
            let (number, events) =
                (i32::from_ne_bytes([a, b, c, d]), i16::from_ne_bytes([low, high]));
            let found = match self.descriptor(thread.pid, number as u64) {
                Ok(descriptor) => {
                    files.push((Rc::clone(&descriptor), events));
                    descriptor.events(events)
                }
                Err(_) if number < 0 => 0,
                Err(_) => libc::POLLNVAL,
            };
            entry[6..].copy_from_slice(&found.to_ne_bytes());
            ready += i64::from(found != 0);
        }
        thread.tracee.write(address, entries.as_flattened())?;
        let wait = if ready == 0 { self.await_files(thread, files, mask)? } else { None };
        Ok(wait.unwrap_or(Action::Return(ready)))
    }

    pub(super) fn select(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let [count, readable, writable, exceptional, length, mask] = thread.arguments();
        let count =
            u64::try_from(count as i32).or(Err(Errno::EINVAL))?.min(MOST_DESCRIPTORS) as usize;
        let is_precise = call == Sysno::pselect6;
        self.count_down(thread, length, if is_precise { 1 } else { MICROSECOND })?;
        let [mask] = if is_precise && mask != 0 { thread.tracee.words(mask)? } else { [0] };
        let (mut files, mut ready, mut results) = (Files::new(), 0, Vec::new());
        let sets = [
            (readable, POLLIN | libc::POLLHUP | libc::POLLERR),
            (writable, POLLOUT | libc::POLLERR),
            (exceptional, POLLPRI),
        ];
        for (address, events) in sets.into_iter().filter(|(address, _)| *address != 0) {
            let asked = thread.tracee.read(address, count.div_ceil(8))?;
            let mut result = vec![0; asked.len()];
            for number in (0..count).filter(|number| asked[number / 8] & 1 << (number % 8) != 0) {
                let descriptor = self.descriptor(thread.pid, number as u64)?;
                match descriptor.events(events) {
                    0 => files.push((descriptor, events)),
                    // A hang-up that this set does not report would wake the thread for ever.
                    found if found & events == 0 => {}
                    _ => {
                        result[number / 8] |= 1 << (number % 8);
                        ready += 1;
                    }
                }
            }
            results.push((address, result));
        }
        if ready == 0
            && let Some(wait) = self.await_files(thread, files, mask)?
        {
            return Ok(wait);
        }
        results.iter().try_for_each(|(address, result)| thread.tracee.write(*address, result))?;
        Ok(Action::Return(ready))
    }

    /// Limits the call by a timeout in which the kernel leaves the remaining time, if it is writable.
    fn count_down(&self, thread: &mut Thread, address: u64, unit: Time) -> nix::Result<()> {
        self.limit(thread, timeout(thread, address, unit)?);
        thread.tracee.write_words(address, split(self.time_left(thread), unit)).or(Ok(()))
    }

    /// Returns `None` at the timeout. `mask_address` has the signals that are blocked meanwhile, or is null.
    fn await_files(
        &self,
        thread: &mut Thread,
        files: Files,
        mask_address: u64,
    ) -> nix::Result<Option<Action>> {
        let mut wait = Wait { files, on_signal: INTERRUPTED, ..Wait::default() };
        if mask_address != 0 {
            wait.mask = Some(thread.tracee.words::<1>(mask_address)?[0]);
            if thread.is_signalled && wait.is_ended_by(&procfs::signals(thread.tracee.tid)) {
                // This leaves the mask in force until the handler has begun.
                let _ = thread.tracee.execute_as(Sysno::rt_sigsuspend, &[mask_address, 8]);
                return Err(Errno::EINTR);
            }
        }
        Ok(self.wait(thread, wait))
    }

    /// Lets a read or a write wait, within the timeout of its socket. What it has moved is its result if it ends early.
    pub(super) fn await_transfer(
        &self,
        thread: &mut Thread,
        descriptor: Rc<Descriptor>,
        event: i16,
    ) -> Answer {
        if descriptor.is_socket() && thread.progress.deadline.is_none() {
            let length = match event {
                POLLIN => getsockopt(&descriptor.file, sockopt::ReceiveTimeout)?,
                _ => getsockopt(&descriptor.file, sockopt::SendTimeout)?,
            };
            let length = length.num_milliseconds().saturating_mul(MILLISECOND).min(FAR);
            self.limit(thread, (length > 0).then_some(length));
        }
        let moved = Some(thread.progress.bytes as i64).filter(|moved| *moved > 0);
        let on_signal = moved.map_or(OnSignal::Pass, OnSignal::Return);
        let on_pause = moved.or(thread.progress.deadline.map(|_| INTERRUPTION));
        let files = vec![(descriptor, event)];
        let wait = self.wait(thread, Wait { files, on_signal, on_pause, ..Wait::default() });
        wait.or(moved.map(Action::Return)).ok_or(Errno::EAGAIN)
    }
}

fn milliseconds(argument: u64) -> Option<Time> {
    Some(Time::from(argument as i32) * MILLISECOND).filter(|length| *length >= 0)
}
