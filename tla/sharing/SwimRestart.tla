---------------------------- MODULE SwimRestart ----------------------------
(* The only seed restarts while the cluster publishes events (R16.4,       *)
(* R17.2).  The other members are one: the set of their fresh events.      *)
(* Gossip is left out, so every event reaches the seed by a sync.  The     *)
(* seed has no seeds of its own, so the others find it with an Announce.   *)
EXTENDS Naturals

CONSTANTS
    MaxEvents,
    MaxRestarts,
    Fix         \* the parts of the rules that hold: "reverseJoin"

VARIABLES
    fresh,      \* the events that the others still offer in syncs
    published,  \* how many events were published
    phase,      \* of the process of the seed: "idle", "asking", "joining" or "active"
    known,      \* the events that this process remembers
    delivered,  \* how often each event was delivered, by any process of the seed
    owed,       \* the events that were published while this process was "active"
    restarts

vars == <<fresh, published, phase, known, delivered, owed, restarts>>

Event == 1..MaxEvents

Init ==
    /\ fresh = {}
    /\ published = 0
    /\ phase = "active"
    /\ known = {}
    /\ delivered = [event \in Event |-> 0]
    /\ owed = {}
    /\ restarts = 0

Publish ==
    /\ published < MaxEvents
    /\ published' = published + 1
    /\ fresh' = fresh \cup {published + 1}
    /\ owed' = IF phase = "active" THEN owed \cup {published + 1} ELSE owed
    /\ UNCHANGED <<phase, known, delivered, restarts>>

Expire(old) ==
    /\ old \in fresh
    /\ fresh' = fresh \ {old}
    /\ UNCHANGED <<published, phase, known, delivered, owed, restarts>>

Restart ==
    /\ restarts < MaxRestarts
    /\ restarts' = restarts + 1
    /\ phase' = "idle"
    /\ known' = {}
    /\ owed' = {}
    /\ UNCHANGED <<fresh, published, delivered>>

(* An older member announces itself.  ReverseJoin.InterceptsAnnounce *)
HearAnnounce ==
    /\ phase = "idle"
    /\ phase' = IF "reverseJoin" \in Fix THEN "asking" ELSE "active"
    /\ UNCHANGED <<fresh, published, known, delivered, owed, restarts>>

(* That member answers the Announce of the seed.  Syncing.join *)
HearFeed ==
    /\ phase = "asking"
    /\ phase' = "joining"
    /\ UNCHANGED <<fresh, published, known, delivered, owed, restarts>>

(* A joining member remembers the events of a sync, and delivers none. *)
Sync ==
    /\ phase \in {"joining", "active"}
    /\ phase' = "active"
    /\ known' = known \cup fresh
    /\ delivered' =
        [each \in Event |->
            IF phase = "active" /\ each \in fresh \ known THEN delivered[each] + 1 ELSE delivered[each]]
    /\ UNCHANGED <<fresh, published, owed, restarts>>

Next == Publish \/ Restart \/ HearAnnounce \/ HearFeed \/ Sync \/ \E any \in Event : Expire(any)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* No process of the seed gets an event that an earlier one has handled. *)
RestartsRepeatNoEvent == \A one \in Event : delivered[one] <= 1

(* The rule costs no event that is published after the first sync. *)
LaterEventsAreDelivered == \A later \in owed \cap known : delivered[later] >= 1
=============================================================================
