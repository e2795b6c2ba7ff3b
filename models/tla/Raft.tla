-------------------------------- MODULE Raft --------------------------------
(* Mirrors Quorate's model `raft` state for state: Figure 2 of the paper,  *)
(* without extensions. As in the scope `small`, each crash has a restart,  *)
(* and there are no duplicates, periodic heartbeats, retries or rejections *)
(* of stale requests.                                                      *)
(*                                                                         *)
(* This is not Ongaro's raft.tla: one step here is one whole handler.      *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Servers, Nobody,
          Terms,    \* the highest term
          Commands, \* how many commands clients send
          Crashes   \* how many crashes a run has at most

\* A server alone is no majority, so only a reply can elect or commit.
ASSUME Cardinality(Servers) >= 2

VARIABLES server,  \* the local state of each server
          down,    \* the crashed servers
          net,     \* a bag: the number of copies of each message in flight
          spent,   \* how many commands and crashes there have been
          history  \* what the invariants need of the past; no server reads it

Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b
When(condition, set) == IF condition THEN set ELSE {}
IsMajority(set) == 2 * Cardinality(set) > Cardinality(Servers)
IsPrefix(a, b) == Len(a) <= Len(b) /\ SubSeq(b, 1, Len(a)) = a
After(log, index) == SubSeq(log, index + 1, Len(log))
TermAt(log, index) == IF index = 0 THEN 0 ELSE log[index].term
LastTerm(log) == TermAt(log, Len(log))

\* A server that has only its stable storage. `votes` is empty except in a
\* candidate, and `nextIndex` and `matchIndex` except in a leader.
Started(term, votedFor, log) ==
    [term |-> term, votedFor |-> votedFor, log |-> log,
     commitIndex |-> 0, lastApplied |-> 0,
     role |-> "follower", votes |-> {}, nextIndex |-> <<>>, matchIndex |-> <<>>]

Init == /\ server = [i \in Servers |-> Started(0, Nobody, <<>>)]
        /\ down = {}
        /\ net = <<>>
        /\ spent = [commands |-> 0, crashes |-> 0]
        /\ history = [leaders |-> {}, committed |-> {}, applied |-> {},
                      regressions |-> {}, notable |-> "nothing"]

-----------------------------------------------------------------------------
(* Messages, from a server i in the state s to a server j, or in reply to  *)
(* a message m.                                                            *)

RequestVote(i, s, j) ==
    [kind |-> "RequestVote", from |-> i, to |-> j, term |-> s.term,
     lastLogIndex |-> Len(s.log), lastLogTerm |-> LastTerm(s.log)]

VoteReply(s, m, granted) ==
    [kind |-> "VoteReply", from |-> m.to, to |-> m.from, term |-> s.term,
     granted |-> granted]

AppendEntries(i, s, j) ==
    LET prev == s.nextIndex[j] - 1
    IN [kind |-> "AppendEntries", from |-> i, to |-> j, term |-> s.term,
        prevLogIndex |-> prev, prevLogTerm |-> TermAt(s.log, prev),
        entries |-> After(s.log, prev), leaderCommit |-> s.commitIndex]

LastNew(m) == m.prevLogIndex + Len(m.entries)

AppendReply(s, m, success) ==
    [kind |-> "AppendReply", from |-> m.to, to |-> m.from, term |-> s.term,
     success |-> success, matchIndex |-> IF success THEN LastNew(m) ELSE 0]

-----------------------------------------------------------------------------
(* The handlers of algorithm.rs. Each returns a reaction: the next local   *)
(* state, and the messages to send.                                        *)

Reaction(s, sent) == [state |-> s, sent |-> sent]
Replicate(i, s) == Reaction(s, {AppendEntries(i, s, j) : j \in Servers \ {i}})

AsFollower(s) ==
    [s EXCEPT !.role = "follower", !.votes = {},
              !.nextIndex = <<>>, !.matchIndex = <<>>]

AsLeader(s) ==
    [s EXCEPT !.role = "leader", !.votes = {},
              !.nextIndex = [j \in Servers |-> Len(s.log) + 1],
              !.matchIndex = [j \in Servers |-> 0]]

\* Committed entries are applied in the same step.
CommitUpTo(s, index) ==
    [s EXCEPT !.commitIndex = Max(@, index), !.lastApplied = Max(@, index)]

UpdateTerm(s, term) ==
    IF term > s.term
    THEN [AsFollower(s) EXCEPT !.term = term, !.votedFor = Nobody]
    ELSE s

StartElection(i, s) ==
    LET candidate == [s EXCEPT !.term = @ + 1, !.votedFor = i,
                               !.role = "candidate", !.votes = {i}]
    IN Reaction(candidate, {RequestVote(i, candidate, j) : j \in Servers \ {i}})

\* One vote in each term, and only for a log that is at least as up to date.
OnRequestVote(s, m) ==
    IF /\ s.votedFor \in {Nobody, m.from}
       /\ \/ m.lastLogTerm > LastTerm(s.log)
          \/ m.lastLogTerm = LastTerm(s.log) /\ m.lastLogIndex >= Len(s.log)
    THEN Reaction([s EXCEPT !.votedFor = m.from], {VoteReply(s, m, TRUE)})
    ELSE Reaction(s, {VoteReply(s, m, FALSE)})

\* A new leader announces itself with empty AppendEntries.
OnVoteReply(s, m) ==
    LET votes == s.votes \cup {m.from}
    IN IF IsMajority(votes)
       THEN Replicate(m.to, AsLeader(s))
       ELSE Reaction([s EXCEPT !.votes = votes], {})

OnCommand(i, s, command) ==
    LET entry == [term |-> s.term, command |-> command]
    IN Replicate(i, [s EXCEPT !.log = Append(@, entry)])

HasEntry(log, index, term) == index <= Len(log) /\ TermAt(log, index) = term
IsConsistent(s, m) == HasEntry(s.log, m.prevLogIndex, m.prevLogTerm)

\* Cuts the log only at a conflict, because m may be older than the log.
Store(log, m) ==
    LET new == {k \in DOMAIN m.entries :
                   ~HasEntry(log, m.prevLogIndex + k, m.entries[k].term)}
        known == (CHOOSE k \in new : \A other \in new : k <= other) - 1
    IN IF new = {}
       THEN log
       ELSE SubSeq(log, 1, m.prevLogIndex + known) \o After(m.entries, known)

OnAppendEntries(s, m) ==
    LET stored == [AsFollower(s) EXCEPT !.log = Store(@, m)]
    IN IF IsConsistent(s, m)
       THEN Reaction(CommitUpTo(stored, Min(m.leaderCommit, LastNew(m))),
                     {AppendReply(s, m, TRUE)})
       ELSE Reaction(AsFollower(s), {AppendReply(s, m, FALSE)})

\* Commits the newest entry of this term on a majority, and tells the others.
AdvanceCommitIndex(i, s) ==
    LET holders(index) == {i} \cup {j \in Servers : s.matchIndex[j] >= index}
        ready == {index \in (s.commitIndex + 1)..Len(s.log) :
                     s.log[index].term = s.term /\ IsMajority(holders(index))}
        newest == CHOOSE index \in ready : \A other \in ready : index >= other
    IN IF ready = {} THEN Reaction(s, {}) ELSE Replicate(i, CommitUpTo(s, newest))

OnAppendReply(s, m) ==
    LET matched == [s EXCEPT !.matchIndex[m.from] = m.matchIndex,
                             !.nextIndex[m.from] = Max(@, m.matchIndex + 1)]
        backedUp == [s EXCEPT !.nextIndex[m.from] = @ - 1]
    IN IF m.success
       THEN AdvanceCommitIndex(m.to, matched)
       ELSE Reaction(backedUp, {AppendEntries(m.to, backedUp, m.from)})

\* Stale requests and useless replies never get here: see `Survives`.
Handle(s, m) ==
    CASE m.kind = "RequestVote" -> OnRequestVote(s, m)
      [] m.kind = "VoteReply" -> OnVoteReply(s, m)
      [] m.kind = "AppendEntries" -> OnAppendEntries(s, m)
      [] m.kind = "AppendReply" -> OnAppendReply(s, m)

-----------------------------------------------------------------------------
(* The purge of obsolete_messages.rs. It reads the next state.             *)

\* Whether an AppendReply changes what the server in the state s knows.
IsNews(s, m) ==
    /\ s.role = "leader" /\ m.term = s.term
    /\ IF m.success
       THEN m.matchIndex > s.matchIndex[m.from]
       ELSE s.nextIndex[m.from] > s.matchIndex[m.from] + 1

\* Whether neither an AppendEntries nor its reply can ever have an effect.
ChangesNothing(s, m) ==
    /\ s.role = "follower"
    /\ IsConsistent(s, m) /\ IsPrefix(m.entries, After(s.log, m.prevLogIndex))
    /\ m.leaderCommit <= s.commitIndex
    /\ m.leaderCommit = 0 \/ spent'.crashes = Crashes \* a crash erases commitIndex
    /\ m.from \notin down' /\ ~IsNews(server'[m.from], AppendReply(s, m, TRUE))

\* The bound `rejections` = 0 withholds requests of earlier terms, and refusals
\* of later ones. All other messages that do not survive are obsolete.
Survives(m) ==
    LET s == server'[m.to]
    IN IF m.to \in down' THEN TRUE
       ELSE IF m.term < s.term THEN FALSE
       ELSE IF m.term > s.term THEN m.kind \in {"RequestVote", "AppendEntries"}
       ELSE CASE m.kind = "RequestVote" -> s.votedFor = Nobody
              [] m.kind = "VoteReply" ->
                     m.granted /\ s.role = "candidate" /\ m.from \notin s.votes
              [] m.kind = "AppendEntries" -> ~ChangesNothing(s, m)
              [] m.kind = "AppendReply" -> IsNews(s, m)

\* The last conjunct of each action, because TLC must know the next state.
Net(taken, sent) ==
    LET before(m) == IF m \in DOMAIN net THEN net[m] ELSE 0
        copies(m, set) == IF m \in set THEN 1 ELSE 0
        left == (DOMAIN net \ {m \in taken : net[m] = 1}) \cup sent
    IN net' = [m \in {k \in left : Survives(k)} |->
                  (before(m) + copies(m, sent)) - copies(m, taken)]

