//! Transactions that clients run, and their form in a recording. The public types for single operations are released
//! and cannot grow, so the recorder wraps both in [`Task`] and [`Reply`].

use std::fmt::Write as _;

use crate::workload::{Outcome, Request, Returned, STEPS, Workload};

/// Name of the object on the command line and in recordings, if clients run transactions.
pub const TRANSACTIONS: &str = "transactions";

/// The kind of keys on which the transactions of a system work.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum TransactionKeys {
    /// Each change replaces the value of a key.
    Registers,
    /// Each change appends to the list of a key.
    Lists,
}

/// A read of a key, or a change with the value `change`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Step {
    pub(crate) key: u64,
    pub(crate) change: Option<i64>,
}

/// Steps that take effect together, in their order. No key is changed twice.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Transaction {
    pub(crate) keys: TransactionKeys,
    pub(crate) steps: [Step; STEPS],
}

/// Everything that a client can call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Task {
    Single(Request),
    Transaction(Transaction),
    /// Removes a register. Recordings show this as a write of null.
    Delete(u64),
}

/// The end of a [`Task`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Reply {
    /// The outcome of a single operation, or the unknown outcome of any task.
    Single(Outcome),
    /// A transaction has committed, with this result for each step.
    Committed(Vec<Returned>),
}

impl Task {
    /// Returns the next task of a client: a transaction if `keys` is given, and otherwise a single operation.
    pub(crate) fn next(workload: &mut Workload, keys: Option<TransactionKeys>, now: u64) -> Task {
        let Some(keys) = keys else { return Task::Single(workload.next(now)) };
        let steps = workload.next_steps(now).map(|(key, change)| Step { key, change });
        Task::Transaction(Transaction { keys, steps })
    }

    /// Returns a transaction that only reads one key.
    pub(crate) fn reading(keys: TransactionKeys, key: u64) -> Task {
        Task::Transaction(Transaction { keys, steps: [Step { key, change: None }; STEPS] })
    }

    pub(crate) fn changed_keys(&self) -> impl Iterator<Item = u64> {
        let (key, steps) = match self {
            Task::Single(Request { key, .. }) | Task::Delete(key) => (Some(*key), &[][..]),
            Task::Transaction(transaction) => (None, &transaction.steps[..]),
        };
        steps
            .iter()
            .filter(|step| step.change.is_some())
            .map(|step| step.key)
            .chain(key.filter(|_| !self.is_read()))
    }

    /// Whether the task is a write that has succeeded.
    pub(crate) fn is_acknowledged_by(&self, reply: &Reply) -> bool {
        !self.is_read()
            && matches!(
                reply,
                Reply::Single(Outcome::Ok(Returned::Nothing, _)) | Reply::Committed(_)
            )
    }

    /// Lets the generator of a client learn from the reply to this task.
    pub(crate) fn teach(&self, workload: &mut Workload, reply: &Reply) {
        if let (Task::Single(request), Reply::Single(outcome)) = (self, reply) {
            workload.learn(request, outcome);
        }
    }

    /// Whether the task never changes any data.
    pub(crate) fn is_read(&self) -> bool {
        match self {
            Task::Single(request) => request.call.is_read(),
            Task::Delete(_) => false,
            Task::Transaction(transaction) => {
                transaction.steps.iter().all(|step| step.change.is_none())
            }
        }
    }
}

impl Transaction {
    /// Writes the steps as JSON, in Jepsen's form. Reads without an entry in `results` have the value null.
    pub(crate) fn write(&self, results: &[Returned], line: &mut String) {
        let changes = if self.keys == TransactionKeys::Lists { "append" } else { "w" };
        for (index, Step { key, change }) in self.steps.iter().enumerate() {
            line.push(if index == 0 { '[' } else { ',' });
            let _ = match change {
                Some(value) => write!(line, "[\"{changes}\",{key},{value}]"),
                None => write!(
                    line,
                    "[\"r\",{key},{}]",
                    results.get(index).and_then(Returned::json).as_deref().unwrap_or("null")
                ),
            };
        }
        line.push(']');
    }
}
