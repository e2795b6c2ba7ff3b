//! Explains a violation of a property of Multi-Paxos in one sentence, which names the servers that cause the
//! violation, and the steps in which they act.

use checker::system::{Course, Place, Witness};
use stateright::actor::Id;

use super::ghost_history::Proposal;
use super::properties::{
    conflicting_choices, contradicted_choice, duplicate_number, executed_twice, has_no_gap,
    learned_wrongly, never_issued, stuck,
};
use super::state::{State, Vote};
use super::{Cluster, labels};
use registry::register_histories::{Call, Register, unexplained};

/// The path that is explained.
type Run<'a> = Course<'a, Cluster>;

pub(super) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    let history = run.aux();
    match property {
        "agreement" => {
            let both = conflicting_choices(history)?;
            let both = both.map(|one| (accepted(run, one), format!("accepted {}", text(one))));
            Some(Witness::each(both).say(": both values are chosen"))
        }
        "one value per ballot" => {
            let both = duplicate_number(history)?;
            let both =
                both.map(|one| (vec![proposed(run, one)], format!("proposed {}", text(one))));
            Some(Witness::each(both))
        }
        "validity" => {
            let wrong = never_issued(history)?;
            let text = format!(" proposed {}, but no client has sent this command", text(wrong));
            Some(Witness::of(proposed(run, wrong)).say(text))
        }
        "a chosen command survives a change of leader" => survives(run),
        "only what is chosen is learned" => learned(run),
        "no gap in what is applied" => gap(run),
        "applied prefixes agree" => prefixes(run),
        "at-most-once execution" => executions(run),
        "every server can take over" => {
            let id = stuck(run.last())?;
            let place = run.since(id, "cannot take over", |state| stuck(state) == Some(id));
            Some(Witness::of(place).say(" does not lead, and will never begin a ballot again"))
        }
        "linearizability" => {
            unexplained(&history.clients, Register::ReadWrite, |number, call, read| {
                let text = match call {
                    Call::Put(_) => labels::command(number),
                    Call::Get => {
                        format!("{} = {}", labels::command(number), read.unwrap_or_default())
                    }
                };
                (run.made(&*text, |state| state.aux.clients.has_returned(number)), text)
            })
        }
        _ => None,
    }
}

/// Describes a proposal in words: "a in instance 1 and ballot 2".
fn text(Proposal { instance, ballot, value, .. }: &Proposal) -> String {
    format!("{} in instance {instance} and ballot {ballot}", labels::value(*value))
}

fn proposed(run: &Run<'_>, proposal: &Proposal) -> Place {
    run.made(format!("proposed {}", text(proposal)), |state| {
        state.aux.proposals.iter().any(|known| is_same(known, proposal))
    })
}

fn is_same(one: &Proposal, other: &Proposal) -> bool {
    let key = |proposal: &Proposal| (proposal.instance, proposal.ballot, proposal.value);
    key(one) == key(other)
}

/// Finds every server that has ever accepted this proposal, with the step in which it did. Servers
/// that have forgotten or replaced the proposal since then are included.
///
/// With atomic rounds, a timeout or command and all messages that follow from it are one step, in which a proposal
/// can be both accepted and chosen. Servers that know the chosen value no longer store the accepted proposal, so
/// no state shows which servers have accepted it. In this case, the function returns only the server that began
/// the round.
fn accepted(run: &Run<'_>, proposal: &Proposal) -> Vec<Place> {
    let vote = Vote { ballot: proposal.ballot, value: proposal.value };
    let what = format!("accepted {}", text(proposal));
    let servers = (0..usize::from(run.protocol.bounds.servers)).map(Id::from);
    let has_accepted =
        |state: &State| state.persistent.accepted.get(&proposal.instance) == Some(&vote);
    let mut places: Vec<_> =
        servers.filter_map(|server| run.is(server, &*what, has_accepted)).collect();
    if places.is_empty() {
        let is_chosen = |known: &Proposal| known.is_chosen && is_same(known, proposal);
        places.push(run.made(what, |state| state.aux.proposals.iter().any(is_chosen)));
    }
    places
}

