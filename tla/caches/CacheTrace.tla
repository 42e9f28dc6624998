----------------------------- MODULE CacheTrace -----------------------------
(* Follows a trace of the instances of a cache.  A line names what has     *)
(* happened to the reader or to a sender, the rules of Cache say what      *)
(* becomes of them, and no read may be older than Cache allows.  The trace *)
(* decides about channels and membership, and a tick is 100 nanoseconds.   *)
EXTENDS Cache, TraceSteps

traceVars == <<reader, senders, removals, fuel, followed, wrong>>

InitTrace == Init /\ NoLineYet

(* The senders are numbers, and a line has a set of them as a sorted list. *)
Listed(set) == SelectSeq(<<1, 2, 3, 4, 5, 6, 7, 8, 9>>, LAMBDA number : number \in set)

Optional(given) == IF given = None THEN <<>> ELSE <<given>>

-----------------------------------------------------------------------------
(* The reader *)
ViewOf(r, p, given) ==
    IF p \in Elements(given.heard) THEN "heard"
    ELSE IF p \in Elements(given.replaced) THEN "replaced"
    ELSE IF r.view[p] = "unknown" THEN "unknown" ELSE "lost"

Seen(r, given) == [r EXCEPT !.view = [p \in Senders |-> ViewOf(r, p, given)], !.active = Elements(given.active)]

(* The subscription tells only its greatest age, so all of its channels are whole and one entry of the queue has that age. *)
Subscribed(r, given) ==
    [r EXCEPT !.isReady = given.isReady, !.whole = [p \in Senders |-> 0],
              !.queue = <<[item |-> Request, age |-> Min(given.unconfirmed, MaxAge)]>>]

(* The code takes Step and Ask in one turn. It may forget who has ended, which only makes it ask for more. *)
(* R21.4: a reader that has missed an instance repeats its first catch-up, which reaches back to its start.  *)
AfterStep(r, given) ==
    LET again == IF given.repeatsFirst THEN [r EXCEPT !.isDue = TRUE, !.hasCaughtUp = FALSE] ELSE r
        stepped == Stepped(Subscribed(again, given))
        begun == IF stepped.hasCaughtUp THEN CatchUp(stepped) ELSE [CatchUp(stepped) EXCEPT !.catchUp.since = given.sinceStart]
        asked == IF MayConfirm(stepped) /\ stepped.isDue THEN begun ELSE stepped
    IN  [asked EXCEPT !.queue = <<>>, !.ended = @ \ Elements(given.forgotten)]

(* Answers reach further back than they must, and remove all entries if a journal has a gap. *)
AfterAnswers(r, given) ==
    IF given.hasFailed THEN AbortCatchUp(r)
    ELSE EndCatchUp([(IF given.removesAll /\ ~r.isDue THEN Clear(r) ELSE r) EXCEPT !.catchUp.hasRemoval = given.hasRemoval])

AreAnswersWhole(r, given) == r.catchUp.open = {} /\ (r.catchUp.hasRemoval => given.hasRemoval)

(* R21.2: the model's memory has one key, so its expiry is a clearing.  It may come early, at the key's own moment. *)
MayExpire(r) == Absent(r) # {} \/ r.confirmed >= MaxStale

ReaderCan(r, op, given) ==
    CASE op = "EndCatchUp" -> r.catchUp # NoCatchUp /\ (given.hasFailed \/ AreAnswersWhole(r, given))
      [] op = "BeginLoad"  -> r.value = None /\ r.load = None
      [] op = "Read"       -> given.expires => MayExpire(r)
      [] OTHER             -> op \in {"Step", "Handle", "EndLoad", "Rest"}

ReaderAfter(r, op, given) ==
    CASE op = "Step"       -> AfterStep(r, given)
      [] op = "Handle"     -> Receive(r, Item(given.kind, given.from, None))
      [] op = "EndCatchUp" -> AfterAnswers(r, given)
      [] op = "Read"       -> IF given.expires THEN Clear(r) ELSE ClearIfExpired(r)
      [] op = "BeginLoad"  -> [r EXCEPT !.load = Len(removals)]
      [] op = "EndLoad"    -> [r EXCEPT !.value = r.load, !.load = None]
      [] OTHER             -> r

(* The requests of a catch-up that has begun in this step. *)
Requests(r) ==
    IF reader.catchUp # NoCatchUp \/ r.catchUp = NoCatchUp THEN <<>>
    ELSE LET asked == Listed(r.catchUp.open) IN
         IF asked = <<>> THEN <<>>
         ELSE [at \in 1..Len(asked) |->
                [to |-> asked[at], since |-> r.catchUp.since, wanted |-> Listed(Wanted(r, asked[at]))]]

ReaderShows(r) ==
    [value |-> Optional(r.value), complete |-> r.complete, confirmed |-> r.confirmed, isMemoryOff |-> IsMemoryOff(r),
     absent |-> Listed(Absent(r)), writtenOff |-> Listed(r.writtenOff), owesClearing |-> r.owesClearing,
     isDue |-> r.isDue, isCatchingUp |-> r.catchUp # NoCatchUp, hasCaughtUp |-> r.hasCaughtUp,
     ended |-> Listed(r.ended), requests |-> Requests(r)]

ReaderStep(line) ==
    /\ ReaderBecomes(ReaderAfter(reader, line.op, line.argument))
    /\ wrong' = Differences(line, ReaderShows(reader'))

See(given) ==
    /\ reader' = Seen(reader, given)
    /\ senders' = [p \in Senders |-> [senders[p] EXCEPT !.life = IF p \in Elements(given.left) THEN "left" ELSE "running"]]
    /\ UNCHANGED <<removals, fuel>>

-----------------------------------------------------------------------------
(* The senders *)
Removed(p) ==
    /\ removals' = Append(removals, NewRemoval(p))
    /\ UNCHANGED <<reader, senders, fuel>>

Returned(n) == removals' = [removals EXCEPT ![n].wait = "returned"] /\ UNCHANGED <<reader, senders, fuel>>

Noted(p, from) == senders' = [senders EXCEPT ![p].journal[from] = 0] /\ UNCHANGED <<reader, removals, fuel>>

-----------------------------------------------------------------------------
IsOfReader(line) == line.at = "reader" /\ ReaderCan(reader, line.op, line.argument)

IsOfOthers(line) ==
    CASE line.op = "Answer" -> line.argument \in reader.catchUp.open
      [] line.op = "Return" -> line.argument \in 1..Len(removals)
      [] line.op = "Note"   -> \E n \in 1..Len(removals) : removals[n].by = line.argument.from
      [] OTHER              -> line.op \in {"Pass", "See", "Remove"}

OtherStep(op, given) ==
    \/ op = "Pass" /\ Pass(given)
    \/ op = "See" /\ See(given)
    \/ op = "Remove" /\ Removed(given)
    \/ op = "Return" /\ Returned(given)
    \/ op = "Note" /\ Noted(given.by, given.from)
    \/ op = "Answer" /\ ReaderBecomes(TakeAnswer(reader, given))

NextTrace ==
    /\ HasLine
    /\ followed' = followed + 1
    /\ \E line \in {NextLine} :
        \/ IsOfReader(line) /\ ReaderStep(line)
        \/ IsOfOthers(line) /\ OtherStep(line.op, line.argument) /\ wrong' = <<>>
        \/ ~IsOfReader(line) /\ ~IsOfOthers(line) /\ wrong' = NoSuchStep /\ UNCHANGED vars

SpecTrace == InitTrace /\ [][NextTrace]_traceVars
=============================================================================
