//! The arguments of `list`.

use clap::{ArgGroup, Args};

use crate::shared::args::OutputArg;

/// The arguments of `list`.
// The singular aliases let `list PROTOCOL --scope NAME` work, as users know it from `check`.
#[derive(Debug, Args)]
#[command(group = ArgGroup::new("sections").multiple(true).requires("protocol"))]
pub(crate) struct ListArgs {
    /// Show the main scopes, bounds, invariants and seeded bugs of this protocol
    pub(crate) protocol: Option<String>,
    /// Explain only the scope, bound, property, bug, experiment or scenario of this name
    pub(crate) name: Option<String>,
    /// Show all scopes, also those that mutation testing needs to catch a single mutant
    #[arg(long, alias = "scope", group = "sections")]
    pub(crate) scopes: bool,
    /// Show all bounds
    #[arg(long, alias = "bound", group = "sections")]
    pub bounds: bool,
    /// Show all invariants, reachability and liveness properties
    #[arg(long, aliases = ["property", "invariants", "invariant"], group = "sections")]
    pub(crate) properties: bool,
    /// Show the seeded bugs, a line for each
    #[arg(long, alias = "bug", group = "sections")]
    pub(crate) bugs: bool,
    /// Show the scenarios, which teach the protocol in the explorer
    #[arg(long, alias = "scenario", group = "sections")]
    pub(crate) scenarios: bool,
    /// Explain everything about the protocol
    #[arg(long, group = "sections")]
    pub(crate) all: bool,
    #[command(flatten)]
    pub(crate) output: OutputArg,
}