fn survives(run: &Run<'_>) -> Option<Witness> {
    let (id, state) = run.who(|_, state| contradicted_choice(state, run.aux()).is_some())?;
    let chosen = contradicted_choice(state, run.aux())?;
    let ballot = state.persistent.promised;
    let leader = run.is(id, format!("leads ballot {ballot}"), |state| {
        state.is_leading() && state.persistent.promised == ballot
    })?;
    let first = Witness::all(accepted(run, chosen))
        .say(format!(" accepted {}, so this value is chosen, and ", text(chosen)));
    Some(first.and(leader).say(format!(" leads ballot {ballot}, but has not adopted this value")))
}

fn learned(run: &Run<'_>) -> Option<Witness> {
    let (id, state) = run.who(|_, state| learned_wrongly(state, run.aux()).is_some())?;
    let (instance, value) = learned_wrongly(state, run.aux())?;
    let what = format!("that {} is chosen in instance {instance}", labels::value(value));
    let place = run.is(id, format!("believes {what}"), |state| {
        state.persistent.chosen.get(&instance) == Some(&value)
    })?;
    Some(
        Witness::of(place)
            .say(format!(" believes {what}, but no majority has accepted it in one ballot")),
    )
}

fn gap(run: &Run<'_>) -> Option<Witness> {
    let (id, state) = run.who(|_, state| !has_no_gap(state))?;
    let applied = labels::values(state.machine.applied.iter().copied());
    let place = run.is(id, format!("applied {applied}"), |state| !has_no_gap(state))?;
    Some(Witness::of(place).say(format!(" has applied {applied}, but skipped an instance")))
}

fn prefixes(run: &Run<'_>) -> Option<Witness> {
    let value = |state: &State, at: usize| state.machine.applied.get(at).map(|(_, value)| *value);
    let apart = |one: &State, other: &State| {
        (0..one.machine.applied.len()).find(|&at| {
            let both = value(one, at).zip(value(other, at));
            both.is_some_and(|(one, other)| one != other)
        })
    };
    let both = run.pair(|(_, one), (_, other)| apart(one, other).is_some())?;
    let [(_, one), (_, other)] = both;
    let at = apart(one, other)?;
    let says = |(id, state)| {
        let known = value(state, at)?;
        let what = format!("applied {} at position {}", labels::value(known), at + 1);
        let place = run.is(id, &*what, |state| value(state, at) == Some(known))?;
        Some((vec![place], what))
    };
    Some(Witness::each([says(both[0])?, says(both[1])?]))
}

fn executions(run: &Run<'_>) -> Option<Witness> {
    let (id, state) = run.who(|_, state| executed_twice(state).is_some())?;
    let command = labels::command(executed_twice(state)?);
    let place =
        run.is(id, format!("executed {command} again"), |state| executed_twice(state).is_some())?;
    Some(Witness::of(place).say(format!(" executed \"{command}\" again")))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::super::MultiPaxos;
    use super::super::state::{Servers, Value};
    use super::*;
    use crate::protocols::shared::test_violation_explanation::witness;

    #[test]
    fn witness_names_a_proposed_command_that_no_client_has_issued() {
        let said = witness(&MultiPaxos, "small", "validity", |state| {
            Arc::make_mut(&mut state.aux).proposals.push(Proposal {
                instance: 1,
                ballot: 1,
                value: Value::Command(3),
                is_chosen: false,
                accepted_by: Servers::default(),
            });
        });
        assert_eq!(
            said,
            "0 (1) proposed c in instance 1 and ballot 1, but no client has sent this command"
        );
    }

    #[test]
    fn witness_names_a_server_without_a_timer() {
        let said = witness(&MultiPaxos, "takeovers", "every server can take over", |state| {
            let server = Arc::make_mut(&mut state.locals[1]);
            server.running.as_mut().expect("it runs").timers.clear();
        });
        assert_eq!(said, "1 (1) does not lead, and will never begin a ballot again");
    }
}
