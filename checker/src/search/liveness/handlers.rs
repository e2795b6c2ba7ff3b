//! Numbers the local states, messages and timers of the actors, and runs each handler only once for each input.

use std::hash::Hash;
use std::rc::Rc;

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use super::untyped_actors::{Actors, Effect};
use crate::search::common::report::Cut;
use crate::search::common::untyped_values::Part;
use crate::system::{MOST_LINKED, Pace};

/// The numbers of all actors' local states. Columns behind the last actor are 0.
pub(super) type Row = [u32; MOST_LINKED];

/// A set of slow timers, each of a certain actor, as a bitmask.
pub(super) type Timers = u128;

/// Reason why a question about liveness stays open.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Undecided {
    /// A limit was reached, or the user has interrupted the search.
    #[error("the search ended early ({0})")]
    Cut(Cut),
    /// Messages and fast timers go on changing the actors.
    #[error("the actors never come to rest between two timeouts")]
    Restless,
    /// The protocol uses a feature that the judge does not support.
    #[error("liveness is not judged for {0}")]
    Unsupported(&'static str),
    /// The scope has no state from which the question starts.
    #[error("the scope has no state in which all follow the leader that this network needs")]
    NoStart,
    /// A loop exists only because counters are renumbered.
    #[error(
        "no loop repeats without renumbering; the protocol's `renumber` changes how actors behave"
    )]
    Unconfirmed,
    /// Some actors never lead in the scope, and the network treats them unlike those that do.
    #[error("only some servers can be the first leader in this scope")]
    MissingLeaders,
    /// The network is hard only if a server that reaches a majority has a shorter log than its neighbours.
    #[error("this network is about a log that lags behind, and none can in this scope")]
    NoLaggingLog,
}

/// Numbers distinct values from 0, in the order in which they appear.
pub(super) struct Numbered<T> {
    numbers: FxHashMap<T, u32>,
    pub(super) values: Vec<T>,
}

impl<T: Clone + Eq + Hash> Numbered<T> {
    pub(super) fn new() -> Self {
        Numbered { numbers: FxHashMap::default(), values: Vec::new() }
    }

    /// Returns the number of a value, and whether the value is new.
    pub(super) fn number(&mut self, value: &T) -> (u32, bool) {
        if let Some(known) = self.numbers.get(value) {
            return (*known, false);
        }
        self.numbers.insert(value.clone(), self.values.len() as u32);
        self.values.push(value.clone());
        (self.values.len() as u32 - 1, true)
    }
}

/// A message, by its number and its ends.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Message {
    pub(super) number: u32,
    pub(super) from: u8,
    pub(super) to: u8,
    pub(super) closes: bool,
}

/// A timer of a certain actor.
#[derive(Clone, Copy)]
pub(super) struct Timer {
    pub(super) number: u32,
    pub(super) pace: Pace,
    /// The set of only this timer; empty unless the timer is slow.
    pub(super) bit: Timers,
}

/// What a handler reacts to. Messages and timers are given by their numbers.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Input {
    /// The faults end.
    Begin,
    Message(u32),
    Timer(u32),
}

/// Result of a handler, in numbers.
pub(super) struct Reaction {
    pub(super) local: u32,
    /// The sent messages in two orders: as the handler sent them, and with the last receiver first.
    pub(super) sent: [Vec<Message>; 2],
    /// Slow timers that have begun anew.
    pub(super) restarted: Timers,
}

/// The handlers of all actors, with a cache of their results.
pub(super) struct Handlers<'a> {
    pub(super) actors: &'a dyn Actors,
    locals: Numbered<(usize, Part)>,
    /// For each local state, the timers that are set, in the order in which they fire. Computed when needed.
    set: Vec<Option<Rc<[Timer]>>>,
    pub(super) messages: Numbered<Part>,
    pub(super) timers: Numbered<Part>,
    /// Slow timers with their actors. The number of each is its position in a set of [`Timers`].
    pub(super) slow: Numbered<(usize, Part)>,
    reactions: FxHashMap<(u32, Input), Rc<Reaction>>,
}

