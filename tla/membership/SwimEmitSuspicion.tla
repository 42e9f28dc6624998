------------------------- MODULE SwimEmitSuspicion -------------------------
(***************************************************************************)
(* Prints every step of the observer of SwimSuspicion as one line of JSON: *)
(* its operator and argument, what the observer knows before and after,    *)
(* the timers that it sets, how many Suspect records it disseminates, and  *)
(* whether it disseminates a Down.                                         *)
(* tests/Swim.Conformance takes each of these steps in the core and        *)
(* compares.  spec/vectors/README.md has the commands.                     *)
(*                                                                         *)
(* Any timer can fire at any time here, also one that is not pending. So   *)
(* the observer alone is the state.                                        *)
(***************************************************************************)
EXTENDS SwimSuspicion, TLC, Json

(* An accuser as its address and generation.  Of a suspicion that is over  *)
(* nothing is remembered.                                                  *)
Flat(me) ==
    IF me.st = "suspect" THEN [me EXCEPT !.voices = {<<v.a, v.g>> : v \in @}]
    ELSE [me EXCEPT !.voices = {}, !.first = NoOne, !.pending = 0, !.since = 0, !.prolonged = FALSE,
                          !.wanted = me.size]

Emit(op, argument, step) ==
    /\ PrintT(ToJson([op |-> op, argument |-> argument, before |-> Flat(observer), after |-> Flat(step.me),
                      set |-> {<<t.i, t.c, t.life>> : t \in step.set}, sent |-> step.sent, told |-> step.told]))
    /\ observer' = step.me
    /\ UNCHANGED <<timers, late, stage, waits, records, flaw>>

(* No timer but the pending one has what the suspicion waits for.          *)
EmitExpire(t) ==
    /\ (t.i = observer.i /\ t.c = observer.pending) => t.life = observer.since
    /\ Emit("Expire", <<t.i, t.c, t.life>>, Expire(observer, t))

EmitHear(accuser) ==
    Emit("HearSuspect", <<accuser.a, accuser.g, accuser.is, accuser.i>>, HearSuspect(observer, accuser))

EmitProbe(incarnation) ==
    /\ MayJudge(observer) /\ incarnation <= observer.i
    /\ Emit("FailProbe", <<incarnation>>,
            HearSuspect(observer, Accuser(Us, observer.life, observer.health, incarnation)))

EmitChange ==
    /\ observer.life < MaxLife
    /\ Emit("ChangeIdentity", <<>>, Nothing([observer EXCEPT !.life = @ + 1]))

(* What SwimHealth has, and the tests of the core: no steps of this model. *)
Turn ==
    \/ Observe
    \/ \E h \in Health : ChangeHealth(h)
    \/ \E w \in Wanted : KnowOthers(w)

EmitNext ==
    \/ Turn
    \/ EmitChange
    \/ \E t \in Timers : EmitExpire(t)
    \/ \E i \in 0 .. MaxInc :
          \/ Emit("HearAlive", <<i>>, Nothing(HearAlive(observer, i)))
          \/ EmitProbe(i)
          \/ EmitHear(Accuser(Suspect, 1, "good", i)) \/ EmitHear(Accuser(NoOne, 1, "stranger", i))
          \/ \E a \in Other, g \in 1 .. MaxGen, s \in {"good", "poor", "stranger"} :
                EmitHear(Accuser(a, g, s, i))

EmitSpec == Init /\ [][EmitNext]_vars
=============================================================================
