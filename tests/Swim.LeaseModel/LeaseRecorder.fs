namespace Swim.LeaseModel

open System
open System.Collections.Generic
open System.IO
open Swim.Core.Leases
open Swim.LeaseModel.Abstraction

/// The inputs that the model must be given for a step, because the model does not decide them itself.
module private Inputs =

    let private numberIn (state: LeaseState<'Id>) : int64 option =
        match state.Role with
        | Role.Claiming claim -> Some claim.Number
        | Role.Holding tenure
        | Role.Ending tenure -> Some tenure.Number
        | _ -> None

    /// The poll or the claim that has begun between two states. A member that is alone wins its claim in the same step.
    let private choice
        (scale: Scale<'Id>)
        (before: LeaseState<'Id>)
        (after: LeaseState<'Id>)
        (effects: LeaseEffect<'Id> list)
        : Value =
        let mutable founding = None
        let asked = ResizeArray [ after.Self ]

        for effect in effects do
            match effect with
            | LeaseEffect.Founded founded -> founding <- Some founded
            | LeaseEffect.Ask(voter, sent, _) when sent.Kind = RequestKind.Claim -> asked.Add voter
            | _ -> ()

        match after.Role with
        | Role.Claiming claim -> founding <- claim.Founding
        | _ -> ()

        let grounds =
            match founding with
            | None -> "quorum"
            | Some { Grounds = Grounds.NoVoters } -> "noVoters"
            | Some { Grounds = Grounds.Alone } -> "alone"
            | Some { Grounds = Grounds.WithoutRemoved _ } -> "removed"

        if (numberIn after).IsSome && numberIn after <> numberIn before then
            record [ "grounds", Text grounds; "willing", ids scale asked ]
        else
            record
                [
                    "grounds", Text(if after.Rounds > before.Rounds then "poll" else "none")
                    "willing", many []
                ]

    /// Returns all inputs of a step. The step is pure, so running a Tick in its place shows what the step has done before handling its event.
    let all
        (scale: Scale<'Id>)
        (before: LeaseState<'Id>)
        (input: LeaseInput<'Id>)
        (after: LeaseOutcome<'Id>)
        : Value =
        let early = LeaseProtocol.step before input LeaseEvent.Tick

        let standing (own: OwnRepetition<'Id>) : Value =
            record
                [
                    "holder", id scale own.Holder
                    "promiseTime", ticks scale own.Renewal.PromiseTime
                    "ago", ticks scale (scale.Now.Since own.At)
                ]

        let repeated (again: Repetition<'Id>) : Value =
            record
                [
                    "from", id scale again.Voter
                    "ago", ticks scale (scale.Now.Since again.GrantedAt)
                    "lasted", ticks scale (scale.HolderNow.Since again.SentAt)
                ]

        record
            [
                "standing", many (input.Standing |> ValueOption.toList |> List.map standing)
                "repeated", many (Seq.map repeated input.Repetitions)
                "early", choice scale before early.State early.Effects
                "late", choice scale early.State after.State (List.skip early.Effects.Length after.Effects)
            ]

    /// `known` has each member that a line has named.
    let view (scale: Scale<'Id>) (input: LeaseInput<'Id>) (known: 'Id list) : Value =
        let around = input.Surroundings

        let having (fact: Facts) : Value =
            ids scale (known |> List.filter (fun other -> around.FactsOf.Invoke(other).HasFlag fact))

        record
            [
                "me", id scale around.Self
                "isStrict", Flag around.IsStrict
                "hasJoined", Flag around.HasJoined
                "isCallingRoll", Flag around.IsCallingRoll
                "timeOfDay", Number 0L
                "candidates", ids scale input.Candidates
                "strangers", ids scale around.Strangers
                "active", having Facts.Active
                "left", having Facts.Left
                "ended", having Facts.Ended
                "heard", having Facts.Heard
                "rejected", having Facts.Rejected
                "removed", having Facts.Removed
                "nameless", having Facts.LacksMetadata
                "witnessed", having Facts.HasWitness
                "strict", having Facts.Strict
                "superseded", having Facts.Superseded
                "suspected", having Facts.Suspected
                "older", having Facts.Older
                "watched", having Facts.Watched
                "heirs", having Facts.MayBeHeir
                "refuted", having Facts.Refuted
                "instances", ids scale input.Census.Instances
                "oldest", Array.tryHead input.Census.Instances |> idOrNone scale
                "silentCandidates", ids scale input.Census.SilentCandidates
                "outOfReach", ids scale input.Rows.OutOfReach
                "isWitnessUndecided", Flag around.IsWitnessUndecided
                "hasUnmetSeeds", Flag(around.UnmetSeeds.Length > 0)
                "openWitnessVote", witnessVote around.OpenWitnessVote
                "wonWitnessVotes", witnessVotes around.WonWitnessVotes
            ]

    /// `claimOf` gives the number of the claim to which a ticket belongs, or 0.
    let event
        (scale: Scale<'Id>)
        (claimOf: Ticket -> int64)
        (happened: LeaseEvent<'Id>)
        (after: LeaseOutcome<'Id>)
        : string * Value =
        let about (voter: 'Id) (ticket: Ticket) : (string * Value) list =
            [ "from", id scale voter; "number", number scale (claimOf ticket) ]

        match happened with
        | LeaseEvent.Tick -> "Tick", Number 0L
        | LeaseEvent.Requested(sender, asked) ->
            "Request", record [ "from", id scale sender; "request", request scale asked ]
        | LeaseEvent.Answered(voter, ticket, Some answer) ->
            "Reply", record (("reply", reply scale answer) :: about voter ticket)
        | LeaseEvent.Answered(voter, ticket, None) when claimOf ticket > 0L ->
            "Silence", record (about voter ticket)
        | LeaseEvent.RenewalAnswered(voter, renewal, sentAt, answer) ->
            "Renewed",
            record
                [
                    "from", id scale voter
                    "request", request scale renewal
                    "lasted", ticks scale (scale.HolderNow.Since sentAt)
                    "reply", reply scale answer
                ]
        | LeaseEvent.JobAdded -> "JobAdded", Number 0L
        | LeaseEvent.JobRemoved -> "JobRemoved", Number 0L
        | LeaseEvent.RunBegins held -> "RunBegins", number scale held
        | LeaseEvent.RunEnded -> "RunEnded", Number 0L
        | LeaseEvent.Reported report -> "Reported", progress scale (Some report)
        | LeaseEvent.MoveTo successor -> "Move", id scale successor
        | LeaseEvent.HandOver when after.Effects |> List.exists _.IsAccepted -> "Yield", Number 0L
        | LeaseEvent.HandOver
        | LeaseEvent.MayMoveTo _
        | LeaseEvent.MayRepeatRunOf _
        | LeaseEvent.Hurried
        | LeaseEvent.Answered _ -> "Nudge", Number 0L

/// Writes the steps of one lease at one member as a trace for tla/leases/LeaseTrace.tla. Its times are exact, so no step is judged by a rounded one.
[<Sealed>]
type internal LeaseRecorder<'Id when 'Id: equality and 'Id: not null>(write: Action<string>) =

    // The highest age in a trace. The value fits into 31 bits, and is above the two minutes after which a silent voter is removed.
    let maxAge = 200L * LeaseState.Second
    let members = Dictionary<'Id, int64>()
    let claims = Dictionary<int64, int64>()
    let mutable last: Scale<'Id> option = None
    let mutable view = Number 0L
    let mutable renewals = Map.empty

    let idOf (other: 'Id) : int64 =
        members.TryAdd(other, int64 members.Count + 1L) |> ignore
        members[other]

    let claimOf (ticket: Ticket) : int64 =
        match ticket with
        | Ticket.OfRound round when claims.ContainsKey round -> claims[round]
        | _ -> 0L

    let start (before: LeaseState<'Id>) (input: LeaseInput<'Id>) : Scale<'Id> =
        let times = input.Times

        let constants =
            [
                "Second", LeaseState.Second
                "LeaseTime", times.LeaseTime
                "PromiseTime", times.PromiseTime
                "SettleTime", times.SettleTime
                "SilentTime", max (120L * LeaseState.Second) (defaultArg times.MaxPartitionTime 0L)
                "MaxAge", maxAge
            ]

        let named = record [ for name, value in constants -> name, Number value ]
        write.Invoke(toJson (record [ "kind", Text "lease"; "constants", named ]))
        idOf before.Self |> ignore

        {
            IdOf = idOf
            Now = input.Now
            HolderNow = input.HolderNow
            Unit = 1L
            MaxAge = maxAge
            FirstNumber = input.TimeOfDay - TimeSpan.MillisecondsPerDay
        }

    let observe
        (before: LeaseState<'Id>)
        (input: LeaseInput<'Id>)
        (happened: LeaseEvent<'Id>)
        (after: LeaseOutcome<'Id>)
        : unit =
        let earlier = last |> Option.defaultWith (fun () -> start before input)
        let scale = { earlier with Now = input.Now; HolderNow = input.HolderNow }
        let op, argument = Inputs.event scale claimOf happened after
        renewals <- repeated scale renewals after.Effects
        let shown = outcome scale after renewals

        [
            input.Candidates
            input.Surroundings.Strangers
            input.Rows.OutOfReach
            input.Census.Instances
            input.Census.SilentCandidates
        ]
        |> Seq.concat
        |> Seq.iter (idOf >> ignore)

        let present = Inputs.view scale input (List.ofSeq members.Keys)

        for effect in after.Effects do
            match effect with
            | LeaseEffect.Ask(_, asked, Ticket.OfRound round) -> claims[round] <- asked.Number
            | _ -> ()

        // Most steps only send a poll, or find that it has failed.
        let isIdle =
            (op = "Tick" || op = "Nudge")
            && present = view
            && state scale before = state scale after.State

        if not isIdle then
            let passed = scale.Now.Since earlier.Now

            let given =
                [
                    "passed", ticks scale passed
                    "slept", ticks scale (scale.HolderNow.Since earlier.HolderNow - passed)
                    "timeOfDay", number scale input.TimeOfDay
                    "view", many (if present = view then [] else [ present ])
                    "input", Inputs.all scale before input after
                    "event", argument
                ]

            write.Invoke(
                toJson (
                    record
                        [ "op", Text op; "at", Text "lease"; "argument", record given; "after", record shown ]
                )
            )

            last <- Some scale
            view <- present

    member _.Observer: LeaseObserver<'Id> = LeaseObserver<'Id> observe

/// Saves what recorders have written.
module internal LeaseTraces =

    /// The number of lines after which a file ends, because TLC reads a file as one module, and needs 6 GB for 14,000 lines.
    [<Literal>]
    let private LinesOfAFile = 2000

    /// Joins the traces in their order. A file ends with the trace that fills it, because a trace cannot begin in its middle.
    let private filesOf (traces: string seq seq) : ResizeArray<ResizeArray<string>> =
        let start =
            record [ "op", Text "Start"; "at", Text "lease"; "argument", Number 0L; "after", record [] ]

        let files = ResizeArray<ResizeArray<string>>()

        for lines in traces |> Seq.filter (Seq.isEmpty >> not) do
            match Seq.tryLast files with
            | Some file when file.Count < LinesOfAFile -> file.AddRange(Seq.updateAt 0 (toJson start) lines)
            | _ -> files.Add(ResizeArray lines)

        files

    /// Writes the traces of one run into numbered files, if the variable SWIM_TRACES names a folder for them. They must have the same times.
    let save (name: string) (traces: string seq seq) : unit =
        match Environment.GetEnvironmentVariable "SWIM_TRACES" with
        | null
        | "" -> ()
        | place ->
            let folder = Directory.CreateDirectory(Path.Combine(place, "lease"))

            for index, lines in Seq.indexed (filesOf traces) do
                File.WriteAllLines(
                    Path.Combine(folder.FullName, $"%s{name}-%d{index + 1}.trace.jsonl"),
                    lines
                )
