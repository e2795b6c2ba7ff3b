//! Totem after its faults have ended. From then on, processors have all their timers. The token of a ring stops after a
//! few rotations, so that the processors come to rest; a ring on which it has got so far works.

use checker::fingerprint::fingerprint;
use checker::system::{Goal, Linked, Liveness, Pace, Renumbering, Running};
use stateright::actor::Id;

use super::Group;
use super::config::{ProcessorActor, next_member};
use super::state::{Body, Phase, Processor, State, Timer};

/// Number of rotations that the token makes after the last one that the scope allows. Recovery needs at most three.
const ROTATIONS: u8 = 5;

impl Liveness<Group> for Group {
    fn goals(&self) -> Vec<Goal<Group>> {
        let statement = "from some time on, each running processor stays on a ring \
                         whose token can reach all its members";
        vec![Goal::settles("a ring forms", statement, |cluster| {
            let rings: Vec<_> = cluster.running().map(|(_, state)| state.ring.id).collect();
            cluster
                .running()
                .all(|(id, state)| passes_token(cluster, id, state))
                .then(|| fingerprint(&rings) as u64)
        })]
    }

    fn actors(&self) -> Option<Vec<ProcessorActor>> {
        let mut actor = self.actor.clone();
        actor.bounds.resends = 1;
        actor.last_token = actor.bounds.passes + ROTATIONS * actor.bounds.processors;
        Some(vec![actor; self.actor.bounds.processors.into()])
    }

    fn complete(&self, _: Id, running: &mut Running<ProcessorActor>) {
        running.timers = vec![Timer::TokenLoss, Timer::Consensus, Timer::Resend];
    }

    fn pace(&self, timer: &Timer) -> Pace {
        if *timer == Timer::Resend { Pace::Often } else { Pace::Patient }
    }

    /// Lets only the timer of the present phase run, so that a processor that has just missed the token gives the
    /// others time to agree.
    fn expires(&self, cluster: &Linked<'_, Group>, processor: Id, timer: &Timer) -> bool {
        let gathers = cluster
            .state_of(processor)
            .is_some_and(|state| matches!(state.phase, Phase::Gather(_)));
        gathers == (*timer == Timer::Consensus)
    }

    fn renumber(&self, states: &mut [State], renumbering: &mut Renumbering) {
        let mut numbers = Vec::new();
        for State { highest_ring, phase, ring, old, delivered, .. } in states {
            // Forgets what the application was told, which grows with each ring and which no rule reads.
            delivered.clear();
            numbers.extend([highest_ring, &mut ring.id.number]);
            numbers.extend(old.as_mut().map(|old| &mut old.id.number));
            numbers.extend(
                ring.last.get_mut().and_then(Option::as_mut).map(|token| &mut token.ring.number),
            );
            if let Phase::Commit(ring) = phase {
                numbers.push(&mut ring.number);
            }
            for body in ring.packets.values_mut() {
                if let Body::Old { ring, .. } = body {
                    numbers.push(&mut ring.number);
                }
            }
        }
        renumbering.apply("number of the ring", numbers);
    }
}

/// Whether a processor works on its ring, and reaches the next member, which is on the same ring.
fn passes_token(cluster: &Linked<'_, Group>, id: Id, state: &State) -> bool {
    let next = Id::from(next_member(state.ring.members, Processor(usize::from(id) as u8)).index());
    let is_member = cluster.state_of(next).is_some_and(|other| other.ring.id == state.ring.id);
    state.phase == Phase::Operational && is_member && cluster.reaches(id, next)
}
