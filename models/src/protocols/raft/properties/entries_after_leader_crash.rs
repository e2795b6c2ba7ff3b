//! The fate of an entry whose leader has crashed. The entry is kept if a majority has stored it in the term
//! of that leader, even if no server knows that. The scopes `leader-crash-1` to `leader-crash-7` begin at
//! different stages of the entry's replication.

use checker::system::{Cause, Condition, Course, Property, Step, Witness};

use crate::protocols::raft::Cluster;
use crate::protocols::raft::extensions::disk::is_written;
use crate::protocols::raft::ghost_history::{Commit, Fates, History, Leadership, Stored};
use crate::protocols::raft::labels::{entries, entry};
use crate::protocols::raft::scopes::{Bounds, Fate};
use crate::protocols::raft::state::{Entry, Message, Name, Servers};

/// The entry that the leader of term 1 creates for the first command.
const FIRST: Entry = Entry::command(1, 1);

/// Records which commands leaders have received, and which servers have stored an entry during the term in
/// which it was created.
pub(crate) fn record(cluster: &Cluster, fates: &mut Fates, step: &Step<'_, Cluster>) {
    let Some(after) = step.after else { return };
    if let Cause::Message { message: Message::ClientCommand { command }, .. } = step.cause
        && let Err(position) = fates.taken.binary_search(command)
    {
        fates.taken.insert(position, *command);
    }
    let (server, term) = (Name::of(step.actor), after.persistent.current_term);
    let of_term = (1..).zip(&after.persistent.log).filter(|(_, entry)| entry.term == term);
    for (index, &entry) in of_term.filter(|(index, _)| is_written(after, *index)) {
        let stored = &mut fates.stored;
        let found =
            stored.binary_search_by_key(&(index, entry), |known| (known.index, known.entry));
        let position = found.unwrap_or_else(|position| {
            let new = Stored { index, entry, by_majority: false, by: Servers::default() };
            stored.insert(position, new);
            position
        });
        let known = &mut stored[position];
        if !known.by_majority {
            known.by = known.by.with(server);
        }
        if known.by.len() > usize::from(cluster.bounds.servers) / 2 {
            (known.by_majority, known.by) = (true, Servers::default());
        }
    }
}

/// Returns the properties about the entries of crashed leaders.
pub(crate) fn properties(bounds: &Bounds) -> Vec<Property<Cluster>> {
    if bounds.fate == Fate::Any {
        return Vec::new();
    }
    let mut properties = vec![
        Property::always(
            "what a majority has stored is kept",
            "an entry that a majority has stored in the term of its leader is in the log of every later \
             leader, even if no server knows that a majority has it (§5.4)",
            Condition::Aux(|_, history: &History| missing_entry(history).is_none()),
        ),
        Property::always(
            "what no leader has taken is not applied",
            "a command that a crashed leader has never received is applied only if the client sends it \
             again",
            Condition::Aux(|_, history: &History| applied_untaken(history).is_none()),
        ),
    ];
    let can_be_replaced =
        bounds.terms >= 2 && bounds.servers >= 3 && bounds.commands + bounds.resends >= 2;
    if bounds.fate == Fate::Open && bounds.commands >= 1 && can_be_replaced {
        properties.extend([
            Property::sometimes(
                "the entry survives",
                "the entry in which the crashed leader stored the first command is committed",
                Condition::Aux(|_, history: &History| {
                    history.committed.iter().any(|commit| commit.entry == FIRST)
                }),
            ),
            Property::sometimes(
                "the entry is overwritten",
                "another entry is committed at the index of the crashed leader's entry",
                Condition::Aux(|_, history: &History| {
                    let is_other = |commit: &Commit| commit.index == 1 && commit.entry != FIRST;
                    history.committed.iter().any(is_other)
                }),
            ),
        ]);
    }
    properties
}

/// Finds an entry that a majority has stored, and a later leader whose log lacks it.
fn missing_entry(history: &History) -> Option<(&Stored, &Leadership)> {
    let kept = history.parts.get()?.fates.stored.iter().filter(|stored| stored.by_majority);
    kept.into_iter().find_map(|stored| {
        let at = usize::from(stored.index).checked_sub(1)?;
        let lacks_it = |leader: &&Leadership| {
            leader.term > stored.entry.term && leader.log.get(at) != Some(&stored.entry)
        };
        Some((stored, history.leaders.iter().find(lacks_it)?))
    })
}

/// Finds an entry that was applied although no leader has received its command.
fn applied_untaken(history: &History) -> Option<Entry> {
    let taken = &history.parts.get()?.fates.taken;
    let requests = history.applied.iter().filter(|(_, entry)| entry.command > 0);
    let mut applied = requests.map(|(_, entry)| *entry);
    applied.find(|entry| !taken.contains(&entry.command))
}

/// Explains a violation of a property of this file: names the server that lacks the entry or applied it.
pub(crate) fn witness(property: &str, run: &Course<'_, Cluster>) -> Option<Witness> {
    match property {
        "what a majority has stored is kept" => {
            let (stored, leader) = missing_entry(run.aux())?;
            let (term, log) = (leader.term, entries(&leader.log));
            let what = format!("elected in term {term}");
            let place = run.since(leader.server.id(), what, |s| s.aux.leaders.contains(leader));
            Some(Witness::of(place).say(format!(
                " was elected in term {term} with the log {log}, although a majority had stored {} at index \
                 {}",
                entry(stored.entry),
                stored.index
            )))
        }
        "what no leader has taken is not applied" => {
            let applied = applied_untaken(run.aux())?;
            let what = format!("applied {}", entry(applied));
            let is_applied = |state: &checker::system::SystemState<Cluster>| {
                state.aux.applied.iter().any(|(_, known)| *known == applied)
            };
            let place = run.made(&what, is_applied);
            Some(Witness::of(place).say(format!(
                " {what}, although no leader had received this command from a client"
            )))
        }
        _ => None,
    }
}
