//! Connects the algorithm of Figure 2 to its optional parts, such as a slow disk, a link that can be cut,
//! and clients that read or repeat requests. Each part has its own file, and is off unless a scope turns it
//! on.
//!
//! Parts do not change the rules of `algorithm.rs`. They see the messages and changes that a handler has
//! produced, and decide which messages leave the server, and when.

pub(crate) mod disk;
pub(crate) mod leader_contact;
pub(crate) mod leadership_transfer;
pub(crate) mod lease;
pub(crate) mod members;
pub(crate) mod network_partition;
pub(crate) mod pipeline;
pub(crate) mod prevote;
pub(crate) mod reads;
pub(crate) mod sessions;
pub(crate) mod snapshots;

use std::borrow::Cow;

use stateright::actor::{Command, Id, Out};

use self::leader_contact::hears_leader;
use super::algorithm::{Handler, Server};

use super::scopes::Parts;
use super::state::{
    Contact, Disk, Link, Message, Name, PartStates, Persistent, Reads, Role, State, Timer,
};
use crate::protocols::shared::{ANY_TIME, Optional, Stable};

impl Server {
    /// Creates the state of the optional parts for a server that starts with `stored` on its disk. The
    /// state is absent if the scope turns no part on.
    pub(super) fn ext_initial_parts(
        &self,
        stored: &Persistent,
        out: &mut Out<Server>,
    ) -> Optional<PartStates> {
        let Parts { disk, cuts, answers, clocks, membership, .. } = self.parts;
        if clocks {
            out.set_timer(Timer::Tick, ANY_TIME);
        }
        let Parts { snapshots, contact, applies_later, .. } = self.parts;
        let is_operated = membership.is_some() || snapshots || contact || applies_later;
        Optional::when(disk || cuts || answers || is_operated, || PartStates {
            disk: disk.then(|| Disk::holding(stored)),
            link: cuts.then(|| Link::connected(out)),
            clock: clocks.then(|| self.started_clock(stored)),
            reads: Reads::default(),
            contact: Optional::when(contact, Contact::default),
        })
    }

    /// Returns whether the server handles this message now. Nothing happens if the link is cut, or if the
    /// server must not answer a candidate because it still follows a leader. The message may then arrive later.
    pub(super) fn ext_handles_now(
        &self,
        me: Id,
        state: &State,
        from: Id,
        message: &Message,
    ) -> bool {
        let is_vote = matches!(message, Message::RequestVote { .. } | Message::PreVote { .. });
        self.is_connected(Name::of(me), state, Name::of(from))
            && !(is_vote && lease::is_bound(state))
            && !self.ignores_candidate(state, message)
    }

    /// Returns whether the server ignores this timer. A server ignores an election timeout if it still hears
    /// its leader, if it has promised a leader to start no election, if it may not be a candidate, or if the
    /// questions of its last pre-vote can still arrive.
    pub(super) fn ext_ignores_timer(&self, me: Name, state: &State, timer: Timer) -> bool {
        let has_asked = matches!(state.role, Role::PreCandidate { .. }) && !self.parts.rounds;
        let has_reason = || {
            lease::is_bound(state) || hears_leader(state) || !self.may_lead(me, state) || has_asked
        };
        timer == Timer::Election && has_reason()
    }

