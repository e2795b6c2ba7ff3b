//! The last steps that have changed what an invariant reads, and the steps that have led to the last one.

use super::Mark;
use super::run::{Run, quoted};
use crate::adapter::shown::Shown;
use crate::model::invariants::{
    AGREEMENT, ELECTION_SAFETY, LEADER_COMPLETENESS, LINEARIZABILITY, LOG_MATCHING, ON_A_QUORUM,
    STATE_MACHINE_SAFETY,
};

/// Largest number of changed fields that a mark names.
const MOST_FIELDS: usize = 2;

/// Returns the steps that contribute to the violation of an invariant, the closest first.
pub(super) fn to(invariant: &str, run: &Run) -> Vec<Mark> {
    let elections = Vec::from_iter(run.backwards().filter(|step| is_election(run, *step)));
    let election = |age: usize| elections.get(age).map(|step| election(run, *step));
    let vote = |age: usize| deciding_vote(run, *elections.get(age)?);
    let read = match invariant {
        ELECTION_SAFETY | LOG_MATCHING => vec![vote(0), election(1), vote(1)],
        LEADER_COMPLETENESS => vec![last_commit(run), vote(0)],
        STATE_MACHINE_SAFETY | AGREEMENT | ON_A_QUORUM => vec![last_commit(run)],
        LINEARIZABILITY => vec![vote(0)],
        _ => vec![last_record(run), same_field_elsewhere(run)],
    };
    read.into_iter().chain([last_sender(run), first_cause(run)]).flatten().collect()
}

fn is_election(run: &Run, step: usize) -> bool {
    let leads = |state| run.shown(state, run.actor(step)).leads();
    leads(step).is_some() && leads(step) != leads(step - 1)
}

fn election(run: &Run, step: usize) -> Mark {
    let term = run.shown(step, run.actor(step)).term.unwrap_or_default();
    Mark { step, what: format!("became leader of term {term}") }
}

fn deciding_vote(run: &Run, election: usize) -> Option<Mark> {
    let leader = &run.event(election).actor;
    let deed = format!("sent the message that made {leader} leader in step {election}");
    Some(with_changes(run, run.sent_in(election)?, &deed))
}

/// Marks the last step before the violation that has decided something new.
fn last_commit(run: &Run) -> Option<Mark> {
    let decided = |shown: &Shown| shown.commit_index.or(shown.progress());
    let step = run.backwards().skip(1).find(|step| {
        let so_far = (0..*step).flat_map(|state| run.all_shown(state)).filter_map(decided).max();
        decided(run.shown(*step, run.actor(*step))) > so_far
    })?;
    let shown = run.shown(step, run.actor(step));
    let what = match (shown.commit_index, &shown.applied) {
        (Some(index), _) => {
            let entry = shown.log.as_ref().and_then(|log| log.get(index));
            let terms = entry.zip(shown.term).filter(|(entry, term)| entry.term < *term);
            let age = terms
                .map(|(entry, term)| format!(", an entry of term {}, in term {term}", entry.term));
            format!("was the first to commit index {index}{}", age.unwrap_or_default())
        }
        (None, Some(applied)) => {
            format!("was the first to apply `{}`", applied.last()?.value.label())
        }
        (None, None) => format!("was the first to apply index {}", shown.progress()?),
    };
    Some(Mark { step, what })
}

fn last_record(run: &Run) -> Option<Mark> {
    let step = run.backwards().skip(1).find(|step| run.records(*step))?;
    Some(with_changes(run, step, "changed the history"))
}

/// Marks the last change of a field that the violating step changes too, if possible at another server.
fn same_field_elsewhere(run: &Run) -> Option<Mark> {
    let last = run.changes(run.last());
    let change = |step: usize| {
        let mut same = run.changes(step);
        same.retain(|(name, _)| last.iter().any(|field| field.0 == *name));
        same.truncate(MOST_FIELDS);
        (!same.is_empty()).then(|| Mark { step, what: format!("set {}", quoted(&same)) })
    };
    let (own, others): (Vec<_>, Vec<_>) =
        run.backwards().skip(1).partition(|step| run.actor(*step) == run.actor(run.last()));
    others.into_iter().chain(own).find_map(change)
}

fn last_sender(run: &Run) -> Option<Mark> {
    let deed = format!("sent the message of step {}", run.beginning(run.last()));
    Some(with_changes(run, run.sent_in(run.last())?, &deed))
}

/// Marks the timeout or the command from which a chain of messages leads to the last step.
fn first_cause(run: &Run) -> Option<Mark> {
    let chain = std::iter::successors(run.sent_in(run.last()), |step| run.sent_in(*step));
    let deed = format!("began the chain of messages that ends in step {}", run.last());
    Some(with_changes(run, run.beginning(chain.last()?), &deed))
}

/// Marks a step with a deed, and with its changes if they are few.
fn with_changes(run: &Run, step: usize, deed: &str) -> Mark {
    let what = match &run.changes(step)[..] {
        changes if changes.is_empty() || changes.len() > MOST_FIELDS => deed.to_owned(),
        changes => format!("set {}, and {deed}", quoted(changes)),
    };
    Mark { step, what }
}
