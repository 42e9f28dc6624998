----------------------------- MODULE SwimRelay -----------------------------
(***************************************************************************)
(* Fresh news is passed on at once (R8.8), in a ring (R15.3) on which all  *)
(* members agree.  Member 0 has one piece of news.  A behaviour ends before*)
(* the first tick of periodic gossip, so all that spreads the news is this *)
(* rule.  One fault may happen: a packet is lost, a member has crashed     *)
(* unnoticed, or a member has spent a transmission on an answer before its *)
(* host lets it pass the news on.                                          *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Size,
    Budget,     \* the transmissions of a new entry (R15.1)
    Opening,    \* how many random members get the news in the step that makes it, as with a shared item or a refutation
    HasFault,
    Fix

VARIABLES
    informed,   \* the members that have the news
    due,        \* those whose hosts have yet to request PassOnNews
    sent,       \* how many packets of each member have carried the news
    crashed,
    mayFail     \* whether the fault is still to come

vars == <<informed, due, sent, crashed, mayFail>>

On(guard) == guard \in Fix

Members == 0 .. Size - 1

Init ==
    /\ \E first \in SUBSET (Members \ {0}) : Cardinality(first) = Opening /\ informed = first \cup {0}
    /\ due = informed /\ sent = [member \in Members |-> IF member = 0 THEN Opening ELSE 0]
    /\ crashed = {} /\ mayFail = HasFault

-----------------------------------------------------------------------------
(* The rule *)

(* R15.3.  Ring.successor, Ring.predecessor *)
Neighbours(member) ==
    IF ~On("ring") THEN {}
    ELSE {(member + 1) % Size} \cup (IF On("predecessor") THEN {(member + Size - 1) % Size} ELSE {})

(* The transmissions above those that stay for periodic gossip.  Relaying.surplus *)
Surplus(spent) ==
    LET kept == IF On("half") THEN Budget \div 2 ELSE 0
    IN IF spent + kept < Budget THEN Budget - spent - kept ELSE 0

(* The sets of receivers that the member may choose.  Relaying.receivers *)
Receivers(member, surplus) ==
    LET count == IF surplus < 2 THEN 2 ELSE IF surplus < Size THEN surplus ELSE Size - 1
    IN IF surplus = 0 THEN {{}}
       ELSE {chosen \in SUBSET (Members \ {member}) : Neighbours(member) \subseteq chosen /\ Cardinality(chosen) = count}

(* A member that has the news already neither queues it again nor passes it on again.  Relaying.passOn *)
PassOn(member) ==
    /\ member \in due
    /\ \E chosen \in Receivers(member, Surplus(sent[member])) :
         \E lost \in {{}} \cup (IF mayFail THEN {{one} : one \in chosen} ELSE {}) :
            LET reached == (chosen \ lost) \ crashed
            IN /\ informed' = informed \cup reached
               /\ due' = (due \ {member}) \cup (reached \ informed)
               /\ sent' = [sent EXCEPT ![member] = @ + Cardinality(chosen)]
               /\ mayFail' = (mayFail /\ lost = {})
    /\ UNCHANGED crashed

-----------------------------------------------------------------------------
(* The other faults *)

(* The news came in a Ping, so the Ack takes it back to a member that has it. *)
Answer(member) ==
    /\ mayFail /\ member \in due /\ mayFail' = FALSE
    /\ sent' = [sent EXCEPT ![member] = @ + 1]
    /\ UNCHANGED <<informed, due, crashed>>

Crash(member) ==
    /\ mayFail /\ member \notin informed /\ mayFail' = FALSE
    /\ crashed' = {member}
    /\ UNCHANGED <<informed, due, sent>>

Next == \E member \in Members : PassOn(member) \/ Answer(member) \/ Crash(member)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* No running member waits for periodic gossip. *)
NewsReachesAll == due = {} => informed \cup crashed = Members

(* The rule sends the news no more often than periodic gossip would. *)
BudgetsAreKept == \A member \in Members : sent[member] <= Budget

(* An outage that takes all packets of the relay does not take the news: each member can repeat it at a later tick. *)
TransmissionsRemain == \A member \in informed : sent[member] < Budget
=============================================================================
