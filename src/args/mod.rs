//! The arguments of every verb, which is a command such as `check`. Doc comments on the fields and variants of
//! these types are the help texts that `--help` prints.

mod adapter;
#[cfg(feature = "bench")]
mod bench;
#[cfg(feature = "record")]
mod credentials;
mod drive;
#[cfg(feature = "explore")]
mod explore;
mod front_page;
pub(crate) mod guesses;
mod history_conventions;
pub(crate) mod kit_layers;
mod list;
mod liveness;
mod parser_with_help_examples;
#[cfg(feature = "record")]
mod record;
mod scale;
mod shared;
mod short_help;
mod simulate;

use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use bytesize::ByteSize;
use checker::Engine;
use clap::builder::PossibleValue;
use clap::builder::styling::{AnsiColor, Styles};
use clap::{Args, Parser, Subcommand, ValueEnum};
use models::isolation;

use self::shared::{InstanceArgs, MemoryArg, OutputArg};
use crate::runtime::missing_features;

pub(crate) use adapter::{AdapterArgs, KitArg, SkeletonArgs, SkipArg};
#[cfg(feature = "bench")]
pub(crate) use bench::{BenchArgs, JudgeArgs, WorkloadArgs};
#[cfg(feature = "record")]
pub(crate) use credentials::CredentialArgs;
pub(crate) use drive::DriveArgs;
#[cfg(feature = "explore")]
pub(crate) use explore::ExploreArgs;
pub(crate) use history_conventions::{ClockArg, FailedCasArg, KeysArg, NilReadArg, PutReturnsArg};
pub(crate) use list::ListArgs;
pub(crate) use liveness::{FromArg, LivenessArgs};
pub(crate) use parser_with_help_examples::{command, parse};
#[cfg(feature = "record")]
pub(crate) use record::{
    FindingArgs, RecordArgs, all_demonstrations, all_systems, fault_names, object_names,
};
pub(crate) use scale::ScaleArgs;
pub(crate) use shared::{ReportArgs, ThreadsArg, TimeArg, limits};
pub(crate) use simulate::SimulateArgs;

/// The parsed command line: one verb with its arguments.
#[derive(Debug, Parser)]
#[command(
    name = "quorate",
    version,
    about = "Quorate is a model checker for consensus protocols and their implementations, and a checker of \
             what real clusters did.",
    styles = Styles::styled()
        .header(AnsiColor::Green.on_default().bold())
        .usage(AnsiColor::Green.on_default().bold())
        .literal(AnsiColor::Cyan.on_default().bold()),
)]
pub(crate) struct Cli {
    #[command(subcommand)]
    pub(crate) verb: Verb,
}

const EXIT_CODES: &str = "Exit codes: 0 no violation, 1 violation, 2 wrong usage or input, 3 \
                          inconclusive.";

/// A command of the program, with its arguments.
#[derive(Debug, Subcommand)]
pub(crate) enum Verb {
    /// List protocols, scopes, and seeded bugs for mutation testing
    List(ListArgs),
    /// Check invariants in every reachable state, and liveness
    Check(Box<CheckArgs>),
    /// Try random runs, in clusters too large for `check`
    Simulate(SimulateArgs),
    /// Print an adapter, through which your code is model-checked
    Skeleton(SkeletonArgs),
    /// Check several scopes, and show their results side by side
    Compare(CompareArgs),
    /// Estimate by simulation how fast a protocol is, and its cost
    Measure(MeasureArgs),
    /// Execute a counterexample, a lasso or a deterministic run again
    Replay(ReplayArgs),
    /// Model-based testing: compare your servers with a model
    Drive(DriveArgs),
    /// Look at checks, counterexamples and recordings in the browser
    #[cfg(feature = "explore")]
    Explore(Box<ExploreArgs>),
    /// Record the history of a real cluster under fault injection
    #[cfg(feature = "record")]
    Record(Box<RecordArgs>),
    /// Check linearizability or isolation; trace validation of logs
    Validate(ValidateArgs),
    /// Generate a random history, correct or with a planted violation
    Generate(GenerateArgs),
    /// Compare time and memory with those of other checkers
    #[cfg(feature = "bench")]
    Bench(BenchArgs),
    /// Print a script with which a shell completes commands and names
    Completions(CompletionsArgs),
    /// Print the manual page, or write those of all commands
    Manual(ManualArgs),
    /// Explore a model of the benchmark suite; `bench` runs this hidden command
    #[cfg(feature = "bench")]
    #[command(hide = true)]
    Workload(WorkloadArgs),
    /// Judge histories of the benchmark suite; `bench` runs this hidden command
    #[cfg(feature = "bench")]
    #[command(hide = true)]
    Judge(JudgeArgs),
}

