//! Carries out the orders of the first process.

use std::collections::BTreeSet;
use std::io::{self, Seek};
use std::os::unix::fs::FileExt;
use std::rc::Rc;

use nix::errno::Errno;
use nix::sys::socket::{getsockopt, sockopt};
use syscalls::Sysno;

use super::action::{Action, Answer};
use super::buffers::Buffers;
use crate::job::{Error, Event};
use crate::liberty::Liberty;
use crate::linux::clocks::{EPOCH, MILLISECOND, Time};
use crate::linux::descriptors::{Descriptor, Kind, errno};
use crate::linux::machine::{Aim, Machine};
use crate::linux::network::OUTSIDE;
use crate::linux::outside;
use crate::linux::threads::Thread;
use crate::order::{Order, STOP};

impl Machine {
    pub(super) fn execute_order(&mut self, thread: &mut Thread, control: &Descriptor) -> Answer {
        if thread.pid != self.first {
            return Err(Errno::EPERM);
        }
        let text = Buffers::of(thread, Sysno::write)?.gather(thread)?;
        let order = serde_json::from_slice(&text).or(Err(Errno::EINVAL))?;
        // This order is carried out at the second attempt, after its wait.
        if let (Order::Await { node, kinds, count, timeout_ms }, None) =
            (&order, thread.progress.deadline)
        {
            self.replace_aim(Some(Aim {
                waiter: thread.tracee.tid,
                node: node.saturating_add(1),
                kinds: kinds.clone(),
                calls_left: (*count).max(1),
                held: Vec::new(),
            }));
            if let Some(wait) = self.spend_time(thread, length(*timeout_ms)) {
                return Ok(wait);
            }
        }
        match self.apply_order(thread, order) {
            Ok(answer) => {
                let position = (&control.file).stream_position().map_err(errno)?;
                control.file.write_all_at(answer.as_bytes(), position).map_err(errno)?;
            }
            Err(error) => {
                let order = String::from_utf8_lossy(&text);
                return Ok(Action::Fail(Error::Failed(format!(
                    "{order} cannot be carried out: {error}"
                ))));
            }
        }
        Ok(Action::Return(text.len() as i64))
    }

    fn apply_order(&mut self, thread: &mut Thread, order: Order) -> io::Result<String> {
        let count = self.nodes.len() - 1;
        // The index 0 is the outside.
        let place = |node| {
            (node < count)
                .then(|| node + 1)
                .ok_or_else(|| io::Error::other("there is no such node"))
        };
        match order {
            Order::Start { node, directory } => {
                thread.node_of_child = Some(place(node)?);
                self.nodes[place(node)?].disk.directory = directory;
                self.nodes[place(node)?].listens = false;
                self.restore_power(place(node)?);
                self.observer.seen.starts.push((node, EPOCH + self.now));
            }
            Order::Cut { from, to, is_cut: true } => {
                self.close_shortcuts(Descriptor::is_internet);
                self.network.cuts.insert((place(from)?, place(to)?));
            }
            Order::Cut { from, to, is_cut: false } => {
                self.network.cuts.remove(&(place(from)?, place(to)?));
            }
            Order::Delay { node, delay_ms: 0 } => drop(self.network.delays.remove(&place(node)?)),
            Order::Delay { node, delay_ms } => {
                self.close_shortcuts(Descriptor::is_internet);
                self.network.delays.insert(place(node)?, length(delay_ms));
            }
            Order::Disconnect { node } => self.disconnect(place(node)?),
            Order::SlowDisk { node, delay_ms } => {
                self.close_shortcuts(|one| one.kind == Kind::File);
                self.nodes[place(node)?].disk_delay = length(delay_ms);
            }
            Order::Stall { node, longest_ms } => {
                self.nodes[place(node)?].longest_stall = length(longest_ms)
            }
            Order::Clock { node, offset_ms, drift_ppm } => {
                self.set_clocks(place(node)?, offset_ms.saturating_mul(MILLISECOND), drift_ppm);
            }
            Order::PowerLoss { node } => return self.lose_power(place(node)?),
            Order::Reboot { node } => {
                self.nodes[place(node)?].disk.write_back();
                return self.reboot(place(node)?);
            }
            Order::Corrupt { node } => {
                let node = &mut self.nodes[place(node)?];
                return Ok(node.disk.damage(&mut node.random)?.unwrap_or_default());
            }
            Order::BreakDisk { node, error } => self.nodes[place(node)?].disk_error = error,
            Order::Sync { node } => self.nodes[place(node)?].disk.write_back(),
            Order::Await { node, .. } if self.met_aim(place(node)?).is_some() => {
                return Ok("met".to_owned());
            }
            Order::Await { .. } => self.replace_aim(None),
            Order::Crashes => {
                return Ok(serde_json::to_string(&std::mem::take(&mut self.crashes))?);
            }
            Order::Listens { node } if self.nodes[place(node)?].listens => {
                return Ok("yes".to_owned());
            }
            Order::Listens { .. } => {}
            Order::Subjects => {
                return Ok(self.mailbox.subjects.iter().map(|one| format!("{one}\n")).collect());
            }
            Order::Test { latency_ms } => self.network.latency = Some(length(latency_ms)),
            Order::Reseed(seed) => {
                self.random.seed(seed);
                self.nodes.iter_mut().for_each(|node| node.random = self.random.fork());
            }
            Order::Tell(text) => {
                outside::tell(&Event::Message(text));
                return Ok(if outside::is_stop_requested() { STOP } else { "" }.to_owned());
            }
        }
        Ok(String::new())
    }

