//! `connect`, which fails or hangs across a cut.

use std::net::SocketAddr;
use std::rc::Rc;

use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::libc::POLLOUT;
use nix::sys::socket::{getsockopt, sockopt};

use super::action::{Action, Answer, DONE};
use crate::liberty::Liberty;
use crate::linux::descriptors::{Descriptor, Kind};
use crate::linux::machine::Machine;
use crate::linux::network::{OUTSIDE, connect};
use crate::linux::threads::Thread;

/// A `connect` or a datagram of a test takes a part of its latency, or a loop of them would hardly let time pass. The
/// whole latency would stall an event loop that opens many connections.
const CALLS_IN_A_LATENCY: i64 = 4;

impl Machine {
    /// Lets a call of a test take time. Returns `None` once that is over, and for all other threads.
    pub(super) fn slow_down_test(&self, thread: &mut Thread) -> Option<Action> {
        let latency = self.network.latency.filter(|_| thread.node == OUTSIDE)?;
        self.spend_time(thread, latency / CALLS_IN_A_LATENCY)
    }

    pub(super) fn connect(
        &mut self,
        thread: &mut Thread,
        socket: Rc<Descriptor>,
        wanted: SocketAddr,
    ) -> Answer {
        if let Some(error) = socket.error.take() {
            return getsockopt(&socket.file, sockopt::SocketError).and(Err(error));
        }
        if let Some(wait) = self.slow_down_test(thread) {
            return Ok(wait);
        }
        let to = self.network.route(&socket, thread.node, wanted)?;
        let pass = || if to == wanted { Ok(Action::Pass) } else { connect(&socket, to).and(DONE) };
        self.network.claim(&socket, thread.node)?;
        if socket.kind != Kind::Tcp {
            return pass();
        }
        let link = (thread.node, self.network.owner(Kind::Tcp, to));
        socket.peer.set(Some(link.1));
        if !self.network.blocks_connections(link) && !self.network.attempts.has(&socket) {
            return pass();
        }
        self.report.has_hit_a_call = true;
        if !self.liberties.contains(&Liberty::SilentPeers) {
            return Err(Errno::EHOSTUNREACH);
        }
        match self.network.attempts.begin(&socket, link, to, self.now) {
            Err(Errno::EINPROGRESS | Errno::EALREADY) if socket.can_block(OFlag::O_RDONLY) => {
                self.await_transfer(thread, socket, POLLOUT).or(Err(Errno::EINPROGRESS))
            }
            result => result.and(DONE),
        }
    }
}

/// Answers `SO_ERROR`, also for an attempt that has timed out in virtual time.
pub(super) fn take_error(thread: &mut Thread, socket: &Descriptor) -> Answer {
    let Some(error) = socket.error.take() else { return Ok(Action::Pass) };
    thread.tracee.execute()?;
    thread.tracee.write(thread.arguments()[3], &(error as i32).to_ne_bytes()).and(DONE)
}
