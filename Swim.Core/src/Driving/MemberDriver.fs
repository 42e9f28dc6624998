namespace Swim.Core

open Swim

// R9.5, R9.6
/// Runs the protocol for one member: it keeps the state, processes each input event, and passes the resulting
/// effects and received custom broadcasts to an `IEffectHandler`. It does no I/O itself. Only one thread may
/// drive it at a time, but any thread may read `State`.
[<Sealed>]
type internal MemberDriver<'Id when 'Id: equality>
    /// Creates a driver that begins in the state `start`, runs its protocol steps with `runner`, and passes
    /// their effects to `handler`.
    (startRules: Rules<'Id>, start: State<'Id>, runner: StepRunner<'Id>, handler: IEffectHandler<'Id>) =

    let mutable rules = startRules
    let mutable observers: IStepObserver<'Id>[] = [||]
    let mutable listener: IStepListener<'Id> = null

    // A state never changes once its step has ended, so publishing the reference is all that other threads need.
    [<VolatileField>]
    let mutable state = start

    let first (earlier: SwimError) (later: SwimError) = if earlier = SwimError.None then later else earlier

    /// The member's current protocol state, as an immutable snapshot that any thread may read.
    member _.State: State<'Id> = state

    /// Registers the step listener.
    member _.Listen(next: IStepListener<'Id>) : unit = listener <- next

    /// The configuration and the operations on identities with which the driver processes the next event.
    member _.Rules = rules

    /// Registers an observer, which the driver calls for every later protocol step.
    member _.Observe(observer: IStepObserver<'Id>) : unit =
        rules <- observer.Observe rules
        observers <- Array.append observers [| observer |]

    member private _.TellListener
        (before: State<'Id>, event: inref<Event<'Id>>, after: State<'Id>, effects: Effects<'Id>)
        : unit =
        if not (obj.ReferenceEquals(before.Probe, after.Probe)) then
            let endsRollCall = event.IsTimerFired && before.SilentPeriods > 0
            listener.ProbeChanged(before.Probe, after.Probe, event.IsHealthObserved, endsRollCall)

        match Evidence.ofStep rules before &event after effects with
        | [] -> ()
        | evidence -> listener.Showed(after.Identity, evidence)

    member private driver.TakeStep(event: inref<Event<'Id>>) : Effects<'Id> =
        for observer in observers do
            observer.Stepping()

        let before = state
        let struct (after, effects) = runner.Step(rules, before, &event)
        state <- after

        for observer in observers do
            observer.Stepped(before, &event, after, effects)

        if not (isNull listener) then
            driver.TellListener(before, &event, after, effects)

        effects

    member private _.CarryOut(effects: Effects<'Id>) : SwimError =
        let mutable error = SwimError.None

        for index in 0 .. effects.Count - 1 do
            match effects[index] with
            | Send packet -> error <- first error (handler.Send &packet)
            // R3.2: a timer that is never due needs no place in the runtime, whose clock would overflow.
            | Schedule(_, after) when after = System.TimeSpan.MaxValue -> ()
            | Schedule(timer, after) -> handler.Schedule(timer, after)
            | Notify event -> handler.Notify &event
            | Deliver item -> handler.Deliver item
            | Report reported -> error <- first error reported
            | OfferBroadcast _ -> ()

        error

    member driver.Offer(sender: 'Id, payload: Payload) : SwimError =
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
                state <- before

                for observer in observers do
                    observer.RolledBack()

                reraise ()

        driver.CarryOut effects

    /// Processes an input event, and passes its effects to the effect handler. Returns the first error that
    /// the protocol or the handler reported, or `SwimError.None`. An exception from the application's
    /// identity type propagates to the caller and leaves the state unchanged.
    member driver.Handle(event: inref<Event<'Id>>) : SwimError =
        let before = state
        let effects = driver.TakeStep &event
        let error = driver.CarryOut effects

        if state.Unanswered.IsNone then
            error
        else
            let offered = driver.OfferAll effects
            first error (first offered (driver.Reply before))

    // R10.2
    /// Switches the running member to another configuration. Returns `SwimError.InvalidConfig` and changes
    /// nothing if `SwimConfig.CanBecome` does not allow the switch.
    member _.SetConfig(config: SwimConfig) : SwimError =
        match Rules.withConfig config rules with
        | Ok changed ->
            rules <- changed

            for observer in observers do
                observer.ConfigChanged config

            SwimError.None
        | Error error -> error
