//! The choices of a user.

use std::time::Duration;

use checker::Options;

/// Seed and limits of a simulation.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Settings {
    /// With the same seed and pinned bounds, runs with the same number are equal, on any number of threads.
    pub seed: u64,
    /// Number of threads; by default, one for each core.
    pub threads: usize,
    /// Limit on time; by default, 30 seconds. Shrinking may take half a second longer. A pass needs all
    /// [`runs`](Settings::runs) to end within it, or else the first 300.
    pub time: Option<Duration>,
    /// Limit on the memory of the process, in bytes.
    pub memory: Option<u64>,
    /// Limit on the number of runs.
    pub runs: Option<u64>,
    /// Repeats the run with this number, from 1, and the few before it from whose states it may go on.
    pub run: Option<u64>,
    /// The strategies among which each run draws; empty for the usual mix. Only benchmarks change them.
    #[doc(hidden)]
    pub strategies: Vec<Strategy>,
    /// Whether a finding is shrunk. Only benchmarks change this.
    #[doc(hidden)]
    pub shrinks: bool,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            seed: 0,
            threads: Options::default().threads,
            time: Some(Duration::from_secs(30)),
            memory: None,
            runs: None,
            run: None,
            strategies: Vec::new(),
            shrinks: true,
        }
    }
}

impl Settings {
    /// Returns the settings for the runs with which `check --scope all` ends. `None` if a protocol's hints name no harms,
    /// because it may then be unfit for bounds outside of its scopes.
    #[doc(hidden)]
    pub fn after_scopes(protocol: &dyn registry::Listed) -> Option<Settings> {
        (!protocol.simulation_hints().harms.is_empty()).then(|| Settings::with_runs(30_000))
    }

    /// Returns settings for a test: this many runs and no limit on time, so that a slow machine has the same result.
    pub fn with_runs(runs: u64) -> Settings {
        Settings { runs: Some(runs), time: None, ..Settings::default() }
    }
}

/// The way in which a run chooses its events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Strategy {
    /// All events are equally likely.
    Uniform,
    /// Each kind of event gets a weight of its own, and single messages are late.
    Swarm,
    /// Like `Swarm`, but in phases, each of which stalls some links and slows some timers.
    Partitions,
    /// Links have priorities, which change at random points, in the manner of PCT.
    Priorities,
    /// The run goes on from a state in which an earlier run did something rare.
    Restart,
    /// One server after the other stands for election, and leads some of the others for a few messages.
    Reigns,
}

impl Strategy {
    /// The strategies with their shares of the runs, for a model and for real code. In real code, a return to a rare state
    /// costs as much as the way there.
    const SHARES: [(Strategy, [usize; 2]); 6] = [
        (Self::Uniform, [1, 1]),
        (Self::Swarm, [1, 1]),
        (Self::Priorities, [1, 1]),
        (Self::Partitions, [3, 1]),
        (Self::Restart, [5, 1]),
        (Self::Reigns, [9, 20]),
    ];

    /// Returns all strategies, each as often as its share.
    pub(crate) fn mix(is_slow: bool) -> Vec<Strategy> {
        Self::SHARES
            .iter()
            .flat_map(|(strategy, shares)| vec![*strategy; shares[usize::from(is_slow)]])
            .collect()
    }

    /// Returns the name in reports.
    pub fn name(self) -> &'static str {
        match self {
            Strategy::Uniform => "uniform",
            Strategy::Swarm => "swarm",
            Strategy::Partitions => "partitions",
            Strategy::Priorities => "priorities",
            Strategy::Restart => "rare-states",
            Strategy::Reigns => "reigns",
        }
    }
}
