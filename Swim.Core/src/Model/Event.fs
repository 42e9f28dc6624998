namespace Swim.Core

open System
open System.Runtime.CompilerServices
open Swim

// R8.7
/// The base class of the keys by which a broadcast handler identifies custom broadcasts. A new broadcast
/// replaces the queued ones that its key invalidates. A key must be immutable.
[<AbstractClass>]
type BroadcastKey
    /// Initializes the base class of a key for custom broadcasts.
    () =
    /// Whether a custom broadcast with this key replaces a queued one with the key `other`.
    abstract Invalidates: other: BroadcastKey -> bool

// R17.4 to R17.8
/// The operation that a `ChangeState` event performs on the cluster's shared state or events.
type StateChange =
    /// Sets the key of a shared state to a new value with the next version, on behalf of the owner of the
    /// given item.
    | Say = 0uy
    /// Stores a shared state with its given version and passes it on, as if another member had sent it.
    | Restate = 1uy
    /// Retires the empty value that marks a removed key: it is no longer passed on or compared in syncs, but
    /// still keeps older values out.
    | Spend = 2uy
    /// Deletes a value that `Spend` has retired from the shared state, which frees its room.
    | Drop = 3uy
    /// Sets a key with the version of the given item, which a host takes from its time of day, or with the
    /// next version of that key if that is higher. A member that has left stores the value too, but only its
    /// host can pass it on.
    | SayAt = 4uy
    /// Publishes the given item as an event with the next version. A member that has left stores the event
    /// too, but only its host can pass it on.
    | SayEvent = 5uy
    /// Does what `Restate` does, for an event. If the event is known without its content, it is not delivered.
    | RestateEvent = 6uy
    /// Fetches all shared items by a sync with the owner of the given item, if that is an active member.
    | Fetch = 7uy
    /// Stores the given item as the metadata of its owner, if it is newer than the known metadata. The item is
    /// not passed on.
    | RestateMetadata = 8uy
    /// Does what `SayAt` does, and may use the room that is kept for the states of other members. A host uses
    /// it for removals and for the states of its features.
    | SayPastLimit = 9uy

// A struct, so that wrapping a packet allocates nothing.
/// An input to the protocol: a received packet, a timer that is due, or a request of the application.
[<Struct; IsReadOnly; NoComparison>]
type Event<'Id when 'Id: equality> =
    // R9
    /// Reports to the protocol that a packet has arrived and was decoded.
    | PacketReceived of
        /// The decoded packet of a `PacketReceived` event.
        packet: Packet<'Id>
    /// Reports to the protocol that a timer from a `Schedule` effect is due.
    | TimerFired of
        /// The timer that is due in a `TimerFired` event.
        timer: Timer<'Id>
    // R8.1
    /// Requests that the local member send a join request (`Announce`) to another member.
    | AnnounceTo of
        /// The member to which an `AnnounceTo` event sends the join request.
        destination: 'Id
    // R8.2
    /// Requests that the local member send its pending updates to some random members now.
    | GossipNow
    // R8.3
    /// Requests that the local member send its pending custom broadcasts to some random members now.
    | BroadcastNow
    // R6.1
    /// Requests that the local member announce that it is leaving the cluster, and then stop taking part.
    | LeaveCluster
    // R6.2
    /// Requests that the local member continue under another identity.
    | ChangeIdentity of
        /// The local member's new identity in a `ChangeIdentity` event.
        next: 'Id
    // R6.3
    /// Requests that a Defunct local member take part again, under a renewed identity if its identity can be
    /// renewed.
    | ReuseDownIdentity
    // R3.4
    /// Requests that member records be merged into the local table, as if they had arrived by gossip.
    | ApplyMany of
        /// The member records that an `ApplyMany` event merges into the table.
        updates: ArraySegment<MemberRecord<'Id>> *
        /// Whether an `ApplyMany` event also gossips the records that change the table.
        disseminate: bool
    // R8.7, R9.5
    /// Reports that the broadcast handler accepted a custom broadcast as new, so that the protocol queues it
    /// for sending.
    | BroadcastAccepted of
        /// The key of the custom broadcast in a `BroadcastAccepted` event.
        key: BroadcastKey *
        /// The bytes of the custom broadcast in a `BroadcastAccepted` event.
        payload: Payload
    // R14.4
    /// Reports that the local process runs late or drops packets, or that it has recovered from that.
    | HealthObserved of
        /// Whether a `HealthObserved` event reports a recovery (true) or a problem (false).
        isHealthy: bool
    // R16.3
    /// Reports that a packet could not be sent to a member over a stream, so that a sync with it falls back
    /// to datagrams.
    | StreamFailed of
        /// The member that a `StreamFailed`, `PortReportedClosed` or `CrashSuspected` event is about.
        peer: 'Id
    // R17
    /// Requests that the local member publish its metadata, the value of a key, or an event to all members.
    /// The state keeps the buffer of the content and makes no copy, so do not change or reuse that buffer.
    | Share of
        /// Whether a `Share` event publishes metadata, a state or an event.
        itemKind: SharedItemKind *
        /// The key of the state, or the name of the event, that `Share` publishes.
        name: string *
        /// The bytes that a `Share` or `AnswerEvent` event sends. They are not copied, and must not change
        /// afterwards.
        content: Payload
    // R17.3
    /// Requests that the local member send an answer to the member that published a shared event.
    | AnswerEvent of
        /// The shared event that an `AnswerEvent` answers.
        asked: SharedItem<'Id> *
        /// The bytes that a `Share` or `AnswerEvent` event sends. They are not copied, and must not change
        /// afterwards.
        content: Payload
    // R9.6
    /// Reports that the broadcast handler has judged every custom broadcast of the last packet, so that the
    /// protocol can answer that packet.
    | BroadcastsHandled
    // R17.4
    /// Requests a low-level change of a shared state, with which the host removes keys, lets them expire and
    /// hands them over.
    | ChangeState of
        /// The operation that a `ChangeState` event performs.
        change: StateChange *
        /// The key, owner, version and value of the shared state in a `ChangeState` event.
        state: SharedItem<'Id>
    // R14.12
    /// Reports that the machine of a member has answered a datagram with "port unreachable". The member is
    /// then Down at once if a probe of it has failed, through a helper too, or if another member has found
    /// its ports closed. Otherwise nothing changes.
    | PortReportedClosed of
        /// The member that a `StreamFailed`, `PortReportedClosed` or `CrashSuspected` event is about.
        peer: 'Id
    // R14.13
    /// Reports that the connection to a member has ended, and that its UDP and TCP ports are closed. The
    /// member becomes Suspect, and some other members are asked to check those ports too.
    | CrashSuspected of
        /// The member that a `StreamFailed`, `PortReportedClosed` or `CrashSuspected` event is about.
        peer: 'Id
    // R8.8
    /// Requests that the local member pass on its fresh updates and shared items now, with up to half of their
    /// transmissions.
    | PassOnNews
