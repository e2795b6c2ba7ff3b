//! The form of a demonstration. Those of the built-in systems are a table in `systems/demonstrations.rs`.

use self::Expectation::{Holds, Violation, ViolationUntil};
use crate::{FaultPattern, Object, Sessions, Watcher};

/// A ready-made recording that demonstrates a behaviour of a system.
#[derive(Debug)]
pub struct Demonstration {
    /// Name on the command line.
    pub name: &'static str,
    /// Short description of the behaviour.
    pub summary: &'static str,
    /// The verdict that the recording should have.
    pub expected: Expectation,
    /// Name of the [`ReadMode`](crate::ReadMode) that clients use, unless it is the system's default.
    pub reads: Option<&'static str>,
    /// Name of the seeded bug that is switched on, if the behaviour needs one.
    pub bug: Option<&'static str>,
    /// Number of nodes, unless it is the system's default.
    pub nodes: Option<usize>,
    /// Type of the objects that clients use, unless it is the system's default.
    pub object: Option<Object>,
    /// Whether clients run transactions instead.
    pub has_transactions: bool,
    /// How clients choose the node for an operation.
    pub sessions: Sessions,
    /// Duration in seconds.
    pub seconds: u64,
    /// Operations per second, of all clients together.
    pub rate: u32,
    /// Number of clients.
    pub clients: usize,
    /// Names and values of further settings for each node.
    pub settings: &'static [(&'static str, &'static str)],
    /// The clients that watch keys.
    pub watchers: &'static [Watcher],
    /// The faults.
    pub faults: FaultPattern,
}

impl Demonstration {
    /// The values that an entry of a table leaves out.
    pub const BASE: Demonstration = Demonstration {
        name: "",
        summary: "",
        expected: Holds,
        reads: None,
        bug: None,
        nodes: None,
        object: None,
        has_transactions: false,
        sessions: Sessions::Pinned,
        seconds: 15,
        rate: 300,
        clients: 9,
        settings: &[],
        watchers: &[],
        faults: FaultPattern::NONE,
    };
}

/// The verdict that a demonstration should have.
#[derive(Debug, Clone, Copy)]
pub enum Expectation {
    /// The history is linearizable, or strictly serializable.
    Holds,
    /// It is not.
    Violation,
    /// A published bug breaks a guarantee. The list has the first repaired release of each series, in ascending order.
    ViolationUntil(&'static [[u32; 3]]),
}

impl Expectation {
    /// Whether a release is expected to fail. `version` ends with its number, as in `etcd 3.5.4`.
    #[must_use]
    pub fn is_violation_in(self, version: &str) -> bool {
        let ViolationUntil(repairs) = self else { return matches!(self, Violation) };
        let mut numbers = version.rsplit(' ').take(1).flat_map(|last| last.split(['.', '-']));
        let release: [u32; 3] =
            std::array::from_fn(|_| numbers.next().and_then(|one| one.parse().ok()).unwrap_or(0));
        let repair = repairs.iter().find(|repair| release[..2] <= repair[..2]);
        repair.is_some_and(|repair| release < *repair)
    }
}
