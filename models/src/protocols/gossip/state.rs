//! The state of a site, and the messages between sites.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Serialize, Serializer};

use crate::protocols::shared::{Name, Optional, Servers};

/// A key of the database. Keys are numbered from 0, and shown as x, y, z, x3, x4 and so on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key(pub u8);

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match ["x", "y", "z"].get(usize::from(self.0)) {
            Some(name) => f.write_str(name),
            None => write!(f, "x{}", self.0),
        }
    }
}

impl Serialize for Key {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// Version of an entry. The number counts updates, like a Lamport clock. If two sites write at once, both
/// versions have the same number; then the version of the site with the higher index is newer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Version {
    /// Number of the version: one higher than the highest that the writing site had for the key.
    pub number: u8,
    /// Site at which a client wrote the entry.
    pub site: Name,
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.number, self.site)
    }
}

/// Value of a key in the database of a site, with its version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Entry {
    /// Version, which decides which of two entries is newer.
    pub version: Version,
    /// Value of the key: the number of the client command that wrote it. `None` marks a tombstone, which
    /// tells sites with an older entry that the key was deleted.
    pub value: Option<u8>,
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.value {
            Some(number) => write!(f, "{}@{}", letter(number), self.version),
            None => write!(f, "deleted@{}", self.version),
        }
    }
}

/// Returns the letter by which people know the value with this number.
pub(super) fn letter(number: u8) -> char {
    char::from(b'a' + number.saturating_sub(1).min(25))
}

/// A database, or a part of one: for each key, its entry.
pub type Entries = BTreeMap<Key, Entry>;

/// For each key, the version of its entry. Sites compare versions and not whole entries, which can be large.
pub type Versions = BTreeMap<Key, Version>;

/// State of a rumour, which is an entry that a site tells to others. The state decides which sites hear the
/// rumour, and when the site stops telling it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Rumour {
    /// Site from which this one has heard the rumour; `None` if a client wrote the entry at this site.
    pub from: Option<Name>,
    /// Number of contacts in a row in which the other site already knew the rumour.
    pub needless: u8,
}

/// For each key whose entry the site still tells as a rumour, the state of the rumour.
pub type Rumours = BTreeMap<Key, Rumour>;

/// The state of a site.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct State {
    /// Replica of the database, on stable storage, so that it survives a crash.
    pub entries: Entries,
    /// Rumours that the site still tells. They are only in memory, so a crash erases them. The field is
    /// absent in scopes without rumours.
    #[serde(skip_serializing_if = "Optional::is_absent")]
    pub rumours: Optional<Rumours>,
}

/// Timers of a site. Each may fire at any time, because safety must not depend on timing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Timer {
    /// The site begins to compare its database with that of the given site.
    Compare(Name),
    /// The site tells its rumours to the given sites.
    Tell(Servers),
}

/// Result of a coin toss that decides whether a site continues to tell a rumour.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Coin {
    /// Key of the rumour.
    pub key: Key,
    /// Whether the site continues to tell the rumour.
    pub goes_on: bool,
}

/// Messages between sites, and from clients to sites.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Message {
    /// A client writes a value for a key, or deletes the key.
    Write {
        /// Key to write or delete.
        key: Key,
        /// Value to write, which is the number of the client command; `None` to delete the key.
        value: Option<u8>,
    },
    /// Sends entries. The receiver stores those that are newer than its own.
    Entries {
        /// Entries to store if they are newer.
        entries: Entries,
    },
    /// Asks the receiver to send all its entries.
    Ask,
    /// Sends all entries for a push-pull. The receiver stores the newer ones, and answers with its own newer
    /// entries.
    Exchange {
        /// All entries of the sender.
        entries: Entries,
    },
    /// Sends the versions of all entries. Depending on `direction`, the receiver answers with its newer
    /// entries, asks for the sender's newer ones, or does both.
    Digest {
        /// Version of each entry of the sender.
        versions: Versions,
    },
    /// Answers a `Digest`: sends newer entries, and asks for entries that the receiver of this reply has in a
    /// newer version.
    Reply {
        /// Entries that are newer at the sender of this reply; empty if the comparison is a push.
        entries: Entries,
        /// Keys of the entries that the sender of this reply asks for.
        wanted: Vec<Key>,
    },
    /// Tells a rumour: an entry that may be news to the receiver.
    Rumour {
        /// Key of the entry that the rumour is about.
        key: Key,
        /// The entry itself: value and version.
        entry: Entry,
    },
    /// Answers a `Rumour`: says whether it was news.
    Heard {
        /// Key of the entry that the rumour was about.
        key: Key,
        /// Version of the entry that the rumour was about.
        version: Version,
        /// Whether the rumour was news to the sender of this answer.
        was_news: bool,
    },
}
