---------------------------- MODULE SwimHandover ----------------------------
(* Members start, write and stop in any order, without a crash (R17.6 to   *)
(* R17.8).  Gossip may reach any member at any time, or none.  A large     *)
(* value travels as a notice, and its content only while its sender has    *)
(* not left.  So only the two handovers can keep what was acknowledged.    *)
(*                                                                         *)
(* A member may stall, and then takes no step and answers nothing.  Values *)
(* move one at a time, so a timer can ring in the middle of a transfer.    *)
(* AloneAfter and LeaveTimeout outlast a stall, but a probe period does    *)
(* not.                                                                    *)
(*                                                                         *)
(* A member without TCP gets a content only over a stream of datagrams.    *)
(*                                                                         *)
(* Member 1 begins alone, with one large value.                            *)
EXTENDS SwimValues

CONSTANTS
    Node,           \* the members, from 1 on
    SkipsHandover,  \* those that end without a handover, so that only the rules of joining keep their values
    Blocked,        \* those whose dials get no answer
    Returning,      \* those that may rejoin after their leave
    Writes,         \* how many further writes there may be
    Stalls          \* how often a member may stall

VARIABLES
    members,  \* the state of each member
    now,      \* the time of the latest write
    latest,   \* for each key, the time of its latest acknowledged write
    stalled,  \* the members that stand still
    stalls    \* how many stalls there have been

vars == <<members, now, latest, stalled, stalls>>

(* The phases that can follow a phase, without a rejoin.  LifeTests compares Life.Become with this table. *)
PhasesAfter(phase) ==
    CASE phase = "off"     -> {"joining"}
      [] phase = "joining" -> {"ready", "left"}
      [] phase = "ready"   -> {"left"}
      [] phase = "left"    -> {"ended"}
      [] OTHER             -> {}

NewMember ==
    [phase     |-> "off",       \* then "joining", "ready", "left" and "ended"
     store     |-> EmptyStore,
     requests  |-> {},          \* the notices whose contents it awaits, each with its sender
     hasSynced |-> FALSE,       \* whether a sync that counts for R17.7 is complete
     wasReady  |-> FALSE,       \* for a member that may rejoin: whether it has left when it was ready
     confirmed |-> {},          \* the values that a successor has confirmed
     leaves    |-> {},          \* the members of whose leaves it knows
     isHeard   |-> FALSE,       \* whether a successor has confirmed these leaves
     settled   |-> {}]          \* for the properties: what all ready members had at its start

In(phases) == {n \in Node : members[n].phase \in phases}

Staying == In({"joining", "ready"})

Running == In({"joining", "ready", "left"})

Awake(nodes) == nodes \ stalled

Init ==
    /\ stalled = {} /\ stalls = 0
    /\ now = 1
    /\ latest = [key \in Key |-> IF key = 1 THEN 1 ELSE 0]
    /\ members = [n \in Node |->
                    IF n # 1 THEN NewMember
                    ELSE [NewMember EXCEPT !.phase = "ready",
                                           !.store = Kept(EmptyStore, {Written(EmptyStore, 1, 1, TRUE, 1)})]]

Becomes(n, me) ==
    /\ me.phase \in {members[n].phase} \cup PhasesAfter(members[n].phase)
    /\ members' = [members EXCEPT ![n] = me]
    /\ UNCHANGED <<now, latest, stalled, stalls>>

Stall(n) ==
    /\ n \in Running /\ stalled = {} /\ stalls < Stalls
    /\ stalled' = {n} /\ stalls' = stalls + 1
    /\ UNCHANGED <<members, now, latest>>

Resume(n) == n \in stalled /\ stalled' = {} /\ UNCHANGED <<members, now, latest, stalls>>

(* A member that has left may write until it ends. *)
Acknowledges(n, value) ==
    /\ members' = [members EXCEPT ![n].store = Kept(@, {value})]
    /\ now' = value.at
    /\ latest' = [latest EXCEPT ![value.key] = value.at]
    /\ UNCHANGED <<stalled, stalls>>

Write(n, key, isLarge) ==
    /\ now <= Writes /\ n \in In({"ready", "left"}) \ SkipsHandover
    /\ Acknowledges(n, Written(members[n].store, n, key, isLarge, now + 1))

(* R17.2: a packet with these values arrives. *)
Heard(me, sender, values) ==
    LET notices == {value \in values : value.isLarge}
    IN  [me EXCEPT !.store = Kept(@, values \ notices),
                   !.requests = @ \cup {[key |-> notice.key, from |-> sender] : notice \in Requested(me.store, notices)}]

