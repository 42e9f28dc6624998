----------------------------- MODULE LeaseSplit -----------------------------
(* A member that is cut off begins no second lease (R22.5, R22.8, R22.9,   *)
(* R24.3, R25.1).  Walks hardly ever reach the rules that prevent it,      *)
(* because each needs a long series of events.  So the timely members here *)
(* live through fixed stories, and claim on any grounds that their step    *)
(* accepts.  The properties say only who may have the lease.               *)
EXTENDS LeaseTimely

CONSTANT Safeguards \* "seeds" (R22.8), "witness" (R24.3) and "strict" (R25.1)

VARIABLES
    story,      \* its events, of which `history` has those that have happened
    safeguard   \* the only one that the members have in this story, or "none"

plot == <<story, safeguard>>

(* Something happens to some members, and then that many ticks pass. *)
Then(kind, some, ticks) == [kind |-> kind, at |-> some, wait |-> ticks]

(* Each story lists the safeguards of which any one must be enough.  Members 1 to 3 have a lease first, and 1 holds it. *)
Stories ==
    LET Story(events, enough) == [events |-> <<Then("found", {}, 2)>> \o events, enough |-> enough]
        isolated == <<Then("cut", {3}, PromiseTime)>>
        lost == <<Then("cut", {1, 2}, 0), Then("crash", {1, 2}, PromiseTime)>>
    IN  {\* A deployment replaces the voters that a member cannot reach, and an operator removes all of them, or only one.
         Story(isolated \o <<Then("start", {4}, 2), Then("crash", {1}, 4), Then("crash", {2}, 4), Then("remove", {1, 2}, 2)>>, {"seeds", "witness"}),
         Story(isolated \o <<Then("start", {4}, 2), Then("crash", {2}, 2), Then("remove", {2}, 2)>>, {}),
         \* A partition outlasts MaxPartitionTime, with a voter or the holder on the smaller side.
         Story(isolated \o <<Then("outlast", {3}, 2)>>, {"witness", "strict"}),
         Story(<<Then("cut", {1}, PromiseTime + 2), Then("outlast", {1}, 2)>>, {"witness"}),
         \* A member starts behind a partition, and its seeds name no one else.
         Story(<<Then("cut", {4}, 0), Then("start", {4}, 4)>>, {"witness"}),
         \* A firewall forges the ends of two voters while the witness fails.  Then the witness shows their rows again.
         Story(<<Then("cut", {3}, 0), Then("forge", {1, 2}, 4), Then("refute", {1, 2}, PromiseTime)>>, {"witness", "strict"}),
         \* Two machines are really lost, so no safeguard may keep the survivor from the lease.
         Story(lost \o <<Then("remove", {1, 2}, 2)>>, {"seeds", "witness", "strict"}),
         Story(lost \o <<Then("outlast", {3}, 2)>>, {"witness"})}

Struck(kind) == UNION {history[i].at : i \in {j \in DOMAIN history : history[j].kind = kind}}

(* No end is known across the cut.  A new member needs a tick to read the rows. *)
SideView(m) ==
    LET near == {other \in Running : Reaches(m, other)}
        Told(kind) == IF m \in cut THEN Struck(kind) ELSE {}
        forged == Told("forge") \ Told("refute")
        hasWitness == safeguard = "witness"
        isReading == hasWitness /\ Last = Then("start", {m}, Last.wait) /\ since = 0
        rows == IF hasWitness /\ ~isReading /\ forged = {} THEN Running \ near ELSE {}
        refuted == IF hasWitness THEN Told("refute") ELSE {}
        known == WithActive([views[m] EXCEPT !.ended = {other \in down : other \in cut <=> m \in cut} \cup (Told("forge") \ refuted)], near)
    IN  [known EXCEPT
            !.timeOfDay = 2 * clock + 2, !.removed = Struck("remove"),
            !.isStrict = safeguard = "strict", !.strict = IF safeguard = "strict" THEN Members ELSE {},
            !.hasUnmetSeeds = safeguard = "seeds" /\ Running \ (near \cup Founders) # {},
            !.witnessed = IF hasWitness THEN Members ELSE {}, !.isWitnessUndecided = isReading,
            !.outOfReach = rows, !.heirs = rows \ Founders, !.refuted = refuted, !.heard = refuted]

