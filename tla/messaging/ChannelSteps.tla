---------------------------- MODULE ChannelSteps ----------------------------
(* The properties of Channel forbid a silent loss, which a channel that    *)
(* marks everything as lost would also avoid.  These require that nothing  *)
(* waits, is dropped or is marked without a reason.  Some apply one rule   *)
(* to the present end, and judge the result by the specification.          *)
EXTENDS Channel, FiniteSets

Count(box, kind) == Cardinality({at \in DOMAIN box : box[at].kind = kind})
Added(after) == SubSeq(after.box, Len(sender.box) + 1, Len(after.box))
Occupied == Len(sender.box) - Count(sender.box, "message") + Weight * Count(sender.box, "message")
IsUndisturbed == fuel.absences = Absences /\ fuel.relapses = Relapses /\ fuel.restarts = Restarts

(* R20.3: a new channel knows nothing of the other end, and has sent and received nothing. *)
NewChannelsAreEmpty ==
    LET s == NewSender(1, 0, FALSE)
        r == NewReceiver(1, NewSubscription)
    IN  /\ {s.peerEpoch, s.first, s.next, s.transmitted, s.missed, s.lastFed, r.peerEpoch, r.received, r.wholeAsOf} = {0}
        /\ {s.isFull, s.hasOffer, s.isFed, s.hasSaidFarewell, r.hasOffer, r.isStarted} = {FALSE}

(* R20.3: the sender keeps each record until it is acknowledged, and the receiver counts none that was not sent. *)
CountersAreInOrder ==
    /\ sender.first <= sender.next /\ sender.next <= sender.transmitted
    /\ sender.transmitted <= sender.first + Len(sender.box)
    /\ IsUndisturbed => sender.first <= receiver.received /\ receiver.received <= sender.transmitted

