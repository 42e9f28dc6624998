namespace Swim.Partitioning.Tests.Simulated;

/// <summary>Follows which process holds one lease. If it has none for too long, the check fails when the next holder shows how long that was.</summary>
/// <param name="run">The run.</param>
/// <param name="times">The manual's times.</param>
/// <param name="what">The job or the key.</param>
internal sealed class HolderWatch(FaultRun run, TakeoverTimes times, string what)
{
    private Tenure _last;
    private bool _isHeld;
    private double? _dueAt;

    /// <param name="holder">A process that holds the lease and is not paused; null if there is none.</param>
    public void Observe(VirtualProcess? holder)
    {
        var now = run.Cluster.Seconds;

        if (holder is null)
        {
            _isHeld = false;
            _dueAt ??= times.IsOverdue(_last) ? now : null;
            return;
        }

        if (_dueAt is not null)
        {
            Assert.Fail(
                $"No instance has run {what} for {now - _last.Until:0.0} s, between {_last.Holder?.ToString() ?? "the start"} and {holder}. "
                    + $"The manual allows {_dueAt - _last.Until:0} s."
            );
        }

        _last = new Tenure(holder, _isHeld && holder == _last.Holder ? _last.From : now, now);
        _isHeld = true;
    }
}
