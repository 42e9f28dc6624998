namespace Swim.Core

open System
open System.Runtime.CompilerServices
open System.Collections
open System.Collections.Generic
open Swim

/// An output of the protocol: an action that the host must perform, such as sending a packet or setting a
/// timer.
type Effect<'Id when 'Id: equality> =
    /// Asks the host to send a packet to the destination in its header.
    | Send of
        /// The packet that the host must send.
        Packet<'Id>
    /// Asks the host to set a timer, and to pass it back once as a `TimerFired` event after the delay.
    /// A timer whose delay is `TimeSpan.MaxValue` is never due.
    | Schedule of
        /// The timer that the host must pass back when it is due.
        timer: Timer<'Id> *
        /// The delay after which the timer is due.
        after: TimeSpan
    // R3.3
    /// Asks the host to pass a membership event, such as a member that joined or failed, to the application.
    | Notify of
        /// The membership event that the host must pass to the application.
        SwimEvent<'Id>
    // R9.5
    /// Asks the host to offer a received custom broadcast to the broadcast handler. After the last one of a
    /// packet, the host must pass the event `BroadcastsHandled` to the protocol.
    | OfferBroadcast of
        /// The member whose packet carried the custom broadcast.
        sender: 'Id *
        /// The bytes of the received custom broadcast.
        payload: Payload
    // R17
    /// Asks the host to pass a new shared item (metadata, a state, an event or an answer) to the application.
    | Deliver of
        /// The shared item that the host must pass to the application.
        SharedItem<'Id>
    // R11
    /// Asks the host to report why the protocol rejected an input, or what went wrong in processing it.
    | Report of
        /// The error that the host must report.
        SwimError

/// An effect as an element of an array. The runtime checks the type of each object that is stored in an array, but not that of
/// a struct.
[<Struct; IsReadOnly; NoEquality; NoComparison>]
type internal ListedEffect<'Id when 'Id: equality> = { Effect: Effect<'Id> }

// Most steps have one effect, which needs no array.
/// The read-only list of the effects of one protocol step, in the order in which the host must perform them.
[<Struct; IsReadOnly; NoEquality; NoComparison>]
type Effects<'Id when 'Id: equality> internal (first: Effect<'Id>, rest: ListedEffect<'Id>[]) =

    /// The empty list of effects.
    static member Empty: Effects<'Id> = Unchecked.defaultof<_>

    static member internal Of(effects: ReadOnlySpan<Effect<'Id>>) : Effects<'Id> =
        if effects.IsEmpty then
            Effects<'Id>.Empty
        else
            Effects(effects[0], effects.Slice(1).ToArray() |> Array.map (fun effect -> { Effect = effect }))

    /// The number of effects in the list.
    member _.Count = if obj.ReferenceEquals(first, null) then 0 else 1 + rest.Length

    /// The effect at `index`, from 0 to `Count` - 1.
    member _.Item
        with get (index: int): Effect<'Id> = if index = 0 then first else rest[index - 1].Effect

    member private effects.Enumerate() : IEnumerator<Effect<'Id>> =
        let copy = effects
        (seq { for index in 0 .. copy.Count - 1 -> copy[index] }).GetEnumerator()

    interface IReadOnlyList<Effect<'Id>> with
        member effects.Count = effects.Count

        member effects.Item
            with get index = effects[index]

        member effects.GetEnumerator() : IEnumerator<Effect<'Id>> = effects.Enumerate()
        member effects.GetEnumerator() : IEnumerator = effects.Enumerate()
