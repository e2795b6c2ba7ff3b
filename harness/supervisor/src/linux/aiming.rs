//! Stops a node amid its work, so that a fault can fall there. In virtual time, a node is idle at nearly every moment.

use nix::fcntl::OFlag;
use nix::unistd::Pid;
use syscalls::Sysno;

use super::descriptors::Kind;
use super::machine::{Aim, Machine};
use super::threads::Thread;
use crate::order::CallKind;

impl Machine {
    /// Counts the call before which a thread stands. Returns whether its node has to stand still now.
    pub fn meets_aim(&mut self, thread: &Thread) -> bool {
        let Some(mut aim) = self.aim.take_if(|aim| aim.node == thread.node) else { return false };
        aim.calls_left -= u32::from(aim.kinds.iter().any(|kind| self.is_of_kind(*kind, thread)));
        let is_met = aim.calls_left == 0;
        if is_met {
            self.wake(aim.waiter);
        }
        self.aim = Some(aim);
        is_met
    }

    fn is_of_kind(&mut self, kind: CallKind, thread: &Thread) -> bool {
        use Sysno::*;
        let call = Sysno::new(thread.tracee.registers.number());
        match (kind, call) {
            (CallKind::Call, _) | (CallKind::Disk, Some(copy_file_range)) => return true,
            (CallKind::Disk | CallKind::Sync, Some(msync)) => return true,
            (_, Some(write | writev | pwrite64 | pwritev | pwritev2 | fsync | fdatasync)) => {}
            (_, Some(sendto | sendmsg | sendmmsg)) => {}
            _ => return false,
        }
        let Ok(file) = self.descriptor(thread.pid, thread.arguments()[0]) else { return false };
        let is_on_disk = self.nodes[thread.node].disk.has(&file.path);
        match (kind, file.kind) {
            (CallKind::Disk, Kind::File) => is_on_disk,
            (CallKind::Sync, Kind::File) => {
                let syncs = matches!(call, Some(fsync | fdatasync));
                is_on_disk && (syncs || file.flags().contains(OFlag::O_DSYNC))
            }
            (CallKind::Log, Kind::File) => !is_on_disk,
            (CallKind::Message(_), Kind::Udp) => true,
            (CallKind::Message(node), Kind::Tcp) => self.network.peer(&file) == node.checked_add(1),
            _ => false,
        }
    }

    /// Returns the aim, if the node has met it and so stands still.
    pub fn met_aim(&mut self, node: usize) -> Option<&mut Aim> {
        self.aim.as_mut().filter(|aim| aim.node == node && aim.calls_left == 0)
    }

    /// Lets a node go on if it stands still for this thread.
    pub fn release_aim(&mut self, waiter: Pid) {
        if self.aim.as_ref().is_some_and(|aim| aim.waiter == waiter && aim.calls_left == 0) {
            self.replace_aim(None);
        }
    }

    pub fn replace_aim(&mut self, new: Option<Aim>) {
        if let Some(old) = std::mem::replace(&mut self.aim, new) {
            self.ready.extend(old.held);
        }
    }
}
