namespace Swim.Foca.Tests;

/// <summary>Reads packets that were damaged on their way.</summary>
internal sealed class Damage<TIdentity>(WireProtocol<TIdentity> protocol)
    where TIdentity : IIdentity<TIdentity>
{
    // A format reuses its memory for the next packet that it reads.
    private readonly IPacketFormat<TIdentity> _first = protocol.CreateFormat();
    private readonly IPacketFormat<TIdentity> _second = protocol.CreateFormat();
    private readonly byte[] _written = new byte[65_507];

    /// <summary>
    /// Whether a packet is refused, or written again as it was. Where damage made a number longer than it needs to be, it becomes shorter again.
    /// </summary>
    public bool IsHarmless(ReadOnlySpan<byte> damaged)
    {
        if (_first.Decode(damaged, PacketChannel.Datagram, out var packet) != SwimError.None)
        {
            return true;
        }

        if (!_first.TryEncode(packet, _written, out var length))
        {
            return false;
        }

        // One that ended with its header gets a count of updates.
        var headerSize = protocol.Codec.GetHeaderSize(packet.Header);
        var isHeader = protocol.Codec.TryDecodeHeader(damaged, out _, out var read) && read == damaged.Length;
        var written = _written.AsSpan(0, isHeader ? headerSize : length);

        return written.Length == damaged.Length
            ? written.SequenceEqual(damaged)
            : written.Length < damaged.Length
                && _second.Decode(written, PacketChannel.Datagram, out var again) == SwimError.None
                && IsSame(packet, again);
    }

    private static bool IsSame(in Packet<TIdentity> one, in Packet<TIdentity> other) =>
        IsSame(one.Header, other.Header)
        && one.Updates.SequenceEqual(other.Updates)
        && one.Broadcasts.Select(item => Convert.ToHexString(item.Span))
            .SequenceEqual(other.Broadcasts.Select(item => Convert.ToHexString(item.Span)));

    private static bool IsSame(in PacketHeader<TIdentity> one, in PacketHeader<TIdentity> other) =>
        one.Kind == other.Kind
        && one.Source.Equals(other.Source)
        && one.SourceIncarnation == other.SourceIncarnation
        && one.Destination.Equals(other.Destination)
        && EqualityComparer<TIdentity>.Default.Equals(one.Named, other.Named)
        && (byte)one.ProbeNumber == (byte)other.ProbeNumber;
}
