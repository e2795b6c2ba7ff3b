//! The variables and actions of Diego Ongaro's TLA+ module `raft` (github.com/ongardie/raft.tla, commit 6ecbdbc),
//! with its names. This file knows nothing of the model.
//!
//! The history variables `elections`, `allLogs`, `voterLog` and `mlog` are left out. They serve the proof, and no
//! guard reads them.

use std::cmp::Ordering;
use std::collections::BTreeSet;

/// A server, from 0.
pub type Server = usize;
/// A term, from 1.
pub type Term = u8;
/// A position in a log, from 1.
pub type Index = usize;
/// What a client asks to append.
pub type Value = u8;
/// Name of an action, or of one of its disjuncts.
pub type Rule = &'static str;

/// Everything that [`State::take`] can return.
pub const RULES: [Rule; 22] = [
    "Restart",
    "Timeout",
    "RequestVote",
    "AppendEntries",
    "BecomeLeader",
    "ClientRequest",
    "AdvanceCommitIndex",
    "UpdateTerm",
    "HandleRequestVoteRequest: grant",
    "HandleRequestVoteRequest: refuse",
    "HandleRequestVoteResponse",
    "HandleAppendEntriesRequest: reject the term",
    "HandleAppendEntriesRequest: reject the log",
    "HandleAppendEntriesRequest: return to follower state",
    ALREADY_DONE,
    "HandleAppendEntriesRequest: conflict",
    "HandleAppendEntriesRequest: no conflict",
    "HandleAppendEntriesResponse: successful",
    "HandleAppendEntriesResponse: not successful",
    "DropStaleResponse",
    "DuplicateMessage",
    "DropMessage",
];

/// The disjunct in which a follower sets its commit index, and acknowledges the request.
pub const ALREADY_DONE: Rule = "HandleAppendEntriesRequest: already done";

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    pub servers: Vec<Variables>,
    /// A bag, sorted so that equal bags are equal values.
    pub messages: Vec<Message>,
}

/// The variables of one server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Variables {
    pub current_term: Term,
    pub state: Role,
    pub voted_for: Option<Server>,
    pub log: Vec<Entry>,
    pub commit_index: Index,
    pub votes_responded: BTreeSet<Server>,
    pub votes_granted: BTreeSet<Server>,
    pub next_index: Vec<Index>,
    pub match_index: Vec<Index>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Follower,
    Candidate,
    Leader,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Entry {
    pub term: Term,
    pub value: Value,
}

/// The module begins the name of each field with an `m`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Message {
    pub source: Server,
    pub dest: Server,
    pub term: Term,
    pub body: Body,
}

/// `mtype`, with the fields of that type.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Body {
    RequestVoteRequest { last_log_term: Term, last_log_index: Index },
    RequestVoteResponse { vote_granted: bool },
    AppendEntriesRequest(Append),
    AppendEntriesResponse { success: bool, match_index: Index },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Append {
    pub prev_log_index: Index,
    pub prev_log_term: Term,
    /// `mentries`, which has at most one element.
    pub entry: Option<Entry>,
    pub commit_index: Index,
}

/// The disjuncts of `Next`.
#[derive(Clone, Copy, Debug)]
pub enum Action {
    Restart(Server),
    Timeout(Server),
    RequestVote(Server, Server),
    BecomeLeader(Server),
    ClientRequest(Server, Value),
    AdvanceCommitIndex(Server),
    AppendEntries(Server, Server),
    Receive(Message),
    DuplicateMessage(Message),
    DropMessage(Message),
}

impl Variables {
    /// The part of `Init` for one of so many servers.
    pub fn init(servers: usize) -> Variables {
        Variables {
            current_term: 1,
            state: Role::Follower,
            voted_for: None,
            log: Vec::new(),
            commit_index: 0,
            votes_responded: BTreeSet::new(),
            votes_granted: BTreeSet::new(),
            next_index: vec![1; servers],
            match_index: vec![0; servers],
        }
    }

    fn last_term(&self) -> Term {
        self.log.last().map_or(0, |entry| entry.term)
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        Some(self.log.get(index.checked_sub(1)?)?.term)
    }
}

impl State {
    /// `Init`.
    pub fn init(servers: usize) -> State {
        State { servers: vec![Variables::init(servers); servers], messages: Vec::new() }
    }

    /// Takes a step. Returns `None`, and changes nothing, if the action is not enabled.
    pub fn take(&mut self, action: Action) -> Option<Rule> {
        match action {
            Action::Restart(i) => Some(self.restart(i)),
            Action::Timeout(i) => self.timeout(i),
            Action::RequestVote(i, j) => self.request_vote(i, j),
            Action::BecomeLeader(i) => self.become_leader(i),
            Action::ClientRequest(i, v) => self.client_request(i, v),
            Action::AdvanceCommitIndex(i) => self.advance_commit_index(i),
            Action::AppendEntries(i, j) => self.append_entries(i, j),
            Action::Receive(m) => self.receive(m),
            Action::DuplicateMessage(m) => self.duplicate_message(m),
            Action::DropMessage(m) => self.drop_message(m),
        }
    }

