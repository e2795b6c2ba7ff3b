//! Options that several commands have. A command with another default rewrites the help with `mut_arg`.

use std::path::PathBuf;
use std::time::Duration;

use checker::{Limits, Options};
use clap::Args;
use models::registry::{Listed, Request};

use super::{Format, parse_bound, parse_size, parse_threads};
use crate::runtime::memory;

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

#[derive(Clone, Copy, Debug, Default, PartialEq, Args)]
pub(crate) struct TimeArg {
    /// Stop after this time, for example 60s or 5min
    #[arg(id = "time_limit", long = "time-limit", value_name = "TIME", value_parser = humantime::parse_duration)]
    pub(crate) limit: Option<Duration>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Args)]
pub(crate) struct MemoryArg {
    /// Stop when the process uses this much memory, for example 8GiB or 500MB [default: three quarters of
    /// the available memory]
    #[arg(id = "memory_limit", long = "memory-limit", value_name = "SIZE", value_parser = parse_size)]
    pub(crate) limit: Option<u64>,
}

/// Returns the limits of a search, with the default for memory.
pub(crate) fn limits(time: TimeArg, memory: MemoryArg) -> Limits {
    Limits { time: time.limit, memory: memory::limit(memory.limit), ..Limits::default() }
}

#[derive(Clone, Copy, Debug, Default, Args)]
pub(crate) struct ThreadsArg {
    /// Worker threads [default: one per core]
    #[arg(id = "threads", long = "threads", value_name = "N", value_parser = parse_threads)]
    pub(crate) count: Option<usize>,
}

impl ThreadsArg {
    pub(crate) fn or_all_cores(self) -> usize {
        self.or(Options::default().threads)
    }

    pub(crate) fn or(self, default: usize) -> usize {
        memory::address_space::fitting_threads(self.count.unwrap_or(default))
    }
}

#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct OutputArg {
    /// Print text for people, or JSON for programs
    #[arg(long, value_enum, default_value_t)]
    pub(crate) format: Format,
}

#[derive(Clone, Debug, Default, PartialEq, Args)]
pub(crate) struct ReportArgs {
    /// Write the verdict and its evidence to this file, as a page for a browser
    #[arg(long, value_name = "FILE")]
    pub(crate) report: Option<PathBuf>,
    /// Write the verdict of each check to this file, as a JUnit report for CI systems
    #[arg(long, value_name = "FILE")]
    pub(crate) junit: Option<PathBuf>,
}
