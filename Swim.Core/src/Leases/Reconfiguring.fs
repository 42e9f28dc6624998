/// The holder keeps the electorate up to date, by joint consensus (R22.3).
module internal Swim.Core.Leases.Reconfiguring

open Swim.Core.Leases.Departures
open Swim.Core.Leases.Grants

/// A member that is cut off for this long may continue alone, so waiting for it protects nothing any more.
let private longWait (step: LeaseContext<'Id>) : int64 =
    max (120L * LeaseState.Second) (defaultArg step.Times.MaxPartitionTime 0L)

/// When a voter has been silent for so long that it is removed. Later losses then need not be survived without it.
let silentAt (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (voter: 'Id) : int64 =
    let heardAt = grantOf tenure voter |> Option.map _.At |> Option.defaultValue tenure.Since

    if step.Is(Facts.Replaceable, voter) || step.Is(Facts.Removed, voter) then
        heardAt + step.Times.PromiseTime
    else
        heardAt + longWait step

let private isWrittenOff (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (voter: 'Id) : bool =
    isGone step voter || step.Now >= silentAt step tenure voter

/// A voter that is Down is no reason for a change by itself, because it may soon be back. But no change waits for it or keeps it.
let private isDown (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (voter: 'Id) : bool =
    step.Is(Facts.Replaceable, voter)
    && not (step.Is(Facts.Active, voter) || isAnswering step tenure voter)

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
let private votersWith (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (stays: 'Id -> bool) : LeaseVoters<'Id> =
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

    // A voter that knew only the old list could be a quorum of it once all others on that list are gone.
    let isAwaited (voter: 'Id) : bool =
        not (knows voter || isWrittenOff step tenure voter || isDown step tenure voter)

    let stays (voter: 'Id) : bool = not (isWrittenOff step tenure voter || hasNoJob step voter)

    match present.Previous with
    | _ when tenure.IsYielding || not (hasQuorum step.State knows) -> None
    | Some previous when Array.exists isAwaited previous.Members -> None
    | Some _ -> Some { present with Change = present.Change + 1; Previous = None }
    | None when Electorate.areSame (votersWith step tenure stays) present.Voters -> None
    | None ->
        Some
            {
                Number = tenure.Number
                Change = present.Change + 1
                Voters = votersWith step tenure (fun voter -> stays voter && not (isDown step tenure voter))
                Previous = Some present.Voters
            }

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