/// Output format: text for people, or JSON for programs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    #[default]
    Human,
    Json,
}

impl Format {
    pub(crate) fn is_json(self) -> bool {
        self == Format::Json
    }
}

#[derive(Debug, Args)]
#[command(mut_arg("scope", |arg| arg.help(
    "The scope to explore, which is a finite instance of the protocol. `all` explores every scope, each for at \
     most a minute unless --time-limit is given [default: the scope of the bug, or `default`]"
)))]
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
    /// Seed for the engines that walk at random [default: 0]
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

#[derive(Debug, Args)]
pub(crate) struct ReplayArgs {
    /// A file that `check --save` or `drive --save` wrote, or the JSON report of one of these commands; `-` for
    /// standard input. Or a directory that `record --deterministic` wrote
    pub(crate) file: PathBuf,
    /// The design in Python, if the counterexample is of one
    #[arg(conflicts_with_all = ["command", "export", "transcript"])]
    pub(crate) design: Option<String>,
    /// Run the commands and use the settings that a deterministic recording has saved
    #[cfg(feature = "record")]
    #[arg(long)]
    pub(crate) trust: bool,
    #[command(flatten)]
    pub(crate) time: TimeArg,
    /// Write the steps to this file as they were executed now
    #[arg(long, value_name = "FILE")]
    pub(crate) save: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) reports: ReportArgs,
    #[command(flatten)]
    pub(crate) output: OutputArg,
    #[command(flatten, next_help_heading = "For a file of `drive`, or of `check -- COMMAND`")]
    pub(crate) adapter: AdapterArgs,
    #[command(flatten)]
    pub(crate) kit: KitArg,
}

#[derive(Debug, Args)]
pub(crate) struct ValidateArgs {
    /// The recording: a file, plain or compressed by gzip, or `-` for standard input. Several files are read
    /// as parts of one recording. A directory or a tar archive can contain one recording, as `record` writes it, or
    /// several at any depth, such as Jepsen's `store`, which are checked separately
    #[arg(required_unless_present = "command", value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
    /// Check each file as a recording of its own
    #[arg(long, conflicts_with = "protocol")]
    pub(crate) separately: bool,
    /// The object that clients used, for example `register`; `list` shows all objects [default: the object
    /// that the recording names, or else the first one in `list` that has all functions that the clients
    /// called]
    #[arg(long, value_name = "OBJECT")]
    pub(crate) object: Option<String>,
    #[command(flatten)]
    pub(crate) judging: JudgingArgs,
    /// Print text for people, or JSON for programs [default: human]
    #[arg(long, value_name = "FORMAT", value_parser = output_or_recorded_formats())]
    pub(crate) format: Vec<String>,
    #[command(flatten)]
    pub(crate) model: adapter::ModelArgs,
}

