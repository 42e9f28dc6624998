namespace Swim.Partitioning;

/// <summary>R22.16: how long the work of one lease waits after its crashes.</summary>
/// <param name="isEnabled">The option <c>WaitAfterCrashes</c>.</param>
internal sealed class CrashWaits(LeaseSettings lease, bool isScheduled, bool isEnabled)
{
    /// <summary>The number of crashes from which the work can wait. The first retry does not wait, because a single crash usually has another cause.</summary>
    public const int FirstDelayedCount = 2;

    // From this number of crashes on, the work also waits if instances are replaced at once, so that a crash loop slows down.
    private const int FirstAlwaysDelayedCount = 5;

    private static readonly TimeSpan ShortestUnit = TimeSpan.FromSeconds(1);

    // Kubernetes delays the restart of a container by up to five minutes, and forgets its crashes after ten.
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(10);

    // Attempts that last this long are no rapid loop. Otherwise the backoff would outgrow them, and pause healthy work whose instances are killed in turn.
    private static readonly TimeSpan LongAttempt = TimeSpan.FromMinutes(2);

    /// <summary>The base of the backoff, which doubles with each crash.</summary>
    public TimeSpan Unit { get; } = TimeSpan.FromTicks(Math.Max(lease.Times.SettleTime, ShortestUnit.Ticks));

    public bool IsScheduled => isScheduled;

    /// <summary>The wait while the lost instances have not been replaced.</summary>
    public TimeSpan Longest(int crashes) => After(crashes, FirstDelayedCount);

    /// <summary>The wait if the lost instances have been replaced. That wait only slows a loop down, which the running time of the last attempt does too.</summary>
    public TimeSpan Shortest(int crashes, TimeSpan ranFor = default) =>
        ranFor < LongAttempt ? After(crashes, FirstAlwaysDelayedCount, ranFor) : TimeSpan.Zero;

    private TimeSpan After(int crashes, int firstDelayed, TimeSpan ranFor = default)
    {
        if (!isEnabled || crashes < firstDelayed)
        {
            return TimeSpan.Zero;
        }

        var doubled = Math.Min(
            Unit.TotalSeconds * Math.Pow(2, crashes - firstDelayed + 1),
            LongestWait.TotalSeconds
        );
        return TimeSpan.FromSeconds(Math.Max(doubled - ranFor.TotalSeconds, 0) * (1 + JitterOf(crashes)));
    }

    /// <summary>
    /// Returns the fraction by which a wait is extended. Work that has crashed together must restart at different times, or each further crash would count for
    /// all of that work. Scheduled runs get the shortest extension, because a healthy run ends and then shares no later crash.
    /// </summary>
    private double JitterOf(int crashes)
    {
        var hash = NameHash.Of($"{lease.Id.Name}/{crashes}");
        var share = hash / (double)ulong.MaxValue;
        return isScheduled ? share / 8 : (1 + (3 * share)) / 8;
    }
}