Gossip(sender, n, key) ==
    /\ sender \in Staying /\ n \in Staying
    /\ Becomes(n, Heard(members[n], sender, {members[sender].store.table[key]}))

(* Carriers.Send *)
CanFetch(n, sender) == n \notin Blocked \/ sender \notin Staying \/ On("datagrams")

(* A member that has left answers no request, so the sync that made it counts no longer. *)
Fetch(n, sender, key) ==
    LET request == [key |-> key, from |-> sender]
        me == [members[n] EXCEPT !.requests = @ \ {request}]
    IN  /\ request \in members[n].requests /\ CanFetch(n, sender)
        /\ Becomes(n, IF sender \in Staying THEN [me EXCEPT !.store = Kept(@, {members[sender].store.table[key]})]
                      ELSE [me EXCEPT !.hasSynced = FALSE])

-----------------------------------------------------------------------------
(* R17.7: joining.  StateFetch *)

Started(n) ==
    LET ready == In({"ready"})
        known == UNION {ValuesOf(members[m].store) : m \in ready}
        isEverywhere(value) == \A m \in Staying : ~Lacks(members[m].store, value) \/ value \in members[m].settled
    IN  [members[n] EXCEPT !.phase = "joining", !.settled = {value \in known : isEverywhere(value)}]

Start(n) == n \in In({"off"}) /\ (n - 1) \notin In({"off"}) /\ Becomes(n, Started(n))

Sync(n, peer) ==
    /\ n \in In({"joining"}) /\ peer \in Staying \ {n}
    /\ Becomes(n, [Heard(members[n], peer, ValuesOf(members[peer].store))
                      EXCEPT !.hasSynced = peer \in In({"ready"}) \/ ~On("readyPeer")])

Rejoin(n) ==
    /\ n \in In({"left"}) \cap Returning
    /\ members' = [members EXCEPT ![n] = [Started(n) EXCEPT !.leaves = @ \ {n}, !.confirmed = {}, !.isHeard = FALSE,
                                                            !.settled = IF members[n].wasReady THEN {} ELSE @]]
    /\ UNCHANGED <<now, latest, stalled, stalls>>

HasFetched(me) == me.hasSynced /\ (me.requests = {} \/ ~On("contents"))

(* StateSources.AwaitsAny: a member that is only silent may come back.  A *)
(* member that has been ready has a state, and does not wait for that.    *)
IsLast(n) ==
    LET waits == On("silent") /\ ~(members[n].wasReady /\ On("ownState"))
    IN  (IF waits THEN Running ELSE Awake(Staying) \cup In({"left"})) = {n}

(* Without the rule, a probe period without an item ends the wait. *)
IsQuiet(n) == \E request \in members[n].requests : request.from \in stalled

MayBeReady(n) ==
    \/ HasFetched(members[n]) \/ IsLast(n)
    \/ ~On("fetch") \/ (IsQuiet(n) /\ ~On("patience"))

BecomeReady(n) ==
    /\ n \in In({"joining"}) /\ MayBeReady(n)
    /\ Becomes(n, [members[n] EXCEPT !.phase = "ready", !.hasSynced = FALSE])

-----------------------------------------------------------------------------
(* R17.8: leaving.  LeaveHandover *)

(* Some member always stays.  A member that skips the handover is stopped  *)
(* only when another is ready.                                             *)
Leave(n) ==
    /\ n \in Staying
    /\ (IF n \in SkipsHandover THEN In({"ready"}) ELSE Staying) \ {n} # {}
    /\ Becomes(n, [members[n] EXCEPT !.phase = "left", !.leaves = (IF On("departures") THEN @ ELSE {}) \cup {n},
                                     !.requests = {}, !.hasSynced = FALSE, !.settled = {},
                                     !.wasReady = @ \/ n \in In({"ready"}) \cap Returning])

(* UnconfirmedData *)
Unconfirmed(n) ==
    {value \in ValuesOf(members[n].store) \ members[n].confirmed : value.owner = n \/ On("allOwners")}

(* SuccessorSearch *)
MayHandOver(n, successor) ==
    /\ n \in In({"left"}) \ SkipsHandover
    /\ successor \in (IF On("successor") THEN Staying ELSE Running) \ {n}

(* Each request may find another successor.  A member that has left takes nothing. *)
HandOverValue(n, successor, key) ==
    LET value == members[n].store.table[key]
    IN  /\ MayHandOver(n, successor) /\ value \in Unconfirmed(n)
        /\ members' = [members EXCEPT ![n].confirmed = {old \in @ : old.key # key} \cup {value},
                                      ![successor].store = IF successor \in Staying THEN Kept(@, {value}) ELSE @]
        /\ UNCHANGED <<now, latest, stalled, stalls>>

