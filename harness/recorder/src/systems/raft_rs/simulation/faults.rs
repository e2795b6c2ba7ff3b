//! Begins and ends the faults of a simulated cluster.

use super::{Event, MILLISECOND, Simulation};
use crate::fault_schedule::{named, resolve};
use crate::links::{NetworkFault, described};
use crate::{Fault, Output, PlannedFault, Target};

/// Time in which a node that is cut off from the leader falls behind. Shorter than an election timeout.
const LAG: u64 = 30 * MILLISECOND;

impl Simulation<'_> {
    pub(super) fn leader(&self) -> Option<usize> {
        let leading = self.nodes.iter().enumerate();
        leading
            .filter_map(|(index, node)| Some((node.leads()?, index)))
            .max()
            .map(|(_, index)| index)
    }

    pub(super) fn begin_step(&mut self, index: usize) {
        let step = self.steps[index];
        if step.target == Target::Voter {
            self.next_voter_down_ns = Some(step.for_ms * MILLISECOND);
            return;
        }
        let leader = self.leader();
        let nodes = resolve(step.target, self.nodes.len(), leader, &mut self.random);
        self.output.progress.set_status(format!("{} {}", step.fault.name(), named(&nodes)));
        self.output.progress.report(step.begun(self.now, &nodes, leader));
        if step.fault == Fault::Wipe {
            self.forget(&nodes);
        }
        self.apply(&step, &nodes, true);
        let first = nodes[0];
        self.targets[index] = Some((nodes, self.now));
        if let Fault::Network(links) = step.fault {
            let mut damage = links.damage(self.nodes.len(), first, leader);
            if links.loses_leader() {
                self.after(LAG, Event::Break { step: index, damage: damage.split_off(1) });
            }
            self.add_damage(index, damage);
        }
    }

    /// Breaks more of the network, unless its fault `index` has ended.
    pub(super) fn add_damage(&mut self, index: usize, damage: Vec<NetworkFault>) {
        if self.targets[index].is_some() {
            self.apply_damage(&damage, true);
            self.damage[index].extend(damage);
        }
    }

    fn apply_damage(&mut self, damage: &[NetworkFault], is_begin: bool) {
        for damage in damage {
            match *damage {
                NetworkFault::Down(node) if is_begin => self.kill(node),
                NetworkFault::Down(node) => self.revive(node),
                NetworkFault::Cut(one, other) => {
                    self.cut_link(one, other, is_begin);
                    self.cut_link(other, one, is_begin);
                }
            }
        }
    }

    fn cut_link(&mut self, from: usize, to: usize, is_begin: bool) {
        let count = &mut self.cuts[from][to];
        *count = if is_begin { *count + 1 } else { count.saturating_sub(1) };
    }

    pub(super) fn end_step(&mut self, index: usize) {
        let step = self.steps[index];
        self.waiting_kills.retain(|waiting| *waiting != index);
        let Some((nodes, _)) = self.targets[index].clone() else { return };
        if step.fault == Fault::Wipe {
            self.returning[index] = nodes;
            return self.readmit(index);
        }
        self.apply(&step, &nodes, false);
        let damage = std::mem::take(&mut self.damage[index]);
        self.apply_damage(&damage, false);
        self.close_step(index, &described(&damage));
    }

    /// Writes the fault `index`, which has ended, to the recording, and removes it from the active faults.
    pub(super) fn close_step(&mut self, index: usize, note: &str) {
        let Some((nodes, since)) = self.targets[index].take() else { return };
        self.log(self.steps[index].fault.name(), &nodes, since, note);
        self.output.progress.set_status("");
    }

    pub(super) fn log(&mut self, what: &str, nodes: &[usize], since: u64, note: &str) {
        let Output { journal, progress, .. } = self.output;
        journal.fault(what, &named(nodes), (since, self.now), note, progress);
    }

    fn apply(&mut self, step: &PlannedFault, nodes: &[usize], is_begin: bool) {
        for &node in nodes {
            match step.fault {
                Fault::Kill | Fault::KillAfterAck | Fault::Wipe if is_begin => {
                    self.kill(node);
                    if step.fault == Fault::Wipe {
                        self.node_faults[node].is_empty = true;
                        self.node_faults[node].is_in_new_cluster = false;
                    }
                }
                Fault::Kill | Fault::KillAfterAck => self.revive(node),
                Fault::Pause if is_begin => self.node_faults[node].paused += 1,
                Fault::Pause => self.resume(node),
                Fault::Delay => {
                    let by = step.by_ms.unwrap_or(0) * MILLISECOND;
                    let late_by = &mut self.node_faults[node].late_by;
                    *late_by = if is_begin { *late_by + by } else { late_by.saturating_sub(by) };
                }
                Fault::Partition | Fault::Mute | Fault::Deaf => {
                    self.cut(step.fault, node, nodes, is_begin);
                }
                // The caller handles networks, and the simulation has no other kinds.
                _ => {}
            }
        }
    }

    fn resume(&mut self, node: usize) {
        self.node_faults[node].paused -= 1;
        if self.node_faults[node].paused == 0 {
            for input in std::mem::take(&mut self.backlogs[node]) {
                self.give(node, input);
            }
        }
    }

    fn cut(&mut self, fault: Fault, node: usize, nodes: &[usize], is_begin: bool) {
        for other in (0..self.nodes.len()).filter(|other| !nodes.contains(other)) {
            let links = [(fault != Fault::Deaf, node, other), (fault != Fault::Mute, other, node)];
            for (_, from, to) in links.into_iter().filter(|(is_cut, ..)| *is_cut) {
                self.cut_link(from, to, is_begin);
            }
        }
    }
}
