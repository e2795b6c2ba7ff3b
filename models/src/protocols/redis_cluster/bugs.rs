//! Seeded bugs of Redis Cluster: deliberate mistakes in the algorithm, so that users can see how a search
//! finds a violation. Each bug is off unless the user names it with `--bug`.

use registry::seeded_bugs;

seeded_bugs! {
    /// Seeded bug: a deliberate mistake in the algorithm, which a search has to find.
    pub enum SeededBug;

    /// A master does not write its vote to stable storage, so it can vote again in the same epoch after a
    /// restart.
    VoteNotPersisted = "vote-not-persisted", breaks "one winner for an epoch", in "two-crashes";
    "nodes that answer before their vote is durable on disk (in `nodes.conf`), and lose the vote in a power failure"

    /// Replicas may vote too, but the number of votes that a replica needs is still a majority of the
    /// masters.
    ReplicasVote = "replicas-vote", breaks "one winner for an epoch", in "default";
    "a quorum that counts the answers of all nodes, and not only of the nodes that may vote"

    /// A replica makes itself the owner of its master's slots in a new epoch, without asking for votes.
    TakesOver = "takes-over", breaks "one owner of a slot for an epoch", in "default";
    "two administrators who use `CLUSTER FAILOVER TAKEOVER` at once make two masters with the same configuration epoch"

    /// Failure reports of replicas count like those of masters.
    AllNodesCounted = "all-nodes-counted", breaks "a node fails by a majority of the masters", in "detection";
    "texts about Redis Cluster that wrongly ask for reports from more than half of all nodes, and not of the masters"

    /// A node accepts every claim to a slot, even if the claim has a lower configuration epoch than the owner
    /// that the node knows.
    BelievesTheLast = "believes-the-last", breaks "no slot goes back to an older owner", in "detection";
    "a master that comes back after its replacement, and gets its slots again just by claiming them"

    /// A replica that has just been elected votes for another one in the same epoch, because it is a master
    /// now.
    WinnerVotes = "winner-votes", breaks "one winner for an epoch", in "two-masters";
    "the specification lets every master vote once in an epoch, and does not say that a replica that has won the \
     epoch has thereby voted"

    /// A master answers requests for votes in old epochs. The answer has the current epoch of the master, so it can
    /// count for the next election of the same replica.
    LateVotes = "late-votes", breaks "a majority elects each replica", in "late-votes";
    "the example with which the specification explains its rule 3 for votes"

    /// A master also votes for a replica that does not know the newest owner of the slots.
    OutdatedReplicas = "outdated-replicas", breaks "only failed masters are replaced", in "default";
    "a vote that depends only on the mark FAIL of the old master, which keeps this mark after its replacement"

    /// A replica whose master was replaced goes on following this master.
    LoyalReplicas = "loyal-replicas", breaks "a replica follows the owner of its slots", in "small";
    "replication without a cluster, where an administrator has to tell all replicas about a new master"

    /// A replica executes writes.
    WritableReplicas = "writable-replicas", breaks "only the owner of the slots writes", in "writes";
    "replicas with the setting `replica-read-only no`, whose writes no other node receives"

    /// A master that shares its configuration epoch with another master keeps this epoch.
    SharedEpoch = "shared-epoch", breaks "all nodes agree in the end", in "takeover";
    "a cluster that relies on votes alone for unique epochs, although administrators can bypass the votes"

    /// If two masters have the same configuration epoch, both take a new one, which may be the same again.
    BothMove = "both-move", breaks "one of two masters keeps its epoch", in "takeover";
    "two sides that retry after a conflict in the same way, and get into the same conflict again"

    /// A master that was marked as failed keeps this mark, even if it works again and no replica replaces it.
    FailedForEver = "failed-for-ever", breaks "all nodes agree in the end", in "false-alarm";
    "a cluster where only replicas lose the mark FAIL, and a master without replicas needs an administrator"

    /// Failure reports never expire.
    OldReports = "old-reports", breaks "the cluster recovers from a crash", in "false-alarm";
    "a majority that is counted over all time, and not within a window of time"
}
