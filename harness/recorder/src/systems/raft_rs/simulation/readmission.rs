//! Brings back nodes that have lost their disks.
//!
//! A node without its disk cannot keep its ID: it has forgotten what it has acknowledged, and the library
//! panics in a node that learns of a committed entry which is not in its log. Therefore the simulation does
//! what an operator would do. The leader removes the old member and adds a new one, which receives the log
//! from its beginning. If all nodes have lost their disks, there is no leader, and the nodes start a new
//! cluster.

use raft::eraftpb::{ConfChange, ConfChangeType};

use super::{Event, MILLISECOND, Simulation};
use crate::fault_schedule::{DATA_LOST_AGAIN, Moment, NEW_CLUSTER, READMITTED, RECORDING_ENDED};
use crate::systems::raft_rs::node::Input;

/// Interval at which to check whether a member has been removed or added.
const CHECK_INTERVAL: u64 = 20 * MILLISECOND;

impl Simulation<'_> {
    /// Tries to bring back the nodes whose disks the fault `step` of the schedule has deleted. If some of
    /// them are not back yet, schedules another attempt. Otherwise, writes the fault to the recording.
    pub(super) fn readmit(&mut self, step: usize) {
        let Some((nodes, _)) = self.targets[step].clone() else { return };
        if self.node_faults.iter().all(|faults| faults.is_empty) {
            self.begin_new_cluster();
        }
        for &node in &nodes {
            if self.returning[step].contains(&node) && self.is_admitted(node) {
                self.returning[step].retain(|other| *other != node);
                self.revive(node);
            }
        }
        if self.returning[step].is_empty() {
            let is_in_new_cluster =
                nodes.iter().any(|node| self.node_faults[*node].is_in_new_cluster);
            self.close_step(step, if is_in_new_cluster { NEW_CLUSTER } else { READMITTED });
        } else {
            self.after(CHECK_INTERVAL, Event::Readmit { step });
        }
    }

    /// Schedules the beginning or end of a fault again if it is not due yet, and returns whether it has. A fault waits
    /// until the nodes of a wipe that has ended are back, unless the schedule lets faults overlap.
    pub(super) fn postpone(&mut self, moment: Moment) -> bool {
        let due = moment.at_ms * MILLISECOND + self.late;
        let mut active =
            (0..self.targets.len()).filter(|step| self.targets[*step].is_some()).peekable();
        let waits = moment.is_begin
            && due <= self.now
            && active.peek().is_some()
            && active.all(|step| !self.returning[step].is_empty());
        let wait = if waits { CHECK_INTERVAL } else { due.saturating_sub(self.now) };
        self.late += if waits { CHECK_INTERVAL } else { 0 };
        if wait > 0 {
            self.after(wait, Event::Moment(moment));
        }
        wait > 0
    }

    /// Stops bringing back `nodes`, because a new fault is about to delete their disks again. If an earlier
    /// fault was not written to the recording only because of these nodes, writes it now.
    pub(super) fn forget(&mut self, nodes: &[usize]) {
        for step in 0..self.returning.len() {
            for &node in nodes {
                if let Some(place) = self.returning[step].iter().position(|other| *other == node) {
                    self.returning[step].remove(place);
                    self.node_faults[node].down -= 1;
                    if self.returning[step].is_empty() {
                        self.close_step(step, DATA_LOST_AGAIN);
                    }
                }
            }
        }
    }

    /// Returns whether a node that has lost its disk can be started, because the cluster has replaced it by a
    /// new member. If not, asks the leader for the next step: to remove the old member, or to add the new
    /// one.
    fn is_admitted(&mut self, node: usize) -> bool {
        if !self.node_faults[node].is_empty {
            return true;
        }
        let Some(leader) = self.leader().filter(|leader| self.node_faults[*leader].paused == 0)
        else {
            return false;
        };
        let old = self.nodes[node].id();
        let new = *self.node_faults[node].successor.get_or_insert_with(|| {
            self.members += 1;
            self.members
        });
        let (kind, member) = if self.nodes[leader].knows(old) {
            (ConfChangeType::RemoveNode, old)
        } else if !self.nodes[leader].knows(new) {
            (ConfChangeType::AddNode, new)
        } else {
            self.nodes[node].replace(new, None);
            self.node_faults[node].is_empty = false;
            self.node_faults[node].successor = None;
            return true;
        };
        let mut change = ConfChange::default();
        change.set_change_type(kind);
        change.node_id = member;
        self.give(leader, Input::Change(change));
        false
    }

    /// Starts a new cluster of all nodes, because none of them has any data left.
    fn begin_new_cluster(&mut self) {
        let first = self.members + 1;
        self.members += self.nodes.len() as u64;
        let voters: Vec<u64> = (first..=self.members).collect();
        for (node, id) in voters.iter().enumerate() {
            self.nodes[node].replace(*id, Some(&voters));
            self.node_faults[node].is_empty = false;
            self.node_faults[node].successor = None;
            self.node_faults[node].is_in_new_cluster = true;
        }
    }

    /// Writes the fault `step` to the recording, with the reason why some of its nodes did not come back.
    /// Called when the recording ends.
    pub(super) fn give_up(&mut self, step: usize) {
        let is_late = self.returning[step].is_empty() || self.leader().is_some();
        let why = if is_late {
            RECORDING_ENDED
        } else {
            "did not return to the cluster: the other nodes had no leader"
        };
        self.close_step(step, why);
    }
}
