//! Table of the explorer: a row for each proposal number and a column for each acceptor. A cell
//! shows whether the acceptor has promised that number, and what it has accepted under it.

use std::collections::BTreeSet;

use super::Parliament;
use super::state::{Acceptor, Name, Number, State, Stored};
use registry::{Ballot, BallotCell, Picture, SystemStateOf};

/// The memory and the stable storage of one agent.
type Local = checker::system::Local<super::Agent>;

/// Returns the state of an acceptor. For a crashed acceptor, this is the state on stable storage.
fn acceptor(local: &Local) -> Acceptor {
    match (local.running.as_ref().map(|running| &running.state), &local.storage) {
        (Some(State::Acceptor(acceptor)), _) | (None, Some(Stored::Acceptor(acceptor))) => {
            acceptor.clone()
        }
        _ => Acceptor::default(),
    }
}

pub(super) fn picture(protocol: &Parliament, state: &SystemStateOf<super::BasicPaxos>) -> Picture {
    let acceptors: Vec<_> = (0..protocol.rules.acceptors).map(Name).collect();
    let now: Vec<_> = state.locals.iter().take(acceptors.len()).map(|l| acceptor(l)).collect();
    let history = &*state.aux;
    let mut numbers: BTreeSet<Number> = history.proposed.iter().map(|p| p.number).collect();
    numbers.extend(now.iter().flat_map(|known| [known.min_proposal, known.accepted_proposal]));
    numbers.extend(history.chosen.iter().map(|proposal| proposal.number));
    numbers.remove(&0);
    let row = |number: Number| {
        let of = |list: &mut dyn Iterator<Item = (Number, u8)>| -> Vec<String> {
            list.filter(|(known, _)| *known == number).map(|(_, value)| value.to_string()).collect()
        };
        let cells = now.iter().map(|now| {
            let accepted = (now.accepted_proposal == number).then_some(now.accepted_value);
            BallotCell {
                promised: now.min_proposal == number,
                refuses: now.min_proposal > number,
                accepted: accepted.map(|value| value.to_string()),
            }
        });
        Ballot {
            ballot: number.to_string(),
            proposed: of(&mut history.proposed.iter().map(|p| (p.number, p.value))),
            chosen: of(&mut history.chosen.iter().map(|p| (p.number, p.value))).pop(),
            cells: cells.collect(),
        }
    };
    let chosen: BTreeSet<_> = history.chosen.iter().map(|proposal| proposal.value).collect();
    Picture::Ballots {
        columns: acceptors.iter().map(|name| name.letter().to_string()).collect(),
        rows: numbers.into_iter().map(row).collect(),
        chosen: chosen.into_iter().map(|value| value.to_string()).collect(),
    }
}
