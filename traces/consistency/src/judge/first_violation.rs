//! Finds the first return in a recording that no order explains.
//!
//! The recording is *cut* after a return: later calls are left out, and operations that return later become
//! pending. This is the recording as it was at that moment. If a cut has no order, no later cut has one, so a
//! binary search finds the first.

use std::time::{Duration, Instant};

use base::sort::SharedSort;
use history::{History, Operation, Outcome, Value};
use rustc_hash::FxHashSet;

use super::{Answer, Judge, JudgeOptions};
use linearize::{Contradiction, Level, Limits};

/// Returns the index of the first operation whose return leaves no order, among the operations on the keys of
/// `contradiction`. Returns `None` if `time` was too short to find it.
pub fn first_violation(
    object: &dyn Judge,
    history: &History,
    contradiction: &Contradiction,
    time: Duration,
    options: &JudgeOptions<'_>,
) -> Option<u32> {
    if options.stops(history).is_some() {
        return None;
    }
    let began = Instant::now();
    let of = |place: u32| &history.operations[place as usize];
    let keys: FxHashSet<_> = contradiction.members.iter().map(|&place| of(place).key).collect();
    let all = 0..history.operations.len() as u32;
    let places: Vec<u32> = all.filter(|&place| keys.contains(&of(place).key)).collect();
    let mut returns: Vec<(u64, u32)> = places.iter().map(|&p| (of(p).end(), p)).collect();
    returns.retain(|&(_, place)| of(place).outcome != Outcome::Pending);
    // The places are in their order already, and the sort keeps it among equal times.
    returns.sort_by_number(|(time, _)| *time);
    let mut cut = history.part(&[]);
    let mut is_violated = |last: (u64, u32)| {
        let limits =
            Limits { time: Some(time.checked_sub(began.elapsed())?), ..options.limits.clone() };
        cut.operations.clear();
        cut.operations.extend(cut_after(history, &places, last).map(|(_, operation)| operation));
        let options = JudgeOptions { level: Level::Linearizable, limits: &limits, ..*options };
        match object.decide(&cut, &options).ok()?.answer {
            Answer::NotLinearizable(_) => Some(true),
            Answer::Linearizable(_) | Answer::Weakened => Some(false),
            _ => None,
        }
    };
    // Tries the last suspect and the return before it first, because an engine has usually stopped there.
    let suspects = contradiction.suspects.iter().map(|&place| (of(place).end(), place));
    let suspect = suspects.filter_map(|suspect| returns.binary_search(&suspect).ok()).max();
    let mut likely = suspect.into_iter().flat_map(|suspect| [suspect, suspect.saturating_sub(1)]);
    let (mut low, mut high) = (0, returns.len().checked_sub(1)?);
    while low < high {
        let next = likely.find(|next| (low..high).contains(next)).unwrap_or(low.midpoint(high));
        if is_violated(returns[next])? {
            high = next;
        } else {
            low = next + 1;
        }
    }
    Some(returns[high].1)
}

/// Returns the operations at `places` as they were right after a return, each with its index. `last` has the time of
/// this return, and the index of its operation.
pub(super) fn cut_after<'a>(
    history: &'a History,
    places: &'a [u32],
    last: (u64, u32),
) -> impl Iterator<Item = (u32, Operation)> + 'a {
    let all = places.iter().map(|&place| (place, history.operations[place as usize]));
    all.filter(move |(_, one)| one.call <= last.0).map(move |(place, one)| {
        let pending =
            Operation { outcome: Outcome::Pending, result: Value::Nil, version: None, ..one };
        (place, if (one.end(), place) <= last { one } else { pending })
    })
}
