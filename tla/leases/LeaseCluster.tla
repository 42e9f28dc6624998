---------------------------- MODULE LeaseCluster ----------------------------
(* Members that take the steps of LeaseMember, with clocks that drift,     *)
(* quorums and a changing electorate together.  A call may be late or lost *)
(* in either direction, and the network may be cut.  Members join, stop    *)
(* and crash.  It has far too many states to explore, so walks sample it.  *)
EXTENDS LeaseMember, TLC

CONSTANTS
    Size,        \* the members are 1 to Size
    Founders,    \* those that run at first; the others join later
    Mortal,      \* those that may leave or crash
    Slow,        \* those whose clock misses every tenth tick
    Witnessed,   \* those that have a witness
    Strict,      \* those that have StrictGuarantees
    ClocksAgree, \* whether the time of day puts each claim's number above all earlier ones
    Lies         \* what members may wrongly believe: that another has "ended" or was "removed", or that they may go "alone"

VARIABLES
    members,
    views,       \* what each member sees of its cluster
    started,
    down,
    cut,         \* the members on one side of a partition
    calls,
    clock,
    lastNumber,  \* of the latest holder
    hasNumberFallen,
    latest       \* the last step that a member has taken, for LeaseEmit

world == <<started, down, cut, clock>>
vars == <<members, views, world, calls, lastNumber, hasNumberFallen, latest>>

Members == 1..Size
Running == started \ down
Reaches(one, other) == one \in Running /\ other \in Running /\ (one \in cut <=> other \in cut)

NewView(m, others) ==
    [me |-> m, hasJoined |-> TRUE, isCallingRoll |-> FALSE, timeOfDay |-> 1, candidates |-> others, active |-> others, left |-> {}, ended |-> {},
     heard |-> {}, rejected |-> {}, removed |-> {}, strangers |-> {}, nameless |-> {}, superseded |-> {},
     isStrict |-> m \in Strict, strict |-> Strict, witnessed |-> Witnessed, openWitnessVote |-> 0, wonWitnessVotes |-> {},
     instances |-> others, oldest |-> IF 1 \in others THEN 1 ELSE m, suspected |-> {}, silentCandidates |-> {}, watched |-> {}, hasUnmetSeeds |-> FALSE,
     outOfReach |-> {}, isWitnessUndecided |-> FALSE, older |-> 1..(m - 1), heirs |-> {}, refuted |-> {}]

Init ==
    /\ members = [m \in Members |-> [NewMember(m) EXCEPT !.jobs = 1]]
    /\ views = [m \in Members |-> NewView(m, IF m \in Founders THEN Founders ELSE {m})]
    /\ started = Founders /\ down = {} /\ cut = {} /\ calls = {} /\ clock = 0
    /\ lastNumber = 0 /\ hasNumberFallen = FALSE
    /\ latest = [op |-> "none"]

-----------------------------------------------------------------------------
(* The steps of a member, and the calls that they make *)
Call(m, other, sent) == [from |-> m, to |-> other, request |-> sent, lasted |-> 0, isAnswered |-> FALSE, reply |-> NoReply]

Renewals(s) == {Call(s.me, other, s.tenure.renewal) : other \in s.tenure.peers \ {s.me}}

NewCalls(earlier, later) ==
    (UNION {{Call(later.me, other, ask.request) : other \in ask.to} : ask \in later.asks}) \cup (Renewals(later) \ Renewals(earlier))

