//! Pre-vote (Ongaro 2014, 9.6): before a server raises its term, it asks the others whether they would vote for
//! it. Therefore the term of a server does not grow while it is cut off. When the server returns, it does not
//! depose the leader by a later term.

use crate::protocols::raft::algorithm::Handler;
use crate::protocols::raft::state::{Index, Message, Name, Role, Servers, Term};

impl Handler<'_> {
    /// Becomes a pre-candidate, and asks the other voters whether they would vote for this server.
    pub(crate) fn ext_start_prevote(&mut self) {
        self.state.role = Role::PreCandidate { votes: Servers::only(self.me) };
        let (last_log_index, last_log_term) = self.last_entry();
        let term = self.term() + 1;
        for other in self.ext_electors() {
            self.send(other, Message::PreVote { term, last_log_index, last_log_term });
        }
        self.count_prevotes();
    }

    /// Tells `candidate` whether this server would vote for it in `term`. The answer is no promise, and this
    /// server keeps its own term.
    pub(crate) fn pre_vote(&mut self, candidate: Name, term: Term, last: (Index, Term)) {
        let granted = term > self.term() && self.is_up_to_date(last);
        // A positive answer repeats the term for which the candidate asked. A refusal has the voter's own term,
        // so that a candidate that is behind can catch up.
        let term = if granted { term } else { self.term() };
        self.send(candidate, Message::PreVoteReply { term, granted });
    }

    /// Counts the answer to a pre-vote, if it belongs to the election that this server would start now.
    pub(crate) fn pre_vote_reply(&mut self, voter: Name, term: Term, granted: bool) {
        let is_current = term == self.term() + 1;
        if let Role::PreCandidate { votes } = &mut self.state.role
            && granted
            && is_current
        {
            *votes = votes.with(voter);
            self.count_prevotes();
        }
    }

    fn count_prevotes(&mut self) {
        if let Role::PreCandidate { votes } = self.state.role
            && self.is_majority(votes)
        {
            self.start_election(false);
        }
    }
}
