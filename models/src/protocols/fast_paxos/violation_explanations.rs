//! Explains a violation of a property of Fast Paxos in one sentence, which names the agents that cause the
//! violation, and the steps in which they act.

use checker::system::{Course, Place, View, Witness};
use stateright::actor::Id;

use super::Agents;
use super::ghost_history::Votes;
use super::properties::{
    collided_classic, conflicting_choices, contradicted_choice, forgotten, learned_wrongly,
    never_proposed, stuck_coordinator, votes_above_promise,
};
use super::state::{Acceptor, State, Vote};

/// The path that is explained.
type Run<'a> = Course<'a, Agents>;

pub(super) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    let (agents, history) = (run.protocol, run.aux());
    match property {
        "agreement" => {
            let both = conflicting_choices(agents, history)?;
            Some(
                Witness::each(both.map(|votes| voted_so(run, votes)))
                    .say(": both values are chosen"),
            )
        }
        "validity" => {
            let votes = never_proposed(agents, history)?;
            let text = format!(" voted {}, but nobody has proposed this value", text(votes));
            Some(Witness::all(voted_so(run, votes).0).say(text))
        }
        "a chosen value stays chosen" => {
            let [chosen, later] = contradicted_choice(agents, history)?;
            let (voters, text) = voted_so(run, chosen);
            Some(Witness::each([
                (voters, format!("{text}, so this value is chosen")),
                voted_so(run, later),
            ]))
        }
        "votes that chose are kept" => kept(run),
        "a learner learns only a chosen value" => {
            let wrong = |state: &State| learned_wrongly(agents, state, history);
            let (id, state) = run.who(|_, state| wrong(state).is_some())?;
            let value = wrong(state)?;
            let place = run.is(id, format!("learned {value}"), |now| now == state)?;
            Some(Witness::of(place).say(format!(
                " believes that {value} is chosen, but no quorum has voted for it in one round"
            )))
        }
        "one value per classic round" => {
            let round = collided_classic(agents, history)?;
            let votes: Vec<_> = history.votes.iter().filter(|votes| votes.round == round).collect();
            let [one, other] = *votes.first_chunk()?;
            Some(Witness::each([voted_so(run, *one), voted_so(run, *other)]))
        }
        "one vote per acceptor and round" => voted_twice(run),
        "no vote is above the promise" => above_promise(run),
        "a coordinator alone gets a value chosen" => {
            let id = stuck_coordinator(&View { protocol: agents, state: run.last() })?;
            let now = run.last().state_of(id);
            let place = run.since(id, "cannot continue", |state| state.state_of(id) == now);
            Some(
                Witness::of(place)
                    .say(" never learns a value, although a quorum of acceptors runs"),
            )
        }
        _ => None,
    }
}

/// Describes a vote in words: "for a in round 2".
fn text(Votes { round, value, .. }: Votes) -> String {
    format!("for {value} in round {round}")
}

/// Returns the acceptors that have cast these votes, each with the step in which it voted, and a
/// text such as "voted for a in round 2". The result includes acceptors that have forgotten or
/// replaced their vote since then.
fn voted_so(run: &Run<'_>, votes: Votes) -> (Vec<Place>, String) {
    let voters = votes.voters.iter().map(|acceptor| voted(run, votes, acceptor));
    (voters.collect(), format!("voted {}", text(votes)))
}

fn voted(run: &Run<'_>, votes: Votes, acceptor: Acceptor) -> Place {
    run.since(Id::from(acceptor.index()), format!("voted {}", text(votes)), |state| {
        let mut known = state.aux.votes.iter();
        known.any(|known| {
            (known.round, known.value) == (votes.round, votes.value)
                && known.voters.contains(acceptor)
        })
    })
}

fn kept(run: &Run<'_>) -> Option<Witness> {
    let lost = |id, state: &State| forgotten(run.protocol, id, state, run.aux());
    let (id, state) = run.who(|id, state| lost(id, state).is_some())?;
    let votes = lost(id, state)?;
    let (voters, text) = voted_so(run, votes);
    let place = run.is(id, "lost its vote", |now| lost(id, now).is_some())?;
    Some(Witness::each([
        (voters, format!("{text}, so this value is chosen")),
        (vec![place], "has lost its vote".to_owned()),
    ]))
}

fn voted_twice(run: &Run<'_>) -> Option<Witness> {
    let votes = &run.aux().votes;
    let pairs = votes.iter().flat_map(|one| votes.iter().map(move |other| (one, other)));
    let mut rivals =
        pairs.filter(|(one, other)| one.round == other.round && one.value < other.value);
    let (acceptor, both) = rivals.find_map(|(one, other)| {
        let acceptor = one.voters.iter().find(|acceptor| other.voters.contains(*acceptor))?;
        Some((acceptor, [*one, *other]))
    })?;
    let both = both.map(|one| (vec![voted(run, one, acceptor)], format!("voted {}", text(one))));
    Some(Witness::each(both))
}

fn above_promise(run: &Run<'_>) -> Option<Witness> {
    let (id, state) = run.who(|_, state| votes_above_promise(state))?;
    let acceptor = state.acceptor()?;
    let Vote { round, .. } = acceptor.vote?;
    let place = run.is(id, format!("voted in round {round}"), votes_above_promise)?;
    let text = format!(
        " has voted in round {round}, but the last round that it has joined is {}",
        acceptor.rnd
    );
    Some(Witness::of(place).say(text))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::super::FastPaxos;
    use super::super::state::{AcceptorState, Acceptors, Value};
    use super::*;
    use crate::protocols::shared::test_violation_explanation::witness;

    #[test]
    fn witness_names_votes_for_two_values_in_one_classic_round() {
        let said = witness(&FastPaxos, "small", "one value per classic round", |state| {
            let votes = [(1, 0), (2, 1)].map(|(value, acceptor)| Votes {
                round: 2,
                value: Value(value),
                voters: Acceptors::only(Acceptor(acceptor)),
            });
            Arc::make_mut(&mut state.aux).votes.extend(votes);
        });
        assert_eq!(said, "2 (1) voted for a in round 2, and 3 (1) voted for b in round 2");
    }

    #[test]
    fn witness_names_a_vote_in_a_later_round_than_the_promised_one() {
        let said = witness(&FastPaxos, "small", "no vote is above the promise", |state| {
            let running = &mut Arc::make_mut(&mut state.locals[2]).running;
            let vote = Some(Vote { round: 2, value: Value(1) });
            running.as_mut().expect("an acceptor").state =
                State::Acceptor(AcceptorState { rnd: 1, vote });
        });
        assert_eq!(said, "2 (1) has voted in round 2, but the last round that it has joined is 1");
    }
}
