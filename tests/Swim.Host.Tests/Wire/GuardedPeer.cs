namespace Swim.Host.Tests;

/// <summary>The guard of a member without the member: what it accepts, refuses and answers.</summary>
internal sealed class GuardedPeer : IGuardedMember, IDisposable
{
    private readonly PacketGuard _guard;

    public GuardedPeer(Credentials ring, NodeIdentity identity, TimeProvider clock) =>
        (_guard, Identity) = (new(ring, SwimConfig.Lan().MaxPacketSize, this, clock), identity);

    /// <summary>The packets that the member would handle.</summary>
    public List<byte[]> Accepted { get; } = [];

    public List<SwimError> Refused { get; } = [];

    /// <summary>The keys that the envelope that came last told.</summary>
    public KeyState? Told { get; private set; }

    /// <summary>The answers to the envelope that came last.</summary>
    public List<byte[]> Sent { get; } = [];

    /// <summary>A packet to another member, without the tag of a cluster.</summary>
    public byte[] Packet(GuardedPeer to) =>
        RawPacket.Encode(Header(MessageKind.Announce, Identity, to.Identity))[RawPacket.Tag.Length..];

    public NodeIdentity Identity { get; }

    public byte[] Wrap(byte[] packet, PacketChannel channel = PacketChannel.Datagram) =>
        _guard.Wrap(default, packet, channel).ToArray();

    public GuardedPeer Receives(byte[] envelope)
    {
        Sent.Clear();
        Told = null;
        var error = _guard.Open(envelope, default, null, out var packet);

        if (error != SwimError.None)
        {
            Refused.Add(error);
        }
        else if (!packet.IsEmpty)
        {
            Accepted.Add(packet.ToArray());
        }

        return this;
    }

    /// <summary>Whether a packet of another one is accepted at once. Copies nothing.</summary>
    public bool Accepts(GuardedPeer from, byte[] packet) =>
        _guard.Open(from._guard.Wrap(Identity, packet, PacketChannel.Datagram), default, null, out var opened)
            == SwimError.None
        && !opened.IsEmpty;

    /// <summary>Receives an envelope, and lets the other answer what this one answers, until both are silent.</summary>
    /// <returns>All that was sent.</returns>
    public List<byte[]> Exchange(GuardedPeer other, byte[] envelope)
    {
        List<byte[]> sent = [envelope];
        var (receiver, sender) = (this, other);

        for (var next = envelope; next is not null; (receiver, sender) = (sender, receiver))
        {
            next = receiver.Receives(next).Sent.FirstOrDefault();

            if (next is not null)
            {
                sent.Add(next);
            }
        }

        return sent;
    }

    public void DropStale() => _guard.DropStale();

    public void Send(NodeIdentity destination, ReadOnlySpan<byte> envelope, StreamConnection? connection) =>
        Sent.Add(envelope.ToArray());

    public SwimError Handle(ReadOnlySpan<byte> packet, StreamConnection? connection)
    {
        Accepted.Add(packet.ToArray());
        return SwimError.None;
    }

    public void TryAddress(NodeIdentity newcomer) { }

    public void CountCopy() => Refused.Add(SwimError.Replayed);

    public bool IsActive(NodeIdentity other) => true;

    public void TakeKeys(KeyState keys) => Told = keys;

    public void TakeNotice(PacketNotice notice, NodeIdentity source) { }

    public void Dispose() => _guard.Dispose();
}
