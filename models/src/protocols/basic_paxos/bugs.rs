//! Seeded bugs of Basic Paxos: deliberate mistakes in the algorithm, so that users can see how a search finds
//! a violation. Each bug is off unless the user names it with `--bug`.

use registry::seeded_bugs;

seeded_bugs! {
    /// Seeded bug: a deliberate mistake in the algorithm, which a search has to find.
    pub enum SeededBug;

    /// An acceptor does not write its promise (minProposal) to stable storage, so it forgets the promise when
    /// it restarts.
    PromiseNotPersisted = "promise-not-persisted", breaks "a chosen value stays chosen", in "crash";
    "acceptors that answer before their promise is durable on disk, and lose the promise in a power failure"

    /// An acceptor writes acceptedProposal to stable storage, but not acceptedValue. After a restart, it
    /// reports the number of the accepted proposal with a blank value.
    ValueNotPersisted = "value-not-persisted", breaks "validity", in "crash";
    "a crash in the middle of a write, after which only a part of the record is on disk"

    /// An acceptor does not write its accepted proposal (acceptedProposal and acceptedValue) to stable
    /// storage, so it forgets the proposal when it restarts.
    AcceptanceNotPersisted = "acceptance-not-persisted", breaks "a chosen value stays chosen", in "crash";
    "a node that returns under its old name after its disk was wiped"

    /// A proposer does not write its proposal number to stable storage, and uses the number again after a
    /// restart. This does harm only if acceptors answer a second Prepare with the same number as if they
    /// promised it (the variant `answers-always`).
    NumberNotPersisted = "number-not-persisted", breaks "one value per number", in "number-again";
    "proposal numbers made of the machine's name and a counter that is kept only in memory"

    /// An acceptor ignores its promise: it grants every Accept, even if n < minProposal.
    AcceptsBelowPromise = "accepts-below-promise", breaks "agreement", in "late-accept";
    "acceptors that take a Prepare only as a question about accepted values, and promise nothing"

    /// A proposer proposes its own value although a reply reported an accepted value.
    ProposesOwnValue = "proposes-own-value", breaks "a chosen value stays chosen", in "small";
    "phase 1 mistaken for an election whose winner may write any value"

    /// A proposer adopts the first accepted value that it hears of, instead of the one with the
    /// highest number.
    AdoptsFirst = "adopts-first", breaks "a chosen value stays chosen", in "two-accepted";
    "a loop over the replies that stops at the first accepted value"

    /// A proposer adopts the accepted value with the lowest number, instead of the highest.
    AdoptsLowest = "adopts-lowest", breaks "a chosen value stays chosen", in "two-accepted";
    "a comparison of proposal numbers with `<` instead of `>`"

    /// Half of the acceptors, N/2, count as a majority, instead of N/2 + 1.
    QuorumTooSmall = "quorum-too-small", breaks "a chosen value stays chosen", in "small";
    "a majority that is computed as `n / 2` instead of `n / 2 + 1`"

    /// All proposers use the numbers 1, 2, 3, because a number does not include the name of its proposer.
    /// This does harm only if acceptors answer a second Prepare with the same number as if they promised it
    /// (the variant `answers-always`).
    NumbersShared = "numbers-shared", breaks "one value per number", in "answers-always";
    "numbers made from the time alone: without the machine's name, two machines can make the same number"

    /// An acceptor grants a Prepare with n >= minProposal, so it can promise one number to two proposers.
    /// This does harm only if the proposers share numbers.
    PromisesTwice = "promises-twice", breaks "one value per number", in "shared-numbers";
    "acceptors that refuse a Prepare if n < minProposal, instead of n <= minProposal: harmless \
     until two proposers use the same number"

    /// A proposer counts replies to its earlier proposals as replies to the current one.
    StaleRepliesCounted = "stale-replies-counted", breaks "a chosen value stays chosen", in "three-numbers";
    "replies that are matched to requests by their sender, and not by the number of the request"

    /// A learner counts the acceptors that have accepted a value, even if they did so under
    /// different numbers.
    LearnsAcrossNumbers = "learns-across-numbers", breaks "a learner learns only a chosen value", in "learner-three-numbers";
    "a learner that counts the votes for a value, and ignores under which number each vote was cast"

    /// Acceptor A is Byzantine: it grants every request, and reports that it has accepted nothing.
    ByzantineAcceptor = "byzantine-acceptor", breaks "agreement", in "late-accept";
    "nodes with faulty memory or under the control of an attacker. Paxos, Raft and ZAB assume that \
     there are none; `check byzantine-generals` checks algorithms that tolerate them"

    /// A proposer answers its client's put as soon as any value is chosen, even another client's
    /// value.
    AnswersLosingPut = "answers-losing-put", breaks "linearizability", in "small";
    "a client library that confuses `consensus was reached` with `my command was chosen`"
}
