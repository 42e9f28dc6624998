namespace Swim.Core

open System
open System.Runtime.CompilerServices
open Swim

// R9.5
/// A broadcast handler's verdict on a custom broadcast that arrived in a packet.
[<Struct; IsReadOnly; NoEquality; NoComparison>]
type internal OfferAnswer =
    /// The broadcast is malformed. The remaining broadcasts of the packet are not offered to the handler.
    | Invalid
    /// The handler already knows the broadcast or a newer one, so it is not passed on.
    | Stale
    /// The broadcast is new, so the local member passes `payload` on to other members. `key` decides which
    /// queued broadcasts it replaces.
    | Fresh of
        /// The key of a `Fresh` custom broadcast, which decides which queued ones it replaces.
        key: BroadcastKey *
        /// The bytes of a `Fresh` custom broadcast, as they are passed on to other members.
        payload: Payload

/// Performs the I/O that a `MemberDriver` requests: it sends packets, sets timers and passes events to the
/// application. The driver calls it in the order of the effects.
type internal IEffectHandler<'Id when 'Id: equality> =

    /// Encodes a packet and sends it. Returns `SwimError.Encode` if it cannot be encoded, or else
    /// `SwimError.None`.
    abstract Send: packet: inref<Packet<'Id>> -> SwimError

    /// Sets a timer. After the delay, the host must pass it to the driver once, as a `TimerFired` event.
    abstract Schedule: timer: Timer<'Id> * after: TimeSpan -> unit

    /// Passes a membership event, such as a member that joined or failed, to the application.
    abstract Notify: event: inref<SwimEvent<'Id>> -> unit

    // R17
    /// Passes a new shared item (metadata, a state, an event or an answer) to the application.
    abstract Deliver: item: SharedItem<'Id> -> unit

    /// Asks the application's broadcast handler whether a received custom broadcast is new, stale or invalid.
    /// The payload is only readable during the call.
    abstract Offer: sender: 'Id * payload: Payload -> OfferAnswer

    /// Reports an exception that the broadcast handler or one of its keys threw. The custom broadcast counts
    /// as invalid.
    abstract OfferFailed: failure: exn -> unit
