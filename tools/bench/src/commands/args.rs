//! The arguments of the comparisons, and of the hidden verbs `workload` and `judge`, which they run.

use std::path::PathBuf;

use checker::Engine;
use clap::Args;
use clap::builder::ArgPredicate;

use quorate::shared::args::{
    MemoryArg, OutputArg, ThreadsArg, TimeArg, engine_help, parse_bound, parse_positive,
};

/// The options that choose the comparisons.
#[derive(Debug, Args)]
#[command(mut_arg("time_limit", |arg| arg.default_value("20s").help(
    "Stop a checker of histories that needs more time than this for a comparison"
)))]
#[command(mut_arg("time_limit", |arg| arg.default_value_if("tlc", ArgPredicate::IsPresent, "10min")))]
#[command(mut_arg("memory_limit", |arg| arg.help(
    "Stop a checker of histories that uses more memory than this [default: 4GiB, or three quarters of the available memory if \
     that is less]"
)))]
#[command(mut_arg("threads", |arg| arg.help("Worker threads of each engine [default: one per core]")))]
#[command(group(clap::ArgGroup::new("peer").args(["protocol", "simulation"]).multiple(true)))]
pub(crate) struct BenchArgs {
    /// Run only this comparison, which is one of those listed below; can be repeated
    #[arg(long, value_name = "LINE", conflicts_with_all = ["protocol", "scope", "threads"])]
    pub(crate) only: Vec<String>,
    /// Run each comparison once, with a small model or history. This shows whether the comparisons work, but
    /// the runs are too short to measure speed
    #[arg(long, conflicts_with_all = ["protocol", "scope", "threads"])]
    pub(crate) quick: bool,
    /// Compare linearizability checkers on all recordings in this directory
    #[arg(long, value_name = "DIR", conflicts_with_all = ["only", "quick", "protocol", "scope", "threads"])]
    pub(crate) histories: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) time: TimeArg,
    #[command(flatten)]
    pub(crate) memory: MemoryArg,
    /// Explore this protocol with each exhaustive engine, and compare their time and memory
    #[arg(long, value_name = "PROTOCOL")]
    pub(crate) protocol: Option<String>,
    /// The scope of the protocol [default: `default`]
    #[arg(long, value_name = "SCOPE")]
    pub(crate) scope: Option<String>,
    /// Check the protocol in memory, with a checkpoint, on disk with a tenth of the memory (or with --memory-limit),
    /// and in two processes, and compare these ways
    #[arg(long, requires = "protocol", conflicts_with = "threads", group = "single")]
    pub(crate) scale: bool,
    /// Let `simulate`, uniform walks and stateright's simulation look for each seeded bug of all protocols, or of
    /// --protocol, with --runs seeds of --time-limit each
    #[arg(long, conflicts_with_all = ["only", "quick", "histories", "scope", "scale", "unbounded_faults"])]
    pub(crate) simulation: bool,
    /// Measure the check of isolation levels: without times beside commit order, and weak levels on a large history
    #[arg(long, conflicts_with_all = ["only", "histories", "protocol", "scope", "threads", "simulation"])]
    #[arg(conflicts_with_all = ["time_limit", "memory_limit"])]
    pub(crate) isolation: bool,
    /// Measure `record --deterministic` with each installed server, in virtual seconds for a second of CPU
    #[arg(long, conflicts_with_all = ["only", "histories", "peer", "scope", "threads", "isolation", "tlc"])]
    #[arg(conflicts_with_all = ["time_limit", "memory_limit"])]
    pub(crate) deterministic: bool,
    /// Compare with the TLC in this tla2tools.jar, on mirrors of the models in TLA+; needs `java`. Here, --only names
    /// a mirror, and --time-limit ends each run, by default after 10min
    #[arg(long, value_name = "JAR", conflicts_with_all = ["peer", "single", "histories", "isolation", "scope"])]
    #[arg(conflicts_with_all = ["threads", "memory_limit", "set", "alone", "no_symmetry", "max_states"])]
    pub(crate) tlc: Option<PathBuf>,
    /// Measure `check --unbounded-faults` with these arguments, which spaces separate, beside the bounded search of
    /// --protocol; can be repeated
    #[arg(
        long,
        value_name = "ARGUMENTS",
        allow_hyphen_values = true,
        requires = "protocol",
        group = "single"
    )]
    #[arg(conflicts_with_all = ["threads", "set", "time_limit", "memory_limit"])]
    pub(crate) unbounded_faults: Vec<String>,
    /// With --simulation, let only `simulate` look for the bugs, which takes minutes instead of hours
    #[arg(long, requires = "simulation")]
    pub(crate) alone: bool,
    /// With --scale, change one bound of the scope, and with a command, one of your code; can be repeated
    #[arg(long, value_name = "BOUND=VALUE", value_parser = parse_bound, requires = "single")]
    pub(crate) set: Vec<(String, String)>,
    /// With --scale, explore every state
    #[arg(long, requires = "scale")]
    pub(crate) no_symmetry: bool,
    #[command(flatten)]
    pub(crate) threads: ThreadsArg,
    /// Number of runs of each engine or checker; the results are the medians of these runs [default: 5, or 3 with
    /// --scale, --tlc or a command]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1000))]
    pub(crate) runs: Option<u32>,
    #[command(flatten)]
    pub(crate) output: OutputArg,
    /// With a command, end both searches after this many distinct states [default: 10000000]
    #[arg(long, value_name = "N", value_parser = parse_positive, requires = "command")]
    pub(crate) max_states: Option<u64>,
    /// An adapter, whose check is compared with that of --protocol, or with --simulation, its simulation with a bare loop
    #[arg(last = true, value_name = "COMMAND", requires = "peer", group = "single")]
    pub(crate) command: Vec<std::ffi::OsString>,
}

