------------------------------ MODULE Segments ------------------------------
(* One direction of a connection of datagrams (R20.14).  Channel takes for *)
(* granted that a connection yields a prefix of what was written to it.    *)
(* The network keeps all that was ever sent, and may deliver each segment  *)
(* at any time, any number of times, or never.                             *)
EXTENDS Naturals, Sequences

CONSTANTS
    Count,          \* the segments of a connection
    Window,
    Connections,    \* how many follow each other
    Safeguards      \* the parts of the rule that are on: "id", "token", "order" and "count"

VARIABLES
    id,         \* of the present connection
    first,      \* the count of the segments that the sender has dropped as acknowledged
    cut,        \* the count of those that it has made
    segments,   \* in the network
    answers,
    early,      \* what the receiver keeps beyond a gap
    taken       \* the bytes that it has yielded

vars == <<id, first, cut, segments, answers, early, taken>>

(* The bytes of a segment say where they belong.  A forger does not get the acceptor's answer, so it lacks the token. *)
Segment(connection, at, isTrue) == [id |-> connection, number |-> at, hasToken |-> isTrue, bytes |-> <<connection, at, isTrue>>]

Init == id = 1 /\ first = 0 /\ cut = 0 /\ segments = {} /\ answers = {} /\ early = {} /\ taken = <<>>

IsOwn(arrived) == arrived.id = id \/ "id" \notin Safeguards

Send ==
    /\ cut < Count /\ cut - first < Window
    /\ cut' = cut + 1 /\ segments' = segments \cup {Segment(id, cut, TRUE)}
    /\ UNCHANGED <<id, first, answers, early, taken>>

Forge ==
    /\ segments' = segments \cup {Segment(id, 0, FALSE)}
    /\ UNCHANGED <<id, first, cut, answers, early, taken>>

Arrive(segment) ==
    /\ IsOwn(segment) /\ (segment.hasToken \/ "token" \notin Safeguards)
    /\ segment.number >= Len(taken) /\ segment.number < Len(taken) + Window
    /\ \A kept \in early : kept.number # segment.number
    /\ early' = early \cup {segment}
    /\ UNCHANGED <<id, first, cut, segments, answers, taken>>

Yield(next) ==
    /\ next.number = Len(taken) \/ "order" \notin Safeguards
    /\ early' = early \ {next} /\ taken' = Append(taken, next.bytes)
    /\ UNCHANGED <<id, first, cut, segments, answers>>

Answer ==
    /\ \E received \in IF "count" \in Safeguards THEN {Len(taken)} ELSE {held.number + 1 : held \in early} :
        answers' = answers \cup {[id |-> id, received |-> received]}
    /\ UNCHANGED <<id, first, cut, segments, early, taken>>

Acknowledge(answer) ==
    /\ IsOwn(answer) /\ answer.received > first /\ answer.received <= cut
    /\ first' = answer.received
    /\ UNCHANGED <<id, cut, segments, answers, early, taken>>

Reconnect ==
    /\ id < Connections
    /\ id' = id + 1 /\ first' = 0 /\ cut' = 0 /\ early' = {} /\ taken' = <<>>
    /\ UNCHANGED <<segments, answers>>

SegmentArrives == \E one \in segments : Arrive(one)
SegmentIsYielded == \E waiting \in early : Yield(waiting)
AnswerArrives == \E reply \in answers : Acknowledge(reply)

Next == Send \/ Forge \/ Answer \/ Reconnect \/ SegmentArrives \/ SegmentIsYielded \/ AnswerArrives

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
BytesAreAPrefix == Len(taken) <= cut /\ \A place \in 1..Len(taken) : taken[place] = <<id, place - 1, TRUE>>

(* So the sender can repeat whatever the receiver lacks, and the receiver has room for it. *)
NothingIsDroppedEarly == first <= Len(taken) /\ cut <= Len(taken) + Window
=============================================================================
