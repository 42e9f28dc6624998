------------------------------ MODULE SwimKeys ------------------------------
(***************************************************************************)
(* Rotation of keys (R18.3): members that accept some keys and send with   *)
(* one, while operators change the ring that all are to have.              *)
(*                                                                         *)
(* Whatever a member ever said may arrive at any member, at any time, or   *)
(* never.  So a member judges the others by what they said long ago.       *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
    Node,      \* the members, from 1 on; a process that begins anew is another one
    Founder,   \* those that are members from the beginning
    Operator,  \* where operators take steps
    Key,       \* the keys, from 1 on; all members are configured with the first
    Steps,     \* how many steps the operators take
    Joins,     \* how often a member may join or come back
    Absences,  \* how often a member may be cut off, or end
    Fix        \* the parts of the rule that are on

On(part) == part \in Fix

-----------------------------------------------------------------------------
(* A ring has the keys that all are to accept, and the one to send with.   *)
(* Of two rings the later one stands, like any state (R17.2).              *)

Ring(time, owner, keys, use) == [t |-> time, by |-> owner, keys |-> keys, use |-> use]
Configured == Ring(0, 0, {1}, 1)

IsLater(ring, known) == ring.t > known.t \/ (ring.t = known.t /\ ring.by > known.by)

(* What operators ask for.  They wait neither for each other, nor for the  *)
(* step before.  Rotated is all three at once.                             *)
Installed(ring, key) == [ring EXCEPT !.keys = @ \cup {key}]
Used(ring, key) == IF key \in ring.keys THEN [ring EXCEPT !.use = key] ELSE ring
Removed(ring, key) == IF key # ring.use THEN [ring EXCEPT !.keys = @ \ {key}] ELSE ring
Rotated(ring, key) == [ring EXCEPT !.keys = {key}, !.use = key]

Asked(ring, key) == {Installed(ring, key), Used(ring, key), Removed(ring, key), Rotated(ring, key)}

-----------------------------------------------------------------------------
(* What a member knows of its keys: the ring, the keys that it accepts, the*)
(* one that it sends with, and whether that is the one of the ring.        *)

Fresh == [ring |-> Configured, accepts |-> {1}, sends |-> 1, uses |-> TRUE]

(* A member takes up a ring: it accepts more, and changes nothing else.    *)
TakeUp(me, ring) ==
    [ring |-> ring,
     accepts |-> IF On("noneSends") THEN me.accepts \cup ring.keys ELSE ring.keys,
     sends |-> IF On("allAccept") THEN me.sends ELSE ring.use,
     uses |-> ~On("allAccept")]

(* All others have the ring too: it sends with the key of the ring.        *)
Use(me) == [me EXCEPT !.sends = me.ring.use, !.uses = TRUE]

(* All others send with that key too: it accepts the ring and no more.     *)
Drop(me) == [me EXCEPT !.accepts = me.ring.keys]

IsDone(me) == me.uses /\ me.accepts = me.ring.keys

(* A member that joins takes over what the other has, but does not go back *)
(* on what it said of itself.                                              *)
HandedOver(me, host) == IF me.ring = host.ring /\ me.uses THEN me ELSE host

(* What a member says of itself (R17.1).                                   *)
Claim(me) == [ring |-> me.ring, uses |-> me.uses]

(* Whether a member that said this is as far as we are.                    *)
IsAsFar(me, claim) ==
    IF On("sameRing")
    THEN claim.ring = me.ring /\ (me.uses => claim.uses)
    ELSE IF me.uses THEN claim.uses /\ claim.ring.use = me.ring.use
                    ELSE me.ring.use \in claim.ring.keys

-----------------------------------------------------------------------------
(* The world.                                                              *)

VARIABLES
    views,   \* what each member knows of its keys
    active,  \* the members that take part
    known,   \* the members that each waits for
    said,    \* what each member ever said of itself
    waited,  \* the members that saw all others as far as they are, for a while
    left     \* how often each thing may still happen

vars == <<views, active, known, said, waited, left>>

Init ==
    /\ views = [m \in Node |-> Fresh]
    /\ active = Founder
    /\ known = [m \in Node |-> IF m \in Founder THEN Founder ELSE {}]
    /\ said = [m \in Node |-> {Claim(Fresh)}]
    /\ waited = {}
    /\ left = [steps |-> Steps, joins |-> Joins, absences |-> Absences]

(* A member has other keys, and says so.                                   *)
Become(member, me) ==
    /\ views' = [views EXCEPT ![member] = me]
    /\ said' = [said EXCEPT ![member] = @ \cup {Claim(me)}]
    /\ waited' = waited \ {member}

(* An operator asks for a ring at a member.                                *)
Ask(member, ring) ==
    /\ ring # views[member].ring
    /\ Become(member, TakeUp(views[member], [ring EXCEPT !.t = @ + 1, !.by = member]))
    /\ UNCHANGED <<active, known>>

Step(member) ==
    /\ left.steps > 0 /\ left' = [left EXCEPT !.steps = @ - 1]
    /\ \E key \in Key : \E ring \in Asked(views[member].ring, key) : Ask(member, ring)

(* A later ring arrives. *)
Hear(member, other) ==
    /\ member \in active
    /\ \E claim \in said[other] :
           /\ IsLater(claim.ring, views[member].ring)
           /\ Become(member, TakeUp(views[member], claim.ring))
           /\ UNCHANGED <<active, known, left>>

(* A member has seen all that it knows as far as it is itself, for as long *)
(* as the news of a join takes: if one had joined before, it would know.   *)
(* Any of them may seem Down, and run.                                     *)
Wait(member) ==
    /\ member \in active
    /\ ~IsDone(views[member]) /\ member \notin waited
    /\ \A n \in known[member] :
          \/ \E claim \in said[n] : IsAsFar(views[member], claim)
          \/ n # member /\ ~On("patience")
    /\ On("grace") => active \subseteq known[member]
    /\ waited' = waited \cup {member}
    /\ UNCHANGED <<views, active, known, said, left>>

(* It need not wait to use a ring that another member uses already.        *)
Proceed(member) ==
    /\ member \in active
    /\ \/ member \in waited
       \/ /\ ~views[member].uses
          /\ \E n \in known[member] : [ring |-> views[member].ring, uses |-> TRUE] \in said[n]
    /\ Become(member, IF views[member].uses THEN Drop(views[member]) ELSE Use(views[member]))
    /\ UNCHANGED <<active, known, left>>

(* A member joins, or comes back with the keys that it had.  The other must*)
(* accept one of them, and answers with the same.  Before it has the one   *)
(* that joins as active, both have the later ring, and the one that joins  *)
(* accepts and sends as the other does.                                    *)
Join(member, other) ==
    /\ member \notin active /\ other \in active
    /\ left.joins > 0 /\ left' = [left EXCEPT !.joins = @ - 1]
    /\ views[member].accepts \cap views[other].accepts # {}
    /\ active' = active \cup {member}
    /\ known' = [known EXCEPT ![member] = known[other] \cup {member}]
    /\ \E ring \in {views[member].ring} :
       \E host \in {IF IsLater(ring, views[other].ring) THEN TakeUp(views[other], ring) ELSE views[other]} :
       \E guest \in {IF On("handOver") THEN HandedOver(views[member], host) ELSE views[member]} :
          /\ views' = [views EXCEPT ![other] = host, ![member] = guest]
          /\ said' = [said EXCEPT ![other] = @ \cup {Claim(host)}, ![member] = @ \cup {Claim(guest)}]
          /\ waited' = IF host = views[other] THEN waited \ {member} ELSE waited \ {member, other}

(* The news of a join arrives.                                             *)
Meet(member, other) ==
    /\ member \in active
    /\ other \in active \ known[member]
    /\ known' = [known EXCEPT ![member] = @ \cup {other}]
    /\ waited' = waited \ {member}
    /\ UNCHANGED <<views, active, said, left>>

(* A member waits no more for one that left, or is Down and has the ring,  *)
(* or is Down when the retention is over.                                  *)
Miss(member, other) ==
    /\ member \in active
    /\ other \in known[member] \ active
    /\ known' = [known EXCEPT ![member] = @ \ {other}]
    /\ UNCHANGED <<views, active, said, waited, left>>

(* A member is cut off for long, or ends.  It does nothing meanwhile.      *)
Part(member) ==
    /\ member \in active
    /\ left.absences > 0 /\ left' = [left EXCEPT !.absences = @ - 1]
    /\ active' = active \ {member}
    /\ known' = [known EXCEPT ![member] = {}]
    /\ waited' = waited \ {member}
    /\ UNCHANGED <<views, said>>

OperatorActs(m) == m \in active /\ Step(m)

Next ==
    \/ \E m \in Node : Wait(m) \/ Proceed(m) \/ Part(m)
    \/ \E m \in Operator : OperatorActs(m)
    \/ \E m \in Node, n \in Node : Hear(m, n) \/ Meet(m, n) \/ Miss(m, n) \/ Join(m, n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* An operator at the first member rotates to the last key, each step when *)
(* the one before has ended, whatever else happens.  What is said arrives  *)
(* in the end, and waits end.                                              *)

Newest == CHOOSE key \in Key : \A other \in Key : other <= key

Rotate(member) ==
    LET ring == views[member].ring
    IN /\ IsDone(views[member])
       /\ Ask(member, CASE Newest \notin ring.keys -> Installed(ring, Newest)
                        [] ring.use # Newest        -> Used(ring, Newest)
                        [] OTHER                    -> [ring EXCEPT !.keys = {Newest}])
       /\ UNCHANGED left

FirstMemberRotates == 1 \in active /\ Rotate(1)

Progress ==
    \/ FirstMemberRotates
    \/ \E m \in Node : Wait(m) \/ Proceed(m)
    \/ \E m \in Node, n \in Node : Hear(m, n) \/ Meet(m, n) \/ Miss(m, n)

Fair == Init /\ [][Next \/ Progress]_vars /\ WF_vars(Progress)

-----------------------------------------------------------------------------
(* Each member can open what any other sends. *)
AllCanRead == \A m, n \in active : views[m].sends \in views[n].accepts

(* A member with a key that no operator removed can join anywhere. *)
TheRingIsAccepted == \A m \in active : views[m].ring.keys \subseteq views[m].accepts

(* In the end all have the new key, and no other. *)
RotationsEnd == <>[](1 \in active => \A m \in active : views[m].accepts = {Newest} /\ views[m].sends = Newest)
=============================================================================
