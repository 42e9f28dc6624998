--------------------------- MODULE SwimPartition ---------------------------
(***************************************************************************)
(* A partition of a joined cluster, and its end.  The members and the      *)
(* world are those of Swim.  While the network is cut, every packet        *)
(* between the two sides is lost and every probe between them may fail.    *)
(* Neither costs fuel, so each side can declare all of the other Down.     *)
(***************************************************************************)
EXTENDS SwimRefutable

CONSTANTS
    Side,       \* the addresses on one side; all others are on the other
    Pending     \* how many suspicions may still have a timer when the partition ends

VARIABLE cut    \* whether the partition lasts

Crosses(from, to) == (from \in Side) # (to \in Side)
Blocked == IF cut THEN {p \in net : Crosses(p.src.a, p.dst.a)} ELSE {}

(* Blocked packets are lost before any other step, because the moment of   *)
(* their loss makes no difference.                                         *)
LoseBlocked ==
    /\ net' = net \ Blocked
    /\ UNCHANGED <<st, run, gen, fuel, dead, flaw, cut>>

BlockedProbe(n, m) ==
    /\ cut /\ Crosses(n, m)
    /\ n \in run /\ st[n].conn = "active" /\ st[n].mem[m].st = "alive"
    /\ Step(n, "own", Suspect(st[n], m), net)
    /\ UNCHANGED <<fuel, cut>>

Heal ==
    /\ cut
    /\ Cardinality(UNION {{<<n, t>> : t \in st[n].susp} : n \in Node}) <= Pending
    /\ cut' = FALSE
    /\ UNCHANGED vars

PartitionNext ==
    \/ Blocked # {} /\ LoseBlocked
    \/ Blocked = {} /\ Next /\ UNCHANGED cut
    \/ Blocked = {} /\ \E n \in Node, m \in Node : BlockedProbe(n, m)
    \/ Blocked = {} /\ Heal

SpecPartition == InitJoined /\ cut = TRUE /\ [][PartitionNext]_<<vars, cut>>
=============================================================================
