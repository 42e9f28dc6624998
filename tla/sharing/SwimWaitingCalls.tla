-------------------------- MODULE SwimWaitingCalls --------------------------
(* The application's calls wait for admission (R17.13).  A new member gets *)
(* one write and one event, which also stands for a query or a send.  A    *)
(* cluster with a value may run elsewhere, and may stay out of reach for   *)
(* ever.  The member founds only if none runs: SwimFounding checks that.   *)
(* A fetch is one step, and the order of the calls is left out.            *)
EXTENDS Naturals

CONSTANTS
    Safeguards, \* the parts that are on: "gate", "fetch" and "deadline"
    Premises    \* "servesFirst": a member that waits serves only while no cluster runs elsewhere

VARIABLES
    place,      \* "first" if no other cluster runs, "apart" from one that does, or "joined" with it
    serves,
    hasState,   \* whether the member has the cluster's state.  Until then it holds writes (R16.4).
    isEnding,   \* whether the member has left, or its host has begun to stop
    calls,      \* each is "unmade", "waiting", "overdue" after two minutes, "succeeded" or "failed"
    unseen,     \* the calls that have succeeded apart from the cluster
    own,        \* the member's write: "none", "blind" without the cluster's state, or "informed"
    shared      \* the cluster's value: "old", or the member's write

vars == <<place, serves, hasState, isEnding, calls, unseen, own, shared>>

On(part) == part \in Safeguards
Kinds == {"write", "event"}
IsPending(kind) == calls[kind] \in {"waiting", "overdue"}
Becomes(kind, status) == calls' = [calls EXCEPT ![kind] = status]

Init ==
    /\ place \in {"first", "apart"} /\ serves = FALSE /\ hasState = FALSE /\ isEnding = FALSE
    /\ calls = [kind \in Kinds |-> "unmade"] /\ unseen = {} /\ own = "none" /\ shared = "old"

-----------------------------------------------------------------------------
(* The gate.  CallGate.Tick *)
MayGoAhead == ~On("gate") \/ (serves /\ (hasState \/ ~On("fetch")))

GoAhead(kind) ==
    /\ IsPending(kind) /\ MayGoAhead /\ Becomes(kind, "succeeded")
    /\ unseen' = IF place = "apart" THEN unseen \cup {kind} ELSE unseen
    /\ own' = IF kind # "write" THEN own ELSE IF hasState /\ place # "apart" THEN "informed" ELSE "blind"
    /\ UNCHANGED <<place, serves, hasState, isEnding, shared>>

Refuse(kind) ==
    /\ IsPending(kind) /\ ~MayGoAhead /\ (isEnding \/ (calls[kind] = "overdue" /\ On("deadline")))
    /\ Becomes(kind, "failed")
    /\ UNCHANGED <<place, serves, hasState, isEnding, unseen, own, shared>>

-----------------------------------------------------------------------------
(* The application, and the time *)
Advance(kind, from, to) ==
    /\ calls[kind] = from /\ Becomes(kind, to)
    /\ UNCHANGED <<place, serves, hasState, isEnding, unseen, own, shared>>

Call(kind) == Advance(kind, "unmade", "waiting")
Cancel(kind) == Advance(kind, "waiting", "failed")
TwoMinutesPass(kind) == Advance(kind, "waiting", "overdue")

BeginEnd == isEnding' = TRUE /\ UNCHANGED <<place, serves, hasState, calls, unseen, own, shared>>

-----------------------------------------------------------------------------
(* The member and the cluster *)
(* R17.12: the member founds, or serves while it waits.  It then assumes that its own state is the cluster's. *)
ServeAlone ==
    /\ ~isEnding /\ (place = "first" \/ (place = "apart" /\ "servesFirst" \notin Premises))
    /\ serves' = TRUE /\ hasState' = TRUE
    /\ UNCHANGED <<place, isEnding, calls, unseen, own, shared>>

Join ==
    /\ ~isEnding /\ place = "apart" /\ place' = "joined" /\ serves' = TRUE /\ hasState' = FALSE
    /\ UNCHANGED <<isEnding, calls, unseen, own, shared>>

(* R17.6, R17.7: the member's write is the later one, so it wins. *)
Sync ==
    /\ place = "joined" /\ hasState' = TRUE
    /\ shared' = IF own = "none" THEN shared ELSE own
    /\ UNCHANGED <<place, serves, isEnding, calls, unseen, own>>

Proceed == \E kind \in Kinds : GoAhead(kind) \/ Refuse(kind) \/ TwoMinutesPass(kind)
Next == Proceed \/ BeginEnd \/ ServeAlone \/ Join \/ Sync \/ \E kind \in Kinds : Call(kind) \/ Cancel(kind)

(* Only the gate and the time are fair.  The member may never be admitted, and its fetch may never finish. *)
Spec == Init /\ [][Next]_vars /\ WF_vars(Proceed)

-----------------------------------------------------------------------------
NoCallSucceedsUnseen == unseen = {}

NoBlindOverwrite == shared # "blind"

WaitingCallsEnd == \A kind \in Kinds : IsPending(kind) ~> (calls[kind] \in {"succeeded", "failed"})
=============================================================================
