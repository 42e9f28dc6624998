---------------------------- MODULE TraceSending ----------------------------
(***************************************************************************)
(* Which packets a default member may send in a step, and which it must.   *)
(*                                                                         *)
(* Swim sends its whole backlog to every active member, and has no syncs.  *)
(* A default member sends less (R8.2, R8.6, R18.4) and has further messages*)
(* (R14.9, R16, R17).  So each packet of a line must be one of Swim, less  *)
(* the records that it may lack, or one of those further messages with     *)
(* records that the member holds.                                          *)
(*                                                                         *)
(* `step` is the finished step of TraceMapping.  `asked` is the packet that*)
(* the line received, or NoPacket.  A record that was sent is              *)
(* <<address, generation, incarnation, status, accuser>>.                  *)
(***************************************************************************)
EXTENDS TraceMapping

NoPacket == [k |-> "none", src |-> NoId, dst |-> NoId, n |-> 0, ups |-> {}]

Plain(sent) == <<sent[1], sent[2], sent[3], sent[4]>>
Mentions(traced, address) == \E each \in traced.ups : each[1] = address

(* R14.2: a Suspect record names an accuser that counted here.             *)
HasRightAccuser(step, sent) ==
    IF sent[4] = "suspect" THEN <<sent[1], sent[2], sent[3], sent[5]>> \in step.extra.accusations
    ELSE sent[5] = NoId

(* R18.4: what a stranger gets in answer to a packet may be cut short.     *)
MayBeCut(step, line, receiver) ==
    line.op \in {"Receive", "Nack"} /\ receiver \notin step.extra.proven \cap line.after.proven

-----------------------------------------------------------------------------
(* The packets of Swim.                                                    *)

(* R8.5: the message that answers one of this kind.                        *)
AnswerTo(kind) ==
    CASE kind = "ping"         -> "ack"
      [] kind = "pingreq"      -> "indirectping"
      [] kind = "indirectping" -> "indirectack"
      [] kind = "indirectack"  -> "forwardedack"
      [] kind = "announce"     -> "feed"
      [] OTHER                 -> "none"

