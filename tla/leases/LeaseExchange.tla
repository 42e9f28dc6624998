--------------------------- MODULE LeaseExchange ---------------------------
(* A holder repeats a renewal at one voter without naming it (R22.11).     *)
(* Exchanges arrive in order or never, also after their caller has given   *)
(* up.  The count of the exchanges is the clock.  Those that name nothing  *)
(* stand for the beats, and for the requests of all other leases.          *)
EXTENDS Naturals, Sequences

CONSTANTS
    Exchanges,
    Safeguards  \* "lapse": replies name lapsed renewals; "skip": after a failure the holder skips a number, and reuses none

VARIABLES
    holder,
    voter,
    underWay,   \* the exchanges that may still arrive
    reply       \* the reply to the open call, if it has been sent

vars == <<holder, voter, underWay, reply>>

NoCall == [at |-> 0, sequence |-> 0, withdraws |-> FALSE, renews |-> FALSE]
NoReply == [isSent |-> FALSE, isRepeated |-> FALSE, hasLapsed |-> FALSE, isGranted |-> FALSE]

(* `renewal` is "none", "due", "sent" or "stands".  `counted` and `promised` are the exchanges of the latest grant. *)
Init ==
    /\ holder = [renewal |-> "due", withdraws |-> FALSE, sequence |-> 0, sent |-> 0, call |-> NoCall, counted |-> 0]
    /\ voter = [stands |-> FALSE, hasLapsed |-> FALSE, sequence |-> 99, promised |-> 0]
    /\ underWay = <<>>
    /\ reply = NoReply

Send ==
    /\ holder.call = NoCall /\ holder.sent < Exchanges
    /\ LET exchange == [at |-> holder.sent + 1, sequence |-> holder.sequence + 1,
                        withdraws |-> holder.withdraws, renews |-> holder.renewal = "due"]
       IN  /\ holder' = [holder EXCEPT !.sent = exchange.at, !.sequence = exchange.sequence, !.call = exchange,
                                       !.withdraws = FALSE, !.renewal = IF exchange.renews THEN "sent" ELSE @]
           /\ underWay' = Append(underWay, exchange)
    /\ UNCHANGED <<voter, reply>>

Withdraw ==
    /\ holder.renewal # "none"
    /\ holder' = [holder EXCEPT !.renewal = "none", !.withdraws = TRUE]
    /\ UNCHANGED <<voter, underWay, reply>>

(* The holder has a new lease, or other news for the voter. *)
RenewAnew == holder' = [holder EXCEPT !.renewal = "due"] /\ UNCHANGED <<voter, underWay, reply>>

Answer(isWilling) ==
    /\ underWay # <<>>
    /\ LET arrived == Head(underWay)
           follows == arrived.sequence = voter.sequence + 1
           grants == arrived.renews /\ isWilling
           repeats == grants \/ (follows /\ voter.stands /\ ~arrived.withdraws)
       IN  /\ voter' = [stands |-> repeats, hasLapsed |-> FALSE, sequence |-> arrived.sequence,
                        promised |-> IF repeats THEN arrived.at ELSE voter.promised]
           /\ reply' = IF arrived = holder.call
                       THEN [isSent |-> TRUE, isRepeated |-> follows, isGranted |-> grants,
                             hasLapsed |-> follows /\ voter.hasLapsed /\ ~grants]
                       ELSE reply
    /\ underWay' = Tail(underWay)
    /\ UNCHANGED holder

(* The voter would no longer grant the renewal, for example because it has promised itself to another member. *)
Lapse ==
    /\ voter.stands
    /\ voter' = [voter EXCEPT !.stands = FALSE, !.hasLapsed = "lapse" \in Safeguards]
    /\ UNCHANGED <<holder, underWay, reply>>

TakeReply ==
    /\ reply.isSent
    /\ LET counts == \/ holder.renewal = "stands" /\ reply.isRepeated /\ ~reply.hasLapsed
                     \/ holder.renewal = "sent" /\ reply.isGranted
       IN  holder' = [holder EXCEPT !.call = NoCall, !.counted = IF counts THEN holder.call.at ELSE @,
                                    !.renewal = IF counts THEN "stands" ELSE IF @ = "none" THEN @ ELSE "due"]
    /\ reply' = NoReply
    /\ UNCHANGED <<voter, underWay>>

TimeOut ==
    /\ holder.call # NoCall
    /\ holder' = [holder EXCEPT !.call = NoCall, !.sequence = IF "skip" \in Safeguards THEN @ + 1 ELSE @ - 1,
                                !.renewal = IF @ = "none" THEN @ ELSE "due"]
    /\ reply' = NoReply
    /\ UNCHANGED <<voter, underWay>>

Lose == underWay # <<>> /\ underWay' = Tail(underWay) /\ UNCHANGED <<holder, voter, reply>>

Next == Send \/ Withdraw \/ RenewAnew \/ Answer(TRUE) \/ Answer(FALSE) \/ Lapse \/ TakeReply \/ TimeOut \/ Lose

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Lease and LeaseClocks assume this of each grant that a holder counts. *)
GrantsRestOnPromises == holder.counted <= voter.promised

(* Once the voter has answered an exchange that was sent after the withdrawal, its promise is extended no more. *)
WithdrawalsTakeEffect == (holder.renewal = "none" /\ ~holder.withdraws /\ reply.isSent) => ~voter.stands
=============================================================================
