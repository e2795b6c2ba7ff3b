//! Stores the histories of a search, and the properties that each shows.
//!
//! A history of stateright's tester takes thousands of bytes, and a search can find a new one every few states. For a
//! large history, the search therefore stores only the preceding history and the outcome (the effect of an input) that
//! was recorded in it, and computes the history again on demand. A history that is needed often is then kept.

use std::borrow::Cow;
use std::cell::Cell;
use std::hash::BuildHasher;
use std::sync::atomic::AtomicU32;
use std::sync::atomic::Ordering::{Acquire, Relaxed, Release};
use std::sync::{Mutex, MutexGuard, PoisonError};

use rustc_hash::FxBuildHasher;

use super::component_table::Table;
use super::local_transitions::NONE;
use crate::fingerprint::{Fingerprint, fingerprint};
use crate::search::common::untyped_values::{Complete, Part};
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::visited::KEY_BITS;

/// A history that was computed again this many times is kept from then on.
const KEPT_AFTER: u32 = 64;
/// Number of histories that stay in memory after they were computed.
const RECENT: usize = 256;

/// How a history can be computed again, and what is known about it.
struct Entry {
    /// The preceding history, and the outcome that was recorded in it.
    recipe: (Number, u32),
    /// How often the history was computed again; or [`KEPT_AFTER`] plus its index in [`Histories::kept`].
    storage: AtomicU32,
    /// The number of the set of properties that the history shows, or [`NONE`].
    shown: AtomicU32,
}

type Recent = Option<(Number, Part)>;

/// The low bytes of a fingerprint: those that the key of a state depends on.
type Print = [u8; KEY_BITS.div_ceil(u8::BITS) as usize];

/// The numbered histories of a search. Large ones are computed again unless they are used often.
pub(crate) struct Histories {
    entries: Table<Entry, Print>,
    kept: boxcar::Vec<Part>,
    /// Has a place for each remainder of a number.
    recent: Vec<Mutex<Recent>>,
}

impl Default for Histories {
    fn default() -> Self {
        let recent = (0..RECENT).map(|_| Mutex::default()).collect();
        Histories { entries: Table::default(), kept: boxcar::Vec::new(), recent }
    }
}

impl Histories {
    pub(crate) fn len(&self) -> usize {
        self.entries.len()
    }

    pub(crate) fn hash(&self, number: Number) -> Fingerprint {
        let mut bytes = [0; size_of::<Fingerprint>()];
        bytes[..size_of::<Print>()].copy_from_slice(&self.entries.item(number).1);
        Fingerprint::from_le_bytes(bytes)
    }

    /// Returns a history of a system without large histories, which keeps all of them.
    pub(crate) fn whole(&self, number: Number) -> &Part {
        self.kept(number).expect("small histories are kept in memory")
    }

    /// Returns the number of the set of properties that a history shows, if they have been evaluated.
    pub(crate) fn shown(&self, number: Number) -> Option<Number> {
        Some(self.entry(number).shown.load(Acquire)).filter(|set| *set != NONE)
    }

    pub(crate) fn set_shown(&self, number: Number, set: Number) {
        self.entry(number).shown.store(set, Release);
    }

    fn entry(&self, number: Number) -> &Entry {
        self.entries.item(number).0
    }

    fn kept(&self, number: Number) -> Option<&Part> {
        let index = self.entry(number).storage.load(Acquire).checked_sub(KEPT_AFTER)?;
        Some(&self.kept[index as usize])
    }

    /// Returns the value for [`Entry::storage`].
    fn keep(&self, history: Part) -> u32 {
        KEPT_AFTER + self.kept.push(history) as u32
    }

    fn recent(&self, number: Number) -> MutexGuard<'_, Recent> {
        self.recent[number as usize % RECENT].lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn in_memory(&self, number: Number) -> Option<Cow<'_, Part>> {
        self.kept(number).map(Cow::Borrowed).or_else(|| match &*self.recent(number) {
            Some((known, history)) if *known == number => Some(Cow::Owned(history.clone())),
            _ => None,
        })
    }

    fn note_computed(&self, number: Number, history: Part) {
        // The lock also keeps other threads from changing this entry.
        let mut recent = self.recent(number);
        let storage = &self.entry(number).storage;
        match storage.load(Relaxed) + 1 {
            KEPT_AFTER => storage.store(self.keep(history), Release),
            times @ ..KEPT_AFTER => {
                storage.store(times, Relaxed);
                *recent = Some((number, history));
            }
            _ => {}
        }
    }
}

impl Interned<'_> {
    /// Returns the history with this number. Computes it again if it is not in memory.
    pub(crate) fn history(&self, mut number: Number) -> Cow<'_, Part> {
        let histories = &self.tables.histories;
        let mut missing = Vec::new();
        let mut history = loop {
            match histories.in_memory(number) {
                Some(history) => break history,
                None => missing.push(number),
            }
            number = histories.entry(number).recipe.0;
        };
        for number in missing.into_iter().rev() {
            let next = self.history_after(&history, histories.entry(number).recipe.1);
            let next = next.expect("recording the event again did not change the history");
            histories.note_computed(number, next.clone());
            history = Cow::Owned(next);
        }
        history
    }

    /// Returns the number of a history, and stores it if it is new. `from` has the number of the preceding
    /// history, and the outcome (the effect of an input) that was recorded in it. From these, the new history
    /// can be recomputed, and need not be kept in memory. `from` is `None` if no outcome led to the history,
    /// for example in an initial state.
    pub(crate) fn number_of_history(&self, history: Part, from: Option<(Number, u32)>) -> Number {
        let histories = &self.tables.histories;
        let recipe = from.filter(|_| self.shape.has_large_histories);
        let twin = self.shape.may_leave_out.then(|| history.clone());
        let is_new = Cell::new(false);
        let number = histories.entries.number_as(
            FxBuildHasher.hash_one(&history),
            history,
            |number, history| *self.history(number) == *history,
            |history| fingerprint(&("history", Complete(history.clone()))),
            |number, history, print| {
                is_new.set(true);
                let mut storage = 0;
                match recipe {
                    Some(_) => *histories.recent(number) = Some((number, history)),
                    None => storage = histories.keep(history),
                }
                let recipe = recipe.unwrap_or((NONE, NONE));
                let print = *print.to_le_bytes().first_chunk().expect("it is longer than a key");
                (Entry { recipe, storage: storage.into(), shown: NONE.into() }, print)
            },
        );
        if let Some(twin) = twin.filter(|_| !is_new.get()) {
            self.meet_history(number, twin);
        }
        number
    }
}
