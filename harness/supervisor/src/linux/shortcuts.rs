//! Saves the stop at a read or a write that can neither block nor meet a fault. Most calls of a server are such calls.
//!
//! Once such a call has passed on a descriptor, the same call on it may pass without a stop. The instruction before it
//! then jumps to the code in x86_64.s, which looks that up, and sends all other calls back to their usual place.

use nix::fcntl::OFlag;
use nix::libc;
use syscalls::Sysno;

use super::descriptors::{Descriptor, Kind};
use super::machine::Machine;
use super::raw::SEND_AT_ONCE;
use super::threads::Thread;
use super::tracee::Tracee;
use super::x86_64::{CallSite, PAGE};

/// The calls that can take a shortcut. The kernel ignores the upper half of their first argument.
pub(super) const CALLS: [Sysno; 5] =
    [Sysno::read, Sysno::recvfrom, Sysno::sendto, Sysno::write, Sysno::writev];

/// Descriptors with higher numbers have no shortcuts. x86_64.s has room for no more.
const DESCRIPTORS: usize = 256;

impl Machine {
    /// Lets later calls like the current one, which is about to pass, do so without a stop.
    pub fn open_shortcut(&mut self, thread: &mut Thread, call: Sysno) -> nix::Result<()> {
        let [number, _, _, flags, ..] = thread.arguments();
        if !CALLS.contains(&call) || number >= DESCRIPTORS as u64 {
            return Ok(());
        }
        let descriptor = self.descriptor(thread.pid, number)?;
        let is_at_once = call == Sysno::sendto && flags as i32 & libc::MSG_DONTWAIT != 0;
        let cannot_block = || is_at_once || descriptor.flags().contains(OFlag::O_NONBLOCK);
        let needs_no_stop = match descriptor.kind {
            // Only the peer shows whether a fault hits a connection.
            Kind::Tcp => cannot_block() && self.network.peer(&descriptor).is_some(),
            Kind::Socket | Kind::Other => cannot_block(),
            Kind::File => {
                matches!(call, Sysno::write | Sysno::writev)
                    && self.writes_freely(thread, &descriptor)
            }
            Kind::Control | Kind::Mailbox | Kind::Random | Kind::Udp => false,
        };
        if !needs_no_stop {
            return Ok(());
        }
        let shortcuts = &mut self.process(thread.pid)?.shortcuts;
        shortcuts.calls.resize(shortcuts.calls.len().max(number as usize + 1), 0);
        shortcuts.calls[number as usize] |= 1 << if is_at_once { SEND_AT_ONCE } else { call.id() };
        if shortcuts.sites.insert(thread.tracee.registers.instruction()) {
            // Code that cannot be changed only keeps its stops.
            let _ = divert(&mut thread.tracee);
        }
        Ok(())
    }

    /// Must precede each change after which a call on these descriptors could block, or meet a fault.
    pub fn close_shortcuts(&mut self, is_changed: impl Fn(&Descriptor) -> bool) {
        for process in self.processes.values_mut() {
            let changed = process.descriptors.iter().filter(|(_, one)| is_changed(one));
            changed.for_each(|(number, _)| process.shortcuts.forget(*number));
        }
    }

    /// Whether each call of a thread has to stop, because it may be held, counted or halted.
    pub fn needs_all_stops(&self, thread: &Thread) -> bool {
        thread.stall.is_some()
            || self.nodes[thread.node].longest_stall > 0
            || self.is_line_due()
            || self.aim.as_ref().is_some_and(|aim| aim.node == thread.node)
    }
}

/// Changes the code of the current call, if it has a known form.
fn divert(tracee: &mut Tracee) -> nix::Result<()> {
    let after = tracee.registers.instruction();
    let Some(site) = CallSite::before(after, |at, length| tracee.read(at, length).ok()) else {
        return Ok(());
    };
    let access = (libc::PROT_READ | libc::PROT_EXEC) as u64;
    let flags = (libc::MAP_PRIVATE | libc::MAP_ANONYMOUS) as u64;
    let arguments = [site.nearby(), PAGE as u64, access, flags, u64::MAX, 0];
    let page = tracee.probe(Sysno::mmap, &arguments)? as u64;
    site.edits(page).iter().try_for_each(|(address, code)| tracee.write_code(*address, code))
}
