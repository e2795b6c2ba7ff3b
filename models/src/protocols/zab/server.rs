//! A server of the ensemble: its configuration, the dispatch of messages to rules, and its connections. The
//! rules themselves are in `election.rs` (phase 0) and `phases.rs` (phases 1 to 3).

use std::borrow::Cow;

use stateright::actor::{Actor, Id, Out};

use super::bugs::SeededBug;
use super::scopes::{Bounds, Elections, WhenBehind, Writes};
use super::state::{Database, Election, Learner, Message, Name, Persistent, Role, State, Timer};
use crate::protocols::shared::{ANY_TIME, Optional, Stable, majority};

/// The configuration of a server. All servers of an ensemble have the same values in it, except for
/// `initial`.
#[derive(Clone, Debug)]
pub struct Server {
    /// Number of servers in the ensemble.
    pub servers: u8,
    /// How a server finds its leader: by an oracle or by votes.
    pub elections: Elections,
    /// Reaction of a prospective leader if a follower is ahead of it by (currentEpoch, last zxid).
    pub when_behind: WhenBehind,
    /// Whether a follower writes its leader's history and epoch in one step or in two.
    pub writes: Writes,
    /// Whether the server has a database, and synchronises followers by their last zxid.
    pub has_database: bool,
    /// Content of the server's stable storage when the scope begins.
    pub initial: Persistent,
    /// Whether a server that looks for a leader sends its vote again and again.
    pub repeats_votes: bool,
    /// Whether the server itself sets the timers that repeat its vote, and that end its wait for followers.
    pub(super) retries_elections: bool,
    /// The seeded bug that is switched on; `None` for the correct protocol.
    pub bug: Option<SeededBug>,
}

/// Context of one handler call: the server, its name, its state, and the messages and timers that it emits.
pub(super) struct Handler<'a> {
    pub(super) server: &'a Server,
    pub(super) me: Name,
    pub(super) state: &'a mut State,
    pub(super) out: &'a mut Out<Server>,
}

impl Actor for Server {
    type Msg = Message;
    type Timer = Timer;
    type State = State;
    type Storage = Persistent;
    type Random = ();

    /// Starts the server with the state from stable storage, and begins to look for a leader.
    fn on_start(&self, id: Id, storage: &Option<Persistent>, out: &mut Out<Self>) -> State {
        let mut state = State {
            persistent: storage.as_ref().unwrap_or(&self.initial).clone(),
            delivered: 0,
            role: Role::Looking,
            election: (self.elections != Elections::Oracle).then(Election::default),
            database: Optional::when(self.has_database, Database::default),
        };
        let mut handler = Handler { server: self, me: Name::of(id), state: &mut state, out };
        if handler.ext_starts() {
            handler.start_looking();
            handler.set_retry_timers();
        }
        state
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, timer: &Timer, out: &mut Out<Self>) {
        self.run_handler(id, state, out, |handler| match *timer {
            Timer::Follow(leader) => handler.follow(leader),
            Timer::Decide => handler.decide(),
            Timer::Silence(peer) => handler.close_connection(peer),
            Timer::Write => handler.finish_writing(),
            Timer::Repeat => handler.repeat_vote(),
            Timer::GiveUp => handler.give_up(),
        });
    }

    fn on_msg(
        &self,
        id: Id,
        state: &mut Cow<State>,
        src: Id,
        message: Message,
        out: &mut Out<Self>,
    ) {
        self.run_handler(id, state, out, |handler| handler.handle(Name::of(src), message));
    }
}

impl Stable for Server {
    fn persistent(state: &State) -> Cow<'_, Persistent> {
        Cow::Borrowed(&state.persistent)
    }

    fn saved(&self, persistent: &Persistent) -> Persistent {
        let mut saved = persistent.clone();
        match self.bug {
            Some(SeededBug::AcceptedEpochNotPersisted) => saved.accepted_epoch = 0,
            Some(SeededBug::CurrentEpochNotPersisted) => saved.current_epoch = 0,
            Some(SeededBug::HistoryNotPersisted) => saved.history.clear(),
            _ => {}
        }
        saved
    }
}

impl Server {
    /// Gives the server a database, if it is to have one.
    pub(super) fn with_database(mut self, has_database: bool) -> Server {
        self.initial.snapshot = Optional::when(has_database, || 0);
        Server { has_database, ..self }
    }

    /// Creates the server at position `index` of the ensemble, with the bounds of the scope.
    pub(super) fn new(bounds: &Bounds, index: u8, bug: Option<SeededBug>) -> Server {
        let Bounds { servers, election, ahead, writes, .. } = *bounds;
        let (elections, when_behind) = match (bug, election) {
            (Some(SeededBug::NoZxidCompared), Elections::Votes) => {
                (Elections::VotesByServer, WhenBehind::GoesOn)
            }
            (Some(SeededBug::NoZxidCompared), _) => (election, WhenBehind::GoesOn),
            _ => (election, ahead),
        };
        let initial = bounds.initial(index);
        Server {
            servers,
            elections,
            when_behind,
            writes,
            has_database: false,
            initial,
            repeats_votes: false,
            retries_elections: false,
            bug,
        }
    }

    /// Number of servers that are a quorum: a majority, or half with the bug `quorum-too-small`.
    pub(super) fn quorum(&self) -> usize {
        majority(self.servers, self.has(SeededBug::QuorumTooSmall))
    }

    pub(super) fn has(&self, bug: SeededBug) -> bool {
        self.bug == Some(bug)
    }

