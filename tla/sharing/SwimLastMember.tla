--------------------------- MODULE SwimLastMember ---------------------------
(* When a member that has left may take itself for the last (R17.8).       *)
(* SwimHandover lets it know all members.  Here it hears no gossip, while  *)
(* a deployment replaces the others, so only the seeds name a newcomer.    *)
EXTENDS Naturals

CONSTANTS
    Others,     \* how many other members start, one after another
    Fix         \* the parts of the rule that hold: "lookAgain"

VARIABLES
    started,    \* the count of the other members that have started
    staying,    \* those that have not left; the seeds list them
    known,      \* those that the leaving member knows, and has not found gone
    hasLooked,  \* whether its search for unknown peers is over
    isLast      \* whether it has concluded that it is the last

vars == <<started, staying, known, hasLooked, isLast>>

Init == started = 1 /\ staying = {1} /\ known = {1} /\ hasLooked = FALSE /\ isLast = FALSE

(* A newcomer joins a member that stays. *)
Start ==
    /\ started < Others /\ staying # {}
    /\ started' = started + 1
    /\ staying' = staying \cup {started + 1}
    /\ UNCHANGED <<known, hasLooked, isLast>>

Leave(n) == n \in staying /\ staying' = staying \ {n} /\ UNCHANGED <<started, known, hasLooked, isLast>>

(* UnknownPeerSearch *)
Look == known' = known \cup staying /\ hasLooked' = TRUE /\ UNCHANGED <<started, staying, isLast>>

(* LeaveRound.ContinueSearch *)
FindGone(n) ==
    /\ n \in known \ staying
    /\ known' = known \ {n}
    /\ hasLooked' = (hasLooked /\ ~("lookAgain" \in Fix /\ known = {n}))
    /\ UNCHANGED <<started, staying, isLast>>

Conclude == known = {} /\ hasLooked /\ isLast' = TRUE /\ UNCHANGED <<started, staying, known, hasLooked>>

Next == Start \/ Look \/ Conclude \/ \E n \in 1..Others : Leave(n) \/ FindGone(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* The data of the last member ends with it, so no other may stay. *)
OnlyTheLastIsLast == isLast => staying = {}
=============================================================================
