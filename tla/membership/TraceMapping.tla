---------------------------- MODULE TraceMapping ----------------------------
(***************************************************************************)
(* Maps a step of a default member to the operators of Swim.               *)
(*                                                                         *)
(* Swim lets a probe fail and a suspicion expire at any time, and it       *)
(* disseminates every change.  A default member is more careful (R14, R16).*)
(* This module decides when it takes those steps and what it keeps out of  *)
(* the backlog.  It never writes a record, an incarnation, an identity or  *)
(* the connection state: only operators of Swim do.                        *)
(*                                                                         *)
(* The trace is believed about random choices, about whose health is poor, *)
(* about who has answered a probe and over which link, about the order of  *)
(* the ring, and about when a contact is chosen from the helpers or        *)
(* retires.  Everything else is computed and then compared.                *)
(* The sizes hold for up to nine members, because then one round of a roll *)
(* call reaches all of them, and the timeouts do not grow with the cluster.*)
(***************************************************************************)
EXTENDS TraceLine

-----------------------------------------------------------------------------
(* What a default member remembers in addition to the state of Swim.       *)

(* R14.2: voices are the addresses of the accusers, and votes counts those *)
(* that confirmed.  The pending timer ends the suspicion if there are at   *)
(* least `pending` votes.  A stale timer has an old token (R7.5).          *)
(* Another member has failed to reach an unreachable suspect (R14.12).     *)
NoSuspicion ==
    [voices |-> {}, votes |-> 0, wanted |-> 0, pending |-> 0, isStale |-> FALSE, isProlonged |-> FALSE,
     isUnreachable |-> FALSE]

NoTarget ==
    [id |-> NoOne, i |-> 0, n |-> 0, asked |-> FALSE, answered |-> FALSE, helpers |-> {}, nacks |-> {}]

FreshExtra(settings) ==
    [settings |-> settings,
     suspicions |-> [x \in Node |-> NoSuspicion],
     accusations |-> {},    \* <<a, g, i, accuser>> that raised or confirmed a suspicion here
     alone |-> {},          \* the addresses that are Down in our view alone
     target |-> NoTarget,   \* the probe in progress
     helped |-> {},         \* <<origin, number, target>> of the requests for help that await an answer
     round |-> 0,           \* the round of the roll call, or 0
     isOneWay |-> FALSE,    \* whether the latest had packets that were no answers (R14.10)
     wasHeard |-> FALSE,    \* whether an answer ended a roll call during this probe
     contact |-> FALSE,     \* whether there is a contact (R14.8)
     reunion |-> 0,         \* the probe periods that are left of a reunion (R14.9)
     impaired |-> FALSE,    \* whether the host runs late (R14.4)
     poor |-> {},           \* the addresses in poor health, including ours (R14.3)
     proven |-> {}]         \* the identities that are no strangers (R18.4)

ReunionPeriods == 4

(* A step of Swim with further fields, which its operators leave alone.    *)
(* changes are the events that Swim has no notes for, and faults say why   *)
(* the member may not take this step.                                      *)
Begin(me, extra) ==
    [state |-> me, out |-> {}, notes |-> <<>>, extra |-> extra, changes |-> <<>>, faults |-> <<>>,
     isBelieved |-> FALSE]

(* Continues with the result of an operator that begins its own step.      *)
Then(step, next) ==
    [step EXCEPT !.state = next.state, !.out = @ \cup next.out, !.notes = @ \o next.notes]

Require(step, condition, part, why) == [step EXCEPT !.faults = @ \o Unless(condition, part, why)]

Smaller(one, other) == IF one < other THEN one ELSE other
ElementsOf(sequence) == {sequence[j] : j \in DOMAIN sequence}

(* R14.2: W, for the members that are active now.  Sizing.confirmations    *)
Wanted(step) == Smaller(step.extra.settings.confirmations, Cardinality(ActiveOf(step.state)) - 1)

