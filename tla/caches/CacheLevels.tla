---------------------------- MODULE CacheLevels ----------------------------
(* The loads of one key at several instances, and the second level that    *)
(* they share (R21.1, R21.5, R21.6).  There is no clock: a removal         *)
(* arrives some time later, or a gap in its place.  A value is the number  *)
(* of changes that its source had seen when it was loaded.                 *)
EXTENDS Naturals, Sequences

CONSTANTS
    Instances,
    Removers,
    Changes,
    Loads,
    Gaps,
    Crashes,
    Waits,          \* WaitForAllInstances
    IsRemoverPrompt \* whether a removal is published within two seconds of reaching the second level

VARIABLES
    source,
    shared,   \* the write that the second level holds
    caches,
    links,    \* the messages from one instance to another, in order
    fuel,
    history

vars == <<source, shared, caches, links, fuel, history>>

None == 99
Nothing == [id |-> None, value |-> None]

Max(a, b) == IF a > b THEN a ELSE b

(* A load's callers must see the changes up to `needs` and `joinerNeeds`. *)
NoLoad == [stage |-> "none", value |-> None, isOutdated |-> FALSE, needs |-> 0, joinerNeeds |-> 0]
NoChange == [stage |-> "none", number |-> 0, open |-> {}]

-----------------------------------------------------------------------------
(* The rules of one instance.                                               *)

(* R21.1: the removal of a copy outdates only what was read from the second level. *)
Note(c, kind) ==
    LET stages == IF kind = "copy" THEN {"copied"} ELSE {"copied", "loaded"} IN
    [c EXCEPT !.load.isOutdated = @ \/ c.load.stage \in stages, !.remembers = TRUE]

RemoveFromMemory(c, kind) == [Note(c, kind) EXCEPT !.memory = None]

TryStore(c) == IF c.load.isOutdated THEN c ELSE [c EXCEPT !.memory = c.load.value]

AsksAgain(c) == c.remembers

(* R21.6 *)
Write(c, id) ==
    IF c.load.stage = "loaded" /\ ~c.load.isOutdated
    THEN [c EXCEPT !.underWay = @ \cup {[id |-> id, value |-> c.load.value]}, !.recent = @ \cup {id}]
    ELSE c

UnderWay(c) == {write.id : write \in c.underWay}

RepairIf(c, doubtful) == [c EXCEPT !.repairs = @ \cup (c.recent \cap doubtful), !.recent = {}]

Repair(c) == RepairIf(c, c.recent)

BeginChange(c) == RepairIf(RemoveFromMemory(c, "key"), UnderWay(c))

RemoveLateCopies(c) == RemoveFromMemory(c, "copy")

(* A clearing replaces the levels, so later callers join no earlier load. *)
Clear(c) == Repair(RemoveFromMemory(c, "all"))

Apply(c, kind) ==
    CASE kind = "key"  -> Repair(RemoveFromMemory(c, kind))
      [] kind = "gap"  -> Clear(c)
      [] OTHER         -> RemoveFromMemory(c, "copy")

-----------------------------------------------------------------------------
(* The environment.                                                         *)

Init ==
    /\ source = 0
    /\ shared = Nothing
    /\ caches =
        [i \in Instances |->
            [runs |-> TRUE, memory |-> None, load |-> NoLoad, remembers |-> FALSE, change |-> NoChange,
             underWay |-> {}, recent |-> {}, repairs |-> {}]]
    /\ links = [i \in Instances |-> [j \in Instances |-> <<>>]]
    /\ fuel = [loads |-> Loads, gaps |-> Gaps, crashes |-> Crashes]
    /\ history = [returned |-> 0, hasReadOld |-> FALSE, hasChainedRepairs |-> FALSE]

Running == {i \in Instances : caches[i].runs}

Becomes(me, changed) == caches' = [caches EXCEPT ![me] = changed]

Spend(what) == fuel[what] > 0 /\ fuel' = [fuel EXCEPT ![what] = @ - 1]

Send(me, kinds) ==
    links' = [links EXCEPT ![me] = [j \in Instances |-> IF j \in Running \ {me} THEN links[me][j] \o kinds ELSE <<>>]]

WithCall(kind) == IF Waits THEN <<kind, "call">> ELSE <<kind>>

(* A read that misses the memory. The second level answers it, or else the source. *)
BeginLoad(i) ==
    LET c == caches[i]
        load == IF shared = Nothing THEN [NoLoad EXCEPT !.stage = "missed"]
                ELSE [NoLoad EXCEPT !.stage = "copied", !.value = shared.value]
    IN /\ c.runs /\ c.memory = None /\ c.load.stage = "none" /\ Spend("loads")
       /\ Becomes(i, [c EXCEPT !.load = [load EXCEPT !.needs = history.returned]])
       /\ UNCHANGED <<source, shared, links, history>>

ReadSource(i) ==
    /\ caches[i].load.stage = "missed"
    /\ Becomes(i, [caches[i] EXCEPT !.load.stage = "loaded", !.load.value = source])
    /\ UNCHANGED <<source, shared, links, fuel, history>>

Join(i) ==
    /\ caches[i].load.stage # "none" /\ caches[i].load.joinerNeeds < history.returned
    /\ Becomes(i, [caches[i] EXCEPT !.load.joinerNeeds = history.returned])
    /\ UNCHANGED <<source, shared, links, fuel, history>>

(* A caller that asks again is like any later one, because it can only get a load that began after it. *)
EndLoad(i) ==
    LET c == caches[i]
        needs == IF AsksAgain(c) THEN c.load.needs ELSE Max(c.load.needs, c.load.joinerNeeds)
        id == CHOOSE free \in 1..Loads :
                /\ free # shared.id
                /\ \A j \in Instances : free \notin UnderWay(caches[j]) \cup caches[j].recent \cup caches[j].repairs
    IN /\ c.load.stage \in {"copied", "loaded"}
       /\ Becomes(i, [Write(TryStore(c), id) EXCEPT !.load = NoLoad])
       /\ history' = [history EXCEPT !.hasReadOld = @ \/ c.load.value < needs]
       /\ UNCHANGED <<source, shared, links, fuel>>

Land(i) ==
    \E write \in caches[i].underWay :
        /\ shared' = write
        /\ Becomes(i, [caches[i] EXCEPT !.underWay = @ \ {write}])
        /\ UNCHANGED <<source, links, fuel, history>>

Change(i) ==
    /\ i \in Removers /\ caches[i].change.stage = "none" /\ source < Changes
    /\ source' = source + 1
    /\ Becomes(i, [BeginChange(caches[i]) EXCEPT !.change = [stage |-> "begun", number |-> source + 1, open |-> {}]])
    /\ UNCHANGED <<shared, links, fuel, history>>

RemoveShared(i) ==
    /\ caches[i].change.stage = "begun"
    /\ shared' = Nothing
    /\ Becomes(i, [caches[i] EXCEPT !.change.stage = "removed"])
    /\ UNCHANGED <<source, links, fuel, history>>

Round(me, stage, kind) ==
    LET change == IF Waits THEN [caches[me].change EXCEPT !.stage = stage, !.open = Running \ {me}] ELSE NoChange IN
    /\ Becomes(me, [RemoveLateCopies(caches[me]) EXCEPT !.change = change])
    /\ Send(me, WithCall(kind))
    /\ UNCHANGED <<source, shared, fuel, history>>

EndChange(i) == caches[i].change.stage = "removed" /\ Round(i, "first", "key")

IsAnswered(i, stage) == caches[i].change.stage = stage /\ caches[i].change.open = {}

RemoveCopiesAndWait(i) == IsAnswered(i, "first") /\ caches[i].repairs = {} /\ Round(i, "second", "copy")

Return(i) ==
    /\ IsAnswered(i, "second")
    /\ history' = [history EXCEPT !.returned = Max(@, caches[i].change.number)]
    /\ Becomes(i, [caches[i] EXCEPT !.change = NoChange])
    /\ UNCHANGED <<source, shared, links, fuel>>

Take(me, kind) ==
    LET applied == Apply(caches[me], kind) IN
    /\ Becomes(me, applied)
    /\ history' = [history EXCEPT !.hasChainedRepairs = @ \/ (kind = "copy" /\ applied.repairs # caches[me].repairs)]
    /\ UNCHANGED <<source, shared>>

IsNext(from, to, kinds) == links[from][to] # <<>> /\ Head(links[from][to]) \in kinds

Dequeue(from, to) == links' = [links EXCEPT ![from][to] = Tail(@)]

Receive(j, i) ==
    /\ IsNext(j, i, {"key", "copy"}) /\ Dequeue(j, i)
    /\ Take(i, Head(links[j][i]))
    /\ UNCHANGED fuel

Lose(j, i) == IsNext(j, i, {"key", "copy"}) /\ Spend("gaps") /\ Dequeue(j, i) /\ Take(i, "gap")

Answer(j, i) ==
    /\ IsNext(j, i, {"call"}) /\ caches[i].repairs = {} /\ Dequeue(j, i)
    /\ Becomes(j, [caches[j] EXCEPT !.change.open = @ \ {i}])
    /\ UNCHANGED <<source, shared, fuel, history>>

EndRepair(i) ==
    LET c == caches[i] IN
    /\ c.repairs # {} /\ c.repairs \cap UnderWay(c) = {}
    /\ shared' = IF shared.id \in c.repairs THEN Nothing ELSE shared
    /\ Becomes(i, [RemoveFromMemory(c, "copy") EXCEPT !.repairs = {}])
    /\ Send(i, <<"copy">>)
    /\ UNCHANGED <<source, fuel, history>>

IsConfirmed(i) ==
    \A j \in Instances \ {i} : links[j][i] = <<>> /\ (IsRemoverPrompt => caches[j].change.stage # "removed")

Forget(i) ==
    /\ IsConfirmed(i) /\ caches[i].recent \ UnderWay(caches[i]) # {}
    /\ Becomes(i, [caches[i] EXCEPT !.recent = @ \cap UnderWay(caches[i])])
    /\ UNCHANGED <<source, shared, links, fuel, history>>

Crash(i) ==
    /\ i \notin Removers /\ caches[i].underWay = {} /\ Spend("crashes")
    /\ Becomes(i, [caches[i] EXCEPT !.runs = FALSE, !.load = NoLoad, !.recent = {}, !.repairs = {}])
    /\ UNCHANGED <<source, shared, links, history>>

Next ==
    \E i \in Instances :
        \/ BeginLoad(i) \/ ReadSource(i) \/ Join(i) \/ EndLoad(i) \/ Land(i)
        \/ Change(i) \/ RemoveShared(i) \/ EndChange(i) \/ RemoveCopiesAndWait(i) \/ Return(i)
        \/ EndRepair(i) \/ Forget(i) \/ Crash(i)
        \/ \E j \in Instances : Receive(j, i) \/ Lose(j, i) \/ Answer(j, i)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* The properties.                                                          *)

IsIdle(i) ==
    /\ caches[i].change = NoChange
    /\ caches[i].repairs = {}
    /\ caches[i].underWay = {}
    /\ \A j \in Instances : links[j][i] = <<>>

IsQuiet == \A i \in Running : IsIdle(i)

(* `None` is above every value, so an empty level is never old. *)
MemoriesHave(number) == \A i \in Running : caches[i].memory >= number

NoLevelKeepsAnOldValue == IsQuiet => (shared.value >= source /\ MemoriesHave(source))

NoReadIsOldAfterAWait == ~history.hasReadOld /\ MemoriesHave(history.returned)

(* No repair causes another, so their number is bounded by that of the changes and gaps. *)
RepairsEnd == ~history.hasChainedRepairs

=============================================================================
