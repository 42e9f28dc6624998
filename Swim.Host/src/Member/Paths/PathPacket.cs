using Swim.Core;

namespace Swim.Host;

/// <summary>
/// A packet with which the host tests one transport to a member. The packet never falls back to another transport, and members of every release answer it.
/// </summary>
internal sealed class PathPacket(HostedMember member, NodeIdentity to) : ISwimRuntime<NodeIdentity>
{
    public MessageKind Kind { get; init; } = MessageKind.Ping;

    /// <summary>The number of the Ping, which belongs to no probe.</summary>
    public uint Number { get; init; }

    /// <summary>Whether the packet carries this member's record. Without the record it is only a header, which any stranger may get (R18.4).</summary>
    public bool HasRecord { get; init; } = true;

    /// <summary>The minimum length in bytes, which the packet reaches by repeating this member's record.</summary>
    public int MinLength { get; init; }

    /// <summary>The purpose of the packet's frame on a stream; null to send a datagram.</summary>
    public StreamPurpose? Purpose { get; init; }

    /// <summary>Whether the datagram is sent from a new port (R16.13).</summary>
    public bool IsNewFlow { get; init; }

    /// <summary>The connection to use; null to choose it by <see cref="Purpose"/>. After the sending it is the connection that has the frame.</summary>
    public StreamConnection? Connection { get; set; }

    public void Send()
    {
        var instance = member.Instance;
        var records = new MemberRecord<NodeIdentity>[1 + (MinLength / instance.SizeOf(instance.OwnRecord))];
        Array.Fill(records, instance.OwnRecord);
        var packet = new Packet<NodeIdentity>(
            new(member.Identity, instance.Incarnation, to, Kind, default, Number, 0),
            HasRecord ? records : [],
            ArraySegment<ReadOnlyMemory<byte>>.Empty,
            0,
            null,
            Purpose is null ? PacketChannel.Datagram : PacketChannel.Stream
        );
        instance.Send(packet, this);
    }

    public void SendTo(NodeIdentity destination, ReadOnlySpan<byte> data) =>
        member.SendDatagram(destination, data, IsNewFlow);

    public bool TrySendOverStream(NodeIdentity destination, ReadOnlySpan<byte> data, bool isAnswer)
    {
        Connection = member.SendFrame(destination, data, Connection, Purpose!.Value);
        return true;
    }

    // Sending runs no step of the core, so there are no timers or events to handle.
    public void Schedule(SwimTimer<NodeIdentity> timer, TimeSpan after) { }

    public void Notify(in SwimEvent<NodeIdentity> occurred) { }
}
