---------------------------- MODULE SwimHandover ----------------------------
(* Members start, write and stop in any order, without a crash (R17.6 to   *)
(* R17.8).  Gossip may reach any member at any time, or none.  A large     *)
(* value travels as a notice, and its content only while its sender has    *)
(* not left.  So only the two handovers can keep what was acknowledged.    *)
(*                                                                         *)
(* Member 1 begins alone, with one large value.                            *)
EXTENDS SwimValues

CONSTANTS
    Node,     \* the members, from 1 on
    Earlier,  \* those of an earlier release, which hand nothing over
    Writes    \* how many further writes there may be

VARIABLES
    members,  \* the state of each member
    now,      \* the time of the latest write
    latest    \* for each key, the time of its latest acknowledged write

vars == <<members, now, latest>>

NewMember ==
    [phase     |-> "off",       \* then "joining", "ready", "left" and "ended"
     store     |-> EmptyStore,
     requests  |-> {},          \* the notices whose contents it awaits, each with its sender
     hasSynced |-> FALSE,       \* whether a sync that counts for R17.7 is complete
     confirmed |-> {},          \* the values that a successor has confirmed
     leaves    |-> {},          \* the members of whose leaves it knows
     isHeard   |-> FALSE,       \* whether a successor has confirmed these leaves
     settled   |-> {}]          \* for the properties: what all ready members had at its start

In(phases) == {n \in Node : members[n].phase \in phases}

Staying == In({"joining", "ready"})

Running == In({"joining", "ready", "left"})

Init ==
    /\ now = 1
    /\ latest = [key \in Key |-> IF key = 1 THEN 1 ELSE 0]
    /\ members = [n \in Node |->
                    IF n # 1 THEN NewMember
                    ELSE [NewMember EXCEPT !.phase = "ready",
                                           !.store = Kept(EmptyStore, {Written(EmptyStore, 1, 1, TRUE, 1)})]]

Becomes(n, me) == members' = [members EXCEPT ![n] = me] /\ UNCHANGED <<now, latest>>

(* A member that has left may write until it ends. *)
Acknowledges(n, value) ==
    /\ members' = [members EXCEPT ![n].store = Kept(@, {value})]
    /\ now' = value.at
    /\ latest' = [latest EXCEPT ![value.key] = value.at]

Write(n, key, isLarge) ==
    /\ now <= Writes /\ n \in In({"ready", "left"}) \ Earlier
    /\ Acknowledges(n, Written(members[n].store, n, key, isLarge, now + 1))

(* R17.2: a packet with these values arrives. *)
Heard(me, sender, values) ==
    LET notices == {value \in values : value.isLarge}
    IN  [me EXCEPT !.store = Kept(@, values \ notices),
                   !.requests = @ \cup {[key |-> notice.key, from |-> sender] : notice \in Requested(me.store, notices)}]

Gossip(sender, n, key) ==
    /\ sender \in Staying /\ n \in Staying
    /\ Becomes(n, Heard(members[n], sender, {members[sender].store.table[key]}))

(* A member that has left answers no request, so the sync that made it counts no longer. *)
Fetch(n, sender, key) ==
    LET request == [key |-> key, from |-> sender]
        me == [members[n] EXCEPT !.requests = @ \ {request}]
    IN  /\ request \in members[n].requests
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

HasFetched(me) == me.hasSynced /\ (me.requests = {} \/ ~On("contents"))

BecomeReady(n) ==
    /\ n \in In({"joining"})
    /\ HasFetched(members[n]) \/ Running = {n} \/ ~On("fetch")
    /\ Becomes(n, [members[n] EXCEPT !.phase = "ready", !.hasSynced = FALSE])

-----------------------------------------------------------------------------
(* R17.8: leaving.  LeaveHandover *)

(* Some member always stays.  An orchestrator stops a member of an earlier *)
(* release only when another is ready.                                     *)
Leave(n) ==
    /\ n \in Staying
    /\ (IF n \in Earlier THEN In({"ready"}) ELSE Staying) \ {n} # {}
    /\ Becomes(n, [members[n] EXCEPT !.phase = "left", !.leaves = (IF On("departures") THEN @ ELSE {}) \cup {n},
                                     !.requests = {}, !.hasSynced = FALSE, !.settled = {}])

(* UnconfirmedData *)
Unconfirmed(n) ==
    {value \in ValuesOf(members[n].store) \ members[n].confirmed : value.owner = n \/ On("allOwners")}

(* SuccessorSearch *)
MayHandOver(n, successor) ==
    /\ n \in In({"left"}) \ Earlier
    /\ successor \in (IF On("successor") THEN Staying ELSE Running) \ {n}

(* Each request may find another successor.  A member that has left takes nothing. *)
HandOverValue(n, successor, key) ==
    LET value == members[n].store.table[key]
    IN  /\ MayHandOver(n, successor) /\ successor \notin Earlier /\ value \in Unconfirmed(n)
        /\ members' = [members EXCEPT ![n].confirmed = {old \in @ : old.key # key} \cup {value},
                                      ![successor].store = IF successor \in Staying THEN Kept(@, {value}) ELSE @]
        /\ UNCHANGED <<now, latest>>

HandOverLeaves(n, successor) ==
    /\ MayHandOver(n, successor) /\ ~members[n].isHeard
    /\ members' = [members EXCEPT ![n].isHeard = TRUE,
                                  ![successor].leaves = IF successor \in Staying THEN @ \cup members[n].leaves ELSE @]
    /\ UNCHANGED <<now, latest>>

Ended == [NewMember EXCEPT !.phase = "ended"]

End(n) ==
    /\ n \in In({"left"})
    /\ n \in Earlier \/ (members[n].isHeard /\ (Unconfirmed(n) = {} \/ ~On("transfer")))
    /\ Becomes(n, Ended)

Next ==
    \E n \in Node :
        \/ Start(n) \/ BecomeReady(n) \/ Leave(n) \/ End(n)
        \/ \E key \in Key, isLarge \in BOOLEAN : Write(n, key, isLarge)
        \/ \E other \in Node \ {n} :
            \/ Sync(n, other) \/ HandOverLeaves(n, other)
            \/ \E key \in Key : Gossip(other, n, key) \/ Fetch(n, other, key) \/ HandOverValue(n, other, key)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Some running member has the latest write of each key.  So none is lost, *)
(* and none is undone by an earlier one.                                   *)
AcknowledgedWritesSurvive ==
    \A key \in Key : latest[key] = 0 \/ \E n \in Running : members[n].store.table[key].at = latest[key]

ReadyMembersHaveTheState ==
    \A n \in In({"ready"}) : \A value \in members[n].settled : ~Lacks(members[n].store, value)

(* Some running member knows of each leave, and its gossip tells the others. *)
StopsAreKnown ==
    Earlier = {} => \A gone \in In({"ended"}) : \E n \in Running : gone \in members[n].leaves
=============================================================================
