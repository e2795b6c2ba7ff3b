//! Identifiers that have to be unique, as in Jepsen's `unique-ids`.

use history::Value;
use rustc_hash::FxHashMap;

use super::{Anomaly, Item, Part, WorkloadReport};
use crate::judge::Misuse;

pub(super) fn check(part: &Part<'_>, report: &mut WorkloadReport) -> Result<(), Misuse> {
    // For each identifier, the operation that has got it first. `None` once it is reported.
    let mut firsts = FxHashMap::default();
    for (place, one) in part.all().filter(|(_, one)| one.is_ok()) {
        if one.result == Value::Nil {
            let problem = "a `generate` that has succeeded needs its identifier as its result";
            return Err(Misuse { operation: Some(place as usize), problem: problem.to_owned() });
        }
        let first = firsts.entry(one.result).or_insert(Some(place));
        if let Some(change) = first.take_if(|first| *first != place) {
            report.add(
                Anomaly::Duplicated,
                Item { change: Some(change), ..part.item(one.result, place) },
            );
        }
    }
    Ok(())
}
