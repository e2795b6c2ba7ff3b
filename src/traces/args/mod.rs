//! The arguments of `validate` and `generate`. Their doc comments are the texts of `--help`.

mod history_conventions;

use std::path::PathBuf;
use std::time::Duration;

use clap::builder::PossibleValue;
use clap::{Args, ValueEnum};
use consistency::{isolation, workloads};

use crate::shared::args::{MemoryArg, ModelArgs, OutputArg, ReportArgs, TimeArg};

pub(crate) use history_conventions::{ClockArg, FailedCasArg, KeysArg, NilReadArg, PutReturnsArg};

/// The arguments of `validate`.
// The arguments of `validate`.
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
    #[command(flatten)]
    pub(crate) output: OutputArg,
    #[command(flatten)]
    pub(crate) model: ModelArgs,
}

/// The options that say how a recording is checked. `explore` and `record` take them too.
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
    pub(crate) op_numbers: Option<formats::OperationNumbers>,
    /// Meaning of a field: `NAME=key` makes it part of the key, and `NAME=ignore` declares it harmless. Encodings are
    /// `value=base64`, `result=old-count` and `result=from-N`; can be repeated
    #[arg(long, value_name = "NAME=MEANING")]
    pub(crate) field: Vec<history::FieldMeaning>,
    /// Meaning of errors that contain a text, or of a status `FIELD:VALUE`: ok, absent, mismatch, fail or unknown; can
    /// be repeated
    #[arg(long, value_name = "TEXT=MEANING", allow_hyphen_values = true)]
    pub(crate) outcome: Vec<history::OutcomeMeaning>,
    /// The value of each key before the first write, or the total of a bank [default: as the recording states, or else as usual in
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

const LEVEL_HELP: &str = "Check whether the recording satisfies this consistency or isolation level; `eventual` asks \
                          whether anything is lost in the end [default: that of the workload that a store names, \
                          or else linearizable; for transactions strict-serializable, or without a clock \
                          strong-session-serializable]";

fn levels() -> clap::builder::PossibleValuesParser {
    let consistency = linearize::Level::ALL.map(|level| PossibleValue::new(level.name()));
    let counted = workloads::Level::ALL.map(|level| PossibleValue::new(level.name()));
    clap::builder::PossibleValuesParser::new(
        consistency.into_iter().chain(counted).chain(isolation_values()),
    )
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
    clap::builder::PossibleValuesParser::new(history::Format::names())
}

/// The arguments of `generate`.
// The arguments of `generate`.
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
    /// Number of different values that clients write, except to a stack [default: every write has its own value]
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
        consistency::generate::Kind::ALL.map(|kind| kind.name()).into_iter().chain(WORKLOADS),
    )
}
