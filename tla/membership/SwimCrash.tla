----------------------------- MODULE SwimCrash -----------------------------
(***************************************************************************)
(* A closed port ends a suspicion (R14.12, R16.10).  One prober probes one *)
(* target, with one helper.  Each behaviour has one of the Faults, which   *)
(* may make the port of a running target look closed, and the target may   *)
(* crash in any of them.  The host may report the port at any moment.      *)
(* Suspicions never expire here, so each Down is one of this rule.         *)
(***************************************************************************)
EXTENDS CrashRules

CONSTANTS
    MaxProbes,
    DownIsFinal

VARIABLES
    fault,        \* which of the Faults this behaviour has
    target,       \* "running", "paused" or "crashed"
    firewall,     \* whether the firewall of the fault rejects packets now
    probes,       \* how many probes were begun
    stage,        \* of the probe: "idle", "pinged" or "helped"
    answer,       \* "none", "direct", "indirect", or "nack" if the helper got none
    me,           \* what the prober knows of the target and of itself
    hasAnswered,  \* some probe was answered
    outlived      \* a whole probe has passed since the crash, and then the port was reported

world == <<fault, target, firewall>>
probe == <<probes, stage, answer>>
record == <<me, hasAnswered>>
vars == <<world, probe, record, outlived>>

Faults == {
    "pause",           \* the target pauses
    "link",            \* the link rejects all packets, and the target pauses once that is known
    "only TCP",        \* the target's UDP port always looks closed, and the target pauses
    "known flows",     \* a firewall passes the probes and rejects the check, and the target pauses
    "own firewall",    \* a firewall around the prober comes and goes
    "late",            \* the same, after the target has paused and has refuted
    "their firewall"   \* a firewall around the target comes and goes, which no member can tell from a crash
}

Init ==
    /\ fault \in Faults /\ target = "running" /\ firewall = FALSE
    /\ probes = 0 /\ stage = "idle" /\ answer = "none"
    /\ me = Unsuspected(DownIsFinal)
    /\ hasAnswered = FALSE /\ outlived = FALSE

-----------------------------------------------------------------------------
(* The world *)

DatagramsPass == ~firewall /\ fault \notin {"link", "only TCP"}
PortLooksClosed == target = "crashed" \/ ~DatagramsPass \/ fault = "known flows"
StreamIsRefused == target = "crashed" \/ firewall \/ fault = "link"
HelperIsReached == ~(firewall /\ fault # "their firewall")
HelperReachesTarget == target = "running" /\ ~(firewall /\ fault = "their firewall")

MayPause ==
    \/ fault \in {"pause", "only TCP", "known flows"}
    \/ fault = "link" /\ hasAnswered
    \/ fault = "late" /\ probes = 0

(* In the fault "late", a pause has ended before the second probe, and the firewall comes after that probe. *)
MaySwitch ==
    \/ fault \in {"own firewall", "their firewall"}
    \/ fault = "late" /\ probes >= 2 /\ stage = "idle" /\ hasAnswered /\ target # "paused"

Change ==
    /\ \/ target = "running" /\ MayPause /\ target' = "paused" /\ UNCHANGED firewall
       \/ target = "paused" /\ target' = "running" /\ UNCHANGED firewall
       \/ target # "crashed" /\ stage = "idle" /\ me.st = "alive" /\ target' = "crashed" /\ UNCHANGED firewall
       \/ MaySwitch /\ firewall' = ~firewall /\ UNCHANGED target
    /\ UNCHANGED <<fault, probe, record, outlived>>

-----------------------------------------------------------------------------
(* The prober *)

Ping ==
    /\ stage = "idle" /\ probes < MaxProbes /\ me.st # "down"
    /\ probes' = probes + 1 /\ stage' = "pinged"
    /\ answer' = IF target = "running" /\ DatagramsPass THEN "direct" ELSE "none"
    /\ UNCHANGED <<world, record, outlived>>

Help ==
    /\ stage = "pinged" /\ stage' = "helped"
    /\ answer' = IF answer = "direct" \/ ~HelperIsReached THEN answer
                 ELSE IF HelperReachesTarget THEN "indirect" ELSE "nack"
    /\ UNCHANGED <<world, probes, record, outlived>>

Conclude ==
    /\ stage = "helped" /\ me.st # "down"
    /\ stage' = "idle" /\ answer' = "none"
    /\ IF answer \in {"direct", "indirect"}
       THEN me' = NoteAnswer(me, answer = "indirect") /\ hasAnswered' = TRUE
       ELSE me' = NoteFailure(me, answer = "nack", FALSE) /\ UNCHANGED hasAnswered
    /\ UNCHANGED <<world, probes, outlived>>

(* R16.10: what the host demands before it reports.  Verdicts.HasCrashed     *)
CheckCrashed == PortLooksClosed /\ (On("stream") => StreamIsRefused)

Report ==
    /\ me.st # "down" /\ CheckCrashed
    /\ me' = PortClosed(me)
    /\ outlived' = (target = "crashed" /\ me.st = "suspect")
    /\ UNCHANGED <<world, probe, hasAnswered>>

Next == Change \/ Ping \/ Help \/ Conclude \/ Report

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
IsFalseDown == me.st = "down" /\ target # "crashed"

(* Only a firewall that rejects all packets around the target makes a running member Down. *)
NoFalseDown == IsFalseDown => fault = "their firewall"

(* That member can refute it (R13.3). *)
NoMistakeIsFinal == IsFalseDown => ~DownIsFinal

(* On a healthy network, one failed probe and one report are enough, unless the last answer was late. *)
ACrashIsKnown == (outlived /\ fault = "pause" /\ ~me.linkFault /\ ~DownIsFinal) => me.st = "down"
=============================================================================
