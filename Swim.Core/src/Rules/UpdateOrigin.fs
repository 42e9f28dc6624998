namespace Swim.Core

open System.Runtime.CompilerServices
open Swim

/// The origin of an update, which determines how it is merged.
[<NoEquality; NoComparison>]
type internal UpdateOrigin =
    {
        /// The cause that the event names.
        Cause: ChangeCause
        /// Whether an update that changes the table is disseminated (R3.1).
        Disseminates: bool
        /// Whether the update re-admits the identity that a tombstone stands for (R12.7).
        ReadmitsForgotten: bool
        /// Whether a Down is our view alone (R14.2), which the digest does not count (R16.1).
        IsOurViewAlone: bool
    }

[<RequireQualifiedAccess>]
module internal UpdateOrigin =

    let private spread cause : UpdateOrigin =
        {
            Cause = cause
            Disseminates = true
            ReadmitsForgotten = false
            IsOurViewAlone = false
        }

    /// A failed probe of this member.
    let probe = spread ChangeCause.Probe

    /// A suspicion of this member that expired.
    let timer = spread ChangeCause.Timer

    /// The same, where no other member confirmed the suspicion.
    let ownTimer = { timer with Disseminates = false; IsOurViewAlone = true }

    /// A roll call that no member answered (R14.7).
    let rollCall = { ownTimer with Cause = ChangeCause.Probe }

    /// The report that the port of a silent member is closed (R14.12, R14.13).
    let closedPort = spread ChangeCause.ClosedPort

    /// Another identity of this member, or of an impostor at its address.
    let identityChange = spread ChangeCause.IdentityChange

    /// The same, in records that all members know already.
    let knownIdentityChange = { identityChange with Disseminates = false }

    /// Other members.
    let gossip = spread ChangeCause.Gossip

    /// The caller, with records that all members know already.
    let known = { gossip with Disseminates = false }

    /// An Announce of a member whose identity cannot renew, or its Feed (R12.15).
    let announce = { gossip with ReadmitsForgotten = true }

/// The outcome of merging an update. Its flags share one word, because a processor stalls when it returns bytes that were
/// written one by one.
[<Struct; IsReadOnly; NoEquality; NoComparison>]
type internal Merged =
    {
        Flags: int
    }

    /// Whether the record changed.
    member merged.Changed: bool = merged.Flags &&& 1 <> 0

    /// Whether exactly the identity of the update is known and active now.
    member merged.IsActive: bool = merged.Flags &&& 2 <> 0

    /// Whether it answered a probe of ours (R18.4).
    member merged.HasAnswered: bool = merged.Flags &&& 4 <> 0

    /// Whether it was not taken, because it can displace no other member (R18.4).
    member merged.HasNoRoom: bool = merged.Flags &&& 8 <> 0

    /// Whether a tombstone rejected it (R12.7).
    member merged.IsBuried: bool = merged.Flags &&& 16 <> 0

    /// The table has a record of exactly the identity of the update.
    static member inline Known(changed: bool, isActive: bool, hasAnswered: bool) : Merged =
        {
            Flags =
                (if changed then 1 else 0)
                ||| (if isActive then 2 else 0)
                ||| (if hasAnswered then 4 else 0)
        }

    /// The update lost against another identity.
    static member Rejected: Merged = { Flags = 0 }

    /// The update lost against a tombstone.
    static member Buried: Merged = { Flags = 16 }

    /// The table is full.
    static member NoRoom: Merged = { Flags = 8 }
