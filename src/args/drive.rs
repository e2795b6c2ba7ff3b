//! The arguments of `drive`, and those of the adapter, which `replay` has too.

use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use driver::Walks;

use super::{Format, parse_bound, parse_size};

#[derive(Debug, Args)]
pub(crate) struct DriveArgs {
    /// The protocol that your servers implement; `list` shows all protocols
    pub(crate) protocol: String,
    /// The scope whose questions are asked [default: the scope of the bug, or `default`]
    #[arg(long, value_name = "SCOPE")]
    pub(crate) scope: Option<String>,
    /// Change one bound of the scope; can be repeated
    #[arg(long, value_name = "BOUND=VALUE", value_parser = parse_bound)]
    pub(crate) set: Vec<(String, String)>,
    /// Instead of an adapter, let the model with this seeded bug play the servers
    #[arg(long, value_name = "BUG", conflicts_with_all = ["command", "export"])]
    pub(crate) bug: Option<String>,
    /// Read rules from this file that say which messages may be missing or extra, and which fields to ignore
    #[arg(long, value_name = "FILE")]
    pub(crate) allow: Option<PathBuf>,
    /// Go on after each difference, and write rules for --allow to this file that would hide them all
    #[arg(long, value_name = "FILE")]
    pub(crate) suggest: Option<PathBuf>,
    /// Write the steps to a difference to this file; `replay` can run them again
    #[arg(long, value_name = "FILE")]
    pub(crate) save: Option<PathBuf>,
    /// Also deliver every message that becomes stale, ask the timeouts and commands that the model ignores, and crash
    /// a server behind each question
    #[arg(long)]
    pub(crate) thorough: bool,
    /// After all questions, drive random walks: a number of them, or for a time such as 10min
    #[arg(long, value_name = "N|TIME", value_parser = parse_walks)]
    pub(crate) walks: Option<Walks>,
    /// Seed for the random walks, and for the choice among servers that differ only in their names
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub(crate) seed: u64,
    /// Stop after this time, for example 60s or 5min
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration)]
    pub(crate) time_limit: Option<Duration>,
    /// Stop when the process uses this much memory, for example 8GiB or 500MB [default: three quarters of
    /// the available memory]
    #[arg(long, value_name = "SIZE", value_parser = parse_size)]
    pub(crate) memory_limit: Option<u64>,
    /// Print text for people, or JSON for programs
    #[arg(long, value_enum, default_value_t)]
    pub(crate) format: Format,
    #[command(flatten)]
    pub(crate) adapter: AdapterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct AdapterArgs {
    /// Write the steps to a difference to this file, as a test in Python that runs the adapter without Quorate
    #[arg(long, value_name = "FILE")]
    pub(crate) export: Option<PathBuf>,
    /// Write every question to the adapter and every answer to this file
    #[arg(long, value_name = "FILE")]
    pub(crate) transcript: Option<PathBuf>,
    /// Time that the adapter has for each answer, including the first one
    #[arg(long, value_name = "TIME", default_value = "10s", value_parser = humantime::parse_duration)]
    pub(crate) answer_time: Duration,
    /// The adapter: a program, with its arguments, that answers lines of JSON
    #[arg(last = true, value_name = "COMMAND")]
    pub(crate) command: Vec<OsString>,
}

fn parse_walks(text: &str) -> Result<Walks, String> {
    let time = || humantime::parse_duration(text).map(Walks::Time);
    let walks = text.parse().map(Walks::Count).or_else(|_| time());
    walks.map_err(|_| "expected a number of walks, or a time such as 10min".to_owned())
}
