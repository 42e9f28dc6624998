------------------------------ MODULE Presence ------------------------------
(* One writer of presence and one copy of its slots (R28.2, R28.3).  The   *)
(* channel keeps the order and may lose any frame.  A page has one slot.   *)
(* The writer may send any page at any time, which covers requests that    *)
(* are lost, late or repeated.                                             *)
EXTENDS Naturals, Sequences

CONSTANTS
    Slots,          \* how many there are
    Changes,        \* how often the writer may change one
    Batches,
    Room            \* the frames that can be under way

VARIABLES
    written,    \* the content of each slot, which is the number of its last change
    changed,    \* the slots that wait for a batch
    changes,
    version,
    channel,
    copied,
    known,      \* the version of the copy, if it needs a later page than the first
    needs       \* the slot of the next page; above Slots if the copy is complete

vars == <<written, changed, changes, version, channel, copied, known, needs>>

All == 1..Slots

Init ==
    /\ written = [slot \in All |-> 0] /\ changed = {} /\ changes = 0 /\ version = 0
    /\ channel = <<>> /\ copied = [slot \in All |-> 0] /\ known = 0 /\ needs = 1

Frame(isPage, number, carried) ==
    [isPage |-> isPage, version |-> number, slots |-> carried, content |-> [one \in All |-> IF one \in carried THEN written[one] ELSE 0]]

Change(target) ==
    /\ changes < Changes
    /\ changes' = changes + 1 /\ written' = [written EXCEPT ![target] = changes + 1] /\ changed' = changed \cup {target}
    /\ UNCHANGED <<version, channel, copied, known, needs>>

Publish(batch) ==
    /\ version < Batches /\ Len(channel) < Room
    /\ version' = version + 1 /\ changed' = changed \ batch /\ channel' = Append(channel, Frame(FALSE, version + 1, batch))
    /\ UNCHANGED <<written, changes, copied, known, needs>>

SendPage(asked) ==
    /\ Len(channel) < Room
    /\ channel' = Append(channel, Frame(TRUE, version, {asked}))
    /\ UNCHANGED <<written, changed, changes, version, copied, known, needs>>

Lose ==
    /\ channel # <<>> /\ channel' = Tail(channel)
    /\ UNCHANGED <<written, changed, changes, version, copied, known, needs>>

Take(taken) ==
    /\ copied' = [each \in All |-> IF each \in taken.slots THEN taken.content[each] ELSE copied[each]]
    /\ known' = taken.version

TakePage(page) ==
    IF page.slots = {needs} /\ (needs = 1 \/ page.version = known)
    THEN Take(page) /\ needs' = needs + 1
    ELSE UNCHANGED <<copied, known, needs>>

TakeBatch(next) ==
    IF needs > 1 /\ next.version = known + 1
    THEN Take(next) /\ UNCHANGED needs
    ELSE needs' = 1 /\ known' = 0 /\ UNCHANGED copied

Handle(frame) == IF frame.isPage THEN TakePage(frame) ELSE TakeBatch(frame)

Receive ==
    /\ channel # <<>> /\ channel' = Tail(channel)
    /\ Handle(Head(channel))
    /\ UNCHANGED <<written, changed, changes, version>>

PublishChanges == \E some \in SUBSET changed : Publish(some)

Next == Lose \/ Receive \/ PublishChanges \/ \E chosen \in All : Change(chosen) \/ SendPage(chosen)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* A slot that waits for a batch may differ. *)
CompleteCopyIsExact == (needs > Slots /\ known = version) => \A settled \in All \ changed : copied[settled] = written[settled]
=============================================================================
