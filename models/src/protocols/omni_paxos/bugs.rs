//! Seeded bugs of the election of Omni-Paxos. Each bug is off unless the user names it with `--bug`.

use registry::seeded_bugs;

seeded_bugs! {
    /// Seeded bug: a deliberate mistake in the algorithm, which a search has to find.
    pub enum SeededBug;

    /// A server whose leader has been silent does not raise its own ballot, and so elects an old or a lower one.
    BallotNotRaised = "ballot-not-raised", breaks "elected ballots increase", in "small";
    "elections that choose the running server with the highest identifier, and have no ballots"

    /// A server elects a leader even if no majority has answered it.
    ElectsAlone = "elects-alone", breaks "only connected servers elect", in "small";
    "failure detectors that take a silent network for the crash of all other servers"

    /// A server outbids its leader by one, with a ballot that belongs to another server.
    BallotOfAnother = "ballot-of-another", breaks "ballots are unique", in "small";
    "ballots that are plain counters, without the identifier of the server"

    /// A server promises the ballot of each Prepare, even after it has promised a higher one.
    PromisesAnyBallot = "promises-any-ballot", breaks "promises are kept", in "small";
    "followers that trust the election to announce only the newest leader"

    liveness {
        /// A server can be elected even if it reaches no majority.
        ConnectivityIgnored = "connectivity-ignored", breaks "one leader lasts", in "network-5" with "quorum-loss";
        "elections in which a leader only has to be alive, and need not be able to make progress"

        /// A leader asks for promises only once. If a request is lost, the leader may never get a majority.
        PreparesOnce = "prepares-once", breaks "one leader lasts", in "network-3" with "one-down";
        "implementations that rely on TCP, and forget that a connection can break"
    }
}
