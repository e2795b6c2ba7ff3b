//! Repeats an experiment many times on all cores.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, Instant};

use checker::SearchError;
use checker::search::guarded;
use rayon::prelude::*;
use rayon::{ThreadPool, ThreadPoolBuilder};

use super::estimate::Sum;
use super::{Case, Estimate, Experiment, Rng, Sample, Settings};

/// Number of runs, random seed, threads and time limit of a measurement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Plan {
    /// Number of runs to make.
    pub runs: u32,
    /// Seed of the random numbers. Equal seeds give equal runs.
    pub seed: u64,
    /// Number of threads that share the runs.
    pub threads: usize,
    /// Time at which the measurement ends, even if fewer runs than `runs` are complete; `None` for no limit.
    pub until: Option<Instant>,
}

/// Result of a measurement.
#[derive(Clone, Debug, PartialEq)]
pub struct Measured {
    /// Settings of the experiment.
    pub settings: Settings,
    /// Number of completed runs. Smaller than planned if the measurement was stopped or its time was over.
    pub runs: u32,
    /// Estimate for each quantity, in the order of [`Experiment::quantities`]; empty if no run was completed.
    pub estimates: Vec<Estimate>,
    /// Mean of the curves of all runs.
    pub curve: Vec<f64>,
}

/// Shortest useful duration of a batch of runs. Threads have to wait for each other at the end of a batch, so
/// after a shorter batch, the next one has twice as many runs.
const SHORT: Duration = Duration::from_millis(100);

/// Measures an experiment until all runs are made, the time is over, or `stop` is true. The result covers the
/// first runs in the order of their seeds, and not those that happened to end first, so that it does not
/// depend on the speed of the threads.
///
/// # Errors
/// The experiment panicked.
pub fn measure(
    experiment: &dyn Experiment,
    settings: &Settings,
    plan: &Plan,
    stop: &AtomicBool,
) -> Result<Measured, SearchError> {
    let pool = ThreadPoolBuilder::new().num_threads(plan.threads).build().ok();
    guarded(|| measured(experiment, settings, plan, stop, pool.as_ref()))
}

/// Measures an experiment with several settings, one after the other. Each case gets an equal part of the
/// remaining time.
///
/// # Errors
/// The experiment panicked.
pub fn measure_each(
    experiment: &dyn Experiment,
    cases: &[Case],
    plan: &Plan,
    stop: &AtomicBool,
) -> Result<Vec<Measured>, SearchError> {
    let each = cases.iter().enumerate().map(|(index, case)| {
        let left = (cases.len() - index) as u32;
        let until = plan.until.map(|until| {
            let now = Instant::now();
            now + until.saturating_duration_since(now) / left
        });
        measure(experiment, &case.settings, &Plan { until, ..*plan }, stop)
    });
    each.collect()
}

fn measured(
    experiment: &dyn Experiment,
    settings: &Settings,
    plan: &Plan,
    stop: &AtomicBool,
    pool: Option<&ThreadPool>,
) -> Measured {
    let is_over = || stop.load(Relaxed) || plan.until.is_some_and(|until| Instant::now() >= until);
    let run = |seed: &u64| match is_over() {
        true => None,
        false => experiment.run(settings, &mut Rng::with_seed(*seed), &is_over),
    };
    let mut seeds = Rng::with_seed(plan.seed);
    let mut sums = Sums::default();
    let mut batch = plan.threads.max(1) as u32;
    while sums.runs < plan.runs {
        let began = Instant::now();
        let size = batch.min(plan.runs - sums.runs);
        let seeds: Vec<u64> = (0..size).map(|_| seeds.u64(..)).collect();
        let work = || seeds.par_iter().map(run).collect::<Vec<_>>();
        // If no thread pool could be created for this measurement, it uses rayon's global pool.
        let samples = pool.map_or_else(work, |pool| pool.install(work));
        // Uses only the runs before the first one that was not completed. Other threads may have completed
        // later runs, but the result must not depend on their speed.
        let made = samples.into_iter().map_while(|sample| sample);
        let before = sums.runs;
        made.for_each(|sample| sums.add(&sample));
        if sums.runs - before < size {
            break;
        }
        if began.elapsed() < SHORT {
            batch = batch.saturating_mul(2);
        }
    }
    Measured {
        settings: settings.clone(),
        runs: sums.runs,
        estimates: sums.values.iter().filter_map(Sum::estimate).collect(),
        curve: sums.curve(),
    }
}

