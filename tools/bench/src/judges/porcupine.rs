//! Judges a history with porcupine-rs, a port of Porcupine. The library starts a thread for each key, and
//! none if there is only one key.

use std::collections::BTreeMap;
use std::sync::Arc;

use porcupine_rs::{Model, Operation, check_operations};

use super::{NumberedHistory, Op, State, Steps};
use crate::suite::{Judged, Prepared};

pub(super) fn prepare(history: NumberedHistory) -> Prepared {
    let operation = |entry: &linearize::Entry<Op>| Operation::<Object> {
        client_id: None,
        call_time: entry.call as i64,
        return_time: if entry.is_pending() { i64::MAX } else { entry.end as i64 },
        op: Call { op: entry.operation, steps: Arc::clone(&history.steps) },
        metadata: None,
    };
    let operations: Vec<_> = history.operations.iter().map(operation).collect();
    // Judges without a time limit, because porcupine-rs would start another thread for each history
    // to enforce it. `bench` has a limit of its own.
    Box::new(move || match check_operations(&operations) {
        true => Judged::Linearizable,
        false => Judged::NotLinearizable,
    })
}

/// The type that implements porcupine-rs's trait `Model` for all objects.
#[derive(Clone)]
struct Object;

/// An operation with the steps that execute it. porcupine-rs calls `Model::step` without a model value, so
/// the steps have to be in the operation.
#[derive(Clone)]
struct Call {
    op: Op,
    steps: Arc<dyn Steps>,
}

impl std::fmt::Debug for Call {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.op.fmt(formatter)
    }
}

impl Model for Object {
    type State = State;
    type Op = Call;
    type Metadata = ();

    fn partition_operations(history: &[Operation<Self>]) -> Vec<Vec<Operation<Self>>> {
        let mut parts: BTreeMap<Option<u32>, Vec<Operation<Self>>> = BTreeMap::new();
        for operation in history {
            parts.entry(operation.op.op.key).or_default().push(operation.clone());
        }
        parts.into_values().collect()
    }

    fn init() -> State {
        State::First
    }

    fn step(state: &State, call: &Call) -> (bool, State) {
        match call.op.step(&*call.steps, state) {
            Some(next) => (true, next),
            None => (false, state.clone()),
        }
    }
}
