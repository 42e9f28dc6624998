namespace Swim.Host;

/// <summary>
/// The numbers of protocol packets and bytes of one kind that a member has sent and received.
/// </summary>
/// <param name="Kind">The kind of the packets.</param>
/// <param name="PacketsSent">The number of packets that the protocol asked to send.</param>
/// <param name="BytesSent">The total size of the sent packets, in bytes.</param>
/// <param name="PacketsReceived">The number of packets that arrived and could be decoded.</param>
/// <param name="BytesReceived">The total size of the received packets, in bytes.</param>
public readonly record struct SwimMessageCount(
    MessageKind Kind,
    long PacketsSent,
    long BytesSent,
    long PacketsReceived,
    long BytesReceived
);
