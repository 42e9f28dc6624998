------------------------------- MODULE Lease -------------------------------
(* The lease of one job under one electorate (R22.1, R22.2, R22.4).  Any   *)
(* request may be lost or late, which covers partitions, bridges and links *)
(* that work in one direction.  Each count may use any part of the truth   *)
(* about who is gone.  Time is only an order: a lease and its run end      *)
(* before the promises on which they rest.  LeaseClocks shows why they do. *)
EXTENDS LeaseQuorum

CONSTANTS
    Size,       \* the voters are 1 to Size; at first 1 holds the lease, and all have promised
    Tiebreaker,
    Claimants,
    Claims,
    Mortal,     \* the voters that may leave or crash
    Restarts,   \* whether a new process then answers at their address
    Reset,      \* the voters whose connections are reset and refused, while their datagrams pass
    Walled,     \* the voters behind a firewall that also rejects datagrams, and lets no request through
    Rejected,   \* the voters that look ended to all others in spite of R20.11, and do not notice it
    Renewing,   \* the voters whose rows the others see change at a database witness
    Evidence,   \* the parts of R20.11, R22.9 and R24.6 that are on: "port", "contact", "revival" and "row"
    Strict,     \* whether the voters have StrictGuarantees
    Leaving,    \* the voters that are known to have left, although their run may not have ended
    ClocksAgree \* whether the time of day puts each claim's number above all earlier ones

VARIABLES
    gone,
    promise,    \* that of a gone voter stays until its time is over
    highest,    \* the highest number that a voter has granted
    tenure,     \* a member's latest claim, and what has become of it
    claims,
    lastNumber, \* of the latest holder
    hasNumberFallen,
    hearers     \* the voters that have got a datagram of those in Rejected

vars == <<gone, promise, highest, tenure, claims, lastNumber, hasNumberFallen, hearers>>

Voters == 1..Size
Electorate == Side(Voters, Tiebreaker)
Running == Voters \ gone
NoPromise == [to |-> 0, number |-> 0]

(* `grants` are those of the open claim, or those on which the lease rests. *)
Idle(n) == [phase |-> "idle", number |-> n, grants |-> {}, knownGone |-> {}, bound |-> {}]
Holding(n, voters) == [Idle(n) EXCEPT !.phase = "holding", !.grants = voters]

Holders == {m \in Voters : tenure[m].phase = "holding"}

(* R20.11: the signs that firewalls and sidecars forge for a process that runs. *)
IsBetween(victims, one, other) == one # other /\ (one \in victims \/ other \in victims)
Reaches(one, other) == ~IsBetween(Walled, one, other)

HasContact(observer, subject) ==
    LET thirds == Running \ {observer, subject}
    IN  thirds = {} \/ \E third \in thirds : Reaches(observer, third)

SeemsEnded(observer, subject) ==
    /\ IsBetween(Reset \cup Walled, observer, subject)
    /\ "port" \in Evidence => IsBetween(Walled, observer, subject)
    /\ "contact" \in Evidence => HasContact(observer, subject)

Forged(observer) == {v \in Voters : SeemsEnded(observer, v)} \cup (IF observer \in hearers THEN {} ELSE Rejected \ {observer})

(* R24.6: a row that is renewed refutes the signs.  R25.1: a strict voter believes none. *)
SeemGone(observer) == gone \cup (IF Strict THEN {} ELSE Forged(observer) \ (IF "row" \in Evidence THEN Renewing ELSE {}))

(* R25.2: a strict voter says that it has left only after its run has ended. *)
KnownToLeave(observer) == IF Strict THEN {} ELSE Leaving \ {observer}

Init ==
    /\ gone = {}
    /\ promise = [v \in Voters |-> [to |-> 1, number |-> 1]]
    /\ highest = [v \in Voters |-> 1]
    /\ tenure = [m \in Voters |-> IF m = 1 THEN Holding(1, Voters) ELSE Idle(0)]
    /\ claims = 0
    /\ lastNumber = 1
    /\ hasNumberFallen = FALSE
    /\ hearers = {}

