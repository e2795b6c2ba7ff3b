//! Objects as sequential specifications, which define what operations do when they run one after the other.

use std::hash::Hash;

/// A sequential specification. An operation is everything that was recorded of a call and its return:
/// function, arguments and, unless the operation is pending, the result.
///
/// Only `initial` and `step` are required. The other methods say more about the object, so that faster
/// engines can check it. Their answers must be true: nothing checks them.
pub trait Object: Sync {
    /// Everything that the object holds between two operations.
    type State: Clone + Eq + Hash;
    /// A function with its arguments and its result, if the result is known.
    type Operation: Clone + Eq + Hash + Send + Sync;

    /// The state before the first operation.
    fn initial(&self) -> Self::State;

    /// Returns the state after an operation, or `None` if an object in this state cannot return the recorded
    /// result. There is at most one next state: objects are deterministic, given what was recorded.
    fn step(&self, state: &Self::State, operation: &Self::Operation) -> Option<Self::State>;

    /// Like [`step`](Object::step), but changes the state in place, which is faster for large states. Returns
    /// whether the object could return the recorded result. If not, the state must not be used any more.
    fn apply(&self, state: &mut Self::State, operation: &Self::Operation) -> bool {
        match self.step(state, operation) {
            Some(next) => {
                *state = next;
                true
            }
            None => false,
        }
    }

    /// Whether the operation never changes a state, whatever it returns.
    fn is_read_only(&self, _operation: &Self::Operation) -> bool {
        false
    }

    /// The only key that the operation touches. Operations on different keys must be independent of each
    /// other. If one operation of a history has no key, the history is checked as a whole.
    fn key(&self, _operation: &Self::Operation) -> Option<u32> {
        None
    }

    /// The operation as it would be recorded if its return had never been seen. `None` if nobody could notice
    /// the operation then, as is the case for a read.
    fn without_result(&self, operation: &Self::Operation) -> Option<Self::Operation> {
        (!self.is_read_only(operation)).then(|| operation.clone())
    }

    /// Whether [`may_lead_to`](Object::may_lead_to) ever returns `false`. If so, every operation that is not
    /// read-only must be possible in every state, because the search then looks only at the reads to decide
    /// whether it needs an operation.
    fn foresees(&self) -> bool {
        false
    }

    /// Whether `read` is possible in this state, or may become possible after operations that do not
    /// [replace](Object::replaces) the state. Returning `true` is always correct; `false` lets a search
    /// backtrack earlier.
    fn may_lead_to(&self, _state: &Self::State, _read: &Self::Operation) -> bool {
        true
    }

    /// Whether the state after the operation is always the same, whatever the state was before.
    fn replaces(&self, _operation: &Self::Operation) -> bool {
        false
    }

    /// The value that every key holds at first. Only for objects whose operations can be seen as
    /// [`Access`]es.
    fn initial_value(&self) -> Option<u32> {
        None
    }

    /// The operation as an operation of a register. Called only if the object has an [initial
    /// value](Object::initial_value). If this returns `None` for an operation, all operations of its key are
    /// checked by the engines for any object.
    fn access(&self, _operation: &Self::Operation) -> Option<Access> {
        None
    }

    /// The order in which elements are taken out. Only for objects whose operations can be seen as
    /// [`Transfer`]s.
    ///
    /// A history of such an object must stay valid if all operations of one element are left out.
    fn discipline(&self) -> Option<Discipline> {
        None
    }

    /// The operation as one that puts or takes an element. Called only if the object has a
    /// [discipline](Object::discipline). If this returns `None` for an operation, all operations of its key
    /// are checked by the engines for any object.
    fn transfer(&self, _operation: &Self::Operation) -> Option<Transfer> {
        None
    }

    /// The priority of the element that the operation puts. Only for the discipline [`Least`](Discipline::Least).
    /// Different elements must have different priorities.
    fn priority(&self, _put: &Self::Operation) -> Option<i64> {
        None
    }

