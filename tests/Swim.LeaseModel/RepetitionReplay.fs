/// Replays the transitions of tla/leases/LeaseExchangeEmit.tla in the code.
///
/// The model has one lease. The code also has a second lease whose renewal is never sent, which no operation may touch.
module internal Swim.LeaseModel.RepetitionReplay

open System
open System.Collections.Immutable
open System.Text.Json
open Swim.Core.Leases

let private lease = "lease"
let private bystander = "bystander"

let private ifSet (flag: Value) : string[] = if isTrue flag then [| lease |] else [||]

/// The reply comes later than the exchange was sent, so that an operation which confuses the two times is noticed.
let private timesOf (sentAt: Value) : ExchangeTimes =
    {
        SentAt = HolderTime(numberOf sentAt)
        GrantedAt = AwakeTime(numberOf sentAt + 100L)
    }

let private holderOf (value: Value) : OutgoingRenewals<string, string> =
    let others = Outgoing.renew (Outgoing.empty ()) bystander bystander
    let times = timesOf value?repeated

    let renewals =
        match value?renewal with
        | Text "none" -> others.Renewals
        | Text name ->
            let stage = Enum.Parse<RenewalStage>(name, ignoreCase = true)
            let hasStood = stage <> RenewalStage.Stands && times.SentAt.Ticks > 0L
            let stoodUntil = if hasStood then ValueSome times else ValueNone
            others.Renewals.Add(lease, { Renewal = lease; Stage = stage; StoodUntil = stoodUntil })
        | other -> failwith $"%A{other} is no stage."

    {
        Renewals = renewals
        Withdrawn = List.ofArray (ifSet value?withdraws)
        Named = ifSet (Flag(value?renewal = Text "sent"))
        Sequence = numberOf value?sequence
        Last = if value?renewal = Text "stands" then times else timesOf (Number 50L)
    }

let private ofHolder (state: OutgoingRenewals<string, string>) : Value =
    let stageOf (name: string) : string =
        match Outgoing.tryFind state name with
        | ValueSome found -> found.Stage.ToString().ToLowerInvariant()
        | ValueNone -> "none"

    let repeated =
        match Outgoing.repeatedIn state lease with
        | ValueSome times when times = timesOf (Number times.SentAt.Ticks) -> times.SentAt.Ticks
        | ValueSome _ -> -1L
        | ValueNone -> 0L

    record
        [
            "renewal", Text(if stageOf bystander = "due" then stageOf lease else "mistaken")
            "repeated", Number repeated
            "withdraws", Flag(List.contains lease state.Withdrawn)
            "sequence", Number state.Sequence
        ]

let private voterOf (value: Value) : IncomingRenewals<string> =
    let stood = ImmutableDictionary.Empty

    {
        Standing = ImmutableHashSet.CreateRange(ifSet value?stands)
        Stood =
            if numberOf value?stood > 0L then
                stood.Add(lease, AwakeTime(numberOf value?stood))
            else
                stood
        Lapsed = ImmutableHashSet.CreateRange(ifSet value?hasLapsed)
        Sequence = numberOf value?sequence
        RepeatedAt = AwakeTime(numberOf value?repeatedAt)
    }

let private ofVoter (state: IncomingRenewals<string>) : Value =
    let stands = state.Standing.Contains lease
    let repeatedAt = Incoming.repeatedAt state lease |> ValueOption.defaultValue (AwakeTime 0L)

    record
        [
            "stands", Flag stands
            "stood", Number(if stands && repeatedAt = state.RepeatedAt then 0L else repeatedAt.Ticks)
            "hasLapsed", Flag(state.Lapsed.Contains lease)
            "sequence", Number state.Sequence
            "repeatedAt", Number state.RepeatedAt.Ticks
        ]

/// Returns the holder's state after an operation, or an error text. An operation that stops repeating a renewal must return that renewal, or it would
/// never be sent again.
let private withAgain
    (before: Value)
    (struct (state: OutgoingRenewals<string, string>, again: string list))
    : Value =
    let after = ofHolder state
    let hasStopped = before?renewal = Text "stands" && after?renewal <> Text "stands"

    if again = List.ofArray (ifSet (Flag hasStopped)) then
        after
    else
        Text $"%A{again} to send again"

let private after (op: Value) (before: Value) (given: Value) : Value =
    match op with
    | Text "Renew" -> ofHolder (Outgoing.renew (holderOf before) lease lease)
    | Text "Withdraw" -> ofHolder (Outgoing.withdraw (holderOf before) lease)
    | Text "Send" -> ofHolder (Outgoing.send (holderOf before) (ifSet given))
    | Text "Failed" -> withAgain before (Outgoing.failed (holderOf before))
    | Text "Answered" ->
        let lapsed, granted = ifSet given?hasLapsed, ifSet given?isGranted

        Outgoing.answered (holderOf before) (isTrue given?isRepeated) lapsed granted (timesOf given?at)
        |> withAgain before
    | Text "Arrive" ->
        ofVoter (Incoming.arrive (voterOf before) (numberOf given?sequence) (ifSet given?withdraws))
    | Text "Grant" -> ofVoter (Incoming.grant (voterOf before) lease)
    | Text "Lapse" -> ofVoter (Incoming.lapse (voterOf before) lease)
    | Text "Reply" -> ofVoter (Incoming.reply (voterOf before) (AwakeTime(numberOf given)))
    | other -> failwith $"%A{other} is no operation."

/// How the code differs from a line of the model, as at most one sentence.
let differences (line: string) : string list =
    use json = JsonDocument.Parse line
    let transition = ofJson json.RootElement
    let actual = after transition?op transition?before transition?argument

    [
        if actual <> transition?after then
            $"The model has %s{toJson transition?after}, and the code %s{toJson actual}."
    ]
