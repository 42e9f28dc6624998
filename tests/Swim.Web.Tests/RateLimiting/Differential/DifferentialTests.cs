namespace Swim.Web.Tests.RateLimiting.Differential;

/// <summary>R27.7, R27.8, R27.10: the same random calls get the same results from Microsoft's limiters and from Swim's.</summary>
public sealed class DifferentialTests
{
    public static MatrixTheoryData<LimiterKind, int> KindsAndMembers =>
        new(Enum.GetValues<LimiterKind>(), [1, 3]);

    public static MatrixTheoryData<LimiterUse, int> UsesAndInstances =>
        new(Enum.GetValues<LimiterUse>(), [1, 3]);

    [Theory, MemberData(nameof(KindsAndMembers))]
    [Trait("Tier", "Slow")]
    public Task A_limiter_grants_queues_and_refills_like_the_original(LimiterKind kind, int members) =>
        RandomRuns.PlayAsync(1, 12, randomSeed => new TimedScript(kind, members, randomSeed).PlayAsync());

    [Theory, MemberData(nameof(UsesAndInstances))]
    [Trait("Tier", "Slow")]
    public async Task An_application_runs_the_same_work_as_with_the_originals(LimiterUse use, int instances)
    {
        await using var original = new LimitedApplication(use);
        await using var swim = new LimitedApplication(use);
        await original.Sites.StartWithoutSwimAsync();
        await swim.Sites.StartAsync(instances);
        await RandomRuns.PlayAsync(1, 8, randomSeed => PlayAsync(use, original, swim, randomSeed));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_middleware_that_is_passed_its_options_runs_the_same_work_as_with_the_originals()
    {
        const LimiterUse Use = LimiterUse.PolicyBehindGlobalLimiter;
        await using var original = new LimitedApplication(Use);
        await using var swim = new LimitedApplication(Use, passesOptionsToMiddleware: true);
        await original.Sites.StartWithoutSwimAsync();
        await swim.Sites.StartAsync();
        await RandomRuns.PlayAsync(1, 8, randomSeed => PlayAsync(Use, original, swim, randomSeed));
    }

    private static async Task PlayAsync(
        LimiterUse use,
        LimitedApplication original,
        LimitedApplication swim,
        int randomSeed
    )
    {
        var random = new Random(randomSeed);
        var first = LimitShape.Draw(random) with { Kind = (LimiterKind)(randomSeed % 4) };
        var second = LimitShape.Draw(random) with { Limit = random.Next(5, 20) };

        if (use == LimiterUse.PolicyBehindGlobalLimiter && Difference.Excuses(Difference.RefusedRequests))
        {
            first = first with { Limit = 60 };
        }

        List<(Func<Task> EndOriginal, Func<Task> EndSwim)> running = [];

        for (var step = 0; step < 40; step++)
        {
            if (running.Count > 0 && random.Next(4) == 0)
            {
                await EndAsync(random.Next(running.Count));
                continue;
            }

            var instance = random.Next(swim.Sites.All.Count);
            var (user, permits) = ($"user {random.Next(3)}", random.Next(1, 3));
            var expected = await BeginAsync(original, 0, new(randomSeed, user, permits, first, second));
            var actual = await BeginAsync(swim, instance, new(randomSeed, user, permits, first, second));
            Assert.True(
                (expected is null) == (actual is null),
                $"Only {(expected is null ? "Swim" : "Microsoft")} granted step {step}, with {first} and {second}."
            );

            if (expected is not null)
            {
                running.Add((expected, actual!));
            }
        }

        while (running.Count > 0)
        {
            await EndAsync(0);
        }

        async Task EndAsync(int place)
        {
            await running[place].EndOriginal();
            await running[place].EndSwim();
            running.RemoveAt(place);
        }
    }

    /// <summary>Returns what ends the work; null if it was refused.</summary>
    private static async Task<Func<Task>?> BeginAsync(
        LimitedApplication application,
        int instance,
        LimitedWork work
    )
    {
        var run = application.RunAsync(instance, work);
        await Task.WhenAny(run, work.Begun.Task).Within("the work begins or is refused");

        if (work.Begun.Task.IsCompleted)
        {
            return EndAsync;
        }

        await EndAsync();
        return null;

        async Task EndAsync()
        {
            work.End.SetResult();
            await run.Within("the work ends");
            await application.AwaitReleasesAsync(instance, work);
        }
    }
}
