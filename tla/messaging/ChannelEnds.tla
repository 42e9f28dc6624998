---------------------------- MODULE ChannelEnds ----------------------------
(* The two ends of a channel (R20), for one name that one end sends to the *)
(* other.  An operator takes an end and returns it changed.  Most are      *)
(* named after their methods in Messenger or Outbox.  Channel has the      *)
(* connections between the ends, the faults and the properties.            *)
EXTENDS Naturals, Sequences

CONSTANTS
    IsTopic,    \* whether the messages are published, or else sent directly
    Room,       \* the load at which the buffer is full
    Weight,     \* what a message adds to that load; any other record adds 1
    Fix         \* the parts of the rules that hold: "keepStarted", "endFeed", "holdEcho"

VARIABLES
    now         \* the count of the messages so far, which numbers them and is the only clock

Max(one, other) == IF one > other THEN one ELSE other
Min(left, right) == IF left < right THEN left ELSE right

Record(kind, value) == [kind |-> kind, value |-> value]
Unknown == 0
Gap(count) == Record("gap", count)

-----------------------------------------------------------------------------
(* What the subscription has yielded.  No rule reads this.  Its messages   *)
(* and gaps account for at least the first `low` messages, and for at most *)
(* the first `high`.  The first `excused` were never promised to it.       *)
NothingSeen ==
    [messages |-> {}, low |-> 0, high |-> 0, excused |-> 0, awaitsMark |-> FALSE, notes |-> {}]

Covered(seen) == Max(seen.high, seen.excused)

NoteIf(holds, note) == IF holds THEN {note} ELSE {}

SeeMessage(seen, id) ==
    [seen EXCEPT
        !.messages = @ \cup {id}, !.low = id, !.high = id, !.awaitsMark = TRUE,
        !.notes = @ \cup NoteIf(id \in seen.messages, "twice")
                    \cup NoteIf(\E later \in seen.messages : later > id, "reordered")
                    \cup NoteIf(id > Covered(seen) + 1, "missing")
                    \cup NoteIf(id <= seen.low /\ \A got \in seen.messages : got < id, "overcounted")]

(* A gap of unknown length stands only for messages that exist when it is seen. *)
SeeGap(seen, count) ==
    IF count = Unknown
    THEN [seen EXCEPT !.high = now, !.awaitsMark = TRUE, !.notes = @ \cup {"unknown"}]
    ELSE [seen EXCEPT
            !.low = @ + count, !.high = Min(Covered(seen) + count, now), !.awaitsMark = TRUE,
            !.notes = @ \cup NoteIf(seen.low + count > now, "overcounted")]

SeeEnd(seen, isWhole) ==
    [seen EXCEPT !.awaitsMark = FALSE, !.notes = @ \cup NoteIf(isWhole /\ Covered(seen) < now, "falseFarewell")]

-----------------------------------------------------------------------------
(* The sender.  `first`, `next` and `transmitted` count records, and `box` *)
(* begins after the `first`.  `last` is its last publish, or 0, and        *)
(* `lastFed` is what `last` was when the topic ended for this receiver.    *)
NewSender(epoch, last, isStopping) ==
    [epoch |-> epoch, peerEpoch |-> 0, link |-> "none", input |-> <<>>, presence |-> "present",
     box |-> <<>>, first |-> 0, next |-> 0, transmitted |-> 0, isFull |-> FALSE, waiters |-> <<>>, missed |-> 0,
     hasOffer |-> FALSE, isFed |-> FALSE, last |-> last, lastFed |-> 0,
     isStopping |-> isStopping, hasSaidFarewell |-> FALSE]

NeedsConnection(s) == s.box # <<>> \/ s.isFed \/ s.waiters # <<>> \/ s.missed > 0

MessagesIn(box) == Len(SelectSeq(box, LAMBDA record : record.kind = "message"))

Load(box) == Len(box) + (Weight - 1) * MessagesIn(box)

AppendRecord(s, record) ==
    [s EXCEPT !.box = Append(@, record), !.isFull = @ \/ Load(Append(s.box, record)) >= Room]

(* R20.5 *)
ReportMissed(s) == IF s.missed = 0 THEN s ELSE AppendRecord([s EXCEPT !.missed = 0], Gap(s.missed))

Admit(s, id) == AppendRecord(ReportMissed(s), Record("message", id))

MayAdmit(s) == ~s.isFull /\ s.waiters = <<>>

Wait(s, id) == [s EXCEPT !.waiters = Append(@, [id |-> id, behind |-> 0])]

