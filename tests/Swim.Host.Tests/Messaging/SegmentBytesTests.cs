namespace Swim.Host.Tests;

/// <summary>The segments that carry a channel where TCP does not pass. Each begins with the frame of a packet, which has a checksum.</summary>
public sealed class SegmentBytesTests
{
    private const ulong Id = 0x8182838485868788;
    private const ulong Token = 0xf1f2f3f4f5f6f7f9;

    private static readonly NodeIdentity Sender = GoldenBytes.Identity("10.0.0.1:7946#1767225600000000");

    [Fact]
    public void An_Open_has_no_token() =>
        AssertGolden(
            new(SegmentKind.Open, Sender, Id, Token: 0),
            """
            5357 02 746a6f09 80                  // frame, kind
            8182838485868788 0000000000000000    // id, token
            0000000000000000 0000000000000000    // number, received
            04 0a000001 1f0a 0006474846204000    // sender
            """
        );

    [Fact]
    public void A_Data_segment_has_its_bytes_after_the_sender() =>
        AssertGolden(
            new(SegmentKind.Data, GoldenBytes.Identity("[fd00::2]:7000#2"), Id, Token)
            {
                Number = 0x0102030405060708,
                Received = 0x1112131415161718,
                Bytes = "hello"u8.ToArray(),
            },
            """
            5357 02 fc729726 81
            8182838485868788 f1f2f3f4f5f6f7f9
            0102030405060708 1112131415161718
            06 fd000000000000000000000000000002 1b58 0000000000000002
            'hello'
            """
        );

    [Fact]
    public void An_acknowledgement_is_a_Data_segment_without_bytes() =>
        AssertGolden(
            new(SegmentKind.Data, Sender, Id, Token) { Received = 258 },
            """
            5357 02 385ed8f4 81
            8182838485868788 f1f2f3f4f5f6f7f9
            0000000000000000 0000000000000102
            04 0a000001 1f0a 0006474846204000
            """
        );

    [Fact]
    public void A_Close_has_the_id_and_the_token() =>
        AssertGolden(
            new(SegmentKind.Close, Sender, Id, Token),
            """
            5357 02 a2354eaa 82
            8182838485868788 f1f2f3f4f5f6f7f9
            0000000000000000 0000000000000000
            04 0a000001 1f0a 0006474846204000
            """
        );

    [Theory]
    [InlineData("7ec9445c 81 818283848586878a f1f2f3f4f5f6f7fa", true)]
    [InlineData("9eaf81bc 81 818283848586878b f1f2f3f4f5f6f7fb", false)]
    public void A_stream_has_an_even_id_and_token_and_a_channel_has_odd_ones(string head, bool isOfStream)
    {
        var packet = GoldenBytes.Parse(
            $"5357 02 {head} 0000000000000000 0000000000000000 04 0a000001 1f0a 0006474846204000"
        );

        var read = Assert.NotNull(ChannelSegment.Read(packet));

        Assert.Equal((isOfStream, true), (read.IsOfStream, read.HasFittingToken));
        Assert.Equal(packet, read.ToPacket());
    }

    /// <summary>The release refuses a larger segment, and sends segments of this size.</summary>
    [Fact]
    public void The_largest_segment_has_1100_bytes()
    {
        var room = ChannelSegment.RoomIn(maxPacketSize: 1400, Sender);
        var packet = new ChannelSegment(SegmentKind.Data, Sender, Id, Token)
        {
            Bytes = new byte[room],
        }.ToPacket();

        Assert.Equal(1100, packet.Length);
        Assert.Equal(1045, ChannelSegment.Read(packet)?.Bytes.Length);
    }

    private static void AssertGolden(ChannelSegment segment, string listing)
    {
        GoldenBytes.AssertEqual(listing, segment.ToPacket());
        var read = Assert.NotNull(ChannelSegment.Read(GoldenBytes.Parse(listing)));
        Assert.Equal(segment.Bytes.ToArray(), read.Bytes.ToArray());
        Assert.Equal(segment, read with { Bytes = segment.Bytes });
    }
}
