using System.Buffers.Binary;
using System.Net;

namespace Swim.Benchmarks;

/// <summary>
/// A Ping with 10 known updates comes in, its Ack goes out: the same member and the same rules, with the bytes of one protocol or
/// another (R19).
/// </summary>
internal sealed class OnTheWire : Workload
{
    private readonly Nowhere _runtime = new();
    private readonly SwimInstance<NodeIdentity> _member;
    private readonly byte[] _ping;

    public OnTheWire(int members, WireProtocol<NodeIdentity> protocol)
        : base(members)
    {
        _member = new SwimInstance<NodeIdentity>(At(0), SwimConfig.FocaLan(members), protocol, 1);
        var others = Enumerable.Range(1, members).Select(number => Up(number)).ToArray();
        _member.ApplyMany(others, disseminate: false, _runtime);
        var header = new PacketHeader<NodeIdentity>(At(1), 0, At(0), MessageKind.Ping, default, 7, 0);
        var packet = Core.Packet.create(
            header,
            others.Take(10).ToArray(),
            ArraySegment<ReadOnlyMemory<byte>>.Empty
        );
        var bytes = new byte[1400];
        protocol.CreateFormat().TryEncode(packet, bytes, out var length);
        _ping = bytes[..length];
    }

    public override void Run() => Expect(_member.HandleData(_ping, _runtime));

    // As generations are: the time in microseconds.
    private static NodeIdentity At(int number) =>
        new(
            new IPEndPoint(BinaryPrimitives.ReverseEndianness(0x0A000001u + (uint)number), 7946),
            1_764_000_000_000_000
        );

    private static MemberRecord<NodeIdentity> Up(int number) => new(At(number), 0, MemberStatus.Alive, null);

    private sealed class Nowhere : ISwimRuntime<NodeIdentity>
    {
        public void Notify(in SwimEvent<NodeIdentity> occurred) { }

        public void SendTo(NodeIdentity destination, ReadOnlySpan<byte> data) { }

        public void Schedule(SwimTimer<NodeIdentity> timer, TimeSpan after) { }
    }
}
