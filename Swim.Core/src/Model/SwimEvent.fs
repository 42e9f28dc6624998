namespace Swim

open System
open System.Collections.Generic
open System.Runtime.CompilerServices

/// The cause of a membership event: why the record of a member, or the local member's own state, changed.
type ChangeCause =
    // R7.2
    /// A probe of the member failed.
    | Probe = 0uy
    // R3.4, R9.4
    /// The change came in a packet from another member, or in records that the application applied.
    | Gossip = 1uy
    // R2.2, R5.2, R13.3
    /// A member that was suspected or declared Down refuted that with a higher incarnation.
    | Refutation = 2uy
    // R7.5, R7.6
    /// A timer fired: a suspicion timed out, or the record of a Down member was removed.
    | Timer = 3uy
    // R6.1, R13.2
    /// A member left the cluster: either the local member on request, or another member that announced it.
    | Leave = 4uy
    // R2.3, R3.4, R5.3, R6.2, R6.3
    /// A different identity took over the address of a known member or of the local member.
    | IdentityChange = 5uy
    // R18.4
    /// The member table was full, so the record was replaced by that of another member.
    | Displacement = 6uy
    // R14.12
    /// The member did not answer, and its machine reported its port as closed. Only a member with fast crash
    /// detection raises this cause.
    | ClosedPort = 7uy

// R3.3
/// The kind of a membership event. The kinds up to `MemberForgotten` are about another member, those from
/// `Active` to `AddressConflict` about the local member, and `LinkImpaired` and `LinkRestored` about the link
/// to another member. `MetadataChanged` and `MemberRemoved` come only from the package Swim.Host. If several
/// kinds apply to one change, the first is reported.
type SwimEventKind =
    /// A member joined or came back: it is now Alive or Suspect, and was unknown, forgotten or Down before.
    | MemberUp = 0uy
    // R6.2, R18.4
    /// An active member failed or left, and is now Down. Also reported when its record is dropped, because
    /// the local member took its identity or another member replaced it in a full table.
    | MemberDown = 1uy
    /// A new identity took over a member's address, for example after a restart. The record stays active, or
    /// stays Down.
    | MemberRenamed = 2uy
    /// An Alive member became Suspect, because a probe of it failed.
    | MemberSuspected = 3uy
    /// A Suspect member refuted the suspicion and is Alive again.
    | MemberRefuted = 4uy
    /// A member's record changed in a way that no other kind covers: its incarnation rose, or the member was
    /// already Down when it became known.
    | MemberUpdated = 5uy
    // R7.6, R6.2, R18.4
    /// The record of a Down member was removed from the table, because it expired, the local member took its
    /// identity, or another member replaced it.
    | MemberForgotten = 6uy
    // R4.2, R12.2
    /// The local member became connected: it learned of its first active member, or an active member
    /// addressed its new identity.
    | Active = 7uy
    // R4.3
    /// The local member no longer knows any other active member.
    | Idle = 8uy
    // R4.4
    /// The local member stopped taking part, because it left or other members declared it Down. The event's
    /// cause says which.
    | Defunct = 9uy
    // R5.3, R6.3
    /// The local member continues under a new identity after it was declared Down.
    | Rejoined = 10uy
    // R5.2, R13.3
    /// The local member was suspected or declared Down, and raised its incarnation to refute that.
    | SelfRefuted = 11uy
    // R13.5
    /// Another process claims the local member's address. `Before` is the local member's record, and `After`
    /// is that of the other process. The local member waits before it renews its identity again.
    | AddressConflict = 12uy
    // R14.5
    /// A member answered several probes in a row only through other members, so the direct network link to it
    /// is faulty. The member's record did not change.
    | LinkImpaired = 13uy
    // R14.5
    /// A member whose link was impaired answered a probe directly again.
    | LinkRestored = 14uy
    // R17.1
    /// A member's metadata, such as its name and tags, changed or became known. Its record did not change.
    /// Only the host raises this event; the core delivers the metadata as a shared item.
    | MetadataChanged = 15uy
    // R23.1
    /// An operator removed a member that is Down, so that other members no longer wait for it. Its record did
    /// not change. Only the host raises this event.
    | MemberRemoved = 16uy

