//! Properties about what servers promise each other: a vote, and entries that a leader may count as stored. "Updated on
//! stable storage before responding to RPCs", says Figure 2 about the persistent state.

use std::borrow::Cow;

use checker::system::{Condition, Course, Envelope, Property, Step, SystemState, View, Witness};
use stateright::actor::Id;

use crate::protocols::raft::Cluster;
use crate::protocols::raft::extensions::lease::has_lease;
use crate::protocols::raft::extensions::members::newest;
use crate::protocols::raft::ghost_history::{Commit, History, Misstep};
use crate::protocols::raft::labels::entry;
use crate::protocols::raft::scopes::{Bounds, Effect};
use crate::protocols::raft::state::{
    Configuration, Message, Name, Persistent, Servers, State, Term,
};

/// Iterates over the servers with the content of their disks. A server that has never written anything is left out.
fn disks(state: &SystemState<Cluster>) -> impl Iterator<Item = (Name, &Persistent)> {
    let disks = (0..).map(Name).zip(&state.locals);
    disks.filter_map(|(name, local)| Some((name, local.storage.as_ref()?)))
}

/// Finds a committed entry that less than a majority of the disks has.
fn undurable(state: &SystemState<Cluster>) -> Option<&Commit> {
    state.aux.committed.iter().find(|commit| {
        let position = usize::from(commit.index).saturating_sub(1);
        let has_it = |(_, disk): &(_, &Persistent)| disk.log.get(position) == Some(&commit.entry);
        disks(state).filter(has_it).count() <= state.locals.len() / 2
    })
}

/// Finds a server that would forget its term, its vote or entries if it crashed now.
fn unsaved(state: &SystemState<Cluster>) -> Option<Name> {
    let nothing = Persistent::default();
    let mut servers = (0..).map(Name).zip(&state.locals);
    let forgotten = servers.find(|(_, local)| {
        let disk = local.storage.as_ref().unwrap_or(&nothing);
        local.running.as_ref().is_some_and(|running| {
            let memory = &running.state.persistent;
            (memory.current_term, memory.voted_for) != (disk.current_term, disk.voted_for)
                || memory.log != disk.log
        })
    });
    forgotten.map(|(name, _)| name)
}

/// Finds a leader that has committed an entry without a majority of its members. Looks only at entries after the newest
/// configuration, because new members may lack earlier ones.
fn early_commit(cluster: &Cluster, state: &SystemState<Cluster>) -> Option<Name> {
    let mut leaders = state.running().filter(|(_, server)| server.is_leader());
    let found = leaders.find(|(_, server)| {
        let (log, last) = (&server.persistent.log, usize::from(server.commit_index));
        let initial = || (0, Configuration::of(Servers::up_to(cluster.bounds.initial_members())));
        let (index, members) = newest(log).unwrap_or_else(initial);
        let has_it = |name: Name| {
            let mut disks = disks(state).filter(|(disk, _)| *disk == name);
            disks.any(|(_, disk)| disk.log.get(last - 1) == log.get(last - 1))
        };
        let has_majority =
            |of: Servers| 2 * of.iter().filter(|name| has_it(*name)).count() > of.len();
        let is_stored = || {
            has_majority(members.voters)
                && (members.outgoing.len() == 0 || has_majority(members.outgoing))
        };
        last > 0 && index <= server.commit_index && !is_stored()
    });
    found.map(|(id, _)| Name::of(id))
}

fn has_vote(disk: &Persistent, term: Term, candidate: Id) -> bool {
    disk.current_term > term
        || disk.current_term == term && disk.voted_for == Some(Name::of(candidate))
}

/// Returns what a message promises, if its sender's disk does not have it. Ignores acknowledgements of earlier terms,
/// because a later leader may have replaced these entries.
fn unfounded(sent: &Envelope<Message>, disk: &Persistent) -> Option<Misstep> {
    let (is_written, misstep) = match sent.message {
        Message::VoteReply { term, granted: true } => {
            (has_vote(disk, term, sent.to), Misstep::SentUnwrittenVote)
        }
        Message::RequestVote { term, .. } | Message::TransferVote { term, .. } => {
            (has_vote(disk, term, sent.from), Misstep::SentUnwrittenVote)
        }
        Message::AppendReply { term, success: true, match_index } => (
            disk.current_term > term || disk.log.len() >= usize::from(match_index),
            Misstep::AcknowledgedUnwrittenEntries,
        ),
        Message::ReadHeartbeatReply { term, .. } => {
            (disk.current_term >= term, Misstep::PromisedInUnwrittenTerm)
        }
        _ => return None,
    };
    (!is_written).then_some(misstep)
}

