/// A driver reuses its working memory from step to step. These tests compare it with a driver that calls `Protocol.step`,
/// which starts afresh each time.
module Swim.Core.Tests.DriverProperties

open System
open Expecto
open Swim
open Swim.Core

/// A driver, and all that it told its handler.
type private Twin(rules: Rules<TestId>, start: State<TestId>, runner: StepRunner<TestId>) =
    let log = ResizeArray<Effect<TestId>>()

    let handler =
        { new IEffectHandler<TestId> with
            member _.Send packet =
                log.Add(Send packet)
                SwimError.None

            member _.Schedule(timer, after) = log.Add(Schedule(timer, after))
            member _.Notify event = log.Add(Notify event)
            member _.Deliver item = log.Add(Deliver item)
            member _.Offer(_, _) = Stale
            member _.OfferFailed _ = ()
        }

    let driver = MemberDriver(rules, start, runner, handler)

    member _.Driver = driver

    member _.Handle(event: Event<TestId>) : SwimError * Effect<TestId> list =
        log.Clear()
        let error = driver.Handle &event
        error, List.ofSeq log

/// Takes each step with new working memory.
type private FreshRunner() =
    inherit StepRunner<TestId>()
    override _.Step(rules, state, event) = Protocol.step rules state event

/// Runs `interrupt` in each comparison of addresses, as code of the user may do anything there.
let private interrupted (interrupt: unit -> unit) (identities: IIdentityOperations<TestId>) =
    { new IIdentityOperations<TestId> with
        member _.SameAddress(left, right) =
            interrupt ()
            identities.SameAddress(left, right)

        member _.SameIdentity(left, right) = identities.SameIdentity(left, right)
        member _.AddressHash identity = identities.AddressHash identity
        member _.Fingerprint identity = identities.Fingerprint identity
        member _.Renew identity = identities.Renew identity
        member _.RenewAbove(identity, rival) = identities.RenewAbove(identity, rival)
        member _.WinsAddressConflict(identity, other) = identities.WinsAddressConflict(identity, other)
    }

/// Gossip about a crowd that is large enough for a full backlog, and for vectors of two levels.
let private crowd (dice: Dice) (core: CheckedMember) : Event<TestId> =
    let record _ =
        MemberRecord.create
            (Given.peer (100 + dice.Below 400))
            (uint16 (dice.Below 9))
            (dice.Pick [ MemberStatus.Alive; MemberStatus.Alive; MemberStatus.Down ])

    let accusation = MemberRecord.accused (Given.peer 98) 0us (Given.peer (100 + dice.Below 400))

    let records = if dice.Chance 40 then [ accusation ] else List.init 60 record

    let event =
        PacketReceived(Given.packet (Given.peer 99) 0us core.Identity Message.gossip records [])

    core.Step event |> ignore
    event

/// Plays a random trace in both. `disturb` is called in the middle of some steps of the reusing member, with its driver
/// and the state that it had before the step.
let private play
    (test: string)
    (disturb: (MemberDriver<TestId> -> Tests.Digest -> unit) option)
    (randomSeed: uint64)
    =
    let context = Seeds.replay test randomSeed
    let dice, rules, identity = RandomTraces.beginning randomSeed
    let core = CheckedMember(rules, identity, randomSeed, context)
    let countdown, action = ref 0, ref ignore

    let interrupt () =
        countdown.Value <- countdown.Value - 1

        if countdown.Value = 0 then
            action.Value()

    let own = { rules with Identities = interrupted interrupt rules.Identities }

    let fresh = Twin(rules, core.State, FreshRunner())
    let reusing = Twin(own, core.State, StepRunner())
    let history = ResizeArray()

    for step in 1..150 do
        let event =
            if randomSeed % 4UL = 0UL && dice.Chance 25 then
                crowd dice core
            else
                fst (AnyEvent.step dice core)

        let before = fresh.Driver.State

        for twin in [ fresh; reusing ] do
            twin.Driver.SetConfig core.Rules.Config |> ignore

        // A packet with custom broadcasts takes two steps, with effects between them.
        if disturb.IsSome && dice.Chance 30 && not core.State.PendingReply.IsSome then
            countdown.Value <- 1 + dice.Below(dice.Pick [ 4; 12; 300 ])
            action.Value <- fun () -> disturb.Value reusing.Driver (Digest.ofState before)

        let told =
            try
                reusing.Handle event
            with :? TimeoutException ->
                Expect.equal
                    (Digest.ofState reusing.Driver.State)
                    (Digest.ofState before)
                    $"undone at {step}: {context}"

                // The same event again would hide what the broken step left behind.
                let other = crowd dice core
                Expect.equal (reusing.Handle other) (fresh.Handle other) $"after step {step}: {context}"
                reusing.Handle event

        countdown.Value <- 0
        history.Add((step, told, fresh.Handle event, reusing.Driver.State, Digest.ofState fresh.Driver.State))

    // The comparison comes last, so that it also fails if a later step has changed an earlier packet or state.
    for step, told, expectedEffects, state, expectedState in history do
        Expect.equal told expectedEffects $"the effects of step {step}: {context}"
        Expect.equal (Digest.ofState state) expectedState $"the state after step {step}: {context}"

let private traces test disturb = testCase test <| fun () -> Seeds.upTo 20UL |> Seq.iter (play test disturb)

let tests =
    testList
        "A driver"
        [
            traces "has the states and effects of Protocol.step, and never changes them afterwards" None
            long traces "is as it was after an identity threw" (Some(fun _ _ -> raise (TimeoutException())))

            long
                traces
                "shows the state before the step to an identity that reads it during the step"
                (Some(fun driver before -> Expect.equal (Digest.ofState driver.State) before "the state"))
        ]
