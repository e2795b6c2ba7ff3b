//! Explains why a counter cannot have had the count that an operation returned.

use history::{Function, Operation, Outcome, Value};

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
    let told = Vec::from_iter(told);
    // A set has the same functions.
    let has_count = contradiction.operations.iter().any(|one| matches!(one.result, Value::Int(_)));
    let fallback = || {
        "Whichever of the other additions took effect, their amounts do not add up to what was returned.".to_owned()
    };
    Some(match one_direction(contradiction) {
        Some(sentence) => vec![sentence],
        None if told.is_empty() && has_count => vec![fallback()],
        None => told,
    })
}

/// Explains two counts of a counter that only grows, or only shrinks.
fn one_direction(contradiction: &Contradiction<'_>) -> Option<String> {
    let operations = contradiction.operations;
    let last = operations.iter().max_by_key(|one| one.end())?;
    let keeps = |sign: i64| possible(contradiction, last).all(|one| amount(one).signum() != -sign);
    let directions = [(1, "grows", "at least"), (-1, "shrinks", "at most")];
    let (sign, moves, limit) = directions.into_iter().find(|(sign, ..)| keeps(*sign))?;
    let counts = operations.iter().enumerate().filter_map(|(index, one)| match one.result {
        Value::Int(count) => Some((label(index), *one, i128::from(count))),
        _ => None,
    });
    let [(first, one, earlier), (second, other, later)] = Vec::from_iter(counts).try_into().ok()?;
    let added = |one: &Operation| i128::from(amount(one));
    let is_short = |count: i128, bound: i128| (bound - count).signum() == sign.into();
    if one.precedes(other) {
        let between =
            operations.iter().filter(|third| one.precedes(third) && third.precedes(other));
        let change = between.map(|third| added(third)).sum::<i128>() + added(other);
        let since =
            if change == 0 { String::new() } else { format!(", and {change} was added since") };
        return is_short(later, earlier + change).then(|| {
            format!(
                "The counter only {moves}. {first} returned {earlier}{since}, so {second} must return {limit} {}, but it \
                 returned {later}.",
                earlier + change
            )
        });
    }
    let step = |one: &Operation, count: i128| match added(one) {
        0 => format!("found it at {count}"),
        amount => format!("took it from {} straight to {count}", count - amount),
    };
    (is_short(later - added(other), earlier) && is_short(earlier - added(one), later)).then(|| {
        format!(
            "The counter only {moves}, so it passes each count once. But {first} {}, and {second} {}.",
            step(one, earlier),
            step(other, later)
        )
    })
}

/// Iterates over the operations that can have taken effect when `asked` returns.
fn possible<'a>(
    contradiction: &Contradiction<'a>,
    asked: &Operation,
) -> impl Iterator<Item = &'a Operation> {
    contradiction.history.operations.iter().filter(|other| {
        let is_failed = matches!(other.outcome, Outcome::Failed { .. });
        other.key == asked.key && !is_failed && other.call <= asked.end()
    })
}

/// Returns the smallest and the largest count that `asked` can have returned. Operations that returned before
/// `asked` was called are certainly counted. Operations that ran at the same time as `asked` may be counted
/// or not.
fn bounds(contradiction: &Contradiction<'_>, asked: &Operation) -> (i64, i64) {
    let initial = match contradiction.history.conventions.initial {
        Value::Int(initial) => initial,
        _ => 0,
    };
    possible(contradiction, asked).fold((initial, initial), |(least, most), other| {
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
