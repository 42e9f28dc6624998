----------------------------- MODULE SwimReunion -----------------------------
(***************************************************************************)
(* The end of a partition (R14.9): we are on one side, the peers on the    *)
(* other.  The rest of our side is not modelled: it is our contact, and    *)
(* may confirm any suspicion.  Neither is what the peers conclude of us.   *)
(*                                                                         *)
(* Once the partition is over no packet is lost, and a round trip is       *)
(* shorter than any timer.  So a suspicion among the peers is refuted in   *)
(* time, and only a Down that crosses makes them Down for each other.      *)
(* That none crosses needs an empty Gone, and the assumptions of Given:    *)
(*                                                                         *)
(*   "contact"  we have a contact until our last suspicion has expired;    *)
(*   "long"     the partition lasts until all peers are Down here.         *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
    Peer,   \* the members of the other side
    Gone,   \* members that crashed before, and are Down for all
    Given,  \* the assumptions that hold
    Fix     \* the parts of the rule that are on

On(part) == part \in Fix

VARIABLES
    me,        \* what we know, and in `telling` the peers to which their own record is under way
    refuted,   \* the peers that have refuted, and are at incarnation 1
    replying,  \* those whose refutation is under way to us
    wronged,   \* those that were ever Down for another peer
    parted     \* our table when the partition ended; empty while it lasts

vars == <<me, refuted, replying, wronged, parted>>

-----------------------------------------------------------------------------
(* Part 1: our member.  At incarnation 0 a peer is "alive", "suspect",     *)
(* "extended" (Suspect for longer, for want of confirmations), "down", or  *)
(* "ours" (Down in our view alone).  "back" is Alive at incarnation 1.     *)

Having(s, statuses) == {p \in Peer : s.status[p] \in statuses}
Down(s) == Having(s, {"down", "ours"})

(* R14.9, 1.  Reunion.withholds *)
Withholds(s) == On("withhold") /\ s.hasContact

(* R7.5: `queue` has the Downs that wait for gossip.  Merging.declareDown *)
DeclareDown(s, member, new) ==
    [s EXCEPT !.status[member] = new,
              !.queue = IF new = "down" /\ ~Withholds(s) THEN s.queue \cup {member} ELSE s.queue]

(* R14.9, 2: the refutations of these members arrive.  Reunion.start *)
Start(s, members) ==
    [s EXCEPT !.status = [p \in Peer |-> IF p \in members THEN "back" ELSE s.status[p]],
              !.queue = s.queue \ members,
              !.isReunion = s.isReunion \/ members \cap Down(s) # {}]

(* R14.9, 2: what a sync tells of a Down.  Reunion.soften *)
Soften(s) == IF On("soften") /\ (s.isReunion \/ s.hasContact) THEN "suspect" ELSE "down"

Tell(s, members) == [s EXCEPT !.telling = s.telling \cup members]

(* R14.9, 3: the possible outcomes where one Down member is chosen, among few.  Reunion.recall *)
Recall(s) ==
    IF On("recall") /\ s.isReunion /\ Down(s) # {}
    THEN {Tell(s, {p} \ Gone) : p \in Down(s) \cup Gone}
    ELSE {s}

(* The possible outcomes of a packet with refutations.  Receiving.receiveFromOther *)
Receive(s, members) ==
    IF members \cap Down(s) # {} THEN Recall(Start(s, members)) ELSE {Start(s, members)}

(* R14.9, 4.  Reunion.remindSuspect *)
RemindSuspect(s, member) == IF On("remind") THEN Tell(s, {member}) ELSE s

-----------------------------------------------------------------------------
(* Part 2: the world. *)

IsHealed == parted # {}
IsQuiet == me.telling = {} /\ replying = {}

(* One of our timers fires.  What it sends into the partition is lost. *)
Fire(after) ==
    /\ IsQuiet
    /\ me' = IF IsHealed THEN after ELSE [after EXCEPT !.telling = {}]
    /\ UNCHANGED <<refuted, replying, wronged, parted>>

Init ==
    /\ me = [status |-> [p \in Peer |-> "alive"], queue |-> {}, telling |-> {},
             hasContact |-> TRUE, isReunion |-> FALSE]
    /\ refuted = {} /\ replying = {} /\ wronged = {} /\ parted = {}

Suspect(p) == ~IsHealed /\ me.status[p] = "alive" /\ Fire([me EXCEPT !.status[p] = "suspect"])

(* R14.2: the timer of a suspicion, confirmed or not.  Merging.expire *)
Expire(p) ==
    \/ me.status[p] \in {"suspect", "extended"} /\ Fire(Tell(DeclareDown(me, p, "down"), {p}))
    \/ me.status[p] = "suspect" /\ Fire(RemindSuspect([me EXCEPT !.status[p] = "extended"], p))
    \/ me.status[p] = "extended" /\ Fire(Tell(DeclareDown(me, p, "ours"), {p}))

EndContact ==
    /\ me.hasContact
    /\ "contact" \in Given => Having(me, {"alive", "suspect", "extended"}) = {}
    /\ Fire([me EXCEPT !.hasContact = FALSE])

EndReunion ==
    /\ me.isReunion
    /\ Fire([me EXCEPT !.isReunion = FALSE])

Heal ==
    /\ ~IsHealed
    /\ "long" \in Given => Down(me) = Peer
    /\ parted' = {<<p, me.status[p]>> : p \in Peer}
    /\ UNCHANGED <<me, refuted, replying, wronged>>

(* R9.4: a packet of a peer that is Down here gets a TurnUndead.  Receiving.distrust *)
Distrust(p) ==
    /\ IsHealed /\ p \in Down(me) \ refuted
    /\ me' = Tell(me, {p})
    /\ UNCHANGED <<refuted, replying, wronged, parted>>

(* R13.3: a peer gets its record, and answers if that is news.  OwnIdentity.update *)
Refute(p) ==
    /\ p \in me.telling
    /\ me' = [me EXCEPT !.telling = me.telling \ {p}]
    /\ refuted' = refuted \cup {p} /\ replying' = replying \cup ({p} \ refuted)
    /\ UNCHANGED <<wronged, parted>>

Return(p) ==
    /\ p \in replying /\ replying' = replying \ {p}
    /\ me' \in Receive(me, {p})
    /\ UNCHANGED <<refuted, wronged, parted>>

(* R8.2: our gossip reaches an active peer, which has heard of no refutation. *)
Gossip(p) ==
    /\ IsHealed /\ p \notin Down(me)
    /\ wronged' = wronged \cup (me.queue \ {p})
    /\ UNCHANGED <<me, refuted, replying, parted>>

(* R16.3: such a peer tells us that the others are Alive, and we correct   *)
(* it.  It passes that on to them.  Syncing.correct                        *)
Sync(p) ==
    /\ IsHealed /\ p \notin Down(me)
    /\ wronged' = IF Soften(me) = "down" THEN wronged \cup Having(me, {"down"}) ELSE wronged
    /\ me' = Tell(me, Having(me, {"down"}))
    /\ UNCHANGED <<refuted, replying, parted>>

Next ==
    \/ Heal \/ EndContact \/ EndReunion
    \/ \E p \in Peer : Suspect(p) \/ Expire(p) \/ Distrust(p) \/ Refute(p) \/ Return(p) \/ Gossip(p) \/ Sync(p)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* The members of the other side are never Down for each other. *)
NoDownCrosses == wronged = {}

(* A member that was alone, and has one peer back, has all back before any *)
(* timer fires.  This needs Gone to be empty.                              *)
TheLoneGetAllBack == (IsQuiet /\ parted = {<<p, "ours">> : p \in Peer}) => Down(me) \in {{}, Peer}

(* If the partition ends within the shortest time of a suspicion that no   *)
(* member confirms, the suspect is never Down, though no gossip reaches it. *)
SuspectsGetTheirChance == \A p \in Peer : <<p, "suspect">> \in parted => me.status[p] # "ours"
=============================================================================
