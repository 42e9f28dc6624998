---------------------------- MODULE SwimSharing ----------------------------
(***************************************************************************)
(* What members say to all (R17): metadata, one key of state, and events.  *)
(*                                                                         *)
(* What was ever said is under way for good: it arrives at any member and  *)
(* at any time, once, again and again, or never.  That stands for gossip,  *)
(* for late packets, and for members that hold an event longer than others.*)
(*                                                                         *)
(* A sync repairs what was missed.  It has one packet each way after the   *)
(* question; SwimSync has it in pieces.                                    *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
    Node,      \* the members, from 1 on
    Joiner,    \* those that have just joined, and did not sync yet
    Speaker,   \* those that say something, and change their identities
    Metadata,  \* how often a member may say something of itself
    Values,    \* how often the key may be set
    Events,    \* how many events there may be
    Renewals,  \* how often a member may change its identity
    Restarts,  \* how often a member may begin anew
    Syncs,     \* how often a sync may begin
    Fix        \* the parts of the rules that are on

On(part) == part \in Fix

NoOne == 0

-----------------------------------------------------------------------------
(* Items.  An identity is an address and a generation.                     *)

Item(kind, address, generation, version) ==
    [kind |-> kind, a |-> address, g |-> generation, v |-> version]

(* ItemTable.isSameThing *)
IsSameThing(left, right) ==
    /\ left.kind = right.kind
    /\ CASE left.kind = "state"    -> TRUE
         [] left.kind = "metadata" -> left.a = right.a
         [] OTHER                  -> left = right

(* Any order of identities that is the same at all members: that of hashes,*)
(* so a later identity may come first.                                     *)
HasHigherFingerprint(item, known) == item.a > known.a \/ (item.a = known.a /\ item.g < known.g)

(* R17.1, R17.2: of two items about one thing.  ItemTable.isNewer *)
IsNewer(known, item) ==
    IF item.kind = "metadata" /\ item.g # known.g /\ On("generations") THEN item.g > known.g
    ELSE \/ item.v > known.v
         \/ /\ item.v = known.v
            /\ IF On("fingerprints") THEN HasHigherFingerprint(item, known) ELSE item # known

-----------------------------------------------------------------------------
(* What a member knows: of each member the identity and the version of what*)
(* it says of itself, or 0; the items, which are the value and the fresh   *)
(* events; the events that it only remembers; and the last event of each   *)
(* member that it forgot.                                                  *)

Nothing == [g |-> 0, v |-> 0]

Fresh(us, generation, isJoining) ==
    [known |-> [n \in Node |-> [g |-> IF n = us THEN generation ELSE 1, v |-> 0]],
     items |-> {}, spent |-> {}, last |-> [n \in Node |-> Nothing], clock |-> 0, isJoining |-> isJoining]

(* All that a sync tells (R16.3).  Syncing.sendRecords *)
Shared(me) ==
    me.items \cup {Item("metadata", n, me.known[n].g, me.known[n].v) : n \in {m \in Node : me.known[m].v > 0}}

(* R2.3: a newer identity takes the place of an earlier one, and has said  *)
(* nothing yet.  Merging.update                                            *)
Meet(me, identities) ==
    [me EXCEPT !.known = [n \in Node |-> IF identities[n] > @[n].g THEN [g |-> identities[n], v |-> 0] ELSE @[n]]]

(* R17.2: an event that was forgotten, or is older than one of the same    *)
(* member that was.  ForgettingEvents.wasForgotten                         *)
WasForgotten(me, event) ==
    LET last == me.last[event.a]
    IN /\ On("memory")
       /\ event.g < last.g \/ (event.g = last.g /\ event.v <= last.v)

(* Whether an item is news for a member.  Sharing.placeOf *)
IsNews(us, me, item) ==
    CASE item.kind = "metadata" ->
            /\ item.a # us
            /\ item.g = me.known[item.a].g \/ ~On("identities")
            /\ item.v > me.known[item.a].v
      [] item.kind = "state" -> \A known \in me.items : known.kind = "state" => IsNewer(known, item)
      [] OTHER -> item \notin me.items \cup me.spent /\ ~WasForgotten(me, item)

Highest(versions) == CHOOSE v \in versions : \A w \in versions : w <= v

(* R17.2: keeps what is new.  Sharing.accept *)
Keep(me, news) ==
    LET of(n) == {i \in news : i.kind = "metadata" /\ i.a = n}
        others == {i \in news : i.kind # "metadata"}
    IN [me EXCEPT
           !.known = [n \in Node |-> IF of(n) = {} THEN @[n]
                                     ELSE [g |-> @[n].g, v |-> (CHOOSE i \in of(n) : TRUE).v]],
           !.items = {i \in @ : \A new \in others : ~IsSameThing(i, new)} \cup others,
           !.clock = Highest({@} \cup {i.v : i \in others})]

(* R16.3: what a member lacks that told us these items.  Syncing.reply *)
Lacking(me, told) ==
    {item \in Shared(me) : ~\E i \in told : IsSameThing(i, item) /\ ~IsNewer(i, item)}

-----------------------------------------------------------------------------
(* The world.                                                              *)

VARIABLES
    views,   \* what each member knows
    said,    \* the items that were ever said
    packets, \* the packets of syncs that are under way
    peer,    \* with whom a member syncs, if it began a sync
    left,    \* how often each thing may still happen
    told,    \* the events that the user of each member was told of
    heard,   \* the values that each member heard of
    synced,  \* the members that ended a sync, or were there from the beginning
    pair,    \* two members that sync, undisturbed so far; or none
    flaw     \* the step properties that were broken

vars == <<views, said, packets, peer, left, told, heard, synced, pair, flaw>>

Init ==
    /\ views = [m \in Node |-> Fresh(m, 1, m \in Joiner)]
    /\ synced = Node \ Joiner
    /\ said = {} /\ packets = {} /\ peer = [m \in Node |-> NoOne]
    /\ left = [metadata |-> Metadata, values |-> Values, events |-> Events,
               renewals |-> Renewals, restarts |-> Restarts, syncs |-> Syncs]
    /\ told = [m \in Node |-> {}] /\ heard = [m \in Node |-> {}]
    /\ pair = {} /\ flaw = {}

Of(kind, items) == {i \in items : i.kind = kind}

(* The order of values, whatever the members make of it. *)
IsLater(item, known) == item.v > known.v \/ (item.v = known.v /\ HasHigherFingerprint(item, known))

(* What the user of a member is told of.  Sharing.accept *)
EventsTold(me, news, isSync) == IF isSync /\ me.isJoining THEN {} ELSE Of("event", news)

(* What must hold when a member takes news. *)
Faults(member, me, news, isSync) ==
    LET events == EventsTold(me, news, isSync)
        isBack ==
            \/ \E i \in Of("state", news), known \in Of("state", me.items) : ~IsLater(i, known)
            \/ \E i \in Of("metadata", news) : i.g = me.known[i.a].g /\ i.v <= me.known[i.a].v
        isOfAnother == \E i \in Of("metadata", news) : i.g # me.known[i.a].g
    IN (IF events \cap told[member] # {} THEN {"EventsAreToldOnce"} ELSE {})
       \cup (IF isSync /\ member \notin synced /\ events # {} THEN {"JoinersAreToldNoOldEvents"} ELSE {})
       \cup (IF isBack THEN {"ValuesNeverGoBack"} ELSE {})
       \cup (IF isOfAnother THEN {"MetadataIsOfItsIdentity"} ELSE {})

(* `items` arrived, and `news` of them are new. *)
Learn(member, me, items, news, isSync) ==
    /\ told' = [told EXCEPT ![member] = @ \cup EventsTold(me, news, isSync)]
    /\ heard' = [heard EXCEPT ![member] = @ \cup Of("state", items)]
    /\ flaw' = flaw \cup Faults(member, me, news, isSync)

(* An item arrives that was ever said. *)
Hear(member, item) ==
    /\ IsNews(member, views[member], item)
    /\ views' = [views EXCEPT ![member] = Keep(@, {item})]
    /\ Learn(member, views[member], {item}, {item}, FALSE)
    /\ pair' = {}
    /\ UNCHANGED <<said, packets, peer, left, synced>>

(* R9.4: a member hears from another, and so of its identity. *)
HearFrom(member, other) ==
    /\ views[member].known[other].g < views[other].known[other].g
    /\ views' = [views EXCEPT ![member].known[other] = [g |-> views[other].known[other].g, v |-> 0]]
    /\ pair' = {}
    /\ UNCHANGED <<said, packets, peer, left, told, heard, synced, flaw>>

(* R17: a member says something.  Sharing.share *)
Say(member, item) ==
    /\ said' = said \cup {item}
    /\ views' = [views EXCEPT ![member] = Keep(@, {item})]
    /\ told' = [told EXCEPT ![member] = @ \cup Of("event", {item})]
    /\ heard' = [heard EXCEPT ![member] = @ \cup Of("state", {item})]
    /\ pair' = {}
    /\ UNCHANGED <<packets, peer, synced, flaw>>

SayMetadata(member) ==
    LET own == views[member].known[member]
    IN /\ left.metadata > 0 /\ left' = [left EXCEPT !.metadata = @ - 1]
       /\ Say(member, Item("metadata", member, own.g, own.v + 1))

SetValue(member) ==
    /\ left.values > 0 /\ left' = [left EXCEPT !.values = @ - 1]
    /\ Say(member, Item("state", member, views[member].known[member].g, views[member].clock + 1))

SayEvent(member) ==
    /\ left.events > 0 /\ left' = [left EXCEPT !.events = @ - 1]
    /\ Say(member, Item("event", member, views[member].known[member].g, views[member].clock + 1))

(* R17.2: an event is not fresh any more, and later it is forgotten.       *)
(* ForgettingEvents.forget                                                 *)
Spend(member, event) ==
    /\ views' = [views EXCEPT ![member].items = @ \ {event}, ![member].spent = @ \cup {event}]
    /\ pair' = {}
    /\ UNCHANGED <<said, packets, peer, left, told, heard, synced, flaw>>

Forget(member, event) ==
    LET last == views[member].last[event.a]
        isLater == event.g > last.g \/ (event.g = last.g /\ event.v > last.v)
    IN /\ views' = [views EXCEPT
                       ![member].spent = @ \ {event},
                       ![member].last[event.a] = IF isLater THEN [g |-> event.g, v |-> event.v] ELSE @]
       /\ pair' = {}
       /\ UNCHANGED <<said, packets, peer, left, told, heard, synced, flaw>>

(* What is under way to an identity that was given up is lost (R9.3). *)
GiveUpIdentity(member) ==
    /\ packets' = {p \in packets : p.to # member}
    /\ peer' = [peer EXCEPT ![member] = NoOne]
    /\ pair' = {}

(* R6.2, R17.1: a member changes its identity, and says anew what it said  *)
(* of itself.  Sharing.renew                                               *)
Renew(member) ==
    LET own == views[member].known[member]
        next == [g |-> own.g + 1, v |-> IF own.v = 0 THEN 0 ELSE own.v + 1]
    IN /\ left.renewals > 0
       /\ left' = [left EXCEPT !.renewals = @ - 1]
       /\ views' = [views EXCEPT ![member].known[member] = next]
       /\ said' = IF own.v = 0 THEN said ELSE said \cup {Item("metadata", member, next.g, next.v)}
       /\ GiveUpIdentity(member)
       /\ UNCHANGED <<told, heard, synced, flaw>>

(* R12.12: its process begins anew, and knows nothing.  What it said of    *)
(* itself it says again, as its first version.                             *)
Restart(member) ==
    LET own == views[member].known[member]
        next == [g |-> own.g + 1, v |-> IF own.v = 0 THEN 0 ELSE 1]
    IN /\ left.restarts > 0
       /\ left' = [left EXCEPT !.restarts = @ - 1]
       /\ views' = [views EXCEPT ![member] = [Fresh(member, next.g, TRUE) EXCEPT !.known[member] = next]]
       /\ said' = IF own.v = 0 THEN said ELSE said \cup {Item("metadata", member, next.g, next.v)}
       /\ synced' = synced \ {member}
       /\ told' = [told EXCEPT ![member] = {}] /\ heard' = [heard EXCEPT ![member] = {}]
       /\ GiveUpIdentity(member)
       /\ UNCHANGED flaw

-----------------------------------------------------------------------------
(* Syncs (R16.3).  A packet names its sender, and all but the question name*)
(* the identities that it knows.                                           *)

Packet(kind, from, to, me, items) ==
    [kind |-> kind, from |-> from, to |-> to, items |-> items,
     ids |-> [n \in Node |-> IF kind = "question" /\ n # from THEN 0 ELSE me.known[n].g]]

(* R16.2, R16.4: a member begins a sync.  Syncing.start *)
Start(member, other) ==
    /\ left.syncs > 0 /\ member # other /\ peer[member] = NoOne
    /\ left' = [left EXCEPT !.syncs = @ - 1]
    /\ packets' = packets \cup {Packet("question", member, other, views[member], {})}
    /\ peer' = [peer EXCEPT ![member] = other]
    /\ pair' = IF packets = {} THEN {member, other} ELSE {}
    /\ UNCHANGED <<views, said, told, heard, synced, flaw>>

(* R16.3, R17.2: no answer comes in time.  A member that joins is joining  *)
(* still.  Of no effect if no sync can follow.  Syncing.fire               *)
GiveUp(member) ==
    /\ peer[member] # NoOne /\ (left.syncs > 0 \/ views[member].isJoining)
    /\ peer' = [peer EXCEPT ![member] = NoOne]
    /\ views' = IF On("firstSync") THEN views ELSE [views EXCEPT ![member].isJoining = FALSE]
    /\ pair' = {}
    /\ UNCHANGED <<said, packets, left, told, heard, synced, flaw>>

(* Syncing.answer *)
Answer(us, me, p) ==
    CASE p.kind = "question" -> {Packet("records", us, p.from, me, Shared(me))}
      [] p.kind = "records" /\ peer[us] = p.from ->
            {Packet("reply", us, p.from, me, Lacking(me, p.items))}
      [] OTHER -> {}

(* Whether a sync of ours, or with us, ends with this packet. *)
EndsSync(us, p) == p.kind = "reply" \/ (p.kind = "records" /\ peer[us] = p.from)

Receive(p) ==
    /\ p.ids[p.from] >= views[p.to].known[p.from].g
    /\ \E me \in {Meet(views[p.to], p.ids)} :
       \E news \in {{i \in p.items : IsNews(p.to, me, i)}} :
       \E next \in {[Keep(me, news) EXCEPT !.isJoining = @ /\ ~EndsSync(p.to, p)]} :
          /\ views' = [views EXCEPT ![p.to] = next]
          /\ Learn(p.to, me, p.items, news, TRUE)
          /\ packets' = (packets \ {p}) \cup Answer(p.to, next, p)
    /\ synced' = IF EndsSync(p.to, p) THEN synced \cup {p.to} ELSE synced
    /\ peer' = IF p.kind = "records" /\ peer[p.to] = p.from THEN [peer EXCEPT ![p.to] = NoOne] ELSE peer
    /\ UNCHANGED <<said, left, pair>>

ReceivePacket == \E p \in packets : Receive(p)
HearItem(m) == \E item \in said : Hear(m, item)
SpendEvent(m) == \E event \in Of("event", views[m].items) : Spend(m, event)
ForgetEvent(m) == \E event \in views[m].spent : Forget(m, event)

Next ==
    \/ ReceivePacket
    \/ \E m \in Speaker : SayMetadata(m) \/ SetValue(m) \/ SayEvent(m) \/ Renew(m) \/ Restart(m)
    \/ \E m \in Node :
          \/ GiveUp(m) \/ HearItem(m) \/ SpendEvent(m) \/ ForgetEvent(m)
          \/ \E n \in Node : HearFrom(m, n) \/ Start(m, n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* No user is told of an event twice, however late it comes (R17.2). *)
EventsAreToldOnce == "EventsAreToldOnce" \notin flaw

(* A member that joins is told of no event by a sync before one has ended  *)
(* (R17.2).                                                                *)
JoinersAreToldNoOldEvents == "JoinersAreToldNoOldEvents" \notin flaw

(* A value never goes back to an earlier one, nor does what a member says  *)
(* of itself (R17.1, R17.2).                                               *)
ValuesNeverGoBack == "ValuesNeverGoBack" \notin flaw

(* What a member said under an earlier identity is not kept with a later   *)
(* one (R17.1).                                                            *)
MetadataIsOfItsIdentity == "MetadataIsOfItsIdentity" \notin flaw

(* Members that heard of the same values have the same one, in whatever    *)
(* order they heard of them (R17.2).                                       *)
SameValuesSameState ==
    \A m, n \in Node : heard[m] = heard[n] => Of("state", views[m].items) = Of("state", views[n].items)

(* After a sync that nothing disturbed both members have the same items,   *)
(* but for events that one of them was told of long ago (R16.3).           *)
SyncsSuffice ==
    (pair # {} /\ packets = {}) =>
        \A m, n \in pair : \A item \in Shared(views[m]) :
            \/ item \in Shared(views[n]) \cup views[n].spent
            \/ item.kind = "event" /\ WasForgotten(views[n], item)

(* R17.2: there is one item about each thing. *)
ItemsAreInOrder ==
    \A m \in Node :
        /\ \A one, other \in views[m].items : IsSameThing(one, other) => one = other
        /\ views[m].items \cap views[m].spent = {}
=============================================================================
