//! The memory that a read or a write names, in one form for all such calls.

use std::mem::offset_of;

use nix::errno::Errno;
use nix::libc::{self, msghdr};
use syscalls::Sysno;

use crate::linux::threads::Thread;

/// Largest number of bytes that the supervisor moves at once.
pub(super) const CHUNK: usize = 1 << 20;

/// Addresses with their lengths.
pub(super) struct Buffers(Vec<[u64; 2]>);

impl Buffers {
    pub fn one(address: u64, length: u64) -> Buffers {
        Buffers(vec![[address, length]])
    }

    /// Of several messages, this takes the first.
    pub fn of(thread: &Thread, call: Sysno) -> nix::Result<Buffers> {
        use Sysno::*;
        let [_, address, count, ..] = thread.arguments();
        let [vector, count] = match call {
            readv | preadv | preadv2 | writev | pwritev | pwritev2 => [address, count],
            recvmsg | recvmmsg | sendmsg | sendmmsg => {
                thread.tracee.words(address.wrapping_add(offset_of!(msghdr, msg_iov) as u64))?
            }
            _ => return Ok(Buffers::one(address, count)),
        };
        if count > libc::UIO_MAXIOV as u64 {
            return Err(Errno::EINVAL);
        }
        (0..count)
            .map(|index| thread.tracee.words(vector + 16 * index))
            .collect::<Result<_, _>>()
            .map(Buffers)
    }

    pub fn length(&self) -> usize {
        let sum = self.0.iter().fold(0_u64, |sum, [_, length]| sum.saturating_add(*length));
        sum.min(i32::MAX as u64) as usize
    }

    /// Returns the places of up to `count` bytes after those that the call has already moved.
    fn rest(&self, thread: &Thread, mut count: usize) -> impl Iterator<Item = (u64, usize)> {
        let mut done = thread.progress.bytes as u64;
        self.0.iter().map(move |&[address, length]| {
            let skipped = done.min(length);
            let taken = count.min((length - skipped) as usize);
            (done, count) = (done - skipped, count - taken);
            (address + skipped, taken)
        })
    }

    pub fn gather(&self, thread: &Thread) -> nix::Result<Vec<u8>> {
        self.gather_some(thread, CHUNK)
    }

    pub fn gather_some(&self, thread: &Thread, most: usize) -> nix::Result<Vec<u8>> {
        let parts =
            self.rest(thread, most).map(|(address, length)| thread.tracee.read(address, length));
        Ok(parts.collect::<nix::Result<Vec<_>>>()?.concat())
    }

    /// Returns the number of bytes that had room.
    pub fn scatter(&self, thread: &Thread, bytes: &[u8]) -> nix::Result<usize> {
        self.rest(thread, bytes.len()).try_fold(0, |done, (address, length)| {
            thread.tracee.write(address, &bytes[done..done + length]).map(|()| done + length)
        })
    }
}

/// Returns the flags of a call on a socket, such as `MSG_DONTWAIT`.
pub(super) fn message_flags(thread: &Thread, call: Sysno) -> i32 {
    use Sysno::*;
    let [_, _, third, fourth, _, sixth] = thread.arguments().map(|argument| argument as i32);
    match call {
        recvmsg | sendmsg => third,
        recvfrom | sendto | recvmmsg | sendmmsg => fourth,
        preadv2 | pwritev2 if sixth & libc::RWF_NOWAIT != 0 => libc::MSG_DONTWAIT,
        _ => 0,
    }
}

/// Returns the offset of a call that has its own.
pub(super) fn offset(thread: &Thread, call: Sysno) -> Option<u64> {
    use Sysno::*;
    let has_offset = matches!(call, pread64 | preadv | preadv2 | pwrite64 | pwritev | pwritev2);
    Some(thread.arguments()[3]).filter(|offset| has_offset && *offset as i64 >= 0)
}
