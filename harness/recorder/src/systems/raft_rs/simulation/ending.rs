//! The end of a simulation: heals the faults, and reads the keys at one node after the other.

use super::{Event, MILLISECOND, Simulation};
use crate::final_reads::{self, Reader};
use crate::{Fault, Outcome, Request};

/// Time that simulated nodes get to recover. Their timers are ten times as fast as real ones.
const RECOVERY: u64 = final_reads::RECOVERY / 10;

impl Simulation<'_> {
    /// Ends the recording. Pending operations get an unknown outcome, and active faults end.
    pub(super) fn finish(&mut self) {
        self.output.progress.set_elapsed(self.now);
        for id in 0..self.operations.len() {
            if !self.operations[id].is_over {
                self.close(id as u64, &Outcome::Unknown("the recording ended".to_owned()));
            }
        }
        self.next_voter_down_ns = None;
        let reads = final_reads::are_due(self.output);
        for step in 0..self.steps.len() {
            if self.steps[step].fault != Fault::Wipe || reads && self.returning[step].is_empty() {
                self.end_step(step);
            }
        }
        if reads && self.plan.may_lag {
            let until = self.now + final_reads::CONVERGENCE;
            while let Some(event) = self.advance(until) {
                self.happen_after_workload(event);
            }
        }
        if reads {
            let (plan, output, recovered) = (self.plan, self.output, self.now + RECOVERY);
            let read = |node| {
                final_reads::read_all(&mut AtNode(self, node), plan, output, recovered).err()
            };
            let errors = (0..plan.nodes).map(read).collect();
            output.journal.read_finally(errors, crate::FinalReads::default(), &output.progress);
        }
        (0..self.steps.len()).for_each(|step| self.give_up(step));
    }

    /// Lets an event happen, unless it is a further call or fault.
    fn happen_after_workload(&mut self, event: Event) {
        if !matches!(event, Event::Call { .. } | Event::Moment(_)) {
            self.happen(event);
        }
    }
}

/// Does the final reads at the node with this index.
struct AtNode<'a, 'b>(&'a mut Simulation<'b>, usize);

impl Reader for AtNode<'_, '_> {
    fn now(&self) -> u64 {
        self.0.now
    }

    fn attempt(&mut self, request: Request) -> Result<Outcome, String> {
        let AtNode(simulation, node) = self;
        let (own, retry) =
            (simulation.send_request(0, *node, request), simulation.now + 20 * MILLISECOND);
        let mut reply = None;
        while let Some(event) = simulation.advance(u64::MAX) {
            let was_over = simulation.operations[own as usize].is_over;
            let is_done = was_over && (reply.is_some() || simulation.now >= retry);
            if let Event::Answer { operation, outcome } = &event
                && *operation == own
                && !was_over
            {
                reply.clone_from(outcome);
            }
            simulation.happen_after_workload(event);
            if is_done {
                break;
            }
        }
        let known = reply.filter(|reply| !matches!(reply, Outcome::Unknown(_)));
        known.ok_or_else(|| "the node refuses reads, or does not answer".to_owned())
    }
}
