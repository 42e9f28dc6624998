namespace Swim.Host;

/// <summary>
/// Tells whether the process of a node keeps up (R14.4). What has to be done may wait for as long as an answer to a
/// ping. The process is impaired from the first sign until a probe period has passed without one.
/// </summary>
internal sealed class HostHealth(SwimConfig config)
{
    private TimeSpan? _collected;
    private long _dropped;
    private long _lastSign;

    // The time of compilation before the present delay began.
    private TimeSpan _compiled;

    /// <summary>The first sign since the process became impaired; null while it keeps up. Any other sign replaces that of compilation.</summary>
    public HostSign? Impairment { get; private set; }

    /// <summary>How long the process was held up when it showed that sign.</summary>
    public TimeSpan Delay { get; private set; }

    /// <summary>How many packets had just been dropped when it showed that sign.</summary>
    public long Dropped { get; private set; }

    /// <summary>Looks for signs. True if <see cref="Impairment"/> has changed.</summary>
    /// <param name="now">The ticks of this moment.</param>
    /// <param name="due">When the earliest timer is due.</param>
    /// <param name="woken">When the loop was woken, or never.</param>
    /// <param name="collected">How long garbage collections paused the process so far.</param>
    /// <param name="dropped">How many packets the receive queue dropped so far.</param>
    /// <param name="compiled">How long the loop has waited for the compiler so far.</param>
    public bool Look(
        long now,
        long due,
        long woken,
        TimeSpan collected,
        long dropped,
        TimeSpan compiled = default
    )
    {
        var withoutCompiler = now - (compiled - _compiled).Ticks;

        // The most specific one first: a collection makes timers late, too.
        HostSign? sign =
            collected - _collected > config.ProbeRtt ? HostSign.GarbageCollection
            : dropped > _dropped ? HostSign.ReceiveQueue
            : IsLate(withoutCompiler, woken) ? HostSign.LateLoop
            : IsLate(withoutCompiler, due) ? HostSign.LateTimer
            : IsLate(now, Math.Min(woken, due)) ? HostSign.Compilation
            : null;
        var previous = Impairment;
        var before = previous == HostSign.Compilation && sign is not null ? null : previous;

        if (before is null && sign is not null)
        {
            Dropped = dropped - _dropped;
            Delay =
                sign == HostSign.GarbageCollection
                    ? collected - _collected!.Value
                    : TimeSpan.FromTicks(Math.Max(0, now - Math.Min(woken, due)));
        }

        (_collected, _dropped) = (collected, dropped);
        _compiled = now <= due ? compiled : _compiled;
        _lastSign = sign is null ? _lastSign : now;
        Impairment = now - _lastSign < config.ProbePeriod.Ticks ? before ?? sign : null;
        return Impairment != previous;
    }

    public bool IsLate(long now, long since) => now - since > config.ProbeRtt.Ticks;
}
