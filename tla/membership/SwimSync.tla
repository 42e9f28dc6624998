------------------------------ MODULE SwimSync ------------------------------
(***************************************************************************)
(* Digests, and a sync of what differs (R16): a few members, and what they *)
(* know of a few others, the subjects.                                     *)
(*                                                                         *)
(* The members begin with any tables, whatever led to them: all that can   *)
(* happen without a sync is among the initial states.  Then they sync,     *)
(* while some things still change.                                         *)
(*                                                                         *)
(* A packet stays under way until it arrives, at any time or never.  So    *)
(* every order and loss is among the behaviours, and every sync that is    *)
(* cut off.                                                                *)
(***************************************************************************)
EXTENDS RecordOrder, FiniteSets

CONSTANTS
    Node,      \* the members that sync, from 1 on
    Subject,   \* the members that they know of; the number is the place of the address
    Status,    \* what a member can know of a subject at the beginning
    MaxInc,    \* the incarnations are 0 .. MaxInc
    Ranges,    \* how many ranges of places there are: 1, or one for each subject
    Room,      \* how many records a packet has room for
    Syncs,     \* how often a sync may begin
    Changes,   \* how often something else may happen
    Fix        \* the rules that are on

On(rule) == rule \in Fix

NoOne == 0
MaxPlace == Cardinality(Subject)
RangeOf(subject) == IF Ranges = 1 THEN 1 ELSE subject

-----------------------------------------------------------------------------
(* Records.  A member knows nothing of a subject, or has a record of it, or*)
(* a tombstone: it is "forgotten".  "lone" is Down in our view alone: no   *)
(* other member confirmed it, and none was told (R14.2).                   *)

Unknown == [st |-> "unknown", i |-> 0]
Rec(status, incarnation) == [st |-> status, i |-> incarnation]

IsActive(record) == record.st \in {"alive", "suspect"}

(* R16.1: whether the others have it as active, as far as is known here.   *)
(* Row.isShared                                                            *)
IsShared(record) == IsActive(record) \/ record.st = "lone"

IsDeclared(record) == record.st \in {"down", "forgotten"}

(* R13.1, R13.7: "lone" and a tombstone rank as the Down that they stand   *)
(* for.  What others say to be Down is no longer our view alone (R16.1).   *)
(* MemberRecord.supersedes, Merging.agree                                  *)
Supersedes(known, update) ==
    LET Ranked(record) == IF IsActive(record) THEN record ELSE Rec("down", record.i)
    IN \/ known.st = "unknown"
       \/ update.st # "unknown" /\ SupersedesIfRefutable(Ranked(known), Ranked(update))
       \/ known.st = "lone" /\ IsDeclared(update) /\ update.i = known.i

(* R2, R12.7: one record about a subject.  Merging.update *)
Merge(known, update) ==
    IF ~On("R13.1") \/ Supersedes(known, update) THEN update
    ELSE IF ~On("R12.7") /\ known.st = "forgotten" THEN update
    ELSE known

(* R16.1: what all members must have in common.  Digest.ofRecord *)
Digest(table) ==
    {<<s, IF On("R16.1") THEN table[s].i ELSE 0>> : s \in {t \in Subject : IsShared(table[t])}}

-----------------------------------------------------------------------------
(* The sync.  What a member tells of a subject is [s, st, i].  A packet    *)
(* has the ranges that differ, and the places that its records cover.  A   *)
(* step gives what the member knows then, and the packets that it sends.   *)

Told(subject, record) == [s |-> subject, st |-> record.st, i |-> record.i]

Packet(kind, from, to, sums, ranges, first, last, records) ==
    [kind |-> kind, from |-> from, to |-> to, sums |-> sums, ranges |-> ranges,
     first |-> first, last |-> last, records |-> records]

(* R3.4.  Receiving.applyMany *)
ApplyMany(table, records) ==
    [s \in Subject |->
        IF \E r \in records : r.s = s
        THEN LET told == CHOOSE r \in records : r.s = s
             IN Merge(table[s], Rec(told.st, told.i))
        ELSE table[s]]

(* The places of these ranges from `first` to `last`.  SyncPart.NextFrom *)
Places(ranges, first, last) == {s \in Subject : s >= first /\ s <= last /\ RangeOf(s) \in ranges}

