//! The steps in which a server loses something, or acts on the past. Correct code has them too, but a shrunk
//! counterexample keeps only those that its violation needs.

use base::spelling::is_same;

use super::Mark;
use super::run::{Field, Run, quoted};
use crate::model::description::entry_label;

/// Fields that most protocols do not store, so that their loss says nothing.
const VOLATILE: [&str; 4] = ["role", "commit_index", "commit", "applied"];

/// Returns all setbacks by their rules, the most telling rule first, and within a rule the latest step.
pub(super) fn all(run: &Run) -> Vec<Mark> {
    let rules = [unsynced_message, lost_in_restart, old_message, removed_commit];
    let by_rule = |rule: fn(&Run, usize) -> Option<Mark>| {
        run.backwards().filter_map(move |step| rule(run, step))
    };
    rules.into_iter().flat_map(by_rule).collect()
}

/// Marks the step that a crash has cut short, if it had sent a message by then.
fn unsynced_message(run: &Run, crash: usize) -> Option<Mark> {
    let is_within =
        run.event(crash).kind == "crash" && run.waits_to_sync(crash - 1, run.actor(crash));
    let step = run.previous(crash).filter(|step| is_within && run.sends(*step))?;
    Some(Mark {
        step,
        what: format!("sent a message, and crashed in step {crash} before its sync"),
    })
}

/// Marks a restart that has lost entries, or a field which the server changes again later.
fn lost_in_restart(run: &Run, step: usize) -> Option<Mark> {
    if run.event(run.beginning(step)).kind != "restart" {
        return None;
    }
    if let Some((_, entry)) = removed_entry(run, step) {
        return Some(Mark { step, what: format!("lost {entry} in its restart") });
    }
    let (server, memory, changes) = (run.actor(step), run.memory(step), run.changes(step));
    let has = |fields: &[&Field], name: &str| fields.iter().any(|field| field.0 == name);
    let is_set_again = |name: &str| {
        let mut later = (step + 1..=run.last()).filter(|later| run.actor(*later) == server);
        later.any(|later| has(&run.changes(later), name))
    };
    // The log cannot bring back what a snapshot has replaced.
    let after = run.shown(step, server);
    let lacks_snapshot = after.log.as_ref().is_some_and(|log| log.snapshot_index > 0)
        && after.progress() == run.shown(0, server).progress();
    let lost = run.fields(memory, server).iter().filter(|field| {
        let is_volatile = VOLATILE.iter().any(|name| is_same(&field.0, name))
            && !(lacks_snapshot && is_same(&field.0, "applied"));
        has(&changes, &field.0) && !is_volatile && !run.fields(0, server).contains(field)
    });
    let (again, others): (Vec<_>, Vec<_>) = lost.partition(|field| is_set_again(&field.0));
    let first = *again.first().or(others.first())?;
    let since = (1..=memory)
        .rev()
        .find(|earlier| run.actor(*earlier) == server && run.changes(*earlier).contains(&first))?;
    let what = format!("lost {} in its restart; it had that since step {since}", quoted(&[first]));
    Some(Mark { step, what })
}

/// Marks a message from the past that has had an effect.
fn old_message(run: &Run, step: usize) -> Option<Mark> {
    let (sent, server) = (run.sent_in(step)?, run.actor(step));
    let request = run.sent_in(sent).filter(|request| run.actor(*request) == server);
    // A reply may change only what is not shown. But an ordered link also delivers what is ignored, to get at the rest.
    let is_counted = request.is_some() && (run.sends(step) || !run.is_ordered);
    if run.changes(step).is_empty() && !is_counted {
        return None;
    }
    let age = age(run, step, sent, request)?;
    let (before, after) = (run.shown(step - 1, server), run.shown(step, server));
    let deed = match (removed_entry(run, step), after.leads()) {
        (Some((_, entry)), _) => format!("removed {entry} on"),
        (_, Some(term)) if !before.is_leading() => format!("won term {term} on"),
        _ if run.changes(step).is_empty() => "received".to_owned(),
        _ => "acted on".to_owned(),
    };
    Some(Mark { step, what: format!("{deed} a message of step {sent}{age}") })
}

/// Says why the message of a step is old. It was `sent` in answer to the receiver's step `request`, if any.
fn age(run: &Run, step: usize, sent: usize, request: Option<usize>) -> Option<String> {
    let (sender, receiver, begun) = (run.actor(sent), run.actor(step), run.beginning(step));
    let own_steps = |from: usize| (from + 1..begun).filter(|one| run.actor(*one) == receiver);
    // The term of a server that waits for a sync is still the old one.
    let then = run.shown(sent, sender).term.filter(|_| !run.waits_to_sync(sent, sender));
    if let Some(then) = then.filter(|then| Some(*then) < run.shown(begun - 1, receiver).term) {
        return Some(format!(", from the earlier term {then}"));
    }
    let on_link = |one: usize| run.sent_in(one).filter(|other| run.actor(*other) == sender);
    if let Some(first) = own_steps(sent)
        .find(|one| on_link(*one) == Some(sent) && run.event(*one).kind == "duplicate")
    {
        return Some(format!(", which it had already received in step {first}"));
    }
    // Without terms, only a timer that fires again shows a new attempt.
    let attempt = request.filter(|request| then.is_none() && run.event(*request).kind == "timeout");
    let repeats = |request: usize, one: usize| {
        run.event(one).is_same(run.event(request)) && run.sends(one) && !run.changes(one).is_empty()
    };
    if let Some(again) = attempt.and_then(|first| own_steps(first).find(|one| repeats(first, *one)))
    {
        return Some(format!(", which answers an earlier attempt than that of step {again}"));
    }
    let newer = own_steps(sent).find(|one| on_link(*one).is_some_and(|other| other > sent))?;
    Some(format!(", although a later one had arrived in step {newer}"))
}

/// Marks the removal of an entry that some server commits.
fn removed_commit(run: &Run, step: usize) -> Option<Mark> {
    let (index, entry) = removed_entry(run, step)?;
    let removed = run.shown(run.memory(step), run.actor(step)).log.as_ref()?.get(index);
    let is_committed = run.backwards().flat_map(|state| run.all_shown(state)).any(|shown| {
        Some(index) <= shown.commit_index
            && shown.log.as_ref().is_some_and(|log| log.get(index) == removed)
    });
    let cause = run.sent_in(step).map(|sent| format!(", on a message of step {sent}"));
    let what = format!("removed {entry}{}", cause.unwrap_or_default());
    is_committed.then_some(Mark { step, what })
}

/// Returns the first entry that a step has taken out of a log, as its index and in words.
fn removed_entry(run: &Run, step: usize) -> Option<(u64, String)> {
    let log = |state| run.shown(state, run.actor(step)).log.as_ref();
    let (old, new) = log(run.memory(step)).zip(log(step))?;
    let (index, entry) = old.indexed().find(|(index, entry)| !new.has(*index, entry))?;
    Some((index, format!("the entry `{}@{}` at index {index}", entry_label(entry), entry.term)))
}
