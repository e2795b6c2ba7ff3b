//! Stores each distinct component of one kind once, and gives it a number. A component is a part of a state, such as an
//! actor's local state, a message or the history.
//!
//! Which number a component gets depends on the timing of threads. Reported results therefore never depend on numbers,
//! but on hashes of the content.
//!
//! Lookups of known components are lock-free and never write. Writing would cost more than everything else here,
//! because it invalidates a cache line that other threads need.

use std::hash::{BuildHasher, Hash};
use std::sync::PoisonError;

use crossbeam_utils::CachePadded;
use rustc_hash::FxBuildHasher;

use super::component_index::{self, Index};
use crate::fingerprint::Fingerprint;
use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::sync::{Mutex, MutexGuard};

/// Maximum number of components (parts of states, such as messages) in a table. A component number has 28 bits, so that
/// an event can be encoded in 32 bits: four for its kind, and 28 for the number of its message.
const MOST: usize = (1 << component_index::BITS) - 1;

/// All distinct components of one kind (for example, all local states), each with facts that are computed once when it
/// is added. By default, the only fact is the component's hash.
pub(crate) struct Table<T, F = Fingerprint> {
    items: boxcar::Vec<(T, F)>,
    numbers: Index,
    /// Locked while a component is added. The lock has a cache line of its own, because lookups read the
    /// fields beside it.
    adding: CachePadded<Mutex<()>>,
}

impl<T, F> Default for Table<T, F> {
    fn default() -> Self {
        let (items, numbers) = (boxcar::Vec::new(), Index::default());
        Table { items, numbers, adding: CachePadded::default() }
    }
}

impl<T: Hash + Eq, F: Copy> Table<T, F> {
    /// Returns the number of an item, or `None` if the table does not have it.
    pub(crate) fn find(&self, item: &T) -> Option<Number> {
        self.find_by(FxBuildHasher.hash_one(item), item)
    }

    #[inline]
    fn find_by(&self, hash: u64, item: &T) -> Option<Number> {
        self.numbers.find(hash, |number| self.item(number).0 == item)
    }

    /// Returns the number of an item, and adds the item if it is new. `describe` computes the facts about a
    /// new item. Its result is discarded if another thread adds the item first.
    pub(crate) fn number(&self, item: T, describe: impl FnOnce(&T) -> F) -> Number {
        self.number_noting(item, describe, |_, facts| facts)
    }

    /// Returns the number of an item, and adds the item if it is new. For a new item, `note` receives its
    /// number and the result of `describe`, and returns the facts to store. `note` can also store data under
    /// this number elsewhere, because no other thread sees the number before `note` has returned.
    pub(crate) fn number_noting<D>(
        &self,
        item: T,
        describe: impl FnOnce(&T) -> D,
        note: impl FnOnce(Number, D) -> F,
    ) -> Number {
        let is = |number, item: &T| self.item(number).0 == item;
        let add = |number, item, description| (item, note(number, description));
        self.number_as(FxBuildHasher.hash_one(&item), item, is, describe, add)
    }
}

impl<T, F: Copy> Table<T, F> {
    /// Keeps other threads from adding items until the returned guard is dropped.
    pub(crate) fn lock(&self) -> MutexGuard<'_, ()> {
        self.adding.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn len(&self) -> usize {
        self.items.count()
    }

    /// Returns the number of an item, and adds the item if it is new. The table may store the item in another form,
    /// for example one that takes less memory: `is` compares the item with the stored one that has a given number. For
    /// a new item, `describe` computes a description, from which `add` makes the form to store and the facts about the
    /// item.
    pub(crate) fn number_as<K, D>(
        &self,
        hash: u64,
        item: K,
        is: impl Fn(Number, &K) -> bool,
        describe: impl FnOnce(&K) -> D,
        add: impl FnOnce(Number, K, D) -> (T, F),
    ) -> Number {
        let find = |item: &K| self.numbers.find(hash, |number| is(number, item));
        if let Some(known) = find(&item) {
            return known;
        }
        // Describes the item without holding the lock, so that other threads need not wait. One of them may
        // add the same item meanwhile, so the table is searched again afterwards.
        let description = describe(&item);
        let _alone = self.lock();
        if let Some(known) = find(&item) {
            return known;
        }
        let number = self.items.count();
        assert!(
            number < MOST,
            "the actors have more than {MOST} different local states, messages or histories, \
             which the search does not support"
        );
        self.items.push(add(number as Number, item, description));
        self.numbers.add(hash, number as Number);
        number as Number
    }