(* As many of these subjects as fit, in the order of their places, and the *)
(* last place that they cover.  SyncPlaces.gather                          *)
Fitting(chosen) == {s \in chosen : Cardinality({t \in chosen : t <= s}) <= Room}
Covered(chosen, last) ==
    IF Fitting(chosen) = chosen THEN last
    ELSE (CHOOSE s \in chosen \ Fitting(chosen) : \A t \in chosen \ Fitting(chosen) : s <= t) - 1

(* R16.1: a record as it is for the others.  Row.shared *)
Shared(record) == IF record.st = "lone" THEN Rec("alive", record.i) ELSE record

(* R16.3: a record for a member that lacks it.  Row.lacked *)
Lacking(record) == IF record.st = "lone" THEN Rec("suspect", record.i) ELSE record

(* R16.3: the active members that we know from `first` on.                 *)
(* Syncing.sendRecords                                                     *)
SendRecords(us, to, table, ranges, first, suspects) ==
    LET chosen == {s \in Places(ranges, first, MaxPlace) : IsShared(table[s])}
    IN Packet("records", us, to, {}, ranges, first, Covered(chosen, MaxPlace),
              {Told(s, IF suspects THEN Lacking(table[s]) ELSE Shared(table[s])) : s \in Fitting(chosen)})

(* R16.3: what we know better than we were told, if anything: a record that*)
(* supersedes it, or a tombstone.  Syncing.correction                      *)
Correction(known, told) ==
    CASE known.st = "unknown"   -> Unknown
      [] known.st = "forgotten" -> IF On("R12.7") /\ IsActive(told) THEN Rec("down", known.i) ELSE Unknown
      [] OTHER -> IF known.i = told.i /\ IsShared(known) = IsActive(told) THEN Unknown ELSE Shared(known)

