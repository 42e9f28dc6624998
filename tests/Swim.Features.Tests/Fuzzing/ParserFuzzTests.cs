using System.IO.Compression;
using System.Text.Json;
using Swim.Caching;
using Swim.ServiceDiscovery;
using Swim.Web.Presence;
using Swim.Web.RateLimiting;
using Swim.Web.SignalR;
using Table = System.Collections.Generic.Dictionary<
    string,
    (byte[][] Valid, System.Func<byte[], object?> Parse)
>;

namespace Swim.Features.Tests;

/// <summary>A parser accepts or refuses any bytes without an exception, and allocates in proportion to their number.</summary>
public sealed class ParserFuzzTests
{
    // The allocation that any input may cause. An exception with its stack trace takes some kilobytes, and a decompressor needs its buffers.
    private const int FixedBytes = 128 << 10;
    private const int BytesPerByte = 200;

    // Each parser with its valid inputs. A parser returns null for a refusal, and passes on what it has read, as its feature would.
    private static readonly Table OfFeatures = new()
    {
        ["exchange"] = ([ValidInputs.Exchange], bytes =>
            ExchangeCodec.ReadExchange(bytes) is { } read ? ExchangeCodec.Write(read) : null
        ),
        ["exchange reply"] = ([ValidInputs.ExchangeReply], bytes =>
            ExchangeCodec.ReadReply(bytes) is { } read ? ExchangeCodec.Write(read) : null
        ),
        ["lease list"] = ([ValidInputs.LeaseList], bytes => ExchangeCodec.ReadList(bytes)),
        ["history"] = ([ValidInputs.History], bytes =>
            JobState.Read(bytes) is { } read ? JsonSerializer.Serialize(read, JobJson.Default.JobState) : null
        ),
        ["run request"] = ([ValidInputs.RunRequest], bytes =>
            LeaseJson.Read(bytes, JobJson.Default.RunNowRequest)
        ),
        ["run reply"] = ([ValidInputs.RunReply], bytes => LeaseJson.Read(bytes, JobJson.Default.RunNowReply)),
        ["run mark"] = ([Utf8($"{new RunMark(Midnight, true)}")], bytes =>
            RunMark.Parse(Text(bytes))?.ToString()
        ),
        ["applied schedule"] = ([Utf8($"{new AppliedSchedule("0 3 * * * UTC", Midnight)}")], bytes =>
            AppliedSchedule.Parse(Text(bytes))?.ToString()
        ),
        ["schedule"] = (
            [Utf8("5m"), Utf8("H 3 * * MON#2"), Utf8("*/20 1-5 3 ? JAN TUE *"), Utf8("@daily")],
            ReadSchedule
        ),
        ["origin"] = ([Utf8($"{new Origin(1, [new(2, 3, 4, 5)])}")], bytes => Origin.Parse(Text(bytes))),
        ["list of jobs"] = ([Unpack(ValidInputs.Packed.List!)], bytes =>
            (ValidInputs.Packed with { List = Pack(bytes) }).ReadList()
        ),
        ["packed jobs"] = (
            [JsonSerializer.SerializeToUtf8Bytes(ValidInputs.Packed, JobJson.Default.PackedJobs)],
            ReadPacked
        ),
        ["keys"] = ([Encoding.Unicode.GetBytes("tenant-1 tenant-2 tenant-3")], bytes =>
            KeyList.Of(ValidInputs.TextOf(bytes).Split(' ')).Sorted
        ),
        ["cache batch"] = ([ValidInputs.CacheBatch], bytes => CacheMessages.ReadBatch(bytes, out _)),
        ["catch-up"] = (
            [CacheMessages.Write(new(TimeSpan.FromSeconds(3), new HashSet<string> { "a", "b" }))],
            bytes => CacheMessages.ReadCatchUp(bytes)
        ),
        ["absent instances"] = (
            [CacheMessages.WriteAbsent([(ValidInputs.Member, TimeSpan.FromSeconds(3))])],
            bytes => CacheMessages.ReadAbsent(bytes)
        ),
        ["presence frame"] = (ValidInputs.PresenceFrames, bytes =>
            PresenceCodec.Read(bytes) is { } read ? PresenceCodec.Write(read) : null
        ),
        ["request for permits"] = (ValidLimits.Messages, bytes => LimitCodec.Read(bytes)),
        ["answers about permits"] = ([ValidLimits.Answers], bytes => LimitCodec.ReadAnswers(bytes)),
        ["hub frame"] = (ValidInputs.HubFrames, bytes =>
            HubFrameCodec.Read(bytes) is { } read ? HubFrameCodec.Write(read) : null
        ),
    };

