//! Histories of transactions. A transaction is an [`Operation`] without a key, whose steps the history stores apart.

use std::fmt;
use std::num::NonZeroU32;

use crate::steps::{Step, StepKind};
use crate::{
    Function, History, Key, LeftOut, Operation, Outcome, Value, Warning, WarningKind, Weakened,
    short,
};

/// An operation that cannot become a transaction, with its place: `history.jsonl:12: …`.
#[derive(Debug, thiserror::Error)]
pub struct TransactionError {
    /// Name of the file.
    pub file: String,
    /// Line, from 1. 0 if the operation was not read from a file.
    pub line: u32,
    /// Position of the operation in its file, if it shares its line.
    pub item: Option<NonZeroU32>,
    /// What is wrong with the operation.
    pub problem: TransactionProblem,
}

impl fmt::Display for TransactionError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.file)?;
        if self.line > 0 {
            write!(f, ":{}", self.line)?;
        }
        if let Some(item) = self.item {
            write!(f, ": item {item}")?;
        }
        write!(f, ": {}", self.problem)
    }
}

/// Reason why an operation cannot become a transaction.
#[derive(Debug, thiserror::Error)]
pub enum TransactionProblem {
    /// An operation is checked as a transaction, but its function is none of a register or a list.
    #[error(
        "`{name}` cannot be a step of a transaction; only reads and writes of registers and lists can"
    )]
    NoStep {
        /// Name of the function.
        name: String,
    },
    /// Transactions use one key both as a list and as a register.
    #[error(
        "the key {key} is both written and appended to; a key must be either a register or a list"
    )]
    ListAndRegister {
        /// The key.
        key: String,
    },
}

/// Name of the function of all transactions, whatever the recording calls them.
const TRANSACTION: &str = "txn";

impl History {
    /// Whether the operations are transactions. In a history that was read from files, either all or none are.
    #[must_use]
    pub fn has_transactions(&self) -> bool {
        self.step_store.function.is_some()
    }

    /// Returns the steps of a transaction, or `None` for any other operation.
    #[must_use]
    pub fn steps(&self, operation: &Operation) -> Option<&[Step]> {
        let store = &self.step_store;
        let is_transaction = store.function.map(Function::Other) == Some(operation.function);
        is_transaction.then(|| store.get(operation.result))?
    }

    /// Returns the list that a step has read. The list is empty for all other steps.
    #[must_use]
    pub fn elements(&self, step: &Step) -> &[Value] {
        self.step_store.elements(step)
    }

    /// Returns a step that has read the list `elements` from a key.
    pub fn read_of_list(&mut self, key: Key, elements: &[Value]) -> Step {
        self.step_store.read_of_list(key, elements)
    }

    /// Turns an operation into a transaction with these steps. Its function, key, argument and result are replaced.
    #[must_use]
    pub fn transaction(&mut self, operation: Operation, steps: &[Step]) -> Operation {
        let result = match self.steps(&operation) {
            Some(_) => self.step_store.replace(operation.result, steps),
            None => self.step_store.add(steps),
        };
        let function = self.function_of_transactions();
        Operation { key: None, function, argument: Value::Nil, result, ..operation }
    }

    fn function_of_transactions(&mut self) -> Function {
        let name = &mut self.step_store.function;
        Function::Other(*name.get_or_insert_with(|| self.names.intern(TRANSACTION)))
    }

    /// Whether the reader has split requests with several steps into operations on single keys, as it does in reports
    /// of etcd. [`History::into_transactions`] puts them together again.
    #[must_use]
    pub fn has_split_transactions(&self) -> bool {
        let is_split =
            |warning: &Warning| warning.kind == WarningKind::Weakened(Weakened::Transaction);
        let has_several = self.step_store.has_several_keys || self.warnings.iter().any(is_split);
        has_several && !self.has_transactions()
    }

    /// Returns the history with a transaction for each operation. A compare-and-set becomes a read and a write.
    ///
    /// # Errors
    /// An operation is none of a register or of a list, or a key is used as both.
    pub fn into_transactions(mut self) -> Result<History, TransactionError> {
        if !self.step_store.requests.is_empty() {
            self.take_whole_requests();
        }
        let has_lists = self.has_transactions();
        for place in 0..self.operations.len() {
            let operation = self.operations[place];
            if self.steps(&operation).is_none() {
                let steps = self.steps_of_single(&operation, has_lists);
                let steps = steps.map_err(|problem| self.error_at(place, problem))?;
                self.operations[place] = self.transaction(operation, &steps);
            }
        }
        self.separate_lists_from_registers()?;
        Ok(self)
    }

