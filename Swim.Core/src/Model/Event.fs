namespace Swim.Core

open System
open System.Runtime.CompilerServices
open Swim

/// The key by which a broadcast handler names an item. A new item removes the items from the backlog that its key
/// invalidates (R8.7). Keys are values: the answer never changes.
[<AbstractClass>]
type BroadcastKey() =
    /// Whether an item with this key replaces one with the key `other`.
    abstract Invalidates: other: BroadcastKey -> bool

/// The input of a step. A struct, so that a packet needs no object to become one.
[<Struct; IsReadOnly; NoComparison>]
type Event<'Id when 'Id: equality> =
    /// A decoded packet arrived (R9).
    | PacketReceived of packet: Packet<'Id>
    /// A timer that the core asked for is due.
    | TimerFired of timer: Timer<'Id>
    /// R8.1: announce to this identity.
    | AnnounceTo of destination: 'Id
    /// R8.2: gossip.
    | GossipNow
    /// R8.3: send custom broadcasts.
    | BroadcastNow
    /// R6.1: leave the cluster.
    | LeaveCluster
    /// R6.2: continue under this identity.
    | ChangeIdentity of next: 'Id
    /// R6.3: take part again after being Defunct.
    | ReuseDownIdentity
    /// R3.4: apply these records, and disseminate those that change the table or not.
    | ApplyMany of updates: ArraySegment<MemberRecord<'Id>> * disseminate: bool
    /// The broadcast handler accepted an item as new (R8.7, R9.5).
    | BroadcastAccepted of key: BroadcastKey * payload: Payload
    /// R14.4: the host noticed that this member runs late or does not get what arrives, or that this is over.
    | HealthObserved of isHealthy: bool
    /// R16.3: a packet that was to go to this member over a stream could not.
    | StreamFailed of peer: 'Id
    /// R17: says something to all members: metadata of this one, the value of a key, or that something happened.
    | Share of itemKind: SharedItemKind * name: string * content: Payload
    /// R17.3: answers an event, to its owner alone.
    | AnswerEvent of asked: SharedItem<'Id> * content: Payload
    /// The broadcast handler has answered every `OfferBroadcast` of the last packet, which is now answered (R9.6).
    | BroadcastsHandled

/// What a host does to a state, so that keys can be removed and expire (R17.4). `Event` is released and gets no further case,
/// so the request is an `AnswerEvent` whose item has one of these numbers as its kind. No packet can have such an item.
type internal StateChange =
    /// Sets the key with the next version, in the name of the owner of the item.
    | Say = 16uy
    /// Takes the item as if another member had told it.
    | Restate = 17uy
    /// The empty value of this version leaves the digest and is not passed on, but still keeps older ones out.
    | Spend = 18uy
    /// The spent value of this version gives up its room.
    | Drop = 19uy

/// Changes of states as events.
[<RequireQualifiedAccess>]
module internal StateChanges =

    /// Whether the item of an `AnswerEvent` with this kind stands for a change of a state.
    let isChange (kind: SharedItemKind) : bool =
        byte kind >= byte StateChange.Say && byte kind <= byte StateChange.Drop

    /// The event that asks for a change.
    let request
        (change: StateChange)
        (key: string)
        (owner: 'Id)
        (version: uint64)
        (content: Payload)
        : Event<'Id> =
        let kind: SharedItemKind = LanguagePrimitives.EnumOfValue(byte change)
        AnswerEvent(SharedItem(kind, key, owner, version, 0, ReadOnlyMemory.Empty), content)