    /// The words of the text that every key holds at first. Only for objects whose operations can be seen as
    /// [`Edit`]s.
    fn initial_words(&self) -> Option<&[u32]> {
        None
    }

    /// The operation as an operation on a text. Called only if the object has [initial
    /// words](Object::initial_words). If this returns `None` for an operation, all operations of its key are
    /// checked by the engines for any object.
    fn edit<'a>(&'a self, _operation: &'a Self::Operation) -> Option<Edit<'a>> {
        None
    }

    /// The operation as an operation of a set that only grows and is read as a whole. If this returns `None`
    /// for an operation, the engine for growing sets does not check its key.
    fn growth<'a>(&self, _operation: &'a Self::Operation) -> Option<Growth<'a>> {
        None
    }

    /// The count that every key has at first. Only for the built-in counter.
    #[doc(hidden)]
    fn initial_count(&self) -> Option<i64> {
        None
    }

    /// The number that the operation adds to a counter, and the count afterwards if the operation returned it.
    #[doc(hidden)]
    fn addition(&self, _operation: &Self::Operation) -> Option<(i64, Option<i64>)> {
        None
    }
}

/// The order in which elements are taken out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Discipline {
    /// First in, first out.
    Queue,
    /// Last in, first out.
    Stack,
    /// The least element first.
    Least,
}

/// An operation that puts or takes an element.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Transfer {
    /// Puts this element.
    Put(u32),
    /// Takes this element.
    Take(u32),
    /// Tries to take an element, and finds none.
    Empty,
    /// Takes an unknown element, or finds none: the result was not recorded.
    Lost,
}

/// An operation on a text, which is a sequence of words.
///
/// Two texts are equal exactly if their words are equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Edit<'a> {
    /// Changes nothing and tells nothing about the text.
    Nothing,
    /// Returns the text, which has these words.
    Read(&'a [u32]),
    /// Replaces the text by these words.
    Write(&'a [u32]),
    /// Appends a word to the text. The second field is the number of words before it, if the operation
    /// returned this number.
    Append(u32, Option<u32>),
}

/// An operation of a set that only grows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Growth<'a> {
    /// Adds this element, whether or not the set has it already.
    Add(u32),
    /// Returns all elements of the set, each of them once.
    Read(&'a [u32]),
}

/// An operation of a register. A value is a number that stands for what the register holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Access {
    /// Changes nothing and tells nothing about the value.
    Nothing,
    /// Returns this value.
    Read(u32),
    /// Shows that the register holds any value but this one: a failed compare-and-set.
    Differs(u32),
    /// Writes this value, whatever the register held before.
    Write(u32),
    /// A successful compare-and-set: the register held the first value, and holds the second one afterwards.
    Cas(u32, u32),
}

impl Access {
    /// Whether the value of the register stays the same.
    pub fn is_read_only(self) -> bool {
        match self {
            Access::Nothing | Access::Read(_) | Access::Differs(_) => true,
            Access::Write(_) => false,
            Access::Cas(from, to) => from == to,
        }
    }

    /// Returns the value of a register after the operation, or `None` if it is impossible while the register has
    /// `value`.
    #[inline]
    pub fn step(self, value: u32) -> Option<u32> {
        match self {
            Access::Nothing => Some(value),
            Access::Read(read) => (value == read).then_some(value),
            Access::Differs(other) => (value != other).then_some(value),
            Access::Write(written) => Some(written),
            Access::Cas(from, to) => (value == from).then_some(to),
        }
    }

    /// The value that the operation writes, if any.
    pub fn written(self) -> Option<u32> {
        match self {
            Access::Write(value) => Some(value),
            Access::Cas(_, to) => Some(to),
            _ => None,
        }
    }

    /// The value that the register must hold for this operation, if there is exactly one.
    pub(crate) fn needed(self) -> Option<u32> {
        match self {
            Access::Read(value) | Access::Cas(value, _) => Some(value),
            _ => None,
        }
    }
}