-----------------------------------------------------------------------------
(* Promises (R22.1) *)
IsFreeFor(voter, asker) == voter \in Running /\ promise[voter].to \in {0, asker}

Promise(granters, to, n) ==
    /\ promise' = [v \in Voters |-> IF v \in granters THEN [to |-> to, number |-> n] ELSE promise[v]]
    /\ highest' = [v \in Voters |-> IF v \in granters /\ highest[v] < n THEN n ELSE highest[v]]

EndPromise(voter) ==
    /\ promise[voter] # NoPromise
    /\ promise' = [promise EXCEPT ![voter] = NoPromise]
    /\ UNCHANGED <<gone, highest, tenure, claims, lastNumber, hasNumberFallen, hearers>>

(* A claim is open for less time than a promise outlasts its lease.  So a promise *)
(* on which a lease rested when the claim was sent outlasts the claim too.        *)
PromiseExpires(v) ==
    /\ \A m \in Voters : v \notin tenure[m].grants
    /\ \A m \in Voters : v \notin tenure[m].bound
    /\ EndPromise(v)

(* Each claim and lease that is over has sent a release, which may come at any time. *)
IsReleased(given) == given.number < tenure[given.to].number \/ tenure[given.to].phase = "idle"

TakeRelease(v) == v \in Running /\ promise[v] # NoPromise /\ IsReleased(promise[v]) /\ EndPromise(v)

LearnHolderEnded(v) == ~Strict /\ v \in Running /\ promise[v].to \in SeemGone(v) /\ EndPromise(v)

Renew(h, granters) ==
    /\ h \in Holders /\ h \in granters
    /\ \A v \in granters : IsFreeFor(v, h) /\ Reaches(v, h)
    /\ \E known \in SUBSET SeemGone(h) : IsQuorum(Electorate, known, granters)
    /\ Promise(granters, h, tenure[h].number)
    /\ tenure' = [tenure EXCEPT ![h].grants = granters]
    /\ UNCHANGED <<gone, claims, lastNumber, hasNumberFallen, hearers>>

(* A renewal that comes late, or whose reply is lost, binds a voter and helps no one. *)
GrantInVain(v, m) ==
    /\ v \in Running /\ promise[v] = NoPromise /\ tenure[m].number > 0 /\ tenure[m].phase # "claiming"
    /\ Promise({v}, m, tenure[m].number)
    /\ UNCHANGED <<gone, tenure, claims, lastNumber, hasNumberFallen, hearers>>

(* The claim has failed, or the lease is over and its run has ended. *)
GiveUp(m) ==
    /\ tenure[m].phase # "idle"
    /\ tenure' = [tenure EXCEPT ![m] = Idle(@.number)]
    /\ UNCHANGED <<gone, promise, highest, claims, lastNumber, hasNumberFallen, hearers>>

-----------------------------------------------------------------------------
(* Claims (R22.4).  A poll binds no one, so a claim may come at any time. *)
Numbers(claimant) == IF ClocksAgree THEN {claims + 2} ELSE (highest[claimant] + 1)..(Claims + 1)

Claim(m) ==
    /\ claims < Claims /\ tenure[m].phase = "idle" /\ IsFreeFor(m, m)
    /\ \E n \in Numbers(m) :
        /\ Promise({m}, m, n)
        /\ tenure' = [tenure EXCEPT ![m] =
            [phase |-> "claiming", number |-> n, grants |-> {m}, knownGone |-> SeemGone(m) \cup KnownToLeave(m),
             bound |-> UNION {tenure[h].grants : h \in Holders}]]
    /\ claims' = claims + 1
    /\ UNCHANGED <<gone, lastNumber, hasNumberFallen, hearers>>

