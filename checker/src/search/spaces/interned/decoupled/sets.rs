//! Set-states, and the sets of local states and of messages that they consist of.

use std::hash::BuildHasher;

use rustc_hash::FxBuildHasher;
use smallvec::SmallVec;

use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::spaces::interned::tables::component_table::Table;
use crate::search::spaces::interned::tables::shared_tables::Tables;

/// A set-state without its [`Centre`]: for each actor, the numbers of two sets, in the columns [`members`] and
/// [`inbox`].
pub(super) type Row = SmallVec<Number, 10>;

/// Column of the local states that an actor can be in.
pub(super) fn members(slot: usize) -> usize {
    2 * slot
}

/// Column of the messages that an actor can receive.
pub(super) fn inbox(slot: usize) -> usize {
    2 * slot + 1
}

/// What all states of a set-state have in common.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Centre {
    pub(super) history: Number,
    pub(super) counters: Number,
}

/// Summaries of a set, with which most comparisons need not read its elements.
#[derive(Clone, Copy)]
pub(super) struct Facts {
    /// Depends on the contents of the elements, and not on their numbers, which differ from run to run.
    pub(super) hash: u64,
    /// A bit for each element. A superset has all these bits.
    pub(super) signature: u64,
}

/// Sorted sets, each stored once.
pub(super) struct Sets<'s> {
    tables: &'s Tables,
    hash_of: fn(&Tables, Number) -> u64,
    sets: Table<Box<[Number]>, Facts>,
}

/// Number of the empty set.
pub(super) const EMPTY: Number = 0;

impl<'s> Sets<'s> {
    pub(super) fn of_locals(tables: &'s Tables) -> Self {
        Sets::new(tables, |tables, local| tables.locals.item(local).1 as u64)
    }

    pub(super) fn of_messages(tables: &'s Tables) -> Self {
        Sets::new(tables, |tables, message| tables.message_facts(message).hash as u64)
    }

    fn new(tables: &'s Tables, hash_of: fn(&Tables, Number) -> u64) -> Self {
        let sets = Sets { tables, hash_of, sets: Table::default() };
        sets.number([]);
        sets
    }

    /// Returns the number of the set with these elements, which may repeat.
    pub(super) fn number(&self, elements: impl IntoIterator<Item = Number>) -> Number {
        self.number_of(&mut elements.into_iter().collect())
    }

    fn number_of(&self, elements: &mut SmallVec<Number, 64>) -> Number {
        elements.sort_unstable();
        elements.dedup();
        let describe = |elements: &&[Number]| {
            let hashes = elements.iter().map(|element| (self.hash_of)(self.tables, *element));
            hashes.fold(Facts { hash: 0, signature: 0 }, |facts, hash| Facts {
                hash: facts.hash.wrapping_add(hash),
                signature: facts.signature | 1 << (hash % 64),
            })
        };
        self.sets.number_as(
            FxBuildHasher.hash_one(&elements[..]),
            &elements[..],
            |number, elements| self.get(number) == *elements,
            describe,
            |_, elements, facts| (elements.into(), facts),
        )
    }

    #[inline]
    pub(super) fn get(&self, set: Number) -> &[Number] {
        self.sets.item(set).0
    }

    #[inline]
    pub(super) fn facts(&self, set: Number) -> Facts {
        self.sets.item(set).1
    }

    /// Returns the elements in an order that is the same in every run.
    pub(super) fn by_content(&self, set: Number) -> Vec<Number> {
        let mut elements = self.get(set).to_vec();
        elements.sort_by_key(|element| (self.hash_of)(self.tables, *element));
        elements
    }

    pub(super) fn contains(&self, set: Number, element: Number) -> bool {
        self.get(set).binary_search(&element).is_ok()
    }

    pub(super) fn is_subset(&self, part: Number, whole: Number) -> bool {
        is_subset(self.get(part), self.get(whole))
    }
}

/// Compares two sets of one [`Sets`], where equal ones have the same address.
#[inline]
pub(super) fn is_subset(part: &[Number], whole: &[Number]) -> bool {
    let mut rest = whole.iter();
    std::ptr::eq(part, whole)
        || part.len() < whole.len()
            && part.iter().all(|one| rest.find(|other| *other >= one) == Some(one))
}
