--------------------------- MODULE SwimAdmission ---------------------------
(* When a member may act: admission (R17.12) and the evidence that a       *)
(* silent member is lost (R22.17).  Instances start, stop and are lost,    *)
(* and one of them may be cut off for any length of time.  The lease is    *)
(* reduced to its voters and its holder: Lease.tla has its messages and    *)
(* times.  A fact that the code needs to last, such as a missing listing,  *)
(* is taken to have lasted.  SwimFounding has the rules by which a denied  *)
(* name, a sample, a members file and a wrong key bear on a founding.      *)
EXTENDS FiniteSets, Naturals

CONSTANTS
    Nodes,
    Forms,      \* of the seeds: "list" of all machines, "first" machine only, "name" that follows the instances, "balancer",
                \* "names" of all machines that may be denied, "local" view of a name, or a name beside a "witness"
    MaxEnds,    \* how many processes stop or are lost
    Safeguards, \* the parts that are on: see `On` below
    Premises    \* those that a model can do without: see `Assumes` below

VARIABLES
    form,
    process,    \* "new", "young" before running members can have found it, "running", "stopped" or "lost"
    listed,     \* what the seeds stand for
    group,      \* the running processes that each one has met
    admitted,
    voters,     \* the electorate that each one knows
    holders,
    cut,        \* the machines on one side of the partition
    rejects,    \* whether the partition is or was a firewall that answers with ICMP errors
    fuel

vars == <<form, process, listed, group, admitted, voters, holders, cut, rejects, fuel>>
world == <<form, process, listed, cut, rejects, fuel>>

On(part) == part \in Safeguards
Assumes(premise) == premise \in Premises
IsFixedList == form \in {"list", "names"}
FollowsInstances == form \in {"name", "local", "witness"}
Up == {n \in Nodes : process[n] \in {"young", "running"}}
Side(n) == IF n \in cut THEN cut ELSE Nodes \ cut
Near(n) == group[n] \cap Side(n)
AreMost(some, all) == 2 * Cardinality(some \cap all) > Cardinality(all)

Init ==
    /\ form \in Forms
    /\ process = [n \in Nodes |-> "new"]
    /\ listed = CASE FollowsInstances -> {} [] form = "first" -> {1} [] OTHER -> Nodes
    /\ group = [n \in Nodes |-> {}] /\ voters = group
    /\ admitted = {} /\ holders = {} /\ cut = {} /\ rejects = FALSE
    /\ fuel = [ends |-> MaxEnds, cuts |-> 1]

-----------------------------------------------------------------------------
(* What a member sees *)
LooksClosed(n, m) ==
    IF m \in Side(n) THEN process[m] \in {"new", "stopped"} ELSE rejects /\ ~On("reset")

(* A node of Docker Swarm hides the tasks that it cannot reach. *)
Answer(n) == IF form = "local" THEN listed \cap Side(n) ELSE listed

(* Each process has a row from its start.  The premise: one that is cut off from its peers still reaches the database. *)
RowHasStopped(m) ==
    form = "witness" /\ (process[m] \in {"stopped", "lost"} \/ (m \in cut \cap Up /\ ~Assumes("renewals")))

IsVacant(n, m) == (On("closed") /\ LooksClosed(n, m)) \/ (On("vacantRow") /\ RowHasStopped(m)) \/ ~On("silence")