-----------------------------------------------------------------------------
(* The history of ghost_history.rs, after server i went from old to new.   *)

Elections(i, old, new) ==
    When(new.role = "leader" /\ old.role # "leader",
         {[term |-> new.term, server |-> i, log |-> new.log]})

Commits(old, new) ==
    When(new.role = "leader",
         {[index |-> index, entry |-> new.log[index], term |-> new.term] :
             index \in (old.commitIndex + 1)..new.commitIndex})

\* Keeps the earliest term in which each entry was committed.
Earliest(commits) ==
    {c \in commits : \A d \in commits :
        c.index = d.index /\ c.entry = d.entry => c.term <= d.term}

Applications(old, new) ==
    {[index |-> index, entry |-> new.log[index]] :
        index \in (old.lastApplied + 1)..new.lastApplied}

Regressions(old, new) ==
    LET stillLeads == old.role = "leader" /\ new.role = "leader"
    IN When(stillLeads /\ ~IsPrefix(old.log, new.log), {"log"})
       \cup When(new.commitIndex < old.commitIndex, {"commitIndex"})
       \cup When(new.term < old.term, {"term"})

\* Only Quorate's `sometimes` properties read this, but it tells states apart.
Notable(i, old, new, sent) ==
    IF ~IsPrefix(old.log, new.log) THEN "suffix overwritten"
    ELSE IF /\ old.role = "follower" /\ new.term > old.term
            /\ \E l \in history.leaders : l.server = i /\ l.term = old.term
            /\ \E m \in sent : m.kind = "AppendReply" /\ m.success
         THEN "crashed leader follows"
    ELSE "nothing"

