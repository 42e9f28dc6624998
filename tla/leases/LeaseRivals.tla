----------------------------- MODULE LeaseRivals -----------------------------
(* The processes that may hold a lease where a member cannot ask them      *)
(* (R22.5, R22.9, R24.3).  Each operator is a function of Rivals.fs.  `e`  *)
(* is what the member sees.  LeaseMember uses them in the step, and        *)
(* LeaseFounding checks that they prevent a second lease.                  *)
EXTENDS LeaseQuorum

(* Both sides of a partition count the same instances, so at most one side has most of them. *)
AreMostInstances(e, departed, among) == IsQuorum(Side(e.instances, e.oldest), departed, among)

(* A silent member of the job that has never talked to this one may have begun a lease alone. *)
Unmet(e, departed, acquainted) == e.silentCandidates \ (departed \cup acquainted)

(* An instance without the job counts as reached while it is active, unless membership suspects any instance or calls the roll. *)
Reached(e, agreeing) == agreeing \cup (IF e.isCallingRoll \/ e.instances \cap e.suspected # {} THEN {} ELSE e.active)

(* The members whose silence forbids a first electorate. *)
SilentRivals(e, away, known, granting) ==
    Unmet(e, away, known) \cup IF AreMostInstances(e, away, Reached(e, granting)) THEN {} ELSE e.instances \ (Reached(e, granting) \cup away)

(* R24.3: the rows that forbid a new electorate. *)
ShownByWitness(e, listed, absent, familiar) ==
    {row \in e.outOfReach :
        \/ row \in e.older
        \/ IF row \in e.watched \cup listed THEN listed # {} \/ row \in Unmet(e, absent, familiar) ELSE row \in e.heirs}

(* R22.9: a voter that was taken for ended renews its row, and those out of reach may be a quorum of the former voters. *)
IsRevived(e, former) ==
    LET remaining == former \ (e.ended \cup e.left)
    IN  /\ former \cap e.refuted # {}
        /\ remaining \cap (e.refuted \cup e.outOfReach) # {}
        /\ 2 * Cardinality(remaining \cap (e.refuted \cup e.outOfReach)) >= Cardinality(remaining)
=============================================================================
