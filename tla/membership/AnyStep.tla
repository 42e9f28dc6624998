------------------------------- MODULE AnyStep -------------------------------
(***************************************************************************)
(* The world of SwimSteps: one member of Swim, which gets random packets,  *)
(* timers and calls.  Its packets arrive nowhere, so net has only those of *)
(* its last step.                                                          *)
(*                                                                         *)
(* Each initial state begins one walk, and each state has one successor.   *)
(* The draws are a hash of the walk and its length.  With RandomElement,   *)
(* TLC could not find the steps of a counterexample again to print them.   *)
(***************************************************************************)
EXTENDS Swim

CONSTANTS
    Walks,      \* how many walks there are
    WalkLength  \* how many steps each has

VARIABLES
    walk,       \* the number of this walk
    steps,      \* how many steps it has taken
    upcoming,   \* the kind of its next step
    last        \* the last step: its kind, its packet or timer, the state before it, and its events

(* A batch then has updates before and after the one about this member.    *)
Me == 2

NoRecord == [g |-> 0, i |-> 0, st |-> "none"]
NoRecords == [a \in Node |-> NoRecord]
NoStone == [g |-> 0, i |-> 0]
Nobody == [a |-> 0, g |-> 0]
NoTimer == [a |-> Me, g |-> 0, i |-> 0]
NoPacket == [k |-> "none", src |-> [a |-> Me, g |-> 0], si |-> 0, dst |-> Nobody, to |-> Nobody, ups |-> NoRecords]

