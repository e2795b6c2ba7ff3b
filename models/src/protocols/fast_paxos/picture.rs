//! Table of the explorer: a row for each round and a column for each acceptor. A cell shows whether
//! the acceptor participates in that round, and what it has voted for in it.

use std::collections::BTreeSet;

use super::Agents;
use super::state::{Acceptor, AcceptorState, Round, Stable, State};
use registry::{Ballot, BallotCell, Picture, SystemStateOf};

/// The memory and the stable storage of one agent.
type Local = checker::system::Local<super::Agent>;

/// Returns the state of an acceptor. For a crashed acceptor, this is the state on stable storage.
fn acceptor(local: &Local) -> AcceptorState {
    match (local.running.as_ref().map(|running| &running.state), &local.storage) {
        (Some(State::Acceptor(acceptor)), _) | (None, Some(Stable::Acceptor(acceptor))) => {
            *acceptor
        }
        _ => AcceptorState::default(),
    }
}

pub(super) fn picture(protocol: &Agents, state: &SystemStateOf<super::FastPaxos>) -> Picture {
    let quorums = protocol.quorums();
    let acceptors: Vec<_> = (0..quorums.acceptors).map(Acceptor).collect();
    let now: Vec<_> = acceptors.iter().map(|a| acceptor(&state.locals[a.index()])).collect();
    let history = &*state.aux;
    let mut rounds: BTreeSet<Round> = history.votes.iter().map(|votes| votes.round).collect();
    rounds.extend(now.iter().map(|acceptor| acceptor.rnd));
    rounds.extend(&history.opened);
    rounds.remove(&0);
    let row = |round: Round| {
        let votes = || history.votes.iter().filter(move |votes| votes.round == round);
        let cells = now.iter().map(|now| BallotCell {
            promised: now.rnd == round,
            refuses: now.rnd > round,
            accepted: now
                .vote
                .filter(|vote| vote.round == round)
                .map(|vote| vote.value.to_string()),
        });
        let chosen = history.chosen(&quorums).find(|votes| votes.round == round);
        let kind = if quorums.is_fast(round) { "fast" } else { "classic" };
        Ballot {
            ballot: format!("{round} ({kind})"),
            proposed: votes().map(|votes| votes.value.to_string()).collect(),
            chosen: chosen.map(|votes| votes.value.to_string()),
            cells: cells.collect(),
        }
    };
    let chosen: BTreeSet<_> = history.chosen(&quorums).map(|votes| votes.value).collect();
    Picture::Ballots {
        columns: acceptors.iter().map(|acceptor| acceptor.to_string()).collect(),
        rows: rounds.into_iter().map(row).collect(),
        chosen: chosen.into_iter().map(|value| value.to_string()).collect(),
    }
}
