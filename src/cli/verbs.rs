//! The *verbs* of the program, which are its commands such as `check`. Their doc comments are the texts of `--help`.

use std::path::PathBuf;

use clap::builder::styling::{AnsiColor, Styles};
use clap::{Args, Parser, Subcommand};

#[cfg(feature = "explore")]
use crate::explore::args::ExploreArgs;
use crate::harness::args::DriveArgs;
#[cfg(feature = "record")]
use crate::harness::args::RecordArgs;
use crate::protocols::args::{
    CheckArgs, CompareArgs, ListArgs, MeasureArgs, ReplayArgs, SimulateArgs,
};
use crate::shared::args::SkeletonArgs;
use crate::traces::args::{GenerateArgs, ValidateArgs};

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

pub(super) const EXIT_CODES: &str = "Exit codes: 0 no violation, 1 violation, 2 wrong usage or input, 3 \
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
    /// Print a script with which a shell completes commands and names
    Completions(CompletionsArgs),
    /// Print the manual page, or write those of all commands
    Manual(ManualArgs),
}

/// The arguments of `completions`.
#[derive(Debug, Args)]
pub(crate) struct CompletionsArgs {
    /// The shell that will run the script
    #[arg(value_enum)]
    pub(crate) shell: clap_complete::Shell,
}

/// The arguments of `manual`.
#[derive(Debug, Args)]
pub(crate) struct ManualArgs {
    /// An existing directory for the pages of all commands [default: print only the page of the program]
    pub(crate) directory: Option<PathBuf>,
}