/// What few events have: two identities, or an accuser.
[<Sealed; AllowNullLiteral>]
type internal RareParts<'TIdentity>
    (before: 'TIdentity, accuserBefore: Accuser<'TIdentity>, accuserAfter: Accuser<'TIdentity>) =
    member _.Before = before
    member _.AccuserBefore = accuserBefore
    member _.AccuserAfter = accuserAfter

// R3.3
/// A membership event: a change of another member's record, or of the local member's own state. Every change
/// of a record causes exactly one event. Corresponds to foca's `Notification`.
[<Struct; IsReadOnly; CustomEquality; NoComparison>]
type SwimEvent<'TIdentity> =

    // Most events have one identity and no accuser. Two whole records would make each news cost twice as many bytes.
    val private identity: 'TIdentity
    val private rare: RareParts<'TIdentity>
    val private incarnationBefore: uint16
    val private incarnationAfter: uint16
    val private statusBefore: MemberStatus
    val private statusAfter: MemberStatus

    /// The kind of the change, such as `MemberUp` or `MemberDown`.
    val Kind: SwimEventKind

    /// The cause of the change.
    val Cause: ChangeCause

    /// Whether the member had a record before the change, so that `Before` is valid.
    val HasBefore: bool

    /// Whether the member has a record after the change, so that `After` is valid. It is false if the record
    /// was removed.
    val HasAfter: bool

    /// `isRenamed` tells whether there are two records with different identities.
    internal new
        (
            kind: SwimEventKind,
            cause: ChangeCause,
            hasBefore: bool,
            hasAfter: bool,
            isRenamed: bool,
            before: inref<MemberRecord<'TIdentity>>,
            after: inref<MemberRecord<'TIdentity>>
        ) =
        let accuserBefore = if hasBefore then before.Accuser else null
        let accuserAfter = if hasAfter then after.Accuser else null

        {
            identity = (if hasAfter then after.Identity else before.Identity)
            rare =
                (if isRenamed || not (isNull accuserBefore && isNull accuserAfter) then
                     RareParts(before.Identity, accuserBefore, accuserAfter)
                 else
                     null)
            incarnationBefore = (if hasBefore then before.Incarnation else 0us)
            incarnationAfter = (if hasAfter then after.Incarnation else 0us)
            statusBefore = (if hasBefore then before.Status else MemberStatus.Alive)
            statusAfter = (if hasAfter then after.Status else MemberStatus.Alive)
            Kind = kind
            Cause = cause
            HasBefore = hasBefore
            HasAfter = hasAfter
        }

    /// Creates an event from its parts. The record before or after the change is ignored if its flag says
    /// that there is none.
    new
        (
            kind: SwimEventKind,
            cause: ChangeCause,
            hasBefore: bool,
            hasAfter: bool,
            before: inref<MemberRecord<'TIdentity>>,
            after: inref<MemberRecord<'TIdentity>>
        ) =
        let isRenamed =
            hasBefore
            && hasAfter
            && not (EqualityComparer<'TIdentity>.Default.Equals(before.Identity, after.Identity))

        SwimEvent<'TIdentity>(kind, cause, hasBefore, hasAfter, isRenamed, &before, &after)

    /// The member's record before the change, or the default value if there was none. In an event about the
    /// local member, this is its own record.
    member event.Before: MemberRecord<'TIdentity> =
        if event.HasBefore then
            {
                Identity = (if isNull event.rare then event.identity else event.rare.Before)
                Incarnation = event.incarnationBefore
                Status = event.statusBefore
                Accuser = if isNull event.rare then null else event.rare.AccuserBefore
            }
        else
            Unchecked.defaultof<_>

    /// The member's record after the change, or the default value if there is none. In an event about the
    /// local member, this is its own record.
    member event.After: MemberRecord<'TIdentity> =
        if event.HasAfter then
            {
                Identity = event.identity
                Incarnation = event.incarnationAfter
                Status = event.statusAfter
                Accuser = if isNull event.rare then null else event.rare.AccuserAfter
            }
        else
            Unchecked.defaultof<_>

    /// The identity of the member that the event is about. If a record exists after the change, this is the
    /// identity in that record.
    member event.Identity: 'TIdentity = event.identity

    /// Whether the event reports a change of another member's record.
    member event.IsAboutMember = event.Kind < SwimEventKind.Active

    // R14.5
    /// Whether the event is about the network link between the local member and another one.
    member event.IsAboutLink =
        event.Kind = SwimEventKind.LinkImpaired || event.Kind = SwimEventKind.LinkRestored

    /// Returns the kind and the identity as text, for logs.
    override event.ToString() = String.Concat(event.Kind.ToString(), " ", event.Identity)

    /// Whether the two events are equal in every part.
    member event.Equals(other: SwimEvent<'TIdentity>) : bool =
        event.Kind = other.Kind
        && event.Cause = other.Cause
        && event.HasBefore = other.HasBefore
        && event.HasAfter = other.HasAfter
        && EqualityComparer<MemberRecord<'TIdentity>>.Default.Equals(event.Before, other.Before)
        && EqualityComparer<MemberRecord<'TIdentity>>.Default.Equals(event.After, other.After)

    /// Whether the other object is an event that is equal in every part.
    override event.Equals(other: obj) =
        match other with
        | :? SwimEvent<'TIdentity> as other -> event.Equals other
        | _ -> false

    /// Returns a hash code of the event's kind, cause and records.
    override event.GetHashCode() = HashCode.Combine(event.Kind, event.Cause, event.Before, event.After)

    interface IEquatable<SwimEvent<'TIdentity>> with
        member event.Equals other = event.Equals other

    /// Whether the two events are equal in every part.
    static member op_Equality(left: SwimEvent<'TIdentity>, right: SwimEvent<'TIdentity>) : bool =
        left.Equals right

    /// Whether the two events differ in a part.
    static member op_Inequality(left: SwimEvent<'TIdentity>, right: SwimEvent<'TIdentity>) : bool =
        not (left.Equals right)

namespace Swim.Core

open Swim

/// Making a `SwimEvent`.
[<RequireQualifiedAccess>]
module internal SwimEvent =

    let inline private kindOf (isSame: bool) (before: MemberStatus) (after: MemberStatus) =
        match before, after with
        | MemberStatus.Down, MemberStatus.Down ->
            if isSame then SwimEventKind.MemberUpdated else SwimEventKind.MemberRenamed
        | MemberStatus.Down, _ -> SwimEventKind.MemberUp
        | _, MemberStatus.Down -> SwimEventKind.MemberDown
        | _ when not isSame -> SwimEventKind.MemberRenamed
        | MemberStatus.Alive, MemberStatus.Suspect -> SwimEventKind.MemberSuspected
        | MemberStatus.Suspect, MemberStatus.Alive -> SwimEventKind.MemberRefuted
        | _ -> SwimEventKind.MemberUpdated

    let private both
        kind
        (before: inref<MemberRecord<'Id>>)
        (after: inref<MemberRecord<'Id>>)
        cause
        : SwimEvent<'Id> =
        SwimEvent(kind, cause, true, true, &before, &after)

    // R13.2: what others say of one that left comes from itself.
    let private causeOf (after: inref<MemberRecord<'Id>>) cause =
        if after.HasLeft && cause = ChangeCause.Gossip then ChangeCause.Leave else cause

    /// A member became known.
    let added (after: MemberRecord<'Id>) (cause: ChangeCause) : SwimEvent<'Id> =
        let kind = if after.IsActive then SwimEventKind.MemberUp else SwimEventKind.MemberUpdated
        SwimEvent(kind, causeOf &after cause, false, true, &after, &after)

    /// Another identity took the place of a record.
    let renamed (before: inref<MemberRecord<'Id>>) (after: inref<MemberRecord<'Id>>) : SwimEvent<'Id> =
        SwimEvent(
            kindOf false before.Status after.Status,
            ChangeCause.IdentityChange,
            true,
            true,
            true,
            &before,
            &after
        )

    /// A record took the place of an older one of the same identity.
    let revise
        (before: inref<MemberRecord<'Id>>)
        (after: inref<MemberRecord<'Id>>)
        (cause: ChangeCause)
        : SwimEvent<'Id> =
        let isRefuted = after.Status = MemberStatus.Alive && before.Status <> MemberStatus.Alive
        let cause = if isRefuted then ChangeCause.Refutation else causeOf &after cause
        SwimEvent(kindOf true before.Status after.Status, cause, true, true, false, &before, &after)

    /// A record was dropped: an active one counts as down, a Down one as forgotten.
    let removed (before: MemberRecord<'Id>) (cause: ChangeCause) : SwimEvent<'Id> =
        let kind =
            if before.IsActive then
                SwimEventKind.MemberDown
            else
                SwimEventKind.MemberForgotten

        SwimEvent(kind, cause, true, false, &before, &before)

    /// Something about the link to the member with this record (R14.5).
    let link kind (record: MemberRecord<'Id>) : SwimEvent<'Id> = both kind &record &record ChangeCause.Probe

    /// Something about this member itself.
    let own
        kind
        (before: MemberRecord<'Id>)
        (after: MemberRecord<'Id>)
        (cause: ChangeCause)
        : SwimEvent<'Id> =
        both kind &before &after cause