fn disk_of(state: &SystemState<Cluster>, server: Id) -> Cow<'_, Persistent> {
    let storage = state.locals.get(usize::from(server)).and_then(|local| local.storage.as_ref());
    storage.map_or_else(Cow::default, Cow::Borrowed)
}

/// Finds the sender of a message in flight that is [`unfounded`] in this way.
fn sender(state: &SystemState<Cluster>, misstep: Misstep) -> Option<Name> {
    let mut sent = state.network.deliverable().into_iter();
    let found = sent.find(|sent| unfounded(sent, &disk_of(state, sent.from)) == Some(misstep));
    found.map(|sent| Name::of(sent.from))
}

fn leads_by_unwritten_vote(id: Id, server: &State, disk: &Persistent) -> bool {
    server.is_leader() && !has_vote(disk, server.persistent.current_term, id)
}

/// Finds a server that has sent a vote or a request for votes, or leads by its own vote, which is not on its disk.
fn unwritten_vote(state: &SystemState<Cluster>) -> Option<Name> {
    let leads =
        |(id, server): &(Id, &State)| leads_by_unwritten_vote(*id, server, &disk_of(state, *id));
    let leader = || state.running().find(leads).map(|(id, _)| Name::of(id));
    sender(state, Misstep::SentUnwrittenVote).or_else(leader)
}

fn unwritten_entries(state: &SystemState<Cluster>) -> Option<Name> {
    sender(state, Misstep::AcknowledgedUnwrittenEntries)
}

fn unwritten_promise(state: &SystemState<Cluster>) -> Option<Name> {
    sender(state, Misstep::PromisedInUnwrittenTerm)
}

/// Returns what a step promises without having it on the disk, for [`judge_when_sent`].
pub(super) fn misstep(cluster: &Cluster, step: &Step<'_, Cluster>) -> Option<Misstep> {
    let disk = step.after?.disk().filter(|_| cluster.has_unbounded_faults)?;
    step.sent.iter().find_map(|sent| unfounded(sent, &disk.written))
}

/// Lets a property about promises read the history in place of the messages in flight, which a search with unbounded
/// faults does not have.
pub(in crate::protocols::raft) fn judge_when_sent(property: &mut Property<Cluster>) {
    property.condition = match property.name {
        "a vote is written before it is sent" => {
            Condition::ActorAndAux(|_, id, server: &State, history: &History| {
                let disk = server.disk().map_or(&server.persistent, |disk| &disk.written);
                !history.has_made(Misstep::SentUnwrittenVote)
                    && !leads_by_unwritten_vote(id, server, disk)
            })
        }
        "entries are written before they are acknowledged" => {
            Condition::Aux(|_, history: &History| {
                !history.has_made(Misstep::AcknowledgedUnwrittenEntries)
            })
        }
        "a lease is promised after the term is written" => {
            Condition::Aux(|_, history: &History| {
                !history.has_made(Misstep::PromisedInUnwrittenTerm)
            })
        }
        _ => return,
    };
}

/// Finds a server whose disk has an entry of a later term than its current one. After a crash, the server would accept
/// entries of an earlier leader again.
fn premature_entry(state: &SystemState<Cluster>) -> Option<Name> {
    let is_later = |disk: &Persistent| disk.log.iter().any(|entry| entry.term > disk.current_term);
    disks(state).find(|(_, disk)| is_later(disk)).map(|(name, _)| name)
}

/// Finds a server whose disk has a snapshot without the committed entries that this snapshot replaces.
fn unwritten_snapshot(state: &SystemState<Cluster>) -> Option<Name> {
    let is_committed = |index: u8, disk: &Persistent| {
        let entry = disk.log.get(usize::from(index) - 1);
        let mut committed = state.aux.committed.iter();
        committed.any(|commit| commit.index == index && Some(&commit.entry) == entry)
    };
    let has_all = |disk: &Persistent| {
        let snapshot = disk.snapshot.get().map_or(0, |snapshot| snapshot.index);
        (1..=snapshot).all(|index| is_committed(index, disk))
    };
    disks(state).find(|(_, disk)| !has_all(disk)).map(|(name, _)| name)
}

