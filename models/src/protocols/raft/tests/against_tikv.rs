//! Compares the model with TiKV's `raft`, a port of etcd-io/raft. Both receive the same events, and must
//! reach the same terms, votes, logs and members. The model has to behave like real servers, because logs
//! of real servers are to be compared with it.
//!
//! Each event is a round: something happens to a server, and then all messages that follow are delivered among
//! the servers that it can reach, in the order of sending. After that, every leader sends heartbeats, and all
//! servers are compared. The fields of [`Both`] say which servers are left out of the comparison.

use std::collections::VecDeque;

use protobuf::Message as _;
use raft::eraftpb::{ConfChangeSingle, ConfChangeType, ConfChangeV2, EntryType};
use raft::storage::MemStorage;
use raft::{Config, RawNode, StateRole, Storage};

use super::*;
use crate::protocols::raft::labels::names;
use crate::protocols::raft::scopes::Effect;
use crate::protocols::raft::state::{Configuration, Request};
use crate::protocols::raft::tests::random_states::Random;

/// Length of an election timeout, in ticks of TiKV's library.
const TIMEOUT: usize = 10;

/// An event at a single server, for both the model and TiKV's library.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Happening {
    /// The server has received no message from a leader for an election timeout.
    Silence,
    /// The server stands for election.
    Election,
    /// An election timeout has passed at a leader, which now checks whether a majority still answers it.
    Check,
    /// A client sends a command, given by its number.
    Command(u8),
    /// An operator asks for a membership change.
    Asked(Request),
    /// An operator asks the server to hand over its leadership to another one.
    Transfer(Name),
    /// The server writes a snapshot and cuts its log.
    Compact,
    /// The server crashes and starts again.
    Restart,
    /// The server sends heartbeats, if it leads.
    Heartbeat,
}

/// The part of a server's state that is compared between the model and TiKV's library.
#[derive(Debug, PartialEq, Eq)]
struct Seen {
    term: Term,
    vote: Option<Name>,
    leads: bool,
    commit: Index,
    /// The index of the first entry that is still in the log.
    first: Index,
    /// Index and term of each entry, from `first` on.
    terms: Vec<(Index, Term)>,
    members: Configuration,
}

/// A server of the model or of TiKV's library, which a test can control.
trait Peer {
    type Message;
    fn happens(&mut self, what: Happening) -> Vec<(Name, Self::Message)>;
    fn hears(&mut self, from: Name, message: Self::Message) -> Vec<(Name, Self::Message)>;
    fn seen(&self) -> Seen;
}

impl Peer for TestServer {
    type Message = Message;

    fn happens(&mut self, what: Happening) -> Sent {
        match what {
            Happening::Silence => self.times_out(Timer::Silence),
            Happening::Election => self.times_out(Timer::Election),
            Happening::Check => self.times_out(Timer::Check),
            Happening::Command(command) => {
                self.receives(CLIENT, Message::ClientCommand { command })
            }
            Happening::Asked(request) => self.times_out(Timer::Asked(request)),
            Happening::Transfer(to) => self.times_out(Timer::Transfer(to)),
            Happening::Compact => self.times_out(Timer::Compact),
            Happening::Restart => {
                self.restarts();
                self.times_out(Timer::Apply)
            }
            Happening::Heartbeat => {
                [self.times_out(Timer::Heartbeat), self.times_out(Timer::Retry)].concat()
            }
        }
    }

    fn hears(&mut self, from: Name, message: Message) -> Sent {
        self.receives(from, message)
    }

    fn seen(&self) -> Seen {
        let cut_off = self.state.snapshot_index();
        let entries = (1..).zip(self.log()).skip(cut_off.into());
        Seen {
            term: self.term(),
            vote: self.state.persistent.voted_for,
            leads: self.state.is_leader(),
            commit: self.state.commit_index,
            first: cut_off + 1,
            terms: entries.map(|(index, entry)| (index, entry.term)).collect(),
            members: self.server.configuration(&self.state),
        }
    }
}

/// A server of TiKV's library, with its disk.
struct Node {
    id: u64,
    raw: RawNode<MemStorage>,
    disk: MemStorage,
    applied: u64,
}

fn name_of(id: u64) -> Name {
    Name(id as u8 - 1)
}

fn id_of(name: Name) -> u64 {
    u64::from(name.0) + 1
}

