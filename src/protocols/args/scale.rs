//! The arguments of `check` for searches that outlast a sitting, exceed the memory, or use several processes.

use std::path::PathBuf;

use clap::Args;

/// The checkpoint, the disk and the processes of a large search.
#[derive(Clone, Debug, Args)]
#[command(group = clap::ArgGroup::new("saved").multiple(true))]
pub(crate) struct ScaleArgs {
    /// Save each complete level of the search in this directory. The same command resumes from there
    #[arg(long, value_name = "DIR", group = "saved")]
    pub(crate) checkpoint: Option<PathBuf>,
    /// Keep the visited states in this directory, and not in memory. The directory is also the checkpoint, unless
    /// --checkpoint names another one
    #[arg(long, value_name = "DIR", group = "saved")]
    pub(crate) disk: Option<PathBuf>,
    /// Do not verify the states that another build of the program has saved. This is faster, but the protocol and its
    /// properties must be unchanged
    #[arg(long, requires = "saved")]
    pub(crate) trust_checkpoint: bool,
    /// Divide the states among this many processes on this machine. They share --memory-limit, and each has --threads
    /// threads
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=64))]
    pub(crate) processes: Option<u16>,
    /// Divide the states among the machines in this file, which has a line `host:port` for each process. Start the
    /// same command on each machine. The network must be private, because nothing is encrypted
    #[arg(long, value_name = "FILE", conflicts_with = "processes")]
    pub(crate) hosts: Option<PathBuf>,
    /// With --hosts, admit only processes that have the secret in this file [default: the variable QUORATE_SECRET]
    #[arg(long, value_name = "FILE", requires = "hosts")]
    pub(crate) secret_file: Option<PathBuf>,
}

impl ScaleArgs {
    /// Returns the number of processes on this machine.
    pub(crate) fn local_processes(&self) -> usize {
        self.processes.map_or(1, usize::from)
    }

    /// Returns an option that was given, and with which states are distinguished only by fingerprints.
    pub(crate) fn inexact_option(&self) -> Option<&'static str> {
        let given = [
            ("--disk", self.disk.is_some()),
            ("--processes", self.local_processes() > 1),
            ("--hosts", self.hosts.is_some()),
        ];
        given.into_iter().find(|(_, is_given)| *is_given).map(|(option, _)| option)
    }

    /// Returns one of these options, if any has an effect.
    pub(crate) fn given_option(&self) -> Option<&'static str> {
        self.inexact_option().or(self.checkpoint.as_ref().map(|_| "--checkpoint"))
    }

    /// Returns the directory from which a later run continues.
    pub(crate) fn resumes_from(&self) -> Option<&PathBuf> {
        self.checkpoint.as_ref().or(self.disk.as_ref())
    }
}
