namespace Swim.Core

open System

/// R17.11: whether a packet has the age of an event, and whether gossip may leave it out.
[<Flags>]
type internal AgeCarriage =
    /// The packet has the age, and an event that fits into a datagram only without it is gossiped as a notice.
    | Required = 0uy
    /// Gossip leaves the age out if it lacks room. Only recordings of members without streams have this value.
    | Optional = 1uy
    /// This packet has no age.
    | Omitted = 2uy

/// R17.11: how old an event was when it reached this member, and when it arrived. Packets carry only durations, because clocks differ. The core has no clock,
/// so the host's codec creates this value when it reads an event, and adds the time since the arrival when it writes the event.
[<Sealed; AllowNullLiteral>]
type internal EventAge(arrivedAt: int64, atArrival: int64, carriage: AgeCarriage, wasReady: bool) =

    new(arrivedAt: int64, atArrival: int64, carriage: AgeCarriage) =
        EventAge(arrivedAt, atArrival, carriage, false)

    /// For how many milliseconds this member had been running when the event arrived, or when it published the event itself.
    member _.ArrivedAt: int64 = arrivedAt

    /// The milliseconds from the event's publication until its arrival.
    member _.AtArrival: int64 = atArrival

    member _.Carriage: AgeCarriage = carriage

    /// Whether the event was published before this member started.
    member _.PrecedesStart: bool = atArrival > arrivedAt

    /// Whether this member was a ready member of a cluster when the event was published.
    member _.WasReady: bool = wasReady

    /// Whether even a member that joins delivers the event: it was ready at the publication and has only lost its peers since, or the event was
    /// published after its start and at most three seconds ago, so that gossip may still be spreading it.
    member age.IsNews: bool = wasReady || (atArrival <= 3000L && not age.PrecedesStart)

    /// Returns the event's age in milliseconds at the time when this member has been running for `uptime` milliseconds.
    member _.At(uptime: int64) : int64 = atArrival + max 0L (uptime - arrivedAt)

    /// Returns how much of a duration that began with the publication remained when the event arrived.
    member _.Remaining(whole: TimeSpan) : TimeSpan =
        max TimeSpan.Zero (whole - TimeSpan.FromMilliseconds atArrival)

[<RequireQualifiedAccess>]
module internal EventAge =

    /// In a packet, the age follows its event in the form of an answer with this key.
    [<Literal>]
    let Key = "swim:age"

    /// The size of the encoded age in bytes.
    [<Literal>]
    let Size = 4
