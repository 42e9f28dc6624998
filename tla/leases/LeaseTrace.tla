----------------------------- MODULE LeaseTrace -----------------------------
(* Follows the steps of a lease at one member after another.  A line has   *)
(* the time that has passed, the event and the choices.  `Step` says what  *)
(* follows from them, and the member's state and effects must be the same. *)
EXTENDS LeaseMember, TraceSteps, TLC

VARIABLES
    member,
    view        \* a line has it only if it has changed

traceVars == <<member, view, followed, wrong>>

InitTrace == member = NewMember(1) /\ view = [me |-> 1] /\ NoLineYet

Take(line) ==
    LET given == line.argument
    IN  \E sees \in IF given.view = {} THEN {view} ELSE given.view :
        \E after \in {Step(Aged(member, given.passed, given.slept), [sees EXCEPT !.timeOfDay = given.timeOfDay], given.input, line.op, given.event)} :
            /\ member' = after
            /\ view' = sees
            /\ wrong' = Differences(line, Outside(after, sees) @@ after)

(* The lines of another member follow. *)
Start == member' = NewMember(1) /\ UNCHANGED <<view, wrong>>

NextTrace ==
    /\ HasLine
    /\ followed' = followed + 1
    /\ \E line \in {NextLine} :
        CASE line.op \in Events -> Take(line)
          [] line.op = "Start"  -> Start
          [] OTHER              -> wrong' = NoSuchStep /\ UNCHANGED <<member, view>>

SpecTrace == InitTrace /\ [][NextTrace]_traceVars
=============================================================================