-----------------------------------------------------------------------------
(* The draws.  Those with different values of die are independent.  The    *)
(* modulus is the largest prime whose square fits TLC's integers.          *)

Mix(number) == LET rest == number % 46337 IN (rest * rest + 7 * rest + 12345) % 46337
Below(die, bound) == Mix(Mix(Mix(97 * walk + die) + 131 * steps) + walk + 1009 * die) % bound
OneIn(die, odds) == Below(die, odds) = 0

(* A value that is listed twice is drawn twice as often.                   *)
OneOf(die, values) == values[Below(die, Len(values)) + 1]

AnyTimer(die, timers) ==
    LET Key(t) == Below(die + 100 * t.a + 10 * t.g + t.i, 1000)
    IN CHOOSE t \in timers : \A other \in timers : Key(t) <= Key(other)

(* Mostly the generation that the member knows at the address.             *)
AnyGeneration(die, a) ==
    LET me == st[Me]
        known == IF a = Me THEN me.id.g ELSE IF me.mem[a].g > 0 THEN me.mem[a].g ELSE me.tomb[a].g
    IN IF known = 0 THEN 1 + Below(die, 2)
       ELSE OneOf(die, <<known, known, known, known, known + 1, IF known > 1 THEN known - 1 ELSE known + 2>>)

AnyIncarnation(die, a) ==
    LET any == Below(die + 1, MaxInc + 1) IN OneOf(die, <<0, st[Me].mem[a].i, any, any>>)

AnyIdentity(die, a) == [a |-> a, g |-> AnyGeneration(die, a)]

AnyRecord(die, a) ==
    [g |-> AnyGeneration(die, a), i |-> AnyIncarnation(die + 1, a), st |-> OneOf(die + 3, <<"alive", "suspect", "down">>)]

AnyPeer(die) == OneOf(die, <<1, 3>>)

AnyReceiver(kind) ==
    CASE OneIn(10, 30) -> [a |-> 1, g |-> st[Me].id.g]
      [] OneIn(11, 4)  -> [a |-> Me, g |-> IF kind = "announce" THEN 0 ELSE AnyGeneration(12, Me)]
      [] OTHER         -> st[Me].id

(* A TurnUndead has one record at most, and none in foca's order.          *)
AnyUpdates(kind) ==
    CASE kind # "turnundead" ->
           [a \in Node |-> IF OneIn(20 + 5 * a, 3) THEN AnyRecord(21 + 5 * a, a) ELSE NoRecord]
      [] kind = "turnundead" /\ "R13.1" \in Fix /\ ~OneIn(13, 4) ->
           [NoRecords EXCEPT ![OneOf(14, <<Me, Me, Me, 1>>)] = AnyRecord(15, Me)]
      [] OTHER -> NoRecords

AnyPacket ==
    LET kind == OneOf(2, <<"data", "ping", "announce", "feed", "turnundead", "turnundead",
                           "pingreq", "indirectping", "indirectack">>)
        from == IF OneIn(3, 30) THEN Me ELSE AnyPeer(4)
        third == IF OneIn(40, 10) THEN Me ELSE AnyPeer(41)
    IN [k |-> kind, src |-> AnyIdentity(5, from), si |-> AnyIncarnation(6, from), dst |-> AnyReceiver(kind),
        to |-> IF kind \in IndirectKinds THEN AnyIdentity(42, third) ELSE Nobody, ups |-> AnyUpdates(kind)]

ActivePeers(me) == {a \in Node : me.mem[a].st \in {"alive", "suspect"}}
AnyOf(peers) == IF AnyPeer(2) \in peers THEN AnyPeer(2) ELSE CHOOSE a \in peers : TRUE

(* The kind of a member's next step.  If the drawn one cannot happen now,  *)
(* a packet arrives instead.                                               *)
Draw(me) ==
    LET op == OneOf(0, <<"forget", "forget", "forget", "forget", "forget", "forget", "suspect", "suspect", "suspect",
                         "expire", "expire", "expire", "reuse", "reuse", "ping", "ask", "unbury", "spend", "announce",
                         "leave", "change">>)
        isPossible == CASE op = "forget"               -> me.rem # {}
                        [] op = "expire"               -> me.susp # {}
                        [] op \in {"suspect", "ping"}  -> me.conn = "active" /\ ActivePeers(me) # {}
                        [] op = "reuse"                -> me.conn = "defunct"
                        [] OTHER                       -> TRUE
    IN IF OneIn(1, 2) /\ isPossible THEN op ELSE "receive"

-----------------------------------------------------------------------------
(* The steps.                                                              *)

Take(event, packet, timer, step) ==
    \E after \in {step} :
        /\ Step(Me, event, after, {})
        /\ last' = [op |-> upcoming, packet |-> packet, timer |-> timer, before |-> st[Me], notes |-> after.notes]
        /\ steps' = steps + 1
        /\ upcoming' = IF steps' = WalkLength THEN "none" ELSE Draw(after.state)
        /\ UNCHANGED <<fuel, walk>>

Own(timer, step) == Take("own", NoPacket, timer, step)
Call(timer, step) == Take("caller", NoPacket, timer, step)
Known(a) == [a |-> a, g |-> st[Me].mem[a].g, i |-> 0]

ReceivePacket == upcoming = "receive" /\ \E p \in {AnyPacket} : Take(EventOf(p), p, NoTimer, Receive(st[Me], p))

(* The probe may have begun when its target had another record.            *)
ProbeFails ==
    /\ upcoming = "suspect"
    /\ \E a \in {AnyOf(ActivePeers(st[Me]))} : \E probed \in {AnyRecord(3, a)} :
          Own([a |-> a, g |-> probed.g, i |-> probed.i], SuspectAs(st[Me], a, probed))

SuspicionExpires ==
    upcoming = "expire" /\ \E t \in {AnyTimer(2, st[Me].susp)} : Take("expire", NoPacket, t, Expire(st[Me], t))

RemovalIsDue ==
    upcoming = "forget" /\ \E t \in {AnyTimer(2, st[Me].rem)} : Take("forget", NoPacket, t, Forget(st[Me], t))

SendPing ==
    /\ upcoming = "ping"
    /\ \E a \in {AnyOf(ActivePeers(st[Me]))} : Own(Known(a), Put(Start(st[Me]), {PingOf(st[Me], "ping", IdOf(st[Me], a))}))

AskDownMembers == upcoming = "ask" /\ Own(NoTimer, IF MayAnnounceDown(st[Me]) THEN AnnounceDown(st[Me]) ELSE Start(st[Me]))
TombstoneExpires == upcoming = "unbury" /\ \E a \in {1 + Below(2, 3)} : Own(Known(a), Unbury(st[Me], a))

UpdateIsSpent ==
    upcoming = "spend" /\ \E a \in {1 + Below(2, 3)} : Own(Known(a), Start([st[Me] EXCEPT !.up[a] = NoRecord]))

CallerAnnounces == upcoming = "announce" /\ \E a \in {AnyPeer(2)} : Call(Known(a), Announce(st[Me], IdOf(st[Me], a)))
CallerLeaves == upcoming = "leave" /\ Call(NoTimer, Leave(st[Me]))
CallerReuses == upcoming = "reuse" /\ Call(NoTimer, Reuse(st[Me]))
CallerChanges == upcoming = "change" /\ Call(NoTimer, Assume(Start(st[Me]), st[Me].id.g + 1))

AnyNext ==
    \/ ReceivePacket \/ ProbeFails \/ SuspicionExpires \/ RemovalIsDue
    \/ SendPing \/ AskDownMembers \/ TombstoneExpires \/ UpdateIsSpent
    \/ CallerAnnounces \/ CallerLeaves \/ CallerReuses \/ CallerChanges

AnyInit ==
    /\ Init /\ walk \in 1 .. Walks /\ steps = 0 /\ upcoming = "receive"
    /\ last = [op |-> "start", packet |-> NoPacket, timer |-> NoTimer, before |-> st[Me], notes |-> <<>>]

AnySpec == AnyInit /\ [][AnyNext]_<<vars, walk, steps, upcoming, last>>
=============================================================================
