--------------------------- MODULE LeaseSurvivor ---------------------------
(* The wait of a member that continues without a quorum (R22.5).  The      *)
(* holder is lost at the time 0, perhaps with other voters.  At any later  *)
(* time the others can be split, for less than MaxPartitionTime.  Voter 1  *)
(* is the oldest.                                                          *)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Size,
    PromiseTime,      \* the first poll comes so long after the last renewal
    MaxPartitionTime,
    Safeguards        \* the parts of R22.5 that are on: "elders" and "silence"

VARIABLES
    now,
    lost,
    cut,              \* one side of the partition; empty before it begins
    cutAt,
    holders

vars == <<now, lost, cut, cutAt, holders>>

Voters == 1..Size
LastHolder == 1
Running == Voters \ lost
SideOf(member) == IF member \in cut THEN cut ELSE Running \ cut
IsQuorum(side) == 2 * Cardinality(side) > Size

Init ==
    /\ now = 0 /\ cut = {} /\ cutAt = 0 /\ holders = {}
    /\ lost \in {gone \in SUBSET Voters : LastHolder \in gone /\ Cardinality(gone) + 2 <= Size}

(* A partition after a takeover is one after a renewal, which LeaseClocks covers. *)
Split ==
    /\ cut = {} /\ holders = {}
    /\ cut' \in (SUBSET Running) \ {{}, Running}
    /\ cutAt' = now
    /\ UNCHANGED <<now, lost, holders>>

(* An older member that has answered a poll continues alone when its own wait ends. *)
HasOutlastedElders(waiter) ==
    \A elder \in Running \ SideOf(waiter) :
        (elder < waiter /\ cutAt > PromiseTime) => now >= cutAt + MaxPartitionTime

(* Membership suspects a voter no earlier than it falls silent.  One that has answered a poll was part of no quorum. *)
AreVotersLongSilent(waiter) ==
    LET silent == Running \ SideOf(waiter)
    IN  (Cardinality(silent) > Cardinality(SideOf(waiter)) \/ \E older \in silent : older < waiter) =>
            \/ now >= cutAt + MaxPartitionTime
            \/ now >= PromiseTime + MaxPartitionTime

MayGoAlone(waiter) ==
    /\ now >= MaxPartitionTime
    /\ "elders" \in Safeguards => HasOutlastedElders(waiter)
    /\ "silence" \in Safeguards => AreVotersLongSilent(waiter)

Claim(claimant) ==
    /\ now >= PromiseTime
    /\ \A other \in SideOf(claimant) : claimant <= other /\ other \notin holders
    /\ IsQuorum(SideOf(claimant)) \/ MayGoAlone(claimant)
    /\ holders' = holders \cup {claimant}
    /\ UNCHANGED <<now, lost, cut, cutAt>>

(* A quorum claims as soon as it can. *)
Tick ==
    /\ IF cut = {}
       THEN now < MaxPartitionTime /\ ~(IsQuorum(Running) /\ now >= PromiseTime)
       ELSE now + 1 < cutAt + MaxPartitionTime
    /\ now' = now + 1
    /\ UNCHANGED <<lost, cut, cutAt, holders>>

VoterClaims == \E voter \in Running : Claim(voter)

Next == Split \/ Tick \/ VoterClaims

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
ShortPartitionGivesOneHolder == Cardinality(holders) <= 1
=============================================================================
