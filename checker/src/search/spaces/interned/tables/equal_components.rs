//! Numbers the components that a model's functions return, and notices when equal components differ.
//!
//! The first of several equal components stands for all of them, in every state of the system. This is wrong if
//! `==` and `Hash` leave out a part that matters, as the types of stateright's users may do. A component that equals
//! a stored one is called its *twin*. Each twin must print the same `Debug` text as the stored component. `Debug`
//! can leave out the same part, so twins are also kept for `twin_check.rs`, which compares their behaviour.

use std::hash::BuildHasher;
use std::panic::resume_unwind;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use rustc_hash::{FxBuildHasher, FxHashSet};

use super::debug_text::difference;
use crate::search::common::untyped_values::Part;
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::{Number, Piece, Shape};

/// Number of twins that are kept before sampling begins. After these, one in `ONE_OF` is kept, because there is no
/// time to compare the behaviour of more.
const FIRST: usize = 1 << 12;
const ONE_OF: usize = 32;

/// Number of records in histories that are remembered, because there is no time to repeat more.
const MOST_RECORDS: usize = 1 << 16;

/// Lowest average number of local states with the same `Hash` at which a search may never end.
const MANY_WITH_ONE_HASH: usize = 8;
/// A search gives up when the number of expanded states, multiplied by the square of the average number of local
/// states with the same `Hash`, reaches this number. Smaller searches may still end, and then have exact results.
const PATIENCE: usize = 1 << 27;

/// A stored component, by its kind and its number.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Stored {
    Local(Number),
    Message(Number),
    History(Number),
}

/// A component that equals a stored one.
#[derive(Clone)]
pub(crate) struct Twin {
    pub(crate) of: Stored,
    pub(crate) part: Part,
}

/// An outcome (the effect of an input) that was recorded in a history, with the numbers of this history and of the
/// resulting one.
#[derive(Clone, Copy)]
pub(crate) struct Record {
    pub(crate) before: Number,
    pub(crate) outcome: u32,
    pub(crate) after: Number,
}

/// Twins (components that equal stored ones) whose behaviour is to be compared.
#[derive(Default)]
pub(crate) struct Twins {
    kept: boxcar::Vec<Twin>,
    /// Numbers of twins so far, whether kept or not: of local states, and of other components. Twins of messages
    /// are far more frequent, and must not keep those of local states out of the sample.
    met: [AtomicUsize; 2],
    /// Histories that have had a twin. The twins themselves can be large, and are not needed.
    histories: boxcar::Vec<Number>,
    /// The first records in histories. The search caches all records, but cannot list them.
    records: boxcar::Vec<Record>,
}

impl Twins {
    pub(crate) fn all(&self) -> Vec<Twin> {
        self.kept.iter().map(|(_, twin)| twin.clone()).collect()
    }

    pub(crate) fn histories(&self) -> impl Iterator<Item = Number> {
        self.histories.iter().map(|(_, number)| *number)
    }

    pub(crate) fn records(&self) -> impl Iterator<Item = Record> {
        self.records.iter().map(|(_, record)| *record)
    }
}

