--------------------------- MODULE SwimEmitCrash ---------------------------
(***************************************************************************)
(* Prints the steps of CrashRules, from each state, as lines of JSON.      *)
(* tests/Swim.Conformance takes these steps in the core and compares.      *)
(* spec/vectors/README.md has the commands.                                *)
(***************************************************************************)
EXTENDS SwimCrash, TLC, Json

Known ==
    {known \in [st : {"alive", "suspect"}, unreachable : BOOLEAN, linkFault : BOOLEAN, impaired : BOOLEAN, final : BOOLEAN] :
        known.unreachable => known.st = "suspect"}

Emit(op, argument, before, after, asks) ==
    PrintT(ToJson([op |-> op, argument |-> argument, before |-> before, after |-> after, asks |-> asks]))

EmitNext ==
    /\ fault = "pause"
    /\ \A known \in Known :
          /\ Emit("PortClosed", <<>>, known, PortClosed(known), FALSE)
          /\ \A hasNack \in BOOLEAN, isStale \in BOOLEAN :
                Emit("NoteFailure", <<hasNack, isStale>>, known, NoteFailure(known, hasNack, isStale), FALSE)
          /\ \A hasThird \in BOOLEAN :
                Emit("SuspectCrash", <<hasThird>>, known, SuspectCrash(known, hasThird), AsksHelpers(known, hasThird))
          /\ \A isZero \in BOOLEAN, hasSuspicion \in BOOLEAN :
                Emit("HearRequest", <<isZero, hasSuspicion>>, known, HearRequest(known, isZero, hasSuspicion), FALSE)
    /\ UNCHANGED vars

EmitSpec == Init /\ [][EmitNext]_vars
=============================================================================
