//! Fast leader election: servers exchange votes, and revise their own when they hear of a better one, until a
//! quorum agrees.
//!
//! The Zab paper leaves elections to an oracle; these rules are ZooKeeper's (Medeiros 2012). ZooKeeper sends
//! votes over separate connections. If such a connection breaks, it is opened again, and the last vote is
//! repeated. In this model, two servers have only one connection, and a vote that is lost when the connection
//! closes is repeated only after the faults have ended (`liveness.rs`), and in free play.

use super::bugs::SeededBug;
use super::scopes::Elections;
use super::server::Handler;
use super::state::{Election, Epoch, Message, Name, Role, Settled, Standing, State, Timer, Vote};

impl State {
    /// Returns the timers that repeat a vote and end a wait for followers, each with whether the server needs it now.
    pub(super) fn retry_timers(&self) -> [(Timer, bool); 2] {
        let waits_for_followers = self.is_leading() && !self.is_established();
        [(Timer::Repeat, self.role == Role::Looking), (Timer::GiveUp, waits_for_followers)]
    }
}

impl Handler<'_> {
    /// Starts a new election round, in which the server first votes for itself.
    pub(super) fn start_election(&mut self) {
        let servers = usize::from(self.server.servers);
        let Some(election) = &mut self.state.election else { return };
        election.round += 1;
        election.received = vec![None; servers];
        election.settled = vec![None; servers];
        let own = self.own_vote();
        // Leaves the vote to the next repetition, if there is one. A server that its leader turns away again and again
        // would otherwise try without any pause.
        match self.server.repeats_votes {
            true => self.set_vote(own),
            false => self.vote_for(own),
        }
        self.count_votes();
    }

    /// Sends the server's vote to all other servers again, because a server that has not answered may have missed it.
    pub(super) fn repeat_vote(&mut self) {
        let is_answered = |election: &Election| election.settled.iter().any(Option::is_some);
        if self.server.has(SeededBug::VotesUntilAnswered)
            && self.state.election.as_ref().is_some_and(is_answered)
        {
            return;
        }
        self.others().for_each(|other| self.send_vote(other));
    }

    /// Keeps the timers set by which an election that hangs goes on.
    pub(super) fn set_retry_timers(&mut self) {
        if !self.server.retries_elections {
            return;
        }
        for (timer, is_due) in self.state.retry_timers() {
            if is_due { self.set_timer(timer) } else { self.out.cancel_timer(timer) }
        }
    }

    fn own_vote(&self) -> Vote {
        let (epoch, zxid) = self.state.freshness();
        Vote { epoch, zxid, leader: self.me }
    }

    /// Sets the server's vote and sends it to all other servers.
    fn vote_for(&mut self, vote: Vote) {
        self.set_vote(vote);
        self.others().for_each(|other| self.send_vote(other));
    }

    fn set_vote(&mut self, vote: Vote) {
        let me = usize::from(self.me.0);
        let Some(election) = &mut self.state.election else { return };
        election.vote = Some(vote);
        election.received[me] = Some(vote);
    }

    /// Sends the server's current vote and role to one server.
    fn send_vote(&mut self, to: Name) {
        let Some(election) = &self.state.election else { return };
        let (round, Some(vote)) = (election.round, election.vote) else { return };
        let standing = match self.state.role {
            Role::Looking => Standing::Looking,
            Role::Following { .. } => Standing::Following,
            Role::Leading { .. } => Standing::Leading,
        };
        self.send(to, Message::Notification { round, vote, standing });
    }

    /// Whether `one` beats `other`: the later epoch wins, then the later zxid, then the server with the
    /// greater name. With `Elections::VotesByServer`, only the names count.
    fn is_better(&self, one: Vote, other: Vote) -> bool {
        match self.server.elections {
            Elections::VotesByServer => one.leader > other.leader,
            _ if self.server.has(SeededBug::TiesNotBroken) => {
                (one.epoch, one.zxid) > (other.epoch, other.zxid)
            }
            _ => one > other,
        }
    }

    /// Handles a vote from another server. A server that has a leader answers those that still look for one.
    pub(super) fn notification(&mut self, from: Name, round: u8, vote: Vote, standing: Standing) {
        match (&self.state.role, standing) {
            (Role::Looking, Standing::Looking) => self.competing_vote(from, round, vote),
            (Role::Looking, _) => self.settled_vote(from, round, vote),
            (_, Standing::Looking) => self.send_vote(from),
            (_, _) => {}
        }
    }

    /// Handles a vote from a server that also looks for a leader. A vote of a later round moves this server
    /// to that round; a server in an earlier round is sent this server's vote, so that it can catch up.
    fn competing_vote(&mut self, from: Name, round: u8, vote: Vote) {
        let own = self.own_vote();
        let Some(election) = &mut self.state.election else { return };
        if round < election.round {
            return self.send_vote(from);
        }
        let is_new_round = round > election.round;
        if is_new_round {
            election.round = round;
            election.received.fill(None);
        }
        // If this server moves to a new round, its own vote of the earlier round no longer counts, and the
        // server votes for itself again.
        let mine = if is_new_round { own } else { election.vote.unwrap_or(own) };
        election.received[usize::from(from.0)] = Some(vote);
        if self.is_better(vote, mine) {
            self.vote_for(vote);
        } else if is_new_round {
            self.vote_for(mine);
        }
        self.count_votes();
    }

    /// Starts the timer `Decide` if a quorum has the same vote as this server. The server does not decide at
    /// once, since a better vote may still arrive.
    fn count_votes(&mut self) {
        let Some(election) = &self.state.election else { return };
        let agreeing = election.received.iter().filter(|vote| **vote == election.vote).count();
        if agreeing >= self.server.quorum() {
            self.set_timer(Timer::Decide);
        } else {
            self.out.cancel_timer(Timer::Decide);
        }
    }

    /// Ends the election with the current vote, after the server has waited long enough for a better one.
    pub(super) fn decide(&mut self) {
        let vote = self.state.election.as_ref().and_then(|election| election.vote);
        if let Some(vote) = vote.filter(|_| self.state.role == Role::Looking) {
            self.take_role(vote);
        }
    }

    /// Handles the vote of a server that already leads or follows a leader. If two conditions hold, this
    /// server ends its election with the same vote:
    ///
    /// - The leader is elected: a quorum votes for it in this server's own round, or a quorum reports that it
    ///   has already joined the leader in one common round.
    /// - The leader knows that it leads, because it has reported this itself. If the vote names this server as
    ///   the leader, there is no such report, and the vote must instead belong to this server's own round.
    fn settled_vote(&mut self, from: Name, round: u8, vote: Vote) {
        let me = self.me;
        let quorum = self.server.quorum();
        let Some(election) = &mut self.state.election else { return };
        let settled = Settled { round, leader: vote.leader };
        election.settled[usize::from(from.0)] = Some(settled);
        let leads = election.settled.get(usize::from(vote.leader.0)).copied().flatten();
        let is_sure = match vote.leader == me {
            true => round == election.round,
            false => leads.is_some_and(|said| said.leader == vote.leader),
        };
        let is_same_round = round == election.round;
        if is_same_round {
            election.received[usize::from(from.0)] = Some(vote);
        }
        let agreeing = election.received.iter().filter(|known| **known == Some(vote)).count();
        let elsewhere = election.settled.iter().filter(|known| **known == Some(settled)).count();
        let is_elected = is_same_round && agreeing >= quorum || elsewhere >= quorum;
        if is_sure && is_elected {
            election.round = round;
            self.take_role(vote);
        } else if is_same_round {
            self.count_votes();
        }
    }

    /// Ends the election: the server leads if `vote` names it, and otherwise follows the leader in `vote`.
    /// Servers that have already asked to follow this one become its followers if it leads, and are
    /// disconnected otherwise.
    fn take_role(&mut self, vote: Vote) {
        let Some(election) = &mut self.state.election else { return };
        election.vote = Some(vote);
        election.received.clear();
        election.settled.clear();
        let early = std::mem::take(&mut election.early);
        if vote.leader == self.me {
            self.lead();
            early.into_iter().for_each(|(follower, epoch)| self.connect(follower, epoch));
        } else {
            for (follower, _) in early {
                self.send(follower, Message::Close);
            }
            self.follow(vote.leader);
        }
    }

    /// Stores a CEPOCH, with which another server asks to follow this one, while this server still looks for
    /// a leader. The other server has finished the election earlier, and is answered when this server has
    /// finished it too.
    pub(super) fn remember_early(&mut self, from: Name, accepted_epoch: Epoch) {
        let Some(election) = &mut self.state.election else { return };
        election.early.retain(|(name, _)| *name != from);
        election.early.push((from, accepted_epoch));
        election.early.sort_unstable();
    }

    /// Deletes the CEPOCH that `remember_early` has stored for a server, because the connection to that
    /// server has ended.
    pub(super) fn forget_early(&mut self, from: Name) {
        if let Some(election) = &mut self.state.election {
            election.early.retain(|(name, _)| *name != from);
        }
    }
}
