//! Properties of Raft: those of the paper's Figure 3, and further invariants. `sometimes` properties make sure
//! that the model reaches the interesting situations, because a model that does nothing would violate no
//! other property.
//!
//! Every property has a result for every state, even for states that only a seeded bug can produce.

pub(super) mod conduct;
pub(crate) mod entries_after_leader_crash;
pub(super) mod membership;
mod progress;
pub(super) mod promises;
mod reads;
pub(super) mod recovery;

use checker::system::{Condition, Course, Property, Witness};
use stateright::actor::Id;

use super::extensions::{leader_contact, network_partition, sessions};
use super::ghost_history::{Commit, History, Leadership, NotableEvent};
use super::scopes::Fate;
use super::state::{Entry, Index, Role, State};
use super::{Bounds, Cluster};

/// Returns the properties that scopes with these bounds are checked for. A `sometimes` property is left out
/// if the bounds make it unreachable.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Cluster>> {
    let mut properties = safety();
    if bounds.snapshots > 0 {
        properties.push(Property::always(
            "a snapshot replaces applied entries",
            "a server has applied all entries that its snapshot replaces, because the snapshot is the state of its \
             state machine (§7)",
            Condition::Actor(|_, _, state: &State| state.snapshot_index() <= state.last_applied),
        ));
    }
    properties.extend(entries_after_leader_crash::properties(bounds));
    properties.extend(network_partition::properties(bounds));
    properties.extend(sessions::properties(bounds));
    properties.extend(membership::properties(bounds));
    properties.extend(leader_contact::properties(bounds));
    properties.extend(conduct::properties(bounds));
    properties.extend(progress::properties(bounds));
    properties.extend(promises::properties(bounds));
    properties.extend(recovery::properties(bounds));
    properties.extend(reachability(bounds));
    properties
}

/// Explains a violation of a property in one of the files of the folder `properties`.
pub(super) fn witness(property: &str, run: &Course<'_, Cluster>) -> Option<Witness> {
    conduct::witness(property, run)
        .or_else(|| membership::witness(property, run))
        .or_else(|| progress::witness(property, run))
        .or_else(|| promises::witness(property, run))
        .or_else(|| recovery::witness(property, run))
}

fn safety() -> Vec<Property<Cluster>> {
    vec![
        Property::always(
            "election safety",
            "at most one leader is elected in each term, over the whole run (§5.2)",
            Condition::Aux(election_safety),
        ),
        Property::always(
            "leader append-only",
            "a leader never overwrites or deletes entries in its log; it only appends new ones (§5.3)",
            Condition::Aux(|_, history: &History| !history.leader_rewrote),
        ),
        Property::always(
            "log matching",
            "if two logs contain an entry with the same index and term, the logs are identical up to this \
             entry (§5.3)",
            Condition::Pair(log_matching),
        ),
        Property::always(
            "leader completeness",
            "an entry that is committed in a term is in the log of every leader of a later term (§5.4)",
            Condition::Aux(leader_completeness),
        ),
        Property::always(
            "state machine safety",
            "no two servers ever apply different entries at the same index (§5.4.3)",
            Condition::Aux(state_machine_safety),
        ),
        Property::always(
            "commit index never decreases",
            "while a server runs, its commitIndex never decreases (Figure 2)",
            Condition::Aux(|_, history: &History| !history.commit_index_went_back),
        ),
        Property::always(
            "term never decreases",
            "while a server runs, its currentTerm never decreases (Figure 2)",
            Condition::Aux(|_, history: &History| !history.term_went_back),
        ),
        Property::always(
            "terms never fall along a log",
            "an entry never has an earlier term than the entry before it in the log (§5.3)",
            Condition::Actor(|_, _, state: &State| {
                state.persistent.log.is_sorted_by_key(|entry| entry.term)
            }),
        ),
        Property::always(
            "only committed entries are applied",
            "no server has applied entries beyond its commit index (Figure 2)",
            Condition::Actor(|_, _, state: &State| state.last_applied <= state.commit_index),
        ),
        Property::always(
            "only leaders commit",
            "a server counts an entry as committed only if a leader has committed it (Figure 2)",
            Condition::ActorAndAux(|_, _, state: &State, history: &History| {
                !commits_alone(state, history)
            }),
        ),
        Property::always(
            "commit index is within the log",
            "no server has a commit index beyond the end of its log (Figure 2)",
            Condition::Actor(|_, _, state: &State| state.commit_index <= state.last_index()),
        ),
    ]
}

