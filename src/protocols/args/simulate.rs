//! The arguments of `simulate`.

use std::path::PathBuf;

use clap::Args;

use crate::shared::args::{
    AdapterArgs, KitArg, MemoryArg, OutputArg, ReportArgs, SkipArg, ThreadsArg, TimeArg,
    parse_bound, parse_positive,
};

#[derive(Debug, Args)]
#[command(mut_arg("time_limit", |arg| arg.help(
    "Stop after this time, for example 60s or 8h [default: 30s, or none with --runs or --run]"
)))]
/// The arguments of `simulate`.
pub(crate) struct SimulateArgs {
    /// A protocol from `list`, or a design such as lock.py. For your own code, name an adapter behind `--` instead
    #[arg(required_unless_present = "command", conflicts_with_all = ["command", "skip", "export", "transcript"])]
    pub(crate) protocol: Option<String>,
    /// Pin one bound, which is otherwise drawn at random; can be repeated
    #[arg(long, value_name = "BOUND=VALUE", value_parser = parse_bound, value_delimiter = ',')]
    pub(crate) set: Vec<(String, String)>,
    /// Switch on a seeded bug, of which the search knows nothing
    #[arg(long, value_name = "BUG")]
    pub(crate) bug: Option<String>,
    #[command(flatten)]
    pub(crate) time: TimeArg,
    /// Stop after this many runs, for the same result on every machine
    #[arg(long, value_name = "N", value_parser = parse_positive)]
    pub(crate) runs: Option<u64>,
    /// Seed for random numbers; the same seed gives the same runs, on any number of threads
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub(crate) seed: u64,
    /// Repeat the run with this number, as a report names it
    #[arg(long, value_name = "N", value_parser = parse_positive, conflicts_with = "runs")]
    pub(crate) run: Option<u64>,
    #[command(flatten)]
    pub(crate) threads: ThreadsArg,
    #[command(flatten)]
    pub(crate) memory: MemoryArg,
    /// Write the counterexample to this file; `replay` can execute it again
    #[arg(long, value_name = "FILE")]
    pub(crate) save: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) reports: ReportArgs,
    #[command(flatten)]
    pub(crate) output: OutputArg,
    #[command(flatten, next_help_heading = "Your own code")]
    pub(crate) skip: SkipArg,
    #[command(flatten)]
    pub(crate) adapter: AdapterArgs,
    #[command(flatten)]
    pub(crate) kit: KitArg,
}