/// Sums over all completed runs, from which the means are computed.
#[derive(Default)]
struct Sums {
    runs: u32,
    values: Vec<Sum>,
    /// For each point in time, the sum of the shares in all curves that have not ended before it.
    points: Vec<f64>,
    /// For each point in time, the sum of the last shares in the curves that ended right before it. From then
    /// on, each of these curves counts with its last share.
    ended: Vec<f64>,
}

impl Sums {
    fn add(&mut self, sample: &Sample) {
        let Sample { values, curve } = sample;
        self.runs += 1;
        self.values.resize(values.len(), Sum::default());
        self.values.iter_mut().zip(values).for_each(|(sum, value)| sum.add(*value));
        let length = self.points.len().max(curve.len());
        self.points.resize(length, 0.0);
        self.ended.resize(length + 1, 0.0);
        self.points.iter_mut().zip(curve).for_each(|(sum, point)| *sum += point);
        self.ended[curve.len()] += curve.last().copied().unwrap_or(0.0);
    }

    /// Returns the mean of all curves. A curve that has ended keeps its last value.
    fn curve(&self) -> Vec<f64> {
        let mut ended = 0.0;
        let points = self.points.iter().zip(&self.ended).map(|(point, end)| {
            ended += end;
            (point + ended) / f64::from(self.runs)
        });
        points.collect()
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Curve, Parameter, Quantity};
    use super::*;

    /// Experiment that throws a die until it shows a six.
    struct Dice;

    impl Experiment for Dice {
        fn name(&self) -> &'static str {
            "dice"
        }

        fn summary(&self) -> &'static str {
            "How long does a six take?"
        }

        fn method(&self) -> &'static str {
            "one die"
        }

        fn parameters(&self) -> &'static [Parameter] {
            &[]
        }

        fn quantities(&self) -> &'static [Quantity] {
            &[Quantity { name: "throws", unit: "throws", summary: "until there is a six" }]
        }

        fn curve(&self) -> Curve {
            Curve { share: "games that are over", unit: "throw", step: 1 }
        }

        fn run(&self, _: &Settings, random: &mut Rng, _: &dyn Fn() -> bool) -> Option<Sample> {
            let throws =
                1 + std::iter::repeat_with(|| random.u8(1..=6)).take_while(|n| *n < 6).count();
            let mut curve = vec![0.0; throws];
            curve.push(1.0);
            Some(Sample { values: vec![throws as f64], curve })
        }
    }

    fn dice(runs: u32, threads: usize, until: Option<Instant>) -> Measured {
        let plan = Plan { runs, seed: 7, threads, until };
        let settings = Settings::default_of(Dice.parameters());
        measure(&Dice, &settings, &plan, &AtomicBool::new(false)).expect("no panic")
    }

    #[test]
    fn measurements_do_not_depend_on_the_number_of_threads() {
        let one = dice(10_000, 1, None);
        assert_eq!(one, dice(10_000, 3, None));
        let [throws] = one.estimates[..] else { panic!("{one:?}") };
        assert!((throws.mean - 6.0).abs() < 2.0 * throws.margin.expect("a margin"), "{throws:?}");
        // The number of throws has a standard deviation of √30, so its mean over 10,000 runs has a standard
        // error of 0.0548.
        assert!((throws.margin.expect("a margin") - 1.96 * 0.0548).abs() < 0.01, "{throws:?}");
    }

    #[test]
    fn the_curve_of_an_ended_run_keeps_its_last_value() {
        let measured = dice(10_000, 2, None);
        for (throws, share) in measured.curve.iter().enumerate().take(12) {
            let expected = 1.0 - (5.0_f64 / 6.0).powi(throws as i32);
            assert!((share - expected).abs() < 0.02, "after {throws}: {share}, not {expected}");
        }
        assert!(measured.curve.windows(2).all(|pair| pair[0] <= pair[1] + 1e-12));
        assert!((measured.curve.last().expect("a point") - 1.0).abs() < 1e-9);
    }

    #[test]
    fn a_measurement_without_time_has_no_runs() {
        let measured = dice(10, 2, Some(Instant::now()));
        assert_eq!((measured.runs, &measured.estimates[..]), (0, &[][..]));
    }
}
