----------------------------- MODULE SwimWatch -----------------------------
(***************************************************************************)
(* A closed connection makes a member look at once (R14.13).  A watcher    *)
(* has a connection to a target, and a helper may be the third member.     *)
(* Each behaviour has one of the Faults.  There are no probes, and         *)
(* suspicions never expire, so each Down is one of this rule.              *)
(***************************************************************************)
EXTENDS CrashRules, Sequences

CONSTANT
    Pausable    \* the Faults in which the target may also pause

VARIABLES
    fault,      \* which of the Faults this behaviour has
    hasHelper,  \* whether there is a third member
    strikes,    \* whether the fault is in effect now
    target,     \* "running", "paused", "crashed", "left" or "exited"
    isOpen,     \* whether the connection is open at the target's end
    wire,       \* what the watcher has yet to read from the connection: "left" or "end"
    request,    \* whether PingReq(target, 0) is on its way to the helper
    stage,      \* of each member's examination: "idle", "ping", "udp", "tcp" or "closed"
    view        \* what each member knows of the target

world == <<fault, hasHelper, strikes, target, isOpen>>
vars == <<world, wire, request, stage, view>>

Examiners == {"watcher", "helper"}

(* The faults that end the connection.  Each comes and goes. *)
Cuts == {
    "proxy",           \* a proxy ends the idle connection
    "only TCP",        \* the same, and the target's UDP port always looks closed
    "sidecar",         \* the target's sidecar restarts, and refuses TCP meanwhile
    "known flows",     \* a firewall resets TCP and rejects new flows, but passes the datagrams between members
    "link",            \* the link between the watcher and the target rejects all packets
    "own firewall",    \* a firewall around the watcher rejects all packets
    "their firewall"   \* the same around the target, which no member can tell from a crash
}

Faults == Cuts \cup {"none", "leave"}

Init ==
    /\ fault \in Faults /\ hasHelper \in BOOLEAN /\ strikes = FALSE
    /\ target = "running" /\ isOpen = TRUE /\ wire = <<>> /\ request = FALSE
    /\ stage = [member \in Examiners |-> "idle"]
    /\ view = [member \in Examiners |-> Unsuspected(FALSE)]

-----------------------------------------------------------------------------
(* The world *)

Strikes(faults) == strikes /\ fault \in faults
HasEnded == target \in {"crashed", "exited"}

IsCutOff(member) == Strikes({"their firewall"}) \/ (member = "watcher" /\ Strikes({"link", "own firewall"}))
DatagramsPass(member) == ~IsCutOff(member) /\ fault # "only TCP"
PortLooksClosed(member) == HasEnded \/ ~DatagramsPass(member) \/ Strikes({"known flows"})
StreamIsRefused(member) == HasEnded \/ IsCutOff(member) \/ Strikes({"sidecar", "known flows"})

EndConnection == isOpen' = FALSE /\ wire' = IF isOpen THEN Append(wire, "end") ELSE wire

Switch ==
    /\ fault \in Cuts /\ strikes' = ~strikes /\ EndConnection
    /\ UNCHANGED <<fault, hasHelper, target, request, stage, view>>

Pause ==
    /\ fault \in Pausable /\ target \in {"running", "paused"}
    /\ target' = IF target = "running" THEN "paused" ELSE "running"
    /\ UNCHANGED <<fault, hasHelper, strikes, isOpen, wire, request, stage, view>>

(* Only probes find a crash while there is no connection, so such a crash is left to SwimCrash. *)
Crash ==
    /\ isOpen /\ target \in {"running", "paused"} /\ target' = "crashed" /\ EndConnection
    /\ UNCHANGED <<fault, hasHelper, strikes, request, stage, view>>

(* The gossip of the leave may be late or lost, so only the copy on the connection counts.  Watchers.Tick *)
Leave ==
    /\ fault = "leave" /\ target = "running" /\ target' = "left"
    /\ wire' = IF On("leave") THEN Append(wire, "left") ELSE wire
    /\ UNCHANGED <<fault, hasHelper, strikes, isOpen, request, stage, view>>

