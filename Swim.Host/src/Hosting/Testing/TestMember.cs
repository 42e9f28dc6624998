using System.Net;

namespace Swim.Host;

/// <summary>One member of a test host.</summary>
/// <param name="all">The members of its test cluster.</param>
/// <param name="time">Advances the test's clock; null if the test cluster cannot.</param>
/// <param name="name">The name that was given to <c>AddSwim</c>.</param>
/// <param name="clock">The clock of its host.</param>
/// <param name="crash">Ends the member as a crash would.</param>
internal sealed class TestMember(
    TestClusterMembers all,
    TestTime? time,
    string name,
    TimeProvider clock,
    Func<CancellationToken, Task> crash
) : ITestHost
{
    /// <summary>The advice for a user whose member waits for a clock that nothing advances.</summary>
    public const string ClockAdvice =
        "This test host has its own TimeProvider, and Swim uses that clock too. While it stands still, members may not meet, and no job begins. Create the test cluster as new SwimTestCluster { AdvanceClock = clock.Advance }, and let time pass with its AdvanceAsync.";

    private readonly Lock _lock = new();
    private Action? _catchUp;
    private long _startedAt;
    private bool _needsTime;
    private bool _hasAdvisedOfWait;
    private bool _lacksAdvice;

    public string Name => name;

    public TestTraffic Traffic => all.Traffic;

    /// <summary>The node of the member; null until the member has started.</summary>
    public SwimNode? Node { get; set; }

    /// <summary>Whether the member's clock stood still during its start, and the test cluster cannot advance that clock.</summary>
    public bool HasStoppedClock { get; private set; }

    public bool HasCrashed { get; private set; }

    /// <summary>The members that were this member's seeds, if the options of both let them meet.</summary>
    public TestMember[] Seeds { get; set; } = [];

    public SwimNode Start(SwimNodeOptions options, NodeStarter start)
    {
        _startedAt = options.TimeProvider.GetTimestamp();
        var node = all.Start(this, options, start);
        HasStoppedClock = time is null && options.TimeProvider.GetTimestamp() == _startedAt;

        lock (_lock)
        {
            _lacksAdvice = HasStoppedClock;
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

    public void NoteWait(Task wait, string what, bool isBrief, bool isStandby = false)
    {
        if (clock != TimeProvider.System && !wait.IsCompleted)
        {
            _ = all.Waits.FollowAsync(new(this, wait, what, isBrief, isStandby), clock);
        }
    }

    /// <summary>Warns of the first wait during which the clock has stood still. A wait that is not brief may just include slow code of the application.</summary>
    public void AdviseOf(TestWait wait)
    {
        if (Node is { Completion.IsCompleted: false } && !Interlocked.Exchange(ref _hasAdvisedOfWait, true))
        {
            Warn(
                wait.IsBrief
                    ? $"The TimeProvider of this test host stands still, and {wait.What} has not ended. It may wait for that clock. Pass the test's task to AdvanceUntilAsync of a SwimTestCluster whose AdvanceClock is set."
                    : $"In this test host, {wait.What} has not ended after a few real seconds. That is harmless if your own code is just slow. If it never ends, it may need a timeout or a failover, so pass the test's task to AdvanceUntilAsync of a SwimTestCluster whose AdvanceClock is set."
            );
        }
    }

    /// <summary>Logs a probable mistake of the test. The member must have started.</summary>
    public void Warn(string text)
    {
        if (!Node!.Context.Checks.IsAcknowledged(ProductionCheck.DoubtfulSetting.Id))
        {
            Log.DoubtfulSetting(Node.Logger, text);
        }
    }

    public Task CrashAsync(CancellationToken cancellationToken)
    {
        HasCrashed = true;
        return crash(cancellationToken);
    }

    public bool IsSeparatedFrom(IPEndPoint other) => all.AreSeparated(Node?.LocalEndPoint, other);

    /// <summary>
    /// Whether the snapshot has all hosts that the member is sure to meet. With a stopped clock it is true at once, because a waiting member would never
    /// check again.
    /// </summary>
    public bool KnowsAllHosts(SwimSnapshot<NodeIdentity> snapshot) =>
        Node is not null && (HasStoppedClock || all.KnowsAllThatItMeets(this, snapshot));

    public void HoldClock(object work) => time?.Pending.Begin(work);

    public void ReleaseClock(object work) => time?.Pending.End(work);

    public void AddCatchUp(Action catchUp)
    {
        lock (_lock)
        {
            _catchUp += catchUp;
        }
    }

    public void CatchUp() => Volatile.Read(ref _catchUp)?.Invoke();

    public void SlowClock() => time?.Slow();

    public override string ToString() =>
        Node is { } node
            ? new KnownNames(node.Snapshot).Describe(node.Identity)
            : "a host that has not started";

    /// <summary>
    /// Warns once if the member needs time and its clock has not moved since the start. A clock that has moved is advanced by the test itself.
    /// </summary>
    private void AdviseOfClock()
    {
        if (!_needsTime || !_lacksAdvice)
        {
            return;
        }

        _lacksAdvice = false;

        if (Node!.Options.TimeProvider.GetTimestamp() == _startedAt)
        {
            Warn(ClockAdvice);
        }
    }
}
