/// The lease of one job at one member as a pure function (R22): state × input × event → state × effects.
module internal Swim.Core.Leases.LeaseProtocol

open Swim.Core.Leases.Departures

/// Updates the departed members, and then renews, releases, polls or claims, as the member's role and the time require.
let private proceed (step: LeaseContext<'Id>) : unit =
    step.DueAt <- AwakeTime.Never

    if step.Surroundings.HasJoined then
        let hadLeft = isIn step.Roster.Left step.Self
        Departures.follow step

        match step.Role with
        | Role.Holding tenure -> Holding.hold step tenure
        | _ -> ()

        match step.Role with
        | Role.Ending ended when step.State.Runs = 0 -> Holding.releaseEnded step ended
        | _ -> ()

        // R25.2: announce this member's departure in a release, because strict members learn of a departure only from a lease message.
        if step.Surroundings.IsStrict && not hadLeft && isIn step.Roster.Left step.Self then
            Holding.release step step.Vote.Released None

        Claiming.proceed step

let private verdictOf (step: LeaseContext<'Id>) : Verdict<'Id> =
    let state = step.State

    match step.Role, binding step with
    | _ when not step.Surroundings.HasJoined -> Verdict.NotJoined
    | Role.Holding tenure, _ when not tenure.IsYielding -> Verdict.Holds tenure.Number
    | Role.Holding tenure, _ -> Verdict.Lost(if tenure.Successor.IsSome then Loss.Failed else Loss.Stopped)
    | _, Some promise when promise.To <> step.Self -> Verdict.HeldBy promise.To
    | _ when state.Refusal.IsSome -> state.Refusal.Value
    | _ when state.Loss.IsSome -> Verdict.Lost state.Loss.Value
    | _ when not step.IsCandidate -> Verdict.NotChosen
    | _ when needsFirstElectorate step -> Verdict.Settling
    | _ -> Verdict.Passing

let private summaryOf (step: LeaseContext<'Id>) : LeaseSummary<'Id> =
    let state = step.State
    let isOther (other: 'Id) : bool = other <> step.Self && not (isGone step other)
    let isIdle = state.OpenReleases = 0 && (step.Role.IsWaiting || step.Role.IsPolling)
    let isReleased = isIdle || not step.Surroundings.HasJoined

    let oldest =
        step.Candidates
        |> Array.tryFind (fun other -> not (isGone step other || isStopping step other))

    let isCountedOn () : bool =
        Array.contains step.Self step.Voters
        && Array.exists isOther (Array.append step.Voters step.Candidates)

    {
        Verdict = verdictOf step
        IsReported =
            match step.Role with
            | Role.Holding tenure -> Grants.isReported state tenure
            | _ -> false
        IsReleased = isReleased
        IsOldest = Option.contains step.Self oldest
        IsUnused = state.Jobs = 0 && isReleased && (binding step).IsNone && not (isCountedOn ())
    }

let private handle (step: LeaseContext<'Id>) (event: LeaseEvent<'Id>) : unit =
    let state = step.State

    match event with
    | LeaseEvent.Tick -> ()
    | LeaseEvent.Requested(sender, request) ->
        if request.PromiseTime <= Voting.MaxPromiseTime then
            step.Emit(LeaseEffect.Answer(Voting.decide step sender request))
    | LeaseEvent.Answered(voter, ticket, reply) ->
        Option.iter (Voting.onReply step voter) reply

        match ticket with
        | Ticket.OfRound id -> Claiming.onAnswer step voter id reply
        | Ticket.OfRelease true -> step.State <- { step.State with OpenReleases = state.OpenReleases - 1 }
        | Ticket.OfRelease false -> ()
    | LeaseEvent.RenewalAnswered(voter, renewal, sentAt, reply) ->
        Voting.onReply step voter reply
        Grants.onGrant step voter renewal sentAt reply
    | LeaseEvent.JobAdded -> step.State <- { state with Jobs = state.Jobs + 1 }
    | LeaseEvent.JobRemoved -> step.State <- { state with Jobs = state.Jobs - 1 }
    | LeaseEvent.RunBegins number ->
        if verdictOf step = Verdict.Holds number then
            step.State <- { state with Runs = state.Runs + 1 }
            step.Emit LeaseEffect.Accepted
    | LeaseEvent.RunEnded -> step.State <- { state with Runs = state.Runs - 1 }
    | LeaseEvent.Hurried -> Founder.hurry step
    | LeaseEvent.HandOver -> Holding.handOver step
    | LeaseEvent.MoveTo successor -> Holding.moveTo step successor
    | LeaseEvent.MayMoveTo successor ->
        if Holding.mayMoveTo step successor then
            step.Emit LeaseEffect.Accepted
    | LeaseEvent.MayRepeatRunOf other ->
        if Reconfiguring.mayRepeatRunOf step other then
            step.Emit LeaseEffect.Accepted
    | LeaseEvent.Reported progress -> Voting.storeProgress step progress

/// Applies the witness votes that were won (R24.2) and the renewals that were repeated (R22.11) since the last step.
let private catchUp (before: LeaseState<'Id>) (input: LeaseInput<'Id>) : LeaseState<'Id> =
    let state =
        if obj.ReferenceEquals(before.WonWitnessVotes, input.Surroundings.WonWitnessVotes) then
            before
        else
            { before with WonWitnessVotes = input.Surroundings.WonWitnessVotes }

    let promised =
        match input.Standing with
        | ValueSome own -> Voting.repeatPromise state own.Holder own.Renewal own.At
        | ValueNone -> state

    Grants.repeatGrants promised input.Times input.Repetitions

/// Brings the lease up to the present, handles an event, and does what follows from it.
let step (state: LeaseState<'Id>) (input: LeaseInput<'Id>) (event: LeaseEvent<'Id>) : LeaseOutcome<'Id> =
    let context = LeaseContext(input, catchUp state input)

    if state.Self <> context.Self then
        context.Lose Loss.NewIdentity
        context.State <- { context.State with Self = context.Self }

    proceed context

    if not event.IsTick then
        handle context event
        proceed context

    {
        State = context.State
        Effects = List.rev context.Effects
        Summary = summaryOf context
        DueAt = context.DueAt
    }

/// R22.5: whether a member knows a voter that is not gone. Only a member that knows none tracks which other members may have the job.
let hasVoters (state: LeaseState<'Id>) : bool =
    Electorate.members state.Electorate
    |> Array.exists (fun voter -> not (isIn state.Roster.Left voter || isIn state.Roster.Ended voter))

/// Whether a member is on the present list of voters.
let isVoter (state: LeaseState<'Id>) (other: 'Id) : bool =
    state.Electorate |> Option.exists (fun known -> Array.contains other known.Voters.Members)

/// R22.13: whether a member is a voter that is neither gone nor stopping.
let isStaying (state: LeaseState<'Id>) (other: 'Id) : bool =
    isVoter state other
    && not (isIn state.Roster.Left other || isIn state.Roster.Ended other)
    && not (List.contains other state.Roster.Stopping)
