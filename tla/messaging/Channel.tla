------------------------------ MODULE Channel ------------------------------
(* One sender and one receiver (R20.2 to R20.8), with connections that     *)
(* break and replace each other, and a membership that loses sight of      *)
(* either.  A connection needs no name: each end has one at a time, and    *)
(* `areJoined` says whether both have the same.                            *)
EXTENDS ChannelEnds

CONSTANTS
    Messages,
    Informed,   \* the ends that know the offer of the other at first: "sender", "receiver"
    Breaks,     \* how often an end closes its connection, whatever is in flight
    Dials,      \* how often the receiver connects; the sender does so whenever it needs to
    Pings,
    Absences,   \* how often an end takes the other for vanished
    Forgetful,  \* the ends that may then forget the channel
    Relapses,   \* how often the sender gets an older offer, without the subscription
    Restarts,   \* how often an end takes a new identity
    Stops,
    ExcusesForgotten \* whether direct messages may lack a gap once the sender has forgotten the channel

VARIABLES
    sender,
    receiver,
    areJoined,
    openings,   \* the Resume records of openers in flight; `isHeld` while the opener has that connection
    fuel

vars == <<now, sender, receiver, areJoined, openings, fuel>>

FullTank ==
    [breaks |-> Breaks, dials |-> Dials, pings |-> Pings, absences |-> Absences, relapses |-> Relapses,
     restarts |-> Restarts]

NewSubscription == [isReady |-> FALSE, readyAt |-> 0, seen |-> NothingSeen]

Init ==
    /\ now = 0
    /\ sender = MatchFeed([NewSender(1, 0, FALSE) EXCEPT !.hasOffer = "sender" \in Informed])
    /\ receiver =
        CheckReady(ExpectPublisher(
            [NewReceiver(1, NewSubscription) EXCEPT !.hasOffer = (IsTopic /\ "receiver" \in Informed)]))
    /\ areJoined = FALSE
    /\ openings = {}
    /\ fuel = FullTank

Spend(what) == fuel[what] > 0 /\ fuel' = [fuel EXCEPT ![what] = @ - 1]

SenderBecomes(changed) == sender' = changed /\ UNCHANGED <<receiver, areJoined, openings>>

ReceiverBecomes(changed) == receiver' = changed /\ UNCHANGED <<sender, areJoined, openings>>

-----------------------------------------------------------------------------
(* Messages *)
MayBegin == now < Messages /\ ~sender.isStopping

(* A direct message that waits is not accepted yet, so the model needs no step for it. *)
Send ==
    /\ ~IsTopic /\ MayBegin /\ sender.hasOffer /\ sender.presence = "present" /\ MayAdmit(sender)
    /\ now' = now + 1
    /\ SenderBecomes(Admit(sender, now + 1))
    /\ UNCHANGED fuel

(* Without room a publish may wait or skip, which covers all timing of R20.5. *)
Offers(s, id) ==
    IF ~s.isFed THEN {s}
    ELSE IF MayAdmit(s) THEN {Admit(s, id)}
    ELSE IF s.presence = "present" THEN {Wait(s, id), Skip(s)}
    ELSE {Skip(s)}

Publish ==
    /\ IsTopic /\ MayBegin
    /\ now' = now + 1
    /\ \E offered \in Offers([sender EXCEPT !.last = now + 1], now + 1) : SenderBecomes(offered)
    /\ UNCHANGED fuel

WaitInVain ==
    /\ \E place \in 1..Len(sender.waiters) : SenderBecomes(RemoveWaiter(sender, place, 1))
    /\ UNCHANGED <<now, fuel>>

Stop ==
    /\ Stops > 0 /\ ~sender.isStopping
    /\ SenderBecomes([sender EXCEPT !.isStopping = TRUE])
    /\ UNCHANGED <<now, fuel>>

Finish == IsDone(sender) /\ SenderBecomes(SayFarewell(sender)) /\ UNCHANGED <<now, fuel>>

-----------------------------------------------------------------------------
(* Open connections *)
Write ==
    /\ sender.link = "open" /\ Unsent(sender) # <<>>
    /\ sender' = TakeUnsent(sender)
    /\ receiver' = IF areJoined THEN [receiver EXCEPT !.input = @ \o Unsent(sender)] ELSE receiver
    /\ UNCHANGED <<now, areJoined, openings, fuel>>

