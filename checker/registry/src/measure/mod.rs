//! Measurements of protocols: how fast a protocol is and what it costs. The results are estimates from
//! simulations, and not proofs.
//!
//! A protocol declares [`Experiment`]s. Each is a simulation with parameters. One run takes all random
//! decisions from a generator, and returns a number for each [`Quantity`]. [`measure`] makes many runs on all
//! cores, and estimates the means. Equal seeds give equal results on any number of threads.

mod estimate;
mod runs;
mod settings;
mod tables_from_papers;

pub use estimate::Estimate;
pub use fastrand::Rng;
pub use runs::{Measured, Plan, measure, measure_each};
pub use settings::{Parameter, Settings, WrongSetting, settings};
pub use tables_from_papers::{Case, Published, agrees, cases, published};

/// A simulation that measures quantities of a protocol.
pub trait Experiment: Send + Sync {
    /// Returns the name of the experiment on the command line.
    fn name(&self) -> &'static str;
    /// Returns a sentence that says which question the experiment answers.
    fn summary(&self) -> &'static str;
    /// Describes what is simulated and how it is counted, in enough detail for others to repeat the
    /// experiment.
    fn method(&self) -> &'static str;
    /// Returns the parameters that users can change with `--set`.
    fn parameters(&self) -> &'static [Parameter];
    /// Returns the quantities that each run measures.
    fn quantities(&self) -> &'static [Quantity];
    /// Describes the curve that each run returns.
    fn curve(&self) -> Curve;
    /// Simulates the protocol once. Equal settings and equal random numbers give an equal sample. A run that
    /// may take long calls `is_over` from time to time, and returns `None` as soon as `is_over` returns true.
    fn run(
        &self,
        settings: &Settings,
        random: &mut Rng,
        is_over: &dyn Fn() -> bool,
    ) -> Option<Sample>;

    /// Checks whether these settings are possible together.
    ///
    /// # Errors
    /// The reason why they are impossible, as a sentence for users.
    fn validate(&self, settings: &Settings) -> Result<(), String> {
        let _ = settings;
        Ok(())
    }

    /// Returns tables from papers that this experiment can reproduce.
    fn published(&self) -> &'static [Published] {
        &[]
    }
}

/// A quantity that an experiment measures. Each run returns one number for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quantity {
    /// Name of the quantity in one or two words.
    pub name: &'static str,
    /// Unit of the quantity, such as "ms"; empty for a share or a plain number.
    pub unit: &'static str,
    /// Text for users that says what the quantity means.
    pub summary: &'static str,
}

/// Description of the curve that a run returns: a share, from 0 to 1, that grows over time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Curve {
    /// Text for users that says what the curve shows a share of, such as "sites that have the update".
    pub share: &'static str,
    /// Unit of time.
    pub unit: &'static str,
    /// Time between two points of the curve, in units of `unit`.
    pub step: u32,
}

/// Result of one run.
#[derive(Clone, Debug, PartialEq)]
pub struct Sample {
    /// Number for each quantity, in the order of [`Experiment::quantities`].
    pub values: Vec<f64>,
    /// Share at each point in time, starting at time 0. After the last point, the share does not change any
    /// more.
    pub curve: Vec<f64>,
}
