//! The messages that may be delivered. A network can lose, repeat and reorder messages, so a message that was said
//! can arrive at any later time, and so can every weaker message: a candidate's request with a shorter log, an
//! acknowledgement of fewer entries, any part of a leader's log, or a lower commit index. Only the strongest message
//! of each kind is kept for each sender and term.

use std::collections::BTreeMap;

use smallvec::SmallVec;

use super::super::line::{Kinds, Message, Role};
use super::state::{State, Tree};
use crate::cluster::log_tree::{Index, Log, Term};
use crate::cluster::servers::{Server, Servers};

/// Requests for votes, votes and acknowledgements, by their senders and terms.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(in super::super) struct Promises(BTreeMap<(Server, Term), Promised>);

/// The strongest messages of one sender in one term.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(in super::super) struct Promised {
    /// Term and index of the last entry with which the sender has asked for votes.
    pub asked: Option<(Term, Index)>,
    pub voted_for: Servers,
    pub stored: Option<Index>,
}

impl Promised {
    pub(in super::super) fn of(to: Server, message: Message) -> Promised {
        let nothing = Promised::default();
        match message {
            Message::RequestVote { last_term, last, .. } => {
                Promised { asked: Some((last_term, last)), ..nothing }
            }
            Message::Vote { .. } => Promised { voted_for: Servers::only(to), ..nothing },
            Message::Ack { index, .. } => Promised { stored: Some(index), ..nothing },
            Message::Append { .. } | Message::Term { .. } => nothing,
        }
    }

    /// Returns whether these messages are at least as strong as the others.
    pub(in super::super) fn covers(self, other: Promised) -> bool {
        self.asked >= other.asked
            && self.stored >= other.stored
            && other.voted_for.except(self.voted_for).is_empty()
    }
}

impl Promises {
    pub(in super::super) fn add(&mut self, from: Server, to: Server, message: Message) {
        let (known, new) =
            (self.0.entry((from, message.term())).or_default(), Promised::of(to, message));
        known.asked = known.asked.max(new.asked);
        known.voted_for = known.voted_for.union(new.voted_for);
        known.stored = known.stored.max(new.stored);
    }

    pub(in super::super) fn get(&self, from: Server, term: Term) -> Promised {
        self.0.get(&(from, term)).copied().unwrap_or_default()
    }

    pub(in super::super) fn covers(&self, from: Server, to: Server, message: Message) -> bool {
        self.get(from, message.term()).covers(Promised::of(to, message))
    }

    /// Iterates over the terms before `term` in which a server has sent messages, from the latest one.
    pub(in super::super) fn terms_before(
        &self,
        from: Server,
        term: Term,
    ) -> impl Iterator<Item = Term> {
        self.0.range((from, 0)..(from, term)).rev().map(|((_, term), _)| *term)
    }
}

/// The strongest AppendEntries that a leader can send.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in super::super) struct Led {
    pub log: Log,
    pub commit: Index,
}

/// Everything that the servers have said.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(in super::super) struct Network {
    pub promises: Promises,
    pub leaders: BTreeMap<(Term, Server), Led>,
    /// The highest term and the highest commit index that each server has had.
    pub reached: Vec<(Term, Index)>,
    /// For each term, the entries that a server in this term knows to be committed, if they are more than before.
    pub committed: BTreeMap<Term, Log>,
}

impl Network {
    pub(in super::super) fn new(servers: usize) -> Network {
        Network { reached: vec![(0, 0); servers], ..Network::default() }
    }

    /// Returns whether `from` has said this message to `to`, or a stronger one.
    pub(in super::super) fn covers(&self, from: Server, to: Server, message: Message) -> bool {
        match message {
            Message::Append { term, last, commit, .. } => self
                .leaders
                .get(&(term, from))
                .is_some_and(|led| last <= led.log.last && commit <= led.commit),
            Message::Term { term } => term <= self.reached[usize::from(from)].0,
            _ => self.promises.covers(from, to, message),
        }
    }

    /// Iterates over the leaders of the terms from `first` to `last`.
    pub(in super::super) fn leaders(
        &self,
        first: Term,
        last: Term,
    ) -> impl Iterator<Item = (Term, Server, Led)> {
        let leaders =
            self.leaders.range((first, 0)..).map(|((term, leader), led)| (*term, *leader, *led));
        leaders.take_while(move |(term, ..)| *term <= last)
    }