Read ==
    /\ receiver.link = "open" /\ receiver.input # <<>>
    /\ ReceiverBecomes(TakeRecord([receiver EXCEPT !.input = Tail(@)], Head(receiver.input)))
    /\ UNCHANGED <<now, fuel>>

(* A status that changes nothing is omitted, and one is in flight at a time. *)
MayReport == receiver.link = "open" /\ areJoined /\ sender.input = <<>>

Status(ping) == [sender EXCEPT !.input = <<[kind |-> "status", count |-> receiver.received, ping |-> ping]>>]

Report == MayReport /\ receiver.received > sender.first /\ SenderBecomes(Status(0)) /\ UNCHANGED <<now, fuel>>

(* The time of a ping is the last message whose publish has returned. *)
Returned == {id \in 1..now : \A place \in 1..Len(sender.waiters) : sender.waiters[place].id # id}

Ping ==
    /\ MayReport /\ receiver.isStarted /\ Spend("pings")
    /\ \E time \in Returned : (\A earlier \in Returned : earlier <= time) /\ SenderBecomes(Status(time))
    /\ UNCHANGED now

HasStatus == sender.link = "open" /\ sender.input # <<>>

IsCredible(status) == CanAcknowledge(sender, status.count)

ReadStatus ==
    /\ HasStatus /\ IsCredible(Head(sender.input))
    /\ SenderBecomes(TakeStatus([sender EXCEPT !.input = Tail(@)], Head(sender.input)))
    /\ UNCHANGED <<now, fuel>>

-----------------------------------------------------------------------------
(* R20.2.  An end reads no more from a connection that it has closed or    *)
(* replaced.  The other end can still read what is in flight.              *)
Closed(end) == [end EXCEPT !.link = "none", !.input = <<>>]

Abandoned(all, who) == {IF each.from = who THEN [each EXCEPT !.isHeld = FALSE] ELSE each : each \in all}

Opening(who, resume) == [from |-> who, resume |-> resume, isHeld |-> TRUE]

SenderDials ==
    /\ sender.link = "none" /\ sender.presence = "present" /\ NeedsConnection(sender)
    /\ sender' = [sender EXCEPT !.link = "resuming"]
    /\ openings' = openings \cup {Opening("sender", ResumeOf(sender, 0))}
    /\ UNCHANGED <<now, receiver, areJoined, fuel>>

ReceiverDials ==
    /\ receiver.link = "none" /\ receiver.presence = "present" /\ Spend("dials")
    /\ receiver' = [receiver EXCEPT !.link = "resuming"]
    /\ openings' = openings \cup {Opening("receiver", ResumeOf(receiver, receiver.received))}
    /\ UNCHANGED <<now, sender, areJoined>>

SenderAdopts(opening) ==
    LET resumed == ResumeSender(Closed(sender), opening.resume)
        isAnswered == opening.isHeld /\ resumed.link = "open"
    IN  /\ sender' = resumed
        /\ receiver' = IF isAnswered THEN [receiver EXCEPT !.input = <<ResumeOf(resumed, 0)>>] ELSE receiver
        /\ areJoined' = isAnswered
        /\ openings' = Abandoned(openings \ {opening}, "sender")

ReceiverAdopts(opening) ==
    LET resumed == ResumeReceiver(Closed(receiver), opening.resume)
    IN  /\ receiver' = resumed
        /\ sender' =
            IF opening.isHeld THEN [sender EXCEPT !.input = <<ResumeOf(resumed, resumed.received)>>] ELSE sender
        /\ areJoined' = opening.isHeld
        /\ openings' = Abandoned(openings \ {opening}, "receiver")

Acceptor(opening) == IF opening.from = "sender" THEN receiver ELSE sender

(* When both connect at once, the older process may refuse too, which is the same as a Break of the opener. *)
Refuse(opening) ==
    /\ IsStale(Acceptor(opening), opening.resume)
    /\ openings' = openings \ {opening}
    /\ UNCHANGED <<sender, receiver, areJoined>>

Adopt(opening) ==
    /\ ~IsStale(Acceptor(opening), opening.resume)
    /\ IF opening.from = "sender" THEN ReceiverAdopts(opening) ELSE SenderAdopts(opening)

Accept == (\E held \in openings : held.isHeld /\ (Adopt(held) \/ Refuse(held))) /\ UNCHANGED <<now, fuel>>

(* A Resume whose opener has closed the connection arrives at any later time, or never. *)
AcceptLate == (\E late \in openings : ~late.isHeld /\ Adopt(late)) /\ UNCHANGED <<now, fuel>>

HasAnswer(end) == end.link = "resuming" /\ end.input # <<>>

SenderTakesAnswer ==
    /\ HasAnswer(sender)
    /\ LET answered ==
            IF IsStale(sender, Head(sender.input)) THEN Closed(sender)
            ELSE ResumeSender([sender EXCEPT !.input = Tail(@)], Head(sender.input))
       IN  sender' = answered /\ areJoined' = (areJoined /\ answered.link = "open")
    /\ UNCHANGED <<now, receiver, openings, fuel>>

ReceiverTakesAnswer ==
    /\ HasAnswer(receiver)
    /\ LET answered ==
            IF IsStale(receiver, Head(receiver.input)) THEN Closed(receiver)
            ELSE ResumeReceiver([receiver EXCEPT !.input = Tail(@)], Head(receiver.input))
       IN  receiver' = answered /\ areJoined' = (areJoined /\ answered.link = "open")
    /\ UNCHANGED <<now, sender, openings, fuel>>

Close(who) ==
    /\ sender' = IF who = "sender" THEN Closed(sender) ELSE sender
    /\ receiver' = IF who = "receiver" THEN Closed(receiver) ELSE receiver
    /\ areJoined' = FALSE
    /\ openings' = Abandoned(openings, who)
    /\ UNCHANGED now

IsLinked(who) == (IF who = "sender" THEN sender.link ELSE receiver.link) # "none"

HasOtherEnd(who) == areJoined \/ \E own \in openings : own.from = who /\ own.isHeld

Break(who) == IsLinked(who) /\ HasOtherEnd(who) /\ Spend("breaks") /\ Close(who)

NoticeSilence(who) == IsLinked(who) /\ ~HasOtherEnd(who) /\ Close(who) /\ UNCHANGED fuel

-----------------------------------------------------------------------------
(* Membership *)
SenderLearns ==
    /\ ~sender.hasOffer
    /\ SenderBecomes(MatchFeed([sender EXCEPT !.hasOffer = TRUE]))
    /\ UNCHANGED <<now, fuel>>

ReceiverLearns ==
    /\ IsTopic /\ ~receiver.hasOffer
    /\ ReceiverBecomes(ExpectPublisher([receiver EXCEPT !.hasOffer = TRUE]))
    /\ UNCHANGED <<now, fuel>>

Relapse ==
    /\ sender.hasOffer /\ Spend("relapses")
    /\ SenderBecomes(MatchFeed([sender EXCEPT !.hasOffer = FALSE]))
    /\ UNCHANGED now

IsAbsent(end) == end.link # "open" /\ end.presence = "present" /\ Spend("absences") /\ UNCHANGED now

SenderLosesSight == IsAbsent(sender) /\ SenderBecomes(ReceiverVanishes(sender))

ReceiverLosesSight == IsAbsent(receiver) /\ ReceiverBecomes(SenderVanishes(receiver))

SenderGivesUp == sender.presence = "vanished" /\ SenderBecomes(GiveUp(sender)) /\ UNCHANGED <<now, fuel>>

SenderRegainsSight == sender.presence # "present" /\ SenderBecomes(ReceiverReturns(sender)) /\ UNCHANGED <<now, fuel>>

ReceiverRegainsSight ==
    receiver.presence = "vanished" /\ ReceiverBecomes(SenderReturns(receiver)) /\ UNCHANGED <<now, fuel>>

(* The limit of R20.6: the gaps for direct messages go with the channel. *)
Excused(r) == IF ~IsTopic /\ ExcusesForgotten THEN [r EXCEPT !.seen.excused = now] ELSE r

SenderForgets ==
    /\ "sender" \in Forgetful /\ sender.presence = "givenUp" /\ sender.link = "none"
    /\ sender' = NewSender(sender.epoch + 1, sender.last, sender.isStopping)
    /\ receiver' = Excused(receiver)
    /\ UNCHANGED <<now, areJoined, openings, fuel>>

ReceiverForgets ==
    /\ "receiver" \in Forgetful /\ receiver.presence = "vanished" /\ receiver.link = "none"
    /\ ReceiverBecomes(NewReceiver(receiver.epoch + 1, receiver))
    /\ UNCHANGED <<now, fuel>>

(* Greetings name both identities, so no connection outlasts one, and both ends have a new channel. *)
NewIdentity == Spend("restarts") /\ areJoined' = FALSE /\ openings' = {} /\ UNCHANGED now

(* The subscription gets the mark for the old process, and is owed all messages of the new one. *)
SenderRestarts ==
    /\ NewIdentity
    /\ sender' = NewSender(1, 0, FALSE)
    /\ receiver' = [NewReceiver(2, SenderVanishes(receiver)) EXCEPT !.seen.low = now, !.seen.high = now]

(* The subscription outlasts a renewal.  After a restart it is a new one, as in Init. *)
ReceiverRenews ==
    /\ NewIdentity
    /\ sender' = NewSender(2, sender.last, sender.isStopping)
    /\ receiver' = Excused(NewReceiver(2, SenderVanishes(receiver)))

-----------------------------------------------------------------------------
Progress ==
    \/ Write \/ Read \/ Report \/ ReadStatus \/ Finish
    \/ SenderDials \/ Accept \/ SenderTakesAnswer \/ ReceiverTakesAnswer
    \/ NoticeSilence("sender") \/ NoticeSilence("receiver")
    \/ SenderLearns \/ ReceiverLearns \/ SenderRegainsSight \/ ReceiverRegainsSight

Next ==
    \/ Progress \/ Send \/ Publish \/ WaitInVain \/ Stop \/ Ping
    \/ ReceiverDials \/ AcceptLate \/ Break("sender") \/ Break("receiver")
    \/ Relapse \/ SenderLosesSight \/ ReceiverLosesSight \/ SenderGivesUp \/ SenderForgets \/ ReceiverForgets
    \/ SenderRestarts \/ ReceiverRenews

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* R20.3 *)
MessagesAreInOrder == "reordered" \notin receiver.seen.notes

