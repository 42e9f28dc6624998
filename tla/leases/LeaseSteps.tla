----------------------------- MODULE LeaseSteps -----------------------------
(* What the specification promises of each single step of a member in      *)
(* LeaseCluster.  A walk seldom gets from a broken rule to a second holder, *)
(* so these properties judge the step itself.  They use no operator of     *)
(* LeaseVoter or LeaseMember that decides anything.                        *)
EXTENDS LeaseCluster, Integers

Stepped(holds) == latest.op # "none" => holds
Before == latest.before
After == latest.after
View == latest.view
Given == latest.argument
Me == After.me

Who(marks) == {mark.who : mark \in marks}
Listed(s) == s.electorate.new.voters \cup s.electorate.old.voters
Departed(s) == Who(s.left) \cup Who(s.ended)
IsAbove(one, other) == 1000 * one.number + one.count > 1000 * other.number + other.count
Holds(s) == s.role = "holding"
KeepsHolding == Holds(Before) /\ Holds(After) /\ After.tenure.number = Before.tenure.number

HasNews == latest.op \in {"Request", "Reply", "Renewed"}
News == IF latest.op = "Request" THEN Given.request.news ELSE Given.reply.news
Doubted == View.ended \cup View.removed \cup (IF HasNews THEN News.ended ELSE {})
Sent(kind) == {ask \in After.asks : ask.request.kind = kind}

(* R22.2, R24.2 *)
IsMajority(s, side, among) ==
    LET counted == side.voters \ Departed(s)
        margin == Cardinality(counted \cap among) - Cardinality(counted \ among)
        winsTie == IF side.witnessVote = 0 THEN side.tiebreaker \in counted \cap among ELSE side.witnessVote \in s.wonWitnessVotes
    IN  counted \subseteq among \/ (s.me \in side.voters /\ (margin > 0 \/ (margin = 0 /\ winsTie)))

AreQuorum(s, among) == IsMajority(s, s.electorate.new, among) /\ IsMajority(s, s.electorate.old, among)

-----------------------------------------------------------------------------
(* A member has a claim only while it claims, and a tenure only until its run has ended. *)
RolesAgreeWithTheState ==
    Stepped(/\ (After.role = "claiming") <=> (After.claim.number > 0)
            /\ (After.role \in {"holding", "ending"}) <=> (After.tenure.number > 0)
            /\ After.role = "ending" => After.runs > 0 \/ After.tenure.number # Before.tenure.number
            /\ After.role = "claiming" => After.claim.answered # After.claim.asked
            /\ After.claim.granted \subseteq After.claim.answered
            /\ ~Holds(After) => After.tenure.peers = {})

(* R22.4: numbers and versions never fall, and a member keeps the highest that it hears. *)
NewsIsKept ==
    Stepped(/\ After.highest >= Before.highest /\ After.highest >= After.highestGranted
            /\ After.highestGranted >= Before.highestGranted /\ After.highestGranted >= After.promise.number
            /\ After.released >= Before.released
            /\ ~IsAbove(Before.electorate.version, After.electorate.version) /\ ~IsAbove(Before.progress, After.progress)
            /\ After.electorate.version = Before.electorate.version => After.electorate = Before.electorate
            /\ HasNews => /\ ~IsAbove(News.electorate.version, After.electorate.version)
                          /\ ~IsAbove(News.progress, After.progress)
                          /\ (Given.from \in After.stopping) <=> (News.isStopping /\ Given.from \in View.candidates)
            /\ ~HasNews => After.stopping \ {Me} = (Before.stopping \cap View.candidates) \ {Me}
            /\ latest.op = "Request" => After.highest >= Given.request.number /\ After.released >= Given.request.released)

(* R22.2, R22.9, R25.1, R25.2: a member marks the voters that it learns to be gone, and nobody without a reason. *)
DeparturesAreBelieved ==
    Stepped(LET toldLeft == IF HasNews THEN News.left \ {Me} ELSE {}
                toldEnded == IF HasNews THEN News.ended ELSE {}
                voters == Listed(Before) \cap Listed(After)
            IN  /\ Who(After.left) \subseteq Who(Before.left) \cup View.left \cup toldLeft
                /\ Who(After.ended) \subseteq (Who(Before.ended) \cup View.ended \cup toldEnded) \ (View.heard \cup {Me})
                /\ voters \cap (Who(Before.left) \cup toldLeft) \subseteq Who(After.left)
                /\ \A mark \in After.left : mark \in Before.left \/ (mark.age = 0 /\ (mark.who \in voters => mark.who \notin Who(Before.left)))
                /\ \A mark \in After.ended : mark \in Before.ended \/ (mark.age = 0 /\ (mark.who \in voters => mark.who \notin Who(Before.ended)))
                /\ IF View.isStrict
                   THEN /\ After.ended = {}
                        /\ (Who(After.left) \ Who(Before.left)) \ (toldLeft \cup {Me}) # {} => Holds(Before) \/ Holds(After)
                        /\ Me \in Who(After.left) \ Who(Before.left) => After.runs = 0 /\ Sent("release") # {}
                        /\ (Me \in View.left \cap voters /\ After.runs = 0) => Me \in Who(After.left)
                        /\ KeepsHolding => (voters \cap View.left) \ {Me} \subseteq Who(After.left) \/ Before.tenure.left = 0
                   ELSE /\ voters \cap View.left \subseteq Who(After.left)
                        /\ (voters \cap (Who(Before.ended) \cup View.ended \cup toldEnded)) \ (View.heard \cup {Me}) \subseteq Who(After.ended))

