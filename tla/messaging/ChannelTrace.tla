---------------------------- MODULE ChannelTrace ----------------------------
(* Follows a trace of the two ends of a channel.  A line names what has    *)
(* happened to one end, the operators of ChannelEnds say what becomes of   *)
(* that end, and the properties of Channel must hold.  The trace decides   *)
(* about connections, so `areJoined`, `openings` and `fuel` never change.  *)
EXTENDS Channel, TraceSteps

VARIABLES
    wire        \* the records that the model has written and not read, each with the number of its connection

traceVars == <<now, sender, receiver, areJoined, openings, fuel, wire, followed, wrong>>

InitTrace ==
    /\ now = 0
    /\ sender = NewSender(1, 0, FALSE)
    /\ receiver = NewReceiver(1, NewSubscription)
    /\ areJoined = FALSE
    /\ openings = {}
    /\ fuel = FullTank
    /\ wire = <<>>
    /\ NoLineYet

-----------------------------------------------------------------------------
(* The sender *)
PlacesOf(s, id) == {place \in 1..Len(s.waiters) : s.waiters[place].id = id}

SenderCan(s, op, given) ==
    CASE op = "Publish"  -> IsTopic /\ ~s.isStopping
      [] op = "Send"     -> ~IsTopic /\ ~s.isStopping /\ s.hasOffer /\ s.presence = "present" /\ MayAdmit(s)
      [] op = "Expire"   -> PlacesOf(s, given) # {}
      [] op = "Write"    -> s.link = "open" /\ given.count <= Len(Unsent(s))
      [] op = "Status"   -> s.link = "open" /\ CanAcknowledge(s, given.count)
      [] op = "Farewell" -> IsDone(s)
      [] op = "Vanish"   -> s.link # "open" /\ s.presence = "present"
      [] op = "GiveUp"   -> s.presence = "vanished"
      [] op = "Forget"   -> s.presence = "givenUp" /\ s.link = "none"
      [] OTHER           -> op \in {"Offer", "Return", "Introduce", "Resume", "Close", "Stop", "Rest"}

(* The trace says only whether a publish waits, and the model whether it may. *)
Offered(s, waits) ==
    LET all == Offers([s EXCEPT !.last = now + 1], now + 1)
        fitting == {each \in all : (PlacesOf(each, now + 1) # {}) = waits}
    IN  CHOOSE one \in (IF fitting = {} THEN all ELSE fitting) : TRUE

SenderAfter(s, op, given) ==
    CASE op = "Publish"  -> Offered(s, given)
      [] op = "Send"     -> Admit(s, now + 1)
      [] op = "Expire"   -> RemoveWaiter(s, CHOOSE place \in PlacesOf(s, given) : TRUE, 1)
      [] op = "Write"    -> TakeSome(s, given.count)
      [] op = "Status"   -> TakeStatus(s, given)
      [] op = "Resume"   -> IF IsStale(s, given) THEN Closed(s) ELSE ResumeSender(Closed(s), given)
      [] op = "Close"    -> Closed(s)
      [] op = "Offer"    -> MatchFeed([s EXCEPT !.hasOffer = given])
      [] op = "Vanish"   -> ReceiverVanishes(s)
      [] op = "GiveUp"   -> GiveUp(s)
      [] op = "Return"   -> ReceiverReturns(s)
      [] op = "Forget"   -> NewSender(s.epoch + 1, s.last, s.isStopping)
      [] op = "Stop"     -> [s EXCEPT !.isStopping = TRUE]
      [] op = "Farewell" -> SayFarewell(s)
      [] OTHER           -> s

Written(line) == IF line.op = "Write" THEN SubSeq(Unsent(sender), 1, line.argument.count) ELSE <<>>

SenderShows(s, line) ==
    [link |-> s.link, peerEpoch |-> s.peerEpoch, box |-> s.box, first |-> s.first, next |-> s.next,
     transmitted |-> s.transmitted, isFull |-> s.isFull, waiters |-> s.waiters, missed |-> s.missed,
     isFed |-> s.isFed, resume |-> ResumeOf(s, 0), written |-> Written(line)]

SenderStep(line) ==
    /\ sender' = SenderAfter(sender, line.op, line.argument)
    /\ now' = IF line.op \in {"Publish", "Send"} THEN now + 1 ELSE now
    /\ receiver' = IF line.op = "Forget" THEN Excused(receiver) ELSE receiver
    /\ wire' = IF line.op = "Write" THEN Append(wire, [over |-> line.argument.over, records |-> Written(line)]) ELSE wire
    /\ wrong' = Differences(line, SenderShows(sender', line))

-----------------------------------------------------------------------------
(* The receiver.  It reads what the model has written, whatever the trace has. *)
WireOf(over) == SelectSeq(wire, LAMBDA frame : frame.over = over)