impl Node {
    fn new(id: u64, members: u64) -> Node {
        let voters: Vec<u64> = (1..=members).collect();
        let disk = MemStorage::new();
        disk.wl().set_conf_state((voters, vec![]).into());
        Node { id, raw: Node::start(id, &disk, 0), disk, applied: 0 }
    }

    fn start(id: u64, disk: &MemStorage, applied: u64) -> RawNode<MemStorage> {
        let config = Config {
            id,
            election_tick: TIMEOUT,
            heartbeat_tick: TIMEOUT - 1,
            max_size_per_msg: u64::MAX,
            max_inflight_msgs: 256,
            pre_vote: true,
            check_quorum: true,
            applied,
            ..Config::default()
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        RawNode::new(&config, disk.clone(), &logger).expect("a node")
    }

    /// Does what TiKV's library requests, until it requests nothing more: writes to the disk, sends messages,
    /// and applies entries. Returns the messages with their receivers.
    fn settle(&mut self) -> Vec<(Name, raft::eraftpb::Message)> {
        let mut sent = Vec::new();
        while self.raw.has_ready() {
            let mut ready = self.raw.ready();
            if !ready.snapshot().is_empty() {
                self.applied = ready.snapshot().get_metadata().index;
                self.disk.wl().apply_snapshot(ready.snapshot().clone()).expect("a newer snapshot");
            }
            self.disk.wl().append(ready.entries()).expect("entries without a gap");
            if let Some(hard_state) = ready.hs() {
                self.disk.wl().set_hardstate(hard_state.clone());
            }
            sent.extend(ready.take_messages());
            sent.extend(ready.take_persisted_messages());
            self.apply(&ready.take_committed_entries());
            let mut light = self.raw.advance(ready);
            if let Some(commit) = light.commit_index() {
                self.disk.wl().mut_hard_state().commit = commit;
            }
            sent.extend(light.take_messages());
            self.apply(&light.take_committed_entries());
            self.raw.advance_apply();
        }
        sent.into_iter().map(|message| (name_of(message.to), message)).collect()
    }

    fn apply(&mut self, committed: &[raft::eraftpb::Entry]) {
        for entry in committed {
            self.applied = entry.index;
            if entry.entry_type != EntryType::EntryNormal {
                let mut change = ConfChangeV2::default();
                change.merge_from_bytes(&entry.data).expect("a change");
                let members = self.raw.apply_conf_change(&change).expect("a possible change");
                self.disk.wl().set_conf_state(members);
            }
        }
    }

    fn change(&mut self, changes: &[(ConfChangeType, Name)]) {
        let mut change = ConfChangeV2::default();
        for (kind, server) in changes {
            let mut single = ConfChangeSingle::default();
            single.set_change_type(*kind);
            single.node_id = id_of(*server);
            change.mut_changes().push(single);
        }
        self.raw.propose_conf_change(vec![], change).expect("a leader takes a change");
    }
}

impl Peer for Node {
    type Message = raft::eraftpb::Message;

    fn happens(&mut self, what: Happening) -> Vec<(Name, Self::Message)> {
        let leads = self.raw.raft.state == StateRole::Leader;
        match what {
            Happening::Silence if leads => {}
            Happening::Silence => self.raw.raft.election_elapsed = TIMEOUT,
            Happening::Election if self.raw.raft.promotable() => {
                self.raw.campaign().expect("a campaign");
            }
            Happening::Election => {}
            Happening::Check if leads => {
                self.raw.raft.election_elapsed = TIMEOUT - 1;
                self.raw.tick();
            }
            Happening::Check => {}
            // Ignores errors, because TiKV's library refuses commands while it hands over to another server.
            Happening::Command(command) if leads => drop(self.raw.propose(vec![], vec![command])),
            Happening::Command(_) => {}
            Happening::Asked(Request::Add(server)) => {
                self.change(&[(ConfChangeType::AddNode, server)]);
            }
            Happening::Asked(Request::AddLearner(server)) => {
                self.change(&[(ConfChangeType::AddLearnerNode, server)]);
            }
            Happening::Asked(Request::Remove(server)) => {
                self.change(&[(ConfChangeType::RemoveNode, server)]);
            }
            Happening::Asked(Request::Replace) => {
                let now = &self.seen().members.voters;
                let (old, new) = ([Name(0), Name(1), Name(2)], [Name(2), Name(3), Name(4)]);
                let (old, new) = if now.contains(Name(0)) { (old, new) } else { (new, old) };
                let added = new.iter().filter(|server| !old.contains(server));
                let removed = old.iter().filter(|server| !new.contains(server));
                let added = added.map(|server| (ConfChangeType::AddNode, *server));
                let removed = removed.map(|server| (ConfChangeType::RemoveNode, *server));
                self.change(&added.chain(removed).collect::<Vec<_>>());
            }
            Happening::Transfer(server) => self.raw.transfer_leader(id_of(server)),
            Happening::Compact => {
                self.disk.wl().compact(self.applied).expect("applied entries are there");
            }
            Happening::Restart => self.raw = Node::start(self.id, &self.disk, self.applied),
            Happening::Heartbeat => self.raw.ping(),
        }
        self.settle()
    }

