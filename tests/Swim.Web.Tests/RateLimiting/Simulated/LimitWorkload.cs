using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>
/// R27.1, R27.3 to R27.5: instances get requests for a few keys, which change every few seconds. The windows outlast the run, so all grants of
/// a key can be compared with the manual's bound for the faults of its own time.
/// </summary>
internal sealed class LimitWorkload(FaultRun run) : Workload(run)
{
    private const double KeySeconds = 6;

    // The default OwnerTimeout, as the manual states it.
    private const double TimeoutSeconds = 1;

    // The owner frees the permits of an instance that it has not heard for ten seconds.
    private const double RecoverySeconds = 12;

    private static readonly TimeSpan Window = TimeSpan.FromHours(1);
    private static readonly LimitRule Concurrency = LimitRule.OfConcurrency(8);
    private static readonly LimitKey HeldKey = VirtualLimits.KeyOf(Concurrency, "held");

    // Only the large limit has prefetched permits.
    private static readonly LimitRule[] Rules =
    [
        LimitRule.OfWindow(20, Window, 1),
        LimitRule.OfWindow(200, Window, 360),
        LimitRule.OfBucket(20, Window, 20) with
        {
            RefillsEvenly = true,
        },
    ];

    private readonly Dictionary<VirtualProcess, VirtualLimits> _instances = [];
    private readonly AllowedExcess _allowed = new(run);
    private readonly HashSet<VirtualProcess> _hasServed = [];
    private readonly List<(VirtualLimits At, PermitRequest Request, Count? Count, double Since)> _open = [];
    private readonly List<(VirtualLimits At, PermitRequest Request, double Until)> _held = [];
    private readonly Dictionary<(LimitRule Rule, int Period), Count> _counts = [];

    public override double Pace => 0.06;

    public override bool HasRecovered => Now > Run.CalmSince + RecoverySeconds;

    public override IEnumerable<Floor> Floors =>
        [
            new(
                "keys at their limit",
                _counts.Values.Count(one => one.LeastRefused is not null),
                LeastMean: 12
            ),
            new("keys over their limit", _counts.Values.Count(one => one.Granted > one.Limit), LeastMean: 0),
            new(
                "keys over 1.5 times their limit",
                _counts.Values.Count(one => 2 * one.Granted > 3 * one.Limit),
                LeastMean: 0
            ),
            new(
                "keys that may get twice their limit",
                _counts.Values.Count(one => ExcessOf(one, one.From + KeySeconds) > 0),
                LeastMean: 0
            ),
            new("keys", _counts.Count, LeastMean: 0),
        ];

    /// <summary>A readiness probe keeps requests from an instance that has not joined.</summary>
    private List<VirtualLimits> Serving =>
        [
            .. Fleet
                .Running.Where(one => one.IsServing && one.Context.View.Phase == MemberPhase.Joined)
                .Select(one => _instances[one]),
        ];

    public override void Attach(VirtualProcess process) => _instances[process] = new VirtualLimits(process);

    public override void Stopping(VirtualProcess process) => Release(one => one.Process == process);

    public override void Work()
    {
        TakeResults();
        Release(one => false);

        if (Serving is not [_, ..] serving)
        {
            return;
        }

        // An instance that stops still has its last requests.
        var stopping = Fleet.Running.Where(one =>
            one is { IsStopping: true, IsAvailable: true } && _hasServed.Contains(one)
        );
        _hasServed.UnionWith(serving.Select(one => one.Process));
        var at = Random.Draw([.. serving, .. stopping.Select(one => _instances[one])]);

        if (Random.Next(3) == 0)
        {
            _open.Add((at, at.Acquire(Concurrency, "held", Random.Next(1, 3)), null, Now));
            return;
        }

        var rule = Random.Draw(Rules);
        var period = (int)(Now / KeySeconds);
        _counts.TryAdd(
            (rule, period),
            new Count(VirtualLimits.KeyOf(rule, $"{period}"), rule.Limit, period * KeySeconds)
        );
        var permits = Random.Next(1, rule.Limit / 8 + 1);
        _open.Add((at, at.Acquire(rule, $"{period}", permits), _counts[(rule, period)], Now));
    }

