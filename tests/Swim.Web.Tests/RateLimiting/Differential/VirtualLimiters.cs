using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Swim.FaultSimulation;
using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.RateLimiting.Differential;

/// <summary>One named limit at each member of a virtual cluster.</summary>
internal sealed class VirtualLimiters
{
    private readonly VirtualCluster _cluster;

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

    /// <summary>Returns a key that the first member counts. Only there is an attempt decided at once.</summary>
    public string KeyOfFirstMember(LimitShape shape) =>
        Enumerable
            .Range(0, 1000)
            .Select(number => $"key {number}")
            .First(key => shape.Create(Limits[0], key).AttemptAcquire(0).IsAcquired);

    private void Attach(VirtualProcess process)
    {
        var driver = RateLimitExtension.Attach(process.Context, new(), Log.Logger);
        var limits = new NamedLimits(driver, new(), new HttpContextAccessor(), Log.Logger);
        Limits.Add(limits.Get("test", isForRequests: false));
    }
}
