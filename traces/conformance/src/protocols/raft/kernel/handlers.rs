//! Runs the handlers of the model, whose terms and indices are bytes, on the state of a real server.
//!
//! Each step has a numbering of its own: terms, indices and servers are replaced by their ranks among the few that
//! occur in the step. One entry of the model stands for all real entries between two such indices, and has the term of
//! the last of them. The model's first entry stands for the index 0, and contains the configuration. Since few
//! different steps remain, each result is computed once.

use models::protocols::raft::single_step::{self as model, Name, Question, SeededBug, Variables};
use rustc_hash::FxHashMap;

use super::super::line::{Members, Message, Role};
use super::state::{Facts, State, Tree};
use crate::cluster::log_tree::{Branch, Index, Log};
use crate::cluster::ranks::{Ranks, SERVERS_OF_A_STEP, Seats};
use crate::cluster::servers::{Server, Servers};
use crate::validation::search::Outbox;

/// Number of results at which the cache is emptied.
const MOST_RESULTS: usize = 10_000;

/// In the model, the command of an entry marks its origin. This one stands for the server's own log.
const OWN: u8 = 1;
/// The command of an entry that comes with the message.
const FROM_LEADER: u8 = 2;
/// The command that a client sends in this step.
const NEW: u8 = 3;

/// An event for the handlers.
#[derive(Clone, Copy, Debug)]
pub(super) enum Input {
    Message(Server, Message),
    Timeout,
    /// Commands of clients, with which the log grows up to this index.
    Commands(Index),
    Change(Members),
    Restart,
}

/// One run of the handlers.
#[derive(Clone, Copy)]
pub(super) struct Call<'a> {
    pub me: Server,
    pub state: &'a State,
    pub inputs: &'a [Input],
    /// The log of the leader, if an input is an AppendEntries.
    pub leader_log: Log,
    /// Votes that a candidate has counted before, besides its own.
    pub votes: Servers,
    /// Whether the disk has the whole log.
    pub is_written: bool,
    pub bug: Option<SeededBug>,
}

/// The handlers, with the results of earlier calls.
pub(super) struct Handlers {
    pub configures_when_applied: bool,
    results: FxHashMap<Question, (Variables, Vec<(Name, model::Message)>)>,
}

impl Handlers {
    pub(super) fn new(configures_when_applied: bool) -> Handlers {
        Handlers { configures_when_applied, results: FxHashMap::default() }
    }

    /// Returns the state after a call, and adds its promises to `said`. Returns `None` if the call has more servers
    /// than the model can name.
    pub(super) fn run(
        &mut self,
        tree: &mut Tree,
        call: Call<'_>,
        said: &mut Outbox<(Server, Message)>,
    ) -> Option<State> {
        let mut numbering = Numbering::new(tree, call);
        if numbering.seats.len() > SERVERS_OF_A_STEP {
            return None;
        }
        let question = Question {
            servers: numbering.seats.len() as u8,
            configures_when_applied: self.configures_when_applied,
            is_written: call.is_written,
            bug: call.bug,
            before: numbering.variables(tree),
            inputs: call.inputs.iter().map(|input| numbering.input(tree, *input)).collect(),
        };
        if self.results.len() == MOST_RESULTS {
            self.results.clear();
        }
        let (after, sent) = self.results.entry(question).or_insert_with_key(model::answer);
        for (to, message) in sent.iter() {
            let promise = numbering.promise(*to, message).filter(|promise| !said.contains(promise));
            said.extend(promise);
        }
        numbering.state(tree, after)
    }
}

/// The translation of one call.
struct Numbering<'a> {
    call: Call<'a>,
    facts: Facts,
    /// Number of entries that the server has in common with the leader.
    common: Index,
    terms: Ranks,
    indices: Ranks,
    seats: Seats,
}

