---------------------------- MODULE LeaseWitness ----------------------------
(* A witness decides a tie (R24.2).  The electorate has one vote, and any  *)
(* member may ask for it at any time.  A request reaches any set of voters *)
(* and a statement may be late.  A voter is bound by its promise just      *)
(* while a lease rests on it, which Lease justifies.                       *)
EXTENDS LeaseQuorum

CONSTANTS
    Size,
    Failovers,  \* how often the database may lose the writes of the last second
    Safeguards  \* the parts of R24.2 that are on: "condition", "repetition" and "half"

VARIABLES
    winner,     \* of the witness vote, in the database; 0 while it is open
    replicated, \* the same at the replica, which is at most a second behind
    asking,     \* how far each member has come
    grants,     \* the voters on which each member's lease rests; none if it has no lease
    failovers

vars == <<winner, replicated, asking, grants, failovers>>

Voters == 1..Size
WitnessVote == 1
Electorate == [Side(Voters, 1) EXCEPT !.witnessVote = WitnessVote]

Init ==
    /\ winner = 0 /\ replicated = 0 /\ failovers = 0
    /\ asking = [m \in Voters |-> "idle"]
    /\ grants = [m \in Voters |-> IF m = 1 THEN Voters ELSE {}]

MayTake(m) == winner \in {0, m}

(* Without the condition in the update, a member checks the row first, and may be paused before it writes. *)
Check(m) ==
    /\ "condition" \notin Safeguards /\ asking[m] \in {"idle", "waited"} /\ MayTake(m)
    /\ asking' = [asking EXCEPT ![m] = IF @ = "idle" THEN "checked" ELSE "checkedAgain"]
    /\ UNCHANGED <<winner, replicated, grants, failovers>>

Take(m) ==
    /\ IF "condition" \in Safeguards THEN asking[m] \in {"idle", "waited"} /\ MayTake(m) ELSE asking[m] \in {"checked", "checkedAgain"}
    /\ winner' = m
    /\ asking' = [asking EXCEPT ![m] = IF @ \in {"idle", "checked"} /\ "repetition" \in Safeguards THEN "taken" ELSE "won"]
    /\ UNCHANGED <<replicated, grants, failovers>>

(* The statement has taken effect, and its reply is lost. *)
TakeUnheard(m) == MayTake(m) /\ winner' = m /\ UNCHANGED <<replicated, asking, grants, failovers>>

SecondPasses ==
    /\ replicated' = winner
    /\ asking' = [m \in Voters |-> IF asking[m] = "taken" THEN "waited" ELSE asking[m]]
    /\ UNCHANGED <<winner, grants, failovers>>

FailOver ==
    /\ failovers < Failovers
    /\ failovers' = failovers + 1
    /\ winner' = replicated
    /\ UNCHANGED <<replicated, asking, grants>>

Counts(m, granters) ==
    \/ IsQuorumWith(IF asking[m] = "won" THEN {WitnessVote} ELSE {}, Electorate, {}, granters)
    \/ "half" \notin Safeguards /\ asking[m] = "won"

(* A claim or a renewal. *)
Hold(m, granters) ==
    /\ m \in granters /\ Counts(m, granters)
    /\ \A other \in Voters \ {m} : granters \cap grants[other] = {}
    /\ grants' = [grants EXCEPT ![m] = granters]
    /\ UNCHANGED <<winner, replicated, asking, failovers>>

Lapse(m) == grants[m] # {} /\ grants' = [grants EXCEPT ![m] = {}] /\ UNCHANGED <<winner, replicated, asking, failovers>>

Next ==
    \/ \E m \in Voters : Check(m) \/ Take(m) \/ TakeUnheard(m) \/ Lapse(m)
    \/ \E m \in Voters, granters \in SUBSET Voters : Hold(m, granters)
    \/ SecondPasses \/ FailOver

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
AtMostOneHolds == Cardinality({m \in Voters : grants[m] # {}}) <= 1
=============================================================================
