//! The kinds of clients that watch keys, and what they receive.

/// A kind of client that watches all keys of a recording. A recording has one for each node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Watcher {
    /// Stays at its node. Resumes after its last event if the watch breaks.
    Steady,
    /// Moves to a random node several times in a second. Sometimes begins at an old or a future revision.
    Reconnecting,
    /// Like `Reconnecting`, and asks each watch for a progress notification.
    Progress,
}

impl Watcher {
    /// All kinds.
    pub const ALL: &[Watcher] = &[Watcher::Steady, Watcher::Reconnecting, Watcher::Progress];

    /// Returns the name on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Watcher::Steady => "steady",
            Watcher::Reconnecting => "reconnecting",
            Watcher::Progress => "progress",
        }
    }
}

/// One response of a watch.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Notification {
    /// Changes, each with its revision, its key, and its value unless it is a deletion.
    Events(Vec<(u64, u64, Option<i64>)>),
    /// All events up to this revision have been sent.
    Progress(u64),
    /// The watch has ended, because the events before this revision are gone.
    Compacted(u64),
}
