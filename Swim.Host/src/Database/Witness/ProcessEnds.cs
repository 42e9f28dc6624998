namespace Swim.Host;

/// <summary>
/// Decides whether leases and caches may believe the evidence that a process has ended, such as a closed connection and a closed port (R20.11). Any
/// thread may use this class.
/// <para>
/// A firewall or a reused address can produce false evidence. So a member with StrictGuarantees never believes the evidence (R25.1), and a member
/// without FastCrashDetection believes no closed port by itself. A member whose witness works first checks whether the process still renews its row (R24.6). A row can also stay unchanged because one renewal is late. So
/// no verdict is final: the witness keeps reading the row, and a renewal refutes the end. Other features believe the evidence without this check,
/// because an error costs them little.
/// </para>
/// </summary>
internal sealed class ProcessEnds(IMemberContext member)
{
    /// <summary>How long a row must stay unchanged to confirm an end. A running process renews its row within this time, unless the renewal is late.</summary>
    public static readonly TimeSpan UnchangedTime = WitnessKeeper.RenewPeriod * 1.25;

    private const int MaxInquiries = 1024;

    private readonly MemberWitness _witness = MemberWitness.Of(member);
    private readonly Lock _lock = new();

    // The processes for which there is evidence of an end, the oldest inquiry first.
    private readonly OrderedDictionary<NodeIdentity, Inquiry> _inquiries = [];

    private enum Verdict
    {
        Open,
        Ended,
        Refuted,
    }

    public bool IsStrict => member.IsStrict;

    /// <summary>Whether the member has a witness, which may refute an end that was believed.</summary>
    public bool CanBeRefuted => _witness.IsPresent;

    public static ProcessEnds Of(IMemberContext member) => member.GetOrAdd(own => new ProcessEnds(own));

    /// <summary>Returns the commands that remove these processes. The quotation marks keep the log from replacing an identity with a name.</summary>
    public static string RemovalCommands(IEnumerable<NodeIdentity> processes) =>
        string.Join("; ", processes.Select(process => $"swim remove \"{process}\""));

    /// <summary>
    /// Whether a process has ended, by all evidence. A witness can also confirm evidence that a firewall around this member might have produced. The
    /// caller asks again while it needs to know.
    /// </summary>
    public bool HasEnded(NodeIdentity process, PeerState state)
    {
        ForgetIfHeard(process, state);
        return (state.HasEnded || (state.Fate == Fate.Rejected && _witness.Works)) && BelievesEnd(process);
    }

    /// <summary>
    /// Whether a process counts as ended, given that the network shows all evidence of its end. The caller asks again while it needs to know.
    /// </summary>
    public bool BelievesEnd(NodeIdentity process) =>
        !IsStrict
        && (
            member.DetectsCrashes
            || _witness.Works
            || member.Snapshot?.StandingOf(process) is Standing.Left or Standing.Replaced
        )
        && (
            !_witness.IsPresent
            || member.Snapshot?.StandingOf(process) == Standing.Left
            || Judge(process) == Verdict.Ended
        );

    /// <summary>
    /// R22.17: whether a silent process is lost, by the member's own evidence or because the witness has long shown no renewal of its row. The caller must call
    /// <see cref="Inquire"/> while it waits for that.
    /// </summary>
    public bool IsLost(NodeIdentity process, MemberView view)
    {
        var row = _witness.Rows.GetValueOrDefault(process);
        return !IsStrict
            && row is not { IsRenewed: true }
            && view.Snapshot!.StandingOf(process) != Standing.Active
            && (view.Lost.Contains(process) || UnrenewedFor(process, row, view) >= Verdicts.EvidenceTime);
    }

    /// <summary>Asks the seeds, the machine and the witness about a silent process.</summary>
    public void Inquire(NodeIdentity process)
    {
        if (!IsStrict)
        {
            member.Await(AwaitedVerdict.Lost, process);
            _witness.Watch();
        }
    }

    /// <inheritdoc cref="MemberRemovals.CoverProcess"/>
    public bool IsRemoved(NodeIdentity process) =>
        member.Snapshot is { } snapshot && MemberRemovals.CoverProcess(snapshot, process);

    /// <summary>Whether the witness shows a process renewing its row, which refutes any report of its end.</summary>
    public bool IsRunning(NodeIdentity process)
    {
        if (_witness.Rows.GetValueOrDefault(process) is not { IsRenewed: true } row)
        {
            return false;
        }

        lock (_lock)
        {
            // If the row was renewed after the evidence of an end appeared, the evidence was false, so only the expiry of the row shows an end.
            return row.UnchangedFor < UnchangedTime
                || row.QuietUntil > _inquiries.GetValueOrDefault(process)?.SignsAt;
        }
    }

    /// <summary>R24.6: whether a process was believed to have ended, renews its row nevertheless, and is still unreachable.</summary>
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

    /// <summary>Forgets the evidence of an end if the process is in contact again. Returns whether the process is in contact.</summary>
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

    /// <summary>A missing row counts only for a process that is known to use the witness, and only while the table can be read.</summary>
    private TimeSpan? UnrenewedFor(NodeIdentity process, WatchedRow? row, MemberView view) =>
        row?.UnchangedFor
        ?? (
            _witness.LastRead is not null
            && view.Silences.GetValueOrDefault(process) is { } silence
            && MemberWitness.IsUsedBy(view.Snapshot!.GetMetadata(process))
                ? member.Clock.GetElapsedTime(silence.Since)
                : null
        );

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

    /// <summary>
    /// Whether the witness leaves the evidence of an end uncontradicted. That includes a failed witness, and a process without a row, which has no
    /// witness.
    /// </summary>
    private bool SeemsEnded(NodeIdentity process) =>
        !_witness.Works
        || (
            _witness.LastRead is { Rows: var rows }
            && !(rows.GetValueOrDefault(process)?.UnchangedFor < UnchangedTime)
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
        /// <summary>The timestamp at which a caller first asked whether to believe the end of the process.</summary>
        public long SignsAt => signsAt;

        public Verdict Verdict { get; set; }
    }
}
