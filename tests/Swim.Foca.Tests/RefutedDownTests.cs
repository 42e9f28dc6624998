namespace Swim.Foca.Tests;

/// <summary>R19.3: what foca says of a member that refuted in time.</summary>
public sealed class RefutedDownTests
{
    private static readonly FocaIdentity Self = At(1);
    private static readonly FocaIdentity Other = At(2);

    [Theory]
    [InlineData(true, 1, true, SwimError.NotUndead)]
    [InlineData(true, 0, true, SwimError.None)]
    [InlineData(true, 1, false, SwimError.None)]
    [InlineData(false, 1, true, SwimError.None)]
    public void One_that_heard_the_refutation_is_ignored_once(
        bool isOn,
        ushort incarnation,
        bool hasAnswered,
        SwimError expected
    )
    {
        var format = FocaProtocol.Create(FocaFormat.Postcard, isOn).CreateFormat();
        Write(format, Self, incarnation, Other, MessageKind.Ping, 300);

        if (hasAnswered)
        {
            var ack = Write(format, Other, 0, Self, MessageKind.Ack, 300);
            Assert.Equal(SwimError.None, format.Decode(ack, PacketChannel.Datagram, out var read));
            Assert.Equal(300u, read.Header.ProbeNumber);
        }

        var down = Write(format, Other, 0, Self, MessageKind.TurnUndead, 0);
        Assert.Equal(expected, format.Decode(down, PacketChannel.Datagram, out _));
        Assert.Equal(SwimError.None, format.Decode(down, PacketChannel.Datagram, out _));
    }

    private static byte[] Write(
        IPacketFormat<FocaIdentity> format,
        FocaIdentity from,
        ushort incarnation,
        FocaIdentity to,
        MessageKind kind,
        uint number
    )
    {
        var header = new PacketHeader<FocaIdentity>(from, incarnation, to, kind, default, number, 0);
        var buffer = new byte[1400];
        Assert.True(format.TryEncode(Packet.create(header, default, default), buffer, out var length));
        return buffer[..length];
    }

    private static FocaIdentity At(int number) => new(new IPEndPoint(IPAddress.Loopback, number), 1);
}
