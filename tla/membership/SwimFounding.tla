---------------------------- MODULE SwimFounding ----------------------------
(* When a group may found a cluster (R17.12), beside a name server that    *)
(* lies or answers with samples, with members files, and with wrong keys.  *)
(* Each cluster begins a lease, so a second cluster is a second lease.     *)
(* SwimAdmission has the lease itself, and the steps that are taken at     *)
(* once here: a group is admitted as a whole, and members that ask for     *)
(* each other meet or refuse each other before anything else happens.      *)
(* A fact that the code needs to last is taken to have lasted.             *)
EXTENDS FiniteSets, Naturals

CONSTANTS
    Nodes,      \* the name of 1 sorts first
    Forms,      \* of the seeds: "list" of all machines, IP address of the "first" machine, "names" with one for each instance, "sample" of one name's records
    Keys,       \* with which a process may start; the lowest is 1
    HasDisks,
    HasDefaultFiles, \* or else files that the user has chosen
    Cluster,    \* the members that run together at the beginning
    Ends,       \* what an end leaves behind: a "stopped" process with closed ports, or a machine that is "off"
    MaxEnds,
    MaySplit,
    Safeguards, \* the parts that are on: see `On` below
    Premises    \* what is assumed not to happen: see `Assumes` below

VARIABLES
    form,
    process,    \* "running", or one of Ends
    key,
    group,      \* each running process with its active peers
    admitted,
    serving,
    file,       \* whether each one has been admitted, the peers that may be running, and the seeds that have left
    past,       \* the same as it has really happened, for the premises and the properties
    seen,       \* the addresses that the samples have lately shown to each one that waits
    known,      \* those that the samples have ever shown to it
    steady,     \* those whose latest lookup had no address that was new to them
    refusals,   \* whom each one that waits has lately refused, or been refused by
    cut,        \* the machines on one side of the partition
    lies,       \* whether the name server may deny names that exist
    ends,       \* how many may still happen
    hasSecond   \* whether a cluster was founded beside another

vars == <<form, process, key, group, admitted, serving, file, past, seen, known, steady, refusals, cut, lies, ends, hasSecond>>
world == <<form, process, key, cut, lies, ends>>

On(part) == part \in Safeguards
Assumes(premise) == premise \in Premises
Up == {n \in Nodes : process[n] = "running"}
Waiting == Up \ admitted
Side(n) == IF n \in cut THEN cut ELSE Nodes \ cut
Listed == CASE form = "first" -> {1} [] form = "sample" -> Up [] OTHER -> Nodes
AreMost(some, all) == 2 * Cardinality(some \cap all) > Cardinality(all)
NoFile == [isFormer |-> FALSE, peers |-> {}, left |-> {}]

Init ==
    /\ form \in Forms
    /\ process = [n \in Nodes |-> IF n \in Cluster THEN "running" ELSE "stopped"]
    /\ key = [n \in Nodes |-> 1]
    /\ group = [n \in Nodes |-> IF n \in Cluster THEN Cluster ELSE {}]
    /\ admitted = Cluster /\ serving = {}
    /\ file = [n \in Nodes |-> IF n \in Cluster /\ HasDisks THEN [NoFile EXCEPT !.isFormer = TRUE, !.peers = Cluster \ {n}] ELSE NoFile]
    /\ past = file
    /\ seen = [n \in Nodes |-> {}] /\ known = seen /\ steady = {} /\ refusals = seen
    /\ cut = {} /\ lies = FALSE /\ ends = MaxEnds /\ hasSecond = FALSE

-----------------------------------------------------------------------------
(* What a member sees *)
Closed(n) == {m \in Side(n) : process[m] = "stopped"}

IsOnlySeed(n) == form = "first" /\ n = 1

(* The addresses that a member is sure to ask.  The remembered ones need no name server, but an admitted member with other seeds no longer asks them. *)
Asked(n) ==
    (IF n \in admitted /\ ~IsOnlySeed(n) THEN {} ELSE file[n].peers)
        \cup (IF form = "sample" THEN seen[n] ELSE IF lies THEN {} ELSE Listed)

Strangers(n) == {m \in (Up \cap Side(n)) \ group[n] : key[m] = key[n]}

