/// The holder keeps the electorate up to date, by joint consensus (R22.3).
module internal Swim.Core.Leases.Reconfiguring

open Swim.Core.Leases.Departures
open Swim.Core.Leases.Grants

/// A member that is cut off for this long may continue alone, so waiting for it protects nothing any more.
let longWait (step: LeaseContext<'Id>) : int64 =
    max (120L * LeaseState.Second) (defaultArg step.Times.MaxPartitionTime 0L)

/// When a voter was last heard, or this lease began.
let private heardAt (tenure: Tenure<'Id>) (voter: 'Id) : int64 =
    grantOf tenure voter |> Option.map _.At |> Option.defaultValue tenure.Since

/// Whether a voter that misses a change allows for it, if these members of its list make the change. One that is not strict expects that
/// only of a majority, or of a half that has won a seat (R22.2).
let private isOutvoted
    (step: LeaseContext<'Id>)
    (list: LeaseVoters<'Id>)
    (supports: 'Id -> bool)
    (voter: 'Id)
    : bool =
    let withoutTie = { list with Tiebreaker = None }

    step.Is(Facts.Replaceable, voter)
    && (step.Is(Facts.Strict, voter)
        || Electorate.hasQuorum step.State.WonSeats supports (isGone step >> not) withoutTie)

/// Whether a voter is gone, or has been silent for so long that it is removed. Later losses then need not be survived without it.
let private isWrittenOff
    (step: LeaseContext<'Id>)
    (tenure: Tenure<'Id>)
    (isOutvoted: 'Id -> bool)
    (voter: 'Id)
    : bool =
    let silence = step.Now - heardAt tenure voter

    isGone step voter
    || silence >= longWait step
    || (silence >= step.Times.PromiseTime && (step.Is(Facts.Removed, voter) || isOutvoted voter))

/// A voter that is Down, or has missed eight renewals, is no reason for a change by itself, because it may soon be back. But no change waits
/// for it or keeps it.
let private isDown
    (step: LeaseContext<'Id>)
    (tenure: Tenure<'Id>)
    (isOutvoted: 'Id -> bool)
    (voter: 'Id)
    : bool =
    let isInactive = not (step.Is(Facts.Active, voter) || isAnswering step tenure voter)

    (isInactive || step.Now - heardAt tenure voter >= LeaseState.PauseTime)
    && isOutvoted voter

/// R24.2: a seat makes the holder depend on the witness in a tie. That pays only if each voter could win the seat in its place.
/// Beside a silent voter the holder takes no new seat, because it would have to ask for that one at once.
let private seatFor (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (others: 'Id[]) : int64 option =
    let own = step.Surroundings.OpenSeat

    if
        own.IsSome
        && others.Length > 0
        && others |> Array.forall (fun other -> step.Is(Facts.HasWitness, other))
        && (own = step.State.Electorate.Value.Voters.Seat || Array.forall (isFit step tenure) others)
    then
        own
    else
        None

/// This member, the present voters that stay, and the members that may join them.
let private votersWith
    (step: LeaseContext<'Id>)
    (tenure: Tenure<'Id>)
    (stays: 'Id -> bool)
    : LeaseVoters<'Id> =
    let members = ResizeArray [ step.Self ]
    let staying = Array.filter stays step.State.Electorate.Value.Voters.Members

    for other in Array.append staying (Array.filter (isFit step tenure) step.Candidates) do
        if members.Count < Electorate.MaxVoters && not (members.Contains other) then
            members.Add other

    {
        Members = members.ToArray()
        Tiebreaker = Some step.Self
        Seat = seatFor step tenure (Array.tail (members.ToArray()))
    }

/// The next step of a change, once a quorum has the last one.
let nextElectorate (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : LeaseElectorate<'Id> option =
    let present = step.State.Electorate.Value

    let knows =
        hasGranted tenure (fun grant ->
            obj.ReferenceEquals(grant.Renewal.News.Electorate, step.State.Electorate))

    match present.Previous with
    | _ when tenure.IsYielding || not (hasQuorum step.State knows) -> None
    | Some previous ->
        let isOutvoted = isOutvoted step previous knows

        // A voter that knew only the old list could be a quorum of it once all others on that list are gone.
        let isSettled (voter: 'Id) : bool =
            knows voter
            || isWrittenOff step tenure isOutvoted voter
            || isDown step tenure isOutvoted voter

        if Array.forall isSettled previous.Members then
            Some { present with Change = present.Change + 1; Previous = None }
        else
            None
    | None ->
        let isOutvoted = isOutvoted step present.Voters (isAnswering step tenure)
        let stays (voter: 'Id) : bool = not (isWrittenOff step tenure isOutvoted voter || hasNoJob step voter)
        let staysUp (voter: 'Id) : bool = stays voter && not (isDown step tenure isOutvoted voter)

        if Electorate.areSame (votersWith step tenure stays) present.Voters then
            None
        else
            Some
                {
                    Number = tenure.Number
                    Change = present.Change + 1
                    Voters = votersWith step tenure staysUp
                    Previous = Some present.Voters
                }

/// Asks for a step when the silence of a voter has lasted long enough for a change.
let watchVoters (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : unit =
    for voter in step.Voters do
        let since = heardAt tenure voter
        step.WakeAt(since + step.Times.PromiseTime)
        step.WakeAt(since + longWait step)

        if step.State.Electorate.Value.Previous.IsSome then
            step.WakeAt(since + LeaseState.PauseTime)

/// R22.6: whether a run at another member can no longer succeed, or is not waited for any more. A member that is only cut off may have
/// finished its run, so the holder waits for it even after it has replaced it as a voter.
let mayRepeatRunOf (step: LeaseContext<'Id>) (other: 'Id) : bool =
    match step.Role with
    | _ when isIn step.Roster.Ended other -> true
    | Role.Holding tenure when not (Array.contains other step.Voters) ->
        tenure.IsFounded
        || step.Now - tenure.Since >= longWait step
        || List.exists (fun fact -> step.Is(fact, other)) [ Facts.Left; Facts.Ended; Facts.Removed ]
    | _ -> false
