//! Writes to sockets and pipes, which may have to wait for room, or be held by a fault.

use std::io::{Seek, SeekFrom};
use std::mem::offset_of;
use std::net::SocketAddr;
use std::os::unix::fs::FileExt;
use std::rc::Rc;

use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::libc::{self, POLLOUT};
use syscalls::Sysno;

use super::action::{Action, Answer};
use super::buffers::{Buffers, CHUNK, message_flags, offset};
use super::sockets::address;
use crate::linux::descriptors::{Descriptor, Kind, errno};
use crate::linux::machine::Machine;
use crate::linux::network::{Link, Message, OUTSIDE, peer_address, send_to};
use crate::linux::threads::Thread;

/// Largest payload of UDP over IPv4. The kernel answers for larger ones.
const LARGEST_DATAGRAM: usize = 65_507;

impl Machine {
    pub(super) fn write(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let descriptor = self.descriptor(thread.pid, thread.arguments()[0])?;
        self.observe_connection(thread, &descriptor);
        match descriptor.kind {
            Kind::Control => self.execute_order(thread, &descriptor),
            Kind::Mailbox => self.post(thread, call),
            // The answer of old kernels, upon which callers read and write.
            Kind::Udp if call == Sysno::sendfile => self.deny(thread, call, Errno::EINVAL),
            Kind::File if call == Sysno::sendfile => {
                self.copy(thread, call, thread.arguments()[1], &descriptor)
            }
            Kind::File => self.write_file(thread, call, &descriptor),
            Kind::Random => Ok(Action::Pass),
            _ if offset(thread, call).is_some() => Ok(Action::Pass),
            Kind::Udp => self.send_datagram(thread, call, &descriptor),
            _ if message_flags(thread, call) & libc::MSG_FASTOPEN != 0 => Err(Errno::EOPNOTSUPP),
            _ => match self.network.faulty_link(&descriptor, thread.node) {
                Some(link) => self.hold(thread, call, &descriptor, link),
                None => self.send(thread, call, descriptor),
            },
        }
    }

    fn send(&mut self, thread: &mut Thread, call: Sysno, descriptor: Rc<Descriptor>) -> Answer {
        if !may_wait(thread, call, &descriptor) {
            return Ok(Action::Pass);
        }
        let buffers = Buffers::of(thread, call)?;
        let may_be_short = may_be_short(call);
        if thread.progress.bytes == 0 {
            if !may_be_short && buffers.length() <= libc::PIPE_BUF && descriptor.is_ready(POLLOUT) {
                return Ok(Action::Pass);
            }
            match descriptor.without_blocking(|| thread.tracee.probe(call, &[])) {
                Err(Errno::EAGAIN) => return self.await_transfer(thread, descriptor, POLLOUT),
                result => thread.progress.bytes = result? as usize,
            }
        }
        while !may_be_short && thread.progress.bytes < buffers.length() {
            let bytes = buffers.gather(thread)?;
            match descriptor.without_blocking(|| nix::unistd::write(&descriptor.file, &bytes)) {
                Ok(count @ 1..) => thread.progress.bytes += count,
                Err(Errno::EAGAIN) => return self.await_transfer(thread, descriptor, POLLOUT),
                _ => break,
            }
        }
        Ok(Action::Return(thread.progress.bytes as i64))
    }

    /// Holds as many bytes as the buffer of the socket has room for.
    fn hold(
        &mut self,
        thread: &mut Thread,
        call: Sysno,
        socket: &Rc<Descriptor>,
        link: Link,
    ) -> Answer {
        // The latency of a test is no fault.
        match link.0 {
            OUTSIDE => self.report.requests += 1,
            _ => self.report.has_hit_a_call = true,
        }
        let buffers = Buffers::of(thread, call)?;
        let wanted =
            if call == Sysno::sendfile { thread.arguments()[3] as usize } else { buffers.length() };
        let mut room = self.network.room(socket, link);
        while room > 0 && thread.progress.bytes < wanted {
            let most = room.min(CHUNK).min(wanted - thread.progress.bytes);
            let bytes = match call {
                Sysno::sendfile => self.take_from_file(thread, most)?,
                _ => buffers.gather_some(thread, most)?,
            };
            if bytes.is_empty() {
                return sent(thread, call, thread.progress.bytes);
            }
            thread.progress.bytes += bytes.len();
            room -= bytes.len();
            self.network.hold(socket, link, Message::Bytes(bytes), self.now);
        }
        if room == 0 {
            self.network.show_as_full(socket, link);
        }
        match thread.progress.bytes {
            done if done == wanted || done > 0 && may_be_short(call) => sent(thread, call, done),
            _ if may_wait(thread, call, socket) => {
                self.await_transfer(thread, Rc::clone(socket), POLLOUT)
            }
            0 => Err(Errno::EAGAIN),
            done => sent(thread, call, done),
        }
    }

