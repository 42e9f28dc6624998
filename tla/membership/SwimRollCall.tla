---------------------------- MODULE SwimRollCall ----------------------------
(***************************************************************************)
(* The roll call and the contact (R14.7, R14.8, R14.10, R14.11): one       *)
(* prober whose peers crash, or that is cut off, or that hears and is not  *)
(* heard.                                                                  *)
(*                                                                         *)
(* A probe period has three steps: the pings, the question to the helpers, *)
(* and the conclusion.  An answer comes within the step or never; stale    *)
(* answers are in SwimProbe, and a host that runs late is in SwimHealth.   *)
(* Any active member may be probed next, and the table keeps its order.    *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
    Peer,            \* the other members, from 1 on
    Network,         \* "good"; "cut": no packet arrives; "mute": none of ours does;
                     \* "slow": only the contact, or one helper, answers within the period;
                     \* "late": no answer comes before its probe is over;
                     \* "blackout": cut, and good from any moment on
    Survivors,       \* how many peers run at the beginning: one of these
    Crashes,         \* how often some more crash together, between two probes
    IndirectProbes,  \* how many helpers are asked
    CallsPerRound,   \* how many members a round calls
    DownsPerRound,   \* how many it declares Down
    ContactPeriods,  \* the probe periods that a contact stays
    Shortest,        \* the probe periods of the shortest suspicion
    Patience,        \* the most rounds that doubt can ask for
    Few,             \* so many silent peers need no longer silence than one
    Deadline,        \* the probe periods after which a member that is not heard must know
    Fix              \* the rules that are on, of R14.7, R14.8, R14.10, R14.11 and
                     \* "late": excused silence may count

On(rule) == rule \in Fix

NoOne == 0
Passes == 2
RoundsPerMember == 3
Poor == 3  \* also the worst score here

VARIABLES
    me,       \* what the prober knows
    probe,    \* the probe in progress
    running,  \* the peers that did not crash
    crashes,  \* what is left of Crashes
    healed,   \* whether the blackout is over
    spared,   \* the peers that were active when a packet arrived after the blackout
    unheard   \* the probe periods in which no peer could hear us, up to Deadline

vars == <<me, probe, running, crashes, healed, spared, unheard>>

Least(a, b) == IF a < b THEN a ELSE b
Most(a, b) == IF a > b THEN a ELSE b
NoProbe == [phase |-> "none", target |-> NoOne, helpers |-> {}]

-----------------------------------------------------------------------------
(* Part 1: the prober.  A peer is "alive", "suspect", "down", or "ours":   *)
(* Down in our view alone.                                                 *)

Having(s, statuses) == {p \in Peer : s.status[p] \in statuses}
Active(s) == Having(s, {"alive", "suspect"})
Others(s) == Cardinality(Active(s))
Position(s, member) == Cardinality({p \in Active(s) : p < member})

(* Health.change *)
Change(s, by) == [s EXCEPT !.score = Least(Poor, Most(0, s.score + by))]

(* R3.1, R14.2: these members get a status.  `told` keeps what was ever    *)
(* disseminated of peers that run.  Merging.update                         *)
Update(s, members, new) ==
    [s EXCEPT !.status = [p \in Peer |-> IF p \in members THEN new ELSE s.status[p]],
              !.told = IF new = "ours" THEN s.told ELSE s.told \cup {<<p, new>> : p \in members \cap running}]

(* RollCall.ended *)
Ended(s) == [s EXCEPT !.round = 0, !.isOneWay = FALSE]

(* R4.3: an Idle member has no roll call.  ConnectionRules.adjust *)
Adjust(s) ==
    IF Active(s) # {} THEN s
    ELSE [Ended(s) EXCEPT !.isAnswered = FALSE, !.contact = NoOne, !.periods = 0, !.excused = {}]

(* RollCall.withContact *)
WithContact(s, heard) == [s EXCEPT !.contact = heard, !.periods = ContactPeriods]

(* CallingRoll.endPeriod *)
EndPeriod(s) ==
    [s EXCEPT !.isAnswered = FALSE,
              !.contact = IF s.periods > 1 THEN s.contact ELSE NoOne,
              !.periods = Most(0, s.periods - 1)]

(* CallingRoll.isOfUse *)
IsOfUse(s) == On("R14.7") /\ Cardinality(Having(s, {"alive", "suspect", "ours"})) > 1

(* R14.8: a helper that was excused is not gone.  CallingRoll.hearExcused *)
HearExcused(s, sender) ==
    IF sender \notin s.excused THEN s
    ELSE Change([s EXCEPT !.excused = s.excused \ {sender}], IF On("late") THEN 1 ELSE 0)

(* R14.7: an answer of an active member ends the roll call.  CallingRoll.hear *)
Hear(s, sender) ==
    IF s.round = 0 \/ sender = NoOne THEN HearExcused(s, sender)
    ELSE HearExcused(WithContact([Ended(s) EXCEPT !.isAnswered = TRUE], sender), sender)

(* R14.10: another packet does not, but the first begins it again.         *)
(* CallingRoll.hear                                                        *)
Overhear(s, sender) ==
    IF s.round = 0 \/ ~On("R14.10") THEN Hear(s, sender)
    ELSE LET again == IF s.isOneWay THEN s ELSE [s EXCEPT !.round = 1, !.isOneWay = TRUE]
         IN HearExcused(WithContact(again, sender), sender)

(* R14.1, R14.8: a probe was answered.  CallingRoll.forgetExcused *)
Succeed(s) == Change([s EXCEPT !.excused = {}], -1)

(* RollCall.calls *)
Calls(s, rounds) == rounds * Least(CallsPerRound, Others(s))

(* R14.7: the members of this round.  CallingRoll.call *)
Call(s) ==
    IF s.round = 0 THEN {}
    ELSE LET positions == {c % Others(s) : c \in Calls(s, s.round - 1) .. (Calls(s, s.round) - 1)}
         IN {p \in Active(s) : Position(s, p) \in positions}

(* R14.7, R14.10.  RollCall.isTelling *)
IsTelling(s) == s.round >= Shortest /\ (s.isOneWay => s.round >= Patience)

(* R14.11.  RollCall.outlastsBlackout *)
OutlastsBlackout(s) == On("R14.11") => s.round >= Least(RoundsPerMember * (Others(s) - Few), Patience)

(* RollCall.isComplete *)
IsComplete(s) == Calls(s, s.round) >= Passes * Others(s) /\ IsTelling(s) /\ OutlastsBlackout(s)

(* R14.7: a round went by without an answer.  CallingRoll.endRound *)
EndRound(s) ==
    LET next == [s EXCEPT !.round = s.round + 1]
        last == {p \in Active(s) : Position(s, p) >= Others(s) - DownsPerRound}
    IN IF ~IsOfUse(s) THEN Ended(s)
       ELSE IF IsComplete(s) THEN Adjust(Update(next, last, "ours"))
       ELSE next

(* R14.6, R14.8: the possible choices of helpers.  Choosing.withContact *)
Helpers(s, target) ==
    LET able == Having(s, {"alive"}) \ {target}
        needed == IF On("R14.8") THEN able \cap {s.contact} ELSE {}
    IN {h \in SUBSET able : Cardinality(h) = Least(IndirectProbes, Cardinality(able)) /\ needed \subseteq h}

(* R14.1.  Probing.blame *)
Blame(helpers, nacks) == IF helpers = {} THEN 1 ELSE Cardinality(helpers \ nacks)

(* R14.7, R14.8: what a failed probe says of us.  The last Nack came from  *)
(* `heard`.  CallingRoll.weighSilence                                      *)
WeighSilence(s, helpers, nacks, heard) ==
    LET blame == Blame(helpers, nacks)
        isSilent == s.contact \in helpers \ nacks
        cost == IF s.contact \in nacks THEN -1 ELSE IF isSilent THEN 1 ELSE 0
        excusing == [s EXCEPT !.excused = s.excused \cup (helpers \ (nacks \cup {s.contact}))]
    IN IF nacks = {} /\ ~s.isAnswered THEN [excusing EXCEPT !.round = 1]
       ELSE IF ~On("R14.8") THEN Change(s, blame)
       ELSE IF nacks = {} THEN Change(s, IF isSilent THEN blame ELSE 1)
       ELSE IF isSilent \/ blame > Cardinality(nacks) THEN WithContact(Change(excusing, cost), heard)
       ELSE Change(excusing, cost)

(* R7.2.  Merging.suspect *)
Suspect(s, target) == Update(s, {target} \cap Active(s), "suspect")

(* R7.2, R14.7: a probe failed.  Probing.conclude *)
Fail(s, target, helpers, nacks, heard) ==
    IF s.round > 0 THEN EndRound(s)
    ELSE IF IsOfUse(s) THEN Suspect(WeighSilence(s, helpers, nacks, heard), target)
    ELSE Suspect(Change(s, Blame(helpers, nacks)), target)

(* R14.7: from the second round on no suspicion expires. *)
MayJudge(s) == s.round <= 1

-----------------------------------------------------------------------------
(* Part 2: the world. *)

IsCut == Network = "cut" \/ (Network = "blackout" /\ ~healed)
Answering == IF Network = "good" \/ healed THEN running ELSE {}
Audible == IF IsCut THEN {} ELSE running \cap Active(me)
OneOf(members) == IF members = {} THEN {NoOne} ELSE members

(* Those of the helpers whose Nacks come in time. *)
Nacking(helpers) ==
    IF Network # "slow" THEN {helpers \cap Answering}
    ELSE IF me.contact \in helpers THEN {{me.contact}}
    ELSE {{p} : p \in helpers}

Init ==
    /\ me = [status |-> [p \in Peer |-> "alive"], told |-> {}, score |-> 0,
             round |-> 0, isOneWay |-> FALSE, isAnswered |-> FALSE,
             contact |-> NoOne, periods |-> 0, excused |-> {}]
    /\ running \in {r \in SUBSET Peer : Cardinality(r) \in Survivors}
    /\ probe = NoProbe /\ crashes = Crashes /\ healed = FALSE /\ spared = {} /\ unheard = 0

(* The probe and the round begin, and any answer is the first.  If the     *)
(* target answers, the period holds nothing else.  Probing.start           *)
Ping(target) ==
    /\ probe.phase = "none" /\ target \in Active(me)
    /\ \E first \in OneOf((Call(me) \cup {target}) \cap Answering) :
          me' = IF target \in Answering THEN EndPeriod(Succeed(Hear(me, first))) ELSE Hear(me, first)
    /\ probe' = IF target \in Answering THEN NoProbe ELSE [phase |-> "pinged", target |-> target, helpers |-> {}]
    /\ UNCHANGED <<running, crashes, healed, spared, unheard>>

(* Helpers are asked, and those that hear it send a Nack.  Probing.sendIndirect *)
Ask ==
    /\ probe.phase = "pinged"
    /\ \E chosen \in Helpers(me, probe.target) : \E first \in OneOf(chosen \cap Answering) :
          /\ probe' = [probe EXCEPT !.phase = "asked", !.helpers = chosen]
          /\ me' = Hear(me, first)
    /\ UNCHANGED <<running, crashes, healed, spared, unheard>>

(* A packet arrives before or after helpers are asked: a late answer, or   *)
(* else one that a peer sends by itself.                                   *)
Receive(sender) ==
    /\ probe.phase # "none" /\ (me.round > 0 \/ sender \in me.excused) /\ sender \in Audible
    /\ me' = IF Network = "late" THEN Hear(me, sender) ELSE Overhear(me, sender)
    /\ spared' = IF healed THEN Active(me) ELSE {}
    /\ UNCHANGED <<probe, running, crashes, healed, unheard>>

(* The period is over.  A mute member is assumed to get a packet in the    *)
(* first round: one that gets none is cut off.  Late answers come in each  *)
(* round, and slow helpers are heard one period late.                      *)
(* Probing.probeRandomMember                                               *)
Conclude ==
    /\ probe.phase = "asked"
    /\ Network = "mute" => (me.round = 0 \/ me.isOneWay)
    /\ Network = "late" => me.round = 0
    /\ Network = "slow" => me.excused = {}
    /\ \E nacks \in Nacking(probe.helpers) : \E heard \in OneOf(nacks) :
          me' = EndPeriod(Fail(me, probe.target, probe.helpers, nacks, heard))
    /\ probe' = NoProbe
    /\ unheard' = IF Answering = {} THEN Least(Deadline, unheard + 1) ELSE 0
    /\ UNCHANGED <<running, crashes, healed, spared>>

(* R7.5: the suspicion of a crashed peer expires, confirmed or not.  That  *)
(* of a peer that runs is assumed to last.  Merging.expire                 *)
Expire(member) ==
    /\ probe.phase = "asked" /\ me.status[member] = "suspect" /\ member \notin running /\ MayJudge(me)
    /\ \E new \in {"down", "ours"} : me' = Adjust(Update(me, {member}, new))
    /\ probe' = IF Active(me) = {member} THEN NoProbe ELSE probe
    /\ UNCHANGED <<running, crashes, healed, spared, unheard>>

Crash ==
    /\ probe.phase = "none" /\ crashes > 0 /\ crashes' = crashes - 1
    /\ running' \in (SUBSET running) \ {running}
    /\ UNCHANGED <<me, probe, healed, spared, unheard>>

Heal ==
    /\ Network = "blackout" /\ ~healed /\ healed' = TRUE
    /\ UNCHANGED <<me, probe, running, crashes, spared, unheard>>

Next ==
    \/ Ask \/ Conclude \/ Crash \/ Heal
    \/ \E p \in Peer : Ping(p) \/ Receive(p) \/ Expire(p)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Only an Active member calls the roll, and its numbers agree (R14.7). *)
