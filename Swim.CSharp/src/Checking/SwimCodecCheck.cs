using Swim.Core;

namespace Swim;

/// <summary>
/// Tests an <see cref="ICodec{TIdentity}"/> of your own. A codec that loses a field causes no error in a running cluster, but false
/// suspicions or slow detection, so call this in a unit test.
/// </summary>
public static class SwimCodecCheck
{
    private static readonly ushort[] Incarnations = [0, 1, 256, 65_534, 65_535];
    private static readonly uint[] ProbeNumbers = [1, 256, 65_536, uint.MaxValue];

    /// <summary>
    /// Writes and reads headers of each kind and records of each status, with the extreme values of each field. Returns one sentence for each
    /// field that the codec loses, and for each other rule of <see cref="ICodec{TIdentity}"/> that it breaks.
    /// </summary>
    /// <remarks>The check is for Swim's own wire protocol. The codecs of foca's protocol lack some fields on purpose.</remarks>
    /// <param name="codec">The codec.</param>
    /// <param name="identities">At least two different identities. Include your shortest and your longest.</param>
    /// <typeparam name="TIdentity">The type of the members' identities.</typeparam>
    /// <returns>The faults; empty if the codec has none.</returns>
    /// <exception cref="ArgumentException">There are fewer than two different identities, or one is null.</exception>
    public static IReadOnlyList<string> FindFaults<TIdentity>(
        ICodec<TIdentity> codec,
        params IEnumerable<TIdentity> identities
    )
    {
        ArgumentNullException.ThrowIfNull(codec);
        ArgumentNullException.ThrowIfNull(identities);
        TIdentity[] all = [.. identities.Distinct()];

        if (all.Length < 2 || all.Any(identity => identity is null))
        {
            throw new ArgumentException(
                "Give at least two different identities that are not null, so that the check can tell the fields apart.",
                nameof(identities)
            );
        }

        var headers = HeaderTrip(codec);
        var records = RecordTrip(codec);
        var faults = HeadersOf(all)
            .SelectMany(headers.FaultsOf)
            .Concat(RecordsOf(all).SelectMany(records.FaultsOf));
        return [.. faults.DistinctBy(fault => fault.Subject).Select(fault => fault.Text)];
    }

    private static RoundTrip<PacketHeader<TIdentity>> HeaderTrip<TIdentity>(ICodec<TIdentity> codec) =>
        new(
            "PacketHeader",
            header => codec.GetHeaderSize(header),
            (header, destination) => codec.EncodeHeader(header, destination),
            codec.TryDecodeHeader,
            [
                ("Kind", header => header.Kind),
                ("Source", header => header.Source),
                ("SourceIncarnation", header => header.SourceIncarnation),
                ("Destination", header => header.Destination),
                ("Named", header => header.NamesMember ? header.Named : null),
                ("ProbeNumber", header => header.ProbeNumber),
                ("Health", header => header.Health),
            ]
        );

    private static RoundTrip<MemberRecord<TIdentity>> RecordTrip<TIdentity>(ICodec<TIdentity> codec) =>
        new(
            "MemberRecord",
            record => codec.GetMemberSize(record),
            (record, destination) => codec.EncodeMember(record, destination),
            codec.TryDecodeMember,
            [
                ("Identity", record => record.Identity),
                ("Incarnation", record => record.Incarnation),
                ("Status", record => record.Status),
                ("Accuser", record => record.Accuser),
            ]
        );

    private static IEnumerable<PacketHeader<TIdentity>> HeadersOf<TIdentity>(TIdentity[] all) =>
        from first in Enumerable.Range(0, all.Length)
        from kind in Enum.GetValues<MessageKind>()
        let shape = new PacketHeader<TIdentity>(
            all[first],
            0,
            all[(first + 1) % all.Length],
            kind,
            default!,
            0,
            0
        )
        from incarnation in Incarnations
        from number in shape.HasProbeNumber ? ProbeNumbers : [0]
        from health in shape.HasHealth ? (byte[])[0, 1, 7] : [0]
        from named in shape.NamesMember ? all : [default!]
        select new PacketHeader<TIdentity>(
            shape.Source,
            incarnation,
            shape.Destination,
            kind,
            named,
            number,
            health
        );

    private static IEnumerable<MemberRecord<TIdentity>> RecordsOf<TIdentity>(TIdentity[] all) =>
        from first in Enumerable.Range(0, all.Length)
        from incarnation in Incarnations
        from record in (MemberRecord<TIdentity>[])
            [
                MemberRecord.alive(all[first], incarnation),
                MemberRecord.suspect(all[first], incarnation),
                MemberRecord.accused(all[first], incarnation, all[(first + 1) % all.Length]),
                MemberRecord.down(all[first], incarnation),
            ]
        select record;
}
