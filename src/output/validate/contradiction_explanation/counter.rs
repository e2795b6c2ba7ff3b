//! Explains why a counter cannot have had the count that an operation returned.

use traces::{Function, Operation, Outcome, Value};

use super::{Contradiction, label};

/// Explains the impossible counts that operations returned. `None` if the object is not a counter.
pub(super) fn sentences(contradiction: &Contradiction<'_>) -> Option<Vec<String>> {
    let key = contradiction.operations.first()?.key;
    let of_key = || contradiction.history.operations.iter().filter(move |other| other.key == key);
    let is_counted = |operation: &Operation| match operation.function {
        Function::Read => matches!(operation.result, Value::Int(_) | Value::Nil),
        Function::Add | Function::Increment | Function::Decrement => true,
        _ => false,
    };
    let changes = |operation: &Operation| operation.function != Function::Read;
    if !of_key().all(is_counted) || !of_key().any(changes) {
        return None;
    }
    let told = contradiction.operations.iter().enumerate().filter_map(|(index, operation)| {
        let Value::Int(count) = operation.result else { return None };
        let (least, most) = bounds(contradiction, operation);
        let name = label(index);
        let (limit, bound) = if count > most {
            ("at most", most)
        } else if count < least {
            ("at least", least)
        } else {
            return None;
        };
        Some(format!(
            "{name} returned {count}, but the operations that can have taken effect by then make a \
             count of {limit} {bound}."
        ))
    });
    Some(told.collect())
}

/// Returns the smallest and the largest count that `asked` can have returned. Operations that returned before
/// `asked` was called are certainly counted. Operations that ran at the same time as `asked` may be counted
/// or not.
fn bounds(contradiction: &Contradiction<'_>, asked: &Operation) -> (i64, i64) {
    let initial = match contradiction.history.conventions.initial {
        Value::Int(initial) => initial,
        _ => 0,
    };
    let others = contradiction.history.operations.iter().filter(|other| {
        let is_failed = matches!(other.outcome, Outcome::Failed { .. });
        other.key == asked.key && !is_failed && other.call <= asked.end()
    });
    others.fold((initial, initial), |(least, most), other| {
        let amount = amount(other);
        let is_certain = other.precedes(asked) || other == asked;
        let (low, high) =
            if is_certain { (amount, amount) } else { (amount.min(0), amount.max(0)) };
        (least.saturating_add(low), most.saturating_add(high))
    })
}

/// Returns the number by which an operation changes the count.
fn amount(operation: &Operation) -> i64 {
    let amount = if let Value::Int(amount) = operation.argument { amount } else { 1 };
    match operation.function {
        Function::Read => 0,
        Function::Decrement => amount.saturating_neg(),
        _ => amount,
    }
}
