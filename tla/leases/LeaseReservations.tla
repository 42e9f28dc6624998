------------------------- MODULE LeaseReservations -------------------------
(* The reservations of one lease at the witness (R24.7).  The members are  *)
(* on sides that cannot reach each other, and have never met.  They may be *)
(* separate clusters, or the sides of a partition.  Each begins and ceases *)
(* to want the job at any time.  A side has at most one holder, because    *)
(* its voters decide that.                                                 *)
EXTENDS Naturals

CONSTANTS
    Size,       \* the members are 1 to Size, and have started in that order
    Safeguards  \* "reservations": a row without the reservation is no rival; "store": the read follows the member's own reservation;
                \* "younger": the reservations of younger members count; "return": a former holder needs a read too; "withdraw": the younger gives way;
                \* "linger": the reservation of a former holder stays until its successor's is stored

VARIABLES
    far,        \* the members on one side
    wanting,    \* the members that have the job and match its filter
    reserved,     \* the members whose reservation is in the table
    cleared,    \* the members whose last read has admitted them
    inUse,      \* the members that have held the lease or heard its holder, with their reservation in the table
    holders,
    lingering,  \* the members that have held the lease within the last seconds
    former      \* the members that have ever held the lease

vars == <<far, wanting, reserved, cleared, inUse, holders, lingering, former>>

Members == 1..Size
On(safeguard) == safeguard \in Safeguards
Near(m) == {other \in Members : (other \in far) = (m \in far)}
OutOfReach(m) == Members \ Near(m)
Older(m) == 1..(m - 1)

Init ==
    /\ far \in SUBSET (Members \ {1})
    /\ wanting = {} /\ reserved = {} /\ cleared = {} /\ inUse = {} /\ holders = {} /\ lingering = {} /\ former = {}

(* The rows that keep a member from claiming. *)
Reserving(m) ==
    {row \in OutOfReach(m) : IF row \in Older(m) THEN row \in reserved \/ ~On("reservations") ELSE row \in reserved /\ On("younger")}

IsReservedByOlder(m) == On("withdraw") /\ OutOfReach(m) \cap Older(m) \cap reserved # {}

HasHolder(m) == Near(m) \cap holders # {}

MayReserve(m) == m \notin reserved /\ (m \in lingering \/ (m \in wanting /\ (HasHolder(m) \/ ~IsReservedByOlder(m))))

MustWithdraw(m) == m \in reserved \ (inUse \cup holders) /\ (m \notin wanting \/ (IsReservedByOlder(m) /\ ~HasHolder(m)))

IsReadAdmitting(m) == m \in wanting /\ (m \in reserved \/ ~On("store")) /\ Reserving(m) = {}

IsAdmitted(m) == m \in cleared \cup inUse \/ Near(m) \cap lingering # {} \/ (m \in former /\ ~On("return"))

Want(m) ==
    /\ m \notin wanting /\ wanting' = wanting \cup {m}
    /\ UNCHANGED <<far, reserved, cleared, inUse, holders, lingering, former>>

(* The reservation stays until the lease has been released. *)
Cease(m) ==
    /\ m \in wanting /\ wanting' = wanting \ {m}
    /\ holders' = holders \ {m} /\ inUse' = inUse \ {m} /\ cleared' = cleared \ {m}
    /\ lingering' = lingering \cup ({m} \cap holders)
    /\ UNCHANGED <<far, reserved, former>>

(* The time suffices for each member that has claimed meanwhile to store its reservation. *)
EndLingering(m) ==
    /\ m \in lingering /\ Near(m) \cap (holders \cup lingering) \subseteq reserved
    /\ lingering' = lingering \ {m}
    /\ UNCHANGED <<far, wanting, reserved, cleared, inUse, holders, former>>

Reserve(m) ==
    /\ MayReserve(m) /\ reserved' = reserved \cup {m}
    /\ UNCHANGED <<far, wanting, cleared, inUse, holders, lingering, former>>

(* Any member but a recent holder may withdraw at any time, as one does that lacks a quorum. *)
Withdraw(m) ==
    /\ m \in reserved \ holders /\ (m \notin lingering \/ ~On("linger"))
    /\ reserved' = reserved \ {m} /\ cleared' = cleared \ {m} /\ inUse' = inUse \ {m}
    /\ UNCHANGED <<far, wanting, holders, lingering, former>>

Read(m) ==
    /\ cleared' = IF IsReadAdmitting(m) THEN cleared \cup {m} ELSE cleared \ {m}
    /\ UNCHANGED <<far, wanting, reserved, inUse, holders, lingering, former>>

Claim(m) ==
    /\ m \in wanting /\ ~HasHolder(m) /\ IsAdmitted(m)
    /\ holders' = holders \cup {m} /\ former' = IF On("return") THEN former ELSE former \cup {m}
    /\ UNCHANGED <<far, wanting, reserved, cleared, inUse, lingering>>

Hear(m) ==
    /\ m \in wanting \cap reserved /\ HasHolder(m) /\ inUse' = inUse \cup {m}
    /\ UNCHANGED <<far, wanting, reserved, cleared, holders, lingering, former>>

Next == \E m \in Members : Want(m) \/ Cease(m) \/ EndLingering(m) \/ Reserve(m) \/ Withdraw(m) \/ Read(m) \/ Claim(m) \/ Hear(m)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
OneHolder == \A first \in holders : \A second \in holders : first = second

(* While a job is wanted and runs nowhere, some member can take a step towards its lease. *)
NobodyWaitsForGood ==
    (wanting # {} /\ holders \cup lingering = {}) =>
        \E member \in Members : MayReserve(member) \/ MustWithdraw(member) \/ IsReadAdmitting(member) \/ member \in cleared \cup inUse
=============================================================================
