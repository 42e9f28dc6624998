----------------------------- MODULE SwimValues -----------------------------
(* What the step of the core does with the values of the shared state      *)
(* (R17.2, R17.6).  Each operator is a function of one member's store, and *)
(* HandoverTrace compares each with the code.                              *)
EXTENDS Naturals

CONSTANTS
    Keys,   \* how many keys there are
    Fix     \* the parts of the rules that are on

On(part) == part \in Fix

Key == 1..Keys

(* A value has a version, and the rank of its owner's fingerprint.  `at`   *)
(* is the time of its write, which only the properties read.               *)
NoValue(key) == [key |-> key, version |-> 0, owner |-> 0, isLarge |-> FALSE, at |-> 0]

EmptyStore == [table |-> [key \in Key |-> NoValue(key)], clock |-> 0]

ValuesOf(store) == {value \in {store.table[key] : key \in Key} : value.version > 0}

Larger(one, other) == IF one > other THEN one ELSE other

(* ItemTable.isNewer *)
IsNewer(known, value) ==
    \/ value.version > known.version
    \/ value.version = known.version /\ value.owner > known.owner

(* Sharing.placeOf *)
Lacks(store, value) == IsNewer(store.table[value.key], value)

(* Takes those of some values that are new, of which each key has at most  *)
(* one.  Sharing.keep, for Sharing.accept and StateChange.Restate          *)
Kept(store, values) ==
    LET news == {value \in values : Lacks(store, value)}
        versions == {store.clock} \cup {value.version : value \in news}
    IN  [table |-> [key \in Key |-> IF \E value \in news : value.key = key
                                    THEN CHOOSE value \in news : value.key = key
                                    ELSE store.table[key]],
         clock |-> CHOOSE version \in versions : \A other \in versions : other <= version]

(* R17.2: a notice changes nothing, and its content is requested.          *)
(* Sharing.accept                                                          *)
Requested(store, notices) == {notice \in notices : Lacks(store, notice)}

(* R17.6: the version that a write must exceed.  The Lamport clock is the  *)
(* highest version of any key, so it would give the error of one clock to  *)
(* all keys.                                                               *)
KnownVersion(store, key) == IF On("perKey") THEN store.table[key].version ELSE store.clock

(* R17.6: the value of a write.  Sharing.versionAt, for StateChange.SayAt *)
Written(store, owner, key, isLarge, time) ==
    [key |-> key, owner |-> owner, isLarge |-> isLarge, at |-> time,
     version |-> Larger(KnownVersion(store, key) + (IF On("plusOne") THEN 1 ELSE 0), IF On("clock") THEN time ELSE 0)]
=============================================================================
