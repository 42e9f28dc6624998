using Swim.Web.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>The bytes of frames and routes, which instances of different releases must agree on.</summary>
public sealed class HubFrameTests
{
    private static readonly (Frame Frame, string Hex)[] Samples =
    [
        (new Introduction(), "0101"),
        (new KnownInstances(["a"]), "0102 01000000 01000000 6100"),
        (
            new TablePart(1, 2, 3, new ulong[] { 4 }),
            "0103 0100000000000000 0200000000000000 0300000000000000 01000000 0400000000000000"
        ),
        (new RouteChange(1, [2], []), "0104 0100000000000000 01000000 0200000000000000 00000000"),
        (new Confirmation(258), "0105 0201000000000000"),
        (
            new Delivery("h", AudienceKind.User, ["\ud800"], ["c"], [new("p", new byte[] { 9 })]),
            "0106 010000006800 02 01000000 0100000000D8 01000000 010000006300 01000000 010000007000 0100000009"
        ),
        (new GroupChange("h", "c", "g", true), "0107 010000006800 010000006300 010000006700 01"),
        (new ResultRequest("h", "c", "i", []), "0108 010000006800 010000006300 010000006900 00000000"),
        (
            new ConnectionReply(ConnectionOutcome.Done, "p", new byte[] { 9 }),
            "0109 01 010000007000 0100000009"
        ),
    ];

    [Fact]
    public void Each_frame_has_the_bytes_of_the_specification_and_may_have_more()
    {
        foreach (var (frame, hex) in Samples)
        {
            var bytes = Convert.FromHexString(hex.Replace(" ", ""));

            Assert.Equal(bytes, HubFrameCodec.Write(frame));
            Assert.Equal(bytes, HubFrameCodec.Write(HubFrameCodec.Read((byte[])[.. bytes, 7])!));
        }
    }

    [Fact]
    public void A_truncated_frame_is_refused()
    {
        foreach (var bytes in Samples.Select(sample => HubFrameCodec.Write(sample.Frame)))
        {
            Assert.All(Enumerable.Range(0, bytes.Length), length =>
                Assert.Null(HubFrameCodec.Read(bytes.AsMemory(0, length)))
            );
        }
    }

    [Fact]
    public void A_frame_with_any_one_wrong_byte_is_refused_or_read_exactly_and_allocates_little()
    {
        var changes =
            from sample in Samples
            let bytes = HubFrameCodec.Write(sample.Frame)
            from at in Enumerable.Range(0, bytes.Length)
            from value in Enumerable.Range(0, 256)
            select (byte[])[.. bytes[..at], (byte)value, .. bytes[(at + 1)..]];

        foreach (var bytes in changes)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            var frame = HubFrameCodec.Read(bytes);

            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000);
            Assert.True(frame is null || bytes.AsSpan().StartsWith(HubFrameCodec.Write(frame)));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(1000)]
    public void A_route_is_the_hash_of_the_kind_the_hub_and_the_name(int length)
    {
        var name = new string('g', length);
        byte[] bytes =
        [
            1,
            1,
            0,
            0,
            0,
            (byte)'h',
            0,
            .. BitConverter.GetBytes(length),
            .. System.Text.Encoding.Unicode.GetBytes(name),
        ];

        Assert.Equal(
            System.IO.Hashing.XxHash3.HashToUInt64(bytes),
            new Audience(AudienceKind.Group, name).RouteIn("h")
        );
    }
}