impl<'a> Handlers<'a> {
    pub(super) fn new(actors: &'a dyn Actors) -> Self {
        Handlers {
            actors,
            locals: Numbered::new(),
            set: Vec::new(),
            messages: Numbered::new(),
            timers: Numbered::new(),
            slow: Numbered::new(),
            reactions: FxHashMap::default(),
        }
    }

    pub(super) fn local(&mut self, slot: usize, local: Part) -> u32 {
        let (number, is_new) = self.locals.number(&(slot, local));
        self.set.extend(is_new.then_some(None));
        number
    }

    pub(super) fn row(&mut self, locals: &[Part]) -> Row {
        std::array::from_fn(|slot| {
            locals.get(slot).map_or(0, |local| self.local(slot, local.clone()))
        })
    }

    pub(super) fn parts(&self, row: &Row) -> Vec<Part> {
        let numbers = row[..self.actors.count()].iter();
        numbers.map(|number| self.locals.values[*number as usize].1.clone()).collect()
    }

    pub(super) fn timer(&self, timer: Timer) -> Part {
        self.timers.values[timer.number as usize].clone()
    }

    pub(super) fn message(&mut self, envelope: &Part) -> Message {
        let (from, to, closes) = self.actors.ends(envelope);
        Message { number: self.messages.number(envelope).0, from: from as u8, to: to as u8, closes }
    }

    /// Returns the set that contains only this slow timer.
    pub(super) fn bit(&mut self, slot: usize, timer: &Part) -> Result<Timers, Undecided> {
        let bit = Timers::checked_shl(1, self.slow.number(&(slot, timer.clone())).0);
        bit.ok_or(Undecided::Unsupported("actors with more than 128 slow timers together"))
    }

    /// Returns the timers that are set in a local state, in the order in which they fire.
    pub(super) fn timers(&mut self, local: u32) -> Result<Rc<[Timer]>, Undecided> {
        if let Some(known) = &self.set[local as usize] {
            return Ok(Rc::clone(known));
        }
        let (slot, state) = self.locals.values[local as usize].clone();
        let mut set = self
            .actors
            .timers(&state)
            .ok_or(Undecided::Unsupported("actors that choose at random"))?;
        set.sort_cold_by_key(|(_, pace)| *pace);
        let mut timers = Vec::new();
        for (timer, pace) in set.into_iter().filter(|(_, pace)| *pace != Pace::Never) {
            let bit = if pace == Pace::Often { 0 } else { self.bit(slot, &timer)? };
            timers.push(Timer { number: self.timers.number(&timer).0, pace, bit });
        }
        Ok(Rc::clone(self.set[local as usize].insert(timers.into())))
    }

    pub(super) fn react(&mut self, local: u32, input: Input) -> Result<Rc<Reaction>, Undecided> {
        if let Some(known) = self.reactions.get(&(local, input)) {
            return Ok(Rc::clone(known));
        }
        let (slot, state) = &self.locals.values[local as usize];
        let slot = *slot;
        let Effect { local: after, sent, restarted } = match input {
            Input::Begin => self.actors.begin(slot, state),
            Input::Message(number) => {
                self.actors.receive(slot, state, &self.messages.values[number as usize])
            }
            Input::Timer(number) => {
                self.actors.fire(slot, state, &self.timers.values[number as usize])
            }
        };
        let after = self.local(slot, after);
        let sent: Vec<_> = sent.iter().map(|envelope| self.message(envelope)).collect();
        let mut reversed = sent.clone();
        reversed.sort_cold_by_key(|message| std::cmp::Reverse(message.to));
        let timers = self.timers(after)?;
        let is_restarted = |timer: &&Timer| restarted.contains(&self.timer(**timer));
        let restarted = timers.iter().filter(is_restarted).fold(0, |all, timer| all | timer.bit);
        let reaction = Rc::new(Reaction { local: after, sent: [sent, reversed], restarted });
        self.reactions.insert((local, input), Rc::clone(&reaction));
        Ok(reaction)
    }
}
