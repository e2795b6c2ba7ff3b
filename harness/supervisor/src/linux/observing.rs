//! Notes when logs grow, syncs end and nodes write to each other. Nothing here takes virtual time or draws a number.

use super::clocks::{Clock, EPOCH, Time};
use super::descriptors::{Descriptor, Kind};
use super::machine::Machine;
use super::network::{Link, OUTSIDE};
use super::observer::Observer;
use super::procfs;
use super::threads::Thread;
use crate::job::DIRECTORY;
use crate::observations::{Activity, Observations};

impl Machine {
    /// Notes a write that has taken a shortcut in a stretch that `began` at some time.
    pub fn observe_shortcut(&mut self, thread: &Thread, written: &Descriptor, began: Time) {
        match written.kind {
            Kind::File => {
                self.observer.log_of(written).inspect(|log| self.observer.measure(*log, began));
            }
            _ => self.observe_connection(thread, written),
        }
    }

    /// Notes a write to a socket, if it is a TCP connection with another node.
    pub fn observe_connection(&mut self, thread: &Thread, socket: &Descriptor) {
        if socket.kind == Kind::Tcp
            && thread.node != OUTSIDE
            && let Some(peer) = socket.peer.get().or_else(|| self.network.owner_of_peer(socket))
        {
            self.observe_message((thread.node, peer));
        }
    }

    pub fn observe_message(&mut self, link @ (from, to): Link) {
        if from != to && from != OUTSIDE && to != OUTSIDE {
            let is_cut = self.network.is_cut(link);
            self.observer.add(Activity::Sent { from: from - 1, to: to - 1, is_cut }, self.now);
        }
    }

    /// Notes the program of a thread that listens on a socket.
    pub fn observe_server(&mut self, thread: &Thread) {
        if thread.node != OUTSIDE {
            self.observer.seen.servers.insert(procfs::command(thread.pid));
        }
    }

    pub fn observe_sync(&mut self, thread: &Thread, file: Option<&Descriptor>) {
        if let Some(node) = thread.node.checked_sub(1) {
            let name = |file: &Descriptor| {
                let path = file.path.strip_prefix(DIRECTORY).unwrap_or(&file.path);
                path.to_string_lossy().into_owned()
            };
            self.observer.add(Activity::Synced { node, file: file.map(name) }, self.now);
        }
    }

    pub fn take_observations(&mut self) -> Observations {
        Observations {
            span_ns: (EPOCH, EPOCH + self.now),
            monotonic_zero_ns: EPOCH - self.nodes[OUTSIDE].clocks.read(Clock::Monotonic, 0),
            ..std::mem::replace(&mut self.observer, Observer::new(&[])).finish()
        }
    }
}
