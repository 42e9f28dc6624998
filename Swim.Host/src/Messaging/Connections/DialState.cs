namespace Swim.Host;

/// <summary>
/// When one channel may dial (R20.2), try the other one of TCP and datagrams (R20.14), and warn. <see cref="ChannelDialer"/> acts on it.
/// <list type="bullet">
/// <item>Only an open connection ends a series of <see cref="FailedDials"/>.</item>
/// <item>A series of failures gives at most one warning, and so does a series of connections of datagrams. Each must have lasted 15 seconds.</item>
/// <item>A channel has at most one trial, and <see cref="IsTcpBlocked"/> implies <see cref="HasUsedDatagrams"/>.</item>
/// </list>
/// </summary>
internal sealed class DialState
{
    // How long connecting fails before a warning is logged. It is longer than membership needs to notice a crash.
    private const long WarnAfter = 15 * TimeSpan.TicksPerSecond;

    // How long TCP is tried alone, and the least time between two trials of datagrams.
    private const long TcpHeadStart = TimeSpan.TicksPerSecond;

    private const long TcpTrialPeriod = 5 * TimeSpan.TicksPerSecond;

    private readonly FailedDials _failures = new();
    private long _warnOfFailuresAt = MemberClock.Never;
    private long _warnOfDatagramsAt = MemberClock.Never;

    public long DialAt => _failures.RetryAt;

    /// <summary>Whether a dial has failed since a connection last opened.</summary>
    public bool HasFailed => _failures.Any;

    /// <summary>A trial of TCP while datagrams are in use, or the reverse, until its greeting is answered.</summary>
    public ChannelConnection? Trial { get; private set; }

    /// <summary>When the next trial may begin; null until one is wanted.</summary>
    public long? TrialAt { get; private set; }

    /// <summary>Whether the last open connection was one of datagrams.</summary>
    public bool HasUsedDatagrams { get; private set; }

    /// <summary>Whether the warning about datagrams was given, and no TCP connection has opened since.</summary>
    public bool IsTcpBlocked { get; private set; }

    public void Failed(long now)
    {
        _warnOfFailuresAt = HasFailed ? _warnOfFailuresAt : now + WarnAfter;
        _failures.Add(now);
    }

    /// <summary>Returns whether the caller must warn now that the dials keep failing.</summary>
    public bool TryWarnOfFailures(long now)
    {
        var isDue = HasFailed && now >= _warnOfFailuresAt;
        _warnOfFailuresAt = isDue ? MemberClock.Never : _warnOfFailuresAt;
        return isDue;
    }

    /// <summary>The other process is back after an absence, so the next dial need not wait.</summary>
    public void PeerReturned() => _failures.EndBackoff();

    public void ConnectionOpened(bool usesDatagrams, long now)
    {
        if (usesDatagrams != HasUsedDatagrams)
        {
            _warnOfDatagramsAt = usesDatagrams ? now + WarnAfter : MemberClock.Never;
        }

        _failures.Clear();
        IsTcpBlocked &= usesDatagrams;
        HasUsedDatagrams = usesDatagrams;
    }

    /// <summary>Returns whether the caller must warn now that only datagrams pass. TCP counts as blocked from then on.</summary>
    public bool TryWarnOfDatagrams(long now)
    {
        var isDue = now >= _warnOfDatagramsAt;
        _warnOfDatagramsAt = isDue ? MemberClock.Never : _warnOfDatagramsAt;
        IsTcpBlocked |= isDue;
        return isDue;
    }

    /// <summary>A trial is wanted. Returns when it may begin, which later calls do not postpone.</summary>
    public long PlanTrial(long now) =>
        TrialAt ??= HasUsedDatagrams ? Math.Max(now, DialAt) : now + TcpHeadStart;

    /// <summary>The other carrier has become the better one. The time on datagrams so far is no sign of blocked TCP.</summary>
    public void TryOtherCarrierNow(long now)
    {
        TrialAt = now;
        _warnOfDatagramsAt = HasUsedDatagrams ? now + WarnAfter : MemberClock.Never;
    }

    public void ForgetPlannedTrial() => TrialAt = null;

    /// <summary>The previous trial must have ended.</summary>
    public void BeginTrial(ChannelConnection trial, bool isTcp, long now)
    {
        Trial = trial;
        TrialAt = now + (isTcp ? TcpTrialPeriod : TcpHeadStart);
    }

    public void EndTrial() => Trial = null;
}