// The options of every command that checks a recording.
#[derive(Clone, Debug, Default, PartialEq, Args)]
#[command(mut_arg("time_limit", |arg| arg.help(
    "Stop reading and checking a recording after this time, for example 60s or 5min"
)))]
pub(crate) struct JudgingArgs {
    /// Trace validation: read the files as logs of servers, and check that the model of this protocol allows them. A
    /// history of clients among them is checked as usual
    #[arg(long, value_name = "PROTOCOL")]
    pub(crate) protocol: Option<String>,
    /// The logs of stock servers lack no line or file, so refuse every line that no step of the model explains
    #[arg(long, requires = "protocol")]
    pub(crate) complete: bool,
    /// The format of the recording [default: recognised from the content]
    #[arg(long, value_name = "FORMAT", value_parser = recorded_formats())]
    pub(crate) input_format: Option<String>,
    /// Meaning of a read that returned nil [default: as the recording states, or else as usual in its format]
    #[arg(long, value_name = "MEANING", value_enum)]
    pub(crate) nil_read: Option<NilReadArg>,
    /// Meaning of a failed compare-and-set [default: as the recording states, or else as usual in its format]
    #[arg(long, value_name = "MEANING", value_enum)]
    pub(crate) failed_cas: Option<FailedCasArg>,
    /// Meaning of the answer to a put or write [default: as the recording states; otherwise answers make a pass
    /// unknown]
    #[arg(long, value_name = "MEANING", value_enum)]
    pub(crate) put_returns: Option<PutReturnsArg>,
    /// The functions that numbers stand for in Porcupine's operations, for example `get,put,cas` or `1=get,2=put`
    /// [default: get,put,append]
    #[arg(long, value_name = "FUNCTIONS")]
    pub(crate) op_numbers: Option<traces::OperationNumbers>,
    /// Meaning of a field: `NAME=key` makes it part of the key, and `NAME=ignore` declares it harmless. Encodings are
    /// `value=base64`, `result=old-count` and `result=from-N`; can be repeated
    #[arg(long, value_name = "NAME=MEANING")]
    pub(crate) field: Vec<traces::FieldMeaning>,
    /// Meaning of errors that contain a text, or of a status `FIELD:VALUE`: ok, absent, mismatch, fail or unknown; can
    /// be repeated
    #[arg(long, value_name = "TEXT=MEANING", allow_hyphen_values = true)]
    pub(crate) outcome: Vec<traces::OutcomeMeaning>,
    /// The value of each key before the first write [default: as the recording states, or else as usual in
    /// its format]
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true)]
    pub(crate) initial: Option<String>,
    /// Accept any initial value of each key. Use this option if the store was not empty when the recording
    /// began
    #[arg(long, conflicts_with = "initial")]
    pub(crate) any_initial: bool,
    /// Whether the values in a recording of Jepsen are tuples of a key and a value [default: recognised from
    /// the first call]
    #[arg(long, value_name = "WHERE", value_enum)]
    pub(crate) keys: Option<KeysArg>,
    /// Order events by their lines or by their times, in formats that record a call and its return on
    /// separate lines [default: order]
    #[arg(long, value_name = "WHAT", value_enum)]
    pub(crate) clock: Option<ClockArg>,
    #[command(flatten)]
    pub(crate) time: TimeArg,
    /// Time for all work after a verdict: the reason, other conventions, and weaker levels [default: as long as
    /// the verdict took, or half a second if that is more]
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration)]
    pub(crate) explain_time: Option<Duration>,
    #[command(flatten)]
    pub(crate) memory: MemoryArg,
    #[arg(long, value_name = "LEVEL", value_parser = levels(), help = LEVEL_HELP)]
    pub(crate) level: Option<String>,
    /// Assume this about the order of the values that transactions write to a register; can be repeated [default:
    /// every order is considered]
    #[arg(long, value_name = "ASSUMPTION", value_parser = assumptions(), value_delimiter = ',')]
    pub(crate) assume: Vec<String>,
    /// Write an order of the operations to this file, if there is one that explains all their results
    #[arg(long, value_name = "FILE")]
    pub(crate) witness: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) reports: ReportArgs,
}

