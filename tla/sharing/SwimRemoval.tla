---------------------------- MODULE SwimRemoval ----------------------------
(* One key that expires or is removed, and whose room comes back (R17.4,   *)
(* R17.5). What a member has of it is a number, and the higher one stands: *)
(* twice the version for a value, one more for its removal, 0 for nothing. *)
(* Time is left out: no packet outlasts a spent removal, so telling is one *)
(* step.  A member may be away for longer than it is waited for, or later  *)
(* removals may need the room, but the two together are the rule's limit.  *)
EXTENDS Naturals

CONSTANTS
    Node,
    MaxVersion,
    Fix         \* the parts of the rules that hold: "version", "confirm", "wait", "keep"

VARIABLES
    has,        \* what each member has
    clock,      \* the latest version that a user said
    ended,      \* the versions that expired, or are removals
    away,       \* the members that are cut off, and Down for the others
    isCrowded,  \* whether later removals need the room; otherwise members stay away for any time
    asked,      \* the removal that is to be confirmed
    confirmed,  \* the members that did
    forgotten   \* the latest removal that members were told to forget

vars == <<has, clock, ended, away, isCrowded, asked, confirmed, forgotten>>

Higher(one, other) == IF one > other THEN one ELSE other
IsRemoval(entry) == entry % 2 = 1
IsValue(held) == held > 0 /\ held % 2 = 0

Init ==
    /\ has = [each \in Node |-> 2]
    /\ clock = 1
    /\ ended = {}
    /\ away \in {{}, {1}}
    /\ isCrowded \in BOOLEAN
    /\ asked = 0
    /\ confirmed = {}
    /\ forgotten = 0

Set(m) ==
    /\ clock < MaxVersion
    /\ clock' = clock + 1
    /\ has' = [has EXCEPT ![m] = 2 * (clock + 1)]
    /\ UNCHANGED <<isCrowded, ended, away, asked, confirmed, forgotten>>

Remove(m) ==
    /\ clock < MaxVersion
    /\ clock' = clock + 1
    /\ has' = [has EXCEPT ![m] = 2 * (clock + 1) + 1]
    /\ ended' = ended \cup {clock + 1}
    /\ UNCHANGED <<isCrowded, away, asked, confirmed, forgotten>>

(* R17.4: the removal has the version of the value that expired. *)
Expire(m) ==
    /\ IsValue(has[m])
    /\ has' = [has EXCEPT ![m] = has[m] + (IF "version" \in Fix THEN 1 ELSE 3)]
    /\ ended' = ended \cup {has[m] \div 2}
    /\ UNCHANGED <<isCrowded, clock, away, asked, confirmed, forgotten>>

Tell(m, n) ==
    /\ {m, n} \cap away = {}
    /\ has' = [has EXCEPT ![n] = Higher(has[n], has[m])]
    /\ UNCHANGED <<isCrowded, clock, ended, away, asked, confirmed, forgotten>>

Return == away' = {} /\ UNCHANGED <<isCrowded, has, clock, ended, asked, confirmed, forgotten>>

Ask(m) ==
    /\ IsRemoval(has[m]) /\ has[m] > asked /\ m \notin away
    /\ asked' = has[m]
    /\ confirmed' = {}
    /\ UNCHANGED <<isCrowded, has, clock, ended, away, forgotten>>

(* R17.5: a member takes the removal that it confirms. *)
Confirm(m) ==
    /\ asked > 0 /\ m \notin away
    /\ has' = [has EXCEPT ![m] = Higher(has[m], asked)]
    /\ confirmed' = confirmed \cup {m}
    /\ UNCHANGED <<isCrowded, clock, ended, away, asked, forgotten>>

Forget ==
    /\ ("confirm" \in Fix) => ((Node \ away) \subseteq confirmed)
    /\ ("wait" \in Fix /\ isCrowded) => (away = {})
    /\ ("keep" \in Fix) => isCrowded
    /\ forgotten' = asked
    /\ UNCHANGED <<isCrowded, has, clock, ended, away, asked, confirmed>>

Drop(m) ==
    /\ has[m] = forgotten
    /\ has' = [has EXCEPT ![m] = 0]
    /\ UNCHANGED <<isCrowded, clock, ended, away, asked, confirmed, forgotten>>

Next ==
    \/ Return
    \/ Forget
    \/ \E a \in Node : Set(a) \/ (\E b \in Node : Tell(a, b))
    \/ \E c \in Node : Remove(c) \/ Expire(c) \/ Ask(c) \/ Confirm(c) \/ Drop(c)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Once a removal may be dropped, no member has a value that it removed. *)
RemovedKeysStayRemoved == \A k \in Node : IsValue(has[k]) => has[k] > forgotten

(* The latest value stands until it ends itself. *)
LaterValuesStay ==
    (clock \notin ended) =>
        ((\E i \in Node : has[i] = 2 * clock) /\ (\A j \in Node : has[j] <= 2 * clock))
=============================================================================
