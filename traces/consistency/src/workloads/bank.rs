//! A bank, as in Jepsen's `bank`: transfers only move money, so every read of all balances has the same total.

use history::{Operation, Value};
use rustc_hash::FxHashMap;

use super::{Anomaly, Item, Part, Undecided, WorkloadReport};

pub(super) fn check(part: &Part<'_>, report: &mut WorkloadReport) {
    let total = total(part);
    for (read, one) in part.answers() {
        let own = sum(part, one);
        if own.is_none() || own != total {
            let shown = own.and_then(|own| i64::try_from(own).ok()).map_or(Value::Nil, Value::Int);
            let expected = total.map(|total| (total, total));
            report.add(Anomaly::WrongTotal, Item { expected, ..part.item(shown, read) });
        }
        let is_negative = |balance: &Value| matches!(balance, Value::Int(..0));
        if let Some(balance) = balances(part, one).find(is_negative) {
            report.add(Anomaly::NegativeBalance, part.item(balance, read));
        }
    }
    let transfers = part.changes().filter(|(_, one)| one.is_ok());
    let Some(first_return) = transfers.map(|(_, one)| one.end()).min() else { return };
    // Without a stated total, a single read could only be compared with itself.
    let can_compare = stated_total(part).is_some() || part.answers().nth(1).is_some();
    if !can_compare || part.answers().all(|(_, one)| one.call <= first_return) {
        report.leave(Undecided::NoFinalRead(part.key));
    }
}

fn balances<'a>(part: &Part<'a>, read: &Operation) -> impl Iterator<Item = Value> + use<'a> {
    let entries = part.history.names.map(read.result);
    let listed = if entries.is_none() { part.elements(read.result) } else { &[] };
    entries.unwrap_or_default().iter().map(|[_, balance]| *balance).chain(listed.iter().copied())
}

/// Returns the total of a read, or `None` if it has no balances, or one is no number.
fn sum(part: &Part<'_>, read: &Operation) -> Option<i128> {
    let number =
        |balance| if let Value::Int(number) = balance { Some(i128::from(number)) } else { None };
    balances(part, read).next()?;
    balances(part, read).map(number).sum()
}

fn stated_total(part: &Part<'_>) -> Option<i128> {
    match part.history.conventions.initial {
        Value::Int(total) if !part.history.is_initial_assumed => Some(total.into()),
        _ => None,
    }
}

/// Returns the stated total, or else that of a read before all transfers, or else the most frequent one.
fn total(part: &Part<'_>) -> Option<i128> {
    let first_call = part.changes().next().map_or(u64::MAX, |(_, one)| one.call);
    let early = || {
        part.answers().filter(|(_, one)| one.end() < first_call).find_map(|(_, one)| sum(part, one))
    };
    let most_frequent = || {
        let totals = || part.answers().filter_map(|(_, one)| sum(part, one));
        let mut counts = FxHashMap::<i128, usize>::default();
        totals().for_each(|total| *counts.entry(total).or_default() += 1);
        totals().rev().max_by_key(|total| counts[total])
    };
    stated_total(part).or_else(early).or_else(most_frequent)
}
