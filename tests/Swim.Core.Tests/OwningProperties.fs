/// A member that changes its state in place, against one that takes the steps of `Protocol.step`.
module Swim.Core.Tests.OwningProperties

open System
open Expecto
open Swim
open Swim.Core

/// A driver, and all that it told its handler and its listener.
type private Twin(make: IEffectHandler<TestId> -> MemberDriver<TestId>, listens: bool) =
    let log = ResizeArray<obj>()

    let driver =
        make
            { new IEffectHandler<TestId> with
                member _.Send packet =
                    let packet = packet

                    log.Add(
                        Packet.create
                            packet.Header
                            (ArraySegment(packet.Updates.AsSpan().ToArray()))
                            packet.Broadcasts
                    )

                    log.Add((packet.Digest, packet.Channel, packet.Sync, List.ofSeq packet.Items))
                    SwimError.None

                member _.Schedule(timer, after) = log.Add((timer, after))
                member _.Notify event = log.Add event
                member _.Deliver item = log.Add item
                member _.Offer(_, _) = Stale
                member _.OfferFailed _ = ()
            }

    do
        if listens then
            driver.Listen
                { new IStepListener<TestId> with
                    member _.ProbeChanged(before, after, isVoid, endsRollCall) =
                        log.Add((before, after, isVoid, endsRollCall))

                    member _.Showed(self, evidence) =
                        for it in evidence do
                            log.Add(
                                (self,
                                 it.Kind,
                                 it.Identity,
                                 it.Witnesses,
                                 it.Silent,
                                 it.Allowed,
                                 it.HasAnswered)
                            )
                }

    member _.Driver = driver

    member _.Handle(event: Event<TestId>) : obj list =
        log.Clear()
        let error = driver.Handle &event
        (error :> obj) :: List.ofSeq log

/// Treats every other caller as another thread that finds the step held up.
let private gate (dice: Dice) =
    { new IStateGate with
        member _.Enter() = ()
        member _.TryEnter() = dice.Chance 50
        member _.Exit() = ()
        member _.Flush() = ()
    }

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

    // One more accuser of the same suspect shows in no event, only in the evidence.
    let accusation = MemberRecord.accused (Given.peer 98) 0us (Given.peer (100 + dice.Below 400))

    let records = if dice.Chance 40 then [ accusation ] else List.init 60 record

    let event =
        PacketReceived(Given.packet (Given.peer 99) 0us core.Identity Message.gossip records [])

    core.Step event |> ignore
    event

/// Plays a random trace in both. `disturb` is called in the middle of some steps of the owning member, with its driver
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

    let pure' =
        Twin((fun handler -> MemberDriver(rules, core.State, StepRunner(), handler)), disturb.IsNone)

    let owning =
        Twin((fun handler -> MemberDriver.Owning(own, core.State, handler, gate dice)), disturb.IsNone)

    let snapshots = ResizeArray()

    for step in 1..150 do
        let event =
            if randomSeed % 4UL = 0UL && dice.Chance 25 then
                crowd dice core
            else
                fst (AnyEvent.step dice core)

        let before = pure'.Driver.State

        for twin in [ pure'; owning ] do
            twin.Driver.SetConfig core.Rules.Config |> ignore

        // A packet with custom broadcasts takes two steps, with effects between them.
        if disturb.IsSome && dice.Chance 30 && not core.State.PendingReply.IsSome then
            countdown.Value <- 1 + dice.Below(dice.Pick [ 4; 12; 300 ])
            action.Value <- fun () -> disturb.Value owning.Driver (Digest.ofState before)

        let told =
            try
                owning.Handle event
            with :? TimeoutException ->
                Expect.equal
                    (Digest.ofState owning.Driver.State)
                    (Digest.ofState before)
                    $"undone at {step}: {context}"

                // The same event again would hide what the broken step left behind.
                let other = crowd dice core
                Expect.equal (owning.Handle other) (pure'.Handle other) $"after step {step}: {context}"
                owning.Handle event

        countdown.Value <- 0
        Expect.equal told (pure'.Handle event) $"the effects of step {step}: {context}"

        if dice.Chance 5 || step = 150 then
            snapshots.Add((owning.Driver.State, pure'.Driver.State))

    for taken, expected in snapshots do
        Expect.equal (Digest.ofState taken) (Digest.ofState expected) $"a snapshot, at the end: {context}"

let private traces test disturb = testCase test <| fun () -> Seeds.upTo 40UL |> Seq.iter (play test disturb)

let tests =
    testList
        "A member that owns its state"
        [
            traces
                "has the states, effects and evidence of the pure step, and its snapshots never change"
                None
            traces "is as it was after an identity threw" (Some(fun _ _ -> raise (TimeoutException())))

            testCase "does not use an entry again that a broken step retired"
            <| fun () ->
                let pool = EntryPool<int>()
                pool.Begin(Owner())
                let entry = pool.Take()
                pool.Retire entry
                pool.Begin(Owner())
                Expect.isFalse (obj.ReferenceEquals(pool.Take(), entry)) "the state may still have it"

            testCase "gives code of the user the state before the step in progress"
            <| fun () ->
                let seen = ResizeArray()
                let look (driver: MemberDriver<TestId>) before = seen.Add((driver.State, before))
                Seeds.upTo 40UL |> Seq.iter (play "gives code of the user" (Some look))
                Expect.isNonEmpty seen "it was called"

                for state, before in seen do
                    Expect.equal (Digest.ofState state) before "then and later"
        ]
