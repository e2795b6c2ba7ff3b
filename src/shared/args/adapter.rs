//! The arguments of the commands that run a user's code through an adapter.

use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use clap::builder::PossibleValuesParser;

/// The command of an adapter, and the options for talking to it.
#[derive(Debug, Args)]
pub(crate) struct AdapterArgs {
    /// Write the steps to a violation or difference to this file, as a test in Python that runs the adapter without
    /// Quorate
    #[arg(long, value_name = "FILE")]
    pub(crate) export: Option<PathBuf>,
    /// Write every request to the adapter and every answer to this file
    #[arg(long, value_name = "FILE")]
    pub(crate) transcript: Option<PathBuf>,
    /// Time that the adapter has for each answer, including the first one
    #[arg(long, value_name = "TIME", default_value = "10s", value_parser = humantime::parse_duration)]
    pub(crate) answer_time: Duration,
    /// The adapter: a program, with its arguments, that answers lines of JSON
    #[arg(last = true, value_name = "COMMAND")]
    pub(crate) command: Vec<OsString>,
}

/// The option by which a kit says that it has started the program.
#[derive(Clone, Debug, Args)]
pub(crate) struct KitArg {
    /// Set by the kits: the adapter is a test, whose counterexample goes into this directory
    #[arg(id = "kit", long = "kit", value_name = "DIR", requires = "command")]
    pub(crate) folder: Option<PathBuf>,
    /// Set by the kits: the command that replays a counterexample under a debugger
    #[arg(long = "kit-debugger", hide = true, requires = "kit")]
    pub(crate) debugger: Option<String>,
    /// Set by the kits: the usual causes of nondeterminism in their language
    #[arg(long = "kit-nondeterminism", hide = true, requires = "kit")]
    pub(crate) nondeterminism: Option<String>,
}

/// The command of a user's own model for a history, and its options.
#[derive(Debug, Args)]
#[command(mut_arg("kit", |arg| arg.hide(true)))]
pub(crate) struct ModelArgs {
    /// Time that your model has for each answer, including the first one
    #[arg(long, value_name = "TIME", default_value = "10s", value_parser = humantime::parse_duration)]
    pub(crate) answer_time: Duration,
    #[command(flatten)]
    pub(crate) kit: KitArg,
    /// Set by the kits: a temporary directory that reports leave out of paths
    #[arg(long, hide = true, value_name = "DIR", requires = "command")]
    pub(crate) hide_folder: Option<PathBuf>,
    /// Your own model, in place of a built-in object: a program, with its arguments, that answers lines of JSON
    #[arg(last = true, value_name = "MODEL")]
    pub(crate) command: Vec<OsString>,
}

/// The option that leaves properties out.
#[derive(Debug, Args)]
pub(crate) struct SkipArg {
    /// Switch an invariant off, to see the violations behind it; can be repeated
    #[arg(id = "skip", long = "skip", value_name = "INVARIANT")]
    pub(crate) invariants: Vec<String>,
}

/// The arguments of `skeleton`.
#[derive(Debug, Args)]
pub(crate) struct SkeletonArgs {
    /// The language of your code
    #[arg(value_parser = PossibleValuesParser::new(adapter::SKELETONS.map(|(name, _)| name)))]
    pub(crate) language: String,
}
