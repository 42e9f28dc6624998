---------------------------- MODULE CacheHandler ----------------------------
(* The handler of an application's own cache, and one text that another    *)
(* instance publishes (R21.8).  The backplane is taken as given: the text  *)
(* may arrive at any time or never, and nothing later is confirmed before  *)
(* it has arrived.  The handler may throw, or take any time.  All times    *)
(* are ages in ticks, and a check runs in each tick.                       *)
EXTENDS Naturals

CONSTANTS
    MaxStale,
    Safeguards   \* the parts of R21.8 that are on: "start", "doubt", "late" and "failed"

VARIABLES
    text,        \* "unpublished", "underWay", "arrived", or "tooEarly" if it was published before the start
    isStale,     \* whether the handler has neither handled the text nor been told to clear since its publish
    textAge,
    completeAge, \* the backplane takes the memory for complete as of this long ago
    running,     \* the batch that the handler has
    waiting,     \* the next batch
    isChecked    \* whether the check of this tick has run

vars == <<text, isStale, textAge, completeAge, running, waiting, isChecked>>

Limit == MaxStale - 2
Batch(batchKind, batchAge) == [kind |-> batchKind, age |-> batchAge]
None == Batch("none", 0)
Older(ticks) == IF ticks >= MaxStale THEN ticks ELSE ticks + 1
Aged(batch) == IF batch = None THEN None ELSE Batch(batch.kind, Older(batch.age))
CanBegin == running = None /\ waiting # None

Init ==
    /\ text \in {"unpublished", "tooEarly"}
    /\ isStale = (text = "tooEarly")
    /\ textAge = 0 /\ completeAge = 0 /\ running = None /\ isChecked = TRUE
    /\ waiting = IF "start" \in Safeguards THEN Batch("clearing", 0) ELSE None

Publish ==
    /\ text = "unpublished"
    /\ text' = "underWay" /\ isStale' = TRUE
    /\ UNCHANGED <<textAge, completeAge, running, waiting, isChecked>>

Receive ==
    /\ text = "underWay"
    /\ text' = "arrived"
    /\ waiting' = IF waiting = None THEN Batch("texts", completeAge) ELSE waiting
    /\ UNCHANGED <<isStale, textAge, completeAge, running, isChecked>>

Confirm ==
    /\ text # "underWay"
    /\ completeAge' = 0
    /\ UNCHANGED <<text, isStale, textAge, running, waiting, isChecked>>

Clear == waiting' = Batch("clearing", 0) /\ completeAge' = 0

(* The backplane may clear at any time, as for a gap. *)
Gap == Clear /\ UNCHANGED <<text, isStale, textAge, running, isChecked>>

Begin ==
    /\ CanBegin
    /\ running' = IF waiting.kind = "clearing" THEN Batch("clearing", 0) ELSE waiting
    /\ isStale' = (isStale /\ waiting.kind # "clearing")
    /\ waiting' = None
    /\ UNCHANGED <<text, textAge, completeAge, isChecked>>

Return ==
    /\ running.kind \in {"texts", "clearing"}
    /\ running' = None
    /\ isStale' = (isStale /\ running.kind # "texts")
    /\ UNCHANGED <<text, textAge, completeAge, waiting, isChecked>>

Throw ==
    /\ running.kind \in {"texts", "clearing"}
    /\ running' = IF "failed" \in Safeguards THEN Batch("failed", 0) ELSE None
    /\ UNCHANGED <<text, isStale, textAge, completeAge, waiting, isChecked>>

Check ==
    /\ ~isChecked /\ ~CanBegin
    /\ isChecked' = TRUE
    /\ IF running.kind = "failed" \/ ("late" \in Safeguards /\ running.age >= Limit)
       THEN Clear /\ running' = None
       ELSE IF "doubt" \in Safeguards /\ completeAge >= Limit
            THEN Clear /\ UNCHANGED running
            ELSE UNCHANGED <<completeAge, running, waiting>>
    /\ UNCHANGED <<text, isStale, textAge>>

Tick ==
    /\ isChecked /\ ~CanBegin
    /\ isChecked' = FALSE
    /\ textAge' = IF isStale THEN Older(textAge) ELSE 0
    /\ completeAge' = Older(completeAge)
    /\ running' = Aged(running) /\ waiting' = Aged(waiting)
    /\ UNCHANGED <<text, isStale>>

Next == Publish \/ Receive \/ Confirm \/ Gap \/ Begin \/ Return \/ Throw \/ Check \/ Tick
Spec == Init /\ [][Next]_vars

HandlerIsToldInTime == isStale => textAge < MaxStale
=============================================================================
