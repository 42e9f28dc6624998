----------------------------- MODULE TraceSteps -----------------------------
(* What the modules share that follow a trace of steps.  tla/check writes  *)
(* the module TraceData, whose `Lines` each have an `op`, the actor `at`,  *)
(* an `argument`, and in `after` the pairs of a field and its value.       *)
EXTENDS Naturals, Sequences, TraceData

VARIABLES
    followed,   \* the count of the lines so far
    wrong       \* the fields in which the last of them differs, each with the value that the model has

NoLineYet == followed = 0 /\ wrong = <<>>

HasLine == followed < Len(Lines) /\ wrong = <<>>

NextLine == Lines[followed + 1]

Elements(list) == {list[at] : at \in 1..Len(list)}

(* `shown` is a record with all that the model would write into the line. *)
Differences(line, shown) ==
    LET differing == SelectSeq(line.after, LAMBDA pair : shown[pair[1]] # pair[2])
    IN  IF differing = <<>> THEN <<>>
        ELSE [at \in 1..Len(differing) |-> <<differing[at][1], shown[differing[at][1]]>>]

NoSuchStep == << <<"op", 0>> >>

EveryLineIsAStep == wrong = <<>>
=============================================================================