(* Counts skipped messages behind the waiter at that place, or before all. *)
Miss(s, place, count) ==
    IF place = 0 THEN [s EXCEPT !.missed = @ + count] ELSE [s EXCEPT !.waiters[place].behind = @ + count]

Skip(s) == Miss(s, Len(s.waiters), 1)

RemoveWaiter(s, place, lost) ==
    Miss([s EXCEPT !.waiters = SubSeq(@, 1, place - 1) \o SubSeq(@, place + 1, Len(@))],
         place - 1, s.waiters[place].behind + lost)

RECURSIVE FailWaiters(_)
FailWaiters(s) == IF s.waiters = <<>> THEN s ELSE FailWaiters(RemoveWaiter(s, 1, 1))

RECURSIVE AdmitWhileRoom(_)
AdmitWhileRoom(s) ==
    IF s.isFull THEN s
    ELSE IF s.waiters = <<>> THEN ReportMissed(s)
    ELSE AdmitWhileRoom(RemoveWaiter(Admit(s, s.waiters[1].id), 1, 0))

AdmitWaiters(s) == AdmitWhileRoom([s EXCEPT !.isFull = @ /\ 2 * Load(s.box) > Room])

(* R20.4.  A Started names the last publish that the receiver missed, where the code gives its age. *)
StartFeed(s) ==
    AppendRecord(ReportMissed([s EXCEPT !.isFed = TRUE, !.lastFed = 0]),
                 Record("started", IF s.last > s.lastFed THEN s.last ELSE 0))

EndFeed(s) ==
    LET ended == ReportMissed(FailWaiters([s EXCEPT !.isFed = FALSE, !.lastFed = s.last]))
    IN  IF ~s.isFed THEN s
        ELSE IF "endFeed" \in Fix /\ ~s.hasSaidFarewell THEN AppendRecord(ended, Record("ended", 0))
        ELSE ended

MatchFeed(s) ==
    IF ~s.hasOffer THEN EndFeed(s)
    ELSE IF IsTopic /\ ~s.isFed /\ s.presence = "present" /\ ~s.hasSaidFarewell THEN StartFeed(s)
    ELSE s

(* R20.6 *)
ReceiverVanishes(s) == FailWaiters([s EXCEPT !.presence = "vanished"])

DropMessages(box) == [at \in 1..Len(box) |-> IF box[at].kind = "message" THEN Gap(1) ELSE box[at]]

GiveUp(s) == [EndFeed(s) EXCEPT !.presence = "givenUp", !.box = DropMessages(@)]

ReceiverReturns(s) == MatchFeed([s EXCEPT !.presence = "present"])

(* R20.3 *)
Uncertain(record) ==
    IF record.kind \in {"message", "gap"} THEN Gap(Unknown)
    ELSE IF record.kind = "farewell" THEN record
    ELSE IF record.kind \in {"started", "ended"} /\ "keepStarted" \in Fix THEN record
    ELSE Record("nothing", 0)

DropUncertain(s) ==
    [at \in 1..Len(s.box) |-> IF s.first + at <= s.transmitted THEN Uncertain(s.box[at]) ELSE s.box[at]]

SenderBeginsAgain(s) ==
    EndFeed([s EXCEPT !.box = DropUncertain(s), !.first = 0, !.next = 0, !.transmitted = 0])

CanAcknowledge(s, count) == s.first <= count /\ count <= s.transmitted

Acknowledge(s, count) ==
    [s EXCEPT !.box = SubSeq(@, count - s.first + 1, Len(@)), !.first = count, !.next = Max(@, count)]

Unsent(s) == SubSeq(s.box, s.next - s.first + 1, Len(s.box))

TakeSome(s, count) == [s EXCEPT !.next = @ + count, !.transmitted = Max(@, s.next + count)]

TakeUnsent(s) == TakeSome(s, Len(Unsent(s)))

ResumeOf(end, count) == [kind |-> "resume", epoch |-> end.epoch, known |-> end.peerEpoch, count |-> count]

IsStale(end, resume) == resume.epoch < end.peerEpoch

HasForgotten(end, resume) == resume.epoch > end.peerEpoch /\ end.peerEpoch # 0

OpenSender(s) == AdmitWaiters(ReceiverReturns([s EXCEPT !.link = "open", !.next = s.first]))

(* TryResume.  The link is "none" afterwards if the count cannot be true. *)
ResumeSender(s, resume) ==
    LET begun == IF HasForgotten(s, resume) THEN SenderBeginsAgain(s) ELSE s
        told == [begun EXCEPT !.peerEpoch = resume.epoch]
        count == IF resume.known = s.epoch THEN resume.count ELSE 0
    IN  IF CanAcknowledge(told, count) THEN OpenSender(Acknowledge(told, count))
        ELSE [told EXCEPT !.link = "none", !.input = <<>>]

