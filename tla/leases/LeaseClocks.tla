---------------------------- MODULE LeaseClocks ----------------------------
(* The times of a lease (R22.1, R22.5, R22.7): a holder whose clock is     *)
(* slow against that of the others, and faults.  A tick is the time        *)
(* between two renewals.  The others are one voter, which is a quorum for  *)
(* a successor unless the holder is one by itself.                         *)
EXTENDS Naturals

CONSTANTS
    LeaseTime,
    MaxPartitionTime,
    Drift,          \* the holder's clock misses at most one of so many ticks
    Fault,          \* "partition", or "pause" of the holder's process or machine
    Faults,
    FaultTime,      \* the greatest length of all together
    HolderIsQuorum

VARIABLES
    lease,          \* the ticks that are left of it, by the holder's clock
    isRunning,
    request,        \* the open renewal, and the ticks that are left of the lease that it would give
    isRenewed,      \* in this tick
    promise,        \* the ticks that are left of it
    silence,        \* the ticks since the others have heard the holder
    hasSuccessor,
    fault,
    steadyTicks     \* since the holder's clock has missed one

vars == <<lease, isRunning, request, isRenewed, promise, silence, hasSuccessor, fault, steadyTicks>>

PromiseTime == LeaseTime + (LeaseTime \div 4)
NoRequest == [stage |-> "none", left |-> 0]
Less(ticks, passed) == IF ticks > passed THEN ticks - passed ELSE 0
UpTo(count, limit) == IF count < limit THEN count ELSE limit

IsFaulty == fault.isOn
IsPaused == IsFaulty /\ Fault = "pause"

Init ==
    /\ lease = LeaseTime /\ isRunning = TRUE /\ request = NoRequest /\ isRenewed = TRUE
    /\ promise = PromiseTime /\ silence = 0 /\ hasSuccessor = FALSE
    /\ fault = [isOn |-> FALSE, count |-> 0, ticks |-> 0]
    /\ steadyTicks = Drift

SendRenewal ==
    /\ ~IsPaused /\ lease > 0 /\ request = NoRequest /\ ~isRenewed
    /\ request' = [stage |-> "sent", left |-> LeaseTime]
    /\ UNCHANGED <<lease, isRunning, isRenewed, promise, silence, hasSuccessor, fault, steadyTicks>>

GrantRenewal ==
    /\ request.stage = "sent" /\ (IsPaused \/ ~IsFaulty) /\ ~hasSuccessor
    /\ request' = [request EXCEPT !.stage = "granted"]
    /\ promise' = PromiseTime
    /\ silence' = 0
    /\ UNCHANGED <<lease, isRunning, isRenewed, hasSuccessor, fault, steadyTicks>>

CountGrants ==
    /\ ~IsPaused /\ lease > 0 /\ request # NoRequest
    /\ IF IsFaulty THEN HolderIsQuorum ELSE request.stage = "granted"
    /\ lease' = request.left
    /\ request' = NoRequest
    /\ isRenewed' = (request.left = LeaseTime)
    /\ UNCHANGED <<isRunning, promise, silence, hasSuccessor, fault, steadyTicks>>

(* The second case is the last survivor (R22.5). *)
Succeed ==
    /\ ~hasSuccessor
    /\ \/ ~HolderIsQuorum /\ promise = 0
       \/ silence >= MaxPartitionTime
    /\ hasSuccessor' = TRUE
    /\ UNCHANGED <<lease, isRunning, request, isRenewed, promise, silence, fault, steadyTicks>>

BeginOrEndFault ==
    /\ IsFaulty \/ fault.count < Faults
    /\ fault' = [fault EXCEPT !.isOn = ~IsFaulty, !.count = IF IsFaulty THEN @ ELSE @ + 1]
    /\ UNCHANGED <<lease, isRunning, request, isRenewed, promise, silence, hasSuccessor, steadyTicks>>

(* A holder renews in each tick in which it can.  A cancelled run takes one tick to end. *)
Tick(measured) ==
    /\ isRenewed \/ lease = 0 \/ IsPaused \/ (IsFaulty /\ ~HolderIsQuorum)
    /\ IsFaulty => fault.ticks < FaultTime
    /\ measured = 0 => steadyTicks + 1 >= Drift
    /\ steadyTicks' = IF measured = 0 THEN 0 ELSE UpTo(steadyTicks + 1, Drift)
    /\ lease' = Less(lease, measured)
    /\ request' = [request EXCEPT !.left = Less(@, measured)]
    /\ isRunning' = (isRunning /\ (lease > 0 \/ IsPaused))
    /\ isRenewed' = FALSE
    /\ promise' = Less(promise, 1)
    /\ silence' = UpTo(silence + 1, MaxPartitionTime)
    /\ fault' = IF IsFaulty THEN [fault EXCEPT !.ticks = @ + 1] ELSE fault
    /\ UNCHANGED hasSuccessor

Next == SendRenewal \/ GrantRenewal \/ CountGrants \/ Succeed \/ BeginOrEndFault \/ Tick(0) \/ Tick(1)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
LeasesDoNotOverlap == hasSuccessor => lease = 0

RunsDoNotOverlap == hasSuccessor => ~isRunning

(* The fault may begin just before a renewal, which costs one tick. *)
ShortFaultCancelsNothing == fault.ticks + 1 < LeaseTime => lease > 0
=============================================================================
