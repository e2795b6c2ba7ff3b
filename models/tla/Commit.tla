------------------------------- MODULE Commit -------------------------------
(* Two-phase commit after Gray and Lamport, with the states and steps of   *)
(* stateright's example, which `quorate-bench` calls `stateright-commit`.  *)
(* It is not Quorate's protocol `two-phase-commit`: it has no actors and   *)
(* no crashes, and a message stays for ever once it is sent.               *)
CONSTANT Managers

VARIABLES manager,  \* the state of each resource manager
          sent,     \* the managers that have sent "prepared"
          heard,    \* those from which the coordinator has received it
          decision  \* the coordinator's decision, which is also its message

Init == /\ manager = [m \in Managers |-> "working"]
        /\ sent = {}
        /\ heard = {}
        /\ decision = "none"

-----------------------------------------------------------------------------
(* The coordinator.                                                        *)

Hear(m) == /\ decision = "none" /\ m \in sent
           /\ heard' = heard \cup {m}
           /\ UNCHANGED <<manager, sent, decision>>

Decide(d) == /\ decision = "none"
             /\ decision' = d
             /\ UNCHANGED <<manager, sent, heard>>

-----------------------------------------------------------------------------
(* A resource manager. Once it has prepared, it can no longer give up.     *)

Become(m, s) == /\ manager' = [manager EXCEPT ![m] = s]
                /\ UNCHANGED <<heard, decision>>

Prepare(m) == /\ manager[m] = "working"
              /\ Become(m, "prepared")
              /\ sent' = sent \cup {m}

GiveUp(m) == manager[m] = "working" /\ Become(m, "aborted") /\ UNCHANGED sent

Obey(m) == decision # "none" /\ Become(m, decision) /\ UNCHANGED sent

-----------------------------------------------------------------------------
Next == \/ heard = Managers /\ Decide("committed")
        \/ Decide("aborted")
        \/ \E m \in Managers : Hear(m) \/ Prepare(m) \/ GiveUp(m) \/ Obey(m)

\* No manager commits while another aborts.
Consistent == (\E m \in Managers : manager[m] = "committed")
                  => \A m \in Managers : manager[m] # "aborted"

=============================================================================
