//! Type-erased objects, so that the engines are compiled once, and not once for each type of object.
//!
//! An engine knows operations and states only by their numbers. [`Typed`] is the one place that knows the
//! operations and states themselves, and answers questions about them.

use std::hash::{BuildHasher, Hash};
use std::sync::OnceLock;
use std::task::Poll;

use hashbrown::HashTable;
use prefetch_index::prefetch_index;
use rustc_hash::FxBuildHasher;

use crate::common::budget::{Budget, Reason};
use crate::common::history::Entry;
use crate::common::object::{Access, Discipline, Edit, Growth, Object, Transfer};

/// An [`Object`] whose operations are numbers.
pub trait Untyped: Sync {
    /// Prefetches an operation into the CPU cache.
    fn prefetch(&self, _operation: u32) {}

    /// Returns the object if it runs in another process.
    fn remote(&self) -> Option<&dyn Remote> {
        None
    }

    /// See [`Object::key`].
    fn key(&self, operation: u32) -> Option<u32>;

    /// See [`Object::is_read_only`].
    fn is_read_only(&self, _operation: u32) -> bool {
        false
    }

    /// See [`Object::replaces`].
    fn replaces(&self, _operation: u32) -> bool {
        false
    }

    /// See [`Object::foresees`].
    fn foresees(&self) -> bool {
        false
    }

    /// See [`Object::initial_value`].
    fn initial_value(&self) -> Option<u32> {
        None
    }

    /// See [`Object::access`].
    fn access(&self, _operation: u32) -> Option<Access> {
        None
    }

    /// See [`Object::discipline`].
    fn discipline(&self) -> Option<Discipline> {
        None
    }

    /// See [`Object::transfer`].
    fn transfer(&self, _operation: u32) -> Option<Transfer> {
        None
    }

    /// See [`Object::priority`].
    fn priority(&self, _put: u32) -> Option<i64> {
        None
    }

    /// See [`Object::growth`].
    fn growth(&self, _operation: u32) -> Option<Growth<'_>> {
        None
    }

    /// See [`Object::initial_words`].
    fn initial_words(&self) -> Option<&[u32]> {
        None
    }

    /// See [`Object::edit`].
    fn edit(&self, _operation: u32) -> Option<Edit<'_>> {
        None
    }

    /// See [`Object::initial_count`].
    fn initial_count(&self) -> Option<i64> {
        None
    }

    /// See [`Object::addition`].
    fn addition(&self, _operation: u32) -> Option<(i64, Option<i64>)> {
        None
    }

    /// Whether an operation changes nothing and tells nothing about the object, so that no engine needs it.
    fn is_silent(&self, operation: u32) -> bool {
        self.access(operation) == Some(Access::Nothing)
            || self.edit(operation) == Some(Edit::Nothing)
    }

    /// Returns the number of the same call without its result, or `None` if nobody can notice such a call.
    /// `operation` must not be a number that this method returned.
    fn without_result(&self, operation: u32) -> Option<u32>;

    /// Returns a hash of the operation; equal operations have equal hashes.
    fn hash(&self, operation: u32) -> u64;

    /// Whether two operations have the same function, arguments and result.
    fn are_equal(&self, one: u32, other: u32) -> bool;

    /// Creates a table of states with the initial state, which has the number 0.
    fn states(&self) -> Box<dyn States + '_>;

    /// Creates the object in its initial state, to apply operations to it one after the other.
    fn run(&self) -> Box<dyn Run + '_>;
}

/// A step of a [`Remote`] object, by the numbers of a state and an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Question {
    /// The state before the step, or [`Question::CHAINED`].
    pub state: u32,
    /// The operation that is applied to the state.
    pub operation: u32,
}

impl Question {
    /// The state after the question before. If that step is impossible, this question is dropped.
    pub const CHAINED: u32 = u32::MAX;
}

/// An object in another process. Its equal operations have the same number, and all searches share its states.
pub trait Remote {
    /// Like [`States::step`], if this step was asked for.
    fn known(&self, question: Question) -> Poll<Option<u32>>;

    /// Whether questions may have the state [`Question::CHAINED`].
    fn has_chains(&self) -> bool;

    /// Waits until these steps are known.
    fn ask(&self, questions: &[Question], budget: &Budget<'_>) -> Result<(), Reason>;
}

/// A table of states with numbers. Equal states have the same number.
#[expect(clippy::len_without_is_empty, reason = "no caller asks whether there are none")]
pub trait States {
    /// Number of different states.
    fn len(&self) -> usize;

