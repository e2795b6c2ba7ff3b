//! The times at which some element is certainly present.

use std::collections::BTreeMap;

/// Open intervals of time that do not overlap, as a map from their beginnings to their ends.
#[derive(Default)]
pub(super) struct Presence(BTreeMap<u64, u64>);

impl Presence {
    /// Adds the times between `from` and `to`, without these two.
    pub(super) fn add(&mut self, from: u64, mut to: u64) {
        let (begin, end) = self.around(from).unwrap_or((from, from));
        if to <= end || to <= from {
            return;
        }
        for (_, end) in self.0.extract_if(begin..to, |_, _| true) {
            to = to.max(end);
        }
        self.0.insert(begin, to);
    }

    /// Returns the first time from `time` on at which no element is present.
    pub(super) fn first_gap(&self, time: u64) -> u64 {
        self.around(time).map_or(time, |(_, end)| end)
    }

    /// Returns the last time up to `time` at which no element is present.
    pub(super) fn last_gap(&self, time: u64) -> u64 {
        self.around(time).map_or(time, |(begin, _)| begin)
    }

    /// Iterates over the times at which a gap ends.
    pub(super) fn beginnings(&self) -> impl Iterator<Item = u64> {
        self.0.keys().copied()
    }

    fn around(&self, time: u64) -> Option<(u64, u64)> {
        let (&begin, &end) = self.0.range(..time).next_back()?;
        (time < end).then_some((begin, end))
    }
}
