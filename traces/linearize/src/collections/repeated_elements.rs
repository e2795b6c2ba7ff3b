//! Makes distinct elements of those that are put several times, by leaving them out or by telling them apart.

use std::collections::BTreeSet;

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use super::{Pair, Placed};
use crate::common::history::Entry;
use crate::common::object::{Discipline, Transfer};

/// Returns the operations without those on elements that are put several times, or `None` if there are no
/// such elements.
pub(super) fn left_out(operations: &[Placed]) -> Option<Vec<Placed>> {
    let mut puts: FxHashMap<u32, u32> = FxHashMap::default();
    for (_, transfer) in operations {
        if let Transfer::Put(element) = transfer {
            *puts.entry(*element).or_insert(0) += 1;
        }
    }
    puts.retain(|_, count| *count > 1);
    let is_once = |(_, transfer): &Placed| match transfer {
        Transfer::Put(element) | Transfer::Take(element) => !puts.contains_key(element),
        _ => true,
    };
    (!puts.is_empty()).then(|| operations.iter().copied().filter(is_once).collect())
}

/// Gives each take the put of its element that has returned last before it, or the one that returns next. These are the
/// right pairs if operations on equal elements rarely overlap. Returns `None` if a take gets no put.
pub(super) fn likely_pairs(
    history: &[Entry<u32>],
    operations: &[Placed],
    discipline: Discipline,
) -> Option<Vec<Pair>> {
    let mut operations = operations.to_vec();
    // The sorts are stable, so a put that is called when a take returns comes first.
    operations.sort_by_number(|(_, transfer)| matches!(transfer, Transfer::Take(_)).into());
    operations.sort_by_number(|&(place, transfer)| match transfer {
        Transfer::Take(_) => history[place as usize].end,
        _ => history[place as usize].call,
    });
    let (mut unpaired, mut pairs) = (BTreeSet::new(), Vec::new());
    for (place, transfer) in operations {
        let end = history[place as usize].end;
        match transfer {
            Transfer::Put(element) => _ = unpaired.insert((element, end, place)),
            Transfer::Take(element) => {
                let mut returned = unpaired.range((element, 0, 0)..(element, end, 0));
                let mut open = unpaired.range((element, end, 0)..=(element, u64::MAX, u32::MAX));
                let put = *match discipline {
                    // The earlier element may lie below others.
                    Discipline::Stack => open.next().or(returned.next_back()),
                    _ => returned.next_back().or(open.next()),
                }?;
                unpaired.remove(&put);
                pairs.push(Pair { put: put.2, take: place });
            }
            Transfer::Empty | Transfer::Lost => {}
        }
    }
    Some(pairs)
}

/// Returns the operations with an element of its own for each put. Each take of an element must be in `pairs`.
pub(super) fn told_apart(operations: &[Placed], pairs: &[Pair]) -> Vec<Placed> {
    let puts = FxHashMap::from_iter(pairs.iter().map(|pair| (pair.take, pair.put)));
    let renamed = |&(place, transfer): &Placed| match transfer {
        Transfer::Put(_) => (place, Transfer::Put(place)),
        Transfer::Take(_) => (place, Transfer::Take(puts[&place])),
        Transfer::Empty | Transfer::Lost => (place, transfer),
    };
    operations.iter().map(renamed).collect()
}
