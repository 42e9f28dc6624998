namespace Swim.Host;

/// <summary>
/// Decides when one channel may dial (R20.2), begin a trial (R20.14), and log a warning. A trial is a second connection over the other carrier, TCP
/// or datagrams. <see cref="ChannelDialer"/> acts on this state.
/// <list type="bullet">
/// <item>Only an open connection ends a series of <see cref="FailedDials"/>.</item>
/// <item>A series of failures gives at most one warning, as does a series of datagram connections. The series must have lasted 15 seconds.</item>
/// <item>A channel has at most one trial, and <see cref="IsTcpBlocked"/> implies <see cref="HasUsedDatagrams"/>.</item>
/// </list>
/// </summary>
internal sealed class DialState
{
    // How long connecting fails before a warning is logged. It is longer than membership needs to notice a crash.
    private const long WarnAfter = 15 * TimeSpan.TicksPerSecond;

    // How long TCP is tried alone, and the shortest interval between two trials of datagrams.
    private const long TcpHeadStart = TimeSpan.TicksPerSecond;

    private const long TcpTrialPeriod = 5 * TimeSpan.TicksPerSecond;

    private readonly FailedDials _failures = new();
    private long _warnOfFailuresAt = MemberClock.Never;
    private long _warnOfDatagramsAt = MemberClock.Never;

    public long DialAt => _failures.RetryAt;

    /// <summary>Whether a dial has failed since a connection last opened.</summary>
    public bool HasFailed => _failures.Any;

    /// <summary>The connection that tries TCP while datagrams are in use, or the reverse; null once its greeting is answered.</summary>
    public ChannelConnection? Trial { get; private set; }

    /// <summary>When the next trial may begin; null until a trial is wanted.</summary>
    public long? TrialAt { get; private set; }

    /// <summary>Whether the last open connection used datagrams.</summary>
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

    /// <summary>Ends the backoff of dials, because the other process is back after an absence.</summary>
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

    /// <summary>Plans a trial, and returns when it may begin. Later calls do not postpone that time.</summary>
    public long PlanTrial(long now) =>
        TrialAt ??= HasUsedDatagrams ? Math.Max(now, DialAt) : now + TcpHeadStart;

    /// <summary>
    /// Allows a trial at once, because the preferred carrier has changed. The delay of the warning starts again, because the time on datagrams so far
    /// does not show that TCP is blocked.
    /// </summary>
    public void TryOtherCarrierNow(long now)
    {
        TrialAt = now;
        _warnOfDatagramsAt = HasUsedDatagrams ? now + WarnAfter : MemberClock.Never;
    }

    public void ForgetPlannedTrial() => TrialAt = null;

    /// <summary>Records a new trial, and the earliest time of the next trial. The previous trial must have ended.</summary>
    public void BeginTrial(ChannelConnection trial, bool isTcp, long now)
    {
        Trial = trial;
        TrialAt = now + (isTcp ? TcpTrialPeriod : TcpHeadStart);
    }

    public void EndTrial() => Trial = null;
}