HandOverLeaves(n, successor) ==
    /\ MayHandOver(n, successor) /\ ~members[n].isHeard
    /\ members' = [members EXCEPT ![n].isHeard = TRUE,
                                  ![successor].leaves = IF successor \in Staying THEN @ \cup members[n].leaves ELSE @]
    /\ UNCHANGED <<now, latest, stalled, stalls>>

Ended == [NewMember EXCEPT !.phase = "ended"]

(* Without the rule, the time of a leave is up at any moment of its transfer. *)
IsOutOfTime(n) == ~On("progress") /\ members[n].confirmed # {}

(* UnknownPeerSearch.HasUnexplainedSilence: without the rule, a member that hears nobody takes itself for the last. *)
SeemsLast(n) == ~On("silent") /\ Awake(Staying) = {}

End(n) ==
    /\ n \in In({"left"})
    /\ \/ n \in SkipsHandover \/ SeemsLast(n)
       \/ members[n].isHeard /\ (Unconfirmed(n) = {} \/ ~On("transfer") \/ IsOutOfTime(n))
    /\ Becomes(n, Ended)

(* R17.9: a member that has left takes values from one that stays.  It need *)
(* not hand them back, unless it has other values that are unconfirmed.     *)
TakeNews(n, source, key) ==
    LET me == members[n]
        value == members[source].store.table[key]
    IN  /\ n \in In({"left"}) \ SkipsHandover /\ source \in Staying /\ Lacks(me.store, value)
        /\ Becomes(n, [me EXCEPT !.store = Kept(@, {value}),
                                 !.confirmed = IF Unconfirmed(n) = {} THEN {old \in @ : old.key # key} \cup {value} ELSE @])

(* The steps of a member that is not stalled. *)
Starts(n) == n \notin stalled /\ Start(n)
BecomesReady(n) == n \notin stalled /\ BecomeReady(n)
Leaves(n) == n \notin stalled /\ Leave(n)
Rejoins(n) == n \notin stalled /\ Rejoin(n)
Ends(n) == n \notin stalled /\ End(n)
BeginsToStall(n) == n \notin stalled /\ Stall(n)
WritesValue(n) == n \notin stalled /\ \E key \in Key, isLarge \in BOOLEAN : Write(n, key, isLarge)

Partners(n) == IF n \in stalled THEN {} ELSE Awake(Node) \ {n}

SyncsWithAnother(n) == \E other \in Partners(n) : Sync(n, other)
HandsOverLeaves(n) == \E other \in Partners(n) : HandOverLeaves(n, other)
HearsGossip(n) == \E other \in Partners(n), key \in Key : Gossip(other, n, key)
FetchesValue(n) == \E other \in Partners(n), key \in Key : Fetch(n, other, key)
HandsOverValue(n) == \E other \in Partners(n), key \in Key : HandOverValue(n, other, key)
GetsNews(n) == \E other \in Partners(n), key \in Key : TakeNews(n, other, key)

Next ==
    \E n \in Node :
        \/ Resume(n) \/ Starts(n) \/ BecomesReady(n) \/ Leaves(n) \/ Rejoins(n) \/ Ends(n) \/ BeginsToStall(n) \/ WritesValue(n)
        \/ SyncsWithAnother(n) \/ HandsOverLeaves(n) \/ HearsGossip(n) \/ FetchesValue(n) \/ HandsOverValue(n) \/ GetsNews(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Some running member has the latest write of each key.  So none is lost, *)
(* and none is undone by an earlier one.                                   *)
AcknowledgedWritesSurvive ==
    \A key \in Key : latest[key] = 0 \/ \E n \in Running : members[n].store.table[key].at = latest[key]

(* A ready member has what the ready members had at its start. *)
ReadyMembersHaveTheState ==
    \A n \in In({"ready"}) : \A value \in members[n].settled : ~Lacks(members[n].store, value)

(* The senders answer, and cannot send what is missing. *)
WaitsInVain(n) ==
    /\ members[n].hasSynced
    /\ \A request \in members[n].requests : request.from \notin stalled /\ ~CanFetch(n, request.from)

(* A joining member waits neither for contents that cannot come, nor for a *)
(* silent member if it has a state of its own.                             *)
NoWaitIsInVain ==
    \A n \in Awake(In({"joining"})) :
        (WaitsInVain(n) \/ (members[n].wasReady /\ Running \ {n} \subseteq stalled \cap Staying)) => MayBeReady(n)

(* Some running member knows of each leave, and its gossip tells the others. *)
StopsAreKnown ==
    SkipsHandover = {} => \A gone \in In({"ended"}) : \E n \in Running : gone \in members[n].leaves
=============================================================================