(* R20.5: a buffer is full from its limit until half is free.  A message waits or is skipped only then. *)
OnlyAFullBufferHoldsBack ==
    /\ Occupied >= Room => sender.isFull
    /\ (sender.isFull /\ IsUndisturbed) => 2 * Occupied > Room
    /\ (sender.waiters # <<>> \/ sender.missed > 0) => sender.isFull
    /\ MayAdmit(sender) <=> ~sender.isFull
    /\ \A at \in DOMAIN sender.box : (sender.box[at].kind = "gap" /\ IsUndisturbed) => sender.box[at].value > 0

(* R20.4, R20.6: a topic is sent to a subscriber that is present, and to no other member. *)
TopicsFollowSubscriptions ==
    /\ sender.isFed => IsTopic /\ sender.hasOffer /\ sender.presence # "givenUp"
    /\ (IsTopic /\ sender.hasOffer /\ sender.presence = "present" /\ ~sender.hasSaidFarewell /\ sender.link = "open") => sender.isFed
    /\ ~IsTopic => Count(sender.box, "started") + Count(sender.box, "ended") = 0 /\ ~receiver.isStarted

(* R20.4: a Started names the last publish exactly if the receiver has missed it.  An Ended undoes the Started. *)
StartsAndEndsAreTold ==
    /\ sender.isFed =>
        LET ended == MatchFeed([sender EXCEPT !.hasOffer = FALSE])
            StartedAfter(last) == LET box == MatchFeed([ended EXCEPT !.hasOffer = TRUE, !.last = last]).box IN box[Len(box)]
        IN  /\ Count(Added(ended), "ended") = (IF sender.hasSaidFarewell THEN 0 ELSE 1)
            /\ (sender.presence = "present" /\ ~sender.hasSaidFarewell) =>
                StartedAfter(sender.last) = Record("started", 0) /\ StartedAfter(now + 1) = Record("started", now + 1)
    /\ ~sender.isFed => MatchFeed([sender EXCEPT !.hasOffer = FALSE]).box = sender.box
    /\ receiver.presence # "stopped" =>
        /\ ~TakeRecord(receiver, Record("ended", 0)).isStarted
        /\ \A last \in 0..now :
            LET started == TakeRecord([receiver EXCEPT !.seen.notes = {}], Record("started", last))
            IN  /\ started.isStarted /\ started.isReady
                /\ ("unknown" \in started.seen.notes) <=> (receiver.isReady /\ last > receiver.readyAt)

(* R20.4: a subscription is ready once its known publisher has started, and no sooner. *)
SubscriptionsWaitForTheirPublisher ==
    /\ ~receiver.isReady => receiver.source = "publisher" /\ ~receiver.isStarted
    /\ (IsUndisturbed /\ IsTopic /\ "receiver" \in Informed /\ receiver.isReady) => receiver.isStarted \/ receiver.presence = "stopped"
    /\ (receiver.hasOffer /\ receiver.presence = "present" /\ IsUndisturbed) => receiver.source = "publisher"
    /\ ~IsTopic => receiver.source # "publisher"

(* R20.2: the sender connects exactly while it has something to send, or feeds a topic. *)
ConnectionsHaveAPurpose == NeedsConnection(sender) <=> (Len(sender.box) > 0 \/ sender.isFed)

(* R20.3: a Resume of a new epoch makes gaps of exactly the messages that were transmitted, and both ends count from zero. *)
NewEpochsMarkWhatIsUncertain ==
    LET Newer(end) == [kind |-> "resume", epoch |-> end.peerEpoch + 1, known |-> 0, count |-> 1]
        after == ResumeSender(sender, Newer(sender))
        begun == ResumeReceiver(receiver, Newer(receiver))
    IN  /\ sender.peerEpoch > 0 =>
            /\ after.link = "open" /\ after.first = 0 /\ after.next = 0 /\ after.transmitted = 0
            /\ \A at \in DOMAIN sender.box :
                LET old == sender.box[at]
                IN  after.box[at] = CASE at > sender.transmitted - sender.first -> old
                                      [] old.kind \in {"message", "gap"}       -> Gap(Unknown)
                                      [] old.kind \in {"echo", "nothing"}      -> Record("nothing", 0)
                                      [] OTHER                                 -> old
        /\ receiver.peerEpoch > 0 => begun.received = 0 /\ ~begun.isStarted /\ begun.source # "sender"

(* R20.6: a vanishing keeps the buffer, and giving up makes a gap of one of each message. *)
AbsencesKeepTheirCount ==
    /\ ReceiverVanishes(sender).box = sender.box
    /\ \A at \in DOMAIN sender.box :
        GiveUp(sender).box[at] = IF sender.box[at].kind = "message" THEN Gap(1) ELSE sender.box[at]

(* R20.6: a subscription is owed a mark for the end of each source that it has. *)
SourcesAreOwedAMark == receiver.source # "none" => receiver.seen.awaitsMark

(* R20.7: a ping gets one Echo, unless a gap is behind a waiting message, and that Echo confirms the channel. *)
PingsAreAnswered ==
    \A ping \in 0..now :
        LET after == TakeStatus(sender, [kind |-> "status", count |-> sender.first, ping |-> ping])
            isHeld == sender.hasSaidFarewell \/ \E at \in DOMAIN after.waiters : after.waiters[at].behind > 0
        IN  /\ Count(Added(after), "echo") = (IF ping > 0 /\ ~isHeld THEN 1 ELSE 0)
            /\ receiver.presence # "stopped" =>
                TakeRecord(receiver, Record("echo", ping)).wholeAsOf = (IF ping > receiver.wholeAsOf THEN ping ELSE receiver.wholeAsOf)

(* R20.8: a sender that stops says farewell on each channel that it has used, once, and as its last record. *)
FarewellsAreSaid ==
    LET isUsed == sender.peerEpoch > 0 \/ Len(sender.box) > 0 \/ sender.isFed
        isDue == sender.isStopping /\ isUsed /\ sender.presence = "present" /\ sender.waiters = <<>>
    IN  /\ IsDone(sender) <=> (isDue /\ ~sender.hasSaidFarewell)
        /\ \A at \in DOMAIN sender.box : sender.box[at].kind = "farewell" => at = Len(sender.box) /\ sender.hasSaidFarewell
        /\ (receiver.presence = "stopped") => SenderReturns(receiver).presence = "stopped"

(* R20.8: a Farewell vouches for all messages, unless its publisher has not started. *)
(* It is applied to a subscription that lacks messages, which notes it as false exactly if it vouches. *)
FarewellsVouchForAll ==
    (receiver.source # "none" /\ receiver.presence # "stopped" /\ now > 0) =>
        LET lacking == [receiver EXCEPT !.seen = NothingSeen]
            vouches == "falseFarewell" \in TakeRecord(lacking, Record("farewell", 0)).seen.notes
        IN  vouches <=> (receiver.source = "sender" \/ receiver.isStarted)
=============================================================================
