---------------------------- MODULE CacheWitness ----------------------------
(* An instance trusts its memory although another is absent, because it    *)
(* reads that one's row at the witness (R24.4).  The absent instance may   *)
(* lose the database for good, and its statements may be late.  Reads may  *)
(* stop at any time.  All times are ages in ticks.                         *)
EXTENDS Naturals

CONSTANTS
    MaxStale,
    Lifetime,   \* after which a row that has not changed expires
    MaxSilence, \* the longest time for which an instance that can change data leaves its row unchanged
    Renewals,
    Safeguards  \* the parts of R24.1 and R24.4 that are on: "secondRenewal", "clearAtExpiry" and "keepRow"

VARIABLES
    isLost,     \* whether the absent instance has lost the database
    removals,
    statement,  \* the renewal that is under way, with the count that it has taken
    row,
    rowAge,
    missed,     \* the age of the oldest removal since the last clearing
    seen,       \* the row of the last read
    stillFor,
    readAge,    \* for each renewal, the age of the last read that has shown it
    isCleared,  \* whether the memory was cleared after the last change that a read has shown
    completeAge \* the memory is complete as of this long ago

vars == <<isLost, removals, statement, row, rowAge, missed, seen, stillFor, readAge, isCleared, completeAge>>
absent == <<isLost, removals, statement, row, rowAge>>

Row(n, count) == [renewals |-> n, removals |-> count]
Never == MaxStale + 1
Older(age) == IF age >= MaxStale THEN age ELSE age + 1
Least(ages) == CHOOSE least \in ages : \A other \in ages : least <= other

(* R24.1: an instance with a cache keeps its row, because a reader that has never known it cannot miss that row. *)
HasRow == "keepRow" \in Safeguards \/ row.renewals > 0

Init ==
    /\ isLost = FALSE /\ removals = 0 /\ statement = Row(0, 0) /\ row = Row(0, 0) /\ rowAge = 0
    /\ missed = Never /\ seen = Row(0, 0) /\ stillFor = 0
    /\ readAge = [n \in 0..Renewals |-> IF n = 0 THEN 0 ELSE Never]
    /\ isCleared = TRUE /\ completeAge = 0

Remove ==
    /\ ~isLost /\ removals = 0
    /\ removals' = 1 /\ missed' = 0
    /\ UNCHANGED <<isLost, statement, row, rowAge, seen, stillFor, readAge, isCleared, completeAge>>

Count ==
    /\ ~isLost /\ statement = row /\ row.renewals < Renewals
    /\ statement' = Row(row.renewals + 1, removals)
    /\ UNCHANGED <<isLost, removals, row, rowAge, missed, seen, stillFor, readAge, isCleared, completeAge>>

Store ==
    /\ statement # row
    /\ row' = statement /\ rowAge' = 0
    /\ UNCHANGED <<isLost, removals, statement, missed, seen, stillFor, readAge, isCleared, completeAge>>

Lose == ~isLost /\ isLost' = TRUE /\ UNCHANGED <<removals, statement, row, rowAge, missed, seen, stillFor, readAge, isCleared, completeAge>>

(* `stillFor` is one above Lifetime once a read has found the row expired. *)
Read ==
    LET isStill == row = seen
        expires == isStill /\ stillFor = Lifetime
        staysCleared == isCleared /\ row.removals = seen.removals /\ ~(expires /\ "clearAtExpiry" \in Safeguards)
        gap == IF "secondRenewal" \in Safeguards THEN 2 ELSE 1
        quietAges == IF ~HasRow \/ (isStill /\ stillFor >= Lifetime) THEN {0} ELSE {readAge[n] : n \in {k \in 0..Renewals : k + gap <= row.renewals}}
    IN  /\ seen' = row
        /\ stillFor' = IF expires THEN Lifetime + 1 ELSE IF isStill THEN stillFor ELSE 0
        /\ readAge' = [readAge EXCEPT ![row.renewals] = 0]
        /\ isCleared' = staysCleared
        /\ completeAge' = IF staysCleared THEN Least(quietAges \cup {completeAge}) ELSE completeAge
        /\ UNCHANGED <<absent, missed>>

(* R21.2 *)
Clear ==
    /\ completeAge = MaxStale
    /\ missed' = Never /\ isCleared' = TRUE /\ completeAge' = 0
    /\ UNCHANGED <<absent, seen, stillFor, readAge>>

Tick ==
    /\ isLost \/ rowAge < MaxSilence
    /\ rowAge' = IF isLost THEN rowAge ELSE rowAge + 1
    /\ missed' = Older(missed) /\ completeAge' = Older(completeAge)
    /\ readAge' = [n \in 0..Renewals |-> Older(readAge[n])]
    /\ stillFor' = IF stillFor < Lifetime THEN stillFor + 1 ELSE stillFor
    /\ UNCHANGED <<isLost, removals, statement, row, seen, isCleared>>

Next == Remove \/ Count \/ Store \/ Lose \/ Read \/ Clear \/ Tick

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* A read uses the memory only while that is complete as of less than MaxStale ago. *)
NoReadIsTooOld == missed = MaxStale => completeAge = MaxStale
=============================================================================
