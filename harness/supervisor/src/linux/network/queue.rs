//! The messages of one socket that a fault holds back. They fill its buffer, and are later sent through that socket.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::os::fd::AsRawFd;
use std::rc::Rc;

use nix::errno::Errno;
use nix::sys::socket::{self, MsgFlags, Shutdown};

use super::Link;
use crate::linux::clocks::Time;
use crate::linux::descriptors::Descriptor;
use crate::linux::loopback::set_writable;

/// What a socket has sent while a fault holds its link.
pub(in crate::linux) enum Message {
    Bytes(Vec<u8>),
    Datagram(Vec<u8>, SocketAddr),
    Shutdown(Shutdown),
    /// Only keeps the socket open until it is delivered.
    Close,
}

impl Message {
    fn size(&self) -> usize {
        match self {
            Message::Bytes(bytes) | Message::Datagram(bytes, _) => bytes.len(),
            Message::Shutdown(_) | Message::Close => 0,
        }
    }
}

/// The held messages of one socket on one link, each with the time at which it is due.
pub(super) struct Queue {
    pub socket: Rc<Descriptor>,
    pub link: Link,
    messages: VecDeque<(Time, Message)>,
    /// Number of bytes in them.
    pub size: usize,
    /// Whether the socket shows that it has no room.
    is_full: bool,
}

impl Queue {
    pub fn new(socket: &Rc<Descriptor>, link: Link) -> Queue {
        Queue {
            socket: Rc::clone(socket),
            link,
            messages: VecDeque::new(),
            size: 0,
            is_full: false,
        }
    }

    pub fn is_empty(&self) -> bool {
        self.messages.is_empty()
    }

    pub fn push(&mut self, message: Message, due: Time) {
        self.size += message.size();
        self.messages.push_back((due, message));
    }

    pub fn set_full(&mut self, is_full: bool) {
        if std::mem::replace(&mut self.is_full, is_full) != is_full {
            set_writable(&self.socket, !is_full);
        }
    }

    /// Sends what is due. Returns when more will be, unless that waits for its receiver.
    pub fn deliver(&mut self, now: Time) -> Option<Time> {
        let (number, flags) =
            (self.socket.file.as_raw_fd(), MsgFlags::MSG_DONTWAIT | MsgFlags::MSG_NOSIGNAL);
        loop {
            let (due, _) = *self.messages.front()?;
            if due > now {
                return Some(due);
            }
            self.set_full(false);
            match &mut self.messages.front_mut()?.1 {
                // A send on a broken connection would take away the error that its owner has to see.
                Message::Bytes(_) if self.socket.is_ready(0) => {}
                Message::Bytes(bytes) => match socket::send(number, bytes, flags) {
                    Err(Errno::EAGAIN) => return None,
                    Ok(count) if count < bytes.len() => {
                        self.size -= bytes.drain(..count).len();
                        return None;
                    }
                    _ => {}
                },
                Message::Datagram(bytes, to) => drop(super::send_to(&self.socket, bytes, *to)),
                Message::Shutdown(how) => drop(socket::shutdown(number, *how)),
                Message::Close => {}
            }
            self.size -= self.messages.pop_front()?.1.size();
        }
    }
}

impl Drop for Queue {
    fn drop(&mut self) {
        self.set_full(false);
    }
}
