-------------------------- MODULE LeaseRepetition --------------------------
(* What a holder and a voter know of one renewal that exchanges repeat     *)
(* (R22.11).  Each operator is a function of OutgoingRenewals.fs or of     *)
(* IncomingRenewals.fs.  A time is the count of an exchange, and 0 is none. *)
EXTENDS Naturals

CONSTANT Safeguards  \* "lapse": replies name lapsed renewals; "skip": after a failure the holder skips a number, and reuses none

-----------------------------------------------------------------------------
(* The holder.  `renewal` is "none", "due", "sent" or "stands", and `repeated` is the last exchange that has repeated it. *)
NewHolder == [renewal |-> "due", repeated |-> 0, withdraws |-> FALSE, sequence |-> 0]

Renew(h) == [h EXCEPT !.renewal = "due", !.repeated = 0]

Withdraw(h) == [h EXCEPT !.renewal = "none", !.repeated = 0, !.withdraws = TRUE]

Send(h, names) == [h EXCEPT !.renewal = IF names /\ @ = "due" THEN "sent" ELSE @, !.withdraws = FALSE, !.sequence = @ + 1]

Unconfirmed(outgoing) == [outgoing EXCEPT !.renewal = IF @ = "none" THEN @ ELSE "due"]

Answered(h, answer) ==
    IF ~answer.hasLapsed /\ ((h.renewal = "stands" /\ answer.isRepeated) \/ (h.renewal = "sent" /\ answer.isGranted))
    THEN [h EXCEPT !.renewal = "stands", !.repeated = answer.at]
    ELSE Unconfirmed(h)

Failed(h) == [Unconfirmed(h) EXCEPT !.sequence = IF "skip" \in Safeguards THEN @ + 1 ELSE @ - 1]

-----------------------------------------------------------------------------
(* The voter.  `stood` is the last repetition of a renewal that no longer stands, until a step of the lease has taken it. *)
NewVoter == [stands |-> FALSE, stood |-> 0, hasLapsed |-> FALSE, sequence |-> 99, repeatedAt |-> 0]

RepeatedAt(incoming) == IF incoming.stands THEN incoming.repeatedAt ELSE incoming.stood

Follows(receiver, number) == number = receiver.sequence + 1

Arrive(v, exchange) ==
    LET ends == v.stands /\ (exchange.withdraws \/ ~Follows(v, exchange.sequence))
    IN  [v EXCEPT !.stands = @ /\ ~ends, !.stood = IF ends THEN v.repeatedAt ELSE @,
                  !.hasLapsed = @ /\ Follows(v, exchange.sequence), !.sequence = exchange.sequence]

Grant(granter) == [granter EXCEPT !.stands = TRUE, !.stood = 0, !.hasLapsed = FALSE]

Lapse(refuser) == [refuser EXCEPT !.stands = FALSE, !.stood = 0, !.hasLapsed = @ \/ (refuser.stands /\ "lapse" \in Safeguards)]

Reply(replier, now) == [replier EXCEPT !.hasLapsed = FALSE, !.repeatedAt = now]
=============================================================================
