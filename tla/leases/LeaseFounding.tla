---------------------------- MODULE LeaseFounding ----------------------------
(* How a second lease can begin (R22.5, R22.8, R24.3, R25.4).  The network *)
(* splits once, for less than MaxPartitionTime or among strict members.    *)
(* Members start on either side, add the job at any time, and are replaced. *)
(* Each member knows only those that it has reached, and the name server   *)
(* may give it any answer.  A lease is a flag of the members that know its *)
(* electorate, because LeaseElectorate shows that one electorate is safe.  *)
EXTENDS LeaseRivals

CONSTANTS
    Size,        \* the members are 1 to Size, and start in that order
    First,       \* how many of them run before the partition
    Foreign,     \* the members of another service, which never have the job and which no seed names
    HasWitness,
    Strict,
    Removes,     \* whether instances stop, and an operator removes them on the other side
    Listings,    \* what the seeds may name: "all" instances that run, or only the "own" side
    AddsLate,    \* whether the job may lack a lease when the partition begins
    Safeguards   \* "census", "unmet" and "roll" (R22.5), "witness" and "heirs" (R24.3), "seeds" (R22.8), "service" (R25.4)

VARIABLES
    started,
    stopped,
    far,         \* the members on one side of the partition; none before it
    jobs,        \* the members that have added the job
    lost,        \* for each member, those that it has seen fall silent
    hadJob,      \* the members that had the job when the partition began
    voters,      \* for each member, the electorate that it knows; none if it knows no lease
    holds        \* the sides on which a lease is held

vars == <<started, stopped, far, jobs, lost, hadJob, voters, holds>>

Members == 1..Size
Running == started \ stopped
SideOf(m) == IF m \in far THEN "far" ELSE "near"
Near(m) == {other \in Running : SideOf(other) = SideOf(m)}
Lowest(some) == IF some = {} THEN 0 ELSE CHOOSE first \in some : \A later \in some : first <= later
On(safeguard) == safeguard \in Safeguards

Init ==
    /\ started = 1..First /\ stopped = {} /\ far = {}
    /\ jobs = IF AddsLate THEN {} ELSE started \ Foreign
    /\ lost = [m \in Members |-> {}] /\ hadJob = {}
    /\ voters = [m \in Members |-> {}] /\ holds = {}

(* A holder makes voters of the members of the job on its side. *)
Spread(known, having, side) == [v \in Members |-> IF v \in having \cap side THEN (known[v] \ side) \cup (having \cap side) ELSE known[v]]

Joined(m) == IF SideOf(m) \in holds /\ m \notin Foreign THEN Spread(voters, jobs \cup {m}, Near(m) \cup {m}) ELSE voters

-----------------------------------------------------------------------------
(* The world *)

(* A lease stays on the side that has a quorum of its voters. *)
Split(side) ==
    /\ far = {} /\ started = 1..First /\ side # {} /\ 1 \notin side
    /\ AddsLate \/ holds # {}
    /\ far' = side /\ hadJob' = jobs
    /\ lost' = [m \in Members |-> IF m \notin started THEN {} ELSE IF m \in side THEN started \ side ELSE side \cap started]
    /\ holds' = IF holds = {} THEN {} ELSE IF IsQuorum(Side(jobs, Lowest(jobs)), {}, side) THEN {"far"} ELSE {"near"}
    /\ UNCHANGED <<started, stopped, jobs, voters>>

(* The partition has fixed the side of each later member too. *)
Start(m) ==
    /\ far # {} /\ m = Cardinality(started) + 1
    /\ started' = started \cup {m} /\ jobs' = jobs \cup ({m} \ Foreign)
    /\ UNCHANGED <<stopped, far, lost, hadJob, holds>>
    /\ voters' = Joined(m)

AddJob(m) ==
    /\ m \in Running \ (jobs \cup Foreign)
    /\ jobs' = jobs \cup {m}
    /\ UNCHANGED <<started, stopped, far, lost, hadJob, holds>>
    /\ voters' = Joined(m)

(* A deployment stops an instance only beside a successor. *)
Stop(m) ==
    /\ Removes /\ far # {} /\ m \in Running /\ m <= First /\ \E next \in Near(m) \cap jobs : next > First
    /\ stopped' = stopped \cup {m}
    /\ UNCHANGED <<started, far, jobs, lost, hadJob, voters, holds>>

