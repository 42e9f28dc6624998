namespace Swim.Core

open System
open System.Runtime.CompilerServices
open Swim

/// Where an effect waits in the outbox.
type internal Lane =
    | Packets = 0uy
    | Events = 1uy
    | Others = 2uy

/// The effects of one step, in order. A running member carries packets and events out from where they were written,
/// and makes no object of them. A pure step makes an `Effect` of each at once.
[<Sealed>]
type internal Outbox<'Id when 'Id: equality>(makesValues: bool) =

    let mutable lanes = Buffer<Lane>.Empty
    let mutable packets = Buffer<Packet<'Id>>.Empty
    let mutable events = Buffer<SwimEvent<'Id>>.Empty
    let mutable others = Buffer<Effect<'Id>>.Empty
    let mutable records = Buffer<MemberRecord<'Id>>.Empty

    [<MethodImpl(MethodImplOptions.NoInlining)>]
    static let valueOf (packet: inref<Packet<'Id>>) : Effect<'Id> =
        let updates = packet.Updates

        Send
            { packet with
                Updates =
                    (if updates.Count = 0 then
                         ArraySegment.Empty
                     else
                         ArraySegment(updates.ToArray()))
                Broadcasts = (if packet.Broadcasts.Count = 0 then ArraySegment.Empty else packet.Broadcasts)
            }

    member _.Lanes: inref<Buffer<Lane>> = &lanes
    member _.Packets: inref<Buffer<Packet<'Id>>> = &packets
    member _.Events: inref<Buffer<SwimEvent<'Id>>> = &events
    member _.Others: inref<Buffer<Effect<'Id>>> = &others

    /// The records that the packets carry, one packet after the other.
    member _.Records: byref<Buffer<MemberRecord<'Id>>> = &records

    /// The packet that is being made, with whatever was in its place.
    member _.Packet: byref<Packet<'Id>> = &packets.Next()

    [<MethodImpl(MethodImplOptions.NoInlining)>]
    member _.Add(effect: Effect<'Id>) : unit =
        others.Add effect

        if not makesValues then
            lanes.Add Lane.Others

    /// The packet is to be sent.
    member outbox.Send() : unit =
        if makesValues then
            outbox.Add(valueOf &outbox.Packet)
        else
            packets.Keep()
            lanes.Add Lane.Packets

    /// The event that is being made, with whatever was in its place.
    member _.Event: byref<SwimEvent<'Id>> = &events.Next()

    [<MethodImpl(MethodImplOptions.NoInlining)>]
    member private outbox.AddEvent() : unit = outbox.Add(Notify outbox.Event)

    /// That event is to be told.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    member outbox.Notify() : unit =
        if makesValues then
            outbox.AddEvent()
        else
            events.Keep()
            lanes.Add Lane.Events

    /// Shared items may be large, and must not stay alive.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    member private _.ClearOthers() : unit =
        (others.From 0).AsSpan().Clear()
        others.Clear()

    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    member outbox.Clear() : unit =
        if others.Count > 0 then
            outbox.ClearOthers()

        lanes.Clear()
        packets.Clear()
        events.Clear()
        records.Clear()

    /// The effects as values, which outlast the step.
    member _.ToEffects() : Effects<'Id> =
        if makesValues then
            Effects.Of(ReadOnlySpan(others.From(0).Array, 0, others.Count))
        else
            let effects: Effect<'Id>[] = Array.zeroCreate lanes.Count
            let mutable packet = 0
            let mutable event = 0

            for at in 0 .. lanes.Count - 1 do
                match lanes[at] with
                | Lane.Packets ->
                    effects[at] <- valueOf &packets[packet]
                    packet <- packet + 1
                | Lane.Events ->
                    effects[at] <- Notify events[event]
                    event <- event + 1
                | _ -> effects[at] <- others[at - packet - event]

            Effects.Of(ReadOnlySpan effects)
