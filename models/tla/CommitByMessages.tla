-------------------------- MODULE CommitByMessages --------------------------
(* Two-phase commit, with the states and steps of the design               *)
(* examples/designs/two_phase_commit.py. Unlike in Commit.tla, a message   *)
(* leaves the network when it has an effect, and stays there otherwise.    *)
CONSTANT Managers

VARIABLES manager,  \* the state of each resource manager
          votes,    \* the managers whose message "prepared" is in flight
          heard,    \* those from which the coordinator has received it
          decision, \* the coordinator's decision
          untold    \* the managers to which the decision is in flight

Init == /\ manager = [m \in Managers |-> "working"]
        /\ votes = {} /\ heard = {} /\ untold = {}
        /\ decision = "none"

Hear(m) == /\ decision = "none" /\ m \in votes
           /\ votes' = votes \ {m}
           /\ heard' = heard \cup {m}
           /\ UNCHANGED <<manager, decision, untold>>

Decide(d) == /\ decision = "none"
             /\ decision' = d
             /\ untold' = Managers
             /\ UNCHANGED <<manager, votes, heard>>

Become(m, s) == /\ manager' = [manager EXCEPT ![m] = s]
                /\ UNCHANGED <<heard, decision>>

Prepare(m) == /\ manager[m] = "working"
              /\ Become(m, "prepared")
              /\ votes' = votes \cup {m}
              /\ UNCHANGED untold

GiveUp(m) == /\ manager[m] = "working"
             /\ Become(m, "aborted")
             /\ UNCHANGED <<votes, untold>>

Obey(m) == /\ m \in untold /\ manager[m] # decision
           /\ Become(m, decision)
           /\ untold' = untold \ {m}
           /\ UNCHANGED votes

Next == \/ heard = Managers /\ Decide("committed")
        \/ Decide("aborted")
        \/ \E m \in Managers : Hear(m) \/ Prepare(m) \/ GiveUp(m) \/ Obey(m)

\* No manager commits while another aborts.
Consistent == (\E m \in Managers : manager[m] = "committed")
                  => \A m \in Managers : manager[m] # "aborted"

=============================================================================
