namespace Swim.Core

open System.Runtime.CompilerServices

/// A ping that we made for another member, and that was not answered yet (R14.1).
[<Struct; IsReadOnly; NoEquality; NoComparison>]
type internal HelpedProbe<'Id> =
    {
        /// The member that asked for it.
        Origin: 'Id
        /// The member that was pinged.
        Target: 'Id
        /// The number of the probe at the origin.
        Number: uint32
    }

/// How a member is doing in its own view (R14.1, R14.4), and the pings that it makes for others.
[<NoEquality; NoComparison>]
type internal LocalHealth<'Id> =
    {
        /// From 0, which is good, to `MaxLocalHealth`.
        Score: int
        /// Whether the host noticed that this member runs late, or does not get what arrives (R14.4).
        IsImpaired: bool
        /// The pings for others that were not answered yet; at most `MaxHelped`.
        Helped: HelpedProbe<'Id> list
    }

/// The bounds of `LocalHealth`.
[<RequireQualifiedAccess>]
module internal LocalHealth =

    /// The pings for others that a member remembers; what exceeds that is not answered by a Nack (R14.1).
    [<Literal>]
    let MaxHelped = 32

    /// The score of the worst health that a configuration allows and a packet can tell (R10.1, R14.3).
    [<Literal>]
    let Worst = 7

    /// From this score on health is poor (R14.3): a probe and all of its helpers told nothing.
    [<Literal>]
    let PoorScore = 3

    /// Probes in a row that are answered through helpers only, and mean that the link is impaired (R14.5).
    [<Literal>]
    let MaxLinkFaults = 3uy

    /// All is well.
    let good<'Id> : LocalHealth<'Id> = { Score = 0; IsImpaired = false; Helped = [] }
