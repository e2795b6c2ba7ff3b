//! The meaning of a line: the conditions that a state of the model, and the steps to it, have to meet.

use super::kernel::{Belief, Promised, State, Tree};
use super::line::{Event, Line, Message, Role, Seen};
use crate::cluster::log_tree::{Index, Log, Term};
use crate::cluster::servers::Server;

/// The conditions after a line.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Goal {
    pub seen: Seen,
    pub least_term: Term,
    /// Index and term of an entry that the log contains.
    pub has: Option<(Index, Option<Term>)>,
    /// An index up to which the server knows or knew that entries are committed.
    pub knows: Index,
    /// A message that the server sends, with its receiver.
    pub says: Option<(Server, Message)>,
}

impl Goal {
    pub(super) fn of(line: &Line, belief: &Belief) -> Goal {
        let mut goal = Goal { seen: line.seen, least_term: line.least_term(), ..Goal::default() };
        match line.event {
            Event::Send(envelope) => {
                (goal.says, goal.knows) =
                    (Some((envelope.peer, envelope.message)), envelope.commit);
            }
            Event::Persist { log: Some(index), .. } => goal.has = Some((index, None)),
            Event::Apply(index) => goal.knows = index,
            _ => {}
        }
        goal.has = line.own_entry().map(|entry| (entry.index, entry.term)).max(goal.has);
        goal.without_believed(belief)
    }

    /// Drops the conditions on entries that are believed anyway.
    pub(super) fn without_believed(mut self, belief: &Belief) -> Goal {
        self.says = match self.says {
            Some((to, Message::Append { term, .. })) if term <= belief.entries_term => {
                Some((to, Message::heartbeat(term, 0)))
            }
            Some((to, Message::Ack { term, .. })) if term <= belief.entries_term => {
                Some((to, Message::Term { term }))
            }
            says => says,
        };
        if self.least_term <= belief.entries_term && belief.entries_term > 0 {
            (self.has, self.knows, self.seen.commit) = (None, 0, None);
        }
        self
    }

    /// Returns the goal that a log ends with this entry.
    pub(super) fn log((last, last_term): (Index, Option<Term>)) -> Goal {
        Goal { seen: Seen { last: Some(last), last_term, ..Seen::default() }, ..Goal::default() }
    }

    /// Returns whether a state meets the goal, after steps that have made the promises `said`.
    pub(super) fn is_met(&self, tree: &Tree, state: &State, said: &[(Server, Message)]) -> bool {
        let seen = &self.seen;
        !state.is_down
            && state.term >= self.least_term
            && state.knew >= self.knows
            && seen.term.is_none_or(|term| term == state.term)
            && seen.vote.is_none_or(|vote| vote == state.vote)
            && seen.role.is_none_or(|role| role == state.role)
            && seen.commit.is_none_or(|commit| commit == state.commit)
            && self.is_log_met(tree, state.log)
            && self.is_said(state, said)
    }

    pub(super) fn is_log_met(&self, tree: &Tree, log: Log) -> bool {
        self.seen.last.is_none_or(|last| last == log.last)
            && self.seen.last_term.is_none_or(|term| term == tree.branch(log).term)
            && self.has.is_none_or(|(index, term)| has_entry(tree, log, index, term))
    }

    pub(super) fn is_said(&self, state: &State, said: &[(Server, Message)]) -> bool {
        match self.says {
            None => true,
            Some((_, Message::Term { term })) => term <= state.term,
            Some((_, Message::Append { term, last, commit, .. })) => {
                (state.role, state.term) == (Role::Leader, term)
                    && last <= state.log.last
                    && commit <= state.commit
            }
            Some(promise) => said.iter().any(|strong| implies(*strong, promise)),
        }
    }
}

/// Returns whether a promise is at least as strong as another one. Each comes with its receiver.
pub(super) fn implies(
    (to, strong): (Server, Message),
    (receiver, weak): (Server, Message),
) -> bool {
    strong.term() == weak.term() && Promised::of(to, strong).covers(Promised::of(receiver, weak))
}

/// Returns whether a log has an entry with this index and term. The terms of believed entries are unknown, apart from
/// that of the last one.
pub(super) fn has_entry(tree: &Tree, log: Log, index: Index, term: Option<Term>) -> bool {
    tree.at(log, index).is_some_and(|entry| {
        term.is_none_or(|term| {
            term == entry.term || entry.leader.is_none() && index > 0 && term < entry.term
        })
    })
}
