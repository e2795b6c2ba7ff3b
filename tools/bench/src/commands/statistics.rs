//! Summarises measurements: medians with the smallest and the largest value, and ratios between competitors.

use super::process::{NoMeasurement, Run, RunResult};
use super::tasks::{Competitor, Task};
use quorate::shared::runtime::error::Exit;

/// A comparison with its measurements: one row for each engine or judge.
pub(super) struct Comparison {
    pub(super) task: Task,
    pub(super) rows: Vec<Row>,
}

/// The measurements of one competitor, which is an engine or a judge.
pub(super) struct Row {
    pub(super) competitor: Competitor,
    /// The completed runs, one for each round.
    pub(super) runs: Vec<Run>,
    /// The reason why there are no more runs, if some are missing.
    pub(super) missing: Option<NoMeasurement>,
}

/// Median of some numbers, with the smallest and the largest of them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Spread {
    pub(super) median: f64,
    pub(super) least: f64,
    pub(super) most: f64,
}

impl Spread {
    /// Computes the median and the extremes, or returns `None` if there are no numbers. For an even count,
    /// the median is the mean of the two middle numbers.
    pub(super) fn of(numbers: impl IntoIterator<Item = f64>) -> Option<Spread> {
        let mut numbers: Vec<f64> = numbers.into_iter().collect();
        numbers.sort_by(f64::total_cmp);
        let last = numbers.len().checked_sub(1)?;
        let median = (numbers[last / 2] + numbers[numbers.len() / 2]) / 2.0;
        Some(Spread { median, least: numbers[0], most: numbers[last] })
    }
}

impl Row {
    pub(super) fn new(competitor: Competitor) -> Row {
        Row { competitor, runs: Vec::new(), missing: None }
    }

    /// Returns the result of the first completed run. [`Comparison::agrees`] finds out whether all runs have
    /// this result.
    pub(super) fn found(&self) -> Option<RunResult> {
        self.runs.first().map(|run| run.found)
    }

    pub(super) fn seconds(&self) -> Option<Spread> {
        Spread::of(self.runs.iter().map(|run| run.seconds))
    }

    /// Returns the number of states or operations per second.
    pub(super) fn rate(&self) -> Option<Spread> {
        Spread::of(self.runs.iter().map(Run::rate))
    }

    pub(super) fn bytes(&self) -> Option<Spread> {
        Spread::of(self.runs.iter().map(|run| run.bytes))
    }

    pub(super) fn bytes_per_state(&self) -> Option<Spread> {
        Spread::of(self.runs.iter().map(Run::bytes_per_state))
    }
}

impl Comparison {
    /// Returns the number of rounds that all competitors completed. Competitors that failed or were stopped
    /// at a limit are ignored.
    pub(super) fn rounds(&self) -> usize {
        let sound = self.rows.iter().filter(|row| row.missing.is_none());
        sound.map(|row| row.runs.len()).min().unwrap_or(0)
    }

    /// Whether all runs of all competitors had the same result: the same number of states, or the same
    /// verdicts.
    pub(super) fn agrees(&self) -> bool {
        let mut all = self.rows.iter().flat_map(|row| &row.runs).map(|run| run.found);
        let first = all.next();
        all.all(|found| Some(found) == first)
    }

    /// A competitor that reaches a limit is measured as slower than that, but one that fails is not measured at all.
    pub(super) fn exit(&self) -> Exit {
        let has_failed = |row: &Row| matches!(row.missing, Some(NoMeasurement::Failed(_)));
        match self.agrees() {
            false => Exit::Violated,
            true if self.rows.iter().any(has_failed) => Exit::Inconclusive,
            true => Exit::Holds,
        }
    }

    /// For a competitor that was stopped at a limit, returns the time until it was stopped, as a multiple of
    /// the median time of the first competitor. The real ratio is larger. Returns `None` for any other
    /// competitor.
    pub(super) fn more_than(&self, row: &Row) -> Option<f64> {
        let Some(NoMeasurement::Unfinished { seconds, .. }) = row.missing else { return None };
        let first = self.rows.first()?.seconds()?;
        Some(seconds / first.median.max(1e-6))
    }

    /// Returns the time of a competitor as a multiple of the time of the first one.
    pub(super) fn time_ratio(&self, row: &Row) -> Option<Spread> {
        self.ratio(row, |run| run.seconds.max(1e-6))
    }

    /// Returns the memory of a competitor as a multiple of the memory of the first one.
    pub(super) fn memory_ratio(&self, row: &Row) -> Option<Spread> {
        self.ratio(row, |run| run.bytes)
    }

