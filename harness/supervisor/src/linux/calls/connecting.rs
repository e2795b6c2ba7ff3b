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
use crate::linux::threads::Thread;

impl Machine {
    pub(super) fn connect(
        &mut self,
        thread: &mut Thread,
        socket: Rc<Descriptor>,
        to: SocketAddr,
    ) -> Answer {
        if let Some(error) = socket.error.take() {
            return getsockopt(&socket.file, sockopt::SocketError).and(Err(error));
        }
        self.network.claim(&socket, thread.node)?;
        if socket.kind != Kind::Tcp {
            return Ok(Action::Pass);
        }
        let link = (thread.node, self.network.owner(Kind::Tcp, to));
        socket.peer.set(Some(link.1));
        if !self.network.blocks_connections(link) && !self.network.attempts.has(&socket) {
            return Ok(Action::Pass);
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
