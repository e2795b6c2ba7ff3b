//! Options that several commands have. A command with another default rewrites the help with `mut_arg`.

mod adapter;

use crate::shared::runtime::missing_features;
use bytesize::ByteSize;
use clap::ValueEnum;
use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use checker::{Limits, Options};
use clap::Args;
use registry::{Listed, Request};

use crate::shared::runtime::memory;

/// The options that choose an instance of a protocol: its scope, bounds and seeded bug.
#[derive(Debug, Args)]
pub(crate) struct InstanceArgs {
    /// The scope of the protocol [default: the scope of the bug, or `default`]
    #[arg(long, value_name = "SCOPE")]
    pub(crate) scope: Option<String>,
    /// Change one bound of the scope; can be repeated
    #[arg(long, value_name = "BOUND=VALUE", value_parser = parse_bound, value_delimiter = ',')]
    pub(crate) set: Vec<(String, String)>,
    /// Switch on a seeded bug: a mutant of the protocol that the check should catch
    #[arg(long, value_name = "BUG")]
    pub(crate) bug: Option<String>,
}

impl InstanceArgs {
    pub(crate) fn request(&self) -> Request {
        Request { scope: self.scope.clone(), set: self.set.clone(), bug: self.bug.clone() }
    }

    /// Like [`InstanceArgs::request`], but `restarts` follows `crashes` if it is not set, and would be more.
    pub(crate) fn request_for(&self, protocol: &'static dyn Listed) -> Request {
        let (asked, mut following) = (self.request(), self.request());
        let Some((_, crashes)) = self.set.iter().find(|(name, _)| name == "crashes") else {
            return asked;
        };
        following.set.push(("restarts".to_owned(), crashes.clone()));
        let helps = protocol.instance(&asked).is_err() && protocol.instance(&following).is_ok();
        if helps { following } else { asked }
    }
}

/// The option `--time-limit`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Args)]
pub struct TimeArg {
    /// Stop after this time, for example 60s or 5min
    #[arg(id = "time_limit", long = "time-limit", value_name = "TIME", value_parser = humantime::parse_duration)]
    pub limit: Option<Duration>,
}

/// The option `--memory-limit`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Args)]
pub struct MemoryArg {
    /// Stop when the process uses this much memory, for example 8GiB or 500MB [default: three quarters of
    /// the available memory]
    #[arg(id = "memory_limit", long = "memory-limit", value_name = "SIZE", value_parser = parse_size)]
    pub limit: Option<u64>,
}

pub(crate) use adapter::{AdapterArgs, KitArg, ModelArgs, SkeletonArgs, SkipArg};

/// Returns the limits of a search, with the default for memory.
pub(crate) fn limits(time: TimeArg, memory: MemoryArg) -> Limits {
    Limits { time: time.limit, memory: memory::limit(memory.limit), ..Limits::default() }
}

/// The option `--threads`.
#[derive(Clone, Copy, Debug, Default, Args)]
pub struct ThreadsArg {
    /// Worker threads [default: one per core]
    #[arg(id = "threads", long = "threads", value_name = "N", value_parser = parse_threads)]
    pub count: Option<usize>,
}

impl ThreadsArg {
    pub fn or_all_cores(self) -> usize {
        self.or(Options::default().threads)
    }

    pub fn or(self, default: usize) -> usize {
        memory::address_space::fitting_threads(self.count.unwrap_or(default))
    }
}

/// The option `--format`.
#[derive(Clone, Copy, Debug, Args)]
pub struct OutputArg {
    /// Print text for people, or JSON for programs
    #[arg(long, value_enum, default_value_t)]
    pub format: Format,
}

/// The options that write a verdict to files.
#[derive(Clone, Debug, Default, PartialEq, Args)]
pub(crate) struct ReportArgs {
    /// Write the verdict and its evidence to this file, as a page for a browser
    #[arg(long, value_name = "FILE")]
    pub(crate) report: Option<PathBuf>,
    /// Write the verdict of each check to this file, as a JUnit report for CI systems
    #[arg(long, value_name = "FILE")]
    pub(crate) junit: Option<PathBuf>,
}

/// Output format: text for people, or JSON for programs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum Format {
    #[default]
    Human,
    Json,
}

impl Format {
    pub fn is_json(self) -> bool {
        self == Format::Json
    }
}

/// Splits `NAME=VALUE` at its first equals sign.
pub fn parse_assignment(text: &str) -> Result<(String, String), &'static str> {
    match text.split_once('=') {
        Some((name, value)) if !name.is_empty() => Ok((name.to_owned(), value.to_owned())),
        _ => Err("expected NAME=VALUE"),
    }
}

pub fn parse_bound(text: &str) -> Result<(String, String), &'static str> {
    match parse_assignment(text) {
        Ok((name, _)) if name == registry::UNBOUNDED_FAULTS => {
            Err("only `check --unbounded-faults` sets this bound")
        }
        bound => bound.or(Err("expected a name and a value, as in `servers=3`")),
    }
}

/// Largest accepted number of threads. More threads than cores would only exhaust the system.
const MOST_THREADS: usize = 1024;

pub fn parse_positive(text: &str) -> Result<u64, String> {
    let number = text.parse().ok().filter(|number| *number > 0);
    number.ok_or_else(|| "expected a whole number, 1 or more".to_owned())
}

pub fn engine_help() -> String {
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
pub(crate) fn without_adapter(command: &[OsString]) -> &[OsString] {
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
