//! Tables that all threads of a search share: the components of states, and what has been computed for
//! combinations of components.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use super::component_table::Table;
use super::histories::Histories;
use super::local_state_and_inbox::{Dropped, Nodes, Statuses};
use super::local_transitions::{Bundle, Outcomes};
use super::memo::Memo;
use crate::fingerprint::{Fingerprint, fingerprint};
use crate::search::common::untyped_values::{Complete, Part};
use crate::search::spaces::interned::machines::actor_system_interface::{Machine, Number, Shape};
use crate::search::spaces::interned::machines::event_codes::Beginning;
use crate::search::sync::AtomicUsize;

/// Bytes that [`Memos::recorded`] may take for each expanded state, if histories are large. Where nearly each state has a
/// history of its own, the table would take more memory than the states, and would rarely be of use.
const RECORDED_BYTES: usize = 4;

/// Hash, sender and receiver of a message.
#[derive(Clone, Copy)]
pub(crate) struct MessageFacts {
    /// Hash of the whole message.
    pub(crate) hash: Fingerprint,
    pub(crate) from: usize,
    pub(crate) to: usize,
}

/// Memo tables for combinations of components (parts of states, such as messages). All keys and values are component
/// numbers or indices. An *outcome* is the effect of an input on an actor.
#[derive(Default)]
pub(crate) struct Memos {
    /// Maps a bundle of messages and a node (an actor's local state and inbox) to the node after it has
    /// received the bundle.
    pub(crate) received: Memo,
    /// Maps a local state and a message to the outcome (the effect) of the delivery, plus one. Zero means
    /// that the message has no effect.
    pub(crate) reactions: Memo,
    /// Maps an outcome (the effect of an input) and a node (an actor's local state and inbox) to the node
    /// that follows.
    pub(crate) applied: Memo,
    /// Maps the outcome (the effect) of a delivery and a node (an actor's local state and inbox) to the node
    /// that follows if the network keeps a copy of the message, plus one. Zero means that the copy could have
    /// no effect.
    pub(crate) kept: Memo,
    /// Maps the outcome (the effect) of a delivery and a node (an actor's local state and inbox) to 1 if
    /// another copy of the delivered message is still in flight there, and otherwise to 0.
    pub(crate) copies: Memo,
    /// Maps an outcome (the effect of an input) and a node (an actor's local state and inbox) to the variant of the
    /// outcome that contains only the messages that are really sent. Used for ordered links only, where a message is
    /// discarded if its receiver has closed the connection.
    pub(crate) variants: Memo,
    /// Maps an outcome (the effect of an input) and a history to the history in which the outcome is
    /// recorded.
    pub(crate) recorded: Memo,
    /// Maps a local state and the counters of limited events (such as crashes) to the list of possible events
    /// other than deliveries.
    pub(crate) own: Memo,
    /// Maps the counters of limited events and a message to these counters after the delivery. Used only if a
    /// delivery can change them.
    pub(crate) delivered: Memo,
    /// Maps the local states of two actors to the properties that they show: an `always` violated, or a
    /// `sometimes` satisfied.
    pub(crate) pairs: Memo,
    /// Maps a local state and a history to the properties that they show together: an `always` violated, or a
    /// `sometimes` satisfied.
    pub(crate) locals_and_histories: Memo,
}

/// All components of states that a search has met (such as local states and messages), and what it has computed about
/// them.
pub(crate) struct Tables {
    /// Local states, each with the index of its actor. Two actors may be in equal states and still behave
    /// differently.
    pub(crate) locals: Table<(usize, Part)>,
    pub(crate) envelopes: Table<Part, MessageFacts>,
    pub(crate) histories: Histories,
    pub(crate) counters: Table<Part>,
    pub(crate) bundles: Table<Bundle, ()>,
    /// Nodes of each actor: its local states, each with the messages in flight to it. The last entry is for
    /// the messages to receivers outside the system.
    pub(crate) nodes: Vec<Nodes>,
    pub(crate) outcomes: Outcomes,
    pub(crate) rounds: Table<Beginning, ()>,
    /// Whether messages can still have an effect, by message and local state of the receiver.
    pub(crate) statuses: Statuses,
    /// Whether a delivered message could have an effect if a copy of it were delivered again, by message and local
    /// state of the receiver.
    pub(crate) statuses_of_copies: Statuses,
    /// Messages that were removed as obsolete because of the state of their sender, or because no actor can
    /// restart any more.
    pub(crate) dropped: Table<Dropped, ()>,
    pub(crate) memos: Memos,
    /// For each actor, maps the local state of a sender and a node (the actor's local state and inbox) to the node
    /// without the obsolete messages of this sender. The key also says whether actors can still restart.
    pub(crate) settled: Vec<Memo>,
    /// Bytes by which [`Memos::recorded`] may still grow; `None` if there is no limit.
    room_of_recorded: Option<Arc<AtomicUsize>>,
}

// Each hash includes the name of the component's kind, so that components of different kinds have different
// hashes.
impl Tables {
    pub(crate) fn new(shape: &Shape) -> Self {
        let (slots, mut memos) = (shape.slots, Memos::default());
        let room_of_recorded = shape.has_large_histories.then(|| Arc::new(AtomicUsize::new(0)));
        if let Some(room) = &room_of_recorded {
            memos.recorded.limit(room);
        }
        Tables {
            locals: Table::default(),
            envelopes: Table::default(),
            histories: Histories::default(),
            counters: Table::default(),
            bundles: Table::default(),
            nodes: (0..=slots).map(|_| Nodes::default()).collect(),
            outcomes: Outcomes::default(),
            rounds: Table::default(),
            statuses: Table::default(),
            statuses_of_copies: Table::default(),
            dropped: Table::default(),
            memos,
            settled: (0..slots).map(|_| Memo::default()).collect(),
            room_of_recorded,
        }
    }

    pub(crate) fn count_expanded(&self, states: usize) {
        if let Some(room) = &self.room_of_recorded {
            room.fetch_add(states * RECORDED_BYTES, Relaxed);
        }
    }

    /// Makes the memo tables that grow with the number of nodes (local states with inboxes) forget their entries rather
    /// than take more than `room` bytes together.
    pub(crate) fn save_memory(&mut self, room: usize) {
        let Memos { received, applied, kept, copies, variants, .. } = &mut self.memos;
        let (memos, room) =
            ([received, applied, kept, copies, variants], Arc::new(AtomicUsize::new(room)));
        memos.into_iter().chain(&mut self.settled).for_each(|memo| memo.limit(&room));
    }

    pub(crate) fn local(&self, slot: usize, local: Part) -> Number {
        self.locals.number((slot, local), |(slot, local)| {
            fingerprint(&("local", (slot, Complete(local.clone()))))
        })
    }

    pub(crate) fn envelope(&self, machine: &dyn Machine, envelope: Part) -> Number {
        self.envelopes.number(envelope, |envelope| {
            let (from, to) = machine.ends(envelope);
            MessageFacts { hash: fingerprint(&("envelope", Complete(envelope.clone()))), from, to }
        })
    }

    /// Returns hash, sender and receiver of a message.
    #[inline]
    pub(crate) fn message_facts(&self, message: Number) -> MessageFacts {
        self.envelopes.item(message).1
    }

    pub(crate) fn counters(&self, counters: Part) -> Number {
        self.counters
            .number(counters, |counters| fingerprint(&("spent", Complete(counters.clone()))))
    }
}
