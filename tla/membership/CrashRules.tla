----------------------------- MODULE CrashRules -----------------------------
(***************************************************************************)
(* What closed ports mean to the core (R14.12, R14.13), as functions of    *)
(* what one member knows about one target.  SwimCrash puts them beside     *)
(* probes, and SwimWatch beside a watch.                                   *)
(***************************************************************************)
EXTENDS Naturals

CONSTANT Fix

On(guard) == guard \in Fix

Unsuspected(isFinal) ==
    [st |-> "alive",
     unreachable |-> FALSE,  \* another member has failed to reach the target too, during this suspicion
     linkFault |-> FALSE,    \* the last answered probe needed the helper
     impaired |-> FALSE,     \* the host runs late (R14.4); only SwimEmitCrash varies it
     final |-> isFinal]      \* a Down cannot be refuted

(* R7.2, R14.12: a probe has failed.  It is stale if the target has refuted since it began.  Crashes.noteFailure *)
NoteFailure(known, hasNack, isStale) ==
    IF isStale \/ known.impaired THEN known
    ELSE [known EXCEPT !.st = "suspect", !.unreachable = @ \/ hasNack]

(* R12.14: an answer refutes a suspicion, and what was remembered of that suspicion ends with it. *)
NoteAnswer(known, isIndirect) ==
    [known EXCEPT !.st = "alive", !.unreachable = @ /\ ~On("refutation"), !.linkFault = isIndirect]

(* Whether the member may believe a closed port of the target.  Crashes.findJudged *)
Believes(known) ==
    /\ known.st \in {"alive", "suspect"} /\ ~known.impaired
    /\ On("link") => ~known.linkFault
    /\ On("refutable") => ~known.final

DeclareDown(known) == [known EXCEPT !.st = "down", !.unreachable = FALSE]

Counts(known) ==
    /\ On("R14.12") /\ Believes(known)
    /\ On("probe") => IF On("helper") THEN known.unreachable ELSE known.st = "suspect"

(* R14.12: the host reports a closed port.  Crashes.portClosed *)
PortClosed(known) == IF Counts(known) THEN DeclareDown(known) ELSE known

(* R14.13: whether the report of a watcher's host makes the watcher send PingReq(target, 0). *)
AsksHelpers(known, hasThird) == Believes(known) /\ hasThird /\ On("agreement")

(* R14.13: the host of a watcher reports closed ports.  Crashes.suspectCrash *)
SuspectCrash(known, hasThird) ==
    IF AsksHelpers(known, hasThird) THEN [known EXCEPT !.st = "suspect"]
    ELSE IF Believes(known) THEN DeclareDown(known)
    ELSE known

(* R14.13: a helper gets a PingReq, which may have the number 0 and may carry the suspicion.  Crashes.hearRequest *)
HearRequest(known, isZero, hasSuspicion) ==
    LET merged == IF hasSuspicion /\ known.st = "alive" THEN [known EXCEPT !.st = "suspect"] ELSE known
    IN [merged EXCEPT !.unreachable = @ \/ (isZero /\ merged.st = "suspect")]
=============================================================================
