------------------------- MODULE LeaseExchangeEmit -------------------------
(* Prints what each operator of LeaseRepetition makes of each state of     *)
(* LeaseExchange, as lines of JSON that a test takes in the code.          *)
(* spec/vectors/README.md has the command.                                 *)
EXTENDS LeaseExchange, Json, TLC

Line(name, state, given, next) == PrintT(ToJson([op |-> name, before |-> state, argument |-> given, after |-> next]))

Printed ==
    /\ Line("Renew", holder, 0, Renew(holder))
    /\ Line("Withdraw", holder, 0, Withdraw(holder))
    /\ call = NoCall => \A room \in BOOLEAN : Line("Send", holder, room, Send(holder, room))
    /\ call # NoCall => Line("Failed", holder, 0, Failed(holder))
    /\ reply # NoReply => Line("Answered", holder, reply, Answered(holder, reply))
    /\ underWay # <<>> => Line("Arrive", voter, Head(underWay), Arrive(voter, Head(underWay)))
    /\ Line("Grant", voter, 0, Grant(voter))
    /\ Line("Lapse", voter, 0, Lapse(voter))
    /\ Line("Reply", voter, sent + 1, Reply(voter, sent + 1))
=============================================================================