(* `Kept` gives the earlier calls that remain, from the member's reply. *)
Take(m, view, input, op, given, Kept(_)) ==
    \E after \in {Step(members[m], view, input, op, given)} :
        LET isNewHolder == after.role = "holding" /\ after.tenure.number # members[m].tenure.number
        IN  /\ members' = [members EXCEPT ![m] = after]
            /\ views' = [views EXCEPT ![m] = view]
            /\ calls' = Kept(after.reply) \cup NewCalls(members[m], after)
            /\ lastNumber' = IF isNewHolder THEN after.tenure.number ELSE lastNumber
            /\ hasNumberFallen' = (hasNumberFallen \/ (isNewHolder /\ after.tenure.number <= lastNumber))
            /\ latest' = [op |-> op, argument |-> given, input |-> input, view |-> view, before |-> members[m], after |-> after]
            /\ UNCHANGED world

Happen(m, op, given) == Take(m, views[m], NoInput, op, given, LAMBDA unused : calls)

Arrive(c) ==
    /\ ~c.isAnswered /\ Reaches(c.from, c.to)
    /\ Take(c.to, views[c.to], NoInput, "Request", [from |-> c.from, request |-> c.request],
            LAMBDA answer : (calls \ {c}) \cup {[c EXCEPT !.isAnswered = TRUE, !.reply = answer]})

ClaimOf(c) == IF c.request.kind = "claim" THEN c.request.number ELSE 0

End(c, op, given) == Take(c.from, views[c.from], NoInput, op, given, LAMBDA unused : calls \ {c})

Return(c) ==
    /\ c.isAnswered /\ c.from \in Running /\ (c.from \in cut <=> c.to \in cut)
    /\ IF c.request.kind = "renew"
       THEN End(c, "Renewed", [from |-> c.to, request |-> c.request, lasted |-> c.lasted, reply |-> c.reply])
       ELSE End(c, "Reply", [from |-> c.to, number |-> ClaimOf(c), reply |-> c.reply])

Fail(c) == c.from \in Running /\ End(c, "Silence", [from |-> c.to, number |-> ClaimOf(c)])

(* The transport repeats the renewals, and the holder its own grant. *)
Beat(m) ==
    /\ members[m].role = "holding" /\ \E g \in members[m].tenure.grants : g.from = m /\ g.age > 0
    /\ Take(m, views[m], [NoInput EXCEPT !.repeated = {[from |-> m, ago |-> 0, lasted |-> 0]}], "Tick", 0,
            LAMBDA unused : calls \cup Renewals(members[m]))

(* A poll spreads the news. *)
Poll(m, other) ==
    /\ other # m /\ members[m].role = "waiting" /\ ~IsBound(members[m])
    /\ Take(m, views[m], NoInput, "Tick", 0, LAMBDA unused : calls \cup {Call(m, other, Request(members[m], "poll", 0))})

(* R22.2: unless it is strict, a member that may have been replaced discounts no voters.  LeaseElectorate shows how it knows. *)
MayDiscount(s) ==
    \/ s.me \in Strict \/ VotersOf(s) \cap Gone(s) = {}
    \/ \A other \in Running : ~IsNewer(members[other].electorate.version, s.electorate.version)

(* R24.3: a member with a witness sees the rows of the others that have one.  Members start in the order of their numbers. *)
WithRows(m, view) ==
    LET unreached == IF m \in Witnessed THEN (Running \cap Witnessed) \ (view.active \cup view.left) ELSE {}
    IN  [view EXCEPT !.outOfReach = unreached, !.heirs = unreached]

(* R22.7: a founder with a partial view is safe if all members have a witness.  LeaseFounding shows what holds without one. *)
IsSafeToFound(willing) == Running \subseteq willing \/ Members \subseteq Witnessed

GroundsOf(s, view, willing) ==
    IF ClaimHasQuorum(s, willing, 0) THEN (IF MayDiscount(s) THEN "quorum" ELSE "none")
    ELSE IF MayBegin(s, view, willing) THEN (IF IsSafeToFound(willing) THEN "noVoters" ELSE "none")
    ELSE IF MayInherit(s, view, willing) THEN (IF MayDiscount(s) THEN "noVoters" ELSE "none")
    ELSE IF "alone" \in Lies /\ view.removed \cap willing = {} /\ view.removed \cap VotersOf(s) = {} /\ s.electorate.new.tiebreaker \notin view.candidates \ willing THEN "alone"
    ELSE "none"

Highest == CHOOSE n \in {members[v].highest : v \in Members} : \A v \in Members : members[v].highest <= n

(* A poll binds no one, so a claim may follow whatever the others would now answer. *)
Compete(m) ==
    LET view == [WithRows(m, views[m]) EXCEPT !.timeOfDay = IF ClocksAgree THEN Highest + 2 ELSE 1]
    IN  \E s \in {BeforeClaims(members[m], view)} :
        \E willing \in {Addressees(s, view), {other \in Addressees(s, view) : Reaches(m, other)}} :
        \E choice \in {[grounds |-> GroundsOf(s, view, willing), willing |-> willing]} :
            /\ members[m].role = "waiting" /\ MayClaim(s, view, choice)
            /\ Take(m, view, [NoInput EXCEPT !.early = choice], "Tick", 0, LAMBDA unused : calls)

Work(m) ==
    \/ members[m].role = "holding" /\ members[m].runs = 0 /\ Happen(m, "RunBegins", members[m].tenure.number)
    \/ members[m].runs > 0 /\ Happen(m, "RunEnded", 0)
    \/ members[m].role = "holding" /\ Happen(m, "Reported", Version(members[m].tenure.number, members[m].progress.count + 1))

Quit(m) ==
    \/ \E s \in {BeforeClaims(members[m], views[m])} : Successors(s, views[m]) # {} /\ Happen(m, "Yield", 0)
    \/ \E other \in members[m].tenure.peers : Happen(m, "Move", other)
    \/ Happen(m, IF members[m].jobs = 0 THEN "JobAdded" ELSE "JobRemoved", 0)

-----------------------------------------------------------------------------
(* What members see.  Membership may miss anyone across a cut, and the news of an end may come at any time. *)
See(m, view) == view # views[m] /\ Take(m, view, NoInput, "Tick", 0, LAMBDA unused : calls)

Without(view, leaver) == [view EXCEPT !.left = @ \cup {leaver}, !.active = @ \ {leaver}, !.candidates = @ \ {leaver}]

(* R22.5: an instance that was active and is no longer counts as silent, unless it has left. *)
WithActive(view, now) ==
    LET silent == ((view.watched \cup view.active) \ now) \ (view.left \cup view.ended)
        all == now \cup silent
    IN  [view EXCEPT !.active = now, !.candidates = now, !.watched = silent, !.silentCandidates = silent,
                     !.instances = all, !.oldest = IF all = {} THEN 0 ELSE CHOOSE first \in all : \A later \in all : first <= later]

Notice(m) ==
    \/ \E present \in {Running, {other \in Running : Reaches(m, other)}} : See(m, WithActive(views[m], present \ views[m].left))
    \/ \E other \in down : See(m, [views[m] EXCEPT !.ended = @ \cup {other}])
    \/ \E other \in down : members[other].jobs = 0 /\ See(m, [views[m] EXCEPT !.left = @ \cup {other}])
    \/ \E other \in Members : other \in views[other].left /\ See(m, Without(views[m], other))

(* R25.2: a strict member may leave the cluster during its run, and the others may learn that first from membership. *)
Leave(m) == m \in Strict \cap Mortal /\ lastNumber > 0 /\ See(m, Without(views[m], m))

(* The filter no longer chooses a member. *)
Filter(m) == \E other \in views[m].candidates : See(m, [views[m] EXCEPT !.candidates = @ \ {other}])

(* R24.2: the witness gives each vote once, which LeaseWitness shows.  The votes of a member are 100 times its number, and those that follow. *)
Decided == UNION {views[other].wonWitnessVotes : other \in Members}

NextWitnessVote(m) == 100 * m + Cardinality({witnessVote \in Decided : witnessVote \div 100 = m})

Consult(m) ==
    /\ m \in Witnessed
    /\ \/ \E witnessVote \in {NextWitnessVote(m), 0} : See(m, [views[m] EXCEPT !.openWitnessVote = witnessVote])
       \/ \E side \in Sides(members[m]) :
            /\ side.witnessVote \notin Decided \cup {0} /\ \E other \in side.voters : ~Reaches(m, other)
            /\ See(m, [views[m] EXCEPT !.wonWitnessVotes = @ \cup {side.witnessVote}])

(* R20.11: a firewall forges the signs of an end, and later lets a packet of that process through. *)
Err(m) ==
    \E other \in Running \ {m} :
        \/ "ended" \in Lies /\ See(m, [views[m] EXCEPT !.ended = @ \cup {other}, !.heard = @ \ {other}])
        \/ "ended" \in Lies /\ See(m, [views[m] EXCEPT !.rejected = IF other \in @ THEN @ \ {other} ELSE @ \cup {other}])
        \/ other \in Named(members[m].ended) /\ See(m, [views[m] EXCEPT !.ended = @ \ {other}, !.heard = @ \cup {other}])
        \/ other \in members[m].formerVoters /\ "ended" \in Lies
           /\ See(m, [views[m] EXCEPT !.ended = @ \ {other}, !.refuted = IF other \in @ THEN @ \ {other} ELSE @ \cup {other}])
        \/ "removed" \in Lies /\ See(m, [views[m] EXCEPT !.removed = @ \cup {other}])

-----------------------------------------------------------------------------
(* The world *)
Measured(m, ticks) == IF m \in Slow THEN ticks - (((clock % 10) + ticks) \div 10) ELSE ticks

Pass(ticks) ==
    /\ clock' = clock + ticks
    /\ members' = [m \in Members |-> Aged(members[m], Measured(m, ticks), 0)]
    /\ calls' = {[c EXCEPT !.lasted = Older(@, Measured(c.from, ticks))] :
                    c \in {open \in calls : open.lasted < 2 * PromiseTime /\ (open.from \in Running \/ ~open.isAnswered)}}
    /\ latest' = [op |-> "none"]
    /\ UNCHANGED <<views, started, down, cut, lastNumber, hasNumberFallen>>

