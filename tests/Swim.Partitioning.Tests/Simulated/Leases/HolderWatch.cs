namespace Swim.Partitioning.Tests.Simulated;

/// <summary>
/// Follows which process holds one lease. If the lease has no holder for too long, the check fails when the next holder appears, so that the failure can
/// state the length of the gap.
/// </summary>
/// <param name="run">The run.</param>
/// <param name="what">The job or the key.</param>
internal sealed class HolderWatch(FaultRun run, string what)
{
    private VirtualProcess? _last;
    private double _seenAt;
    private double? _dueAt;

    public double LongestPause { get; private set; }

    /// <param name="holder">A process that holds the lease and is not paused; null if there is none.</param>
    public void Observe(VirtualProcess? holder)
    {
        var now = run.Cluster.Seconds;

        if (holder is null)
        {
            _dueAt ??=
                run.Scenario.HasTimes && now > TakeoverTimes.DeadlineOf(run, _last, _seenAt) ? now : null;
            return;
        }

        if (_dueAt is not null)
        {
            Assert.Fail(
                $"No instance has run {what} for {now - _seenAt:0.0} s, between {_last?.ToString() ?? "the start"} and {holder}. "
                    + $"The manual allows {_dueAt - _seenAt:0} s."
            );
        }

        LongestPause = Math.Max(LongestPause, now - _seenAt);
        (_last, _seenAt) = (holder, now);
    }
}
