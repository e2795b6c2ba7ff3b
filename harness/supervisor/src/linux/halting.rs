//! Halts a run at a chosen moment, and leaves its processes to a debugger. Until that moment, the run is the usual one.

use nix::sys::ptrace;

use super::calls::Action;
use super::clocks::EPOCH;
use super::machine::Machine;
use super::network::OUTSIDE;
use super::threads::{Process, Thread};
use super::tracee::Tracee;
use super::{outside, procfs, raw};
use crate::job::Event;
use crate::observations::{Halt, Standstill, StillProcess};
use crate::order::CRASH_SIGNALS;

impl Machine {
    /// Call this between two turns.
    pub fn halt_if_due(&mut self) {
        if matches!(self.halt, Some(Halt::Time(at)) if EPOCH + self.now >= at) {
            self.stand_still(None);
        }
    }

    /// Whether the awaited line is about to be written, so that no write may take a shortcut.
    pub fn is_line_due(&self) -> bool {
        matches!(self.halt, Some(Halt::Line { unix_ns, .. }) if EPOCH + self.now >= unix_ns)
    }

    /// Makes a write to a log at once, and halts if that has written the awaited line.
    pub fn write_due_line(&mut self, thread: &mut Thread, log: usize) -> nix::Result<Action> {
        let count = thread.tracee.execute()?;
        self.observer.measure(log, self.now);
        let written = &self.observer.logs[log];
        if let Some(Halt::Line { log, number, .. }) = &self.halt
            && *log == written.name
            && written.lines() >= *number
        {
            self.stand_still(Some(thread));
        }
        Ok(Action::Quiet(Some(count)))
    }

    /// Call this after a thread has written to the mailbox.
    pub fn halt_at_letter(&mut self, thread: &mut Thread) {
        if matches!(self.halt, Some(Halt::Letter(number)) if self.report.letters.len() >= number) {
            self.stand_still(Some(thread));
        }
    }

    /// Call this before a signal is delivered to a thread.
    pub fn note_signal(&mut self, thread: &mut Thread, signal: i32) -> nix::Result<()> {
        if CRASH_SIGNALS.contains(&signal) {
            self.process(thread.pid)?.last_crash_signal = self.now;
            if matches!(self.halt, Some(Halt::Crash(at)) if EPOCH + self.now >= at) {
                self.stand_still(Some(thread));
            }
        }
        Ok(())
    }

    /// The supervisor then only waits for its caller, whose end kills all processes.
    fn stand_still(&mut self, cause: Option<&mut Thread>) -> ! {
        let is_starter =
            |process: &Process| process.parent == self.first && process.node != OUTSIDE;
        let others =
            self.processes.iter().filter(|(pid, one)| **pid != self.first && !is_starter(one));
        let processes = Vec::from_iter(others.map(|(pid, process)| StillProcess {
            id: pid.as_raw(),
            node: process.node.checked_sub(1),
            name: procfs::command(*pid),
            program: std::fs::read_link(format!("/proc/{pid}/exe")).unwrap_or_default(),
            used_ns: process.used,
        }));
        let thread = cause.as_ref().map(|one| (one.pid.as_raw(), one.tracee.tid.as_raw()));
        for one in self.threads.values_mut().map(|one| &mut **one).chain(cause) {
            // A thread that has been killed needs nothing more.
            let _ = release(&mut one.tracee);
        }
        let logs = self.observer.logs.iter();
        let uncopied = logs.filter_map(|log| Some((log.name.clone(), log.uncopied()?))).collect();
        outside::tell(&Event::Halted(Standstill { thread, uncopied, processes }));
        loop {
            std::thread::park();
        }
    }
}

/// Ends the tracing of a thread, which stays stopped. It neither makes its present call, nor enters a signal handler.
fn release(tracee: &mut Tracee) -> nix::Result<()> {
    tracee.load()?;
    tracee.registers.skip_call();
    tracee.store()?;
    raw::swap_signal_mask(tracee.tid, u64::MAX)?;
    raw::stop_thread(tracee.tid)?;
    ptrace::detach(tracee.tid, None)
}
