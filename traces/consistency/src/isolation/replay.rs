//! Verifies an order of the transactions by running them on a store. This module shares no code with the search, and
//! takes every value from the history.

use history::{History, NilRead, Operation, Outcome, Step, StepKind, Value};

use super::level::{Level, Timing};

/// A moment in the life of a transaction. A transaction reads when it begins, and writes when it commits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Moment {
    Begin(u32),
    Commit(u32),
}

/// The committed value of each key.
struct Store<'a> {
    history: &'a History,
    registers: Vec<Value>,
    lists: Vec<Vec<Value>>,
    /// For each key, the index of the last commit that has changed it, from 1.
    changed_at: Vec<usize>,
}

/// Whether the transactions have their recorded results and keep the timing of `level` if they run by `schedule`.
/// `initial` has the first value of each register. The schedule must have all transactions that succeeded.
pub(super) fn explains(
    history: &History,
    initial: &[Value],
    level: Level,
    schedule: &[Moment],
) -> bool {
    let keys = initial.len();
    let mut store = Store {
        history,
        registers: initial.to_vec(),
        lists: vec![Vec::new(); keys],
        changed_at: vec![0; keys],
    };
    // For each transaction, the index of its beginning, from 1; 0 if it has no effect.
    let mut began_at = vec![0; history.operations.len()];
    // The latest call of the transactions that have begun: for each process, and for all.
    let (mut last_calls, mut last_call, mut committed) = (vec![0; history.names.processes()], 0, 0);
    for (moment, now) in schedule.iter().zip(1..) {
        let (Moment::Begin(place) | Moment::Commit(place)) = *moment;
        let operation: &Operation = &history.operations[place as usize];
        let (steps, began) =
            (history.steps(operation).unwrap_or_default(), &mut began_at[place as usize]);
        let (is_ok, own_call) = (
            matches!(operation.outcome, Outcome::Ok { .. }),
            &mut last_calls[operation.process as usize],
        );
        if let Moment::Begin(_) = moment {
            if store.has_results(steps) {
                (*began, last_call, *own_call) =
                    (now, operation.call.max(last_call), operation.call.max(*own_call));
            }
        } else if *began > 0 {
            let is_late = match level.timing {
                Timing::Any => false,
                Timing::Sessions => operation.end() < *own_call,
                Timing::RealTime => operation.end() < last_call,
            };
            if is_late
                || matches!(operation.outcome, Outcome::Failed { .. })
                || !store.commit(steps, *began, now)
            {
                return false;
            }
            committed += usize::from(is_ok);
        }
    }
    committed
        == history.operations.iter().filter(|one| matches!(one.outcome, Outcome::Ok { .. })).count()
}

impl Store<'_> {
    /// Whether all reads of a transaction have their recorded results if it begins now.
    fn has_results(&self, steps: &[Step]) -> bool {
        let is_wildcard = self.history.conventions.nil_read == NilRead::Wildcard;
        let first_change = steps.iter().position(Step::is_change).unwrap_or(steps.len());
        steps.iter().enumerate().all(|(index, step)| {
            let (key, value) = (step.key.index(), step.value());
            let mut own = steps[first_change.min(index)..index]
                .iter()
                .filter(|other| other.key == step.key && other.is_change());
            match step.kind {
                StepKind::Read if is_wildcard && value == Value::Nil => true,
                StepKind::Read => match own.next_back() {
                    Some(last) => last.kind == StepKind::Write && last.value() == value,
                    None => self.lists[key].is_empty() && self.registers[key] == value,
                },
                StepKind::ReadList => {
                    let rest = self.history.elements(step).strip_prefix(&self.lists[key][..]);
                    rest.is_some_and(|rest| rest.iter().copied().eq(own.map(Step::value)))
                }
                _ => true,
            }
        })
    }

    /// Applies the changes of a transaction. Returns `false` if another one has changed one of its keys since it began.
    fn commit(&mut self, steps: &[Step], began: usize, now: usize) -> bool {
        for step in steps.iter().filter(|step| step.is_change()) {
            let key = step.key.index();
            if (began..now).contains(&std::mem::replace(&mut self.changed_at[key], now)) {
                return false;
            }
            match step.kind {
                StepKind::Append => self.lists[key].push(step.value()),
                _ => self.registers[key] = step.value(),
            }
        }
        true
    }
}