(* A balancer hides its instances, so it is one seed, which the group has once two members have met through it. *)
HasMostSeeds(n, members) ==
    LET mayRun == {m \in Answer(n) : m \in Near(n) \/ ~IsVacant(n, m)}
    IN  IF form = "balancer" THEN Cardinality(members) > (IF On("balancer") THEN 1 ELSE 0)
        ELSE (members \cap mayRun # {} \/ ~On("seed")) /\ AreMost(members \cup {n}, mayRun \cup {n})

(* A member remembers a rejection until it has met that seed, or has found it closed.  Most seeds of a fixed list outweigh it. *)
IsRefused(n) == On("refusal") /\ ~IsFixedList /\ On("reset") /\ rejects /\ (Answer(n) \cap Up) \ Near(n) # {}

IsWilling(n) == (process[n] = "running" \/ ~On("discovery")) /\ HasMostSeeds(n, Near(n)) /\ ~IsRefused(n)

(* Only a successful and complete answer counts.  The name server may deny any other machine's name at any time. *)
IsUnlisted(n, m) ==
    CASE form = "names" -> ~On("denial")
      [] form = "local" -> ~On("localView") /\ m \notin Answer(n)
      [] OTHER -> On("listing") /\ FollowsInstances /\ m \notin listed

IsLost(n, m) == LooksClosed(n, m) \/ IsUnlisted(n, m) \/ (On("lostRow") /\ RowHasStopped(m)) \/ ~On("evidence")

MayHaveSuccessor(n) == On("successors") /\ FollowsInstances /\ \E m \in Answer(n) \ Near(n) : ~IsLost(n, m)

(* Of equal halves, the one with the holder continues. *)
HasQuorum(n, near) ==
    \/ AreMost(near, voters[n])
    \/ n \in holders /\ 2 * Cardinality(near \cap voters[n]) = Cardinality(voters[n])

-----------------------------------------------------------------------------
(* What a member does *)
Meet(n, m) ==
    LET both == group[n] \cup group[m]
    IN  /\ n \in Up /\ m \in (Up \cap listed \cap Side(n)) \ group[n]
        /\ group' = [k \in Nodes |-> IF k \in both THEN both ELSE group[k]]
        /\ UNCHANGED <<world, admitted, voters, holders>>

(* The members of a running cluster ask their seeds within the time that this step takes. *)
Settle(n) ==
    /\ process[n] = "young"
    /\ (n \in listed /\ form # "balancer") => (Up \cap Side(n)) \subseteq group[n]
    /\ process' = [process EXCEPT ![n] = "running"]
    /\ UNCHANGED <<form, listed, group, admitted, voters, holders, cut, rejects, fuel>>

Join(n, m) ==
    /\ n \in Up \ admitted /\ m \in Near(n) \ {n} /\ (m \in admitted \/ ~On("mark"))
    /\ admitted' = admitted \cup {n}
    /\ voters' = [voters EXCEPT ![n] = voters[m]]
    /\ UNCHANGED <<world, group, holders>>

Found(n) ==
    /\ n \in Up /\ Near(n) \cap admitted = {}
    /\ IsWilling(n) /\ HasMostSeeds(n, {m \in Near(n) : IsWilling(m) \/ ~On("willing")})
    /\ admitted' = admitted \cup {n}
    /\ UNCHANGED <<world, group, voters, holders>>

(* The holder makes the members that it reaches its voters.  A member that knows no voter begins the first lease. *)
Hold(n) ==
    /\ n \in admitted /\ Near(n) \cap holders \subseteq {n}
    /\ voters[n] = {} => \A m \in Near(n) : voters[m] = {}
    /\ \/ voters[n] = {} \/ HasQuorum(n, Near(n))
       \/ (\A m \in voters[n] \ Near(n) : IsLost(n, m)) /\ ~MayHaveSuccessor(n)
    /\ holders' = holders \cup {n}
    /\ voters' = [k \in Nodes |-> IF k \in Near(n) THEN Near(n) ELSE voters[k]]
    /\ admitted' = admitted \cup Near(n)
    /\ UNCHANGED <<world, group>>

Act == \E n \in Nodes : Settle(n) \/ Found(n) \/ Hold(n) \/ \E m \in Nodes : Meet(n, m) \/ Join(n, m)

-----------------------------------------------------------------------------
(* What happens to the members.  Each step keeps the premises. *)
(* The premise: the instances that start while they are cut off from a cluster are not most of the seeds that have a machine in use. *)
(* Only a fixed list needs it while a seed rejects them.  In a local view, they must not even be most of the seeds on their own side. *)
AreNewMostSeeds(up, seeds, side, isRejecting) ==
    \E n \in up \ admitted :
        LET own == IF n \in side THEN side ELSE Nodes \ side
            new == (up \cap own) \ admitted
            shown == IF form = "local" /\ Assumes("noHiddenCluster") THEN seeds \cap own ELSE seeds
            vacant == IF form = "witness" THEN Nodes \ up ELSE {m \in own \ up : process[m] # "lost"}
        IN  /\ (up \ own) # {} /\ ~(isRejecting /\ ~IsFixedList /\ (up \cap shown) \ own # {})
            /\ IF form = "balancer" THEN Cardinality(new) > 1 ELSE AreMost(new, shown \ vacant)

Start(n) ==
    /\ process[n] = "new" \/ (process[n] = "stopped" /\ cut = {})
    /\ process' = [process EXCEPT ![n] = "young"]
    /\ listed' = IF FollowsInstances THEN listed \cup {n} ELSE listed
    /\ group' = [group EXCEPT ![n] = {n}]
    /\ voters' = [k \in Nodes |-> voters[k] \ {n}]
    \* The premise behind a balancer: two new members do not meet only each other.
    /\ ~(form = "balancer" /\ admitted # {} /\ Up \ admitted # {})
    /\ ~AreNewMostSeeds(Up \cup {n}, listed', cut, rejects)
    /\ UNCHANGED <<form, admitted, holders, cut, rejects, fuel>>

(* Only the members on the same side learn of a stop, and none learns of a loss. *)
End(n, how) ==
    /\ n \in Up /\ fuel.ends > 0
    /\ process' = [process EXCEPT ![n] = how]
    /\ group' = [k \in Nodes |-> IF k = n THEN {} ELSE group[k] \ {n}]
    /\ voters' = [k \in Nodes |-> IF k = n THEN {} ELSE IF how = "stopped" /\ k \in Near(n) THEN voters[k] \ {n} ELSE voters[k]]
    /\ admitted' = admitted \ {n} /\ holders' = holders \ {n}
    /\ fuel' = [fuel EXCEPT !.ends = @ - 1]
    /\ ~AreNewMostSeeds(Up \ {n}, listed, cut, rejects)
    /\ UNCHANGED <<form, listed, cut, rejects>>

(* The premise: the seeds keep listing an instance that runs. *)
Unlist(n) ==
    /\ FollowsInstances /\ n \in listed \ Up
    /\ listed' = listed \ {n}
    /\ ~AreNewMostSeeds(Up, listed', cut, rejects)
    /\ UNCHANGED <<form, process, group, admitted, voters, holders, cut, rejects, fuel>>

(* A holder without a quorum loses its lease before any other can begin.  The premise: no lease is just beginning. *)
Split(n) ==
    /\ cut = {} /\ fuel.cuts > 0
    /\ admitted = {} \/ (holders # {} /\ \A h \in holders : \A m \in admitted : voters[m] = voters[h] /\ m \in voters[h])
    /\ cut' = {n} /\ rejects' \in BOOLEAN
    /\ holders' = {h \in holders : HasQuorum(h, group[h] \cap (IF h = n THEN {n} ELSE Nodes \ {n}))}
    /\ fuel' = [fuel EXCEPT !.cuts = 0]
    /\ ~AreNewMostSeeds(Up, listed, {n}, rejects')
    /\ UNCHANGED <<form, process, listed, group, admitted, voters>>

Heal ==
    /\ cut # {} /\ cut' = {}
    /\ UNCHANGED <<form, process, listed, group, admitted, voters, holders, rejects, fuel>>

Happen == Heal \/ \E n \in Nodes : Start(n) \/ End(n, "stopped") \/ End(n, "lost") \/ Unlist(n) \/ Split(n)

Next == Act \/ Happen
Spec == Init /\ [][Next]_vars /\ WF_vars(Act)

-----------------------------------------------------------------------------
NoSecondLease == Cardinality(holders) <= 1

(* The instances run and reach each other, and they include a seed.  Only a name's whole answer or a witness shows that a machine is lost. *)
IsCalm ==
    /\ cut = {} /\ Up \cap listed # {}
    /\ form = "balancer" => Cardinality(Up) > 1
    /\ \A n \in Nodes : process[n] = "lost" => form = "witness" \/ (form = "name" /\ n \notin listed)
    /\ form \in {"name", "local"} => listed = Up

CalmClusterGetsHolder == IsCalm ~> (holders # {} \/ ~IsCalm)
=============================================================================
