//! Explains a violation of a property of Raft in one sentence, which names the servers that cause the
//! violation, and the steps in which they act.

use checker::system::{Course, Place, Witness};

use crate::protocols::raft::extensions::{leader_contact, network_partition, sessions};
use crate::protocols::raft::ghost_history::{Leadership, rewrites_as_leader};
use crate::protocols::raft::labels::{entries, entry};
use crate::protocols::raft::properties::entries_after_leader_crash;
use crate::protocols::raft::properties::{
    applied_differently, commits_alone, log_matching, lost_commit, two_leaders_of_a_term,
};
use crate::protocols::raft::state::{Entry, Index, State};
use crate::protocols::raft::{Cluster, properties};

/// The path that is explained.
type Run<'a> = Course<'a, Cluster>;

pub(crate) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    match property {
        "election safety" => election_safety(run),
        "leader append-only" => leader_append_only(run),
        "log matching" => log_matching_witness(run),
        "leader completeness" => leader_completeness(run),
        "state machine safety" => state_machine_safety(run),
        "commit index never decreases" => {
            went_back(run, "commit index", |state| state.commit_index)
        }
        "term never decreases" => went_back(run, "term", |state| state.persistent.current_term),
        "terms never fall along a log" => terms_fall(run),
        "commit index is within the log" => commits_too_much(run),
        "only committed entries are applied" => applies_too_much(run),
        "only leaders commit" => commits_by_itself(run),
        "a snapshot replaces applied entries" => replaces_too_much(run),
        _ => network_partition::witness(property, run)
            .or_else(|| sessions::witness(property, run))
            .or_else(|| entries_after_leader_crash::witness(property, run))
            .or_else(|| leader_contact::witness(property, run))
            .or_else(|| properties::witness(property, run)),
    }
}

fn election_safety(run: &Run<'_>) -> Option<Witness> {
    let (one, other) = two_leaders_of_a_term(run.aux())?;
    let both = [elected(run, one), elected(run, other)];
    Some(Witness::all(both).say(format!(" were both elected in term {}", one.term)))
}

fn elected(run: &Run<'_>, leader: &Leadership) -> Place {
    let what = format!("elected in term {}", leader.term);
    run.since(leader.server.id(), what, |state| state.aux.leaders.contains(leader))
}

fn leader_append_only(run: &Run<'_>) -> Option<Witness> {
    let (place, before, after) = run.change("changed its log as leader", rewrites_as_leader)?;
    let [before, after] = [before, after].map(|state| entries(&state.persistent.log));
    Some(Witness::of(place).say(format!(" changed its log as leader, from {before} to {after}")))
}

fn log_matching_witness(run: &Run<'_>) -> Option<Witness> {
    let both = run.pair(|one, other| !log_matching(run.protocol, one, other))?;
    let [log, of_other] = both.map(|(_, state)| &state.persistent.log);
    let last = log.iter().zip(of_other).rposition(|(one, other)| one.term == other.term)?;
    let both = both.map(|(id, state)| {
        let log = &state.persistent.log;
        let text = format!("has the log {}", entries(log));
        let place = run.is(id, &*text, |state| state.persistent.log == *log);
        (place.into_iter().collect(), text)
    });
    Some(Witness::each(both).say(format!(
        ": entry {} has term {} in both logs, but the logs differ at this entry or before it",
        last + 1,
        log[last].term
    )))
}

fn leader_completeness(run: &Run<'_>) -> Option<Witness> {
    let (commit, leader) = lost_commit(run.aux())?;
    let committed = entry(commit.entry);
    let what = format!("committed {committed}");
    let committer = had_entry(run, &what, commit.index, commit.entry, |state| {
        state.is_leader() && state.commit_index >= commit.index
    });
    let (term, log) = (leader.term, entries(&leader.log));
    Some(Witness::each([
        (
            vec![committer],
            format!("committed {committed} at index {} in term {}", commit.index, commit.term),
        ),
        (vec![elected(run, leader)], format!("was elected in term {term} with the log {log}")),
    ]))
}

