namespace Swim.Host;

/// <summary>
/// Decides whether leases and caches may believe the signs that a process has ended (R20.11). Any thread may use it.
/// <para>
/// A firewall or a reused address can forge those signs. So a strict member believes none (R25.1), and a member whose witness works first
/// looks whether the process still renews its row (R24.6). Other features believe the signs as they are, because an error costs them little.
/// </para>
/// </summary>
internal sealed class ProcessEnds(IMemberContext member)
{
    private const int MaxConfirmed = 1024;

    // A running process has renewed its row by then.
    private static readonly TimeSpan StillTime = WitnessKeeper.RenewPeriod * 1.25;

    private readonly MemberWitness _witness = MemberWitness.Of(member);
    private readonly Lock _lock = new();

    // The ends that the witness has confirmed, the oldest first. The rows need not be read for these any more.
    private readonly List<NodeIdentity> _confirmed = [];

    public bool IsStrict => member.Options is { StrictGuarantees: true };

    public static ProcessEnds Of(IMemberContext member) => member.GetOrAdd(own => new ProcessEnds(own));

    /// <summary>The command that removes a process. The quotation marks keep a log from replacing the identity with a name.</summary>
    public static string RemovalCommand(NodeIdentity process) => $"swim remove \"{process}\"";

    /// <summary>
    /// Whether a process has ended, by all evidence. A witness can also confirm signs that a firewall around this member might have given. The
    /// caller asks again while it needs to know.
    /// </summary>
    public bool HasEnded(NodeIdentity process, PeerState state) =>
        (state.HasEnded || (state.Fate == Fate.Rejected && _witness.Works)) && BelievesEnd(process);

    /// <summary>Whether a process that shows all signs of an end counts as ended. The caller asks again while it needs to know.</summary>
    public bool BelievesEnd(NodeIdentity process) =>
        !IsStrict
        && (
            !_witness.Works
            || member.View.Snapshot?.StandingOf(process) == Standing.Left
            || IsConfirmed(process)
        );

    /// <inheritdoc cref="MemberRemovals.CoverProcess"/>
    public bool IsRemoved(NodeIdentity process) =>
        member.View.Snapshot is { } snapshot && MemberRemovals.CoverProcess(snapshot, process);

    /// <summary>Whether the witness has just shown a process renewing its row, which refutes any report of its end.</summary>
    public bool IsRunning(NodeIdentity process) =>
        _witness.Rows.GetValueOrDefault(process) is { IsRenewed: true } row && row.StillFor < StillTime;

    /// <summary>A process without a row has no witness, so nothing speaks against the signs.</summary>
    private bool IsConfirmed(NodeIdentity process)
    {
        lock (_lock)
        {
            if (IsRunning(process))
            {
                _confirmed.Remove(process);
            }
            else if (_confirmed.Contains(process))
            {
                return true;
            }
            else if (
                _witness.LastRead is { } rows
                && !(rows.GetValueOrDefault(process)?.StillFor < StillTime)
            )
            {
                _confirmed.Add(process);
                _confirmed.RemoveRange(0, Math.Max(0, _confirmed.Count - MaxConfirmed));
                return true;
            }
        }

        _witness.Watch();
        return false;
    }
}