-----------------------------------------------------------------------------
(* A founder *)

(* What the member sees, under the names of LeaseRivals.  A side is never empty, so each member there has met an earlier one. *)
ViewOf(m) ==
    LET counted == (Near(m) \cup IF On("census") THEN lost[m] ELSE {}) \ Foreign
        rows == IF HasWitness /\ On("witness") THEN Running \ (Near(m) \cup (Foreign \cap lost[m])) ELSE {}
        elders == {other \in started \ Foreign : SideOf(other) # SideOf(m) /\ (other < m \/ other \in lost[m])}
    IN  [active |-> Near(m), suspected |-> {}, isCallingRoll |-> FALSE, instances |-> counted, oldest |-> Lowest(counted), watched |-> lost[m],
         silentCandidates |-> IF On("unmet") THEN lost[m] \cap hadJob ELSE {},
         outOfReach |-> rows, older |-> 1..(m - 1), heirs |-> IF On("heirs") /\ elders # {} THEN rows ELSE {}]

(* R14.7: a member that is cut off alone suspects one other, which may be of another service, and keeps the rest active during its roll call. *)
Views(m) ==
    {ViewOf(m)} \cup
        {[ViewOf(m) EXCEPT !.active = @ \cup lost[m], !.suspected = {target}, !.isCallingRoll = On("roll")] :
            target \in IF Near(m) = {m} THEN lost[m] ELSE {}}

Seeds(m, listing) == (IF listing = "all" THEN Running ELSE Near(m)) \ (Foreign \cup {m})

(* Members that had the job together have talked. *)
Met(m) == IF m \in hadJob THEN hadJob ELSE {}

(* A member that has run before the partition was admitted then, and a strict one is admitted by R25.4.  Any other *)
(* waits while it reaches no one.  That admits more members than R17.12 does, which SwimAdmission models. *)
HasHeardSeeds(m, listing) ==
    LET others == Near(m) \ {m}
        admitting == {o \in others : IF o \in Foreign THEN ~On("service") ELSE o <= First}
        seeds == Seeds(m, listing)
    IN  \/ m <= First \/ seeds = {}
        \/ IF Strict THEN admitting # {} \/ 2 * (Cardinality(others \cap seeds) + 1) > Cardinality(seeds) + 1 ELSE others # {}

IsFirstElectorateAllowed(m, listing) ==
    LET seen == (Near(m) \cap jobs) \cup Met(m)
    IN  /\ voters[m] = {} /\ HasHeardSeeds(m, listing)
        /\ 2 * Cardinality(seen \cap Near(m)) > Cardinality(seen)
        /\ \E seeing \in Views(m) : SilentRivals(seeing, {}, Met(m), Near(m) \cap jobs) = {}
        /\ ShownByWitness(ViewOf(m), {}, {}, Met(m)) = {}

(* The operator follows the log, and so removes only processes that have ended. *)
IsRemovalAllowed(m, listing) ==
    /\ lost[m] \ Foreign # {} /\ lost[m] \ Foreign \subseteq stopped
    /\ On("seeds") => Seeds(m, listing) \subseteq (Near(m) \cup lost[m])
    /\ ShownByWitness(ViewOf(m), voters[m], {}, Met(m)) = {}

Found(m, listing) ==
    /\ m \in Running /\ m = Lowest(Near(m) \cap jobs) /\ SideOf(m) \notin holds
    /\ IsFirstElectorateAllowed(m, listing) \/ IsRemovalAllowed(m, listing)
    /\ holds' = holds \cup {SideOf(m)}
    /\ voters' = Spread(voters, jobs, Near(m))
    /\ UNCHANGED <<started, stopped, far, jobs, lost, hadJob>>

Next ==
    \/ \E side \in SUBSET Members : Split(side)
    \/ \E m \in Members : Start(m) \/ AddJob(m) \/ Stop(m)
    \/ \E m \in Members, listing \in Listings : Found(m, listing)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
OneLease == Cardinality(holds) <= 1

(* R25.4: without a witness, a second strict lease needs more than half of the instances to be new and on one side. *)
SecondLeaseNeedsNewMajority ==
    OneLease \/ \E m \in Running : 2 * Cardinality({new \in Near(m) \ Foreign : new > First}) > Cardinality({old \in Running \ Foreign : old <= First \/ old \in Near(m)})
=============================================================================
