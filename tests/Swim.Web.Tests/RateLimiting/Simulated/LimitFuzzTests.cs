using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>The rate limiters beside a member that sends damaged requests, replies and counts, as in <see cref="FeatureFuzzTests"/>.</summary>
public sealed class LimitFuzzTests
{
    [Fact]
    [Trait("Tier", "Slow")]
    public void A_limit_is_exact_after_any_messages_about_permits() => RandomRuns.Play(1, 3, Fuzz);

    [Fact]
    public void R27_10_A_request_tells_the_owner_that_its_bucket_refills_evenly()
    {
        var acquire = ((PermitBatch)LimitCodec.Read(ValidLimits.Batch)!).Acquires[0];
        var rule = LimitRule.OfBucket(5, TimeSpan.FromMinutes(1), 5) with { RefillsEvenly = true };

        var read = LimitCodec.Read(LimitCodec.Write(new PermitBatch([], [acquire with { Rule = rule }])));

        Assert.Equal(rule, Assert.IsType<PermitBatch>(read).Acquires[0].Rule);
    }

    [Fact]
    public void A_message_that_is_cut_or_breaks_a_bound_is_refused()
    {
        var acquire = ((PermitBatch)LimitCodec.Read(ValidLimits.Batch)!).Acquires[0];
        AcquireRequest[] wrong =
        [
            acquire with
            {
                Permits = 6,
            },
            acquire with
            {
                Prefetch = -1,
            },
            acquire with
            {
                Rule = acquire.Rule with { Period = 0 },
            },
        ];

        Assert.Equal(ValidLimits.Rules[0], acquire.Rule);
        Assert.Null(LimitCodec.Read(ValidLimits.Batch.AsSpan(..^1)));
        Assert.Null(LimitCodec.Read([.. ValidLimits.Batch, 0]));
        Assert.All(wrong, one => Assert.Null(LimitCodec.Read(LimitCodec.Write(new PermitBatch([], [one])))));
    }

    private static void Fuzz(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        var all = VirtualLimits.Form(cluster, 3);
        var faulty = new FaultyMember(cluster, all[0].Machine);
        faulty.AddCall(RateLimitExtension.TopicName, ValidLimits.Batch);

        for (var round = 0; round < 200; round++)
        {
            cluster
                .Draw(all)
                .Acquire(cluster.Draw(ValidLimits.Rules), $"{cluster.Random.Next(6)}", queue: round % 3);
            all[0]
                .Driver.Send(
                    cluster.Draw(all[1..]).Machine.Identity,
                    Damage.OfAny([ValidLimits.Handover], cluster.Random)
                );
            faulty.Repeat(5);
            cluster.Run(0.1);
        }

        Assert.True(faulty.DamagedReplies > 0);
        all[0].Machine.Crash();
        cluster.Run(30);

        foreach (var rule in ValidLimits.Rules)
        {
            var requests = Enumerable
                .Range(0, 20)
                .Select(i => all[1 + (i % 2)].Acquire(rule, "new"))
                .ToList();
            cluster.Run(0.11);
            Assert.Equal(5, requests.Count(request => request.Result == PermitResult.Granted));
        }
    }
}
