//! The replicated data: a register, a set, a queue and a list for every key, and one bank. The module receives requests in the
//! order of the log, and knows nothing of the protocol.

use std::collections::{BTreeMap, BTreeSet, HashSet, VecDeque};

use crate::bank::{ACCOUNTS, OPENING_BALANCE, Transfer};
use crate::transaction::Step;
use crate::{Call, Outcome, Request, Returned};

/// The replicated data of one node.
#[derive(Debug, Default)]
pub(super) struct ReplicatedData {
    registers: BTreeMap<u64, i64>,
    sets: BTreeMap<u64, BTreeSet<i64>>,
    queues: BTreeMap<u64, VecDeque<i64>>,
    lists: BTreeMap<u64, Vec<i64>>,
    last_identifier: i64,
    /// For each account of the bank, the sum of its transfers.
    gains: [i64; ACCOUNTS],
    /// IDs of the operations that took effect, so that none takes effect twice. The log has a proposal twice
    /// if the network has duplicated its message.
    applied: HashSet<u64>,
}

impl ReplicatedData {
    /// Applies the operation at the position `index` of the log. Returns `None` if the same operation took
    /// effect before.
    pub(super) fn apply(&mut self, id: u64, request: &Request, index: u64) -> Option<Outcome> {
        if !self.applied.insert(id) {
            return None;
        }
        Some(self.execute(request, index))
    }

    fn apply_step(&mut self, step: &Step) -> Returned {
        let Some(value) = step.change else { return self.list(step) };
        self.lists.entry(step.key).or_default().push(value);
        Returned::Nothing
    }

    fn list(&self, step: &Step) -> Returned {
        Returned::Numbers(self.lists.get(&step.key).cloned().unwrap_or_default())
    }

    fn execute(&mut self, request: &Request, index: u64) -> Outcome {
        let mut outcome = Outcome::Ok(Returned::Nothing, Some(index));
        match request.call {
            Call::Write(value) => drop(self.registers.insert(request.key, value)),
            Call::Cas(expected, value) => {
                let found = self.registers.get(&request.key).copied();
                if found == Some(expected) {
                    self.registers.insert(request.key, value);
                } else {
                    outcome = Outcome::Failed(found.into(), Some(index));
                }
            }
            Call::Add(value) => drop(self.sets.entry(request.key).or_default().insert(value)),
            Call::Enqueue(value) => self.queues.entry(request.key).or_default().push_back(value),
            Call::Dequeue => {
                let first = self.queues.get_mut(&request.key).and_then(VecDeque::pop_front);
                outcome = Outcome::Ok(first.into(), Some(index));
            }
            Call::Delete => drop(self.registers.remove(&request.key)),
            Call::Transaction(transaction) => {
                let results = transaction.steps.iter().map(|step| self.apply_step(step));
                outcome = Outcome::Ok(Returned::Steps(results.collect()), None);
            }
            Call::Generate => {
                self.last_identifier += 1;
                outcome = Outcome::Ok(Returned::Number(self.last_identifier), Some(index));
            }
            Call::Transfer(Transfer { from, amount, .. })
                if OPENING_BALANCE + self.gains[from] < amount =>
            {
                outcome = Outcome::Failed(Returned::Nothing, Some(index));
            }
            Call::Transfer(Transfer { from, to, amount }) => {
                self.gains[from] -= amount;
                self.gains[to] += amount;
            }
            Call::Read | Call::Elements | Call::Balances => {}
        }
        outcome
    }

    /// Returns the result of a read after all operations up to the position `index` of the log.
    pub(super) fn read(&self, request: &Request, index: u64) -> Outcome {
        if let Call::Transaction(transaction) = &request.call {
            let results = transaction.steps.iter().map(|step| self.list(step));
            return Outcome::Ok(Returned::Steps(results.collect()), None);
        }
        let returned = match request.call {
            Call::Elements => {
                let elements = self.sets.get(&request.key);
                Returned::Numbers(elements.into_iter().flatten().copied().collect())
            }
            Call::Balances => {
                Returned::Numbers(self.gains.map(|gain| OPENING_BALANCE + gain).into())
            }
            _ => self.registers.get(&request.key).copied().into(),
        };
        Outcome::Ok(returned, Some(index).filter(|index| *index > 0))
    }
}
