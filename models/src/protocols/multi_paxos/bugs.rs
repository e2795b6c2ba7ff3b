//! Seeded bugs of Multi-Paxos: deliberate mistakes in the algorithm, so that users can see how a search finds
//! a violation. Each bug is off unless the user names it with `--bug`.

use registry::seeded_bugs;

seeded_bugs! {
    /// Seeded bug: a deliberate mistake in the algorithm, which a search has to find.
    pub enum SeededBug;

    /// Half of the servers, N/2, count as a majority, instead of N/2 + 1.
    QuorumTooSmall = "quorum-too-small", breaks "only what is chosen is learned", in "small";
    "a majority that is computed as `n / 2` instead of `n / 2 + 1`: with three servers, the leader \
     alone is a majority"

    /// A new leader skips phase 1: it proposes values without asking the acceptors which values
    /// they have accepted before.
    SkipsPhase1 = "skips-phase-1", breaks "a chosen command survives a change of leader", in "small";
    "implementations that follow short descriptions of Multi-Paxos, in which phase 1 is unnecessary \
     if there is a leader"

    /// A new leader proposes an accepted value again only in the first instance whose outcome it does not
    /// know. The leader ignores the values that acceptors have reported for later instances.
    IgnoresLaterInstances = "ignores-later-instances", breaks "a chosen command survives a change of leader", in "small";
    "implementations that use phase 1 of single-decree Paxos for a whole log, although it covers \
     only one instance"

    /// A new leader proposes the accepted value of an instance again only if every server of its majority
    /// has accepted a value in this instance. Otherwise, it proposes a no-op there.
    FillsAcceptedByOne = "fills-accepted-by-one", breaks "a chosen command survives a change of leader", in "small";
    "the plausible but wrong rule that a value cannot be chosen if only one acceptor reports it"

    /// If acceptors report different values for an instance, a new leader proposes the value with
    /// the lowest ballot, instead of the highest.
    LowestAdopted = "lowest-adopted", breaks "a chosen command survives a change of leader", in "three-ballots";
    "leaders that adopt any of the accepted values; tests with only two ballots do not find this mistake"

    /// A new leader proposes new commands in instances for which it also has to propose an accepted
    /// value again.
    ReusesInstances = "reuses-instances", breaks "one value per ballot", in "default";
    "leaders that put new commands into positions of the log for which phase 1 has reported a value"

    /// An acceptor does not write its promise to stable storage, so it forgets the promise when it restarts.
    BallotNotPersisted = "ballot-not-persisted", breaks "a chosen command survives a change of leader", in "small";
    "acceptors that answer before their promise is durable on disk, and lose the promise in a power failure"

    /// An acceptor does not write accepted proposals to stable storage, so it forgets the proposals when it
    /// restarts.
    AcceptedNotPersisted = "accepted-not-persisted", breaks "a chosen command survives a change of leader", in "small";
    "replicas that vote at once after the loss of their disk; Paxos Made Live (§5.1) forbids this \
     until they have caught up"

    /// An acceptor ignores its promise: it accepts every proposal, even if it has promised a higher ballot.
    AcceptsBelowPromise = "accepts-below-promise", breaks "a chosen command survives a change of leader", in "small";
    "acceptors that do not compare ballots in phase 2, on the assumption that only the current \
     leader sends requests"

    /// An acceptor that accepts a proposal does not promise the ballot of this proposal. The
    /// acceptor may therefore replace the proposal by one of a lower ballot.
    AcceptDoesNotPromise = "accept-does-not-promise", breaks "a chosen command survives a change of leader", in "three-ballots";
    "acceptors that raise their promise only in phase 1, as in Paxos Made Simple (§2.2), but do \
     not keep the accepted proposal with the highest number, although the paper requires this"

    /// A server applies a chosen value to its state machine at once, even if earlier instances are
    /// missing.
    AppliesOutOfOrder = "applies-out-of-order", breaks "no gap in what is applied", in "small";
    "a callback that passes each chosen value directly to the state machine"

    /// A server that knows the outcome of an instance, but not that of an earlier instance, assumes that a
    /// no-op was chosen in the earlier one.
    SkipsGaps = "skips-gaps", breaks "applied prefixes agree", in "small";
    "servers that fill a gap in their log on their own, instead of by consensus"

    /// The state machine does not recognise a command that it has executed before, and executes it again.
    NoDeduplication = "no-deduplication", breaks "at-most-once execution", in "small";
    "clients that get no answer in time and send their command again, to servers that keep no record of \
     executed commands"

    /// A leader answers a write when it proposes the command, before a majority has accepted it.
    RepliesEarly = "replies-early", breaks "linearizability", in "default";
    "asynchronous replication: a primary acknowledges a write that no other server has"

    /// A leader answers reads from its own state, without asking a majority whether it still leads.
    LocalReads = "local-reads", breaks "linearizability", in "default";
    "leaders that answer reads without a lease, and do not know that they were replaced (Paxos \
     Made Live §5.2)"

    liveness {
        /// A leader sends each proposal only once. A lost one leaves a gap, behind which no command is executed.
        ProposesOnce = "proposes-once", breaks "a lasting leader commits", in "network-3" with "full";
        "implementations that rely on TCP, and forget that a connection can break"

        /// A heartbeat does not restart the timer of a follower, which therefore deposes a working leader.
        HeartbeatsIgnored = "heartbeats-ignored", breaks "one leader lasts", in "network-3" with "full";
        "followers that restart their timer only when the ballot changes"
    }
}
