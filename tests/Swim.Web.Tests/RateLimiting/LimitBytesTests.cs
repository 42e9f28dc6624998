using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.RateLimiting;

/// <summary>The messages of rate limits, and the hashes on which their instances must agree.</summary>
public sealed class LimitBytesTests
{
    // The hash of the name and the key, and then the kind, limit, period, segments and refill of the rule.
    private const string KeyBytes = "0807060504030201 201f1e1d1c1b1a19 1817161514131211";
    private const string WindowBytes = $"{KeyBytes} 01 e8030000 80d1f00800000000 04000000 01000000";
    private const string BucketBytes = $"{KeyBytes} 02 2c010000 0068c46108000000 01000000 19000000";
    private const string ConcurrencyBytes = $"{KeyBytes} 03 08000000 0100000000000000 01000000 01000000";

    private static readonly LimitKey Key = new(
        0x0102030405060708,
        new UInt128(0x1112131415161718, 0x191a1b1c1d1e1f20)
    );

    private static readonly LimitRule Window = LimitRule.OfWindow(1000, TimeSpan.FromMinutes(1), 4);
    private static readonly LimitRule Bucket = LimitRule.OfBucket(300, TimeSpan.FromHours(1), 25);
    private static readonly LimitRule Concurrency = LimitRule.OfConcurrency(8);

    private static readonly PermitUse[] Uses =
    [
        new(Key, Window, Permits: 258, Age: 5_000_000_000, Holder: 0),
        new(Key, Concurrency, Permits: 3, Age: 7, Holder: 0xf1f2f3f4f5f6f7f8),
    ];

    private static readonly string UsesBytes = $"""
        0200
        {WindowBytes}      02010000 00f2052a01000000 0000000000000000 // permits, age, holder
        {ConcurrencyBytes} 03000000 0700000000000000 f8f7f6f5f4f3f2f1
        """;

    [Fact]
    public void A_call_has_its_reports_and_then_its_takes() =>
        AssertGolden(
            new PermitBatch(
                Uses,
                [
                    new(Key, Bucket, Permits: 2, Prefetch: 260, WillRepeat: false),
                    new(Key, Window, Permits: 0, Prefetch: 0, WillRepeat: true),
                ]
            ),
            $"""
            01
            {UsesBytes}
            0200
            {BucketBytes} 02000000 04010000 00 // permits, prefetch, waits in a queue
            {WindowBytes} 00000000 00000000 01
            """
        );

    [Fact]
    public void A_take_says_whether_its_bucket_refills_evenly() =>
        AssertGolden(
            new PermitBatch(
                [],
                [new(Key, Bucket with { RefillsEvenly = true }, 2, Prefetch: 0, WillRepeat: true)]
            ),
            $"01 0000 0100 {BucketBytes} 02000000 00000000 03"
        );

    [Theory]
    [InlineData(false, false, "04")]
    [InlineData(false, true, "06")]
    [InlineData(true, true, "07")]
    public void A_take_says_whether_later_takes_wait_behind_it(bool waits, bool isEven, string flags) =>
        AssertGolden(
            new PermitBatch(
                [],
                [
                    new(Key, Bucket with { RefillsEvenly = isEven }, 2, Prefetch: 0, waits)
                    {
                        KeepsOrder = true,
                    },
                ]
            ),
            $"01 0000 0100 {BucketBytes} 02000000 00000000 {flags}"
        );

    [Fact]
    public void A_take_says_whether_its_queue_has_more_requests() =>
        AssertGolden(
            new PermitBatch([], [new(Key, Bucket, 2, Prefetch: 0, WillRepeat: true) { HasMore = true }]),
            $"01 0000 0100 {BucketBytes} 02000000 00000000 09"
        );

    [Fact]
    public void An_empty_call_has_two_counts() => AssertGolden(new PermitBatch([], []), "01 0000 0000");

    [Fact]
    public void A_reply_has_an_answer_for_each_take()
    {
        Answer[] answers =
        [
            new(Verdict.Granted, Prefetch: 260, Remaining: 70_000, Wait: 150_000_000),
            new(Verdict.Refused, Prefetch: 0, Remaining: 1, Wait: 36_000_000_000),
            new(Verdict.NotOwner, Prefetch: 0, Remaining: 0, Wait: 0),
        ];
        const string Listing = """
            0300
            01 04010000 70110100 80d1f00800000000 // verdict, prefetch, remaining, wait
            02 00000000 01000000 0068c46108000000
            03 00000000 00000000 0000000000000000
            """;

        GoldenBytes.AssertEqual(Listing, LimitCodec.Write(answers));
        Assert.Equal(answers, LimitCodec.ReadAnswers(GoldenBytes.Parse(Listing)));
    }

    [Fact]
    public void A_handover_has_two_roles_two_flags_and_its_counts()
    {
        AssertGolden(
            new Handover(LimitRole.Guest, LimitRole.Owner, Uses) { IsLast = true },
            $"02 01 02 01 00 {UsesBytes}"
        );
        AssertGolden(
            new Handover(LimitRole.Owner, LimitRole.Unknown, []) { IsUnconfirmed = true },
            "02 02 00 00 01 0000"
        );
    }

    [Fact]
    public void The_topic_the_hash_of_a_key_and_its_shard_are_those_of_the_release()
    {
        var key = LimitKey.Of(LimitKey.TableOf("search"), Window, "zoë");

        Assert.Equal("swim:limits", RateLimitExtension.TopicName);
        Assert.Equal(
            "5b4e5ac5dd18a6ab 373feaaca81a7a9a9041a9b3ca4bd137 37",
            $"{key.Table:x16} {key.Digest:x32} {key.Shard:x2}"
        );
    }

    [Fact]
    public void The_id_of_an_instance_and_the_owners_of_the_shards_are_those_of_the_release()
    {
        var roster = new OwnerRoster { Self = Owner("10.0.0.1:7946#1") };

        foreach (var peer in new[] { Owner("10.0.0.2:7946#2"), Owner("[fd00::3]:7000#3") })
        {
            roster.Peers.FindOrAdd(peer.Identity)!.Role = peer.Role;
        }

        roster.Assign();
        var owners = Enumerable
            .Range(0, 32)
            .Select(shard => roster.OwnerOf(new(0, (UInt128)(shard * 8)))!.Identity.Generation);

        Assert.Equal(
            "57f00fab34790ad9 22121212113223131311231213113211",
            $"{roster.Self.Id:x16} {string.Concat(owners)}"
        );

        static LimitPeer Owner(string identity) =>
            new(GoldenBytes.Identity(identity)) { Role = LimitRole.Owner };
    }

    private static void AssertGolden(PermitBatch batch, string listing)
    {
        GoldenBytes.AssertEqual(listing, LimitCodec.Write(batch));
        var read = Assert.IsType<PermitBatch>(LimitCodec.Read(GoldenBytes.Parse(listing)));
        Assert.Equal(batch.Reports, read.Reports);
        Assert.Equal(batch.Acquires, read.Acquires);
    }

    private static void AssertGolden(Handover handover, string listing)
    {
        GoldenBytes.AssertEqual(listing, LimitCodec.Write(handover));
        var read = Assert.IsType<Handover>(LimitCodec.Read(GoldenBytes.Parse(listing)));
        Assert.Equal(handover.Counts, read.Counts);
        Assert.Equal(handover, read with { Counts = handover.Counts });
    }
}