    fn hears(&mut self, _: Name, message: Self::Message) -> Vec<(Name, Self::Message)> {
        // Ignores errors, because TiKV's library refuses messages from servers that are no members any more.
        let _ = self.raw.step(message);
        self.settle()
    }

    fn seen(&self) -> Seen {
        let node = &self.raw.raft;
        let log = &node.raft_log;
        let first = self.disk.first_index().expect("a first index");
        let term = |index| Some((index as Index, log.term(index).ok()? as Term));
        let members = node.prs().conf().to_conf_state();
        let set =
            |ids: &[u64]| ids.iter().copied().map(name_of).fold(Servers::default(), Servers::with);
        Seen {
            term: node.term as Term,
            vote: (node.vote > 0).then(|| name_of(node.vote)),
            leads: node.state == StateRole::Leader,
            commit: log.committed as Index,
            first: first as Index,
            terms: (first..=log.last_index()).filter_map(term).collect(),
            members: Configuration {
                voters: set(&members.voters),
                outgoing: set(&members.voters_outgoing),
                learners: set(&members.learners),
            },
        }
    }
}

/// Returns the requests that an operator can make to this server now.
fn offered(server: &TestServer) -> Vec<Happening> {
    let request = |timer: &Timer| match timer {
        Timer::Asked(request) => Some(Happening::Asked(*request)),
        Timer::Transfer(to) => Some(Happening::Transfer(*to)),
        _ => None,
    };
    server.timers.iter().filter_map(request).collect()
}

/// Executes an event at `server`, and then delivers all messages that follow from it among the servers in
/// `reached`, in the order of sending.
fn round<P: Peer>(peers: &mut [P], server: Name, reached: Servers, what: Happening) {
    let mut travelling = VecDeque::new();
    let send = |from: Name, sent: Vec<(Name, P::Message)>, to: &mut VecDeque<_>| {
        to.extend(sent.into_iter().map(|(receiver, message)| (from, receiver, message)));
    };
    let sent = peers[usize::from(server.0)].happens(what);
    send(server, sent, &mut travelling);
    while let Some((from, to, message)) = travelling.pop_front() {
        if reached.contains(to) {
            let sent = peers[usize::from(to.0)].hears(from, message);
            send(to, sent, &mut travelling);
        }
    }
}

/// Returns bounds that turn on the variants of TiKV's library: for example, a change takes effect when it is
/// applied, and leaders begin their term with an empty entry. `seed` decides whether members change by joint
/// consensus, and whether leaders use pipelining.
fn bounds(seed: u64) -> Bounds {
    Bounds {
        servers: 5,
        members: 3,
        goal: if seed.is_multiple_of(3) { 3 } else { 0 },
        learners: 1,
        changes: 1,
        effect: Effect::Applied,
        blank: 1,
        // Each event is a round here, too, and messages to servers outside of it are lost.
        rounds: 1,
        snapshots: 1,
        prevote: 1,
        loyalty: 1,
        checks: 1,
        transfers: 1,
        pipeline: u8::from(seed.is_multiple_of(2)),
        ..Bounds::default()
    }
}

/// Chooses the next events for a server at random. If a client sends a command, its number is `command`.
fn chosen(random: &mut Random, server: &TestServer, command: u8) -> Vec<Happening> {
    let offered = offered(server);
    match random.below(12) {
        0 | 1 => vec![Happening::Silence],
        2 | 3 => vec![Happening::Silence, Happening::Election],
        4 => vec![Happening::Check],
        5 => vec![Happening::Compact],
        6 => vec![Happening::Restart],
        7..10 if !offered.is_empty() => {
            vec![offered[usize::from(random.below(offered.len() as u8))]]
        }
        _ => vec![Happening::Command(command)],
    }
}

/// A cluster of the model and one of TiKV's library, which receive the same events.
struct Both {
    ours: Vec<TestServer>,
    theirs: Vec<Node>,
    /// Servers that have restarted and have not yet learned again which entries are committed. TiKV's library
    /// saves the commit index, and the model does not. Therefore the test accepts that the commit index of
    /// these servers is lower in the model.
    restarted: Servers,
    /// Servers that were removed from the cluster. They are not compared, because the model and TiKV's library
    /// can differ in whether a removed server learns of its removal.
    removed: Servers,
}

impl Both {
    fn new(seed: u64) -> Both {
        let server = Server { cluster: 5, parts: Parts::of(&bounds(seed)), bug: None };
        Both {
            ours: (0..5).map(|me| TestServer::started(server.clone(), Name(me))).collect(),
            theirs: (1..=5).map(|id| Node::new(id, 3)).collect(),
            restarted: Servers::default(),
            removed: Servers::default(),
        }
    }

