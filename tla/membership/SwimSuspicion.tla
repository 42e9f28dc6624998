--------------------------- MODULE SwimSuspicion ---------------------------
(***************************************************************************)
(* Suspicions that others confirm (R14.2 to R14.4): one observer, one      *)
(* suspect, and what arrives about it.                                     *)
(*                                                                         *)
(* The other members are not modelled.  A Suspect record of any accuser,   *)
(* and a refutation, can arrive at any time, again, or never.  So every    *)
(* order, loss and repetition is among the behaviours, and one observer is *)
(* enough.                                                                 *)
(*                                                                         *)
(* There is no clock.  A suspicion has stages: that for c confirmations is *)
(* over when its timer fired, after that of the stage before it; and a     *)
(* timer fires at any time, also long after it is due.                     *)
(***************************************************************************)
EXTENDS RecordOrder, FiniteSets

CONSTANTS
    Other,        \* the addresses of the other members, from 2 on
    Wanted,       \* how many confirmations make a suspicion shortest: one of these
    MaxInc,       \* the suspect refutes up to this incarnation
    MaxGen,       \* accusers renew their identity up to this generation
    MaxLife,      \* the observer changes its own up to this one
    Health,       \* the health that the observer can be in: "good", "poor", or now one and now the other
    Impairments,  \* how often the host of the observer runs late
    Fix           \* the rules that are on, of R14.2 to R14.4

On(rule) == rule \in Fix

Us == 0         \* the observer
Suspect == 1
NoOne == 99     \* a record that names no accuser

(* An accuser: its address and generation, what the observer knows of it   *)
(* when the record arrives, and the incarnation that it accuses.  It is    *)
(* active here and in "good" or "poor" health, or else a "stranger".       *)
Accuser(address, generation, standing, incarnation) ==
    [a |-> address, g |-> generation, is |-> standing, i |-> incarnation]

-----------------------------------------------------------------------------
(* The observer.  me is what it knows:                                     *)
(*   st, i     the record of the suspect: status and incarnation           *)
(*   size      how many confirmations make one shortest that begins now    *)
(*   wanted    how many confirmations make the suspicion shortest          *)
(*   first     the address of the accuser that raised the suspicion        *)
(*   voices    the accusers that confirmed it                              *)
(*   pending   the stage whose timer is pending                            *)
(*   since     the token with which that timer was set                     *)
(*   life      its token; a timer with an earlier one is old               *)
(*   prolonged whether the suspicion lasts for its longest time once more  *)
(*   health    its own health: "good" or "poor"                            *)
(*   impaired  whether its host runs late                                  *)
(* A step gives what it knows then, the timers that it sets, how many      *)
(* Suspect records it disseminates, and whether it disseminates a Down.    *)

Step(then, timers, records) == [me |-> then, set |-> timers, sent |-> records, told |-> FALSE]
Nothing(me) == Step(me, {}, 0)

Votes(me) == Cardinality(me.voices)
Accusers(me) == {me.first} \cup {v.a : v \in me.voices}
Timer(me) == [i |-> me.i, c |-> me.pending, life |-> me.life]
MayJudge(me) == On("R14.4") => ~me.impaired

(* R7.5: the suspect is Down.  R14.2: where others could have confirmed    *)
(* that, and did not, it is Down here, and the others are not told.        *)
(* Merging.declareDown                                                     *)
Declare(me, records) ==
    LET isUnconfirmed == me.wanted > 0 /\ Votes(me) = 0
    IN [me |-> [me EXCEPT !.st = "down"], set |-> {}, sent |-> records,
        told |-> On("R14.2") => ~isUnconfirmed]

(* R12.11, R14.2: a suspicion begins, or begins its full time again.       *)
(* Suspicions.schedule                                                     *)
FullTime(me, records) ==
    LET begun == [me EXCEPT !.pending = me.wanted, !.since = me.life]
    IN Step(begun, {Timer(begun)}, records)

(* R14.2: a record about a member that was not suspected with this         *)
(* incarnation.  Suspicions.start                                          *)
Raise(me, accuser) ==
    FullTime([me EXCEPT !.st = "suspect", !.i = accuser.i, !.first = accuser.a, !.voices = {},
                        !.prolonged = FALSE, !.wanted = me.size], 1)

(* R14.2: whether the suspicion began before we knew the cluster, as one   *)
(* does of which we hear while we join.  Suspicions.isOutgrown             *)
IsOutgrown(me) == On("R14.2") /\ me.size > me.wanted

(* R14.2: it begins again with the size of now.  Who confirmed it still    *)
(* counts.  Suspicions.resize                                              *)
Resize(me) == FullTime([me EXCEPT !.wanted = me.size], 0)

