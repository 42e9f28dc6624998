using System.Buffers.Binary;

namespace Swim;

/// <summary>Writes and reads the identities within a <see cref="RecordLayout{TIdentity, TBytes}"/>.</summary>
internal interface IIdentityBytes<TIdentity>
{
    int SizeOf(TIdentity identity);

    /// <summary>Writes an identity, and returns the number of bytes written.</summary>
    int Write(TIdentity identity, Span<byte> destination);

    /// <summary>Reads an identity at a position, and advances the position past the identity.</summary>
    bool TryRead(ReadOnlySpan<byte> source, ref int at, out TIdentity identity);
}

/// <summary>
/// The layout of headers and member records that the library's codecs share. The methods are those of <see cref="ICodec{TIdentity}"/>. The
/// writer of identities is a struct, so that the runtime compiles the layout for each codec without an indirect call.
/// </summary>
internal readonly struct RecordLayout<TIdentity, TBytes>(TBytes identities)
    where TBytes : struct, IIdentityBytes<TIdentity>
{
    // Message kind and source incarnation.
    private const int HeaderOverhead = 1 + 2;
    private const int ProbeNumberSize = 4;

    // Incarnation and status.
    private const int MemberOverhead = 2 + 1;

    // The status of a Suspect record that is followed by its accuser.
    private const byte AccusedStatus = 3;

    // The local health is in the bits above the kind.
    private const int HealthShift = 5;
    private const byte KindBits = (1 << HealthShift) - 1;

    public int GetHeaderSize(in PacketHeader<TIdentity> header)
    {
        var size = HeaderOverhead + identities.SizeOf(header.Source) + identities.SizeOf(header.Destination);

        if (header.NamesMember)
        {
            size += identities.SizeOf(header.Named);
        }

        return header.HasProbeNumber ? size + ProbeNumberSize : size;
    }

    public void EncodeHeader(in PacketHeader<TIdentity> header, Span<byte> destination)
    {
        destination[0] = (byte)((byte)header.Kind | (header.Health << HealthShift));
        BinaryPrimitives.WriteUInt16BigEndian(destination[1..], header.SourceIncarnation);
        var at = HeaderOverhead;
        at += identities.Write(header.Source, destination[at..]);
        at += identities.Write(header.Destination, destination[at..]);

        if (header.NamesMember)
        {
            at += identities.Write(header.Named, destination[at..]);
        }

        if (header.HasProbeNumber)
        {
            BinaryPrimitives.WriteUInt32BigEndian(destination[at..], header.ProbeNumber);
        }
    }

    public bool TryDecodeHeader(
        ReadOnlySpan<byte> source,
        out PacketHeader<TIdentity> header,
        out int bytesRead
    )
    {
        header = default;
        bytesRead = 0;

        if (source.Length < HeaderOverhead)
        {
            return false;
        }

        var kind = (MessageKind)(source[0] & KindBits);
        var health = (byte)(source[0] >> HealthShift);

        if (
            kind > MessageKind.ItemRequest
            || (health > 0 && kind is not (MessageKind.Ack or MessageKind.Nack))
        )
        {
            return false;
        }

        var incarnation = BinaryPrimitives.ReadUInt16BigEndian(source[1..]);
        var at = HeaderOverhead;
        TIdentity named = default!;
        uint probeNumber = 0;

        if (
            !identities.TryRead(source, ref at, out var from)
            || !identities.TryRead(source, ref at, out var to)
            || (
                kind is >= MessageKind.PingReq and <= MessageKind.ForwardedAck
                && !identities.TryRead(source, ref at, out named)
            )
        )
        {
            return false;
        }

        if (kind is <= MessageKind.ForwardedAck or MessageKind.Nack)
        {
            if (!BinaryPrimitives.TryReadUInt32BigEndian(source[at..], out probeNumber))
            {
                return false;
            }

            at += ProbeNumberSize;
        }

        header = new PacketHeader<TIdentity>(from, incarnation, to, kind, named, probeNumber, health);
        bytesRead = at;
        return true;
    }

    public int GetMemberSize(in MemberRecord<TIdentity> member) =>
        identities.SizeOf(member.Identity)
        + MemberOverhead
        + (member.Accuser is { } accuser ? identities.SizeOf(accuser.Identity) : 0);

    public void EncodeMember(in MemberRecord<TIdentity> member, Span<byte> destination)
    {
        var at = identities.Write(member.Identity, destination);
        BinaryPrimitives.WriteUInt16BigEndian(destination[at..], member.Incarnation);
        destination[at + 2] = (byte)member.Status;

        if (member.Accuser is { } accuser)
        {
            destination[at + 2] = AccusedStatus;
            identities.Write(accuser.Identity, destination[(at + MemberOverhead)..]);
        }
    }

    public bool TryDecodeMember(
        ReadOnlySpan<byte> source,
        out MemberRecord<TIdentity> member,
        out int bytesRead
    )
    {
        member = default;
        bytesRead = 0;
        var at = 0;

        if (!identities.TryRead(source, ref at, out var identity) || source.Length - at < MemberOverhead)
        {
            return false;
        }

        var incarnation = BinaryPrimitives.ReadUInt16BigEndian(source[at..]);
        var status = source[at + 2];

        at += MemberOverhead;

        if (status <= (byte)MemberStatus.Down)
        {
            member = new MemberRecord<TIdentity>(identity, incarnation, (MemberStatus)status, null);
        }
        else if (status == AccusedStatus && identities.TryRead(source, ref at, out var accuser))
        {
            member = new MemberRecord<TIdentity>(
                identity,
                incarnation,
                MemberStatus.Suspect,
                new Accuser<TIdentity>(accuser)
            );
        }
        else
        {
            return false;
        }

        bytesRead = at;
        return true;
    }
}
