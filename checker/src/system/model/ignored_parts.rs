//! The parts of a protocol that can be without an effect, which a report then names. Combinations that are errors
//! instead are in `contradictions.rs`.

use std::cell::Cell;
use std::sync::atomic::{AtomicU16, Ordering};

/// A part of a protocol that a search ignores, although its author probably counts on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Ignored {
    /// The environment allows duplicates, but has rounds.
    Duplicates,
    /// The environment allows commands, but the protocol has none.
    Commands,
    /// The environment allows crashes, but no actor may crash.
    Crashes,
    /// The environment limits timers, but the protocol does not implement `Protocol::timer_bound`.
    TimerLimits,
    /// Too many actors are interchangeable.
    Symmetry,
    /// `Protocol::closes` does not know the message of `Protocol::close`, and actors restart.
    Close,
    /// `Protocol::closes` was true for a message, but there are no ordered links.
    Closes,
    /// `Protocol::never_delivered` has named a bound, but the network is ordered, or the environment has rounds.
    NeverDelivered,
    /// `Protocol::is_obsolete` was true for a message on an ordered link.
    Obsolete,
    /// An actor has sent a message when it started, but the environment has rounds.
    FirstMessages,
    /// A message was sent to an index that is neither an actor nor `client_id`.
    UnknownReceiver,
}

impl Ignored {
    /// Says in a sentence for users which part has no effect, and why.
    pub fn sentence(self) -> &'static str {
        match self {
            Ignored::Duplicates => {
                "`duplicates` has no effect, because a round delivers no message twice."
            }
            Ignored::Commands => {
                "`Environment::commands` has no effect, because `Protocol::command` returns no first command."
            }
            Ignored::Crashes => {
                "`Environment::crashes` has no effect, because `Protocol::may_crash` is false for every actor."
            }
            Ignored::TimerLimits => {
                "`Environment::timers` has no effect, because `Protocol::timer_bound` is not implemented."
            }
            Ignored::Symmetry => {
                "Symmetry reduction is off, because more than six actors are interchangeable."
            }
            Ignored::Close => {
                "`Protocol::closes` is false for the message of `Protocol::close`. A message to a crashed actor \
                 therefore waits for the restart, and is not lost with the connection."
            }
            Ignored::Closes => {
                "`Protocol::closes` has no effect, because only an ordered network without rounds has connections."
            }
            Ignored::NeverDelivered => {
                "Messages that a bound forbids were delivered, because `Protocol::never_delivered` has no effect on \
                 ordered links and in rounds."
            }
            Ignored::Obsolete => {
                "`Protocol::is_obsolete` has no effect, because no message is removed from an ordered link."
            }
            Ignored::FirstMessages => {
                "Messages of `on_start` never arrive, because only a timeout, a random choice or a command begins a \
                 round."
            }
            Ignored::UnknownReceiver => {
                "A message was sent to an index that no actor has, and has left the system like an answer to a \
                 client. Clients are answered with `send_to_client`."
            }
        }
    }
}

/// Set of the ignored parts that the steps of actors have shown so far. Threads share it without a lock, and only add
/// bits.
#[derive(Default)]
pub(crate) struct SeenInSteps(AtomicU16);

impl SeenInSteps {
    pub(crate) fn has(&self, part: Ignored) -> bool {
        self.0.load(Ordering::Relaxed) & 1 << part as u16 != 0
    }

    /// Adds a part if `is_seen` returns true. Once the set has the part, `is_seen` is not called any more.
    pub(crate) fn note(&self, part: Ignored, is_seen: impl FnOnce() -> bool) {
        if !self.has(part) && is_seen() {
            self.0.fetch_or(1 << part as u16, Ordering::Relaxed);
        }
    }
}

thread_local! {
    /// Set by the default of `Protocol::timer_bound`. Its answer alone shows no mistake, because a protocol that
    /// implements the method can have timers without a limit, too.
    pub(crate) static HAS_DEFAULT_RUN: Cell<bool> = const { Cell::new(false) };
}
