------------------------------ MODULE SwimSteps ------------------------------
(***************************************************************************)
(* What the specification promises of each single step of a member.  One   *)
(* member of Swim gets any packet, also one that no correct member sends,  *)
(* and any timer or call.  Random walks sample these steps.                *)
(*                                                                         *)
(* The models of clusters show that the rules together reach their goal.   *)
(* But the protocol repairs itself, so a cluster also reaches the goal     *)
(* with many a broken rule.  The properties here notice that rule.  They   *)
(* compare the member before and after the step, and use no operator of    *)
(* Part 1 of Swim, because a mistake in it would then be on both sides.    *)
(*                                                                         *)
(* They describe the protocol as it ships, the same in foca's order        *)
(* (without R13), and foca itself (R19).                                   *)
(***************************************************************************)
EXTENDS AnyStep

Before == last.before
After == st[Me]
In == last.packet
Timer == last.timer
Is(op) == last.op = op

IsRefutable == "R13.1" \in Fix
IsAmended == Me \notin Foca
Others == Node \ {Me}

Exists(record) == record.st # "none"
IsUp(record) == record.st \in {"alive", "suspect"}
Record(g, i, status) == [g |-> g, i |-> i, st |-> status]
Identity(a, g) == [a |-> a, g |-> g]
Larger(x, y) == IF x > y THEN x ELSE y

LastUsable == IF IsRefutable THEN MaxInc - 1 ELSE MaxInc
LeftRecord(g) == Record(g, IF IsRefutable THEN MaxInc ELSE 0, "down")

(* R12.8, R13.2: a record as a table keeps it. *)
Kept(record) ==
    CASE IsUp(record) /\ record.i > LastUsable -> [record EXCEPT !.i = LastUsable]
      [] record.st = "down" /\ ~IsRefutable    -> [record EXCEPT !.i = 0]
      [] OTHER                                 -> record

IsNewer(record, than) ==
    \/ ~Exists(than)
    \/ record.g > than.g
    \/ record.g = than.g /\ record # than /\ MayFollow(than, record)

-----------------------------------------------------------------------------
(* Which packets count (R9.2 to R9.4).                                     *)

IsFromAnother == Is("receive") /\ In.src.a # Me /\ In.dst.a = Me
IsAddressed == IsFromAnother /\ (In.dst.g = Before.id.g \/ In.k = "announce")
IsHeeded == IsAddressed /\ In.to.a # Me

Sender == Kept(Record(In.src.g, In.si, "alive"))

(* R12.7, R13.7 *)
PassesTombstone(a, record) ==
    LET stone == Before.tomb[a]
    IN record.g > stone.g \/ (record.g = stone.g /\ IsRefutable /\ record.i > stone.i)

(* R12.15 *)
CannotReturnOtherwise(a, i) == IsAmended /\ a \notin Renewable /\ (IsRefutable => i = MaxInc)
MayHaveBeenReused(member, id) ==
    member.tomb[id.a].g = id.g /\ CannotReturnOtherwise(id.a, member.tomb[id.a].i)

(* Whether the sender is active once its header is applied. *)
IsTrusted ==
    /\ IsHeeded
    /\ LET known == Before.mem[In.src.a]
       IN IF Exists(known) THEN IsNewer(Sender, known) \/ (IsUp(known) /\ known.g = In.src.g)
          ELSE \/ PassesTombstone(In.src.a, Sender)
               \/ In.k = "announce" /\ In.src.a \notin Renewable /\ In.src.g = Before.tomb[In.src.a].g
               \/ In.k = "feed" /\ MayHaveBeenReused(Before, In.src)

IsReproach == IsHeeded /\ In.k = "turnundead"
BringsUpdates == In.k # "turnundead" /\ IsTrusted

StrayPacketsChangeNothing == (Is("receive") /\ ~IsHeeded) => (After = Before /\ last.notes = <<>>)

-----------------------------------------------------------------------------
(* The member's own identity (R5, R6, R13.3 to R13.5).                     *)

(* What the packet says of the member's own address. *)
Charge ==
    CASE IsReproach /\ \A a \in Node : ~Exists(In.ups[a]) -> Record(Before.id.g, Before.inc, "down")
      [] IsReproach \/ BringsUpdates                      -> In.ups[Me]
      [] OTHER                                            -> NoRecord

Listens == Before.conn # "defunct" \/ (~IsAmended /\ ~(IsReproach /\ IsTrusted))
IsAccused == \E said \in {Charge} : said.g = Before.id.g /\ said.st \in {"suspect", "down"} /\ Listens
IsDisplaced == IsRefutable /\ Charge.g > Before.id.g /\ Listens

IsCondemned ==
    /\ IsAccused
    /\ \/ Charge.i >= LastUsable
       \/ ~IsRefutable /\ Charge.st = "down"
       \/ ~IsAmended /\ Before.inc >= LastUsable

Refutes == IsAccused /\ ~IsCondemned
Renews == Me \in Renewable /\ (IsCondemned \/ IsDisplaced \/ (Is("reuse") /\ IsAmended))
StartsAnew == Is("change") \/ Is("reuse") \/ Renews
Ends == Is("leave") \/ (Me \notin Renewable /\ (IsCondemned \/ (IsDisplaced /\ IsReproach)))

(* A member takes the next free generation if it must, and no other (R19.4). *)
IdentitiesChangeWithCause ==
    LET next == Before.id.g + 1
        rival == Before.mem[Me].g
    IN After.id = Identity(Me, CASE ~StartsAnew \/ (Is("reuse") /\ ~Renews)              -> Before.id.g
                                 [] IsDisplaced                                          -> Charge.g + 1
                                 [] Renews /\ IsAmended /\ ~IsRefutable /\ rival > next  -> rival + 1
                                 [] OTHER                                                -> next)

(* It raises its incarnation just above an accusation, and for no other reason. *)
IncarnationsChangeWithCause ==
    After.inc = CASE StartsAnew -> 0 [] Refutes -> Larger(Before.inc, Charge.i + 1) [] OTHER -> Before.inc

MembersEndWithCause ==
    /\ (After.conn = "defunct") <=> (Ends \/ (Before.conn = "defunct" /\ ~StartsAnew))
    /\ After.left <=> (Is("leave") \/ (Before.left /\ ~StartsAnew))

MembersStartAlone ==
    Is("start") =>
        /\ After.inc = 0 /\ After.conn = "idle" /\ ~After.left /\ ~After.await
        /\ \A a \in Node : After.mem[a] = NoRecord /\ After.up[a] = NoRecord /\ After.tomb[a] = NoStone
        /\ After.susp = {} /\ After.rem = {}

-----------------------------------------------------------------------------
(* The table, the backlog and the timers (R2, R3, R7).                     *)

TimerOf(a, record) == [a |-> a, g |-> record.g, i |-> record.i]

SuspicionStands == Before.mem[Timer.a] = Record(Timer.g, Timer.i, "suspect")
Expires ==
    /\ Is("expire")
    /\ IF IsAmended THEN SuspicionStands /\ Before.conn = "active"
       ELSE Exists(Before.mem[Timer.a]) /\ Before.mem[Timer.a].i = Timer.i

IsForgotten(a) == Is("forget") /\ a = Timer.a /\ Before.mem[a] = Record(Timer.g, Timer.i, "down")

Only(condition, value) == IF condition THEN {value} ELSE {}

(* The records about an address that this step brings. *)
News(a) ==
    LET update == In.ups[a]
        isSender == a = In.src.a /\ IsTrusted
        isTold == Exists(update) /\ BringsUpdates
        brought ==
            Only(isSender, Sender)
            \cup Only(isTold /\ a # Me, Kept(update))
            \cup Only(isTold /\ a = Me /\ update.g # Before.id.g, LeftRecord(update.g))
            \cup Only(Is("suspect") /\ a = Timer.a /\ Before.mem[a].g = Timer.g,
                      Kept(Record(Timer.g, Timer.i, "suspect")))
            \cup Only(a = Timer.a /\ Expires, Kept(Record(Timer.g, Timer.i, "down")))
    IN {record \in brought : isSender \/ PassesTombstone(a, record)}

(* R6.2: a member drops any record of the identity that it takes. *)
IsTakenOver(a) == a = Me /\ Before.mem[Me].g = After.id.g

(* The table has the newest of all that the member has known and heard. *)
TheNewestRecordWins ==
    \A a \in Node :
        IF IsForgotten(a) \/ IsTakenOver(a) THEN After.mem[a] = NoRecord
        ELSE \E news \in {News(a)} :
                /\ After.mem[a] \in news \cup {Before.mem[a]}
                /\ \A record \in news : ~IsNewer(record, After.mem[a])

HasChanged(a) == Exists(After.mem[a]) /\ After.mem[a] # Before.mem[a]

(* R3.1: each change enters the backlog, and an update leaves it only for  *)
(* a reason.  R6, R13.5: a member says of itself only what it gives up.    *)
ChangesArePassedOn ==
    \A a \in Node :
        LET queued == Before.up[a]
            givesUp == IF Is("leave") THEN ~Before.left ELSE After.id # Before.id /\ Before.conn # "defunct"
            isWithdrawn ==
                \/ Is("spend") /\ a = Timer.a
                \/ IsForgotten(a) /\ queued.g = Timer.g /\ CannotReturnOtherwise(a, Timer.i)
                \/ a = Me /\ queued.g = After.id.g /\ StartsAnew /\ (IsAmended \/ After.id # Before.id)
        IN After.up[a] = CASE a = Me /\ givesUp -> LeftRecord(Before.id.g)
                           [] HasChanged(a)     -> After.mem[a]
                           [] isWithdrawn       -> NoRecord
                           [] OTHER             -> queued

(* R12.7: a tombstone stands from the forgetting until it expires, or until a record passes it. *)
TombstonesFollowForgetting ==
    \A a \in Node :
        After.tomb[a] = CASE IsForgotten(a) /\ IsAmended -> [g |-> Timer.g, i |-> Timer.i]
                          [] Exists(After.mem[a]) \/ (Is("unbury") /\ a = Timer.a) -> NoStone
                          [] OTHER -> Before.tomb[a]

(* R3.2, R7.5, R12.11: a new Suspect or Down gets a timer, which lasts     *)
(* until it fires.  foca times only its own suspicions, and drops those    *)
(* timers when it stops probing.                                           *)
TimersFollowRecords ==
    LET Begun(status) ==
            {TimerOf(a, After.mem[a]) : a \in {x \in Node : HasChanged(x) /\ After.mem[x].st = status}}
        isPostponed == IsAmended /\ SuspicionStands /\ Before.conn # "active"
        stopsProbing == StartsAnew \/ (After.conn # Before.conn /\ After.conn # "active")
    IN /\ After.rem = (Before.rem \ Only(Is("forget"), Timer)) \cup Begun("down")
       /\ After.susp = IF ~IsAmended /\ stopsProbing THEN {}
                       ELSE (Before.susp \ Only(Is("expire") /\ ~isPostponed, Timer))
                            \cup (IF IsAmended \/ Is("suspect") THEN Begun("suspect") ELSE {})

-----------------------------------------------------------------------------
(* The events for the user (R3.3, R4, R12.2).                              *)

Notified(kind) == {last.notes[j] : j \in {k \in DOMAIN last.notes : last.notes[k].k = kind}}
IsConnected(member) == member.conn = "active" /\ ~member.await

OwnChangesAreNotified ==
    /\ Notified("rejoin") = Only(Renews, [k |-> "rejoin", a |-> Me, g |-> After.id.g])
    /\ Notified("defunct") = Only(Ends /\ Before.conn # "defunct", [k |-> "defunct", a |-> Me, g |-> After.id.g])
    /\ (IsConnected(After) /\ ~IsConnected(Before)) => Notified("active") # {}
    /\ Notified("active") # {} => (IsTrusted /\ (IsConnected(Before) => StartsAnew))
    /\ (IsAmended /\ Before.conn = "active" /\ After.conn = "idle") => Notified("idle") # {}
    /\ Notified("idle") # {} => \/ Before.conn = "active" /\ \E a \in Others : HasChanged(a) /\ ~IsUp(After.mem[a])
                                \/ Before.conn # "active" /\ After.conn = "idle" /\ IsTrusted /\ StartsAnew

(* R12.2: under a new identity, Active waits for a packet to that identity. *)
ActiveWaitsForAnAnswer ==
    LET isAnswered == IsTrusted /\ In.dst = After.id
        staysActive == \E a \in Others : IsUp(Before.mem[a]) /\ ~HasChanged(a)
        waits == IsAmended /\ After.conn = "active" /\ ~isAnswered /\ (StartsAnew \/ Before.await)
    IN (After.await => waits) /\ ((waits /\ staysActive) => After.await)

RenamesAreNotified ==
    \A a \in Node :
        LET generations == {record.g : record \in {each \in News(a) \cup {Before.mem[a]} : Exists(each)}}
            isNotified == \E note \in Notified("rename") : note.a = a
        IN /\ (Exists(Before.mem[a]) /\ HasChanged(a) /\ After.mem[a].g # Before.mem[a].g) => isNotified
           /\ isNotified => Cardinality(generations) > 1

-----------------------------------------------------------------------------
(* The packets (R8, R9.4, R9.6).  net has those of the last step.          *)

About(a, record) == [NoRecords EXCEPT ![a] = record]
Message(kind, receiver, third, updates) ==
    [k |-> kind, src |-> After.id, si |-> After.inc, dst |-> receiver, to |-> third, ups |-> updates]
Reply(kind, updates) == Message(kind, In.src, Nobody, updates)

(* R12.14 *)
BacklogFor(id) ==
    LET known == After.mem[id.a]
    IN IF IsAmended /\ known.g = id.g /\ known.st = "suspect" THEN [After.up EXCEPT ![id.a] = known] ELSE After.up

(* R13.4 *)
Reproach(id) ==
    LET stone == After.tomb[id.a]
        reason == IF stone = NoStone THEN After.mem[id.a] ELSE Record(stone.g, stone.i, "down")
    IN Message("turnundead", id, Nobody, IF IsRefutable THEN About(id.a, reason) ELSE NoRecords)

(* R8.5, R12.6 *)
Answers ==
    LET listed == [a \in Node |-> IF IsUp(After.mem[a]) /\ Identity(a, After.mem[a].g) # In.src
                                  THEN After.mem[a] ELSE NoRecord]
    IN CASE ~IsTrusted -> {}
         [] IsAmended /\ After.left ->
              Only(In.k \in {"announce", "ping", "pingreq", "indirectping"},
                   Reply("data", About(Me, LeftRecord(After.id.g))))
         [] After.conn # "active"  -> {}
         [] In.k = "announce"      -> {Reply("feed", listed)}
         [] In.k = "ping"          -> {Reply("data", After.up)}
         [] In.k = "pingreq"       -> {Message("indirectping", In.to, In.src, BacklogFor(In.to))}
         [] In.k = "indirectping"  -> {Message("indirectack", In.src, In.to, After.up)}
         [] In.k = "indirectack"   -> {Message("data", In.to, In.src, After.up)}
         [] OTHER                  -> {}

HasMoved == After.id # Before.id \/ After.inc # Before.inc

(* R13.4: whoever said that the member is Down hears that it has refuted. *)
Rebuttals == Only(IsRefutable /\ IsReproach /\ IsTrusted /\ HasMoved, Reply("data", After.up))

(* R7.5, R9.4, R12.4, R12.15: to a member that is not active here. *)
Rejections ==
    LET own == In.ups[In.src.a]
        saysItLeft == own.st = "down" /\ own.g = In.src.g
    IN CASE Is("expire") ->
              Only(IF IsAmended THEN Expires ELSE Exists(Before.mem[Timer.a]), Reproach(Identity(Timer.a, Timer.g)))
         [] ~IsHeeded \/ IsTrusted                -> {}
         [] IsAmended /\ IsReproach /\ ~HasMoved  -> {}
         [] MayHaveBeenReused(After, In.src) ->
              IF After.conn = "defunct" \/ saysItLeft THEN {}
              ELSE {Reply("announce", NoRecords)} \cup Only(In.k = "ping", Reply("data", After.up))
         [] OTHER -> Only(~(IsAmended /\ After.left), Reproach(In.src))

(* R12.15: to the first forgotten member that the updates call active. *)
Inquiries ==
    LET Subject(a) == Identity(a, In.ups[a].g)
        rumoured == {a \in Others : IsUp(In.ups[a]) /\ MayHaveBeenReused(After, Subject(a))}
    IN IF After.conn = "defunct" \/ ~BringsUpdates THEN {}
       ELSE {Message("announce", Subject(a), Nobody, NoRecords) : a \in {x \in rumoured : \A y \in rumoured : x <= y}}

(* R13.6 *)
Reminders ==
    Only(IsRefutable /\ IsFromAnother /\ ~IsAddressed /\ After.conn # "defunct",
         Reply(IF After.conn = "idle" THEN "announce" ELSE "data", NoRecords))

(* R7.2, R8.4, R12.3: what the member sends by itself. *)
Initiatives ==
    LET target == Identity(Timer.a, Timer.g)
        asks == After.conn = "active" \/ (IsAmended /\ After.conn = "idle")
    IN CASE Is("ping")         -> {Message("ping", target, Nobody, BacklogFor(target))}
         [] Is("announce")     -> {Message("announce", target, Nobody, NoRecords)}
         [] Is("ask") /\ asks  -> {Message("announce", Identity(a, After.mem[a].g), Nobody, NoRecords) :
                                      a \in {x \in Others : After.mem[x].st = "down"}}
         [] OTHER              -> {}

(* R5.2, R6.1, R6.2.  A batch can change the table after the gossip. *)
Gossips == Refutes \/ After.id # Before.id \/ (Is("leave") /\ ~Before.left)
IsGossip(q) ==
    /\ q = Message("data", q.dst, Nobody, q.ups) /\ q.ups[Me] = After.up[Me]
    /\ \E record \in News(q.dst.a) \cup {Before.mem[q.dst.a]} : IsUp(record) /\ record.g = q.dst.g

QuestionsAreAnswered == Answers \subseteq net
AccusersHearTheRefutation == Rebuttals \subseteq net
OutsidersAreTold == Rejections \subseteq net
RumoursAreChecked == Inquiries \subseteq net
OldNamesGetReminders == Reminders \subseteq net
OwnPacketsAreSent == Initiatives \subseteq net

OwnNewsIsGossiped ==
    Gossips => \A a \in Others : (IsUp(Before.mem[a]) /\ ~HasChanged(a)) => \E q \in net : q.dst.a = a /\ IsGossip(q)

NothingElseIsSent ==
    \A q \in net :
        \/ q \in Answers \cup Rebuttals \cup Rejections \cup Inquiries \cup Reminders \cup Initiatives
        \/ Gossips /\ IsGossip(q)
=============================================================================
