//! Stores texts, lists, keys and processes, each distinct one once. Operations refer to them by number,
//! which keeps operations small and makes comparisons fast.

use std::fmt;
use std::hash::{BuildHasher, Hash};
use std::num::NonZeroU32;

use hashbrown::HashTable;
use rustc_hash::{FxBuildHasher, FxHashMap};

/// Number of a text, a list or a key in [`Names`]. The number is never 0, so that an `Option` of it needs no
/// extra space.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
struct Id(NonZeroU32);

impl Id {
    /// Returns the number of the text, list or key with this index.
    ///
    /// # Panics
    /// There are more than 2³² − 2 texts, lists or keys. Their operations alone would take 350 GB.
    fn of(index: usize) -> Id {
        let number = u32::try_from(index + 1).ok().and_then(NonZeroU32::new);
        Id(number.expect("a history has fewer than 2^32 - 1 names"))
    }

    fn index(self) -> usize {
        self.0.get() as usize - 1
    }
}

/// Number of a text in [`Names`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Text(Id);

impl Text {
    /// Returns the position among the texts of its [`Names`], from 0.
    #[must_use]
    pub fn index(self) -> usize {
        self.0.index()
    }
}

/// Number of a list in [`Names`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct List(Id);

/// Number of a key in [`Names`]. The numbers have no gaps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Key(Id);

impl Key {
    /// Returns the number as an index from 0, which is less than [`Names::keys`].
    #[must_use]
    pub fn index(self) -> usize {
        self.0.index()
    }
}

/// An argument or a result. Two values of one history are equal exactly if they have the same content, because
/// each distinct text or list is stored only once.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Default)]
pub enum Value {
    /// No value: a key without a value, or a missing argument or result.
    #[default]
    Nil,
    /// True or false.
    Bool(bool),
    /// A whole number.
    Int(i64),
    /// A text, or the digits of a number that is too large for `Int`: see [`Names::large_number`].
    Text(Text),
    /// A list of values. See [`Names::pair`] for the two values of a compare-and-set.
    List(List),
}

/// The texts, lists, keys and processes of one history.
#[derive(Debug, Clone, Default)]
pub struct Names {
    texts: Sequences<u8>,
    lists: Sequences<Value>,
    keys: Numbered,
    processes: Numbered,
}

impl Names {
    /// Returns a text by its number.
    #[must_use]
    pub fn text(&self, text: Text) -> &str {
        let bytes = self.texts.get(text.0.index());
        // Only valid texts are stored, so the default is never used.
        std::str::from_utf8(bytes.strip_prefix(LARGE).unwrap_or(bytes)).unwrap_or_default()
    }

    /// Returns the value for an unsigned number. It differs from the text with the same digits.
    #[inline(always)]
    pub fn unsigned(&mut self, number: u64) -> Value {
        match i64::try_from(number) {
            Ok(small) => Value::Int(small),
            Err(_) => Value::Text(self.intern_large(number)),
        }
    }

    /// Returns only the text, because a [`Value`] is returned through memory, which slows the callers' other cases.
    #[cold]
    fn intern_large(&mut self, number: u64) -> Text {
        let marked = [LARGE, number.to_string().as_bytes()].concat();
        Text(Id::of(self.texts.number(&marked)))
    }

    /// Returns the number that a value stands for, if it is one from 2⁶³ on.
    #[must_use]
    pub fn large_number(&self, value: Value) -> Option<u64> {
        let Value::Text(text) = value else { return None };
        self.texts.get(text.0.index()).starts_with(LARGE).then(|| self.text(text).parse().ok())?
    }

    /// Returns the number of a text, and stores the text if it is new.
    pub fn intern(&mut self, text: &str) -> Text {
        Text(Id::of(self.texts.number(text.as_bytes())))
    }

    /// Returns a list by its number.
    #[must_use]
    pub fn list(&self, list: List) -> &[Value] {
        self.lists.get(list.0.index())
    }

    /// Returns the number of a list, and stores the list if it is new.
    pub fn intern_list(&mut self, values: &[Value]) -> List {
        List(Id::of(self.lists.number(values)))
    }

