//! What real machines may do, but not all of them. `linux/disk/mod.rs` has the whole model of the disk.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// A harsh behaviour that a run can allow its machines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[allow(missing_docs, reason = "`Liberty::effect` describes each")]
pub enum Liberty {
    TornSectors,
    ZeroTail,
    PartialSyncs,
    ReorderedNames,
    TornPages,
    EarlyRenames,
    LostNames,
    UnsortedDirectories,
    SilentPeers,
}

/// The liberties of one run.
pub type Liberties = BTreeSet<Liberty>;

/// The liberties that ext4 and XFS take, and btrfs does not.
const NOT_OF_BTRFS: [Liberty; 3] = [Liberty::TornSectors, Liberty::ZeroTail, Liberty::PartialSyncs];

impl Liberty {
    /// All liberties. Those that only some file systems take come first.
    pub const ALL: [Liberty; 9] = {
        use Liberty::*;
        [
            TornSectors,
            ZeroTail,
            PartialSyncs,
            ReorderedNames,
            TornPages,
            EarlyRenames,
            LostNames,
            UnsortedDirectories,
            SilentPeers,
        ]
    };

    /// Returns the liberties of a machine with XFS. One with ext4 has the same, but rarely renames early.
    #[must_use]
    pub fn of_xfs() -> Liberties {
        Liberty::ALL.into_iter().filter(|one| *one != Liberty::ReorderedNames).collect()
    }

    /// Returns the liberties of a machine with btrfs.
    #[must_use]
    pub fn of_btrfs() -> Liberties {
        Liberty::ALL.into_iter().filter(|one| !NOT_OF_BTRFS.contains(one)).collect()
    }

    /// Returns the name in reports and on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Liberty::TornSectors => "torn-sectors",
            Liberty::ZeroTail => "zero-tail",
            Liberty::PartialSyncs => "partial-syncs",
            Liberty::ReorderedNames => "reordered-names",
            Liberty::TornPages => "torn-pages",
            Liberty::EarlyRenames => "early-renames",
            Liberty::LostNames => "lost-names",
            Liberty::UnsortedDirectories => "unsorted-directories",
            Liberty::SilentPeers => "silent-peers",
        }
    }

    /// Says what the machine may do, in a sentence without a full stop.
    #[must_use]
    pub fn effect(self) -> &'static str {
        match self {
            Liberty::TornSectors => "of an unsynced page, only some sectors of 512 bytes survive",
            Liberty::ZeroTail => "a file keeps its new size, but unsynced parts of it are zeros",
            Liberty::PartialSyncs => "`msync` and a write with `O_DSYNC` save only their own pages",
            Liberty::ReorderedNames => "a sync saves no earlier change of another file's name",
            Liberty::TornPages => "of unsynced data, only some pages of 4 KiB survive",
            Liberty::EarlyRenames => "a renaming survives, but the file's unsynced data does not",
            Liberty::LostNames => "an unsynced creation, renaming, removal or truncation is undone",
            Liberty::UnsortedDirectories => "a directory lists its entries in any order",
            Liberty::SilentPeers => {
                "no error tells a node that its peer is cut off or has lost power"
            }
        }
    }

    /// Says which machines take this liberty, with the default options of their file systems.
    #[must_use]
    pub fn taken_by(self) -> &'static str {
        match self {
            Liberty::SilentPeers => "any network that drops packets",
            Liberty::ReorderedNames => "btrfs",
            Liberty::EarlyRenames => "XFS and btrfs, and ext4 unless a file is replaced",
            _ if NOT_OF_BTRFS.contains(&self) => "ext4 and XFS",
            _ => "ext4, XFS and btrfs",
        }
    }
}
