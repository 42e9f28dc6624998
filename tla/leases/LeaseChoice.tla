---------------------------- MODULE LeaseChoice ----------------------------
(* R22.18: which lease the members use for the work of one name.  Members  *)
(* start in the order of their numbers, and all see the same marks.        *)
EXTENDS Naturals

CONSTANTS
    Size,       \* the members that ever start
    Follows,    \* whether a member uses the lease of the oldest member with the same work
    Leaves      \* whether a member leaves a lease that an older member uses for other work

Members == 1..Size
Applications == {1, 2}
Classes == {1, 2}
NoMark == [application |-> 0, class |-> 0, first |-> 0, lease |-> 0]

VARIABLES
    isNamed,    \* whether all classes have the default lease 0; otherwise each has its own
    started,
    mark,
    used        \* the classes that each application has ever had

vars == <<isNamed, started, mark, used>>

Running == {m \in Members : mark[m] # NoMark}
OlderThan(m) == {other \in Running : other < m}
Oldest(among) == CHOOSE m \in among : \A other \in among : m <= other

Init ==
    /\ isNamed \in BOOLEAN /\ started = 0
    /\ mark = [m \in Members |-> NoMark] /\ used = [a \in Applications |-> {}]

Start(a, c) ==
    /\ started < Size /\ started' = started + 1
    /\ mark' = [mark EXCEPT ![started + 1] =
        [application |-> a, class |-> c, first |-> c, lease |-> IF isNamed THEN 0 ELSE c]]
    /\ used' = [used EXCEPT ![a] = @ \cup {c}]
    /\ UNCHANGED isNamed

Stop(m) == m \in Running /\ mark' = [mark EXCEPT ![m] = NoMark] /\ UNCHANGED <<isNamed, started, used>>

SharesClass(m, other) == {mark[m].class, mark[m].first} \cap {mark[other].class, mark[other].first} # {}

(* A member's own application comes first, so that no application uses two leases. *)
SameWork(m) ==
    LET own == {other \in OlderThan(m) : mark[other].application = mark[m].application}
    IN  IF own # {} THEN own ELSE {other \in OlderThan(m) : SharesClass(m, other)}

Chosen(m) ==
    IF SameWork(m) # {}
    THEN LET leader == mark[Oldest(SameWork(m))]
         IN  IF Follows THEN [mark[m] EXCEPT !.first = leader.first, !.lease = leader.lease] ELSE mark[m]
    ELSE IF Leaves /\ \E other \in OlderThan(m) : mark[other].lease = mark[m].lease
         THEN [mark[m] EXCEPT !.lease = mark[m].class]
         ELSE mark[m]

Choose(m) == m \in Running /\ mark' = [mark EXCEPT ![m] = Chosen(m)] /\ UNCHANGED <<isNamed, started, used>>

Next == (\E a \in Applications, c \in Classes : Start(a, c)) \/ \E m \in Members : Stop(m) \/ Choose(m)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
IsSettled == \A m \in Running : Chosen(m) = mark[m]

(* No work is done twice: not by an application whose class has moved, nor by programs that all have one class. *)
SameWorkHasOneLease ==
    IsSettled => \A m \in Running, other \in Running :
        (mark[m].application = mark[other].application \/ \A any \in Running : mark[any].class = mark[m].class)
            => mark[m].lease = mark[other].lease

(* No work is left undone: applications that never had a class in common do not share a lease. *)
OtherWorkHasOtherLease ==
    (IsSettled /\ used[1] \cap used[2] = {}) => \A m \in Running, other \in Running :
        mark[m].application # mark[other].application => mark[m].lease # mark[other].lease
=============================================================================
