//! Transactions that clients run, and their form in a recording.

use std::fmt::Write as _;

/// Number of steps in each transaction. Three allow a read and a change of one key beside a step on another.
pub(crate) const STEPS: usize = 3;

/// Name of the object on the command line and in recordings, if clients run transactions.
pub const TRANSACTIONS: &str = "transactions";

/// The kind of keys on which the transactions of a system work.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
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
pub struct Transaction {
    pub(crate) keys: TransactionKeys,
    pub(crate) steps: [Step; STEPS],
}

impl Transaction {
    /// Returns a transaction that only reads one key.
    pub(crate) fn reading(keys: TransactionKeys, key: u64) -> Transaction {
        Transaction { keys, steps: [Step { key, change: None }; STEPS] }
    }

    pub(crate) fn is_read(&self) -> bool {
        self.steps.iter().all(|step| step.change.is_none())
    }

    /// Writes the steps as JSON, in Jepsen's form. `result` returns the JSON of the read at an index, if known.
    pub(crate) fn write(&self, result: impl Fn(usize) -> Option<String>, line: &mut String) {
        let changes = if self.keys == TransactionKeys::Lists { "append" } else { "w" };
        for (index, Step { key, change }) in self.steps.iter().enumerate() {
            line.push(if index == 0 { '[' } else { ',' });
            let _ = match change {
                Some(value) => write!(line, "[\"{changes}\",{key},{value}]"),
                None => {
                    write!(line, "[\"r\",{key},{}]", result(index).as_deref().unwrap_or("null"))
                }
            };
        }
        line.push(']');
    }
}
