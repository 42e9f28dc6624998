------------------------------ MODULE LeaseRows ------------------------------
(* The row of a holder, as the other of two voters reads it (R22.9, R24.2, *)
(* R24.6).  The voter is cut off from the holder, and sees the signs of an *)
(* end, which may be forged.  A renewal may be late, and the database may  *)
(* be down for the holder.                                                 *)
EXTENDS LeaseRivals

CONSTANTS
    Strict,
    Safeguards \* "forged": signs that a renewal has followed need an expired row; "reread": a renewal refutes an end; "vote": R24.2 for strict holders

VARIABLES
    isRunning,   \* whether the holder's process runs
    row,         \* what the reads show: "unread", "renewed", "late" or "expired"
    wasRenewed,  \* whether they have shown a renewal since the signs
    wasExpired,  \* whether the row has ever expired while the holder ran
    verdict,     \* "open", "ended" or "refuted"
    takesOver,   \* whether the voter holds a lease of its own
    hasVote      \* whether the list of voters names a witness vote

vars == <<isRunning, row, wasRenewed, wasExpired, verdict, takesOver, hasVote>>

Init == isRunning = TRUE /\ row = "unread" /\ wasRenewed = FALSE /\ wasExpired = FALSE /\ verdict = "open" /\ takesOver = FALSE /\ hasVote = TRUE

ViewOf(judged) == [ended |-> IF judged = "ended" THEN {1} ELSE {}, left |-> {}, refuted |-> IF judged = "refuted" THEN {1} ELSE {}, outOfReach |-> {}]

Renew ==
    /\ isRunning /\ row' = "renewed"
    /\ wasRenewed' = (wasRenewed \/ verdict = "open")
    /\ verdict' = IF verdict = "ended" /\ "reread" \in Safeguards THEN "refuted" ELSE verdict
    /\ takesOver' = (takesOver /\ ~IsRevived(ViewOf(verdict'), {1, 2}))
    /\ UNCHANGED <<isRunning, wasExpired, hasVote>>

Stall ==
    /\ row' = IF row \in {"late", "expired"} THEN "expired" ELSE "late"
    /\ wasExpired' = (wasExpired \/ (isRunning /\ row' = "expired"))
    /\ UNCHANGED <<isRunning, wasRenewed, verdict, takesOver, hasVote>>

Believe ==
    /\ ~Strict
    /\ row = "expired" \/ (row = "late" /\ verdict = "open" /\ ~(wasRenewed /\ "forged" \in Safeguards))
    /\ verdict' = "ended" /\ takesOver' = TRUE
    /\ UNCHANGED <<isRunning, row, wasRenewed, wasExpired, hasVote>>

(* The witness of the holder fails, and the voter has granted the change. *)
DropVote ==
    /\ isRunning /\ row = "unread" /\ ~(Strict /\ "vote" \in Safeguards)
    /\ hasVote' = FALSE
    /\ UNCHANGED <<isRunning, row, wasRenewed, wasExpired, verdict, takesOver>>

Crash == isRunning' = FALSE /\ UNCHANGED <<row, wasRenewed, wasExpired, verdict, takesOver, hasVote>>

Next == Renew \/ Stall \/ Believe \/ DropVote \/ Crash

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
NoTakeoverBesideRenewedRow == row = "renewed" => ~takesOver

LateRenewalIsHarmless == (isRunning /\ wasRenewed /\ ~wasExpired) => ~takesOver

(* When the database is back, the voter can win the lease without an operator. *)
StrictSurvivorHasQuorum == Strict => IsQuorumWith({7}, [Side({1, 2}, 1) EXCEPT !.witnessVote = IF hasVote THEN 7 ELSE 0], {}, {2})
=============================================================================
