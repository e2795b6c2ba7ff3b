//! Finds the events that are possible in the states that are being expanded.

use std::sync::atomic::Ordering::Relaxed;

use crate::fingerprint::Fingerprint;
use crate::search::spaces::interned::machines::actor_system_interface::{
    Discipline, Input, Number,
};
use crate::search::spaces::interned::machines::event_codes::is_beginning;
use crate::search::spaces::interned::property_bitsets::members;
use crate::search::spaces::interned::tables::growing_list::Span;
use crate::search::spaces::interned::tables::local_state_and_inbox::BEYOND;
use crate::search::spaces::interned::tables::local_transitions::{NONE, SENDS};
use crate::search::spaces::interned::tables::shared_tables::MessageFacts;
use crate::search::spaces::interned::worker::{Kind, Move, Worker};

/// Sort key of a move (a possible event), for searches in which the order of successors affects the result.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Order {
    is_own: bool,
    /// Indices of the two actors at the ends of the message's link, the lower one first. For other events,
    /// the index of the actor that acts.
    ends: (usize, usize),
    is_back: bool,
    hash: Fingerprint,
    message: Number,
    kind: u8,
}
use crate::system::MessageStatus;

impl Worker<'_> {
    /// Fills [`Worker::moves`] with the events that are possible in the states in [`Worker::rows`]. With
    /// `in_order`, their order is the same in every run.
    pub(crate) fn find_moves(&mut self, in_order: bool) {
        self.moves.clear();
        self.rounds.clear();
        for index in 0..self.parents.len() {
            // Leaves out deliveries and losses in a scope with rounds (events that include all messages that
            // follow from an input), because messages are delivered only within a round there.
            if !self.parents[index].has_to_restart && !self.space.shape.rounds {
                self.network_moves(index);
            }
            for slot in members(self.parents[index].active) {
                self.own_moves(index, slot);
            }
        }
        if in_order {
            let mut moves = std::mem::take(&mut self.moves);
            moves.sort_by_cached_key(|step| (step.parent, self.order(*step)));
            self.moves = moves;
        }
        self.prefetch_moves();
    }

    /// Returns the sort key of a move (a possible event). Deliveries and losses of messages come first, sorted by link.
    /// They are followed by the other events, sorted by the index of the actor. The order does not depend on the timing
    /// of threads.
    pub(crate) fn order(&self, step: Move) -> Order {
        let kind = match step.kind {
            Kind::Own | Kind::Round => {
                return Order { is_own: true, ends: (step.slot.into(), 0), ..Order::default() };
            }
            Kind::Copy => 0,
            Kind::Loss => 1,
            Kind::Arrival => 2,
        };
        let tables = &self.space.tables;
        let message = match step.kind {
            Kind::Loss => step.outcome,
            _ => match tables.outcomes.transition(step.outcome).input {
                Input::Message(message) => message,
                _ => unreachable!("a delivery has another input than a message"),
            },
        };
        let MessageFacts { from, to, hash } = tables.message_facts(message);
        let is_queue = self.space.shape.discipline == Discipline::Queue;
        let hash = if is_queue { 0 } else { hash };
        let ends = (from.min(to), from.max(to));
        Order { is_own: false, ends, is_back: is_queue && from > to, hash, message, kind }
    }

    fn network_moves(&mut self, index: usize) {
        let begin = index * self.width;
        let counters = self.rows[begin + self.slots + 2];
        let rules = self.counters(counters);
        if rules.drop.is_none()
            && self.parents[index].mail != 0
            && let Some(bound) = self.unnoted_losses.take()
        {
            self.machine.note(bound);
        }
        for slot in members(self.parents[index].mail) {
            let node = self.rows[begin + slot];
            if slot < self.slots {
                let span = match self.seen[index * (self.slots + 1) + slot].span {
                    0 => self.space.find_arrivals(slot, node, &mut self.reactions),
                    known => Span(known),
                };
                for arrival in self.arrivals.words(span) {
                    let arrival = arrival.load(Relaxed);
                    let (outcome, node) = ((arrival >> 32) as u32, arrival as Number);
                    let step = Move {
                        outcome,
                        node,
                        counters,
                        parent: index as u16,
                        slot: slot as u8,
                        kind: Kind::Arrival,
                    };
                    self.arrive(step, rules.duplicate);
                }
            }
            if let Some(counters) = rules.drop {
                self.lose(index, slot, counters);
            }
        }
    }

    /// Adds the moves that deliver one message: a plain delivery, and also a delivery after which the network
    /// keeps a copy of the message, if `duplicate` allows it or the message is lasting.
    #[inline]
    fn arrive(&mut self, step: Move, duplicate: Option<Result<Number, &'static str>>) {
        if self.unnoted.is_some() && !matches!(duplicate, Some(Ok(_))) {
            self.note_duplicate(step);
        }
        if step.node == BEYOND {
            return;
        }
        if self.space.shape.has_lasting_messages && self.delivers_lasting(step.outcome) {
            self.moves.push(Move { kind: Kind::Copy, ..step });
        } else if let Some(Ok(counters)) = duplicate {
            self.moves.push(Move { counters, kind: Kind::Copy, ..step });
        }
        let counters = match self.traces_deliveries {
            true => match self.space.tables.outcomes.transition(step.outcome).input {
                Input::Message(message) => self.counters_after_delivery(step.counters, message),
                _ => step.counters,
            },
            false => step.counters,
        };
        self.moves.push(Move { counters, ..step });
    }

    /// Reports the bound on duplicates as reached, if only this bound keeps the message from being delivered
    /// twice.
    #[cold]
    fn note_duplicate(&mut self, step: Move) {
        let transition = self.space.tables.outcomes.transition(step.outcome);
        let Input::Message(message) = transition.input else { return };
        let status = match self.space.status_of_copy(message, transition.after) {
            Some(status) => status,
            None => {
                let tables = &self.space.tables;
                let from = tables.message_facts(message).from;
                let sender = match from == transition.slot {
                    true => Some(transition.after),
                    false if from < self.slots => Some(
                        self.seen[usize::from(step.parent) * (self.slots + 1) + from].facts
                            as Number,
                    ),
                    false => None,
                };
                let sender = sender.map(|sender| tables.locals.item(sender).0);
                let may_restart = self.counters(step.counters).may_restart;
                self.machine.status_between(
                    tables.envelopes.item(message).0,
                    &tables.locals.item(transition.after).0.1,
                    sender.map(|placed| &placed.1),
                    may_restart,
                )
            }
        };
        if status == MessageStatus::Lives
            && let Some(bound) = self.unnoted.take()
        {
            self.machine.note(bound);
        }
    }

    fn lose(&mut self, index: usize, slot: usize, counters: Number) {
        let node = self.rows[index * self.width + slot];
        let span = match self.losses[slot].get(node as usize) {
            0 => self.space.find_losses(slot, node),
            known => Span(known),
        };
        for loss in self.arrivals.words(span) {
            let loss = loss.load(Relaxed);
            self.moves.push(Move {
                outcome: (loss >> 32) as u32,
                node: loss as Number,
                counters,
                parent: index as u16,
                slot: slot as u8,
                kind: Kind::Loss,
            });
        }
    }

    /// Adds the moves of an actor other than deliveries: timeouts, random choices, commands, crashes and
    /// restarts.
    fn own_moves(&mut self, index: usize, slot: usize) {
        let local = self.seen[index * (self.slots + 1) + slot].facts as Number;
        let counters = self.rows[index * self.width + self.slots + 2];
        let has_to_restart = self.parents[index].has_to_restart;
        let key = counters << 1 | Number::from(has_to_restart);
        let begin = match self.own.get(local, key) {
            Some(known) => known,
            None => {
                let found = self.space.find_own(slot, local, counters, has_to_restart);
                self.own.insert(local, key, found);
                found
            }
        } as usize;
        let count = self.own_lists.get(begin) as usize;
        for place in begin + 1..=begin + count {
            let own = self.own_lists.get(place);
            let step = Move {
                outcome: (own >> 32) as u32,
                node: NONE,
                counters: own as Number,
                parent: index as u16,
                slot: slot as u8,
                kind: Kind::Own,
            };
            let is_round = self.space.shape.rounds
                && is_beginning(self.space.tables.outcomes.transition(step.outcome).input);
            if is_round { self.add_rounds(step) } else { self.moves.push(step) }
        }
    }

    /// Prefetches the table entries that are read when the successors are built. In a loop of its own, the processor
    /// looks up the addresses of several pages at once.
    fn prefetch_moves(&mut self) {
        for step in &self.moves {
            if matches!(step.kind, Kind::Loss | Kind::Round) {
                continue;
            }
            let parent = usize::from(step.parent);
            let row = &self.rows[parent * self.width..];
            self.recorded.prefetch(step.outcome, self.parents[parent].begun);
            match step.kind {
                Kind::Own => self.applied.prefetch(step.outcome, row[usize::from(step.slot)]),
                Kind::Copy => self.kept.prefetch(step.outcome, row[usize::from(step.slot)]),
                _ => {}
            }
            let sends = self.sends.get(step.outcome as usize);
            if sends & SENDS != 0 {
                for send in self.bundles.words(Span(sends)) {
                    let send = send.load(Relaxed);
                    self.received.prefetch(send as Number, row[(send >> 32) as usize]);
                }
            }
        }
    }
}
