//! Which node has which address, and the messages that faults hold back. These are later sent through their own socket.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::ops::Range;
use std::os::fd::AsRawFd;
use std::rc::Rc;

use nix::errno::Errno;
use nix::sys::socket::{self, MsgFlags, Shutdown, SockaddrStorage};
use rustc_hash::FxHashMap;

use super::clocks::Time;
use super::descriptors::{Descriptor, Kind};
use super::raw;

/// The node of the first process and of clients. No fault cuts its links.
pub(super) const OUTSIDE: usize = 0;

/// The kernel would choose among these at random.
const EPHEMERAL_PORTS: Range<u16> = 32_768..61_000;

/// Number of held bytes at which a connection is reset, as by a timeout, and datagrams are dropped.
const MOST_HELD: usize = 64 << 20;

/// From one node to another.
pub(super) type Link = (usize, usize);

/// What a socket has sent while a fault holds its link.
pub(super) enum Message {
    Bytes(Vec<u8>),
    Datagram(Vec<u8>, SocketAddr),
    Shutdown(Shutdown),
    /// Only keeps the socket open until it is delivered.
    Close,
}

impl Message {
    fn size(&self) -> usize {
        size_of::<Message>()
            + match self {
                Message::Bytes(bytes) | Message::Datagram(bytes, _) => bytes.len(),
                Message::Shutdown(_) | Message::Close => 0,
            }
    }
}

/// The held messages of one socket on one link, each with the time at which it is due.
struct Queue {
    socket: Rc<Descriptor>,
    link: Link,
    messages: VecDeque<(Time, Message)>,
    size: usize,
}

/// The owners of addresses, the faults of links, and the messages that these faults hold.
#[derive(Default)]
pub(super) struct Network {
    /// An address of `None` stands for all.
    owners: FxHashMap<(Kind, Option<IpAddr>, u16), usize>,
    ports_tried: usize,
    pub cuts: BTreeSet<Link>,
    pub delays: BTreeMap<usize, Time>,
    queues: Vec<Queue>,
}

impl Network {
    /// Binds a socket to the next free port.
    pub fn bind_anywhere(
        &mut self,
        socket: &Descriptor,
        mut address: SocketAddr,
    ) -> nix::Result<()> {
        for _ in EPHEMERAL_PORTS {
            address.set_port(
                EPHEMERAL_PORTS.start + (self.ports_tried % EPHEMERAL_PORTS.len()) as u16,
            );
            self.ports_tried += 1;
            match socket::bind(socket.file.as_raw_fd(), &SockaddrStorage::from(address)) {
                Err(Errno::EADDRINUSE) => {}
                result => return result,
            }
        }
        Err(Errno::EADDRINUSE)
    }

    /// Gives a socket a port if it has none, and notes that its address belongs to `node`.
    pub fn claim(&mut self, socket: &Descriptor, node: usize) -> nix::Result<()> {
        let own = || internet(socket::getsockname(socket.file.as_raw_fd()));
        if own()?.port() == 0 {
            self.bind_anywhere(socket, own()?)?;
        }
        let address = own()?;
        let ip = Some(address.ip().to_canonical()).filter(|ip| !ip.is_unspecified());
        if ip.is_none() {
            self.owners.remove(&(socket.kind, Some(Ipv4Addr::LOCALHOST.into()), address.port()));
        }
        self.owners.insert((socket.kind, ip, address.port()), node);
        Ok(())
    }

    pub fn owner(&self, kind: Kind, address: SocketAddr) -> usize {
        let ip = Some(address.ip().to_canonical()).filter(|ip| !ip.is_unspecified());
        let of = |ip| self.owners.get(&(kind, ip, address.port())).copied();
        of(ip.or(Some(Ipv4Addr::LOCALHOST.into()))).or_else(|| of(None)).unwrap_or(OUTSIDE)
    }

    /// Returns the node at the other end of a TCP connection that still exists.
    pub fn peer(&self, socket: &Descriptor) -> Option<usize> {
        let address = peer_address(socket).ok().filter(|_| socket.kind == Kind::Tcp)?;
        socket.peer.set(socket.peer.get().or_else(|| Some(self.owner(Kind::Tcp, address))));
        socket.peer.get()
    }

