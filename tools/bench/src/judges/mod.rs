//! The judges of histories that `bench` compares: Quorate, stateright's tester, and porcupine-rs if the
//! program was built with it. All three use the registers, queues and other objects of the crate `histories`
//! to execute operations.

#[cfg(feature = "rivals")]
mod porcupine;
mod stateright_tester;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt::Debug;
use std::sync::Arc;

use consistency::judge::{Recorded, Translated};
use consistency::objects::{
    CasRegister, Counter, KeyValue, Lock, Log, PriorityQueue, Queue, Register, Set, Stack, Stored,
};
use history::{Function, History};
use linearize::{Entry, Limits, Verdict, check};

use crate::suite::{HistoryJudge, Judged, Prepared};

/// All judges that are compared. The first is Quorate.
pub const JUDGES: &[HistoryJudge] = &[
    HistoryJudge { name: "quorate", prepare: |history| (object_of(history)?.ours)(history) },
    #[cfg(feature = "rivals")]
    HistoryJudge {
        name: "porcupine-rs",
        prepare: |history| Ok(porcupine::prepare((object_of(history)?.others)(history)?)),
    },
    HistoryJudge {
        name: "stateright",
        prepare: |history| Ok(stateright_tester::prepare((object_of(history)?.others)(history)?)),
    },
];

/// Message that says how to build the program with porcupine-rs; `None` if the program already has it.
pub const LEFT_OUT: Option<&str> = if cfg!(feature = "rivals") {
    None
} else {
    Some(
        "porcupine-rs was left out, because this program was built without it; build the program with \
         --features rivals to compare with it",
    )
};

/// An object on which the judges can be compared, such as a register or a queue.
struct ComparedObject {
    name: &'static str,
    functions: &'static [Function],
    /// Prepares a history for Quorate's judge.
    ours: fn(&History) -> Result<Prepared, String>,
    /// Prepares a history for the other judges.
    others: fn(&History) -> Result<NumberedHistory, String>,
}

const fn compared_object<T: WithCommonState>() -> ComparedObject {
    ComparedObject {
        name: T::NAME,
        functions: T::FUNCTIONS,
        ours: |history| translate::<T>(history).map(prepare_quorate),
        others: |history| translate::<T>(history).map(number_operations),
    }
}

const COMPARED_OBJECTS: [ComparedObject; 10] = [
    compared_object::<Register>(),
    compared_object::<CasRegister>(),
    compared_object::<KeyValue>(),
    compared_object::<Set>(),
    compared_object::<Queue>(),
    compared_object::<Stack>(),
    compared_object::<PriorityQueue>(),
    compared_object::<Counter>(),
    compared_object::<Lock>(),
    compared_object::<Log>(),
];

/// Returns the object that the header of the history names. If it names none, returns the first object that
/// has all functions which the history calls.
fn object_of(history: &History) -> Result<&'static ComparedObject, String> {
    let named = history.header.object.as_deref();
    let fits = |object: &&ComparedObject| match named {
        Some(name) => object.name == name,
        None => history.operations.iter().all(|op| object.functions.contains(&op.function)),
    };
    COMPARED_OBJECTS.iter().find(fits).ok_or_else(|| {
        let names = COMPARED_OBJECTS.each_ref().map(|object| object.name);
        format!(
            "judges are compared only on these objects: {}; this recording is of another object",
            names.join(", ")
        )
    })
}

fn translate<T: Recorded>(history: &History) -> Result<Translated<T>, String> {
    T::translate(history).map_err(|misuse| misuse.to_string())
}

/// Prepares a history for Quorate's judge, which uses all cores.
fn prepare_quorate<T: Recorded + Send>(translated: Translated<T>) -> Prepared {
    Box::new(move || {
        let report = check(&translated.object, &translated.entries, &Limits::default());
        match report.verdict {
            Verdict::Linearizable(_) => Judged::Linearizable,
            Verdict::NotLinearizable(_) => Judged::NotLinearizable,
            Verdict::Unknown(_) => Judged::Unknown,
        }
    })
}

// ---- Input of the other judges ------------------------------------------------------------------

/// A history in which each operation is only a number, whatever the object is. The code for
/// stateright's tester and for porcupine-rs is therefore compiled once, and not for each object.
struct NumberedHistory {
    steps: Arc<dyn Steps>,
    /// The operations with the times of their calls and returns.
    operations: Vec<Entry<Op>>,
}

/// An operation, identified by its index in the history.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Op {
    number: usize,
    key: Option<u32>,
    is_pending: bool,
}

impl Op {
    /// Returns the state after this operation, or `None` if the object could not return the recorded result
    /// in `state`.
    ///
    /// stateright's tester and porcupine-rs put every operation into the order, although a pending operation
    /// may have had no effect. Therefore a pending operation that is impossible in `state` leaves the state
    /// unchanged. Pending operations return after all others, so a judge can also put them last, where their
    /// effect does not matter.
    fn step(self, steps: &dyn Steps, state: &State) -> Option<State> {
        match steps.step(state, self.number) {
            None if self.is_pending => Some(state.clone()),
            next => next,
        }
    }
}

/// The state of one key, for any of the compared objects.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum State {
    /// The initial state, whatever the object is.
    First,
    Value(u32),
    Stored(Stored),
    Set(BTreeSet<u32>),
    Sequence(VecDeque<u32>),
    Sorted(BTreeMap<i64, u32>),
    Count(i64),
    Holder(Option<u32>),
    Entries(Vec<u32>),
}

/// Executes operations that are identified by their index in the history.
trait Steps: Send + Sync {
    /// Returns the state after the operation with the index `number`, or `None` if an object in
    /// `state` would not return the recorded result.
    fn step(&self, state: &State, number: usize) -> Option<State>;
}

impl<T: WithCommonState> Steps for Translated<T> {
    fn step(&self, state: &State, number: usize) -> Option<State> {
        let operation = &self.entries[number].operation;
        let next = match T::of(state) {
            Some(state) => self.object.step(state, operation),
            None => self.object.step(&self.object.initial(), operation),
        };
        next.map(T::state)
    }
}

fn number_operations<T: WithCommonState>(translated: Translated<T>) -> NumberedHistory {
    let operation = |(number, entry): (usize, &Entry<T::Operation>)| Entry {
        call: entry.call,
        end: entry.end,
        operation: Op {
            number,
            key: translated.object.key(&entry.operation),
            is_pending: entry.is_pending(),
        },
        version: entry.version,
    };
    let operations = translated.entries.iter().enumerate().map(operation).collect();
    NumberedHistory { steps: Arc::new(translated), operations }
}

/// An object whose states can be stored in the enum `State`.
trait WithCommonState: Recorded<Operation: Debug> + Send {
    /// Wraps a state of this object.
    fn state(own: Self::State) -> State;
    /// Unwraps a state of this object; `None` for the initial state `State::First`.
    fn of(state: &State) -> Option<&Self::State>;
}

macro_rules! with_common_state {
    ($($object:ty: $state:ident),*) => {$(
        impl WithCommonState for $object {
            fn state(own: Self::State) -> State {
                State::$state(own)
            }

            fn of(state: &State) -> Option<&Self::State> {
                match state {
                    State::$state(own) => Some(own),
                    _ => None,
                }
            }
        }
    )*};
}

with_common_state!(
    Register: Value,
    CasRegister: Value,
    KeyValue: Stored,
    Set: Set,
    Queue: Sequence,
    Stack: Sequence,
    PriorityQueue: Sorted,
    Counter: Count,
    Lock: Holder,
    Log: Entries
);
