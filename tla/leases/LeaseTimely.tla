---------------------------- MODULE LeaseTimely ----------------------------
(* A lease is available.  The safety of LeaseCluster would also hold if no *)
(* member ever won.  Here its members live in a timely world: each call is *)
(* answered or fails at once, and each member sees the truth about its     *)
(* cluster.  So the order of steps is fixed, and only the events vary.     *)
(* After each event the cluster has `Period` ticks to settle.              *)
EXTENDS LeaseSteps, Sequences

CONSTANTS
    EventCount, \* how many events there are in a row
    Period,
    IsFounded   \* whether the first event waits until the founders have a lease

VARIABLES
    history,    \* the events so far, each with its kind, its member, and the holders and voters before it
    since,      \* the ticks since the last event
    tried       \* the members that have tried to claim since the last tick

timeline == <<history, since, tried>>

Oldest(among) == CHOOSE first \in among : \A other \in among : first <= other
Main == Running \ cut

(* R24.2: a member asks the witness once a voter has been silent for some seconds. *)
TrueView(m) ==
    LET leavers == {other \in down : members[other].jobs = 0}
        known == [views[m] EXCEPT !.left = leavers, !.ended = down \ leavers]
        vote == members[m].electorate.new.witnessVote
        wins == m \in Main /\ since >= 4 /\ vote \notin Decided \cup {0} /\ members[m].electorate.new.voters \cap cut # {}
    IN  [WithActive(known, {other \in Running : Reaches(m, other)}) EXCEPT
            !.openWitnessVote = IF m \in Witnessed \cap Main THEN NextWitnessVote(m) ELSE 0,
            !.wonWitnessVotes = IF wins THEN @ \cup {vote} ELSE @,
            !.timeOfDay = Highest + 2]

IsOutdated(m) == views[m].timeOfDay = 1 \/ [TrueView(m) EXCEPT !.timeOfDay = views[m].timeOfDay] # views[m]
IsBeatDue(m) == members[m].role = "holding" /\ \E g \in members[m].tenure.grants : g.from = m /\ g.age > 0
MustReport(m) == members[m].role = "holding" /\ members[m].progress.number # members[m].tenure.number

(* The next step is the first kind in this list that some member has to take. *)
Task ==
    CASE calls # {}                                -> "call"
      [] \E m \in Running : IsOutdated(m)          -> "notice"
      [] \E m \in Running : IsBeatDue(m)           -> "beat"
      [] \E m \in Running : MustReport(m)          -> "report"
      [] \E m \in Running \ tried : members[m].role = "waiting" /\ members[m].promise.to \notin Main \cap Holders -> "claim"
      [] OTHER                                     -> IF since < Period THEN "tick" ELSE "event"

CallEnds ==
    /\ calls # {} /\ UNCHANGED timeline
    /\ \E c \in {CHOOSE any \in calls : TRUE} :
        IF c.isAnswered THEN Return(c) ELSE IF Reaches(c.from, c.to) THEN Arrive(c) ELSE Fail(c)

MemberSees ==
    Task = "notice" /\ UNCHANGED timeline /\ \E m \in {Oldest({x \in Running : IsOutdated(x)})} : See(m, TrueView(m))

HolderRenews == Task = "beat" /\ UNCHANGED timeline /\ Beat(Oldest({x \in Running : IsBeatDue(x)}))

HolderReports ==
    /\ Task = "report" /\ UNCHANGED timeline
    /\ \E m \in {Oldest({x \in Running : MustReport(x)})} : Happen(m, "Reported", Version(members[m].tenure.number, 1))

(* Members try in the order of their age, and one that has just yielded comes last. *)
MemberClaims ==
    /\ Task = "claim" /\ UNCHANGED <<history, since>>
    /\ \E m \in {Oldest({x \in Running \ tried : members[x].role = "waiting"})} :
       \E view \in {TrueView(m)} :
       \E s \in {BeforeClaims(members[m], view)} :
       \E willing \in {{other \in Addressees(s, view) : Reaches(m, other)}} :
        /\ tried' = tried \cup {m}
        /\ Take(m, view, [NoInput EXCEPT !.early = [grounds |-> GroundsOf(s, view, willing), willing |-> willing]], "Tick", 0,
                LAMBDA unused : calls)

TimePasses == Task = "tick" /\ Pass(2) /\ since' = since + 2 /\ tried' = {} /\ UNCHANGED history

-----------------------------------------------------------------------------
Voters == UNION {members[m].electorate.new.voters : m \in Main \cap Holders}

