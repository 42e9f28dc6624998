------------------------------- MODULE Pacing -------------------------------
(* What the publish of an application's topic reports (R20.5).  Channel    *)
(* lets a publish wait or skip at any time, and this model says when.  A   *)
(* subscriber's buffer and queue are one number.  The model has no clock,  *)
(* so a deadline may pass whenever a subscriber has no room.               *)
EXTENDS Naturals

CONSTANTS
    Subscriber,
    Messages,
    Room,       \* the unread messages at which a subscriber has no room
    Fix         \* the parts of the rule that hold: "deadline", "report", "sick", "keepsUp", "return"

VARIABLES
    published,  \* the count of the publishes that have begun
    waitsFor,   \* the subscribers for which the latest publish waits
    unread,     \* for each subscriber, how many messages it has not read
    got,        \* for each subscriber, the publishes that it has accepted
    failed,     \* the publishes that have missed their deadline
    blamed,     \* for each subscriber, the deadlines that it has missed beside a subscriber with room, since its queue was empty
    sick,       \* the subscribers that publishes leave out
    hung        \* the subscribers that will never read again

vars == <<published, waitsFor, unread, got, failed, blamed, sick, hung>>

Init ==
    /\ published = 0 /\ waitsFor = {} /\ failed = {} /\ sick = {} /\ hung = {}
    /\ unread = [each \in Subscriber |-> 0]
    /\ blamed = [each \in Subscriber |-> 0]
    /\ got = [each \in Subscriber |-> {}]

Publish ==
    /\ published < Messages /\ waitsFor = {}
    /\ published' = published + 1
    /\ waitsFor' = Subscriber \ sick
    /\ UNCHANGED <<unread, got, failed, blamed, sick, hung>>

Admit(s) ==
    /\ s \in waitsFor /\ unread[s] < Room
    /\ waitsFor' = waitsFor \ {s}
    /\ unread' = [unread EXCEPT ![s] = @ + 1]
    /\ got' = [got EXCEPT ![s] = @ \cup {published}]
    /\ UNCHANGED <<published, failed, blamed, sick, hung>>

AnotherKeepsUp(s) == \E other \in Subscriber \ {s} : unread[other] < Room /\ other \notin waitsFor \cup sick

(* The publish fails, and the subscriber is sick if another one keeps up. *)
GiveUp(s) ==
    /\ s \in waitsFor /\ unread[s] = Room
    /\ "deadline" \in Fix
    /\ waitsFor' = waitsFor \ {s}
    /\ failed' = IF "report" \in Fix THEN failed \cup {published} ELSE failed
    /\ sick' = IF "sick" \in Fix /\ (AnotherKeepsUp(s) \/ "keepsUp" \notin Fix) THEN sick \cup {s} ELSE sick
    /\ blamed' = [blamed EXCEPT ![s] = IF AnotherKeepsUp(s) THEN @ + 1 ELSE @]
    /\ UNCHANGED <<published, unread, got, hung>>

(* A subscriber that has emptied its queue is well again. *)
Read(s) ==
    /\ s \notin hung /\ unread[s] > 0
    /\ unread' = [unread EXCEPT ![s] = @ - 1]
    /\ sick' = IF unread[s] = 1 /\ "return" \in Fix THEN sick \ {s} ELSE sick
    /\ blamed' = [blamed EXCEPT ![s] = IF unread[s] = 1 THEN 0 ELSE @]
    /\ UNCHANGED <<published, waitsFor, got, failed, hung>>

Hang(s) ==
    /\ hung' = hung \cup {s}
    /\ UNCHANGED <<published, waitsFor, unread, got, failed, blamed, sick>>

Progress == Publish \/ \E s \in Subscriber : Admit(s) \/ GiveUp(s) \/ Read(s)

Next == Progress \/ \E s \in Subscriber : Hang(s)

Spec == Init /\ [][Next]_vars

Live == Spec /\ WF_vars(Progress)

-----------------------------------------------------------------------------
Succeeded == {each \in 1..published : each \notin failed /\ (each < published \/ waitsFor = {})}

ASuccessReachesSomebody == \A each \in Succeeded : \E s \in Subscriber : each \in got[s]

(* Nothing is lost until a publish has told the publisher so. *)
NoLossWithoutAFailure ==
    \A each \in Succeeded, s \in Subscriber : each \in got[s] \/ \E earlier \in failed : earlier < each

(* A subscriber that is slower than the others fails one publish, and no more while they keep up. *)
ASickSubscriberHarmsOnce == \A s \in Subscriber : blamed[s] <= 1

(* Nobody is left out if none has kept up, nor after it has emptied its queue. *)
OnlyTheSlowerIsLeftOut == \A s \in sick : blamed[s] > 0

EveryPublishEnds == <>(published = Messages /\ waitsFor = {})
=============================================================================