Record(i, old, new, sent) ==
    [leaders |-> history.leaders \cup Elections(i, old, new),
     committed |-> Earliest(history.committed \cup Commits(old, new)),
     applied |-> history.applied \cup Applications(old, new),
     regressions |-> history.regressions \cup Regressions(old, new),
     notable |-> Notable(i, old, new, sent)]

-----------------------------------------------------------------------------
(* Actions. While a server is down, only its restart can happen.           *)

AllRun == down = {} /\ down' = {}
Spend(name, limit) == spent[name] < limit /\ spent' = [spent EXCEPT ![name] = @ + 1]

\* The quantifier makes TLC evaluate the handler once, and not at each use.
Step(i, taken, reaction) ==
    \E r \in {reaction} :
        /\ server' = [server EXCEPT ![i] = r.state]
        /\ history' = Record(i, server[i], r.state, r.sent)
        /\ Net(taken, r.sent)

Timeout(i) ==
    /\ AllRun /\ UNCHANGED spent
    /\ server[i].role # "leader" /\ server[i].term < Terms
    /\ Step(i, {}, StartElection(i, server[i]))

Command(i) ==
    /\ AllRun /\ Spend("commands", Commands)
    /\ server[i].role = "leader"
    /\ Step(i, {}, OnCommand(i, server[i], spent.commands + 1))

