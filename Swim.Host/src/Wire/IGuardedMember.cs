namespace Swim.Host;

/// <summary>The member behind a <see cref="PacketGuard"/>, which calls it while it opens an envelope.</summary>
internal interface IGuardedMember
{
    NodeIdentity Identity { get; }

    bool IsActive(NodeIdentity other);

    /// <summary>Sends what the guard answers by itself, the way that the envelope came.</summary>
    void Send(NodeIdentity destination, ReadOnlySpan<byte> envelope, StreamConnection? connection);

    /// <summary>Handles a packet that waited until its sender proved that it is there.</summary>
    SwimError Handle(ReadOnlySpan<byte> packet, StreamConnection? connection);

    /// <summary>A packet that waited is a copy: it arrived twice, or no sender proved it in time.</summary>
    void CountCopy();

    /// <summary>A member told its keys, as ours are older (R18.3).</summary>
    void TakeKeys(KeyState keys);

    /// <summary>Another member said something of a packet of ours.</summary>
    void TakeNotice(PacketNotice notice, NodeIdentity source);

    /// <summary>R16.8: pings a newcomer over a stream to the address that it advertises. If that address is right, it joins by the Ping.</summary>
    void TryAddress(NodeIdentity newcomer);

    /// <summary>A member has got an encrypted packet of ours, and asks for its proof at the address that it advertises.</summary>
    void NoteHello(NodeIdentity sender, StreamConnection? connection) { }
}
