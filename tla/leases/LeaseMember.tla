---------------------------- MODULE LeaseMember -----------------------------
(* The step of one member's lease: how it claims, founds, holds, changes   *)
(* the electorate and releases (R22.1 to R22.5).  `Step` is the function   *)
(* LeaseProtocol.step.  A poll binds no one, so the model keeps none.  That *)
(* one begins, or what it has led to, is a `choice` in the step's input.   *)
EXTENDS LeaseVoter, LeaseRivals

Sides(s) == {s.electorate.new, s.electorate.old}

-----------------------------------------------------------------------------
(* The holder (Grants, Reconfiguring, Holding) *)

(* A voter that is alone on a list cannot tell that a holder is missing from it, so such a holder needs all of them. *)
HolderHasQuorum(s, supporters) ==
    \A side \in Sides(s) :
        IF s.me \in side.voters THEN IsQuorumWith(s.wonWitnessVotes, side, Gone(s), supporters) ELSE (side.voters \ Gone(s)) \subseteq supporters

Granters(some) == {g.from : g \in some}

(* R22.1: the lease lasts as long as the grants of a quorum all do. *)
Extend(s) ==
    LET all == s.tenure.grants
        ends == {s.tenure.left} \cup
                {g.left : g \in {own \in all : own.left > s.tenure.left /\ HolderHasQuorum(s, Granters({h \in all : h.left >= own.left}))}}
    IN  [s EXCEPT !.tenure.left = CHOOSE last \in ends : \A other \in ends : other <= last]

(* `lasted` is the time since the renewal was sent, including sleep. *)
TakeGrant(s, voter, sent, lasted, answer) ==
    LET given == [from |-> voter, age |-> 0, left |-> Minus(LeaseTime, lasted), electorate |-> sent.news.electorate.version,
                  progress |-> sent.news.progress, isOfStopping |-> answer.news.isStopping]
    IN  IF s.role # "holding" \/ ~answer.isGranted \/ sent.number # s.tenure.number THEN s
        ELSE Extend([s EXCEPT !.tenure.grants = {g \in s.tenure.grants : g.from # voter} \cup
                                                (IF voter \in s.tenure.peers THEN {given} ELSE {})])

(* R22.11: voters have granted again what they granted last.  The holder itself is one of them. *)
RepeatGrants(s, repeated) ==
    LET Later(g) == {r \in repeated : r.from = g.from /\ r.ago < g.age}
        Again(g, r) == [g EXCEPT !.age = r.ago, !.left = Greater(g.left, Minus(LeaseTime, r.lasted))]
        own == UNION {Later(g) : g \in {h \in s.tenure.grants : h.from = s.me}}
        voted == IF own = {} THEN s ELSE RepeatPromise(s, [holder |-> s.me, promiseTime |-> PromiseTime, ago |-> (CHOOSE r \in own : TRUE).ago])
        latest == {IF Later(g) = {} THEN g ELSE Again(g, CHOOSE r \in Later(g) : TRUE) : g \in s.tenure.grants}
    IN  IF s.role = "holding" THEN Extend([voted EXCEPT !.tenure.grants = latest]) ELSE s

GrantOwn(s, e) ==
    LET own == Decide(s, e, s.me, s.tenure.renewal) IN TakeGrant(own.state, s.me, s.tenure.renewal, 0, own.reply)

Renew(s, e) ==
    LET sent == Request(s, "renew", s.tenure.number)
        others == Addressees(s, e)
    IN  IF s.tenure.peers = others /\ s.tenure.renewal = sent THEN s
        ELSE GrantOwn([s EXCEPT !.tenure = [s.tenure EXCEPT !.peers = others, !.renewal = sent,
                                                            !.grants = {g \in s.tenure.grants : g.from \in others}]], e)

(* The ticks since a voter's last grant, or since the lease began. *)
Silence(s, voter) == IF voter \in Granters(s.tenure.grants) THEN (CHOOSE g \in s.tenure.grants : g.from = voter).age ELSE s.tenure.age

WrittenOff(s, e) == Gone(s) \cup {voter \in VotersOf(s) : Silence(s, voter) >= IF voter \in e.removed THEN PromiseTime ELSE SilentTime}

Answering(s) == Granters({g \in s.tenure.grants : g.age < 3 * Second})

(* R22.3: whether a change of a list may leave a silent voter behind, if these members make it. *)
IsOutvoted(s, e, list, makers, absentee) ==
    LET isDown == absentee \notin e.active \cup Answering(s)
        grace == IF isDown /\ absentee \notin Granters(s.tenure.grants) THEN 0 ELSE 8 * Second
        goneBefore == Named({mark \in s.left \cup s.ended : mark.age + grace >= Silence(s, absentee)})
    IN  /\ isDown \/ Silence(s, absentee) >= grace
        /\ absentee \in e.strict \/ IsQuorumWith(s.wonWitnessVotes, [list EXCEPT !.tiebreaker = 0], goneBefore, makers \cup Gone(s))

Outvoted(s, e, roll, changers) == {one \in roll.voters : IsOutvoted(s, e, roll, changers, one)}

(* A holder that stops first takes silent voters off the list. *)
MustDropSilent(s, e) ==
    LET oldest == IF s.electorate.old # NoSide THEN s.electorate.old ELSE s.electorate.new
        silent == oldest.voters \ (Answering(s) \cup Gone(s))
    IN  /\ ~IsCandidate(s, e) /\ s.me \notin Gone(s)
        /\ silent # {} /\ silent \subseteq Outvoted(s, e, oldest, Answering(s))
        /\ HolderHasQuorum(s, Answering(s))

Fit(s, e) ==
    (Answering(s) \cap e.candidates) \ (Gone(s) \cup s.stopping \cup {s.me} \cup Granters({g \in s.tenure.grants : g.isOfStopping}))

(* R24.2: the holder's own witness vote, if each other voter could win it. *)
WitnessVoteFor(s, e, rivals) ==
    IF rivals # {} /\ rivals \subseteq e.witnessed /\ (e.openWitnessVote = s.electorate.new.witnessVote \/ rivals \subseteq Fit(s, e)) THEN e.openWitnessVote ELSE 0

SideWithout(s, e, dropped) ==
    LET staying == (Fit(s, e) \cup (s.electorate.new.voters \ (Jobless(s, e) \cup dropped))) \ {s.me}
    IN  [Side({s.me} \cup staying, s.me) EXCEPT !.witnessVote = WitnessVoteFor(s, e, staying)]

(* R24.2: the voters that answer are no quorum without a witness vote. *)
NeedsWitnessVote(s) == ~HolderHasQuorum([s EXCEPT !.wonWitnessVotes = {}], Answering(s))

(* A silent voter keeps its vote until another member comes or goes.  In a tie, the list stays as it is until a silent voter is outvoted. *)
WantedSide(s, e) ==
    LET present == s.electorate.new
        outvoted == Outvoted(s, e, present, Answering(s))
        withSilent == SideWithout(s, e, WrittenOff(s, e))
        withoutOutvoted == SideWithout(s, e, WrittenOff(s, e) \cup outvoted)
    IN  IF s.tenure.isYielding \/ withSilent.voters # present.voters THEN withoutOutvoted
        ELSE IF ~NeedsWitnessVote(s) THEN withSilent
        ELSE IF HolderHasQuorum(s, Answering(s)) /\ outvoted # {} THEN withoutOutvoted
        ELSE present

(* R22.3: the next step of a change, once a quorum has the last one. *)
NextElectorate(s, e) ==
    LET present == s.electorate
        knowing == Granters({g \in s.tenure.grants : g.electorate = present.version})
        next == Version(present.version.number, present.version.count + 1)
    IN  IF (s.tenure.isYielding /\ ~MustDropSilent(s, e)) \/ ~HolderHasQuorum(s, knowing) THEN present
        ELSE IF present.old # NoSide
        THEN IF present.old.voters \subseteq (knowing \cup WrittenOff(s, e) \cup Outvoted(s, e, present.old, knowing))
             THEN [version |-> next, new |-> present.new, old |-> NoSide]
             ELSE present
        ELSE IF WantedSide(s, e) = present.new THEN present
        ELSE [version |-> next, new |-> WantedSide(s, e), old |-> present.new]

RECURSIVE Change(_, _)
Change(s, e) ==
    LET next == NextElectorate(s, e)
    IN  IF next = s.electorate THEN s ELSE Change(Renew([s EXCEPT !.electorate = next], e), e)

(* R22.9: behind a firewall that rejects packets, this member looks ended to the others. *)
IsWalledIn(s, e) == LET hasty == e.rejected \ e.strict IN s.tenure.peers \cap hasty # {} /\ ~HolderHasQuorum(s, VotersOf(s) \ hasty)

(* A member without any other voter cannot lose the lease to one, however long it is paused. *)
HasRunOut(s) == s.tenure.left = 0 /\ VotersOf(s) \ {s.me} # {}

MayRelease(s, e) == s.role = "holding" /\ s.tenure.isYielding /\ s.runs = 0 /\ ~MustDropSilent(s, e)

Hold(s, e) ==
    LET holder == [s EXCEPT !.tenure.isYielding = @ \/ ~IsCandidate(s, e)]
        changed == IF MayRelease(holder, e) THEN holder ELSE Change(Renew(holder, e), e)
    IN  IF s.role # "holding" THEN s
        ELSE IF HasRunOut(s) \/ IsWalledIn(s, e) \/ IsRevived(e, s.formerVoters) THEN Lose(s)
        ELSE IF MayRelease(changed, e) THEN Lose(changed) ELSE changed

Release(s, e, n) ==
    LET sent == Request(s, "release", n) IN Ask(Decide(s, e, s.me, sent).state, Addressees(s, e) \ {s.me}, sent)

ReleaseEnded(s, e) ==
    IF s.role # "ending" \/ s.runs > 0 THEN s
    ELSE Release([s EXCEPT !.role = "waiting", !.tenure = NoTenure, !.released = Greater(@, s.tenure.number)], e, s.tenure.number)

(* R22.13: the voters that can take the lease over.  One that is not on a list needs all voters of that list, and none can use the holder's witness votes. *)
Successors(s, e) ==
    {voter \in Fit(s, e) \cap s.electorate.new.voters :
        /\ \A side \in Sides(s) : voter \in side.voters \/ (side.voters \ Gone(s)) \subseteq Answering(s)
        /\ ~NeedsWitnessVote(s)}

(* R22.13: a move is a release between runs. *)
MayMoveTo(s, e, successor) ==
    /\ s.role = "holding" /\ ~s.tenure.isYielding /\ s.runs = 0
    /\ successor \in Successors(s, e)

(* R22.6 *)
IsReported(s) == s.role = "holding" /\ HolderHasQuorum(s, Granters({g \in s.tenure.grants : g.progress = s.progress}))

MayRun(s, e) == e.hasJoined /\ s.role = "holding" /\ ~s.tenure.isYielding

-----------------------------------------------------------------------------
(* Claims (Claiming) *)

(* R22.2: only voters that were gone when the claim was sent, `age` ticks ago, are discounted. *)
ClaimHasQuorum(s, supporters, age) ==
    LET wereGone == GoneFor(s, age)
        longGone == GoneFor(s, Greater(s.longestPromise, PromiseTime))
    IN  /\ ~NeedsFirstElectorate(s)
        /\ s.me \in s.electorate.new.voters
        /\ \A side \in Sides(s) :
            \/ (side.voters \ wereGone) \subseteq supporters
            \/ s.me \in side.voters /\ IsQuorumWith(s.wonWitnessVotes, side, wereGone \cap longGone, supporters \ Gone(s))

IsWon(s) ==
    /\ IF s.claim.first # NoSide THEN s.claim.asked \subseteq s.claim.granted ELSE ClaimHasQuorum(s, s.claim.granted, s.claim.age)
    /\ s.me \in s.claim.granted
    /\ s.claim.under = s.electorate.version

BeginTenure(s) ==
    LET won == s.claim
        lists == IF won.first = NoSide THEN s.electorate ELSE [s.electorate EXCEPT !.new = won.first, !.old = won.before]
    IN  [s EXCEPT
            !.role = "holding",
            !.claim = NoClaim,
            !.tenure = [NoTenure EXCEPT !.number = won.number, !.left = Minus(LeaseTime, won.lasted)],
            !.electorate = [lists EXCEPT !.version = Version(won.number, 0)]]

JudgeClaim(s, e) ==
    LET isInTime == s.claim.lasted < (PromiseTime - LeaseTime) \div 2
    IN  IF isInTime /\ IsWon(s) THEN Hold(BeginTenure(s), e)
        ELSE IF isInTime /\ s.claim.answered # s.claim.asked THEN s
        ELSE Release([s EXCEPT !.role = "waiting", !.claim = NoClaim], e, s.claim.number)

TakeAnswer(s, voter, n, isGranted) ==
    IF s.role # "claiming" \/ s.claim.number # n THEN s
    ELSE [s EXCEPT !.claim.answered = @ \cup {voter}, !.claim.granted = IF isGranted THEN @ \cup {voter} ELSE @]

BeginClaim(s, e, others, firstSide, sideBefore) ==
    LET n == Greater(s.highest + 1, e.timeOfDay)
        sent == Request(s, "claim", n)
        own == Decide(s, e, s.me, sent)
        open == [NoClaim EXCEPT !.number = n, !.under = s.electorate.version, !.first = firstSide, !.before = sideBefore, !.asked = others]
        begun == [Ask(own.state, others \ {s.me}, sent) EXCEPT !.role = "claiming", !.claim = open]
    IN  JudgeClaim(TakeAnswer(begun, s.me, n, own.reply.isGranted), e)

-----------------------------------------------------------------------------
(* New electorates (Founder, R22.5).  `willing` are the members that have granted the poll. *)
NoteMembers(s, e) ==
    LET allSeen == (s.seen \cup e.candidates) \ (Gone(s) \cup e.left \cup e.superseded \cup Bystanders(s, e))
    IN  IF NeedsFirstElectorate(s)
        THEN [s EXCEPT !.seen = allSeen, !.met = @ \cap allSeen,
                       !.strangers = ((@ \cup e.strangers) \cap e.nameless) \ (Gone(s) \cup e.left \cup e.superseded)]
        ELSE [s EXCEPT !.seen = {}, !.met = {}, !.strangers = {}]

IsClearedByWitness(s, e) == ~e.isWitnessUndecided /\ ShownByWitness(e, VotersOf(s), Gone(s), s.met) = {}

FirstVoters(s) == {s.me} \cup (s.seen \ s.stopping)

MayBegin(s, e, willing) ==
    /\ NeedsFirstElectorate(s)
    /\ e.candidates \subseteq willing
    /\ 2 * Cardinality(FirstVoters(s) \cap willing) > Cardinality(FirstVoters(s))
    /\ SilentRivals(e, Gone(s), s.met, willing) = {}
    /\ IsClearedByWitness(s, e)

MayInherit(s, e, willing) ==
    /\ ~NeedsFirstElectorate(s)
    /\ s.electorate.new.voters \subseteq (Gone(s) \cup Jobless(s, e))
    /\ (e.candidates \cup (VotersOf(s) \ {s.me})) \subseteq (Gone(s) \cup willing)

(* A new electorate begins as a joint change, so that its founder is no quorum before the others know it. *)
Found(s, e, grounds, willing) ==
    LET voters == IF grounds = "noVoters" /\ NeedsFirstElectorate(s) THEN FirstVoters(s) ELSE {s.me} \cup (willing \ Jobless(s, e))
        inherits == grounds = "noVoters" /\ ~(s.electorate.new.voters \subseteq Gone(s))
    IN  BeginClaim(s, e, willing, Side(voters, s.me), IF inherits THEN s.electorate.new ELSE Side(voters, 0))

NoChoice == [grounds |-> "none", willing |-> {}]

(* R22.8: an operator has removed each voter that does not answer, and no seed may be a successor of those. *)
MayDropRemoved(s, e, willing) ==
    /\ e.removed # {} /\ VotersOf(s) \subseteq (Gone(s) \cup willing \cup e.removed)
    /\ ~e.hasUnmetSeeds
    /\ NeedsFirstElectorate(s) => SilentRivals(e, Gone(s), s.met, willing) \subseteq e.removed

(* R25.1: a strict member never continues without a quorum by itself. *)
MayGoAlone(e) == ~e.isStrict

(* The long waits of the grounds "alone" are not modelled, nor that of a member whose electorate may be outdated. *)
MayClaim(s, e, choice) ==
    /\ s.role = "waiting" /\ IsCandidate(s, e) /\ IsFreeFor(s, s.me) /\ s.me \in choice.willing
    /\ ~IsRevived(e, s.formerVoters)
    /\ CASE choice.grounds = "quorum"   -> ClaimHasQuorum(s, choice.willing, 0)
         [] choice.grounds = "noVoters" -> MayBegin(s, e, choice.willing) \/ MayInherit(s, e, choice.willing)
         [] choice.grounds = "removed"  -> MayDropRemoved(s, e, choice.willing) /\ IsClearedByWitness(s, e)
         [] OTHER                       -> choice.grounds = "alone" /\ MayGoAlone(e) /\ IsClearedByWitness(s, e)

Claim(s, e, choice) ==
    IF s.role = "claiming" THEN JudgeClaim(s, e)
    ELSE IF choice.grounds = "poll" THEN Decide(s, e, s.me, Request(s, "poll", 0)).state
    ELSE IF choice.grounds = "none" \/ ~MayClaim(s, e, choice) THEN s
    ELSE IF choice.grounds = "quorum" THEN BeginClaim(s, e, Addressees(s, e), NoSide, NoSide)
    ELSE Found(s, e, choice.grounds, choice.willing)

-----------------------------------------------------------------------------
(* The step (LeaseProtocol) *)
(* R25.2: a strict member tells the others that it has left. *)
SayFarewell(earlier, s, e) == IF e.isStrict /\ s.me \in Named(s.left) \ Named(earlier.left) THEN Release(s, e, s.released) ELSE s

BeforeClaims(s, e) == NoteMembers(SayFarewell(s, ReleaseEnded(Hold(Follow(s, e), e), e), e), e)

(* Does all that the state, the time and the facts call for. *)
Proceed(s, e, choice) == IF e.hasJoined THEN Claim(BeforeClaims(s, e), e, choice) ELSE s

Answer(decided) == [decided.state EXCEPT !.reply = decided.reply]

(* The `number` of a Reply or a Silence is that of the claim to which it belongs, or 0. *)
Handle(s, e, op, given) ==
    CASE op = "Request"    -> Answer(Decide(s, e, given.from, given.request))
      [] op = "Reply"      -> TakeAnswer(TakeReply(s, e, given.from, given.reply), given.from, given.number, given.reply.isGranted)
      [] op = "Silence"    -> TakeAnswer(s, given.from, given.number, FALSE)
      [] op = "Renewed"    -> TakeGrant(TakeReply(s, e, given.from, given.reply), given.from, given.request, given.lasted, given.reply)
      [] op = "JobAdded"   -> [s EXCEPT !.jobs = @ + 1]
      [] op = "JobRemoved" -> [s EXCEPT !.jobs = @ - 1]
      [] op = "RunBegins"  -> IF MayRun(s, e) /\ s.tenure.number = given THEN [s EXCEPT !.runs = @ + 1] ELSE s
      [] op = "RunEnded"   -> [s EXCEPT !.runs = @ - 1]
      [] op = "Yield"      -> IF s.role = "holding" THEN [s EXCEPT !.tenure.isYielding = TRUE] ELSE s
      [] op = "Move"       -> IF MayMoveTo(s, e, given) THEN Lose(s) ELSE s
      [] op = "Reported"   -> TakeProgress(s, given)
      [] OTHER             -> s

(* A Nudge is an event that changes nothing of which the model knows. *)
Events ==
    {"Tick", "Nudge", "Request", "Reply", "Silence", "Renewed", "JobAdded", "JobRemoved", "RunBegins", "RunEnded", "Yield", "Move", "Reported"}

(* What has happened since the last step without one, and the choices before and after the event.  `standing` has at most one renewal. *)
NoInput == [standing |-> {}, repeated |-> {}, early |-> NoChoice, late |-> NoChoice]

CatchUp(s, input) ==
    RepeatGrants(IF input.standing = {} THEN s ELSE RepeatPromise(s, CHOOSE one \in input.standing : TRUE), input.repeated)

Renamed(s, e) == IF s.me = e.me THEN s ELSE [Lose(s) EXCEPT !.me = e.me]

Step(s, e, input, op, given) ==
    LET present == Proceed(Renamed(CatchUp([s EXCEPT !.asks = {}, !.reply = NoReply, !.wonWitnessVotes = e.wonWitnessVotes], input), e), e, input.early)
    IN  IF op = "Tick" THEN present ELSE Proceed(Handle(present, e, op, given), e, input.late)

(* What follows from the state for the job and the transport.  No member may be left with an outdated renewal. *)
Outside(s, e) == [mayRun |-> MayRun(s, e), isReported |-> IsReported(s), renewed |-> s.tenure.peers \ {s.me}, outdated |-> {}]
=============================================================================