/// The arguments of `workload`.
#[derive(Debug, Args)]
pub(crate) struct WorkloadArgs {
    /// Name of the model in the benchmark suite
    pub(crate) model: String,
    /// Size of the model, such as the number of clients; the suite defines what is counted
    #[arg(long, value_name = "N", default_value_t = 1)]
    pub(crate) size: u8,
    #[arg(long, value_name = "ENGINE", default_value = Engine::Quorate.name(), help = engine_help())]
    #[arg(value_parser = |name: &str| name.parse::<Engine>().map_err(|_| "there is no such engine"))]
    pub(crate) engine: Engine,
    #[command(flatten)]
    pub(crate) threads: ThreadsArg,
    /// Stop after this many distinct states
    #[arg(long, value_name = "N", value_parser = parse_positive)]
    pub(crate) max_states: Option<u64>,
    #[command(flatten)]
    pub(crate) output: OutputArg,
}

/// The arguments of `judge`.
#[derive(Debug, Args)]
#[command(mut_arg("time_limit", |arg| arg.default_value("20s").help("Stop after this time")))]
#[command(mut_arg("memory_limit", |arg| arg.default_value("4GiB").help(
    "Stop when the process uses this much memory"
)))]
pub(crate) struct JudgeArgs {
    /// Name of the comparison in the benchmark suite; its generated history is judged
    #[arg(required_unless_present = "histories")]
    pub(crate) line: Option<String>,
    /// Judge the small history that `bench --quick` uses
    #[arg(long)]
    pub(crate) quick: bool,
    /// Judge the recordings in this directory, instead of a history of the suite
    #[arg(long, value_name = "DIR", conflicts_with_all = ["line", "quick"])]
    pub(crate) histories: Option<PathBuf>,
    /// Name of the judge, which is a program that checks linearizability
    #[arg(long, value_name = "JUDGE")]
    pub(crate) by: String,
    #[command(flatten)]
    pub(crate) time: TimeArg,
    #[command(flatten)]
    pub(crate) memory: MemoryArg,
    #[command(flatten)]
    pub(crate) output: OutputArg,
}
