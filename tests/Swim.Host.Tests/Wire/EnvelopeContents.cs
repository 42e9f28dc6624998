namespace Swim.Host.Tests;

/// <summary>What members write into envelopes: packets, hellos and states of keys, all valid and random.</summary>
internal sealed class EnvelopeContents(GuardedPeer sender, GuardedPeer receiver)
{
    // Drawing a key takes longer than all else.
    private static readonly SwimKey[] Keys = [.. Enumerable.Range(0, 16).Select(_ => SwimKey.Create())];

    public byte[] Next(Random random, byte envelopeKind) =>
        envelopeKind switch
        {
            Envelope.HelloKind => Hello(random),
            Envelope.KeysKind => State(random),
            _ => Packet(random),
        };

    private byte[] Packet(Random random)
    {
        var kind = (MessageKind)random.Next((int)MessageKind.Nack + 1);
        var count = kind is MessageKind.Announce or > MessageKind.Gossip ? 0 : random.Next(4);
        var header = Header(
            kind,
            sender.Identity,
            receiver.Identity,
            (ushort)random.Next(),
            Member(random),
            (ushort)random.Next(3)
        );
        var updates = Enumerable
            .Range(0, count)
            .Select(_ => new MemberRecord<NodeIdentity>(
                Member(random),
                (ushort)random.Next(),
                (MemberStatus)random.Next(3),
                null
            ));
        return RawPacket.Encode(header, [.. updates])[(RawPacket.Tag.Length + PacketFrame.Size)..];
    }

    /// <summary>An answer to what the receiver sent just now.</summary>
    private byte[] Hello(Random random)
    {
        var answered = Envelope.Number(receiver.Wrap(receiver.Packet(sender)));
        var hello = new Hello(
            answered,
            random.Next(2) == 0,
            (uint)random.Next(10_000),
            sender.Identity,
            new KeyRingId((ulong)random.Next(2), 0)
        );
        var content = new byte[Host.Hello.MaxSize];
        return content[..hello.Write(content)];
    }

    private static byte[] State(Random random)
    {
        SwimKey[] accepted = [.. random.GetItems(Keys, random.Next(1, 8)).Distinct()];
        var ring = new KeyRing(
            new KeyRingId((ulong)random.Next(1, 10), (ulong)random.Next()),
            accepted[..random.Next(1, accepted.Length + 1)]
        );
        return new KeyState(ring, random.Next(2) == 0, accepted).ToBytes();
    }

    private static NodeIdentity Member(Random random) => At(random.Next(1, 20), (ulong)random.Next(3));
}
