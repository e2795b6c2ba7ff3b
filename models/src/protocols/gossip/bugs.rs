//! Seeded bugs of gossip: deliberate mistakes in the algorithm, so that users can see how a search finds a
//! violation. Each bug is off unless the user names it with `--bug`.

use registry::seeded_bugs;

seeded_bugs! {
    /// Seeded bug: a deliberate mistake in the algorithm, which a search has to find.
    pub enum SeededBug;

    /// A site stores every entry that it receives, even if its own entry is newer.
    TakesAnything = "takes-anything", breaks "no version goes back", in "in-flight";
    "a replica that applies updates in the order in which they arrive, without a comparison of versions"

    /// A deletion removes the entry and leaves no tombstone.
    NoTombstones = "no-tombstones", breaks "no version goes back", in "default";
    "stores that remove tombstones before every replica has them, so that deleted rows come back"

    /// Versions are compared by number only. If two entries have the same number, neither replaces the other.
    TiesUndecided = "ties-undecided", breaks "of two entries one is newer", in "small";
    "versions that consist only of a time: two writes within one tick of the clock get the same version"

    /// A site keeps its database only in memory. After a restart, the database is empty, and the site uses
    /// old version numbers again.
    ComesBackEmpty = "comes-back-empty", breaks "a version has one value", in "small";
    "a node that returns under its old name after its disk was wiped"

    /// A push-pull goes in one direction only: the site that answers does not ask for the entries that it
    /// lacks.
    PullOnly = "pull-only", breaks "two that have compared are equal", in "default";
    "an exchange of updates in which one direction was switched off to save traffic"

    /// A site also tells a rumour to the site from which it has heard the rumour.
    ToldBack = "told-back", breaks "no rumour goes back to whom it came from", in "rumours";
    "replicas that send an update back to its sender: in a small cluster, this can be half of all messages"

    /// In a ring, a site passes on only its own update, and not the updates that it has received.
    PushesItsOwn = "pushes-its-own", breaks "a ring converges in time and not before", in "ring";
    "replication in a ring with a filter against updates that circulate for ever: the filter stops too many updates"

    /// In anti-entropy, a site compares only the entries that it still tells as rumours, and not its whole
    /// database.
    ComparesRecent = "compares-recent", breaks "anti-entropy mends what rumours have missed", in "both";
    "a repair that compares only recent updates, to be faster, and so never finds an older difference"

    /// Tombstones are only in memory. After a restart, a site knows nothing of the deletions.
    TombstonesInMemory = "tombstones-in-memory", breaks "the newest entries win everywhere", in "whole";
    "caches that write only live entries to disk, so that a deleted entry is back after a restart"

    /// A site ignores the deletion of a key that it does not have. An older value of the key, which arrives later, then
    /// stays there.
    DeletesOnlyKnown = "deletes-only-known", breaks "a new rumour is heard", in "two-rumours";
    "replicas that treat the deletion of an unknown key as an error, although messages may overtake each other"

    /// A site counts an answer about an old entry as if it concerned the present one, and so stops telling an entry
    /// that nobody else has.
    CountsOldAnswers = "counts-old-answers", breaks "a rumour lasts as long as it should", in "late-answer";
    "acknowledgements without the version that they confirm"
}
