------------------------------- MODULE Pacing -------------------------------
(* What the publish of an application's topic reports (R20.5).  Channel    *)
(* lets a publish wait or skip at any time, and this model says when.  A   *)
(* subscriber's buffer and queue are one number.  A subscriber that stalls *)
(* reads nothing, as a handler does that waits for a publish of its own.   *)
EXTENDS Naturals

CONSTANTS
    Subscriber,
    Own,        \* the subscribers at the publishing member
    Messages,
    Room,       \* the unread messages at which a subscriber has no room
    Fix         \* the parts of the rule that hold: "wait", "report", "timeout"

VARIABLES
    published,  \* the count of the publishes that have begun
    waitsFor,   \* the subscribers for which the latest publish waits
    unread,     \* for each subscriber, how many messages it has not read
    missed,     \* for each subscriber, the publishes that have skipped it
    failed,     \* the publishes that report a failure
    stalled,    \* the subscribers that read nothing now
    hasStalled  \* the subscribers that have ever stalled

vars == <<published, waitsFor, unread, missed, failed, stalled, hasStalled>>

Init ==
    /\ published = 0 /\ waitsFor = {} /\ failed = {} /\ stalled = {} /\ hasStalled = {}
    /\ unread = [each \in Subscriber |-> 0]
    /\ missed = [each \in Subscriber |-> {}]

Publish ==
    /\ published < Messages /\ waitsFor = {}
    /\ published' = published + 1
    /\ waitsFor' = Subscriber
    /\ UNCHANGED <<unread, missed, failed, stalled, hasStalled>>

Admit(s) ==
    /\ s \in waitsFor /\ unread[s] < Room
    /\ waitsFor' = waitsFor \ {s}
    /\ unread' = [unread EXCEPT ![s] = @ + 1]
    /\ UNCHANGED <<published, missed, failed, stalled, hasStalled>>

(* A stall at the publishing member may be a cycle of handlers.  The model *)
(* has no clock, so the time without waits that follows does not end.      *)
MayBeInCycle == Own \cap hasStalled # {}

(* SendTimeout passes only while the subscriber makes no progress.  In a   *)
(* cycle, a publish skips each subscriber without room.                    *)
GiveUp(s) ==
    /\ s \in waitsFor /\ unread[s] = Room
    /\ "timeout" \in Fix
    /\ ("wait" \in Fix) => (s \in stalled \/ MayBeInCycle)
    /\ waitsFor' = waitsFor \ {s}
    /\ missed' = [missed EXCEPT ![s] = @ \cup {published}]
    /\ failed' = IF "report" \in Fix THEN failed \cup {published} ELSE failed
    /\ UNCHANGED <<published, unread, stalled, hasStalled>>

Read(s) ==
    /\ s \notin stalled /\ unread[s] > 0
    /\ unread' = [unread EXCEPT ![s] = @ - 1]
    /\ UNCHANGED <<published, waitsFor, missed, failed, stalled, hasStalled>>

Stall(s) ==
    /\ s \notin hasStalled
    /\ stalled' = stalled \cup {s} /\ hasStalled' = hasStalled \cup {s}
    /\ UNCHANGED <<published, waitsFor, unread, missed, failed>>

Resume(s) ==
    /\ s \in stalled
    /\ stalled' = stalled \ {s}
    /\ UNCHANGED <<published, waitsFor, unread, missed, failed, hasStalled>>

Progress == Publish \/ \E s \in Subscriber : Admit(s) \/ GiveUp(s) \/ Read(s)

Next == Progress \/ \E s \in Subscriber : Stall(s) \/ Resume(s)

Spec == Init /\ [][Next]_vars

(* A subscriber may stall forever. *)
Live == Spec /\ WF_vars(Progress)

-----------------------------------------------------------------------------
ASuccessReachesAll == \A s \in Subscriber : missed[s] \subseteq failed

ReadersMissNothing == MayBeInCycle \/ \A s \in Subscriber \ hasStalled : missed[s] = {}

EveryPublishEnds == <>(published = Messages /\ waitsFor = {})
=============================================================================
