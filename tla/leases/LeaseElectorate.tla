-------------------------- MODULE LeaseElectorate --------------------------
(* How an electorate is founded and changed (R22.3, R22.5).  A request and *)
(* its replies are one step, which reaches any set of members.  `Tell` is  *)
(* every other message, however late.  A member is bound by its promise    *)
(* just while the lease rests on it, which Lease justifies.                *)
EXTENDS LeaseQuorum

CONSTANTS
    Size,           \* the members are 1 to Size
    FirstVoters,    \* with 1 as their holder and tiebreaker; or none
    Claims,
    Changes,
    Mortal,         \* the members that may leave or crash
    Unchosen,       \* the members that the filter no longer chooses; they vote, and may be chosen again
    Passive,        \* the members that never claim, which only makes a model smaller
    Strict,         \* whether the members have StrictGuarantees
    RemovesSilent,  \* whether a voter may be silent for the long wait, after which any quorum removes it
    OutlastsTimeout, \* whether a partition may last longer than MaxPartitionTime
    Safeguards,     \* "told": R22.2 and R25.2 for outdated members; "majority": who may replace a voter (R22.3)
    FounderReaches  \* "all" members that run, "most" members, or "any"

VARIABLES
    gone,
    known,          \* each member's electorate
    told,           \* the departures that a member knows of together with the electorate of that time
    lease,
    hasRival,       \* whether a second member has won the lease
    claims,
    changes

vars == <<gone, known, told, lease, hasRival, claims, changes>>

Members == 1..Size
Running == Members \ gone
Candidates == Running \ Unchosen
NoSide == Side({}, 0)

