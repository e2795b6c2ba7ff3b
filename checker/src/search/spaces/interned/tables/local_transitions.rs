//! Computes outcomes: the effects of inputs (such as messages and timeouts) on actors in given local states.
//! Each outcome is computed once and then cached.

use std::sync::{Arc, Mutex, PoisonError};

use smallvec::SmallVec;

use super::component_table::Table;
use super::equal_components::Record;
use super::growing_list::{GrowingList, Spans};
use crate::search::common::untyped_values::{Opaque, Part};
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::{
    Break, Discipline, Event, Input, Number, Recorded,
};
use crate::search::spaces::interned::machines::event_codes::{event_code, is_beginning};

/// Stands for a missing component number, or for an input without effect.
pub(crate) const NONE: Number = Number::MAX;

/// Flag in [`Outcomes::sends`]: the outcome sends messages to other actors. The word then contains the position of
/// these messages as a [`Span`](super::growing_list::Span), in which this bit is always set.
pub(crate) const SENDS: u64 = 1 << 63;
/// Flag in [`Outcomes::sends`]: the outcome does not change the local state.
pub(crate) const IS_SAME: u64 = 1 << 62;

/// An input to an actor in one of its local states, and the effect. The index of a transition is called its
/// *outcome*.
pub(crate) struct LocalTransition {
    pub(crate) slot: usize,
    pub(crate) input: Input<Number>,
    /// Component number of the local state before the input. `after` is the number of the state that follows.
    pub(crate) before: Number,
    pub(crate) after: Number,
    /// Name of the bound that the new local state exceeds, if any.
    pub(crate) beyond: Option<&'static str>,
    /// Component numbers of the messages to actors of the system, the actor itself included.
    pub(crate) sent: Vec<Number>,
    pub(crate) tells_clients: bool,
    /// Actors whose connection to this actor breaks because it crashes. For each, also the message that tells it that
    /// the connection is closed, if the protocol has one.
    pub(crate) broken: Vec<(usize, Option<Number>)>,
    /// Whether the actor ignores the delivered message, so that the event only removes the message from its queue.
    /// Such an event is not recorded in the history.
    is_ignored: bool,
    /// All messages that the actor sends, also those to clients, in the form in which the history records them.
    said: Opaque,
}

/// Messages that one event sends to one other actor.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Bundle {
    pub(crate) from: usize,
    pub(crate) to: usize,
    /// Whether earlier messages from the same sender that are still in flight are lost, because the sender
    /// has crashed or closed the connection.
    pub(crate) resets: bool,
    /// Messages in the order of sending.
    pub(crate) messages: Vec<Number>,
}

/// All outcomes (effects of inputs on actors) that the search has met, each stored once.
pub(crate) struct Outcomes {
    /// Index of the outcome (the effect on the actor) for each local state and input, or [`NONE`] if the input has no
    /// effect there.
    known: Table<(Number, Input<Number>), u32>,
    /// Maps an outcome (the effect of an input) and the messages that are really sent to a variant: the index of an
    /// outcome with only these messages. Used for ordered links only, where a message is discarded if its receiver has
    /// closed the connection.
    variants: Table<(u32, Vec<u64>), u32>,
    transitions: boxcar::Vec<Arc<LocalTransition>>,
    /// For each outcome (the effect of an input), the [`Span`](super::growing_list::Span) of its messages to other
    /// actors in [`Outcomes::bundles`], or zero if it sends none. The flag [`IS_SAME`] is added if the local state does
    /// not change.
    pub(crate) sends: GrowingList,
    adding: Mutex<()>,
    /// For each outcome that sends messages, a list of bundles. A bundle has all messages of the outcome to one other
    /// actor. A word has the index of the receiver in its upper half, and the number of the bundle in the lower half.
    pub(crate) bundles: Spans,
}

impl Default for Outcomes {
    fn default() -> Self {
        Outcomes {
            known: Table::default(),
            variants: Table::default(),
            transitions: boxcar::Vec::new(),
            sends: GrowingList::default(),
            adding: Mutex::default(),
            bundles: Spans::default(),
        }
    }
}

impl Outcomes {
    pub(crate) fn len(&self) -> u32 {
        self.transitions.count() as u32
    }

    /// Iterates over all cached pairs of a local state and an input, each with its outcome (the effect), which is
    /// [`NONE`] if the input has no effect.
    pub(crate) fn all(&self) -> impl Iterator<Item = (&(Number, Input<Number>), u32)> {
        self.known.iter()
    }

