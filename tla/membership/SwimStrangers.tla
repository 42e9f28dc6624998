--------------------------- MODULE SwimStrangers ---------------------------
(***************************************************************************)
(* What strangers can do to one member (R18.4).  A stranger never answered *)
(* a probe: it may be no more than a name that a sender made up, or that   *)
(* of a victim.                                                            *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
    Name,           \* whom others may name
    Real,           \* those of them that run, and may answer
    MaxMembers,     \* how many we know at the most
    MaxRecords,     \* how many records a packet has at the most
    Fix             \* the parts of the rule that are on

On(part) == part \in Fix

VARIABLES
    status,    \* of each name: "none", "active" or "down"
    answered,  \* those that answered a probe of ours
    displaced, \* those that were evicted while they were active and had answered
    isProven,  \* whether the question that we handle comes from one of those
    records,   \* how many records it has, each as long as a header
    claims,    \* how many of them are about our address and wait
    isDue,     \* whether it waits for its answer
    sent,      \* what its sender got for it, in headers and records
    gossips    \* how often we gossiped because of it

table == <<status, answered, displaced>>
question == <<isProven, records, claims, isDue, sent, gossips>>
vars == <<status, answered, displaced, isProven, records, claims, isDue, sent, gossips>>

Init ==
    /\ status = [n \in Name |-> "none"]
    /\ answered = {} /\ displaced = {}
    /\ isProven = FALSE /\ records = 0 /\ claims = 0 /\ isDue = FALSE /\ sent = 0 /\ gossips = 0

Known == {n \in Name : status[n] # "none"}
Down == {n \in Known : status[n] = "down"}
IsFull == Cardinality(Known) >= MaxMembers

(* Whom a new member may displace.  The core draws one, and may find none  *)
(* in a few draws.  Strangers.drawLeaver                                   *)
Leavers ==
    IF ~On("answers") THEN Known
    ELSE IF Down # {} THEN Down ELSE Known \ answered

(* We hear of a member that was unknown.  Strangers.makeRoom *)
Hear(name) ==
    /\ status[name] = "none"
    /\ \/ /\ ~IsFull \/ ~On("bound")
          /\ status' = [status EXCEPT ![name] = "active"]
          /\ UNCHANGED <<answered, displaced>>
       \/ /\ IsFull /\ On("bound")
          /\ \E leaver \in Leavers :
                /\ status' = [status EXCEPT ![name] = "active", ![leaver] = "none"]
                /\ answered' = answered \ {leaver}
                /\ displaced' = displaced \cup (IF status[leaver] = "active" THEN {leaver} \cap answered ELSE {})
    /\ UNCHANGED question

(* A probe ends, between two packets.  Strangers.recognize *)
Probe(name) ==
    /\ status[name] = "active" /\ ~isDue
    /\ \/ /\ name \in Real
          /\ answered' = answered \cup {name} /\ UNCHANGED status
       \/ /\ status' = [status EXCEPT ![name] = "down"] /\ UNCHANGED answered
    /\ UNCHANGED <<displaced, question>>

(* A member that was Down refutes that. *)
Return(name) ==
    /\ status[name] = "down" /\ name \in Real
    /\ status' = [status EXCEPT ![name] = "active"]
    /\ UNCHANGED <<answered, displaced, question>>

(* A question comes in this name, with records of which some are about our *)
(* address.                                                                *)
Ask(name) ==
    /\ ~isDue
    /\ isProven' = (name \in answered) /\ isDue' = TRUE /\ sent' = 0 /\ gossips' = 0
    /\ records' \in 0 .. MaxRecords
    /\ claims' \in 0 .. records'
    /\ UNCHANGED table

(* One of the records says that we are suspected, Down or replaced, and we *)
(* gossip that this is not so, by a header and a record.  Receiving.applyUpTo *)
Refute ==
    /\ isDue /\ claims > 0
    /\ claims' = IF On("once") THEN 0 ELSE claims - 1
    /\ gossips' = gossips + 1
    (* The members are chosen at random.  Strangers.longest *)
    /\ \E isToSender \in BOOLEAN :
          /\ isToSender => isProven \/ ~On("alone")
          /\ sent' = IF isToSender THEN sent + 2 ELSE sent
    /\ UNCHANGED <<table, isProven, records, isDue>>

(* The answer has a header, and records if there is room.  Sending.send *)
Answer ==
    /\ isDue /\ claims = 0
    /\ isDue' = FALSE
    /\ \E told \in 0 .. MaxRecords :
          /\ told = 0 \/ isProven \/ ~On("size") \/ sent + 1 + told <= 1 + records
          /\ sent' = sent + 1 + told
    /\ UNCHANGED <<table, isProven, records, claims, gossips>>

Next ==
    \/ \E name \in Name : Hear(name) \/ Probe(name) \/ Return(name) \/ Ask(name)
    \/ Refute
    \/ Answer

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
TheTableIsBounded == Cardinality(Known) <= MaxMembers

(* Whatever names are made up, an active member that answered us stays. *)
TheProvenStay == displaced = {}

(* A victim gets no more than a stranger sends in its name. *)
AnswersAreShort == isProven \/ sent <= 1 + records

(* Whatever a packet says of us, the others hear of it once. *)
OneGossipAPacket == gossips <= 1
=============================================================================
