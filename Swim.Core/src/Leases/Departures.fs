/// R22.1, R22.2, R22.9: tracks which members are gone, which means that they have left or that their process is believed to have ended. A voter's promise to
/// grant the lease to no other member expires early if the holder has ended, and binds again if that belief proves wrong.
module internal Swim.Core.Leases.Departures

/// How long a promise still binds after its holder seems to have ended. If the evidence was false, the holder needs this time to notice that, or to be heard.
[<Literal>]
let private TimeAfterEnd = LeaseState.Second

/// Returns the time that the list has for a member, or `AwakeTime.Never` if the member is not on the list.
let rec timeIn (departures: struct ('Id * AwakeTime) list) (other: 'Id) : AwakeTime =
    match departures with
    | [] -> AwakeTime.Never
    | struct (departed, at) :: rest -> if departed = other then at else timeIn rest other

let isIn (departures: struct ('Id * AwakeTime) list) (other: 'Id) : bool =
    (timeIn departures other).IsBefore AwakeTime.Never

let goneAt (step: LeaseContext<'Id>) (other: 'Id) : AwakeTime =
    AwakeTime.Min(timeIn step.Roster.Left other, timeIn step.Roster.Ended other)

let isGone (step: LeaseContext<'Id>) (other: 'Id) : bool = (goneAt step other).IsBefore AwakeTime.Never

let isStopping (step: LeaseContext<'Id>) (other: 'Id) : bool = List.contains other step.Roster.Stopping

/// Whether another member is active but is no candidate, because it lacks the job or does not match the job's filter.
let isBystander (step: LeaseContext<'Id>) (other: 'Id) : bool =
    other <> step.Self
    && not (Array.contains other step.Candidates)
    && step.Is(Facts.Active, other)

let hasNoJob (step: LeaseContext<'Id>) (other: 'Id) : bool = isStopping step other || isBystander step other

/// Whether this member knows no voter that is not gone, so that it needs a new electorate (list of voters).
let needsFirstElectorate (step: LeaseContext<'Id>) : bool = Array.forall (isGone step) step.Voters

/// Whether `isWanted` holds for any member whose departure matters: a voter, a possible voter, the last holder, or a member that has this member's promise. A
/// member may be tested twice. The function builds no list, because each step calls it several times.
let inline existsOfInterest (step: LeaseContext<'Id>) ([<InlineIfLambda>] isWanted: 'Id -> bool) : bool =
    let vote = step.Vote

    vote.Heard |> Option.exists (fun (struct (holder, _)) -> isWanted holder)
    || vote.CutShort |> Option.exists (fun promise -> isWanted promise.To)
    || vote.Promise |> Option.exists (fun promise -> isWanted promise.To)
    || Array.exists isWanted step.Voters
    || List.exists isWanted step.Roster.Seen
    || List.exists isWanted step.Roster.Strangers

let inline forEachOfInterest (step: LeaseContext<'Id>) ([<InlineIfLambda>] visit: 'Id -> unit) : unit =
    existsOfInterest step (fun other ->
        visit other
        false)
    |> ignore

/// Returns when a promise stops binding, which is early if its holder has ended. A holder that has left without a release gets up to `SettleTime`, because a
/// node can be disposed while its process is still ending a run.
let endOf (step: LeaseContext<'Id>) (promise: Promise<'Id>) : AwakeTime =
    let endedAt = timeIn step.Roster.Ended promise.To

    if endedAt.HasReached AwakeTime.Never then
        promise.Until
    elif isIn step.Roster.Left promise.To then
        AwakeTime.Min(promise.Until, endedAt.Plus(max TimeAfterEnd step.Times.SettleTime))
    else
        AwakeTime.Min(promise.Until, endedAt.Plus TimeAfterEnd)

/// The promise that binds this member now.
let binding (step: LeaseContext<'Id>) : Promise<'Id> option =
    match step.Vote.Promise with
    | Some promise when step.Now.IsBefore(endOf step promise) -> step.Vote.Promise
    | _ -> None

let isFreeFor (step: LeaseContext<'Id>) (asker: 'Id) : bool =
    binding step |> Option.forall (fun promise -> promise.To = asker)

let noteLeft (step: LeaseContext<'Id>) (other: 'Id) : unit =
    if not (isIn step.Roster.Left other) then
        step.Roster <- { step.Roster with Left = struct (other, step.Now) :: step.Roster.Left }

/// R22.9: saves the list of voters before one of them is recorded as ended. The saved list is kept while the electorate only shrinks, because its voters may
/// end one by one.
let private noteFormerVoters (step: LeaseContext<'Id>) (ended: 'Id) : unit =
    let isFormer (voter: 'Id) : bool = Array.contains voter step.Roster.FormerVoters

    if
        step.Is(Facts.HasWitness, step.Self)
        && Array.contains ended step.Voters
        && not (Array.forall isFormer step.Voters)
    then
        step.Roster <- { step.Roster with FormerVoters = step.Voters }

/// Records that a process has ended, unless this member still hears that process. A strict member records no end at all (R25.1).
let noteEnded (step: LeaseContext<'Id>) (other: 'Id) : unit =
    let isBelieved = not step.Surroundings.IsStrict && not (step.Is(Facts.Heard, other))

    if isBelieved && other <> step.Self && not (isIn step.Roster.Ended other) then
        noteFormerVoters step other
        step.Roster <- { step.Roster with Ended = struct (other, step.Now) :: step.Roster.Ended }

/// R22.9: undoes the recorded end of a process that is heard again. A promise to that process binds again, because its lease may still run.
let private revive (step: LeaseContext<'Id>) (other: 'Id) : unit =
    let others =
        step.Roster.Ended |> List.filter (fun (struct (departed, _)) -> departed <> other)

    step.Roster <- { step.Roster with Ended = others }

    if step.Vote.CutShort |> Option.exists (fun promise -> promise.To = other) then
        step.Lose Loss.HolderRevived
        step.Vote <- { step.Vote with Promise = step.Vote.CutShort; CutShort = None }

let private forgetOthers (step: LeaseContext<'Id>) : unit =
    let roster = step.Roster

    let inline isRelevant (struct (departed: 'Id, _: AwakeTime)) : bool =
        existsOfInterest step (fun other -> other = departed)

    let inline isCandidate (other: 'Id) : bool = Array.contains other step.Candidates

    if
        not (
            List.forall isRelevant roster.Left
            && List.forall isRelevant roster.Ended
            && List.forall isCandidate roster.Stopping
        )
    then
        step.Roster <-
            { roster with
                Left = List.filter isRelevant roster.Left
                Ended = List.filter isRelevant roster.Ended
                Stopping = List.filter isCandidate roster.Stopping
            }

let private noteDoubted (step: LeaseContext<'Id>) : unit =
    let known = step.Roster.Doubted

    let inline isDoubted (voter: 'Id) : bool =
        voter <> step.Self
        && (step.Is(Facts.Suspected, voter) || not (step.Is(Facts.Active, voter)))

    let inline isNoted (voter: 'Id) : bool = isDoubted voter = isIn known voter
    let inline isVoter (struct (departed: 'Id, _: AwakeTime)) : bool = Array.contains departed step.Voters

    if not (Array.forall isNoted step.Voters && List.forall isVoter known) then
        let doubted =
            [
                for voter in Array.filter isDoubted step.Voters ->
                    struct (voter, AwakeTime.Min(timeIn known voter, step.Now))
            ]

        step.Roster <- { step.Roster with Doubted = doubted }

/// R25.2: whether this member accepts the membership protocol's report that `other` has left.
///
/// A voter that has left no longer counts, so a member with an outdated electorate could become a quorum of that electorate. A strict member therefore learns
/// of a departure only from a lease message, which also carries the latest electorate that the sender knows. A holder has the latest electorate anyway. A
/// strict member records its own departure only after its run has ended.
let private believesMembership (step: LeaseContext<'Id>) (other: 'Id) : bool =
    match step.Role with
    | _ when not step.Surroundings.IsStrict -> true
    | _ when other = step.Self -> step.State.Runs = 0
    | Role.Holding tenure -> tenure.Until.IsAfter step.HolderNow
    | _ -> false

/// Updates the lists of members that have left, have ended or are suspected, from the facts of the step's input.
let follow (step: LeaseContext<'Id>) : unit =
    if step.Vote.CutShort |> Option.exists (fun promise -> step.Now.HasReached promise.Until) then
        step.Vote <- { step.Vote with CutShort = None }

    for struct (other, _) in step.Roster.Ended do
        if step.Is(Facts.Heard, other) then
            revive step other

    forEachOfInterest step (fun other ->
        if step.Is(Facts.Left, other) && believesMembership step other then
            noteLeft step other

        if step.Is(Facts.Ended, other) then
            noteEnded step other)

    noteDoubted step
    forgetOthers step
