//! Instructions that fault under the supervisor, such as `rdtsc`, and what their faults must not change.

use nix::libc::SIGSEGV;
use syscalls::Sysno;

use super::clocks::Clock;
use super::machine::Machine;
use super::procfs::{self, bit};
use super::raw;
use super::threads::Thread;
use super::x86_64::{SYSCALL_IN_IMAGE, Trapped};

impl Machine {
    /// Executes the instruction at which a thread has faulted, if it is one of these.
    pub fn emulate_instruction(&mut self, thread: &mut Thread) -> nix::Result<Option<Trapped>> {
        let time = self.clocks(thread).read(Clock::Monotonic, self.now);
        let tracee = &mut thread.tracee;
        tracee.load()?;
        let code = tracee.read(tracee.registers.instruction(), 3).unwrap_or_default();
        let Some(kind) = tracee.registers.emulate(&code, time as u64) else { return Ok(None) };
        // If the signal was blocked, the kernel has unblocked it and removed its handler, which Java and Go need.
        if let Some(action) = self.process(thread.pid)?.fault_handler
            && procfs::signals(tracee.tid).caught & bit(SIGSEGV) == 0
        {
            let (mask, place) =
                (raw::swap_signal_mask(tracee.tid, u64::MAX)?, tracee.registers.stack());
            let saved = tracee.words::<4>(place)?;
            tracee.write_words(place, action)?;
            tracee.inject(SYSCALL_IN_IMAGE, Sysno::rt_sigaction, &[SIGSEGV as u64, place, 0, 8])?;
            tracee.write_words(place, saved)?;
            raw::swap_signal_mask(tracee.tid, mask | bit(SIGSEGV))?;
        }
        tracee.store().map(|()| Some(kind))
    }
}