    fn restart(&mut self, i: Server) -> Rule {
        let server = &self.servers[i];
        self.servers[i] = Variables {
            current_term: server.current_term,
            voted_for: server.voted_for,
            log: server.log.clone(),
            ..Variables::init(self.servers.len())
        };
        "Restart"
    }

    /// The candidate does not vote for itself yet: it has to send itself a request.
    fn timeout(&mut self, i: Server) -> Option<Rule> {
        let server = &mut self.servers[i];
        require(matches!(server.state, Role::Follower | Role::Candidate))?;
        server.state = Role::Candidate;
        server.current_term += 1;
        server.voted_for = None;
        server.votes_responded.clear();
        server.votes_granted.clear();
        Some("Timeout")
    }

    fn request_vote(&mut self, i: Server, j: Server) -> Option<Rule> {
        let server = &self.servers[i];
        require(server.state == Role::Candidate && !server.votes_responded.contains(&j))?;
        let body = Body::RequestVoteRequest {
            last_log_term: server.last_term(),
            last_log_index: server.log.len(),
        };
        self.send(Message { source: i, dest: j, term: server.current_term, body });
        Some("RequestVote")
    }

    fn append_entries(&mut self, i: Server, j: Server) -> Option<Rule> {
        let server = &self.servers[i];
        let next_index = server.next_index[j];
        let last_entry = server.log.len().min(next_index);
        self.send_append_entries(i, j, next_index - 1, last_entry)?;
        Some("AppendEntries")
    }

    /// `AppendEntries`, for given values of its definitions `prevLogIndex` and `lastEntry`.
    pub fn send_append_entries(
        &mut self,
        i: Server,
        j: Server,
        prev_log_index: Index,
        last_entry: Index,
    ) -> Option<()> {
        let server = &self.servers[i];
        require(i != j && server.state == Role::Leader)?;
        let body = Body::AppendEntriesRequest(Append {
            prev_log_index,
            prev_log_term: if prev_log_index > 0 { server.term_at(prev_log_index)? } else { 0 },
            entry: server.log.get(prev_log_index..last_entry)?.first().copied(),
            commit_index: server.commit_index.min(last_entry),
        });
        self.send(Message { source: i, dest: j, term: server.current_term, body });
        Some(())
    }

    fn become_leader(&mut self, i: Server) -> Option<Rule> {
        require(self.is_quorum(self.servers[i].votes_granted.len()))?;
        let server = &mut self.servers[i];
        require(server.state == Role::Candidate)?;
        server.state = Role::Leader;
        server.next_index.fill(server.log.len() + 1);
        server.match_index.fill(0);
        Some("BecomeLeader")
    }

    fn client_request(&mut self, i: Server, value: Value) -> Option<Rule> {
        let server = &mut self.servers[i];
        require(server.state == Role::Leader)?;
        server.log.push(Entry { term: server.current_term, value });
        Some("ClientRequest")
    }

    fn advance_commit_index(&mut self, i: Server) -> Option<Rule> {
        let server = &self.servers[i];
        require(server.state == Role::Leader)?;
        let agree = |index: Index| {
            (0..self.servers.len()).filter(|&k| k == i || server.match_index[k] >= index).count()
        };
        let highest = (1..=server.log.len()).rfind(|&index| self.is_quorum(agree(index)));
        if let Some(index) = highest
            && server.term_at(index) == Some(server.current_term)
        {
            self.servers[i].commit_index = index;
        }
        Some("AdvanceCommitIndex")
    }

    /// The guards of the disjuncts of `Receive` exclude each other, so a message enables at most one.
    fn receive(&mut self, m: Message) -> Option<Rule> {
        require(self.messages.contains(&m))?;
        match (m.term.cmp(&self.servers[m.dest].current_term), m.body) {
            (Ordering::Greater, _) => Some(self.update_term(m)),
            (_, Body::RequestVoteRequest { last_log_term, last_log_index }) => {
                Some(self.handle_request_vote_request(m, last_log_term, last_log_index))
            }
            (_, Body::AppendEntriesRequest(request)) => {
                self.handle_append_entries_request(m, request)
            }
            (Ordering::Less, _) => Some(self.drop_stale_response(m)),
            (Ordering::Equal, Body::RequestVoteResponse { vote_granted }) => {
                Some(self.handle_request_vote_response(m, vote_granted))
            }
            (Ordering::Equal, Body::AppendEntriesResponse { success, match_index }) => {
                Some(self.handle_append_entries_response(m, success, match_index))
            }
        }
    }