    /// Returns the number of the state after an operation, or `None` if the operation is not possible.
    fn step(&mut self, state: u32, operation: u32) -> Option<u32>;

    /// Whether an operation is possible in this state and leaves the state unchanged.
    fn allows(&self, state: u32, read: u32) -> bool;

    /// Like [`Object::may_lead_to`], for the numbers of a state and a read.
    fn may_lead_to(&self, state: u32, read: u32) -> bool;

    /// Removes all states but the first `count`.
    fn truncate(&mut self, count: usize);
}

/// An object that executes operations one after the other, and keeps only its current state.
pub trait Run {
    /// Like [`Object::apply`], for the number of an operation.
    fn apply(&mut self, operation: u32) -> bool;
}

/// An object with the operations of a history. The number of an operation is its index in the history. If the
/// history has `n` operations, number `n + i` stands for operation `i` without its result.
pub struct Typed<'a, T: Object> {
    object: &'a T,
    operations: Operations<'a, T::Operation>,
    weakened: OnceLock<Vec<Option<T::Operation>>>,
}

/// The operations of a history: borrowed inside of their entries, or owned.
enum Operations<'a, O> {
    Among(&'a [Entry<O>]),
    Own(Vec<O>),
}

impl<O> Operations<'_, O> {
    fn len(&self) -> usize {
        match self {
            Operations::Among(history) => history.len(),
            Operations::Own(operations) => operations.len(),
        }
    }

    fn get(&self, index: usize) -> Option<&O> {
        match self {
            Operations::Among(history) => history.get(index).map(|entry| &entry.operation),
            Operations::Own(operations) => operations.get(index),
        }
    }

    fn prefetch(&self, index: usize) {
        match self {
            Operations::Among(history) => prefetch_index(history, index),
            Operations::Own(operations) => prefetch_index(operations, index),
        }
    }
}

impl<'a, T: Object> Typed<'a, T> {
    /// Returns the object with the operations of a history, and the history with numbers instead of
    /// operations.
    pub fn new(
        object: &'a T,
        history: &'a [Entry<T::Operation>],
    ) -> (Typed<'a, T>, Vec<Entry<u32>>) {
        let number = |(entry, operation): (&Entry<T::Operation>, u32)| {
            let Entry { call, end, version, .. } = *entry;
            Entry { call, end, operation, version }
        };
        let numbered = history.iter().zip(0..).map(number).collect();
        let operations = Operations::Among(history);
        (Typed { object, operations, weakened: OnceLock::new() }, numbered)
    }

    /// Like [`Typed::new`], for a history that the caller no longer needs: entries are converted in place.
    pub fn from_owned(
        object: &'a T,
        history: Vec<Entry<T::Operation>>,
    ) -> (Typed<'a, T>, Vec<Entry<u32>>) {
        let mut operations = Vec::with_capacity(history.len());
        let number = |Entry { call, end, operation, version }| {
            operations.push(operation);
            Entry { call, end, operation: operations.len() as u32 - 1, version }
        };
        // Converts the entries in place, because `collect` reuses the memory of the history. The new entries
        // are smaller, so some memory can be released.
        let mut numbered: Vec<Entry<u32>> = history.into_iter().map(number).collect();
        numbered.shrink_to_fit();
        let operations = Operations::Own(operations);
        (Typed { object, operations, weakened: OnceLock::new() }, numbered)
    }

    /// Returns the operation with this number, with or without its result.
    fn operation(&self, number: u32) -> &T::Operation {
        self.operations.get(number as usize).unwrap_or_else(|| {
            let weakened = &self.weakened()[number as usize - self.operations.len()];
            weakened.as_ref().expect("`without_result` returned this number for the operation")
        })
    }

    /// Returns each operation of the history without its result, or `None` if nobody can notice the operation
    /// then. The list is computed at the first call.
    fn weakened(&self) -> &[Option<T::Operation>] {
        let all = || (0..self.operations.len()).filter_map(|index| self.operations.get(index));
        let weaken = |operation| self.object.without_result(operation);
        self.weakened.get_or_init(|| all().map(weaken).collect())
    }
}

