//! Signals. The kernel keeps and delivers them, and the supervisor wakes a thread that can take one.

use nix::errno::Errno;
use nix::libc::{SIG_IGN, SIGCONT, SIGKILL, SIGSTOP};
use nix::unistd::{Pid, getpgid};
use syscalls::Sysno;

use super::action::{Action, Answer, DONE, INTERRUPTION, timeout};
use crate::linux::machine::Machine;
use crate::linux::procfs::{self, bit};
use crate::linux::threads::{Next, Thread};
use crate::linux::waiting::{OnSignal, Wait};

impl Machine {
    /// `target` is that of kill(2).
    pub(super) fn send_signal(&mut self, thread: &mut Thread, target: i32, signal: i32) -> Answer {
        if target == 1 {
            return Err(Errno::EPERM);
        }
        let hit = self.processes.iter().filter(|(pid, process)| match target {
            1.. => process.threads.contains(&Pid::from_raw(target)),
            0 => getpgid(Some(**pid)) == getpgid(Some(thread.pid)),
            -1 => **pid != thread.pid,
            _ => getpgid(Some(**pid)) == Ok(Pid::from_raw(target.wrapping_neg())),
        });
        let hit = Vec::from_iter(hit.map(|(pid, _)| *pid));
        for &pid in &hit {
            match signal {
                SIGSTOP => self.pause(pid)?,
                SIGCONT => {
                    let held = self.process(pid)?.paused.take();
                    self.ready.extend(held.into_iter().flatten());
                }
                _ => {}
            }
            self.signalled.push((pid, None));
        }
        if signal == SIGSTOP && !hit.is_empty() {
            DONE
        } else {
            thread.tracee.execute().map(Action::Return)
        }
    }

    /// Stops a process, and ends those of its calls that a stop interrupts.
    fn pause(&mut self, pid: Pid) -> nix::Result<()> {
        let process = self.process(pid)?;
        process.paused.get_or_insert_default();
        for tid in process.threads.clone() {
            if let Some(result) = self.waiting.of(tid).and_then(|wait| wait.on_pause) {
                self.threads.entry(tid).and_modify(|thread| thread.next = Next::Return(result));
                self.wake(tid);
            }
        }
        Ok(())
    }

    pub(super) fn send_signal_by_descriptor(&mut self, thread: &mut Thread) -> Answer {
        let [number, signal, ..] = thread.arguments();
        match procfs::process_of(thread.pid, number as i32) {
            Some(pid) => self.send_signal(thread, pid, signal as i32),
            None => Ok(Action::Pass),
        }
    }

    pub(super) fn send_signal_to_thread(
        &mut self,
        thread: &mut Thread,
        tid: i32,
        signal: i32,
    ) -> Answer {
        if tid > 0 && matches!(signal, SIGSTOP | SIGCONT | SIGKILL) {
            return self.send_signal(thread, tid, signal);
        }
        let tid = Pid::from_raw(tid);
        self.signalled
            .push((self.threads.get(&tid).map_or(thread.pid, |other| other.pid), Some(tid)));
        thread.tracee.execute().map(Action::Return)
    }

    pub(super) fn await_signal(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let [set, _, length, ..] = thread.arguments();
        let mut wait = Wait { on_signal: OnSignal::Pass, ..Wait::default() };
        if call == Sysno::rt_sigsuspend {
            wait.mask = Some(thread.tracee.words::<1>(set)?[0]);
        } else if call == Sysno::rt_sigtimedwait {
            [wait.wanted] = thread.tracee.words(set)?;
            wait.on_pause = Some(INTERRUPTION);
            self.limit(thread, timeout(thread, length, 1)?);
        }
        if wait.is_ended_by(&procfs::signals(thread.tracee.tid)) {
            return Ok(Action::Pass);
        }
        self.wait(thread, wait).ok_or(Errno::EAGAIN)
    }

    pub(super) fn note_fault_handler(&mut self, thread: &Thread, action: u64) -> Answer {
        if action != 0 {
            let action @ [handler, ..] = thread.tracee.words::<4>(action)?;
            self.process(thread.pid)?.fault_handler = (handler > SIG_IGN as u64).then_some(action);
        }
        Ok(Action::Quiet(None))
    }

    /// Between two turns, ends the processes that were killed, and wakes threads for the other signals.
    pub(in crate::linux) fn notice_signals(&mut self) {
        while let Some((pid, only)) = self.signalled.pop() {
            let Some(process) = self.processes.get(&pid) else { continue };
            if only.is_none() && procfs::signals(pid).pending & bit(SIGKILL) != 0 {
                self.end_process(pid);
                continue;
            }
            let candidates = only.map_or_else(|| process.threads.clone(), |tid| vec![tid]);
            for tid in &candidates {
                self.threads.entry(*tid).and_modify(|thread| thread.is_signalled = true);
            }
            self.show_signals(pid, only.unwrap_or(pid));
            // Like the kernel, prefers the first thread.
            for tid in candidates {
                let signals = procfs::signals(tid);
                match self.waiting.of(tid) {
                    Some(wait) if wait.is_ended_by(&signals) => {
                        self.waiting.remove(tid);
                        self.urgent.push_back(tid);
                        break;
                    }
                    None if signals.pending & !signals.blocked != 0 => break,
                    _ if signals.pending & (signals.blocked | !signals.ignored) == 0 => break,
                    _ => {}
                }
            }
        }
    }
}