Exit ==
    /\ target = "left" /\ target' = "exited" /\ EndConnection
    /\ UNCHANGED <<fault, hasHelper, strikes, request, stage, view>>

-----------------------------------------------------------------------------
(* The hosts of the watcher and the helper *)

(* Judge.Examine *)
Examine(member, isDue) == stage' = IF isDue THEN [stage EXCEPT ![member] = "ping"] ELSE stage

(* SuccessorWatch.OnEnded *)
Read ==
    /\ wire # <<>> /\ wire' = Tail(wire)
    /\ view' = IF Head(wire) = "left" THEN [view EXCEPT !["watcher"].st = "left"] ELSE view
    /\ Examine("watcher", On("R14.13") /\ Head(wire) = "end" /\ view["watcher"].st # "left")
    /\ UNCHANGED <<world, request>>

(* Judge.Accepted *)
Help ==
    /\ request /\ request' = FALSE
    /\ view' = [view EXCEPT !["helper"] = HearRequest(@, TRUE, TRUE)]
    /\ Examine("helper", view'["helper"].unreachable)
    /\ UNCHANGED <<world, wire>>

(* An examination ends at the first sign of life. *)
Advance(member, now, next, isSignOfLife) ==
    /\ stage[member] = now
    /\ stage' = [stage EXCEPT ![member] = IF isSignOfLife THEN "idle" ELSE next]

(* Judge.Advance *)
Ping(member) ==
    /\ Advance(member, "ping", "udp", On("ping") /\ target \in {"running", "left"} /\ DatagramsPass(member))
    /\ UNCHANGED <<world, wire, request, view>>

(* R16.10.  Judge.CheckCrash *)
CheckUdp(member) ==
    /\ Advance(member, "udp", "tcp", On("udp") /\ ~PortLooksClosed(member))
    /\ UNCHANGED <<world, wire, request, view>>

CheckTcp(member) ==
    /\ Advance(member, "tcp", "closed", On("tcp") /\ ~StreamIsRefused(member))
    /\ UNCHANGED <<world, wire, request, view>>

(* Verdicts.HasCrashed *)
Report(member) ==
    /\ Advance(member, "closed", "idle", FALSE)
    /\ view' = [view EXCEPT ![member] = IF member = "helper" THEN PortClosed(@) ELSE SuspectCrash(@, hasHelper)]
    /\ request' = (member = "watcher" /\ AsksHelpers(view[member], hasHelper) /\ ~Strikes({"own firewall"}))
    /\ UNCHANGED <<world, wire>>

Act == Read \/ Help \/ \E member \in Examiners : Ping(member) \/ CheckUdp(member) \/ CheckTcp(member) \/ Report(member)

Next == Switch \/ Pause \/ Crash \/ Leave \/ Exit \/ Act

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
IsDown == \E member \in Examiners : view[member].st = "down"
IsQuiet == wire = <<>> /\ ~request /\ \A member \in Examiners : stage[member] = "idle"

(* Only a firewall that rejects all packets around the target makes a running member Down.  Between two members, any *)
(* firewall on their only path is such a firewall.                                                                   *)
NoFalseDown ==
    (IsDown /\ ~HasEnded) => (fault = "their firewall" \/ (~hasHelper /\ fault \in {"link", "own firewall"}))

(* A member that leaves and exits is neither suspected nor declared Down. *)
ALeaveIsNoCrash ==
    target \in {"left", "exited"} => \A member \in Examiners : view[member].st \in {"alive", "left"}

(* A crash is known without a failed probe, unless a firewall keeps the watcher from its helper. *)
ACrashIsKnownAtOnce ==
    (target = "crashed" /\ IsQuiet /\ ~(hasHelper /\ fault = "own firewall")) => IsDown

(* One closed connection causes no endless series of requests and checks. *)
ExaminationsEnd == WF_vars(Act) => <>[]IsQuiet
=============================================================================
