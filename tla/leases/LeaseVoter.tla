----------------------------- MODULE LeaseVoter -----------------------------
(* What one member knows of a lease, and how it answers a request (R22.1   *)
(* to R22.4).  Each operator is a function of Swim.Core/src/Leases.  `s`   *)
(* is the member's state, and `e` what it sees of its cluster.  A time is  *)
(* either the ticks that are `left`, or an `age`, so no clock is needed.   *)
EXTENDS LeaseQuorum

CONSTANTS
    Second,
    LeaseTime,
    PromiseTime,
    SettleTime,
    SilentTime, \* after which a holder removes a silent voter that it cannot outvote
    MaxAge      \* ages stop there, which is above all other times

Greater(one, other) == IF one > other THEN one ELSE other
Lesser(one, other) == IF one < other THEN one ELSE other
Minus(ticks, passed) == IF ticks > passed THEN ticks - passed ELSE 0
Older(age, passed) == IF passed > MaxAge - age THEN MaxAge ELSE age + passed

-----------------------------------------------------------------------------
(* The state *)
NoSide == Side({}, 0)

(* The version of an electorate or of a report: the number of the holder that made it, and a count of that holder's. *)
Version(n, k) == [number |-> n, count |-> k]
IsNewer(one, other) == one.number > other.number \/ (one.number = other.number /\ one.count > other.count)

NoElectorate == [version |-> Version(0, 0), new |-> NoSide, old |-> NoSide]
NoPromise == [to |-> 0, number |-> 0, left |-> 0]
NoNews == [electorate |-> NoElectorate, left |-> {}, ended |-> {}, progress |-> Version(0, 0), isStopping |-> FALSE]
NoRequest == [kind |-> "none", number |-> 0, promiseTime |-> 0, released |-> 0, news |-> NoNews]
NoReply == [isGranted |-> FALSE, highest |-> 0, isRunning |-> FALSE, news |-> NoNews]

(* `lasted` includes the time in which the machine has slept.  `first` and `before` are the lists that a founder will have. *)
NoClaim ==
    [number |-> 0, age |-> 0, lasted |-> 0, under |-> Version(0, 0), first |-> NoSide, before |-> NoSide,
     asked |-> {}, answered |-> {}, granted |-> {}]

(* The transport repeats `renewal` to the `peers`.  `grants` has the latest grant of each. *)
NoTenure == [number |-> 0, age |-> 0, left |-> 0, isYielding |-> FALSE, peers |-> {}, renewal |-> NoRequest, grants |-> {}]

(* `left` and `ended` have a record [who, age] for each member that is gone.  `asks` and `reply` are the effects of the last step. *)
NewMember(id) ==
    [me |-> id, role |-> "waiting", claim |-> NoClaim, tenure |-> NoTenure, jobs |-> 0, runs |-> 0,
     promise |-> NoPromise, cutShort |-> NoPromise, heard |-> 0, highest |-> 0, highestGranted |-> 0, released |-> 0, longestPromise |-> 0,
     electorate |-> NoElectorate, progress |-> Version(0, 0), left |-> {}, ended |-> {}, stopping |-> {}, seen |-> {}, strangers |-> {},
     met |-> {}, formerVoters |-> {}, wonWitnessVotes |-> {}, asks |-> {}, reply |-> NoReply]

(* `passed` is the time by the monotonic clock.  Sleep shortens only a claim and a lease. *)
Aged(s, passed, slept) ==
    [s EXCEPT
        !.promise.left = Minus(@, passed),
        !.cutShort.left = Minus(@, passed),
        !.left = {[mark EXCEPT !.age = Older(@, passed)] : mark \in s.left},
        !.ended = {[mark EXCEPT !.age = Older(@, passed)] : mark \in s.ended},
        !.claim = IF s.role # "claiming" THEN NoClaim
                  ELSE [s.claim EXCEPT !.age = Older(s.claim.age, passed), !.lasted = Older(Older(s.claim.lasted, passed), slept)],
        !.tenure = IF s.role # "holding" THEN s.tenure
                   ELSE [s.tenure EXCEPT
                            !.age = Older(s.tenure.age, passed),
                            !.left = Minus(Minus(s.tenure.left, passed), slept),
                            !.grants = {[g EXCEPT !.age = Older(g.age, passed), !.left = Minus(Minus(g.left, passed), slept)] :
                                            g \in s.tenure.grants}]]

(* The lease is over.  It is released when its run has ended too. *)
Lose(s) == IF s.role = "holding" THEN [s EXCEPT !.role = "ending", !.tenure = [NoTenure EXCEPT !.number = s.tenure.number]] ELSE s

-----------------------------------------------------------------------------
(* Members that are gone (Departures) *)
Named(marks) == {mark.who : mark \in marks}
Marked(marks, others) == marks \cup {[who |-> other, age |-> 0] : other \in others \ Named(marks)}

VotersOf(s) == s.electorate.new.voters \cup s.electorate.old.voters
Gone(s) == Named(s.left \cup s.ended)
GoneFor(s, ticks) == Named({mark \in s.left \cup s.ended : mark.age >= ticks})
NeedsFirstElectorate(s) == VotersOf(s) \subseteq Gone(s)
Bystanders(s, e) == e.active \ (e.candidates \cup {s.me})
Jobless(s, e) == s.stopping \cup Bystanders(s, e)
IsCandidate(s, e) == s.jobs > 0 /\ s.me \in e.candidates
OfInterest(s) == (VotersOf(s) \cup s.seen \cup s.strangers \cup {s.promise.to, s.cutShort.to, s.heard}) \ {0}

(* A promise ends a moment after the process of its holder, or later if that has left without a release. *)
IsBound(s) ==
    /\ s.promise.left > 0
    /\ \A mark \in s.ended :
        mark.who = s.promise.to => mark.age < (IF mark.who \in Named(s.left) THEN Greater(Second, SettleTime) ELSE Second)

IsFreeFor(s, asker) == s.promise.to = asker \/ ~IsBound(s)

(* R22.9: a process that was taken for ended is heard, so the promise to it binds again. *)
Revive(s, e) ==
    LET cut == IF s.cutShort.left > 0 THEN s.cutShort ELSE NoPromise
        living == {mark \in s.ended : mark.who \notin e.heard}
    IN  IF cut.to \in Named(s.ended) \cap e.heard
        THEN [Lose(s) EXCEPT !.ended = living, !.promise = cut, !.cutShort = NoPromise]
        ELSE [s EXCEPT !.ended = living, !.cutShort = cut]

(* R25.1: a strict member believes no end.  R22.9: a member with a witness remembers the voters before an end. *)
NoteGone(s, e, leavers, enders) ==
    LET believed == IF e.isStrict THEN {} ELSE (enders \cap OfInterest(s)) \ (e.heard \cup {s.me} \cup Named(s.ended))
        isNewList == s.me \in e.witnessed /\ believed \cap VotersOf(s) # {} /\ ~(VotersOf(s) \subseteq s.formerVoters)
    IN  [s EXCEPT
            !.left = Marked(s.left, leavers \cap OfInterest(s)),
            !.ended = Marked(s.ended, believed),
            !.formerVoters = IF isNewList THEN VotersOf(s) ELSE @]

ForgetOthers(s, e) ==
    [s EXCEPT
        !.left = {mark \in s.left : mark.who \in OfInterest(s)},
        !.ended = {mark \in s.ended : mark.who \in OfInterest(s)},
        !.stopping = s.stopping \cap e.candidates]

(* R25.2: a strict member takes a departure from membership only as the holder, and its own only after its run. *)
BelievedLeavers(s, e) ==
    {other \in e.left : ~e.isStrict \/ IF other = s.me THEN s.runs = 0 ELSE (s.role = "holding" /\ s.tenure.left > 0)}

Follow(s, e) == LET revived == Revive(s, e) IN ForgetOthers(NoteGone(revived, e, BelievedLeavers(revived, e), e.ended), e)

-----------------------------------------------------------------------------
(* Requests and replies (Voting) *)
NewsOf(s) ==
    [electorate |-> s.electorate, left |-> Named(s.left), ended |-> Named(s.ended), progress |-> s.progress, isStopping |-> s.jobs = 0]

Request(s, what, n) == [kind |-> what, number |-> n, promiseTime |-> PromiseTime, released |-> s.released, news |-> NewsOf(s)]

Addressees(s, e) == {s.me} \cup ((VotersOf(s) \cup e.candidates) \ Named(s.ended))

Ask(s, others, sent) == IF others = {} THEN s ELSE [s EXCEPT !.asks = @ \cup {[to |-> others, request |-> sent]}]

NoteNumber(s, n) == [s EXCEPT !.highest = Greater(@, n)]

TakeProgress(s, report) == IF IsNewer(report, s.progress) THEN [s EXCEPT !.progress = report] ELSE s

TakeElectorate(s, told) ==
    IF IsNewer(told.version, s.electorate.version) THEN NoteNumber([Lose(s) EXCEPT !.electorate = told], told.version.number) ELSE s

TakeNews(s, e, sender, told) ==
    [TakeProgress(NoteGone(TakeElectorate(s, told.electorate), e, told.left \ {s.me}, told.ended), told.progress) EXCEPT
        !.met = @ \cup ({sender} \cap s.seen),
        !.stopping = IF told.isStopping /\ sender \in e.candidates THEN @ \cup {sender} ELSE @ \ {sender}]

TakeReply(s, e, sender, answer) == TakeNews(NoteNumber(s, answer.highest), e, sender, answer.news)

(* What each request tells, whether it is granted or not. *)
Hear(s, e, sender, asked) ==
    [TakeNews(s, e, sender, asked.news) EXCEPT
        !.released = Greater(@, asked.released),
        !.promise = IF s.promise.number = asked.released THEN NoPromise ELSE s.promise,
        !.highest = IF asked.kind = "poll" THEN @ ELSE Greater(@, asked.number),
        !.longestPromise = Greater(@, asked.promiseTime)]

Grants(s, sender, asked) ==
    /\ IsFreeFor(s, sender)
    /\ sender = s.me \/ (s.me \notin Gone(s) /\ s.role # "holding")
    /\ asked.kind = "claim" => (s.runs = 0 /\ asked.number > s.highestGranted)
    /\ asked.kind = "renew" => (~IsNewer(s.electorate.version, asked.news.electorate.version) /\ asked.number # s.released)

PromiseTo(s, sender, asked) ==
    [s EXCEPT
        !.promise = [to |-> sender, number |-> asked.number, left |-> asked.promiseTime],
        !.cutShort = IF s.promise.to # sender /\ s.promise.left > 0 THEN s.promise ELSE @,
        !.heard = IF asked.kind = "renew" THEN sender ELSE @,
        !.highestGranted = Greater(@, asked.number)]

Judge(s, sender, asked) ==
    LET isGranted == Grants(s, sender, asked)
        bound == CASE asked.kind \in {"claim", "renew"} /\ isGranted -> PromiseTo(s, sender, asked)
                   [] asked.kind = "release" /\ s.promise.to = sender /\ s.promise.number <= asked.number -> [s EXCEPT !.promise = NoPromise]
                   [] OTHER -> s
    IN  [state |-> bound, reply |-> [isGranted |-> isGranted, highest |-> s.highest, isRunning |-> s.runs > 0, news |-> NewsOf(s)]]

(* R22.4: two holders with the same number both give up. *)
YieldToEqual(s, sender, asked) ==
    IF sender # s.me /\ (asked.released = s.tenure.number \/ (asked.kind = "renew" /\ asked.number = s.tenure.number)) THEN Lose(s) ELSE s

(* Answers a request of another member, or of this one. *)
Decide(s, e, sender, asked) == Judge(Hear(YieldToEqual(s, sender, asked), e, sender, asked), sender, asked)

(* R22.11: the member has granted a renewal again, `ago` ticks before this step. *)
RepeatPromise(s, again) ==
    IF s.promise.to = again.holder THEN [s EXCEPT !.promise.left = Greater(@, Minus(again.promiseTime, again.ago))] ELSE s
=============================================================================