(* R4.4, R14.4, R14.7.  StepContext.MayJudge                               *)
MayJudge(step) == step.state.conn = "active" /\ ~step.extra.impaired /\ step.extra.round <= 1

-----------------------------------------------------------------------------
(* What follows from a change that Swim made between two points of a step. *)

(* R3.3: the event for a changed record, unless Swim has a note for it.    *)
ChangeOf(address, old, new) ==
    LET Change(kind) == <<<<kind, address, new.g, new.i>>>>
    IN CASE new.st = "none"                             -> <<<<"forgotten", address, old.g, old.i>>>>
         [] new.st # "none" /\ (IsActive(old) # IsActive(new) \/ (old.st # "none" /\ old.g # new.g)) -> <<>>
         [] old.g = new.g /\ old.st = "alive" /\ new.st = "suspect" -> Change("suspected")
         [] old.g = new.g /\ old.st = "suspect" /\ new.st = "alive" -> Change("refuted")
         [] OTHER                                       -> Change("updated")

(* A new record ends what was remembered of the old one.  It may begin a   *)
(* suspicion (R14.2) or a reunion (R14.9).                                 *)
Recorded(before, after, address, accuser) ==
    LET old == before.state.mem[address]
        new == after.state.mem[address]
        isSuspect == new.st = "suspect"
        raised == [NoSuspicion EXCEPT !.voices = {accuser[1]}, !.wanted = Wanted(after), !.pending = Wanted(after)]
    IN IF old = new THEN after
       ELSE [after EXCEPT
               !.changes = @ \o ChangeOf(address, old, new),
               !.extra.alone = @ \ {address},
               !.extra.suspicions[address] = IF isSuspect THEN raised ELSE NoSuspicion,
               !.extra.accusations = IF isSuspect THEN @ \cup {<<address, new.g, new.i, accuser>>} ELSE @,
               !.extra.reunion = IF old.st = "down" /\ IsActive(new) /\ old.g = new.g THEN ReunionPeriods ELSE @]

NoId == <<0, 0>>

(* R4.5: a new token ends the probe, the roll call, the contact and the    *)
(* reunion.  ConnectionRules.endTimers                                     *)
WithNewToken(extra) ==
    [extra EXCEPT !.suspicions = [x \in Node |-> [extra.suspicions[x] EXCEPT !.isStale = TRUE]],
                  !.target = NoTarget, !.helped = {}, !.round = 0, !.wasHeard = FALSE,
                  !.contact = FALSE, !.reunion = 0]

(* What follows from a change of our identity, connection or incarnation.  *)
Settled(before, after) ==
    LET old == before.state
        new == after.state
    IN IF old.id # new.id \/ (old.conn # new.conn /\ (old.conn # "idle" \/ new.conn # "active"))
       THEN [after EXCEPT !.extra = WithNewToken(@)]
       ELSE IF new.inc > old.inc
       THEN [after EXCEPT !.changes = Append(@, <<"selfrefuted", new.id.a, new.id.g, new.inc>>)]
       ELSE after

Adjusted(step) == Settled(step, Adjust(step))

(* Keeps the new record out of the backlog if it is not disseminated.      *)
(* R14.9: with a contact no Down is, unless its member left.               *)
(* Merging.enqueue                                                         *)
Withheld(before, after, address, spreads) ==
    LET new == after.state.mem[address]
        isDoubted == before.extra.contact /\ new.st = "down" /\ new # Departed(new.g)
    IN IF new # before.state.mem[address] /\ before.state.id = after.state.id /\ (~spreads \/ isDoubted)
       THEN [after EXCEPT !.state.up[address] = before.state.up[address]]
       ELSE after

-----------------------------------------------------------------------------
(* Suspicions: R14.2 to R14.4, in the stages of SwimSuspicion.             *)

IsOutgrown(step, address) == Wanted(step) > step.extra.suspicions[address].wanted

