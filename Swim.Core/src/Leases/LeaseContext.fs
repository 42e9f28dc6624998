namespace Swim.Core.Leases

/// The mutable state, input and effects of one step of a lease. The context is not visible outside `LeaseProtocol.step`.
[<Sealed>]
type internal LeaseContext<'Id when 'Id: equality>(input: LeaseInput<'Id>, start: LeaseState<'Id>) =

    let mutable state = start

    // A cache of the voters, and the electorate from which the cache was computed.
    let mutable voters: 'Id[] = [||]
    let mutable votersOf: LeaseElectorate<'Id> option = None

    member _.State
        with get (): LeaseState<'Id> = state
        and set (next: LeaseState<'Id>) = state <- next

    /// The effects so far, the latest first.
    member val Effects: LeaseEffect<'Id> list = [] with get, set

    member val DueAt: AwakeTime = AwakeTime.Never with get, set

    member _.Now: AwakeTime = input.Now
    member _.HolderNow: HolderTime = input.HolderNow
    member _.TimeOfDay: int64 = input.TimeOfDay
    member _.Times: LeaseTimes = input.Times
    member _.Candidates: 'Id[] = input.Candidates
    member _.Census: Census<'Id> = input.Census
    member _.Rows: Rows<'Id> = input.Rows
    member _.Surroundings: Surroundings<'Id> = input.Surroundings
    member _.MayPoll: bool = input.MayPoll
    member _.Self: 'Id = input.Surroundings.Self

    member _.Role
        with get (): Role<'Id> = state.Role
        and set (role: Role<'Id>) = state <- { state with Role = role }

    member _.Vote
        with get (): Vote<'Id> = state.Vote
        and set (vote: Vote<'Id>) = state <- { state with Vote = vote }

    member _.Roster
        with get (): Roster<'Id> = state.Roster
        and set (roster: Roster<'Id>) = state <- { state with Roster = roster }

    member _.Pace
        with get (): Pace<'Id> = state.Pace
        and set (pace: Pace<'Id>) = state <- { state with Pace = pace }

    /// The members of the electorate.
    member _.Voters: 'Id[] =
        if not (obj.ReferenceEquals(votersOf, state.Electorate)) then
            votersOf <- state.Electorate
            voters <- Electorate.members votersOf

        voters

    /// The oldest candidates, at most `Electorate.MaxVoters`. These candidates may become voters.
    member val FirstCandidates: 'Id[] =
        if input.Candidates.Length > Electorate.MaxVoters then
            Array.take Electorate.MaxVoters input.Candidates
        else
            input.Candidates

    member step.IsCandidate: bool = state.Jobs > 0 && Array.contains step.Self input.Candidates

    member _.Is(fact: Facts, other: 'Id) : bool = (input.Surroundings.FactsOf.Invoke other &&& fact) = fact

    member step.Emit(effect: LeaseEffect<'Id>) : unit = step.Effects <- effect :: step.Effects

    /// R24.2: asks for the witness votes that this member lacks, if `isQuorumWith` says that those votes would complete a quorum.
    member step.AskForWitnessVotes(isQuorumWith: int64[] -> bool) : unit =
        let missing =
            Electorate.witnessVotes state.Electorate
            |> List.filter (fun (_, witnessVote) -> not (Array.contains witnessVote state.WonWitnessVotes))

        if
            not missing.IsEmpty
            && isQuorumWith (
                Array.append state.WonWitnessVotes [| for _, witnessVote in missing -> witnessVote |]
            )
        then
            List.iter (LeaseEffect.AskForWitnessVote >> step.Emit) missing

    member step.WakeAt(time: AwakeTime) : unit =
        if time.IsAfter input.Now && time.IsBefore step.DueAt then
            step.DueAt <- time

    member step.WakeAfter(duration: int64) : unit = step.WakeAt(input.Now.Plus duration)

    /// Whether `since` is set and lies at least `ticks` in the past.
    member _.HasLasted(since: AwakeTime option, ticks: int64) : bool =
        match since with
        | Some time -> input.Now.Since time >= ticks
        | None -> false

    /// Ends the lease, if this member holds it.
    member step.Lose(loss: Loss) : unit =
        match state.Role with
        | Role.Holding tenure ->
            for peer in tenure.Peers do
                if peer.Member <> state.Self then
                    step.Emit(LeaseEffect.StopRenewing peer.Member)

            state <- { state with Role = Role.Ending tenure; Loss = Some loss }
        | _ -> ()
