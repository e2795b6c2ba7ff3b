//! Proposes the steps that may lead a server to a goal. Each proposal does as little as the goal requires, because a
//! later line can still ask for more, but no step can be taken back.

use std::collections::BTreeMap;

use models::protocols::raft::single_step::SeededBug;

use super::goal::{Goal, has_entry};
use super::kernel::{Disk, Kernel, Led, State, Step, Surroundings, bugs_of};
use super::line::{Change, Kinds, Message, Role};
use crate::cluster::log_tree::{Index, Log, Term};
use crate::cluster::servers::Server;
use crate::validation::search::{Outbox, PathOf, Steps};

/// Greatest number of leaders from which entries are proposed for one step.
const LEADERS: usize = 3;

/// Number of lengths below that of the log in memory that are tried for a start that does not show its log.
const PARTS_OF_A_LOG: usize = 4;

/// The steps of one server, for the search.
pub(super) struct Proposals<'a> {
    pub kernel: &'a mut Kernel,
    pub around: Surroundings<'a>,
    pub changes: &'a BTreeMap<(Term, Index), Change>,
    /// The latest messages that have arrived, which a flawed step may handle wrongly.
    pub recent: &'a [(Server, Message)],
    /// The seeded bug that steps may have.
    pub bug: Option<SeededBug>,
    /// Whether steps may be proposed for which the goal has no evidence.
    pub guesses: bool,
    /// Whether the server may follow the safe conventions of other libraries.
    pub has_conventions: bool,
    /// Whether the server may restart without a line that says so.
    pub restarts_unseen: bool,
    /// Index and term of the last entry that a later line shows.
    pub next_log: Option<(Index, Option<Term>)>,
    /// Index of the entry after which the server stores the first entries after this start.
    pub next_prev: Option<Index>,
    /// Index of the last entry that the server has at its next start.
    pub next_start: Option<Index>,
}

impl Steps for Proposals<'_> {
    type State = State;
    type Step = Step;
    type Said = (Server, Message);
    type Goal = Goal;

    fn propose(&self, from: &PathOf<Self>, goal: &Goal, steps: &mut Vec<Step>) {
        let state = &from.state;
        if state.is_down {
            return self.restarts(state, goal, steps);
        }
        let goal = &Goal { says: goal.says.filter(|_| !goal.is_said(state, &from.said)), ..*goal };
        let has_lost = |(before, step): &(State, Step)| {
            let is_behind = state.term < before.disk.term || state.log.last < before.disk.log.last;
            matches!(step, Step::Restart(..)) && is_behind
        };
        if !self.restarts_unseen && from.steps.last().is_some_and(has_lost) {
            // The line of a start shows what a flawed disk has lost, so no message may make up for the loss.
            return self.knowledge(state, goal, steps);
        }
        self.believed_logs(state, goal, steps);
        if state.role == Role::Leader {
            self.leading(state, goal, steps);
        }
        self.following(state, goal, steps);
        self.elections(state, goal, steps);
        if self.has_conventions {
            self.conventions(state, goal, steps);
        }
        self.knowledge(state, goal, steps);
        if self.guesses {
            self.mistakes(state, goal, steps);
        }
        let has_volatile_state = state.log != state.disk.log
            || goal.seen.commit.is_some_and(|commit| commit < state.commit);
        if self.restarts_unseen && from.steps.is_empty() && (has_volatile_state || self.guesses) {
            self.restarts(state, goal, steps);
        }
    }

    fn play(
        &mut self,
        state: &State,
        step: Step,
        is_flawed: bool,
        said: &mut Outbox<Self::Said>,
    ) -> Option<State> {
        let after = self
            .kernel
            .play(self.around, state, step, self.bug.filter(|_| is_flawed), said)
            .ok()?;
        // A leader that counts a copy which it will lose had better wait for further acknowledgements.
        let counts_itself = matches!(step, Step::Commit(_)) && after.disk.log != state.disk.log;
        let will_lose = self.next_start.is_some_and(|last| last < after.disk.log.last);
        (self.guesses || !(counts_itself && will_lose)).then_some(after)
    }

    fn may_be_flawed(&self, step: Step) -> bool {
        self.bug.is_some_and(|bug| bugs_of(step).contains(&bug))
    }

    fn is_met(&self, state: &State, said: &[Self::Said], goal: &Goal) -> bool {
        goal.is_met(&self.kernel.tree, state, said)
    }
}