Upset(nowStarted, nowDown, nowCut) ==
    /\ started' = nowStarted /\ down' = nowDown /\ cut' = nowCut
    /\ latest' = [op |-> "none"]
    /\ UNCHANGED <<members, views, calls, clock, lastNumber, hasNumberFallen>>

Disturb ==
    \/ \E m \in Members \ started : 1..(m - 1) \subseteq started /\ \E side \in {cut, cut \cup {m}} : Upset(started \cup {m}, down, side)
    \/ \E m \in Mortal \cap Running : lastNumber > 0 /\ Upset(started, down \cup {m}, cut)
    \/ \E m \in Running : lastNumber > 0 /\ Upset(started, down, cut \cup {m})
    \/ cut # {} /\ Upset(started, down, {})

CallMoves == \E c \in calls : Arrive(c) \/ Return(c)
CallFails == \E c \in calls : Fail(c)
MemberBeats == \E m \in Running : Beat(m)
MemberCompetes == \E m \in Running : Compete(m)
MemberNotices == \E m \in Running : Notice(m)
MemberErrs == \E m \in Running : Err(m)
MemberConsults == \E m \in Running : Consult(m)
MemberPolls == \E m \in Running, other \in Running : Poll(m, other)
MemberWorks == \E m \in Running : Work(m)
MemberWithdraws == \E m \in Running : Quit(m) \/ Filter(m) \/ Leave(m)

