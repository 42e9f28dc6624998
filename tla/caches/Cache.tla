------------------------------- MODULE Cache -------------------------------
(* One instance that reads a key, and the senders that remove it (R21.1 to *)
(* R21.5).  Channels are taken as given: they keep the order, mark losses, *)
(* and confirm only what has arrived.  Each time is held as its age in     *)
(* ticks, which stops growing at `MaxAge`, so a run has no last tick.      *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
    Senders,
    Strangers,    \* the senders that have not started at first, and may start without learning of the reader
    AreStrangersMet, \* whether a stranger and the reader may learn of each other at all
    Removers,
    Removals,
    Leavers,      \* the senders that may leave the cluster and continue to remove
    Stoppers,     \* those that may say farewell
    Crashers,
    Partitions,   \* the sets of senders of which one may be cut off from the reader
    Gaps,
    IsNewcomer,   \* whether the reader has only just started
    IsTimely,     \* whether a tick waits until all work is done; otherwise any instance may pause
    HasSlowLoads,
    HasFirewall,  \* whether a partition may look like the end of a process (R20.11)
    Strict,       \* whether the reader has StrictGuarantees
    Waits,        \* WaitForAllInstances
    MaxAge,
    MaxStale,
    StallTime,
    PartitionTime,
    ShutdownTime,
    Excuses       \* the limits of the guarantee that the properties accept

VARIABLES
    reader,
    senders,
    removals,     \* the value at the source is their number
    fuel

vars == <<reader, senders, removals, fuel>>

ASSUME StallTime < MaxStale /\ MaxStale <= MaxAge /\ PartitionTime <= MaxAge /\ ShutdownTime <= MaxAge

None == 2000000000

Min(a, b) == IF a < b THEN a ELSE b
MaxOf(numbers) == CHOOSE highest \in numbers : \A each \in numbers : each <= highest
Older(age, ticks) == IF age = None THEN None ELSE Min(age + ticks, MaxAge)

Item(kind, from, number) == [kind |-> kind, from |-> from, number |-> number]

NoCatchUp == [open |-> {}, heard |-> {}, time |-> None, since |-> None, hasRemoval |-> FALSE]
NoAbsence == [age |-> None, hasLeft |-> FALSE]

-----------------------------------------------------------------------------
(* The reader's rules.                                                      *)

(* R21.1: a removal also reaches the value that is being loaded. *)
Apply(r) == [r EXCEPT !.value = None, !.load = None]

Clear(r) == [Apply(r) EXCEPT !.complete = 0, !.wasCleared = IsTimely]

(* R21.2 *)
HasExpired(r) == r.complete >= MaxStale

ClearIfExpired(r) == IF HasExpired(r) THEN Clear(r) ELSE r

Confirm(r, age) == [r EXCEPT !.confirmed = Min(@, age), !.complete = Min(@, age)]

Heard(r) == {p \in Senders : r.view[p] = "heard"}

ChannelAge(r) == MaxOf({0} \cup {r.whole[p] : p \in Heard(r)})

(* R20.7: a message counts as unconfirmed until the reader has handled it. *)
UnconfirmedAge(r) == MaxOf({ChannelAge(r)} \cup {r.queue[i].age : i \in DOMAIN r.queue})

Enqueue(r, item) == [r EXCEPT !.queue = Append(@, [item |-> item, age |-> ChannelAge(r)])]

(* R21.3.  For a strict reader, neither time nor a new process at the address ends an absence (R25.3). *)
Absent(r) == {p \in Senders : r.absence[p].age # None}

IsBack(r, p) == p \in r.active \/ (r.view[p] = "replaced" /\ ~Strict)

AddAbsence(r, p) ==
    IF IsBack(r, p) \/ p \in Absent(r) THEN r
    ELSE [r EXCEPT !.absence[p] = [age |-> 0, hasLeft |-> senders[p].life = "left"]]

EndAbsences(r, over) ==
    [r EXCEPT
        !.absence = [p \in Senders |-> IF p \in over THEN NoAbsence ELSE r.absence[p]],
        !.ended = @ \cup (over \cap Absent(r) \cap Strangers),
        !.owesClearing = @ \/ over # {}]

IsMinority(r) == Cardinality(Heard(r)) + 1 < Cardinality({p \in Absent(r) : ~r.absence[p].hasLeft})

IsOver(r, p) ==
    IF r.absence[p].hasLeft THEN r.absence[p].age >= ShutdownTime
    ELSE ~Strict /\ ~IsMinority(r) /\ r.absence[p].age >= PartitionTime

RequireCatchUp(r) == [r EXCEPT !.isDue = TRUE, !.isAwaited = FALSE]

Recover(r) == RequireCatchUp([Clear(r) EXCEPT !.confirmed = 0, !.owesClearing = FALSE])

(* An instance that has left cannot come back, so nothing is cleared when another takes its address later. *)
Review(r) ==
    LET back == {p \in Absent(r) \cup r.writtenOff : IsBack(r, p)}
        givenUp == {p \in Absent(r) \ back : IsOver(r, p)}
        left == {p \in givenUp : r.absence[p].hasLeft}
        reviewed == [EndAbsences(r, back \cup givenUp) EXCEPT
                        !.writtenOff = (@ \ back) \cup (givenUp \ left), !.shutDown = @ \cup left]
    IN IF reviewed.owesClearing /\ Absent(reviewed) = {} THEN Recover(reviewed) ELSE reviewed

EndCatchUp(r) ==
    LET applied == IF r.catchUp.hasRemoval THEN Apply(r) ELSE r IN
    IF r.isDue THEN [r EXCEPT !.catchUp = NoCatchUp]
    ELSE [Confirm(applied, r.catchUp.time) EXCEPT !.catchUp = NoCatchUp, !.hasCaughtUp = TRUE, !.isAwaited = Waits]

(* A farewell says nothing of the time before the sender knew the reader. *)
HasEnded(r, p, isWhole) == [r EXCEPT !.absence[p] = NoAbsence, !.ended = IF isWhole THEN @ \cup ({p} \cap Strangers) ELSE @]

(* R21.1, R21.3 *)
Receive(r, item) ==
    CASE item.kind = "removal"  -> Apply(r)
      [] item.kind = "gap"      -> Clear(r)
      [] item.kind = "call"     -> EndCatchUp(r)
      [] item.kind = "farewell" -> HasEnded(r, item.from, r.hasCaughtUp)
      [] item.kind = "ended"    -> HasEnded(Clear(r), item.from, TRUE)
      [] item.kind = "vanished" -> AddAbsence(RequireCatchUp(Clear(r)), item.from)

MayConfirm(r) == r.isReady /\ r.catchUp = NoCatchUp /\ Absent(r) = {}

(* R21.4 *)
HasStalled(r) ==
    \/ r.confirmed > UnconfirmedAge(r) + StallTime
    \/ r.confirmed = MaxAge /\ UnconfirmedAge(r) < MaxAge

TakeConfirmation(r) ==
    IF ~MayConfirm(r) THEN r
    ELSE IF r.isDue \/ HasStalled(r) THEN [r EXCEPT !.isDue = TRUE]
    ELSE Confirm(r, UnconfirmedAge(r))

Stepped(r) == TakeConfirmation(Review(r))

(* Replies overtake the queue, so a catch-up ends with a call to the reader itself. *)
EndIfAnswered(r) == IF r.catchUp.open = {} THEN Enqueue(r, Item("call", "reader", None)) ELSE r

CatchUp(r) ==
    LET request == [open |-> Heard(r), heard |-> Heard(r) \cup r.ended, time |-> UnconfirmedAge(r),
                    since |-> r.confirmed, hasRemoval |-> FALSE]
    IN EndIfAnswered([r EXCEPT !.catchUp = request, !.isDue = FALSE])

(* The senders whose removals an instance has in its answer. *)
Wanted(r, p) == (Strangers \ r.catchUp.heard) \cup (IF r.hasCaughtUp THEN {} ELSE {p})

HasWantedRemoval(r, p) == \E q \in Wanted(r, p) : senders[p].journal[q] <= r.catchUp.since

TakeAnswer(r, p) == [r EXCEPT !.catchUp.open = @ \ {p}, !.catchUp.hasRemoval = @ \/ HasWantedRemoval(r, p)]

AbortCatchUp(r) == [r EXCEPT !.catchUp = NoCatchUp, !.isDue = TRUE]

(* R21.5 *)
IsMemoryOff(r) == Waits /\ (~r.isAwaited \/ r.confirmed >= MaxStale)

MayReturn(removal) ==
    \/ removal.wait = "answered"
    \/ /\ removal.wait = "unasked"
       /\ ~senders[removal.by].hasUnreadMark
       /\ senders[removal.by].lost >= MaxStale
    \/ removal.age >= MaxStale

-----------------------------------------------------------------------------
(* The environment.                                                         *)

Founders == Senders \ Strangers

Init ==
    /\ reader =
        [value |-> None, load |-> None, complete |-> 0, confirmed |-> 0, queue |-> <<>>,
         view |-> [p \in Senders |-> IF p \in Founders THEN "heard" ELSE "unknown"],
         whole |-> [p \in Senders |-> 0], active |-> Founders,
         absence |-> [p \in Senders |-> NoAbsence], writtenOff |-> {}, shutDown |-> {}, owesClearing |-> FALSE,
         isReady |-> ~IsNewcomer, isDue |-> IsNewcomer, hasCaughtUp |-> ~IsNewcomer, catchUp |-> NoCatchUp,
         ended |-> {}, isAwaited |-> Waits /\ ~IsNewcomer, wasCleared |-> FALSE]
    /\ senders =
        [p \in Senders |->
            [life |-> IF p \in Founders THEN "running" ELSE "new", isCut |-> FALSE,
             feeds |-> p \in Founders /\ ~IsNewcomer, hasSkipped |-> FALSE, wire |-> <<>>,
             inbox |-> <<>>, journal |-> [q \in Senders |-> None], forwards |-> {},
             hasUnreadMark |-> FALSE, lost |-> None]]
    /\ removals = <<>>
    /\ fuel = [gaps |-> Gaps, mayCut |-> Partitions # {}, hasFault |-> FALSE]

Runs(p) == senders[p].life \in {"running", "left"}

IsConnected(p) == ~senders[p].isCut /\ senders[p].feeds /\ reader.view[p] = "heard"

(* Once the reader holds nothing from before the last removal, only a needless clearing can still go wrong.
   So time and loads stop then, which makes the models far smaller. *)
CanGoWrong ==
    Len(removals) < Removals \/ Min(reader.value, reader.load) < Removals \/ (IsTimely /\ ~fuel.hasFault)

AfterFault(tank) == [tank EXCEPT !.hasFault = IsTimely]

ReaderBecomes(changed) == reader' = changed /\ UNCHANGED <<senders, removals, fuel>>

(* Only a catch-up for a stranger or a newcomer can find something in a journal. *)
HasJournals == IsNewcomer \/ Strangers # {}

(* R20.4: what is published without a reader that is ready becomes a gap when the topic starts. *)
Transmit(s, item) ==
    IF s.feeds THEN [s EXCEPT !.wire = Append(@, item)] ELSE [s EXCEPT !.hasSkipped = @ \/ reader.isReady]

Excused(p) ==
    \/ "partition" \in Excuses /\ p \in reader.writtenOff /\ senders[p].life = "running"
    \/ "shutdown" \in Excuses /\ p \in reader.writtenOff \cup reader.shutDown /\ senders[p].life = "left"
    \/ "firewall" \in Excuses /\ reader.view[p] = "ended"
    \/ "stranger" \in Excuses /\ reader.view[p] = "unknown"

NewRemoval(p) ==
    [by |-> p, age |-> 0, isOwed |-> ~Excused(p),
     wait |-> IF ~Waits THEN "none" ELSE IF senders[p].feeds THEN "asked" ELSE "unasked"]

Publish(p, kind) ==
    LET item == Item(kind, p, Len(removals) + 1) IN
    /\ p \in Removers /\ Runs(p) /\ Len(removals) < Removals
    /\ removals' = Append(removals, NewRemoval(p))
    /\ senders' =
        [q \in Senders |->
            IF q = p THEN [Transmit(senders[q], item) EXCEPT !.journal[p] = IF HasJournals THEN 0 ELSE None]
            ELSE IF p \in Strangers /\ Runs(q) THEN [senders[q] EXCEPT !.inbox = Append(@, item)]
            ELSE senders[q]]
    /\ UNCHANGED reader

Remove(p) == Publish(p, "removal") /\ UNCHANGED fuel

Skip(p) == fuel.gaps > 0 /\ Publish(p, "gap") /\ fuel' = AfterFault([fuel EXCEPT !.gaps = @ - 1])

Return(n) ==
    /\ n \in DOMAIN removals /\ removals[n].wait \notin {"none", "returned"} /\ MayReturn(removals[n])
    /\ removals' = [removals EXCEPT ![n].wait = "returned"]
    /\ UNCHANGED <<reader, senders, fuel>>

BeginLoad ==
    LET r == ClearIfExpired(reader) IN
    /\ CanGoWrong /\ r.value = None /\ r.load = None
    /\ ReaderBecomes(IF HasSlowLoads THEN [r EXCEPT !.load = Len(removals)] ELSE [r EXCEPT !.value = Len(removals)])

EndLoad == reader.load # None /\ ReaderBecomes([reader EXCEPT !.value = reader.load, !.load = None])

Step == reader' = Stepped(reader) /\ UNCHANGED <<senders, removals, fuel>>

CanDeliver(p) == IsConnected(p) /\ senders[p].wire # <<>>

Gone(r, p, view) == [r EXCEPT !.view[p] = view, !.whole[p] = 0, !.active = @ \ {p}]

Deliver(p) ==
    /\ CanDeliver(p)
    /\ LET item == Head(senders[p].wire)
           queued == Enqueue(reader, item)
       IN reader' = IF item.kind = "farewell" THEN Gone(queued, p, "ended") ELSE queued
    /\ senders' = [senders EXCEPT ![p].wire = Tail(@)]
    /\ UNCHANGED <<removals, fuel>>

(* The call of R21.5 follows its removal, so one item stands for both. *)
Answered(item) ==
    IF item.number # None /\ removals[item.number].wait = "asked" /\ IsConnected(item.from)
    THEN [removals EXCEPT ![item.number].wait = "answered"] ELSE removals

Handle ==
    /\ reader.queue # <<>>
    /\ reader' = Receive([reader EXCEPT !.queue = Tail(@)], (Head(reader.queue)).item)
    /\ removals' = Answered((Head(reader.queue)).item)
    /\ UNCHANGED <<senders, fuel>>

CanEcho(p) == IsConnected(p) /\ Runs(p) /\ senders[p].wire = <<>> /\ reader.whole[p] > 0

Echo(p) == CanEcho(p) /\ ReaderBecomes([reader EXCEPT !.whole[p] = 0])

CanBecomeReady == ~reader.isReady /\ \A p \in Heard(reader) : IsConnected(p)

BecomeReady ==
    /\ CanBecomeReady
    /\ ReaderBecomes(
        [reader EXCEPT !.isReady = TRUE, !.whole = [p \in Senders |-> 0],
                       !.queue = [i \in DOMAIN @ |-> [@[i] EXCEPT !.age = 0]]])

CanAsk == MayConfirm(reader) /\ reader.isDue /\ Stepped(reader) = reader

Request == Item("request", "reader", None)

Ask ==
    /\ CanAsk
    /\ reader' = CatchUp(reader)
    /\ senders' = [p \in Senders |-> IF p \in Heard(reader) THEN [senders[p] EXCEPT !.inbox = Append(@, Request)]
                                     ELSE senders[p]]
    /\ UNCHANGED <<removals, fuel>>

(* A reply arrives behind what its sender has sent before. *)
CanRead(p) ==
    /\ Runs(p) /\ senders[p].inbox # <<>>
    /\ Head(senders[p].inbox) = Request => IsConnected(p) /\ senders[p].wire = <<>>

(* R21.4 *)
AnswerCatchUp(p) ==
    /\ CanRead(p) /\ Head(senders[p].inbox) = Request
    /\ reader' = EndIfAnswered(TakeAnswer(reader, p))
    /\ senders' = [senders EXCEPT ![p].inbox = Tail(@), ![p].forwards = @ \cup (Strangers \ reader.catchUp.heard)]
    /\ UNCHANGED <<removals, fuel>>

Forward(p) ==
    /\ CanRead(p) /\ Head(senders[p].inbox) # Request
    /\ LET from == (Head(senders[p].inbox)).from
           noted == [senders[p] EXCEPT !.inbox = Tail(@), !.journal[from] = 0]
       IN senders' = [senders EXCEPT ![p] =
            IF from \in noted.forwards THEN Transmit(noted, Item("removal", p, None)) ELSE noted]
    /\ UNCHANGED <<reader, removals, fuel>>

CanFail == \E p \in reader.catchUp.open : ~IsConnected(p) \/ ~Runs(p)

IsRemoval(item) == item # Request

FailCatchUp ==
    /\ CanFail
    /\ reader' = AbortCatchUp(reader)
    /\ senders' = [p \in Senders |-> [senders[p] EXCEPT !.inbox = SelectSeq(@, IsRemoval)]]
    /\ UNCHANGED <<removals, fuel>>

Lives(p, life) == senders' = [senders EXCEPT ![p].life = life]

(* Members tell a stranger of the reader, unless that is new or has been silent. *)
Start(p) ==
    LET isOverlooked == ~reader.hasCaughtUp \/ \A q \in Heard(reader) : reader.whole[q] > StallTime IN
    /\ senders[p].life = "new" /\ (isOverlooked \/ AreStrangersMet)
    /\ senders' = [senders EXCEPT ![p].life = "running", ![p].feeds = ~isOverlooked]
    /\ reader' = IF isOverlooked THEN reader ELSE [reader EXCEPT !.view[p] = "heard", !.active = @ \cup {p}]
    /\ UNCHANGED <<removals, fuel>>

(* A member that has left learns of no member, so it first waits until it knows those that know it. *)
IsIntroduced(p) == senders[p].feeds = (reader.view[p] # "unknown")

Leave(p) ==
    /\ p \in Leavers /\ senders[p].life = "running" /\ IsIntroduced(p)
    /\ Lives(p, "left")
    /\ reader' = [reader EXCEPT !.active = @ \ {p}]
    /\ UNCHANGED <<removals, fuel>>

Stop(p) ==
    /\ p \in Stoppers /\ Runs(p) /\ IsIntroduced(p)
    /\ senders' = [senders EXCEPT ![p] = [Transmit(@, Item("farewell", p, None)) EXCEPT !.life = "stopped"]]
    /\ UNCHANGED <<reader, removals, fuel>>

Crash(p) ==
    /\ p \in Crashers /\ Runs(p)
    /\ senders' = [senders EXCEPT ![p].life = "crashed", ![p].wire = <<>>]
    /\ fuel' = AfterFault(fuel)
    /\ UNCHANGED <<reader, removals>>

CutOff(side) == senders' = [p \in Senders |-> [senders[p] EXCEPT !.isCut = p \in side]]

Cut(side) ==
    /\ fuel.mayCut
    /\ CutOff(side)
    /\ fuel' = AfterFault([fuel EXCEPT !.mayCut = FALSE])
    /\ UNCHANGED <<reader, removals>>

Heal == (\E p \in Senders : senders[p].isCut) /\ CutOff({}) /\ UNCHANGED <<reader, removals, fuel>>

CanVanish(p) == reader.view[p] = "heard" /\ (senders[p].isCut \/ senders[p].life = "crashed")

(* R20.6: the mark counts as unconfirmed until it is handled, like the process that it stands for. *)
Mark(p, kind, view) == ReaderBecomes(Gone(Enqueue(reader, Item(kind, p, None)), p, view))

Vanish(p) == CanVanish(p) /\ Mark(p, "vanished", "lost")

SeeEnd(p) == ~Strict /\ CanVanish(p) /\ (senders[p].life = "crashed" \/ HasFirewall) /\ Mark(p, "ended", "ended")

CanDiscover(p) ==
    /\ ~senders[p].isCut
    /\ \/ reader.view[p] = "unknown" /\ senders[p].life = "running" /\ AreStrangersMet
       \/ reader.view[p] = "lost" /\ Runs(p)

Discover(p) ==
    /\ CanDiscover(p)
    /\ ReaderBecomes(
        [reader EXCEPT !.view[p] = "heard", !.active = IF senders[p].life = "running" THEN @ \cup {p} ELSE @])

Replace(p) ==
    /\ reader.view[p] = "lost" /\ ((~Runs(p) /\ ~senders[p].isCut) \/ (Strict /\ HasFirewall))
    /\ ReaderBecomes([reader EXCEPT !.view[p] = "replaced"])

(* Only a sender that waits has a use for the reader's absence. *)
LoseReader(p) ==
    /\ Waits /\ Runs(p) /\ senders[p].isCut /\ senders[p].feeds
    /\ senders' = [senders EXCEPT ![p].feeds = FALSE, ![p].hasUnreadMark = TRUE]
    /\ UNCHANGED <<reader, removals, fuel>>

ReadMark(p) ==
    /\ senders[p].hasUnreadMark
    /\ senders' = [senders EXCEPT ![p].hasUnreadMark = FALSE, ![p].lost = 0]
    /\ UNCHANGED <<reader, removals, fuel>>

CanFindReader(p) ==
    senders[p].life = "running" /\ ~senders[p].isCut /\ ~senders[p].feeds /\ reader.view[p] # "unknown"

FindReader(p) ==
    LET s == senders[p]
        wire == IF s.hasSkipped THEN Append(s.wire, Item("gap", p, None)) ELSE s.wire
    IN /\ CanFindReader(p)
       /\ senders' = [senders EXCEPT ![p].feeds = TRUE, ![p].hasSkipped = FALSE, ![p].wire = wire]
       /\ fuel' = IF s.hasSkipped THEN AfterFault(fuel) ELSE fuel
       /\ UNCHANGED <<reader, removals>>

IsSettled ==
    /\ reader.queue = <<>> /\ ~CanBecomeReady /\ ~CanAsk /\ ~CanFail /\ Stepped(reader) = reader
    /\ \A p \in Senders :
        ~CanDeliver(p) /\ ~CanEcho(p) /\ ~CanRead(p) /\ ~CanVanish(p) /\ ~CanDiscover(p) /\ ~CanFindReader(p)

OlderReader(r, ticks) ==
    [r EXCEPT
        !.complete = Older(@, ticks), !.confirmed = Older(@, ticks),
        !.queue = [i \in DOMAIN r.queue |-> [r.queue[i] EXCEPT !.age = Older(@, ticks)]],
        !.whole = [p \in Senders |-> IF r.view[p] = "heard" THEN Older(r.whole[p], ticks) ELSE 0],
        !.absence = [p \in Senders |-> [r.absence[p] EXCEPT !.age = Older(@, ticks)]],
        !.catchUp.time = Older(@, ticks), !.catchUp.since = Older(@, ticks)]

OlderSender(s, ticks) ==
    [s EXCEPT !.lost = Older(@, ticks), !.journal = [q \in Senders |-> Older(s.journal[q], ticks)]]

Pass(ticks) ==
    /\ reader' = OlderReader(reader, ticks)
    /\ senders' = [p \in Senders |-> OlderSender(senders[p], ticks)]
    /\ removals' = [n \in DOMAIN removals |-> [removals[n] EXCEPT !.age = Older(@, ticks)]]
    /\ UNCHANGED fuel

Tick == CanGoWrong /\ (IsTimely => IsSettled) /\ Pass(1)

Next ==
    \/ Tick \/ BeginLoad \/ EndLoad \/ Step \/ Handle \/ BecomeReady \/ Ask \/ FailCatchUp \/ Heal
    \/ \E side \in Partitions : Cut(side)
    \/ \E n \in 1..Removals : Return(n)
    \/ \E p \in Senders :
        \/ Remove(p) \/ Skip(p) \/ Deliver(p) \/ Echo(p) \/ AnswerCatchUp(p) \/ Forward(p)
        \/ Start(p) \/ Leave(p) \/ Stop(p) \/ Crash(p)
        \/ Vanish(p) \/ SeeEnd(p) \/ Discover(p) \/ Replace(p) \/ LoseReader(p) \/ ReadMark(p) \/ FindReader(p)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* The properties, of a read that begins now.                               *)

IsHit == reader.value # None /\ ~HasExpired(reader) /\ ~IsMemoryOff(reader)

Missed == IF IsHit THEN {removals[n] : n \in (reader.value + 1)..Len(removals)} ELSE {}

StalenessIsBounded == \A removal \in Missed : removal.isOwed => removal.age < MaxStale

ReturnedRemovalsAreSeen == \A removal \in Missed : removal.isOwed => removal.wait # "returned"

IsOutOfReach(p) ==
    \/ senders[p].isCut \/ reader.view[p] = "lost"
    \/ HasFirewall /\ reader.view[p] = "ended"
    \/ p \in reader.shutDown /\ reader.view[p] = "replaced"

(* The removals that have no bound in time arrive too, unless their sender stays out of reach. *)
NoRemovalIsMissedForGood ==
    IsSettled /\ Absent(reader) = {} =>
        \A removal \in Missed : IsOutOfReach(removal.by)

(* A fault is a partition, a crash, or a gap. Starting, leaving and stopping are none. *)
ClearingsHaveAReason == reader.wasCleared => fuel.hasFault

=============================================================================