    pub fn is_healthy(&self) -> bool {
        self.cuts.is_empty() && self.delays.is_empty() && self.queues.is_empty()
    }

    pub fn delay(&self, (from, to): Link) -> Time {
        let of = |node| self.delays.get(&node).copied().unwrap_or(0);
        if from == to || from == OUTSIDE || to == OUTSIDE { 0 } else { of(from) + of(to) }
    }

    pub fn holds(&self, socket: &Descriptor) -> bool {
        self.queues.iter().any(|queue| queue.socket.id == socket.id)
    }

    /// Returns the link of a TCP connection, if what `node` sends through it must be held.
    pub fn faulty_link(&self, socket: &Descriptor, node: usize) -> Option<Link> {
        if self.is_healthy() {
            return None;
        }
        let link = (node, self.peer(socket)?);
        (self.cuts.contains(&link) || self.delay(link) > 0 || self.holds(socket)).then_some(link)
    }

    pub fn hold(&mut self, socket: &Rc<Descriptor>, link: Link, message: Message, now: Time) {
        let known =
            self.queues.iter().position(|one| one.socket.id == socket.id && one.link == link);
        let (place, due) = (known.unwrap_or(self.queues.len()), now + self.delay(link));
        if known.is_none() {
            self.queues.push(Queue {
                socket: Rc::clone(socket),
                link,
                messages: VecDeque::new(),
                size: 0,
            });
        }
        let queue = &mut self.queues[place];
        queue.size += message.size();
        queue.messages.push_back((due, message));
        if queue.size > MOST_HELD {
            self.discard(socket);
        }
    }

    /// Drops what is held of a socket. A connection is reset, because it must have no gap.
    pub fn discard(&mut self, socket: &Descriptor) {
        if socket.kind == Kind::Tcp {
            raw::reset(&socket.file);
        }
        self.queues.retain(|queue| queue.socket.id != socket.id);
    }

    /// Sends what is due. Returns when more will be, apart from what waits for the end of a cut or for its receiver.
    pub fn deliver(&mut self, now: Time) -> Option<Time> {
        let open = self.queues.iter_mut().filter(|queue| !self.cuts.contains(&queue.link));
        let next = open.filter_map(|queue| queue.deliver(now)).min();
        self.queues.retain(|queue| !queue.messages.is_empty());
        next
    }
}

impl Queue {
    fn deliver(&mut self, now: Time) -> Option<Time> {
        let (number, flags) =
            (self.socket.file.as_raw_fd(), MsgFlags::MSG_DONTWAIT | MsgFlags::MSG_NOSIGNAL);
        loop {
            match self.messages.front_mut()? {
                (due, _) if *due > now => return Some(*due),
                // A send on a broken connection would take away the error that its owner has to see.
                (_, Message::Bytes(_)) if self.socket.is_ready(0) => {}
                (_, Message::Bytes(bytes)) => match socket::send(number, bytes, flags) {
                    Err(Errno::EAGAIN) => return None,
                    Ok(count) if count < bytes.len() => {
                        self.size -= bytes.drain(..count).len();
                        return None;
                    }
                    _ => {}
                },
                (_, Message::Datagram(bytes, to)) => {
                    let _ = socket::sendto(number, bytes, &SockaddrStorage::from(*to), flags);
                }
                (_, Message::Shutdown(how)) => drop(socket::shutdown(number, *how)),
                (_, Message::Close) => {}
            }
            self.size -= self.messages.pop_front()?.1.size();
        }
    }
}

pub(super) fn peer_address(socket: &Descriptor) -> nix::Result<SocketAddr> {
    internet(socket::getpeername(socket.file.as_raw_fd()))
}

fn internet(address: nix::Result<SockaddrStorage>) -> nix::Result<SocketAddr> {
    let address = address?;
    let version_4 = address.as_sockaddr_in().map(|one| SocketAddr::from(*one));
    version_4
        .or(address.as_sockaddr_in6().map(|one| SocketAddr::from(*one)))
        .ok_or(Errno::EAFNOSUPPORT)
}
