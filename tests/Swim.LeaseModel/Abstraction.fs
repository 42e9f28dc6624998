/// Translates the values of the code into those of the model. The translation drops what only decides when a member polls, and whom the member names
/// as successor.
module internal Swim.LeaseModel.Abstraction

open Swim.Core.Leases

/// How members, times and numbers of the code are converted for the model in one step.
[<NoEquality; NoComparison>]
type Scale<'Id> =
    {
        /// Members are numbers from 1, and 0 is none.
        IdOf: 'Id -> int64
        Now: AwakeTime
        HolderNow: HolderTime
        /// The number of the code's ticks in one tick of the model.
        Unit: int64
        MaxAge: int64
        /// The base from which lease numbers are counted. Lease numbers are times of day, so they must be shifted to fit into 31 bits.
        FirstNumber: int64
    }

let id (scale: Scale<'Id>) (other: 'Id) : Value = Number(scale.IdOf other)

let idOrNone (scale: Scale<'Id>) (other: 'Id option) : Value =
    other |> Option.map (id scale) |> Option.defaultValue (Number 0L)

let ids (scale: Scale<'Id>) (others: 'Id seq) : Value = many (Seq.map (id scale) others)

let ticks (scale: Scale<'Id>) (duration: int64) : Value =
    Number(min scale.MaxAge (max 0L duration / scale.Unit))

let number (scale: Scale<'Id>) (value: int64) : Value =
    Number(if value = 0L then 0L else value - scale.FirstNumber)

/// Converts a witness vote, where 0 stands for none. Witness votes are random numbers, so their last digits tell them apart.
let witnessVote (value: int64 option) : Value = Number(defaultArg value 0L % 1_000_000_007L)

let witnessVotes (values: int64[]) : Value = many (Seq.map (Some >> witnessVote) values)

let private version (scale: Scale<'Id>) (holder: int64) (count: int64) : Value =
    record [ "number", number scale holder; "count", Number count ]

let private versionOf (scale: Scale<'Id>) (known: LeaseElectorate<'Id> option) : Value =
    match known with
    | Some known -> version scale known.Number (int64 known.Change)
    | None -> version scale 0L 0L

let progress (scale: Scale<'Id>) (report: ILeaseProgress option) : Value =
    match report with
    | Some report -> version scale report.Number report.Sequence
    | None -> version scale 0L 0L

let private side (scale: Scale<'Id>) (voters: LeaseVoters<'Id> option) : Value =
    record
        [
            "voters", ids scale (voters |> Option.map _.Members |> Option.defaultValue [||])
            "tiebreaker", idOrNone scale (voters |> Option.bind _.Tiebreaker)
            "witnessVote", witnessVote (voters |> Option.bind _.WitnessVote)
        ]

let private electorate (scale: Scale<'Id>) (known: LeaseElectorate<'Id> option) : Value =
    record
        [
            "version", versionOf scale known
            "new", side scale (known |> Option.map _.Voters)
            "old", side scale (known |> Option.bind _.Previous)
        ]

let private news (scale: Scale<'Id>) (told: News<'Id>) : Value =
    record
        [
            "electorate", electorate scale told.Electorate
            "left", ids scale told.Left
            "ended", ids scale told.Ended
            "progress", progress scale told.Progress
            "isStopping", Flag told.IsStopping
        ]

let request (scale: Scale<'Id>) (asked: Request<'Id>) : Value =
    record
        [
            "kind", Text(asked.Kind.ToString().ToLowerInvariant())
            "number", number scale asked.Number
            "promiseTime", ticks scale asked.PromiseTime
            "released", number scale asked.Released
            "news", news scale asked.News
        ]

let reply (scale: Scale<'Id>) (answer: Reply<'Id>) : Value =
    record
        [
            "isGranted", Flag answer.IsGranted
            "highest", number scale answer.HighestNumber
            "isRunning", Flag answer.IsRunning
            "news", news scale answer.News
        ]

let private promise (scale: Scale<'Id>) (given: Promise<'Id> option) : Value =
    let orZero (part: Promise<'Id> -> int64) : int64 = given |> Option.map part |> Option.defaultValue 0L

    record
        [
            "to", idOrNone scale (given |> Option.map _.To)
            "number", number scale (orZero _.Number)
            "left", ticks scale (orZero (fun given -> given.Until.Since scale.Now))
        ]

let private departures (scale: Scale<'Id>) (gone: struct ('Id * AwakeTime) list) : Value =
    many
        [
            for struct (other, at) in gone ->
                record [ "who", id scale other; "age", ticks scale (scale.Now.Since at) ]
        ]

let private claim (scale: Scale<'Id>) (sent: Claim<'Id>) : Value =
    let round = sent.Round

    record
        [
            "number", number scale sent.Number
            "age", ticks scale (scale.Now.Since round.BeganAt)
            "lasted", ticks scale (scale.HolderNow.Since sent.SentAt)
            "under", versionOf scale sent.Under
            "first", side scale (sent.Founding |> Option.map _.First)
            "before", side scale (sent.Founding |> Option.map _.Before)
            "asked", ids scale round.Asked
            "answered", ids scale [ for struct (other, _) in round.Replies -> other ]
            "granted", ids scale (Array.filter (Founder.hasGranted round) round.Asked)
        ]

let private grant (scale: Scale<'Id>) (voter: 'Id) (given: Grant<'Id>) : Value =
    record
        [
            "from", id scale voter
            "age", ticks scale (scale.Now.Since given.At)
            "left", ticks scale (given.Until.Since scale.HolderNow)
            "electorate", versionOf scale given.Renewal.News.Electorate
            "progress", progress scale given.Renewal.News.Progress
            "isOfStopping", Flag given.IsOfStopping
        ]

let private tenure (scale: Scale<'Id>) (held: Tenure<'Id>) : Value =
    let grants =
        held.Peers |> Seq.choose (fun peer -> Option.map (grant scale peer.Member) peer.Grant)

    record
        [
            "number", number scale held.Number
            "age", ticks scale (scale.Now.Since held.Since)
            "left", ticks scale (held.Until.Since scale.HolderNow)
            "isYielding", Flag(held.IsYielding || held.Successor.IsSome)
            "peers", ids scale (held.Peers |> Seq.map _.Member)
            "renewal", request scale held.Peers[0].Sent
            "grants", many grants
        ]

/// The fields of a state. A claim and a tenure are shown only in their roles.
let state (scale: Scale<'Id>) (lease: LeaseState<'Id>) : (string * Value) list =
    [
        match lease.Role with
        | Role.Waiting
        | Role.Polling _ -> "role", Text "waiting"
        | Role.Ending _ -> "role", Text "ending"
        | Role.Claiming sent ->
            "role", Text "claiming"
            "claim", claim scale sent
        | Role.Holding held ->
            "role", Text "holding"
            "tenure", tenure scale held

        "me", id scale lease.Self
        "jobs", Number(int64 lease.Jobs)
        "runs", Number(int64 lease.Runs)
        "promise", promise scale lease.Vote.Promise
        "cutShort", promise scale lease.Vote.CutShort
        "heard", idOrNone scale (lease.Vote.Heard |> Option.map (fun (struct (holder, _)) -> holder))
        "highest", number scale lease.Vote.Highest
        "highestGranted", number scale lease.Vote.HighestGranted
        "released", number scale lease.Vote.Released
        "longestPromise", ticks scale lease.Vote.LongestPromise
        "electorate", electorate scale lease.Electorate
        "wonWitnessVotes", witnessVotes lease.WonWitnessVotes
        "progress", progress scale lease.Progress
        "left", departures scale lease.Roster.Left
        "ended", departures scale lease.Roster.Ended
        "stopping", ids scale lease.Roster.Stopping
        "seen", ids scale lease.Roster.Seen
        "strangers", ids scale lease.Roster.Strangers
        "met", ids scale lease.Roster.Met
        "formerVoters", ids scale lease.Roster.FormerVoters
    ]

/// The claims and releases that a step sends, each with its receivers.
let asks (scale: Scale<'Id>) (effects: LeaseEffect<'Id> list) : Value =
    effects
    |> Seq.choose (function
        | LeaseEffect.Ask(voter, asked, _) when asked.Kind <> RequestKind.Poll ->
            Some(request scale asked, voter)
        | _ -> None)
    |> Seq.groupBy fst
    |> Seq.map (fun (asked, group) -> record [ "request", asked; "to", ids scale (Seq.map snd group) ])
    |> many

/// Returns the renewals that the transport repeats to each member after a step, given those that it repeated before.
let repeated
    (scale: Scale<'Id>)
    (before: Map<Value, Value>)
    (effects: LeaseEffect<'Id> list)
    : Map<Value, Value> =
    let take (renewals: Map<Value, Value>) (effect: LeaseEffect<'Id>) : Map<Value, Value> =
        match effect with
        | LeaseEffect.Renew(voter, renewal) -> renewals.Add(id scale voter, request scale renewal)
        | LeaseEffect.StopRenewing voter -> renewals.Remove(id scale voter)
        | _ -> renewals

    List.fold take before effects

/// All that is compared after a step. `renewals` is what the transport repeats then.
let outcome
    (scale: Scale<'Id>)
    (after: LeaseOutcome<'Id>)
    (renewals: Map<Value, Value>)
    : (string * Value) list =
    let current =
        match after.State.Role with
        | Role.Holding held -> Some(request scale held.Peers[0].Sent)
        | _ -> None

    let renewed, outdated = renewals |> Map.partition (fun _ renewal -> Some renewal = current)

    [
        yield! state scale after.State
        "asks", asks scale after.Effects
        "mayRun", Flag after.Summary.Verdict.IsHolds
        "isReported", Flag after.Summary.IsReported
        "renewed", many renewed.Keys
        "outdated", many outdated.Keys

        for effect in after.Effects do
            match effect with
            | LeaseEffect.Answer answer -> "reply", reply scale answer
            | _ -> ()
    ]