(* R14.2, R14.3: whether one more accuser counts.  While our own health is *)
(* poor none does: members that were cut off together would confirm each   *)
(* other.  Suspicions.confirmed                                            *)
Counts(me, accuser) ==
    /\ me.st = "suspect" /\ accuser.i = me.i /\ accuser.a # NoOne
    /\ Votes(me) < me.wanted
    /\ On("R14.2") => /\ accuser.is # "stranger"
                      /\ accuser.a # Suspect
                      /\ ~(accuser.a \in Accusers(me))
    /\ On("R14.3") => (accuser.is # "poor" /\ me.health # "poor")

(* R14.2: it counts.  If the stage for so many is over, so is the suspicion.*)
(* Merging.confirm                                                         *)
Confirm(me, accuser) ==
    LET more == [me EXCEPT !.voices = @ \cup {accuser}]
        isOver == Votes(more) > me.pending /\ me.since = me.life
    IN IF isOver /\ ~IsOutgrown(me) /\ MayJudge(me) THEN Declare(more, 1) ELSE Step(more, {}, 1)

(* R2.2, R13.1: a Suspect record.  Merging.update                          *)
HearSuspect(me, accuser) ==
    IF SupersedesIfRefutable(me, [i |-> accuser.i, st |-> "suspect"]) THEN Raise(me, accuser)
    ELSE IF Counts(me, accuser) THEN Confirm(me, accuser)
    ELSE Nothing(me)

(* R5.2, R13.3: an Alive record.  Merging.update                           *)
HearAlive(me, incarnation) ==
    IF SupersedesIfRefutable(me, [i |-> incarnation, st |-> "alive"])
    THEN [me EXCEPT !.st = "alive", !.i = incarnation, !.voices = {}, !.wanted = me.size]
    ELSE me

(* R14.3: no member confirmed the suspicion in its longest time, and our   *)
(* own health is poor.  Suspicions.isDoubtful                              *)
IsDoubtful(me) ==
    /\ On("R14.3") /\ me.health = "poor"
    /\ me.pending = 0 /\ Votes(me) = 0
    /\ me.wanted > 0 /\ ~me.prolonged

(* R14.3: it lasts for that time once more.  Suspicions.prolong            *)
Prolong(me) == Step([me EXCEPT !.prolonged = TRUE], {Timer(me)}, 0)

(* R7.5, R14.2 to R14.4: a timer of a suspicion fires.  Merging.expire     *)
Expire(me, timer) ==
    LET stands == me.st = "suspect" /\ timer.i = me.i /\ timer.c = me.pending
        next == [me EXCEPT !.pending = @ - 1]
    IN IF ~stands THEN Nothing(me)
       ELSE IF timer.life # me.life \/ ~MayJudge(me) THEN FullTime(me, 0)
       ELSE IF IsOutgrown(me) THEN Resize(me)
       ELSE IF IsDoubtful(me) THEN Prolong(me)
       ELSE IF Votes(me) >= me.pending THEN Declare(me, 0)
       ELSE Step(next, {Timer(next)}, 0)

-----------------------------------------------------------------------------
(* The world.                                                              *)

VARIABLES
    observer,  \* what it knows
    timers,    \* its pending timers
    late,      \* how often its host may still run late
    stage,     \* the lowest stage of the suspicion that is over under this token
    waits,     \* how often the longest time of the suspicion was over, and it was not declared Down
    records,   \* how many Suspect records it disseminated for the suspicion
    flaw       \* the step properties that were broken

vars == <<observer, timers, late, stage, waits, records, flaw>>

NoStage == 99
Stages == UNION {0 .. w : w \in Wanted}

Init ==
    /\ observer \in [st : {"alive"}, i : {0}, size : Wanted, wanted : Wanted, first : {NoOne}, voices : {{}},
                     pending : {0}, since : {1}, life : {1}, prolonged : {FALSE}, health : Health,
                     impaired : {FALSE}]
    /\ observer.wanted = observer.size
    /\ timers = {} /\ late = Impairments
    /\ stage = NoStage /\ waits = 0 /\ records = 0 /\ flaw = {}

(* What must hold of every step, seen from outside. *)
Flaws(before, step) ==
    LET after == step.me
        isDeclared == before.st # "down" /\ after.st = "down"
        isConfirmed == Votes(after) > Votes(before)
        isAlone == Votes(after) = 0 /\ before.wanted > 0
        isProlonged == after.prolonged /\ ~before.prolonged
    IN (IF isDeclared /\ (before.st # "suspect" \/ after.i # before.i) THEN {"OnlySuspicionsExpire"} ELSE {})
       \cup
       (IF isDeclared /\ before.impaired THEN {"TheImpairedJudgeNoOther"} ELSE {})
       \cup
       (IF isConfirmed /\ before.health = "poor" THEN {"TheCutOffConfirmNothing"} ELSE {})
       \cup
       (IF isDeclared /\ isAlone /\ before.health = "poor" /\ waits = 0 THEN {"TheCutOffWait"} ELSE {})
       \cup
       (IF isProlonged /\ (Votes(before) > 0 \/ before.health # "poor") THEN {"OnlyTheCutOffWait"} ELSE {})
       \cup
       (IF isDeclared /\ isAlone /\ step.told THEN {"UnconfirmedDownsStayHere"} ELSE {})
       \cup
       (IF isDeclared /\ ~isAlone /\ ~step.told THEN {"OtherDownsAreTold"} ELSE {})
       \cup
       (IF isDeclared /\ before.size > before.wanted THEN {"TheNewWait"} ELSE {})

Take(step) ==
    /\ observer' = step.me
    /\ flaw' = flaw \cup Flaws(observer, step)
    /\ UNCHANGED late

IsRaised(step) == step.me.st = "suspect" /\ (observer.st # "suspect" \/ step.me.i # observer.i)

Accuse(accuser) ==
    \E step \in {HearSuspect(observer, accuser)} :
       /\ Take(step)
       /\ timers' = timers \cup step.set
       /\ stage' = IF IsRaised(step) THEN NoStage ELSE stage
       /\ waits' = IF IsRaised(step) THEN 0 ELSE waits
       /\ records' = IF IsRaised(step) THEN step.sent ELSE records + step.sent

(* A Suspect record arrives. *)
Hear(address, generation, standing, incarnation) ==
    Accuse(Accuser(address, generation, standing, incarnation))

(* R7.2, R14.4: a probe of ours failed, which began at this incarnation.   *)
(* Merging.suspect                                                         *)
FailProbe(incarnation) ==
    /\ MayJudge(observer) /\ incarnation <= observer.i
    /\ Accuse(Accuser(Us, observer.life, observer.health, incarnation))

(* The suspect refutes. *)
Refute(incarnation) ==
    /\ incarnation > observer.i
    /\ observer' = HearAlive(observer, incarnation)
    /\ stage' = NoStage /\ waits' = 0 /\ records' = 0
    /\ UNCHANGED <<timers, late, flaw>>

Fire(timer) ==
    /\ timer \in timers
    /\ \E step \in {Expire(observer, timer)} :
          LET isOfThis == observer.st = "suspect" /\ timer.i = observer.i
              isInTime == timer.life = observer.life /\ ~observer.impaired
              isResized == step.me.wanted # observer.wanted
              isNext == timer.c = observer.wanted \/ timer.c = stage - 1 \/ (timer.c = 0 /\ stage = 0)
              isOver == isOfThis /\ isInTime /\ isNext /\ ~isResized
          IN /\ Take(step)
             /\ timers' = (timers \ {timer}) \cup step.set
             /\ stage' = IF ~isOfThis THEN stage ELSE IF isOver THEN timer.c ELSE NoStage
             /\ waits' = IF isOver /\ timer.c = 0 /\ step.me.st = "suspect" THEN waits + 1 ELSE waits
             /\ records' = records + step.sent

(* Members come and go.  A suspicion keeps the number that it began with   *)
(* until its timer fires.  While it lasts only more become known here: that*)
(* fewer are known does nothing to it.  Suspicions.start                   *)
KnowOthers(size) ==
    /\ (observer.st = "alive" /\ size # observer.size) \/ (observer.st = "suspect" /\ size > observer.size)
    /\ observer' = [observer EXCEPT !.size = size, !.wanted = IF observer.st = "alive" THEN size ELSE @]
    /\ UNCHANGED <<timers, late, stage, waits, records, flaw>>

(* R6.2: the observer changes its identity.  All its timers are old then.  *)
ChangeIdentity ==
    /\ observer.life < MaxLife
    /\ observer' = [observer EXCEPT !.life = @ + 1]
    /\ stage' = IF observer.st = "suspect" THEN NoStage ELSE stage
    /\ UNCHANGED <<timers, late, waits, records, flaw>>

(* R14.1: its health gets poor, or good again, at any time.  Health.change *)
ChangeHealth(health) ==
    /\ observer.health # health
    /\ observer' = [observer EXCEPT !.health = health]
    /\ UNCHANGED <<timers, late, stage, waits, records, flaw>>

(* R14.4: its host runs late, or no longer.  Health.observe                *)
Observe ==
    /\ observer.impaired \/ late > 0
    /\ observer' = [observer EXCEPT !.impaired = ~@]
    /\ late' = IF observer.impaired THEN late ELSE late - 1
    /\ UNCHANGED <<timers, stage, waits, records, flaw>>

Timers == [i : 0 .. MaxInc, c : Stages, life : 1 .. MaxLife]

Next ==
    \/ ChangeIdentity \/ Observe
    \/ \E h \in Health : ChangeHealth(h)
    \/ \E w \in Wanted : KnowOthers(w)
    \/ \E t \in Timers : Fire(t)
    \/ \E i \in 0 .. MaxInc :
          \/ Refute(i)
          \/ FailProbe(i)
          \/ Hear(Suspect, 1, "good", i) \/ Hear(NoOne, 1, "stranger", i)
          \/ \E a \in Other, g \in 1 .. MaxGen, s \in {"good", "poor", "stranger"} : Hear(a, g, s, i)

Spec == Init /\ [][Next]_vars

(* Every timer fires in the end, and the host recovers. *)
Fair ==
    /\ Spec
    /\ \A t \in Timers : WF_vars(Fire(t))
    /\ WF_vars(observer.impaired /\ Observe)

-----------------------------------------------------------------------------
(* A suspicion has one timer of its own (R12.11, R14.2). *)
EverySuspectHasATimer ==
    observer.st = "suspect" =>
        {t \in timers : t.i = observer.i} = {[Timer(observer) EXCEPT !.life = observer.since]}

(* A member is Down only if as many confirmed the suspicion as the stage   *)
(* takes that is over: neither a timer of a refuted suspicion nor one with *)
(* an old token makes it shorter (R14.2).                                  *)
NoneIsDownTooSoon == observer.st = "down" => Votes(observer) >= stage

(* And it is Down at once then, at the latest when the last stage is over, *)
(* unless the suspicion lasts once more (R14.3).  After an impairment      *)
(* (R14.4), and when more members are known than when it began, it may take*)
(* until the next timer.                                                   *)
NoneIsDownTooLate ==
    observer.st = "suspect" =>
        /\ stage = 0 => observer.prolonged
        /\ (late = Impairments /\ observer.size = observer.wanted) => (Votes(observer) < stage \/ (stage = 0 /\ Votes(observer) = 0))

(* Those that confirm are active members in good health, neither the       *)
(* suspect nor the one that raised the suspicion; each accuses this very   *)
(* incarnation, and counts once, also under a new identity (R14.2, R14.3). *)
AccusersAreIndependent ==
    /\ Votes(observer) <= observer.wanted
    /\ Cardinality({v.a : v \in observer.voices}) = Votes(observer)
    /\ \A v \in observer.voices :
          v.i = observer.i /\ v.is # "stranger" /\ v.a # Suspect /\ v.a # observer.first

OnlyTheHealthyConfirm == \A v \in observer.voices : v.is # "poor"

(* No word of any member confirms a suspicion while our own health is poor.*)
(* We may have been cut off, and those that we hear together with us:      *)
(* they suspect the same members, and are in good health as far as we know *)
(* (R14.3).                                                                *)
TheCutOffConfirmNothing == "TheCutOffConfirmNothing" \notin flaw

(* In poor health we declare a member Down that no other suspects only when*)
(* the longest time was over before (R14.3).                               *)
TheCutOffWait == "TheCutOffWait" \notin flaw

(* In good health, or if another member confirmed the suspicion, we do not *)
(* wait (R14.3).                                                           *)
OnlyTheCutOffWait == "OnlyTheCutOffWait" \notin flaw

(* We wait once for each suspicion, and not at all if no other member could*)
(* confirm it (R14.3).                                                     *)
SuspicionsLastOnceMore == waits <= IF observer.wanted = 0 THEN 0 ELSE 1

(* One Suspect record is disseminated for each accuser that counts, and the*)
(* one that raised the suspicion (R14.2).                                  *)
RecordsAreBounded ==
    LET confirming == {v.a : v \in observer.voices}
    IN observer.st # "alive" => (records = Cardinality(confirming) + 1 /\ records <= observer.wanted + 1)

(* A Down that others could have confirmed, and did not, is not            *)
(* disseminated: a member that few hear does not declare the healthy Down  *)
(* to others (R14.2).                                                      *)
UnconfirmedDownsStayHere == "UnconfirmedDownsStayHere" \notin flaw

(* Every other one is: one member confirmed it, or none could (R14.2).     *)
OtherDownsAreTold == "OtherDownsAreTold" \notin flaw

(* A suspicion that began when we knew fewer members does not end as it    *)
(* would have then: a member that joins declares no other Down sooner than *)
(* all others do (R14.2).                                                  *)
TheNewWait == "TheNewWait" \notin flaw

(* Only a standing suspicion ends in a Down, at its own incarnation. *)
OnlySuspicionsExpire == "OnlySuspicionsExpire" \notin flaw

(* A member whose host runs late declares no other Down (R14.4). *)
TheImpairedJudgeNoOther == "TheImpairedJudgeNoOther" \notin flaw

(* Every suspicion ends: it is refuted, or the member is Down. *)
SuspicionsEnd == []<>(observer.st # "suspect")
=============================================================================
