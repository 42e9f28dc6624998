--------------------------- MODULE LeaseExchange ---------------------------
(* A holder repeats a renewal at one voter without naming it (R22.11),     *)
(* by the operators of LeaseRepetition.  Exchanges arrive in order or      *)
(* never, also after their caller has given up.  Those that name nothing   *)
(* stand for the beats, and for the requests of all other leases.          *)
EXTENDS LeaseRepetition, Sequences

CONSTANT Exchanges

VARIABLES
    holder,
    voter,
    sent,       \* the count of the exchanges, which is the clock
    call,       \* the open exchange
    underWay,   \* the exchanges that may still arrive
    reply,      \* the reply to the open exchange, if it has been sent
    promised    \* the last exchange from which a step of the voter's lease has extended its promise

vars == <<holder, voter, sent, call, underWay, reply, promised>>

NoCall == [at |-> 0, sequence |-> 0, withdraws |-> FALSE, renews |-> FALSE]
NoReply == [at |-> 0, isRepeated |-> FALSE, hasLapsed |-> FALSE, isGranted |-> FALSE]
Later(one, other) == IF one > other THEN one ELSE other

Init == holder = NewHolder /\ voter = NewVoter /\ sent = 0 /\ call = NoCall /\ underWay = <<>> /\ reply = NoReply /\ promised = 0

(* An exchange may have no room for a renewal that is due. *)
Call(hasRoom) ==
    /\ call = NoCall /\ sent < Exchanges
    /\ holder' = Send(holder, hasRoom)
    /\ sent' = sent + 1
    /\ call' = [at |-> sent', sequence |-> holder'.sequence, withdraws |-> holder.withdraws, renews |-> holder'.renewal = "sent"]
    /\ underWay' = Append(underWay, call')
    /\ UNCHANGED <<voter, reply, promised>>

(* The lease ends, or the holder has a new lease or other news for the voter. *)
Change ==
    /\ holder' \in {Renew(holder)} \cup (IF holder.renewal = "none" THEN {} ELSE {Withdraw(holder)})
    /\ UNCHANGED <<voter, sent, call, underWay, reply, promised>>

(* The step that answers a renewal may grant it, and may at once have other news for the holder. *)
Answer(isWilling, hasNews) ==
    /\ underWay # <<>>
    /\ LET arrived == Head(underWay)
           grants == arrived.renews /\ isWilling
           present == Arrive(voter, arrived)
           decided == IF ~grants THEN present ELSE IF hasNews THEN Lapse(Grant(present)) ELSE Grant(present)
       IN  /\ voter' = Reply(decided, arrived.at)
           /\ promised' = IF grants THEN arrived.at ELSE promised
           /\ reply' = IF arrived = call
                       THEN [at |-> arrived.at, isRepeated |-> Follows(voter, arrived.sequence),
                             hasLapsed |-> decided.hasLapsed, isGranted |-> grants]
                       ELSE reply
    /\ underWay' = Tail(underWay)
    /\ UNCHANGED <<holder, sent, call>>

(* A step takes the last repetition, and the voter would then no longer grant the renewal. *)
Refuse ==
    /\ RepeatedAt(voter) > 0
    /\ promised' = Later(promised, RepeatedAt(voter))
    /\ voter' = Lapse(voter)
    /\ UNCHANGED <<holder, sent, call, underWay, reply>>

EndCall ==
    /\ call # NoCall
    /\ holder' \in {Failed(holder)} \cup (IF reply = NoReply THEN {} ELSE {Answered(holder, reply)})
    /\ call' = NoCall /\ reply' = NoReply
    /\ UNCHANGED <<voter, sent, underWay, promised>>

Lose == underWay # <<>> /\ underWay' = Tail(underWay) /\ UNCHANGED <<holder, voter, sent, call, reply, promised>>

Next ==
    \/ \E room \in BOOLEAN : Call(room)
    \/ \E willing \in BOOLEAN, news \in BOOLEAN : Answer(willing, news)
    \/ Change \/ Refuse \/ EndCall \/ Lose

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* The step of a lease takes `repeated` as its input at the holder, and RepeatedAt at the voter, before it decides anything. *)
GrantsRestOnPromises == holder.repeated <= Later(promised, RepeatedAt(voter))

(* Once the voter has answered an exchange that was sent after the withdrawal, its promise is extended no more. *)
WithdrawalsTakeEffect == (holder.renewal = "none" /\ ~holder.withdraws /\ reply # NoReply) => ~voter.stands
=============================================================================
