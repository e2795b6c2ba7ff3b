//! Invariants about single steps of elections and discovery. A server that breaks one loses no data, but keeps the
//! others waiting until a timeout, and the state after the step looks like one with a late message.

use checker::system::{Cause, Step};
use serde::Serialize;

use super::Ensemble;
use super::bugs::SeededBug;
use super::scopes::Elections;
use super::state::{Learner, Message, Name, Role, Standing, State, Vote};

/// A rule that a step can break.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Rule {
    /// A new epoch is later than the promises that its leader knows.
    LaterEpoch,
    /// A server counts each vote of its round, and keeps none that is worse.
    BestVote,
}

impl Rule {
    /// Whether [`Rule::BestVote`] applies. Seeded bugs that order votes otherwise are there to show their harm.
    pub(super) fn judges_votes(ensemble: &Ensemble) -> bool {
        ensemble.bounds.election == Elections::Votes
            && !matches!(ensemble.bug, Some(SeededBug::NoZxidCompared | SeededBug::TiesNotBroken))
    }

    /// Returns the name of the invariant, its statement, and what a server has done that breaks it.
    pub(super) fn texts(self) -> [&'static str; 3] {
        match self {
            Rule::LaterEpoch => [
                "a new epoch is later than all promises",
                "a leader proposes an epoch that none of the servers in its quorum has promised yet",
                "proposed an epoch that one of its followers can no longer promise",
            ],
            Rule::BestVote => [
                "every vote counts",
                "a server without a leader counts each vote of its round, and votes for no worse server than \
                 itself, its earlier choice, or that of a rival",
                "ignored a vote, or kept the worse of two",
            ],
        }
    }
}

/// Returns the rule that a step breaks.
pub(super) fn broken_rule(ensemble: &Ensemble, step: &Step<'_, Ensemble>) -> Option<Rule> {
    let (before, after) = (step.before?, step.after?);
    let Cause::Message { from, message } = step.cause else { return None };
    match *message {
        Message::CEpoch { accepted_epoch } => {
            let Role::Leading { epoch: Some(epoch), .. } = after.role else { return None };
            let is_promised =
                |one: &Learner| matches!(one, Learner::Connected(old) if *old >= epoch);
            let by_another = match &before.role {
                Role::Leading { epoch: Some(_), .. } => return None,
                Role::Leading { learners, .. } => learners.iter().any(is_promised),
                _ => false,
            };
            (by_another || accepted_epoch >= epoch).then_some(Rule::LaterEpoch)
        }
        Message::Notification { round, vote, standing } if after.role == Role::Looking => {
            let (old, new) = (before.election.as_ref()?, after.election.as_ref()?);
            if round != new.round || !Rule::judges_votes(ensemble) {
                return None;
            }
            let earlier = old.vote.filter(|_| old.round == round).or(Some(own_vote(step, after)));
            let best = earlier.max((standing == Standing::Looking).then_some(vote));
            (new.received[usize::from(from)] != Some(vote) || new.vote < best)
                .then_some(Rule::BestVote)
        }
        _ => None,
    }
}

fn own_vote(step: &Step<'_, Ensemble>, state: &State) -> Vote {
    let (epoch, zxid) = state.freshness();
    Vote { epoch, zxid, leader: Name::of(step.actor) }
}
