namespace Swim

open System

/// What a shared item is (R17).
type SharedItemKind =
    /// What a member says of itself (R17.1). Only the member itself changes it, and it lasts as long as the member.
    | Metadata = 0uy
    /// The latest value of a key, which any member may change (R17.2). It lasts until it is removed or expires (R17.4).
    | State = 1uy
    /// Something that happened. Each member is told once, and forgets it after a while (R17.2).
    | Event = 2uy
    /// The answer to an event, for the member that asked alone (R17.3).
    | Answer = 3uy

/// Something that a member says to all others (R17).
[<Sealed>]
type SharedItem<'TIdentity>
    (
        kind: SharedItemKind,
        key: string,
        owner: 'TIdentity,
        version: uint64,
        length: int,
        content: ReadOnlyMemory<byte>
    ) =

    /// What it is.
    member _.Kind = kind

    /// The key of a state, the name of an event, or what an answer is to; empty for metadata.
    member _.Key = key

    /// The member that said it. A state that has a lifetime, or was removed, has a mark here that is no member (R17.4).
    member _.Owner = owner

    /// Of two items about one thing the higher version is newer. Versions of states and events are Lamport times.
    member _.Version = version

    /// The bytes of the content.
    member _.Length = length

    /// The content; empty in a notice, which only tells that there is such an item.
    member _.Content = content

    /// Whether the content is missing: it is too long for where the notice is, and can be asked for.
    member _.IsNotice = content.Length < length

    /// The same without its content.
    member item.Notice =
        if length = 0 then
            item
        else
            SharedItem(kind, key, owner, version, length, ReadOnlyMemory.Empty)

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

    override _.GetHashCode() = HashCode.Combine(kind, key, version, length)

    /// The kind, the key, the owner, the version and the length, for logs.
    override _.ToString() =
        String.Concat(
            String.Concat(kind.ToString(), " '", key, "' of "),
            String.Concat(box owner, " version ", version.ToString()),
            String.Concat(", ", length.ToString(), " bytes")
        )

/// The bounds of shared items.
[<RequireQualifiedAccess>]
module SharedItem =

    /// The most bytes of a content.
    [<Literal>]
    let MaxLength = 65536

    /// The most characters of a key. Each takes at most three bytes.
    [<Literal>]
    let MaxKeyLength = 80

    /// What the keys of the library's own states and the names of its own events begin with. A host keeps them from its users.
    [<Literal>]
    let ReservedPrefix = "swim:"

    /// The most states and events that a member knows: half of them states, and half events (R17.2).
    [<Literal>]
    let MaxItems = 65536

    /// The most bytes of the contents of the states and events that a member knows, halved in the same way.
    [<Literal>]
    let MaxTotalLength = 134217728L
