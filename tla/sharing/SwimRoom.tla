------------------------------ MODULE SwimRoom ------------------------------
(* Members write until their tables are full, tell each other what they    *)
(* have, and stop (R17.10).  All items have the same size, so the room is  *)
(* a number of items.  All clocks agree, and no removal is forgotten.      *)
(*                                                                         *)
(* An entry of a table is a number, and the higher one stands: twice the   *)
(* version for a value, one more for a removal, 0 for nothing.             *)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Node,      \* the members, from 1 on
    Room,      \* how many states the application may fill by the writes of one member
    Reserved,  \* how many of Swim's own states a member holds
    Keys,      \* how many keys the application has
    SwimKeys,  \* how many keys Swim itself has
    Removals,  \* how many removals there may be
    Rewrites,  \* how often a key that has been used may be set again
    Stops,     \* how many members may stop
    IsOpen,    \* whether items also come from any number of further members, whose tables are not modelled
    Fix        \* the parts of the rule that are on

VARIABLES
    tables,    \* the entries of each member
    left,      \* the members that have left; those with an empty table have ended
    latest,    \* for each key, the entry of its latest acknowledged write
    logged,    \* for each key, the latest entry whose loss a member has logged
    removals,  \* how many removals there have been
    rewrites   \* how often a key has been set again

vars == <<tables, left, latest, logged, removals, rewrites>>

On(part) == part \in Fix

AppKey == 1..Keys
SwimKey == (Keys + 1)..(Keys + SwimKeys)
Key == 1..(Keys + SwimKeys)

IsRemoval(entry) == entry % 2 = 1
IsValue(entry) == entry > 0 /\ entry % 2 = 0

Used(table, keys) == Cardinality({key \in keys : table[key] > 0})

(* Each kind of state has its own room. *)
KindOf(key, entry) ==
    IF key \in SwimKey /\ On("swimRoom") THEN "swim"
    ELSE IF IsRemoval(entry) /\ On("removalRoom") THEN "removal"
    ELSE "value"

Count(table, kind) == Cardinality({key \in Key : table[key] > 0 /\ KindOf(key, table[key]) = kind})

(* Concurrent writers each fill their own room, so a member takes more than it may write. *)
Wide == IF On("wider") THEN 2 * Room ELSE Room

(* A removal that replaces a value always fits, and frees the room of that *)
(* value.  So without a bound on both together, values and their removals  *)
(* could arrive in turn without end.  ItemRoom.isBounded                   *)
IsBounded(table) ==
    /\ Count(table, "value") <= Wide
    /\ Count(table, "swim") <= Reserved
    /\ Used(table, AppKey) <= 2 * Wide \/ ~On("total")

(* Whether an item of another member fits.  ItemRoom.admits *)
Admits(table, key, entry) ==
    /\ IsBounded([table EXCEPT ![key] = entry])
    /\ (table[key] = 0 /\ KindOf(key, entry) = "removal") => Count(table, "removal") < Wide

(* Whether a write of this member fits.  Only a new value of the application has the narrow bound.  ItemRoom.admits *)
AdmitsOwn(table, key, entry) ==
    /\ Admits(table, key, entry)
    /\ (table[key] = 0 /\ KindOf(key, entry) = "value") => Used(table, AppKey) < Room

(* Sharing.accept *)
Takes(table, key, entry) == entry > table[key] /\ Admits(table, key, entry)

Accepted(table, key, entry) == IF Takes(table, key, entry) THEN [table EXCEPT ![key] = entry] ELSE table

-----------------------------------------------------------------------------
Staying == Node \ left

NextValue(key) == 2 * ((latest[key] \div 2) + 1)

NextRemoval(key) == NextValue(key) + 1

Init ==
    /\ tables = [n \in Node |-> [key \in Key |-> 0]]
    /\ left = {}
    /\ latest = [key \in Key |-> 0]
    /\ logged = [key \in Key |-> 0]
    /\ removals = 0 /\ rewrites = 0

(* The keys of the application are alike, so they are used in their order.  Sharing.say *)
Acknowledges(n, key, entry) ==
    /\ key \in AppKey => \A lower \in 1..(key - 1) : latest[lower] > 0
    /\ IF IsOpen THEN Admits(tables[n], key, entry) ELSE AdmitsOwn(tables[n], key, entry)
    /\ tables' = [tables EXCEPT ![n][key] = entry]
    /\ latest' = [latest EXCEPT ![key] = entry]
    /\ UNCHANGED <<left, logged>>

