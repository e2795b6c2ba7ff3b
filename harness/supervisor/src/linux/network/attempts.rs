//! Attempts to connect across a cut, which get no answer until it has healed.
//!
//! Such a socket really connects, but to a listener that drops its packets. So the kernel gives the right answers to
//! `poll`, `epoll` and all other calls.

use std::io;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener, TcpStream};
use std::rc::Rc;

use nix::errno::Errno;
use nix::sys::socket::{self, Backlog, getsockopt, sockopt};

use super::Link;
use crate::linux::clocks::{SECOND, Time};
use crate::linux::descriptors::{Descriptor, errno};
use crate::linux::raw;

/// The port of that listener: the first one above those that sockets get by themselves.
const BLACK_HOLE: u16 = super::EPHEMERAL_PORTS.end;

/// Time after which Linux gives up by default, having sent its first packet seven times.
const TIMEOUT: Time = 127 * SECOND;

/// A socket that waits for the answer to its first packet.
pub(in crate::linux) struct Attempt {
    pub socket: Rc<Descriptor>,
    pub link: Link,
    to: SocketAddr,
    until: Time,
}

/// The attempts of all nodes.
#[derive(Default)]
pub(in crate::linux) struct Attempts {
    pub all: Vec<Attempt>,
    /// From the first attempt on, the listener and the connections that fill its queue.
    black_hole: Option<(TcpListener, [TcpStream; 2])>,
}

impl Attempts {
    pub fn has(&self, socket: &Descriptor) -> bool {
        self.all.iter().any(|one| one.socket.id == socket.id)
    }

    /// Has the results of a `connect` that does not block.
    pub fn begin(
        &mut self,
        socket: &Rc<Descriptor>,
        link: Link,
        to: SocketAddr,
        now: Time,
    ) -> nix::Result<()> {
        if self.black_hole.is_none() {
            self.black_hole = Some(black_hole().map_err(errno)?);
        }
        let result = connect(socket, SocketAddr::new(to.ip(), BLACK_HOLE));
        if result == Err(Errno::EINPROGRESS) {
            self.all.push(Attempt { socket: Rc::clone(socket), link, to, until: now + TIMEOUT });
        }
        result
    }

    /// Ends the attempts that are too old, or whose links work again. Returns when the next one will be too old.
    pub(super) fn advance(&mut self, now: Time, is_blocked: impl Fn(Link) -> bool) -> Option<Time> {
        for one in self.all.extract_if(.., |one| one.until <= now || !is_blocked(one.link)) {
            raw::reset(&one.socket.file);
            if one.until <= now {
                one.socket.error.set(Some(Errno::ETIMEDOUT));
            } else {
                // The first call takes away the error of the reset, and the socket keeps the result of the second.
                let _ = getsockopt(&one.socket.file, sockopt::SocketError);
                let _ = connect(&one.socket, one.to);
            }
        }
        self.all.iter().map(|one| one.until).min()
    }
}

fn connect(socket: &Descriptor, to: SocketAddr) -> nix::Result<()> {
    socket.without_blocking(|| super::connect(socket, to))
}

/// A listener with a full queue drops all further attempts in silence. A backlog of 1 has room for two connections.
fn black_hole() -> io::Result<(TcpListener, [TcpStream; 2])> {
    let listener = TcpListener::bind((Ipv6Addr::UNSPECIFIED, BLACK_HOLE))
        .or_else(|_| TcpListener::bind((Ipv4Addr::UNSPECIFIED, BLACK_HOLE)))?;
    socket::listen(&listener, Backlog::new(1)?)?;
    let fill = || TcpStream::connect((Ipv4Addr::LOCALHOST, BLACK_HOLE));
    Ok((listener, [fill()?, fill()?]))
}