    /// Records what a server can say without a promise, in each of the states that it may be in.
    pub(in super::super) fn record<'a>(
        &mut self,
        tree: &Tree,
        me: Server,
        states: impl Iterator<Item = &'a State>,
    ) {
        let weaker = |one: State, other: State| State {
            role: if (one.role, one.term) == (other.role, other.term) {
                one.role
            } else {
                Role::Follower
            },
            term: one.term.min(other.term),
            log: tree.common(one.log, other.log),
            commit: one.commit.min(other.commit),
            knew: one.knew.min(other.knew),
            ..one
        };
        let Some(State { role, term, log, commit, knew, .. }) = states.copied().reduce(weaker)
        else {
            return;
        };
        let reached = &mut self.reached[usize::from(me)];
        let is_news =
            knew > std::mem::replace(reached, (reached.0.max(term), reached.1.max(knew))).1;
        if is_news
            && self.committed.range(..=term).next_back().is_none_or(|(_, known)| known.last < knew)
        {
            self.committed.insert(term, tree.prefix(log, knew));
        }
        if role == Role::Leader {
            self.leaders.insert((term, me), Led { log, commit });
        }
    }
}

/// The messages that have arrived at one server.
#[derive(Clone, Debug, Default)]
pub(in super::super) struct Inbox {
    /// The kinds of messages whose arrival the log shows. The server acts on no other message of these kinds.
    pub shown: Kinds,
    pub promises: Promises,
    /// The highest commit index in any message.
    pub commit: Index,
    appends: BTreeMap<(Term, Server), Appends>,
}

/// The messages of one leader that have arrived.
#[derive(Clone, Debug, Default)]
struct Appends {
    /// Ranges of entries, each as the index before it and its last index, in ascending order and not adjacent.
    ranges: SmallVec<(Index, Index), 1>,
    commit: Index,
}

impl Inbox {
    pub(in super::super) fn showing(shown: Kinds) -> Inbox {
        Inbox { shown, ..Inbox::default() }
    }

    pub(in super::super) fn add(&mut self, from: Server, me: Server, message: Message) {
        match message {
            Message::Append { term, prev, last, commit, .. } => {
                let known = self.appends.entry((term, from)).or_default();
                known.commit = known.commit.max(commit);
                self.commit = self.commit.max(commit);
                if last > prev {
                    let start = known.ranges.partition_point(|(_, end)| *end < prev);
                    let end = known.ranges.partition_point(|(begin, _)| *begin <= last);
                    let joined = known
                        .ranges
                        .drain(start..end)
                        .fold((prev, last), |a, b| (a.0.min(b.0), a.1.max(b.1)));
                    known.ranges.insert(start, joined);
                }
            }
            Message::Term { .. } => {}
            _ => self.promises.add(from, me, message),
        }
    }

    /// Returns whether the server may act on a message, because it has arrived, or a stronger one.
    pub(in super::super) fn covers(&self, from: Server, me: Server, message: Message) -> bool {
        match message {
            _ if !self.shown.has(message.kind()) => true,
            Message::Append { term, prev, last, commit, .. } => {
                self.appends.get(&(term, from)).is_some_and(|known| {
                    let position = known.ranges.partition_point(|(_, end)| *end < last);
                    let has_entries =
                        known.ranges.get(position).is_some_and(|(begin, _)| *begin <= prev);
                    commit <= known.commit && (prev == last || has_entries)
                })
            }
            _ => self.promises.covers(from, me, message),
        }
    }

    /// Returns the highest commit index that has arrived from a leader, and the index up to which its entries after
    /// `prev` have arrived without a gap.
    pub(in super::super) fn limits(
        &self,
        leader: Server,
        term: Term,
        prev: Index,
    ) -> (Index, Index) {
        match self.appends.get(&(term, leader)) {
            _ if !self.shown.has(Kinds::APPEND) => (Index::MAX, Index::MAX),
            None => (0, prev),
            Some(known) => {
                let range = known.ranges.get(known.ranges.partition_point(|(_, end)| *end < prev));
                (
                    known.commit,
                    range.filter(|(begin, _)| *begin <= prev).map_or(prev, |(_, end)| *end),
                )
            }
        }
    }
}
