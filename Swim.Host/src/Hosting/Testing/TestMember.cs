using System.Net;

namespace Swim.Host;

/// <summary>One member of a test host.</summary>
/// <param name="all">The members of its test cluster.</param>
/// <param name="time">Advances the test's clock; null if the test cluster cannot.</param>
/// <param name="name">The name that was given to <c>AddSwim</c>.</param>
/// <param name="crash">Ends the member as a crash would.</param>
internal sealed class TestMember(
    TestClusterMembers all,
    TestTime? time,
    string name,
    Func<CancellationToken, Task> crash
) : ITestHost
{
    /// <summary>What a user must know whose member waits for a clock that nothing advances.</summary>
    public const string ClockAdvice =
        "This test host has its own TimeProvider, and Swim uses that clock too. While it stands still, members may not meet, and no job begins. Create the test cluster as new SwimTestCluster { AdvanceClock = clock.Advance }, and let time pass with its AdvanceAsync.";

    private readonly Lock _lock = new();
    private long _startedAt;
    private bool _needsTime;

    // The node whose log is still to get the advice.
    private SwimNode? _unadvised;

    public string Name => name;

    /// <summary>Null until it has started.</summary>
    public SwimNode? Node { get; set; }

    /// <summary>Whether its clock stood still while it started, and the test cluster cannot advance that clock.</summary>
    public bool HasStoppedClock { get; private set; }

    /// <summary>The members that were its seeds, and that its options let it meet.</summary>
    public TestMember[] Seeds { get; set; } = [];

    public SwimNode Start(SwimNodeOptions options, NodeStarter start)
    {
        _startedAt = options.TimeProvider.GetTimestamp();
        var node = all.Start(this, options, start);
        HasStoppedClock = time is null && options.TimeProvider.GetTimestamp() == _startedAt;

        lock (_lock)
        {
            _unadvised = HasStoppedClock ? node : null;
            _needsTime |= node.Options.Seeds.Count + node.Options.SeedProviders.Count > 0;
            AdviseOfClock();
        }

        all.RunningOf(name, options.ClusterName)
            .FindAll(other => other != this)
            .ForEach(other => other.NeedTime());
        return node;
    }

    public void NeedTime()
    {
        lock (_lock)
        {
            _needsTime = true;
            AdviseOfClock();
        }
    }

    public Task CrashAsync(CancellationToken cancellationToken) => crash(cancellationToken);

    public bool IsSeparatedFrom(IPEndPoint other) => all.AreSeparated(Node?.LocalEndPoint, other);

    /// <summary>With a clock that stands still, a member that has begun to wait would never look again.</summary>
    public bool KnowsAllHosts(SwimSnapshot<NodeIdentity> snapshot) =>
        Node is not null && (HasStoppedClock || all.KnowsAllThatItMeets(this, snapshot));

    public void HoldClock(object work) => time?.Pending.Begin(work);

    public void ReleaseClock(object work) => time?.Pending.End(work);

    public void SlowClock() => time?.Slow();

    /// <summary>A clock that has moved since the start is advanced by the test itself.</summary>
    private void AdviseOfClock()
    {
        if (!_needsTime || _unadvised is not { } node)
        {
            return;
        }

        _unadvised = null;

        if (
            node.Options.TimeProvider.GetTimestamp() == _startedAt
            && !node.Context.Checks.IsAcknowledged(ProductionCheck.DoubtfulSetting.Id)
        )
        {
            Log.DoubtfulSetting(node.Logger, ClockAdvice);
        }
    }
}
