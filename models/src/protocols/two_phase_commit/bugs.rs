//! Seeded bugs of two-phase commit and Paxos Commit: deliberate mistakes in the algorithm, so that users can
//! see how a search finds a violation. Each bug is off unless the user names it with `--bug`.

use registry::seeded_bugs;

seeded_bugs! {
    /// Seeded bug: a deliberate mistake in the algorithm, which a search has to find.
    pub enum SeededBug;

    /// A participant that has voted to commit aborts on its own if it does not learn the outcome in time.
    AbortsAfterVote = "aborts-after-vote", breaks "atomicity", in "small";
    "resource managers that abort prepared transactions after a time-out; administrators can do the same by hand \
     (`heuristic rollback`)"

    /// The coordinator announces a commit before it writes the decision to its log, so a crash between the
    /// two steps erases the decision.
    AnnouncedBeforeLogged = "announced-before-logged", breaks "atomicity", in "small";
    "a coordinator that announces a commit before its commit record is forced to disk"

    /// A participant sends its vote to commit before it writes the vote to its log, so a crash between the
    /// two steps erases the vote.
    VoteNotLogged = "vote-not-logged", breaks "atomicity", in "small";
    "a resource manager whose `prepare` returns before its log is on disk"

    /// The coordinator does not cancel its timer for missing votes when it commits, and aborts when this
    /// timer fires.
    TimeoutAfterDecision = "timeout-after-decision", breaks "atomicity", in "small";
    "a timer that runs in another thread than the decision, and fires although the decision is made"

    /// The coordinator forgets a commit as soon as one participant has acknowledged it, and does not wait for
    /// the others.
    ForgetsEarly = "forgets-early", breaks "atomicity", in "small";
    "presumed abort, only half understood: the coordinator may forget an abort at once, but a commit only after all \
     acknowledgements"

    /// If a participant asks for the outcome of a transaction that the coordinator does not know, the
    /// coordinator gives no answer. The correct answer is that the transaction is aborted.
    NoPresumption = "no-presumption", breaks "everybody decides when all are back", in "small";
    "prepared transactions that nobody finishes, and that hold their locks until an administrator finds them"

    /// The coordinator never aborts because of a missing vote.
    WaitsForEveryVote = "waits-for-every-vote", breaks "nobody is blocked without need", in "down-for-good";
    "coordinators without a time-out: a participant that never answers keeps the locks of all others"

    /// The coordinator commits when a majority of the participants has voted to commit.
    CommitsByMajority = "commits-by-majority", breaks "commit needs every vote", in "default";
    "atomic commit mistaken for consensus: a majority may outvote a replica, but not a participant of a transaction"

    /// In Paxos Commit, a participant that finishes the transaction does not ask a majority for the votes. A
    /// vote that it does not know counts as a vote to abort.
    FinishesWithoutAsking = "finishes-without-asking", breaks "atomicity", in "paxos-commit";
    "a second coordinator that takes over when it hears nothing from the first one, and does not ask what has already \
     been decided"

    /// In Paxos Commit, a participant that gets no outcome waits for the coordinator, as in two-phase commit,
    /// instead of finishing the transaction itself.
    NobodyTakesOver = "nobody-takes-over", breaks "nobody is blocked while a majority is up", in "paxos-commit";
    "systems that copy the coordinator's decisions to other processes, which never use them when the coordinator is \
     down"

    /// In Paxos Commit, a participant that finishes the transaction tells the outcome to the other participants,
    /// but not to the client.
    ClientNotTold = "client-not-told", breaks "the client is told the outcome", in "paxos-commit";
    "a recovery process that finishes transactions, while their clients wait for the process that has crashed"

    /// A participant whose part an operator has committed or aborted by hand tells this decision to others that
    /// ask for the outcome.
    DecisionByHandSpreads = "decision-by-hand-spreads", breaks "one outcome", in "heuristic-decision";
    "a table of transactions with a single column for the state, in which a decision by hand looks like the outcome"

    /// A participant whose part an operator has aborted by hand acknowledges the commit as if it had followed
    /// the outcome.
    DamageNotReported = "damage-not-reported", breaks "damage by hand is reported", in "heuristic-decision";
    "resource managers that answer a commit with `OK`, because they have finished their part in one way or the other"
}
