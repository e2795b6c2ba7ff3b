//! Carries out the orders of the first process.

use std::io::{self, Seek};
use std::os::unix::fs::FileExt;

use nix::errno::Errno;
use syscalls::Sysno;

use super::action::{Action, Answer};
use super::buffers::Buffers;
use crate::job::{Error, Event};
use crate::linux::clocks::{MILLISECOND, Time};
use crate::linux::descriptors::{Descriptor, Kind, errno};
use crate::linux::machine::{Aim, Machine};
use crate::linux::network::OUTSIDE;
use crate::linux::threads::Thread;
use crate::linux::{outside, procfs};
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
            Order::Disconnect { node } => self.disconnect(place(node)?)?,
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
            Order::PowerLoss { node } => {
                self.remark_unfollowed_mappings(place(node)?);
                self.processes_of(place(node)?).into_iter().for_each(|pid| self.kill_process(pid));
                return Ok(self.nodes[place(node)?].reboot(self.now)?.join("\n"));
            }
            Order::Sync { node } => self.nodes[place(node)?].disk.sync(|_| true),
            Order::Await { node, .. } if self.met_aim(place(node)?).is_some() => {
                return Ok("met".to_owned());
            }
            Order::Await { .. } => self.replace_aim(None),
            Order::Crashes => {
                return Ok(serde_json::to_string(&std::mem::take(&mut self.crashes))?);
            }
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

    fn disconnect(&mut self, node: usize) -> nix::Result<()> {
        for pid in self.processes_of(node) {
            for number in procfs::descriptors(pid) {
                let socket = self.descriptor(pid, number as u64)?;
                if self.network.peer(&socket).is_some_and(|peer| peer != node && peer != OUTSIDE) {
                    self.network.discard(&socket);
                    self.report.has_hit_a_call = true;
                }
            }
        }
        Ok(())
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