GrantClaim(v, m) ==
    /\ tenure[m].phase = "claiming" /\ v \notin tenure[m].grants
    /\ IsFreeFor(v, m) /\ Reaches(v, m)
    /\ tenure[m].number > highest[v]
    /\ Promise({v}, m, tenure[m].number)
    /\ tenure' = [tenure EXCEPT ![m].grants = @ \cup {v}]
    /\ UNCHANGED <<gone, claims, lastNumber, hasNumberFallen, hearers>>

(* A restarted process has forgotten its promise and grants anything, but it is no voter. *)
Restarted == IF Restarts THEN {v + Size : v \in gone} ELSE {}

LongGone == {v \in gone : promise[v] = NoPromise}

Win(m) ==
    /\ tenure[m].phase = "claiming"
    /\ \E known \in SUBSET tenure[m].knownGone :
        WinsClaim(Electorate, known, LongGone, tenure[m].grants \cup Restarted)
    /\ tenure' = [tenure EXCEPT ![m] = Holding(@.number, @.grants)]
    /\ lastNumber' = tenure[m].number
    /\ hasNumberFallen' = (hasNumberFallen \/ tenure[m].number <= lastNumber)
    /\ UNCHANGED <<gone, promise, highest, claims, hearers>>

(* A process that leaves ends its run first and grants nothing more, like one that crashes. *)
Go(m) ==
    /\ m \in Running
    /\ gone' = gone \cup {m}
    /\ tenure' = [tenure EXCEPT ![m] = Idle(@.number)]
    /\ UNCHANGED <<promise, highest, claims, lastNumber, hasNumberFallen, hearers>>

(* R22.9: a voter hears the first holder, which it took for ended.  If that lease still rests on its *)
(* promise, the promise binds again, and the voter gives up what it has claimed or won meanwhile.    *)
Revive(v) ==
    /\ ~Strict /\ 1 \in Rejected /\ v \in Running \ (Rejected \cup hearers)
    /\ hearers' = hearers \cup {v}
    /\ IF "revival" \in Evidence /\ v \in tenure[1].grants
       THEN /\ promise' = [promise EXCEPT ![v] = [to |-> 1, number |-> tenure[1].number]]
            /\ tenure' = [tenure EXCEPT ![v] = Idle(@.number)]
       ELSE UNCHANGED <<promise, tenure>>
    /\ UNCHANGED <<gone, highest, claims, lastNumber, hasNumberFallen>>

Renewal(h) == h \in Holders /\ \E granters \in SUBSET Voters : Renew(h, granters)

Next ==
    \/ \E v \in Voters : PromiseExpires(v) \/ TakeRelease(v) \/ LearnHolderEnded(v) \/ Renewal(v) \/ GiveUp(v) \/ Revive(v)
    \/ \E m \in Claimants : Claim(m) \/ Win(m)
    \/ \E v \in Voters, m \in Claimants : GrantClaim(v, m)
    \/ \E m \in Mortal : Go(m)

Spec == Init /\ [][Next]_vars

NextWithLateRequests == Next \/ \E v \in Voters, m \in Voters : GrantInVain(v, m)

SpecWithLateRequests == Init /\ [][NextWithLateRequests]_vars

-----------------------------------------------------------------------------
AtMostOneHolds == Cardinality(Holders) <= 1

(* Even where the signs of an end are forged, no voter leads beside a holder that it has heard and that counts on it. *)
HeardHolderHasNoRival == 1 \in Holders => hearers \cap tenure[1].grants \cap Holders = {}

NumbersGrow == ~hasNumberFallen

(* Of any two halves of the voters that are not gone, one can hold the lease while the tiebreaker runs. *)
OneHalfCanHold ==
    Tiebreaker \in Running =>
        \A half \in SUBSET Running : IsQuorum(Electorate, gone, half) \/ IsQuorum(Electorate, gone, Running \ half)

(* Survivors that all reach each other need not wait for the promises of those that are gone. *)
SurvivorsNeedNotWait == WinsClaim(Electorate, gone, LongGone, Running)
=============================================================================