    /// Returns the elements of a list of two. For a compare-and-set, these are the expected and the new
    /// value.
    #[must_use]
    pub fn pair(&self, value: Value) -> Option<(Value, Value)> {
        match value {
            Value::List(list) => match *self.list(list) {
                [first, second] => Some((first, second)),
                _ => None,
            },
            _ => None,
        }
    }

    /// Returns a special result for an operation that was refused with the text `error`. Such an operation
    /// has observed nothing of the object.
    pub fn intern_refusal(&mut self, error: &str) -> Value {
        let parts = [Value::Text(self.intern(REFUSAL)), Value::Text(self.intern(error))];
        Value::List(self.intern_list(&parts))
    }

    /// Returns the error with which an operation was refused, or `None` if `result` is another result.
    #[must_use]
    pub fn refusal(&self, result: Value) -> Option<&str> {
        match self.pair(result)? {
            (Value::Text(mark), Value::Text(error)) if self.text(mark) == REFUSAL => {
                Some(self.text(error))
            }
            _ => None,
        }
    }

    /// Returns a special result for a write that has returned `value` as the previous value of its key.
    pub fn intern_previous(&mut self, value: Value) -> Value {
        let parts = [Value::Text(self.intern(PREVIOUS)), value];
        Value::List(self.intern_list(&parts))
    }

    /// Returns the previous value that a write has returned, or `None` if `result` is another result.
    #[must_use]
    pub fn previous(&self, result: Value) -> Option<Value> {
        match self.pair(result)? {
            (Value::Text(mark), value) if self.text(mark) == PREVIOUS => Some(value),
            _ => None,
        }
    }

    /// Returns a special list that stands for a map with these keys and values, such as the balances of a bank.
    pub fn intern_map(&mut self, entries: &mut [[Value; 2]]) -> Value {
        entries.sort_unstable();
        let parts = [&[Value::Text(self.intern(MAP))], entries.as_flattened()].concat();
        Value::List(self.intern_list(&parts))
    }

    /// Returns the keys and values of a map, or `None` for another value.
    #[must_use]
    pub fn map(&self, value: Value) -> Option<&[[Value; 2]]> {
        let Value::List(list) = value else { return None };
        match self.list(list) {
            [Value::Text(mark), entries @ ..] if self.text(*mark) == MAP => {
                Some(entries.as_chunks().0)
            }
            _ => None,
        }
    }

    /// Whether a value is nil, or what Go has in a variable that was never set.
    #[must_use]
    pub fn is_zero(&self, value: Value) -> bool {
        match value {
            Value::Nil | Value::Int(0) | Value::Bool(false) => true,
            Value::Text(text) => self.text(text).is_empty(),
            Value::List(list) => self.list(list).is_empty(),
            Value::Int(_) | Value::Bool(true) => false,
        }
    }

    /// Returns the key with this number, as the value that names the key in the recording.
    #[must_use]
    pub fn key(&self, key: Key) -> Value {
        self.keys.values[key.index()]
    }

    /// Returns the number of a key, and stores the key if it is new.
    #[inline]
    pub fn intern_key(&mut self, key: Value) -> Key {
        Key(Id::of(self.keys.number(key)))
    }

    /// Returns the number of a key, if the history has it.
    #[must_use]
    pub fn find_key(&self, key: Value) -> Option<Key> {
        self.keys.numbers.get(&key).map(|number| Key(Id::of(*number as usize)))
    }

    /// Returns the number of distinct keys.
    #[must_use]
    pub fn keys(&self) -> usize {
        self.keys.values.len()
    }

    /// Returns the name that a process has in the recording.
    #[must_use]
    pub fn process(&self, process: u32) -> Value {
        self.processes.values[process as usize]
    }

    /// Returns the number of a process, and stores the process if it is new.
    pub fn intern_process(&mut self, process: Value) -> u32 {
        self.processes.number(process) as u32
    }

    /// Returns the number of distinct processes.
    #[must_use]
    pub fn processes(&self) -> usize {
        self.processes.values.len()
    }

    /// Formats a value for people: `nil`, `7`, `"x"`, `[1 2]`.
    #[must_use]
    pub fn show(&self, value: Value) -> Shown<'_> {
        Shown { names: self, value }
    }
}

