//! A lock that one process at a time can hold, and that only its holder can release.

use history::{Function, History};
use linearize::Object;

use crate::judge::{Misuse, Recorded, StateWords, Translated, has_failed, key, operations};

/// The object: one lock for each key.
#[derive(Clone, Copy, Debug)]
pub struct Lock;

/// A call to acquire or release the lock of one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    key: u32,
    process: u32,
    is_acquire: bool,
}

impl Object for Lock {
    /// The process that holds the lock, if any.
    type State = Option<u32>;
    type Operation = Call;

    fn initial(&self) -> Option<u32> {
        None
    }

    fn step(&self, holder: &Option<u32>, call: &Call) -> Option<Option<u32>> {
        match (holder, call.is_acquire) {
            (None, true) => Some(Some(call.process)),
            (Some(process), false) if *process == call.process => Some(None),
            _ => None,
        }
    }

    fn key(&self, call: &Call) -> Option<u32> {
        Some(call.key)
    }
}

impl Recorded for Lock {
    const NAME: &'static str = "lock";
    const SUMMARY: &'static str = "held by one process at a time; only this process can release it";
    const FUNCTIONS: &'static [Function] = &[Function::Acquire, Function::Release];

    fn describe_state(state: &Option<u32>, words: &StateWords<'_>) -> Option<String> {
        Some(state.map_or("free".to_owned(), |holder| format!("held by {}", words.process(holder))))
    }

    fn translate(history: &History) -> Result<Translated<Self>, Misuse> {
        let (entries, places) = operations(history, Self::FUNCTIONS, |operation| {
            let is_acquire = operation.function == Function::Acquire;
            let call = Call { key: key(operation), process: operation.process, is_acquire };
            Ok((!has_failed(operation)).then_some(call))
        })?;
        Ok(Translated { object: Lock, entries, places })
    }
}