RecordsOf(frame) == frame.records

Arriving(given) == Head(RecordsOf(Head(WireOf(given.over))))

(* The receiver reads no more from earlier connections. *)
WireAfterRead(over) ==
    LET own == WireOf(over)
        rest == Tail(RecordsOf(Head(own)))
    IN  (IF rest = <<>> THEN <<>> ELSE <<[over |-> over, records |-> rest]>>)
            \o Tail(own) \o SelectSeq(wire, LAMBDA other : other.over > over)

ReceiverCan(r, op, given) ==
    CASE op = "Read"   -> r.link = "open" /\ WireOf(given.over) # <<>>
      [] op = "Report" -> r.link = "open" /\ (given = 0 \/ given \in Returned)
      [] op = "Vanish" -> r.link # "open" /\ r.presence = "present"
      [] op = "Forget" -> r.presence # "present" /\ r.link = "none"
      [] OTHER         -> op \in {"Subscribe", "Offer", "Return", "Introduce", "Resume", "Close", "Rest"}

(* The code counts the time in flight into the age of a Started record, and so may give a gap that is not needed. *)
Aged(r, record, hasGap) ==
    IF record.kind = "started" /\ record.value # 0 /\ hasGap THEN Record("started", r.readyAt + 1) ELSE record

ReceiverAfter(r, op, given) ==
    CASE op = "Subscribe" -> CheckReady(ExpectPublisher([r EXCEPT !.hasOffer = given]))
      [] op = "Offer"     -> ExpectPublisher([r EXCEPT !.hasOffer = given])
      [] op = "Read"      -> TakeRecord(r, Aged(r, Arriving(given), given.hasGap))
      [] op = "Resume"    -> IF IsStale(r, given) THEN Closed(r) ELSE ResumeReceiver(Closed(r), given)
      [] op = "Close"     -> Closed(r)
      [] op = "Vanish"    -> SenderVanishes(r)
      [] op = "Return"    -> SenderReturns(r)
      [] op = "Forget"    -> NewReceiver(r.epoch + 1, r)
      [] OTHER            -> r

(* What the subscription has got in a step, as the change of `seen` and of `source` shows it. *)
Yielded(before, after, line) ==
    LET hasBegunAgain == line.op = "Resume" /\ HasForgotten(before, line.argument)
        ended == IF hasBegunAgain THEN ReceiverBeginsAgain(before) ELSE after
        fresh == after.seen.messages \ before.seen.messages
    IN  IF before.source # "none" /\ ended.source = "none" THEN <<Record("end", 0)>>
        ELSE IF fresh # {} THEN <<Record("message", CHOOSE id \in fresh : TRUE)>>
        ELSE IF after.seen.low > before.seen.low THEN <<Gap(after.seen.low - before.seen.low)>>
        ELSE IF "unknown" \in after.seen.notes THEN <<Gap(Unknown)>>
        ELSE <<>>

ReceiverShows(r, line) ==
    [link |-> r.link, peerEpoch |-> r.peerEpoch, received |-> r.received, source |-> r.source,
     isStarted |-> r.isStarted, isReady |-> r.isReady, wholeAsOf |-> r.wholeAsOf,
     resume |-> ResumeOf(r, r.received), reported |-> r.received, yielded |-> Yielded(receiver, r, line)]

(* Without the note of an earlier gap of unknown length, the next one shows. *)
Unnoted(r) == [r EXCEPT !.seen.notes = @ \ {"unknown"}]

ReceiverStep(line) ==
    /\ receiver' = ReceiverAfter(Unnoted(receiver), line.op, line.argument)
    /\ wire' = IF line.op = "Read" THEN WireAfterRead(line.argument.over) ELSE wire
    /\ wrong' = Differences(line, ReceiverShows(receiver', line))
    /\ UNCHANGED <<now, sender>>

-----------------------------------------------------------------------------
IsPossible(line) ==
    IF line.at = "sender" THEN SenderCan(sender, line.op, line.argument)
    ELSE line.at = "receiver" /\ ReceiverCan(receiver, line.op, line.argument)

NextTrace ==
    /\ HasLine
    /\ followed' = followed + 1
    /\ \E line \in {NextLine} :
        \/ IsPossible(line) /\ line.at = "sender" /\ SenderStep(line)
        \/ IsPossible(line) /\ line.at = "receiver" /\ ReceiverStep(line)
        \/ ~IsPossible(line) /\ wrong' = NoSuchStep /\ UNCHANGED <<now, sender, receiver, wire>>
    /\ UNCHANGED <<areJoined, openings, fuel>>

SpecTrace == InitTrace /\ [][NextTrace]_traceVars
=============================================================================
