--------------------------- MODULE SwimPartition ---------------------------
(***************************************************************************)
(* A partition of a joined cluster, and its end.  The members are those    *)
(* of Swim, and none starts or stops.  While the network is cut, a packet  *)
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
    /\ Blocked # {}
    /\ net' = net \ Blocked
    /\ UNCHANGED <<st, run, gen, fuel, dead, flaw, cut>>

BlockedProbe(n, m) ==
    /\ Blocked = {} /\ cut /\ Crosses(n, m)
    /\ n \in run /\ st[n].conn = "active" /\ st[n].mem[m].st = "alive"
    /\ Step(n, "own", Suspect(st[n], m), net)
    /\ UNCHANGED <<fuel, cut>>

Heal ==
    /\ Blocked = {} /\ cut
    /\ Cardinality(UNION {{<<n, t>> : t \in st[n].susp} : n \in Node}) <= Pending
    /\ cut' = FALSE
    /\ UNCHANGED vars

(* The steps of Swim under names of their own, for counterexamples.        *)
Acts == Blocked = {} /\ UNCHANGED cut

PacketArrives == Acts /\ (DeliverPacket \/ RepeatPacket \/ PacketVanishes)
PacketIsLost == Acts /\ LosePacket
MemberAsks == Acts /\ \E n \in Node : AskDown(n)
MemberProbes == Acts /\ \E n \in Node, m \in Node : Ping(n, m)
ProbeFails == Acts /\ \E n \in Node, m \in Node : FailedProbe(n, m) \/ FalseSuspicion(n, m)
SuspicionExpires == Acts /\ \E n \in Node : SuspicionTimerFires(n)
MemberForgets == Acts /\ \E n \in Node : RemovalTimerFires(n)

PartitionNext ==
    \/ LoseBlocked \/ Heal \/ \E n \in Node, m \in Node : BlockedProbe(n, m)
    \/ PacketArrives \/ PacketIsLost \/ MemberAsks \/ MemberProbes \/ ProbeFails \/ SuspicionExpires \/ MemberForgets

SpecPartition == InitJoined /\ cut = TRUE /\ [][PartitionNext]_<<vars, cut>>
=============================================================================
