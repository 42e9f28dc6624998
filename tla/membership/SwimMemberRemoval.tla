------------------------- MODULE SwimMemberRemoval -------------------------
(* An operator removes a member that may be alive (R23.1).  Observers keep *)
(* a record of one subject.  The removal is a shared state that names an   *)
(* incarnation, and holds at an observer whose record is Down at that      *)
(* incarnation or below.  Any observer may take the subject for Down.      *)
EXTENDS Naturals

CONSTANTS
    Size,       \* the observers are 1 to Size
    Outages,    \* how often an observer may declare the subject Down
    Fix

VARIABLES
    own,        \* the incarnation of the subject, from 1
    record,
    removal,    \* the incarnation in the removal that each observer has; 0 for none
    outages

vars == <<own, record, removal, outages>>

Observers == 1..Size
Rec(incarnation, status) == [i |-> incarnation, st |-> status]

Covers(o) == IF "incarnation" \in Fix THEN record[o].i <= removal[o] ELSE removal[o] > 0
Holds(o) == record[o].st = "down" /\ Covers(o)

Init ==
    /\ own = 1
    /\ record = [o \in Observers |-> Rec(1, "alive")]
    /\ removal = [o \in Observers |-> 0]
    /\ outages = 0

DeclareDown(o) ==
    /\ outages < Outages /\ record[o].st # "down"
    /\ record' = [record EXCEPT ![o] = Rec(record[o].i, "down")]
    /\ outages' = outages + 1
    /\ UNCHANGED <<own, removal>>

(* There is one removal, so that a later outage shows whether it still holds. *)
Remove(o) ==
    /\ record[o].st = "down" /\ \A p \in Observers : removal[p] = 0
    /\ removal' = [removal EXCEPT ![o] = record[o].i]
    /\ UNCHANGED <<own, record, outages>>

(* An observer that has a removal and an Alive record of its incarnation suspects the member, whichever came last. *)
Reviewed(known, removed) ==
    IF "suspect" \in Fix /\ known.st = "alive" /\ known.i = removed THEN Rec(known.i, "suspect") ELSE known

Spread(from, to) ==
    /\ removal[from] > removal[to]
    /\ removal' = [removal EXCEPT ![to] = removal[from]]
    /\ record' = [record EXCEPT ![to] = Reviewed(record[to], removal[from])]
    /\ UNCHANGED <<own, outages>>

(* The subject and an observer exchange packets: it refutes what is said of it (R5.2, R13.3). *)
Meet(o) ==
    /\ record[o] # Rec(own, "alive")
    /\ own' = IF record[o].i = own THEN own + 1 ELSE own
    /\ record' = [record EXCEPT ![o] = Reviewed(Rec(IF record[o].i = own THEN own + 1 ELSE own, "alive"), removal[o])]
    /\ UNCHANGED <<removal, outages>>

Next ==
    \/ \E o \in Observers : DeclareDown(o) \/ Remove(o) \/ Meet(o)
    \/ \E from \in Observers, to \in Observers : Spread(from, to)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* No observer has both a removal and the subject Alive at its incarnation.  It would hold at the next outage. *)
NoRemovalLiesInWait == \A o \in Observers : record[o].st = "alive" => record[o].i # removal[o]

(* A removal does not hold where the subject has been heard since. *)
ARefutationEndsIt == \A o \in Observers : Holds(o) => record[o].i <= removal[o]
=============================================================================