(* The processes that refuse the member's requests, and those whose requests it refuses. *)
Repeated(n) ==
    LET heedsRequests == On("refusing") /\ (group[n] = {n} \/ On("company"))
    IN  {m \in Up \cap Side(n) : key[m] # key[n] /\ (m \in Asked(n) \/ (n \in Asked(m) /\ heedsRequests))}

IsSettled ==
    /\ \A n \in Up : Strangers(n) \cap Asked(n) = {}
    /\ Keys # {1} => \A n \in Waiting : Repeated(n) \subseteq refusals[n]

(* Each set of names that may be denied to a member.  Its own name is in its hosts file, and an instance that does not run has no name. *)
Denials(n) == IF form # "names" THEN {{}} ELSE IF lies THEN SUBSET (Nodes \ {n}) ELSE {Nodes \ Up}

(* Each set of seeds that a member may count.  One answer by itself may be any part of what the name has listed. *)
SeedLists(n) ==
    CASE form = "sample" -> IF On("union") THEN {seen[n]} ELSE SUBSET seen[n]
      [] IsOnlySeed(n) /\ On("onlySeed") -> {{n} \cup file[n].peers}
      [] OTHER -> {Listed}

Leavers(n) == file[n].left \ group[n]

(* Without "firstSeed" this is the rule that a member's own name vouches for the name server, because that name always resolves. *)
BelievesDenials(n, members) ==
    /\ On("denials")
    /\ 1 \in members \/ ~On("firstSeed")
    /\ file[n].peers \subseteq group[n] \cup Closed(n) \/ ~On("remembered")

(* A denied name has no address, so the member can neither check its ports nor tell that a peer has it. *)
HasMostSeeds(n, members) ==
    \E seeds \in SeedLists(n), denied \in Denials(n) :
        LET met == members \ denied
            vacant == (Closed(n) \ denied) \cup Leavers(n) \cup (IF BelievesDenials(n, met) THEN denied ELSE {})
        IN  (met \cap seeds) \ vacant # {} /\ AreMost(met \cup {n}, (seeds \ vacant) \cup {n})

IsWilling(n) ==
    /\ refusals[n] = {} \/ ~On("refusal")
    /\ form = "sample" => n \in steady \/ ~On("steady")
    /\ HasMostSeeds(n, group[n])

(* A seed that was not there does not know who has left, so it may never be willing.  It must not hold up a member that does know. *)
HasAllButLeavers(n) ==
    /\ On("allButLeavers") /\ n \in Listed /\ Leavers(n) # {}
    /\ Listed \subseteq group[n] \cup Leavers(n) \cup Closed(n)

MayFound(n) ==
    \/ IsWilling(n) /\ (HasMostSeeds(n, {m \in group[n] : IsWilling(m)}) \/ HasAllButLeavers(n))
    \/ n \in serving /\ ~On("noLease")

-----------------------------------------------------------------------------
(* The premises.  Each names a group that cannot be told from the first of its cluster.  No such group forms beside a cluster that it cannot find. *)
TrueSeeds == IF form = "first" THEN {1} \cup past[1].peers ELSE Listed

(* The group is most of the seeds that have a machine in use. *)
IsMostSeeds(n) == AreMost(group[n], TrueSeeds \ (Closed(n) \cup (past[n].left \ Up)))

(* The group has the first seed, which has never been in a cluster with a member that runs now, or has no disk to tell it so. *)
HasNewFirstSeed(n) == form = "names" /\ 1 \in group[n] /\ past[1].peers \cap admitted = {}

(* A seed that the member saw leave has come back unseen, and is in the cluster. *)
HasMissedReturn(n) == past[n].left \cap admitted # {}

IsRuledOut(n) ==
    /\ admitted # {} /\ (admitted \cap Side(n) = {} \/ lies)
    /\ \/ Assumes("fewNew") /\ IsMostSeeds(n)
       \/ Assumes("firstFinds") /\ HasNewFirstSeed(n)
       \/ Assumes("returnsAreSeen") /\ HasMissedReturn(n)

-----------------------------------------------------------------------------
(* What a member does.  It saves its file in the step that changes it, and a new process keeps the entries of the earlier ones. *)
(* A leaver that is seen again is a peer.  Other peers are added only once the member is admitted, or new instances could outnumber the remembered ones. *)
AfterMeeting(old, peers, isAdmitted, addsPeers, seesReturns) ==
    LET returned == IF seesReturns THEN old.left \cap peers ELSE {}
    IN  IF ~HasDisks THEN old
        ELSE [isFormer |-> old.isFormer \/ isAdmitted,
              peers |-> old.peers \cup (IF addsPeers THEN peers ELSE returned),
              left |-> old.left \ returned]

(* What has really happened.  It does not use AfterMeeting, because the properties would then share a mistake in that operator. *)
PastAfterMeeting(old, peers, isAdmitted) ==
    IF ~HasDisks THEN old
    ELSE IF isAdmitted THEN [isFormer |-> TRUE, peers |-> old.peers \cup peers, left |-> old.left \ peers]
    ELSE [old EXCEPT !.peers = @ \cup (old.left \cap peers), !.left = @ \ peers]

Unite(members, isAdmitted) ==
    LET done == IF isAdmitted THEN members ELSE {}
    IN  /\ group' = [k \in Nodes |-> IF k \in members THEN members ELSE group[k]]
        /\ admitted' = admitted \cup done /\ serving' = serving \ done /\ steady' = steady \ done
        /\ seen' = [k \in Nodes |-> IF k \in done THEN {} ELSE seen[k]]
        /\ known' = [k \in Nodes |-> IF k \in done THEN {} ELSE known[k]]
        /\ refusals' = [k \in Nodes |-> IF k \in done THEN {} ELSE refusals[k]]
        /\ file' = [k \in Nodes |-> IF k \notin members THEN file[k]
                                    ELSE AfterMeeting(file[k], members \ {k}, isAdmitted, isAdmitted \/ ~On("admittedPeers"), On("seenAgain"))]
        /\ past' = [k \in Nodes |-> IF k \notin members THEN past[k] ELSE PastAfterMeeting(past[k], members \ {k}, isAdmitted)]

(* A name server that lies may also tell the truth. *)
Meet(n, m) ==
    /\ n \in Up /\ m \in Strangers(n) /\ (m \in Asked(n) \/ lies)
    /\ Unite(group[n] \cup group[m], {n, m} \cap admitted # {})
    /\ UNCHANGED <<world, hasSecond>>

Found(n) ==
    /\ n \in Waiting /\ IsSettled /\ MayFound(n) /\ ~IsRuledOut(n)
    /\ Unite(group[n], TRUE)
    /\ hasSecond' = (hasSecond \/ admitted # {})
    /\ UNCHANGED world

Serve(n) ==
    /\ On("serving") /\ n \in Waiting \ serving /\ file[n].isFormer /\ refusals[n] = {} /\ IsSettled
    /\ serving' = serving \cup {n}
    /\ UNCHANGED <<world, group, admitted, file, past, seen, known, steady, refusals, hasSecond>>

(* The premises: the answers rotate, so each has a record that the member lacks, as long as there is one.  An address that no longer counts does not return. *)
LookUp(n, answer) ==
    /\ form = "sample" /\ n \in Waiting /\ answer # {} /\ answer \subseteq Listed
    /\ Assumes("rotation") /\ answer \subseteq seen[n] => Listed \subseteq seen[n]
    /\ Assumes("noReturn") => answer \cap known[n] \subseteq seen[n]
    /\ IsSettled
    /\ seen' = [seen EXCEPT ![n] = (@ \cap Listed) \cup answer]
    /\ known' = [known EXCEPT ![n] = @ \cup answer]
    /\ steady' = IF answer \subseteq known[n] THEN steady \cup {n} ELSE steady \ {n}
    /\ UNCHANGED <<world, group, admitted, serving, file, past, refusals, hasSecond>>

NoteRefusals(n) ==
    /\ n \in Waiting /\ ~(Repeated(n) \subseteq refusals[n])
    /\ refusals' = [refusals EXCEPT ![n] = @ \cup Repeated(n)]
    /\ UNCHANGED <<world, group, admitted, serving, file, past, seen, known, steady, hasSecond>>

(* Without "lapse", only closed ports or a join end a refusal. *)
EndRefusals(n) ==
    LET lasting == IF On("lapse") THEN refusals[n] \cap Repeated(n) ELSE refusals[n] \ (Closed(n) \cup group[n])
    IN  /\ lasting # refusals[n]
        /\ refusals' = [refusals EXCEPT ![n] = lasting]
        /\ UNCHANGED <<world, group, admitted, serving, file, past, seen, known, steady, hasSecond>>

Act ==
    \E n \in Nodes :
        \/ Found(n) \/ Serve(n) \/ NoteRefusals(n) \/ EndRefusals(n)
        \/ \E m \in Nodes : Meet(n, m)
        \/ \E answer \in SUBSET Nodes : LookUp(n, answer)

-----------------------------------------------------------------------------
(* What happens to the members *)
(* A file counts only with the key that it was written with.  The others look their seeds up again before the new process can found. *)
Start(n, newKey) ==
    /\ n \notin Up /\ IsSettled
    /\ process' = [process EXCEPT ![n] = "running"]
    /\ key' = [key EXCEPT ![n] = newKey]
    /\ group' = [group EXCEPT ![n] = {n}]
    /\ file' = [file EXCEPT ![n] = IF newKey # key[n] THEN NoFile ELSE IF On("leavers") THEN @ ELSE [@ EXCEPT !.left = {}]]
    /\ past' = [past EXCEPT ![n] = IF newKey # key[n] THEN NoFile ELSE @]
    /\ steady' = {}
    /\ UNCHANGED <<form, admitted, serving, seen, known, refusals, cut, lies, ends, hasSecond>>

End(members, how) ==
    /\ ends > 0 /\ ends' = ends - 1 /\ IsSettled
    /\ process' = [k \in Nodes |-> IF k \in members THEN how ELSE process[k]]
    /\ key' = [k \in Nodes |-> IF k \in members /\ ~HasDisks THEN 1 ELSE key[k]]
    /\ group' = [k \in Nodes |-> IF k \in members THEN {} ELSE group[k] \ members]
    /\ admitted' = admitted \ members /\ serving' = serving \ members /\ steady' = steady \ members
    /\ seen' = [k \in Nodes |-> IF k \in members THEN {} ELSE seen[k]]
    /\ known' = [k \in Nodes |-> IF k \in members THEN {} ELSE known[k]]
    /\ refusals' = [k \in Nodes |-> IF k \in members THEN {} ELSE refusals[k]]
    /\ UNCHANGED <<form, cut, lies, hasSecond>>

(* The default file drops a peer whose ports the member has found closed.  A chosen file keeps that peer. *)
Crash(n, how) ==
    /\ n \in Up /\ End({n}, how) /\ UNCHANGED past
    /\ file' = [k \in Nodes |-> IF HasDefaultFiles /\ how = "stopped" /\ k \in group[n] THEN [file[k] EXCEPT !.peers = @ \ {n}] ELSE file[k]]

AfterLeave(files, leavers, observers) ==
    [k \in Nodes |-> IF k \notin observers THEN files[k]
                     ELSE [files[k] EXCEPT !.peers = @ \ leavers, !.left = @ \cup ((leavers \cap Listed) \ {k})]]

(* Members of one group leave at the same time, so each hears of the others' leaves after its own has begun. *)
Leave(members, how) ==
    /\ HasDisks /\ ends > 0 /\ members # {} /\ \A n \in members : members \subseteq group[n]
    /\ End(members, how)
    /\ LET all == UNION {group[n] : n \in members}
       IN  /\ file' = AfterLeave(file, members, IF On("order") THEN all \ members ELSE all)
           /\ past' = AfterLeave(past, members, all \ members)

Split(n) ==
    /\ MaySplit /\ cut = {} /\ IsSettled /\ cut' = {n}
    /\ group' = [k \in Nodes |-> IF k = n THEN group[k] \cap {n} ELSE group[k] \ {n}]
    /\ UNCHANGED <<form, process, key, admitted, serving, file, past, seen, known, steady, refusals, lies, ends, hasSecond>>

Heal ==
    /\ cut # {} /\ IsSettled /\ cut' = {}
    /\ UNCHANGED <<form, process, key, group, admitted, serving, file, past, seen, known, steady, refusals, lies, ends, hasSecond>>

BeginOrEndLies ==
    /\ form = "names" /\ IsSettled /\ lies' = ~lies
    /\ UNCHANGED <<form, process, key, group, admitted, serving, file, past, seen, known, steady, refusals, cut, ends, hasSecond>>

Happen ==
    \/ Heal \/ BeginOrEndLies
    \/ \E n \in Nodes : Split(n) \/ (\E newKey \in Keys : Start(n, newKey)) \/ (\E how \in Ends : Crash(n, how))
    \/ \E members \in SUBSET Nodes, how \in Ends : Leave(members, how)

Next == Act \/ Happen
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
NoSecondCluster == ~hasSecond

(* The instances that run can find and reach each other, and have one key. *)
IsCalm == cut = {} /\ ~lies /\ \A n, m \in Up : key[n] = key[m]

MostSeedsRun == Up \cap Listed # {} /\ AreMost(Up, TrueSeeds)
FirstSeedRuns == form = "names" /\ 1 \in Up /\ \A m \in past[1].peers : process[m] # "off"
LastMemberRuns == \E n \in Up \cap Listed : past[n].left # {} /\ Listed \ Up \subseteq past[n].left

(* The members by themselves can take only finitely many steps.  So what holds whenever they are done holds in the end, which is much faster to check. *)
AreDone == ~ENABLED <<Act>>_vars

ClusterRecovers == ~(IsCalm /\ Waiting # {} /\ (MostSeedsRun \/ FirstSeedRuns \/ LastMemberRuns) /\ AreDone)

FormerMemberServes == ~(IsCalm /\ (\E n \in Waiting \ serving : past[n].isFormer) /\ AreDone)
=============================================================================
