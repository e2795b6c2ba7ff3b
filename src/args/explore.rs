//! The arguments of `explore`.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;

use super::shared::{InstanceArgs, MemoryArg, OutputArg};
use super::{AdapterArgs, ClockArg, SkipArg, ValidateArgs, levels, recorded_formats};

/// Time for the work after the verdict on a recording. Longer than in `validate`, because people look at a page
/// for a while.
const EXPLAIN_TIME: Duration = Duration::from_secs(5);

#[derive(Debug, Args)]
#[command(mut_arg("memory_limit", |arg| arg.help(
    "Stop a check when the process uses this much memory, for example 8GiB or 500MB [default: three quarters of \
     the available memory]"
)))]
#[command(mut_arg("format", |arg| arg.help("Print the address as text for people, or as JSON for programs")))]
#[command(mut_arg("export", |arg| arg.hide(true)))]
pub(crate) struct ExploreArgs {
    /// The protocol, counterexample or recording to open: a name from `list`, a file that `check --save`
    /// or `drive --save` wrote, or a file or directory with a recording
    #[arg(value_name = "PROTOCOL or FILE")]
    pub(crate) what: Option<String>,
    #[command(flatten)]
    pub(crate) instance: InstanceArgs,
    /// Also check liveness in this network, as `check` does; the page offers the others [default: that of the bug]
    #[arg(long, value_name = "NETWORK", conflicts_with = "command")]
    pub(crate) network: Option<String>,
    /// Read the file or directory as logs of servers, for trace validation with the model of this protocol
    #[arg(long, value_name = "PROTOCOL", requires = "what")]
    pub(crate) protocol: Option<String>,
    /// The logs of stock servers lack no line or file, as for `validate`
    #[arg(long, requires = "protocol")]
    pub(crate) complete: bool,
    /// The object that the clients of a recording used [default: the object that the recording names, or else
    /// the first one in `list` that has all functions that the clients called]
    #[arg(long, value_name = "OBJECT")]
    pub(crate) object: Option<String>,
    /// The format of a recording [default: recognised from the content]
    #[arg(long, value_name = "FORMAT", value_parser = recorded_formats())]
    pub(crate) input_format: Option<String>,
    /// Order the events of a recording by their lines or by their times, as in `validate` [default: order]
    #[arg(long, value_name = "WHAT", value_enum)]
    pub(crate) clock: Option<ClockArg>,
    /// The level by which a recording is checked, as in `validate` [default: linearizable or strict-serializable]
    #[arg(long, value_name = "LEVEL", value_parser = levels(), hide_possible_values = true)]
    pub(crate) level: Option<String>,
    /// Time for all work after the verdict on a recording, such as finding the reason [default: 5s]
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration)]
    pub(crate) explain_time: Option<Duration>,
    /// Listen on this port, or on any free port for 0 [default: 4747, or any free port if 4747 is in use]
    #[arg(long, value_name = "PORT")]
    pub(crate) port: Option<u16>,
    #[command(flatten)]
    pub(crate) memory: MemoryArg,
    #[command(flatten)]
    pub(crate) output: OutputArg,
    #[command(flatten, next_help_heading = "Your own code")]
    pub(crate) skip: SkipArg,
    #[command(flatten)]
    pub(crate) adapter: AdapterArgs,
}

impl ExploreArgs {
    /// Returns the arguments with which `validate` judges the recording at `path` as `explore` does.
    pub(crate) fn of_recording(&self, path: PathBuf) -> ValidateArgs {
        ValidateArgs {
            files: vec![path],
            complete: self.complete,
            object: self.object.clone(),
            input_format: self.input_format.clone(),
            clock: self.clock,
            level: self.level.clone(),
            memory: self.memory,
            explain_time: Some(self.explain_time.unwrap_or(EXPLAIN_TIME)),
            ..ValidateArgs::default()
        }
    }
}
