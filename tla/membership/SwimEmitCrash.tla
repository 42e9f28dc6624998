--------------------------- MODULE SwimEmitCrash ---------------------------
(***************************************************************************)
(* Prints each step of the prober of SwimCrash, from each state, as a line *)
(* of JSON.  tests/Swim.Conformance takes these steps in the core and      *)
(* compares.  spec/vectors/README.md has the commands.                     *)
(***************************************************************************)
EXTENDS SwimCrash, TLC, Json

Known ==
    {known \in [st : {"alive", "suspect"}, unreachable : BOOLEAN, linkFault : BOOLEAN, impaired : BOOLEAN, final : BOOLEAN] :
        known.unreachable => known.st = "suspect"}

Emit(op, argument, before, after) == PrintT(ToJson([op |-> op, argument |-> argument, before |-> before, after |-> after]))

EmitNext ==
    /\ fault = "pause"
    /\ \A known \in Known :
          /\ Emit("PortClosed", <<>>, known, PortClosed(known))
          /\ \A hasNack \in BOOLEAN, isStale \in BOOLEAN :
                Emit("NoteFailure", <<hasNack, isStale>>, known, NoteFailure(known, hasNack, isStale))
    /\ UNCHANGED vars

EmitSpec == Init /\ [][EmitNext]_vars
=============================================================================