/// Finds a server whose disk has noted a committed change that is not on this disk.
fn unwritten_change(state: &SystemState<Cluster>) -> Option<Name> {
    let lacks_it = |disk: &Persistent| {
        let noted = disk.configured.get().copied().unwrap_or(0);
        noted > 0
            && disk.log.get(usize::from(noted) - 1).is_none_or(|entry| entry.members.is_none())
    };
    disks(state).find(|(_, disk)| lacks_it(disk)).map(|(name, _)| name)
}

/// Finds a leader whose lease can last longer than the promises of the others, so that a majority could elect another
/// leader before the lease ends. Clocks differ by at most the bound `drift`, so that a promise has to end later than the
/// lease by this number of ticks.
fn unfounded_lease(cluster: &Cluster, state: &SystemState<Cluster>) -> Option<Name> {
    let server = cluster.server();
    let is_free = |name: Name, end: u8| {
        // A server that is down votes for nobody.
        let running =
            state.locals.get(usize::from(name.0)).and_then(|local| local.running.as_ref());
        let clock = running.and_then(|running| running.state.clock());
        clock.is_some_and(|clock| clock.bound_until < end)
    };
    let leaders = state.running().filter(|(_, leader)| leader.is_leader() && has_lease(leader));
    leaders.map(|(id, leader)| (Name::of(id), leader)).find_map(|(name, leader)| {
        let end = leader.clock()?.lease_until + cluster.bounds.drift;
        let others = (0..cluster.bounds.servers).map(Name).filter(|other| *other != name);
        let free =
            others.filter(|other| is_free(*other, end)).fold(Servers::default(), Servers::with);
        // A candidate counts votes by the members that it knows itself. If those are outdated, so is its log, and servers
        // with a later one refuse it.
        let last = |name: Name| {
            state.state_of(name.id()).map(|one| (one.term_at(one.last_index()), one.last_index()))
        };
        let voters = |candidate: Name| {
            let willing = free
                .iter()
                .filter(|voter| cluster.bounds.changes == 0 || last(*voter) <= last(candidate));
            willing.fold(Servers::default(), Servers::with)
        };
        let mut candidates = state.running().filter(|(id, _)| free.contains(Name::of(*id)));
        candidates
            .any(|(id, candidate)| {
                server.configuration(candidate).is_majority(voters(Name::of(id)), false)
            })
            .then_some(name)
    })
}

pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Cluster>> {
    let Bounds { progress, disk, changes, effect, .. } = *bounds;
    let asked = [
        (
            // With membership changes, the members that have stored an entry may have been replaced.
            changes == 0,
            Property::always(
                "a committed entry is on most disks",
                "a majority of the disks has every committed entry, so that no crash can erase it (Figure 2)",
                Condition::System(|view: &View<'_, Cluster>| undurable(view.state).is_none()),
            ),
        ),
        (
            changes > 0 && effect == Effect::Log,
            Property::always(
                "members have what is committed",
                "a leader commits entries only if a majority of the members has them on its disks; during a joint \
                 consensus, a majority of the old members, too (Ongaro 2014, 4.3)",
                Condition::System(|view: &View<'_, Cluster>| {
                    early_commit(view.protocol, view.state).is_none()
                }),
            ),
        ),
        (
            disk == 0,
            Property::always(
                "a crash erases no promise",
                "each server has its term, its vote and its entries on its disk (Figure 2)",
                Condition::System(|view: &View<'_, Cluster>| unsaved(view.state).is_none()),
            ),
        ),
        (
            bounds.has_clocks(),
            Property::always(
                "a lease ends before the promises",
                "while a leader has a lease, so many servers have promised to vote for no other candidate that none can be \
                 elected before the lease ends (Ongaro 2014, 6.4.1)",
                Condition::System(|view: &View<'_, Cluster>| {
                    unfounded_lease(view.protocol, view.state).is_none()
                }),
            ),
        ),
    ];
    let slow_disks = slow_disks(bounds).into_iter().filter(|_| disk == 1);
    let asked = asked.into_iter().chain(slow_disks).filter(|(asked, _)| *asked && progress == 1);
    asked.map(|(_, property)| property).collect()
}

