----------------------------- MODULE RateLimit -----------------------------
(* One key of a rate limit in one window, while instances join, leave and  *)
(* crash (R27.1, R27.3, R27.4).  Of the owners that an instance knows, the *)
(* one with the highest number has the key.  Any instance may be asked at  *)
(* any time, so a request with an old view is covered.  One instance joins *)
(* or leaves at a time, and the channels keep their order (R20.3).         *)
EXTENDS Naturals, Sequences

CONSTANTS
    Size,
    Limit,
    Changes,        \* how many joins and leaves there may be
    Crashes,
    Share,          \* what an instance allows by itself; zero if no owner is ever silent
    Safeguards      \* the parts of the rules that are on: "give", "await", "view", "share" and "heir"

VARIABLES
    owners,     \* for each instance, those that it takes for owners; it is among them if it is one
    awaited,    \* the instances that have not yet confirmed it as an owner
    count,
    shared,     \* what it has granted by its local quota
    crashed,
    channels,
    changes,
    granted

vars == <<owners, awaited, count, shared, crashed, channels, changes, granted>>

All == 1..Size
Running == All \ crashed
Best(known) == CHOOSE best \in known : \A rival \in known : rival <= best

Init ==
    /\ owners = [me \in All |-> {1}] /\ awaited = [me \in All |-> {}]
    /\ count = [me \in All |-> 0] /\ shared = [me \in All |-> 0]
    /\ channels = [me \in All |-> [to \in All |-> <<>>]]
    /\ crashed = {} /\ changes = 0 /\ granted = 0

IsQuiet == \A from \in Running : \A dest \in Running : channels[from][dest] = <<>>

Counts(who) ==
    /\ who \in owners[who]
    /\ Best(owners[who]) = who \/ "view" \notin Safeguards
    /\ awaited[who] = {} \/ "await" \notin Safeguards

(* What an instance with this view sends to another, in front of its role. *)
Given(giver, taker, view, kept) ==
    IF taker # giver /\ Best(view) = taker /\ "give" \in Safeguards THEN kept ELSE 0

Grant(me) ==
    /\ me \notin crashed
    /\ Counts(me) /\ count[me] < Limit
    /\ count' = [count EXCEPT ![me] = @ + 1] /\ granted' = granted + 1
    /\ UNCHANGED <<owners, awaited, shared, crashed, channels, changes>>

GrantByLocalQuota(me) ==
    /\ me \notin crashed
    /\ shared[me] < Share
    /\ shared' = [shared EXCEPT ![me] = @ + 1] /\ granted' = granted + 1
    /\ UNCHANGED <<owners, awaited, count, crashed, channels, changes>>

(* The owner answers again.  The report of the local quota may come too late to stop any grant, so it is left out. *)
Recover(me) ==
    /\ me \notin crashed
    /\ "share" \notin Safeguards /\ shared[me] > 0
    /\ shared' = [shared EXCEPT ![me] = 0]
    /\ UNCHANGED <<owners, awaited, count, crashed, channels, changes, granted>>

ChangeRole(me) ==
    LET joins == me \notin owners[me]
        next == IF joins THEN owners[me] \cup {me} ELSE owners[me] \ {me}
    IN  /\ me \notin crashed
        /\ IsQuiet /\ changes < Changes /\ next # {}
        /\ owners' = [owners EXCEPT ![me] = next]
        /\ awaited' = [awaited EXCEPT ![me] = IF joins THEN Running \ {me} ELSE {}]
        /\ channels' = [channels EXCEPT ![me] = [to \in All |->
            IF to = me \/ to \in crashed THEN <<>>
            ELSE <<[isOwner |-> joins, isAnswer |-> FALSE, permits |-> Given(me, to, next, count[me])]>>]]
        /\ count' = [count EXCEPT ![me] = IF Best(next) = me THEN @ ELSE 0]
        /\ changes' = changes + 1
        /\ UNCHANGED <<shared, crashed, granted>>

Receive(me, sender) ==
    /\ me \notin crashed
    /\ channels[sender][me] # <<>>
    /\ LET told == Head(channels[sender][me])
           next == IF told.isOwner THEN owners[me] \cup {sender} ELSE owners[me] \ {sender}
           sum == count[me] + told.permits
           answer == [isOwner |-> me \in next, isAnswer |-> TRUE, permits |-> Given(me, sender, next, sum)]
       IN  /\ owners' = [owners EXCEPT ![me] = next]
           /\ awaited' = [awaited EXCEPT ![me] = @ \ {sender}]
           /\ count' = [count EXCEPT ![me] = IF Best(next) = sender THEN 0 ELSE sum]
           /\ channels' = [channels EXCEPT
                ![sender][me] = Tail(@),
                ![me][sender] = IF told.isAnswer THEN @ ELSE Append(@, answer)]
    /\ UNCHANGED <<shared, crashed, changes, granted>>

(* The only owner stops while the news of its replacement is under way, and so knows no instance that could take its count. *)
StopUninformed(me) ==
    /\ me \notin crashed
    /\ "heir" \notin Safeguards /\ owners[me] = {me}
    /\ \E heir \in Running \ {me} : heir \in owners[heir]
    /\ owners' = [other \in All |-> owners[other] \ {me}]
    /\ awaited' = [other \in All |-> awaited[other] \ {me}]
    /\ count' = [count EXCEPT ![me] = 0]
    /\ channels' = [from \in All |-> [channels[from] EXCEPT ![me] = <<>>]]
    /\ UNCHANGED <<shared, crashed, changes, granted>>

Crash(me) ==
    /\ me \notin crashed
    /\ Crashes > 0 /\ crashed = {} /\ IsQuiet /\ owners[me] # {me}
    /\ crashed' = {me}
    /\ owners' = [other \in All |-> owners[other] \ {me}]
    /\ count' = [count EXCEPT ![me] = 0]
    /\ UNCHANGED <<awaited, shared, channels, changes, granted>>

Next ==
    \E one \in All :
        \/ Grant(one) \/ GrantByLocalQuota(one) \/ Recover(one) \/ ChangeRole(one) \/ Crash(one)
        \/ StopUninformed(one)
        \/ \E peer \in All : Receive(one, peer)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Without a crash and without shares, this is the limit itself. *)
GrantsAreBounded == granted <= Limit * (IF crashed = {} THEN 1 ELSE 2) + Size * Share
=============================================================================
