/// The holder renews its lease, keeps the electorate up to date, and releases the lease (R22.1, R22.3, R22.4).
module internal Swim.Core.Leases.Holding

open Swim.Core.Leases.Departures

let private grantOf (tenure: Tenure<'Id>) (other: 'Id) : Grant<'Id> option =
    tenure.Peers |> Array.tryFind (fun peer -> peer.Member = other) |> Option.bind _.Grant

let private hasQuorumWith (wonSeats: int64[]) (state: LeaseState<'Id>) (hasGranted: 'Id -> bool) : bool =
    let counts (voter: 'Id) : bool = not (isIn state.Roster.Left voter || isIn state.Roster.Ended voter)

    // A voter that is alone on a list cannot tell that a holder is missing from it, so such a holder needs all of them.
    let isWon (voters: LeaseVoters<'Id>) : bool =
        if Array.contains state.Self voters.Members then
            Electorate.hasQuorum wonSeats hasGranted counts voters
        else
            voters.Members |> Array.forall (fun voter -> not (counts voter) || hasGranted voter)

    state.Electorate |> Option.exists (Electorate.forBoth isWon)

let private hasQuorum (state: LeaseState<'Id>) (hasGranted: 'Id -> bool) : bool =
    hasQuorumWith state.WonSeats state hasGranted

let private hasGranted (tenure: Tenure<'Id>) (isWanted: Grant<'Id> -> bool) (voter: 'Id) : bool =
    grantOf tenure voter |> Option.exists isWanted

/// R22.6: whether a quorum has the holder's last report.
let isReported (state: LeaseState<'Id>) (tenure: Tenure<'Id>) : bool =
    hasQuorum
        state
        (hasGranted tenure (fun grant -> obj.ReferenceEquals(grant.Renewal.News.Progress, state.Progress)))

/// R22.1: takes the latest grants. The lease lasts as long as those of a quorum all do.
let private withPeers (state: LeaseState<'Id>) (tenure: Tenure<'Id>) (peers: Peer<'Id>[]) : LeaseState<'Id> =
    let next = { tenure with Peers = peers }
    let mutable until = tenure.Until

    for peer in peers do
        match peer.Grant with
        | Some own when
            own.Until > until
            && hasQuorum state (hasGranted next (fun grant -> grant.Until >= own.Until))
            ->
            until <- own.Until
        | _ -> ()

    { state with Role = Role.Holding { next with Until = until } }

let takeGrant
    (step: LeaseContext<'Id>)
    (voter: 'Id)
    (renewal: Request<'Id>)
    (sentAt: int64)
    (reply: Reply<'Id>)
    : unit =
    match step.Role with
    | Role.Holding tenure when reply.IsGranted && renewal.Number = tenure.Number ->
        let grant =
            {
                Renewal = renewal
                At = step.Now
                Until = sentAt + step.Times.LeaseTime
                IsOfStopping = reply.News.IsStopping
            }

        let granted (peer: Peer<'Id>) : Peer<'Id> =
            if peer.Member = voter then { peer with Grant = Some grant } else peer

        step.State <- withPeers step.State tenure (Array.map granted tenure.Peers)
    | _ -> ()

/// R22.11: the voters have granted again what they granted last. The holder itself is one of them.
let repeatGrants
    (state: LeaseState<'Id>)
    (times: LeaseTimes)
    (repetitions: Repetition<'Id>[])
    : LeaseState<'Id> =
    match state.Role with
    | Role.Holding tenure ->
        let mutable next = state
        let peers = Array.copy tenure.Peers

        for repeated in repetitions do
            match peers |> Array.tryFindIndex (fun peer -> peer.Member = repeated.Voter) with
            | Some index ->
                match peers[index].Grant with
                | Some grant when grant.At < repeated.GrantedAt ->
                    let until = max grant.Until (repeated.SentAt + times.LeaseTime)

                    peers[index] <-
                        { peers[index] with
                            Grant = Some { grant with At = repeated.GrantedAt; Until = until }
                        }

                    if repeated.Voter = state.Self then
                        next <- Voting.repeatPromise next state.Self grant.Renewal repeated.GrantedAt
                    else
                        next <-
                            { next with
                                Roster =
                                    { next.Roster with NewsAt = max repeated.GrantedAt next.Roster.NewsAt }
                            }
                | _ -> ()
            | None -> ()

        withPeers next tenure peers
    | _ -> state

/// Sends a renewal to each member that lacks the present one. The transport repeats it from then on.
let private renew (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : unit =
    let addressees = Voting.addressees step

    let peerOf (other: 'Id) : Peer<'Id> option =
        tenure.Peers |> Array.tryFind (fun peer -> peer.Member = other)

    let isCurrent (peer: Peer<'Id>) : bool =
        Voting.isCurrent step.State peer.Sent.News
        && peer.Sent.Released = step.Vote.Released
        && peer.Sent.PromiseTime = step.Times.PromiseTime

    if
        addressees.Length <> tenure.Peers.Length
        || not (addressees |> Array.forall (peerOf >> Option.exists isCurrent))
    then
        let renewal = Voting.request step RequestKind.Renew tenure.Number None

        for peer in tenure.Peers do
            if not (Array.contains peer.Member addressees) then
                step.Emit(LeaseEffect.StopRenewing peer.Member)

        let renewed (other: 'Id) : Peer<'Id> =
            match peerOf other with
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
        takeGrant step step.Self renewal step.HolderNow (Voting.decide step step.Self renewal)

/// When a voter has been silent for so long that it is removed. Later losses then need not be survived without it.
let private silentAt (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (voter: 'Id) : int64 =
    let heardAt = grantOf tenure voter |> Option.map _.At |> Option.defaultValue tenure.Since

    if step.Is(Facts.Removed, voter) then
        heardAt + step.Times.PromiseTime
    else
        heardAt + max (120L * LeaseState.Second) (defaultArg step.Times.MaxPartitionTime 0L)

let private isFit (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (other: 'Id) : bool =
    let isFresh (grant: Grant<'Id>) : bool =
        step.Now - grant.At < 3L * LeaseState.RenewalPeriod && not grant.IsOfStopping

    other <> step.Self
    && not (isGone step other)
    && not (isStopping step other)
    && hasGranted tenure isFresh other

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

/// R22.3: the next step of a change, once a quorum has the last one.
let private nextElectorate (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : LeaseElectorate<'Id> option =
    let present = step.State.Electorate.Value

    let knows =
        hasGranted tenure (fun grant ->
            obj.ReferenceEquals(grant.Renewal.News.Electorate, step.State.Electorate))

    let isWrittenOff (voter: 'Id) : bool = isGone step voter || step.Now >= silentAt step tenure voter

    match present.Previous with
    | _ when tenure.IsYielding || not (hasQuorum step.State knows) -> None

    // A voter that knew only the old list would be a quorum by itself once all others on that list are gone.
    | Some previous when previous.Members |> Array.forall (fun voter -> knows voter || isWrittenOff voter) ->
        Some { present with Change = present.Change + 1; Previous = None }
    | Some _ -> None
    | None ->
        let members = ResizeArray [ step.Self ]

        let staying =
            present.Voters.Members
            |> Array.filter (fun voter -> not (isWrittenOff voter || hasNoJob step voter))

        for other in Array.append staying (Array.filter (isFit step tenure) step.Candidates) do
            if members.Count < Electorate.MaxVoters && not (members.Contains other) then
                members.Add other

        let wanted =
            {
                Members = members.ToArray()
                Tiebreaker = Some step.Self
                Seat = seatFor step tenure (Array.tail (members.ToArray()))
            }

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

/// R24.2: a holder asks for its seat when no quorum has granted a renewal for three seconds. The other half asks only after its promises
/// have ended, so a holder that reaches the witness keeps its lease. An idle lease looks later, which saves thousands of leases their steps.
let private secureTie (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : unit =
    let leaseTime = step.Times.LeaseTime
    let waited = step.HolderNow - (tenure.Until - leaseTime)
    let patience = min (3L * LeaseState.RenewalPeriod) (leaseTime / 2L)

    if waited >= patience then
        let isLater = hasGranted tenure (fun grant -> grant.Until > tenure.Until)
        step.AskForSeats(fun wonSeats -> hasQuorumWith wonSeats step.State isLater)
        step.WakeAt(step.Now + LeaseState.RenewalPeriod)
    elif isReported step.State tenure then
        step.WakeAt(step.Now - waited + leaseTime / 2L)
    else
        step.WakeAt(step.Now - waited + patience)

/// This member answers itself at once, so a change that needs no other voter is complete within one step.
let rec private renewAndChange (step: LeaseContext<'Id>) (before: Tenure<'Id>) : unit =
    renew step before

    match step.Role with
    | Role.Holding tenure ->
        match nextElectorate step tenure with
        | Some _ as next ->
            step.State <- { step.State with Electorate = next }
            renewAndChange step tenure
        | None ->
            step.WakeAt(tenure.Until - step.HolderNow + step.Now)

            for voter in step.Voters do
                step.WakeAt(silentAt step tenure voter)

            if not (Electorate.seats step.State.Electorate).IsEmpty then
                secureTie step tenure
    | _ -> ()

/// R22.9: behind a firewall that rejects packets, this member looks ended to the others, who then do not wait for its lease.
let private isWalledIn (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : bool =
    let isRejected (other: 'Id) : bool = step.Is(Facts.Rejected, other)

    tenure.Peers |> Array.exists (fun peer -> isRejected peer.Member)
    && not (hasQuorum step.State (isRejected >> not))

let hold (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : unit =
    let isYielding = tenure.IsYielding || not step.IsCandidate || tenure.Successor.IsSome

    // A member without any other voter cannot lose the lease to one, however long it is paused.
    if
        step.HolderNow >= tenure.Until
        && step.Voters |> Array.exists (fun voter -> voter <> step.Self)
    then
        step.Lose Loss.NoQuorum
    elif isWalledIn step tenure then
        step.Lose Loss.Rejected
    else
        let next = if isYielding then { tenure with IsYielding = true } else tenure

        if isYielding then
            step.Role <- Role.Holding next

        if isYielding && step.State.Runs = 0 then
            step.Lose(if tenure.Successor.IsSome then Loss.Failed else Loss.Stopped)
        else
            renewAndChange step next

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
            Until = claim.SentAt + step.Times.LeaseTime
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

let private canTakeOver (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (other: 'Id) : bool =
    isFit step tenure other && Array.contains other step.State.Electorate.Value.Voters.Members

/// Names the next member by age as the successor, if there is one.
let handOver (step: LeaseContext<'Id>) : unit =
    match step.Role with
    | Role.Holding tenure ->
        let older = step.Candidates |> Array.takeWhile (fun other -> other <> step.Self)
        let inOrder = Array.append (Array.skip older.Length step.Candidates) older
        let successor = Array.tryFind (canTakeOver step tenure) inOrder
        step.Role <- Role.Holding { tenure with Successor = successor }

        if successor.IsSome then
            step.Emit LeaseEffect.Accepted
    | _ -> ()

let mayMoveTo (step: LeaseContext<'Id>) (successor: 'Id) : bool =
    match step.Role with
    | Role.Holding tenure ->
        not tenure.IsYielding
        && Array.contains successor step.Candidates
        && canTakeOver step tenure successor
    | _ -> false

/// R22.13: ends the lease in favour of another voter. It never does that during a run.
let moveTo (step: LeaseContext<'Id>) (successor: 'Id) : unit =
    match step.Role with
    | Role.Holding tenure when step.State.Runs = 0 && mayMoveTo step successor ->
        step.Role <- Role.Holding { tenure with Successor = Some successor }
        step.Lose Loss.Moved
        step.Emit LeaseEffect.Accepted
    | _ -> ()

/// Only the successor's answer is waited for if there is one, so that a silent member does not hold up a stop.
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

/// R22.4: a holder that stops names the youngest voter, because a deployment replaces that one last.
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
