//! Rounds: an input to an actor and all messages that follow from it, explored as one event.
//!
//! A delivery costs two table look-ups: one for the effect on its receiver, one for the new history. During a
//! round, any other actor may be unreachable. Both cases are explored: before the first message to an actor
//! is delivered, the round is copied, and the actor is reachable in one of the two copies and unreachable in
//! the other. An actor to which no message is sent therefore causes no copy.

use std::collections::VecDeque;

use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::{Input, Number};
use crate::search::spaces::interned::machines::event_codes::{Beginning, round_code};
use crate::search::spaces::interned::tables::local_state_and_inbox::{
    IS_BEYOND, IS_DOWN, Inbox, OUTSIDE, sender_bit,
};
use crate::search::spaces::interned::tables::local_transitions::NONE;
use crate::search::spaces::interned::worker::{Kind, Locals, Move, Round, Worker};
use crate::system::model::next_state::assert_round_ends;

/// A round (an input to an actor and all messages that follow from it) that is not complete yet.
#[derive(Clone)]
struct Going {
    locals: Locals,
    history: Number,
    /// Messages that are not delivered yet, in the order of sending.
    travelling: VecDeque<Number>,
    /// Other actors to which a message was delivered in this round, a bit for each. `others` has a bit for each actor
    /// that is unreachable during the round.
    peers: u64,
    others: u64,
    deliveries: usize,
}

impl Worker<'_> {
    /// Adds the possible rounds that begin with the event `begin`, each as one move. A round includes the delivery of
    /// all messages that follow from its first input. Any receiver of a message may be unreachable, and there is one
    /// round for each combination of reachable receivers.
    pub(crate) fn add_rounds(&mut self, begin: Move) {
        let space = self.space;
        let (parent, acting) = (usize::from(begin.parent), usize::from(begin.slot));
        let transition = space.tables.outcomes.transition(begin.outcome);
        let nodes = parent * (self.slots + 1);
        let history = self.recorded(self.parents[parent].begun, begin.outcome);
        let seen = &self.seen[nodes..nodes + self.slots];
        let mut locals: Locals = seen.iter().map(|seen| seen.facts as Number).collect();
        locals[acting] = transition.after;
        let down = (0..self.slots).filter(|slot| seen[*slot].facts & IS_DOWN != 0);
        let mut going = vec![Going {
            locals,
            history,
            travelling: transition.sent.iter().copied().collect(),
            peers: 0,
            others: down.fold(0, |set, slot| set | 1 << slot),
            deliveries: 0,
        }];
        while let Some(round) = going.pop() {
            let Going { locals, history, peers, .. } = self.end(round, acting, &mut going);
            let outcome = self.rounds.len() as u32;
            self.rounds.push(Round { trigger: begin.outcome, peers, locals, history });
            self.moves.push(Move { outcome, kind: Kind::Round, ..begin });
        }
    }

    /// Delivers the remaining messages of a round (an input and all messages that follow from it). Before the
    /// first message to a peer is delivered, adds a copy of the round to `forks` in which this peer is
    /// unreachable.
    fn end(&mut self, mut round: Going, acting: usize, forks: &mut Vec<Going>) -> Going {
        let space = self.space;
        while let Some(message) = round.travelling.pop_front() {
            let to = space.tables.message_facts(message).to;
            let bit = 1 << to;
            if round.others & bit != 0 {
                continue;
            }
            if to != acting && round.peers & bit == 0 {
                forks.push(Going { others: round.others | bit, ..round.clone() });
                round.peers |= bit;
            }
            let react = || {
                let input = Input::Message(message);
                space.react(to, round.locals[to], input).wrapping_add(1)
            };
            let outcome = self.reactions.get_or(round.locals[to], message, react);
            let Some(outcome) = outcome.checked_sub(1) else { continue };
            let transition = space.tables.outcomes.transition(outcome);
            round.locals[to] = transition.after;
            round.history = self.recorded(round.history, outcome);
            round.travelling.extend(&transition.sent);
            round.deliveries += 1;
            assert_round_ends(round.deliveries);
        }
        round
    }

    /// Applies a round (an input and all messages that follow from it) to the state in [`Worker::row`]. Returns false
    /// if the successor exceeds a bound. Bounds are checked only at the end of the round.
    pub(crate) fn build_round(&mut self, step: Move) -> bool {
        let rounds = std::mem::take(&mut self.rounds);
        let Round { locals, history, .. } = &rounds[step.outcome as usize];
        let nodes = usize::from(step.parent) * (self.slots + 1);
        let (mut is_beyond, mut is_changed) = (false, false);
        for (slot, &local) in locals.iter().enumerate() {
            if self.seen[nodes + slot].facts as Number != local {
                let node = match self.parent.mail >> slot & 1 {
                    0 => self.alone(slot, local),
                    _ => self.space.with_local(slot, self.row[slot], local),
                };
                self.set(slot, node);
                is_changed = true;
                is_beyond |= self.facts(slot, node) & IS_BEYOND != 0;
            }
        }
        if step.counters != self.parent.counters {
            self.set(self.slots + 2, step.counters);
        }
        if self.parent.mail != 0 && self.purges {
            self.purge_for(locals);
        }
        let is_recorded = *history != self.row[self.slots + 1];
        if is_recorded {
            self.set(self.slots + 1, *history);
        }
        self.is_seen = self.readers.sees(is_changed, is_recorded);
        self.rounds = rounds;
        !(is_beyond && self.notes_beyond() || self.is_beyond())
    }

    /// Removes messages that can have no effect any more, given these local states of all actors. In scopes with
    /// rounds (events that include all messages that follow from an input), the only messages that stay in flight are
    /// those that actors send when they start.
    fn purge_for(&mut self, locals: &[Number]) {
        let counters = self.row[self.slots + 2];
        let may_restart = self.counters(counters).may_restart;
        let senders = locals.iter().copied().enumerate().chain([(OUTSIDE, NONE)]);
        for (sender, local) in senders {
            for slot in 0..self.slots {
                if self.facts(slot, self.row[slot]) & sender_bit(sender) != 0 {
                    let node = self.settled(slot, self.row[slot], local, may_restart);
                    self.set(slot, node);
                }
            }
        }
    }

    /// Returns the number of the node that consists of this local state of an actor and an empty inbox.
    fn alone(&mut self, slot: usize, local: Number) -> Number {
        let index = local as usize;
        if index >= self.alone.len() {
            self.alone.resize(index + 1, NONE);
        }
        if self.alone[index] == NONE {
            self.alone[index] = self.space.node(slot, [local].as_slice().into());
        }
        self.alone[index]
    }

    /// Encodes a round (an input and all messages that follow from it) in 32 bits, as paths store it.
    pub(crate) fn round_code(&self, step: Move) -> u32 {
        let Round { trigger, peers, .. } = self.rounds[step.outcome as usize];
        let input = self.space.tables.outcomes.transition(trigger).input;
        let beginning = Beginning { slot: step.slot.into(), input, peers };
        round_code(self.space.tables.rounds.number(beginning, |_| ()))
    }
}

impl Interned<'_> {
    /// Changes the local state in a node (an actor's local state and inbox), and removes the messages that can have no
    /// effect on an actor in the new state.
    fn with_local(&self, slot: usize, node: Number, local: Number) -> Number {
        let messages = &self.tables.nodes[slot].content(node)[1..];
        self.settled_node(slot, local, Inbox::from(messages))
    }
}