(* R7.5: the suspicion expires.  R14.2: if others could have confirmed it  *)
(* and none did, the Down is our view alone.  Merging.declareDown          *)
Declare(step, timer) ==
    LET suspicion == step.extra.suspicions[timer.a]
        isAlone == suspicion.wanted > 0 /\ suspicion.votes = 0
        expired == Withheld(step, Then(step, Expire(step.state, timer)), timer.a, ~isAlone)
        down == Settled(step, Recorded(step, expired, timer.a, NoId))
    IN IF isAlone THEN [down EXCEPT !.extra.alone = @ \cup {timer.a}] ELSE down

(* R14.3: whether health lets an accuser count.  If the health of one of   *)
(* the two became poor or good during this step, the trace decides.        *)
IsTrusted(step, line, address, accuser) ==
    LET both == {step.state.id.a, accuser[1]}
        votes == step.extra.suspicions[address].votes
    IN /\ both \cap step.extra.poor \cap line.after.poor = {}
       /\ \/ both \cap (step.extra.poor \cup line.after.poor) = {}
          \/ ~\E each \in line.after.suspicions : each[1] = address /\ each[3] = votes

(* R14.2: whether a Suspect record that is no news confirms the suspicion. *)
(* Suspicions.confirmed                                                    *)
Confirms(step, line, address, record, accuser) ==
    LET suspicion == step.extra.suspicions[address]
    IN /\ record.st = "suspect" /\ record = step.state.mem[address]
       /\ suspicion.votes < suspicion.wanted
       /\ accuser[1] \notin suspicion.voices \cup {0, address}
       /\ (accuser = FlatId(step.state.id) \/ Knows(step.state, IdentityOf(accuser)))
       /\ IsTrusted(step, line, address, accuser)

(* R14.2: a confirmation is disseminated.  If its stage is over already,   *)
(* the suspicion expires now, and its timer stays pending.  Merging.confirm*)
Confirm(step, address, record, accuser, spreads) ==
    LET counted == [step EXCEPT
                      !.state.up[address] = IF spreads THEN record ELSE @,
                      !.extra.suspicions[address].voices = @ \cup {accuser[1]},
                      !.extra.suspicions[address].votes = @ + 1,
                      !.extra.accusations = @ \cup {<<address, record.g, record.i, accuser>>}]
        suspicion == counted.extra.suspicions[address]
        timer == [a |-> address, g |-> record.g, i |-> record.i]
    IN IF suspicion.votes > suspicion.pending /\ ~suspicion.isStale /\ ~IsOutgrown(step, address) /\ MayJudge(step)
       THEN [Declare(counted, timer) EXCEPT !.state.susp = step.state.susp]
       ELSE counted

(* Swim has merged a record, which led from `before` to `merged`.  A record*)
(* that was no news may still confirm a suspicion, or agree with a Down    *)
(* that was our view alone (R16.1).  Merging.update                        *)
Weighed(before, merged, line, address, record, accuser, spreads) ==
    IF merged.state.mem[address] # before.state.mem[address]
    THEN Recorded(before, Withheld(before, merged, address, spreads), address, accuser)
    ELSE IF Confirms(merged, line, address, record, accuser)
    THEN Confirm(merged, address, record, accuser, spreads)
    ELSE IF record = merged.state.mem[address] THEN [merged EXCEPT !.extra.alone = @ \ {address}]
    ELSE merged

