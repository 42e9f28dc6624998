using Swim.Core.Leases;

namespace Swim.Partitioning;

/// <summary>How a member has obtained a lease.</summary>
internal enum Succession
{
    /// <summary>The lease had no holder before, or the previous holder was lost.</summary>
    Vacant,

    /// <summary>The previous holder has shut down normally, for example during a deployment.</summary>
    AfterStop,

    /// <summary>The previous holder still has the job, so it has chosen this member or is this member.</summary>
    Given,
}

/// <summary>
/// R22.13: rules for a new holder that may pass its lease on. A lease that was given is not passed on at once, so that members that disagree cannot pass it
/// back and forth.
/// </summary>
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