    public override void Finish()
    {
        Cluster.Run(TimeoutSeconds + 0.1);
        TakeResults();
        Release(_ => true);
        Cluster.Run(0.1);
        Assert.Equal(Concurrency.Limit, Spend(Concurrency, "held"));
        Assert.All(Rules, rule => Assert.InRange(Spend(rule, "new"), rule.Limit * 96 / 100, rule.Limit));

        foreach (var count in _counts.Values.Where(one => one.LeastRefused is not null))
        {
            // The prefetched permits of the instances may leave 4% unused.
            Assert.True(
                count.Granted + count.Unknown + count.LeastRefused > count.Limit * 96 / 100
                    || ExcessOf(count, count.From + KeySeconds) > 0,
                $"A request was refused although only {count.Granted} of {count.Limit} permits were granted from {count.From} s on."
            );
        }
    }

    /// <summary>Releases the permits whose time is over, and all those of some instances.</summary>
    private void Release(Predicate<VirtualLimits> isDue)
    {
        foreach (
            var one in _held.FindAll(one => one.At.Process.IsAvailable && (one.Until <= Now || isDue(one.At)))
        )
        {
            _held.Remove(one);
            one.At.Release(one.Request);
        }
    }

    private void TakeResults()
    {
        // The owner may have counted a request whose process has ended before it was looked at.
        foreach (var ended in _open.Where(one => !one.At.Process.IsRunning))
        {
            ended.Count?.Unknown += ended.Request.Permits;
        }

        _open.RemoveAll(one => !one.At.Process.IsRunning);

        foreach (var (at, request, count, since) in _open)
        {
            if (request.Result is null)
            {
                var waitsSince = Math.Max(since, TimeSpan.FromTicks(at.Process.PausedUntil).TotalSeconds);
                Assert.True(
                    Now <= waitsSince + TimeoutSeconds + 0.005,
                    $"A request still waits at {at}, since {since:0.000} s."
                );
            }
            else if (count is not null)
            {
                Add(count, request);
            }
            else if (request.Result == PermitResult.Granted)
            {
                _held.Add((at, request, Now + Random.NextDouble()));
            }
        }

        _open.RemoveAll(one => one.Request.Result is not null);

        // R27.5: the permits of an instance are free once it has said farewell.
        _held.RemoveAll(one =>
            !one.At.Process.IsRunning || one.At.Process.Context.View.Phase == MemberPhase.Stopped
        );
        var held = _held.Sum(one => one.Request.Permits);
        Assert.True(
            held <= Concurrency.Limit
                || held <= Concurrency.Limit + _allowed.Of(HeldKey, Concurrency.Limit, Now - 3, Now),
            $"Too many permits are held: {held} of {Concurrency.Limit}."
        );
    }

    private void Add(Count count, PermitRequest request)
    {
        if (request.Result != PermitResult.Granted)
        {
            count.LeastRefused = Math.Min(count.LeastRefused ?? int.MaxValue, request.Permits);
            return;
        }

        count.Granted += request.Permits;
        Assert.True(
            count.Granted <= count.Limit || count.Granted <= count.Limit + ExcessOf(count, Now),
            $"Too many permits were granted: {count.Granted} of {count.Limit} from {count.From} s on."
        );
    }

    private int ExcessOf(Count count, double until) => _allowed.Of(count.Key, count.Limit, count.From, until);

    private int Spend(LimitRule rule, string key)
    {
        var requests = Enumerable
            .Range(0, 2 * rule.Limit)
            .Select(_ => Random.Draw(Serving).Acquire(rule, key))
            .ToList();
        Cluster.Run(0.11);
        return requests.Count(request => request.Result == PermitResult.Granted);
    }

    /// <summary>What has become of the requests for one key.</summary>
    private sealed class Count(LimitKey key, int limit, double from)
    {
        public LimitKey Key => key;
        public int Limit => limit;
        public double From => from;
        public int Granted { get; set; }
        public int Unknown { get; set; }

        /// <summary>The smallest request that was refused.</summary>
        public int? LeastRefused { get; set; }
    }
}
