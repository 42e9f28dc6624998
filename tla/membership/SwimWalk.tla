------------------------------ MODULE SwimWalk ------------------------------
(***************************************************************************)
(* Random walks through Swim, for clusters and mixtures of faults that are *)
(* too large to explore completely.  Every step is a step of Swim.         *)
(*                                                                         *)
(* TLC draws each step from the enabled actions, and counts an action once *)
(* for each value of a constant that it is quantified over.  Next has one  *)
(* action for all packets but several for each pair of members, so a walk  *)
(* of Next would spend its fuel before any packet arrives.  Here delivery  *)
(* is repeated, so that faults and their consequences alternate.           *)
(***************************************************************************)
EXTENDS SwimRefutable, TLC

Weight == 2 * Cardinality(Node) * Cardinality(Node)

(* The set has one element, so that the packet is drawn once.              *)
DeliverAny == net # {} /\ \E p \in {RandomElement(net)} : Deliver(p) \/ Vanish(p)

WalkNext == Next \/ \E copy \in 1 .. Weight : DeliverAny

Walk == InitJoined /\ [][WalkNext]_vars

(* IncarnationsWereReceived, until an identity can have started twice at   *)
(* incarnation 0: after a restart with a clock behind, or after a member   *)
(* that cannot renew came back (R6.3).                                     *)
IncarnationsOfNewIdentitiesWereReceived ==
    (fuel.backdate = Backdates /\ (Renewable = Node \/ fuel.reuse = Reuses)) => IncarnationsWereReceived
=============================================================================