    /// Reads at most so many further bytes of a `sendfile`, and moves its offset.
    fn take_from_file(&mut self, thread: &Thread, most: usize) -> nix::Result<Vec<u8>> {
        let [_, source, offset, ..] = thread.arguments();
        let mut file = &self.descriptor(thread.pid, source)?.file;
        let [start] = if offset == 0 {
            [file.stream_position().map_err(errno)?]
        } else {
            thread.tracee.words(offset)?
        };
        let mut bytes = vec![0; most];
        let count = file.read_at(&mut bytes, start).map_err(errno)?;
        bytes.truncate(count);
        if offset == 0 {
            file.seek(SeekFrom::Current(count as i64)).map_err(errno)?;
        }
        thread.tracee.write_words(offset, [start + count as u64]).map(|()| bytes)
    }

    /// A datagram never waits on the loopback. Of several, only the first is sent during a fault, as the kernel may.
    fn send_datagram(
        &mut self,
        thread: &mut Thread,
        call: Sysno,
        socket: &Rc<Descriptor>,
    ) -> Answer {
        if self.network.is_clear_for(thread.node) && self.network.hosts.names.is_empty() {
            if let Ok(Some(to)) = destination(thread, call, socket) {
                self.observe_message((thread.node, self.network.owner(Kind::Udp, to)));
            }
            return self.network.claim(socket, thread.node).map(|()| Action::Pass);
        }
        if let Some(wait) = self.slow_down_test(thread) {
            return Ok(wait);
        }
        let ([number, header, ..], wanted) =
            (thread.arguments(), destination(thread, call, socket)?);
        let to = wanted.map(|to| self.network.route(socket, thread.node, to)).transpose()?;
        let is_redirected = to != wanted;
        self.network.claim(socket, thread.node)?;
        let bytes = Buffers::of(thread, call)?.gather(thread)?;
        let Some(to) = to.filter(|_| bytes.len() <= LARGEST_DATAGRAM) else {
            return Ok(Action::Pass);
        };
        let (link, count) = ((thread.node, self.network.owner(Kind::Udp, to)), bytes.len());
        self.observe_message(link);
        let is_of_test = link.0 == OUTSIDE && self.network.delay(link) > 0;
        self.report.requests += u64::from(is_of_test);
        // A held datagram is lost if its socket is closed, which no test expects.
        let delay = if is_of_test { 0 } else { self.network.delay(link) };
        match (self.network.is_cut(link), delay, call) {
            (true, ..) => {}
            (_, 0, _) if is_redirected => return sent(thread, call, send_to(socket, &bytes, to)?),
            (_, 0, Sysno::sendmmsg) => {
                return thread.tracee.execute_as(call, &[number, header, 1]).map(Action::Return);
            }
            (_, 0, _) => return Ok(Action::Pass),
            _ if self.network.room(socket, link) == 0 => {}
            _ => self.network.hold(socket, link, Message::Datagram(bytes, to), self.now),
        }
        self.report.has_hit_a_call = true;
        sent(thread, call, count)
    }
}

/// Returns the address to which a thread sends a datagram, if it is one of the internet.
fn destination(
    thread: &Thread,
    call: Sysno,
    socket: &Descriptor,
) -> nix::Result<Option<SocketAddr>> {
    let [_, header, .., name, length] = thread.arguments();
    let [name, length] = match call {
        Sysno::sendto => [name, length],
        Sysno::sendmsg | Sysno::sendmmsg => thread.tracee.words(header)?,
        _ => [0, 0],
    };
    Ok(if name == 0 { peer_address(socket).ok() } else { address(thread, name, length) })
}

fn may_wait(thread: &Thread, call: Sysno, descriptor: &Descriptor) -> bool {
    message_flags(thread, call) & libc::MSG_DONTWAIT == 0 && descriptor.can_block(OFlag::O_RDONLY)
}

/// Whether a call returns once it has sent anything, even if it could wait for more room.
fn may_be_short(call: Sysno) -> bool {
    matches!(call, Sysno::sendfile | Sysno::sendmmsg)
}

fn sent(thread: &Thread, call: Sysno, count: usize) -> Answer {
    if call != Sysno::sendmmsg {
        return Ok(Action::Return(count as i64));
    }
    let length = thread.arguments()[1] + offset_of!(libc::mmsghdr, msg_len) as u64;
    thread.tracee.write(length, &(count as u32).to_ne_bytes()).map(|()| Action::Return(1))
}
