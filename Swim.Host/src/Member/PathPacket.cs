using Swim.Core;

namespace Swim.Host;

/// <summary>A packet by which the host tries one way to a member. It takes no other way, and members of every release answer it.</summary>
internal sealed class PathPacket(HostedMember member, NodeIdentity to) : ISwimRuntime<NodeIdentity>
{
    public MessageKind Kind { get; init; } = MessageKind.Ping;

    /// <summary>The number of the Ping, which belongs to no probe.</summary>
    public uint Number { get; init; }

    /// <summary>Without a record it is only a header, which any stranger may get (R18.4).</summary>
    public bool HasRecord { get; init; } = true;

    /// <summary>The packet repeats this member's record until it has so many bytes.</summary>
    public int MinLength { get; init; }

    /// <summary>The purpose of its frame; null for a datagram.</summary>
    public StreamPurpose? Purpose { get; init; }

    /// <summary>Whether its datagram comes from a new port (R16.13).</summary>
    public bool IsNewFlow { get; init; }

    /// <summary>The connection to take; null for one that the purpose chooses.</summary>
    public StreamConnection? Connection { get; init; }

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
        member.SendFrame(destination, data, Connection, Purpose!.Value);
        return true;
    }

    // Sending takes no step, so it has no other effects.
    public void Schedule(SwimTimer<NodeIdentity> timer, TimeSpan after) { }

    public void Notify(in SwimEvent<NodeIdentity> occurred) { }
}
