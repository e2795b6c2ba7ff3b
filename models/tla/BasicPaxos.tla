----------------------------- MODULE BasicPaxos -----------------------------
(* Mirrors Quorate's model `basic-paxos` state for state, with the default *)
(* variants of the rules, without learners, losses and downtime, and with  *)
(* a restart for each crash. Each cfg file names the equal command.        *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Acceptors, NProposers,
          Numbers,    \* the highest proposal number
          Commands,   \* how many reads clients send
          Crashes,    \* how many crashes a run has at most
          Duplicates, \* how many messages may arrive twice
          Purge       \* whether obsolete messages leave the network

ASSUME Commands \in 0..1

VARIABLES acc, prop,  \* local states; all except a proposer's phase is on disk
          down,       \* the crashed actors
          net,        \* a bag: the number of copies of each message in flight
          spent       \* counts of the bounded events

\* The auxiliary history, which only the invariants need.
VARIABLES proposed,   \* the proposals that were sent in phase 2
          votes,      \* <<proposal, acceptor>>, until the proposal is chosen
          chosen,     \* the proposals that a quorum has accepted
          register    \* the calls and returns that clients have seen

Proposers == 1..NProposers
Own(p) == 9 - p   \* the value that the client of proposer p puts
None == <<0, 0>>  \* a proposal is <<number, value>>
Reader == 255     \* names the read; a put has the name of its proposer
IsQuorum(S) == 2 * Cardinality(S) > Cardinality(Acceptors)

\* A message between proposer p and acceptor a about the number n. x is the last
\* vote in a PrepareReply, the value in an Accept, and otherwise a number.
Msg(kind, p, a, n, x) == [kind |-> kind, p |-> p, a |-> a, n |-> n, x |-> x]

\* A proposer that enters a phase. `heard` collects the acceptors that agree,
\* and `best` the vote with the highest number that they report.
Phase(n, phase, value) ==
    [n |-> n, phase |-> phase, value |-> value, heard |-> {}, best |-> None]

\* An acceptor has its highest promise, `min`, and its last vote.
Init == /\ acc = [a \in Acceptors |-> [min |-> 0, vote |-> None]]
        /\ prop = [p \in Proposers |-> Phase(0, "idle", 0)]
        /\ down = {} /\ net = <<>>
        /\ spent = [commands |-> 0, crashes |-> 0, duplicates |-> 0]
        /\ proposed = {} /\ votes = {} /\ chosen = {} /\ register = <<>>

-----------------------------------------------------------------------------
(* The network.                                                            *)

\* Whether a proposer in the state s acts on the reply m.
Heeds(s, m) ==
    /\ m.n = s.n
    /\ CASE m.kind = "PrepareReply" -> s.phase = "preparing" /\ m.a \notin s.heard
         [] m.kind = "AcceptReply" -> s.phase = "accepting" /\ m.a \notin s.heard
         [] m.kind = "Refusal" -> s.phase \in {"preparing", "accepting"} /\ m.x > m.n

\* Whether m can have no effect from the next state on. Messages to a crashed
\* actor wait for its restart.
Obsolete(m) ==
    LET a == acc'[m.a]
        inVain == ~Heeds(prop'[m.p], Msg("Refusal", m.p, m.a, m.n, a.min))
    IN CASE m.kind = "Prepare" -> m.a \notin down' /\ m.n <= a.min /\ inVain
         [] m.kind = "Accept" ->
                /\ m.a \notin down'
                /\ IF m.n >= a.min THEN a.vote = <<m.n, m.x>> ELSE inVain
         [] OTHER -> m.p \notin down' /\ ~Heeds(prop'[m.p], m)

\* The last conjunct of each action, because it reads the next local states.
Net(taken, sent) ==
    LET before(m) == IF m \in DOMAIN net THEN net[m] ELSE 0
        copies(m, set) == IF m \in set THEN 1 ELSE 0
        left == (DOMAIN net \ {m \in taken : net[m] = 1}) \cup sent
        kept == IF Purge THEN {m \in left : ~Obsolete(m)} ELSE left
    IN net' = [m \in kept |-> (before(m) + copies(m, sent)) - copies(m, taken)]

-----------------------------------------------------------------------------
(* The clients' history is a sequence of groups: calls, and the returns    *)
(* before the next call.                                                   *)

Call(h, op) == IF h = <<>> \/ h[Len(h)].returned # {}
               THEN Append(h, [called |-> {op}, returned |-> {}])
               ELSE [h EXCEPT ![Len(h)].called = @ \cup {op}]
Return(h, op, value) == [h EXCEPT ![Len(h)].returned = @ \cup {<<op, value>>}]
Called(upTo) == UNION {register[i].called : i \in 1..upTo}
Returned == UNION {register[i].returned : i \in DOMAIN register}

-----------------------------------------------------------------------------
(* The handlers. `taken` has the message that leaves the network, if any.  *)

\* Phase 1a, with the next number of p. Proposers own the numbers in turn.
Begin(p, above, taken) ==
    \E n \in (above + 1)..(above + NProposers) :
        /\ (n - 1) % NProposers = p - 1 /\ n <= Numbers
        /\ prop' = [prop EXCEPT ![p] = Phase(n, "preparing", 0)]
        /\ register' = IF prop[p].n = 0 THEN Call(register, p) ELSE register
        /\ UNCHANGED <<acc, proposed, votes, chosen>>
        /\ Net(taken, {Msg("Prepare", p, a, n, 0) : a \in Acceptors})

\* A refusal tells the proposer which number it has to exceed.
Refuse(m, taken) ==
    /\ UNCHANGED <<acc, prop, proposed, votes, chosen, register>>
    /\ Net(taken, {Msg("Refusal", m.p, m.a, m.n, acc[m.a].min)})

\* Phase 1b: the acceptor promises, and reports its last vote.
Promise(m, taken) ==
    /\ acc' = [acc EXCEPT ![m.a].min = m.n]
    /\ UNCHANGED <<prop, proposed, votes, chosen, register>>
    /\ Net(taken, {Msg("PrepareReply", m.p, m.a, m.n, acc[m.a].vote)})

\* Phase 2a: with a quorum of promises, propose the value of the best vote, or
\* the own value if there is none.
CountPromise(m, taken) ==
    LET heard == prop[m.p].heard \cup {m.a}
        best == IF m.x[1] > prop[m.p].best[1] THEN m.x ELSE prop[m.p].best
        value == IF best = None THEN Own(m.p) ELSE best[2]
    IN /\ UNCHANGED <<acc, votes, chosen, register>>
       /\ IF IsQuorum(heard)
          THEN /\ prop' = [prop EXCEPT ![m.p] = Phase(m.n, "accepting", value)]
               /\ proposed' = proposed \cup {<<m.n, value>>}
               /\ Net(taken, {Msg("Accept", m.p, a, m.n, value) : a \in Acceptors})
          ELSE /\ prop' = [prop EXCEPT ![m.p].heard = heard, ![m.p].best = best]
               /\ UNCHANGED proposed
               /\ Net(taken, {})

\* Phase 2b: the acceptor votes. The vote that completes a quorum chooses.
Vote(m, taken) ==
    LET proposal == <<m.n, m.x>>
        same == {v \in votes : v[1] = proposal} \cup {<<proposal, m.a>>}
    IN /\ acc' = [acc EXCEPT ![m.a] = [min |-> m.n, vote |-> proposal]]
       /\ IF proposal \in chosen \/ IsQuorum(same)
          THEN chosen' = chosen \cup {proposal} /\ votes' = votes \ same
          ELSE chosen' = chosen /\ votes' = votes \cup same
       /\ UNCHANGED <<prop, proposed, register>>
       /\ Net(taken, {Msg("AcceptReply", m.p, m.a, m.n, m.n)})

\* With a quorum of votes, the proposer knows the chosen value. Its put returns
\* only if that value is its own.
CountVote(m, taken) ==
    LET heard == prop[m.p].heard \cup {m.a}
        value == prop[m.p].value
    IN /\ UNCHANGED <<acc, proposed, votes, chosen>>
       /\ IF IsQuorum(heard)
          THEN /\ prop' = [prop EXCEPT ![m.p] = Phase(m.n, "done", value)]
               /\ register' = IF value = Own(m.p) /\ <<m.p, value>> \notin Returned
                              THEN Return(register, m.p, value) ELSE register
          ELSE prop' = [prop EXCEPT ![m.p].heard = heard] /\ UNCHANGED register
       /\ Net(taken, {})

\* A delivery that changes nothing and sends nothing is no step.
Handle(m, taken) ==
    CASE m.kind = "Prepare" ->
             IF m.n > acc[m.a].min THEN Promise(m, taken) ELSE Refuse(m, taken)
      [] m.kind = "Accept" ->
             IF m.n >= acc[m.a].min THEN Vote(m, taken) ELSE Refuse(m, taken)
      [] m.kind = "PrepareReply" -> Heeds(prop[m.p], m) /\ CountPromise(m, taken)
      [] m.kind = "AcceptReply" -> Heeds(prop[m.p], m) /\ CountVote(m, taken)
      [] m.kind = "Refusal" -> Heeds(prop[m.p], m) /\ Begin(m.p, m.x, taken)

-----------------------------------------------------------------------------
(* Actions. While an actor is down, only its restart can happen.           *)

AllRun == down = {} /\ down' = {}
Spend(name, limit) == spent[name] < limit /\ spent' = [spent EXCEPT ![name] = @ + 1]

Deliver == AllRun /\ UNCHANGED spent /\ \E m \in DOMAIN net : Handle(m, {m})

\* A duplicate whose copy is obsolete at once is no step.
Duplicate == /\ AllRun /\ Spend("duplicates", Duplicates)
             /\ \E m \in DOMAIN net : Handle(m, {}) /\ m \in DOMAIN net'

Timeout == /\ AllRun /\ UNCHANGED spent
           /\ \E p \in Proposers : prop[p].phase # "done" /\ Begin(p, prop[p].n, {})

\* A client reads from a proposer that knows the chosen value.
Get == /\ AllRun /\ Spend("commands", Commands)
       /\ \E p \in Proposers :
             /\ prop[p].phase = "done"
             /\ register' = Return(Call(register, Reader), Reader, prop[p].value)
       /\ UNCHANGED <<acc, prop, net, proposed, votes, chosen>>

\* An acceptor forgets nothing, and a proposer all except its number.
Crash == /\ down = {} /\ Spend("crashes", Crashes)
         /\ \/ \E a \in Acceptors : down' = {a} /\ UNCHANGED prop
            \/ \E p \in Proposers : /\ down' = {p}
                                    /\ prop' = [prop EXCEPT ![p] = Phase(@.n, "idle", 0)]
         /\ UNCHANGED <<acc, proposed, votes, chosen, register>>
         /\ Net({}, {})

Restart == /\ down # {} /\ down' = {}
           /\ UNCHANGED <<acc, prop, spent, proposed, votes, chosen, register>>
           /\ Net({}, {})

Next == Deliver \/ Duplicate \/ Timeout \/ Get \/ Crash \/ Restart

-----------------------------------------------------------------------------
(* The invariants, named as in `quorate list basic-paxos`.                 *)

Agreement == \A x, y \in chosen : x[2] = y[2]

Validity == \A x \in proposed : \E p \in Called(Len(register)) \ {Reader} : x[2] = Own(p)

OneValuePerNumber == \A x, y \in proposed : x[1] = y[1] => x = y

AChosenValueStaysChosen == \A x \in chosen, y \in proposed : y[1] > x[1] => y[2] = x[2]

ALearnerLearnsOnlyAChosenValue ==
    \A p \in Proposers : prop[p].phase = "done" => \E x \in chosen : x[2] = prop[p].value

\* A register that is written once: all answers have the value of one put that
\* was called before the first answer.
Linearizability ==
    Returned = {} \/ \E p \in Called(1) \ {Reader} : \A r \in Returned : r[2] = Own(p)

=============================================================================