/// A value that can be printed, with the names that it refers to.
#[derive(Debug, Clone, Copy)]
pub struct Shown<'a> {
    names: &'a Names,
    value: Value,
}

impl fmt::Display for Shown<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.value {
            Value::Nil => f.write_str("nil"),
            Value::Bool(value) => write!(f, "{value}"),
            Value::Int(value) => write!(f, "{value}"),
            Value::Text(text) => match self.names.large_number(self.value) {
                Some(number) => write!(f, "{number}"),
                None => write!(f, "{:?}", self.names.text(text)),
            },
            _ if let Some(entries) = self.names.map(self.value) => {
                f.write_str("{")?;
                for (index, [key, value]) in entries.iter().enumerate() {
                    let comma = if index == 0 { "" } else { ", " };
                    write!(f, "{comma}{} {}", self.names.show(*key), self.names.show(*value))?;
                }
                f.write_str("}")
            }
            Value::List(list) => {
                f.write_str("[")?;
                for (index, value) in self.names.list(list).iter().enumerate() {
                    let space = if index == 0 { "" } else { " " };
                    write!(f, "{space}{}", self.names.show(*value))?;
                }
                f.write_str("]")
            }
        }
    }
}

/// Stands before the digits of a large number. No text has this byte, because it is not UTF-8.
const LARGE: &[u8] = &[0xff];

/// First element in the result of a refused operation. No recording contains this text.
const REFUSAL: &str = "\u{0}refused";

/// First element in the result of a write that has returned the previous value. No recording contains this text.
const PREVIOUS: &str = "\u{0}previous";

/// First element of a list that stands for a map. No recording contains this text.
const MAP: &str = "\u{0}map";

/// Distinct texts or lists, stored one after the other in one vector.
#[derive(Debug, Clone)]
struct Sequences<T> {
    items: Vec<T>,
    /// End of each text or list in `items`.
    ends: Vec<usize>,
    /// Index of each text or list, by the hash of its content.
    numbers: HashTable<u32>,
}

impl<T> Default for Sequences<T> {
    fn default() -> Self {
        Sequences { items: Vec::new(), ends: Vec::new(), numbers: HashTable::new() }
    }
}

impl<T: Copy + Eq + Hash> Sequences<T> {
    fn get(&self, number: usize) -> &[T] {
        slice(&self.items, &self.ends, number)
    }

    fn number(&mut self, sequence: &[T]) -> usize {
        let Sequences { items, ends, numbers } = self;
        let is_same = |number: &u32| slice(items, ends, *number as usize) == sequence;
        let hash = FxBuildHasher.hash_one(sequence);
        if let Some(number) = numbers.find(hash, is_same) {
            return *number as usize;
        }
        let number = ends.len();
        items.extend_from_slice(sequence);
        ends.push(items.len());
        let hash_of = |number: &u32| FxBuildHasher.hash_one(slice(items, ends, *number as usize));
        numbers.insert_unique(hash, number as u32, hash_of);
        number
    }
}

fn slice<'a, T>(items: &'a [T], ends: &[usize], number: usize) -> &'a [T] {
    let start = if number == 0 { 0 } else { ends[number - 1] };
    &items[start..ends[number]]
}

/// Integers below this bound are found by an array of at most 1 MB, which stays in the cache.
const SMALL: i64 = 1 << 18;

/// Distinct values, numbered without gaps.
#[derive(Debug, Clone, Default)]
struct Numbered {
    values: Vec<Value>,
    numbers: FxHashMap<Value, u32>,
    /// The numbers of small integers once more, because most keys are such, and hashing is slow.
    small: Vec<Option<Id>>,
}

impl Numbered {
    #[inline]
    fn number(&mut self, value: Value) -> usize {
        let Value::Int(small @ 0..SMALL) = value else { return self.hashed(value) };
        if let Some(Some(known)) = self.small.get(small as usize) {
            return known.index();
        }
        let number = self.hashed(value);
        self.small.resize(self.small.len().max(small as usize + 1), None);
        self.small[small as usize] = Some(Id::of(number));
        number
    }

    fn hashed(&mut self, value: Value) -> usize {
        let next = self.values.len() as u32;
        let number = *self.numbers.entry(value).or_insert(next);
        if number == next {
            self.values.push(value);
        }
        number as usize
    }
}
