//! Counts of events for the coverage report, in a form that a checkpoint stores and that processes exchange.

use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use super::definitions::Translation;
use crate::search::spaces::interned::machines::actor_system_interface::{Input, Number};
use crate::search::spaces::interned::tables::local_transitions::NONE;
use crate::search::spaces::interned::worker::Worker;

/// A local state and an input to it. The loss of a message has [`NONE`] in place of a local state.
type Counted = (Number, Input<Number>);

/// How often each event has happened. The second number counts deliveries of which the network kept a copy, the first
/// one all others.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct EventCounts(Vec<(Counted, [u64; 2])>);

impl EventCounts {
    pub(crate) fn add(&mut self, other: &EventCounts) {
        let mut sums: FxHashMap<_, [u64; 2]> = FxHashMap::default();
        for (event, [plain, copied]) in self.0.iter().chain(&other.0) {
            let sum = sums.entry(*event).or_default();
            *sum = [sum[0] + plain, sum[1] + copied];
        }
        self.0 = sums.into_iter().collect();
    }
}

impl Worker<'_> {
    /// Returns the events that this thread has counted, and begins to count from zero.
    pub(crate) fn take_counts(&mut self) -> EventCounts {
        let outcomes = &self.space.tables.outcomes;
        let taken = (0..).zip(std::mem::take(&mut self.taken));
        let taken = taken.filter(|(_, times)| *times != [0; 2]).map(|(outcome, times)| {
            let transition = outcomes.transition(outcome);
            ((transition.before, transition.input), times)
        });
        let lost = self.dropped.drain();
        let lost = lost.map(|(message, times)| ((NONE, Input::Message(message)), [times, 0]));
        EventCounts(taken.chain(lost).collect())
    }

    /// Adds events to those that this thread has counted. `numbers` translates their component numbers; `None` if
    /// these are the numbers of this search.
    pub(crate) fn add_counts(&mut self, counts: &EventCounts, numbers: Option<&Translation>) {
        for &((local, input), [plain, copied]) in &counts.0 {
            let input = numbers.map_or(input, |numbers| numbers.input(input));
            if let (NONE, Input::Message(message)) = (local, input) {
                *self.dropped.entry(message).or_default() += plain;
                continue;
            }
            let local = numbers.map_or(local, |numbers| numbers.local(local));
            let outcome = self.space.outcome(local, input) as usize;
            self.taken.resize(self.taken.len().max(outcome + 1), [0; 2]);
            self.taken[outcome][0] += plain;
            self.taken[outcome][1] += copied;
        }
    }
}
