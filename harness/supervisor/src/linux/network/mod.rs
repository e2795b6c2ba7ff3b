//! Which node has which address, and what the faults of links do to the traffic between nodes.

mod attempts;
mod hosts;
mod queue;

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::ops::Range;
use std::os::fd::AsRawFd;
use std::rc::Rc;

use nix::errno::Errno;
use nix::libc;
use nix::sys::socket::{self, SockaddrStorage, getsockopt, sockopt};
use rustc_hash::FxHashMap;

use self::attempts::Attempts;
use self::hosts::Hosts;
pub(super) use self::queue::Message;
use self::queue::Queue;
use super::clocks::Time;
use super::descriptors::{Descriptor, Kind};
use super::loopback::{BUFFER, set_writable};
use super::raw;

/// The node of the first process and of clients. No fault cuts its links.
pub(super) const OUTSIDE: usize = 0;

/// The kernel would choose among these at random.
const EPHEMERAL_PORTS: Range<u16> = 32_768..61_000;

/// Bytes that a connection takes across a cut, unless it has set `SO_SNDBUF`. Linux begins with a buffer of about this
/// size, and enlarges it only while acknowledgements arrive.
const FIRST_BUFFER: usize = 64 << 10;

/// From one node to another.
pub(super) type Link = (usize, usize);

/// The owners of addresses, the faults of links, and the messages that these faults hold.
#[derive(Default)]
pub(super) struct Network {
    /// An address of `None` stands for all.
    owners: FxHashMap<(Kind, Option<IpAddr>, u16), usize>,
    ports_tried: usize,
    pub cuts: BTreeSet<Link>,
    pub delays: BTreeMap<usize, Time>,
    /// The nodes that have lost power without a word, and have not been started again.
    pub powerless: BTreeSet<usize>,
    pub attempts: Attempts,
    pub hosts: Hosts,
    /// Once a test runs, the time that each of its messages takes to a node.
    pub latency: Option<Time>,
    /// Whether a test can also reach a node through a Unix socket.
    pub has_unix_listener: bool,
    queues: Vec<Queue>,
}

