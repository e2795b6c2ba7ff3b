//! Seeded bugs of the register on quorums: deliberate mistakes in the algorithm, so that users can see how a
//! search finds a violation. Each bug is off unless the user names it with `--bug`.

use registry::seeded_bugs;

seeded_bugs! {
    /// Seeded bug: a deliberate mistake in the algorithm, which a search has to find.
    pub enum SeededBug;

    /// Timestamps are compared by number only, so two writes can have equal timestamps.
    EqualTimestamps = "equal-timestamps", breaks "replicas converge", in "two-writers";
    "timestamps in milliseconds from several machines: two writes can get the same timestamp"

    /// The first writer does not ask replicas for the highest timestamp, but uses its own clock, which is
    /// slow.
    ClockBehind = "clock-behind", breaks "nothing acknowledged is lost", in "two-writers";
    "a store in which the write with the latest time wins, and clients set the time: if the clock of a client is slow, \
     replicas acknowledge its write, but drop it"

    /// A replica deletes a hint as soon as it has sent it, and does not wait for the acknowledgement.
    HintLost = "hint-lost", breaks "replicas converge", in "hinted-handoff";
    "hints that are deleted before the node for which they are meant has acknowledged them"

    /// A hint counts towards W, as if the replica that missed the write had stored it.
    HintsCounted = "hints-counted", breaks "regularity", in "hints-and-reads";
    "sloppy quorums and the consistency level ANY: W nodes answer, but fewer than W replicas of the key have the write"

    /// A replica keeps no tombstone of a deletion, so a late write can bring the old value back.
    NoTombstone = "no-tombstone", breaks "nothing acknowledged is lost", in "deletion";
    "stores that remove tombstones before every replica has them, so that deleted rows come back"

    /// A client waits for one answer only, even if R is higher than 1.
    AsksTooFew = "asks-too-few", breaks "linearizability", in "small";
    "reads at the consistency level ONE, from a table that is written at QUORUM"

    /// A replica does not acknowledge a record that it already has.
    RepeatsUnanswered = "repeats-unanswered", breaks "an operation with enough replicas returns", in "small";
    "servers that drop a repeated request as a duplicate, so that a client that sends it again waits for ever"

    /// A replica does not delete a hint when the replica for which it is meant has acknowledged it.
    HintKept = "hint-kept", breaks "no hint stays for good", in "hints-and-reads";
    "hints that are sent again and again, until they fill the disk"

    /// Read repair forgets the replicas that answered before the newest record arrived.
    EarlyAnswersForgotten = "early-answers-forgotten", breaks "a read repairs all replicas", in "read-all";
    "read repair that compares each answer only with the newest one so far, and never looks back"
}
