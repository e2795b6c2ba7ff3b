//! Addresses, connections and options of sockets.

use std::mem::offset_of;
use std::net::{IpAddr, SocketAddr};

use nix::errno::Errno;
use nix::libc::{self, tcp_info};
use nix::sys::socket::Shutdown;
use syscalls::Sysno;

use super::action::{Action, Answer, DONE};
use super::connecting::take_error;
use crate::linux::descriptors::Descriptor;
use crate::linux::loopback::BACKLOG;
use crate::linux::machine::Machine;
use crate::linux::network::{self, Message, OUTSIDE};
use crate::linux::threads::Thread;

/// Options of TCP that would start a timer of the kernel, or that the supervisor uses itself.
const IGNORED_OPTIONS: [i32; 7] = [
    libc::TCP_CONGESTION,
    libc::TCP_CORK,
    libc::TCP_DEFER_ACCEPT,
    libc::TCP_FASTOPEN_CONNECT,
    libc::TCP_NOTSENT_LOWAT,
    libc::TCP_QUICKACK,
    libc::TCP_USER_TIMEOUT,
];

impl Machine {
    pub(super) fn socket_call(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let [number, second, third, ..] = thread.arguments();
        let socket = self.descriptor(thread.pid, number)?;
        match (call, second as i32) {
            (Sysno::listen, _) => {
                self.nodes[thread.node].listens = true;
                self.observe_server(thread);
                if socket.is_internet() {
                    self.network.claim(&socket, thread.node)?;
                } else if thread.node != OUTSIDE {
                    self.network.has_unix_listener = true;
                    self.remark(
                        "a node listens on a Unix socket, which no fault of the network hits"
                            .into(),
                    );
                }
                thread.tracee.execute_as(call, &[number, BACKLOG]).map(Action::Return)
            }
            // At this level, only options for time stamps are traced.
            (Sysno::setsockopt, libc::SOL_SOCKET) => Err(Errno::ENOPROTOOPT),
            (Sysno::connect, _) if !socket.is_internet() => {
                let is_test = thread.node == OUTSIDE && self.network.latency.is_some();
                self.report.requests += u64::from(is_test && self.network.has_unix_listener);
                Ok(Action::Pass)
            }
            _ if !socket.is_internet() => Ok(Action::Pass),
            (Sysno::setsockopt, libc::IPPROTO_TCP) if IGNORED_OPTIONS.contains(&(third as i32)) => {
                DONE
            }
            (Sysno::getsockopt, libc::IPPROTO_TCP) if third as i32 == libc::TCP_INFO => {
                without_measurements(thread)
            }
            (Sysno::getsockopt, libc::SOL_SOCKET) if third as i32 == libc::SO_ERROR => {
                take_error(thread, &socket)
            }
            (Sysno::bind, _) => match address(thread, second, third) {
                Some(wanted) => self.bind(thread, &socket, wanted),
                None => Ok(Action::Pass),
            },
            (Sysno::connect, _) => match address(thread, second, third) {
                Some(to) => self.connect(thread, socket, to),
                None => Ok(Action::Pass),
            },
            (Sysno::shutdown, how @ (libc::SHUT_WR | libc::SHUT_RDWR)) => {
                let Some(link) = self.network.faulty_link(&socket, thread.node) else {
                    return Ok(Action::Pass);
                };
                self.network.hold(&socket, link, Message::Shutdown(Shutdown::Write), self.now);
                if how == libc::SHUT_RDWR {
                    thread.tracee.execute_as(call, &[number, libc::SHUT_RD as u64])?;
                }
                DONE
            }
            _ => Ok(Action::Pass),
        }
    }

    fn bind(&mut self, thread: &mut Thread, socket: &Descriptor, wanted: SocketAddr) -> Answer {
        let moved = self.network.place_of_bind(socket, thread.node, wanted)?;
        match moved {
            _ if wanted.port() == 0 => {
                self.network.bind_anywhere(socket, moved.unwrap_or(wanted))?
            }
            Some(own) => network::bind(socket, own)?,
            None => drop(thread.tracee.execute()?),
        }
        if moved.is_some() {
            self.network.note_port(socket, thread.node)?;
        }
        self.network.claim(socket, thread.node).and(DONE)
    }
}

/// Answers `TCP_INFO` with the state and the sizes, but without times and rates.
fn without_measurements(thread: &mut Thread) -> Answer {
    let [.., value, length, _] = thread.arguments();
    thread.tracee.execute()?;
    let mut info = thread.tracee.read(value, thread.tracee.int(length)? as usize)?;
    let sizes = offset_of!(tcp_info, tcpi_snd_mss)..offset_of!(tcp_info, tcpi_last_data_sent);
    (1..info.len()).filter(|place| !sizes.contains(place)).for_each(|place| info[place] = 0);
    thread.tracee.write(value, &info).and(DONE)
}

/// Reads a `sockaddr_in` or a `sockaddr_in6`.
pub(super) fn address(thread: &Thread, address: u64, length: u64) -> Option<SocketAddr> {
    let bytes = thread.tracee.read(address, (length as u32).min(28) as usize).ok()?;
    let ip = match i32::from(u16::from_ne_bytes(*bytes.first_chunk()?)) {
        libc::AF_INET => IpAddr::from(*bytes.get(4..)?.first_chunk::<4>()?),
        libc::AF_INET6 => IpAddr::from(*bytes.get(8..)?.first_chunk::<16>()?),
        _ => return None,
    };
    Some(SocketAddr::new(ip, u16::from_be_bytes([bytes[2], bytes[3]])))
}