(* A walk takes each action equally often, and each value of `weight` is an action.  With equal weights, hardly a claim would be won. *)
Next ==
    \/ \E weight \in 1..40 : CallMoves
    \/ \E weight \in 1..2 : CallFails
    \/ \E weight \in 1..6 : MemberBeats
    \/ \E weight \in 1..5 : MemberCompetes
    \/ \E weight \in 1..3 : MemberNotices
    \/ \E weight \in 1..2 : MemberErrs
    \/ \E weight \in 1..2 : MemberConsults
    \/ MemberPolls \/ MemberWorks \/ MemberWithdraws
    \/ \E ticks \in {1, 2, 3, LeaseTime \div 2, LeaseTime - 3} : Pass(ticks)
    \/ \E weight \in 1..2 : Disturb

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* A holder that is paused counts until its lease has run out, although it takes no step. *)
Holders == {m \in Running : members[m].role = "holding" /\ ~HasRunOut(members[m])}

AtMostOneHolds == Cardinality(Holders) <= 1

(* A walk seldom gets from a grant that lasts too long to a second holder, so it checks each grant. *)
GrantsRestOnPromises ==
    \A m \in Holders : \A g \in members[m].tenure.grants :
        (g.from \in Running /\ members[g.from].promise.to = m) => g.left <= members[g.from].promise.left

NumbersGrow == ~hasNumberFallen
=============================================================================
