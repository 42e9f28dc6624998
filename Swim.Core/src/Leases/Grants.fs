/// R22.1, R22.2, R22.11: how a holder counts the voters' grants of its renewals, and computes from those grants how long its lease lasts.
module internal Swim.Core.Leases.Grants

open Swim.Core.Leases.Departures

/// The position of a member among the peers, or -1.
let positionOf (peers: Peer<'Id>[]) (other: 'Id) : int =
    let mutable index = peers.Length - 1

    while index >= 0 && peers[index].Member <> other do
        index <- index - 1

    index

let grantOf (tenure: Tenure<'Id>) (other: 'Id) : Grant<'Id> option =
    match positionOf tenure.Peers other with
    | -1 -> None
    | index -> tenure.Peers[index].Grant

let hasQuorumWith (wonWitnessVotes: int64[]) (state: LeaseState<'Id>) (hasGranted: 'Id -> bool) : bool =
    let counts (voter: 'Id) : bool = not (isIn state.Roster.Left voter || isIn state.Roster.Ended voter)

    // A holder that is not on a list needs all voters of that list, because a voter that is alone on a list cannot tell that the holder is missing.
    let isWon (voters: LeaseVoters<'Id>) : bool =
        if Array.contains state.Self voters.Members then
            Electorate.hasQuorum wonWitnessVotes hasGranted counts voters
        else
            voters.Members |> Array.forall (fun voter -> not (counts voter) || hasGranted voter)

    state.Electorate |> Option.exists (Electorate.forBoth isWon)

let hasQuorum (state: LeaseState<'Id>) (hasGranted: 'Id -> bool) : bool =
    hasQuorumWith state.WonWitnessVotes state hasGranted

let inline hasGranted
    (tenure: Tenure<'Id>)
    ([<InlineIfLambda>] isWanted: Grant<'Id> -> bool)
    (voter: 'Id)
    : bool =
    match grantOf tenure voter with
    | Some grant -> isWanted grant
    | None -> false

/// R22.6: whether a quorum has granted a renewal that carried the holder's latest progress report.
let isReported (state: LeaseState<'Id>) (tenure: Tenure<'Id>) : bool =
    hasQuorum
        state
        (hasGranted tenure (fun grant -> obj.ReferenceEquals(grant.Renewal.News.Progress, state.Progress)))

/// R22.1: returns the latest time until which the grants of a quorum all last, or the present end of the lease if that is later. A binary search finds the
/// time, because grants that last until one time also last until each earlier time.
let private supportedUntil (state: LeaseState<'Id>) (tenure: Tenure<'Id>) : HolderTime =
    let times = ResizeArray<int64>()

    for peer in tenure.Peers do
        match peer.Grant with
        | Some grant when grant.Until.IsAfter tenure.Until -> times.Add grant.Until.Ticks
        | _ -> ()

    times.Sort()
    let mutable until = tenure.Until
    let mutable low = 0
    let mutable high = times.Count

    while low < high do
        let middle = (low + high) / 2
        let time = HolderTime times[middle]

        if hasQuorum state (hasGranted tenure (fun grant -> grant.Until.HasReached time)) then
            until <- time
            low <- middle + 1
        else
            high <- middle

    until

/// Stores the peers with their latest grants, and extends the lease as far as a quorum of the grants allows.
let private withPeers (state: LeaseState<'Id>) (tenure: Tenure<'Id>) (peers: Peer<'Id>[]) : LeaseState<'Id> =
    let next = { tenure with Peers = peers }

    { state with
        Role = Role.Holding { next with Until = supportedUntil state next }
    }

let onGrant
    (step: LeaseContext<'Id>)
    (voter: 'Id)
    (renewal: Request<'Id>)
    (sentAt: HolderTime)
    (reply: Reply<'Id>)
    : unit =
    match step.Role with
    | Role.Holding tenure when reply.IsGranted && renewal.Number = tenure.Number ->
        let grant =
            {
                Renewal = renewal
                At = step.Now
                Until = sentAt.Plus step.Times.LeaseTime
                IsOfStopping = reply.News.IsStopping
            }

        let granted (peer: Peer<'Id>) : Peer<'Id> =
            if peer.Member = voter then { peer with Grant = Some grant } else peer

        step.State <- withPeers step.State tenure (Array.map granted tenure.Peers)
    | _ -> ()

/// R22.11: extends the grants of the voters that have granted their last renewal again. The holder itself is one of those voters.
let repeatGrants
    (state: LeaseState<'Id>)
    (times: LeaseTimes)
    (repetitions: Repetition<'Id>[])
    : LeaseState<'Id> =
    match state.Role with
    | Role.Holding tenure ->
        let mutable next = state
        let peers = if repetitions.Length = 0 then tenure.Peers else Array.copy tenure.Peers

        for repeated in repetitions do
            match positionOf peers repeated.Voter with
            | -1 -> ()
            | index ->
                match peers[index].Grant with
                | Some grant when grant.At.IsBefore repeated.GrantedAt ->
                    let until = HolderTime.Max(grant.Until, repeated.SentAt.Plus times.LeaseTime)

                    peers[index] <-
                        { peers[index] with
                            Grant = Some { grant with At = repeated.GrantedAt; Until = until }
                        }

                    if repeated.Voter = state.Self then
                        next <- Voting.repeatPromise next state.Self grant.Renewal repeated.GrantedAt
                    else
                        let newsAt = AwakeTime.Max(repeated.GrantedAt, next.Roster.NewsAt)
                        next <- { next with Roster = { next.Roster with NewsAt = newsAt } }
                | _ -> ()

        withPeers next tenure peers
    | _ -> state

/// Whether a voter has granted one of the last three renewals.
let isAnswering (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (voter: 'Id) : bool =
    hasGranted tenure (fun grant -> step.Now.Since grant.At < 3L * LeaseState.RenewalPeriod) voter

/// R24.2: whether the voters that answer are no quorum without a witness vote.
let needsWitnessVote (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) : bool =
    not (hasQuorumWith [||] step.State (isAnswering step tenure))

/// Whether another member could become a voter or the next holder: the member answers renewals, and is neither gone nor stopping.
let isFit (step: LeaseContext<'Id>) (tenure: Tenure<'Id>) (other: 'Id) : bool =
    other <> step.Self
    && not (isGone step other)
    && not (isStopping step other)
    && isAnswering step tenure other
    && not (hasGranted tenure _.IsOfStopping other)
