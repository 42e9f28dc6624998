--------------------------- MODULE SwimGuarantees ---------------------------
(***************************************************************************)
(* What SWIM is for: completeness, accuracy, dissemination and joining.    *)
(*                                                                         *)
(* The members are those of Swim.  Here they run the probe cycle (R7), so  *)
(* a probe fails only because no Ack has arrived.  Time passes in rounds,  *)
(* in each of which every member probes each of its peers once.  "In the   *)
(* end" means after Rounds whole rounds without a fault, and from then on. *)
(*                                                                         *)
(* Assumptions: a packet arrives or is lost before a timer fires, probes   *)
(* do not overlap, a suspicion lasts until the end of the next round, and  *)
(* an update stays in the backlog.                                         *)
(*                                                                         *)
(* The properties use no operator of Part 1 of Swim, which they judge.     *)
(***************************************************************************)
EXTENDS SwimRefutable

CONSTANTS
    Faults,     \* how many faults there are in all; the fuel of Swim says which kinds
    Rounds,     \* how many rounds without a fault the members need
    Mechanisms  \* which of "probes", "helpers", "gossip" and "feeds" the members have

VARIABLES
    broken,     \* the pairs of members between which no packet passes
    newcomer,   \* the member that was not in the cluster at first, or 0
    isFed,      \* whether the newcomer has accepted a Feed
    probe,      \* the probe under way
    due,        \* the pairs <<n, m>> that have not had their turn in this round
    ripe,       \* each member's suspicion timers that were pending when this round began
    calm,       \* how many rounds have begun since the last fault, up to Rounds + 1
    faults      \* how many faults there have been

clock == <<probe, due, ripe, calm, faults>>
setting == <<broken, newcomer>>
everything == <<vars, clock, setting, isFed>>

Last == Cardinality(Node)
Seed == 2
Pairs == {pair \in Node \X Node : pair[1] # pair[2]}
NoProbe == [by |-> 0, of |-> NoOne, i |-> 0, stage |-> "none"]

(* The last member may be new, and it may be unable to reach the first.    *)
(* Then each of the two knows of the other only what a third one tells it. *)
InitCluster ==
    /\ newcomer \in {0, Last} /\ broken \in {{}, {{1, Last}}}
    /\ st = [n \in Node |-> IF n = newcomer THEN Fresh(n, 1)
                            ELSE [Joined(n) EXCEPT !.mem = [m \in Node |-> IF m = newcomer THEN None ELSE @[m]]]]
    /\ run = Node /\ net = {} /\ gen = [n \in Node |-> 1] /\ fuel = Fuel /\ dead = {} /\ flaw = {}
    /\ isFed = FALSE /\ probe = NoProbe /\ due = Pairs /\ ripe = [n \in Node |-> {}] /\ calm = 1 /\ faults = 0

-----------------------------------------------------------------------------
(* The network.                                                            *)

IsBlocked(p) == {p.src.a, p.dst.a} \in broken \/ p.dst.a \notin run
Blocked == {p \in net : IsBlocked(p)}

(* R7.4: an Ack of the target, or a ForwardedAck that names it.            *)
IsAnswer(p) == p.k = "data" /\ p.dst.a = probe.by /\ probe.of = IF p.to = NoOne THEN p.src ELSE p.to

(* Without gossip, a packet tells only of its sender and its receiver.     *)
(* Without feeds, a Feed lists nobody.                                     *)
AsReceived(p) ==
    LET isKept(a) == IF p.k = "feed" THEN "feeds" \in Mechanisms
                     ELSE "gossip" \in Mechanisms \/ a \in {p.src.a, p.dst.a}
    IN [p EXCEPT !.ups = [a \in Node |-> IF isKept(a) THEN @[a] ELSE None]]

PacketArrives ==
    /\ Blocked = {}
    /\ \E p \in net :
          /\ Step(p.dst.a, EventOf(p), Receive(st[p.dst.a], AsReceived(p)), net \ {p})
          /\ probe' = IF IsAnswer(p) THEN NoProbe ELSE probe
          /\ isFed' = (isFed \/ (p.k = "feed" /\ p.dst.a = newcomer /\ Knows(st'[newcomer], p.src)))
    /\ UNCHANGED <<fuel, due, ripe, calm, faults, setting>>

(* The moment of this loss makes no difference, so it comes first.         *)
PacketsAreBlocked ==
    /\ Blocked # {} /\ net' = net \ Blocked
    /\ UNCHANGED <<st, run, gen, fuel, dead, flaw, clock, setting, isFed>>

-----------------------------------------------------------------------------
(* The rounds.                                                             *)

