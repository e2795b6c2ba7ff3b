//! The arguments of `explore`.

use clap::Args;

use crate::shared::args::{AdapterArgs, InstanceArgs, OutputArg, SkipArg};
use crate::traces::args::JudgingArgs;

#[derive(Debug, Args)]
#[command(mut_arg("explain_time", |arg| arg.help(
    "Time for all work after a verdict, such as finding the reason [default: 5s]"
)))]
#[command(mut_arg("memory_limit", |arg| arg.help_heading(None).help(
    "Stop a check when the process uses this much memory, for example 8GiB or 500MB [default: three quarters of \
     the available memory]"
)))]
/// The arguments of `explore`.
#[command(mut_arg("format", |arg| arg.help("Print the address as text for people, or as JSON for programs")))]
#[command(mut_arg("export", |arg| arg.hide(true)))]
pub(crate) struct ExploreArgs {
    /// The protocol, counterexample or recording to open: a name from `list`, a file that `check --save`
    /// or `drive --save` wrote, or the files or the directory of a recording. A design such as lock.py comes last
    #[arg(value_name = "PROTOCOL or FILE")]
    pub(crate) what: Vec<String>,
    #[command(flatten)]
    pub(crate) instance: InstanceArgs,
    /// Also check liveness in this network, as `check` does; the page offers the others [default: that of the bug]
    #[arg(long, value_name = "NETWORK", conflicts_with = "command")]
    pub(crate) network: Option<String>,
    /// Open this scenario of the protocol, from `list PROTOCOL --scenarios`. With --report, only write its page
    #[arg(long, value_name = "NAME", requires = "what", conflicts_with_all = [
        "scope", "set", "bug", "network", "example", "command", "protocol", "junit", "witness"
    ])]
    pub(crate) scenario: Option<String>,
    /// Open a shortest path that reaches this `sometimes` property, or violates this invariant
    #[arg(long, value_name = "PROPERTY", requires = "what", conflicts_with_all = ["network", "command", "protocol"])]
    pub(crate) example: Option<String>,
    /// The object that the clients of a recording used [default: the object that the recording names, or else
    /// the first one in `list` that has all functions that the clients called]
    #[arg(long, value_name = "OBJECT")]
    pub(crate) object: Option<String>,
    /// Listen on this port, or on any free port for 0 [default: 4747, or any free port if 4747 is in use]
    #[arg(long, value_name = "PORT")]
    pub(crate) port: Option<u16>,
    #[command(flatten)]
    pub(crate) output: OutputArg,
    #[command(flatten, next_help_heading = "Recordings, as in `validate`")]
    pub(crate) judging: JudgingArgs,
    #[command(flatten, next_help_heading = "Your own code")]
    pub(crate) skip: SkipArg,
    #[command(flatten)]
    pub(crate) adapter: AdapterArgs,
}