    /// Number of cached pairs of a local state and an input.
    pub(crate) fn pairs(&self) -> Number {
        self.known.len() as Number
    }

    /// Returns the local state, the input and the outcome of the cached pair with this index.
    pub(crate) fn pair(&self, index: Number) -> (Number, Input<Number>, u32) {
        let (&(local, input), outcome) = self.known.item(index);
        (local, input, outcome)
    }

    #[inline]
    pub(crate) fn transition(&self, outcome: u32) -> &Arc<LocalTransition> {
        &self.transitions[outcome as usize]
    }

    /// Returns the cached outcome (the effect) of an input in a local state, or `None` if there is none in the cache.
    /// The outcome is [`NONE`] if the input has no effect.
    fn known(&self, local: Number, input: Input<Number>) -> Option<u32> {
        Some(self.known.item(self.known.find(&(local, input))?).1)
    }

    /// Returns the cached outcome (the effect) of an input in a local state. `None` if it is not cached, or if the
    /// input has no effect.
    pub(crate) fn find(&self, local: Number, input: Input<Number>) -> Option<u32> {
        self.known(local, input).filter(|outcome| *outcome != NONE)
    }

    fn add(&self, transition: Arc<LocalTransition>, sends: &[u64]) -> u32 {
        let span = if sends.is_empty() { 0 } else { self.bundles.add(sends).0 };
        let is_same = if transition.before == transition.after { IS_SAME } else { 0 };
        let _alone = self.adding.lock().unwrap_or_else(PoisonError::into_inner);
        let outcome = self.transitions.push(transition);
        assert!(
            outcome < 1 << 30,
            "the actors have more than a billion different events, which the search does not support"
        );
        self.sends.set(outcome, span | is_same);
        outcome as u32
    }
}

