//! Explains a violation of a property of two-phase commit and Paxos Commit in one sentence, which names the
//! actors that cause the violation, and the steps in which they act.

use checker::system::{Course, Place, Returning, View, Witness};
use stateright::actor::Id;

use super::Transaction;
use super::config::COORDINATOR;
use super::properties::{
    after_calm, blocked, participant_without_vote, silent, undecided, unreported,
};
use super::state::{Decision, Participant, Participants, State, Status};

/// The path that is explained.
type Run<'a> = Course<'a, Transaction>;

pub(super) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    let (transaction, history) = (run.protocol, run.aux());
    let view = View { protocol: transaction, state: run.last() };
    match property {
        "atomicity" | "one outcome" => {
            let one = does(run, history.committed, Decision::Commit)?;
            Some(Witness::each([one, does(run, history.aborted, Decision::Abort)?]))
        }
        "commit needs every vote" => {
            let (places, said) = does(run, history.committed, Decision::Commit)?;
            let text = format!(
                " {said}, but {} has not voted to commit",
                participant_without_vote(transaction, history)?
            );
            Some(Witness::all(places).say(text))
        }
        "everybody decides when all are back" => {
            let id = undecided(&after_calm(&view, Returning::Everybody))?;
            Some(waits(run, id, ", even if all crashed actors restart and all messages arrive"))
        }
        "nobody is blocked while a majority is up"
        | "nobody is blocked without need"
        | "a participant is blocked" => {
            Some(waits(run, blocked(&view)?, " as long as no crashed actor restarts"))
        }
        "the client is told the outcome" => {
            let place = since_now(run, silent(&view)?, "knows the outcome or could decide");
            Some(Witness::of(place).say(" does not tell the client the outcome"))
        }
        "a finished commit leaves the log" => {
            let place = since_now(run, Id::from(COORDINATOR), "has received all messages");
            Some(Witness::of(place).say(" never forgets the commit, although all have received it"))
        }
        "damage by hand is reported" => {
            let place = since_now(run, unreported(&view)?, "learned the outcome");
            let text = " learned another outcome than the one that an operator chose for it, and the \
                        client is not told";
            Some(Witness::of(place).say(text))
        }
        _ => None,
    }
}

/// Names an actor with the step since which it has its present state.
fn since_now(run: &Run<'_>, id: Id, what: &str) -> Place {
    let now = run.last().state_of(id);
    run.since(id, what, |state| state.state_of(id) == now)
}

/// Finds the first step in which a participant committed or aborted, as `decision` says. `done` contains all
/// participants that have done this. If `done` is empty, finds the step in which the client was told this outcome.
/// Also returns a text that describes the step, such as "committed".
fn does(run: &Run<'_>, done: Participants, decision: Decision) -> Option<(Vec<Place>, String)> {
    let (status, said) = match decision {
        Decision::Commit => (Status::Committed, "committed"),
        Decision::Abort => (Status::Aborted, "aborted"),
    };
    let participants = done.iter().filter_map(|participant| did(run, participant, status));
    if let Some(place) = participants.min_by_key(|place| place.state) {
        return Some((vec![place], said.to_owned()));
    }
    let text = format!("told the client that the transaction is {said}");
    let place = run.made(&*text, |state| state.aux.told.contains(&decision));
    Some((vec![place], text))
}

/// Finds the step since which a participant has this status. If a crash has erased the status, finds the last
/// step in which the participant reached it.
fn did(run: &Run<'_>, participant: Participant, status: Status) -> Option<Place> {
    let what = if status == Status::Committed { "committed" } else { "aborted" };
    run.is(participant.index().into(), what, |state| is(state, status))
}

fn is(state: &State, status: Status) -> bool {
    matches!(state, State::Participant(state) if state.status() == status)
}

fn waits(run: &Run<'_>, id: Id, how_long: &str) -> Witness {
    let place = run.is(id, "voted to commit", |state| is(state, Status::Prepared));
    let place = place.unwrap_or_else(|| run.since(id, "waits", |_| true));
    Witness::of(place).say(format!(" cannot learn the outcome{how_long}"))
}