const LEVEL_HELP: &str = "Check whether the recording satisfies this consistency or isolation level [default: \
                          linearizable, and for transactions strict-serializable, or without a clock \
                          strong-session-serializable]";

fn levels() -> clap::builder::PossibleValuesParser {
    let consistency = checker::linearize::Level::ALL.map(|level| PossibleValue::new(level.name()));
    clap::builder::PossibleValuesParser::new(consistency.into_iter().chain(isolation_values()))
}

fn isolation_levels() -> clap::builder::PossibleValuesParser {
    clap::builder::PossibleValuesParser::new(isolation_values())
}

fn isolation_values() -> impl Iterator<Item = PossibleValue> {
    let other = PossibleValue::new(isolation::Level::STRONG_SERIALIZABLE).hide(true);
    isolation::Level::all().map(|level| PossibleValue::new(level.name())).chain([other])
}

fn assumptions() -> clap::builder::PossibleValuesParser {
    clap::builder::PossibleValuesParser::new(
        isolation::Assumption::ALL.iter().map(|one| one.name()),
    )
}

pub(crate) fn recorded_formats() -> clap::builder::PossibleValuesParser {
    clap::builder::PossibleValuesParser::new(traces::Format::names())
}

/// Returns the values of `--format`: the output formats, and hidden ones for the format of the recording.
/// Earlier versions had no `--input-format` and used `--format` for both, which still works.
fn output_or_recorded_formats() -> clap::builder::PossibleValuesParser {
    let printed = ["human", "json"].into_iter().map(PossibleValue::new);
    let recorded = traces::Format::ALL.map(|format| PossibleValue::new(format.name()).hide(true));
    clap::builder::PossibleValuesParser::new(printed.chain(recorded))
}

#[derive(Debug, Args)]
pub(crate) struct GenerateArgs {
    /// The object that clients use
    #[arg(long, value_name = "OBJECT", default_value = "register", value_parser = object_kinds())]
    pub(crate) object: String,
    /// Number of operations
    #[arg(long, value_name = "N", default_value_t = 1000)]
    pub(crate) operations: usize,
    /// Number of clients
    #[arg(long, value_name = "N", default_value_t = 5, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    pub(crate) clients: u32,
    /// Number of keys
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    pub(crate) keys: u32,
    /// Number of different values that clients write [default: every write has its own value]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) values: Option<u32>,
    /// Generate more operations that add data than operations that remove data: queues and stacks get longer,
    /// clients append to the values of a `kv`, and no element is removed from a `set`
    #[arg(long)]
    pub(crate) growing: bool,
    /// Percentage of operations with an unknown outcome
    #[arg(long, value_name = "PERCENT", default_value_t = 0, value_parser = clap::value_parser!(u32).range(..=100))]
    pub(crate) pending: u32,
    /// Record with each operation the version of the register, which is the number of writes until then
    #[arg(long)]
    pub(crate) versions: bool,
    /// Add operations that violate linearizability in the middle of the recording
    #[arg(long, value_name = "VIOLATION", value_enum)]
    pub(crate) violation: Option<ViolationArg>,
    /// For transactions, the isolation level that the simulated database keeps; see `validate` [default:
    /// strict-serializable]
    #[arg(long, value_name = "LEVEL", value_parser = isolation_levels(), hide_possible_values = true)]
    pub(crate) level: Option<String>,
    /// Seed for random numbers; the same seed gives the same recording
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub(crate) seed: u64,
    /// Write the recording to this file, instead of standard output
    #[arg(long, value_name = "FILE")]
    pub(crate) save: Option<PathBuf>,
    /// The format of the recording
    #[arg(long, value_name = "FORMAT", default_value = "json-lines", value_parser = ["json-lines", "jepsen-edn"])]
    pub(crate) format: String,
}

#[derive(Debug, Args)]
pub(crate) struct CompletionsArgs {
    /// The shell that will run the script
    #[arg(value_enum)]
    pub(crate) shell: clap_complete::Shell,
}

