----------------------------- MODULE CacheSteps -----------------------------
(* The properties of Cache forbid stale reads, which a reader that never   *)
(* uses its memory would also avoid.  These require that it trusts its     *)
(* memory again, and doubts it only for a reason.  Most apply one rule to  *)
(* the present reader, and judge the result by the specification.          *)
EXTENDS Cache, Integers

AbsentAt(r) == {p \in Senders : r.absence[p].age # None}
IsEmpty(r) == r.value = None /\ r.load = None
IsCleared(r) == IsEmpty(r) /\ r.complete = 0
KeepsMemory(r) == r.value = reader.value /\ r.load = reader.load
HasReturned(p) == p \in reader.active \/ (~Strict /\ reader.view[p] = "replaced")
HeardSenders == {p \in Senders : reader.view[p] = "heard"}

(* R21.2, R21.4, R21.5: once all work is done and nobody is absent, the memory is confirmed up to now, and used. *)
TheMemoryIsTrustedAgain ==
    (IsSettled /\ reader.isReady /\ AbsentAt(reader) = {} /\ \A p \in Senders : reader.whole[p] = 0) =>
        /\ reader.confirmed = 0 /\ reader.complete = 0 /\ reader.hasCaughtUp
        /\ reader.value # None => IsHit

(* R21.2, R21.5: entries expire, and the memory is off, no sooner than the rules say. *)
HitsAreNotRefused ==
    LET isConfirmed == Waits => (reader.isAwaited /\ reader.confirmed < MaxStale)
    IN  reader.value # None => (IsHit <=> (reader.complete < MaxStale /\ isConfirmed))

(* R21.1, R21.3: a removal, a gap and an end empty the memory, and a farewell costs nothing.  Only a vanishing begins an absence. *)
MarksCostWhatTheyMust ==
    \A p \in Senders :
        LET After(kind) == Receive(reader, Item(kind, p, None))
            vanished == After("vanished")
        IN  /\ IsEmpty(After("removal")) /\ After("removal").complete = reader.complete
            /\ IsCleared(After("gap")) /\ IsCleared(After("ended")) /\ IsCleared(vanished)
            /\ KeepsMemory(After("farewell"))
            /\ \A kind \in {"farewell", "ended"} :
                /\ AbsentAt(After(kind)) = AbsentAt(reader) \ {p}
                /\ After(kind).ended = reader.ended \cup (IF p \in Strangers /\ (kind = "ended" \/ reader.hasCaughtUp) THEN {p} ELSE {})
            /\ vanished.isDue /\ ~vanished.isAwaited
            /\ vanished.absence[p] = IF HasReturned(p) \/ p \in AbsentAt(reader) THEN reader.absence[p]
                                     ELSE [age |-> 0, hasLeft |-> senders[p].life = "left"]

(* R21.3, R25.3: an absence ends when its instance is back or its time is over, and no sooner. *)
AbsencesEndOnTime ==
    LET silent == {p \in AbsentAt(reader) : ~reader.absence[p].hasLeft}
        mayWriteOff == ~Strict /\ Cardinality(silent) <= Cardinality(HeardSenders) + 1
        writtenOff == {p \in silent : ~HasReturned(p) /\ mayWriteOff /\ reader.absence[p].age >= PartitionTime}
        shutDown == {p \in AbsentAt(reader) \ silent : ~HasReturned(p) /\ reader.absence[p].age >= ShutdownTime}
        back == {p \in AbsentAt(reader) \cup reader.writtenOff : HasReturned(p)}
        over == back \cup writtenOff \cup shutDown
        after == Stepped(reader)
    IN  /\ AbsentAt(after) = AbsentAt(reader) \ over
        /\ after.writtenOff = (reader.writtenOff \ back) \cup writtenOff
        /\ after.shutDown = reader.shutDown \cup shutDown
        /\ after.ended = reader.ended \cup (over \cap AbsentAt(reader) \cap Strangers)
        \* The memory is cleared when the last absence ends, and when an instance that was written off is back.
        /\ IF AbsentAt(after) = {} /\ (over # {} \/ reader.owesClearing)
           THEN IsCleared(after) /\ after.confirmed = 0 /\ after.isDue /\ ~after.isAwaited /\ ~after.owesClearing
           ELSE KeepsMemory(after)

(* R21.2, R21.4: a reader without doubts confirms what its channels confirm, unless they have stalled.  It then catches up first. *)
ConfirmationsFollowTheChannels ==
    LET ages == {0} \cup {reader.whole[p] : p \in HeardSenders} \cup {reader.queue[i].age : i \in DOMAIN reader.queue}
        age == MaxOf(ages)
        hasStalled == reader.confirmed - StallTime > age \/ (reader.confirmed = MaxAge /\ age # MaxAge)
        isFree == reader.isReady /\ reader.catchUp.time = None /\ ~reader.isDue
        after == Stepped(reader)
    IN  (AbsentAt(reader) = {} /\ reader.writtenOff = {} /\ ~reader.owesClearing) =>
            /\ after.isDue <=> (reader.isDue \/ (isFree /\ hasStalled))
            /\ after.confirmed = IF isFree /\ ~hasStalled THEN Min(reader.confirmed, age) ELSE reader.confirmed

(* R21.4: a catch-up asks each instance that the reader hears, and an answer has exactly the removals that the reader may have missed. *)
CatchUpsFindWhatWasMissed ==
    LET asked == CatchUp(reader).catchUp
        running == reader.catchUp
    IN  /\ asked.open = HeardSenders /\ asked.heard = HeardSenders \cup reader.ended /\ ~asked.hasRemoval
        /\ \A p \in running.open, isFirst \in BOOLEAN :
            LET unheard == {q \in Senders : (q \in Strangers /\ q \notin running.heard) \/ (q = p /\ isFirst)}
                after == TakeAnswer([reader EXCEPT !.hasCaughtUp = ~isFirst], p).catchUp
            IN  /\ after.open = running.open \ {p}
                /\ after.hasRemoval <=> (running.hasRemoval \/ \E q \in unheard : senders[p].journal[q] <= running.since)
        /\ AbortCatchUp(reader).isDue

(* R21.5: a removal completes once it is answered, once its sender has long lost the reader, or after MaxStaleTime. *)
WaitsEndOnTime ==
    \A n \in DOMAIN removals :
        LET removal == removals[n]
            sender == senders[removal.by]
            hasLostReader == removal.wait = "unasked" /\ sender.lost >= MaxStale /\ ~sender.hasUnreadMark
        IN  MayReturn(removal) <=> (removal.wait = "answered" \/ hasLostReader \/ removal.age >= MaxStale)
=============================================================================
