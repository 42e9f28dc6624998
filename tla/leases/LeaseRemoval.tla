---------------------------- MODULE LeaseRemoval ----------------------------
(* A voter takes a lease without a quorum, because an operator has removed *)
(* all voters that do not answer it (R22.8).  The removed voters may still *)
(* run, and a request reaches any set of voters.  A voter is bound by its  *)
(* promise just while the old lease rests on it, which Lease justifies.    *)
EXTENDS LeaseQuorum

CONSTANTS
    Size,           \* the voters are 1 to Size; 1 is the holder and the tiebreaker
    MayBeQuorum     \* whether the operator may remove running voters that are a quorum by themselves

VARIABLES
    removed,
    grants,         \* the voters on which the old lease rests; none if it has run out
    founders        \* the voters of the new electorate, which refuse the old one

vars == <<removed, grants, founders>>

Voters == 1..Size
Old == Side(Voters, 1)

Init == removed = {} /\ grants = Voters /\ founders = {}

Remove(v) ==
    /\ founders = {} /\ v \notin removed
    /\ MayBeQuorum \/ ~IsQuorum(Old, {}, removed \cup {v})
    /\ removed' = removed \cup {v}
    /\ UNCHANGED <<grants, founders>>

(* A renewal, or a claim under the old electorate.  A removed voter still counts. *)
HoldOld(granters) ==
    /\ granters \cap founders = {} /\ IsQuorum(Old, {}, granters)
    /\ grants' = granters
    /\ UNCHANGED <<removed, founders>>

Lapse == grants # {} /\ grants' = {} /\ UNCHANGED <<removed, founders>>

FoundWithoutRemoved(granters) ==
    /\ founders = {} /\ granters # {}
    /\ (Voters \ granters) \subseteq removed
    /\ granters \cap grants = {}
    /\ founders' = granters
    /\ UNCHANGED <<removed, grants>>

Next ==
    \/ \E v \in Voters : Remove(v)
    \/ \E granters \in SUBSET Voters : HoldOld(granters) \/ FoundWithoutRemoved(granters)
    \/ Lapse

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
OneElectorateHolds == founders = {} \/ grants = {}
=============================================================================
