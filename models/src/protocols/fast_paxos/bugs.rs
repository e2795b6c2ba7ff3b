//! Seeded bugs of Fast Paxos: deliberate mistakes in the algorithm, so that users can see how a search finds
//! a violation. Each bug is off unless the user names it with `--bug`.

use registry::seeded_bugs;

seeded_bugs! {
    /// Seeded bug: a deliberate mistake in the algorithm, which a search has to find.
    pub enum SeededBug;

    /// A majority of the acceptors counts as a quorum of a fast round: two of three.
    MajorityOfThree = "majority-of-three", breaks "a chosen value stays chosen", in "small";
    "the quorums of classic Paxos used in fast rounds, which the paper's Quorum Requirement (b) forbids"

    /// A majority of the acceptors counts as a quorum of a fast round: three of five.
    MajorityOfFive = "majority-of-five", breaks "a chosen value stays chosen", in "five-open";
    "the quorums of classic Paxos used in fast rounds: with five acceptors, a fast quorum has four members"

    /// The latest votes that acceptors report can be for several values of one round. A coordinator
    /// then picks one of these values, even if another one may already be chosen.
    AnyVoteOfLastRound = "any-vote-of-last-round", breaks "a chosen value stays chosen", in "four-open";
    "the rule of classic Paxos used after fast rounds: it assumes that all votes of a round are for one value"

    /// If acceptors have voted for different values in a round, a coordinator assumes that none of
    /// them is chosen, and picks any value.
    CollisionIsFree = "collision-is-free", breaks "a chosen value stays chosen", in "four-open";
    "an implementation that leaves out the third case of the paper's Figure 2, in which one of several reported values \
     may be chosen"

    /// In a fast round, a coordinator lets acceptors vote for any proposal, even if they have
    /// reported votes of earlier rounds.
    AnyWithoutCheck = "any-without-check", breaks "a chosen value stays chosen", in "two-fast-rounds";
    "a coordinator that is configured to use fast rounds, and ignores the votes that acceptors report in phase 1"

    /// A coordinator adopts the value of the earliest reported vote, instead of the latest.
    FirstRoundAdopted = "first-round-adopted", breaks "a chosen value stays chosen", in "half-voted";
    "a comparison of round numbers with `<` instead of `>`"

    /// A coordinator recovers from a collision as soon as it sees votes for two values, before it
    /// has the votes of a quorum.
    RecoversWithoutQuorum = "recovers-without-quorum", breaks "a chosen value stays chosen", in "four-open";
    "a coordinator that recovers at the first sign of a collision, and does not wait for the votes of a quorum"

    /// A coordinator that begins a new round keeps the phase 1b answers of its previous round, and
    /// counts them as answers of the new round.
    StaleReportsCounted = "stale-reports-counted", breaks "a chosen value stays chosen", in "late-report";
    "replies that are matched to requests by their sender, and not by the number of the request"

    /// An acceptor ignores its promise: it votes in a round although it has joined a later one.
    PromiseIgnored = "promise-ignored", breaks "a chosen value stays chosen", in "classic";
    "an acceptor that does not compare the round of a request with the round that it has promised"

    /// An acceptor does not write its promise to stable storage, so it forgets the promise when it restarts.
    /// The acceptor still remembers its last vote.
    PromiseNotPersisted = "promise-not-persisted", breaks "a chosen value stays chosen", in "classic-crash";
    "implementations that write votes to disk, but not promises"

    /// An acceptor does not write its vote to stable storage, so it forgets the vote when it restarts.
    VoteNotPersisted = "vote-not-persisted", breaks "votes that chose are kept", in "small";
    "acceptors that answer before their vote is durable on disk, and lose the vote in a power failure"

    /// A coordinator does not write its round to stable storage, so it begins the same round again
    /// after a restart.
    CoordinatorRoundNotPersisted = "coordinator-round-not-persisted", breaks "one value per classic round", in "three-open";
    "a coordinator without a disk, although the paper requires stable storage for its round number crnd"

    /// In a fast round, an acceptor votes again when a further proposal arrives, and not only for
    /// the first one.
    VotesTwice = "votes-twice", breaks "one vote per acceptor and round", in "small";
    "an acceptor that does not remember that it has used the one vote that the message `any` allows"

    /// An acceptor votes for the word *any* as if it were a proposed value. The message *any* only
    /// allows the acceptor to vote for any proposal.
    VotesForAny = "votes-for-any", breaks "validity", in "small";
    "a receiver that does not know a special value in a message, and takes it for ordinary data"

    /// An acceptor that has voted does not report its vote to coordinators of later rounds.
    SilentVoter = "silent-voter", breaks "a coordinator alone gets a value chosen", in "impatient";
    "acceptors that delete the state of a vote as soon as they have answered"

    /// In a fast round, a learner learns a value after the votes of a classic quorum, although a
    /// fast quorum is larger.
    LearnsFromClassicQuorum = "learns-from-classic-quorum", breaks "a learner learns only a chosen value", in "small";
    "a learner that was written for classic Paxos, and receives the votes of Fast Paxos"

    /// A learner counts votes of an earlier round as votes of the current round.
    StaleVotesCounted = "stale-votes-counted", breaks "a learner learns only a chosen value", in "small";
    "a learner that counts the votes for a value, and ignores in which round each vote was cast"
}