fn state_machine_safety(run: &Run<'_>) -> Option<Witness> {
    let (index, both) = applied_differently(run.aux())?;
    let both = both.map(|what| {
        let text = format!("applied {} at index {index}", entry(what));
        let place = had_entry(run, &text, index, what, |state| state.last_applied >= index);
        (vec![place], text)
    });
    Some(Witness::each(both))
}

/// Finds the step in which a server committed or applied `entry`, so that an explanation can refer to the step:
/// the first one after which a server had `entry` at `index`, and its state satisfied `is_so`. In an atomic
/// round, one event consists of many steps, and the state after it may not show this step any more. Then
/// returns the event in which the history recorded the entry. `what` describes the step in a few words.
fn had_entry(
    run: &Run<'_>,
    what: &str,
    index: Index,
    entry: Entry,
    is_so: impl Fn(&State) -> bool,
) -> Place {
    let found = run.first(what, |_, state| is_so(state) && state.entry(index) == Some(entry));
    found.unwrap_or_else(|| {
        run.made(what, |state| {
            let committed = state.aux.committed.iter().map(|commit| (commit.index, commit.entry));
            committed.chain(state.aux.applied.iter().copied()).any(|known| known == (index, entry))
        })
    })
}

fn went_back(run: &Run<'_>, name: &str, number: fn(&State) -> u8) -> Option<Witness> {
    let is_so = |before: &State, after: &State| number(after) < number(before);
    let (place, before, after) = run.change(format!("{name} decreased"), is_so)?;
    let (before, after) = (number(before), number(after));
    Some(Witness::of(place).say(format!(" decreased its {name} from {before} to {after}")))
}

fn terms_fall(run: &Run<'_>) -> Option<Witness> {
    let falls = |state: &State| {
        let log = &state.persistent.log;
        log.windows(2).find(|pair| pair[0].term > pair[1].term).map(|pair| [pair[0], pair[1]])
    };
    let (id, state) = run.who(|_, state| falls(state).is_some())?;
    let [before, after] = falls(state)?.map(entry);
    let place = run.is(id, format!("{after} after {before}"), |state| falls(state).is_some())?;
    Some(
        Witness::of(place).say(format!(
            " has {after} after {before} in its log, although terms must not decrease"
        )),
    )
}

fn commits_too_much(run: &Run<'_>) -> Option<Witness> {
    let is_so = |state: &State| state.commit_index > state.last_index();
    let (id, state) = run.who(|_, state| is_so(state))?;
    let (commit, last) = (state.commit_index, state.last_index());
    let place = run.is(id, format!("commit index {commit}"), is_so)?;
    Some(
        Witness::of(place)
            .say(format!(" has the commit index {commit}, but its log ends at index {last}")),
    )
}

fn applies_too_much(run: &Run<'_>) -> Option<Witness> {
    let is_so = |state: &State| state.last_applied > state.commit_index;
    let (id, state) = run.who(|_, state| is_so(state))?;
    let (applied, commit) = (state.last_applied, state.commit_index);
    let place = run.is(id, format!("applied {applied} entries"), is_so)?;
    let text =
        format!(" has applied the entries up to {applied}, but its commit index is {commit}");
    Some(Witness::of(place).say(text))
}

fn commits_by_itself(run: &Run<'_>) -> Option<Witness> {
    let is_so = |state: &State| commits_alone(state, run.aux());
    let (id, state) = run.who(|_, state| is_so(state))?;
    let commit = state.commit_index;
    let place = run.is(id, format!("commit index {commit}"), is_so)?;
    let text =
        format!(" has the commit index {commit}, but no leader has committed its entry there");
    Some(Witness::of(place).say(text))
}

fn replaces_too_much(run: &Run<'_>) -> Option<Witness> {
    let is_so = |state: &State| state.snapshot_index() > state.last_applied;
    let (id, state) = run.who(|_, state| is_so(state))?;
    let (end, applied) = (state.snapshot_index(), state.last_applied);
    let place = run.is(id, format!("snapshot up to {end}"), is_so)?;
    Some(Witness::of(place).say(format!(
        " has a snapshot up to index {end}, but has applied only the entries up to {applied}"
    )))
}

#[cfg(test)]
mod tests;
