/// R22.3: how the holder keeps the electorate (the list of voters) up to date. A change uses joint consensus: a quorum of both the old and the new list is
/// needed until the change is finished.
module internal Swim.Core.Leases.Reconfiguring

open Swim.Core.Leases.Departures
open Swim.Core.Leases.Grants

/// Returns the longest wait for a silent member, in ticks. A member that is cut off for this long may continue alone, so a longer wait protects nothing.
let longWait (step: LeaseContext<'Id>) : int64 =
    max (120L * LeaseState.Second) (defaultArg step.Times.MaxPartitionTime 0L)

/// Returns when a voter last granted a renewal, or when this holder's lease began if the voter has granted none.
let private heardAt (tenure: Tenure<'Id>) (voter: 'Id) : AwakeTime =
    match grantOf tenure voter with
    | Some grant -> grant.At
    | None -> tenure.Since

/// Whether a voter is gone, or has been silent for so long that the holder drops it from the list, so that it no longer counts against later quorums.
let private isWrittenOff (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (voter: 'Id) : bool =
    let limit = if step.Is(Facts.Removed, voter) then step.Times.PromiseTime else longWait step
    isGone step voter || step.Now.Since(heardAt tenure voter) >= limit

/// Whether the members for which `supports` holds may change a list without a silent voter.
///
/// The voter must be Down or have missed eight renewals. A voter that is not strict expects the change only from a majority,
/// or from a half that has won a witness vote (R22.2). That voter counts the members that have gone since it fell silent as part of the majority, and so does
/// the holder.
let private isOutvoted
    (step: LeaseContext<'Id>)
    (tenure: Tenure<'Id>)
    (list: LeaseVoters<'Id>)
    (supports: 'Id -> bool)
    (voter: 'Id)
    : bool =
    let isDown = not (step.Is(Facts.Active, voter) || isAnswering step tenure voter)

    // A voter that is Down was already silent when this lease began, if it has granted none of its renewals.
    let outOfTouchAt =
        if isDown && (grantOf tenure voter).IsNone then
            tenure.Since
        else
            (heardAt tenure voter).Plus LeaseState.PauseTime

    let counts (other: 'Id) : bool = (goneAt step other).IsAfter outOfTouchAt
    let outvotes (other: 'Id) : bool = supports other || isGone step other

    (isDown || step.Now.HasReached outOfTouchAt)
    && (step.Is(Facts.Strict, voter)
        || Electorate.hasQuorum step.State.WonWitnessVotes outvotes counts { list with Tiebreaker = None })

/// Whether a stopping holder must first take silent voters off the list, because without the holder's vote the voters that answer might be no quorum.
let mustDropSilent (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : bool =
    let present = step.State.Electorate.Value
    let list = defaultArg present.Previous present.Voters
    let isAnswering = isAnswering step tenure

    let silent =
        list.Members |> Array.filter (fun voter -> not (isAnswering voter || isGone step voter))

    not (step.IsCandidate || isGone step step.Self)
    && silent.Length > 0
    && Array.forall (isOutvoted step tenure list isAnswering) silent
    && hasQuorum step.State isAnswering

/// R24.2: returns the witness vote for a list of voters, if the list is to have one. Such a vote makes the holder depend on the witness in a tie, which pays
/// only if each voter has a witness too. While a voter is silent, the holder adopts no new witness vote, because it would have to ask for that vote at once.
let private witnessVoteFor (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (members: 'Id[]) : int64 option =
    let own = step.Surroundings.OpenWitnessVote

    if
        own.IsSome
        && members.Length > 1
        && members
           |> Array.forall (fun other -> other = step.Self || step.Is(Facts.HasWitness, other))
        && (own = step.State.Electorate.Value.Voters.WitnessVote
            || members |> Array.forall (fun other -> other = step.Self || isFit step tenure other))
    then
        own
    else
        None

/// Returns a list of this member, the present voters that stay, and the candidates that may join them.
let private votersWith
    (step: LeaseContext<'Id>)
    (tenure: Tenure<'Id>)
    (stays: 'Id -> bool)
    : LeaseVoters<'Id> =
    let present = step.State.Electorate.Value.Voters.Members
    let mayJoin (other: 'Id) : bool = not (Array.contains other present) && isFit step tenure other

    // Most steps change no voter, and should then copy no list.
    let isUnchanged =
        present.Length > 0
        && present[0] = step.Self
        && Array.forall stays present
        && (present.Length = Electorate.MaxVoters || not (Array.exists mayJoin step.Candidates))

    let members =
        if isUnchanged then
            present
        else
            let all = ResizeArray [ step.Self ]

            for other in
                Array.append (Array.filter stays present) (Array.filter (isFit step tenure) step.Candidates) do
                if all.Count < Electorate.MaxVoters && not (all.Contains other) then
                    all.Add other

            all.ToArray()

    {
        Members = members
        Tiebreaker = Some step.Self
        WitnessVote = witnessVoteFor step tenure members
    }

/// Returns the list of voters that the holder wants. A silent voter stays until another member comes or goes, because it may return and help after the next
/// loss.
///
/// R24.2: a tie is different. A half can outvote the silent voters only while the list has the witness vote, and only the winner of that
/// vote can hold the lease meanwhile. So the holder leaves the list as it is until it can remove those voters, and then does that at once.
let private wantedVoters (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : LeaseVoters<'Id> =
    let present = step.State.Electorate.Value.Voters
    let isAnswering = isAnswering step tenure
    let isOutvoted = isOutvoted step tenure present isAnswering
    let stays (voter: 'Id) : bool = not (isWrittenOff step tenure voter || hasNoJob step voter)
    let withSilent = votersWith step tenure stays

    let withoutOutvoted () : LeaseVoters<'Id> =
        votersWith step tenure (fun voter -> stays voter && not (isOutvoted voter))

    if tenure.IsYielding || not (Electorate.haveSameMembers withSilent present) then
        withoutOutvoted ()
    elif not (needsWitnessVote step tenure) then
        withSilent
    elif hasQuorum step.State isAnswering && Array.exists isOutvoted present.Members then
        withoutOutvoted ()
    else
        present

/// Returns the next version of the electorate, if a change is due and a quorum knows the current version.
let nextElectorate (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : LeaseElectorate<'Id> option =
    let present = step.State.Electorate.Value

    let knows =
        hasGranted tenure (fun grant ->
            obj.ReferenceEquals(grant.Renewal.News.Electorate, step.State.Electorate))

    match present.Previous with
    | _ when not (hasQuorum step.State knows) -> None
    | _ when tenure.IsYielding && not (mustDropSilent step tenure) -> None
    | Some previous ->
        // A voter that knew only the old list could be a quorum of it once all others on that list are gone.
        let isSettled (voter: 'Id) : bool =
            knows voter
            || isWrittenOff step tenure voter
            || isOutvoted step tenure previous knows voter

        if Array.forall isSettled previous.Members then
            Some { present with Change = present.Change + 1; Previous = None }
        else
            None
    | None ->
        let wanted = wantedVoters step tenure

        if Electorate.areSame wanted present.Voters then
            None
        else
            Some
                {
                    Number = tenure.Number
                    Change = present.Change + 1
                    Voters = wanted
                    Previous = Some present.Voters
                }

/// Asks for a step when the silence of a voter has lasted long enough for a change.
let watchVoters (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : unit =
    for voter in step.Voters do
        let since = heardAt tenure voter
        step.WakeAt(since.Plus step.Times.PromiseTime)
        step.WakeAt(since.Plus(longWait step))

        if step.State.Electorate.Value.Previous.IsSome then
            step.WakeAt(since.Plus LeaseState.PauseTime)

/// R22.6: whether the holder may repeat a run that was under way at another member, because that run can no longer succeed or the wait for it is over. The
/// holder waits even for a member that it has replaced as a voter, because a member that is only cut off may have finished its run.
let mayRepeatRunOf (step: LeaseContext<'Id>) (other: 'Id) : bool =
    match step.Role with
    | _ when isIn step.Roster.Ended other -> true
    | Role.Holding tenure when not (Array.contains other step.Voters) ->
        tenure.IsFounded
        || step.Now.Since tenure.Since >= longWait step
        || List.exists (fun fact -> step.Is(fact, other)) [ Facts.Left; Facts.Ended; Facts.Removed ]
    | _ -> false
