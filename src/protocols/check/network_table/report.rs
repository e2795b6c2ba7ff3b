//! The report of `check` on several networks, with its verdicts.

use checker::Verdict;
use registry::BoundSetting;

use crate::protocols::check::report::{Asked, NetworkRun};

/// The verdicts on variants of protocols in several networks.
pub(super) struct NetworkTableReport<'a> {
    /// Name of this program, for commands that a user can type.
    pub(super) program: String,
    pub(super) asked: &'a Asked,
    /// Names of the networks, which are the columns.
    pub(super) networks: Vec<&'a str>,
    pub(super) rows: Vec<TableRow>,
    /// A sentence for each row that the user's options have made impossible.
    pub(super) refused: Vec<String>,
    pub(super) seconds: f64,
}

/// One variant of a protocol, with its results.
pub(super) struct TableRow {
    pub(super) title: String,
    /// The result in each network; `None` where the network is not defined.
    pub(super) cells: Vec<Option<Cell>>,
}

/// The result for one variant in one network.
pub(super) struct Cell {
    pub(super) protocol: &'static str,
    pub(super) scope: &'static str,
    /// Bounds that differ from those of the scope.
    pub(super) set: Vec<(&'static str, BoundSetting)>,
    /// Verdict of the search for violations of safety.
    pub(super) safety: Verdict,
    /// The verdicts on liveness; `None` unless safety holds.
    pub(super) run: Option<NetworkRun>,
}

impl Cell {
    pub(super) fn verdict(&self) -> Verdict {
        self.run.as_ref().map_or(self.safety, NetworkRun::verdict)
    }
}

impl NetworkTableReport<'_> {
    pub(super) fn cells(&self) -> impl Iterator<Item = &Cell> {
        self.rows.iter().flat_map(|row| row.cells.iter().flatten())
    }
}