(* R22.1, R22.4: a grant binds the voter for the whole promise time. *)
GrantsBind ==
    Stepped((latest.op = "Request" /\ After.reply.isGranted /\ Given.request.kind \in {"claim", "renew"}) =>
                /\ After.promise = [to |-> Given.from, number |-> Given.request.number, left |-> PromiseTime]
                /\ After.heard = IF Given.request.kind = "renew" THEN Given.from ELSE Before.heard)

(* R22.1 to R22.4: a voter grants exactly what no rule forbids.  A step may also end a claim or a lease first, and a promise *)
(* to a holder that has ended lasts a moment longer, so those cases are left open.                                        *)
RefusalsHaveAReason ==
    Stepped((latest.op = "Request" /\ Before.role = "waiting" /\ Before.promise.to \notin Departed(After) /\ View.heard = {}) =>
                LET asked == Given.request
                    isBound == Before.promise.left > 0 /\ Before.promise.to # Given.from /\ Before.promise.number # asked.released
                    isForbidden ==
                        \/ isBound \/ Me \in Departed(After)
                        \/ asked.kind = "claim" /\ asked.number <= Before.highestGranted
                        \/ asked.kind = "renew" /\ (IsAbove(Before.electorate.version, asked.news.electorate.version) \/ asked.number = After.released)
                IN  Before.promise.to \notin Who(Before.ended) \cup News.ended \cup View.ended => (After.reply.isGranted <=> ~isForbidden))

