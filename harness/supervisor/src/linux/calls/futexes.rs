//! Futexes, within a process and in shared memory.

use nix::errno::Errno;
use nix::libc;

use super::action::{Action, Answer, INTERRUPTED, timeout};
use crate::linux::clocks::{Clock, Deadline};
use crate::linux::machine::Machine;
use crate::linux::procfs;
use crate::linux::threads::{Next, Thread};
use crate::linux::waiting::{Futex, OnSignal, Wait};

/// The mask of a wait or a wake that names none.
const ALL_BITS: u32 = u32::MAX;

impl Machine {
    pub(super) fn futex(&mut self, thread: &mut Thread) -> Answer {
        let [address, operation, value, fourth, other, last] = thread.arguments();
        let (operation, count) = (operation as i32, (value as i32).max(1));
        let futex = key(thread, address);
        match operation & libc::FUTEX_CMD_MASK {
            libc::FUTEX_WAIT => {
                self.limit(thread, timeout(thread, fourth, 1)?);
                self.await_futex(thread, futex, ALL_BITS)
            }
            libc::FUTEX_WAIT_BITSET => {
                let is_wall = operation & libc::FUTEX_CLOCK_REALTIME != 0;
                let clock = if is_wall { Clock::Wall } else { Clock::Monotonic };
                thread.progress.deadline =
                    timeout(thread, fourth, 1)?.map(|at| Deadline(clock, at));
                self.await_futex(thread, futex, last as u32)
            }
            libc::FUTEX_WAKE => Ok(Action::Return(self.wake_futex(futex, ALL_BITS, count))),
            libc::FUTEX_WAKE_BITSET => {
                Ok(Action::Return(self.wake_futex(futex, last as u32, count)))
            }
            libc::FUTEX_CMP_REQUEUE if thread.tracee.int(address)? != last as u32 => {
                Err(Errno::EAGAIN)
            }
            // Waiters must expect to be woken without need, so these wake all whom they might move or wake.
            libc::FUTEX_REQUEUE | libc::FUTEX_CMP_REQUEUE => {
                let count = (value as i32).saturating_add(fourth as i32);
                Ok(Action::Return(self.wake_futex(futex, ALL_BITS, count)))
            }
            libc::FUTEX_WAKE_OP => {
                thread.tracee.execute()?;
                let others = self.wake_futex(key(thread, other), ALL_BITS, fourth as i32);
                Ok(Action::Return(others + self.wake_futex(futex, ALL_BITS, count)))
            }
            libc::FUTEX_UNLOCK_PI | libc::FUTEX_TRYLOCK_PI => Ok(Action::Pass),
            _ => Ok(Action::Refuse("a `futex` with priority inheritance".to_owned())),
        }
    }

    fn await_futex(&mut self, thread: &Thread, futex: Futex, bits: u32) -> Answer {
        let [address, _, expected, ..] = thread.arguments();
        if thread.tracee.int(address)? != expected as u32 {
            return Err(Errno::EAGAIN);
        }
        let on_signal =
            if thread.progress.deadline.is_some() { INTERRUPTED } else { OnSignal::Pass };
        self.wait(thread, Wait { futex: Some((futex, bits)), on_signal, ..Wait::default() })
            .ok_or(Errno::ETIMEDOUT)
    }

    fn wake_futex(&mut self, futex: Futex, bits: u32, most: i32) -> i64 {
        let mut woken = 0;
        while woken < most
            && let Some(tid) = self.waiting.first_at(futex, bits)
        {
            self.wake(tid);
            self.threads.entry(tid).and_modify(|thread| thread.next = Next::Return(0));
            woken += 1;
        }
        woken.into()
    }
}

fn key(thread: &Thread, address: u64) -> Futex {
    if thread.arguments()[1] as i32 & libc::FUTEX_PRIVATE_FLAG == 0
        && let Some(shared) =
            procfs::shared_mappings(thread.pid).iter().find(|one| one.addresses.contains(&address))
    {
        return Futex::Shared(shared.file, shared.offset + address - shared.addresses.start);
    }
    Futex::Private(thread.pid, address)
}
