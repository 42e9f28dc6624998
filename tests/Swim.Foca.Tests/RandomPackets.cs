namespace Swim.Foca.Tests;

/// <summary>Packets that a member could send, drawn at random.</summary>
internal static class RandomPackets
{
    // Around the places where numbers get another length.
    private static readonly ulong[] Numbers =
    [
        0,
        1,
        127,
        128,
        250,
        251,
        252,
        253,
        254,
        255,
        256,
        16_383,
        16_384,
        ushort.MaxValue,
        65_536,
        uint.MaxValue,
        1UL << 32,
        1UL << 63,
        ulong.MaxValue,
    ];

    public static Packet<TIdentity> Next<TIdentity>(Random random, Func<Random, TIdentity> identity)
        where TIdentity : IEquatable<TIdentity>
    {
        var kind = (MessageKind)random.Next((int)MessageKind.TurnUndead + 1);
        var header = new PacketHeader<TIdentity>(
            identity(random),
            (ushort)Number(random),
            identity(random),
            kind,
            kind is >= MessageKind.PingReq and <= MessageKind.ForwardedAck ? identity(random) : default!,
            kind <= MessageKind.ForwardedAck ? (uint)random.Next(256) : 0,
            0
        );
        var hasTail = kind is not (MessageKind.Announce or MessageKind.TurnUndead);
        var updates = new MemberRecord<TIdentity>[
            hasTail && kind != MessageKind.Broadcast ? random.Next(4) : 0
        ];

        foreach (ref var update in updates.AsSpan())
        {
            update = new MemberRecord<TIdentity>(
                identity(random),
                (ushort)Number(random),
                (MemberStatus)random.Next(3),
                null
            );
        }

        var items = new ReadOnlyMemory<byte>[hasTail ? random.Next(3) : 0];

        foreach (ref var item in items.AsSpan())
        {
            var bytes = new byte[random.Next(1, 40)];
            random.NextBytes(bytes);
            item = bytes;
        }

        return Packet.create(header, updates, items);
    }

    public static ulong Number(Random random) =>
        random.Next(2) == 0 ? Numbers[random.Next(Numbers.Length)] : (ulong)random.NextInt64();

    public static FocaIdentity Identity(Random random)
    {
        var octets = new byte[random.Next(2) == 0 ? 4 : 16];
        random.NextBytes(octets);
        var address = random.Next(8) switch
        {
            0 => IPAddress.Any,
            1 => IPAddress.IPv6Any,
            2 => new IPAddress(octets[..4]).MapToIPv6(),
            _ => new IPAddress(octets),
        };
        return new FocaIdentity(
            new IPEndPoint(address, Math.Max(1, (int)(ushort)Number(random))),
            Number(random)
        );
    }

    public static Nickname Nickname(Random random) =>
        new(new string((char)random.Next('a', 'z'), random.Next(1, 20)), (uint)Number(random));

    public static FocaIPv4Identity SmallIdentity(Random random)
    {
        var octets = new byte[4];
        random.NextBytes(octets);
        return new FocaIPv4Identity(
            new IPEndPoint(new IPAddress(octets), (ushort)Number(random)),
            (ushort)Number(random)
        );
    }

    public static NodeIdentity NodeIdentity(Random random)
    {
        var octets = new byte[random.Next(2) == 0 ? 4 : 16];
        random.NextBytes(octets);
        octets[0] |= 1;
        return new NodeIdentity(
            new IPEndPoint(new IPAddress(octets), Math.Max(1, (int)(ushort)Number(random))),
            Number(random)
        );
    }
}
