//! Finds the idle elements of a stack that lost takes have to remove in every order, and the latest times for that.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use base::sort::SharedSort;

use super::segment_trees::MinimumTree;
use super::{Element, Transfers};
use crate::common::history::{Entry, PENDING};

/// Returns the put of each idle element with its deadline, which is [`PENDING`] if the element can stay.
///
/// An element lies on all that are present when it is put, and has to be removed before the first of them is gone. It
/// also has to be removed before a later operation has found nothing.
pub(super) fn deadlines(transfers: &Transfers, history: &[Entry<u32>]) -> Vec<(u32, u64)> {
    let (idle, known): (Vec<&Element>, Vec<&Element>) =
        transfers.elements.iter().partition(|element| element.is_idle());
    // The best time for a put is its call, or a moment at which another element can be taken.
    let times = idle.iter().map(|idle| idle.called).chain(known.iter().map(|known| known.wanted));
    let mut times = Vec::from_iter(times);
    times.sort_unstable();
    // The tree finds minima, so it has the complements of the deadlines.
    let latest = MinimumTree::new(first_gone(known, &times).into_iter().map(|gone| !gone));

    let mut empties =
        Vec::from_iter(transfers.found_nothing.iter().map(|&one| &history[one as usize]));
    empties.sort_by_number(|empty| empty.call);
    let ends = MinimumTree::new(empties.iter().map(|empty| empty.end));

    let deadline = |idle: &Element| {
        let from = times.partition_point(|&time| time < idle.called);
        let behind = times.partition_point(|&time| time <= idle.stored);
        let later = empties.partition_point(|empty| empty.call <= idle.stored);
        (!latest.within(from..behind)).min(ends.within(later..empties.len()))
    };
    idle.into_iter().map(|idle| (idle.put, deadline(idle))).collect()
}

/// For each of the sorted `times`, returns when the first of the elements that are certainly present then is gone.
fn first_gone(mut elements: Vec<&Element>, times: &[u64]) -> Vec<u64> {
    elements.sort_by_number(|element| element.stored);
    let (mut later, mut present) = (elements.into_iter().peekable(), BinaryHeap::new());
    let at = |&time: &u64| {
        while let Some(element) = later.next_if(|element| element.stored < time) {
            present.push(Reverse((element.gone, element.wanted)));
        }
        while present.peek().is_some_and(|Reverse((_, wanted))| *wanted <= time) {
            present.pop();
        }
        present.peek().map_or(PENDING, |Reverse((gone, _))| *gone)
    };
    times.iter().map(at).collect()
}