IsQuiet == net = {} /\ probe = NoProbe
Send(n, packets) == Step(n, "own", Put(Start(st[n]), packets), net) /\ UNCHANGED fuel

(* The members take turns, and each takes its peers in any order (R7.1).   *)
TakesTurn(n, m) ==
    /\ IsQuiet /\ <<n, m>> \in due /\ \A pair \in due : n <= pair[1]
    /\ due' = due \ {<<n, m>>}
    /\ UNCHANGED <<ripe, calm, faults, setting, isFed>>

MayProbe(n, m) == "probes" \in Mechanisms /\ n \in run /\ st[n].conn = "active" /\ IsActive(st[n].mem[m])

(* R8.4, R12.3: a member asks the Down members, and a newcomer its seed.   *)
MayAsk(n, m) ==
    /\ n \in run /\ MayAnnounceDown(st[n])
    /\ st[n].mem[m].st = "down" \/ (n = newcomer /\ ~isFed /\ m = Seed)

(* R7.2 *)
Probe(n, m) ==
    /\ TakesTurn(n, m) /\ MayProbe(n, m) /\ ~MayAsk(n, m)
    /\ Send(n, {PingOf(st[n], "ping", IdOf(st[n], m))})
    /\ probe' = [by |-> n, of |-> IdOf(st[n], m), i |-> st[n].mem[m].i, stage |-> "direct"]

AskToJoin(n, m) ==
    /\ TakesTurn(n, m) /\ MayAsk(n, m)
    /\ Send(n, AnnounceTo(st[n], {m}).out)
    /\ UNCHANGED probe

SkipTurn(n, m) == TakesTurn(n, m) /\ ~MayProbe(n, m) /\ ~MayAsk(n, m) /\ UNCHANGED <<vars, probe>>

IsProbing == probe.by \in run /\ st[probe.by].conn = "active"

(* R7.3, R14.6: no Ack has arrived, so the Alive members are asked to help. *)
AskHelpers ==
    /\ net = {} /\ probe.stage = "direct" /\ IsProbing
    /\ LET me == st[probe.by]
           helpers == {h \in Node \ {probe.of.a} : me.mem[h].st = "alive" /\ "helpers" \in Mechanisms}
       IN Send(probe.by, {Naming(Packet(me, "pingreq", IdOf(me, h), me.up), probe.of) : h \in helpers})
    /\ probe' = [probe EXCEPT !.stage = "indirect"]
    /\ UNCHANGED <<due, ripe, calm, faults, setting, isFed>>

(* R7.2: no helper has forwarded an Ack either. *)
ProbeFails ==
    /\ net = {} /\ probe.stage = "indirect" /\ IsProbing
    /\ Step(probe.by, "own", SuspectAs(st[probe.by], probe.of.a, Rec(probe.of.g, probe.i, "alive")), net)
    /\ probe' = NoProbe
    /\ UNCHANGED <<fuel, due, ripe, calm, faults, setting, isFed>>

(* R4.3, R4.4 *)
ProbeIsDropped ==
    /\ net = {} /\ probe # NoProbe /\ ~IsProbing
    /\ probe' = NoProbe
    /\ UNCHANGED <<vars, due, ripe, calm, faults, setting, isFed>>

Expiring(n) == IF n \in run /\ st[n].conn = "active" THEN ripe[n] \cap st[n].susp ELSE {}

(* R7.5 *)
SuspicionExpires(n) ==
    /\ IsQuiet /\ due = {}
    /\ \E t \in Expiring(n) : Timeout(n, t) /\ ripe' = [ripe EXCEPT ![n] = @ \ {t}]
    /\ UNCHANGED <<probe, due, calm, faults, setting, isFed>>

RoundEnds ==
    /\ IsQuiet /\ due = {} /\ \A n \in Node : Expiring(n) = {}
    /\ due' = Pairs /\ ripe' = [n \in Node |-> st[n].susp]
    /\ calm' = IF calm > Rounds THEN calm ELSE calm + 1
    /\ UNCHANGED <<vars, probe, faults, setting, isFed>>

-----------------------------------------------------------------------------
(* The faults.  A wrong suspicion or Down stands for a whole probe, so it  *)
(* comes between probes.  The other faults may come at any moment.         *)

IsFault ==
    /\ faults < Faults /\ Blocked = {}
    /\ faults' = faults + 1 /\ calm' = 0
    /\ UNCHANGED <<probe, due, ripe, setting, isFed>>

MemberCrashes(n) == IsFault /\ Crash(n)
MemberLeaves(n) == IsFault /\ CallLeave(n)
IdentityChanges(n) == IsFault /\ CallChange(n)
PacketIsLost == IsFault /\ LosePacket

