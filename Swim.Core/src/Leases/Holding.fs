/// R22.1, R22.4, R22.13: how the holder renews its lease, releases it, or passes it to a successor. A tenure is one holder's time with the lease, and a holder
/// is yielding while it ends its run in order to release the lease.
module internal Swim.Core.Leases.Holding

open Swim.Core.Leases.Departures
open Swim.Core.Leases.Grants

/// Sends the current renewal to each member that lacks it. The transport then repeats that renewal without further steps.
let private renew (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : unit =
    let isCurrent (peer: Peer<'Id>) : bool =
        Voting.isCurrent step.State peer.Sent.News
        && peer.Sent.Released = step.Vote.Released
        && peer.Sent.PromiseTime = step.Times.PromiseTime

    let isServed (other: 'Id) : bool =
        positionOf tenure.Peers other >= 0 || not (Voting.isAddressee step other)

    let isUpToDate =
        tenure.Peers
        |> Array.forall (fun peer -> isCurrent peer && Voting.isAddressee step peer.Member)
        && isServed step.Self
        && Array.forall isServed step.Voters
        && Array.forall isServed step.FirstCandidates

    if not isUpToDate then
        let addressees = Voting.addressees step
        let renewal = Voting.request step RequestKind.Renew tenure.Number None

        for peer in tenure.Peers do
            if not (Array.contains peer.Member addressees) then
                step.Emit(LeaseEffect.StopRenewing peer.Member)

        let renewed (other: 'Id) : Peer<'Id> =
            match tenure.Peers |> Array.tryFind (fun peer -> peer.Member = other) with
            | Some peer when isCurrent peer -> peer
            | earlier ->
                if other <> step.Self then
                    step.Emit(LeaseEffect.Renew(other, renewal))

                {
                    Member = other
                    Sent = renewal
                    Grant = Option.bind (fun (peer: Peer<'Id>) -> peer.Grant) earlier
                }

        step.Role <- Role.Holding { tenure with Peers = Array.map renewed addressees }
        onGrant step step.Self renewal step.HolderNow (Voting.decide step step.Self renewal)

/// R24.2: asks for the witness vote, which breaks a tie, when no quorum has granted a renewal for three seconds. The other half of the voters asks only after
/// its promises have ended, so a holder that reaches the witness keeps its lease. A lease whose progress is reported checks only after half of the lease time,
/// because that saves steps for thousands of idle leases.
let private secureTie (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : unit =
    let leaseTime = step.Times.LeaseTime
    let waited = leaseTime - tenure.Until.Since step.HolderNow
    let timeout = min (3L * LeaseState.RenewalPeriod) (leaseTime / 2L)

    if waited >= timeout then
        let isLater = hasGranted tenure (fun grant -> grant.Until.IsAfter tenure.Until)
        step.AskForWitnessVotes(fun wonWitnessVotes -> hasQuorumWith wonWitnessVotes step.State isLater)
        step.WakeAfter LeaseState.RenewalPeriod
    elif isReported step.State tenure then
        step.WakeAfter(leaseTime / 2L - waited)
    else
        step.WakeAfter(timeout - waited)

/// Renews the lease and advances any change of the voters. A change that needs no other voter finishes within one step, because the holder answers itself at
/// once.
let rec private renewAndChange (step: LeaseContext<'Id>) (before: Tenure<'Id>) : unit =
    renew step before

    match step.Role with
    | Role.Holding tenure ->
        match Reconfiguring.nextElectorate step tenure with
        | Some _ as next ->
            step.State <- { step.State with Electorate = next }
            renewAndChange step tenure
        | None ->
            step.WakeAfter(tenure.Until.Since step.HolderNow)
            Reconfiguring.watchVoters step tenure

            if not (Electorate.witnessVotes step.State.Electorate).IsEmpty then
                secureTie step tenure
    | _ -> ()

/// R22.9: whether so many voters reject this holder's packets that the rest are no quorum. Behind a rejecting firewall the holder looks ended to the others,
/// who then do not wait for its lease to expire. Strict voters are left out, because they wait anyway.
let private isWalledIn (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : bool =
    let isRejected (other: 'Id) : bool = step.Is(Facts.Rejected, other) && not (step.Is(Facts.Strict, other))

    tenure.Peers |> Array.exists (fun peer -> isRejected peer.Member)
    && not (hasQuorum step.State (isRejected >> not))

let private mayRelease (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : bool =
    tenure.IsYielding && step.State.Runs = 0 && not (Reconfiguring.mustDropSilent step tenure)

let hold (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : unit =
    let isYielding = tenure.IsYielding || not step.IsCandidate || tenure.Successor.IsSome

    // An expired lease is lost only if another voter exists, because no other member can take the lease from a sole voter during a pause.
    if
        step.HolderNow.HasReached tenure.Until
        && step.Voters |> Array.exists (fun voter -> voter <> step.Self)
    then
        step.Lose Loss.NoQuorum
    elif isWalledIn step tenure then
        step.Lose Loss.Rejected
    elif (Rivals.revived step).Length > 0 then
        step.Lose Loss.HolderRevived
    else
        let next = if isYielding then { tenure with IsYielding = true } else tenure

        if isYielding then
            step.Role <- Role.Holding next

        if not (mayRelease step next) then
            renewAndChange step next

        // Check again, because a change of the voters that needs no other voter has already finished.
        match step.Role with
        | Role.Holding changed when mayRelease step changed ->
            step.Lose(if tenure.Successor.IsSome then Loss.Failed else Loss.Stopped)
        | _ -> ()

let beginTenure (step: LeaseContext<'Id>) (claim: Claim<'Id>) : unit =
    let electorate =
        match claim.Founding with
        | Some founding ->
            {
                Number = claim.Number
                Change = 0
                Voters = founding.First
                Previous = Some founding.Before
            }
        | None -> { step.State.Electorate.Value with Number = claim.Number; Change = 0 }

    let tenure =
        {
            Number = claim.Number
            Since = step.Now
            IsFounded = claim.Founding.IsSome
            Until = claim.SentAt.Plus step.Times.LeaseTime
            IsYielding = false
            Successor = None
            Peers = [||]
        }

    step.State <-
        { step.State with
            Role = Role.Holding tenure
            Electorate = Some electorate
            Refusal = None
            Loss = None
        }

    hold step tenure

/// R22.13: whether a voter could win the lease as the successor. While a change has both an old and a new list of voters, a successor that is not on the old
/// list needs all voters of the old list (R22.2).
let private canTakeOver (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (other: 'Id) : bool =
    let electorate = step.State.Electorate.Value

    let mayWin (old: LeaseVoters<'Id>) : bool =
        Array.contains other old.Members
        || old.Members
           |> Array.forall (fun voter -> isGone step voter || isAnswering step tenure voter)

    isFit step tenure other
    && Array.contains other electorate.Voters.Members
    && Option.forall mayWin electorate.Previous

/// R22.13: whether the lease may pass to a successor. The voters that answer must be a quorum by themselves, because the successor cannot use a witness vote
/// that this member has won.
let private mayPassTo (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (successor: 'Id) : bool =
    canTakeOver step tenure successor && not (needsWitnessVote step tenure)

/// Names the next member by age as the successor, if there is one.
let handOver (step: LeaseContext<'Id>) : unit =
    match step.Role with
    | Role.Holding tenure ->
        let older = step.Candidates |> Array.takeWhile (fun other -> other <> step.Self)
        let inOrder = Array.append (Array.skip older.Length step.Candidates) older
        let successor = Array.tryFind (mayPassTo step tenure) inOrder
        step.Role <- Role.Holding { tenure with Successor = successor }

        if successor.IsSome then
            step.Emit LeaseEffect.Accepted
    | _ -> ()

/// R22.13: whether the holder may move its lease to a member.
let mayMoveTo (step: LeaseContext<'Id>) (successor: 'Id) : bool =
    match step.Role with
    | Role.Holding tenure ->
        not tenure.IsYielding
        && Array.contains successor step.Candidates
        && mayPassTo step tenure successor
    | _ -> false

/// R22.13: ends the lease in favour of another voter, unless a run is under way.
let moveTo (step: LeaseContext<'Id>) (successor: 'Id) : unit =
    match step.Role with
    | Role.Holding tenure when step.State.Runs = 0 && mayMoveTo step successor ->
        step.Role <- Role.Holding { tenure with Successor = Some successor }
        step.Lose Loss.Moved
        step.Emit LeaseEffect.Accepted
    | _ -> ()

/// Sends the release of a lease to the voters and the possible voters. If a successor is named, only its answer is awaited, so that a silent member does not
/// delay a stop.
let release (step: LeaseContext<'Id>) (number: int64) (successor: 'Id option) : unit =
    let request = Voting.request step RequestKind.Release number successor

    for other in Voting.addressees step do
        if other = step.Self then
            Voting.decide step other request |> ignore
        else
            let isAwaited = successor |> Option.forall (fun named -> named = other)
            step.Emit(LeaseEffect.Ask(other, request, Ticket.OfRelease isAwaited))

            if isAwaited then
                step.State <- { step.State with OpenReleases = step.State.OpenReleases + 1 }

/// R22.4: releases a lease that has ended. A stopping holder names the youngest fit voter as its successor, because a deployment replaces that voter last.
let releaseEnded (step: LeaseContext<'Id>) (ended: Tenure<'Id>) : unit =
    let youngest = Array.tryFindBack (canTakeOver step ended) step.Candidates
    step.Role <- Role.Waiting
    step.Vote <- { step.Vote with Released = max step.Vote.Released ended.Number }

    release
        step
        ended.Number
        (if ended.IsYielding then
             Option.orElse youngest ended.Successor
         else
             ended.Successor)