(* R20.7.  The gap for a message that is skipped behind a waiter cannot be sent yet, so the Echo cannot either. *)
MayEcho(s) ==
    /\ ~s.hasSaidFarewell
    /\ "holdEcho" \in Fix => \A place \in 1..Len(s.waiters) : s.waiters[place].behind = 0

TakeStatus(s, status) ==
    LET admitted == AdmitWaiters(Acknowledge(s, status.count))
    IN  IF status.ping # 0 /\ MayEcho(admitted)
        THEN AppendRecord(ReportMissed(admitted), Record("echo", status.ping))
        ELSE admitted

(* R20.8 *)
IsDone(s) ==
    /\ s.isStopping /\ ~s.hasSaidFarewell /\ s.presence = "present"
    /\ s.peerEpoch # 0 \/ NeedsConnection(s)
    /\ Len(s.waiters) = 0

SayFarewell(s) == AppendRecord(ReportMissed([s EXCEPT !.hasSaidFarewell = TRUE]), Record("farewell", 0))

-----------------------------------------------------------------------------
(* The receiver.  `source` is what the inbox takes the sender for: "none", *)
(* "sender" or "publisher".  The subscription outlasts a channel.          *)
NewReceiver(epoch, subscription) ==
    [epoch |-> epoch, peerEpoch |-> 0, link |-> "none", input |-> <<>>, presence |-> "present",
     received |-> 0, hasOffer |-> FALSE, source |-> "none", isStarted |-> FALSE, wholeAsOf |-> 0,
     isReady |-> subscription.isReady, readyAt |-> subscription.readyAt, seen |-> subscription.seen]

(* R20.4 *)
CheckReady(r) ==
    IF ~r.isReady /\ (r.source # "publisher" \/ r.isStarted)
    THEN [r EXCEPT !.isReady = TRUE, !.readyAt = now, !.seen.excused = now]
    ELSE r

AddPublisher(r) == [r EXCEPT !.source = "publisher", !.seen.awaitsMark = TRUE]

ExpectPublisher(r) == IF r.hasOffer /\ r.presence = "present" THEN AddPublisher(r) ELSE r

AddSource(r) == IF r.source = "none" THEN [r EXCEPT !.source = "sender"] ELSE r

TakeStarted(r, last) ==
    LET marked == IF r.isReady /\ last > r.readyAt THEN [r EXCEPT !.seen = SeeGap(@, Unknown)] ELSE r
    IN  CheckReady([AddPublisher(marked) EXCEPT !.isStarted = TRUE])

(* R20.6, R20.8 *)
MarkEnd(r, isFarewell) ==
    IF r.source = "none" THEN r
    ELSE CheckReady([r EXCEPT
            !.source = "none",
            !.seen = SeeEnd(@, isFarewell /\ (r.source # "publisher" \/ r.isStarted))])

SenderVanishes(r) == [MarkEnd(r, FALSE) EXCEPT !.presence = "vanished"]

SenderReturns(r) == IF r.presence = "stopped" THEN r ELSE ExpectPublisher([r EXCEPT !.presence = "present"])

TakeNumbered(r, record) ==
    CASE record.kind = "message"  -> [AddSource(r) EXCEPT !.seen = SeeMessage(@, record.value)]
      [] record.kind = "gap"      -> [AddSource(r) EXCEPT !.seen = SeeGap(@, record.value)]
      [] record.kind = "started"  -> TakeStarted(r, record.value)
      [] record.kind = "ended"    -> [AddPublisher(r) EXCEPT !.isStarted = FALSE]
      [] record.kind = "echo"     -> [r EXCEPT !.wholeAsOf = Max(@, record.value)]
      [] record.kind = "farewell" -> [MarkEnd(r, TRUE) EXCEPT !.presence = "stopped"]
      [] OTHER                    -> r

TakeRecord(r, record) ==
    [(IF r.presence = "stopped" THEN r ELSE TakeNumbered(r, record)) EXCEPT !.received = @ + 1]

(* R20.3 *)
ReceiverBeginsAgain(r) == [MarkEnd(r, FALSE) EXCEPT !.received = 0, !.isStarted = FALSE]

ResumeReceiver(r, resume) ==
    LET begun == IF HasForgotten(r, resume) THEN ReceiverBeginsAgain(r) ELSE r
    IN  SenderReturns([begun EXCEPT !.peerEpoch = resume.epoch, !.link = "open"])
=============================================================================