#[derive(Debug, Args)]
pub(crate) struct ManualArgs {
    /// An existing directory for the pages of all commands [default: print only the page of the program]
    pub(crate) directory: Option<PathBuf>,
}

/// The violation that `generate` adds to a recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ViolationArg {
    /// A read returns a value that was already overwritten, an added element is missing in a set, or a queue
    /// or a stack returns elements in the wrong order
    Stale,
    /// An operation returns a value that was never written, or an element that was never added
    Invented,
}

/// Names of the objects of `generate` that are transactions: on lists, and on registers.
pub(crate) const WORKLOADS: [&str; 2] = ["list-append", "rw-register"];

fn object_kinds() -> clap::builder::PossibleValuesParser {
    clap::builder::PossibleValuesParser::new(
        models::generate::Kind::ALL.map(|kind| kind.name()).into_iter().chain(WORKLOADS),
    )
}

fn parse_bound(text: &str) -> Result<(String, String), String> {
    match text.split_once('=') {
        Some((models::registry::UNBOUNDED_FAULTS, _)) => {
            Err("only `check --unbounded-faults` sets this bound".to_owned())
        }
        Some((name, value)) if !name.is_empty() => Ok((name.to_owned(), value.to_owned())),
        _ => Err("expected a name and a value, as in `servers=3`".to_owned()),
    }
}

/// Largest accepted number of threads. More threads than cores would only exhaust the system.
const MOST_THREADS: usize = 1024;

pub(crate) fn parse_positive(text: &str) -> Result<u64, String> {
    let number = text.parse().ok().filter(|number| *number > 0);
    number.ok_or_else(|| "expected a whole number, 1 or more".to_owned())
}

pub(crate) fn engine_help() -> String {
    format!("The search engine: {}", missing_features::built_engines().join(", "))
}

pub(crate) fn parse_threads(text: &str) -> Result<usize, String> {
    let number = text.parse().ok().filter(|number| (1..=MOST_THREADS).contains(number));
    number.ok_or_else(|| format!("expected a number from 1 to {MOST_THREADS}"))
}

pub(crate) fn parse_size(text: &str) -> Result<u64, String> {
    let size = text.parse::<ByteSize>().map(|size| size.as_u64()).ok().filter(|bytes| *bytes > 0);
    size.ok_or_else(|| "expected a size, for example 8GiB or 500MB".to_owned())
}

/// Returns the file that an option names in the raw arguments, which may have an error.
pub(crate) fn requested_file(command: &[OsString], option: &str) -> Option<PathBuf> {
    let command = without_adapter(command);
    let joined =
        command.iter().find_map(|arg| arg.to_str()?.strip_prefix(option)?.strip_prefix('='));
    let apart = command.windows(2).find(|pair| pair[0] == option).map(|pair| &pair[1]);
    joined.map(PathBuf::from).or_else(|| apart.map(PathBuf::from))
}

/// Returns the output format that the raw arguments name. Errors in the arguments are printed in this format,
/// so the format must be known before the arguments are parsed.
pub(crate) fn requested_format(command: &[OsString]) -> Format {
    let command = without_adapter(command);
    let json = command.windows(2).any(|pair| pair[0] == "--format" && pair[1] == "json")
        || command.iter().any(|arg| arg == "--format=json");
    if json { Format::Json } else { Format::Human }
}

/// Returns the raw arguments before `--`. The arguments behind it belong to an adapter.
fn without_adapter(command: &[OsString]) -> &[OsString] {
    command.split(|word| word == "--").next().unwrap_or(command)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_can_have_binary_or_decimal_units() {
        assert_eq!(parse_size("8GiB"), Ok(8 << 30));
        assert_eq!(parse_size("500MB"), Ok(500_000_000));
        for wrong in ["", "-1GiB", "0", "many", "8 parsecs"] {
            assert!(parse_size(wrong).is_err(), "{wrong}");
        }
    }
}
