//! Calls that a recorder wrote before their answers were known. If the recorder is killed, these calls stay
//! in its files. Without them, a read may return a value that no operation in the history has written.

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use crate::{Function, History, Key, Operation, Value};

/// Fields by which the answer to a call is found, because both lines contain them: process, time of the call,
/// function, key and argument.
type Identity = (u32, u64, Function, Option<Key>, Value);

fn identity(operation: &Operation) -> Identity {
    let Operation { process, call, function, key, argument, .. } = *operation;
    (process, call, function, key, argument)
}

/// Calls that a recorder wrote before their answers were known, each with the index of its file.
#[derive(Debug, Default)]
pub(crate) struct UnansweredCalls(Vec<(usize, Operation)>);

impl UnansweredCalls {
    pub fn add(&mut self, file: usize, call: Operation) {
        self.0.push((file, call));
    }

    /// Adds the calls without an answer to the history as pending operations, in the order of the lines.
    /// Returns whether there were any, because the operations then have new indices.
    pub fn add_to(mut self, history: &mut History) -> bool {
        if !self.0.is_empty() {
            self.drop_answered(&history.operations);
        }
        if self.0.is_empty() {
            return false;
        }
        let operations = std::mem::take(&mut history.operations);
        let mut calls = self.0.into_iter().peekable();
        let mut ends: Vec<usize> =
            history.files.iter().skip(1).map(|span| span.first_operation).collect();
        ends.push(operations.len());
        let mut begin = 0;
        for (file, (span, end)) in history.files.iter_mut().zip(ends).enumerate() {
            span.first_operation = history.operations.len();
            history.operations.extend(&operations[begin..end]);
            let of_file = std::iter::from_fn(|| calls.next_if(|(other, _)| *other == file));
            history.operations.extend(of_file.map(|(_, call)| call));
            history.operations[span.first_operation..].sort_cold_by_key(|operation| operation.line);
            begin = end;
        }
        true
    }

    /// Removes the calls that have an answer. Each answer removes only one of several equal calls.
    fn drop_answered(&mut self, operations: &[Operation]) {
        let mut open: FxHashMap<Identity, u32> = FxHashMap::default();
        for (_, call) in &self.0 {
            *open.entry(identity(call)).or_default() += 1;
        }
        for operation in operations {
            if let Some(count) = open.get_mut(&identity(operation)) {
                *count = count.saturating_sub(1);
            }
        }
        self.0.retain(|(_, call)| {
            let count = open.entry(identity(call)).or_default();
            let is_open = *count > 0;
            *count = count.saturating_sub(1);
            is_open
        });
    }
}