(* R12.10: the message, which Swim may only know as "data", and its number.*)
HasRightMessage(step, line, asked, traced) ==
    CASE traced.k = "ping" /\ line.op = "Expire"         -> traced.n = 0
      [] traced.k \in {"ping", "pingreq"} /\ line.op # "Expire" ->
           traced.n = IF line.op = "SuspectCrash" THEN 0 ELSE step.extra.target.n
      [] traced.k = "nack"                               -> line.op = "Nack" /\ traced.n = line.arg.n
      [] traced.k \in {"gossip", "announce", "turnundead"} -> line.op # "Nack" /\ traced.n = 0
      [] OTHER -> /\ traced.k = AnswerTo(asked.k) /\ traced.n = asked.n
                  /\ (traced.k # "ack" \/ traced.dst = asked.src)

(* R14.7, R14.9, R16.5: these pings carry no backlog.                      *)
IsBarePing(step, line, traced) ==
    /\ traced.k = "ping"
    /\ (line.op # "Probe" \/ (step.extra.round = 2 /\ traced.dst # FlatId(step.extra.target.id)))

(* Whether a record of Swim's packet may be missing.  An update may be if  *)
(* its last transmission was earlier in this step: then it has left the    *)
(* backlog, or a record of the received packet has put it back.            *)
MayOmit(step, line, asked, traced, record) ==
    LET isCut == MayBeCut(step, line, traced.dst)
    IN IF traced.k = "turnundead" \/ (step.state.left /\ line.op = "Receive") THEN FALSE
       ELSE IF traced.k = "feed" THEN isCut
       ELSE IF traced.k \in {"ping", "indirectping"} /\ <<record[1], record[2]>> = traced.dst
               /\ record[4] = "suspect" /\ step.state.mem[record[1]] = Rec(record[2], record[3], "suspect")
       THEN isCut
       ELSE \/ isCut \/ IsBarePing(step, line, traced)
            \/ record \notin line.after.up
            \/ record[4] = "suspect" /\ Mentions(asked, record[1])

(* R18.4: a question may carry our own record.  R12.14: a ping carries the *)
(* suspicion in addition to the update about its receiver, not in its place.*)
MayAdd(step, traced, record) ==
    LET queued == step.state.up[traced.dst[1]]
    IN /\ traced.k \in {"ping", "indirectping", "announce"}
       /\ \/ record = <<traced.src[1], traced.src[2], traced.si, "alive">>
          \/ traced.k # "announce" /\ record = <<traced.dst[1], queued.g, queued.i, queued.st>>

StandsFor(step, line, asked, traced, packet) ==
    /\ traced.dst = FlatId(packet.dst) /\ KindInSwim(traced.k) = packet.k
    /\ traced.src = FlatId(packet.src) /\ traced.si = packet.si /\ traced.to = FlatId(packet.to)
    /\ HasRightMessage(step, line, asked, traced)
    /\ \A sent \in ElementsOf(traced.list) :
         IF traced.k = "turnundead" THEN sent[5] = NoId ELSE HasRightAccuser(step, sent)
    /\ \E has \in {{Plain(sent) : sent \in ElementsOf(traced.list)}} : \E all \in {FlatRecords(packet.ups)} :
         /\ \A record \in has \ all : MayAdd(step, traced, record)
         /\ \A record \in all \ has : MayOmit(step, line, asked, traced, record)

(* Whether a packet of Swim need not be sent: a reminder (R13.6), what is  *)
(* too long for a stranger (R18.4), or gossip beyond the fan-out (R8.2).   *)
MaySkip(before, step, line, asked, sent, packet) ==
    LET isToSender == packet.dst.a = asked.src[1]
        isStranger == line.op = "Receive" /\ MayBeCut(step, line, asked.src)
        isGossip == packet.k = "data" /\ packet.to = NoOne
        told == {traced.dst : traced \in {each \in sent : each.k = "gossip"}}
        chosen == IF isStranger THEN told \cup {asked.src} ELSE told
    IN \/ isToSender /\ ~IsFor(before.state, asked)
       \/ isToSender /\ isStranger /\ (isGossip \/ packet.k = "turnundead")
       \/ isGossip /\ line.op \notin {"Gossip", "PassOn"} /\ Cardinality(chosen) >= step.extra.settings.fanout

-----------------------------------------------------------------------------
(* The messages that Swim does not send.                                   *)

(* R16.3: a sync lists the active members, and as Alive those that are Down*)
(* in our view alone.  Syncing.sendRecords                                 *)
MayList(step, sent) ==
    LET known == step.state.mem[sent[1]]
    IN IF sent[1] \in step.extra.alone THEN sent = <<sent[1], known.g, known.i, "alive", NoId>>
       ELSE IsActive(known) /\ Plain(sent) = <<sent[1], known.g, known.i, known.st>> /\ HasRightAccuser(step, sent)

(* R16.3: the answer to a digest may name as Suspect what is Down in our   *)
(* view alone.  A trace has no sums, so it does not show when it must.     *)
MaySuspect(step, asked, sent) ==
    LET known == step.state.mem[sent[1]]
    IN asked.k = "syncdigest" /\ sent[1] \in step.extra.alone /\ sent = <<sent[1], known.g, known.i, "suspect", NoId>>

(* R16.3: a reply has a Down or a tombstone only to correct a record.      *)
(* R14.9: around a partition that Down is a suspicion of ours.             *)
(* Syncing.reply, Reunion.soften                                           *)
MayReply(step, asked, sent) ==
    LET me == step.state
        address == sent[1]
        known == me.mem[address]
        down == IF known.st = "none" THEN Rec(me.tomb[address].g, me.tomb[address].i, "down") ELSE known
        isSoft == (step.extra.contact \/ step.extra.reunion > 0) /\ down # Departed(down.g)
    IN IF address \in step.extra.alone /\ ~Mentions(asked, address)
       THEN sent = <<address, known.g, known.i, "suspect", NoId>>
       ELSE IF address \in step.extra.alone \/ IsActive(known) THEN MayList(step, sent)
       ELSE /\ Mentions(asked, address) /\ down.g # 0
            /\ sent = IF isSoft THEN <<address, down.g, down.i, "suspect", FlatId(me.id)>>
                      ELSE <<address, down.g, down.i, "down", NoId>>

(* R14.9: in a reunion, a packet that brings members back makes us tell    *)
(* others that they are Down.  Reunion.recall                              *)
MayRecall(before, step, traced) ==
    LET me == step.state
        address == traced.dst[1]
        known == me.mem[address]
    IN /\ step.extra.reunion > 0
       /\ address \in DownOf(me) \ {me.id.a} /\ known.g = traced.dst[2] /\ known # Departed(known.g)
       /\ traced.list = <<<<address, known.g, known.i, "down", NoId>>>>
       /\ \/ Cardinality(ActiveOf(me)) > Cardinality(ActiveOf(before.state))
          \/ address \in step.extra.alone /\ Cardinality(step.extra.alone) < Cardinality(before.extra.alone)

IsFurther(before, step, line, asked, traced) ==
    LET me == step.state
        isAnswer == step.isBelieved /\ me.conn = "active" /\ traced.dst = asked.src
        records == ElementsOf(traced.list)
    IN /\ traced.src = FlatId(me.id) /\ traced.si = me.inc /\ traced.to = NoId /\ traced.n = 0
       /\ CASE traced.k = "syncdigest" ->
                 records = {} /\ (isAnswer \/ (line.op = "Sync" /\ Knows(me, IdentityOf(traced.dst))))
            [] traced.k = "syncrecords" ->
                 /\ isAnswer /\ asked.k \in {"syncdigest", "syncreply"}
                 /\ \A sent \in records : MayList(step, sent) \/ MaySuspect(step, asked, sent)
            [] traced.k = "syncreply" ->
                 /\ isAnswer /\ asked.k \in {"syncrecords", "syncreply"}
                 /\ \A sent \in records : MayReply(step, asked, sent)
            [] traced.k = "items" ->
                 records = {} /\ ~me.left /\ (step.isBelieved \/ line.op \in {"Gossip", "PassOn", "Share"})
            [] traced.k = "turnundead" ->
                 step.isBelieved /\ me.conn = "active" /\ MayRecall(before, step, traced)
            [] OTHER -> FALSE

-----------------------------------------------------------------------------
(* All packets of a line.                                                  *)

SentDifferences(before, step, line, asked, sent) ==
    LET surplus == {p \in sent : /\ ~\E q \in step.out : StandsFor(step, line, asked, p, q)
                                 /\ ~IsFurther(before, step, line, asked, p)}
        missing == {q \in step.out : /\ ~\E p \in sent : StandsFor(step, line, asked, p, q)
                                     /\ ~MaySkip(before, step, line, asked, sent, q)}
        mustAnswer == step.isBelieved /\ step.state.conn = "active" /\ AnswerTo(asked.k) # "none"
    IN IF surplus = {} /\ missing = {}
       THEN Unless(~mustAnswer \/ \E p \in sent : p.k = AnswerTo(asked.k), "out", "R9.6: the answer is missing")
       ELSE <<<<"out", {<<q.k, FlatId(q.src), q.si, FlatId(q.dst), FlatId(q.to), FlatRecords(q.ups)>> : q \in missing},
                {<<p.k, p.src, p.si, p.dst, p.to, p.list>> : p \in surplus}>>>>

(* R8.6: an update leaves the backlog only with a transmission.            *)
UnsentDifferences(step, line, sent) ==
    LET carriers == {p \in sent : p.k \in {"ping", "ack", "pingreq", "indirectping", "indirectack",
                                           "forwardedack", "nack", "gossip"}}
        spent == {each \in FlatRecords(step.state.up) : ~\E other \in line.after.up : other[1] = each[1]}
    IN SameSet("after.up", {each \in spent : ~\E p \in carriers : \E one \in ElementsOf(p.list) : Plain(one) = each}, {})

(* All parts in which the line of a default member differs from its step.  *)
MappedDifferences(before, step, line) ==
    LET asked == IF line.op = "Receive" THEN Packets[line.arg.packet] ELSE NoPacket
        sent == {Packets[x] : x \in line.out}
    IN IF step.faults # <<>> THEN step.faults
       ELSE StateDifferences(Without(step, SpentIn(step, line.after.up)).state, line.after)
            \o ExtraDifferences(step, line)
            \o UnsentDifferences(step, line, sent)
            \o SentDifferences(before, step, line, asked, sent)
            \o Same("notes", FlatNotes(step.notes), line.notes)
=============================================================================
