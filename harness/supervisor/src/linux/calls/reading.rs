//! Reads of all kinds, and `accept`.

use std::io::{Seek, SeekFrom};
use std::os::fd::AsRawFd;
use std::rc::Rc;

use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::libc::{self, POLLIN};
use nix::sys::socket::{MsgFlags, SockType, getsockopt, recv, sockopt};
use syscalls::Sysno;

use super::action::{Action, Answer, quietly};
use super::buffers::{Buffers, CHUNK, message_flags, offset};
use crate::linux::descriptors::{Descriptor, Kind, errno};
use crate::linux::machine::Machine;
use crate::linux::places::Use;
use crate::linux::threads::Thread;
use crate::linux::virtual_files;

impl Machine {
    pub(super) fn read(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let [number, _, length, ..] = thread.arguments();
        let (descriptor, flags) =
            (self.descriptor(thread.pid, number)?, message_flags(thread, call));
        match descriptor.kind {
            Kind::File | Kind::Control | Kind::Mailbox => {
                return self.read_file(thread, call, &descriptor);
            }
            Kind::Random => return self.random_bytes(thread, &Buffers::of(thread, call)?),
            _ if self.signal_file(&descriptor).is_none() => {}
            _ if call == Sysno::read => return self.read_signal(thread, descriptor),
            _ => return Ok(Action::Refuse(format!("`{}` on a signalfd", call.name()))),
        }
        if !descriptor.can_block(OFlag::O_WRONLY)
            || flags & (libc::MSG_DONTWAIT | libc::MSG_OOB | libc::MSG_ERRQUEUE) != 0
            || call == Sysno::read && length == 0
            || offset(thread, call).is_some()
        {
            return Ok(Action::Pass);
        }
        if !descriptor.is_ready(POLLIN) {
            return self.await_transfer(thread, descriptor, POLLIN);
        }
        if flags & (libc::MSG_WAITALL | libc::MSG_PEEK) == libc::MSG_WAITALL
            && getsockopt(&descriptor.file, sockopt::SockType)? == SockType::Stream
        {
            return self.receive_all(thread, call, descriptor);
        }
        if call == Sysno::recvmmsg {
            return descriptor.without_blocking(|| thread.tracee.execute()).map(Action::Return);
        }
        Ok(Action::Pass)
    }

    fn receive_all(&mut self, thread: &mut Thread, call: Sysno, socket: Rc<Descriptor>) -> Answer {
        let buffers = Buffers::of(thread, call)?;
        if thread.progress.bytes == 0 {
            // The kernel fills in the address and the control messages.
            thread.progress.bytes = socket.without_blocking(|| thread.tracee.execute())? as usize;
        }
        while thread.progress.bytes < buffers.length() {
            let mut bytes = vec![0; CHUNK.min(buffers.length() - thread.progress.bytes)];
            match recv(socket.file.as_raw_fd(), &mut bytes, MsgFlags::MSG_DONTWAIT) {
                Ok(count @ 1..) => {
                    thread.progress.bytes += buffers.scatter(thread, &bytes[..count])?
                }
                Err(Errno::EAGAIN) => return self.await_transfer(thread, socket, POLLIN),
                _ => break,
            }
        }
        Ok(Action::Return(thread.progress.bytes as i64))
    }

    fn read_file(&mut self, thread: &Thread, call: Sysno, descriptor: &Descriptor) -> Answer {
        let virtual_contents = descriptor.virtual_contents.get_or_init(|| {
            self.note_input(&descriptor.path);
            self.note_use(thread, &descriptor.path, Use::Read);
            virtual_files::contents(descriptor, &mut self.nodes[thread.node], self.now)
        });
        let Some(text) = virtual_contents else { return self.read_disk(thread, descriptor) };
        let (mut file, own_offset) = (&descriptor.file, offset(thread, call));
        let start = own_offset.map_or_else(|| file.stream_position().map_err(errno), Ok)?;
        let rest = text.as_bytes().get(start as usize..).unwrap_or_default();
        let count = Buffers::of(thread, call)?.scatter(thread, rest)? as u64;
        if own_offset.is_none() {
            file.seek(SeekFrom::Start(start + count)).map_err(errno)?;
        }
        quietly(Ok(count as i64))
    }

    /// Only a file that need not be in the page cache can fail to be read.
    fn read_disk(&mut self, thread: &Thread, file: &Descriptor) -> Answer {
        let node = &self.nodes[thread.node];
        let can_fail =
            node.disk_error.is_some() && node.disk.has(&file.path) && !node.disk.is_dirty(file.id);
        if can_fail && self.hits_bad_block(thread) {
            Err(Errno::EIO)
        } else {
            Ok(Action::Quiet(None))
        }
    }

    pub(super) fn random_bytes(&mut self, thread: &Thread, buffers: &Buffers) -> Answer {
        let mut bytes = vec![0; buffers.length().min(32 * CHUNK)];
        self.nodes[thread.node].entropy.fill(&mut bytes);
        Ok(Action::Return(buffers.scatter(thread, &bytes)? as i64))
    }
}