(* A version is the number of the holder that made it, and a count of that holder's steps. *)
Founded(n, side) == [number |-> n, step |-> 0, new |-> side, old |-> NoSide]
NoElectorate == Founded(0, NoSide)
IsNewer(one, other) == one.number > other.number \/ (one.number = other.number /\ one.step > other.step)
IsJoint(electorate) == electorate.old # NoSide

(* `isGranted` says that a quorum has granted a renewal with the holder's present version. *)
NoLease == [holder |-> 0, grants |-> {}, isGranted |-> FALSE]

Init ==
    /\ gone = {}
    /\ known = [m \in Members |-> IF m \in FirstVoters THEN Founded(1, Side(FirstVoters, 1)) ELSE NoElectorate]
    /\ told = [m \in Members |-> {}]
    /\ lease = IF FirstVoters = {} THEN NoLease ELSE [holder |-> 1, grants |-> FirstVoters, isGranted |-> TRUE]
    /\ hasRival = FALSE
    /\ claims = 0
    /\ changes = 0

Told(listeners, news) == [v \in Members |-> IF v \in listeners /\ IsNewer(news, known[v]) THEN news ELSE known[v]]

Informed(informed, departures) == [v \in Members |-> IF v \in informed THEN told[v] \cup departures ELSE told[v]]

Tell(from, to) ==
    /\ to \in Running
    /\ known' = Told({to}, known[from])
    /\ told' = IF Strict THEN Informed({to}, told[from]) ELSE told
    /\ <<known', told'>> # <<known, told>>
    /\ lease' = IF lease.holder = to /\ known' # known THEN NoLease ELSE lease
    /\ UNCHANGED <<gone, hasRival, claims, changes>>

(* R25.2: a strict member discounts only the voters of whose departure it was told. *)
Discountable(poller) == IF Strict /\ "told" \in Safeguards THEN told[poller] ELSE gone

(* R22.2: any other needs half of the voters that may have replaced it, until the long wait is over. *)
IsNotOutdated(poller, pollees) ==
    (~Strict /\ ~RemovesSilent /\ "told" \in Safeguards) =>
        \A list \in {known[poller].new, known[poller].old} :
            2 * Cardinality((list.voters \ told[poller]) \cap pollees) >= Cardinality(list.voters \ told[poller])

Accept(voters, sent) == \A v \in voters : ~IsNewer(known[v], sent)

(* An old voter that missed the change does not know that a new voter could be its rival. *)
IsKnownToOldVoters(asker, joint, departed, replied) ==
    asker \in joint.old.voters \/ (joint.old.voters \ departed) \subseteq replied

RenewalHolds(carried, absent, renewers) ==
    IsQuorum(carried.new, absent, renewers) /\ IsQuorum(carried.old, absent, renewers)

Renew(granters) ==
    /\ lease.holder \in granters
    /\ Accept(granters, known[lease.holder])
    /\ \E heard \in SUBSET gone :
        /\ RenewalHolds(known[lease.holder], heard, granters)
        /\ IsKnownToOldVoters(lease.holder, known[lease.holder], heard, granters)
        /\ told' = Informed(granters, heard \cup told[lease.holder])
    /\ known' = Told(granters, known[lease.holder])
    /\ lease' = [lease EXCEPT !.grants = granters, !.isGranted = TRUE]
    /\ UNCHANGED <<gone, hasRival, claims, changes>>

Lapse == lease # NoLease /\ lease' = NoLease /\ UNCHANGED <<gone, known, told, hasRival, claims, changes>>

(* The farewell is a message like any other, so a crash is a departure of which no one is told.  Members that are not strict *)
(* also count an end that they notice while they still grant renewals.                                                       *)
Go(m) ==
    /\ m \in Running
    /\ gone' = gone \cup {m}
    /\ told' = Informed({m} \cup (IF Strict THEN {} ELSE lease.grants), {m})
    /\ lease' = IF lease.holder = m THEN NoLease ELSE lease
    /\ UNCHANGED <<known, hasRival, claims, changes>>

-----------------------------------------------------------------------------
(* Changes (R22.3) *)
held == known[lease.holder]

TakeStep(newSide, oldSide) ==
    /\ known' = [known EXCEPT ![lease.holder] = [@ EXCEPT !.step = @ + 1, !.new = newSide, !.old = oldSide]]
    /\ lease' = [lease EXCEPT !.isGranted = FALSE]
    /\ UNCHANGED <<gone, told, hasRival, claims>>

(* The silent voters that allow for a change of a list.  Unless they are strict, they expect it only of a majority, which includes *)
(* the voters that have gone since they fell silent.                                                                               *)
Outvoted(list) ==
    {v \in Members \ lease.grants :
        Strict \/ "majority" \notin Safeguards \/ IsQuorum(Side(list.voters, 0), told[v], lease.grants \cup gone)}

(* The voters of a list that a change does not wait for. *)
Dispensable(list) == gone \cup IF RemovesSilent THEN Members \ lease.grants ELSE Outvoted(list)

BeginChange(voters) ==
    /\ changes < Changes /\ lease.isGranted /\ ~IsJoint(held)
    /\ lease.holder \in voters /\ Side(voters, lease.holder) # held.new
    /\ (voters \ held.new.voters) \subseteq lease.grants
    /\ (held.new.voters \ voters) \subseteq Dispensable(held.new)
    /\ TakeStep(Side(voters, lease.holder), held.new)
    /\ changes' = changes + 1

(* A voter that missed the change would be a quorum of the old electorate once the others are gone. *)
EndChange ==
    /\ lease.isGranted /\ IsJoint(held)
    /\ \A v \in held.old.voters \ Dispensable(held.old) : known[v] = held
    /\ TakeStep(held.new, NoSide)
    /\ UNCHANGED changes

-----------------------------------------------------------------------------
(* Claims, and new electorates (R22.5) *)
AreFree(asked) == asked \cap lease.grants = {}

Take(winner, backers) ==
    /\ claims < Claims
    /\ claims' = claims + 1
    /\ hasRival' = (hasRival \/ lease # NoLease)
    /\ lease' = [holder |-> winner, grants |-> backers, isGranted |-> FALSE]
    /\ UNCHANGED <<gone, told, changes>>

ClaimHolds(claimant, found, missing, backing) ==
    /\ claimant \in found.new.voters
    /\ WinsClaim(found.new, missing, gone \ lease.grants, backing)
    /\ WinsClaim(found.old, missing, gone \ lease.grants, backing)
    /\ IsKnownToOldVoters(claimant, found, missing, backing)

(* A claimant that gets a newer electorate in a reply has been told it, and is judged by that. *)
Claim(m, granters) ==
    /\ m \in granters /\ AreFree(granters)
    /\ Accept(granters, known[m]) /\ IsNotOutdated(m, granters)
    /\ \E heard \in SUBSET Discountable(m) : ClaimHolds(m, known[m], heard, granters)
    /\ known' = [Told(granters, known[m]) EXCEPT ![m] = [@ EXCEPT !.number = claims + 2, !.step = 0]]
    /\ Take(m, granters)

(* No voter can claim, and each that still runs answers. *)
IsVoid(remembered, present, lost) ==
    /\ remembered.new.voters \subseteq (lost \cup Unchosen)
    /\ (remembered.new.voters \cup remembered.old.voters) \subseteq (lost \cup present)

MayBeAllThatAnswer(reached) ==
    CASE FounderReaches = "all" -> reached = Running
      [] FounderReaches = "most" -> 2 * Cardinality(reached) > Size
      [] OTHER -> TRUE

MayFound(founder, repliers) ==
    /\ Accept(repliers, known[founder])
    /\ IsVoid(known[founder], repliers, Discountable(founder))

(* The founder could be a quorum of its own electorate, so all that answer must grant, *)
(* and its half wins only when the others know the electorate.                         *)
Found(m, answering) ==
    /\ m \in answering /\ MayBeAllThatAnswer(answering)
    /\ AreFree(answering) /\ MayFound(m, answering)
    /\ LET first == answering \ Unchosen
           before == IF known[m].new.voters \subseteq gone THEN Side(first, 0) ELSE known[m].new
       IN  known' = [known EXCEPT ![m] = [Founded(claims + 2, Side(first, m)) EXCEPT !.old = before]]
    /\ Take(m, answering)

(* R25.1: a strict member never continues without a quorum. *)
GoAlone(m) ==
    /\ OutlastsTimeout /\ ~Strict /\ AreFree({m})
    /\ known' = [known EXCEPT ![m] = Founded(claims + 2, Side({m}, m))]
    /\ Take(m, {m})

MemberGoesAlone == \E m \in Candidates : GoAlone(m)
HolderRenews == \E granters \in SUBSET Running : Renew(granters)
MemberClaims == \E m \in Running \ Passive, granters \in SUBSET Running : Claim(m, granters)
MemberFounds == \E m \in Candidates, granters \in SUBSET Running : Found(m, granters)

Next ==
    \/ MemberGoesAlone
    \/ \E from \in Members, to \in Members : Tell(from, to)
    \/ HolderRenews
    \/ \E voters \in SUBSET Members : BeginChange(voters)
    \/ EndChange \/ Lapse \/ MemberClaims \/ MemberFounds
    \/ \E m \in Mortal : Go(m)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
NoRivalWins == ~hasRival

(* When the running members reach each other again, one of them can win the lease and *)
(* keep it, or found an electorate, without waiting for MaxPartitionTime.             *)
SurvivorsCanHold ==
    \A m \in Running :
        (Candidates # {} /\ lease = NoLease /\ Accept(Running, known[m])) =>
            \/ MayFound(m, Running)
            \/ /\ \E next \in Candidates : ClaimHolds(next, known[m], gone, Running)
               /\ RenewalHolds(known[m], gone, Running)
=============================================================================
