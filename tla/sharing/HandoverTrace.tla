--------------------------- MODULE HandoverTrace ---------------------------
(* Follows a trace of members that start, write and stop.  Each step of a  *)
(* core that concerns a value must be one of SwimValues.  The trace        *)
(* decides when a member becomes ready and when it ends, and the           *)
(* invariants of SwimHandover judge these decisions.                       *)
EXTENDS SwimHandover, TraceSteps

traceVars == <<members, now, latest, stalled, stalls, followed, wrong>>

InitTrace ==
    /\ members = [n \in Node |-> NewMember] /\ now = 0 /\ latest = [key \in Key |-> 0]
    /\ stalled = {} /\ stalls = 0 /\ NoLineYet

PhasesFor(op) ==
    CASE op = "Start"              -> {"off"}
      [] op = "Ready"              -> {"joining"}
      [] op = "Leave"              -> {"joining", "ready"}
      [] op \in {"Write", "Hear"}  -> {"joining", "ready", "left"}
      [] op = "Adopt"              -> {"joining", "ready", "left"}
      [] op = "End"                -> {"left"}
      [] OTHER                     -> {}

(* The core of a member that has left takes no item from a packet, but its host gives it news (R17.9). *)
Taken(n, listed) == IF n \in Staying THEN Elements(listed) ELSE {}

ValueOf(n, given) ==
    LET asked == given.values[1] IN Written(members[n].store, asked.owner, asked.key, asked.isLarge, asked.at)

After(n, op, given) ==
    CASE op = "Start" -> Started(n)
      [] op = "Ready" -> [members[n] EXCEPT !.phase = "ready"]
      [] op = "Leave" -> [members[n] EXCEPT !.phase = "left"]
      [] op = "End"   -> Ended
      [] op = "Write" -> [members[n] EXCEPT !.store = Kept(@, {ValueOf(n, given)})]
      [] op = "Adopt" -> [members[n] EXCEPT !.store = Kept(@, Elements(given.values))]
      [] OTHER        -> [members[n] EXCEPT !.store = Kept(@, Taken(n, given.values))]

Shown(n, op, given) ==
    LET store == After(n, op, given).store
        notices == IF op = "Hear" THEN Taken(n, given.notices) ELSE {}
    IN  [values |-> ValuesOf(store), clock |-> store.clock,
         requested |-> {notice.key : notice \in Requested(members[n].store, notices)}]

Follow(line, n) ==
    /\ IF line.op = "Write" THEN Acknowledges(n, ValueOf(n, line.argument))
       ELSE Becomes(n, After(n, line.op, line.argument))
    /\ wrong' = Differences(line, Shown(n, line.op, line.argument))

NextTrace ==
    /\ HasLine
    /\ followed' = followed + 1
    /\ \E line \in {NextLine} :
        IF members[line.argument.member].phase \in PhasesFor(line.op) THEN Follow(line, line.argument.member)
        ELSE wrong' = NoSuchStep /\ UNCHANGED vars

SpecTrace == InitTrace /\ [][NextTrace]_traceVars
=============================================================================
