namespace Swim.Simulation.Tests

open System
open Swim
open Swim.Core
open Swim.Simulation

/// An identity that is encoded as the default one. Members with an odd number can renew it, those with an
/// even number cannot: once declared Down they stay Down (R5.3), until an Announce re-admits them (R12.7).
[<Struct; CustomEquality; NoComparison>]
type MixedIdentity =
    {
        Inner: NodeIdentity
    }

    override identity.Equals other =
        match other with
        | :? MixedIdentity as other -> identity.Inner = other.Inner
        | _ -> false

    override identity.GetHashCode() = identity.Inner.GetHashCode()

    override identity.ToString() =
        let kind = if identity.Inner.Port % 2 = 1 then "" else "!"
        $"{identity.Inner}{kind}"

    interface IEquatable<MixedIdentity> with
        member identity.Equals other = identity.Inner = other.Inner

    interface IIdentity<MixedIdentity> with
        member identity.HasSameAddress other = identity.Inner.HasSameAddress other.Inner
        member identity.GetAddressHashCode() = identity.Inner.GetAddressHashCode()
        member identity.WinsAddressConflict other = identity.Inner.WinsAddressConflict other.Inner

        member identity.TryRenew(renewed: byref<MixedIdentity>) =
            let mutable next = Unchecked.defaultof<NodeIdentity>
            let canRenew = identity.Inner.Port % 2 = 1 && identity.Inner.TryRenew &next
            renewed <- { Inner = next }
            canRenew

/// The identities of the members of a case.
type Identities =
    /// `NodeIdentity`: all members can renew it.
    | Renewing
    /// `MixedIdentity`: every other member cannot renew it.
    | Mixed

[<RequireQualifiedAccess>]
module MixedIdentity =

    let private real = NodeIdentityCodec.Instance :> ICodec<NodeIdentity>

    let private mapHeader (change: 'From -> 'To) (header: PacketHeader<'From>) : PacketHeader<'To> =
        {
            Source = change header.Source
            SourceIncarnation = header.SourceIncarnation
            Destination = change header.Destination
            Kind = header.Kind
            Named = change header.Named
            ProbeNumber = header.ProbeNumber
            Health = header.Health
        }

    let private mapRecord (change: 'From -> 'To) (record: MemberRecord<'From>) : MemberRecord<'To> =
        { MemberRecord.create (change record.Identity) record.Incarnation record.Status with
            Accuser = if isNull record.Accuser then null else Accuser(change record.Accuser.Identity)
        }

    let private codec =
        { new ICodec<MixedIdentity> with
            member _.GetHeaderSize(header) =
                let inner = mapHeader _.Inner header
                real.GetHeaderSize &inner

            member _.EncodeHeader(header, destination) =
                let inner = mapHeader _.Inner header
                real.EncodeHeader(&inner, destination)

            member _.TryDecodeHeader(source, header, bytesRead) =
                let mutable inner = Unchecked.defaultof<PacketHeader<NodeIdentity>>
                let isGood = real.TryDecodeHeader(source, &inner, &bytesRead)
                header <- mapHeader (fun identity -> { Inner = identity }) inner
                isGood

            member _.GetMemberSize(record) =
                let inner = mapRecord _.Inner record
                real.GetMemberSize &inner

            member _.EncodeMember(record, destination) =
                let inner = mapRecord _.Inner record
                real.EncodeMember(&inner, destination)

            member _.TryDecodeMember(source, record, bytesRead) =
                let mutable inner = Unchecked.defaultof<MemberRecord<NodeIdentity>>
                let isGood = real.TryDecodeMember(source, &inner, &bytesRead)
                record <- mapRecord (fun identity -> { Inner = identity }) inner
                isGood
        }

    /// The scheme of clusters of such members.
    let scheme: IdentityScheme<MixedIdentity> =
        {
            Identity = fun node generation -> { Inner = IdentityScheme.node.Identity node generation }
            NodeOf = fun identity -> IdentityScheme.node.NodeOf identity.Inner
            GenerationOf = fun identity -> IdentityScheme.node.GenerationOf identity.Inner
            Codec = codec
        }