(* R7.5, R14.2 to R14.4: the timer of a suspicion fires.  It either is the *)
(* Expire of Swim, or is scheduled again.  Merging.expireAt                *)
SuspicionTimer(step, timer) ==
    LET me == step.state
        suspicion == step.extra.suspicions[timer.a]
        isDoubtful == /\ me.id.a \in step.extra.poor /\ ~suspicion.isProlonged
                      /\ suspicion.pending = 0 /\ suspicion.votes = 0 /\ suspicion.wanted > 0
        Await(wanted, pending) ==
            [step EXCEPT !.extra.suspicions[timer.a] =
                [suspicion EXCEPT !.wanted = wanted, !.pending = pending, !.isStale = FALSE]]
    IN IF me.mem[timer.a] # Rec(timer.g, timer.i, "suspect") THEN Then(step, Expire(me, timer))
       ELSE IF suspicion.isStale \/ ~MayJudge(step) THEN Await(suspicion.wanted, suspicion.wanted)
       ELSE IF IsOutgrown(step, timer.a) THEN Await(Wanted(step), Wanted(step))
       ELSE IF isDoubtful THEN [step EXCEPT !.extra.suspicions[timer.a].isProlonged = TRUE]
       ELSE IF suspicion.votes >= suspicion.pending THEN Declare(step, timer)
       ELSE Put(Await(suspicion.wanted, suspicion.pending - 1), {PingOf(me, "ping", IdOf(me, timer.a))})

-----------------------------------------------------------------------------
(* Probes and roll calls: R7, R14.1, R14.7.                                *)

(* CallingRoll.isOfUse                                                     *)
MayCallRoll(step) == Cardinality(ActiveOf(step.state) \cup step.extra.alone) > 1

(* R14.7, R14.8: without any Nack a roll call begins.  With one, the helper*)
(* may become the contact.  CallingRoll.weighSilence                       *)
WeighSilence(step, line, failed) ==
    LET isSilence == failed.helpers # {} \/ Knows(step.state, failed.id)
    IN IF ~MayCallRoll(step) THEN step
       ELSE IF failed.nacks # {} THEN [step EXCEPT !.extra.contact = @ \/ line.after.contact]
       ELSE IF isSilence /\ ~step.extra.wasHeard THEN [step EXCEPT !.extra.round = 1, !.extra.isOneWay = FALSE]
       ELSE step

(* R7.2: the target of a failed probe is suspected, with us as the accuser.*)
Accuse(step, line, failed) ==
    LET record == Rec(failed.id.g, failed.i, "suspect")
        suspected == Then(step, SuspectAs(step.state, failed.id.a, record))
    IN Adjusted(Weighed(step, suspected, line, failed.id.a, record, FlatId(step.state.id), TRUE))