/// Returns the term in which the next step has to happen: that of a message that was not sent yet, or else that of the
/// line.
fn wanted_term(state: &State, goal: &Goal) -> Term {
    goal.says
        .map(|(_, message)| message.term())
        .or(goal.seen.term)
        .unwrap_or(goal.least_term.max(state.term))
}

/// Returns an index that has to be committed.
pub(super) fn wanted_commit(goal: &Goal) -> Index {
    let said = if let Some((_, Message::Append { commit, .. })) = goal.says { commit } else { 0 };
    goal.seen.commit.unwrap_or(goal.knows.max(said))
}

/// Returns the index of an entry that the log has to contain, with its term if that is known.
pub(super) fn wanted_entry(goal: &Goal) -> (Index, Option<Term>) {
    let said = match goal.says {
        Some((_, Message::Append { last: index, .. } | Message::Ack { index, .. })) => index,
        _ => 0,
    };
    let least = goal.has.unwrap_or_default().max((said.max(wanted_commit(goal)), None));
    goal.seen.last.map_or(least, |last| (last, goal.seen.last_term))
}

impl Proposals<'_> {
    /// Adds to a path that the server acknowledges all entries of its leader that it has. This changes no variable,
    /// and the acknowledgement may leave the server when it is in a later term already.
    pub(super) fn acknowledge_log(&mut self, path: &mut PathOf<Self>) {
        let state = path.state;
        for (term, leader, led) in self.around.network.leaders(state.term, state.term) {
            let last = self.kernel.tree.common(state.log, led.log).last;
            let message = Message::Append { term, prev: last, last, commit: 0, is_snapshot: false };
            let mut said = path.said.clone();
            if self.around.inbox.shown.has(Kinds::APPEND)
                && self.play(&state, Step::Deliver(leader, message), false, &mut said)
                    == Some(state)
            {
                path.said = said;
            }
        }
    }

    fn restarts(&self, state: &State, goal: &Goal, steps: &mut Vec<Step>) {
        let tree = &self.kernel.tree;
        let shown = goal
            .seen
            .last
            .or(self.next_log.map(|(last, _)| last))
            .map(|last| tree.prefix(state.log, last));
        // A start that does not show the log may find any part of the entries that were not promised.
        let is_open = state.is_down && !self.restarts_unseen && goal.seen.last.is_none();
        let lengths = (state.disk.log.last + 1..state.log.last)
            .rev()
            .take(PARTS_OF_A_LOG)
            .chain(self.next_prev);
        let parts = lengths.filter(|_| is_open).map(|length| tree.prefix(state.log, length));
        let older = (state.replaced.last > 0)
            .then(|| tree.prefix(state.replaced, goal.seen.last.unwrap_or(Index::MAX)));
        for log in
            [Some(state.disk.log), shown, Some(state.log), older].into_iter().flatten().chain(parts)
        {
            let may_lose_term = self.bug == Some(SeededBug::AcknowledgesBeforeSync)
                && goal.seen.term.is_some()
                && state.is_down;
            let least = if may_lose_term { 0 } else { state.disk.term }.max(tree.branch(log).term);
            let term = goal
                .seen
                .term
                .filter(|_| state.is_down)
                .unwrap_or(least)
                .min(state.term)
                .max(least);
            let promised = state.disk.vote.filter(|_| term == state.disk.term);
            let is_possible = |vote: &Server| term < state.term || state.vote == Some(*vote);
            let vote = promised.or(goal
                .seen
                .vote
                .flatten()
                .filter(|vote| state.is_down && is_possible(vote)));
            let commit =
                goal.seen.commit.unwrap_or(0).min(state.knew).min(tree.common(log, state.log).last);
            let step = Step::Restart(Disk { term, vote, log }, commit);
            if !steps.contains(&step) {
                steps.push(step);
            }
        }
    }

    fn believed_logs(&self, state: &State, goal: &Goal, steps: &mut Vec<Step>) {
        let (tree, believed) = (&self.kernel.tree, self.kernel.belief.entries_term);
        if believed == 0 || tree.branch(state.log).leader.is_some() {
            return;
        }
        let (last, term) = wanted_entry(goal);
        if !goal.is_log_met(tree, state.log) || last > state.log.last {
            steps.push(Step::Believe(last, term.unwrap_or(believed.min(state.term))));
        }
        let term = wanted_term(state, goal);
        if term > believed {
            // A follower that lags behind may get the believed entries of its leader.
            for (_, _, led) in self.around.network.leaders(term, term) {
                let mut first = led.log;
                while tree.branch(first).leader.is_some() {
                    first = tree.branch(first).parent;
                }
                steps.push(Step::Believe(first.last.min(last), tree.branch(first).term));
            }
        } else if goal.seen.last.is_none() {
            // A voter whose log is unknown may have any log.
            steps.push(Step::Believe(0, 1));
        }
    }

    fn leading(&self, state: &State, goal: &Goal, steps: &mut Vec<Step>) {
        if state.term <= self.kernel.belief.entries_term {
            return;
        }
        let (tree, next) = (&self.kernel.tree, state.log.last + 1);
        let facts = &tree.branch(state.log).facts;
        let first_own =
            if tree.branch(state.log).term == state.term { facts.inherited + 1 } else { next };
        let commit = wanted_commit(goal);
        let (last, term) = wanted_entry(goal);
        if last >= next && term.is_none_or(|term| term >= state.term) {
            match self.changes.range((state.term, next)..=(state.term, last)).next() {
                Some(((_, index), change)) if *index == next => {
                    steps.push(Step::Change(facts.members.after(*change)));
                    // The leader may first have to commit the last configuration, or an entry of its own.
                    let before = [
                        Step::Learn(facts.since),
                        Step::Learn(first_own - 1),
                        Step::Commit(facts.since.max(first_own)),
                    ];
                    steps.extend(
                        before.into_iter().filter(|_| {
                            goal.seen.commit.is_none_or(|commit| commit > state.commit)
                        }),
                    );
                }
                Some(((_, index), _)) => steps.push(Step::Append(index - 1)),
                None => steps.push(Step::Append(last)),
            }
        }
        if commit > state.commit {
            // An entry of an earlier term is committed together with the leader's first entry.
            steps.push(Step::Commit(if goal.seen.commit.is_some() {
                commit
            } else {
                commit.max(first_own)
            }));
            if (state.commit + 1..commit).contains(&facts.since) {
                steps.push(Step::Commit(facts.since.max(first_own)));
            }
        }
    }

    fn following(&self, state: &State, goal: &Goal, steps: &mut Vec<Step>) {
        let (tree, (last, entry_term)) = (&self.kernel.tree, wanted_entry(goal));
        let acknowledged = match goal.says {
            Some((_, Message::Ack { term, index })) => Some((term, index)),
            _ => None,
        };
        let lacks_entries = !goal.is_log_met(tree, state.log) || last > state.log.last;
        if !lacks_entries && acknowledged.is_none() && wanted_commit(goal) <= state.commit {
            return;
        }
        let first = state.term.max(entry_term.filter(|_| lacks_entries).unwrap_or(0));
        let leaders = self.around.network.leaders(first, goal.seen.term.unwrap_or(Term::MAX));
        let is_useful = |(_, leader, led): &(Term, Server, Led)| {
            let has = has_entry(tree, led.log, last, entry_term)
                && (lacks_entries || led.commit >= wanted_commit(goal));
            *leader != self.around.me && has
        };
        // Without a term in the line, only a need for entries is a reason to follow a later leader.
        let count = if lacks_entries || goal.seen.term.is_some() { LEADERS } else { 1 };
        let is_in_reach =
            |(term, ..): &(Term, Server, Led)| acknowledged.is_none_or(|(most, _)| *term <= most);
        for (term, leader, led) in leaders.take_while(is_in_reach).filter(is_useful).take(count) {
            steps.extend(self.entries(state, goal, (term, leader, led), last));
        }
        let (term, index) = acknowledged.unwrap_or((wanted_term(state, goal), wanted_commit(goal)));
        for leader in self
            .around
            .network
            .leaders(term, term)
            .filter(|(_, leader, _)| *leader != self.around.me)
        {
            let step =
                self.entries(state, goal, leader, index).filter(|step| !steps.contains(step));
            steps.extend(step);
        }
    }

    /// Returns the delivery of a leader's entries up to the index `last`, or of as many of them as have arrived.
    fn entries(
        &self,
        state: &State,
        goal: &Goal,
        (term, leader, led): (Term, Server, Led),
        last: Index,
    ) -> Option<Step> {
        let prev = self.kernel.tree.common(state.log, led.log).last.min(last);
        let (told, arrived) = self.around.inbox.limits(leader, term, prev);
        let (last, commit) =
            (last.min(arrived).min(led.log.last), wanted_commit(goal).min(led.commit).min(told));
        (term >= state.term).then_some(Step::Deliver(
            leader,
            Message::Append { term, prev, last, commit, is_snapshot: false },
        ))
    }

    fn elections(&self, state: &State, goal: &Goal, steps: &mut Vec<Step>) {
        let (me, term) = (self.around.me, wanted_term(state, goal));
        let vote = match goal.says {
            Some((to, Message::Vote { .. })) => Some(to),
            Some((_, Message::RequestVote { .. } | Message::Append { .. })) => Some(me),
            Some(_) if goal.seen.term != Some(term) => None,
            _ if goal.seen.role.is_some_and(|role| role != Role::Follower) => Some(me),
            _ => goal.seen.vote.flatten(),
        };
        let is_alone = goal.seen.term.is_none() && self.kernel.members(state).all().len() == 1;
        match vote {
            Some(candidate) if candidate != me => steps.extend(self.request(candidate, term)),
            _ if term > state.term => {
                steps.extend(self.notice(term).filter(|_| vote.is_none()));
                if vote.is_some() || self.guesses || is_alone {
                    steps.push(if state.role == Role::Leader {
                        Step::Resign
                    } else {
                        Step::Timeout(term)
                    });
                }
            }
            _ if matches!(goal.says, Some((_, Message::RequestVote { .. }))) => {
                steps.push(Step::Timeout(term))
            }
            _ => {}
        }
        // A line that shows only its entries may belong to a leader, too.
        let may_lead = goal.seen.role.is_none_or(|role| role == Role::Leader)
            || goal.seen.term > Some(state.term);
        if state.role == Role::Candidate && (may_lead || goal.seen.last > Some(state.log.last)) {
            steps.push(Step::CountVotes);
        }
        if state.role != Role::Follower && goal.seen.role == Some(Role::Follower) {
            steps.push(Step::Resign);
        }
    }

    fn conventions(&self, state: &State, goal: &Goal, steps: &mut Vec<Step>) {
        let term = wanted_term(state, goal);
        for (_, leader, led) in self.around.network.leaders(term, term) {
            let notes = goal.seen.vote == Some(Some(leader))
                && (state.term, state.vote) != (term, Some(leader));
            let cut = goal.seen.last.filter(|last| {
                *last < state.log.last && !self.kernel.tree.contains(led.log, state.log)
            });
            if leader == self.around.me || !notes && cut.is_none() {
                continue;
            }
            if (state.role, state.term) == (Role::Follower, term) {
                steps.extend(notes.then_some(Step::NoteLeader(leader)));
                steps.extend(cut.map(|last| Step::Cut(leader, last)));
            } else {
                steps.push(Step::Deliver(leader, Message::heartbeat(term, 0)));
            }
        }
    }

    /// Returns the delivery of the strongest request of a candidate.
    fn request(&self, candidate: Server, term: Term) -> Option<Step> {
        let Surroundings { network, inbox, .. } = self.around;
        let is_believed = self.kernel.believes(candidate, Message::Term { term });
        let said = network.promises.get(candidate, term).asked;
        let said = if is_believed {
            Some((term, self.kernel.belief.last.min(Index::MAX / 2)))
        } else {
            said
        };
        let arrived =
            inbox.promises.get(candidate, term).asked.filter(|_| inbox.shown.has(Kinds::REQUEST));
        let (last_term, last) = arrived.or(said).or(self.guesses.then_some((0, 0)))?;
        Some(Step::Deliver(candidate, Message::RequestVote { term, last_term, last }))
    }

    /// Returns the delivery of any message with this term.
    fn notice(&self, term: Term) -> Option<Step> {
        let message = Message::Term { term };
        let mut senders = 0..self.around.network.reached.len() as Server;
        let sender =
            senders.find(|from| self.kernel.may_deliver(self.around, *from, message).is_ok())?;
        Some(Step::Deliver(sender, message))
    }

    /// Proposes that the server learns of a commit, or applies a configuration.
    fn knowledge(&self, state: &State, goal: &Goal, steps: &mut Vec<Step>) {
        let (commit, since) = (wanted_commit(goal), self.kernel.tree.branch(state.log).facts.since);
        if commit > state.commit {
            steps.push(Step::Learn(commit));
        }
        if since > state.commit && goal.seen.commit.is_none_or(|commit| commit >= since) {
            steps.push(Step::Learn(since));
        }
        if since > state.applied && since <= state.commit && state.role != Role::Follower {
            steps.push(Step::Apply);
        }
    }

    /// Proposes steps that lead to the goal only if they have a seeded bug.
    fn mistakes(&self, state: &State, goal: &Goal, steps: &mut Vec<Step>) {
        let (tree, term, (last, _)) =
            (&self.kernel.tree, wanted_term(state, goal), wanted_entry(goal));
        let is_counted =
            |message: &Message| matches!(message, Message::Vote { .. } | Message::Ack { .. });
        let recent = self.recent.iter().rev().filter(|(_, message)| !is_counted(message));
        steps.extend(recent.map(|(from, message)| Step::Deliver(*from, *message)));
        if term < state.term {
            steps.extend(self.notice(term));
        }
        if state.role == Role::Leader && goal.seen.last.is_some() && last <= state.log.last {
            steps.push(Step::Append(last));
        }
        if state.role == Role::Leader && wanted_commit(goal) > state.commit {
            steps.push(Step::Commit(wanted_commit(goal)));
        }
        if self.around.inbox.shown.has(Kinds::APPEND) {
            return;
        }
        for (term, leader, led) in self.around.network.leaders(term, term) {
            let common: Log = tree.common(state.log, led.log);
            let (last, commit) =
                (last.min(led.log.last), goal.seen.commit.unwrap_or(0).min(led.commit));
            for prev in [common.last.min(last), state.log.last.min(last)] {
                steps.push(Step::Deliver(
                    leader,
                    Message::Append { term, prev, last, commit, is_snapshot: false },
                ));
            }
            let (prev, last) = (common.last, common.last);
            steps.push(Step::Deliver(
                leader,
                Message::Append { term, prev, last, commit, is_snapshot: false },
            ));
        }
    }
}