    /// Divides the time or memory of a competitor by that of the first one; `of` reads this number from a
    /// run. Each round has its own quotient, because a disturbance of the machine affects both runs of a
    /// round. Returns `None` if the first competitor has a value of 0.
    fn ratio(&self, row: &Row, of: fn(&Run) -> f64) -> Option<Spread> {
        let rounds = self.rows.first()?.runs.iter().zip(&row.runs);
        if rounds.clone().any(|(first, _)| of(first) <= 0.0) {
            return None;
        }
        Spread::of(rounds.map(|(first, run)| of(run) / of(first)))
    }
}

#[cfg(test)]
mod tests {
    use checker::Engine;

    use super::*;
    use crate::suite::EngineSettings;

    fn row(runs: &[(f64, f64)]) -> Row {
        let found = RunResult::States(100);
        let run = |&(seconds, bytes): &(f64, f64)| Run { found, seconds, bytes };
        let engine_settings = EngineSettings::on(Engine::Quorate, 1);
        Row {
            runs: runs.iter().map(run).collect(),
            ..Row::new(Competitor::Engine(engine_settings))
        }
    }

    #[test]
    fn ratios_compare_only_runs_of_the_same_round() {
        // In the second round, the machine is three times slower than in the first one.
        let rows = vec![
            row(&[(1.0, 10.0), (3.0, 10.0), (1.0, 20.0)]),
            row(&[(4.0, 10.0), (12.0, 20.0), (5.0, 20.0)]),
            row(&[(2.0, 0.0)]),
        ];
        let comparison = Comparison { task: Task::default(), rows };
        let [first, second, third] = &comparison.rows[..] else { panic!("three rows") };
        let spread = |median, least, most| Some(Spread { median, least, most });
        assert_eq!(comparison.time_ratio(first), spread(1.0, 1.0, 1.0));
        assert_eq!(comparison.time_ratio(second), spread(4.0, 4.0, 5.0));
        assert_eq!(comparison.memory_ratio(second), spread(1.0, 1.0, 2.0));
        assert_eq!(comparison.time_ratio(third), spread(2.0, 2.0, 2.0));
        assert_eq!(second.rate(), spread(20.0, 100.0 / 12.0, 25.0));
        assert_eq!((comparison.rounds(), comparison.agrees()), (1, true));
    }

    #[test]
    fn a_stopped_run_gives_a_lower_bound_of_the_ratio() {
        let stopped = NoMeasurement::Unfinished { limit: "time".to_owned(), seconds: 20.0 };
        let rows = vec![
            row(&[(2.0, 1.0), (4.0, 1.0), (3.0, 1.0)]),
            Row { missing: Some(stopped), ..row(&[]) },
            Row { missing: Some(NoMeasurement::Failed("it fell over".to_owned())), ..row(&[]) },
        ];
        let comparison = Comparison { task: Task::default(), rows };
        let more_than = |index: usize| comparison.more_than(&comparison.rows[index]);
        assert_eq!([more_than(0), more_than(1), more_than(2)], [None, Some(20.0 / 3.0), None]);
        assert_eq!((comparison.rounds(), comparison.agrees()), (3, true));
    }

    #[test]
    fn a_competitor_that_differs_or_fails_is_no_success() {
        let mut differing = row(&[(1.0, 1.0)]);
        differing.runs[0].found = RunResult::States(99);
        let failed = Row { missing: Some(NoMeasurement::Failed(String::new())), ..row(&[]) };
        let exits = [row(&[(2.0, 1.0)]), differing, failed].map(|other| {
            Comparison { task: Task::default(), rows: vec![row(&[(1.0, 1.0)]), other] }.exit()
        });
        assert_eq!(exits, [Exit::Holds, Exit::Violated, Exit::Inconclusive]);
    }

    #[test]
    fn the_median_is_the_middle_number_or_the_mean_of_the_middle_two() {
        let median = |numbers: &[f64]| Spread::of(numbers.iter().copied()).map(|s| s.median);
        assert_eq!(median(&[3.0, 1.0, 2.0]), Some(2.0));
        assert_eq!(median(&[4.0, 1.0, 2.0, 3.0]), Some(2.5));
        assert_eq!(median(&[]), None);
    }

    #[test]
    fn a_row_without_runs_has_no_median_and_no_ratio() {
        let nothing =
            Comparison { task: Task::default(), rows: vec![row(&[]), row(&[(1.0, 1.0)])] };
        assert_eq!(nothing.rows[0].seconds(), None);
        assert_eq!(nothing.time_ratio(&nothing.rows[1]), None);
        let empty = Comparison { task: Task::default(), rows: vec![row(&[(1.0, 0.0)])] };
        assert_eq!(empty.memory_ratio(&empty.rows[0]), None);
    }
}
