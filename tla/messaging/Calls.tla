------------------------------- MODULE Calls --------------------------------
(* The calls of one member to another (R20.10), on which leases rest.      *)
(* Channel shows that records arrive in order and at most once, so each    *)
(* direction is a queue here.  A call is its id.  The caller may stop      *)
(* waiting at any time, and the receiver may stop or crash.                *)
EXTENDS Naturals, Sequences

CONSTANTS
    CallCount,
    Safeguards  \* the parts of the rule that are on: "id", "withdraw", "cancel" and "drain"

VARIABLES
    outcome,    \* of each call at the caller
    replyOf,    \* the call whose reply each call has got, or 0
    unsent,     \* the caller's buffer
    forth,      \* the records in flight to the receiver
    back,
    handler,    \* of each call at the receiver
    phase       \* of the receiver: "open", "closed" after its Farewell, or "crashed"

vars == <<outcome, replyOf, unsent, forth, back, handler, phase>>

Ids == 1..CallCount
Waiting == {id \in Ids : outcome[id] = "waiting"}
Record(what, id) == [kind |-> what, call |-> id]
IsUnsent(id) == \E at \in 1..Len(unsent) : unsent[at] = Record("call", id)

Init ==
    /\ outcome = [id \in Ids |-> "none"] /\ replyOf = [id \in Ids |-> 0] /\ handler = [id \in Ids |-> "none"]
    /\ unsent = <<>> /\ forth = <<>> /\ back = <<>> /\ phase = "open"

-----------------------------------------------------------------------------
(* The caller *)
Call(id) ==
    /\ outcome[id] = "none" /\ \A earlier \in 1..(id - 1) : outcome[earlier] # "none"
    /\ outcome' = [outcome EXCEPT ![id] = "waiting"]
    /\ unsent' = Append(unsent, Record("call", id))
    /\ UNCHANGED <<replyOf, forth, back, handler, phase>>

Transmit ==
    /\ unsent # <<>>
    /\ unsent' = Tail(unsent) /\ forth' = Append(forth, Head(unsent))
    /\ UNCHANGED <<outcome, replyOf, back, handler, phase>>

(* A timeout, a cancellation or the end of the receiver.  The outcome "unsent" tells the caller that it may safely try again. *)
Withdraw(id) ==
    /\ id \in Waiting
    /\ outcome' = [outcome EXCEPT ![id] = IF IsUnsent(id) THEN "unsent" ELSE "unknown"]
    /\ unsent' = IF IsUnsent(id)
                 THEN IF "withdraw" \in Safeguards THEN SelectSeq(unsent, LAMBDA each : each # Record("call", id)) ELSE unsent
                 ELSE IF "cancel" \in Safeguards THEN Append(unsent, Record("cancel", id)) ELSE unsent
    /\ UNCHANGED <<replyOf, forth, back, handler, phase>>

TakeReply ==
    /\ back # <<>> /\ back[1].kind = "reply"
    /\ back' = Tail(back)
    /\ LET matching == IF "id" \in Safeguards THEN Waiting \cap {back[1].call} ELSE Waiting
       IN  /\ outcome' = [id \in Ids |-> IF id \in matching THEN "replied" ELSE outcome[id]]
           /\ replyOf' = [id \in Ids |-> IF id \in matching THEN back[1].call ELSE replyOf[id]]
    /\ UNCHANGED <<unsent, forth, handler, phase>>

TakeFarewell ==
    /\ back # <<>> /\ back[1].kind = "farewell"
    /\ back' = Tail(back)
    /\ outcome' = [id \in Ids |-> IF id \in Waiting THEN "unhandled" ELSE outcome[id]]
    /\ UNCHANGED <<replyOf, unsent, forth, handler, phase>>

-----------------------------------------------------------------------------
(* The receiver *)
Receive ==
    /\ forth # <<>> /\ phase # "crashed"
    /\ forth' = Tail(forth)
    /\ LET id == forth[1].call
       IN  handler' = [handler EXCEPT ![id] = CASE forth[1].kind = "call" /\ phase # "closed" -> "running"
                                                [] forth[1].kind = "cancel" /\ handler[id] = "running" -> "aborted"
                                                [] OTHER -> handler[id]]
    /\ UNCHANGED <<outcome, replyOf, unsent, back, phase>>

Reply(id) ==
    /\ handler[id] = "running" /\ phase # "crashed"
    /\ handler' = [handler EXCEPT ![id] = "done"]
    /\ back' = Append(back, Record("reply", id))
    /\ UNCHANGED <<outcome, replyOf, unsent, forth, phase>>

Farewell ==
    /\ phase = "open" /\ ("drain" \in Safeguards => \A id \in Ids : handler[id] # "running")
    /\ phase' = "closed"
    /\ back' = Append(back, Record("farewell", 0))
    /\ UNCHANGED <<outcome, replyOf, unsent, forth, handler>>

(* What it has sent may or may not arrive. *)
Crash ==
    /\ phase # "crashed" /\ phase' = "crashed"
    /\ \E kept \in 0..Len(back) : back' = SubSeq(back, 1, kept)
    /\ UNCHANGED <<outcome, replyOf, unsent, forth, handler>>

Next == Transmit \/ TakeReply \/ TakeFarewell \/ Receive \/ Farewell \/ Crash \/ \E id \in Ids : Call(id) \/ Withdraw(id) \/ Reply(id)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* A holder counts a grant from the sending of its call, so a late reply must never pass for that of a later call. *)
RepliesAreOwn == \A id \in Ids : outcome[id] = "replied" => (replyOf[id] = id /\ handler[id] = "done")

UnhandledIsTrue == \A id \in Ids : outcome[id] \in {"unsent", "unhandled"} => handler[id] = "none"

NoHandlerOutlivesItsCaller ==
    (unsent = <<>> /\ forth = <<>> /\ phase # "crashed") => \A id \in Ids : handler[id] = "running" => id \in Waiting
=============================================================================