(* R14.7: a member that never answered the roll call is Down in our view   *)
(* alone.  This is the only Down that Swim's own actions would not declare,*)
(* because the member need not be Suspect.                                 *)
GiveUp(step, address) ==
    LET known == step.state.mem[address]
        down == Update(step, address, Rec(known.g, known.i, "down"), FALSE, FALSE, FALSE)
    IN [Recorded(step, down, address, NoId) EXCEPT !.extra.alone = @ \cup {address}]

RECURSIVE GiveUpAll(_, _)
GiveUpAll(step, addresses) ==
    IF addresses = <<>> THEN step ELSE GiveUpAll(GiveUp(step, Head(addresses)), Tail(addresses))

(* R14.10, R14.11: the rounds that doubt asks for.  RollCall.isComplete    *)
RoundsOfDoubt(step) ==
    IF step.extra.isOneWay THEN step.extra.settings.patience
    ELSE Smaller(3 * (Cardinality(ActiveOf(step.state)) - 4), step.extra.settings.patience)

IsRollCallOver(step) ==
    /\ step.extra.round >= 2 /\ step.extra.round >= step.extra.settings.rounds
    /\ step.extra.round >= RoundsOfDoubt(step)
    /\ step.extra.target.asked /\ ~step.extra.target.answered /\ MayCallRoll(step)

(* R14.12, R14.13: the mark lasts as long as the suspicion.                *)
(* Crashes.markUnreachable                                                 *)
Marked(step, id) ==
    IF Knows(step.state, id) /\ step.state.mem[id.a].st = "suspect"
    THEN [step EXCEPT !.extra.suspicions[id.a].isUnreachable = TRUE]
    ELSE step

(* R14.12: the probe has failed for a helper too.  Crashes.noteFailure     *)
NoteFailure(step, failed) ==
    IF failed.nacks # {} /\ step.state.mem[failed.id.a].i = failed.i THEN Marked(step, failed.id) ELSE step

(* R7.2: concludes the probe in progress.  Probing.conclude                *)
Conclude(step, line) ==
    LET failed == step.extra.target
        ended == [step EXCEPT !.extra.target = NoTarget]
    IN IF ~failed.asked \/ failed.answered THEN ended
       ELSE IF IsRollCallOver(step) THEN Adjusted(GiveUpAll(ended, line.arg.silent))
       ELSE IF step.extra.round > 0 THEN [ended EXCEPT !.extra.round = IF MayCallRoll(step) THEN @ + 1 ELSE 0]
       ELSE IF MayJudge(step) THEN NoteFailure(Accuse(WeighSilence(ended, line, failed), line, failed), failed)
       ELSE ended

(* R7.1, R14.7: pings the next member, or all of them during a roll call.  *)
(* Probing.start                                                           *)
StartProbe(step, line) ==
    LET me == step.state
        chosen == line.arg.target
        pinged == IF step.extra.round > 0 THEN ActiveOf(me) ELSE {chosen}
        TargetAt(address) == [NoTarget EXCEPT !.id = IdOf(me, address), !.i = me.mem[address].i, !.n = line.arg.n]
    IN IF chosen \in ActiveOf(me)
       THEN Put([step EXCEPT !.extra.target = TargetAt(chosen)], {PingOf(me, "ping", IdOf(me, x)) : x \in pinged})
       ELSE Require(step, chosen = 0 /\ me.conn # "active", "argument.target", "R7.1: not an active member")

(* R14.8, R14.9: a probe period is over.  CallingRoll.endPeriod            *)
Aged(step, line) ==
    [step EXCEPT !.extra.wasHeard = FALSE, !.extra.contact = @ /\ line.after.contact,
                 !.extra.reunion = IF @ > 0 THEN @ - 1 ELSE 0]

(* Probing.probeRandomMember                                               *)
ProbeTimer(step, line) ==
    IF step.state.conn # "active" THEN Require(step, FALSE, "op", "R4.2: the member is not active")
    ELSE IF ElementsOf(line.arg.silent) # (IF IsRollCallOver(step) THEN ActiveOf(step.state) ELSE {})
    THEN Require(step, FALSE, "argument.silent", "R14.7: not the members that a whole roll call missed")
    ELSE StartProbe(Aged(Conclude(step, line), line), line)

(* R14.6: whether these are enough Alive helpers.  Sending.askHelpers      *)
AreHelpers(step, address, helpers) ==
    LET able == {x \in Node \ {address} : step.state.mem[x].st = "alive"}
    IN helpers \subseteq able /\ Cardinality(helpers) = Smaller(step.extra.settings.fanout, Cardinality(able))

WrongHelpers(step) == Require(step, FALSE, "argument.helpers", "R14.6: not the right number of other Alive members")

(* R7.3, R14.6, R16.5: asks Alive helpers, and pings over a stream.        *)
(* Probing.sendIndirect                                                    *)
IndirectTimer(step, arg) ==
    LET me == step.state
        target == step.extra.target
        isActive == target.id # NoOne /\ Knows(me, target.id)
        areRight == IF isActive THEN AreHelpers(step, arg.target, arg.helpers) ELSE arg.helpers = {}
        asked == [step EXCEPT !.extra.target.asked = TRUE, !.extra.target.helpers = {IdOf(me, x) : x \in arg.helpers}]
    IN IF arg.target # target.id.a \/ target.asked \/ target.answered
       THEN Require(step, FALSE, "argument.target", "R7.3: no probe of this member awaits its indirect stage")
       ELSE IF ~areRight THEN WrongHelpers(step)
       ELSE IF isActive THEN Put(Then(asked, IndirectStep(me, arg)), {PingOf(me, "ping", target.id)})
       ELSE asked

(* R14.1: at most one request of an origin with this number awaits an      *)
(* answer, although all requests of a watcher have the number 0 (R14.13).  *)
Awaiting(step, origin, number) == {each \in step.extra.helped : each[1] = origin /\ each[2] = number}

(* R14.1: the target of a request for help did not answer.  Helping.giveUp *)
NackTimer(step, arg) ==
    LET me == step.state
        origin == IdentityOf(arg.origin)
        requests == Awaiting(step, arg.origin, arg.n)
    IN Require(Put([step EXCEPT !.extra.helped = @ \ requests], {Packet(me, "data", origin, me.up)}),
               requests # {} /\ Knows(me, origin),
               "argument", "R14.1: no active member awaits this answer")

(* R14.4: both reports of the host void the probe.  Health.observe         *)
Observe(step, isHealthy) ==
    IF isHealthy /\ ~step.extra.impaired THEN step
    ELSE [step EXCEPT !.extra.impaired = ~isHealthy, !.extra.target = NoTarget, !.extra.round = 0]

-----------------------------------------------------------------------------
(* Closed ports and fresh news: R14.12, R14.13, R8.8.                      *)

(* Whether the member may believe the report.  Crashes.findJudged          *)
BelievesPorts(step, arg) == Knows(step.state, IdentityOf(arg.peer)) /\ MayJudge(step) /\ ~arg.hasLinkFault

(* This Down is disseminated even with a contact.  Crashes.declareDown     *)
DeclareCrashed(step, id) ==
    LET down == Adjust(Update(step, id.a, Rec(id.g, step.state.mem[id.a].i, "down"), TRUE, FALSE, FALSE))
    IN Settled(step, Recorded(step, Put(down, {TurnUndead(down.state, id)}), id.a, NoId))

(* R14.12.  Crashes.portClosed                                             *)
PortClosed(step, arg) ==
    IF BelievesPorts(step, arg) /\ step.extra.suspicions[arg.peer[1]].isUnreachable
    THEN DeclareCrashed(step, IdentityOf(arg.peer))
    ELSE step

(* R14.13.  Crashes.suspectCrash                                           *)
SuspectCrash(step, line) ==
    LET arg == line.arg
        peer == IdentityOf(arg.peer)
        accused == Accuse(step, line, [id |-> peer, i |-> step.state.mem[peer.a].i])
        asks == BelievesPorts(step, arg) /\ ActiveOf(step.state) # {peer.a}
        areRight == IF asks THEN AreHelpers(step, peer.a, arg.helpers) ELSE arg.helpers = {}
    IN IF ~areRight THEN WrongHelpers(step)
       ELSE IF asks THEN Then(accused, IndirectStep(accused.state, [target |-> peer.a, helpers |-> arg.helpers]))
       ELSE IF BelievesPorts(step, arg) THEN DeclareCrashed(accused, peer)
       ELSE step

(* R8.8: an update has four transmissions among up to nine members, so     *)
(* only the two neighbours get it.  No member does if only shared items    *)
(* are fresh.  Relaying.passOn                                             *)
PassOn(step, receivers) ==
    LET me == step.state
        areNeighbours == /\ receivers \subseteq ActiveOf(me)
                         /\ Cardinality(receivers) = Smaller(2, Cardinality(ActiveOf(me)))
    IN IF me.conn # "active" THEN Require(step, FALSE, "op", "R4.2: the member is not active")
       ELSE IF receivers = {} THEN step
       ELSE IF FlatRecords(me.up) = {} THEN Require(step, FALSE, "argument", "R8.8: no update is queued")
       ELSE Require(Put(step, GossipTo(me, receivers)), areNeighbours, "argument", "R8.8: not both neighbours")

-----------------------------------------------------------------------------
(* Receiving: R9, R16.3.                                                   *)

(* For Swim, a message that it does not answer is a carrier of records.    *)
KindInSwim(kind) ==
    IF kind \in {"ack", "forwardedack", "nack", "gossip", "syncdigest", "syncrecords", "syncreply", "items"}
    THEN "data" ELSE kind

(* R3.4: merges the records of a packet in their order.  R16.3: those that *)
(* answer our digest are not disseminated.  R18.4: only the first about our*)
(* address counts.  Receiving.applyUpTo                                    *)
HearRecord(step, line, traced, index) ==
    LET told == traced.list[index]
        address == told[1]
        record == Rec(told[2], told[3], told[4])
    IN IF address = step.state.id.a /\ \E j \in 1 .. index - 1 : traced.list[j][1] = address THEN step
       ELSE Weighed(step, Settled(step, Merge(step, address, record)), line, address, Normal(record), told[5],
                    traced.k # "syncrecords")

RECURSIVE HearRecords(_, _, _, _)
HearRecords(step, line, traced, index) ==
    IF index > Len(traced.list) THEN step
    ELSE HearRecords(HearRecord(step, line, traced, index), line, traced, index + 1)

(* R7.4, R12.10, R14.1, R14.13: what a message means for probes.           *)
(* Receiving.react                                                         *)
React(step, line, traced) ==
    LET target == step.extra.target
        sender == IdentityOf(traced.src)
        isCurrent == traced.n = target.n
        isHelper == isCurrent /\ sender \in target.helpers
        nacked == [step EXCEPT !.extra.target.nacks = @ \cup {sender}]
        asksForPorts == traced.k = "pingreq" /\ traced.n = 0 /\ step.state.conn = "active"
        warned == IF asksForPorts THEN Marked(step, IdentityOf(traced.to)) ELSE step
    IN CASE traced.k = "ack" /\ isCurrent /\ sender = target.id ->
              [step EXCEPT !.extra.target.answered = TRUE]
         [] traced.k = "forwardedack" /\ isHelper /\ traced.to = FlatId(target.id) ->
              [step EXCEPT !.extra.target.answered = TRUE]
         [] traced.k = "nack" /\ isHelper /\ ~target.answered ->
              IF target.nacks \cup {sender} = target.helpers THEN Conclude(nacked, line) ELSE nacked
         [] traced.k = "pingreq" ->
              IF Awaiting(step, traced.src, traced.n) # {} THEN warned
              ELSE [warned EXCEPT !.extra.helped = @ \cup {<<traced.src, traced.n, traced.to>>}]
         [] traced.k = "indirectack" -> [step EXCEPT !.extra.helped = @ \ {<<traced.to, traced.n, traced.src>>}]
         [] OTHER                    -> step

(* R14.8, R14.10: a packet of an active member makes it the contact.  An   *)
(* answer ends the roll call, and the first other packet begins it again.  *)
(* CallingRoll.hear                                                        *)
Believed(step, kind) ==
    IF step.extra.round = 0 THEN [step EXCEPT !.isBelieved = TRUE]
    ELSE IF kind \in {"ack", "nack", "indirectack", "forwardedack"}
    THEN [step EXCEPT !.isBelieved = TRUE, !.extra.round = 0, !.extra.wasHeard = TRUE, !.extra.contact = TRUE]
    ELSE [step EXCEPT !.isBelieved = TRUE, !.extra.round = IF step.extra.isOneWay THEN @ ELSE 1,
                      !.extra.isOneWay = TRUE, !.extra.contact = TRUE]

Believe(step, line, traced, packet) ==
    IF packet.k = "turnundead" THEN Settled(step, HandleTurnUndead(step, packet))
    ELSE React(Answer(Acknowledge(Adjusted(HearRecords(step, line, traced, 1)), packet.dst), packet), line, traced)

IsFor(me, traced) == traced.dst = FlatId(me.id) \/ (traced.k = "announce" /\ traced.dst[1] = me.id.a)

(* ReceiveInOrder of Swim, with the rules above between its operators.     *)
(* Receiving.receiveFromOther                                              *)
Arrival(step, line, traced) ==
    LET me == step.state
        packet == [Meant(traced) EXCEPT !.k = KindInSwim(@)]
        from == packet.src.a
        mayReturn == packet.k = "announce" /\ from \notin Renewable
        sender == Rec(packet.src.g, packet.si, "alive")
        heard == Recorded(step, Update(step, from, sender, TRUE, mayReturn, FALSE), from, NoId)
    IN IF from = me.id.a \/ ~IsFor(me, traced) \/ packet.to.a = me.id.a THEN Then(step, Receive(me, packet))
       ELSE IF Knows(heard.state, packet.src) THEN Believe(Believed(heard, traced.k), line, traced, packet)
       ELSE Settled(heard, Distrust(heard, packet))

-----------------------------------------------------------------------------
(* A line.                                                                 *)

(* R7.6, R16.1: what was our view alone leaves no tombstone.               *)
(* Forgetting.forget                                                       *)
RemovalTimer(step, timer) ==
    LET forgotten == Recorded(step, Then(step, Forget(step.state, timer)), timer.a, NoId)
    IN IF timer.a \in step.extra.alone THEN [forgotten EXCEPT !.state.tomb[timer.a] = NoTomb] ELSE forgotten

(* R17.8: the host applies a record that a leaving member has handed over. *)
Applied(step, line) ==
    LET record == Rec(line.arg[2], line.arg[3], line.arg[4])
    IN Adjusted(Weighed(step, Merge(step, line.arg[1], record), line, line.arg[1], record, NoId, TRUE))

(* The steps whose conditions are in this module and not in MayTake.       *)
IsMapped(line) == line.op \in {"Probe", "SendIndirectProbe", "Nack", "PortClosed", "SuspectCrash", "PassOn"}

MappedStep(n, step, line) ==
    CASE line.op = "Start"             -> Begin(Fresh(n, line.after.id[2]), FreshExtra(line.arg))
      [] line.op = "Receive"           -> Arrival(step, line, Packets[line.arg.packet])
      [] line.op = "Probe"             -> ProbeTimer(step, line)
      [] line.op = "SendIndirectProbe" -> IndirectTimer(step, line.arg)
      [] line.op = "Nack"              -> NackTimer(step, line.arg)
      [] line.op = "Expire"            -> SuspicionTimer(step, TimerOf(line.arg))
      [] line.op = "Forget"            -> RemovalTimer(step, TimerOf(line.arg))
      [] line.op = "Health"            -> Observe(step, line.arg)
      [] line.op = "PortClosed"        -> PortClosed(step, line.arg)
      [] line.op = "SuspectCrash"      -> SuspectCrash(step, line)
      [] line.op = "PassOn"            -> PassOn(step, line.arg)
      [] line.op = "Apply"             -> Applied(step, line)
      [] OTHER                         -> Settled(step, Then(step, StepOf(n, step.state, line)))

(* The parts that only the lines of default members have.                  *)
ExtraDifferences(step, line) ==
    LET me == step.state
        extra == step.extra
        suspects == {x \in Node : me.mem[x].st = "suspect"}
    IN SameSet("after.alone", {FlatId(IdOf(me, x)) : x \in extra.alone}, line.after.alone)
       \o SameSet("after.suspicions",
                  {<<x, me.mem[x].g, extra.suspicions[x].votes, extra.suspicions[x].wanted,
                     extra.suspicions[x].pending>> : x \in suspects},
                  line.after.suspicions)
       \o Same("after.round", extra.round, line.after.round)
       \o Same("after.contact", extra.contact, line.after.contact)
       \o Same("changes", step.changes, line.changes)

(* What the member remembers for its next line.                            *)
NextExtra(step, line) == [step.extra EXCEPT !.poor = line.after.poor, !.proven = line.after.proven]
=============================================================================