(* These stand for the loss of all packets of one probe, and for a loss    *)
(* that lasts until the suspicion has expired.                             *)
MemberIsWronglySuspected(n, m) == IsFault /\ IsQuiet /\ FalseSuspicion(n, m)

Declared(n, m) == Expire(Suspect(st[n], m).state, [a |-> m, g |-> st[n].mem[m].g, i |-> st[n].mem[m].i])
MayAccuse(n, m) == n \in run /\ st[n].conn = "active" /\ st[n].mem[m].st = "alive"

MemberIsWronglyDeclaredDown(n, m) ==
    /\ IsFault /\ IsQuiet /\ Has("suspect") /\ MayAccuse(n, m)
    /\ Step(n, "own", Declared(n, m), net)
    /\ Burn("suspect")

(* Two members have been cut off from each other for that long, so neither *)
(* has got the other's TurnUndead.                                         *)
MembersDeclareEachOtherDown(n, m) ==
    /\ IsFault /\ IsQuiet /\ Has("suspect") /\ n < m /\ MayAccuse(n, m) /\ MayAccuse(m, n)
    /\ st' = [st EXCEPT ![n] = Declared(n, m).state, ![m] = Declared(m, n).state]
    /\ Burn("suspect")
    /\ UNCHANGED <<run, net, gen, dead, flaw>>

Work ==
    \/ PacketArrives \/ PacketsAreBlocked \/ AskHelpers \/ ProbeFails \/ ProbeIsDropped \/ RoundEnds
    \/ \E n \in Node : SuspicionExpires(n) \/ \E m \in Node : Probe(n, m) \/ AskToJoin(n, m) \/ SkipTurn(n, m)

ClusterNext ==
    \/ Work \/ PacketIsLost
    \/ \E n \in Node : \/ MemberCrashes(n) \/ MemberLeaves(n) \/ IdentityChanges(n)
                       \/ \E m \in Node : \/ MemberIsWronglySuspected(n, m) \/ MemberIsWronglyDeclaredDown(n, m)
                                          \/ MembersDeclareEachOtherDown(n, m)

Cluster == InitCluster /\ [][ClusterNext]_everything

(* Some step is always taken.  That excludes no behaviour of the members,  *)
(* because each step uses up a packet, a timer or a turn, whatever they    *)
(* do, and a round ends when none is left.  No single action needs         *)
(* fairness, because the rounds give each its turn.                        *)
FairCluster == Cluster /\ []<><<TRUE>>_everything

-----------------------------------------------------------------------------
InTheEnd == calm > Rounds
Running == {n \in run : ~st[n].left}
Sees(n, m) == st[n].mem[m] = [g |-> st[m].id.g, i |-> st[m].inc, st |-> "alive"]

(* Whether the running members are one cluster: any two have a link, or a  *)
(* member between them, and the newcomer has a seed to ask.                *)
AreConnected ==
    /\ \A pair \in broken : pair \subseteq Running => Running \ pair # {}
    /\ newcomer \in Running => Seed \in Running

(* A member that has crashed or left is active nowhere in the end.  It is  *)
(* Down at each member that has ever heard of it.                          *)
Completeness ==
    InTheEnd => \A n \in Running, m \in Node \ Running : st[n].mem[m].st \in {"down", "none"}

(* Without a fault, no running member is ever suspected or declared Down,  *)
(* even if a link is broken.  Nor does one fault cause that in a complete  *)
(* cluster, because a helper then reaches the member.                      *)
Accuracy ==
    (faults = 0 \/ (faults = 1 /\ fuel.suspect = Suspicions /\ broken = {} /\ newcomer = 0)) =>
        \A n \in run, m \in Running : st[n].mem[m].g = st[m].id.g => st[n].mem[m].st = "alive"

(* What one member knows of another, all know in the end, also those that  *)
(* can reach neither its subject nor the member that learned it first.     *)
Dissemination ==
    (InTheEnd /\ AreConnected) =>
        \A n \in Running, m \in Running : \A a \in Node \ {n, m} : st[n].mem[a] = st[m].mem[a]

(* A new member that asks one seed knows all running members in the end,   *)
(* also those that it cannot reach, and they all know it.                  *)
Joining ==
    (InTheEnd /\ AreConnected /\ newcomer \in Running) =>
        \A m \in Running \ {newcomer} : Sees(newcomer, m) /\ Sees(m, newcomer)

(* A wrong suspicion does not last: in the end each running member is      *)
(* Alive everywhere, with its present identity and incarnation.            *)
Recovery == (InTheEnd /\ AreConnected) => \A n \in Running : \A m \in Running \ {n} : Sees(n, m)

(* The end is reached, so no exchange of packets goes on for ever.         *)
RoundsPass == <>[]InTheEnd
=============================================================================
