//! Judges a history with stateright's `LinearizabilityTester`. The tester tries one order after another, for
//! all keys together, and does not remember orders that have failed.

use std::collections::BTreeMap;
use std::sync::Arc;

use stateright::semantics::{ConsistencyTester, LinearizabilityTester, SequentialSpec};

use super::{NumberedHistory, Op, State, Steps};
use crate::suite::{Judged, Prepared};

/// A call or a return: its time, whether it is a return, and the index of the operation. In sorted order,
/// calls come before returns of the same time.
type Event = (u64, bool, usize);

pub(super) fn prepare(history: NumberedHistory) -> Prepared {
    let NumberedHistory { steps, operations } = history;
    let mut events: Vec<Event> = Vec::with_capacity(2 * operations.len());
    for (index, entry) in operations.iter().enumerate() {
        events.push((entry.call, false, index));
        if !entry.is_pending() {
            events.push((entry.end, true, index));
        }
    }
    events.sort_unstable();
    Box::new(move || {
        let mut tester = LinearizabilityTester::new(States { steps, by_key: BTreeMap::new() });
        // Assigns each operation to a thread without a pending operation. The tester needs a thread
        // for each operation, and allows only one operation at a time on a thread.
        let (mut free, mut threads, mut on) = (Vec::new(), 0, vec![0; operations.len()]);
        for (_, is_return, index) in events {
            let outcome = if is_return {
                free.push(on[index]);
                tester.on_return(on[index], ())
            } else {
                on[index] = free.pop().unwrap_or_else(|| {
                    threads += 1;
                    threads
                });
                tester.on_invoke(on[index], operations[index].operation)
            };
            if outcome.is_err() {
                return Judged::Unknown;
            }
        }
        match tester.is_consistent() {
            true => Judged::Linearizable,
            false => Judged::NotLinearizable,
        }
    })
}

/// The states of all keys, because the tester does not split a history by key.
#[derive(Clone)]
struct States {
    steps: Arc<dyn Steps>,
    by_key: BTreeMap<Option<u32>, State>,
}

impl SequentialSpec for States {
    type Op = Op;
    type Ret = ();

    fn invoke(&mut self, op: &Op) {
        self.is_valid_step(op, &());
    }

    fn is_valid_step(&mut self, op: &Op, (): &()) -> bool {
        let state = self.by_key.entry(op.key).or_insert(State::First);
        match op.step(&*self.steps, state) {
            Some(next) => {
                *state = next;
                true
            }
            None => false,
        }
    }
}