impl Interned<'_> {
    /// Returns the index of the outcome of an input (its effect on the actor), or [`NONE`] if the input has no effect.
    /// The handler runs only on the first call.
    pub(crate) fn react(&self, slot: usize, local: Number, input: Input<Number>) -> u32 {
        self.tables.outcomes.pair(self.pair_of(slot, local, input)).2
    }

    /// Does the work of [`Interned::react`], and returns the index for [`Outcomes::pair`].
    pub(crate) fn pair_of(&self, slot: usize, local: Number, input: Input<Number>) -> Number {
        let outcomes = &self.tables.outcomes;
        if let Some(known) = outcomes.known.find(&(local, input)) {
            return known;
        }
        // Runs the handler without a lock. If another thread computes the same outcome at the same time, only
        // one of the two is used.
        let transition = self.run(slot, local, input).map(Arc::new);
        let is_queue = self.shape.discipline == Discipline::Queue;
        let sends = match &transition {
            Some(transition) if !is_queue => {
                self.encode_bundles(self.distribute(slot, &mut SmallVec::new(), transition))
            }
            _ => Vec::new(),
        };
        let outcome = transition.map_or(NONE, |transition| outcomes.add(transition, &sends));
        outcomes.known.number((local, input), |_| outcome)
    }

    /// Encodes each bundle (the messages of one event to one receiver) as a word, with the index of the receiver in the
    /// upper half and the number of the bundle in the lower half.
    fn encode_bundles(&self, bundles: Vec<Bundle>) -> Vec<u64> {
        let word = |bundle: Bundle| {
            let to = bundle.to as u64;
            to << 32 | u64::from(self.tables.bundles.number(bundle, |_| ()))
        };
        bundles.into_iter().map(word).collect()
    }

    /// Applies an outcome (the effect of an input) to an actor's node (local state and inbox). Returns the new node,
    /// and the variant of the outcome that contains only the messages that are really sent: on ordered links, a message
    /// is discarded if its receiver has closed the connection.
    pub(crate) fn apply(&self, slot: usize, node: Number, outcome: u32) -> (Number, u32) {
        let outcomes = &self.tables.outcomes;
        let transition = outcomes.transition(outcome);
        let (after, bundles) = self.after(slot, node, transition, false);
        if self.shape.discipline != Discipline::Queue || bundles.is_empty() {
            return (after, outcome);
        }
        let add = |(_, sends): &(u32, Vec<u64>)| outcomes.add(Arc::clone(transition), sends);
        let variant = outcomes.variants.number((outcome, self.encode_bundles(bundles)), add);
        (after, outcomes.variants.item(variant).1)
    }

    fn run(&self, slot: usize, number: Number, input: Input<Number>) -> Option<LocalTransition> {
        let (machine, tables) = (self.machine, &self.tables);
        let before = tables.locals.item(number).0;
        let envelope = |message| tables.envelopes.item(message).0;
        let effect = machine.react(slot, &before.1, input.map(envelope))?;
        let beyond = machine.beyond(&effect.local);
        let sent = effect.sent.into_iter().map(|envelope| self.number_of_message(envelope));
        let breaks = match input {
            Input::Crash => machine.breaks(slot),
            _ => None,
        };
        let broken = |Break { peer, closing }: Break| {
            (peer, closing.map(|envelope| tables.envelope(machine, envelope)))
        };
        Some(LocalTransition {
            slot,
            input,
            before: number,
            after: self.number_of_local(slot, effect.local),
            beyond,
            sent: sent.collect(),
            tells_clients: effect.tells_clients,
            broken: breaks.into_iter().flatten().map(broken).collect(),
            is_ignored: effect.is_ignored,
            said: effect.said,
        })
    }

    /// Records an outcome (the effect of an input) in the history with this number, and returns the number of the
    /// resulting history.
    pub(crate) fn record(&self, number: Number, outcome: u32) -> Number {
        if self.tables.outcomes.transition(outcome).is_ignored {
            return number;
        }
        let recorded = self.history_after(&self.history(number), outcome);
        let after =
            recorded.map_or(number, |after| self.number_of_history(after, Some((number, outcome))));
        self.note_record(Record { before: number, outcome, after });
        self.note_recipe(Record { before: number, outcome, after });
        after
    }

    /// Returns a history after an outcome (the effect of an input) has been recorded in it, or `None` if the history
    /// does not change.
    pub(crate) fn history_after(&self, history: &Part, outcome: u32) -> Option<Part> {
        let (tables, transition) = (&self.tables, self.tables.outcomes.transition(outcome));
        let before = tables.locals.item(transition.before).0;
        let after = tables.locals.item(transition.after).0;
        let what = Recorded {
            slot: transition.slot,
            input: transition.input.map(|message| tables.envelopes.item(message).0),
            before: &before.1,
            after: &after.1,
            said: &transition.said,
        };
        self.machine.record(history, &what)
    }

    /// Computes and stores the events that are possible at an actor besides deliveries. Returns where their list
    /// begins. The first word of the list is the number of events. Each other word describes an event: the upper half
    /// has its outcome (the effect on the actor), and the lower half has the number of the counters of limited events
    /// (such as crashes) after the event.
    pub(crate) fn find_own(
        &self,
        slot: usize,
        local: Number,
        counters: Number,
        has_to_restart: bool,
    ) -> Number {
        let events = self.own_outcomes(slot, local, counters, has_to_restart);
        let mut words = vec![events.len() as u64];
        words.extend(
            events.iter().map(|(outcome, after)| u64::from(*outcome) << 32 | u64::from(*after)),
        );
        self.own.add(&words).begin() as Number
    }

    /// Returns the outcomes of the possible events at an actor besides deliveries, each with the counters after it.
    pub(crate) fn own_outcomes(
        &self,
        slot: usize,
        local: Number,
        counters: Number,
        has_to_restart: bool,
    ) -> Vec<(u32, Number)> {
        let tables = &self.tables;
        let (placed, before) = (tables.locals.item(local).0, tables.counters.item(counters).0);
        let mut moves = Vec::new();
        for event in self.machine.own_events(slot, &placed.1, before, has_to_restart) {
            let outcome = self.react(slot, local, event.input);
            // Skips an input without effect, because it is no event. If a bound forbids this input, the bound does not
            // count as reached.
            if outcome == NONE {
                continue;
            }
            // Ignores bounds on the local state if the input begins a round (an input and all messages that
            // follow from it), because only the states at the end of the round are checked.
            let begins = self.shape.rounds && is_beginning(event.input);
            let beyond = tables.outcomes.transition(outcome).beyond.filter(|_| !begins);
            match (event.counters, beyond) {
                (Err(bound), _) | (Ok(_), Some(bound)) => self.machine.note(bound),
                (Ok(after), None) => {
                    let counters = after.map_or(counters, |after| tables.counters(after));
                    // This call panics if the event cannot be encoded. Otherwise the panic would come much
                    // later, when a path with this event is reported.
                    event_code(slot, Event::Own(event.input));
                    moves.push((outcome, counters));
                }
            }
        }
        moves
    }
}
