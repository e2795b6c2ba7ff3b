----------------------------- MODULE Termination -----------------------------
(* Safra's detection of termination on a ring, with the states and steps of *)
(* the design examples/designs/termination.py.                              *)
EXTENDS Integers
CONSTANTS N, Messages

Nodes == 1..N
Left(n) == IF n = 1 THEN N ELSE n - 1
Right(n) == IF n = N THEN 1 ELSE n + 1

VARIABLES active, black, sent, balance,  \* for each node
          work,  \* the messages in flight from each node to its left and to its right
          token  \* its node, whether it is still in flight to it, its sum and its colour

Init == /\ active = [n \in Nodes |-> TRUE]
        /\ black = [n \in Nodes |-> FALSE]
        /\ sent = [n \in Nodes |-> 0]
        /\ balance = [n \in Nodes |-> 0]
        /\ work = [n \in Nodes |-> <<0, 0>>]
        /\ token = [at |-> 1, flying |-> FALSE, sum |-> 0, black |-> TRUE]

Detected == /\ token.at = 1 /\ ~token.flying /\ ~token.black
            /\ ~active[1] /\ ~black[1] /\ token.sum + balance[1] = 0

Send(n, side) == /\ active[n] /\ sent[n] < Messages
                 /\ sent' = [sent EXCEPT ![n] = @ + 1]
                 /\ balance' = [balance EXCEPT ![n] = @ + 1]
                 /\ work' = [work EXCEPT ![n][side] = @ + 1]
                 /\ UNCHANGED <<active, black, token>>

Receive(n, side, to) == /\ work[n][side] > 0
                        /\ work' = [work EXCEPT ![n][side] = @ - 1]
                        /\ active' = [active EXCEPT ![to] = TRUE]
                        /\ black' = [black EXCEPT ![to] = TRUE]
                        /\ balance' = [balance EXCEPT ![to] = @ - 1]
                        /\ UNCHANGED <<sent, token>>

Finish(n) == /\ active[n]
             /\ active' = [active EXCEPT ![n] = FALSE]
             /\ UNCHANGED <<black, sent, balance, work, token>>

PassToken == LET n == token.at IN
    /\ ~token.flying /\ ~active[n] /\ ~Detected
    /\ token' = [at |-> Left(n), flying |-> TRUE,
                 sum |-> IF n = 1 THEN 0 ELSE token.sum + balance[n],
                 black |-> n # 1 /\ (token.black \/ black[n])]
    /\ black' = [black EXCEPT ![n] = FALSE]
    /\ UNCHANGED <<active, sent, balance, work>>

ReceiveToken == /\ token.flying
                /\ token' = [token EXCEPT !.flying = FALSE]
                /\ UNCHANGED <<active, black, sent, balance, work>>

Next == \/ PassToken \/ ReceiveToken
        \/ \E n \in Nodes : \/ Send(n, 1) \/ Receive(n, 1, Left(n))
                            \/ Send(n, 2) \/ Receive(n, 2, Right(n))
                            \/ Finish(n)

DetectionIsRight == Detected => \A n \in Nodes : ~active[n] /\ work[n] = <<0, 0>>

=============================================================================
