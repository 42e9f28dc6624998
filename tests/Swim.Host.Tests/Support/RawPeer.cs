namespace Swim.Host.Tests.Support;

/// <summary>
/// A member that is no more than a socket: it sends what the test says and answers nothing. Packets on loopback
/// arrive in the order they were sent, so an answer shows that all before it were handled.
/// </summary>
internal sealed class RawPeer : IDisposable
{
    // Bound like that of a node, so that on Windows a datagram to a closed port does not fail the next receive.
    private readonly Socket _socket = NodeSockets.Listen(
        new IPEndPoint(IPAddress.Loopback, 0),
        SocketType.Dgram
    );

    public RawPeer()
    {
        // macOS refuses a datagram that is longer than the send buffer.
        _socket.SendBufferSize = Math.Max(_socket.SendBufferSize, ushort.MaxValue);
        EndPoint = (IPEndPoint)_socket.LocalEndPoint!;
        Identity = NodeIdentity.Create(EndPoint);
    }

    public IPEndPoint EndPoint { get; }

    public NodeIdentity Identity { get; set; }

    /// <summary>The peer as a seed of others.</summary>
    public SeedAddress Seed => SeedAddress.Parse(EndPoint.ToString());

    /// <summary>Whether something arrived that was not received yet.</summary>
    public bool HasReceived => _socket.Available > 0;

    /// <summary>Sends bytes as they are.</summary>
    public void Send(ReadOnlySpan<byte> data, IPEndPoint to) => _socket.SendTo(data, SocketFlags.None, to);

    public void Send(ReadOnlySpan<byte> data, SwimNode to) => Send(data, to.LocalEndPoint);

    /// <summary>Asks to be let in and waits for the answer; what came before it is returned too.</summary>
    public async Task<List<RawPacket>> AnnounceAsync(SwimNode to)
    {
        Send(Packet(MessageKind.Announce, to), to);
        return await ReceiveUntilAsync(MessageKind.Feed);
    }

    /// <summary>Tells a node of other members.</summary>
    public void Gossip(SwimNode to, params MemberRecord<NodeIdentity>[] updates) =>
        Send(Packet(MessageKind.Gossip, to, updates), to);

    /// <summary>Says that it is alive, with a higher incarnation than anyone suspects.</summary>
    public void Refute(SwimNode to, ushort incarnation) =>
        Send(
            RawPacket.Encode(Header(MessageKind.Gossip, Identity, to.Identity, incarnation: incarnation)),
            to
        );

    /// <summary>Gives a node custom broadcasts.</summary>
    public void Broadcast(SwimNode to, byte[] item, MessageKind kind = MessageKind.Gossip) =>
        Send(Packet(kind, to, null, item), to);

    /// <summary>A packet from this peer.</summary>
    public byte[] Packet(
        MessageKind kind,
        SwimNode to,
        MemberRecord<NodeIdentity>[]? updates = null,
        params byte[][] broadcasts
    )
    {
        // A question says who asks, so that there is room for the answer (R18.4).
        updates ??= kind is MessageKind.Ping or MessageKind.Announce ? [Alive(Identity)] : [];
        return RawPacket.Encode(Header(kind, Identity, to.Identity), updates, broadcasts);
    }

    /// <summary>Waits for a packet of that kind; what came before it is returned too.</summary>
    public async Task<List<RawPacket>> ReceiveUntilAsync(MessageKind kind)
    {
        var packets = new List<RawPacket>();
        var started = Stopwatch.GetTimestamp();

        do
        {
            var what = $"a {kind} arrives, after [{string.Join(", ", packets)}]";
            Assert.True(Stopwatch.GetElapsedTime(started) < Deadline.Generous, $"not in time: {what}");
            packets.Add(await ReceiveAsync(what));
        } while (packets[^1].Header.Kind != kind);

        return packets;
    }

    /// <summary>Takes what has arrived already.</summary>
    public async Task<List<RawPacket>> ReceivedAsync()
    {
        var packets = new List<RawPacket>();

        while (HasReceived)
        {
            if (await ReceiveDatagramAsync("what arrived already can be read") is { } packet)
            {
                packets.Add(packet);
            }
        }

        return packets;
    }

    /// <summary>Waits for the next packet; <paramref name="what"/> says what for, if none comes.</summary>
    public async Task<RawPacket> ReceiveAsync(string what)
    {
        while (true)
        {
            if (await ReceiveDatagramAsync(what) is { } packet)
            {
                return packet;
            }
        }
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>Returns null for a segment. A member tries to open a stream of datagrams, because this peer refuses TCP.</summary>
    private async Task<RawPacket?> ReceiveDatagramAsync(string what)
    {
        var buffer = new byte[65536];
        var length = await _socket.ReceiveAsync(buffer, Deadline.Token).AsTask().Within(what);
        var isSegment = ChannelSegment.Read(buffer.AsSpan(RawPacket.Tag.Length..length)) is not null;
        return isSegment ? null : RawPacket.Decode(buffer[..length]);
    }
}
