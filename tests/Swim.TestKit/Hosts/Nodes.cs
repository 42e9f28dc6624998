using System.Net;

namespace Swim.TestKit;

/// <summary>Short ways to write identities, records and headers. Linked into suites, as the kit knows no type of ours.</summary>
internal static class Nodes
{
    /// <summary>Quick, and no member is declared Down because the machine is busy.</summary>
    public static SwimConfig Patient { get; } =
        SwimConfig.Local() with
        {
            SuspectToDownAfter = TimeSpan.FromMinutes(10),
            AccountableAccusers = false,
        };

    /// <summary>The member at 10.0.x.x:7946 with that number.</summary>
    public static NodeIdentity At(int number, ulong generation = 1) =>
        new(new IPEndPoint(new IPAddress([10, 0, (byte)(number >> 8), (byte)number]), 7946), generation);

    public static MemberRecord<T> Alive<T>(T identity, ushort incarnation = 0) =>
        new(identity, incarnation, MemberStatus.Alive, null);

    public static MemberRecord<T> Suspect<T>(T identity, ushort incarnation = 0) =>
        new(identity, incarnation, MemberStatus.Suspect, null);

    public static MemberRecord<T> Down<T>(T identity, ushort incarnation = 0) =>
        new(identity, incarnation, MemberStatus.Down, null);

    /// <summary>A member that left (R13.2).</summary>
    public static MemberRecord<T> Left<T>(T identity) => Down(identity, ushort.MaxValue);

    /// <summary>The Alive records of the members with the numbers from <paramref name="first"/> on.</summary>
    public static MemberRecord<NodeIdentity>[] Crowd(int first, int count) =>
        [.. Enumerable.Range(first, count).Select(number => Alive(At(number)))];

    public static PacketHeader<T> Header<T>(
        MessageKind kind,
        T from,
        T to,
        uint probeNumber = 0,
        T? named = default,
        ushort incarnation = 0
    ) => new(from, incarnation, to, kind, named!, probeNumber, 0);

    /// <summary>The identity that prints like that: an endpoint, a hash sign and a generation.</summary>
    public static NodeIdentity Parse(string text) =>
        new(IPEndPoint.Parse(text.Split('#')[0]), ulong.Parse(text.Split('#')[1]));
}