/// Returns the `sometimes` properties that are reachable within the bounds.
fn reachability(bounds: &Bounds) -> Vec<Property<Cluster>> {
    // Logs can only conflict in clusters of three or more servers. In a cluster of two, a leader needs the
    // vote of the other server, and therefore has all its entries.
    let two_terms = bounds.terms >= 2 && bounds.initial_members() >= 3;
    // Scopes whose `fate` is not `any` begin after the leader of term 1 has crashed. Two leaders at the same
    // time then need two more terms.
    let two_leaders = two_terms && (bounds.terms >= 3 || bounds.fate == Fate::Any);
    let two_of_both = two_terms && bounds.free_commands() >= 2;
    let in_history = |name, statement, condition| {
        Property::sometimes(name, statement, Condition::Aux(condition))
    };
    let asked = [
        (
            true,
            Property::sometimes(
                "a leader is elected",
                "a server wins an election and becomes leader",
                Condition::Actor(|_, _, state: &State| state.is_leader()),
            ),
        ),
        (
            bounds.commands >= 1,
            in_history(
                "an entry is committed",
                "some leader has committed an entry",
                |_, history: &History| !history.committed.is_empty(),
            ),
        ),
        (
            bounds.commands >= 1 && bounds.initial_members() >= 2,
            Property::sometimes(
                "a follower applies an entry",
                "a follower learns from its leader that an entry is committed, and applies the entry (Figure 2)",
                Condition::Actor(|_, _, state: &State| has_applied_as_follower(state)),
            ),
        ),
        (
            two_of_both,
            in_history(
                "an earlier entry is committed by way of a later one",
                "a leader commits an entry of an earlier term together with a later entry of its own term \
                 (§5.4.2)",
                commits_earlier_entry,
            ),
        ),
        (
            two_of_both,
            in_history(
                "a conflicting suffix is overwritten",
                "a follower replaces entries that conflict with its leader's (§5.3)",
                |_, history| history.notable_event == Some(NotableEvent::SuffixOverwritten),
            ),
        ),
        (
            bounds.snapshots >= 1 && bounds.commands >= 1 && bounds.initial_members() >= 3,
            in_history(
                "a follower goes on from a snapshot",
                "a follower gets a snapshot instead of entries that its leader has removed (§7)",
                |_, history| history.notable_event == Some(NotableEvent::SnapshotInstalled),
            ),
        ),
        (
            two_terms && bounds.crashes >= 1 && bounds.restarts >= 1,
            in_history(
                "a crashed leader restarts and follows",
                "a leader that has crashed and restarted accepts an AppendEntries of a later leader",
                |_, history| history.notable_event == Some(NotableEvent::CrashedLeaderFollows),
            ),
        ),
        (
            two_leaders,
            Property::sometimes(
                "two leaders of different terms",
                "two servers believe at the same time that they are the leader, in different terms",
                Condition::Pair(leaders_of_different_terms),
            ),
        ),
    ];
    asked.into_iter().filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

/// Whether a follower has applied an entry.
fn has_applied_as_follower(state: &State) -> bool {
    state.role == Role::Follower && state.last_applied >= 1
}

/// Election Safety: at most one leader can be elected in a given term. §5.2. The history has all leaders of
/// the run, and not only those of the current state.
fn election_safety(_: &Cluster, history: &History) -> bool {
    two_leaders_of_a_term(history).is_none()
}

/// Finds two servers that were elected in the same term.
pub(super) fn two_leaders_of_a_term(history: &History) -> Option<(&Leadership, &Leadership)> {
    // Leaders are sorted by term, so that two leaders of the same term are neighbours.
    let mut terms = history.leaders.windows(2).map(|pair| (&pair[0], &pair[1]));
    terms.find(|(a, b)| a.term == b.term && a.server != b.server)
}

/// Log Matching: if two logs contain an entry with the same index and term, then the logs are
/// identical in all entries up through the given index. §5.3
pub(super) fn log_matching(_: &Cluster, (_, a): (Id, &State), (_, b): (Id, &State)) -> bool {
    let (a, b) = (&a.persistent.log, &b.persistent.log);
    // Finds the last index at which both logs have the same term, and compares the logs up to there. This
    // covers all earlier indices, too.
    match a.iter().zip(b).rposition(|(x, y)| x.term == y.term) {
        Some(last) => a[..=last] == b[..=last],
        None => true,
    }
}

/// Leader Completeness: if a log entry is committed in a given term, then that entry will be present in the
/// logs of the leaders for all higher-numbered terms. §5.4
///
/// An entry counts as committed when its leader's commitIndex covers it. A majority may have stored the
/// entry earlier. If the leader crashes before it learns that, the entry does not count as committed in
/// this run. The search also explores the run in which the leader learns it.
fn leader_completeness(_: &Cluster, history: &History) -> bool {
    lost_commit(history).is_none()
}

/// Finds a committed entry, and a leader of a later term whose log lacks it.
pub(super) fn lost_commit(history: &History) -> Option<(&Commit, &Leadership)> {
    history.committed.iter().find_map(|commit| {
        let position = usize::from(commit.index).checked_sub(1);
        let has_it = |leader: &Leadership| {
            position.and_then(|position| leader.log.get(position)) == Some(&commit.entry)
        };
        let mut later = history.leaders.iter().filter(|leader| leader.term > commit.term);
        Some((commit, later.find(|leader| !has_it(leader))?))
    })
}

/// State Machine Safety: if a server has applied a log entry at a given index to its state
/// machine, no other server will ever apply a different log entry for the same index. §5.4.3
fn state_machine_safety(_: &Cluster, history: &History) -> bool {
    applied_differently(history).is_none()
}

/// Finds an index at which two different entries were applied.
pub(super) fn applied_differently(history: &History) -> Option<(Index, [Entry; 2])> {
    // The entries are sorted by index and distinct, so that two neighbours with the same index differ.
    let pair = history.applied.windows(2).find(|pair| pair[0].0 == pair[1].0)?;
    Some((pair[0].0, [pair[0].1, pair[1].1]))
}

/// Returns whether a leader has committed an entry of an earlier term indirectly, together with a later
/// entry of its own term (§5.4.2).
fn commits_earlier_entry(_: &Cluster, history: &History) -> bool {
    history.committed.iter().any(|earlier| {
        earlier.entry.term < earlier.term
            && history.committed.iter().any(|own| {
                own.index > earlier.index && own.term == earlier.term && own.entry.term == own.term
            })
    })
}

/// Returns whether a server counts its log as committed up to an entry that no leader has committed.
pub(super) fn commits_alone(state: &State, history: &History) -> bool {
    let last = state.entry(state.commit_index);
    last.is_some_and(|last| {
        let mut committed = history.committed.iter();
        !committed.any(|commit| (commit.index, commit.entry) == (state.commit_index, last))
    })
}

fn leaders_of_different_terms(_: &Cluster, (_, a): (Id, &State), (_, b): (Id, &State)) -> bool {
    let (term, other) = (a.persistent.current_term, b.persistent.current_term);
    a.is_leader() && b.is_leader() && term != other
}
