/// R22.1 to R22.4: how a member answers lease requests, and what it learns from requests and replies. A member that grants a claim or a renewal promises to
/// grant the lease to no other member for a time.
module internal Swim.Core.Leases.Voting

open System
open Swim.Core.Leases.Departures

/// How far a lease number may be ahead of this member's clock. Lease numbers are times of day in milliseconds, and no clock is wrong by a thousand years.
[<Literal>]
let private MaxLead = 1000L * 365L * TimeSpan.MillisecondsPerDay

[<Literal>]
let MaxPromiseTime = 3L * TimeSpan.TicksPerDay

/// R22.4: whether a lease number is at most `MaxLead` ahead of the clock. The limit moves with the clock, so a claim just above the highest accepted number is
/// accepted too.
let private isPlausible (step: LeaseContext<'Id>) (number: int64) : bool = number <= step.TimeOfDay + MaxLead

let private noteNumber (step: LeaseContext<'Id>) (number: int64) : unit =
    if number > step.Vote.Highest && isPlausible step number then
        step.Vote <- { step.Vote with Highest = number }

let longestPromise (step: LeaseContext<'Id>) : int64 = max step.Vote.LongestPromise step.Times.PromiseTime

let private identitiesOf (departures: struct ('Id * AwakeTime) list) : 'Id[] =
    departures |> List.map (fun (struct (other, _)) -> other) |> List.toArray

let private newsOf (state: LeaseState<'Id>) : News<'Id> =
    {
        Electorate = state.Electorate
        Left = identitiesOf state.Roster.Left
        Ended = identitiesOf state.Roster.Ended
        Progress = state.Progress
        IsStopping = state.Jobs = 0
    }

/// Whether the news that a member has sent still matches the member's state.
let isCurrent (state: LeaseState<'Id>) (told: News<'Id>) : bool =
    let areSame (departures: struct ('Id * AwakeTime) list) (others: 'Id[]) : bool =
        // The lists are mostly empty, and the partial application would then allocate for nothing.
        departures.Length = others.Length
        && (others.Length = 0 || Array.forall (isIn departures) others)

    obj.ReferenceEquals(told.Electorate, state.Electorate)
    && obj.ReferenceEquals(told.Progress, state.Progress)
    && told.IsStopping = (state.Jobs = 0)
    && areSame state.Roster.Left told.Left
    && areSame state.Roster.Ended told.Ended

let request
    (step: LeaseContext<'Id>)
    (kind: RequestKind)
    (number: int64)
    (successor: 'Id option)
    : Request<'Id> =
    {
        Kind = kind
        Number = number
        PromiseTime = step.Times.PromiseTime
        News = newsOf step.State
        Successor = successor
        Released = step.Vote.Released
    }

/// Whether lease requests go to a member. They go to this member, to the voters, and to the candidates that may become voters.
let isAddressee (step: LeaseContext<'Id>) (other: 'Id) : bool =
    other = step.Self
    || (not (isIn step.Roster.Ended other)
        && (Array.contains other step.Voters || Array.contains other step.FirstCandidates))

/// The members to which requests go, beginning with this one.
let addressees (step: LeaseContext<'Id>) : 'Id[] =
    let all = ResizeArray(max step.Voters.Length step.FirstCandidates.Length)
    all.Add step.Self

    for others in [ step.Voters; step.FirstCandidates ] do
        for other in others do
            if not (all.Contains other || isIn step.Roster.Ended other) then
                all.Add other

    all.ToArray()

/// R22.6: stores a progress report if it is from a later holder than the known report, or is a later report of the same holder.
let storeProgress (step: LeaseContext<'Id>) (progress: ILeaseProgress) : unit =
    let isNewer (known: ILeaseProgress) : bool =
        progress.Number > known.Number
        || (progress.Number = known.Number && progress.Sequence > known.Sequence)

    if Option.forall isNewer step.State.Progress && isPlausible step progress.Number then
        step.State <- { step.State with Progress = Some progress }

let private applyNews (step: LeaseContext<'Id>) (sender: 'Id) (news: News<'Id>) : unit =
    match news.Electorate with
    | Some electorate when
        Electorate.isNewer news.Electorate step.State.Electorate
        && isPlausible step electorate.Number
        ->
        step.Lose Loss.TakenOver
        step.State <- { step.State with Electorate = news.Electorate }
        noteNumber step electorate.Number
    | _ -> ()

    if news.Left.Length + news.Ended.Length > 0 then
        forEachOfInterest step (fun other ->
            if other <> step.Self && Array.contains other news.Left then
                noteLeft step other

            if Array.contains other news.Ended then
                noteEnded step other)

    Option.iter (storeProgress step) news.Progress
    let others = step.Roster.Stopping |> List.filter (fun other -> other <> sender)

    step.Roster <-
        { step.Roster with
            NewsAt = if sender = step.Self then step.Roster.NewsAt else step.Now
            Met =
                if List.contains sender step.Roster.Seen && not (List.contains sender step.Roster.Met) then
                    sender :: step.Roster.Met
                else
                    step.Roster.Met
            Stopping =
                if news.IsStopping && Array.contains sender step.Candidates then
                    sender :: others
                else
                    others
        }

let onReply (step: LeaseContext<'Id>) (sender: 'Id) (reply: Reply<'Id>) : unit =
    noteNumber step reply.HighestNumber
    applyNews step sender reply.News

/// Records which lease number was released last, and ends a promise for that number. Each request carries the number, because the successor's claim may arrive
/// before the release itself.
let private noteReleased (step: LeaseContext<'Id>) (released: int64) : unit =
    if released > step.Vote.Released && isPlausible step released then
        step.Vote <- { step.Vote with Released = released }

    if step.Vote.Promise |> Option.exists (fun promise -> promise.Number = released) then
        step.Vote <- { step.Vote with Promise = None }

let private onRelease (step: LeaseContext<'Id>) (sender: 'Id) (release: Request<'Id>) : unit =
    if
        step.Vote.Promise
        |> Option.exists (fun promise -> promise.To = sender && promise.Number <= release.Number)
    then
        step.Vote <- { step.Vote with Promise = None }

    if release.Successor.IsSome then
        step.Pace <- { step.Pace with FreeSince = None; Successor = release.Successor }

let private promiseTo (step: LeaseContext<'Id>) (sender: 'Id) (granted: Request<'Id>) : unit =
    let vote = step.Vote
    let until = step.Now.Plus granted.PromiseTime
    let isCutShort (earlier: Promise<'Id>) : bool = earlier.To <> sender && step.Now.IsBefore earlier.Until

    step.Vote <-
        { vote with
            Promise = Some { To = sender; Number = granted.Number; Until = until }
            CutShort = if Option.exists isCutShort vote.Promise then vote.Promise else vote.CutShort
            Heard =
                if granted.Kind = RequestKind.Renew then
                    Some(struct (sender, step.Now))
                else
                    vote.Heard
            HighestGranted = max vote.HighestGranted granted.Number
        }

/// R22.4: gives up the lease if another holder has the same lease number. Both sides of a long partition may have chosen the same number, so that neither
/// electorate is newer. The holder that gets the other's renewal gives up, and its release makes the other holder give up too.
let private yieldToEqual (step: LeaseContext<'Id>) (sender: 'Id) (asked: Request<'Id>) : unit =
    match step.Role with
    | Role.Holding tenure when sender <> step.Self ->
        let isRival = asked.Kind = RequestKind.Renew && asked.Number = tenure.Number

        if isRival || asked.Released = tenure.Number then
            step.Lose Loss.TakenOver
    | _ -> ()

/// Answers a request of another member, or of this one.
let decide (step: LeaseContext<'Id>) (sender: 'Id) (asked: Request<'Id>) : Reply<'Id> =
    let isOutdated = Electorate.isNewer step.State.Electorate asked.News.Electorate
    yieldToEqual step sender asked
    applyNews step sender asked.News
    noteReleased step asked.Released

    if asked.Kind <> RequestKind.Poll then
        noteNumber step asked.Number

    if asked.PromiseTime > step.Vote.LongestPromise then
        step.Vote <- { step.Vote with LongestPromise = asked.PromiseTime }

    // The others no longer count the vote of a member that has left. Only its own run may still need the lease.
    // A holder that is the only voter keeps its lease through a pause, in which its promise to itself runs out.
    let isFree =
        isFreeFor step sender
        && (sender = step.Self || not (isGone step step.Self || step.Role.IsHolding))

    let isGranted =
        isFree
        && isPlausible step asked.Number
        && match asked.Kind with
           | RequestKind.Claim -> step.State.Runs = 0 && asked.Number > step.Vote.HighestGranted
           | RequestKind.Renew -> not isOutdated && asked.Number <> step.Vote.Released
           | _ -> true

    match asked.Kind with
    | RequestKind.Claim
    | RequestKind.Renew when isGranted -> promiseTo step sender asked
    | RequestKind.Release -> onRelease step sender asked
    | _ -> ()

    {
        IsGranted = isGranted
        HighestNumber = step.Vote.Highest
        SinceHolder = step.Vote.Heard |> Option.map (fun (struct (_, at)) -> step.Now.Since at)
        IsRunning = step.State.Runs > 0
        News = newsOf step.State
    }

/// R22.11: whether a member in this state would grant a renewal again, and tell the holder nothing new.
let wouldRepeat
    (state: LeaseState<'Id>)
    (now: AwakeTime)
    (holder: 'Id)
    (renewal: Request<'Id>)
    (reply: Reply<'Id>)
    : bool =
    let isForRenewal (promise: Promise<'Id>) : bool =
        promise.To = holder && promise.Number = renewal.Number && now.IsBefore promise.Until

    reply.IsGranted
    && Option.exists isForRenewal state.Vote.Promise
    && renewal.Number <> state.Vote.Released
    && not (isIn state.Roster.Left state.Self)
    && reply.HighestNumber = state.Vote.Highest
    && isCurrent state reply.News

/// R22.11: extends the promise to a holder, because this member has granted the holder's renewal again at the time `at`.
let repeatPromise
    (state: LeaseState<'Id>)
    (holder: 'Id)
    (renewal: Request<'Id>)
    (at: AwakeTime)
    : LeaseState<'Id> =
    let until = at.Plus renewal.PromiseTime

    match state.Vote.Promise with
    | Some promise when promise.To = holder && promise.Until.IsBefore until ->
        { state with
            Vote =
                { state.Vote with
                    Promise = Some { promise with Until = until }
                    Heard = Some(struct (holder, at))
                }
            Roster =
                if holder = state.Self then
                    state.Roster
                else
                    { state.Roster with NewsAt = AwakeTime.Max(at, state.Roster.NewsAt) }
        }
    | _ -> state