(* R22.1: a release ends the promise to its sender, and only a release or a grant changes a waiting member's promise. *)
ReleasesEndPromises ==
    Stepped((Before.role = "waiting" /\ latest.input.early.grounds = "none" /\ View.heard = {}) =>
                LET asked == Given.request
                    isReleased == \/ Before.promise.number = asked.released
                                  \/ asked.kind = "release" /\ Before.promise.to = Given.from /\ Before.promise.number <= asked.number
                IN  CASE latest.op # "Request" -> Sent("release") # {} \/ After.promise = Before.promise
                      [] After.reply.isGranted /\ asked.kind \in {"claim", "renew"} -> TRUE
                      [] OTHER -> After.promise = IF isReleased THEN [to |-> 0, number |-> 0, left |-> 0] ELSE Before.promise)

(* R22.1, R22.4: a claim or a lease that is over is released to all voters, and never during a run. *)
WhatEndsIsReleased ==
    Stepped(LET number == Before.claim.number + Before.tenure.number
                isOver == number > 0 /\ number \notin {After.claim.number, After.tenure.number}
                releases == {ask \in Sent("release") : ask.request.number = number}
            IN  /\ isOver => After.runs = 0 /\ (Before.tenure.number > 0 => After.released >= number)
                /\ isOver => (Listed(Before) \cap Listed(After)) \ (Who(After.ended) \cup {Me}) \subseteq UNION {ask.to : ask \in releases}
                /\ \A ask \in After.asks : Me \notin ask.to /\ ask.to # {})

(* R22.1: a lease lasts exactly as long as the grants of some quorum. *)
LeasesLastWithTheirGrants ==
    Stepped(Holds(After) =>
                LET Lasting(ticks) == {g.from : g \in {each \in After.tenure.grants : each.left >= ticks}}
                IN  /\ After.tenure.left > 0 \/ Listed(After) = {Me}
                    /\ After.tenure.left <= LeaseTime
                    /\ (latest.op = "Renewed" /\ Given.reply.isGranted /\ Given.request.number = After.tenure.number) =>
                        /\ Given.from \in After.tenure.peers \ Doubted =>
                            \E g \in After.tenure.grants : g.from = Given.from /\ g.age = 0 /\ g.left \in {0, LeaseTime - Given.lasted}
                        /\ ~AreQuorum(After, Lasting(After.tenure.left + 1)) \/ After.electorate # Before.electorate
                    /\ (KeepsHolding /\ After.tenure.left > Before.tenure.left /\ After.electorate = Before.electorate) =>
                        AreQuorum(After, Lasting(After.tenure.left)))

(* R22.11: the transport repeats the holder's present renewal to each voter and each member with the job. *)
RenewalsAreCurrent ==
    Stepped((Holds(After) /\ ~After.tenure.isYielding) =>
                LET renewal == After.tenure.renewal
                IN  /\ After.tenure.peers = {Me} \cup ((Listed(After) \cup View.candidates) \ Who(After.ended))
                    /\ renewal.number = After.tenure.number /\ After.electorate.version.number = After.tenure.number
                    /\ renewal.news.electorate = After.electorate /\ renewal.news.progress = After.progress
                    /\ ~renewal.news.isStopping /\ After.jobs > 0 /\ Me \in View.candidates
                    /\ \A g \in After.tenure.grants : g.from \in After.tenure.peers
                    /\ \A g, h \in After.tenure.grants : g.from = h.from => g = h)

(* R22.1, R22.3, R22.4, R22.9, R22.13 *)
LeasesEndWithCause ==
    Stepped((Holds(Before) /\ ~KeepsHolding) =>
                \/ Before.tenure.left = 0 /\ Listed(Before) # {Me}
                \/ Before.tenure.isYielding \/ After.jobs = 0 \/ Me \notin View.candidates \/ latest.op = "Yield"
                \/ latest.op = "Move" /\ Before.runs = 0 /\ Given \in (Listed(After) \cap View.candidates) \ (Departed(After) \cup After.stopping \cup {Me})
                \/ HasNews /\ IsAbove(News.electorate.version, Before.electorate.version)
                \/ latest.op = "Request" /\ Before.tenure.number \in {Given.request.number, Given.request.released}
                \/ View.heard \cup View.rejected \cup View.refuted # {})

(* R22.13: a move between runs to a voter that answers ends the lease, at least while all voters answer. *)
MovesEndTheLease ==
    Stepped((latest.op = "Move" /\ KeepsHolding /\ After.runs = 0 /\ ~After.tenure.isYielding /\ After.electorate = Before.electorate) =>
                LET able == {g.from : g \in {each \in After.tenure.grants : each.age < 3 * Second /\ ~each.isOfStopping}}
                IN  ~(/\ After.electorate.old.voters = {} /\ Listed(After) \subseteq able /\ Departed(After) = {}
                      /\ Given \in (Listed(After) \cap View.candidates) \ (After.stopping \cup {Me})))

(* R22.3: a holder adds only members that have granted, and drops none that answers and has the job. *)
ElectoratesChangeWithCause ==
    Stepped((KeepsHolding /\ After.electorate # Before.electorate) =>
                LET grants == After.tenure.grants
                    staying == {g.from : g \in {each \in grants : each.age < 3 * Second /\ ~each.isOfStopping}} \cap View.candidates
                IN  /\ After.electorate.new # Before.electorate.new => After.electorate.new.tiebreaker = Me
                    /\ After.electorate.new.voters \ Listed(Before) \subseteq staying \cup {Me}
                    /\ (Before.electorate.new.voters \cap staying) \ (Departed(After) \cup After.stopping) \subseteq After.electorate.new.voters
                    /\ After.electorate.version.count = Before.electorate.version.count + 1 =>
                        IF Before.electorate.old.voters = {} THEN After.electorate.old = Before.electorate.new
                        ELSE After.electorate.new = Before.electorate.new /\ After.electorate.old.voters = {})

(* R22.2, R22.4: a claim has a new number, and is won only in time and with the grants of a quorum. *)
ClaimsAreWonFairly ==
    Stepped(/\ \A ask \in Sent("claim") : ask.request.number > Before.highest /\ ask.request.number >= View.timeOfDay
            /\ Sent("claim") # {} => Before.jobs > 0 /\ Me \in View.candidates
            /\ (Before.role = "claiming" /\ After.tenure.number = Before.claim.number) =>
                LET granted == Before.claim.granted \cup (IF latest.op = "Reply" /\ Given.reply.isGranted /\ Given.number = Before.claim.number THEN {Given.from} ELSE {})
                IN  /\ 2 * Before.claim.lasted < PromiseTime - LeaseTime
                    /\ IF Before.claim.first.voters # {} THEN Before.claim.asked \subseteq granted
                       ELSE AreQuorum([After EXCEPT !.electorate = Before.electorate], granted))

(* R22.9: a member keeps a promise that an end has cut short, and is bound by it again when it hears that holder. *)
RevivedHoldersBindAgain ==
    Stepped(LET cutShort == Before.cutShort
                isRevived == cutShort.left > 0 /\ cutShort.to \in Who(Before.ended) \cap View.heard
                isReplaced == Before.promise.left > 0 /\ After.promise.to \notin {0, Before.promise.to}
            IN  /\ (isRevived /\ latest.op = "Tick") => After.promise = cutShort /\ ~Holds(After)
                /\ (~isRevived /\ isReplaced /\ Before.promise.to \in Who(After.ended) /\ Before.promise.number # After.released) =>
                    After.cutShort = Before.promise
                /\ After.cutShort.left > 0 => After.cutShort \in {cutShort, Before.promise}
                /\ (After.cutShort # cutShort /\ After.cutShort.left > 0) => After.cutShort.to # After.promise.to)

(* R22.9: a member with a witness remembers the voters before an end.  It neither holds nor claims while one that it took *)
(* for ended renews its row, and those beyond its reach are half of the remaining ones.                                 *)
RenewedRowsStopALease ==
    Stepped(LET newlyEnded == (Who(After.ended) \ Who(Before.ended)) \cap Listed(Before)
                remaining == After.formerVoters \ (View.ended \cup View.left)
                beyond == remaining \cap (View.refuted \cup View.outOfReach)
                isRefuted == After.formerVoters \cap View.refuted # {} /\ beyond # {} /\ Cardinality(beyond) >= Cardinality(remaining \ beyond)
            IN  /\ ~HasNews =>
                    After.formerVoters = IF Me \in View.witnessed /\ newlyEnded # {} /\ Listed(Before) \ Before.formerVoters # {}
                                         THEN Listed(Before) ELSE Before.formerVoters
                /\ isRefuted => ~Holds(After) /\ Sent("claim") = {})

(* R22.3: a voter that is not gone and has the job leaves the list only when it is Down or has been silent for eight seconds. *)
OnlyTheSilentAreOutvoted ==
    Stepped(KeepsHolding =>
                \A voter \in ((Listed(Before) \ Listed(After)) \cap View.candidates) \ (Departed(After) \cup Doubted \cup After.stopping) :
                    \A g \in Before.tenure.grants \cup After.tenure.grants :
                        (g.from = voter /\ voter \in View.active) => g.age >= 8 * Second \/ g.isOfStopping)

(* R22.5: a member founds an electorate only if no voter that has the job remains, or on the grounds of R22.5 and R22.8. *)
(* Its list has the founder, which breaks ties, and no member that is gone.                                              *)
FoundersHaveGrounds ==
    Stepped((After.role = "claiming" /\ Before.role = "waiting" /\ After.claim.first.voters # {}) =>
                LET list == After.claim.first
                    choice == latest.input.early
                IN  /\ Me \in list.voters /\ list.tiebreaker = Me /\ After.claim.asked = choice.willing
                    /\ choice.grounds = "alone" => ~View.isStrict
                    /\ choice.grounds = "noVoters" =>
                        /\ (After.electorate.new.voters \cap View.candidates) \ (Departed(After) \cup After.stopping) = {}
                        /\ View.candidates \ Departed(After) \subseteq choice.willing
                        /\ list.voters \cap Departed(After) \subseteq choice.willing
                        /\ 2 * Cardinality(list.voters \cap choice.willing) > Cardinality(list.voters))

(* R22.1: the counts follow their events, and a run begins exactly under a lease that is not yielding. *)
RunsNeedALease ==
    Stepped(/\ After.jobs = Before.jobs + (CASE latest.op = "JobAdded" -> 1 [] latest.op = "JobRemoved" -> -1 [] OTHER -> 0)
            /\ After.runs = Before.runs + (CASE latest.op = "RunEnded" -> -1
                                             [] latest.op = "RunBegins" /\ KeepsHolding /\ ~After.tenure.isYielding -> 1
                                             [] OTHER -> 0)
            /\ (latest.op = "Yield" /\ Holds(After)) => After.tenure.isYielding)

(* R22.1: a tick shortens each promise, and a tick of sleep also a lease. *)
TimeEndsPromisesAndLeases ==
    Stepped(LET later == Aged(After, 1, 1)
                Less(ticks, by) == IF ticks >= by THEN ticks - by ELSE 0
            IN  /\ later.promise.left = Less(After.promise.left, 1)
                /\ later.tenure.left = Less(After.tenure.left, 2)
                /\ {<<g.from, g.left>> : g \in later.tenure.grants} = {<<g.from, Less(g.left, 2)>> : g \in After.tenure.grants}
                /\ (After.role = "claiming" /\ After.claim.lasted < LeaseTime) => later.claim.lasted = After.claim.lasted + 2
                /\ \A mark \in After.left : mark.age < MaxAge => [mark EXCEPT !.age = @ + 1] \in later.left)
=============================================================================
