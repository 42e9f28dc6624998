---------------------------- MODULE SwimEventAge ----------------------------
(* Member 1 publishes one event, and members start, pass it on and stop in *)
(* any order (R17.11).  A member knows only its own uptime, and the age    *)
(* that a packet gives it.  Only the properties read the true time.        *)
(*                                                                         *)
(* No member can measure how long a packet has travelled, so that time is  *)
(* missing from the age.  The properties allow for exactly that error.     *)
EXTENDS Naturals

CONSTANTS
    Node,        \* the members, from 1 on
    Freshness,   \* the age at which an event is no longer passed on
    MaxTransit,  \* how long all packets together may travel
    MaxTime,
    Settling,    \* the members that may become ready before they lose their peers and join again
    Fix          \* the parts of the rule that are on: "compare", "travel", "news", "ready"

VARIABLES
    members,  \* the state of each member
    now,      \* the true time
    transit   \* how long all packets together have travelled

vars == <<members, now, transit>>

On(part) == part \in Fix

PublishedAt == 1
Never == MaxTime + 1

NewMember ==
    [phase     |-> "off",  \* then "running" and "ended"
     startedAt |-> 0,
     readyAt   |-> Never,  \* the uptime at which it became ready
     got       |-> "no",   \* then "told", or why it was not: "tooOld" or "firstSync"
     age       |-> 0,      \* the age of its copy at the arrival
     arrival   |-> 0]      \* its uptime at the arrival

Running == {n \in Node : members[n].phase = "running"}

Uptime(me, time) == time - me.startedAt

(* The age that a member passes on.  EventAge.At *)
AgeOf(me) == me.age + (Uptime(me, now) - me.arrival)

IsFresh(me) == me.got # "no" /\ AgeOf(me) < Freshness

(* A member keeps the first copy, also if it does not deliver it.  Sharing.accept, EventAge.PrecedesStart *)
Accepted(me, sentAge, uptime, isFirstSync) ==
    LET age == IF On("travel") THEN sentAge ELSE 0
        isNews == (age = 0 /\ On("news")) \/ (me.readyAt + age <= uptime /\ On("ready"))
        outcome == IF isFirstSync /\ ~isNews THEN "firstSync"
                   ELSE IF age <= uptime \/ ~On("compare") THEN "told"
                   ELSE "tooOld"
    IN  IF me.got # "no" THEN me ELSE [me EXCEPT !.got = outcome, !.age = age, !.arrival = uptime]

-----------------------------------------------------------------------------
Init ==
    /\ members = [n \in Node |-> IF n = 1 THEN [NewMember EXCEPT !.phase = "running"] ELSE NewMember]
    /\ now = 0
    /\ transit = 0

Becomes(n, me) == members' = [members EXCEPT ![n] = me] /\ UNCHANGED <<now, transit>>

Tick == now < MaxTime /\ now' = now + 1 /\ UNCHANGED <<members, transit>>

(* Sharing.say *)
Publish ==
    /\ now = PublishedAt /\ 1 \in Running
    /\ Becomes(1, Accepted(members[1], 0, Uptime(members[1], now), FALSE))

Start(n) ==
    /\ members[n].phase = "off" /\ \A other \in Node : other < n => members[other].phase # "off"
    /\ Becomes(n, [NewMember EXCEPT !.phase = "running", !.startedAt = now])

BecomeReady(n) ==
    /\ n \in Running \cap Settling /\ members[n].readyAt = Never /\ members[n].got = "no"
    /\ Becomes(n, [members[n] EXCEPT !.readyAt = Uptime(members[n], now)])

(* A member that never had the event changes nothing by its stop. *)
Stop(n) == n \in Running /\ members[n].got # "no" /\ Becomes(n, [NewMember EXCEPT !.phase = "ended"])

(* Gossip, a sync or a handover brings the event.  A member's first sync may come at any time. *)
Pass(sender, n, delay, isFirstSync) ==
    /\ sender \in Running /\ IsFresh(members[sender])
    /\ n \in Running /\ members[n].got = "no"
    /\ now + delay <= MaxTime /\ transit + delay <= MaxTransit
    /\ members' = [members EXCEPT ![n] = Accepted(@, AgeOf(members[sender]), Uptime(@, now + delay), isFirstSync)]
    /\ now' = now + delay
    /\ transit' = transit + delay

Next ==
    \/ Tick \/ Publish
    \/ \E n \in Node :
        \/ Start(n) \/ BecomeReady(n) \/ Stop(n)
        \/ \E sender \in Node \ {n}, delay \in 0..MaxTransit, isFirstSync \in BOOLEAN : Pass(sender, n, delay, isFirstSync)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* No member is told an event that was published before its start. *)
NoEventPrecedesItsReceiver ==
    \A n \in Running : members[n].got = "told" => members[n].startedAt <= PublishedAt + transit

(* A member that ran at the publication is told the event when it gets it, unless its first sync brings it later on (R17.2). *)
RunningMembersAreTold ==
    \A n \in Running : members[n].startedAt <= PublishedAt =>
        members[n].got \in {"no", "told"} \/ (members[n].got = "firstSync" /\ members[n].age > 0)

(* A member that was ready at the publication is told the event in any case. *)
ReadyMembersAreTold ==
    \A n \in Running : members[n].startedAt + members[n].readyAt <= PublishedAt => members[n].got \in {"no", "told"}

(* Passing an event on does not renew it. *)
NoCopyOutlastsFreshness ==
    \A n \in Running : IsFresh(members[n]) => now < PublishedAt + Freshness + transit
=============================================================================
