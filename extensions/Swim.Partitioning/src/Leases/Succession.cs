using Swim.Core.Leases;

namespace Swim.Partitioning;

/// <summary>How a member has come by a lease.</summary>
internal enum Succession
{
    /// <summary>There was no holder before, or that one was lost.</summary>
    Vacant,

    /// <summary>The previous holder has shut down normally, for example during a deployment.</summary>
    AfterStop,

    /// <summary>The holder before still has the job, so it has chosen this member, or it is this member.</summary>
    Given,
}

/// <summary>R22.13: a lease that was given is not passed on at once, so members that disagree cannot pass it back and forth.</summary>
internal static class Successions
{
    /// <summary>How long a new holder waits until the member that it has chosen can take the lease.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(20);

    /// <param name="before">The state before the step in which this member has become the holder.</param>
    /// <param name="candidates">The candidates of the lease.</param>
    public static Succession After(LeaseState<NodeIdentity> before, NodeIdentity[] candidates) =>
        before.Vote.Heard?.Value.Item1 switch
        {
            null => Succession.Vacant,
            { } last when candidates.Contains(last) && LeaseProtocol.isStaying(before, last) =>
                Succession.Given,
            { } last
                when before.Roster.Stopping.Contains(last) || Departures.isIn(before.Roster.Left, last) =>
                Succession.AfterStop,
            _ => Succession.Vacant,
        };

    /// <summary>The time until a new holder tries again to pass its lease on; null once it has waited long enough.</summary>
    public static TimeSpan? WaitAfter(TimeSpan waited) =>
        waited < MaxWait
            ? TimeSpan.FromTicks(
                Math.Min(Math.Max(waited.Ticks, ShortestWait.Ticks), (MaxWait - waited).Ticks)
            )
            : null;
}
