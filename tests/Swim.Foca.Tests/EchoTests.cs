namespace Swim.Foca.Tests;

/// <summary>
/// R19: foca drops a packet whose destination is not, byte for byte, what it calls itself. So members are named as they name themselves, also
/// where that is no address that anyone could send to.
/// </summary>
public sealed class EchoTests
{
    private static readonly FocaIdentity Self = new(new IPEndPoint(IPAddress.Parse("10.0.0.2"), 7946), 1);

    [Theory]
    [InlineData("10.0.0.1", "0a000001")]
    [InlineData("0.0.0.0", "00000000")]
    [InlineData("::", "00000000000000000000000000000000")]
    [InlineData("::1", "00000000000000000000000000000001")]
    [InlineData("::ffff:10.0.0.1", "00000000000000000000ffff0a000001")]
    [InlineData("2001:db8::6", "20010db8000000000000000000000006")]
    public void An_answer_names_the_address_of_the_sender_as_it_does(string address, string octets)
    {
        var identity = new FocaIdentity(new IPEndPoint(IPAddress.Parse(address), 7946), 300);
        var tag = octets.Length == 8 ? "00" : "01";

        Check(FocaProtocol.Create(FocaFormat.Postcard), identity, Self, $"{tag}{octets}8a3eac02");
        Check(FocaProtocol.Create(FocaFormat.Bincode), identity, Self, $"{tag}{octets}fb0a1ffb2c01");
        Check(
            FocaProtocol.Create(FocaFormat.BincodeLegacy),
            identity,
            Self,
            $"{tag}000000{octets}0a1f2c01000000000000"
        );
    }

    [Theory]
    [InlineData(FocaFormat.Postcard, "0472757374ac02")]
    [InlineData(FocaFormat.Bincode, "0472757374fb2c01")]
    [InlineData(FocaFormat.BincodeLegacy, "0400000000000000727573742c010000")]
    public void An_answer_names_an_identity_of_the_user_as_it_does(FocaFormat format, string name) =>
        Check(
            FocaProtocol.Create<Nickname, Nickname.Format>(format),
            new Nickname("rust", 300),
            new Nickname("net", 1),
            name
        );

    /// <summary>Takes a Ping from the sender, whose name is written by hand, and reads the answer as bytes.</summary>
    private static void Check<T>(WireProtocol<T> protocol, T sender, T self, string name)
        where T : IIdentity<T>
    {
        var ping = Encoded(protocol, sender, self, MessageKind.Ping);
        Assert.StartsWith(name, Convert.ToHexStringLower(ping));

        var runtime = new AccumulatingRuntime<T>();
        var instance = new SwimInstance<T>(self, SwimConfig.FocaLan(10), protocol, 1);
        Assert.Equal(SwimError.None, instance.HandleData(ping, runtime));
        Assert.True(runtime.TryTakePacket(out var answer));
        var ack = Encoded(protocol, self, sender, MessageKind.Ack);
        Assert.Contains(name, Convert.ToHexStringLower(ack));
        Assert.Equal(ack, answer.Data[..ack.Length].ToArray());
    }

    /// <summary>The header of a message with the number 5.</summary>
    private static byte[] Encoded<T>(WireProtocol<T> protocol, T from, T to, MessageKind kind)
    {
        var header = new PacketHeader<T>(from, 0, to, kind, default!, 5, 0);
        var bytes = new byte[protocol.Codec.GetHeaderSize(header)];
        protocol.Codec.EncodeHeader(header, bytes);
        return bytes;
    }
}