impl<T: Object> Untyped for Typed<'_, T> {
    fn prefetch(&self, operation: u32) {
        self.operations.prefetch(operation as usize);
    }

    fn key(&self, operation: u32) -> Option<u32> {
        self.object.key(self.operation(operation))
    }

    fn is_read_only(&self, operation: u32) -> bool {
        self.object.is_read_only(self.operation(operation))
    }

    fn replaces(&self, operation: u32) -> bool {
        self.object.replaces(self.operation(operation))
    }

    fn foresees(&self) -> bool {
        self.object.foresees()
    }

    fn initial_value(&self) -> Option<u32> {
        self.object.initial_value()
    }

    fn access(&self, operation: u32) -> Option<Access> {
        self.object.access(self.operation(operation))
    }

    fn discipline(&self) -> Option<Discipline> {
        self.object.discipline()
    }

    fn transfer(&self, operation: u32) -> Option<Transfer> {
        self.object.transfer(self.operation(operation))
    }

    fn priority(&self, put: u32) -> Option<i64> {
        self.object.priority(self.operation(put))
    }

    fn growth(&self, operation: u32) -> Option<Growth<'_>> {
        self.object.growth(self.operation(operation))
    }

    fn initial_count(&self) -> Option<i64> {
        self.object.initial_count()
    }

    fn addition(&self, operation: u32) -> Option<(i64, Option<i64>)> {
        self.object.addition(self.operation(operation))
    }

    fn initial_words(&self) -> Option<&[u32]> {
        self.object.initial_words()
    }

    fn edit(&self, operation: u32) -> Option<Edit<'_>> {
        self.object.edit(self.operation(operation))
    }

    fn without_result(&self, operation: u32) -> Option<u32> {
        let is_possible = self.weakened()[operation as usize].is_some();
        is_possible.then_some(self.operations.len() as u32 + operation)
    }

    fn hash(&self, operation: u32) -> u64 {
        FxBuildHasher.hash_one(self.operation(operation))
    }

    fn are_equal(&self, one: u32, other: u32) -> bool {
        self.operation(one) == self.operation(other)
    }

    fn states(&self) -> Box<dyn States + '_> {
        let mut states = KnownStates { typed: self, all: Vec::new(), numbers: HashTable::new() };
        states.number(self.object.initial());
        Box::new(states)
    }

    fn run(&self) -> Box<dyn Run + '_> {
        Box::new(Running { typed: self, state: self.object.initial() })
    }
}

/// The [`States`] of a typed object.
struct KnownStates<'a, T: Object> {
    typed: &'a Typed<'a, T>,
    all: Vec<T::State>,
    /// The hash and the number of each state, to find the number of a state that is known already.
    numbers: HashTable<(u64, u32)>,
}

fn hash<S: Hash>(state: &S) -> u64 {
    FxBuildHasher.hash_one(state)
}

impl<T: Object> KnownStates<'_, T> {
    fn number(&mut self, state: T::State) -> u32 {
        let hash = hash(&state);
        let is_it = |&(_, number): &(u64, u32)| self.all[number as usize] == state;
        if let Some(&(_, number)) = self.numbers.find(hash, is_it) {
            return number;
        }
        let number = self.all.len() as u32;
        self.all.push(state);
        self.numbers.insert_unique(hash, (hash, number), |&(hash, _)| hash);
        number
    }
}

impl<T: Object> States for KnownStates<'_, T> {
    fn len(&self) -> usize {
        self.all.len()
    }

    fn step(&mut self, state: u32, operation: u32) -> Option<u32> {
        let operation = self.typed.operation(operation);
        let next = self.typed.object.step(&self.all[state as usize], operation)?;
        Some(self.number(next))
    }

    fn allows(&self, state: u32, read: u32) -> bool {
        let state = &self.all[state as usize];
        self.typed.object.step(state, self.typed.operation(read)).is_some_and(|next| next == *state)
    }

    fn may_lead_to(&self, state: u32, read: u32) -> bool {
        self.typed.object.may_lead_to(&self.all[state as usize], self.typed.operation(read))
    }

    fn truncate(&mut self, count: usize) {
        for (state, number) in self.all.drain(count.min(self.all.len())..).zip(count as u32..) {
            let is_it = |&(_, known): &(u64, u32)| known == number;
            if let Ok(entry) = self.numbers.find_entry(hash(&state), is_it) {
                entry.remove();
            }
        }
    }
}

/// The [`Run`] of a typed object.
struct Running<'a, T: Object> {
    typed: &'a Typed<'a, T>,
    state: T::State,
}

impl<T: Object> Run for Running<'_, T> {
    fn apply(&mut self, operation: u32) -> bool {
        self.typed.object.apply(&mut self.state, self.typed.operation(operation))
    }
}