impl Interned<'_> {
    /// Returns the number of an actor's local state, and stores the state if it is new.
    pub(crate) fn number_of_local(&self, slot: usize, local: Part) -> Number {
        let twin = self.shape.may_leave_out.then(|| local.clone());
        let number = self.tables.local(slot, local);
        if let Some(twin) = twin {
            self.meet(Stored::Local(number), &self.tables.locals.item(number).0.1, twin);
        }
        number
    }

    /// Returns the number of a message, and stores the message if it is new.
    pub(crate) fn number_of_message(&self, envelope: Part) -> Number {
        let twin = self.shape.may_leave_out.then(|| envelope.clone());
        let number = self.tables.envelope(self.machine, envelope);
        if let Some(twin) = twin {
            self.meet(Stored::Message(number), self.tables.envelopes.item(number).0, twin);
        }
        number
    }

    /// Compares a history with the equal one that is stored under this number.
    pub(crate) fn meet_history(&self, number: Number, twin: Part) {
        self.meet(Stored::History(number), &self.history(number), twin);
    }

    /// Remembers a record in a history, so that it can be repeated with twins. Leaves out stateright's testers,
    /// which take long to copy, and record nothing but messages.
    pub(crate) fn note_record(&self, record: Record) {
        let Shape { may_leave_out, has_tester, .. } = self.shape;
        if may_leave_out && !has_tester && self.twins.records.count() < MOST_RECORDS {
            self.twins.records.push(record);
        }
    }

    /// Compares the `Debug` text of a component with that of the stored one, and keeps the component as a twin.
    /// Does nothing if the component has just been stored itself.
    fn meet(&self, of: Stored, stored: &Part, part: Part) {
        if part.is_identical(stored) {
            return;
        }
        let [one, other] =
            [stored, &part].map(|part| self.machine.describe(&self.as_piece(of, part)));
        if let Some([one, other]) = difference(&one, &other) {
            self.give_up_for(of, &format!("differ: `{one}` and `{other}`"));
        }
        let met =
            self.twins.met[usize::from(!matches!(of, Stored::Local(_)))].fetch_add(1, Relaxed);
        if met < FIRST || met.is_multiple_of(ONE_OF) {
            match of {
                Stored::History(number) => self.twins.histories.push(number),
                _ => self.twins.kept.push(Twin { of, part }),
            };
        }
    }

    fn as_piece<'p>(&self, of: Stored, part: &'p Part) -> Piece<'p> {
        match of {
            Stored::Local(number) => Piece::Local(self.tables.locals.item(number).0.0, part),
            Stored::Message(_) => Piece::Envelope(part),
            Stored::History(_) => Piece::History(part),
        }
    }

    /// Ends the search if many different local states have the same `Hash`. The `Hash` may then leave out a part on
    /// purpose, such as a number of steps, and stateright finds few states where this search finds infinitely many.
    pub(crate) fn expect_distinct_hashes(&self, expanded: usize) {
        let locals = &self.tables.locals;
        let hash = |(local, _)| FxBuildHasher.hash_one(local);
        let hashes: FxHashSet<u64> = locals.iter().map(hash).collect();
        let average = locals.len() / hashes.len().max(1);
        if average >= MANY_WITH_ONE_HASH
            && average.saturating_pow(2).saturating_mul(expanded) >= PATIENCE
        {
            self.give_up(
                "many states of an actor differ by `==` but have the same `Hash`".to_owned(),
            );
        }
    }

    /// Asks for a search by whole states after a panic, if the panic can have happened in a state that does not
    /// exist. Without twins, every explored state exists.
    pub(crate) fn distrust_panic(&self) {
        if !self.twins.kept.is_empty() || !self.twins.histories.is_empty() {
            let reason = "the model has panicked in a state that does not exist, which happens if `==` and \
                          `Hash` leave out a part of an actor's state";
            self.machine.needs_whole_states(reason.to_owned());
        }
    }

    /// Ends the search, because a component and its twin differ in the way that `how` describes.
    pub(crate) fn give_up_for(&self, of: Stored, how: &str) -> ! {
        let components = match of {
            Stored::Local(number) => {
                format!("states of actor {}", self.tables.locals.item(number).0.0)
            }
            Stored::Message(_) => "messages".to_owned(),
            Stored::History(_) => "histories".to_owned(),
        };
        self.give_up(format!("two {components} are equal by `==` and `Hash`, but {how}"))
    }

    /// Ends the search, whose results are void. The caller begins another one that stores states whole.
    pub(crate) fn give_up(&self, reason: String) -> ! {
        self.machine.needs_whole_states(reason.clone());
        // Unwinds without a message on the terminal, because the model has not failed.
        resume_unwind(Box::new(reason))
    }
}
