//! The refinement mapping: the state of raft.tla for which a state of the model stands.

use checker::system::{Envelope, Local, Protocol, SystemState};
use models::protocols::raft::{Cluster, single_step as model};

use super::specification::{
    Append, Body, Entry, Index, Message, Role, State, Term, Value, Variables,
};

pub type Actor = <Cluster as Protocol>::Actor;

/// The value of the no-op entry, which is a value like any other for raft.tla.
pub const NO_OP: Value = model::Entry::blank(1).command;

pub fn state(state: &SystemState<Cluster>) -> State {
    let servers = state.locals.iter().map(|local| variables(local, state.locals.len())).collect();
    let mut messages: Vec<_> = state.network.in_flight().iter().flat_map(messages).collect();
    messages.sort_unstable();
    State { servers, messages }
}

/// Resets the variables of the roles that the server does not have, because the model does not keep them. This changes
/// no later step: `Timeout` and `BecomeLeader` set them again before they have an effect.
pub fn forget_unused(server: &mut Variables) {
    if server.state != Role::Candidate {
        server.votes_responded.clear();
        server.votes_granted.clear();
    }
    if server.state != Role::Leader {
        server.next_index.fill(1);
        server.match_index.fill(0);
    }
}

/// Maps a message between servers. Only an AppendEntries with several entries becomes more than one.
pub fn messages(envelope: &Envelope<model::Message>) -> Vec<Message> {
    let message = |sent_in: model::Term, body| Message {
        source: envelope.from.into(),
        dest: envelope.to.into(),
        term: term(sent_in),
        body,
    };
    match envelope.message {
        model::Message::RequestVote { term, last_log_index, last_log_term } => {
            let last_log_term = log_term(last_log_term);
            let last_log_index = last_log_index.into();
            vec![message(term, Body::RequestVoteRequest { last_log_term, last_log_index })]
        }
        model::Message::VoteReply { term, granted } => {
            vec![message(term, Body::RequestVoteResponse { vote_granted: granted })]
        }
        model::Message::AppendEntries {
            term,
            prev_log_index,
            prev_log_term,
            ref entries,
            leader_commit,
        } => {
            let prev = (prev_log_index.into(), log_term(prev_log_term));
            let requests = split_batch(prev, entries, leader_commit.into()).into_iter();
            requests.map(|request| message(term, Body::AppendEntriesRequest(request))).collect()
        }
        model::Message::AppendReply { term, success, match_index } => {
            let match_index = match_index.into();
            vec![message(term, Body::AppendEntriesResponse { success, match_index })]
        }
        ref other => panic!("raft.tla has no message like {other:?}"),
    }
}

/// Returns a request for each entry, or one empty request. In raft.tla, the leader limits the commit index to the end
/// of the request; in the model, the follower does.
fn split_batch(
    (mut prev_log_index, mut prev_log_term): (Index, Term),
    entries: &[model::Entry],
    leader_commit: Index,
) -> Vec<Append> {
    if entries.is_empty() {
        let commit_index = leader_commit.min(prev_log_index);
        return vec![Append { prev_log_index, prev_log_term, entry: None, commit_index }];
    }
    let mut requests = Vec::new();
    for entry in entries.iter().map(entry) {
        let commit_index = leader_commit.min(prev_log_index + 1);
        requests.push(Append { prev_log_index, prev_log_term, entry: Some(entry), commit_index });
        prev_log_index += 1;
        prev_log_term = entry.term;
    }
    requests
}

/// In raft.tla, no server is ever down. A crashed one counts as restarted from its disk, so a crash is `Restart`, and
/// the model's restart must change nothing.
fn variables(local: &Local<Actor>, servers: usize) -> Variables {
    let mut mapped = Variables::init(servers);
    let memory = local.running.as_ref().map(|running| &running.state);
    if let Some(persistent) = memory.map(|state| &state.persistent).or(local.storage.as_ref()) {
        mapped.current_term = term(persistent.current_term);
        mapped.voted_for = persistent.voted_for.map(model::Name::index);
        mapped.log = persistent.log.iter().map(entry).collect();
    }
    let Some(memory) = memory else { return mapped };
    mapped.commit_index = memory.commit_index.into();
    match &memory.role {
        model::Role::Follower => {}
        model::Role::Candidate { votes } => {
            mapped.state = Role::Candidate;
            mapped.votes_granted = votes.iter().map(model::Name::index).collect();
            // A candidate of the model ignores a refusal, as if the network had dropped it.
            mapped.votes_responded.clone_from(&mapped.votes_granted);
        }
        model::Role::Leader { next_index, match_index } => {
            mapped.state = Role::Leader;
            mapped.next_index = next_index.iter().copied().map(Index::from).collect();
            mapped.match_index = match_index.iter().copied().map(Index::from).collect();
        }
        model::Role::PreCandidate { .. } => panic!("raft.tla has no pre-vote"),
    }
    mapped
}

fn entry(entry: &model::Entry) -> Entry {
    assert!(entry.members.is_none(), "raft.tla has no membership changes");
    Entry { term: term(entry.term), value: entry.command }
}

/// Servers begin in term 0 in the model, and in term 1 in raft.tla.
fn term(term: model::Term) -> Term {
    term + 1
}

/// Both write 0 for the term before the first entry of a log.
fn log_term(log_term: model::Term) -> Term {
    if log_term == 0 { 0 } else { term(log_term) }
}
