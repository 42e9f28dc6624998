---------------------------- MODULE LeaseQuorum ----------------------------
(* How the grants of a request are counted (R22.2).  A side is a set of    *)
(* voters with a tiebreaker; a joint electorate has two.                   *)
EXTENDS Naturals, FiniteSets

Side(members, chosen) == [voters |-> members, tiebreaker |-> chosen, witnessVote |-> 0]

(* R24.2: a side with a witness vote gives a tie only to the member that has won that vote. *)
IsQuorumWith(witnessVotes, side, discounted, granters) ==
    LET counted == side.voters \ discounted
        yes == granters \cap counted
    IN  \/ 2 * Cardinality(yes) > Cardinality(counted)
        \/ 2 * Cardinality(yes) = Cardinality(counted) /\ (IF side.witnessVote = 0 THEN side.tiebreaker \in yes ELSE side.witnessVote \in witnessVotes)
        \/ counted = {}

IsQuorum(plain, absent, consenting) == IsQuorumWith({}, plain, absent, consenting)

(* A lease may rest on a voter that has just gone, so a claim discounts only *)
(* those that are long gone.  It need not wait if all the others grant it,   *)
(* because a rival would be one of them.                                     *)
WinsClaim(claimed, knownGone, longGone, supporters) ==
    \/ IsQuorum(claimed, knownGone \cap longGone, supporters)
    \/ (claimed.voters \ knownGone) \subseteq supporters
=============================================================================
