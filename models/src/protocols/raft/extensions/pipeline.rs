//! Pipelining (Ongaro 2014, 10.2.1, and etcd-io/raft): a leader sends further entries without waiting for
//! answers. Therefore nextIndex does not show which entries have arrived. If entries are missing, the
//! follower's refusal names the last index at which both logs could agree, and the leader continues from
//! there at once.

use crate::protocols::raft::algorithm::{Handler, Server};
use crate::protocols::raft::state::{Entry, Index, Message, Name, Role, State, Term};

/// Compares this server's log with another log, of which only one entry is known: the entry at `index` has the
/// term `term`. Returns the last index, at most `index`, at which both logs could have the same entry. Own
/// entries of a term after `term` are ruled out, because terms never decrease along a log.
fn last_possible(state: &State, index: Index, term: Term) -> Index {
    let is_possible = |index: &Index| state.term_at(*index).is_none_or(|known| known <= term);
    (0..=index.min(state.last_index())).rev().find(is_possible).unwrap_or(0)
}

impl Server {
    /// Returns the first of these entries, as many as fit into one message.
    pub(crate) fn ext_batch<'a>(&self, entries: &'a [Entry]) -> &'a [Entry] {
        match self.parts.batch {
            0 => entries,
            most => &entries[..entries.len().min(most.into())],
        }
    }
}

impl Handler<'_> {
    /// With pipelining, sets nextIndex to the entry after `last`, and sends the next batch if there are
    /// more entries.
    pub(crate) fn ext_count_as_sent(&mut self, to: Name, last: Index) {
        if let Role::Leader { next_index, .. } = &mut self.state.role
            && self.server.parts.pipeline
        {
            next_index[usize::from(to.0)] = last + 1;
            if last < self.state.last_index() {
                self.send_entries(to, true);
            }
        }
    }

    /// If messages have a size limit, sends the next batch to a follower that has stored the previous one.
    pub(crate) fn ext_send_rest(&mut self, to: Name) {
        let Role::Leader { next_index, .. } = &self.state.role else { return };
        let has_more = next_index[usize::from(to.0)] <= self.state.last_index();
        if self.server.parts.batch > 0 && has_more {
            self.send_entries(to, true);
        }
    }

    /// With pipelining, sets nextIndex of each follower back to the first entry that the follower has not
    /// acknowledged. Entries that are still in flight are treated as lost, so that a retry sends them again.
    pub(crate) fn ext_count_as_lost(&mut self) {
        if let Role::Leader { next_index, match_index } = &mut self.state.role
            && self.server.parts.pipeline
        {
            *next_index = match_index.iter().map(|matched| matched + 1).collect();
        }
    }

    /// Refuses entries, because the log does not have the entry before them. The answer also names
    /// the last index at which both logs could agree.
    pub(crate) fn ext_refuse_with_hint(
        &mut self,
        leader: Name,
        (refused, prev_term): (Index, Term),
    ) {
        let hint = last_possible(self.state, refused, prev_term);
        let hint_term = self.state.term_at(hint).unwrap_or(0);
        let term = self.term();
        self.send(leader, Message::AppendConflict { term, refused, hint, hint_term });
    }

    /// Handles a refusal with pipelining: sets nextIndex back to where the logs can agree, and sends a single
    /// batch from there. Further entries wait until the follower has answered this batch. Otherwise, messages
    /// that overtake each other could be refused for ever.
    pub(crate) fn append_conflict(
        &mut self,
        follower: Name,
        term: Term,
        refused: Index,
        (hint, hint_term): (Index, Term),
    ) {
        if term != self.term() {
            return;
        }
        self.ext_mark_answered(follower);
        let possible = last_possible(self.state, hint, hint_term);
        let Role::Leader { next_index, match_index } = &mut self.state.role else { return };
        let next = &mut next_index[usize::from(follower.0)];
        let matched = match_index[usize::from(follower.0)];
        // If one message of the pipeline is refused, all later ones are refused, too. The first refusal
        // lowers nextIndex so far that this condition ignores the other refusals.
        if refused > matched && refused < *next {
            *next = (possible + 1).min(refused).max(matched + 1);
            self.send_batch(follower, true);
        }
    }
}