    /// Runs a handler, and saves the persistent state before any message of the handler is sent.
    fn run_handler(
        &self,
        id: Id,
        state: &mut Cow<State>,
        out: &mut Out<Self>,
        handle: impl FnOnce(&mut Handler<'_>),
    ) {
        if state.database.get().is_some_and(|database| database.is_refused) {
            return;
        }
        let me = Name::of(id);
        self.save_first(state, out, |state, out| {
            let mut handler = Handler { server: self, me, state, out };
            handle(&mut handler);
            handler.ext_apply();
            handler.set_retry_timers();
        });
    }
}

impl Handler<'_> {
    pub(super) fn send(&mut self, to: Name, message: Message) {
        self.out.send(to.id(), message);
    }

    pub(super) fn set_timer(&mut self, timer: Timer) {
        self.out.set_timer(timer, ANY_TIME);
    }

    pub(super) fn others(&self) -> impl Iterator<Item = Name> + use<> {
        let me = self.me;
        (0..self.server.servers).map(Name).filter(move |name| *name != me)
    }

    fn handle(&mut self, from: Name, message: Message) {
        match message {
            Message::Close => self.connection_closed(from),
            Message::Notification { round, vote, standing } => {
                self.notification(from, round, vote, standing);
            }
            Message::CEpoch { accepted_epoch } => self.follower_epoch(from, accepted_epoch),
            Message::NewEpoch { epoch } => self.new_epoch(from, epoch),
            Message::AckEpoch { promises, current_epoch, history } => {
                self.ack_epoch(from, promises, current_epoch, history);
            }
            Message::NewLeader { epoch, common, rest } => {
                self.new_leader(from, epoch, common, &rest);
            }
            Message::AckLeader { last } => self.ack_leader(from, last),
            Message::UpToDate { committed } => self.up_to_date(from, committed),
            Message::Propose { transaction } => self.propose(from, transaction),
            Message::Ack { zxid } => self.ack(from, zxid),
            Message::Commit { zxid } => self.commit(from, zxid),
            Message::ClientCommand { command } => self.client_command(command),
            Message::Diff { .. } => {}
            Message::Trunc { to } => self.ext_truncate(to),
            Message::Snap { database } => self.ext_load(database),
        }
    }

    // Connections --------------------------------------------------------------------------------

    /// Makes the server look for a leader, whatever its role was. Closes no connections; the caller does
    /// that.
    pub(super) fn start_looking(&mut self) {
        self.ext_fast_forward();
        self.state.role = Role::Looking;
        for other in self.others() {
            self.out.cancel_timer(Timer::Silence(other));
        }
        match self.server.elections {
            Elections::Oracle => {
                self.others().for_each(|other| self.set_timer(Timer::Follow(other)));
            }
            Elections::Votes | Elections::VotesByServer => self.start_election(),
        }
    }

    /// Cancels the timers that only a server without a leader needs: `Follow` and `Decide`.
    pub(super) fn stop_looking(&mut self) {
        for other in self.others() {
            self.out.cancel_timer(Timer::Follow(other));
        }
        self.out.cancel_timer(Timer::Decide);
    }

    /// Handles the end of the connection to a peer. Either side may have closed it, or the peer has crashed.
    fn connection_closed(&mut self, peer: Name) {
        match &mut self.state.role {
            Role::Looking => self.forget_early(peer),
            Role::Following { leader, .. } if *leader == peer => {
                self.write_before_shutdown();
                self.start_looking();
            }
            Role::Following { .. } => {}
            Role::Leading { .. } => self.remove_learner(peer),
        }
    }

    /// Closes the connection to a peer that has been silent for too long. A follower gives up its leader in
    /// this way, and a leader gives up a follower.
    pub(super) fn close_connection(&mut self, peer: Name) {
        self.send(peer, Message::Close);
        self.connection_closed(peer);
    }

    /// Completes the follower's pending writes to stable storage before it leaves its leader. A crash may
    /// lose pending writes, but a connection that ends may not.
    fn write_before_shutdown(&mut self) {
        self.out.cancel_timer(Timer::Write);
        if let Role::Following { unwritten: Some(unwritten), .. } = &mut self.state.role {
            let unwritten = unwritten.clone();
            self.write_to_storage(unwritten);
        }
    }

    /// Removes a server from the leader's followers after their connection has ended. The leader gives up if
    /// it no longer has a quorum. As long as it has not proposed an epoch, it still waits for a quorum, and
    /// gives up only after it has lost its last follower.
    fn remove_learner(&mut self, peer: Name) {
        let Role::Leading { epoch, learners, .. } = &mut self.state.role else { return };
        let learner = &mut learners[usize::from(peer.0)];
        if *learner == Learner::Absent {
            return;
        }
        *learner = Learner::Absent;
        let with_me = 1 + learners.iter().filter(|learner| **learner != Learner::Absent).count();
        let enough = if epoch.is_some() { self.server.quorum() } else { 2 };
        self.out.cancel_timer(Timer::Silence(peer));
        if with_me < enough {
            self.give_up();
        }
    }

    /// Closes all connections of the leader and looks for another leader.
    pub(super) fn give_up(&mut self) {
        let Role::Leading { learners, .. } = &self.state.role else { return };
        let connected: Vec<_> = self
            .others()
            .filter(|other| learners[usize::from(other.0)] != Learner::Absent)
            .collect();
        for peer in connected {
            self.send(peer, Message::Close);
        }
        self.start_looking();
    }
}