RollCallsAreBounded ==
    /\ me.round \in 0 .. Deadline /\ me.periods \in 0 .. ContactPeriods
    /\ (me.contact # NoOne) = (me.periods > 0)
    /\ me.isAnswered => (me.contact # NoOne /\ me.round = 0)
    /\ me.isOneWay => me.round > 0
    /\ me.round > 0 => Active(me) # {}

(* While one peer can answer, our health is worse by one at the most for   *)
(* each time that peers crashed, however many did (R14.8).                 *)
SurvivorsStayWell == (Network = "good" /\ running # {}) => me.score <= 1 + Crashes - crashes

(* A peer that can answer stays Alive, however many others crash (R14.7). *)
SurvivorsAreNotAlone == Network = "good" => \A p \in running : me.status[p] = "alive"

(* A member that hears none has all others Down by the deadline, unless    *)
(* the cluster had shrunk to two (R14.7).                                  *)
TheLoneKnowInTime ==
    (Network \in {"good", "cut"} /\ unheard = Deadline) =>
        (Active(me) = {} \/ Cardinality(Peer \ Having(me, {"down"})) = 1)

(* To be cut off for no longer than a suspicion makes no peer Down (R14.7). *)
TheLoneAreNotHasty == (~healed /\ unheard <= Shortest) => running \subseteq Active(me)

(* All that a member has to tell after it was cut off is one suspicion (R14.7). *)
TheLoneTellNoOther ==
    Network = "cut" => (Cardinality(me.told) <= 1 /\ \A update \in me.told : update[2] = "suspect")

(* A member that hears and is not heard has all others Down by the deadline (R14.10). *)
TheMuteKnowInTime == (Network = "mute" /\ unheard = Deadline) => Active(me) = {}

(* While packets arrive, answers may only be unlucky, and get the longest time (R14.10). *)
TheMuteArePatient == (Network = "mute" /\ unheard <= Patience) => running \subseteq Active(me)

(* Once a packet has shown that the blackout is over, no more peers become Down (R14.10). *)
TheHeardAreSpared == spared \subseteq Active(me)

(* The more peers there are, the longer a blackout may last without a Down (R14.11). *)
BlackoutsAreOutlasted ==
    (IsCut /\ unheard <= Patience /\ unheard <= 3 * (Cardinality(Peer) - Few)) => running \subseteq Active(me)

(* A member whose answers are all late has poor health by the deadline (R14.8). *)
TheLateGetPoorHealth == (Network = "late" /\ unheard = Deadline) => me.score = Poor

(* A member whose helpers answer late slows down, as by R14.1 (R14.8). *)
TheSlowBackOff == (Network = "slow" /\ unheard = Deadline) => me.score > 0
=============================================================================