NoMessageArrivesTwice == "twice" \notin receiver.seen.notes

IsResumable(resume) == IsStale(sender, resume) \/ ResumeSender(sender, resume).link = "open"

(* The sender must refuse a count only in a Resume that its opener has abandoned. *)
CountsAreTrue ==
    /\ HasStatus => IsCredible(Head(sender.input))
    /\ HasAnswer(sender) => IsResumable(Head(sender.input))
    /\ \A one \in openings : (one.from = "receiver" /\ one.isHeld) => IsResumable(one.resume)

(* R20.3 to R20.6.  Before each message, gaps stand for all that are missing.  A Vanished mark is not enough. *)
NoLossIsSilent == "missing" \notin receiver.seen.notes

(* Together with NoLossIsSilent, a counted gap is exact. *)
NoGapIsTooLong == "overcounted" \notin receiver.seen.notes

(* R20.4.  Broken connections and a full buffer cost no gap of unknown     *)
(* length, if the subscription waited for its publisher.                   *)
UnknownGapsHaveACause ==
    "unknown" \in receiver.seen.notes =>
        \/ fuel.absences < Absences \/ fuel.relapses < Relapses \/ fuel.restarts < Restarts
        \/ IsTopic /\ "receiver" \notin Informed

(* R20.5.  Gaps, Started, Echo and Farewell need no room. *)
TheBufferIsBounded == MessagesIn(sender.box) * Weight < Room + Weight

(* R20.6 *)
EndsAreMarked == receiver.source = "none" \/ receiver.presence # "present" => ~receiver.seen.awaitsMark

(* R20.7, as UnconfirmedTime reads it. *)
EchoesAreTrue == receiver.isStarted => Covered(receiver.seen) >= receiver.wholeAsOf

(* R20.8 *)
FarewellsAreTrue == "falseFarewell" \notin receiver.seen.notes

-----------------------------------------------------------------------------
(* Faults have fuel, so the steps of Progress cannot starve each other unless some repeat without end. *)
Live == Spec /\ WF_vars(Progress)

(* All is acknowledged, and delivered or marked, and a topic has started.  *)
(* A sender that stops may leave only the mark for its end.                *)
AllIsDeliveredOrMarked ==
    <>[](/\ sender.box = <<>> /\ sender.waiters = <<>> /\ sender.missed = 0
         /\ IF sender.hasSaidFarewell THEN ~receiver.seen.awaitsMark
            ELSE Covered(receiver.seen) >= now /\ (IsTopic => receiver.isStarted /\ receiver.isReady))
=============================================================================
