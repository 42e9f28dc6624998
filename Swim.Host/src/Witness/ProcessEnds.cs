namespace Swim.Host;

/// <summary>
/// Decides whether leases and caches may believe the signs that a process has ended (R20.11). Any thread may use it.
/// <para>
/// A firewall or a reused address can forge those signs. So a strict member believes none (R25.1), and a member whose witness works first
/// looks whether the process still renews its row (R24.6). A row can also stand still because one renewal is late. So no verdict is final: the
/// witness keeps reading the row, and a renewal refutes the end. Other features believe the signs as they are, because an error costs them little.
/// </para>
/// </summary>
internal sealed class ProcessEnds(IMemberContext member)
{
    /// <summary>A running process has renewed its row after this time, unless the renewal is late.</summary>
    public static readonly TimeSpan StillTime = WitnessKeeper.RenewPeriod * 1.25;

    private const int MaxInquiries = 1024;

    private readonly MemberWitness _witness = MemberWitness.Of(member);
    private readonly Lock _lock = new();

    // The processes that have shown the signs of an end, the oldest first.
    private readonly OrderedDictionary<NodeIdentity, Inquiry> _inquiries = [];

    private enum Verdict
    {
        Open,
        Ended,
        Refuted,
    }

    public bool IsStrict => member.Options is { StrictGuarantees: true };

    /// <summary>Whether the member has a witness, which may refute an end that was believed.</summary>
    public bool CanBeRefuted => _witness.IsPresent;

    public static ProcessEnds Of(IMemberContext member) => member.GetOrAdd(own => new ProcessEnds(own));

    /// <summary>The commands that remove processes. The quotation marks keep a log from replacing an identity with a name.</summary>
    public static string RemovalCommands(IEnumerable<NodeIdentity> processes) =>
        string.Join("; ", processes.Select(process => $"swim remove \"{process}\""));

    /// <summary>
    /// Whether a process has ended, by all evidence. A witness can also confirm signs that a firewall around this member might have given. The
    /// caller asks again while it needs to know.
    /// </summary>
    public bool HasEnded(NodeIdentity process, PeerState state)
    {
        ForgetIfHeard(process, state);
        return (state.HasEnded || (state.Fate == Fate.Rejected && _witness.Works)) && BelievesEnd(process);
    }

    /// <summary>Whether a process that shows all signs of an end counts as ended. The caller asks again while it needs to know.</summary>
    public bool BelievesEnd(NodeIdentity process) =>
        !IsStrict
        && (
            !_witness.IsPresent
            || member.View.Snapshot?.StandingOf(process) == Standing.Left
            || Judge(process) == Verdict.Ended
        );

    /// <inheritdoc cref="MemberRemovals.CoverProcess"/>
    public bool IsRemoved(NodeIdentity process) =>
        member.View.Snapshot is { } snapshot && MemberRemovals.CoverProcess(snapshot, process);

    /// <summary>Whether the witness shows a process renewing its row, which refutes any report of its end.</summary>
    public bool IsRunning(NodeIdentity process)
    {
        if (_witness.Rows.GetValueOrDefault(process) is not { IsRenewed: true } row)
        {
            return false;
        }

        lock (_lock)
        {
            // Signs after which the row was renewed are forged, so only the expiry of the row shows an end.
            return row.StillFor < StillTime
                || row.QuietUntil > _inquiries.GetValueOrDefault(process)?.SignsAt;
        }
    }

    /// <summary>R24.6: whether a process was taken for ended, renews its row nevertheless, and is still out of reach.</summary>
    public bool IsRefuted(NodeIdentity process)
    {
        if (_witness.Rows.GetValueOrDefault(process) is not { IsRenewed: true })
        {
            return false;
        }

        ForgetIfHeard(process, member.StateOf(process));

        lock (_lock)
        {
            return _inquiries.GetValueOrDefault(process) is { } inquiry
                && Review(process, inquiry) == Verdict.Refuted;
        }
    }

    /// <summary>Forgets the signs of an end if the process is in contact again, and returns whether it is.</summary>
    public bool ForgetIfHeard(NodeIdentity process, PeerState state)
    {
        if (state is not { IsHeard: true, Standing: Standing.Active })
        {
            return false;
        }

        lock (_lock)
        {
            _inquiries.Remove(process);
        }

        return true;
    }

    private Verdict Judge(NodeIdentity process)
    {
        Verdict before;
        Verdict after;

        lock (_lock)
        {
            var inquiry = InquiryInto(process);
            before = inquiry.Verdict;
            inquiry.Verdict = SeemsEnded(process) ? Verdict.Ended : Review(process, inquiry);
            after = inquiry.Verdict;
        }

        if (after != Verdict.Ended)
        {
            _witness.Watch();
        }
        else if (before != Verdict.Ended)
        {
            _witness.WatchForReturn(process);
        }

        return after;
    }

    private Verdict Review(NodeIdentity process, Inquiry inquiry)
    {
        if (inquiry.Verdict == Verdict.Ended && IsRunning(process))
        {
            inquiry.Verdict = Verdict.Refuted;
        }

        return inquiry.Verdict;
    }

    /// <summary>A process without a row has no witness, so nothing speaks against the signs. Nor does a witness that has failed.</summary>
    private bool SeemsEnded(NodeIdentity process) =>
        !_witness.Works
        || (
            _witness.LastRead is { Rows: var rows }
            && !(rows.GetValueOrDefault(process)?.StillFor < StillTime)
            && !IsRunning(process)
        );

    private Inquiry InquiryInto(NodeIdentity process)
    {
        if (!_inquiries.TryGetValue(process, out var inquiry))
        {
            inquiry = new Inquiry(member.Clock.GetTimestamp());
            _inquiries.Add(process, inquiry);
        }

        if (_inquiries.Count > MaxInquiries)
        {
            _inquiries.RemoveAt(0);
        }

        return inquiry;
    }

    /// <summary>What has been concluded about one process.</summary>
    private sealed class Inquiry(long signsAt)
    {
        /// <summary>The timestamp at which a caller first asked about its signs of an end.</summary>
        public long SignsAt => signsAt;

        public Verdict Verdict { get; set; }
    }
}
