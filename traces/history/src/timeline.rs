//! Converts the times of a recording to those that reports and pages show.
//!
//! Jepsen's histories are checked by the order of their lines. If the lines also have times, the axis shows these. The
//! times are made to rise strictly, so that the picture has the order that was checked.

use crate::{Clock, History};

/// Times from this number of nanoseconds on, about eleven days, are dates. Smaller ones count from the start of a test.
const LEAST_DATE: u64 = 1_000_000_000_000_000;

/// The axis of time of a recording.
pub struct Timeline {
    /// Value that is subtracted from all times.
    pub base: u64,
    /// For each position in the order of lines, its time; empty if the axis has the times that were checked.
    times: Vec<u64>,
    is_in_nanoseconds: bool,
}

impl Timeline {
    /// Returns the axis of a history.
    #[must_use]
    pub fn of(history: &History) -> Timeline {
        match rising(&history.line_times).filter(|_| history.clock == Clock::Order) {
            Some(times) => {
                let own = if times[0] < LEAST_DATE { 0 } else { times[0] };
                let base = history.run_zero.filter(|zero| *zero <= times[0]).unwrap_or(own);
                Timeline { base, times, is_in_nanoseconds: true }
            }
            None => Timeline {
                base: history.zero(),
                times: Vec::new(),
                is_in_nanoseconds: history.clock == Clock::Nanoseconds,
            },
        }
    }

    /// Returns the place on the axis for a time by the clock of the history.
    #[must_use]
    pub fn at(&self, time: u64) -> u64 {
        let recorded = usize::try_from(time).ok().and_then(|position| self.times.get(position));
        recorded.or(self.times.last()).unwrap_or(&time).saturating_sub(self.base)
    }

    /// Returns `ns`, or `index` if the axis shows only an order.
    #[must_use]
    pub fn unit(&self) -> &'static str {
        if self.is_in_nanoseconds { "ns" } else { "index" }
    }
}

/// Raises each time that is missing or too early to just after the one before it. Returns `None` if this concerns more
/// than a quarter of the times, or if they are too close for nanoseconds, because the axis would then mislead.
fn rising(recorded: &[Option<u64>]) -> Option<Vec<u64>> {
    /// A microsecond. No client is faster, so closer times have another unit.
    const LEAST_MEAN_GAP: u64 = 1_000;
    let first = *recorded.iter().flatten().next()?;
    let (mut times, mut raised) = (Vec::<u64>::with_capacity(recorded.len()), 0);
    for time in recorded {
        let least = times.last().map_or(Some(first), |last| last.checked_add(1))?;
        raised += usize::from(time.is_none_or(|time| time < least));
        times.push(time.map_or(least, |time| time.max(least)));
    }
    let is_spread = (times.last()? - first) / times.len() as u64 >= LEAST_MEAN_GAP;
    (is_spread && raised <= times.len() / 4).then_some(times)
}

#[cfg(test)]
mod tests {
    use super::rising;

    #[test]
    fn a_few_missing_or_early_times_follow_the_time_before_them() {
        let recorded = [10, 20, 15, 30, 40, 0, 50, 60].map(|ms| (ms > 0).then_some(ms * 1_000_000));
        let times = rising(&recorded).expect("times");
        assert_eq!(times[1..6], [20_000_000, 20_000_001, 30_000_000, 40_000_000, 40_000_001]);
    }

    #[test]
    fn times_that_would_mislead_are_not_used() {
        assert_eq!(rising(&[]), None);
        assert_eq!(rising(&[Some(1), Some(2), Some(3)]), None, "these are no nanoseconds");
        assert_eq!(rising(&[Some(0), Some(9_000_000), Some(5), Some(6)]), None, "several clocks");
        assert_eq!(rising(&[Some(u64::MAX - 1), None, None]), None);
    }
}
