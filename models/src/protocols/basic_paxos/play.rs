//! Basic Paxos in the explorer's free play.

use checker::system::{Linked, Pace};
use stateright::actor::Id;

use super::algorithm::Role;
use super::state::{Phase, State, Timer};
use super::{AcceptorRule, Bounds, Numbering, Parliament};
use registry::play::{Badge, FreePlay, MOST_IN_PLAY, Settings};

/// Bound on gets. The check of linearizability has room for 64 operations.
const MOST_GETS: u8 = 50;

/// How Basic Paxos runs in the explorer's free play.
pub(super) struct Play;

impl FreePlay<Parliament, Bounds> for Play {
    fn bounds(&self) -> Bounds {
        Bounds {
            numbers: MOST_IN_PLAY,
            commands: MOST_GETS,
            crashes: MOST_IN_PLAY,
            restarts: MOST_IN_PLAY,
            losses: MOST_IN_PLAY,
            downtime: 1,
            ..Bounds::default()
        }
    }

    fn choices(&self) -> &'static [(&'static str, &'static [&'static str])] {
        &[("acceptors", &["3", "4", "5"]), ("proposers", &["2", "3"])]
    }

    fn advice(&self) -> &'static str {
        "P1 proposes 8. Let P2 propose 7 before or after an acceptor has accepted, and see which value it sends. A \
         message that cannot arrive is lost. A command reads the value from a proposer that is done."
    }

    fn settings_for(&self, _: &str, found_in: &Bounds) -> Option<Settings> {
        Some(match found_in {
            Bounds { acceptor: AcceptorRule::AnswersAlways, .. } => {
                &[("acceptor", "answers-always")]
            }
            Bounds { numbering: Numbering::Shared, .. } => &[("numbering", "shared")],
            Bounds { learners: 1, .. } => &[("learners", "1"), ("proposers", "2")],
            _ => &[],
        })
    }

    fn tolerates_loss(&self) -> bool {
        true
    }

    /// Only the first proposer begins by itself, so that the player decides when the others interfere.
    fn urgency(&self, cluster: &Linked<'_, Parliament>, actor: Id, _: &Timer) -> Pace {
        let is_first = matches!(cluster.protocol.rules.role(actor.into()), Role::Proposer(0));
        match cluster.state_of(actor) {
            Some(State::Proposer(proposer)) if is_first || proposer.number > 0 => Pace::Patient,
            _ => Pace::Never,
        }
    }

    fn badge(&self, state: &State) -> Badge {
        match state {
            State::Acceptor(own) => Badge::new("acceptor", ("promise", own.min_proposal), false),
            State::Learner(own) => {
                Badge::new("learner", ("value", own.learned.unwrap_or(0)), false)
            }
            State::Proposer(own) => {
                let (role, has_quorum) = match own.phase {
                    Phase::Idle => ("proposer", false),
                    Phase::Preparing { .. } => ("preparing", false),
                    Phase::Accepting { .. } => ("proposing", true),
                    Phase::Done { .. } => ("done", true),
                };
                Badge::new(role, ("number", own.number), has_quorum)
            }
        }
    }

    fn are_linked(&self, parliament: &Parliament, one: usize, other: usize) -> bool {
        let is_acceptor = |index| matches!(parliament.rules.role(index), Role::Acceptor(_));
        is_acceptor(one) != is_acceptor(other)
    }
}
