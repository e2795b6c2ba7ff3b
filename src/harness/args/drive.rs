//! The arguments of `drive`.

use std::path::PathBuf;

use clap::Args;
use drive::Walks;

use crate::shared::args::{AdapterArgs, InstanceArgs, MemoryArg, OutputArg, ReportArgs, TimeArg};

/// The arguments of `drive`.
#[derive(Debug, Args)]
#[command(mut_arg("scope", |arg| arg.help(
    "The scope whose questions are asked [default: the scope of the bug, or `default`]"
)))]
#[command(mut_arg("bug", |arg| arg.conflicts_with_all(["command", "export"]).help(
    "Instead of an adapter, let the model with this seeded bug play the servers"
)))]
pub(crate) struct DriveArgs {
    /// The protocol that your servers implement; `list` shows all protocols
    pub(crate) protocol: String,
    #[command(flatten)]
    pub(crate) instance: InstanceArgs,
    /// Read rules from this file that say which messages may be missing or extra, and which fields to ignore
    #[arg(long, value_name = "FILE")]
    pub(crate) allow: Option<PathBuf>,
    /// Go on after each difference, and write rules for --allow to this file that would hide them all
    #[arg(long, value_name = "FILE")]
    pub(crate) suggest: Option<PathBuf>,
    /// Write the steps to a difference to this file; `replay` can run them again
    #[arg(long, value_name = "FILE")]
    pub(crate) save: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) reports: ReportArgs,
    /// Also deliver every message that becomes stale, ask the timeouts and commands that the model ignores, and crash
    /// a server behind each local transition
    #[arg(long)]
    pub(crate) thorough: bool,
    /// After all local transitions, drive random walks: a number of them, or for a time such as 10min
    #[arg(long, value_name = "N|TIME", value_parser = parse_walks)]
    pub(crate) walks: Option<Walks>,
    /// Seed for the random walks, and for the choice among servers that differ only in their names
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub(crate) seed: u64,
    #[command(flatten)]
    pub(crate) time: TimeArg,
    #[command(flatten)]
    pub(crate) memory: MemoryArg,
    #[command(flatten)]
    pub(crate) output: OutputArg,
    #[command(flatten)]
    pub(crate) adapter: AdapterArgs,
}

fn parse_walks(text: &str) -> Result<Walks, String> {
    let time = || humantime::parse_duration(text).map(Walks::Time);
    let walks = text.parse().map(Walks::Count).or_else(|_| time());
    walks.map_err(|_| "expected a number of walks, or a time such as 10min".to_owned())
}
