namespace Swim.Core.Tests

open System
open Expecto
open Swim
open Swim.Core

/// A core under watch: every step that it takes is held against every invariant, and its timers are
/// kept until the test lets them fire.
[<Sealed>]
type CheckedMember(initialRules: Rules<TestId>, identity: TestId, randomSeed: uint64, ?context: string) =

    let context = defaultArg context ""
    let history = History(initialRules.Identities)
    let timers = ResizeArray<struct (Timer<TestId> * TimeSpan)>()
    let mutable rules = initialRules
    let mutable state = State.create identity randomSeed
    let mutable steps = 0

    let complain what = failtestf "%s\nat step %d, random seed %d\n%s" what steps randomSeed context

    let observed before event after effects =
        {
            Rules = rules
            Before = before
            Event = event
            After = after
            Effects = effects
            History = history
        }

    /// How it takes a step: by the protocol, or with a mistake that the checks must find.
    member val Protocol: Rules<TestId>
        -> State<TestId>
        -> Event<TestId>
        -> struct (State<TestId> * Effects<TestId>) = Protocol.step with get, set

    /// The rules of its next step.
    member _.Rules
        with get () = rules
        and set value = rules <- value

    member _.State: State<TestId> = state
    member _.Identity: TestId = state.Identity
    member _.History = history

    /// The pending timers, in the order they were asked for, each with its delay.
    member _.Timers: struct (Timer<TestId> * TimeSpan) list = List.ofSeq timers

    /// All that it knows answered a probe (R18.4).
    member _.Recognize() : unit =
        let known = state.Copy()

        for position in 0 .. known.Members.Count - 1 do
            let row = known.Members.Rows[position]
            let proven = { row with Remarks = row.Remarks.WithAnswer }
            known.Members <- MemberTable.setRow (Owner()) position &proven known.Members

        state <- known

    /// The record about this address, if any.
    member _.RecordAt(address: int) : MemberRecord<TestId> option =
        State.allMembers state |> Seq.tryFind (fun record -> record.Identity.Address = address)

    /// One step; its effects, in order.
    member core.Take(event: Event<TestId>) : Effects<TestId> =
        let before = state
        steps <- steps + 1

        let struct (after, effects) =
            try
                core.Protocol rules before event
            with error ->
                complain $"A step threw {error}\n  event: {StepText.event event}"

        history.Observe(event, effects)

        match CheckReport.text (observed before event after effects) with
        | "" -> ()
        | report -> complain report

        state <- after

        for effect in effects do
            match effect with
            | Schedule(timer, after) -> timers.Add(struct (timer, after))
            | _ -> ()

        effects

    /// One step; its effects as a list.
    member core.Step(event: Event<TestId>) : Effect<TestId> list = List.ofSeq (core.Take event)

    /// Lets a timer fire. If it is pending, it is not any more.
    member core.Fire(timer: Timer<TestId>) : Effect<TestId> list =
        let at = timers.FindIndex(fun struct (other, _) -> other = timer)

        if at >= 0 then
            timers.RemoveAt at

        core.Step(TimerFired timer)

    /// Lets every pending timer that is chosen fire, in the order they were asked for.
    member core.FireAll(chosen: Timer<TestId> -> bool) : Effect<TestId> list =
        core.Timers
        |> List.filter (fun struct (timer, _) -> chosen timer)
        |> List.collect (fun struct (timer, _) -> core.Fire timer)
