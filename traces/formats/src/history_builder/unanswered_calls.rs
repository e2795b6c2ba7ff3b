//! Calls that a recorder wrote before their answers were known. If the recorder is killed, these calls stay
//! in its files. Without them, a read may return a value that no operation in the history has written.

use std::num::NonZeroU32;

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use history::ignored::Ignored;
use history::{Function, History, Key, Operation, Value};

/// Fields by which the answer to a call is found, because both lines contain them: process, time of the call,
/// function, key and argument.
type Identity = (u32, u64, Function, Option<Key>, Value);

fn identity(operation: &Operation) -> Identity {
    let Operation { process, call, function, key, argument, .. } = *operation;
    (process, call, function, key, argument)
}

/// Calls have preliminary indices from this one on, which no operation reaches.
const FIRST_INDEX: usize = 1 << 31;

/// Calls that a recorder wrote before their answers were known.
#[derive(Debug, Default)]
pub(crate) struct UnansweredCalls(Vec<Call>);

/// A call, and where it stands.
#[derive(Debug)]
struct Call {
    /// Index of its file.
    file: usize,
    /// Its preliminary index; see [`FIRST_INDEX`].
    index: usize,
    /// Its position in the file, if it shares its line.
    item: Option<NonZeroU32>,
    operation: Operation,
}

impl UnansweredCalls {
    pub fn next_index(&self) -> usize {
        FIRST_INDEX + self.0.len()
    }

    pub fn operations(&mut self) -> impl Iterator<Item = &mut Operation> {
        self.0.iter_mut().map(|call| &mut call.operation)
    }

    pub fn add(&mut self, file: usize, item: Option<NonZeroU32>, call: Operation) {
        self.0.push(Call { file, index: self.next_index(), item, operation: call });
    }

    /// Adds the calls without an answer to the history as pending operations, in the order of the lines.
    /// Returns whether there were any, because the operations then have new indices.
    pub fn add_to(mut self, history: &mut History, ignored: &mut Ignored) -> bool {
        if self.0.is_empty() {
            return false;
        }
        self.drop_answered(&history.operations);
        if self.0.is_empty() {
            ignored.rearrange(|old| (old < FIRST_INDEX).then_some(old));
            return false;
        }
        let operations = std::mem::take(&mut history.operations);
        let items = std::mem::take(&mut history.items);
        let mut places = vec![0; operations.len()];
        let mut places_of_calls = FxHashMap::default();
        let mut calls = self.0.iter().peekable();
        let mut ends: Vec<usize> =
            history.files.iter().skip(1).map(|span| span.first_operation).collect();
        ends.push(operations.len());
        let mut begin = 0;
        for (file, end) in ends.into_iter().enumerate().take(history.files.len()) {
            history.files[file].first_operation = history.operations.len();
            let answered = |old: usize| (old, items.get(old).copied().flatten(), &operations[old]);
            let mut all = Vec::from_iter((begin..end).map(answered));
            let of_file = std::iter::from_fn(|| calls.next_if(|call| call.file == file));
            all.extend(of_file.map(|call| (call.index, call.item, &call.operation)));
            all.sort_cold_by_key(|(.., operation)| operation.line);
            for (old, item, operation) in all {
                let place =
                    places.get_mut(old).unwrap_or_else(|| places_of_calls.entry(old).or_default());
                *place = history.operations.len();
                history.set_item(*place, item);
                history.operations.push(*operation);
            }
            begin = end;
        }
        ignored.rearrange(|old| places.get(old).or_else(|| places_of_calls.get(&old)).copied());
        true
    }

    /// Removes the calls that have an answer. Each answer removes only one of several equal calls.
    fn drop_answered(&mut self, operations: &[Operation]) {
        let mut open: FxHashMap<Identity, u32> = FxHashMap::default();
        for call in &self.0 {
            *open.entry(identity(&call.operation)).or_default() += 1;
        }
        for operation in operations {
            if let Some(count) = open.get_mut(&identity(operation)) {
                *count = count.saturating_sub(1);
            }
        }
        self.0.retain(|call| {
            let count = open.entry(identity(&call.operation)).or_default();
            let is_open = *count > 0;
            *count = count.saturating_sub(1);
            is_open
        });
    }
}
