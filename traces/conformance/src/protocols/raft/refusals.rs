//! Finds out which position a refusal of entries can have had.
//!
//! Some libraries refuse with their last position, which the leader counts like an acknowledgement. Lines show neither
//! this position nor which of a follower's refusals has arrived.

use std::collections::BTreeMap;

use super::kernel::Promises;
use super::line::{Detail, Envelope, Line, Message};
use crate::cluster::log_tree::{Index, Term};
use crate::cluster::servers::Server;

/// How far a server has got in the log.
#[derive(Clone, Copy)]
pub(super) struct Position {
    pub(super) last: Index,
    pub(super) commit: Index,
}

/// The positions at which each follower has refused entries.
#[derive(Default)]
pub(super) struct Refusals {
    acknowledged: Promises,
    /// By sender and term, in ascending order: what it had acknowledged and committed before its refusals.
    positions: BTreeMap<(Server, Term), Vec<Position>>,
}

impl Refusals {
    /// Notes a message that `server` sends in this line.
    pub(super) fn note(&mut self, server: Server, line: &Line, sent: &Envelope) {
        let term = sent.message.term();
        if let Message::Ack { .. } = sent.message {
            self.acknowledged.add(server, sent.peer, sent.message);
        } else if sent.detail == Detail::EntriesRefused
            && let Some(last) = self.acknowledged.get(server, term).stored
        {
            let positions = self.positions.entry((server, term)).or_default();
            let before = positions.last().copied();
            if before.is_none_or(|before| before.last < last) {
                let shown = line.seen.commit.filter(|_| line.seen.term == Some(term));
                let commit = shown.max(before.map(|before| before.commit)).unwrap_or(0);
                positions.push(Position { last, commit });
            }
        }
    }

    /// Returns the highest index that a refusal can repeat, if it arrives at a leader with this position. A follower
    /// that was further must have heard from the leader later.
    pub(super) fn repeated(&self, from: Server, term: Term, leader: Position) -> Option<Index> {
        let positions = self.positions.get(&(from, term))?;
        let earlier =
            positions.partition_point(|own| own.last <= leader.last && own.commit <= leader.commit);
        positions[..earlier].last().map(|own| own.last)
    }
}