(* It is a reply that covers no place.  Syncing.correct *)
Correct(us, to, table, records) ==
    LET known == {Told(r.s, Correction(table[r.s], r)) : r \in records}
        better == {r \in known : r.st # "unknown"}
    IN IF better = {} THEN {} ELSE {Packet("reply", us, to, {}, {}, 0, 0, better)}

(* R16.3: we compare the sums of a member with ours.  Syncing.compare *)
Compare(us, table, p) ==
    LET ours == Digest(table)
        differs(s) == {d \in p.sums : RangeOf(d[1]) = RangeOf(s)} # {d \in ours : RangeOf(d[1]) = RangeOf(s)}
        ranges == {RangeOf(s) : s \in {t \in Subject : differs(t)}}
        lacksNoOther == p.sums = {d \in ours : table[d[1]].st # "lone" \/ RangeOf(d[1]) \notin ranges}
    IN {SendRecords(us, p.from, table, ranges, 1, On("lacking") /\ lacksNoOther)}

(* R16.3: we tell what the other lacks at the places that it told us of.   *)
(* Syncing.reply                                                           *)
Reply(us, table, p) ==
    LET named == {r.s : r \in p.records}
        chosen == {s \in Places(p.ranges, p.first, p.last) \ named : IsShared(table[s])}
        last == Covered(chosen, p.last)
        isDone == Places(p.ranges, last + 1, MaxPlace) = {}
        reply == Packet("reply", us, p.from, {}, p.ranges, p.first, last,
                        {Told(s, Lacking(table[s])) : s \in Fitting(chosen)})
    IN [out |-> Correct(us, p.from, table, p.records)
                    \cup (IF On("R16.3") /\ (~isDone \/ chosen # {}) THEN {reply} ELSE {}),
        isDone |-> isDone]

(* R16.3: we continue behind the places that are done.  Syncing.proceed *)
Proceed(us, table, p) ==
    Correct(us, p.from, table, p.records)
        \cup (IF Places(p.ranges, p.last + 1, MaxPlace) = {} THEN {}
              ELSE {SendRecords(us, p.from, table, p.ranges, p.last + 1, FALSE)})

-----------------------------------------------------------------------------
(* The world.                                                              *)

VARIABLES
    views,    \* what each member knows of each subject
    peer,     \* with whom a member syncs, if it began a sync
    packets,  \* the packets under way
    syncs,    \* how often a sync may still begin
    changes,  \* how often something else may still happen
    declared, \* what was declared Down for all: subjects and incarnations
    pair,     \* two members that sync, undisturbed so far; or none
    flaw      \* the step properties that were broken

vars == <<views, peer, packets, syncs, changes, declared, pair, flaw>>

Records == {r \in [st : Status, i : 0 .. MaxInc] : r.st = "unknown" => r.i = 0}

Init ==
    /\ views \in [Node -> [Subject -> Records]]
    /\ peer = [m \in Node |-> NoOne] /\ packets = {}
    /\ syncs = Syncs /\ changes = Changes
    /\ declared = {<<s, i>> \in Subject \X (0 .. MaxInc) :
                      \E m \in Node : IsDeclared(views[m][s]) /\ views[m][s].i = i}
    /\ pair = {} /\ flaw = {}

(* Whether the first records of an undisturbed sync say that a subject is  *)
(* Alive which is Down at their sender, although nothing else differs.     *)
Revives(member, table) ==
    \E other \in pair \ {member}, s \in Subject :
        /\ \E p \in packets : p.kind = "records" /\ p.first = 1
        /\ views[member][s] = Unknown /\ views[other][s].st = "lone" /\ table[s].st = "alive"
        /\ \A t \in Subject \ {s} : views[member][t] = views[other][t] /\ RangeOf(t) # RangeOf(s)

(* What must hold of every step: a record does not go backwards, and a     *)
(* subject that one member has forgotten is not revived.                   *)
Learn(member, table) ==
    /\ views' = [views EXCEPT ![member] = table]
    /\ flaw' = flaw \cup (IF \E s \in Subject : table[s] # views[member][s] /\ Supersedes(table[s], views[member][s])
                          THEN {"RecordsMoveForward"} ELSE {})
                    \cup (IF Revives(member, table) THEN {"TheLoneAreNotRevived"} ELSE {})

(* R16.2, R16.4: a member begins a sync with one whose digest differs.     *)
(* How long it waits before that, and for an answer, is left open.         *)
(* Syncing.start                                                           *)
Start(member, other) ==
    /\ syncs > 0 /\ member # other
    /\ Digest(views[member]) # Digest(views[other])
    /\ packets' = packets \cup {Packet("digest", member, other, Digest(views[member]), {}, 0, 0, {})}
    /\ peer' = [peer EXCEPT ![member] = other]
    /\ pair' = IF packets = {} THEN {member, other} ELSE {}
    /\ syncs' = syncs - 1
    /\ UNCHANGED <<views, changes, declared, flaw>>

(* R16.3: records answer our digest, or they are applied and no more.      *)
(* Syncing.answer                                                          *)
Answer(us, table, p) ==
    CASE p.kind = "digest" -> [out |-> Compare(us, table, p), isDone |-> FALSE]
      [] p.kind = "reply"  -> [out |-> Proceed(us, table, p), isDone |-> FALSE]
      [] OTHER -> IF peer[us] = p.from THEN Reply(us, table, p) ELSE [out |-> {}, isDone |-> FALSE]

(* R9.5, R16.3: a packet arrives.  Its records are applied first.          *)
(* Receiving.believe                                                       *)
Receive(p) ==
    /\ \E table \in {ApplyMany(views[p.to], p.records)} : \E step \in {Answer(p.to, table, p)} :
          /\ Learn(p.to, table)
          /\ packets' = (packets \ {p}) \cup step.out
          /\ peer' = IF step.isDone THEN [peer EXCEPT ![p.to] = NoOne] ELSE peer
    /\ UNCHANGED <<syncs, changes, declared, pair>>

(* Something else happens to a member: a sync under way is disturbed. *)
Change(member, subject, record) ==
    /\ record # views[member][subject]
    /\ changes' = changes - 1 /\ pair' = {}
    /\ views' = [views EXCEPT ![member][subject] = record]
    /\ UNCHANGED <<peer, packets, syncs, flaw>>

(* R5.2, R13.3: the subject refutes all that is said of it, and this member*)
(* hears that from it.                                                     *)
Refute(member, subject) ==
    LET highest == CHOOSE i \in 0 .. MaxInc :
                       /\ \E m \in Node : views[m][subject].i = i
                       /\ \A m \in Node : views[m][subject].i <= i
    IN /\ changes > 0
       /\ highest < MaxInc
       /\ Change(member, subject, Rec("alive", highest + 1))
       /\ UNCHANGED declared

(* R7.2: a probe fails. *)
Suspect(member, subject) ==
    /\ changes > 0
    /\ views[member][subject].st = "alive"
    /\ Change(member, subject, Rec("suspect", views[member][subject].i))
    /\ UNCHANGED declared

(* R7.5, R14.2: a suspicion expires, for all or for this member alone.     *)
(* Merging.declareDown                                                     *)
Expire(member, subject, status) ==
    LET incarnation == views[member][subject].i
    IN /\ changes > 0
       /\ views[member][subject].st = "suspect"
       /\ Change(member, subject, Rec(status, incarnation))
       /\ declared' = IF status = "down" THEN declared \cup {<<subject, incarnation>>} ELSE declared

(* R7.6, R12.7: a Down member is forgotten; it leaves a tombstone, unless  *)
(* it was Down in our view alone (R16.1).  Forgetting.forget               *)
Forget(member, subject) ==
    LET record == views[member][subject]
    IN /\ changes > 0
       /\ record.st \in {"lone", "down"}
       /\ Change(member, subject, IF record.st = "lone" THEN Unknown ELSE Rec("forgotten", record.i))
       /\ UNCHANGED declared

(* R9.5: gossip arrives, of any age: that the subject is Alive, or that it *)
(* was declared Down.                                                      *)
HearAlive(member, subject, incarnation) ==
    /\ changes > 0
    /\ \E m \in Node : views[m][subject].st # "unknown" /\ views[m][subject].i >= incarnation
    /\ Change(member, subject, Merge(views[member][subject], Rec("alive", incarnation)))
    /\ UNCHANGED declared

HearDown(member, subject, incarnation) ==
    /\ changes > 0
    /\ <<subject, incarnation>> \in declared
    /\ Change(member, subject, Merge(views[member][subject], Rec("down", incarnation)))
    /\ UNCHANGED declared

ReceivePacket == \E p \in packets : Receive(p)

Next ==
    \/ ReceivePacket
    \/ \E m, n \in Node : Start(m, n)
    \/ \E m \in Node, s \in Subject :
          \/ Refute(m, s) \/ Suspect(m, s) \/ Forget(m, s)
          \/ Expire(m, s, "down") \/ Expire(m, s, "lone")
          \/ \E i \in 0 .. MaxInc : HearAlive(m, s, i) \/ HearDown(m, s, i)

Spec == Init /\ [][Next]_vars

(* One sync after the other, and nothing else happens. *)
StartWhenCalm == packets = {} /\ \E m, n \in Node : Start(m, n)
NextCalm == StartWhenCalm \/ ReceivePacket
SpecCalm == Init /\ [][NextCalm]_vars

-----------------------------------------------------------------------------
(* Equal digests mean equal active members, whether they are Suspect or not*)
(* (R16.1).                                                                *)
DigestsTellTheActive ==
    LET active == {"alive", "suspect", "lone"}
    IN \A m, n \in Node : Digest(views[m]) = Digest(views[n]) =>
          \A s \in Subject :
              /\ (views[m][s].st \in active) = (views[n][s].st \in active)
              /\ views[m][s].st \in active => views[m][s].i = views[n][s].i

(* No sync makes a member forget what it knew better (R13.1). *)
RecordsMoveForward == "RecordsMoveForward" \notin flaw

(* A member that forgets a lone Down gets it back only as Suspect, so its  *)
(* own failed probe confirms the suspicion.  As Alive it would become a    *)
(* lone Down again, and two members could repeat that without end (R16.3). *)
TheLoneAreNotRevived == "TheLoneAreNotRevived" \notin flaw

(* After a sync that nothing disturbed both members have the same digest,  *)
(* whatever they knew before, whichever began it, and in however many pieces*)
(* (R16.3).  As records only move forward, and there is an end to that,    *)
(* syncs alone suffice (R16.6).                                            *)
SyncsSuffice ==
    (pair # {} /\ packets = {}) => \A m, n \in pair : Digest(views[m]) = Digest(views[n])

(* Syncs alone suffice (R16.6).  Of three members any three syncs do, each *)
(* of two that differ.  For SpecCalm.                                      *)
AllAgree == \A m, n \in Node : Digest(views[m]) = Digest(views[n])
SyncsEnd == (syncs = 0 /\ packets = {}) => AllAgree

(* When all agree, none has a subject as active that was declared Down at  *)
(* that incarnation or a higher one, also if all that knew that forgot it  *)
(* (R16.6).                                                                *)
TheDownStayDown ==
    AllAgree =>
        \A d \in declared, m \in Node : IsShared(views[m][d[1]]) => views[m][d[1]].i > d[2]

(* A sync tells that a member is Down only if that was declared for all: no*)
(* view of one member alone becomes that of the others (R14.2, R16.1).     *)
OnlyTheDeclaredAreDown ==
    \A m \in Node, s \in Subject : IsDeclared(views[m][s]) => <<s, views[m][s].i>> \in declared
=============================================================================
