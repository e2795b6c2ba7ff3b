//! The meaning of a line: the conditions that a state of the model has to meet.

use super::line::{Epoch, Event, Line, Message, Seen, Standing, Zxid};
use super::state::{Network, Role, State, Tree, last_zxid};
use crate::cluster::log_tree::{Index, Log};

/// The conditions after a line.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Goal {
    pub seen: Seen,
    /// A transaction that the history in memory contains.
    pub has: Option<Zxid>,
    /// The transaction directly before the last one on the disk.
    pub after: Option<Zxid>,
    /// A transaction that the server acknowledges to its leader.
    pub acknowledges: Option<Zxid>,
}

/// The histories, and the epochs that have begun, by which identifiers are found.
#[derive(Clone, Copy)]
pub(super) struct Histories<'a> {
    pub tree: &'a Tree,
    pub network: &'a Network,
}

impl Histories<'_> {
    /// Returns the index of a transaction in a history. For the counter 0, returns the length of the history with
    /// which the epoch began, if `history` begins with that.
    pub(super) fn index(&self, history: Log, zxid: Zxid) -> Option<Index> {
        let mut rest = history;
        if zxid.counter == 0 {
            let offers =
                self.network.offers(zxid.epoch).take_while(|(epoch, ..)| *epoch == zxid.epoch);
            let initial = offers
                .map(|(.., led)| led.initial)
                .find(|initial| self.tree.contains(history, *initial));
            if let Some(initial) = initial.or((zxid.epoch == 0).then(Log::default)) {
                return Some(initial.last);
            }
        }
        while self.tree.branch(rest).term > zxid.epoch {
            rest = self.tree.branch(rest).parent;
        }
        let last = last_zxid(self.tree, rest);
        let index = rest.last.checked_sub(last.counter.checked_sub(zxid.counter)?)?;
        (last.epoch == zxid.epoch && index > self.tree.branch(rest).parent.last).then_some(index)
    }

    pub(super) fn ends_with(&self, history: Log, zxid: Zxid) -> bool {
        self.index(history, zxid) == Some(history.last)
    }
}

impl Goal {
    /// Returns the conditions of a line whose server is in the epoch `now`, without those on epochs up to `believed`.
    pub(super) fn of(line: &Line, now: Epoch, believed: Option<Epoch>) -> Goal {
        let is_judged = |zxid: &Zxid| Some(zxid.epoch) > believed;
        let seen = Seen { delivered: line.delivered().filter(is_judged), ..line.seen };
        let mut goal = Goal { seen, has: line.in_memory().filter(is_judged), ..Goal::default() };
        match line.event {
            Event::Stored(before) => {
                goal.after = before.filter(|_| seen.last.is_some_and(|last| is_judged(&last)))
            }
            Event::Snapshot(zxid) => goal.has = Some(zxid).filter(is_judged),
            Event::Send(_, Message::Ack(zxid)) => goal.acknowledges = Some(zxid),
            Event::Send(_, Message::NewEpoch(epoch)) => goal.seen.accepted = Some(epoch),
            Event::Send(_, Message::NewLeader(epoch)) => goal.seen.current = Some(epoch),
            _ => {}
        }
        if goal.has.is_some() && line.in_memory().is_some() {
            goal.seen.role = Some(Standing::Established);
        } else if let Event::Send(_, Message::NewEpoch(_) | Message::NewLeader(_)) = line.event {
            goal.seen.role = goal.seen.role.or(Some(Standing::Prospective));
        }
        if Some(line.epoch().max(now)) <= believed {
            (goal.seen.role, goal.seen.accepted, goal.acknowledges) = (None, None, None);
        }
        goal
    }

    pub(super) fn is_met(&self, histories: Histories<'_>, state: &State) -> bool {
        let Seen { accepted, current, last, delivered, role } = self.seen;
        let index = |zxid| histories.index(state.history, zxid);
        let before_last =
            histories.tree.prefix(state.written, state.written.last.saturating_sub(1));
        !state.is_down
            && accepted.is_none_or(|epoch| epoch == state.accepted)
            && current.is_none_or(|epoch| epoch == state.current)
            && last.is_none_or(|last| histories.ends_with(state.written, last))
            && self.after.is_none_or(|zxid| histories.ends_with(before_last, zxid))
            && self.has.is_none_or(|zxid| index(zxid).is_some())
            && delivered
                .is_none_or(|zxid| index(zxid).is_some_and(|index| index <= state.delivered))
            && self.is_acknowledged(histories, state)
            && match role {
                Some(Standing::Looking) => state.role == Role::Looking,
                Some(Standing::Established) => state.role == Role::Established,
                // A server may believe that it follows or leads before any message has told it an epoch.
                Some(Standing::Following(_) | Standing::Prospective) | None => true,
            }
    }

    fn is_acknowledged(&self, histories: Histories<'_>, state: &State) -> bool {
        let Some(zxid) = self.acknowledges else { return true };
        let Role::Following(leader, stored) = state.role else { return false };
        let of_leader = histories
            .network
            .offer(state.accepted, leader)
            .and_then(|led| histories.index(led.history, zxid));
        of_leader.or(histories.index(state.written, zxid)).is_some_and(|index| index <= stored)
    }
}
