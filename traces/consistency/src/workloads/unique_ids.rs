//! Identifiers that have to be unique, as in Jepsen's `unique-ids`.

use rustc_hash::FxHashMap;

use super::{Anomaly, Item, Part, WorkloadReport};

pub(super) fn check(part: &Part<'_>, report: &mut WorkloadReport) {
    // For each identifier, the operation that has got it first. `None` once it is reported.
    let mut firsts = FxHashMap::default();
    for (place, one) in part.all().filter(|(_, one)| one.is_ok()) {
        let first = firsts.entry(one.result).or_insert(Some(place));
        if let Some(change) = first.take_if(|first| *first != place) {
            report.add(
                Anomaly::Duplicated,
                Item { change: Some(change), ..part.item(one.result, place) },
            );
        }
    }
}
