//! Explains a violation of a property of Basic Paxos in one sentence, which names the actors that cause the
//! violation, and the steps in which they act.

use checker::system::{Course, Place, Witness};
use stateright::actor::Id;

use super::properties::{
    conflicting_choices, contradicted_choice, duplicate_number, learned_wrongly, never_put,
};
use super::state::{Message, Proposal, State};
use super::{Parliament, labels};
use registry::register_histories::{Call, Register, unexplained};

/// The path that is explained.
type Run<'a> = Course<'a, Parliament>;

pub(super) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    let history = run.aux();
    match property {
        "agreement" => {
            let both = conflicting_choices(history)?;
            let both = both.map(|one| (accepted(run, one), format!("accepted {}", under(one))));
            Some(Witness::each(both).say(": both values are chosen"))
        }
        "validity" => {
            let wrong = never_put(history)?;
            let text = format!(" proposed {}, but no client has put this value", wrong.value);
            Some(Witness::of(proposed(run, wrong)).say(text))
        }
        "one value per number" => {
            let both = duplicate_number(history)?;
            let both =
                both.map(|one| (vec![proposed(run, one)], format!("proposed {}", under(one))));
            Some(Witness::each(both))
        }
        "a chosen value stays chosen" => {
            let [chosen, later] = contradicted_choice(history)?;
            Some(Witness::each([
                (
                    accepted(run, chosen),
                    format!("accepted {}, so this value is chosen", under(chosen)),
                ),
                (vec![proposed(run, later)], format!("proposed {}", under(later))),
            ]))
        }
        "a learner learns only a chosen value" => {
            let (id, state) = run.who(|_, state| learned_wrongly(state, history).is_some())?;
            let value = learned_wrongly(state, history)?;
            let place = run.is(id, format!("learned {value}"), |now| now == state)?;
            Some(Witness::of(place).say(format!(
                " believes that {value} is chosen, but no majority has accepted it under one number"
            )))
        }
        "linearizability" => {
            unexplained(&history.register, Register::WriteOnce, |name, call, read| {
                let answer = match call {
                    Call::Put(value) => Message::PutOk { value },
                    Call::Get => Message::GetOk { value: read.unwrap_or_default() },
                };
                let text = labels::message(&answer);
                (run.made(&*text, |state| state.aux.register.has_returned(name)), text)
            })
        }
        _ => None,
    }
}

/// Describes a proposal in words: "7 under number 5".
fn under(proposal: Proposal) -> String {
    format!("{} under number {}", proposal.value, proposal.number)
}

fn proposed(run: &Run<'_>, proposal: Proposal) -> Place {
    let what = format!("proposed {}", under(proposal));
    run.made(what, |state| state.aux.proposed.contains(&proposal))
}

/// Finds every acceptor that has ever accepted this proposal, with the step in which it did.
/// Acceptors that have forgotten or overwritten the proposal since are included.
fn accepted(run: &Run<'_>, proposal: Proposal) -> Vec<Place> {
    let acceptors = 0..usize::from(run.protocol.rules.acceptors);
    let places = acceptors.filter_map(|index| {
        run.is(Id::from(index), format!("accepted {}", under(proposal)), |state| {
            let State::Acceptor(acceptor) = state else { return false };
            (acceptor.accepted_proposal, acceptor.accepted_value)
                == (proposal.number, proposal.value)
        })
    });
    places.collect()
}