    private static readonly Table OfHost = new()
    {
        ["baggage"] = (
            [
                ChannelRecords.Baggage(new("parent", "") { Baggage = "a=1,b=x%20y;c" })[
                    ChannelRecords.HeadSize..
                ],
            ],
            ReadBaggage
        ),
        ["segment"] = (
            [
                new ChannelSegment(SegmentKind.Data, ValidInputs.Member, 3, 5)
                {
                    Bytes = new byte[9],
                }.ToPacket()[PacketFrame.Size..],
            ],
            ReadSegment
        ),
        ["member of a witness row"] = ([Utf8($"{ValidInputs.Member}"), Utf8("[2001:db8::1]:7946#5")], bytes =>
            NodeIdentity.TryParse(Text(bytes), out var member) ? $"{member}" : null
        ),
        ["address of a seed row"] = (
            [Utf8("10.0.0.1:7946"), Utf8("[2001:db8::1]:7946"), Utf8("web.internal:7946")],
            bytes => UnlessMalformed(() => SeedAddress.Parse(Text(bytes)))
        ),
        ["remembered members"] = (
            [Utf8(string.Join('\n', new MembersFile(5, [ValidInputs.Member.EndPoint]).Lines))],
            bytes => UnlessMalformed(() => MembersFile.Parse(Text(bytes).Split('\n')).Lines)
        ),
        ["addresses of a service"] = ([Utf8("http://*:8080 https://web.internal:8443/api")], bytes =>
            ServiceAddress.TryParseAll(Text(bytes), IPAddress.Loopback, out var read) ? read : null
        ),
        ["query"] = ([ValidInputs.Query], bytes => QueryFormat.Decode(bytes)),
        ["beliefs"] = ([ValidInputs.Beliefs], bytes => BeliefsFormat.Decode(ValidInputs.Member, bytes)),
    };

    private static readonly Table Parsers = new(OfFeatures.Concat(OfHost));

    public static TheoryData<string> Names => [.. Parsers.Keys];

    [Theory, MemberData(nameof(Names))]
    [Trait("Tier", "Slow")]
    public void Any_bytes_are_read_or_refused_with_bounded_memory(string parser)
    {
        var (valid, parse) = Parsers[parser];
        Assert.All(valid, bytes => Assert.NotNull(parse(bytes)));

        // All parsers together take as long as the seven tests of FeatureFuzzTests, which run beside them.
        RandomRuns.Play(1, 1, Fuzz, timeShare: 7.0 / Parsers.Count);

        void Fuzz(int randomSeed)
        {
            var random = new Random(randomSeed);

            for (var round = 0; round < 500; round++)
            {
                var bytes = Damage.OfAny(valid, random);
                var limit = FixedBytes + (BytesPerByte * bytes.Length);

                // The first use of a path may fill the caches of the runtime.
                if (
                    AllocatedBy(() => parse(bytes)) > limit
                    && AllocatedBy(() => parse(bytes)) is var taken
                    && taken > limit
                )
                {
                    Assert.Fail($"{taken} bytes were allocated for {Convert.ToHexString(bytes)}.");
                }
            }
        }
    }

    [Fact]
    public void A_short_report_cannot_stand_for_millions_of_jobs_or_states()
    {
        var list = ValidInputs.Packed.ReadList()!;
        var bomb = Pack(new byte[5_000_000]);
        var report = ValidInputs.Packed with { List = bomb, States = bomb };

        Assert.InRange(AllocatedBy(() => Assert.Null(report.ReadList())), 0, 32 << 20);
        Assert.InRange(AllocatedBy(() => Assert.Null(report.ApplyTo(list))), 0, 1 << 20);
    }

    private static long AllocatedBy(Action work)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        work();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static object? ReadSchedule(byte[] bytes)
    {
        JobSchedule schedule;

        try
        {
            schedule = JobSchedule.Parse(Text(bytes));
        }
        catch (Exception exception)
            when (exception is FormatException || exception.GetType() == typeof(ArgumentException))
        {
            return null;
        }

        return schedule.For("report").NextAfter(Midnight, TimeZoneInfo.Utc);
    }

    private static object? UnlessMalformed(Func<object> parse)
    {
        try
        {
            return parse();
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static List<JobReport>? ReadPacked(byte[] bytes) =>
        LeaseJson.Read(bytes, JobJson.Default.PackedJobs) is { } read && read.ReadList() is { } list
            ? read.ApplyTo(list)?.ToList()
            : null;

    private static KeyValuePair<string, string?>[]? ReadBaggage(byte[] bytes) =>
        ChannelRecords.ReadBaggage(bytes) is { } read ? MessageTracing.ReadBaggage(read.Baggage) : null;

    private static byte[]? ReadSegment(byte[] body)
    {
        byte[] packet = [.. new byte[PacketFrame.Size], .. body];
        PacketFrame.Write(packet);
        return ChannelSegment.Read(packet)?.ToPacket();
    }

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    private static string Text(byte[] bytes) => Encoding.UTF8.GetString(bytes);

    private static byte[] Pack(byte[] plain)
    {
        using var packed = new MemoryStream();

        using (var deflate = new DeflateStream(packed, CompressionLevel.Fastest))
        {
            deflate.Write(plain);
        }

        return packed.ToArray();
    }

    private static byte[] Unpack(byte[] packed)
    {
        using var deflate = new DeflateStream(new MemoryStream(packed), CompressionMode.Decompress);
        using var plain = new MemoryStream();
        deflate.CopyTo(plain);
        return plain.ToArray();
    }
}
