namespace Swim

open System
open System.Collections.Generic
open System.Runtime.CompilerServices

// R2.1
/// The status of a member, as another member sees it. Alive and Suspect members are called active.
type MemberStatus =
    /// The member takes part in the cluster and is not under suspicion.
    | Alive = 0uy
    // R7.5
    /// A probe of the member failed. The member still counts as active, and is declared Down unless it
    /// refutes the suspicion before the timeout.
    | Suspect = 1uy
    // R13.3
    /// The member crashed, left, or was declared Down. Unless it left or `SwimConfig.DownIsFinal` is set, it
    /// can refute this and become Alive again.
    | Down = 2uy

// R14.2
/// Identifies the member that raised a suspicion after one of its own probes failed.
[<Sealed; AllowNullLiteral>]
type Accuser<'TIdentity>
    /// Creates an accuser from the identity of the member that raised the suspicion.
    (identity: 'TIdentity) =

    /// The identity of the member that raised the suspicion.
    member _.Identity = identity

    /// Whether the other object is an `Accuser` with an equal identity.
    override _.Equals(other: obj) =
        match other with
        | :? Accuser<'TIdentity> as other -> Object.Equals(box identity, box other.Identity)
        | _ -> false

    /// Returns a hash code of the accuser's identity.
    override _.GetHashCode() = HashCode.Combine identity

    /// Returns the accuser's identity as text.
    override _.ToString() = String.Concat(box identity, "")

// R2.1
// The setters of CLIMutable are for generated JSON readers, which ignore the constructor of a struct and would read only default values.
/// An entry of the membership table: the identity, status and incarnation of one member, as another member
/// knows them. Members spread changes by sending each other these records. Corresponds to foca's `Member`.
[<Struct; IsReadOnly; CLIMutable; NoComparison>]
type MemberRecord<'TIdentity> =
    {
        /// The identity of the member that the record describes.
        Identity: 'TIdentity
        // R13.2, R12.8
        /// The version of the record, from 0 to 65,534, which the member raises to refute a suspicion. A Down
        /// record holds the incarnation at which the member was declared Down, or 65,535 if it left. With
        /// `SwimConfig.DownIsFinal`, the range is 0 to 65,535 and every Down record holds 0.
        Incarnation: uint16
        /// Whether the member is Alive, Suspect or Down, in the view of the member that holds the record.
        Status: MemberStatus
        // R14.2
        /// The member that raised the suspicion, or null if the record is not Suspect or the cluster does not
        /// confirm suspicions. The accuser does not affect which of two records is newer.
        Accuser: Accuser<'TIdentity>
    }

    /// Whether the member is Alive or Suspect, and so still counts as part of the cluster.
    member record.IsActive = record.Status < MemberStatus.Down

    // R13.2
    /// Whether the member left the cluster or continued under another identity, so that this identity will
    /// not return. Always false with `SwimConfig.DownIsFinal`, where a member that left looks like one that
    /// crashed.
    member record.HasLeft = record.Status = MemberStatus.Down && record.Incarnation = UInt16.MaxValue

    /// Returns the identity, status and incarnation as text, for logs.
    override record.ToString() =
        if record.HasLeft then
            String.Concat(record.Identity, " left")
        else
            let accused = if isNull record.Accuser then "" else " by " + record.Accuser.ToString()

            String.Concat(
                String.Concat(record.Identity, " ", record.Status),
                String.Concat(" at ", record.Incarnation),
                accused
            )

    /// Whether the two records are equal in every field.
    static member op_Equality(left: MemberRecord<'TIdentity>, right: MemberRecord<'TIdentity>) : bool =
        EqualityComparer<MemberRecord<'TIdentity>>.Default.Equals(left, right)

    /// Whether the two records differ in a field.
    static member op_Inequality(left: MemberRecord<'TIdentity>, right: MemberRecord<'TIdentity>) : bool =
        not (EqualityComparer<MemberRecord<'TIdentity>>.Default.Equals(left, right))

namespace Swim.Core

open Swim

// R2.2, R12.8, R13.1
/// Functions that create and compare member records. Their parameter `downIsFinal` takes the value of
/// `SwimConfig.DownIsFinal`, which affects which of two records is newer.
[<RequireQualifiedAccess>]
module MemberRecord =

    // R13.2
    /// The highest incarnation that a record can hold. Unless `SwimConfig.DownIsFinal` is set, it is reserved
    /// for members that left.
    [<Literal>]
    let Highest = 65535us

    // R12.9, R13.2
    /// Returns the highest incarnation that an active member can have. A member cannot refute a suspicion at
    /// this incarnation.
    let lastIncarnation (downIsFinal: bool) : uint16 = if downIsFinal then Highest else Highest - 1us

    // R12.8, R13.2
    /// Returns a record in the normalized form that the protocol stores. If `downIsFinal` is true, a Down
    /// record gets incarnation 0. Otherwise an active record gets at most 65,534, because 65,535 marks a
    /// member that left.
    let normal (downIsFinal: bool) (record: MemberRecord<'Id>) : MemberRecord<'Id> =
        if downIsFinal then
            if record.IsActive || record.Incarnation = 0us then
                record
            else
                { record with Incarnation = 0us }
        elif record.IsActive && record.Incarnation = Highest then
            { record with Incarnation = Highest - 1us }
        else
            record

    /// Creates a member record with this identity, incarnation and status, and no accuser.
    let create (identity: 'Id) (incarnation: uint16) (status: MemberStatus) : MemberRecord<'Id> =
        {
            Identity = identity
            Incarnation = incarnation
            Status = status
            Accuser = null
        }

    /// Creates a record that says that a member is Alive at this incarnation.
    let alive (identity: 'Id) (incarnation: uint16) : MemberRecord<'Id> =
        create identity incarnation MemberStatus.Alive

    /// Creates a record that says that a member is Suspect at this incarnation, without naming an accuser.
    let suspect (identity: 'Id) (incarnation: uint16) : MemberRecord<'Id> =
        create identity incarnation MemberStatus.Suspect

    // R14.2
    /// Creates a record that says that a member is Suspect, and names the member that raised the suspicion.
    let accused (identity: 'Id) (incarnation: uint16) (accuser: 'Id) : MemberRecord<'Id> =
        { suspect identity incarnation with Accuser = Accuser accuser }

    /// Creates a record that says that a member was declared Down at this incarnation.
    let down (identity: 'Id) (incarnation: uint16) : MemberRecord<'Id> =
        create identity incarnation MemberStatus.Down

    // R13.2
    /// Creates the record of a member that left the cluster: Down at the highest incarnation.
    let left (identity: 'Id) : MemberRecord<'Id> = down identity Highest

    /// Whether a status is Alive or Suspect, so that the member counts as part of the cluster.
    let isActiveStatus (status: MemberStatus) : bool = status < MemberStatus.Down

    // R2.1
    /// Whether a record is Alive or Suspect, so that its member counts as part of the cluster.
    let isActive (record: MemberRecord<'Id>) : bool = isActiveStatus record.Status

    /// R2.2, R13.1: whether `update` replaces a record of the same identity with this incarnation and status.
    let inline internal isSurpassed
        (downIsFinal: bool)
        (incarnation: uint16)
        (status: MemberStatus)
        (update: inref<MemberRecord<'Id>>)
        : bool =
        if not downIsFinal then
            update.Incarnation > incarnation
            || (update.Incarnation = incarnation && update.Status > status)
        else
            match status, update.Status with
            | MemberStatus.Down, _ -> false
            | _, MemberStatus.Down -> true
            | MemberStatus.Alive, MemberStatus.Suspect -> update.Incarnation >= incarnation
            | _ -> update.Incarnation > incarnation

    // R2.2, R13.1
    /// Whether the record `update` is newer than `known` and so replaces it. Both must be about the same
    /// identity.
    let supersedes (downIsFinal: bool) (known: MemberRecord<'Id>) (update: MemberRecord<'Id>) : bool =
        isSurpassed downIsFinal known.Incarnation known.Status &update
