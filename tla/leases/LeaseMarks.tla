----------------------------- MODULE LeaseMarks -----------------------------
(* The marks of one lease at the witness (R24.7).  The members are on sides *)
(* that cannot reach each other, and have never met.  They may be separate *)
(* clusters, or the sides of a partition.  Each begins and ceases to want  *)
(* the job at any time.  A side has at most one holder, because its voters *)
(* decide that.                                                            *)
EXTENDS Naturals

CONSTANTS
    Size,       \* the members are 1 to Size, and have started in that order
    Safeguards  \* "marks": a row without the mark is no rival; "store": the read follows the member's own mark;
                \* "younger": the marks of younger members count; "return": a former holder needs a read too; "withdraw": the younger gives way;
                \* "linger": the mark of a former holder stays until its successor's is stored

VARIABLES
    far,        \* the members on one side
    wanting,    \* the members that have the job and match its filter
    marked,     \* the members whose mark is in the table
    cleared,    \* the members whose last read has admitted them
    inUse,      \* the members that have held the lease or heard its holder, with their mark in the table
    holders,
    lingering,  \* the members that have held the lease within the last seconds
    former      \* the members that have ever held the lease

vars == <<far, wanting, marked, cleared, inUse, holders, lingering, former>>

Members == 1..Size
On(safeguard) == safeguard \in Safeguards
Near(m) == {other \in Members : (other \in far) = (m \in far)}
OutOfReach(m) == Members \ Near(m)
Older(m) == 1..(m - 1)

Init ==
    /\ far \in SUBSET (Members \ {1})
    /\ wanting = {} /\ marked = {} /\ cleared = {} /\ inUse = {} /\ holders = {} /\ lingering = {} /\ former = {}

(* The rows that keep a member from claiming. *)
Marking(m) ==
    {row \in OutOfReach(m) : IF row \in Older(m) THEN row \in marked \/ ~On("marks") ELSE row \in marked /\ On("younger")}

IsMarkedByOlder(m) == On("withdraw") /\ OutOfReach(m) \cap Older(m) \cap marked # {}

HasHolder(m) == Near(m) \cap holders # {}

MayMark(m) == m \notin marked /\ (m \in lingering \/ (m \in wanting /\ (HasHolder(m) \/ ~IsMarkedByOlder(m))))

MustWithdraw(m) == m \in marked \ (inUse \cup holders) /\ (m \notin wanting \/ (IsMarkedByOlder(m) /\ ~HasHolder(m)))

IsReadAdmitting(m) == m \in wanting /\ (m \in marked \/ ~On("store")) /\ Marking(m) = {}

IsAdmitted(m) == m \in cleared \cup inUse \/ Near(m) \cap lingering # {} \/ (m \in former /\ ~On("return"))

Want(m) ==
    /\ m \notin wanting /\ wanting' = wanting \cup {m}
    /\ UNCHANGED <<far, marked, cleared, inUse, holders, lingering, former>>

(* The mark stays until the lease has been released. *)
Cease(m) ==
    /\ m \in wanting /\ wanting' = wanting \ {m}
    /\ holders' = holders \ {m} /\ inUse' = inUse \ {m} /\ cleared' = cleared \ {m}
    /\ lingering' = lingering \cup ({m} \cap holders)
    /\ UNCHANGED <<far, marked, former>>

(* The time suffices for each member that has claimed meanwhile to store its mark. *)
EndLingering(m) ==
    /\ m \in lingering /\ Near(m) \cap (holders \cup lingering) \subseteq marked
    /\ lingering' = lingering \ {m}
    /\ UNCHANGED <<far, wanting, marked, cleared, inUse, holders, former>>

Mark(m) ==
    /\ MayMark(m) /\ marked' = marked \cup {m}
    /\ UNCHANGED <<far, wanting, cleared, inUse, holders, lingering, former>>

(* Any member but a recent holder may withdraw at any time, as one does that lacks a quorum. *)
Withdraw(m) ==
    /\ m \in marked \ holders /\ (m \notin lingering \/ ~On("linger"))
    /\ marked' = marked \ {m} /\ cleared' = cleared \ {m} /\ inUse' = inUse \ {m}
    /\ UNCHANGED <<far, wanting, holders, lingering, former>>

Read(m) ==
    /\ cleared' = IF IsReadAdmitting(m) THEN cleared \cup {m} ELSE cleared \ {m}
    /\ UNCHANGED <<far, wanting, marked, inUse, holders, lingering, former>>

Claim(m) ==
    /\ m \in wanting /\ ~HasHolder(m) /\ IsAdmitted(m)
    /\ holders' = holders \cup {m} /\ former' = IF On("return") THEN former ELSE former \cup {m}
    /\ UNCHANGED <<far, wanting, marked, cleared, inUse, lingering>>

Hear(m) ==
    /\ m \in wanting \cap marked /\ HasHolder(m) /\ inUse' = inUse \cup {m}
    /\ UNCHANGED <<far, wanting, marked, cleared, holders, lingering, former>>

Next == \E m \in Members : Want(m) \/ Cease(m) \/ EndLingering(m) \/ Mark(m) \/ Withdraw(m) \/ Read(m) \/ Claim(m) \/ Hear(m)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
OneHolder == \A first \in holders : \A second \in holders : first = second

(* While a job is wanted and runs nowhere, some member can take a step towards its lease. *)
NobodyWaitsForGood ==
    (wanting # {} /\ holders \cup lingering = {}) =>
        \E member \in Members : MayMark(member) \/ MustWithdraw(member) \/ IsReadAdmitting(member) \/ member \in cleared \cup inUse
=============================================================================
