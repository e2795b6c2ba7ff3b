//! Fits the runs of a search to the user's test.

use fastrand::Rng;

use super::recipe::Recipe;
use super::test_suite::TestSuite;
use crate::workload::pick;
use crate::{PlannedFault, Schedule};

/// Numbers of commands that run beside each other. Each is a process, which costs far more than a client.
const LANES: [usize; 4] = [1, 2, 2, 4];

impl Recipe {
    /// Returns the first run of a search, which shows how the test behaves without faults.
    pub(super) fn without_any_fault(mut self) -> Recipe {
        self.schedule = Schedule::default();
        if self.test.as_ref().is_some_and(|test| !test.fills_the_run()) {
            self.duration_ms = 0;
        }
        self
    }

    /// Draws the commands. Unless the user has set them, also draws their number, and lets faults last as long as they do.
    pub(super) fn draw_test(
        &mut self,
        suite: &TestSuite,
        is_first: bool,
        [draws_lanes, draws_length]: [bool; 2],
        random: &mut Rng,
    ) {
        let test = suite.draw(is_first, random);
        if !test.fills_the_run() {
            self.clients = 1;
            let length_ms = suite.length_ms.filter(|_| draws_length).unwrap_or(0);
            self.duration_ms = self.duration_ms.max(length_ms.try_into().unwrap_or(u32::MAX));
        } else if draws_lanes {
            self.clients = pick(random, &LANES);
        }
        self.test = Some(test);
    }

    /// Moves all faults, so that the first one falls anywhere into a test that is much shorter than the run.
    pub(super) fn aim_at_short_test(&mut self, suite: &TestSuite, random: &mut Rng) {
        let Some(test) = self.test.as_ref().filter(|test| !test.fills_the_run()) else { return };
        let (Some(length_ms), Some(first)) = (suite.length_ms, self.schedule.faults().first())
        else {
            return;
        };
        // A final test also shows what faults do after the end of the test.
        let window_ms = if test.last.is_empty() { length_ms } else { 2 * length_ms };
        if 2 * window_ms < self.end() {
            let (old, new) = (first.at_ms, random.u64(..=window_ms));
            let moved =
                |step: &PlannedFault| PlannedFault { at_ms: step.at_ms - old + new, ..*step };
            self.schedule = self.schedule.faults().iter().map(moved).collect();
        }
    }
}
