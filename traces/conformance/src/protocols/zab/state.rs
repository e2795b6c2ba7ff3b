//! The state of one server in the model, and the messages that may be delivered, with the numbers of a real log.

use std::collections::BTreeMap;

use super::line::{Epoch, Zxid};
use crate::cluster::log_tree::{Index, Log, LogTree};
use crate::cluster::servers::Server;

/// All histories of the ensemble. The fact of a branch is the counter before its first transaction, which is 0 without
/// a seeded bug, and -1 for believed transactions.
pub(super) type Tree = LogTree<u64>;

/// Returns the identifier of the last transaction of a history.
pub(super) fn last_zxid(tree: &Tree, history: Log) -> Zxid {
    let branch = tree.branch(history);
    Zxid {
        epoch: branch.term,
        counter: branch.facts.wrapping_add(history.last - branch.parent.last),
    }
}

/// A server. A leader's record of its followers is not kept, because it follows from what they have said.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct State {
    pub is_down: bool,
    pub role: Role,
    pub accepted: Epoch,
    pub current: Epoch,
    /// The history in memory.
    pub history: Log,
    /// The history on the disk, which is a part of that in memory.
    pub written: Log,
    pub delivered: Index,
}

/// The role of a server in the epoch that it has accepted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) enum Role {
    #[default]
    Looking,
    /// The server has answered the NEWEPOCH of this leader.
    Promised(Server),
    /// The server has acknowledged the history of this leader, up to this index.
    Following(Server, Index),
    /// The server has proposed a new epoch.
    Discovering,
    /// A quorum has promised the server's epoch.
    Synchronizing,
    Established,
}

/// The history that a leader offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Led {
    /// The history with which the epoch began.
    pub initial: Log,
    pub history: Log,
    pub delivered: Index,
    pub is_established: bool,
}

/// The strongest messages of a follower to one leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Followed {
    /// Its currentEpoch and its history, if its ACKEPOCH was a new promise.
    pub promise: Option<(Epoch, Log)>,
    /// The index up to which it has acknowledged the leader's history.
    pub stored: Option<Index>,
}

/// Everything that the servers have said. A connection keeps the order of its messages, and may end after any of them.
/// Therefore a follower gets the beginning of what its leader has said, without a gap, and perhaps much later.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Network {
    /// The servers that have proposed an epoch, each with its history once a quorum has promised the epoch.
    pub leaders: BTreeMap<(Epoch, Server), Option<Led>>,
    /// The answers by epoch, leader and follower.
    pub followers: BTreeMap<(Epoch, Server, Server), Followed>,
}

impl Network {
    /// Iterates over the leaders that offer a history, from the epoch `first` on.
    pub(super) fn offers(&self, first: Epoch) -> impl Iterator<Item = (Epoch, Server, Led)> {
        self.leaders
            .range((first, 0)..)
            .filter_map(|((epoch, leader), led)| Some((*epoch, *leader, (*led)?)))
    }

    pub(super) fn offer(&self, epoch: Epoch, leader: Server) -> Option<Led> {
        self.leaders.get(&(epoch, leader)).copied().flatten()
    }

    /// Iterates over the followers of a leader.
    pub(super) fn followers(
        &self,
        epoch: Epoch,
        leader: Server,
    ) -> impl Iterator<Item = (Server, Followed)> {
        let range = self.followers.range((epoch, leader, 0)..=(epoch, leader, Server::MAX));
        range.map(|((.., follower), followed)| (*follower, *followed))
    }

    /// Records what a server has said in a step from the state `before` to the state `after`.
    pub(super) fn record(&mut self, me: Server, before: &State, after: &State) {
        let epoch = after.accepted;
        match after.role {
            Role::Looking => {}
            Role::Promised(leader) | Role::Following(leader, _) => {
                let promise = (epoch > before.accepted).then_some((after.current, after.written));
                let stored =
                    if let Role::Following(_, stored) = after.role { Some(stored) } else { None };
                let known = self
                    .followers
                    .entry((epoch, leader, me))
                    .or_insert(Followed { promise, stored });
                *known = Followed {
                    promise: known.promise.or(promise),
                    stored: known.stored.max(stored),
                };
            }
            Role::Discovering => _ = self.leaders.entry((epoch, me)).or_default(),
            Role::Synchronizing | Role::Established => {
                let State { history, delivered, .. } = *after;
                let initial = self
                    .offer(epoch, me)
                    .filter(|_| before.role != Role::Discovering)
                    .map_or(history, |led| led.initial);
                let is_established = after.role == Role::Established;
                self.leaders
                    .insert((epoch, me), Some(Led { initial, history, delivered, is_established }));
            }
        }
    }
}
