using System.Text.Json;

namespace Swim.Host.Tests.Simulated;

/// <summary>The bytes of channels, which <c>spec/vectors/channels.json</c> keeps for other implementations and later releases.</summary>
public sealed class ChannelVectors
{
    private static readonly SwimKey Key = SwimKey.FromSecret([
        .. Enumerable.Range(0, SwimKey.Size).Select(number => (byte)number),
    ]);
    private static readonly NodeIdentity Opener = new(IPEndPoint.Parse("10.0.0.1:7946"), 1);
    private static readonly NodeIdentity Acceptor = new(IPEndPoint.Parse("[2001:db8::2]:7946"), 2);
    private static readonly TraceHeaders Trace = new(
        "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01",
        "a=b"
    );

    internal static (string Name, byte[] Bytes)[] Records =>
        [
            ("resume", ChannelRecords.Resume(epoch: 2, knownEpoch: 1, received: 300)),
            ("status", ChannelRecords.Status(received: 0, ping: 10_000_000, new() { ["orders"] = 4096 })),
            ("sent", ChannelRecords.Message(RecordKind.Sent, 0, "orders", TraceHeaders.None, "hello"u8)),
            ("published", ChannelRecords.Message(RecordKind.Published, 0, "orders", Trace, "hello"u8)),
            ("call", ChannelRecords.Message(RecordKind.Call, 7, "orders", TraceHeaders.None, "hello"u8)),
            ("reply", ChannelRecords.Reply(7, CallOutcome.Replied, "world"u8)),
            ("reply-failed", ChannelRecords.Reply(7, CallOutcome.HandlerFailed, "no"u8)),
            ("cancel", ChannelRecords.Cancel(7)),
            ("gap", ChannelRecords.Gap("orders", 3)),
            ("started", ChannelRecords.Started("orders", serial: 1, ticksSinceMissed: 10_000_000)),
            ("echo", ChannelRecords.Echo(10_000_000)),
            ("farewell", ChannelRecords.Farewell),
            ("nothing", ChannelRecords.Nothing),
            ("ended", ChannelRecords.Ended("orders")),
        ];

    [Fact]
    public void The_bytes_of_channels_are_those_of_the_vectors()
    {
        var tag = Envelope.TagOf("swim");
        var greeting = new ChannelGreeting(tag, Key.Number, 1, Opener, Acceptor);
        var answer = new ChannelGreeting(tag, Key.Number, 2, Acceptor, Opener);
        using var frames = new ChannelFrames { Cipher = new ChannelCipher(Key, greeting, answer) };
        var offer = new MemberOffer(
            new HashSet<string> { MemberOffer.Channels, "shop cache/2" },
            new Dictionary<string, uint> { ["orders"] = 1 },
            new HashSet<string> { "prices" }
        );
        (string Name, byte[] Bytes)[] all =
        [
            ("greeting-plain", ChannelGreeting.Create(tag, null, Opener, Acceptor).ToBytes()),
            ("greeting-of-opener", greeting.ToBytes()),
            ("greeting-of-acceptor", answer.ToBytes()),
            ("first-frame-of-opener", frames.FrameOf(Records[0].Bytes)),
            ("second-frame-of-opener", frames.FrameOf(Records[2].Bytes)),
            .. Records,
        ];
        var written = all.ToDictionary(one => one.Name, one => Convert.ToHexStringLower(one.Bytes));
        written["offer"] = offer.ToTag();

        var stored = JsonSerializer.Deserialize<Dictionary<string, string>>(
            RepositoryFiles.Read("spec/vectors/channels.json")
        );
        Assert.Equal(stored, written);
        Assert.Equal(greeting, ChannelGreeting.Read(greeting.ToBytes()));
        Assert.Equal(stored!["offer"], MemberOffer.Parse(stored["offer"])!.ToTag());
    }

    [Fact]
    public void R20_2_A_frame_whose_connection_closes_before_its_encryption_gives_no_bytes()
    {
        var greeting = ChannelGreeting.Create(default, Key, Opener, Acceptor);
        var frames = new ChannelFrames { Cipher = new ChannelCipher(Key, greeting, greeting) };
        frames.Write(Records[0].Bytes);
        var frame = frames.EndFrame();

        frames.Dispose();

        Assert.Throws<ObjectDisposedException>(() => frame.Seal());
    }
}
