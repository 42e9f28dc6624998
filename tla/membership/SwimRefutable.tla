--------------------------- MODULE SwimRefutable ---------------------------
(***************************************************************************)
(* What the rules of R13 promise: a Down can be refuted, so it costs no    *)
(* identity.  The members and the world are those of Swim.                 *)
(***************************************************************************)
EXTENDS Swim

(* R13.3: where no member restarts, leaves or changes, each still has the  *)
(* identity that it began with, whatever was said of it.                   *)
NoneIsRenamed == \A n \in run : st[n].id.g = 1

(* R13.5: a member that is told of a newer generation at its address is    *)
(* above it then, in one leap.                                             *)
RenewalsLeap ==
    \A p \in net : p.dst.a \in run =>
        LET me == st[p.dst.a]
            then == Receive(me, p).state
            said == p.ups[p.dst.a]
        IN (/\ p.dst = me.id /\ me.conn # "defunct" /\ CanRenew(me)
            /\ p.k = "turnundead" /\ said.g > me.id.g
            /\ Knows(then, p.src)) => then.id.g > said.g

(* R13.3: a member that is told that it is Down is above that then.  R5.3: *)
(* if no incarnation is left and it cannot renew, it is defunct instead.   *)
DownsAreRefuted ==
    \A p \in net : p.dst.a \in run =>
        LET me == st[p.dst.a]
            then == Receive(me, p).state
            said == p.ups[p.dst.a]
        IN (/\ p.dst = me.id /\ me.conn # "defunct"
            /\ said.st = "down" /\ said.g = me.id.g
            /\ Knows(then, p.src))
           => IF said.i >= LastInc /\ ~CanRenew(me) THEN then.conn = "defunct"
              ELSE then.id.g > said.g \/ then.inc > said.i

(* R13.6: a caller that has an old name of a member hears from it.         *)
OldNamesAreCorrected ==
    \A p \in net : (p.dst.a \in run /\ p.k # "announce" /\ p.dst.g < st[p.dst.a].id.g /\ p.src.a # p.dst.a) =>
        st[p.dst.a].conn = "defunct"
        \/ \E q \in Receive(st[p.dst.a], p).out : q.src = st[p.dst.a].id /\ q.dst = p.src

(* R13.7: a tombstone does not keep out a member that rose above it.  The  *)
(* sender is active afterwards, unless the same packet says that it left:  *)
(* then that record takes the place of the tombstone.                      *)
TombstonesGiveWay ==
    \A p \in net : p.dst.a \in run =>
        LET me == st[p.dst.a]
            then == Receive(me, p).state
            stone == me.tomb[p.src.a]
            said == p.ups[p.src.a]
        IN (p.dst = me.id /\ p.to = NoOne /\ p.src.a # me.id.a /\ stone.g = p.src.g /\ p.si > stone.i)
           => IF said = Departed(p.src.g) THEN then.mem[p.src.a] = said ELSE Knows(then, p.src)

(* R13.4: a member that refutes a TurnUndead tells its sender so, even if  *)
(* it has that sender as Down.                                             *)
AccusersAreTold ==
    \A p \in net : (p.k = "turnundead" /\ p.dst.a \in run) =>
        LET me == st[p.dst.a]
            step == Receive(me, p)
        IN (step.state.id # me.id \/ step.state.inc # me.inc) =>
               \E q \in step.out : q.dst = p.src /\ q.src = step.state.id /\ q.si = step.state.inc
=============================================================================
