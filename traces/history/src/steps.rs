//! The steps of transactions, and the lists that they have read. This module parses no files.
//!
//! Reads of a list repeat nearly all elements of earlier reads. Each key therefore stores its longest list once, and
//! a read stores only its length.

use crate::{Key, Text, Value};

/// One access of a transaction to one key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Step {
    /// The key that is read or written.
    pub key: Key,
    /// Kind of the access.
    pub kind: StepKind,
    /// The value, or for [`StepKind::ReadList`] the number of the list and its length.
    value: Value,
}

/// Kind of a [`Step`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum StepKind {
    /// A read whose result is not known.
    Unanswered,
    /// A read that returned a single value, or nil. In a transaction of unknown outcome, this is a condition: if the
    /// transaction took effect, the key had this value.
    Read,
    /// A read that returned a list; see [`History::elements`](crate::History::elements).
    ReadList,
    /// Replaces the value of a register.
    Write,
    /// Adds an element to the end of a list.
    Append,
}

impl StepKind {
    /// Returns the name in files: `r`, `w` or `append`.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            StepKind::Unanswered | StepKind::Read | StepKind::ReadList => "r",
            StepKind::Write => "w",
            StepKind::Append => "append",
        }
    }
}

impl Step {
    /// Returns a read whose result is not known.
    #[must_use]
    pub fn unanswered(key: Key) -> Step {
        Step { key, kind: StepKind::Unanswered, value: Value::Nil }
    }

    /// Returns a read that returned `value`.
    #[must_use]
    pub fn read(key: Key, value: Value) -> Step {
        Step { key, kind: StepKind::Read, value }
    }

    /// Returns a write of `value` to a register.
    #[must_use]
    pub fn write(key: Key, value: Value) -> Step {
        Step { key, kind: StepKind::Write, value }
    }

    /// Returns an append of `value` to a list.
    #[must_use]
    pub fn append(key: Key, value: Value) -> Step {
        Step { key, kind: StepKind::Append, value }
    }

    /// Returns the value that was read, written or appended. Nil for the read of a list.
    #[must_use]
    pub fn value(&self) -> Value {
        if self.kind == StepKind::ReadList { Value::Nil } else { self.value }
    }

    /// Whether the step writes or appends.
    #[must_use]
    pub fn is_change(&self) -> bool {
        matches!(self.kind, StepKind::Write | StepKind::Append)
    }

    /// For the read of a list, returns a number that it shares only with reads that agree with it: one of the two
    /// lists is a prefix of the other. If all reads of a key agree, they all have one number.
    #[must_use]
    pub fn branch(&self) -> Option<usize> {
        (self.kind == StepKind::ReadList).then(|| unpack(self.value).0)
    }
}

/// The steps of all transactions of a history.
#[derive(Debug, Clone, Default)]
pub struct StepStore {
    /// Name of the function by which operations are marked as transactions, if there are any.
    pub(crate) function: Option<Text>,
    /// The steps of all transactions, one transaction after the other.
    pub steps: Vec<Step>,
    /// The longest list of each branch; see [`Step::branch`].
    lists: Vec<Vec<Value>>,
    /// For each key, the numbers of its first and of its newest branch.
    branches: Vec<Option<[u32; 2]>>,
    /// The requests of a report of etcd as transactions. The operations of the history have them key by key.
    pub requests: Vec<WholeRequest>,
    /// Whether one of `requests` accesses several keys.
    pub has_several_keys: bool,
}

/// A request that is kept as one transaction, beside the operations into which it was split.
#[derive(Debug, Clone, Copy)]
pub struct WholeRequest {
    /// The client, as in [`Operation::process`](crate::Operation::process).
    pub process: u32,
    /// Time of the call.
    pub call: u64,
    /// Time of the return, or `None` if the outcome is unknown.
    pub end: Option<u64>,
    /// Index of the file.
    pub file: usize,
    /// Line in the file, from 1.
    pub line: u32,
    /// Whether the steps lack a condition under which the request wrote.
    pub lacks_condition: bool,
    /// The result of [`StepStore::add`].
    pub steps: Value,
}

impl StepStore {
    /// Returns the store for a history with only some of the operations. Whole requests do not belong to it.
    pub(crate) fn of_part(&self) -> StepStore {
        if self.function.is_some() { self.clone() } else { StepStore::default() }
    }

    /// Stores the steps of a transaction. Returns a value by which [`StepStore::get`] finds them.
    pub fn add(&mut self, steps: &[Step]) -> Value {
        self.steps.extend_from_slice(steps);
        pack(self.steps.len() - steps.len(), steps.len())
    }

    /// Replaces stored steps, in their place if the number of steps is equal.
    pub(crate) fn replace(&mut self, stored: Value, steps: &[Step]) -> Value {
        let (start, length) = unpack(stored);
        match self.steps.get_mut(start..start + length).filter(|_| length == steps.len()) {
            Some(old) => old.copy_from_slice(steps),
            None => return self.add(steps),
        }
        stored
    }

    /// Returns the steps for a result of [`StepStore::add`].
    pub fn get(&self, stored: Value) -> Option<&[Step]> {
        let (start, length) = unpack(stored);
        self.steps.get(start..start + length)
    }

    /// Returns the read of a list, and stores the elements that no earlier read has had.
    pub fn read_of_list(&mut self, key: Key, elements: &[Value]) -> Step {
        if self.branches.len() <= key.index() {
            self.branches.resize(key.index() + 1, None);
        }
        let known = &mut self.branches[key.index()];
        let agrees =
            |list: &u32| self.lists[*list as usize].iter().zip(elements).all(|(a, b)| a == b);
        let number = known.iter().flatten().copied().find(agrees).unwrap_or_else(|| {
            let new = self.lists.len() as u32;
            self.lists.push(Vec::new());
            *known = Some([known.map_or(new, |[first, _]| first), new]);
            new
        });
        let list = &mut self.lists[number as usize];
        list.extend_from_slice(elements.get(list.len()..).unwrap_or_default());
        Step { key, kind: StepKind::ReadList, value: pack(number as usize, elements.len()) }
    }

    /// Returns the list that a step has read. The list is empty for all other steps.
    pub(crate) fn elements(&self, step: &Step) -> &[Value] {
        let length = unpack(step.value).1;
        let list = step.branch().and_then(|number| self.lists.get(number));
        list.and_then(|list| list.get(..length)).unwrap_or_default()
    }
}

/// Packs an index and a length into one value. Neither reaches 2³², because so many steps take 100 GB.
fn pack(index: usize, length: usize) -> Value {
    Value::Int((((index as u64) << 32) | length as u64) as i64)
}

fn unpack(packed: Value) -> (usize, usize) {
    let Value::Int(number) = packed else { return (0, 0) };
    ((number as u64 >> 32) as usize, number as u32 as usize)
}
