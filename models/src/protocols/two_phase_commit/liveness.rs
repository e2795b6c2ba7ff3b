//! Two-phase commit and Paxos Commit after their faults have ended.

use checker::system::{Goal, Linked, Liveness, Pace, Renumbering, Running};
use stateright::actor::Id;

use super::Transaction;
use super::config::Agent;
use super::scopes::Variant;
use super::state::{Acceptor, Leading, State, Status, Timer};

/// The forms of atomic commit that the table of networks compares.
pub(super) const VARIANTS: &[registry::Variant] = &[
    registry::Variant { title: "Two-phase commit", scope: Some("small"), set: &[] },
    registry::Variant { title: "Paxos Commit", scope: Some("late-vote"), set: &[] },
];

impl Liveness<Transaction> for Transaction {
    fn goals(&self) -> Vec<Goal<Transaction>> {
        let statement =
            "every running participant commits or aborts, and does not hold its locks for ever";
        vec![Goal::settles(
            "no participant waits for ever",
            statement,
            |cluster: &Linked<'_, Transaction>| {
                let waits =
                    |(_, state)| matches!(status(state), Some(Status::Working | Status::Prepared));
                (!cluster.running().any(waits)).then_some(0)
            },
        )]
    }

    /// Lets a participant in doubt ask again and again, because its question no longer stays in flight.
    fn complete(&self, _: Id, Running { state, timers, .. }: &mut Running<Agent>) {
        let asks = self.bounds.variant == Variant::PresumedAbort
            && status(state) == Some(Status::Prepared);
        timers.extend(asks.then_some(Timer::Ask));
    }

    fn pace(&self, timer: &Timer) -> Pace {
        if matches!(timer, Timer::ByHand(_)) { Pace::Never } else { Pace::Patient }
    }

    fn renumber(&self, states: &mut [State], renumbering: &mut Renumbering) {
        let mut ballots = Vec::new();
        for state in states {
            let State::Participant(state) = state else { continue };
            if let Some(Acceptor { promised, accepted }) = state.log.acceptor.get_mut() {
                ballots.extend(
                    accepted.values_mut().map(|accepted| &mut accepted.ballot).chain([promised]),
                );
            }
            if let Some(Leading::Asking { reported, .. }) = state.leading.get_mut() {
                ballots.extend(reported.values_mut().map(|accepted| &mut accepted.ballot));
            }
        }
        renumbering.apply_in_turn("ballot", self.bounds.participants, ballots);
    }
}

/// Returns the status of a participant; `None` for the coordinator.
fn status(state: &State) -> Option<Status> {
    match state {
        State::Coordinator(_) => None,
        State::Participant(state) => Some(state.status()),
    }
}
