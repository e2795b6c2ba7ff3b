//! Properties about what servers promise each other: a vote, and entries that a leader may count as stored. "Updated on
//! stable storage before responding to RPCs", says Figure 2 about the persistent state.

use checker::system::{Condition, Course, Property, SystemState, View, Witness};

use crate::protocols::raft::Cluster;
use crate::protocols::raft::extensions::lease::has_lease;
use crate::protocols::raft::extensions::members::newest;
use crate::protocols::raft::ghost_history::Commit;
use crate::protocols::raft::labels::entry;
use crate::protocols::raft::scopes::{Bounds, Effect};
use crate::protocols::raft::state::{Configuration, Message, Name, Persistent, Servers};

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

/// Finds a server that has sent a vote or a request for votes, or leads by its own vote, which is not on its disk.
fn unwritten_vote(state: &SystemState<Cluster>) -> Option<Name> {
    let sent = state.network.deliverable().into_iter().filter_map(|sent| {
        let (from, to) = (Name::of(sent.from), Name::of(sent.to));
        match sent.message {
            Message::VoteReply { term, granted: true } => Some((from, term, to)),
            Message::RequestVote { term, .. } | Message::TransferVote { term, .. } => {
                Some((from, term, from))
            }
            _ => None,
        }
    });
    let leaders = state.running().filter(|(_, server)| server.is_leader());
    let leads = leaders.map(|(id, server)| {
        let me = Name::of(id);
        (me, server.persistent.current_term, me)
    });
    let is_written = |(voter, term, candidate): &_| {
        disks(state).filter(|(name, _)| name == voter).any(|(_, disk)| {
            disk.current_term > *term
                || disk.current_term == *term && disk.voted_for == Some(*candidate)
        })
    };
    sent.chain(leads).find(|vote| !is_written(vote)).map(|(voter, ..)| voter)
}

/// Finds a server that has acknowledged entries which are not on its disk. Ignores acknowledgements of earlier terms,
/// because a later leader may have replaced these entries.
fn unwritten_entries(state: &SystemState<Cluster>) -> Option<Name> {
    let mut sent = state.network.deliverable().into_iter();
    sent.find_map(|sent| {
        let Message::AppendReply { term, success: true, match_index } = sent.message else {
            return None;
        };
        let from = Name::of(sent.from);
        let disk = disks(state).find(|(name, _)| *name == from);
        let (written_term, length) =
            disk.map_or((0, 0), |(_, disk)| (disk.current_term, disk.log.len()));
        (written_term <= term && length < usize::from(match_index)).then_some(from)
    })
}

/// Finds a server that has promised a leader a lease, and whose disk does not have the leader's term yet.
fn unwritten_promise(state: &SystemState<Cluster>) -> Option<Name> {
    let mut sent = state.network.deliverable().into_iter();
    sent.find_map(|sent| {
        let Message::ReadHeartbeatReply { term, .. } = sent.message else { return None };
        let from = Name::of(sent.from);
        let mut disks = disks(state).filter(|(name, _)| *name == from);
        (!disks.any(|(_, disk)| disk.current_term >= term)).then_some(from)
    })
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