    /// Iterates over all items, each with the facts about it.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&T, F)> {
        self.items.iter().map(|(_, (item, facts))| (item, *facts))
    }

    /// Returns the item with this number, and the facts about it.
    #[inline]
    pub(crate) fn item(&self, number: Number) -> (&T, F) {
        let (item, facts) = &self.items[number as usize];
        (item, *facts)
    }
}

#[cfg(test)]
mod tests {
    use std::hash::Hasher;

    use super::*;
    use crate::fingerprint::fingerprint;

    #[test]
    fn equal_items_get_the_same_number() {
        let table = Table::default();
        let number = table.number("a", fingerprint);
        assert_eq!(table.number("a", |_| unreachable!("it is known")), number);
        assert_ne!(table.number("b", fingerprint), number);
        assert_eq!(table.item(number), (&"a", fingerprint("a")));
        assert_eq!((table.find(&"a"), table.find(&"c")), (Some(number), None));
    }

    /// A type whose values all have the same hash, to test collisions.
    #[derive(PartialEq, Eq)]
    struct Alike(u32);

    impl Hash for Alike {
        fn hash<H: Hasher>(&self, state: &mut H) {
            state.write_u8(0);
        }
    }

    #[test]
    fn different_items_with_equal_hashes_get_different_numbers() {
        let table = Table::default();
        let numbers = || (0..50).map(|n| table.number(Alike(n), |_| ()));
        let first: Vec<Number> = numbers().collect();
        assert_eq!(first, (0..50).collect::<Vec<_>>());
        assert!(numbers().eq(first));
    }

    #[test]
    fn threads_that_add_equal_items_get_the_same_numbers() {
        let table = Table::default();
        let numbers = || (0..20_000).map(|n| table.number(n, |n| *n)).collect::<Vec<Number>>();
        let all: Vec<Vec<Number>> = std::thread::scope(|scope| {
            let threads: Vec<_> = (0..4).map(|_| scope.spawn(numbers)).collect();
            threads.into_iter().map(|thread| thread.join().expect("it ends")).collect()
        });
        assert!(all.iter().all(|numbers| *numbers == all[0]));
        assert!((0..20_000).zip(&all[0]).all(|(n, number)| table.item(*number) == (&n, n)));
    }
}

/// Tests in which several threads add the same items, in every possible interleaving of their steps.
#[cfg(all(test, interleavings))]
mod interleavings {
    use std::sync::Arc;

    use loom::thread::spawn;

    use super::super::growing_list::GrowingList;
    use super::*;

    #[test]
    fn a_thread_that_gets_the_number_of_an_item_also_sees_its_note() {
        loom::model(|| {
            let table = Arc::new((Table::<u64, ()>::default(), GrowingList::default()));
            let number = |order: [u64; 2]| {
                let table = Arc::clone(&table);
                let number = move |item| {
                    let (items, noted) = &*table;
                    let note = |number, ()| noted.set(number as usize, item);
                    let number = items.number_noting(item, |_| (), note);
                    assert_eq!(noted.view().get(number as usize), item);
                    (item, number)
                };
                spawn(move || order.map(number))
            };
            let threads = [[1, 2], [1, 3]].map(number);
            for (item, number) in threads.into_iter().flat_map(|t| t.join().expect("it ends")) {
                assert_eq!(table.0.find(&item), Some(number));
                assert_eq!(*table.0.item(number).0, item);
            }
            assert_eq!(table.0.items.count(), 3);
        });
    }
}