Set(n, key) ==
    /\ n \in Staying
    /\ latest[key] = 0 \/ rewrites < Rewrites
    /\ Acknowledges(n, key, NextValue(key))
    /\ rewrites' = rewrites + (IF latest[key] = 0 THEN 0 ELSE 1)
    /\ UNCHANGED removals

Remove(n, key) ==
    /\ n \in Staying
    /\ key \in AppKey /\ removals < Removals /\ ~IsRemoval(latest[key])
    /\ Acknowledges(n, key, NextRemoval(key))
    /\ removals' = removals + 1
    /\ UNCHANGED rewrites

(* Gossip or a sync brings one item. *)
Tell(sender, n, key) ==
    /\ Takes(tables[n], key, tables[sender][key])
    /\ tables' = [tables EXCEPT ![n][key] = tables[sender][key]]
    /\ UNCHANGED <<left, latest, logged, removals, rewrites>>

(* The members are alike, so they stop in their order.  One always stays. *)
Leave(n) ==
    /\ n \in Staying
    /\ n <= Stops /\ 1..(n - 1) \subseteq left /\ Staying # {n}
    /\ left' = left \cup {n}
    /\ UNCHANGED <<tables, latest, logged, removals, rewrites>>

(* The reply confirms the item, or names it as dropped, and then the       *)
(* leaver logs it.  Either way the leaver may end without it, so the model *)
(* deletes it at once.                                                     *)
HandOver(n, successor, key) ==
    LET entry == tables[n][key]
        after == Accepted(tables[successor], key, entry)
        isNamed == after[key] < entry /\ On("dropped")
    IN  /\ entry > 0
        /\ tables' = [tables EXCEPT ![n][key] = 0, ![successor] = after]
        /\ logged' = IF isNamed /\ entry > logged[key] THEN [logged EXCEPT ![key] = entry] ELSE logged
        /\ UNCHANGED <<left, latest, removals, rewrites>>

HandOverItem(n, key) == n \in left /\ \E other \in Staying \ {n} : HandOver(n, other, key)
TellItem(n, key) == n \notin left /\ \E other \in Staying \ {n} : Tell(n, other, key)

Next == \E n \in Node : Leave(n) \/ \E key \in Key : Set(n, key) \/ Remove(n, key) \/ HandOverItem(n, key) \/ TellItem(n, key)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* No sync or handover can bring this member anything more. *)
HasSynced(n) == \A other \in Node \ {n}, key \in Key : ~Takes(tables[n], key, tables[other][key])

(* If all writes together fill at most twice the room, a member that has synced has each of them. *)
ConcurrentWritesReachAll ==
    (Used(latest, AppKey) <= 2 * Room /\ Used(latest, SwimKey) <= Reserved) =>
        \A n \in Staying : tables[n] = latest \/ ~HasSynced(n)

(* An acknowledged write that no running member has was logged. *)
LostWritesAreLogged ==
    \A key \in Key : logged[key] = latest[key] \/ \E n \in Node : tables[n][key] = latest[key]

(* The write succeeds at each member, and each member takes it from another. *)
FitsEverywhere(key, entry) == \A n \in Staying : AdmitsOwn(tables[n], key, entry) /\ Admits(tables[n], key, entry)

(* However many values there are, twice the room of removals fit. *)
RemovalsHaveRoom == removals < 2 * Room => \A key \in AppKey : FitsEverywhere(key, NextRemoval(key))

(* However full the application's state is, Swim's own states keep their room. *)
SwimStatesHaveRoom == Used(latest, SwimKey) < Reserved => \A key \in SwimKey : FitsEverywhere(key, NextValue(key))

(* A member can always change or remove a value that it has. *)
KnownValuesCanChange ==
    \A n \in Staying, key \in AppKey :
        IsValue(tables[n][key]) => AdmitsOwn(tables[n], key, NextValue(key)) /\ AdmitsOwn(tables[n], key, NextRemoval(key))

StatesAreBounded == \A n \in Node : Used(tables[n], AppKey) <= 4 * Room /\ Used(tables[n], SwimKey) <= Reserved
=============================================================================