    /// Leaves the message in the bag, for a later step to handle.
    fn update_term(&mut self, m: Message) -> Rule {
        let server = &mut self.servers[m.dest];
        server.current_term = m.term;
        server.state = Role::Follower;
        server.voted_for = None;
        "UpdateTerm"
    }

    fn handle_request_vote_request(
        &mut self,
        m: Message,
        last_log_term: Term,
        last_log_index: Index,
    ) -> Rule {
        let server = &mut self.servers[m.dest];
        let log_ok = last_log_term > server.last_term()
            || (last_log_term == server.last_term() && last_log_index >= server.log.len());
        let grant = m.term == server.current_term
            && log_ok
            && server.voted_for.is_none_or(|candidate| candidate == m.source);
        if grant {
            server.voted_for = Some(m.source);
        }
        self.reply(Body::RequestVoteResponse { vote_granted: grant }, m);
        if grant { "HandleRequestVoteRequest: grant" } else { "HandleRequestVoteRequest: refuse" }
    }

    fn handle_request_vote_response(&mut self, m: Message, vote_granted: bool) -> Rule {
        self.discard(m);
        let server = &mut self.servers[m.dest];
        server.votes_responded.insert(m.source);
        if vote_granted {
            server.votes_granted.insert(m.source);
        }
        "HandleRequestVoteResponse"
    }

    fn handle_append_entries_request(&mut self, m: Message, request: Append) -> Option<Rule> {
        let server = &mut self.servers[m.dest];
        let log_ok = request.prev_log_index == 0
            || server.term_at(request.prev_log_index) == Some(request.prev_log_term);
        let rejection = Body::AppendEntriesResponse { success: false, match_index: 0 };
        if m.term < server.current_term {
            self.reply(rejection, m);
            return Some("HandleAppendEntriesRequest: reject the term");
        }
        match server.state {
            Role::Follower if log_ok => Some(self.accept_request(m, request)),
            Role::Follower => {
                self.reply(rejection, m);
                Some("HandleAppendEntriesRequest: reject the log")
            }
            Role::Candidate => {
                server.state = Role::Follower;
                Some("HandleAppendEntriesRequest: return to follower state")
            }
            Role::Leader => None,
        }
    }

    /// Changes the log by one entry, and leaves the request in the bag until nothing is left to change.
    fn accept_request(&mut self, m: Message, request: Append) -> Rule {
        let server = &mut self.servers[m.dest];
        match (request.entry, server.term_at(request.prev_log_index + 1)) {
            (Some(entry), Some(stored)) if stored != entry.term => {
                server.log.pop();
                "HandleAppendEntriesRequest: conflict"
            }
            (Some(entry), None) => {
                server.log.push(entry);
                "HandleAppendEntriesRequest: no conflict"
            }
            (entry, _) => {
                server.commit_index = request.commit_index;
                let match_index = request.prev_log_index + usize::from(entry.is_some());
                self.reply(Body::AppendEntriesResponse { success: true, match_index }, m);
                ALREADY_DONE
            }
        }
    }

    fn handle_append_entries_response(
        &mut self,
        m: Message,
        success: bool,
        match_index: Index,
    ) -> Rule {
        self.discard(m);
        let server = &mut self.servers[m.dest];
        if !success {
            server.next_index[m.source] = (server.next_index[m.source] - 1).max(1);
            return "HandleAppendEntriesResponse: not successful";
        }
        server.next_index[m.source] = match_index + 1;
        server.match_index[m.source] = match_index;
        "HandleAppendEntriesResponse: successful"
    }

    fn drop_stale_response(&mut self, m: Message) -> Rule {
        self.discard(m);
        "DropStaleResponse"
    }

    fn duplicate_message(&mut self, m: Message) -> Option<Rule> {
        require(self.messages.contains(&m))?;
        self.send(m);
        Some("DuplicateMessage")
    }

    fn drop_message(&mut self, m: Message) -> Option<Rule> {
        require(self.messages.contains(&m))?;
        self.discard(m);
        Some("DropMessage")
    }

    fn is_quorum(&self, members: usize) -> bool {
        members * 2 > self.servers.len()
    }

    fn send(&mut self, m: Message) {
        let position = self.messages.partition_point(|other| *other < m);
        self.messages.insert(position, m);
    }

    fn discard(&mut self, m: Message) {
        if let Ok(position) = self.messages.binary_search(&m) {
            self.messages.remove(position);
        }
    }

    fn reply(&mut self, body: Body, request: Message) {
        let term = self.servers[request.dest].current_term;
        self.send(Message { source: request.dest, dest: request.source, term, body });
        self.discard(request);
    }
}

/// A conjunct of a guard, for use with `?`.
pub fn require(condition: bool) -> Option<()> {
    condition.then_some(())
}
