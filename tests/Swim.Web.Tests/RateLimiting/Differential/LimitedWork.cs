using System.Collections.Concurrent;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Polly;
using Polly.RateLimiting;
using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.RateLimiting.Differential;

public enum LimiterUse
{
    Partitions,
    Attempts,
    ChainForEachUser,
    ChainOfPartitions,
    Polly,
    Policy,
    PolicyBehindGlobalLimiter,
}

/// <summary>A piece of work of a user. It begins if its limiters allow that, and holds their permits until the test ends it.</summary>
internal sealed record LimitedWork(int Script, string User, int Permits, LimitShape First, LimitShape Second)
{
    public TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string KeyOfUser => $"{Script} {User}";

    public string KeyOfAll => $"{Script}";

    public Task RunAsync()
    {
        Begun.SetResult();
        return End.Task.WaitAsync(Deadline.Generous);
    }
}

/// <summary>An application that uses its limiters in one way. It has Swim's limiters if it has Swim, and otherwise Microsoft's.</summary>
internal sealed class LimitedApplication : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, LimitedWork> _requests = [];
    private readonly Dictionary<(int Instance, int Script), PartitionedRateLimiter<LimitedWork>> _limiters =
    [];
    private readonly LimiterUse _use;

    public LimitedApplication(LimiterUse use, bool passesOptionsToMiddleware = false)
    {
        _use = use;
        Sites = new()
        {
            PassesOptionsToMiddleware = passesOptionsToMiddleware,
            Limits = AddLimits,
            Map = app =>
                app.MapGet("/{work}", context => WorkOf(context).RunAsync()).RequireRateLimiting("user"),
        };
    }

    public LimitedSites Sites { get; }

    /// <summary>The task ends when the work has been refused, or has run and released its permits.</summary>
    public Task RunAsync(int instance, LimitedWork work) =>
        _use switch
        {
            LimiterUse.Policy or LimiterUse.PolicyBehindGlobalLimiter => RequestAsync(instance, work),
            LimiterUse.Polly => RunInPipelineAsync(LimiterAt(instance, work), work),
            _ => RunWithLeaseAsync(LimiterAt(instance, work), work),
        };

    /// <summary>A request for no permits travels behind the releases of its instance, so these have reached their owners when it ends.</summary>
    public async Task AwaitReleasesAsync(int instance, LimitedWork work)
    {
        var services = Sites.All[instance].Services;
        var shape = new LimitShape(LimiterKind.Concurrency, work.First.Limit);
        await LookAsync(shape.Create(LimitOf(services, "first"), work.KeyOfUser));

        foreach (var key in (string[])[work.KeyOfUser, work.KeyOfAll])
        {
            await LookAsync(
                (shape with { Limit = work.Second.Limit }).Create(LimitOf(services, "second"), key)
            );
        }

        static Task LookAsync(RateLimiter limiter) => limiter.AcquireAsync(0, Deadline.Token).AsTask();
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_limiters.Values.Select(limiter => limiter.DisposeAsync().AsTask()));
        await Sites.DisposeAsync();
    }

    private static SwimRateLimit? LimitOf(IServiceProvider services, string name) =>
        services.GetService<NamedLimits>() is null ? null : services.GetSwimRateLimit(name);

    private static SwimRateLimit? LimitOf(HttpContext context, string name) =>
        context.RequestServices.GetService<NamedLimits>() is null ? null : context.GetSwimRateLimit(name);

    private static async Task RunInPipelineAsync(
        PartitionedRateLimiter<LimitedWork> limiter,
        LimitedWork work
    )
    {
        var strategy = new RateLimiterStrategyOptions
        {
            RateLimiter = call => limiter.AcquireAsync(work, work.Permits, call.Context.CancellationToken),
        };
        var pipeline = new ResiliencePipelineBuilder().AddRateLimiter(strategy).Build();
        var failure = await Record.ExceptionAsync(() =>
            pipeline.ExecuteAsync(_ => new(work.RunAsync()), Deadline.Token).AsTask()
        );
        Assert.True(failure is null or RateLimiterRejectedException, $"{failure}");
    }

    private async Task RunWithLeaseAsync(PartitionedRateLimiter<LimitedWork> limiter, LimitedWork work)
    {
        using var lease =
            _use == LimiterUse.Attempts
                ? limiter.AttemptAcquire(work, work.Permits)
                : await limiter.AcquireAsync(work, work.Permits, Deadline.Token);

        if (lease.IsAcquired)
        {
            await work.RunAsync();
        }
    }

    private async Task RequestAsync(int instance, LimitedWork work)
    {
        var name = $"{_requests.Count}";
        _requests[name] = work;
        using var response = await Sites.Client.GetAsync($"{Sites.All[instance].Url}/{name}", Deadline.Token);
        Assert.Equal(work.Begun.Task.IsCompleted ? 200 : 429, (int)response.StatusCode);
    }

    private LimitedWork WorkOf(HttpContext context) => _requests[$"{context.Request.RouteValues["work"]}"];

    private void AddLimits(RateLimiterOptions limits)
    {
        limits.AddPolicy("user", context =>
            WorkOf(context).First.Partition(LimitOf(context, "first"), WorkOf(context).KeyOfUser)
        );

        if (_use == LimiterUse.PolicyBehindGlobalLimiter)
        {
            limits.GlobalLimiter = PartitionedRateLimiter.Create<HttpContext, string>(context =>
                WorkOf(context).Second.Partition(LimitOf(context, "second"), WorkOf(context).KeyOfAll)
            );
        }
    }

    private PartitionedRateLimiter<LimitedWork> LimiterAt(int instance, LimitedWork work)
    {
        if (!_limiters.TryGetValue((instance, work.Script), out var limiter))
        {
            var services = Sites.All[instance].Services;
            _limiters[(instance, work.Script)] = limiter = MakeLimiter(
                LimitOf(services, "first"),
                LimitOf(services, "second")
            );
        }

        return limiter;
    }

    private PartitionedRateLimiter<LimitedWork> MakeLimiter(SwimRateLimit? first, SwimRateLimit? second)
    {
        return _use switch
        {
            LimiterUse.ChainForEachUser => Partitioned(work =>
                RateLimitPartition.Get(work.KeyOfUser, key =>
                    RateLimiter.CreateChained(work.First.Create(first, key), work.Second.Create(second, key))
                )
            ),
            LimiterUse.ChainOfPartitions => PartitionedRateLimiter.CreateChained(
                Partitioned(work => work.First.Partition(first, work.KeyOfUser)),
                Partitioned(work => work.Second.Partition(second, work.KeyOfAll))
            ),
            _ => Partitioned(work => work.First.Partition(first, work.KeyOfUser)),
        };

        static PartitionedRateLimiter<LimitedWork> Partitioned(
            Func<LimitedWork, RateLimitPartition<string>> partition
        ) => PartitionedRateLimiter.Create(partition);
    }
}
