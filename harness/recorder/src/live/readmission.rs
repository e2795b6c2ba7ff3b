//! Brings nodes back into the cluster after a fault has deleted their data. The necessary steps depend on the
//! system. Each node returns as soon as possible, and does not wait for others.

use super::NodeWithoutData;
use super::fault_injection::{DataState, FaultInjector};
use super::own_nodes::launcher;
use crate::fault_schedule::{DATA_LOST_AGAIN, NEW_CLUSTER};

impl FaultInjector<'_> {
    /// Tries to bring back the nodes whose data the fault `index` has deleted. When all of them are back,
    /// writes the fault to the recording.
    pub(super) fn readmit(&mut self, index: usize) {
        let Some(active) = &mut self.active[index] else { return };
        let away = std::mem::take(&mut active.away);
        if away.is_empty() {
            return;
        }
        let mut still_away = Vec::new();
        let mut note = String::new();
        for node in away {
            match self.bring_back(node) {
                Ok(how) if still_away.is_empty() => how.clone_into(&mut note),
                Ok(_) => {}
                Err(why) => {
                    note = format!(
                        "{} did not return to the cluster: {why}",
                        self.cluster.nodes[node].name
                    );
                    still_away.push(node);
                }
            }
        }
        let is_over = still_away.is_empty();
        if let Some(active) = &mut self.active[index] {
            (active.away, active.note) = (still_away, note);
        }
        if is_over {
            self.close(index);
        }
    }

    /// Stops bringing back `nodes`, because a new fault is about to delete their data again. If an earlier
    /// fault was not written to the recording only because of these nodes, writes it now.
    pub(super) fn forget(&mut self, nodes: &[usize]) {
        for index in 0..self.active.len() {
            let Some(active) = &mut self.active[index] else { continue };
            let before = active.away.len();
            active.away.retain(|node| !nodes.contains(node));
            if before > 0 && active.away.is_empty() {
                DATA_LOST_AGAIN.clone_into(&mut active.note);
                self.close(index);
            }
        }
    }

    /// Takes the next step to bring a node back. When the node is back, returns the note for the recording.
    /// Until then, returns an error that says why the node is not back yet.
    fn bring_back(&mut self, node: usize) -> Result<&'static str, String> {
        if self.data.iter().all(|data| *data == DataState::Lost) {
            self.data.fill(DataState::AllLost);
        }
        let launcher = launcher(self.server, self.plan);
        let how = match self.data[node] {
            DataState::Kept => return Ok(launcher.readmission()),
            DataState::Restarting(how) => return self.is_back(node, how),
            DataState::AllLost => {
                self.cluster.nodes[node].command.clone_from(&self.commands[node]);
                NEW_CLUSTER
            }
            DataState::Lost => {
                let has_data = |(other, endpoint): (usize, &String)| {
                    (self.data[other] == DataState::Kept).then(|| endpoint.clone())
                };
                let others = self.cluster.endpoints.iter().enumerate().filter_map(has_data);
                let lost =
                    NodeWithoutData { command: &self.commands[node], others: others.collect() };
                self.cluster.nodes[node].command = launcher.readmit(&lost)?;
                launcher.readmission()
            }
        };
        let process = &mut self.cluster.nodes[node];
        launcher.before_start(&process.directory).map_err(|error| error.to_string())?;
        process.start().map_err(|error| error.to_string())?;
        self.data[node] = DataState::Restarting(how);
        Err("the node was started, but was not ready yet".to_owned())
    }

    fn is_back(&mut self, node: usize, how: &'static str) -> Result<&'static str, String> {
        let process = &mut self.cluster.nodes[node];
        if let Some(end) = process.ended() {
            // The process ended before the node was ready. Its incomplete data must be deleted before the
            // next attempt.
            process.kill();
            let _ = process.wipe();
            self.data[node] = if how == NEW_CLUSTER { DataState::AllLost } else { DataState::Lost };
            return Err(format!("it {end}"));
        }
        if !launcher(self.server, self.plan).is_ready(node, &self.cluster.endpoints[node]) {
            return Err("the node was started, but was not ready yet".to_owned());
        }
        self.data[node] = DataState::Kept;
        Ok(how)
    }
}