    fn happens(&mut self, server: Name, reached: Servers, what: Happening) {
        if what == Happening::Restart {
            self.restarted = self.restarted.with(server);
        }
        round(&mut self.ours, server, reached, what);
        round(&mut self.theirs, server, reached, what);
    }

    /// Lets every leader in `reached` send heartbeats three times, because one heartbeat is not always enough
    /// for TiKV's library. The library holds back entries for a server that has not answered, until the
    /// server answers a heartbeat. These entries may then cause the leader to append another one.
    fn beat(&mut self, reached: Servers) {
        for leader in std::iter::repeat_n(reached, 3).flat_map(Servers::iter) {
            if self.ours[usize::from(leader.0)].seen().leads {
                self.happens(leader, reached, Happening::Heartbeat);
            }
        }
    }

    fn assert_same(&mut self, story: &[String]) {
        let newest = self.ours.iter().map(Peer::seen).max_by_key(|seen| (seen.commit, seen.term));
        let members = newest.map(|seen| seen.members.everybody()).unwrap_or_default();
        for (name, (ours, theirs)) in (0..).map(Name).zip(self.ours.iter().zip(&self.theirs)) {
            let (mut ours, mut theirs) = (ours.seen(), theirs.seen());
            let is_same = (ours.commit, ours.members) == (theirs.commit, theirs.members);
            if !members.contains(name) || self.removed.contains(name) && !is_same {
                self.removed = self.removed.with(name);
                continue;
            }
            self.removed = self.removed.without(name);
            if ours.commit < theirs.commit && self.restarted.contains(name) {
                theirs.commit = ours.commit;
            } else {
                self.restarted = self.restarted.without(name);
            }
            // TiKV's library sends a snapshot of all committed entries, and removes one entry less from the log
            // than the model does. Therefore only entries that both logs still have are compared.
            let first = ours.first.max(theirs.first);
            for seen in [&mut ours, &mut theirs] {
                seen.first = first;
                seen.terms.retain(|entry| entry.0 >= first);
            }
            assert_eq!(ours, theirs, "{name} after {}", story.join("\n"));
        }
    }
}

#[test]
#[ignore = "slow"]
fn the_model_and_the_library_raft_rs_do_the_same() {
    for seed in 0..300 {
        let (mut random, mut both) = (Random(seed), Both::new(seed));
        let mut story = vec![format!("seed {seed}")];
        for command in 1..=40 {
            let me = Name(random.below(5));
            if both.removed.contains(me) {
                continue;
            }
            let reached = (0..5).map(Name).filter(|_| random.below(4) > 0);
            let reached = reached.fold(Servers::only(me), Servers::with);
            both.beat(reached);
            let what = chosen(&mut random, &both.ours[usize::from(me.0)], command);
            story.push(format!("{me} reaching {}: {what:?}", names(reached)));
            for what in what {
                both.happens(me, reached, what);
            }
            both.beat(reached);
            both.assert_same(&story);
        }
    }
}
