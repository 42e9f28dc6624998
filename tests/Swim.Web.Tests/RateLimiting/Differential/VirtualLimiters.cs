using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Swim.FaultSimulation;
using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.RateLimiting.Differential;

/// <summary>One named limit at each member of a virtual cluster.</summary>
internal sealed class VirtualLimiters
{
    private readonly VirtualCluster _cluster;
    private readonly List<LocalLimit> _local = [];

    public VirtualLimiters(int members, int randomSeed = 1)
    {
        _cluster = new(randomSeed);
        _cluster.Degrade(0);

        for (var count = 0; count < members; count++)
        {
            _cluster.Add(null, [.. _cluster.Machines.Take(1)]).StartWith(Attach);
            Run(0.01);
        }

        _cluster.Within(30, () => _cluster.IsWhole);
        Run(3);
    }

    public List<SwimRateLimit> Limits { get; } = [];

    public KeptLog Log { get; } = new();

    public void Run(double seconds) => _cluster.Run(seconds);

    /// <summary>Gives the members the time for a request that is not queued, and returns its lease.</summary>
    public Task<RateLimitLease> AcquireAsync(RateLimiter limiter, int permits = 1)
    {
        var lease = limiter.AcquireAsync(permits, Deadline.Token).AsTask();
        Run(0.1);
        return lease.Within("the request ends");
    }

    /// <summary>Begins an attempt on a thread of its own, and returns when the attempt has ended or blocks for the owner.</summary>
    public Task<RateLimitLease> BeginAttempt(RateLimiter limiter, int permits = 1)
    {
        var before = CountWaiting();
        var attempt = new Task<RateLimitLease>(() => limiter.AttemptAcquire(permits));
        var thread = new Thread(attempt.RunSynchronously);
        thread.Start();
        Assert.True(
            SpinWait.SpinUntil(
                () =>
                    attempt.IsCompleted
                    || (CountWaiting() > before && thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin)),
                Deadline.Generous
            )
        );
        return attempt;
    }

    /// <summary>Returns a key that the first member counts. Only there is a request decided at once.</summary>
    public string KeyOfFirstMember(LimitShape shape) =>
        Enumerable
            .Range(0, 1000)
            .Select(number => $"key {number}")
            .First(key => shape.Create(Limits[0], key).AcquireAsync(0, Deadline.Token).AsTask().IsCompleted);

    private int CountWaiting() => _local.Sum(limit => limit.LatestKey?.WaitingRequests ?? 0);

    private void Attach(VirtualProcess process)
    {
        var driver = RateLimitExtension.Attach(process.Context, new(), Log.Logger);
        var limits = new NamedLimits(driver, new(), new HttpContextAccessor());
        Limits.Add(limits.Get("test", isForRequests: false));
        _local.Add(driver.Shared.LimitOf("test"));
    }
}
