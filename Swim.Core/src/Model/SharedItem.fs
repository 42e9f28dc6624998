namespace Swim

open System
open System.Text.Json.Serialization
open Swim.Core

// R17
/// The kind of a shared item: metadata, a state, an event or an answer.
type SharedItemKind =
    // R17.1
    /// Data that a member publishes about itself, such as its name and tags. Only that member changes it, and
    /// it lasts as long as the member.
    | Metadata = 0uy
    // R17.2, R17.4
    /// The latest value of a key in the cluster's shared state. Any member may change it, and it lasts until
    /// it is removed or expires.
    | State = 1uy
    // R17.2
    /// A one-time event that is delivered once to each member, and forgotten after a while.
    | Event = 2uy
    // R17.3
    /// The answer to an event, which is sent only to the member that published the event.
    | Answer = 3uy

// R17
/// A piece of data that members replicate to each other: metadata, a state, an event or an answer.
[<Sealed>]
type SharedItem<'TIdentity>
    /// Creates a shared item from its parts. If `content` is shorter than `length`, the item is a notice,
    /// which only announces that the content exists.
    (
        kind: SharedItemKind,
        key: string,
        owner: 'TIdentity,
        version: uint64,
        length: int,
        content: ReadOnlyMemory<byte>
    ) =

    /// Whether the item is metadata, a state, an event or an answer.
    member _.Kind = kind

    /// The key of a state, the name of an event, or the reference to the event that an answer belongs to. It
    /// is empty for metadata.
    member _.Key = key

    // R17.4
    /// The member that wrote the item. For a state that has a lifetime or was removed, this is a placeholder
    /// and not a real member.
    member _.Owner = owner

    /// The version of the item. Of two items about the same thing, the one with the higher version is newer.
    /// Versions of states and events are Lamport times, except that a host gives a state its time of day, or
    /// one more than the version of that key if that is higher.
    member _.Version = version

    /// The length of the full content in bytes, even if the item is only a notice.
    member _.Length = length

    /// The content of the item. It is empty in a notice, which only announces that the item exists.
    member _.Content = content

    /// Whether the item is a notice, whose content was left out because it did not fit in the packet. The
    /// receiver can request the content.
    member _.IsNotice = content.Length < length

    /// R17.11: the age of an event, or of a piece of one; null outside a host. It is set only while a copy is made.
    member val internal Age: EventAge = null with get, set

    /// Whether a packet has the age after this item.
    member internal item.CarriesAge: bool =
        not (isNull item.Age) && not (item.Age.Carriage.HasFlag AgeCarriage.Omitted)

    member internal _.WithAge(age: EventAge) : SharedItem<'TIdentity> =
        SharedItem(kind, key, owner, version, length, content, Age = age)

    /// Returns this item so that a packet includes its age, or leaves it out. An item without an age is returned unchanged.
    member internal item.Carrying(age: bool) : SharedItem<'TIdentity> =
        if isNull item.Age || item.CarriesAge = age then
            item
        else
            let carriage = item.Age.Carriage ^^^ AgeCarriage.Omitted
            item.WithAge(EventAge(item.Age.ArrivedAt, item.Age.AtArrival, carriage, item.Age.WasReady))

    // Each notice has a notice in turn, so a serializer would never end.
    /// Returns a copy of the item without its content.
    [<JsonIgnore>]
    member item.Notice =
        if length = 0 then
            item
        else
            SharedItem(kind, key, owner, version, length, ReadOnlyMemory.Empty, Age = item.Age)

    /// Whether the other object is a shared item with the same kind, key, owner, version, length and content.
    override _.Equals(other: obj) =
        match other with
        | :? SharedItem<'TIdentity> as other ->
            kind = other.Kind
            && String.Equals(key, other.Key, StringComparison.Ordinal)
            && Object.Equals(box owner, box other.Owner)
            && version = other.Version
            && length = other.Length
            && content.Span.SequenceEqual other.Content.Span
        | _ -> false

    /// Returns a hash code of the item's kind, key, version and length.
    override _.GetHashCode() = HashCode.Combine(kind, key, version, length)

    /// Returns the kind, key, owner, version and length as text, for logs.
    override _.ToString() =
        String.Concat(
            String.Concat(kind.ToString(), " '", key, "' of "),
            String.Concat(box owner, " version ", version.ToString()),
            String.Concat(", ", length.ToString(), " bytes")
        )

/// The size limits of shared items, and the key prefix that the library reserves.
[<RequireQualifiedAccess>]
module SharedItem =

    /// The maximum size of an item's content, in bytes.
    [<Literal>]
    let MaxLength = 65536

    /// The maximum length of an item's key, in characters. Each character takes at most three bytes.
    [<Literal>]
    let MaxKeyLength = 80

    /// The prefix of the library's own state keys and event names. A host does not let applications use it.
    [<Literal>]
    let ReservedPrefix = "swim:"

    // R17.10
    /// The number of states and events up to which a member lets its application add more. Half of the limit
    /// applies to each kind. A member accepts more from other members, so that concurrent writes fit.
    [<Literal>]
    let MaxItems = 65536

    /// The total size of the states and events up to which a member lets its application add more, in bytes.
    /// Half of the limit applies to each kind.
    [<Literal>]
    let MaxTotalLength = 134217728L
