---------------------------- MODULE SwimVersions ----------------------------
(* Members write while the clock of member 1 is ahead, and after it has    *)
(* been corrected (R17.6).  Any value may reach any member at any time, or *)
(* never.  Each write takes one unit of the true time.                     *)
EXTENDS SwimValues

CONSTANTS
    Node,    \* the members, from 1 on
    Error,   \* how far the clock of member 1 is ahead at first
    Writes   \* how many writes there may be

VARIABLES
    stores,   \* the store of each member
    now,      \* the true time of the latest write
    isAhead,  \* whether the clock of member 1 is still wrong
    errors,   \* for the properties: for each key, the largest error of a clock that wrote it
    latest,   \* for the properties: the value of the latest write
    replaces  \* for the properties: whether that value is newer than the one that its writer had

vars == <<stores, now, isAhead, errors, latest, replaces>>

Init ==
    /\ stores = [n \in Node |-> EmptyStore]
    /\ now = 0
    /\ isAhead = TRUE
    /\ errors = [key \in Key |-> 0]
    /\ latest = NoValue(1)
    /\ replaces = TRUE

ErrorOf(n) == IF n = 1 /\ isAhead THEN Error ELSE 0

(* The version comes from the member's clock, and `at` is the true time.  The keys are alike, so the first write is of key 1. *)
Write(n, key) ==
    LET value == [Written(stores[n], n, key, FALSE, now + 1 + ErrorOf(n)) EXCEPT !.at = now + 1]
    IN  /\ now < Writes /\ key <= now + 1
        /\ stores' = [stores EXCEPT ![n] = Kept(@, {value})]
        /\ now' = now + 1
        /\ errors' = [errors EXCEPT ![key] = Larger(@, ErrorOf(n))]
        /\ latest' = value
        /\ replaces' = Lacks(stores[n], value)
        /\ UNCHANGED isAhead

(* The properties judge writes, so no step is needed after the last of them. *)
Correct == now < Writes /\ isAhead /\ isAhead' = FALSE /\ UNCHANGED <<stores, now, errors, latest, replaces>>

Tell(sender, n, key) ==
    /\ now < Writes /\ Lacks(stores[n], stores[sender].table[key])
    /\ stores' = [stores EXCEPT ![n] = Kept(@, {stores[sender].table[key]})]
    /\ UNCHANGED <<now, isAhead, errors, latest, replaces>>

Next ==
    \/ Correct
    \/ \E n \in Node, key \in Key : Write(n, key) \/ \E sender \in Node \ {n} : Tell(sender, n, key)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* A write that has seen a value replaces it, whatever the clocks say. *)
WritesReplaceWhatTheySaw == replaces

(* An earlier value beats a later one only within the error of the clocks  *)
(* that wrote this key.  So a key that only right clocks wrote keeps the   *)
(* order of its writes.                                                    *)
WrongClocksHarmOnlyTheirKeys ==
    \A n \in Node :
        LET rival == stores[n].table[latest.key]
        IN  IsNewer(latest, rival) => latest.at <= rival.at + errors[latest.key]
=============================================================================