    /// Returns the TCP connections of a node with the other nodes, each with the node at its other end.
    fn connections(&mut self, node: usize) -> Vec<(Rc<Descriptor>, usize)> {
        let descriptors = self.descriptors_of(node);
        let with_peer = |socket: Rc<Descriptor>| {
            let peer = self.network.peer(&socket).filter(|peer| ![node, OUTSIDE].contains(peer))?;
            Some((socket, peer))
        };
        descriptors.into_iter().filter_map(with_peer).collect()
    }

    fn disconnect(&mut self, node: usize) {
        for (socket, _) in self.connections(node) {
            self.network.discard(&socket);
            self.report.has_hit_a_call = true;
        }
    }

    fn lose_power(&mut self, node: usize) -> io::Result<String> {
        self.remark_unfollowed_mappings(node);
        if self.liberties.contains(&Liberty::SilentPeers) {
            self.close_shortcuts(Descriptor::is_internet);
            let sockets = self.connections(node).into_iter().map(|(socket, _)| socket).collect();
            self.network.lose_power(node, sockets);
        }
        self.reboot(node)
    }

    /// Returns a line about each loss on the disk.
    fn reboot(&mut self, node: usize) -> io::Result<String> {
        self.processes_of(node).into_iter().for_each(|pid| self.kill_process(pid));
        Ok(self.nodes[node].reboot(self.now)?.join("\n"))
    }

    /// A peer that has heard nothing of a loss of power learns of it by its next packet. Keepalive would send one.
    fn restore_power(&mut self, node: usize) {
        if !self.network.powerless.remove(&node) {
            return;
        }
        let others = BTreeSet::from_iter(self.processes.values().map(|process| process.node));
        for other in others.into_iter().filter(|other| *other != OUTSIDE) {
            for (socket, peer) in self.connections(other) {
                if peer == node && getsockopt(&socket.file, sockopt::KeepAlive) == Ok(true) {
                    self.network.discard(&socket);
                }
            }
        }
    }

    /// Also moves the deadlines of the node's waiting threads.
    fn set_clocks(&mut self, node: usize, jump: Time, drift_ppm: i64) {
        self.nodes[node].clocks.set(jump, drift_ppm, self.now);
        for tid in self.waiting.all(|tid, _| self.threads[&tid].node == node) {
            if let Some(deadline) = self.threads[&tid].progress.deadline
                && let Some(mut wait) = self.waiting.remove(tid)
            {
                wait.until = self.nodes[node].clocks.when(deadline, self.now).or(Some(self.now));
                self.waiting.add(tid, wait);
            }
        }
    }
}

/// Converts a time of an order. The limit of about two years keeps sums from overflowing.
fn length(milliseconds: u64) -> Time {
    milliseconds.min(1 << 36) as Time * MILLISECOND
}
