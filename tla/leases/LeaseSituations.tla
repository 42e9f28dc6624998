-------------------------- MODULE LeaseSituations --------------------------
(* What the specification says of a member's decisions, in situations that *)
(* a cluster seldom reaches: a tie in a joint change, a voter that has been *)
(* silent for exactly eight seconds, a founder beside a removed stranger.  *)
(* Each state is one situation, drawn by a hash of its number, and need    *)
(* not be reachable.  These properties restate rules, so they notice a     *)
(* rule that is written wrongly, but not one that is wrong.                *)
EXTENDS LeaseSteps, Sequences

CONSTANT Situations \* how many are drawn

VARIABLES
    draw,   \* the number of the situation
    s,      \* the member
    e,      \* what it sees
    event   \* a request from a member, and a choice after a poll

-----------------------------------------------------------------------------
(* The draws.  Each has a key, and gives one digit to each of four members. *)
Hash(key) ==
    LET mixed == ((draw + 1009 * key) * (draw + 31 * key + 7)) % 46337 IN (((mixed * mixed + draw) % 46327) * 7919 + key) % 10000

Digit(hash, m) == (hash \div <<1, 10, 100, 1000>>[m]) % 10
Chance(key, percent) == Hash(key) \div 100 < percent
Pick(key, values) == values[(Hash(key) % Len(values)) + 1]
Some(key, tenths) == LET hash == Hash(key) IN {m \in Members : Digit(hash, m) < tenths}
OneOf(key, some) == CHOOSE m \in some : Cardinality({lower \in some : lower < m}) = Hash(key) % Cardinality(some)

Marks(key, some) == {[who |-> m, age |-> <<0, 0, 1, 2, 3, 7, 8, 19, 20, 25>>[Digit(Hash(key), m) + 1]] : m \in some}

DrawnSide(key, sure) ==
    LET list == Some(key, 7) \cup {sure}
    IN  [voters |-> list, tiebreaker |-> OneOf(key + 1, list), witnessVote |-> Pick(key + 2, <<0, 0, 101>>)]

(* Each age is at or just below a limit.  The member's own number is 5. *)
DrawnTenure(me) ==
    LET Grant(m) ==
            LET age == IF m = me THEN 0 ELSE <<0, 0, 0, 1, 2, 3, 7, 8, 20, 120>>[Digit(Hash(30), m) + 1]
            IN  [from |-> m, age |-> age, left |-> IF age < LeaseTime THEN LeaseTime - age ELSE 0,
                 electorate |-> [number |-> 5, count |-> IF Digit(Hash(31), m) = 0 THEN 0 ELSE 1],
                 progress |-> [number |-> 5, count |-> IF Digit(Hash(32), m) < 3 THEN 0 ELSE 1],
                 isOfStopping |-> Digit(Hash(33), m) = 0]
    IN  [number |-> 5, age |-> Pick(34, <<0, 7, 8, 19, 20, 119, 120>>), left |-> Pick(35, <<0, 1, 9, 9, 13, 14, 16>>), isYielding |-> Chance(36, 25),
         peers |-> Members, renewal |-> NoRequest, grants |-> {Grant(m) : m \in Some(37, 8) \cup {me}}]

DrawnClaim(me) ==
    LET first == IF Chance(40, 25) THEN DrawnSide(41, me) ELSE NoSide
        asked == Some(44, 9) \cup {me}
        answered == (asked \cap Some(45, 9)) \cup {me}
        age == Pick(46, <<0, 0, 1, 1, 1, 2>>)
    IN  [number |-> 7, age |-> age, lasted |-> age, under |-> [number |-> 5, count |-> IF Chance(47, 90) THEN 1 ELSE 0],
         first |-> first, before |-> [first EXCEPT !.tiebreaker = 0], asked |-> asked, answered |-> answered, granted |-> answered \cap Some(48, 8)]

DrawnMember ==
    LET me == Pick(1, <<1, 2>>)
        role == Pick(2, <<"waiting", "waiting", "waiting", "waiting", "claiming", "holding", "holding", "holding">>)
        isNew == role = "waiting" /\ Chance(3, 40)
        losses == Pick(4, <<0, 1, 1, 3>>)
        Promise(key, percent) ==
            IF Chance(key, percent) THEN [to |-> OneOf(key + 1, Members), number |-> Pick(key + 2, <<4, 5, 6>>), left |-> Pick(key + 3, <<0, 1, 9>>)] ELSE NoPromise
    IN  [NewMember(me) EXCEPT
            !.role = role, !.jobs = IF Chance(5, 88) THEN 1 ELSE 0, !.runs = IF role = "holding" /\ Chance(6, 40) THEN 1 ELSE 0,
            !.claim = IF role = "claiming" THEN DrawnClaim(me) ELSE @,
            !.tenure = IF role = "holding" THEN DrawnTenure(me) ELSE @,
            !.electorate = IF isNew THEN @ ELSE [version |-> [number |-> 5, count |-> 1],
                                                 new |-> DrawnSide(7, IF role = "holding" THEN me ELSE OneOf(10, Members)),
                                                 old |-> IF Chance(11, 35) THEN DrawnSide(12, OneOf(15, Members)) ELSE NoSide],
            !.progress = [number |-> 5, count |-> 1], !.highest = 6, !.highestGranted = 6, !.released = 3, !.longestPromise = Pick(16, <<0, 20, 25>>),
            !.promise = Promise(50, 40), !.cutShort = Promise(54, 30), !.heard = Pick(17, <<0, 3>>),
            !.left = Marks(18, Some(19, losses)), !.ended = Marks(20, Some(21, losses) \ {me}), !.stopping = Some(22, losses) \ {me},
            !.seen = IF isNew THEN Some(23, 7) ELSE {}, !.met = IF isNew THEN Some(23, 7) \cap Some(24, 5) ELSE {},
            !.strangers = IF isNew THEN Some(25, 3) ELSE {}, !.formerVoters = IF Chance(26, 40) THEN Some(27, 7) ELSE {},
            !.wonWitnessVotes = IF Chance(28, 50) THEN {101} ELSE {}]

DrawnView ==
    LET active == Some(60, 7) \cup {s.me}
        Rare(key) == IF Chance(key, 35) THEN Some(key + 1, 4) \ {s.me} ELSE {}
        rows == Rare(61) \ active
        instances == (active \cup Some(63, 6)) \ Rare(64)
    IN  [me |-> s.me, hasJoined |-> TRUE, isCallingRoll |-> Chance(66, 20), timeOfDay |-> Pick(67, <<1, 9>>),
         active |-> active, candidates |-> active \ Some(68, Pick(69, <<0, 0, 2, 6>>)), left |-> Some(70, 1), ended |-> Rare(71),
         heard |-> Rare(73), rejected |-> Rare(75), removed |-> IF Chance(77, 50) THEN Some(78, 7) \ active ELSE {},
         strangers |-> Some(79, 3), nameless |-> Some(80, 6), superseded |-> Rare(81),
         isStrict |-> Chance(83, 25), strict |-> Rare(84), witnessed |-> Some(86, 8), openWitnessVote |-> Pick(87, <<0, 101, 102>>),
         wonWitnessVotes |-> s.wonWitnessVotes, instances |-> instances, oldest |-> OneOf(88, instances), suspected |-> Rare(89),
         silentCandidates |-> Some(91, 4) \ active, watched |-> Some(91, 7) \ active, hasUnmetSeeds |-> Chance(92, 15),
         outOfReach |-> IF Chance(93, 30) THEN Members \ active ELSE rows, isWitnessUndecided |-> Chance(94, 10), older |-> 1..(s.me - 1),
         heirs |-> Some(95, 5), refuted |-> Rare(96)]

DrawnEvent ==
    LET told == [number |-> Pick(100, <<4, 5, 5, 5, 6>>), count |-> Pick(101, <<0, 1, 1, 2>>)]
    IN  [from |-> OneOf(102, Members),
         request |-> [kind |-> Pick(103, <<"poll", "claim", "renew", "release">>), number |-> Pick(104, <<3, 5, 5, 6, 7>>),
                      promiseTime |-> Pick(105, <<20, 25>>), released |-> Pick(106, <<0, 0, 3, 4, 5>>),
                      news |-> [electorate |-> [s.electorate EXCEPT !.version = told], left |-> {}, ended |-> {}, progress |-> told,
                                isStopping |-> Chance(107, 30)]],
         willing |-> (e.active \ Some(108, 1)) \cup Some(109, 1)]

Drawn ==
    /\ Init /\ draw \in 1..Situations /\ s = DrawnMember /\ e = DrawnView /\ event = DrawnEvent
    /\ [][UNCHANGED <<vars, draw, s, e, event>>]_<<vars, draw, s, e, event>>

-----------------------------------------------------------------------------
(* A voter *)
AreHalf(some, all) == Cardinality(some \cap all) >= Cardinality(all \ some)
AreMost(some, all) == Cardinality(some \cap all) > Cardinality(all \ some)
GoneSince(ticks) == Who({mark \in s.left \cup s.ended : mark.age >= ticks})
IsAble == s.jobs # 0 /\ s.me \in e.candidates

(* R22.1 *)
IsPromisedAgainst(member, asker) ==
    LET holder == member.promise.to
        delay == IF holder \in Who(member.left) THEN SettleTime ELSE Second
    IN  holder # asker /\ member.promise.left # 0 /\ ~\E mark \in member.ended : mark.who = holder /\ mark.age >= delay

(* R22.1 to R22.4, R22.9: when a request is granted, what it ends, and what the voter keeps of it. *)
VotersAnswerByTheRules ==
    LET asked == event.request
        decided == Decide(s, e, event.from, asked)
        later == decided.state
        isOther == event.from # s.me
        isDeposed == \/ IsAbove(asked.news.electorate.version, s.electorate.version)
                     \/ isOther /\ s.tenure.number \in {asked.released} \cup (IF asked.kind = "renew" THEN {asked.number} ELSE {})
        open == IF s.promise.number = asked.released THEN NoPromise ELSE s.promise
        isRefused ==
            \/ IsPromisedAgainst([s EXCEPT !.promise = open], event.from)
            \/ isOther /\ (s.me \in Departed(s) \/ Holds(later))
            \/ asked.kind = "claim" /\ (s.runs # 0 \/ asked.number <= s.highestGranted)
            \/ asked.kind = "renew" /\ (IsAbove(s.electorate.version, asked.news.electorate.version) \/ asked.number = later.released)
        binds == ~isRefused /\ asked.kind \in {"claim", "renew"}
        releases == asked.kind = "release" /\ open.to = event.from /\ open.number <= asked.number
    IN  /\ decided.reply.isGranted = ~isRefused /\ decided.reply.isRunning = (s.runs # 0) /\ decided.reply.news.isStopping = (s.jobs = 0)
        /\ Holds(later) = (Holds(s) /\ ~isDeposed)
        /\ later.promise = IF binds THEN [to |-> event.from, number |-> asked.number, left |-> asked.promiseTime] ELSE IF releases THEN NoPromise ELSE open
        /\ later.cutShort = IF binds /\ open.to # event.from /\ open.left # 0 THEN open ELSE s.cutShort
        /\ later.highest = IF asked.kind # "poll" /\ asked.number > s.highest THEN asked.number ELSE s.highest
        /\ later.met = IF event.from \in s.seen THEN s.met \cup {event.from} ELSE s.met
        /\ (event.from \in later.stopping) = (asked.news.isStopping /\ event.from \in e.candidates)

(* R22.2, R22.9, R25.1, R25.2: a member knows who is gone among those that it may count or has promised, and forgets the rest. *)
TheGoneAreKnown ==
    LET later == Follow(s, e)
        isRevived == s.cutShort.left # 0 /\ s.cutShort.to \in Who(s.ended) \cap e.heard
        relevant == Listed(s) \cup s.seen \cup s.strangers \cup {later.promise.to, later.cutShort.to, s.heard}
        ends == IF e.isStrict THEN {} ELSE e.ended \ e.heard
        believesOthers == ~e.isStrict \/ (Holds(later) /\ s.tenure.left # 0)
        believesItself == ~e.isStrict \/ s.runs = 0
        leavers == {m \in e.left : IF m = s.me THEN believesItself ELSE believesOthers}
        losesVoter == (ends \ Who(s.ended)) \cap Listed(s) # {}
    IN  /\ Who(later.ended) = ((Who(s.ended) \ e.heard) \cup ends) \cap relevant
        /\ Who(later.left) = (Who(s.left) \cup leavers) \cap relevant
        /\ later.promise = (IF isRevived THEN s.cutShort ELSE s.promise) /\ Holds(later) = (Holds(s) /\ ~isRevived)
        /\ later.cutShort = IF isRevived \/ s.cutShort.left = 0 THEN NoPromise ELSE s.cutShort
        /\ later.formerVoters = IF s.me \in e.witnessed /\ losesVoter /\ Listed(s) \ s.formerVoters # {} THEN Listed(s) ELSE s.formerVoters

-----------------------------------------------------------------------------
(* A holder *)
Granting(Is(_)) == {g.from : g \in {each \in s.tenure.grants : Is(each)}}
Lively == Granting(LAMBDA g : g.age < 3 * Second)
SilentFor(voter) == LET ages == {g.age : g \in {each \in s.tenure.grants : each.from = voter}} IN IF ages = {} THEN s.tenure.age ELSE CHOOSE age \in ages : TRUE
Eligible == {m \in (Lively \cap e.candidates) \ {s.me} : m \notin Departed(s) \cup s.stopping \cup Granting(LAMBDA g : g.isOfStopping)}
IsTied == ~AreQuorum([s EXCEPT !.wonWitnessVotes = {}], Lively)
IsWrittenOff(voter) == voter \in Departed(s) \/ SilentFor(voter) >= SilentTime \/ (voter \in e.removed /\ SilentFor(voter) >= PromiseTime)

(* R22.3: voters that have gone since the eight seconds of silence count among those that answer. *)
MayLeaveBehind(list, answering, voter) ==
    LET isDown == voter \notin e.active /\ voter \notin Lively
        hasNeverGranted == voter \notin Granting(LAMBDA g : TRUE)
        counted == list.voters \ GoneSince(SilentFor(voter) - IF isDown /\ hasNeverGranted THEN 0 ELSE 8 * Second)
        yes == answering \cup Departed(s)
    IN  /\ isDown \/ SilentFor(voter) >= 8 * Second
        /\ voter \in e.strict \/ counted = {} \/ AreMost(yes, counted) \/ (AreHalf(yes, counted) /\ list.witnessVote \in s.wonWitnessVotes)

(* R22.3: a holder that stops removes outvoted voters before it releases the lease, unless it has left the cluster. *)
TidiesUp ==
    LET list == IF s.electorate.old.voters = {} THEN s.electorate.new ELSE s.electorate.old
        silent == {voter \in list.voters : voter \notin Lively /\ voter \notin Departed(s)}
    IN  ~IsAble /\ s.me \notin Departed(s) /\ AreQuorum(s, Lively) /\ silent # {} /\ \A voter \in silent : MayLeaveBehind(list, Lively, voter)

(* R22.9 *)
IsEndRefuted ==
    LET remaining == {voter \in s.formerVoters : voter \notin e.ended /\ voter \notin e.left}
        renewing == e.refuted \cup e.outOfReach
    IN  (\E voter \in s.formerVoters : voter \in e.refuted) /\ remaining # {} /\ AreHalf(renewing, remaining)

(* R22.1, R22.9: a holder gives up for these reasons and no others, whether its renewal is current or not. *)
HoldersGiveUpByTheRules ==
    Holds(s) =>
        LET later == Hold(IF Chance(110, 50) THEN s ELSE [s EXCEPT !.tenure.renewal = Request(s, "renew", s.tenure.number)], e)
            hasty == {m \in e.rejected : m \notin e.strict}
            mustStop == \/ s.tenure.left = 0 /\ Listed(s) # {s.me}
                        \/ hasty # {} /\ ~AreQuorum(s, Members \ hasty)
                        \/ IsEndRefuted
            wantsToStop == (s.tenure.isYielding \/ ~IsAble) /\ s.runs = 0
        IN  IF mustStop \/ (wantsToStop /\ ~TidiesUp) THEN later.role = "ending" /\ later.electorate = s.electorate
            ELSE IF wantsToStop THEN Holds(later) \/ later.electorate # s.electorate
            ELSE /\ Holds(later) /\ Outside(later, e).mayRun = (IsAble /\ ~s.tenure.isYielding)
                 /\ Outside(later, e).renewed = {m \in Listed(later) \cup e.candidates : m # s.me /\ m \notin Who(later.ended)}

(* R22.3, R24.2: the list that the holder wants.  Outvoted voters leave with the next change, or at once if a witness vote has decided a tie. *)
Wanted ==
    LET present == s.electorate.new
        hasJob == {voter \in present.voters : voter \notin s.stopping /\ (voter \in e.active => voter \in e.candidates)}
        kept == {s.me} \cup Eligible \cup {voter \in hasJob : ~IsWrittenOff(voter)}
        outvoted == {voter \in present.voters : MayLeaveBehind(present, Lively, voter)}
        ListOf(all) ==
            LET others == all \ {s.me}
                isFair == others # {} /\ \A m \in others : m \in e.witnessed /\ (m \in Eligible \/ present.witnessVote = e.openWitnessVote)
            IN  [voters |-> all, tiebreaker |-> s.me, witnessVote |-> IF isFair THEN e.openWitnessVote ELSE 0]
        isDecided == IsTied /\ AreQuorum(s, Lively) /\ outvoted # {}
    IN  IF kept # present.voters \/ s.tenure.isYielding \/ isDecided THEN ListOf(kept \ outvoted) ELSE IF IsTied THEN present ELSE ListOf(kept)

(* R22.3: each step of a change waits for a quorum, and the last one also for each old voter that may not be left behind. *)
ChangesTakeTheirTurn ==
    Holds(s) =>
        LET now == s.electorate
            next == NextElectorate(s, e)
            informed == Granting(LAMBDA g : g.electorate = now.version)
            isJoint == now.old.voters # {}
            isDue == /\ AreQuorum(s, informed) /\ (s.tenure.isYielding => TidiesUp)
                     /\ IF isJoint THEN \A voter \in now.old.voters \ informed : IsWrittenOff(voter) \/ MayLeaveBehind(now.old, informed, voter)
                        ELSE Wanted # now.new
        IN  IF ~isDue THEN next = now
            ELSE IsAbove(next.version, now.version) /\ <<next.new, next.old>> = IF isJoint THEN <<now.new, NoSide>> ELSE <<Wanted, now.new>>

(* R22.6, R22.13: a run begins only under the present lease, and a lease moves only between runs to a voter that can win it. *)
RunsAndMovesAreGuarded ==
    LET isActive == Holds(s) /\ ~s.tenure.isYielding
        CanWin(m) == /\ m \in Eligible \cap s.electorate.new.voters /\ ~IsTied
                     /\ m \notin s.electorate.old.voters => s.electorate.old.voters \subseteq Lively \cup Departed(s)
    IN  /\ \A m \in Members : (Handle(s, e, "Move", m) # s) = (isActive /\ s.runs = 0 /\ CanWin(m))
        /\ ~Outside(Handle(s, e, "Yield", 0), e).mayRun
        /\ (Handle(s, e, "RunBegins", event.request.number) # s) = (isActive /\ event.request.number = s.tenure.number)
        /\ Outside(s, e).isReported = (Holds(s) /\ AreQuorum(s, Granting(LAMBDA g : g.progress = s.progress)))
        /\ ~Outside(s, [e EXCEPT !.hasJoined = FALSE]).mayRun

(* R22.1: a reply counts only if it grants a renewal of the present lease, and then from the sending. *)
GrantsCountFromTheirSending ==
    LET isGranted == event.from \in event.willing
        sent == [event.request EXCEPT !.news.electorate = s.electorate]
        later == TakeGrant(s, event.from, sent, 3, [NoReply EXCEPT !.isGranted = isGranted])
        Lefts(grants) == {<<g.from, g.age, g.left>> : g \in grants}
    IN  IF Holds(s) /\ isGranted /\ sent.number = s.tenure.number
        THEN Lefts(later.tenure.grants) = Lefts({g \in s.tenure.grants : g.from # event.from}) \cup {<<event.from, 0, LeaseTime - 3>>}
        ELSE later = s

(* R22.1, R22.11: a repeated renewal counts from its sending, for its voter alone, and shortens nothing. *)
RepetitionsCountFromTheirSending ==
    LET input == [NoInput EXCEPT !.repeated = {[from |-> event.from, ago |-> 2, lasted |-> 3]},
                                 !.standing = {[holder |-> event.from, promiseTime |-> PromiseTime, ago |-> 2]}]
        later == CatchUp(s, input)
        Repeated(g) == IF g.from = event.from /\ g.age > 2 THEN [g EXCEPT !.age = 2, !.left = LeaseTime - 3] ELSE g
        Lasts(ticks) == AreQuorum(s, {g.from : g \in {each \in later.tenure.grants : each.left >= ticks}})
    IN  /\ later.promise.left = IF s.promise.to = event.from THEN PromiseTime - 2 ELSE s.promise.left
        /\ later.tenure.grants = {Repeated(g) : g \in s.tenure.grants}
        /\ later.tenure.left >= s.tenure.left
        /\ (Holds(s) /\ ~AreQuorum(s, {})) => ~Lasts(later.tenure.left + 1) /\ (later.tenure.left > s.tenure.left => Lasts(later.tenure.left))

-----------------------------------------------------------------------------
(* A claimant *)
HasNoVoters == Listed(s) \ Departed(s) = {}

(* R22.2: a voter that is gone counts for one more promise time, unless all others grant. *)
Elects(granted, claimAge) ==
    LET known == GoneSince(claimAge)
        settled == known \cap GoneSince(PromiseTime) \cap GoneSince(s.longestPromise)
        Carries(side) ==
            LET counted == side.voters \ settled
                yes == granted \ Departed(s)
                winsTie == IF side.witnessVote = 0 THEN side.tiebreaker \in yes \cap counted ELSE side.witnessVote \in s.wonWitnessVotes
            IN  side.voters \subseteq granted \cup known \/ (s.me \in side.voters /\ (AreMost(yes, counted) \/ (AreHalf(yes, counted) /\ winsTie)))
    IN  ~HasNoVoters /\ s.me \in s.electorate.new.voters /\ Carries(s.electorate.new) /\ Carries(s.electorate.old)

(* R22.2, R22.4, R22.5: a claim is won, stays open or is given up.  Only an answer to this claim counts. *)
ClaimsEndByTheRules ==
    s.role = "claiming" =>
        LET claim == s.claim
            later == Claim(s, e, NoChoice)
            isInTime == 2 * claim.lasted < PromiseTime - LeaseTime
            isElected == IF claim.first.voters = {} THEN Elects(claim.granted, claim.age) ELSE claim.granted = claim.asked
            wins == isInTime /\ isElected /\ s.me \in claim.granted /\ claim.under = s.electorate.version
        IN  /\ (later.tenure.number = claim.number) = wins
            /\ (wins /\ later.electorate.version.count = 0) =>
                <<later.electorate.new, later.electorate.old>> =
                    IF claim.first.voters = {} THEN <<s.electorate.new, s.electorate.old>> ELSE <<claim.first, claim.before>>
            /\ (later.role = "claiming") = (~wins /\ isInTime /\ claim.answered # claim.asked)
            /\ Handle(s, e, "Silence", [from |-> event.from, number |-> claim.number]).claim = [claim EXCEPT !.answered = @ \cup {event.from}]
            /\ Handle(s, e, "Silence", [from |-> event.from, number |-> claim.number - 1]) = s

HasNeverTalked(m) == m \in e.silentCandidates /\ m \notin s.met /\ m \notin Departed(s)

(* R24.3 *)
WitnessObjects ==
    \/ e.isWitnessUndecided
    \/ \E m \in e.outOfReach :
        \/ m \in e.older \/ m \in Listed(s)
        \/ m \in e.watched /\ (Listed(s) # {} \/ HasNeverTalked(m))
        \/ m \notin e.watched /\ m \in e.heirs

(* R22.5: the silent members that may hold a lease. *)
Feared ==
    LET isCalm == ~e.isCallingRoll /\ \A m \in e.instances : m \notin e.suspected
        counted == e.instances \ Departed(s)
        reached == {m \in counted : m \in event.willing \/ (isCalm /\ m \in e.active)}
        areEnough == AreMost(reached, counted) \/ (AreHalf(reached, counted) /\ e.oldest \in reached)
    IN  {m \in Members : HasNeverTalked(m) \/ (~areEnough /\ m \in counted \ reached)}

WithoutJob == {m \in Members : m \in s.stopping \/ (m # s.me /\ m \in e.active \ e.candidates)}
Founding == {m \in Members : m = s.me \/ (m \in s.seen /\ m \notin s.stopping)}

(* R22.4, R22.5, R22.8, R25.1 *)
HasGrounds(grounds) ==
    LET missing == {m \in Members : m \notin event.willing /\ m \notin Departed(s)}
    IN  CASE grounds = "quorum" -> Elects(event.willing, 0)
          [] grounds = "noVoters" /\ HasNoVoters ->
                e.candidates \ event.willing = {} /\ AreMost(event.willing, Founding) /\ Feared = {} /\ ~WitnessObjects
          [] grounds = "noVoters" /\ ~HasNoVoters ->
                s.electorate.new.voters \ Departed(s) \subseteq WithoutJob /\ missing \cap (e.candidates \cup Listed(s)) = {}
          [] grounds = "removed" ->
                /\ e.removed # {} /\ ~e.hasUnmetSeeds /\ ~WitnessObjects
                /\ \A m \in IF HasNoVoters THEN Feared ELSE missing \cap Listed(s) : m \in e.removed
          [] grounds = "alone" -> ~e.isStrict /\ ~WitnessObjects

(* A member claims exactly if it has grounds.  A new list has those that answer with the job, or all that a first founder has seen. *)
ClaimsBeginByTheRules ==
    s.role = "waiting" => \A grounds \in {"quorum", "noVoters", "removed", "alone"} :
        LET later == Claim(s, e, [grounds |-> grounds, willing |-> event.willing])
            claims == IsAble /\ ~IsPromisedAgainst(s, s.me) /\ s.me \in event.willing /\ ~IsEndRefuted /\ HasGrounds(grounds)
            list == IF grounds = "noVoters" /\ HasNoVoters THEN Founding ELSE {s.me} \cup (event.willing \ WithoutJob)
            inherits == grounds = "noVoters" /\ s.electorate.new.voters \ Departed(s) # {}
        IN  /\ (later.highest > s.highest) = claims
            /\ (later.role = "claiming" /\ grounds # "quorum") =>
                /\ later.claim.first = [voters |-> list, tiebreaker |-> s.me, witnessVote |-> 0]
                /\ later.claim.before = IF inherits THEN s.electorate.new ELSE [voters |-> list, tiebreaker |-> 0, witnessVote |-> 0]

(* R22.5: until it has an electorate, a member remembers all that may still have the job. *)
FoundersRememberWhomTheySaw ==
    LET later == NoteMembers(s, e)
        Remains(m) == HasNoVoters /\ m \notin Departed(s) /\ m \notin e.left /\ m \notin e.superseded
    IN  \A m \in Members :
        /\ (m \in later.seen) = (Remains(m) /\ (m \in e.candidates \/ (m \in s.seen /\ (m \in e.active => m = s.me))))
        /\ (m \in later.met) = (m \in s.met /\ m \in later.seen)
        /\ (m \in later.strangers) = (Remains(m) /\ m \in e.nameless /\ (m \in s.strangers \/ m \in e.strangers))

-----------------------------------------------------------------------------
(* Any member *)

(* R22.1: sleep shortens a claim and a lease, but no promise, and makes nothing older. *)
SleepCountsOnlyAgainstTheClaimant ==
    LET later == Aged(s, 11, 2)
        Less(ticks, by) == IF ticks < by THEN 0 ELSE ticks - by
        Plus(age) == IF age + 11 < MaxAge THEN age + 11 ELSE MaxAge
    IN  /\ later.promise.left = Less(s.promise.left, 11) /\ later.cutShort.left = Less(s.cutShort.left, 11)
        /\ later.ended = {[mark EXCEPT !.age = Plus(@)] : mark \in s.ended}
        /\ later.claim = IF s.role = "claiming" THEN [s.claim EXCEPT !.age = Plus(@), !.lasted = @ + 13] ELSE s.claim
        /\ Holds(s) => /\ later.tenure.age = Plus(s.tenure.age) /\ later.tenure.left = Less(s.tenure.left, 13)
                       /\ later.tenure.grants = {[g EXCEPT !.age = Plus(@), !.left = Less(@, 13)] : g \in s.tenure.grants}

(* R22.1, R25.2: a lease ends with its holder's identity, a member decides nothing before it has joined, and only a strict one says farewell. *)
IdentitiesBoundALease ==
    draw % 4 = 0 =>
        /\ ~Holds(Step(s, [e EXCEPT !.me = 3, !.hasJoined = FALSE], NoInput, "Tick", 0))
        /\ Step(s, [e EXCEPT !.hasJoined = FALSE], [NoInput EXCEPT !.early.grounds = "alone"], "Nudge", 0).role = s.role
        /\ s.role = "waiting" =>
            LET later == Step(s, e, NoInput, "Tick", 0)
                others == {m \in Listed(s) \cup e.candidates : m # s.me /\ m \notin Who(later.ended)}
                hasJustLeft == s.me \in Who(later.left) /\ s.me \notin Who(s.left)
            IN  UNION {ask.to : ask \in later.asks} = IF e.isStrict /\ hasJustLeft THEN others ELSE {}

(* R22.3, R22.4: a new member has no promise and no news, so it grants the lowest claim and overrides nothing at its sender. *)
NewMembersAreUnbiased ==
    draw = 1 =>
        LET zero == [number |-> 0, count |-> 0]
            answer == Decide(NewMember(1), NewView(1, Members), 2, Request(NewMember(2), "claim", 1))
            polled == Decide(NewMember(1), NewView(1, Members), 2, Request(NewMember(2), "poll", 0))
        IN  /\ answer.reply.isGranted /\ ~answer.reply.isRunning /\ polled.reply.highest = 0 /\ polled.state.released = 0
            /\ answer.reply.news.electorate.version = zero /\ answer.reply.news.progress = zero /\ answer.reply.news.isStopping
=============================================================================
