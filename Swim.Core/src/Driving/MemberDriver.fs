namespace Swim.Core

open System
open System.Runtime.CompilerServices
open Swim

/// One running member: takes a step for each event, has its effects carried out, and holds the broadcast handshake
/// (R9.5, R9.6). It does no I/O: the instance, the simulator, the fuzzer and the tests all drive a member by it, each
/// with an effect handler of its own. For one thread at a time, but `State` may be read on any.
[<Sealed>]
type MemberDriver<'Id when 'Id: equality>
    private
    (
        startRules: Rules<'Id>,
        start: State<'Id>,
        runner: StepRunner<'Id>,
        handler: IEffectHandler<'Id>,
        gate: IStateGate
    ) =

    let mutable rules = startRules
    let mutable observers: IStepObserver<'Id>[] = [||]
    let mutable listener: IStepListener<'Id> = null
    let mayOwn = not (isNull gate)
    let owned = OwnedState(start, gate)
    let context = if mayOwn then StepContext owned else Unchecked.defaultof<_>

    let first (earlier: SwimError) (later: SwimError) = if earlier = SwimError.None then later else earlier

    /// A member whose steps are those of `runner`.
    new(startRules: Rules<'Id>, start: State<'Id>, runner: StepRunner<'Id>, handler: IEffectHandler<'Id>) =
        MemberDriver(startRules, start, runner, handler, null)

    /// A member that owns its state (`OwnedState`) while it has no observer. The lists of a packet that `handler` gets are
    /// readable only during the call, and it must not call the driver.
    static member internal Owning
        (rules: Rules<'Id>, start: State<'Id>, handler: IEffectHandler<'Id>, gate: IStateGate)
        : MemberDriver<'Id> =
        MemberDriver(rules, OwnedState.Prepared start, StepRunner(), handler, gate)

    /// The state after the last step.
    member _.State: State<'Id> = owned.Share()

    /// The same, to read a figure of it and no record.
    member internal _.Figures: State<'Id> = owned.Current

    /// Has a listener told of the steps from now on.
    member internal _.Listen(next: IStepListener<'Id>) : unit = listener <- next

    /// The rules of the next step.
    member _.Rules = rules

    /// Has an observer see every step from now on.
    member _.Observe(observer: IStepObserver<'Id>) : unit =
        rules <- observer.Observe rules
        observers <- Array.append observers [| observer |]

    member private _.TellProbe(before: State<'Id>, after: State<'Id>, isVoid: bool, isTimer: bool) : unit =
        if not (obj.ReferenceEquals(before.Probe, after.Probe)) then
            listener.ProbeChanged(before.Probe, after.Probe, isVoid, isTimer && before.SilentPeriods > 0)

    member private _.TellEvidence
        (before: State<'Id>, event: inref<Event<'Id>>, after: State<'Id>, effects: Effects<'Id>)
        : unit =
        match Evidence.ofStep rules before &event after effects with
        | [] -> ()
        | evidence -> listener.Showed(after.Identity, evidence)

    member private driver.TakeStep(event: inref<Event<'Id>>) : Effects<'Id> =
        for observer in observers do
            observer.Stepping()

        let before = owned.Share()
        let struct (after, effects) = runner.Step(rules, before, &event)

        // Most steps change nothing.
        if not (obj.ReferenceEquals(before, after)) then
            owned.Replace after

        for observer in observers do
            observer.Stepped(before, &event, after, effects)

        if not (isNull listener) then
            driver.TellProbe(before, after, event.IsHealthObserved, event.IsTimerFired)
            driver.TellEvidence(before, &event, after, effects)

        effects

    member private _.CarryOut(effect: Effect<'Id>) : SwimError =
        match effect with
        | Send packet -> handler.Send &packet
        | Schedule(timer, after) ->
            handler.Schedule(timer, after)
            SwimError.None
        | Notify event ->
            handler.Notify &event
            SwimError.None
        | Deliver item ->
            handler.Deliver item
            SwimError.None
        | Report error -> error
        | OfferBroadcast _ -> SwimError.None

    member private driver.CarryOut(effects: Effects<'Id>) : SwimError =
        let mutable error = SwimError.None

        for index in 0 .. effects.Count - 1 do
            error <- first error (driver.CarryOut effects[index])

        error

    member private driver.Offer(sender: 'Id, payload: Payload) : SwimError =
        try
            match handler.Offer(sender, payload) with
            | Fresh(key, kept) ->
                // An item that no packet of ours has room for is not passed on; the packet is good all the same.
                // Without its type, the compiler makes the value generic and takes the address of its closure.
                let event: Event<'Id> = BroadcastAccepted(key, kept)
                driver.TakeStep &event |> ignore
                SwimError.None
            | Stale -> SwimError.None
            | Invalid -> SwimError.CustomBroadcast
        // What a handler throws at data from the network is the data's fault. Comparing keys is the user's code too.
        with failure ->
            handler.OfferFailed failure
            SwimError.CustomBroadcast

    /// R9.5: offers each item of the packet, up to the first that is invalid.
    member private driver.OfferAll(effects: Effects<'Id>) : SwimError =
        let mutable error = SwimError.None
        let mutable index = 0

        while error = SwimError.None && index < effects.Count do
            match effects[index] with
            | OfferBroadcast(sender, payload) -> error <- driver.Offer(sender, payload)
            | _ -> ()

            index <- index + 1

        error

    /// R9.6: answers the packet. `before` is the state before it came.
    member private driver.Reply(before: State<'Id>) : SwimError =
        let effects =
            try
                let event: Event<'Id> = BroadcastsHandled
                driver.TakeStep &event
            with _ ->
                // A reply that an identity makes impossible must not be tried again at every later event.
                owned.Replace before

                for observer in observers do
                    observer.RolledBack()

                reraise ()

        driver.CarryOut effects

    member private driver.HandlePurely(event: inref<Event<'Id>>) : SwimError =
        let before = owned.Share()
        let effects = driver.TakeStep &event
        let error = driver.CarryOut effects

        if owned.Current.Unanswered.IsNone then
            error
        else
            let offered = driver.OfferAll effects
            first error (first offered (driver.Reply before))

    /// Whether the next step may change the state in place. A long one of that kind makes readers on other threads copy the
    /// state, so it does not call the filter of custom broadcasts.
    member private _.MayChangeInPlace: bool =
        mayOwn && observers.Length = 0 && owned.Current.Broadcasts.Count = 0

    /// Only for a step in place that may show something are the effects made values, and the state before it put together.
    member private driver.TellEvidence(before: State<'Id>, event: Event<'Id>) : unit =
        let whole = OwnedState.Undone(context.OwnerIfAny, before)
        driver.TellEvidence(whole, &event, owned.Current, context.Outbox.ToEffects())

    /// Tells the listener of a step that was taken in place.
    member private driver.Tell(before: State<'Id>, event: inref<Event<'Id>>) : unit =
        driver.TellProbe(before, owned.Current, event.IsHealthObserved, event.IsTimerFired)

        if Evidence.mayShow before Span.Empty owned.Current context.Outbox then
            driver.TellEvidence(before, event)

    [<MethodImpl(MethodImplOptions.NoInlining)>]
    member private driver.Tell(before: State<'Id>, packet: inref<Packet<'Id>>) : unit =
        driver.TellProbe(before, owned.Current, false, false)

        if
            packet.Header.Kind = MessageKind.ForwardedAck
            || Evidence.mayShow before (packet.Updates.AsSpan()) owned.Current context.Outbox
        then
            driver.TellEvidence(before, PacketReceived packet)

    /// Carries out the effects of the step that was taken in place.
    member private driver.EmptyOutbox() : SwimError =
        let outbox = context.Outbox
        let mutable error = SwimError.None
        let mutable packet = 0
        let mutable event = 0

        for at in 0 .. outbox.Lanes.Count - 1 do
            match outbox.Lanes.Values[at] with
            | Lane.Packets ->
                error <- first error (handler.Send &outbox.Packets.Values[packet])
                packet <- packet + 1
            | Lane.Events ->
                handler.Notify &outbox.Events.Values[event]
                event <- event + 1
            | _ -> error <- first error (driver.CarryOut outbox.Others.Values[at - packet - event])

        error

    /// Takes the steps that an event causes, and has their effects carried out. The first error that the steps
    /// reported, or that kept an effect from being carried out; `None` if all went well. What an identity of the
    /// user throws passes through, and leaves the state as it was.
    member driver.Handle(event: inref<Event<'Id>>) : SwimError =
        match event with
        | _ when not driver.MayChangeInPlace -> driver.HandlePurely &event
        | PacketReceived packet -> driver.Receive &packet
        // The first may take seconds, and the second calls keys of the user.
        | ApplyMany _
        | BroadcastAccepted _ -> driver.HandlePurely &event
        | _ ->
            let before = owned.Current

            try
                context.Begin(rules, before)
                Protocol.handle context before &event
            with _ ->
                owned.Abandon()
                reraise ()

            context.Commit()

            if not (isNull listener) then
                driver.Tell(before, &event)

            driver.EmptyOutbox()

    [<MethodImpl(MethodImplOptions.NoInlining)>]
    member private driver.ReceivePurely(packet: inref<Packet<'Id>>) : SwimError =
        let event: Event<'Id> = PacketReceived packet
        driver.HandlePurely &event

    /// The same for a packet, which need not be copied into an event.
    member internal driver.Receive(packet: inref<Packet<'Id>>) : SwimError =
        if packet.Broadcasts.Count > 0 || not driver.MayChangeInPlace then
            driver.ReceivePurely &packet
        else
            let before = owned.Current

            try
                context.Begin(rules, before)
                Receiving.receive context &packet
            with _ ->
                owned.Abandon()
                reraise ()

            context.Commit()

            if not (isNull listener) then
                driver.Tell(before, &packet)

            driver.EmptyOutbox()

    /// R10.2: continues with other parameters; `InvalidConfig`, and nothing changed, if that needs a new member.
    member _.SetConfig(config: SwimConfig) : SwimError =
        match Rules.withConfig config rules with
        | Ok changed ->
            rules <- changed

            for observer in observers do
                observer.ConfigChanged config

            SwimError.None
        | Error error -> error
