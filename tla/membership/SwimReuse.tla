----------------------------- MODULE SwimReuse -----------------------------
(***************************************************************************)
(* foca's recipe for an identity that cannot renew (R6.3, R12.15).  Member *)
(* 1 has left, and all others have forgotten it.  Either it reuses its     *)
(* identity and announces itself to member 2 alone, or it has crashed and  *)
(* only old packets speak of it.  The members are those of Swim.           *)
(***************************************************************************)
EXTENDS Swim

VARIABLE heard    \* the members that got a packet from member 1, or one that calls it active

First == [a |-> 1, g |-> 1]

AfterLeave == Leave(Joined(1)).state

AfterForgetting(address) ==
    [Joined(address) EXCEPT !.mem[1] = None, !.tomb[1] = [g |-> 1, i |-> Departed(1).i]]

(* A Ping of member 1 from before its leave, and gossip that it is Alive.  *)
OldPackets ==
    {PingOf(Joined(1), "ping", [a |-> 2, g |-> 1]),
     Packet(Joined(2), "data", [a |-> 3, g |-> 1], [NoUpdates EXCEPT ![1] = Rec(1, 0, "alive")])}

InitForgotten ==
    /\ st = [x \in Node |-> IF x = 1 THEN AfterLeave ELSE AfterForgetting(x)]
    /\ \/ run = Node /\ net = {}
       \/ run = Node \ {1} /\ net = OldPackets
    /\ gen = [x \in Node |-> 1]
    /\ fuel = Fuel
    /\ dead = {}
    /\ flaw = {}
    /\ heard = {}

Hears(p) ==
    heard' = IF p.dst.a # 1 /\ (p.src.a = 1 \/ IsActive(p.ups[1])) THEN heard \cup {p.dst.a} ELSE heard

PacketArrives == \E p \in net : (Deliver(p) \/ Repeat(p)) /\ Hears(p)
PacketIsLost == (LosePacket \/ PacketVanishes) /\ UNCHANGED heard
IdentityIsReused == CallReuse(1) /\ UNCHANGED heard
MemberJoins == Join(1, 2) /\ UNCHANGED heard
MemberProbes == ~Has("join") /\ \E n \in Node, m \in Node : Ping(n, m) /\ UNCHANGED heard

ReuseNext == PacketArrives \/ PacketIsLost \/ IdentityIsReused \/ MemberJoins \/ MemberProbes

reuseVars == <<st, run, net, gen, fuel, dead, flaw, heard>>
SpecReuse == InitForgotten /\ [][ReuseNext]_reuseVars

(* No tombstone ends the member again after it has reused its identity.    *)
TheReusedStay == ~Has("reuse") => st[1].conn # "defunct"

(* Unless a packet is lost, each member that hears of it readmits it.      *)
TheReusedAreReadmitted ==
    (1 \in run /\ net = {} /\ fuel.loss = Losses) => \A n \in heard : Knows(st[n], First)

(* Old packets do not bring back a member that does not run.               *)
TheDeadStayOut == 1 \notin run => \A n \in run : ~Knows(st[n], First)
=============================================================================
