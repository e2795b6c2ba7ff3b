//! Seeded bugs of ZAB: deliberate mistakes in the algorithm, so that users can see how a search finds a
//! violation. Each bug is off unless the user names it with `--bug`.

use registry::seeded_bugs;

seeded_bugs! {
    /// Seeded bug: a deliberate mistake in the algorithm, which a search has to find.
    #[derive(Hash)]
    pub enum SeededBug;

    /// Votes compare only the numbers of servers, and a leader does not give up if a follower has newer
    /// transactions.
    NoZxidCompared = "no-zxid-compared", breaks "leader completeness", in "votes";
    "ZooKeeper compares zxids in votes, and again when a leader begins; either comparison alone is enough for safety"

    /// acceptedEpoch is not written to stable storage, so a restarted server can promise the same epoch to a
    /// second leader.
    AcceptedEpochNotPersisted = "accepted-epoch-not-persisted", breaks "one leader per epoch", in "restart";
    "ZooKeeper keeps the last promised epoch in the file acceptedEpoch; in the paper, it is the persistent variable f.p"

    /// currentEpoch is not written to stable storage, so a restarted server reports epoch 0, and a server
    /// with fewer transactions can win against it.
    CurrentEpochNotPersisted = "current-epoch-not-persisted", breaks "leader completeness", in "restart";
    "ZooKeeper keeps the current epoch in a file of its own, because the last zxid may belong to an earlier epoch"

    /// The history is not written to stable storage, so a crash erases transactions that the server has
    /// acknowledged.
    HistoryNotPersisted = "history-not-persisted", breaks "leader completeness", in "restart";
    "servers that answer before a transaction is durable on disk (no fsync), and lose the transaction in a power \
     failure"

    /// A follower writes currentEpoch first, and its leader's history afterwards.
    EpochBeforeHistory = "epoch-before-history", breaks "leader completeness", in "catching-up";
    "ZOOKEEPER-4643: a follower crashed after it had written currentEpoch, but not yet the transactions, and \
     committed transactions were truncated"

    /// A follower acknowledges NEWLEADER before its leader's history is on stable storage.
    AcknowledgesBeforeHistory = "acknowledges-before-history", breaks "leader completeness", in "half-replicated";
    "ZOOKEEPER-4646 and -3911: one thread acknowledged NEWLEADER while another thread was still writing the \
     transactions to the log"

    /// A leader accepts commands as soon as it has sent NEWLEADER, without waiting for acknowledgements.
    ServesTooEarly = "serves-too-early", breaks "leader completeness", in "half-replicated";
    "a leader that mistakes promises (phase 1) for acknowledgements of its history (phase 2), and believes that a \
     quorum has the history"

    /// In a new epoch, the counter of the zxid continues from the last epoch instead of starting again from
    /// 1.
    CounterNotReset = "counter-not-reset", breaks "zxid unique and increasing", in "lost-connection";
    "ZOOKEEPER-1277: the counter has 32 bits of the zxid, and when it overflows, it changes the epoch in the other \
     32 bits"

    /// A leader proposes transactions only to followers that have acknowledged NEWLEADER. A follower that is
    /// about to acknowledge it misses these transactions.
    ProposesToAcknowledgedOnly = "proposes-to-acknowledged-only", breaks "total order", in "lost-connection";
    "the paper does not say whether a leader also sends proposals to followers that have not yet acknowledged NEWLEADER"

    /// A follower keeps transactions that its leader's history does not contain, instead of truncating them.
    NoTruncation = "no-truncation", breaks "total order", in "lost-connection";
    "ZOOKEEPER-1154: a server kept a transaction that no other server had, and its leader sent it only newer ones"

    /// Half of the servers, N/2, count as a majority, instead of N/2 + 1.
    QuorumTooSmall = "quorum-too-small", breaks "leader completeness", in "lost-connection";
    "a majority that is computed as `n / 2` instead of `n / 2 + 1`"

    /// A server keeps its database through an election as it is, without the last transactions of its log.
    DatabaseRetained = "database-retained", breaks "the database has what is delivered", in "sync";
    "ZOOKEEPER-2845: a server reported the last zxid of its database, and its log had more, which a restart replayed"

    /// While a server looks for a leader, it numbers a transaction from 0, and takes that zxid for its last committed
    /// one.
    ReadOnlyZxid = "read-only-zxid", breaks "what is delivered is in the history", in "sync";
    "ZOOKEEPER-3526: read-only mode left maxCommittedLog far too low, and the server later sent a TRUNC to it"

    liveness {
        /// A server refuses to start if its snapshot has a later epoch than currentEpoch, which is written after it.
        RefusesNewerSnapshot = "refuses-newer-snapshot", breaks "one leader lasts", in "sync-restart" with "one-down";
        "ZOOKEEPER-2354 and -1653: a follower that had crashed during its synchronisation never started again"

        /// Votes compare only epochs and zxids, so servers with equal histories all keep voting for themselves.
        TiesNotBroken = "ties-not-broken", breaks "one leader lasts", in "network-3" with "one-down";
        "orders of candidates that are not total; ZooKeeper compares the numbers of the servers last"

        /// A server stops repeating its vote when another one has answered that it has a leader, even if that leader is
        /// down.
        VotesUntilAnswered = "votes-until-answered", breaks "one leader lasts", in "network-3" with "one-down";
        "retries that end with the first answer, and not with the first useful one"
    }
}
