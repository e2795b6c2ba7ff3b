//! The arguments of the commands for protocols. Their doc comments are the texts of `--help`.

mod list;
mod liveness;
mod replay;
mod scale;
mod simulate;

use std::path::PathBuf;

use checker::Engine;
use clap::Args;

use crate::shared::args::{
    AdapterArgs, InstanceArgs, KitArg, MemoryArg, OutputArg, ReportArgs, SkipArg, ThreadsArg,
    TimeArg, engine_help, parse_bound, parse_positive,
};

pub(crate) use list::ListArgs;
pub(crate) use liveness::{FromArg, LivenessArgs};
#[cfg(feature = "record")]
pub(crate) use replay::RecordingArgs;
pub(crate) use replay::ReplayArgs;
pub(crate) use scale::ScaleArgs;
pub(crate) use simulate::SimulateArgs;

#[derive(Debug, Args)]
#[command(mut_arg("scope", |arg| arg.help(
    "The scope to explore, which is a finite instance of the protocol. `all` explores every scope, each for at \
     most a minute unless --time-limit is given [default: the scope of the bug, or `default`]"
)))]
/// The arguments of `check`.
pub(crate) struct CheckArgs {
    /// A protocol from `list`, or a design such as lock.py. For your own code, name an adapter behind `--` instead
    #[arg(required_unless_present = "command")]
    pub(crate) protocol: Option<String>,
    #[command(flatten)]
    pub(crate) instance: InstanceArgs,
    /// Allow any number of crashes, duplicates, heartbeats and retries; servers, terms and commands stay bounded
    #[arg(long)]
    pub(crate) unbounded_faults: bool,
    #[arg(long, value_name = "ENGINE", default_value = Engine::Quorate.name(), help = engine_help())]
    pub(crate) engine: String,
    #[command(flatten)]
    pub(crate) threads: ThreadsArg,
    /// Stop after this many distinct states
    #[arg(long, value_name = "N", value_parser = parse_positive)]
    pub(crate) max_states: Option<u64>,
    /// Explore only paths of at most this many steps
    #[arg(long, value_name = "N")]
    pub(crate) max_depth: Option<u32>,
    #[command(flatten)]
    pub(crate) time: TimeArg,
    #[command(flatten)]
    pub(crate) memory: MemoryArg,
    /// Continue after the first violation
    #[arg(long)]
    pub(crate) keep_going: bool,
    /// Compare whole states instead of their fingerprints, so that no state is missed because of equal
    /// fingerprints; this takes more time and memory
    #[arg(long)]
    pub(crate) exact: bool,
    /// Show how often each kind of event fired, and which kinds never did
    #[arg(long)]
    pub(crate) coverage: bool,
    /// Show a row for each property, and all numbers of the search
    #[arg(long, short)]
    pub(crate) verbose: bool,
    /// Switch off symmetry reduction, which skips a state if it differs from an explored one only
    /// in the names of interchangeable actors
    #[arg(long)]
    pub(crate) no_symmetry: bool,
    /// Seed for the engines that walk at random, and for the random runs of real code [default: 0]
    #[arg(long, value_name = "N")]
    pub(crate) seed: Option<u64>,
    /// Show a path that reaches this `sometimes` property or question of `compare`, or violates this invariant
    #[arg(long, value_name = "PROPERTY")]
    pub(crate) example: Option<String>,
    /// Write the counterexample, or the path of --example, to this file; `replay` can execute it again
    #[arg(long, value_name = "FILE")]
    pub(crate) save: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) reports: ReportArgs,
    #[command(flatten)]
    pub(crate) output: OutputArg,
    #[command(flatten, next_help_heading = "Large searches")]
    pub(crate) scale: ScaleArgs,
    #[command(flatten, next_help_heading = "Liveness")]
    pub(crate) liveness: LivenessArgs,
    #[command(flatten, next_help_heading = "Your own code")]
    pub(crate) skip: SkipArg,
    #[command(flatten)]
    pub(crate) adapter: AdapterArgs,
    #[command(flatten)]
    pub(crate) kit: KitArg,
}

#[derive(Debug, Args)]
#[command(mut_arg("time_limit", |arg| arg.help(
    "Stop exploring a scope after this time, for example 60s or 5min [default: a minute]"
)))]
/// The arguments of `compare`.
pub(crate) struct CompareArgs {
    /// The protocol to check; `list` shows all protocols
    pub(crate) protocol: String,
    /// The scopes to compare; each becomes a column of the table, in this order
    #[arg(required = true, value_name = "SCOPE")]
    pub(crate) scopes: Vec<String>,
    /// Change one bound of every scope; can be repeated
    #[arg(long, value_name = "BOUND=VALUE", value_parser = parse_bound, value_delimiter = ',')]
    pub(crate) set: Vec<(String, String)>,
    #[command(flatten)]
    pub(crate) time: TimeArg,
    #[command(flatten)]
    pub(crate) memory: MemoryArg,
    #[command(flatten)]
    pub(crate) reports: ReportArgs,
    #[command(flatten)]
    pub(crate) output: OutputArg,
}

#[derive(Debug, Args)]
#[command(mut_arg("time_limit", |arg| arg.help(
    "Stop after this time, for example 60s or 5min [default: a minute]"
)))]
/// The arguments of `measure`.
pub(crate) struct MeasureArgs {
    /// The protocol to simulate; `list` shows all protocols
    pub(crate) protocol: String,
    /// The experiment to run; `list PROTOCOL` shows all of them [default: the first one]
    pub(crate) experiment: Option<String>,
    /// Set a parameter to one or more values, as in `k=3`, `k=1,2,5` or `k=1-5`; can be repeated
    #[arg(long, value_name = "PARAMETER=VALUE", value_parser = parse_bound)]
    pub(crate) set: Vec<(String, String)>,
    /// Repeat the measurements of published papers, and compare the results with theirs
    #[arg(long, conflicts_with = "set")]
    pub(crate) published: bool,
    /// Number of runs for each combination of parameters
    #[arg(long, value_name = "N", default_value_t = 1000, value_parser = clap::value_parser!(u32).range(1..=10_000_000))]
    pub(crate) runs: u32,
    /// Seed for random numbers; the same seed gives the same runs
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub(crate) seed: u64,
    #[command(flatten)]
    pub(crate) threads: ThreadsArg,
    #[command(flatten)]
    pub(crate) time: TimeArg,
    #[command(flatten)]
    pub(crate) reports: ReportArgs,
    #[command(flatten)]
    pub(crate) output: OutputArg,
}