/// Returns the properties about disks that take time to write, each with whether it applies.
fn slow_disks(bounds: &Bounds) -> [(bool, Property<Cluster>); 6] {
    let Bounds { changes, effect, snapshots, .. } = *bounds;
    [
        (
            true,
            Property::always(
                "a vote is written before it is sent",
                "a server votes, asks for votes or leads only when its own disk has the vote, or a later term (Figure 2)",
                Condition::System(|view: &View<'_, Cluster>| unwritten_vote(view.state).is_none()),
            ),
        ),
        (
            true,
            Property::always(
                "entries are written before they are acknowledged",
                "a server tells its leader that it has stored entries only when its own disk has them (Figure 2)",
                Condition::System(|view: &View<'_, Cluster>| {
                    unwritten_entries(view.state).is_none()
                }),
            ),
        ),
        (
            bounds.has_clocks(),
            Property::always(
                "a lease is promised after the term is written",
                "a server promises a lease only when its own disk has the leader's term, because a server without any term \
                 on its disk forgets its promise in a crash",
                Condition::System(|view: &View<'_, Cluster>| {
                    unwritten_promise(view.state).is_none()
                }),
            ),
        ),
        (
            changes > 0 && effect == Effect::Applied,
            Property::always(
                "a change is written before it is noted",
                "a disk notes that a membership change is committed only if the disk has this change",
                Condition::System(|view: &View<'_, Cluster>| {
                    unwritten_change(view.state).is_none()
                }),
            ),
        ),
        (
            snapshots > 0,
            Property::always(
                "a snapshot is written with its entries",
                "a disk that has a snapshot also has the state after the committed entries that the snapshot replaces (§7)",
                Condition::System(|view: &View<'_, Cluster>| {
                    unwritten_snapshot(view.state).is_none()
                }),
            ),
        ),
        (
            true,
            Property::always(
                "a term is written before its entries",
                "no disk has an entry of a later term than the current term on this disk (Figure 2)",
                Condition::System(|view: &View<'_, Cluster>| premature_entry(view.state).is_none()),
            ),
        ),
    ]
}

/// Explains a violation of a property of this file: names the entry or the server.
pub(super) fn witness(property: &str, run: &Course<'_, Cluster>) -> Option<Witness> {
    let of = |find: &dyn Fn(&SystemState<Cluster>) -> Option<Name>, text: &str| {
        let server = find(run.last())?;
        let place = run.since(server.id(), text, |state| find(state) == Some(server));
        Some(Witness::of(place).say(format!(" {text}")))
    };
    match property {
        "a committed entry is on most disks" => {
            let commit = undurable(run.last())?;
            let place = run.made("made it so", |state| undurable(state) == Some(commit));
            let text = format!(
                " made the last step, after which less than a majority of the disks has {}, committed at index {}",
                entry(commit.entry),
                commit.index
            );
            Some(Witness::of(place).say(text))
        }
        "a crash erases no promise" => {
            of(&unsaved, "would forget its term, its vote or entries in a crash")
        }
        "members have what is committed" => of(
            &|state| early_commit(run.protocol, state),
            "has committed an entry that no majority of the members has",
        ),
        "a vote is written before it is sent" => {
            of(&unwritten_vote, "has used a vote that is not on its disk")
        }
        "entries are written before they are acknowledged" => {
            of(&unwritten_entries, "has acknowledged entries that are not on its disk")
        }
        "a lease is promised after the term is written" => {
            of(&unwritten_promise, "has promised a lease for a term that is not on its disk")
        }
        "a change is written before it is noted" => {
            of(&unwritten_change, "has noted a committed change that is not on its disk")
        }
        "a snapshot is written with its entries" => of(
            &unwritten_snapshot,
            "has a snapshot on its disk without the entries that it replaces",
        ),
        "a lease ends before the promises" => of(
            &|state| unfounded_lease(run.protocol, state),
            "has a lease that can last longer than the promises of the others",
        ),
        "a term is written before its entries" => {
            of(&premature_entry, "has an entry on its disk whose term is later than the one there")
        }
        _ => None,
    }
}
