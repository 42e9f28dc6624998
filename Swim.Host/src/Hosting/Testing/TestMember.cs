using System.Net;

namespace Swim.Host;

/// <summary>One member of a test host.</summary>
/// <param name="all">The members of its test cluster.</param>
/// <param name="time">Advances the test's clock; null if the test cluster cannot.</param>
/// <param name="name">The name that was given to <c>AddSwim</c>.</param>
/// <param name="crash">Ends the member as a crash would.</param>
internal sealed class TestMember(
    TestMembers all,
    TestTime? time,
    string name,
    Func<CancellationToken, Task> crash
) : ITestHost
{
    /// <summary>What a user must know whose member waits for a clock that nothing advances.</summary>
    public const string ClockAdvice =
        "This test host has its own TimeProvider, and Swim uses that clock too. While it stands still, members may not meet, and no job begins. Create the test cluster as new SwimTestCluster { AdvanceClock = clock.Advance }, and let time pass with its AdvanceAsync.";

    public string Name => name;

    /// <summary>Null until it has started.</summary>
    public SwimNode? Node { get; set; }

    /// <summary>Whether it has a clock other than the system's, which the test cluster cannot advance.</summary>
    public bool HasUnknownClock => time is null && Node!.Options.TimeProvider != TimeProvider.System;

    public SwimNode Start(SwimNodeOptions options, NodeStarter start)
    {
        var node = all.Start(this, options, start);

        if (HasUnknownClock)
        {
            Log.DoubtfulSetting(node.Logger, ClockAdvice);
        }

        return node;
    }

    public Task CrashAsync(CancellationToken cancellationToken) => crash(cancellationToken);

    public bool IsSeparatedFrom(IPEndPoint other) => all.AreSeparated(Node?.LocalEndPoint, other);

    public bool KnowsAllHosts(SwimSnapshot<NodeIdentity> snapshot) =>
        Node is { HasPublishedOffer: true } && all.AreKnownIn(snapshot, this);

    public void HoldClock(object work) => time?.Pending.Begin(work);

    public void ReleaseClock(object work) => time?.Pending.End(work);
}
