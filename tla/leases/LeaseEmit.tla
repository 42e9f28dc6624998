----------------------------- MODULE LeaseEmit ------------------------------
(* Prints steps of the members of LeaseCluster as lines of JSON, which a   *)
(* test takes in the code.  Most steps of a walk are alike, so it prints   *)
(* only the first few of each sort.  spec/vectors/README.md has the command. *)
EXTENDS LeaseCluster, Json

CONSTANT Examples

Changed(step) == {field \in DOMAIN step.before : step.before[field] # step.after[field]}

SortOf(step) ==
    LET s == step.before
    IN  <<step.op, IF step.op = "Request" THEN step.argument.request.kind ELSE step.input.early.grounds,
          s.role, step.after.role, step.after.reply.isGranted, Changed(step) \ {"highest", "stopping", "progress", "seen", "asks", "heard"},
          IsBound(s), s.promise.left = 0, s.electorate.old = NoSide, Cardinality(VotersOf(s) \cap Gone(s)),
          IF s.role = "claiming" THEN <<Cardinality(s.claim.granted), Cardinality(VotersOf(s)), Lesser(s.claim.lasted, 3)>> ELSE <<>>,
          step.after.tenure.left > s.tenure.left, s.runs,
          step.view.isStrict /\ (step.view.left \ Gone(s) # {} \/ step.view.ended # {}),
          s.role = "holding" /\ Outvoted(s, step.view, s.electorate.new, Answering(s)) # {},
          IsRevived(step.view, s.formerVoters), s.electorate.new.witnessVote = 0, step.after.electorate.new.witnessVote = 0, s.electorate.new.witnessVote \in step.after.wonWitnessVotes>>

(* Register 1 counts the printed steps of each sort. *)
ASSUME TLCSet(1, <<>> :> 0)

Printed ==
    latest.op # "none" =>
        \E sort \in {<<ToString(SortOf(latest))>>} :
            LET count == IF sort \in DOMAIN TLCGet(1) THEN TLCGet(1)[sort] ELSE 0
                times == [lease |-> LeaseTime, promise |-> PromiseTime, settle |-> SettleTime, silent |-> SilentTime, maxAge |-> MaxAge]
            IN  count < Examples =>
                    /\ TLCSet(1, (sort :> count + 1) @@ TLCGet(1))
                    /\ PrintT(ToJson([times |-> times] @@ [latest EXCEPT !.after = Outside(@, latest.view) @@ @]))
=============================================================================
