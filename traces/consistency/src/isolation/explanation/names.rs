//! Names a cycle: as Adya does, and as the users of databases do.

use history::History;

use crate::isolation::finding::DependencyKind::{
    ReadWrite, RealTime, Session, WriteRead, WriteWrite,
};
use crate::isolation::finding::{Anomaly, Dependency, NON_REPEATABLE_READ};
use crate::isolation::level::{Isolation, Level};

/// Names the cycle of some `transactions`, which break `level` and no weaker one. The cycle is empty if each order of
/// their writes has its own.
pub(super) fn anomaly(
    cycle: &[Dependency],
    transactions: usize,
    level: Level,
    has_assumptions: bool,
) -> Anomaly {
    let count = |kind| cycle.iter().filter(|one| one.kind == kind).count();
    let is_of_one_key = !cycle.is_empty()
        && cycle.iter().all(|one| one.kind == WriteWrite && one.key == cycle[0].key);
    match level.isolation {
        Isolation::ReadUncommitted if has_assumptions && is_of_one_key => Anomaly::CyclicVersions,
        Isolation::ReadUncommitted => Anomaly::G0,
        Isolation::ReadCommitted if !cycle.is_empty() && count(WriteRead) == 0 => Anomaly::G0,
        Isolation::ReadCommitted => Anomaly::G1c,
        Isolation::RepeatableRead | Isolation::Serializable => Anomaly::G2Item,
        Isolation::Snapshot if count(ReadWrite) > 1 || cycle.is_empty() && transactions >= 4 => {
            Anomaly::GNonadjacent
        }
        _ => Anomaly::GSingle,
    }
}

/// Returns the common name of a cycle, if its shape has one.
pub(super) fn common(
    anomaly: Anomaly,
    cycle: &[Dependency],
    level: Level,
    history: &History,
) -> Option<&'static str> {
    let count = |kind| cycle.iter().filter(|one| one.kind == kind).count();
    let (key, timed) = (cycle.first()?.key, count(Session) + count(RealTime));
    let is_of_one_key = cycle.iter().all(|one| one.key == key);
    let writes = |one: &Dependency| {
        history
            .steps(&history.operations[one.from as usize])
            .unwrap_or_default()
            .iter()
            .any(history::Step::is_change)
    };
    Some(match (anomaly, count(WriteWrite), count(WriteRead), count(ReadWrite)) {
        (Anomaly::G0, ..) if timed == 0 => "dirty write",
        (Anomaly::GSingle, 0, 0, 1) => "stale read",
        (Anomaly::GSingle, 0, _, 1) if count(RealTime) > 0 => "stale read",
        (Anomaly::GSingle, 0, _, 1) if level.isolation == Isolation::Causal && cycle.len() > 2 => {
            "causality violation"
        }
        (Anomaly::GSingle, 0, 1, 1) if is_of_one_key => NON_REPEATABLE_READ,
        (Anomaly::GSingle, 1, 0, 1) if is_of_one_key => "lost update",
        (Anomaly::GSingle, _, 1.., 1) if timed == 0 => "read skew",
        (Anomaly::GNonadjacent, 0, _, 2) if count(RealTime) == 0 => "long fork",
        (Anomaly::G2Item, ..) if timed == 0 && cycle.iter().all(writes) => "write skew",
        (Anomaly::G2Item, ..) if timed == 0 => "read-only anomaly",
        _ => return None,
    })
}
