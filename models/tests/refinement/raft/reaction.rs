//! Searches for steps of raft.tla that do what one handler of the model did.
//!
//! The search only proposes steps, and `check.rs` executes them again on the whole state.

use std::collections::{HashSet, VecDeque};

use super::differences::Step;
use super::mapping::{NO_OP, forget_unused};
use super::specification::{Action, Body, Message, Role, Server, State, Value, Variables};

/// What a server of the model did in one event, in the terms of raft.tla.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reaction {
    pub server: Server,
    pub cause: Cause,
    pub before: Variables,
    pub after: Variables,
    /// Includes messages that the model removes at once as obsolete.
    pub sent: Vec<Message>,
}

/// Limits the actions that may explain a reaction. Otherwise `Restart` would excuse any lost variable, for example.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Cause {
    /// One message, or those of a batch in their order.
    Delivery(Vec<Message>),
    Timer,
    Command(Value),
    Crash,
    /// An event that no server of raft.tla notices.
    Unnoticed,
}

impl Reaction {
    /// Returns steps after which the server has the variables `after`, and has sent at least `sent`. They contain a
    /// difference only if the search fails without it.
    pub fn explain(&self, servers: usize) -> Option<Vec<Step>> {
        let mut start = State::init(servers);
        start.servers[self.server] = self.before.clone();
        if let Cause::Delivery(messages) = &self.cause {
            start.messages.clone_from(messages);
            start.messages.sort_unstable();
        }
        self.search(&start, |step| matches!(step, Step::Specified(_)))
            .or_else(|| self.search(&start, |_| true))
    }

    /// Searches breadth-first, so that the result has no needless step.
    fn search(&self, start: &State, is_allowed: fn(&Step) -> bool) -> Option<Vec<Step>> {
        let mut seen = HashSet::new();
        let mut frontier = VecDeque::from([(start.clone(), Vec::new())]);
        while let Some((state, path)) = frontier.pop_front() {
            let unsent = without(&self.sent, &state.messages);
            let mut variables = state.servers[self.server].clone();
            forget_unused(&mut variables);
            if unsent.is_empty() && variables == self.after {
                return Some(path);
            }
            let mut steps = self.changing_steps(&state);
            steps.extend(unsent.first().and_then(|wanted| sending_step(&state, *wanted)));
            for step in steps.into_iter().filter(is_allowed) {
                let mut next = state.clone();
                if step.take(&mut next).is_some() && seen.insert(next.clone()) {
                    frontier.push_back((next, [&path[..], &[step]].concat()));
                }
            }
        }
        None
    }

    /// Returns the steps that may bring the variables nearer to `after`. They lead to finitely many states.
    fn changing_steps(&self, state: &State) -> Vec<Step> {
        let i = self.server;
        let now = &state.servers[i];
        let lacks_entry = now.log.len() < self.after.log.len();
        let mut actions = vec![Action::BecomeLeader(i), Action::AdvanceCommitIndex(i)];
        if lacks_entry && self.before.state != Role::Leader {
            actions.push(Action::ClientRequest(i, NO_OP));
        }
        let mut difference = None;
        match &self.cause {
            Cause::Delivery(batch) => {
                let next = batch.iter().copied().find(|m| state.messages.contains(m));
                actions.extend(next.map(Action::Receive));
                difference = next.map(Step::KeepCommitIndex);
            }
            Cause::Timer if now.current_term == self.before.current_term => {
                actions.push(Action::Timeout(i));
            }
            // The new candidate asks itself for a vote.
            Cause::Timer => match state.messages.iter().find(|m| m.dest == i) {
                Some(m) => actions.push(Action::Receive(*m)),
                None => actions.push(Action::RequestVote(i, i)),
            },
            Cause::Command(value) if lacks_entry => actions.push(Action::ClientRequest(i, *value)),
            Cause::Command(_) => {}
            Cause::Crash => actions = vec![Action::Restart(i)],
            Cause::Unnoticed => actions.clear(),
        }
        actions.into_iter().map(Step::Specified).chain(difference).collect()
    }
}

/// Returns a step that sends exactly this request. Responses come from `Receive` instead.
fn sending_step(state: &State, wanted: Message) -> Option<Step> {
    let (i, j) = (wanted.source, wanted.dest);
    let candidates = match wanted.body {
        Body::RequestVoteRequest { .. } => vec![Step::Specified(Action::RequestVote(i, j))],
        Body::AppendEntriesRequest(request) => vec![
            Step::Specified(Action::AppendEntries(i, j)),
            Step::SendLaterEntry(i, j, request.prev_log_index + 1),
            Step::EmptyHeartbeat(i, j),
        ],
        Body::RequestVoteResponse { .. } | Body::AppendEntriesResponse { .. } => return None,
    };
    candidates.into_iter().find(|step| {
        let mut next = State { servers: state.servers.clone(), messages: Vec::new() };
        step.take(&mut next).is_some() && next.messages == [wanted]
    })
}

/// Subtracts one bag from another, and keeps the order.
pub fn without(bag: &[Message], removed: &[Message]) -> Vec<Message> {
    let mut rest = bag.to_vec();
    for message in removed {
        if let Some(position) = rest.iter().position(|other| other == message) {
            rest.remove(position);
        }
    }
    rest
}
