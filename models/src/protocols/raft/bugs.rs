//! Seeded bugs of Raft: deliberate mistakes in the algorithm, so that users can see how a search finds a
//! violation. Each bug is off unless the user names it with `--bug`.

use registry::seeded_bugs;

seeded_bugs! {
    /// Seeded bug: a deliberate mistake in the algorithm, which a search has to find.
    #[derive(Hash)]
    pub enum SeededBug;

    /// Half of the servers, N/2, count as a majority, instead of N/2 + 1.
    QuorumTooSmall = "quorum-too-small", breaks "election safety", in "small";
    "a majority that is computed as `n / 2` instead of `n / 2 + 1`: with three servers, every candidate \
     elects itself with its own vote"

    /// A server votes for every candidate that asks, even twice in one term.
    VotesTwice = "votes-twice", breaks "election safety", in "small";
    "in DaosRaft, a leader could vote for another candidate in the term that it led (SandTable, EuroSys 2024)"

    /// A server does not write its vote (votedFor) to stable storage, so it can vote again in the same term
    /// after a restart.
    VoteNotPersisted = "vote-not-persisted", breaks "election safety", in "small";
    "servers that answer before their vote is durable on disk, and lose the vote in a power failure"

    /// currentTerm is not written to stable storage, so a restarted server begins again in term 0.
    TermNotPersisted = "term-not-persisted", breaks "election safety", in "small";
    "the Raft example of the model checker stateright saves nothing to stable storage"

    /// A candidate also counts votes that it was given in earlier terms.
    StaleVotesCounted = "stale-votes-counted", breaks "election safety", in "small";
    "Xraft could elect two leaders in one term (SandTable, EuroSys 2024); we do not know whether this mistake \
     was the cause"

    /// A candidate that starts a new election keeps the votes of the previous one.
    VotesKeptAcrossTerms = "votes-kept-across-terms", breaks "election safety", in "four-servers";
    "an implementation that clears the set of votes when the server starts, but not when an election starts"

    /// A server votes for a candidate even if the candidate's log is less up to date than its own.
    NoUpToDateCheck = "no-up-to-date-check", breaks "leader completeness", in "small";
    "an election as in Paxos, where any server may lead; but a leader in Paxos first asks a majority for the \
     accepted values, and a leader in Raft does not"

    /// The log is not written to stable storage, so a restarted server has an empty log.
    LogNotPersisted = "log-not-persisted", breaks "leader completeness", in "small";
    "a node that returns under its old name after its disk was wiped"

    /// Every AppendEntries deletes all entries after prevLogIndex, even if the message is late or repeated.
    TruncatesAlways = "truncates-always", breaks "commit index is within the log", in "small";
    "Figure 2 is easily misread: in step 3 of AppendEntries, a follower does not always delete entries, but \
     only if one of them conflicts with a new entry"

    /// A leader overwrites its uncommitted entries with a new command instead of appending the command.
    LeaderOverwrites = "leader-overwrites", breaks "leader append-only", in "three-commands";
    "an implementation that writes a new command at the index commitIndex + 1 instead of after the last entry"

    /// A follower stores the entries of an AppendEntries even if its log does not have the entry before them.
    NoConsistencyCheck = "no-consistency-check", breaks "log matching", in "three-commands";
    "in simple primary-backup replication, a backup stores each entry at the position that the primary names, \
     without comparing the logs"

    /// A leader commits an entry of an earlier term as soon as a majority stores it.
    CommitsEarlierTerm = "commits-earlier-term", breaks "leader completeness", in "figure-8";
    "PySyncObj committed entries of earlier terms in this way (SandTable, EuroSys 2024); Figure 8 of the Raft \
     paper shows how such an entry is lost"

    /// A leader also counts acknowledgements of entries that it sent in an earlier term. These entries may have
    /// been overwritten since.
    StaleMatchIndex = "stale-match-index", breaks "leader completeness", in "late-answer";
    "SandTable (EuroSys 2024) found an implementation in which matchIndex could decrease"

    /// A follower commits all entries up to leaderCommit, even those that it has not compared with the leader's
    /// log.
    CommitsUnverified = "commits-unverified", breaks "state machine safety", in "empty-heartbeat";
    "a follower that sets commitIndex to min(leaderCommit, index of its last entry) instead of \
     min(leaderCommit, index of the last new entry)"

    /// A follower sets its commit index to the value in each AppendEntries, even if that is lower.
    CommitIndexGoesBack = "commit-index-goes-back", breaks "commit index never decreases", in "small";
    "SandTable (EuroSys 2024) found an implementation in which commitIndex could decrease"

    /// A server adopts the term of every message, even an earlier one.
    AdoptsAnyTerm = "adopts-any-term", breaks "term never decreases", in "small";
    "SandTable (EuroSys 2024) found an implementation in which currentTerm could decrease"

    /// A follower acknowledges entries that its disk does not have yet.
    AcknowledgesBeforeSync = "acknowledges-before-sync", breaks "leader completeness", in "unsynced-tail";
    "servers that answer before a new entry is durable on disk (no fsync), and lose the entry in a power failure"

    /// A leader counts itself among the servers that have stored an entry before its own disk has the entry.
    CountsItselfBeforeSync = "counts-itself-before-sync", breaks "leader completeness", in "unsynced-tail";
    "a leader may send an entry to the others while its own disk is still writing the entry (Ongaro 2014, \
     10.2.1); an implementation can forget to wait for the disk before it counts the leader"

    /// A leader changes to a new set of members at once, without a joint consensus.
    DirectChange = "direct-change", breaks "election safety", in "joint-consensus-applied";
    "a majority of the old members and a majority of the new members can each elect a leader in the same term \
     (Ongaro 2014, 4.1)"

    /// A server stands for election although it has not applied a membership change that it knows to be
    /// committed. With `effect=applied`, it then counts votes by outdated members.
    CampaignsBeforeApplying = "campaigns-before-applying", breaks "election safety", in "unapplied-change";
    "etcd applied changes in parallel to elections (issue 7280); later, the check that prevents this overlooked \
     joint changes and transfers of leadership (issue 12133)"

    /// A leader changes the membership before it has committed an entry of its own term.
    ChangesBeforeOwnEntry = "changes-before-own-entry", breaks "leader completeness", in "membership";
    "the method of changing one server at a time was first published without the rule that a leader must \
     first commit an entry of its own term; Ongaro added the rule in July 2015"

    /// A follower replaces its whole log by a snapshot, even if the log has entries after the snapshot's
    /// end.
    SnapshotDropsSuffix = "snapshot-drops-suffix", breaks "leader completeness", in "late-snapshot";
    "a snapshot that was sent early and arrives late erases entries that the follower has acknowledged in the \
     meantime"

    /// A snapshot does not keep the term of the last entry that it replaces.
    SnapshotTermForgotten = "snapshot-term-forgotten", breaks "leader completeness", in "snapshots";
    "if a snapshot has replaced the whole log, this log seems older than any other, and the server votes for \
     any candidate"

    /// A snapshot does not contain the record of executed requests. A server that loads the snapshot therefore
    /// executes a repeated request again.
    SnapshotWithoutSessions = "snapshot-without-sessions", breaks "each command is applied once", in "snapshot-sessions";
    "the record of executed requests is a part of the state machine (Ongaro 2014, 6.3); an implementation that \
     keeps it elsewhere can forget it in the snapshot"

    /// A leader counts entries as stored as soon as it has sent them.
    MatchIndexFromSent = "match-index-from-sent", breaks "leader completeness", in "pipelining";
    "a leader that sends entries without waiting for answers has sent all entries up to nextIndex - 1, but \
     does not know whether they have arrived"

    /// The disk of a server is replaced by an empty one, and the server returns under its old name.
    BlankDisk = "blank-disk", breaks "election safety", in "small";
    "an operator replaces a broken disk and starts the server again; because the server has lost its vote and \
     its entries, it has to be removed, and to join under a new name"

    /// The state machine does not recognise a command that it has executed before, and executes it again.
    NoDeduplication = "no-deduplication", breaks "each command is applied once", in "sessions";
    "clients that get no answer in time and send their command again, to servers that keep no record of \
     executed commands"

    /// A leader answers reads from its own state, without asking a majority whether it still leads.
    LocalReads = "local-reads", breaks "what clients see is linearizable", in "read-index";
    "Xraft gave answers to reads that were not linearizable (SandTable, EuroSys 2024); we do not know whether \
     this mistake was the cause"

    /// A leader answers reads before it has committed an entry of its own term. Until then, it may not know
    /// that older entries are committed.
    ReadsBeforeOwnEntry = "reads-before-own-entry", breaks "what clients see is linearizable", in "read-index";
    "section 6.4 of Ongaro's dissertation requires a leader to commit an entry of its own term before it \
     answers reads; this rule is easily mistaken for an optimisation"

    /// A leader's lease lasts a full election timeout, as if all clocks showed the same time.
    LeaseOutlivesDrift = "lease-outlives-drift", breaks "what clients see is linearizable", in "lease";
    "the documentation of TiKV's library raft warns that a leader can keep its lease too long if clocks drift \
     (ReadOnlyOption::LeaseBased)"

    /// A server that restarts votes at once, although it may have promised a leader not to vote for others.
    PromiseLostByRestart = "promise-lost-by-restart", breaks "what clients see is linearizable", in "lease-restart";
    "TiKV had this bug (issue 15035): a restarted server had forgotten the leader's lease, and elected another \
     leader before the lease ended"

    /// A leader keeps its lease although it has told a successor to stand for election.
    LeaseKeptInTransfer = "lease-kept-in-transfer", breaks "what clients see is linearizable", in "lease-transfer";
    "openraft had this bug until May 2026 (pull request 1749): during a transfer of leadership, the old leader \
     went on answering reads by its lease"

    /// A leader keeps its lease when the members change, although the new members have promised nothing.
    LeaseKeptInChange = "lease-kept-in-change", breaks "what clients see is linearizable", in "lease-change";
    "a lease counts promises of members that an operator has replaced since; the new members can elect a leader at once"

    /// A leader gives all reads the same number. A late acknowledgement of an earlier read therefore counts for
    /// a later read.
    ReadContextReused = "read-context-reused", breaks "what clients see is linearizable", in "late-heartbeat";
    "etcd had this bug (issue 20418) until etcd-io/raft was repaired in March 2026; TiKV's library raft 0.7.0 \
     has it if the caller uses the same context for two reads"

    liveness {
        /// A leader does not lower nextIndex after a refusal, so a follower that lacks an entry never catches up.
        NextIndexStays = "next-index-stays", breaks "a lasting leader commits", in "network-3" with "one-down";
        "leaders that only repeat a refused request; tests without a change of leader do not find this mistake"

        /// A leader that has nothing to replicate sends no heartbeats, so its followers time out and depose it.
        NoHeartbeats = "no-heartbeats", breaks "one leader lasts", in "network-3" with "full";
        "leaders that skip an AppendEntries without entries; tests under constant load do not find this mistake"
    }
}
