namespace Swim.LeaseModel

open System
open System.Collections.Generic
open Swim.Core.Leases

/// Makes values of the code from those of one transition of the model, in which a tick is a second.
[<Sealed>]
type internal Concretion(transition: Value) =

    // The machine has slept before, so that a step which confuses its two clocks is noticed.
    let now = AwakeTime(1_000_000L * LeaseState.Second)
    let holderNow = HolderTime(now.Ticks + 7L * LeaseState.Second)

    // The code compares electorates and reports by reference, so equal ones must be one object.
    let electorates = Dictionary<Value, LeaseElectorate<int64> option>()
    let reports = Dictionary<Value, ILeaseProgress option>()

    let ticks (value: Value) : int64 = numberOf value * LeaseState.Second
    let ago (duration: int64) : AwakeTime = now.Plus(-duration)
    let sentAgo (duration: int64) : HolderTime = holderNow.Plus(-duration)
    let ids (value: Value) : int64[] = Array.map numberOf (elementsOf value)
    let idOrNone (value: Value) : int64 option = Some(numberOf value) |> Option.filter (fun id -> id > 0L)

    let side (value: Value) : LeaseVoters<int64> option =
        Some
            {
                Members = ids value?voters
                Tiebreaker = idOrNone value?tiebreaker
                WitnessVote = idOrNone value?witnessVote
            }
        |> Option.filter (fun voters -> voters.Members.Length > 0)

    /// Returns the electorate of a version. A grant and a claim remember only the version, so they need the same object only if that is the present electorate.
    let ofVersion
        (version: Value)
        (voters: LeaseVoters<int64>)
        (previous: LeaseVoters<int64> option)
        : LeaseElectorate<int64> option =
        let made =
            {
                Number = numberOf version?number
                Change = int (numberOf version?count)
                Voters = voters
                Previous = previous
            }

        electorates.TryAdd(version, Some made) |> ignore
        if made.Number = 0L then None else electorates[version]

    let noVoters: LeaseVoters<int64> = { Members = [||]; Tiebreaker = None; WitnessVote = None }

    let electorate (value: Value) : LeaseElectorate<int64> option =
        ofVersion value?version (defaultArg (side value?``new``) noVoters) (side value?old)

    let progress (version: Value) : ILeaseProgress option =
        let report =
            { new ILeaseProgress with
                member _.Number = numberOf version?number
                member _.Sequence = numberOf version?count
            }

        reports.TryAdd(version, Some report) |> ignore
        if report.Number = 0L then None else reports[version]

    let news (value: Value) : News<int64> =
        {
            Electorate = electorate value?electorate
            Left = ids value?left
            Ended = ids value?ended
            Progress = progress value?progress
            IsStopping = isTrue value?isStopping
        }

    let request (value: Value) : Request<int64> =
        {
            Kind =
                match value?kind with
                | Text kind -> Enum.Parse<RequestKind>(kind, ignoreCase = true)
                | other -> failwith $"%A{other} is no kind of request."
            Number = numberOf value?number
            PromiseTime = ticks value?promiseTime
            News = news value?news
            Successor = None
            Released = numberOf value?released
        }

    let reply (value: Value) : Reply<int64> =
        {
            IsGranted = isTrue value?isGranted
            HighestNumber = numberOf value?highest
            SinceHolder = None
            IsRunning = isTrue value?isRunning
            News = news value?news
        }

    let round (id: int64) (age: int64) (asked: Value) (answered: Value) (granted: Value) : Round<int64> =
        let yes = { reply transition?before?reply with IsGranted = true; IsRunning = false }

        let replyOf (other: int64) : Reply<int64> option =
            if Array.contains other (ids granted) then Some yes else None

        {
            Id = id
            BeganAt = ago age
            Asked = ids asked
            Replies = [ for other in ids answered -> struct (other, replyOf other) ]
        }

    let claim (value: Value) : Claim<int64> =
        let founding (first: LeaseVoters<int64>) : Founding<int64> =
            {
                First = first
                Before = (side value?before).Value
                Grounds = Grounds.NoVoters
            }

        {
            Round = round (numberOf value?number) (ticks value?age) value?asked value?answered value?granted
            Number = numberOf value?number
            SentAt = sentAgo (ticks value?lasted)
            Under = ofVersion value?under noVoters None
            Founding = Option.map founding (side value?first)
        }

    let peer (tenure: Value) (other: Value) : Peer<int64> =
        let sent = request tenure?renewal

        let grant (value: Value) : Grant<int64> =
            let told =
                { sent.News with
                    Electorate = ofVersion value?electorate noVoters None
                    Progress = progress value?progress
                }

            {
                Renewal = { sent with News = told }
                At = ago (ticks value?age)
                Until = holderNow.Plus(ticks value?left)
                IsOfStopping = isTrue value?isOfStopping
            }

        {
            Member = numberOf other
            Sent = sent
            Grant =
                elementsOf tenure?grants
                |> Array.tryFind (fun given -> given?from = other)
                |> Option.map grant
        }

    let tenure (value: Value) : Tenure<int64> =
        {
            Number = numberOf value?number
            Since = ago (ticks value?age)
            IsFounded = false
            Until = holderNow.Plus(ticks value?left)
            IsYielding = isTrue value?isYielding
            Successor = None
            Peers = Array.map (peer value) (elementsOf value?peers)
        }

    /// Returns the role for a state of the model. Where the model chooses to claim, the code has just received the last reply to a poll.
    let role (before: Value) : Role<int64> =
        let willing = transition?input?early?willing

        match before?role with
        | Text "claiming" -> Role.Claiming(claim before?claim)
        | Text "holding" -> Role.Holding(tenure before?tenure)
        | Text "ending" -> Role.Ending(tenure before?tenure)
        | _ when willing = many [] -> Role.Waiting
        | _ -> Role.Polling(round 0L 0L willing willing willing)

    let promise (value: Value) : Promise<int64> option =
        idOrNone value?``to``
        |> Option.map (fun holder ->
            {
                To = holder
                Number = numberOf value?number
                Until = now.Plus(ticks value?left)
            })

    let departures (value: Value) : struct (int64 * AwakeTime) list =
        [
            for departure in elementsOf value -> struct (numberOf departure?who, ago (ticks departure?age))
        ]

    let factsOf (other: int64) : Facts =
        [
            "active", Facts.Active
            "left", Facts.Left
            "ended", Facts.Ended
            "heard", Facts.Heard
            "rejected", Facts.Rejected
            "removed", Facts.Removed
            "witnessed", Facts.HasWitness
            "strict", Facts.Strict
            "superseded", Facts.Superseded
            "suspected", Facts.Suspected
            "older", Facts.Older
            "watched", Facts.Watched
            "heirs", Facts.MayBeHeir
            "refuted", Facts.Refuted
        ]
        |> List.filter (fun (name, _) -> Array.contains other (ids (fieldsOf transition?view).[name]))
        |> List.fold (fun all (_, fact) -> all ||| fact) Facts.None

    // The full electorates are registered first, so that an electorate made from a version alone does not take their place.
    do
        for part in [ transition?before; transition?before?tenure?renewal?news ] do
            electorate part?electorate |> ignore

    /// The code's state before the transition. The member has waited for long, so that it makes a new electorate wherever the model does. It has also
    /// just heard its last holder, so that it discounts each voter that the model does.
    member _.State: LeaseState<int64> =
        let before = transition?before
        let fresh = LeaseState.create (numberOf before?me) now

        { fresh with
            Role = role before
            Vote =
                {
                    Promise = promise before?promise
                    CutShort = promise before?cutShort
                    Heard = idOrNone before?heard |> Option.map (fun holder -> struct (holder, now))
                    Highest = numberOf before?highest
                    HighestGranted = numberOf before?highestGranted
                    Released = numberOf before?released
                    LongestPromise = ticks before?longestPromise
                }
            Electorate = electorate before?electorate
            WonWitnessVotes = ids before?wonWitnessVotes
            Progress = progress before?progress
            Roster =
                { fresh.Roster with
                    Left = departures before?left
                    Ended = departures before?ended
                    Stopping = List.ofArray (ids before?stopping)
                    Seen = List.ofArray (ids before?seen)
                    Met = List.ofArray (ids before?met)
                    FormerVoters = ids before?formerVoters
                    OldestSince = Some(AwakeTime 0L)
                }
            Pace = { fresh.Pace with WaitingSince = Some(AwakeTime 0L) }
            Jobs = int (numberOf before?jobs)
            Runs = int (numberOf before?runs)
        }

    member _.Input: LeaseInput<int64> =
        let view = transition?view
        let times = transition?times

        let repetition (value: Value) : Repetition<int64> =
            {
                Voter = numberOf value?from
                SentAt = sentAgo (ticks value?lasted)
                GrantedAt = ago (ticks value?ago)
            }

        {
            Now = now
            HolderNow = holderNow
            TimeOfDay = numberOf view?timeOfDay
            Times =
                {
                    LeaseTime = ticks times?lease
                    PromiseTime = ticks times?promise
                    SettleTime = ticks times?settle
                    MaxPartitionTime = Some(ticks times?silent)
                }
            Candidates = ids view?candidates |> Array.sortBy (fun other -> other <> numberOf view?me)
            Census =
                {
                    Instances =
                        ids view?instances |> Array.sortBy (fun other -> other <> numberOf view?oldest)
                    SilentCandidates = ids view?silentCandidates
                }
            Rows = { OutOfReach = ids view?outOfReach; IsAdmitted = true; Reserving = [||] }
            Surroundings =
                {
                    Self = numberOf view?me
                    IsStrict = isTrue view?isStrict
                    HasJoined = isTrue view?hasJoined
                    MayBeUnheard = Func<bool>(fun () -> false)
                    IsAlone = false
                    IsCallingRoll = isTrue view?isCallingRoll
                    Strangers = [||]
                    HasOlderStranger = false
                    OpenWitnessVote = idOrNone view?openWitnessVote
                    WonWitnessVotes = ids view?wonWitnessVotes
                    IsWitnessUndecided = isTrue view?isWitnessUndecided
                    UnmetSeeds = if isTrue view?hasUnmetSeeds then [| 0L |] else [||]
                    FactsOf = Func<int64, Facts> factsOf
                }
            MayPoll = false
            Standing = ValueNone
            Repetitions = Array.map repetition (elementsOf transition?input?repeated)
        }

    member _.Event: LeaseEvent<int64> =
        let given = transition?argument

        let answered (answer: Reply<int64> option) : LeaseEvent<int64> =
            LeaseEvent.Answered(numberOf given?from, Ticket.OfRound(numberOf given?number), answer)

        match transition?op with
        | Text "Tick" -> LeaseEvent.Tick
        | Text "Request" -> LeaseEvent.Requested(numberOf given?from, request given?request)
        | Text "Reply" -> answered (Some(reply given?reply))
        | Text "Silence" -> answered None
        | Text "Renewed" ->
            let sentAt = sentAgo (ticks given?lasted)
            LeaseEvent.RenewalAnswered(numberOf given?from, request given?request, sentAt, reply given?reply)
        | Text "JobAdded" -> LeaseEvent.JobAdded
        | Text "JobRemoved" -> LeaseEvent.JobRemoved
        | Text "RunBegins" -> LeaseEvent.RunBegins(numberOf given)
        | Text "RunEnded" -> LeaseEvent.RunEnded
        | Text "Yield" -> LeaseEvent.HandOver
        | Text "Move" -> LeaseEvent.MoveTo(numberOf given)
        | Text "Reported" -> LeaseEvent.Reported (progress given).Value
        | other -> failwith $"%A{other} is no event."