Deliver ==
    /\ AllRun /\ UNCHANGED spent
    /\ \E m \in DOMAIN net :
          Step(m.to, {m}, Handle(UpdateTerm(server[m.to], m.term), m))

Crash(i) ==
    /\ down = {} /\ down' = {i} /\ Spend("crashes", Crashes)
    /\ server' = [server EXCEPT ![i] = Started(@.term, @.votedFor, @.log)]
    /\ history' = [history EXCEPT !.notable = "nothing"]
    /\ Net({}, {})

Restart ==
    /\ down # {} /\ down' = {}
    /\ UNCHANGED <<server, spent, history>>
    /\ Net({}, {})

Next == Deliver \/ Restart \/ \E i \in Servers : Timeout(i) \/ Command(i) \/ Crash(i)

-----------------------------------------------------------------------------
(* The invariants, named as in `quorate list raft`, which explains them.   *)

ElectionSafety == \A a, b \in history.leaders : a.term = b.term => a.server = b.server

LeaderAppendOnly == "log" \notin history.regressions

LogMatching ==
    \A a, b \in {server[i].log : i \in Servers} :
        \A index \in 1..Min(Len(a), Len(b)) :
            a[index].term = b[index].term => SubSeq(a, 1, index) = SubSeq(b, 1, index)

LeaderCompleteness ==
    \A c \in history.committed, l \in history.leaders :
        l.term > c.term => c.index <= Len(l.log) /\ l.log[c.index] = c.entry

StateMachineSafety == \A a, b \in history.applied : a.index = b.index => a = b

CommitIndexNeverDecreases == "commitIndex" \notin history.regressions

TermNeverDecreases == "term" \notin history.regressions

TermsNeverFallAlongALog ==
    \A log \in {server[i].log : i \in Servers} :
        \A index \in 2..Len(log) : log[index - 1].term <= log[index].term

OnlyCommittedEntriesAreApplied ==
    \A i \in Servers : server[i].lastApplied <= server[i].commitIndex

OnlyLeadersCommit ==
    \A i \in Servers :
        LET s == server[i]
        IN s.commitIndex \in DOMAIN s.log =>
              \E c \in history.committed :
                  c.index = s.commitIndex /\ c.entry = s.log[c.index]

CommitIndexIsWithinTheLog ==
    \A i \in Servers : server[i].commitIndex <= Len(server[i].log)

=============================================================================
