---------------------------- MODULE SwimCarriers ----------------------------
(* A member's stream to one peer moves from TCP to datagrams, and back     *)
(* (R16.11).  TCP may pass, refuse, or stall at the first long frame, and  *)
(* may change between those.  The peer answers each frame.  Datagrams      *)
(* always arrive in the end: Segments checks that.                         *)
EXTENDS Naturals, Sequences

CONSTANTS
    Frames,     \* how many frames the member sends.  The last is long.
    Changes,    \* how often the network changes
    Safeguards  \* the parts that are on: "fail", "stall", "ping" and "retry"

VARIABLES
    network,    \* what TCP does: "pass", "refuse" or "stall"
    changes,
    sent,       \* how many frames the member has sent
    kept,       \* the frames that TCP has not confirmed
    pinged,     \* those of them that precede the Ping that is under way
    tcp,        \* the frames and the Ping in the TCP connection, in their order
    isHung,     \* whether that connection has lost a long packet, and so never advances again
    carrier,    \* "tcp" or "datagrams"
    datagrams,  \* the frames in the stream of datagrams
    arrived

vars == <<network, changes, sent, kept, pinged, tcp, isHung, carrier, datagrams, arrived>>

On(part) == part \in Safeguards
Ping == 0

Init ==
    /\ network \in {"pass", "refuse", "stall"} /\ changes = 0 /\ sent = 0 /\ kept = {} /\ pinged = {}
    /\ tcp = <<>> /\ isHung = FALSE /\ carrier = "tcp" /\ datagrams = {} /\ arrived = {}

-----------------------------------------------------------------------------
(* PeerCarrier.Send *)
Send ==
    /\ sent < Frames /\ sent' = sent + 1
    /\ IF carrier = "tcp"
       THEN kept' = kept \cup {sent'} /\ tcp' = Append(tcp, sent') /\ UNCHANGED datagrams
       ELSE datagrams' = datagrams \cup {sent'} /\ UNCHANGED <<kept, tcp>>
    /\ UNCHANGED <<network, changes, pinged, isHung, carrier, arrived>>

SendPing ==
    /\ On("ping") /\ carrier = "tcp" /\ kept # {} /\ pinged = {}
    /\ pinged' = kept /\ tcp' = Append(tcp, Ping)
    /\ UNCHANGED <<network, changes, sent, kept, isHung, carrier, datagrams, arrived>>

(* PeerCarrier.Switch.  The member cannot tell a slow connection from one that hangs, so any silence may cause it. *)
Switch ==
    /\ carrier = "tcp" /\ kept # {}
    /\ IF network = "refuse" THEN On("fail") ELSE On("stall")
    /\ carrier' = "datagrams" /\ datagrams' = datagrams \cup kept
    /\ kept' = {} /\ pinged' = {} /\ tcp' = <<>> /\ isHung' = FALSE
    /\ UNCHANGED <<network, changes, sent, arrived>>

(* A long Ping on a new connection is answered. *)
Return ==
    /\ On("retry") /\ carrier = "datagrams" /\ network = "pass" /\ carrier' = "tcp"
    /\ UNCHANGED <<network, changes, sent, kept, pinged, tcp, isHung, datagrams, arrived>>

-----------------------------------------------------------------------------
(* PeerCarrier.OnTcpAnswer.  Without the Ping, any answer counts as the confirmation of all frames. *)
CarryByTcp ==
    /\ tcp # <<>> /\ ~isHung /\ network # "refuse"
    /\ IF network = "stall" /\ Head(tcp) = Frames
       THEN isHung' = TRUE /\ UNCHANGED <<kept, pinged, tcp, arrived>>
       ELSE /\ tcp' = Tail(tcp) /\ arrived' = arrived \cup ({Head(tcp)} \ {Ping})
            /\ kept' = IF ~On("ping") THEN {} ELSE IF Head(tcp) = Ping THEN kept \ pinged ELSE kept
            /\ pinged' = IF Head(tcp) = Ping THEN {} ELSE pinged
            /\ UNCHANGED isHung
    /\ UNCHANGED <<network, changes, sent, carrier, datagrams>>

CarryByDatagrams ==
    /\ \E frame \in datagrams : datagrams' = datagrams \ {frame} /\ arrived' = arrived \cup {frame}
    /\ UNCHANGED <<network, changes, sent, kept, pinged, tcp, isHung, carrier>>

Change ==
    /\ changes < Changes /\ changes' = changes + 1 /\ network' \in {"pass", "refuse", "stall"}
    /\ UNCHANGED <<sent, kept, pinged, tcp, isHung, carrier, datagrams, arrived>>

Proceed == Send \/ SendPing \/ Switch \/ Return \/ CarryByTcp \/ CarryByDatagrams
Next == Proceed \/ Change

(* Each step of the member and of the carriers uses something up, so one condition of fairness is enough. *)
Spec == Init /\ [][Next]_vars /\ WF_vars(Proceed)

-----------------------------------------------------------------------------
EveryFrameArrives == <>(arrived = 1..Frames)

TcpIsUsedAgain == <>[](network = "pass") => <>[](carrier = "tcp")
=============================================================================
