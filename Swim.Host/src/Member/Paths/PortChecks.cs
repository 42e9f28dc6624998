namespace Swim.Host;

/// <summary>What the check of a member's UDP port has shown.</summary>
internal enum PortVerdict
{
    /// <summary>The port is open, or its machine does not report closed ports.</summary>
    Unknown,
    Closed,

    /// <summary>A firewall of this machine has stopped the check.</summary>
    Forbidden,
}

/// <summary>R16.10: checks the UDP ports of other members, and decides what a closed port proves.</summary>
internal sealed class PortChecks(HostedMember member, PeerPaths paths, PathTable table) : Feature
{
    // The round trips to wait for an answer over a new stream: up to three, and one more for the time to handle them.
    private const int RoundTripsOfStream = 4;
    private static readonly TimeSpan MinSilence = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxSilence = TimeSpan.FromMilliseconds(500);

    // How long to wait for a connection to be refused. Windows reports a refusal only after two seconds.
    private static readonly TimeSpan RefusalTimeout = StreamSettings.ConnectTimeoutOn(isWindows: true);

    private readonly List<ClosedPort> _closed = [];

    // Whether any connection of this member has failed without a refusal.
    private bool _wasConnectionIgnored;

    private long Now => member.Clock.Now;

    /// <summary>
    /// Checks the port of a member or a seed that has not answered, and calls back only if no process runs there. A port that forwards only TCP looks closed
    /// too, so from now on the packets for that address are also sent over a stream. The caller should repeat its request.
    /// </summary>
    public void CheckEnded(NodeIdentity other, Action ended)
    {
        if (!member.Networks.Allows(other))
        {
            return;
        }

        var beganAt = Now;
        var path = member.CanDoWithoutDatagrams ? table.FindOrAdd(other) : null;
        path?.OnUnansweredRequest();
        CheckPort(other, Judge);

        void Judge(PortVerdict verdict)
        {
            if (verdict == PortVerdict.Closed && path is null)
            {
                ended();
            }
            else if (verdict == PortVerdict.Closed)
            {
                AskStream(other, path!, beganAt, ended);
            }
        }
    }

    /// <summary>
    /// Checks the port of a member whose probe has failed, and calls back only if no process runs there. The port of a paused member looks closed too if the
    /// port forwards only TCP, or if a firewall passes only the datagrams of known flows. So where streams pass, the member's machine must also have refused
    /// the probe's stream (R16.5), because a machine still accepts connections for a paused process. A member whose connections get no answer at all
    /// cannot wait for a refusal. One whose connections were only refused can, and its streams may work by now, as behind a late sidecar.
    /// </summary>
    public void CheckCrashed(NodeIdentity other, long probedAt, Action crashed)
    {
        if (paths.TrustsClosedPort(other, wasConnected: false))
        {
            CheckPort(other, Judge);
        }

        void Judge(PortVerdict verdict)
        {
            if (
                verdict == PortVerdict.Closed
                && (!member.CanDoWithoutDatagrams || (member.Metadata.LacksStreams && _wasConnectionIgnored))
            )
            {
                crashed();
            }
            else if (verdict == PortVerdict.Closed)
            {
                var until = member.Clock.After(RefusalTimeout);
                Await(new ClosedPort(table.FindOrAdd(other), probedAt, until, NeedsRefusal: true, crashed));
            }
        }
    }

    /// <summary>Checks the UDP port of a member. The caller must have checked <see cref="PeerPaths.TrustsClosedPort"/>.</summary>
    public void CheckPort(NodeIdentity other, Action<PortVerdict> judged) =>
        member.Begin(
            new CheckPortsClosed([other.EndPoint], member.Options.BindEndPoint.Address),
            (isClosed, fault) =>
                judged(
                    fault is UnauthorizedAccessException ? PortVerdict.Forbidden
                    : isClosed ? PortVerdict.Closed
                    : PortVerdict.Unknown
                )
        );

    /// <summary>
    /// Checks whether no process runs at any of these seeds. The seeds have been sent an Announce over a stream (R16.8), so a seed whose port forwards only TCP
    /// has answered by now.
    /// </summary>
    public void CheckVacant(IReadOnlyList<NodeIdentity> seeds, Action<bool> judged) =>
        member.Begin(new CheckPortsClosed([.. seeds.Select(seed => seed.EndPoint)]), (areClosed, _) =>
            judged(areClosed)
        );

    /// <summary>Schedules another look at the closed ports that await confirmation, because a connection was refused.</summary>
    public void OnConnectionRefused() => DueAt = _closed.Count > 0 ? 0 : DueAt;

    public void OnConnectionIgnored() => _wasConnectionIgnored = true;

    public override void Tick()
    {
        foreach (var port in _closed.ToList())
        {
            var path = port.Path;
            var isRefused = path.RefusedAt >= port.Since && path.RefusedAt >= path.FrameHeardAt;

            if (!isRefused && Now < port.Until)
            {
                DueAt = Math.Min(DueAt, port.Until);
                continue;
            }

            _closed.Remove(port);

            if (isRefused || (!port.NeedsRefusal && path.FrameHeardAt < port.Since))
            {
                port.Ended();
            }
        }
    }

    /// <summary>
    /// Confirms a closed UDP port over TCP. A refused connection confirms it at once. A silent stream confirms it after a timeout, because TCP may be blocked
    /// or a proxy may accept for any address, but not where UDP seems blocked.
    /// </summary>
    private void AskStream(NodeIdentity other, PeerPath path, long since, Action ended)
    {
        // A member that is alone answers a leaver only once it knows of the leave, which it learns from the first Announce.
        var announces =
            member.IsDefunct ? 2
            : path.FrameSentAt < since ? 1
            : 0;

        for (var count = 0; count < announces; count++)
        {
            new PathPacket(member, other)
            {
                Kind = MessageKind.Announce,
                Purpose = StreamPurpose.Announce,
            }.Send();
        }

        var needsRefusal = path.TcpFallbacks > 0 || paths.HearsOnlyStreams;
        var silence = Math.Min(MinSilence.Ticks + (RoundTripsOfStream * (Now - since)), MaxSilence.Ticks);
        var until = Now + (needsRefusal ? RefusalTimeout.Ticks : silence);
        Await(new ClosedPort(path, since, until, needsRefusal, ended));
    }

    private void Await(ClosedPort port)
    {
        _closed.Add(port);
        DueAt = 0;
    }

    /// <summary>A closed UDP port that awaits confirmation by a refused or silent stream.</summary>
    private sealed record ClosedPort(PeerPath Path, long Since, long Until, bool NeedsRefusal, Action Ended);
}
