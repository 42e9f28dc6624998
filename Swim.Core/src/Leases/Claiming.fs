/// R22.4: how a member obtains a lease that no member holds. The member first polls, which asks the voters whether they would grant the lease and binds no
/// voter. If a quorum would, the member sends a claim, and each voter that grants the claim promises to grant no other member for a time. The electorate is the
/// list of voters, and a candidate is an active member that has the job. The diagram at R22.1 in `spec/leases.md` shows the normal course.
module internal Swim.Core.Leases.Claiming

open Swim.Core.Leases.Departures
open Swim.Core.Leases.Founder

[<Literal>]
let private PollPeriod = LeaseState.Second

/// Each candidate polls this much later than the next older candidate, so that two candidates seldom claim at once.
[<Literal>]
let private RankDelay = LeaseState.Second / 4L

/// How long a poll that has a quorum waits for the remaining replies, because one of those members may still be ending a run.
[<Literal>]
let private PollTimeout = LeaseState.Second / 2L

/// R22.2: whether a quorum has granted a poll or a claim. A voter that has just gone still counts, because it may have given its promise to a holder that this
/// member does not know. That care is needless if all other voters grant, because such a holder would be one of them. In that case only the voters that were
/// gone by `goneBy` are left out, because a voter that has gone after a claim was sent may have held the lease meanwhile, with a higher number.
let private hasQuorumWith
    (wonWitnessVotes: int64[])
    (step: LeaseContext<'Id>)
    (round: Round<'Id>)
    (goneBy: AwakeTime)
    : bool =
    let wasGone (voter: 'Id) : bool = goneBy.HasReached(goneAt step voter)
    let grants (voter: 'Id) : bool = hasGranted round voter && not (isGone step voter)

    let counts (voter: 'Id) : bool =
        not (wasGone voter) || step.Now.Since(goneAt step voter) < Voting.longestPromise step

    let isWon (voters: LeaseVoters<'Id>) : bool =
        voters.Members |> Array.forall (fun voter -> wasGone voter || hasGranted round voter)
        || (Array.contains step.Self voters.Members
            && Electorate.hasQuorum wonWitnessVotes grants counts voters)

    match step.State.Electorate with
    | Some electorate when not (needsFirstElectorate step) ->
        Array.contains step.Self electorate.Voters.Members && Electorate.forBoth isWon electorate
    | _ -> false

let private hasQuorum (step: LeaseContext<'Id>) (round: Round<'Id>) (goneBy: AwakeTime) : bool =
    hasQuorumWith step.State.WonWitnessVotes step round goneBy

/// R22.2: whether a majority may have replaced this member as a voter, and have gone only afterwards.
///
/// This member would then be a quorum of an outdated electorate. Voters that were gone while this member still heard a holder cannot have replaced it. Neither
/// can the other voters, if at least half of them grant the poll. The result is false for a strict member (R25.2), and also after `Reconfiguring.longWait`,
/// because the member may then continue alone anyway. A member that never continues alone keeps waiting while its seeds list a possible successor.
let private mayBeOutdated (wonWitnessVotes: int64[]) (step: LeaseContext<'Id>) (poll: Round<'Id>) : bool =
    let awaitsSeeds =
        step.Times.MaxPartitionTime.IsNone && step.Surroundings.UnmetSeeds.Length > 0

    match step.Vote.Heard, step.State.Electorate with
    | Some(struct (_, heardAt)), Some electorate when
        not step.Surroundings.IsStrict
        && (awaitsSeeds || step.Now.Since heardAt < Reconfiguring.longWait step)
        ->
        let counts (voter: 'Id) : bool = (goneAt step voter).IsAfter(heardAt.Plus LeaseState.PauseTime)

        // A voter whose machine has restarted answers through its new process, which would have met a later holder.
        let newcomers =
            poll.Asked
            |> Array.filter (fun other -> hasGranted poll other && not (Array.contains other step.Voters))

        let restarted =
            step.Voters
            |> Array.filter (fun voter -> step.Is(Facts.Superseded, voter) && counts voter)
            |> Array.truncate newcomers.Length

        let grants (voter: 'Id) : bool =
            (hasGranted poll voter || Array.contains voter restarted) && counts voter

        let hasHalf (voters: LeaseVoters<'Id>) : bool =
            let withTie = { voters with Tiebreaker = Array.tryFind grants voters.Members }
            Electorate.hasQuorum wonWitnessVotes grants counts withTie

        not (Electorate.forBoth hasHalf electorate)
    | _ -> false

let private mayClaim (wonWitnessVotes: int64[]) (step: LeaseContext<'Id>) (poll: Round<'Id>) : bool =
    hasQuorumWith wonWitnessVotes step poll step.Now
    && not (mayBeOutdated wonWitnessVotes step poll)

let private beginRound
    (step: LeaseContext<'Id>)
    (kind: RequestKind)
    (number: int64)
    (asked: 'Id[])
    : Round<'Id> =
    let request = Voting.request step kind number None
    let id = step.State.Rounds + 1L
    let mutable replies = []
    step.State <- { step.State with Rounds = id }

    for other in asked do
        if other = step.Self then
            replies <- [ struct (other, Some(Voting.decide step other request)) ]
        else
            step.Emit(LeaseEffect.Ask(other, request, Ticket.OfRound id))

    { Id = id; BeganAt = step.Now; Asked = asked; Replies = replies }

let private isComplete (round: Round<'Id>) : bool = round.Replies.Length = round.Asked.Length

/// Ends a poll or a claim and schedules the next poll. The delay depends on the member's age, so that members whose claims have collided retry at different
/// times.
let private endRound (step: LeaseContext<'Id>) : unit =
    let rank =
        step.Candidates
        |> Array.tryFindIndex (fun other -> other = step.Self)
        |> Option.defaultValue 0

    step.Role <- Role.Waiting

    step.Pace <-
        { step.Pace with
            PollAt = step.Now.Plus(PollPeriod + int64 (min rank 8) * RankDelay / 4L)
        }

let private judgeClaim (step: LeaseContext<'Id>) (claim: Claim<'Id>) : unit =
    let round = claim.Round

    // A claim that founds a new electorate needs a grant from each member that it has asked, because the new voters are their own quorum.
    let isGranted =
        if claim.Founding.IsSome then
            Array.forall (hasGranted round) round.Asked
        else
            hasQuorum step round round.BeganAt

    let isWon =
        isGranted
        && hasGranted round step.Self
        && obj.ReferenceEquals(claim.Under, step.State.Electorate)

    // A claim must be won quickly, because a holder may otherwise have continued without a voter that granted the claim and then ended.
    let timeLeft =
        (step.Times.PromiseTime - step.Times.LeaseTime) / 2L - step.HolderNow.Since claim.SentAt

    if isWon && timeLeft > 0L then
        endRound step
        step.Pace <- { step.Pace with FreeSince = None }
        Option.iter (LeaseEffect.Founded >> step.Emit) claim.Founding
        Holding.beginTenure step claim
    elif isComplete round || timeLeft <= 0L then
        Holding.release step claim.Number None
        step.Pace <- { step.Pace with FreeSince = Some step.Now }
        endRound step

        // Poll again at once if a voter, such as a stopping holder, has gone during the claim and no member has refused.
        if
            round.Asked
            |> Array.exists (fun voter -> isGone step voter && (goneAt step voter).IsAfter round.BeganAt)
            && not (isRefused step round)
        then
            step.Pace <- { step.Pace with PollAt = step.Now.Plus 1L }
    else
        step.WakeAfter timeLeft

let private beginClaim (step: LeaseContext<'Id>) (founding: Founding<'Id> option) (asked: 'Id[]) : unit =
    let number = max (step.Vote.Highest + 1L) step.TimeOfDay
    let round = beginRound step RequestKind.Claim number asked

    let claim =
        {
            Round = round
            Number = number
            SentAt = step.HolderNow
            Under = step.State.Electorate
            Founding = founding
        }

    step.Role <- Role.Claiming claim
    judgeClaim step claim

/// R24.7: begins a claim if the reservations at the witness allow it. Otherwise asks for a read of the witness, and records why the member waits.
let private claimIfAdmitted
    (step: LeaseContext<'Id>)
    (poll: Round<'Id>)
    (founding: Founding<'Id> option)
    (asked: 'Id[])
    : unit =
    if Rivals.isAdmitted step poll then
        step.State <-
            { step.State with
                Refusal = step.State.Refusal |> Option.filter (_.IsAwaitsWitness >> not)
            }

        beginClaim step founding asked
    else
        let hasLasted = step.HasLasted(step.Pace.FreeSince, 3L * PollPeriod)
        let reserving = if hasLasted then List.ofArray step.Rows.Reserving else []
        step.Emit LeaseEffect.AskWhoRuns
        step.State <- { step.State with Refusal = Some(Verdict.AwaitsWitness reserving) }

let private whyRefused (step: LeaseContext<'Id>) (poll: Round<'Id>) : Verdict<'Id> option =
    let isFirst = needsFirstElectorate step

    let voters =
        if isFirst then
            step.Roster.Seen @ List.ofArray (Rivals.silent step (hasGranted poll)) |> List.distinct
        else
            step.Voters |> Array.filter (isGone step >> not) |> List.ofArray

    let silent =
        voters
        |> List.filter (fun voter -> (replyOf poll voter).IsNone && not (step.Is(Facts.Removed, voter)))

    let isUnheard = isFirst && mayBeUnheard step
    let running = runningElsewhere step poll
    let unmet = unmetSeeds step poll

    if isRefused step poll then
        Some Verdict.HeldElsewhere
    elif hasQuorum step poll step.Now then
        Some Verdict.VotersUnknown
    elif not isUnheard && silent.IsEmpty && running.Length + unmet.Length = 0 then
        step.Pace <- { step.Pace with UnansweredSince = None }
        None
    else
        // The first polls of a healthy start also go unanswered, because the connections are not open yet. That happens again with
        // each member that joins before the first holder is chosen.
        step.Pace <-
            { step.Pace with
                UnansweredSince = step.Pace.UnansweredSince |> Option.orElse (Some step.Now)
            }

        let askingSince = if isFirst then step.Pace.UnansweredSince else step.Pace.FreeSince

        // A voter that still answers probes is probably only slow, as on a machine where all instances start at once.
        let areOnlySlow =
            not isUnheard
            && running.Length + unmet.Length = 0
            && silent
               |> List.forall (fun voter ->
                   step.Is(Facts.Active, voter) && not (step.Is(Facts.Suspected, voter)))

        let patience = if areOnlySlow then 30L * PollPeriod else 3L * PollPeriod

        if askingSince.IsSome && not (step.HasLasted(askingSince, patience)) then
            Some Verdict.Asking
        elif running.Length > 0 then
            Some(Verdict.VotersCutOff(List.ofArray running))
        elif unmet.Length > 0 then
            Some(Verdict.SeedsUnmet(List.ofArray unmet))
        elif isUnheard then
            Some Verdict.SeedsSilent
        else
            Some(Verdict.VotersSilent silent)

let private concludePoll (step: LeaseContext<'Id>) (poll: Round<'Id>) : unit =
    let running = poll.Asked |> Array.tryFind (replyOf poll >> Option.exists _.IsRunning)
    let revived = Rivals.revived step
    noteDoubts step poll
    endRound step

    if running.IsSome || not step.IsCandidate || not (isFreeFor step step.Self) then
        step.State <- { step.State with Refusal = Option.map Verdict.StillRunning running }
    elif revived.Length > 0 then
        step.State <- { step.State with Refusal = Some(Verdict.VotersCutOff(List.ofArray revived)) }
    elif mayClaim step.State.WonWitnessVotes step poll then
        claimIfAdmitted step poll None (Voting.addressees step)
    else
        match Founder.after step poll with
        | Some _ as founding -> claimIfAdmitted step poll founding (Array.filter (hasGranted poll) poll.Asked)
        | None ->
            step.AskForWitnessVotes(fun wonWitnessVotes -> mayClaim wonWitnessVotes step poll)
            let refusal = whyRefused step poll
            step.State <- { step.State with Refusal = refusal }

let private judgePoll (step: LeaseContext<'Id>) (poll: Round<'Id>) : unit =
    if
        isComplete poll
        || (step.Now.Since poll.BeganAt >= PollTimeout && hasQuorum step poll step.Now)
    then
        concludePoll step poll
    else
        step.WakeAt(poll.BeganAt.Plus PollTimeout)

/// Sets the time of the first poll after the lease has become free.
let private scheduleFirstPoll (step: LeaseContext<'Id>) (rank: int) : unit =
    let pace = step.Pace

    let isFirst =
        Option.contains step.Self pace.Successor
        || step.State.Electorate.IsNone
        || step.Candidates.Length = 1

    let delay =
        int64 (rank + 1) * RankDelay + (if pace.Successor.IsSome then LeaseState.Second else 0L)

    let pollAt = if isFirst then step.Now else step.Now.Plus delay
    step.Pace <- { pace with FreeSince = Some step.Now; PollAt = pollAt; Successor = None }

/// R22.4: a member that is new to a lease polls in the order of age too. A holder usually renews at it before then. Otherwise each of many
/// new members would ask all the others about each lease, and that load would delay the renewals that end the polls.
let private newcomerPollsAt (step: LeaseContext<'Id>) (rank: int) : AwakeTime =
    match step.Pace.FreeSince with
    | Some since when
        step.State.Electorate.IsNone && step.Roster.OldestSince.IsNone && not step.Pace.IsHurried
        ->
        since.Plus(int64 rank * RankDelay)
    | _ -> AwakeTime.LongAgo

let private pollIfDue (step: LeaseContext<'Id>) (rank: int) : unit =
    match step.Roster.OldestSince with
    | Some since when needsFirstElectorate step && step.Pace.PolledAt.Since since < step.Times.SettleTime ->
        let settledAt = since.Plus step.Times.SettleTime
        step.Pace <- { step.Pace with PollAt = AwakeTime.Min(step.Pace.PollAt, settledAt) }
    | _ -> ()

    let isAdmittedAtLast =
        step.Rows.IsAdmitted && step.State.Refusal |> Option.exists _.IsAwaitsWitness

    let pollAt = AwakeTime.Max(step.Pace.PollAt, newcomerPollsAt step rank)

    if step.Now.IsBefore pollAt && not isAdmittedAtLast then
        step.WakeAt pollAt
    elif not step.MayPoll then
        step.Emit LeaseEffect.WantsToPoll
    else
        let since = step.Pace.WaitingSince |> Option.orElse (Some step.Now)
        step.Pace <- { step.Pace with WaitingSince = since; PolledAt = step.Now }
        let poll = beginRound step RequestKind.Poll 0L (Voting.addressees step)
        step.Role <- Role.Polling poll
        judgePoll step poll

/// Returns how many older candidates would poll before this member, or -1 if this member is gone or was the last holder.
let private rankOf (step: LeaseContext<'Id>) : int =
    let isRival (other: 'Id) : bool =
        not (
            isGone step other
            || step.Vote.Heard |> Option.exists (fun (struct (heard, _)) -> heard = other)
        )

    let mutable older = 0

    for index in 0 .. System.Array.IndexOf(step.Candidates, step.Self) - 1 do
        if isRival step.Candidates[index] then
            older <- older + 1

    if isRival step.Self then older else -1

let private wait (step: LeaseContext<'Id>) : unit =
    match binding step with
    | Some promise when promise.To <> step.Self ->
        if step.Pace.FreeSince.IsSome || step.State.Refusal.IsSome || step.State.Loss.IsSome then
            step.State <-
                { step.State with
                    Pace = { step.Pace with FreeSince = None }
                    Refusal = None
                    Loss = None
                }
    | _ when step.IsCandidate && step.Role.IsWaiting ->
        let rank = rankOf step

        // In a large cluster the job is left to the oldest members, which bounds the calls.
        if rank < Electorate.MaxVoters || Array.contains step.Self step.Voters then
            if step.Pace.FreeSince.IsNone then
                scheduleFirstPoll step rank

            pollIfDue step rank
    | _ -> ()

/// Records a voter's reply to the current poll or claim. A reply to an earlier round is ignored.
let onAnswer (step: LeaseContext<'Id>) (voter: 'Id) (id: int64) (reply: Reply<'Id> option) : unit =
    let answered (round: Round<'Id>) : Round<'Id> =
        { round with Replies = struct (voter, reply) :: round.Replies }

    match step.Role with
    | Role.Polling poll when poll.Id = id -> step.Role <- Role.Polling(answered poll)
    | Role.Claiming claim when claim.Round.Id = id ->
        step.Role <- Role.Claiming { claim with Round = answered claim.Round }
    | _ -> ()

/// Advances a member that does not hold the lease: evaluates its open poll or claim, or begins a poll that is due.
let proceed (step: LeaseContext<'Id>) : unit =
    noteMembers step

    // Restart the wait for a quorum after a pause of the process, because only time in which the member keeps polling counts.
    if step.Pace.WaitingSince.IsSome && step.Now.Since step.Pace.PolledAt > LeaseState.PauseTime then
        step.Pace <- { step.Pace with WaitingSince = None; Elders = [] }

    match step.Role with
    | Role.Polling poll -> judgePoll step poll
    | Role.Claiming claim -> judgeClaim step claim
    | Role.Waiting
    | Role.Ending _ -> wait step
    | Role.Holding _ -> ()

    if step.Role.IsWaiting then
        step.WakeAt step.Pace.PollAt

    binding step |> Option.iter (endOf step >> step.WakeAt)