impl<'a> Numbering<'a> {
    fn new(tree: &Tree, call: Call<'a>) -> Numbering<'a> {
        let state = call.state;
        let is_believed = !state.believed_voters.is_empty();
        let facts = if is_believed {
            Facts::initial(state.believed_voters)
        } else {
            tree.branch(state.log).facts
        };
        let common = tree.common(state.log, call.leader_log).last;
        let mut seats =
            Seats::new(call.me, facts.members.all().union(facts.former.all()).union(call.votes));
        let (mut terms, mut indices) = (Ranks::new(), Ranks::new());
        terms.extend([state.term, state.term + 1]);
        indices.extend([state.log.last, state.commit, facts.since, common]);
        state.vote.map(|vote| seats.seat(vote));
        for input in call.inputs {
            match *input {
                Input::Message(from, message) => {
                    seats.seat(from);
                    terms.add(message.term());
                    match message {
                        Message::RequestVote { last_term, last, .. } => {
                            terms.add(last_term);
                            indices.add(last);
                        }
                        Message::Append { prev, last, commit, .. } => {
                            indices.extend([prev, last, commit])
                        }
                        Message::Ack { index, .. } => indices.add(index),
                        Message::Vote { .. } | Message::Term { .. } => {}
                    }
                }
                Input::Change(members) => {
                    members.all().iter().for_each(|member| _ = seats.seat(member));
                    indices.extend([facts.inherited, state.applied]);
                }
                Input::Timeout | Input::Commands(_) | Input::Restart => {}
            }
        }
        for log in [state.log, call.leader_log] {
            terms.extend(
                indices.numbers().iter().filter_map(|index| Some(tree.at(log, *index)?.term)),
            );
        }
        Numbering { call, facts, common, terms, indices, seats }
    }

    /// Returns the model's index for a real index, or for the greatest index of the step below it.
    fn index(&self, index: Index) -> model::Index {
        self.indices.rank(index + 1)
    }

    fn real_index(&self, index: model::Index) -> Index {
        self.indices.number(index.saturating_sub(1))
    }

    fn name(&mut self, server: Server) -> Name {
        Name(self.seats.seat(server))
    }

    fn names(&mut self, servers: Servers) -> model::Servers {
        servers.iter().fold(model::Servers::default(), |all, server| all.with(self.name(server)))
    }

    fn configuration(&mut self, members: Members) -> model::Configuration {
        let (voters, outgoing) = (self.names(members.voters), self.names(members.outgoing));
        model::Configuration { voters, outgoing, ..model::Configuration::default() }
    }

    /// Returns the model's entries for a log up to the index `last`.
    fn entries(&mut self, tree: &Tree, log: Log, last: Index) -> Vec<model::Entry> {
        let own = if log == self.call.state.log { log.last } else { self.common };
        let (members, former) =
            (self.configuration(self.facts.members), self.configuration(self.facts.former));
        let entry = |&index: &Index| model::Entry {
            term: self.terms.rank(tree.branch(tree.prefix(log, index)).term),
            command: if index <= own { OWN } else { FROM_LEADER },
            members: match index {
                _ if index == self.facts.since && index <= own => Some(members),
                0 => Some(former),
                _ => None,
            },
        };
        self.indices.numbers().iter().take_while(|index| **index <= last).map(entry).collect()
    }

    fn variables(&mut self, tree: &Tree) -> Variables {
        let Call { me, state, votes, .. } = self.call;
        let log = self.entries(tree, state.log, state.log.last);
        let role = match state.role {
            Role::Follower => model::Role::Follower,
            Role::Candidate => model::Role::Candidate { votes: self.names(votes.with(me)) },
            Role::Leader => model::Role::Leader {
                next_index: vec![log.len() as model::Index + 1; self.seats.len()],
                match_index: vec![0; self.seats.len()],
            },
        };
        let vote = state.vote.map(|vote| self.name(vote));
        let (commit, applied) = (self.index(state.commit), self.index(state.applied));
        Variables { term: self.terms.rank(state.term), vote, role, log, commit, applied }
    }

    fn input(&mut self, tree: &Tree, input: Input) -> model::Input {
        match input {
            Input::Message(from, message) => {
                model::Input::Message(self.name(from), self.message(tree, message))
            }
            Input::Timeout => model::Input::Timeout,
            Input::Commands(_) => {
                model::Input::Message(Name(0), model::Message::ClientCommand { command: NEW })
            }
            Input::Change(members) => model::Input::Change(self.configuration(members)),
            Input::Restart => model::Input::Restart,
        }
    }

    fn message(&mut self, tree: &Tree, message: Message) -> model::Message {
        let term = self.terms.rank(message.term());
        match message {
            Message::RequestVote { last_term, last, .. } => {
                let (last_log_index, last_log_term) =
                    (self.index(last), self.terms.rank(last_term));
                model::Message::RequestVote { term, last_log_index, last_log_term }
            }
            Message::Vote { .. } => model::Message::VoteReply { term, granted: true },
            Message::Term { .. } => model::Message::VoteReply { term, granted: false },
            Message::Ack { index, .. } => {
                model::Message::AppendReply { term, success: true, match_index: self.index(index) }
            }
            Message::Append { prev, last, commit, is_snapshot, .. } => {
                let mut entries = self.entries(tree, self.call.leader_log, last);
                let prev_log_index = self.index(if is_snapshot { last } else { prev });
                let prev_log_term = entries[usize::from(prev_log_index) - 1].term;
                if is_snapshot {
                    let (index, last_term) = (prev_log_index, prev_log_term);
                    return model::Message::InstallSnapshot { term, index, last_term, entries };
                }
                entries.drain(..usize::from(prev_log_index));
                let leader_commit = self.index(commit);
                model::Message::AppendEntries {
                    term,
                    prev_log_index,
                    prev_log_term,
                    entries,
                    leader_commit,
                }
            }
        }
    }

    /// Returns a message of the model with its receiver, if it is a promise. A request goes to all servers.
    fn promise(&self, to: Name, message: &model::Message) -> Option<(Server, Message)> {
        let real = |term: model::Term| self.terms.number(term);
        match *message {
            model::Message::RequestVote { term, last_log_index, last_log_term } => {
                let (last_term, last) = (real(last_log_term), self.real_index(last_log_index));
                Some((self.call.me, Message::RequestVote { term: real(term), last_term, last }))
            }
            model::Message::VoteReply { term, granted: true } => {
                Some((self.seats.server(to.0), Message::Vote { term: real(term) }))
            }
            model::Message::AppendReply { term, success: true, match_index } => Some((
                self.seats.server(to.0),
                Message::Ack { term: real(term), index: self.real_index(match_index) },
            )),
            _ => None,
        }
    }

    fn state(&self, tree: &mut Tree, after: &Variables) -> Option<State> {
        Some(State {
            role: match after.role {
                model::Role::Leader { .. } => Role::Leader,
                model::Role::Candidate { .. } => Role::Candidate,
                _ => Role::Follower,
            },
            term: self.terms.number(after.term),
            vote: after.vote.map(|vote| self.seats.server(vote.0)),
            log: self.log(tree, &after.log)?,
            commit: self.real_index(after.commit),
            ..*self.call.state
        })
    }

    /// Returns the real log for the model's log after the call. Leaves out entries that the model appends by itself,
    /// because real servers do so in a later step.
    fn log(&self, tree: &mut Tree, entries: &[model::Entry]) -> Option<Log> {
        let own = entries.iter().take_while(|entry| entry.command == OWN).count();
        let kept = tree.prefix(self.call.state.log, self.real_index(own as model::Index));
        let (term, leader, old) = (self.call.state.term, Some(self.call.me), *tree.branch(kept));
        let inherited = if old.term == term { old.facts.inherited } else { kept.last };
        let fresh = Branch { parent: kept, term, leader, facts: Facts { inherited, ..old.facts } };
        match self.call.inputs {
            _ if own == entries.len() => Some(kept),
            [Input::Commands(last)] => {
                let goes_on =
                    kept == self.call.state.log && (old.term, old.leader) == (term, leader);
                (*last > kept.last).then(|| tree.grow(if goes_on { old } else { fresh }, *last))
            }
            [Input::Change(members)] => {
                let facts = Facts {
                    members: *members,
                    since: kept.last + 1,
                    former: old.facts.members,
                    inherited,
                };
                Some(tree.grow(Branch { facts, ..fresh }, kept.last + 1))
            }
            [Input::Message(_, Message::Append { last, .. })] => {
                let from =
                    self.real_index(self.index(*last) - (entries.len() - own) as model::Index);
                Some(tree.graft(kept, tree.prefix(self.call.leader_log, *last), from))
            }
            _ => Some(kept),
        }
    }
}
