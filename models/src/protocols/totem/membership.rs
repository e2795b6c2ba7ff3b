//! The membership and recovery protocols of Totem: how processors form a new ring when the token is lost or
//! another processor appears. In the phase Gather, they agree on the members. In the phase Commit, these
//! members become one ring. In the phase Recovery, they exchange messages of their old rings, so that members
//! that stay together deliver the same messages.
//!
//! A processor ignores those that it has excluded, and lets no outsider exclude a member of its own ring. Without these
//! rules, three steps repeat although all links work:
//!
//! 1. P1 and P3 form a ring. The outsider P2 repeats its proposal "all but P1".
//! 2. P3 believes it, and excludes P1, which then excludes P3.
//! 3. P2 and P3 form a ring, and forget their exclusions. Now P1 is the outsider, with "all but P3".

use std::collections::BTreeMap;

use super::algorithm::{Handler, new_token};
use super::bugs::SeededBug;
use super::config::next_member;
use super::scopes::Service;
use super::state::{
    Body, ClientMessage, Commit, Delivery, Gathering, Message, OldRing, Phase, Processor,
    Processors, Ring, RingState, Sender, Seq, Token,
};
use crate::protocols::shared::{Optional, Stable};

impl Handler<'_> {
    // Gather -------------------------------------------------------------------------------------

    /// Starts a processor after a crash. The processor is alone on a new ring, and looks for others.
    pub(super) fn start_alone(&mut self, highest_ring: u8) {
        self.state.highest_ring = highest_ring + 1;
        self.out.save(self.actor.saved(&self.state.highest_ring));
        let ring = Ring { number: self.state.highest_ring, representative: self.me };
        let alone = Processors::only(self.me);
        self.state.ring = self.actor.new_ring_state(ring, alone);
        self.state.delivered.push(Delivery::Ring(ring, alone));
        // Only announces the proposal, and does not yet check whether all members agree. Otherwise, the
        // processor would at once form a ring with itself, although others may answer.
        self.say_join(alone, Processors::default());
    }

    /// Starts to form a new ring, because the processor has not seen the token for too long. Does nothing if
    /// the processor is already looking for members of a new ring, or if no token is missing: none goes round
    /// while the processor works alone, or after the last token of a ring.
    pub(super) fn miss_token(&mut self) {
        let RingState { members, token, .. } = self.state.ring;
        let is_last = usize::from(token) + members.len() > usize::from(self.actor.last_token);
        let has_token = self.state.phase != Phase::Operational || (members.len() > 1 && !is_last);
        if matches!(self.state.phase, Phase::Gather(_)) || !has_token {
            return;
        }
        if self.has(SeededBug::TwoTokens) && self.state.phase == Phase::Operational {
            let token = Token {
                number: self.state.ring.token,
                seq: self.state.ring.aru(),
                ..new_token(self.state.ring.id, Processors::default())
            };
            return self.pass(token);
        }
        self.gather(members, Processors::default());
    }

    /// Proposes the members of a new ring: the `known` processors without the `failed` ones. If all of them
    /// agree already, the ring is formed at once.
    fn gather(&mut self, known: Processors, failed: Processors) {
        self.say_join(known, failed);
        self.commit_if_agreed();
    }

    fn say_join(&mut self, known: Processors, failed: Processors) {
        let agreed = Processors::only(self.me);
        self.state.phase = Phase::Gather(Gathering { known, failed, agreed });
        self.announce(known, failed);
    }

    /// Announces this processor's proposal for the members of a new ring to all processors.
    pub(super) fn announce(&mut self, known: Processors, failed: Processors) {
        let highest_ring = self.state.highest_ring;
        let join = Message::Join { gathering: (known, failed), highest_ring };
        self.broadcast(self.actor.everybody(), &join);
    }

    /// Handles another processor's proposal for the members of a new ring. If it equals this processor's own
    /// proposal, the sender agrees. Otherwise, this processor merges both proposals, and announces the
    /// result.
    pub(super) fn join(
        &mut self,
        from: Processor,
        (known, failed): (Processors, Processors),
        highest_ring: u8,
    ) {
        let is_unwanted = failed.contains(self.me) && !self.counts_on(from);
        if is_join_outdated(&self.state.ring, from, highest_ring) || is_unwanted {
            return;
        }
        // If processors repeat their proposals, ignores copies that are older than the ring on which all members have
        // agreed since. Otherwise, each copy would begin the agreement again.
        let may_be_copy = self.actor.bounds.resends > 0;
        if matches!(self.state.phase, Phase::Commit(ring) if may_be_copy && highest_ring < ring.number)
        {
            return;
        }
        // Ignores a processor that this one has excluded (figure 4 of the paper).
        if matches!(self.state.phase, Phase::Gather(mine) if mine.failed.contains(from)) {
            return;
        }
        self.state.highest_ring = highest_ring.max(self.state.highest_ring);
        let mine = match self.state.phase {
            Phase::Gather(gathering) => gathering,
            _ => Gathering {
                known: self.state.ring.members,
                failed: Processors::default(),
                agreed: Processors::default(),
            },
        };
        let is_same = (known, failed) == (mine.known, mine.failed);
        if is_same && mine.agreed.contains(self.me) {
            let agreed = mine.agreed.with(from);
            self.state.phase = Phase::Gather(Gathering { agreed, ..mine });
            return self.commit_if_agreed();
        }
        // If the sender excludes this processor, this processor excludes the sender in turn, and ignores
        // which other processors the sender excludes.
        let members = self.state.ring.members;
        let theirs = if failed.contains(self.me) {
            Processors::only(from)
        } else if members.contains(from) {
            failed
        } else {
            // An outsider cannot exclude members of this ring (figure 4.6 of Agarwal's thesis). Otherwise, each
            // excluded processor could break the ring of the others, for ever.
            members.iter().fold(failed, Processors::without)
        };
        let (known, failed) = (mine.known.union(known).with(from), mine.failed.union(theirs));
        let is_gathering = mine.agreed.contains(self.me);
        if !is_gathering || (known, failed) != (mine.known, mine.failed) {
            self.gather(known, failed);
        }
    }

    /// Returns whether this processor has to react if `other` excludes it. A member of its ring thereby ends the ring.
    /// One that has agreed to its proposal takes that back: otherwise it would not count as silent, and this processor
    /// could wait for its commit token for ever. Anybody else only forms a ring to which this one will not belong.
    fn counts_on(&self, other: Processor) -> bool {
        let has_agreed =
            matches!(self.state.phase, Phase::Gather(mine) if mine.agreed.contains(other));
        has_agreed || self.state.ring.members.contains(other)
    }

    /// Excludes all processors that have not agreed in time, and announces a proposal without them.
    pub(super) fn exclude_silent(&mut self) {
        let Phase::Gather(Gathering { known, failed, agreed }) = self.state.phase else { return };
        let silent = agreed.iter().fold(known, Processors::without);
        self.gather(known, failed.union(silent));
    }

    /// Forms the new ring if all proposed members agree: the member with the lowest index then sends the
    /// commit token.
    fn commit_if_agreed(&mut self) {
        let Phase::Gather(gathering) = self.state.phase else { return };
        let members = gathering.members();
        let all_agree = members.iter().all(|member| gathering.agreed.contains(member));
        if !all_agree || members.iter().next() != Some(self.me) {
            return;
        }
        // Saturates, because the livelock of a mutant can use up all numbers.
        let number = self.state.highest_ring.saturating_add(1);
        let ring = Ring { number, representative: self.me };
        let mut commit = Commit { ring, members, known: BTreeMap::new() };
        self.record_old_ring(&mut commit);
        if members.len() == 1 {
            self.begin_recovery(&commit);
            self.install_ring();
            return self.deliver_alone();
        }
        self.send(next_member(members, self.me), Message::Commit(commit));
    }

    // Commit -------------------------------------------------------------------------------------

    /// Writes into the commit token on which old ring this processor was, and up to which number it has all
    /// messages of that ring.
    fn record_old_ring(&mut self, commit: &mut Commit) {
        let old = match &self.state.old {
            Some(old) => (old.id, old.aru()),
            None => (self.state.ring.id, self.state.ring.aru()),
        };
        commit.known.insert(self.me, old);
        self.state.highest_ring = commit.ring.number.max(self.state.highest_ring);
        self.state.phase = Phase::Commit(commit.ring);
    }

    /// Handles the commit token, which goes round the new ring twice. In the first round, it collects from
    /// each member how many messages of its old ring it has. In the second round, it tells these numbers to
    /// all members. Then the representative sends the first token of the new ring.
    pub(super) fn commit(&mut self, mut commit: Commit) {
        let (ring, members) = (commit.ring, commit.members);
        let has_all = commit.known.len() == members.len();
        // Only accepts a ring with a higher number than the last one. Otherwise, a copy of a commit token could
        // bring the processor back to a ring that it has left, where its tokens would have the numbers of earlier
        // ones.
        let is_later = ring.number > self.state.ring.id.number;
        match &self.state.phase {
            Phase::Gather(gathering) if is_later && !has_all && gathering.members() == members => {
                self.record_old_ring(&mut commit);
            }
            Phase::Commit(awaited) if has_all && *awaited == ring => self.begin_recovery(&commit),
            Phase::Recovery { .. }
                if self.state.ring.id == ring && ring.representative == self.me =>
            {
                // Sends the first token, whose field `recovering` contains all members. Each member removes
                // itself from the field when it has no message of its old ring left to send.
                return self.pass(new_token(ring, members));
            }
            _ => return,
        }
        self.send(next_member(members, self.me), Message::Commit(commit));
    }

    // Recovery -----------------------------------------------------------------------------------

    /// Switches to the new ring, and selects the messages of the old ring that this processor has to
    /// broadcast again, because other members of the old ring may lack them.
    fn begin_recovery(&mut self, commit: &Commit) {
        let ring = &self.state.ring;
        let mut old_ring = self.state.old.take().unwrap_or_else(|| {
            let messages = ring.packets.iter().filter_map(|(seq, body)| match body {
                Body::Message(message) => Some((*seq, *message)),
                Body::Old { .. } => None,
            });
            let (messages, companions) = (messages.collect(), Optional::default());
            OldRing { id: ring.id, messages, delivered: ring.delivered, companions }
        });
        // Finds the members of the new ring that come from the same old ring as this processor. All of them
        // have the messages up to `all_have`, so only later messages need to be sent.
        let companions = || commit.known.iter().filter(|(_, (ring, _))| *ring == old_ring.id);
        let all_have = companions().map(|(_, (_, aru))| *aru).min().unwrap_or(0);
        let companions = companions().fold(Processors::default(), |all, (one, _)| all.with(*one));
        let mut unsent = old_ring.messages.clone();
        unsent.retain(|seq, _| *seq > all_have && !self.has(SeededBug::NothingRecovered));
        let is_needed = self.actor.bounds.may_leave_out_messages();
        old_ring.companions = Optional::when(is_needed, || companions);
        self.state.old = Some(old_ring);
        self.state.ring = self.actor.new_ring_state(commit.ring, commit.members);
        self.state.phase = Phase::Recovery { unsent };
    }

    /// Handles a message of an old ring that another member has broadcast again. If this processor was on that
    /// ring, it stores the message, and need not broadcast the message once more.
    pub(super) fn recover(&mut self, ring: Ring, seq: Seq, message: ClientMessage) {
        let Some(old) = self.state.old.as_mut().filter(|old| old.id == ring) else { return };
        old.messages.insert(seq, message);
        if let Phase::Recovery { unsent } = &mut self.state.phase {
            unsent.remove(&seq);
        }
    }

    /// Broadcasts the messages of the old ring that other members may lack. Returns whether recovery is
    /// complete: in a whole rotation of the token, no member has sent an old message or lacked a packet.
    pub(super) fn send_old(&mut self, token: &mut Token) -> bool {
        let (Phase::Recovery { unsent }, Some(old)) = (&mut self.state.phase, &self.state.old)
        else {
            return false;
        };
        let (ring, unsent) = (old.id, std::mem::take(unsent));
        let has_spoken = !unsent.is_empty();
        for (seq, message) in unsent {
            token.seq += 1;
            self.broadcast_packet(token.seq, Body::Old { ring, seq, message });
        }
        let others = token.recovering.without(self.me);
        let is_done = !has_spoken && self.state.ring.aru() == token.seq;
        token.recovering = if is_done { others } else { others.with(self.me) };
        is_done && others.len() == 0
    }

    /// Ends recovery: delivers the remaining messages of the old ring, and then reports the new ring to the
    /// application.
    pub(super) fn install_ring(&mut self) {
        if let Some(old) = self.state.old.take() {
            self.deliver_rest(&old);
        }
        let RingState { id, members, .. } = self.state.ring;
        self.state.delivered.push(Delivery::Ring(id, members));
        self.state.phase = Phase::Operational;
        // Skips the packets of the new ring so far, because they only contain messages of old rings.
        self.state.ring.delivered = self.state.ring.aru();
    }

    /// Delivers the remaining messages of an old ring. A message is marked as `late` if only the members that
    /// have stayed together are known to deliver it. With the agreed service, these are all messages after the
    /// first missing one. With the safe service, all remaining messages are late.
    fn deliver_rest(&mut self, old: &OldRing) {
        let last_whole = old.aru();
        for (seq, message) in old.messages.range(old.delivered + 1..) {
            let is_behind_gap = *seq > last_whole;
            let is_orphan = is_behind_gap && !comes_along(old, message.sender);
            if is_orphan && !self.has(SeededBug::OrphansDelivered) {
                continue;
            }
            self.state.delivered.push(Delivery::Message {
                ring: old.id,
                seq: *seq,
                message: message.number,
                late: is_behind_gap || self.actor.bounds.service == Service::Safe,
            });
        }
    }
}

/// Returns whether the sender of a message moves to the new ring together with this processor. Only then may the
/// message be delivered behind a gap. Another sender may have delivered the missing message before it broadcast
/// this one, so this one may depend on the missing message. A sender that comes along does not have the missing
/// message either.
fn comes_along(old: &OldRing, Sender(sender): Sender) -> bool {
    let both = sender.zip(old.companions.get());
    both.is_none_or(|(sender, companions)| companions.contains(sender))
}

/// Returns whether a proposal for a new ring is outdated: its sender is a member of the current ring, and has
/// sent it before this ring was formed.
pub(super) fn is_join_outdated(ring: &RingState, from: Processor, highest_ring: u8) -> bool {
    ring.members.contains(from) && highest_ring < ring.id.number
}
