----------------------------- MODULE SwimSeeds -----------------------------
(* A new member whose seed is a balancer (R16.13), and its readiness if    *)
(* the user has set AloneAfter (R17.12).  SwimAdmission has the default.   *)
(* The balancer lists the member itself and perhaps one other pod.  Beside *)
(* another pod, it returns fewer than Returns new flows in a row, which    *)
(* stands for a random choice.  It may list a running pod late, but before *)
(* AloneAfter has passed.                                                  *)
EXTENDS Naturals

CONSTANTS
    Returns,
    Safeguards  \* the parts that are on: "referral", "newFlow", "losses", "wait" and "staysReady"

VARIABLES
    other,      \* "none", "unlisted", "running", "cutOff", or "broken" for a later pod that never answers
    flow,       \* where the last request went: "none", "self" or "other"
    selfDraws,
    returns,    \* the requests in a row that have come back
    hasWaited,  \* whether AloneAfter has passed
    hasJoined,
    canServe,
    hasServed

vars == <<other, flow, selfDraws, returns, hasWaited, hasJoined, canServe, hasServed>>

Init ==
    /\ other \in {"none", "unlisted", "running", "cutOff"}
    /\ flow = "none" /\ selfDraws = 0 /\ returns = 0
    /\ hasWaited = FALSE /\ hasJoined = FALSE /\ canServe = FALSE /\ hasServed = FALSE

IsListed == other \notin {"none", "unlisted"}
Counted(count) == IF count < Returns THEN count + 1 ELSE count

Targets ==
    IF "newFlow" \notin Safeguards /\ flow # "none" THEN {flow}
    ELSE IF ~IsListed THEN {"self"}
    ELSE IF selfDraws + 1 >= Returns THEN {"other"}
    ELSE {"self", "other"}

Ask ==
    /\ ~hasJoined
    /\ \E target \in Targets :
        /\ flow' = target
        /\ selfDraws' = IF target = "self" THEN Counted(selfDraws) ELSE 0
        /\ returns' = IF target = "self" THEN Counted(returns) ELSE IF "losses" \in Safeguards THEN 0 ELSE returns
        /\ hasJoined' = (target = "other" /\ other = "running" /\ "referral" \in Safeguards)
    /\ UNCHANGED <<other, hasWaited, canServe, hasServed>>

ChangePods ==
    /\ \/ other = "unlisted" /\ other' = "running"
       \/ other = "none" /\ hasServed /\ other' = "broken"
    /\ UNCHANGED <<flow, selfDraws, returns, hasWaited, hasJoined, canServe, hasServed>>

(* AloneAfter is long enough for a request after the listing. *)
Wait ==
    /\ other # "unlisted" /\ (other = "running" => selfDraws < Returns)
    /\ hasWaited' = TRUE
    /\ UNCHANGED <<other, flow, selfDraws, returns, hasJoined, canServe, hasServed>>

IsItself == returns = Returns /\ (hasWaited \/ "wait" \notin Safeguards)

Judge ==
    /\ canServe' = (hasJoined \/ IsItself \/ (canServe /\ "staysReady" \in Safeguards))
    /\ hasServed' = (hasServed \/ hasJoined \/ IsItself)
    /\ UNCHANGED <<other, flow, selfDraws, returns, hasWaited, hasJoined>>

Next == Ask \/ ChangePods \/ Wait \/ Judge
Spec == Init /\ [][Next]_vars

OnlyTheFirstServesAlone == (canServe /\ ~hasJoined) => other \in {"none", "broken"}
ReachedSeedLetsIn == (flow = "other" /\ other = "running") => hasJoined
ReadyStaysReady == hasServed => canServe
=============================================================================