impl Network {
    pub fn new(host_names: Vec<String>) -> Network {
        let mut network = Network::default();
        network.hosts.names = host_names;
        network
    }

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
            match bind(socket, address) {
                Err(Errno::EADDRINUSE) => {}
                result => return result,
            }
        }
        Err(Errno::EADDRINUSE)
    }

    /// Gives a socket a port if it has none, and notes that its address belongs to `node`.
    pub fn claim(&mut self, socket: &Descriptor, node: usize) -> nix::Result<()> {
        let own = || own_address(socket);
        if own()?.port() == 0 {
            self.bind_anywhere(socket, own()?)?;
        }
        if socket.kind == Kind::Tcp {
            set_writable(socket, true);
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
        let owner = self.owner_of_peer(socket)?;
        socket.peer.set(socket.peer.get().or(Some(owner)));
        socket.peer.get()
    }

    /// Returns the present owner of the address at the other end of a TCP connection.
    pub fn owner_of_peer(&self, socket: &Descriptor) -> Option<usize> {
        let address = peer_address(socket).ok().filter(|_| socket.kind == Kind::Tcp)?;
        Some(self.owner(Kind::Tcp, address))
    }

    pub fn is_healthy(&self) -> bool {
        self.cuts.is_empty()
            && self.powerless.is_empty()
            && self.delays.is_empty()
            && self.queues.is_empty()
    }

    /// Whether all that a node sends arrives at once.
    pub fn is_clear_for(&self, node: usize) -> bool {
        self.is_healthy() && (node != OUTSIDE || self.latency.is_none())
    }

    /// Whether nothing arrives on a link.
    pub fn is_cut(&self, link @ (from, to): Link) -> bool {
        self.cuts.contains(&link) || from != OUTSIDE && self.powerless.contains(&to)
    }

    /// A new connection needs both directions.
    pub fn blocks_connections(&self, (from, to): Link) -> bool {
        self.is_cut((from, to)) || self.is_cut((to, from))
    }

    pub fn delay(&self, (from, to): Link) -> Time {
        let of = |node| self.delays.get(&node).copied().unwrap_or(0);
        match (from, to) {
            _ if from == to || to == OUTSIDE => 0,
            (OUTSIDE, _) => self.latency.unwrap_or(0),
            _ => of(from) + of(to),
        }
    }

    pub fn holds(&self, socket: &Descriptor) -> bool {
        self.queues.iter().any(|queue| queue.socket.id == socket.id)
    }

    /// Returns the link of a TCP connection, if what `node` sends through it must be held.
    pub fn faulty_link(&self, socket: &Descriptor, node: usize) -> Option<Link> {
        if self.is_clear_for(node) {
            return None;
        }
        let link = (node, self.peer(socket)?);
        (self.is_cut(link) || self.delay(link) > 0 || self.holds(socket)).then_some(link)
    }

    /// Returns the number of bytes that a socket can still send on a faulty link.
    pub fn room(&self, socket: &Descriptor, link: Link) -> usize {
        // The kernel doubles the size that a program sets, and keeps the second half for its own data.
        let size = match getsockopt(&socket.file, sockopt::SndBuf).unwrap_or(BUFFER) {
            BUFFER if self.is_cut(link) => FIRST_BUFFER,
            BUFFER => BUFFER,
            doubled => doubled / 2,
        };
        let own = self.queues.iter().filter(|queue| queue.socket.id == socket.id);
        size.saturating_sub(own.map(|queue| queue.size).sum())
    }

    pub fn hold(&mut self, socket: &Rc<Descriptor>, link: Link, message: Message, now: Time) {
        let due = now + self.delay(link);
        self.queue(socket, link).push(message, due);
    }

    /// Lets a socket show that it has no room, until some of its held bytes are sent.
    pub fn show_as_full(&mut self, socket: &Rc<Descriptor>, link: Link) {
        self.queue(socket, link).set_full(true);
    }

    fn queue(&mut self, socket: &Rc<Descriptor>, link: Link) -> &mut Queue {
        let known =
            self.queues.iter().position(|one| one.socket.id == socket.id && one.link == link);
        let place = known.unwrap_or(self.queues.len());
        if known.is_none() {
            self.queues.push(Queue::new(socket, link));
        }
        &mut self.queues[place]
    }

    /// Lets a node that is about to be killed vanish without a word. `sockets` has its connections with other nodes.
    pub fn lose_power(&mut self, node: usize, mut sockets: Vec<Rc<Descriptor>>) {
        self.powerless.insert(node);
        let held = self.queues.extract_if(.., |queue| queue.link.0 == node);
        sockets.extend(held.map(|queue| Rc::clone(&queue.socket)));
        for socket in sockets {
            // Behind unread bytes, the peer may wait for room, and would ask for it again in real time.
            if !socket.is_ready(libc::POLLIN) {
                // In repair mode, `close` sends nothing. The next packet of the peer is then answered by a reset.
                let _ = raw::set_tcp_option(&socket.file, libc::TCP_REPAIR, 1);
            }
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
        if self.queues.is_empty() && self.attempts.all.is_empty() {
            return None;
        }
        let (mut queues, mut attempts) =
            (std::mem::take(&mut self.queues), std::mem::take(&mut self.attempts));
        let open = queues.iter_mut().filter(|queue| !self.is_cut(queue.link));
        let next = open.filter_map(|queue| queue.deliver(now)).min();
        let timeout = attempts.advance(now, |link| self.blocks_connections(link));
        queues.retain(|queue| !queue.is_empty());
        (self.queues, self.attempts) = (queues, attempts);
        next.into_iter().chain(timeout).min()
    }
}

pub(super) fn bind(socket: &Descriptor, address: SocketAddr) -> nix::Result<()> {
    socket::bind(socket.file.as_raw_fd(), &SockaddrStorage::from(address))
}

pub(super) fn connect(socket: &Descriptor, address: SocketAddr) -> nix::Result<()> {
    socket::connect(socket.file.as_raw_fd(), &SockaddrStorage::from(address))
}

pub(super) fn send_to(socket: &Descriptor, bytes: &[u8], to: SocketAddr) -> nix::Result<usize> {
    let flags = socket::MsgFlags::MSG_DONTWAIT;
    socket::sendto(socket.file.as_raw_fd(), bytes, &SockaddrStorage::from(to), flags)
}

fn own_address(socket: &Descriptor) -> nix::Result<SocketAddr> {
    internet(socket::getsockname(socket.file.as_raw_fd()))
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
