//! Chooses how harsh the machines of a run are.

use supervisor::{Liberties, Liberty};

use crate::streams;
use crate::workload::stream;

/// The liberties by which a part of the unsynced data survives.
const TEARING: [Liberty; 3] = [Liberty::TornSectors, Liberty::TornPages, Liberty::ZeroTail];

/// Returns all liberties of a file system: for every third number those of btrfs, which fewer servers run on.
pub(super) fn of_file_system(number: u64) -> Liberties {
    if number % 3 == 2 { Liberty::of_btrfs() } else { Liberty::of_xfs() }
}

/// Returns those of the run of a search with this number and seed. Every other run has only some, because a server that
/// one liberty keeps from starting shows no other bug. The first run tears nothing, which shows a missing sync best.
pub(super) fn draw(number: u64, seed: u64) -> Liberties {
    let (mut all, mut random) = (of_file_system(number), stream(seed, streams::LIBERTIES));
    all.retain(|one| match number {
        0 => !TEARING.contains(one),
        _ => number.is_multiple_of(2) || random.bool(),
    });
    all
}

/// Returns those of a stored run that names none, as version 0.1.5 has written it.
pub(super) fn unnamed() -> Liberties {
    [Liberty::TornSectors, Liberty::TornPages, Liberty::EarlyRenames, Liberty::LostNames].into()
}