IsEvent(kind, m) ==
    /\ Len(history) < EventCount /\ Task = "event"
    /\ history' = Append(history, [kind |-> kind, at |-> m, holders |-> Main \cap Holders, voters |-> Voters, number |-> lastNumber])
    /\ since' = 0 /\ tried' = IF kind = "yield" THEN {m} ELSE {}

MemberCrashes(m) == m \in Main /\ IsEvent("crash", m) /\ Upset(started, down \cup {m}, cut)
(* R22.5: founders wait for a silent member that they have never talked to, so no machine is lost before the founding. *)
MachineIsLost(m) == m \in Main /\ cut = {} /\ lastNumber > 0 /\ IsEvent("loss", m) /\ Upset(started, down, {m})
JobIsRemoved(m) == m \in Main /\ members[m].jobs > 0 /\ IsEvent("quit", m) /\ Happen(m, "JobRemoved", 0)
HolderYields(m) == m \in Main \cap Holders /\ IsEvent("yield", m) /\ Happen(m, "Yield", 0)
MemberStarts(m) == m \notin started /\ IsEvent("start", m) /\ Upset(started \cup {m}, down, cut)

TimelyNext ==
    \/ CallEnds \/ MemberSees \/ HolderRenews \/ HolderReports \/ MemberClaims \/ TimePasses
    \/ \E m \in Mortal : MemberCrashes(m) \/ MachineIsLost(m) \/ JobIsRemoved(m) \/ HolderYields(m)
    \/ MemberStarts(Size)

Timely ==
    /\ Init /\ history = <<>>
    /\ IF IsFounded THEN since = Period - 4 /\ tried = {} ELSE since = Period /\ tried = Members
    /\ [][TimelyNext]_<<vars, timeline>>

-----------------------------------------------------------------------------
IsQuiet == calls = {} /\ Task \in {"tick", "event"}
IsSettled == clock > 0 /\ since >= Period /\ IsQuiet
Last == history[Len(history)]
Able == {m \in Main : members[m].jobs > 0}

(* Whether the members that reach each other are more than the lost ones, or as many with a witness. *)
AreEnough == Able # {} /\ (Cardinality(Able) > Cardinality(cut) \/ (cut \cup Able \subseteq Witnessed /\ Able = Main))

(* The steps come to an end.  Members that exchange calls forever never settle, and the properties below would hold without any holder. *)
MembersComeToRest == <>[][FALSE]_<<vars, timeline>>

(* R22.2, R22.5, R24.2 *)
SomeMemberHolds == (IsSettled /\ AreEnough) => Cardinality(Holders \cap Able) = 1

(* R22.1: what happens to another member does not end a holder's lease. *)
HoldersKeepTheirLease ==
    (history # <<>> /\ AreEnough /\ Last.holders \ {Last.at} # {}) => (Last.holders \subseteq Holders /\ lastNumber = Last.number)

(* R22.1, R22.4: only a silent holder makes its successor wait for the promises. *)
TakeoversAreQuick ==
    (history # <<>> /\ cut = {} /\ Able # {} /\ since >= 2 /\ IsQuiet) => Holders \cap Able # {}

(* R22.3: the voters are the members with the job.  A silent one stays until another comes or goes. *)
VotersAreTheMembers ==
    IsSettled => \A h \in Holders \cap Main :
        LET list == members[h].electorate
            isUnchanged == history = <<>> \/ Able = Last.voters \ cut
        IN  /\ list.old.voters = {} /\ list.new.tiebreaker = h
            /\ list.new.voters \ cut = Able
            /\ (history # <<>> /\ Witnessed = {}) => list.new.voters \cap cut = IF isUnchanged THEN Last.voters \cap cut ELSE {}
            /\ cut = {} => ((list.new.witnessVote # 0) <=> (Able \subseteq Witnessed /\ Able # {h}))

(* R22.3: the electorate comes to rest.  The founding and each event cause at most two changes, of two steps each. *)
ChangesComeToAnEnd == \A m \in Members : members[m].electorate.version.count <= 4 * (Len(history) + 1)

(* R22.1, R22.3, R22.6: each member has promised the holder, and has its electorate and its progress. *)
AllFollowTheHolder ==
    IsSettled => \A h \in Holders \cap Main :
        /\ Outside(members[h], views[h]).mayRun /\ Outside(members[h], views[h]).isReported
        /\ members[h].progress.number = members[h].tenure.number
        /\ members[h].tenure.left = LeaseTime
        /\ \A m \in Main :
            /\ members[m].promise = [to |-> h, number |-> members[h].tenure.number, left |-> PromiseTime]
            /\ members[m].electorate = members[h].electorate /\ members[m].progress = members[h].progress
            /\ m # h => ~Outside(members[m], views[m]).mayRun
=============================================================================
