----------------------------- MODULE LeaseRuns -----------------------------
(* One scheduled time of a job (R22.6).  The lease has one holder at a     *)
(* time and growing numbers, as Lease shows, and may end at any moment.    *)
(* A run may continue for any time after that, and may still succeed       *)
(* before its cancellation reaches it.                                     *)
EXTENDS LeaseQuorum

CONSTANTS
    Size,           \* the voters are 1 to Size; 1 is the tiebreaker
    Claims,
    Attempts,
    Mortal,         \* the members that may leave or crash
    ChecksToken,    \* whether a run that returns after its cancellation counts as cancelled
    EndsUnheard     \* whether a member may end between its runs before the others have its progress

VARIABLES
    gone,
    progress,
    run,            \* a member's own run
    holder,
    number,
    attempts,
    successes

vars == <<gone, progress, run, holder, number, attempts, successes>>

Voters == 1..Size
Running == Voters \ gone
NotBegun == [number |-> 0, attempt |-> 0, member |-> 0, outcome |-> "none"]
NoRun == [stage |-> "none", entry |-> NotBegun]

(* The report of the latest holder stands, and of its reports the last. *)
Rank(entry) == 100 * entry.number + 10 * entry.attempt + (IF entry.outcome \in {"none", "begun"} THEN 0 ELSE 1)

Later(one, other) == IF Rank(other) > Rank(one) THEN other ELSE one

Init ==
    /\ gone = {}
    /\ progress = [m \in Voters |-> NotBegun]
    /\ run = [m \in Voters |-> NoRun]
    /\ holder = 0 /\ number = 0 /\ attempts = 0 /\ successes = 0

Latest(among) ==
    progress[CHOOSE best \in among : \A v \in among : Rank(progress[v]) <= Rank(progress[best])]

(* A request takes the sender's progress to a quorum, and the replies bring theirs back. *)
AskQuorum(asker, asked) ==
    /\ asker \in asked /\ IsQuorum(Side(Voters, 1), gone, asked)
    /\ progress' = [v \in Voters |->
        IF v = asker THEN Later(progress[v], Latest(asked))
        ELSE IF v \in asked THEN Later(progress[v], progress[asker])
        ELSE progress[v]]

Tell(from, to) ==
    /\ from \in Running /\ to \in Running
    /\ progress' = [progress EXCEPT ![to] = Later(@, progress[from])]
    /\ UNCHANGED <<gone, run, holder, number, attempts, successes>>

Claim(m, granters) ==
    /\ m \in Running /\ granters \subseteq Running
    /\ holder = 0 /\ number < Claims /\ run[m] = NoRun
    /\ AskQuorum(m, granters)
    /\ holder' = m /\ number' = number + 1
    /\ UNCHANGED <<gone, run, attempts, successes>>

Lapse == holder # 0 /\ holder' = 0 /\ UNCHANGED <<gone, progress, run, number, attempts, successes>>

IsDue(last) == last.outcome \in {"none", "cancelled"} \/ (last.outcome = "begun" /\ last.member \in gone)

Announce(m) ==
    /\ m \in Running
    /\ holder = m /\ attempts < Attempts /\ run[m] = NoRun /\ IsDue(progress[m])
    /\ LET next == [number |-> number, attempt |-> progress[m].attempt + 1, member |-> m, outcome |-> "begun"]
       IN  /\ progress' = [progress EXCEPT ![m] = next]
           /\ run' = [run EXCEPT ![m] = [stage |-> "announced", entry |-> next]]
    /\ attempts' = attempts + 1
    /\ UNCHANGED <<gone, holder, number, successes>>

Begin(m, granters) ==
    /\ m \in Running /\ granters \subseteq Running
    /\ holder = m /\ run[m].stage = "announced"
    /\ AskQuorum(m, granters)
    /\ run' = [run EXCEPT ![m].stage = "working"]
    /\ UNCHANGED <<gone, holder, number, attempts, successes>>

End(member, result, isDone) ==
    /\ progress' = [progress EXCEPT ![member] = Later(@, [run[member].entry EXCEPT !.outcome = result])]
    /\ run' = [run EXCEPT ![member] = NoRun]
    /\ successes' = IF isDone THEN successes + 1 ELSE successes
    /\ UNCHANGED <<gone, holder, number, attempts>>

Succeed(m) == m \in Running /\ run[m].stage = "working" /\ End(m, "succeeded", TRUE)

(* A run that fails is like one that is cancelled, and so is one that was announced and never begun. *)
Cancel(m) == m \in Running /\ run[m] # NoRun /\ End(m, "cancelled", FALSE)

(* A loop that checks its token returns normally, with work left. *)
Return(m) ==
    /\ m \in Running /\ holder # m /\ run[m].stage = "working"
    /\ End(m, IF ChecksToken THEN "cancelled" ELSE "succeeded", FALSE)

Go(m) ==
    /\ m \in Running
    /\ EndsUnheard \/ run[m].stage = "working" \/ \A v \in Running : Rank(progress[v]) >= Rank(progress[m])
    /\ gone' = gone \cup {m}
    /\ run' = [run EXCEPT ![m] = NoRun]
    /\ holder' = IF holder = m THEN 0 ELSE holder
    /\ UNCHANGED <<progress, number, attempts, successes>>

Next ==
    \/ \E from \in Voters, to \in Voters : Tell(from, to)
    \/ \E m \in Voters, granters \in SUBSET Voters : Claim(m, granters) \/ Begin(m, granters)
    \/ \E m \in Voters : Announce(m) \/ Succeed(m) \/ Cancel(m) \/ Return(m)
    \/ \E m \in Mortal : Go(m)
    \/ Lapse

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
NoRunSucceedsTwice == successes <= 1

(* While the work is not done and no member is at it, a holder that hears all members repeats the run. *)
NoRunIsLost == (Running # {} /\ successes = 0 /\ \A m \in Running : run[m] = NoRun) => IsDue(Latest(Running))
=============================================================================
