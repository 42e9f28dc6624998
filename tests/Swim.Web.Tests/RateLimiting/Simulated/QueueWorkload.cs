using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>
/// R27.7: more callers wait at each instance than the limit can serve. In each stretch without a fault or a change of members, the instances
/// get about equal shares, and together nearly the whole limit.
/// </summary>
internal sealed class QueueWorkload : Workload
{
    private const double StretchSeconds = 8;

    // The owner frees the permits of an instance that it has not heard for ten seconds.
    private const double RecoverySeconds = 12;

    // A caller of the concurrency limiter keeps its permit for this long.
    private const double HoldSeconds = 0.25;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    // The limits lie above and below the number of instances, and above and below the size from which permits are prefetched.
    private static readonly (LimitRule Rule, int PerSecond)[] Limits =
    [
        (LimitRule.OfWindow(4, Second, 1), 4),
        (LimitRule.OfWindow(100, Second, 1), 100),
        (LimitRule.OfWindow(30, Second, 5), 30),
        (LimitRule.OfBucket(100, Second, 100), 100),
        (LimitRule.OfBucket(20, Second, 20) with { RefillsEvenly = true }, 20),
        (LimitRule.OfConcurrency(8), (int)(8 / HoldSeconds)),
    ];

    private readonly LimitRule _rule;
    private readonly int _perSecond;
    private readonly Dictionary<VirtualProcess, Callers> _instances = [];
    private List<VirtualProcess> _members = [];
    private double _stretchBegin;
    private double _lastJudged;

    public QueueWorkload(FaultRun run)
        : base(run) => (_rule, _perSecond) = Limits[run.Scenario.RandomSeed % Limits.Length];

    public override double Pace => 0.05;

    /// <summary>Every run judges at least one stretch.</summary>
    public override bool HasRecovered => _lastJudged > Run.CalmSince;

    public override void Attach(VirtualProcess process) => _instances[process] = new(new(process));

    public override void Work()
    {
        var members = Fleet.Running.FindAll(one =>
            one.IsServing && one.Context.View.Phase == MemberPhase.Joined
        );
        members.ForEach(one => Call(_instances[one]));

        if (
            !members.SequenceEqual(_members)
            || members.Count != Fleet.Running.Count
            || Timeline.Has(Harm.Outage | Harm.BrokenTcp | Harm.ForgedEnd, Now - RecoverySeconds, Now)
        )
        {
            _members = members;
            BeginStretch(Now + 3);
        }
        else if (Now >= _stretchBegin + StretchSeconds)
        {
            Judge([.. members.Select(one => _instances[one].Granted)]);
            BeginStretch(Now);
        }
    }

    public override void Finish() { }

    private void BeginStretch(double time)
    {
        _stretchBegin = time;
        _members.ForEach(one => _instances[one].Granted = 0);
    }

    private void Judge(int[] granted)
    {
        // A stretch may begin just after a refill, and a permit of concurrency is idle until its next caller has asked again.
        var least = _perSecond * (StretchSeconds - 1) * (_rule.Kind == LimitKind.Concurrency ? 0.8 : 0.96);
        var shares = string.Join(", ", granted);
        Assert.True(granted.Sum() >= least, $"Permits stay unused while callers wait: {shares} of {_rule}.");
        Assert.True(granted.Min() >= (0.75 * granted.Average()) - 1, $"Unequal shares: {shares} of {_rule}.");
        _lastJudged = Now;
    }

    private void Call(Callers callers)
    {
        foreach (var request in callers.Waiting.FindAll(one => one.Result == PermitResult.Granted))
        {
            callers.Granted += Now >= _stretchBegin ? 1 : 0;

            if (request.NeedsRelease)
            {
                Cluster.After(HoldSeconds - Pace, () => callers.Release(request));
            }
        }

        callers.Waiting.RemoveAll(one => one.Result is not null);

        for (var count = callers.Waiting.Count; count < _rule.Limit + 2; count++)
        {
            callers.Waiting.Add(callers.At.Acquire(_rule, "queued", queue: 1000));
        }
    }

    /// <summary>The callers at one instance.</summary>
    private sealed class Callers(VirtualLimits at)
    {
        public VirtualLimits At => at;
        public List<PermitRequest> Waiting { get; } = [];

        /// <summary>The permits that these callers have got in the current stretch.</summary>
        public int Granted { get; set; }

        public void Release(PermitRequest request)
        {
            if (at.Process.IsAvailable)
            {
                at.Release(request);
            }
            else if (at.Process.IsRunning)
            {
                at.Process.Cluster.After(HoldSeconds, () => Release(request));
            }
        }
    }
}
