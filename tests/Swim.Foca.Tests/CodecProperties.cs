namespace Swim.Foca.Tests;

/// <summary>R19: what holds for every codec of foca, with every identity.</summary>
public sealed class CodecProperties
{
    private const int Packets = 2_000;

    public static TheoryData<FocaFormat> Formats => [.. Enum.GetValues<FocaFormat>()];

    [Theory]
    [MemberData(nameof(Formats))]
    [Trait("Tier", "Long")]
    public void What_is_written_is_read_again_and_damage_is_no_exception(FocaFormat format)
    {
        Check(FocaProtocol.Create(format), RandomPackets.Identity);
        Check(
            FocaProtocol.Create<FocaIPv4Identity, FocaIPv4Identity.Format>(format),
            RandomPackets.SmallIdentity
        );
        Check(FocaProtocol.Create<Nickname, Nickname.Format>(format), RandomPackets.Nickname);
        Check(FocaProtocol.ForNodes(format), RandomPackets.NodeIdentity);
    }

    /// <summary>Longer forms than necessary are read, as in Rust, and numbers that their type cannot have are not.</summary>
    [Theory]
    [InlineData(FocaFormat.Postcard, 2, "8000", 0UL)]
    [InlineData(FocaFormat.Postcard, 2, "ffff03", 65_535UL)]
    [InlineData(FocaFormat.Postcard, 2, "ffff04", null)]
    [InlineData(FocaFormat.Postcard, 2, "80808000", null)]
    [InlineData(FocaFormat.Postcard, 4, "ffffffff0f", 4_294_967_295UL)]
    [InlineData(FocaFormat.Postcard, 4, "ffffffff10", null)]
    [InlineData(FocaFormat.Postcard, 8, "ffffffffffffffffff01", ulong.MaxValue)]
    [InlineData(FocaFormat.Postcard, 8, "ffffffffffffffffff02", null)]
    [InlineData(FocaFormat.Postcard, 8, "ff", null)]
    [InlineData(FocaFormat.Bincode, 2, "fb0100", 1UL)]
    [InlineData(FocaFormat.Bincode, 2, "fc01000000", null)]
    [InlineData(FocaFormat.Bincode, 4, "fb0100", 1UL)]
    [InlineData(FocaFormat.Bincode, 4, "fd0100000000000000", null)]
    [InlineData(FocaFormat.Bincode, 8, "fe", null)]
    [InlineData(FocaFormat.Bincode, 8, "fd01000000000000", null)]
    [InlineData(FocaFormat.BincodeLegacy, 2, "01", null)]
    [InlineData(FocaFormat.BincodeLegacy, 8, "0100000000000000", 1UL)]
    public void A_number_is_read_as_in_Rust(FocaFormat format, int width, string hex, ulong? expected)
    {
        ReadOnlySpan<byte> source = Convert.FromHexString(hex);
        var read = format switch
        {
            FocaFormat.Postcard => PostcardNumbers.TryRead(width, ref source, out var value)
                ? value
                : (ulong?)null,
            FocaFormat.Bincode => BincodeNumbers.TryRead(width, ref source, out var value) ? value : null,
            _ => BincodeLegacyNumbers.TryRead(width, ref source, out var value) ? value : null,
        };
        Assert.Equal(expected, read);
        Assert.True(read is null || source.IsEmpty);
    }

    private static void Check<TIdentity>(WireProtocol<TIdentity> protocol, Func<Random, TIdentity> identity)
        where TIdentity : IIdentity<TIdentity>
    {
        var random = new Random(1);
        var format = protocol.CreateFormat();
        var damage = new Damage<TIdentity>(protocol);
        var buffer = new byte[SwimConfig.FocaLan(1).MaxPacketSize];

        for (var drawn = 0; drawn < Packets; drawn++)
        {
            var packet = RandomPackets.Next(random, identity);
            Assert.True(format.TryEncode(packet, buffer, out var length));
            var written = buffer[..length];
            Assert.Equal(Text(packet), Read(format, written));

            for (var damaged = 0; damaged < 20; damaged++)
            {
                var bytes = written.ToArray();
                bytes[random.Next(length)] = (byte)random.Next(256);
                Assert.True(damage.IsHarmless(bytes), Convert.ToHexString(bytes));
            }
        }
    }

    private static string Read<TIdentity>(IPacketFormat<TIdentity> format, byte[] bytes)
        where TIdentity : IIdentity<TIdentity>
    {
        var error = format.Decode(bytes, PacketChannel.Datagram, out var packet);
        return error == SwimError.None ? Text(packet) : $"{error}";
    }

    private static string Text<TIdentity>(Packet<TIdentity> packet)
        where TIdentity : IIdentity<TIdentity> =>
        $"{packet.Header.Kind} {packet.Header.Source} {packet.Header.SourceIncarnation} {packet.Header.Destination} "
        + $"{packet.Header.Named} {(byte)packet.Header.ProbeNumber}; {string.Join(", ", packet.Updates)}; "
        + string.Join(" ", packet.Broadcasts.Select(item => Convert.ToHexString(item.Span)));
}
