//! The arguments of `check` that ask about liveness.

use checker::search::liveness::MAX_DISTANCE;
use clap::{Args, ValueEnum};

/// The network in which liveness is checked, and the states in which the faults end.
#[derive(Clone, Debug, Args)]
pub(crate) struct LivenessArgs {
    /// Also check liveness: does the protocol recover if the faults end, and this network lasts? If not, the
    /// counterexample is a lasso. One of full, one-down,
    /// quorum-loss, constrained-election and chained; or the pairs that reach each other, as in S1-S2,S1-S3; or
    /// 'S1->S2' for one direction; or S3-down.
    /// `all` prints a table of the named networks, and with the protocol `all` one of all protocols
    #[arg(long, value_name = "NETWORK")]
    pub(crate) network: Option<String>,
    /// End the faults in the states in which all follow one leader, or in any state [default: `leader` if there is one]
    #[arg(long, value_name = "STATES", value_enum)]
    pub(crate) from: Option<FromArg>,
    /// End the faults only while this server leads [default: each server in turn]
    #[arg(long, value_name = "SERVER")]
    pub(crate) leader: Option<String>,
    /// Count the verdict "with luck" (with probability 1) as a violation
    #[arg(long)]
    pub(crate) surely: bool,
    /// Largest distance between two terms that renumbering keeps [default: 2]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u8).range(1..=6))]
    pub(crate) max_distance: Option<u8>,
}

impl LivenessArgs {
    pub(crate) fn distance(&self) -> u8 {
        self.max_distance.unwrap_or(MAX_DISTANCE)
    }

    /// Returns an option that was given, and that has a meaning only in a network.
    pub(crate) fn dependent_option(&self) -> Option<&'static str> {
        let given = [
            ("--from", self.from.is_some()),
            ("--leader", self.leader.is_some()),
            ("--surely", self.surely),
            ("--max-distance", self.max_distance.is_some()),
        ];
        given.into_iter().find(|(_, is_given)| *is_given).map(|(option, _)| option)
    }
}

/// The states from which a question about liveness starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum FromArg {
    Leader,
    Any,
}
