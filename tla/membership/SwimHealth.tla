----------------------------- MODULE SwimHealth -----------------------------
(***************************************************************************)
(* Local health (R14.1, R14.4 to R14.6): what the prober of SwimProbe      *)
(* learns about itself, its links and its helpers.                         *)
(***************************************************************************)
EXTENDS SwimProbe, FiniteSets

CONSTANTS
    MaxHealth,      \* MaxLocalHealth: the worst score
    MaxLinkFaults,  \* so many probes that only helpers answered impair a link
    Troubles        \* how often we refute a suspicion, or our host runs late

VARIABLES
    score,     \* our local health: 0 is good
    nacks,     \* the helpers that said that the target did not answer
    direct,    \* whether the target answered by itself
    links,     \* for each peer, the probes that only helpers answered
    impaired,  \* whether our host runs late
    trouble,   \* what is left of Troubles
    got,       \* the answers that arrived during their own probe
    troubled,  \* the probes during which our host ran late
    unfair     \* the step properties that were broken

mine == <<score, nacks, direct, links, impaired, trouble, got, troubled, unfair>>
all == <<vars, mine>>

Within(n, most) == IF n < 0 THEN 0 ELSE IF n > most THEN most ELSE n

InitHealth ==
    /\ Init
    /\ score = 0 /\ nacks = {} /\ direct = FALSE /\ links = [m \in Peer |-> 0]
    /\ impaired = FALSE /\ trouble = Troubles
    /\ got = {} /\ troubled = {} /\ unfair = {}

(* R14.1: what a failed probe costs: one for each helper that neither      *)
(* answered nor sent a Nack.  Probing.blame                                *)
Blame(nacked) == IF helpers = {} \/ ~On("R14.1") THEN 1 ELSE Cardinality(helpers \ nacked)

(* The same by what arrived, whatever the prober remembers of it. *)
Asked == {q.t : q \in {x \in net : x.k = "pingreq" /\ x.p = number}}
Silent(arrived) == Asked \ {q.f : q \in {x \in arrived : x.k = "nack"}}
FairBlame(arrived) == IF Asked = {} THEN 1 ELSE Cardinality(Silent(arrived))

(* R14.5: a probe of the target was answered.  Health.answered *)
LinkFaults == IF direct THEN 0 ELSE Within(links[target] + 1, MaxLinkFaults)