    /// Runs a handler of the algorithm, and sends those of its messages that may leave the server now.
    /// Messages that wait for the disk or for the link are kept.
    pub(super) fn ext_run_handler_with_parts(
        &self,
        me: Name,
        state: &mut Cow<'_, State>,
        out: &mut Out<Server>,
        handle: impl FnOnce(&mut Handler<'_>),
    ) {
        let mut after = State::clone(state);
        let mut done = Out::new();
        let mut handler = Handler { server: self, me, state: &mut after, out: &mut done };
        handle(&mut handler);
        handler.answer_commands(state.last_applied);
        if self.parts.membership.is_some() {
            // A committed change may have removed members. The servers that have already confirmed this
            // leader for a read may then be a majority.
            handler.count_confirmations();
        }
        handler.answer_reads();
        handler.update_part_timers(state);
        let mut sent = Vec::new();
        for command in done {
            match command {
                Command::Send(to, message) => sent.push((Name::of(to), message)),
                Command::SetTimer(timer, when) => out.set_timer(timer, when),
                Command::CancelTimer(timer) => out.cancel_timer(timer),
                Command::Save(written) => out.save(written),
                Command::ChooseRandom(..) => {}
            }
        }
        if let Some(parts) = after.parts.get_mut() {
            match &mut parts.disk {
                Some(disk) => disk.hold(self, me, &after.persistent, &mut sent, out),
                None if after.persistent != state.persistent => {
                    out.save(self.saved(&after.persistent))
                }
                None => {}
            }
            if let Some(link) = &mut parts.link {
                link.hold(|to| self.is_across_cut(me, to), &mut sent);
            }
        }
        for (to, message) in sent {
            out.send(to.id(), message);
        }
        if after != **state {
            *state = Cow::Owned(after);
        }
    }
}

impl Handler<'_> {
    /// Handles a timer that Figure 2 does not have, such as that of a disk write.
    pub(super) fn ext_handle_part_timer(&mut self, timer: Timer) {
        match timer {
            Timer::Disk => self.write(),
            Timer::Cut => self.set_link_cut(true),
            Timer::Heal => self.set_link_cut(false),
            Timer::Tick => self.tick(),
            Timer::Transfer(to) => self.transfer(to),
            Timer::Asked(request) => self.change_members(request),
            Timer::Compact => self.compact(),
            Timer::Silence => self.ext_set_hears_leader(false),
            Timer::Check => self.check_quorum(),
            Timer::Apply => self.apply_later(),
            Timer::Election | Timer::Heartbeat | Timer::Retry => {}
        }
    }

    /// Sets the timer if `makes_sense` is true, and cancels it otherwise, so that a search explores no timeouts
    /// without an effect.
    pub(super) fn set_or_cancel(&mut self, timer: Timer, makes_sense: bool) {
        match makes_sense {
            true => self.out.set_timer(timer, ANY_TIME),
            false => self.out.cancel_timer(timer),
        }
    }

    /// Sets each timer of the optional parts if it could have an effect now, and cancels it otherwise. `before` is the
    /// state before the handler.
    fn update_part_timers(&mut self, before: &State) {
        self.update_change_timers();
        self.update_transfer_timers();
        self.update_snapshot_timer();
        self.update_contact_timers(before);
        self.update_apply_timer();
    }

    /// Handles a message that Figure 2 does not have, such as a pre-vote or a snapshot.
    pub(super) fn ext_handle_part_message(&mut self, from: Name, message: &Message) {
        match *message {
            Message::PreVote { term, last_log_index, last_log_term } => {
                self.pre_vote(from, term, (last_log_index, last_log_term));
            }
            Message::PreVoteReply { term, granted } => self.pre_vote_reply(from, term, granted),
            Message::TimeoutNow { term } => self.time_out_now(term),
            Message::TransferVote { term, last_log_index, last_log_term } => {
                self.request_vote(from, term, (last_log_index, last_log_term));
            }
            Message::InstallSnapshot { term, index, last_term, ref entries } => {
                self.install_snapshot(from, term, (index, last_term), entries);
            }
            Message::AppendConflict { term, refused, hint, hint_term } => {
                self.append_conflict(from, term, refused, (hint, hint_term));
            }
            Message::ClientRead { read } => self.client_read(read),
            Message::ReadIndex { read } => self.read_index(read, Some(from)),
            Message::ReadIndexReply { read, index } => self.read_index_reply(read, index),
            Message::ReadHeartbeat { term, context } => self.read_heartbeat(from, term, context),
            Message::ReadHeartbeatReply { term, context } => {
                self.read_heartbeat_reply(from, term, context);
            }
            _ => {}
        }
    }
}
