using System.Net;
using Swim;

namespace CustomTransport;

/// <summary>The identity of a process: its address, the time at which it started, and its zone.</summary>
internal sealed record Peer(IPEndPoint Address, long Generation, string Zone) : IIdentity<Peer>
{
    public static SwimIdentityCodec<Peer> Codec { get; } =
        new(
            (writer, peer) =>
            {
                writer.Write(peer.Address.ToString());
                writer.Write(peer.Generation);
                writer.Write(peer.Zone);
            },
            reader => new Peer(IPEndPoint.Parse(reader.ReadString()), reader.ReadInt64(), reader.ReadString())
        );

    /// <summary>Stands for whichever process runs at an address. An announcement needs no more.</summary>
    public static Peer At(IPEndPoint address) => new(address, 0, "");

    public bool HasSameAddress(Peer other) => Address.Equals(other.Address);

    // The hash must be the same in all processes, which that of an IPEndPoint is not.
    public int GetAddressHashCode() =>
        Address.Address.GetAddressBytes().Aggregate(Address.Port, (hash, part) => (hash * 31) + part);

    // Exactly one of two different identities must win, even if they have the same generation.
    public bool WinsAddressConflict(Peer other) =>
        Generation == other.Generation
            ? string.CompareOrdinal(Zone, other.Zone) > 0
            : Generation > other.Generation;

    public bool TryRenew(out Peer renewed)
    {
        renewed = this with { Generation = Generation + 1 };
        return Generation < long.MaxValue;
    }

    // Lets a process join although its clock is behind that of its predecessor.
    public bool TryRenewAbove(Peer rival, out Peer renewed) =>
        (this with { Generation = rival.Generation }).TryRenew(out renewed);

    public override string ToString() => $"{Address}#{Generation} in {Zone}";
}