(* R7.2, R14.1, R14.4: a probe ends.  These helpers sent a Nack, and these *)
(* answers arrived.  Probing.conclude                                      *)
Conclude(nacked, arrived) ==
    LET mayJudge == On("R14.4") => ~impaired
        cost == IF target = 0 THEN 0 ELSE IF answered THEN -1 ELSE IF mayJudge THEN Blame(nacked) ELSE 0
        isHeard == \E q \in arrived : q.k = "ack"
    IN /\ score' = Within(score + cost, MaxHealth)
       /\ IF mayJudge THEN Suspect ELSE UNCHANGED suspects
       /\ links' = IF answered /\ On("R14.5") THEN [links EXCEPT ![target] = LinkFaults] ELSE links
       /\ unfair' = unfair
            \cup (IF Failed /\ mayJudge /\ cost # FairBlame(arrived) THEN {"OnlySilenceCosts"} ELSE {})
            \cup (IF answered /\ isHeard # (links'[target] = 0) THEN {"LinksAreKnown"} ELSE {})

ForgetAnswers == nacks' = {} /\ direct' = FALSE /\ got' = {}
NoProbe ==
    /\ target' = 0 /\ answered' = FALSE /\ indirect' = FALSE /\ helpers' = {}
    /\ UNCHANGED <<number, net, heard>>

(* R7.2: the next probe.  Probing.probeRandomMember *)
NextProbe(m) ==
    /\ Begin(m) /\ Conclude(nacks, got) /\ ForgetAnswers
    /\ troubled' = IF impaired THEN troubled \cup {number + 1} ELSE troubled
    /\ UNCHANGED <<impaired, trouble>>

(* R7.2: the last probe ends, and no other begins. *)
LastProbe ==
    /\ number = MaxProbes /\ target # 0 /\ indirect
    /\ NoProbe /\ Conclude(nacks, got) /\ ForgetAnswers
    /\ UNCHANGED <<impaired, trouble, troubled>>

(* R14.6: only Alive members are asked to help.  Sending.askHelpers *)
Suspected == IF On("R14.6") THEN {s.m : s \in suspects} ELSE {}
AskHelpers == Ask((Peer \ {target}) \ Suspected) /\ UNCHANGED mine

(* R14.1: a helper that pinged the target, and was not answered yet, says so. *)
(* Helping.giveUp                                                          *)
GiveUp(q) ==
    LET nack == Packet("nack", q.f, Prober, 0, q.p)
    IN /\ q \in net /\ q.k = "indirectping" /\ nack \notin net
       /\ ~\E x \in net : x.k = "forwardedack" /\ x.f = q.f /\ x.p = q.p
       /\ net' = net \cup {nack}
       /\ UNCHANGED <<number, target, answered, indirect, helpers, heard, suspects, mine>>

With(q) == IF q.p = number /\ target # 0 THEN got \cup {q} ELSE got
Arrives(q) == got' = With(q)

(* R14.1: a Nack arrives.  If all helpers sent one, the probe has failed,  *)
(* and is concluded at once.  Probing.hearNack                             *)
ReceiveNack(q) ==
    LET nacked == nacks \cup {q.f}
        isLast == ~answered /\ nacked = helpers
    IN /\ q \in net /\ q.k = "nack" /\ q \notin got
       /\ target # 0 /\ q.n = Wire(number) /\ q.f \in helpers \ nacks
       /\ IF isLast THEN NoProbe /\ Conclude(nacked, With(q)) /\ ForgetAnswers
          ELSE /\ nacks' = nacked /\ Arrives(q)
               /\ UNCHANGED <<vars, score, direct, links, unfair>>
       /\ UNCHANGED <<impaired, trouble, troubled>>

(* R7.4, R14.5: the target answers by itself, perhaps after a helper did.  *)
(* Probing.acknowledge                                                     *)
ReceiveDirect(q) ==
    /\ IsAck(q) /\ ~direct
    /\ answered' = TRUE /\ direct' = TRUE
    /\ Arrives(q)
    /\ UNCHANGED <<number, target, indirect, helpers, net, heard, suspects>>
    /\ UNCHANGED <<score, nacks, links, impaired, trouble, troubled, unfair>>

(* R14.1: we refuted a suspicion of ourselves.  OwnIdentity.update *)
RefuteOurs ==
    /\ trouble > 0 /\ trouble' = trouble - 1
    /\ score' = Within(score + 1, MaxHealth)
    /\ UNCHANGED <<vars, nacks, direct, links, impaired, got, troubled, unfair>>

(* R14.4: our host runs late, or no longer.  The probe in progress is void. *)
(* Health.observe                                                          *)
Observe ==
    /\ impaired \/ trouble > 0
    /\ impaired' = ~impaired
    /\ trouble' = IF impaired THEN trouble ELSE trouble - 1
    /\ score' = IF impaired THEN score ELSE Within(score + 1, MaxHealth)
    /\ troubled' = IF target = 0 THEN troubled ELSE troubled \cup {number}
    /\ IF On("R14.4") THEN NoProbe /\ ForgetAnswers ELSE UNCHANGED <<vars, nacks, direct, got>>
    /\ UNCHANGED <<suspects, links, unfair>>

AnswerAtPeer == PeerAnswers /\ UNCHANGED mine
ForwardedAckCounts == ForwardedAckArrives /\ UNCHANGED mine
DirectAckArrives == \E q \in net : ReceiveDirect(q)
HelperGivesUp == \E q \in net : GiveUp(q)
NackArrives == \E q \in net : ReceiveNack(q)

NextHealth ==
    \/ LastProbe \/ AskHelpers \/ RefuteOurs \/ Observe
    \/ \E m \in Peer : NextProbe(m)
    \/ AnswerAtPeer \/ ForwardedAckCounts \/ DirectAckArrives \/ HelperGivesUp \/ NackArrives

SpecHealth == InitHealth /\ [][NextHealth]_all

(* The score never leaves its bounds (R14.1). *)
HealthIsBounded == score \in 0 .. MaxHealth

(* A failed probe costs one for each helper that is silent, and nothing if *)
(* all say that they heard us (R14.1).                                     *)
OnlySilenceCosts == "OnlySilenceCosts" \notin unfair

(* A probe is over when all helpers that were asked say that it failed     *)
(* (R14.1).                                                                *)
TheLastNackEndsAProbe == (target # 0 /\ ~answered /\ Asked # {}) => Silent(got) # {}

(* No suspicion follows from a probe during which our host ran late (R14.4). *)
TheImpairedSuspectNone == \A s \in suspects : s.p \notin troubled

(* A link has no fault exactly if the member answered the last time by     *)
(* itself (R14.5).                                                         *)
LinksAreKnown == "LinksAreKnown" \notin unfair

(* No member is asked to help while it is Suspect (R14.6). *)
HelpersAreAlive ==
    \A q \in net : q.k = "pingreq" => ~\E s \in suspects : s.m = q.t /\ s.p < q.p
=============================================================================
