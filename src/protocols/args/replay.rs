//! The arguments of `replay`. Their doc comments are the texts of `--help`.

use std::path::PathBuf;

use clap::Args;

#[cfg(feature = "record")]
use crate::shared::args::parse_assignment;
use crate::shared::args::{AdapterArgs, KitArg, OutputArg, ReportArgs, TimeArg};

/// The arguments of `replay`.
#[derive(Debug, Args)]
pub(crate) struct ReplayArgs {
    /// A file that `check --save` or `drive --save` wrote, or the JSON report of one of these commands; `-` for
    /// standard input. Or a directory that `record --deterministic` wrote
    pub(crate) file: PathBuf,
    /// The design in Python, if the counterexample is of one
    #[arg(conflicts_with_all = ["command", "export", "transcript"])]
    pub(crate) design: Option<String>,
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
    #[cfg(feature = "record")]
    #[command(flatten, next_help_heading = "For a deterministic recording")]
    pub(crate) recording: RecordingArgs,
}

/// The options of `replay` that only a directory takes.
#[cfg(feature = "record")]
#[derive(Debug, Default, PartialEq, Args)]
pub(crate) struct RecordingArgs {
    /// Run the commands and use the settings that the recording has saved
    #[arg(long)]
    pub(crate) trust: bool,
    /// Keep the new run in this directory. If it differs, try further seeds until the same finding is back
    #[arg(long, value_name = "DIR")]
    pub(crate) out: Option<PathBuf>,
    /// Start the nodes with this shell command instead, for example one that logs more
    #[arg(long, value_name = "COMMAND", conflicts_with_all = ["until", "procfile"])]
    pub(crate) node_command: Option<String>,
    /// Start the nodes with the commands of this file instead, which has the same names
    #[arg(long, value_name = "FILE", conflicts_with = "until")]
    pub(crate) procfile: Option<PathBuf>,
    /// Change a setting of a built-in system, such as loglevel=debug; can be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = parse_assignment, conflicts_with = "until")]
    pub(crate) set: Vec<(String, String)>,
    /// Give all commands this environment variable, which is saved and so must be no secret; can be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = parse_assignment, conflicts_with = "until")]
    pub(crate) var: Vec<(String, String)>,
    /// Stop the whole cluster, and keep its files: at a time such as 2.14s, at a line such as n1/log:46,
    /// history.jsonl:90 or assertions.log:7, at the first crash with crash:1, or at the `finding`
    #[arg(long, value_name = "MOMENT", allow_hyphen_values = true, conflicts_with_all = ["report", "junit"])]
    pub(crate) until: Option<String>,
    /// Then hand this node to gdb, with any arguments after `--`. A process can also be named by its id
    #[arg(long, value_name = "NODE", requires = "until")]
    pub(crate) gdb: Option<String>,
    /// Then let gdb write the core of these nodes or processes, separated by commas
    #[arg(long, value_name = "NODES", value_delimiter = ',', requires = "until")]
    pub(crate) core: Vec<String>,
}