Unaware == {m \in Running : [SideView(m) EXCEPT !.timeOfDay = views[m].timeOfDay] # views[m]}
Beating == {m \in Running : IsBeatDue(m)}
Hopeful == {m \in Running \ tried : members[m].role = "waiting" /\ ~\E h \in Holders : Reaches(m, h)}

Duty ==
    CASE calls # {}   -> "call"
      [] Unaware # {} -> "notice"
      [] Beating # {} -> "beat"
      [] Hopeful # {} -> "claim"
      [] OTHER        -> IF since < Last.wait THEN "tick" ELSE "event"

CallIsSettled == CallEnds /\ UNCHANGED plot
SideIsSeen == Duty = "notice" /\ UNCHANGED <<timeline, plot>> /\ \E m \in {Oldest(Unaware)} : See(m, SideView(m))
LeaseIsRenewed == Duty = "beat" /\ UNCHANGED <<timeline, plot>> /\ Beat(Oldest(Beating))
TicksPass == Duty = "tick" /\ Pass(2) /\ since' = since + 2 /\ tried' = {} /\ UNCHANGED <<history, plot>>

(* The step has no wait for MaxPartitionTime, so the story says when that is over. *)
MemberTries ==
    /\ Duty = "claim" /\ UNCHANGED <<history, since, plot>>
    /\ \E m \in {Oldest(Hopeful)} : \E view \in {SideView(m)} : \E s \in {BeforeClaims(members[m], view)} :
        LET offered == {"quorum", "noVoters", "removed"} \cup IF m \in Struck("outlast") THEN {"alone"} ELSE {}
            choices == [grounds : offered, willing : {{other \in Addressees(s, view) : Reaches(m, other)}}]
            accepted == {choice \in choices : MayClaim(s, view, choice)}
        IN  /\ tried' = tried \cup {m}
            /\ \E choice \in IF accepted = {} THEN {NoChoice} ELSE accepted :
                Take(m, view, [NoInput EXCEPT !.early = choice], "Tick", 0, LAMBDA unused : calls)

StoryGoesOn ==
    /\ Duty = "event" /\ history # story /\ UNCHANGED plot
    /\ \E event \in {story[Len(history) + 1]} :
        LET Add(kind, some) == IF event.kind = kind THEN some \cup event.at ELSE some
        IN  /\ history' = Append(history, event) /\ since' = 0 /\ tried' = {}
            /\ Upset(Add("start", started), Add("crash", down), Add("cut", cut))

SplitNext == CallIsSettled \/ SideIsSeen \/ LeaseIsRenewed \/ MemberTries \/ TicksPass \/ StoryGoesOn

Split ==
    /\ Init /\ since = 0 /\ tried = {}
    /\ \E one \in Stories :
        /\ story = one.events /\ history = <<one.events[1]>>
        /\ safeguard \in IF one.enough \cap Safeguards = {} THEN {"none"} ELSE one.enough \cap Safeguards
    /\ [][SplitNext]_<<vars, timeline, plot>>

-----------------------------------------------------------------------------
(* R22.7: a forged end excuses a second holder, but only until the members have seen it refuted. *)
IsExcused == safeguard # "strict" /\ Struck("forge") # {} /\ (Struck("refute") = {} \/ Unaware # {})

NoSecondHolder == Cardinality(Holders) <= 1 \/ IsExcused

(* A lease that is won and at once given up does harm too: its higher version deposes the holder when the sides meet (R22.3). *)
NoLeaseIsWonBesideAHolder ==
    Stepped(LET number == After.electorate.version.number
                isOwn == HasNews => number # News.electorate.version.number
            IN  (number # Before.electorate.version.number /\ isOwn) => Holders \subseteq {Me} \/ IsExcused)

OneHoldsInTheEnd == (history = story /\ Duty = "event") => Cardinality(Holders) = 1
=============================================================================