    fn error_at(&self, place: usize, problem: TransactionProblem) -> TransactionError {
        let file = self.file_of(place).unwrap_or_default().to_owned();
        TransactionError {
            file,
            line: self.operations[place].line,
            item: self.item(place),
            problem,
        }
    }

    /// Returns the steps for an operation on one key. `has_lists` allows appends, which can otherwise be to texts.
    fn steps_of_single(
        &mut self,
        operation: &Operation,
        has_lists: bool,
    ) -> Result<Vec<Step>, TransactionProblem> {
        let key = operation.key.unwrap_or_else(|| self.names.intern_key(Value::Nil));
        let Operation { function, argument, result, outcome, .. } = *operation;
        Ok(match (function, result, self.names.pair(argument)) {
            (Function::Read, ..) if !matches!(outcome, Outcome::Ok { .. }) => {
                vec![Step::unanswered(key)]
            }
            (Function::Read, Value::List(list), _) => {
                vec![self.step_store.read_of_list(key, self.names.list(list))]
            }
            (Function::Read, ..) => vec![Step::read(key, result)],
            (Function::Write, ..) => {
                let read = self.names.previous(result).map(|previous| Step::read(key, previous));
                read.into_iter().chain([Step::write(key, argument)]).collect()
            }
            (Function::Delete, ..) => vec![Step::write(key, Value::Nil)],
            (Function::Append, ..) if has_lists => vec![Step::append(key, argument)],
            (Function::Cas, _, Some((old, new))) => {
                vec![Step::read(key, old), Step::write(key, new)]
            }
            _ => {
                let name = function.name(&self.names).to_owned();
                return Err(TransactionProblem::NoStep { name });
            }
        })
    }

    /// Replaces the operations by the requests from which they were made, and drops the warnings about the split.
    fn take_whole_requests(&mut self) {
        let requests = std::mem::take(&mut self.step_store.requests);
        let function = self.function_of_transactions();
        for (file, span) in self.files.iter_mut().enumerate() {
            span.first_operation = requests.partition_point(|request| request.file < file);
        }
        self.operations.clear();
        self.operations.extend(requests.iter().map(|request| Operation {
            process: request.process,
            key: None,
            function,
            argument: Value::Nil,
            result: request.steps,
            call: request.call,
            outcome: request.end.map_or(Outcome::Pending, |at| Outcome::Ok { at }),
            version: None,
            node: None,
            line: request.line,
        }));
        let of_split = [
            WarningKind::Weakened(Weakened::Transaction),
            WarningKind::Weakened(Weakened::Comparison),
            WarningKind::LeftOut(LeftOut::SeveralKeys),
            WarningKind::Overlap,
            WarningKind::UsedAfterUnknown,
        ];
        self.warnings.retain(|warning| !of_split.contains(&warning.kind));
        let mut lacking = requests.iter().filter(|request| request.lacks_condition);
        if let Some(first) = lacking.next() {
            let (file, count) = (self.files[first.file].name.clone(), 1 + lacking.count() as u64);
            let kind = WarningKind::Weakened(Weakened::Comparison);
            self.warnings.push(Warning { kind, file, line: first.line, count });
        }
    }

    /// Fails if a key is both written and appended to. A list that was read from a register becomes a single value,
    /// so that it can be compared with the written ones.
    fn separate_lists_from_registers(&mut self) -> Result<(), TransactionError> {
        let is_of_list = |step: &Step| matches!(step.kind, StepKind::Append | StepKind::ReadList);
        if !self.step_store.steps.iter().any(is_of_list) {
            return Ok(());
        }
        let mut changes = vec![None; self.names.keys()];
        for (place, operation) in self.operations.iter().enumerate() {
            let steps = self.steps(operation).unwrap_or_default();
            for step in steps.iter().filter(|step| step.is_change()) {
                if *changes[step.key.index()].get_or_insert(step.kind) != step.kind {
                    let key = short(&self.names.show(self.names.key(step.key)).to_string());
                    return Err(self.error_at(place, TransactionProblem::ListAndRegister { key }));
                }
            }
        }
        let store = &mut self.step_store;
        for index in 0..store.steps.len() {
            let step = store.steps[index];
            if step.branch().is_some() && changes[step.key.index()] == Some(StepKind::Write) {
                let list = self.names.intern_list(store.elements(&step));
                store.steps[index] = Step::read(step.key, Value::List(list));
            }
        }
        Ok(())
    }
}
