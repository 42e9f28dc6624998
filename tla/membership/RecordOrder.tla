----------------------------- MODULE RecordOrder -----------------------------
(***************************************************************************)
(* The order of the records of one identity, for all modules that merge    *)
(* records.  A record has an incarnation i and a status st.  SwimMerge     *)
(* checks the laws of both orders.                                         *)
(***************************************************************************)
EXTENDS Integers

Rank(status) == IF status = "alive" THEN 0 ELSE IF status = "suspect" THEN 1 ELSE 2

(* R13.1: whether the update replaces the known record.  The incarnation   *)
(* decides, and then the status.  MemberRecord.supersedes                  *)
SupersedesIfRefutable(known, update) ==
    update.i > known.i \/ (update.i = known.i /\ Rank(update.st) > Rank(known.st))

(* R2.2, R19.3: the same in foca's order, where a Down is final.           *)
SupersedesIfFinal(known, update) ==
    CASE known.st = "down"                             -> FALSE
      [] update.st = "down"                            -> TRUE
      [] known.st = "alive" /\ update.st = "suspect"   -> update.i >= known.i
      [] OTHER                                         -> update.i > known.i
=============================================================================
