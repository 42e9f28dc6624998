using System.Net;

namespace Swim.Host;

/// <summary>What the check of a member's UDP port has shown.</summary>
internal enum PortVerdict
{
    /// <summary>The port is open, or its machine does not report closed ports.</summary>
    Unknown,
    Closed,

    /// <summary>A firewall of this machine has stopped the check, or the port looks closed behind a firewall that rejects TCP.</summary>
    Rejected,
}

/// <summary>What the check of a seed's UDP and TCP ports has shown.</summary>
internal enum SeedPorts
{
    /// <summary>The check proves nothing, as when the machine does not answer or cannot be reached.</summary>
    Silent,

    /// <summary>No process runs there. The UDP port is closed, and TCP is reset, dropped or turned off.</summary>
    Closed,

    /// <summary>A firewall rejects the check, so a process may be running behind the firewall.</summary>
    Rejected,

    /// <summary>Something has accepted the TCP connection.</summary>
    Open,
}

/// <summary>R16.10: checks the ports of other members and of seeds, and decides what a closed port proves.</summary>
internal sealed class PortChecks(HostedMember member, PeerPaths paths, PathTable table) : Feature
{
    // The round trips to wait for an answer over a new stream: up to three, and one more for the time to handle them.
    private const int RoundTripsOfStream = 4;
    private static readonly TimeSpan MinSilence = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxSilence = TimeSpan.FromMilliseconds(500);

    // How long to wait for a connection to be refused. Windows reports a refusal only after two seconds.
    private static readonly TimeSpan RefusalTimeout = StreamSettings.ConnectTimeoutOn(isWindows: true);

    private readonly List<ClosedPort> _closed = [];

    // The checks of UDP ports that wait for an answer, the earliest first.
    private readonly List<UdpCheck> _udpChecks = [];

    // The callbacks for seeds outside the allowed networks. They wait for the next tick, so that no caller is called back within its own call.
    private readonly List<Action<SeedPorts>> _uncheckedSeeds = [];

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
        CheckUdp(other, Judge);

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
    /// port forwards only TCP, or if a firewall passes only the datagrams of known flows. So the member's machine must also have refused the probe's stream
    /// (R16.5), because a machine still accepts connections for a paused process.
    /// </summary>
    public void CheckCrashed(NodeIdentity other, long probedAt, Action crashed)
    {
        if (paths.TrustsClosedPort(other, wasConnected: false))
        {
            CheckPort(other, Judge);
        }

        void Judge(PortVerdict verdict)
        {
            if (verdict == PortVerdict.Closed)
            {
                var until = member.Clock.After(RefusalTimeout);
                Await(new ClosedPort(table.FindOrAdd(other), probedAt, until, NeedsRefusal: true, crashed));
            }
        }
    }

    /// <summary>Checks the UDP port and then the TCP port of a member, and tells whether the first is closed and the second refuses a connection.</summary>
    public void CheckBoth(NodeIdentity other, Action<bool> judged)
    {
        if (!paths.TrustsClosedPort(other, wasConnected: false))
        {
            judged(false);
            return;
        }

        CheckPort(other, udp =>
        {
            if (udp == PortVerdict.Closed)
            {
                CheckTcp(other, tcp => judged(tcp == DialEnd.Refused));
            }
            else
            {
                judged(false);
            }
        });
    }

    /// <summary>Checks the UDP port of a member. The caller must have checked <see cref="PeerPaths.TrustsClosedPort"/>.</summary>
    public void CheckPort(NodeIdentity other, Action<PortVerdict> judged) =>
        CheckUdp(other, verdict => judged(WithRejections(other, verdict)));

    /// <summary>Checks the UDP port and the TCP port of a seed, and calls back once, within about three seconds.</summary>
    public void CheckSeed(NodeIdentity seed, Action<SeedPorts> judged)
    {
        // R18.6: nothing is sent beyond the allowed networks.
        if (!member.Networks.Allows(seed))
        {
            _uncheckedSeeds.Add(judged);
            DueAt = 0;
            return;
        }

        DialEnd? tcp = member.Options.Streams ? null : DialEnd.Ignored;
        PortVerdict? udp = null;
        var isJudged = false;

        // TCP asks first, because a firewall that limits its ICMP errors may answer only the first packet.
        if (tcp is null)
        {
            CheckTcp(seed, OnTcp);
        }

        CheckUdp(seed, OnUdp);

        void OnTcp(DialEnd end)
        {
            tcp = end;
            Judge();
        }

        void OnUdp(PortVerdict verdict)
        {
            udp = verdict;
            Judge();
        }

        void Judge()
        {
            if (!isJudged && PortsOf(tcp, udp is { } port ? WithRejections(seed, port) : null) is { } ports)
            {
                isJudged = true;
                judged(ports);
            }
        }
    }

    /// <summary>Schedules another look at the closed ports that await confirmation, because a connection was refused.</summary>
    public void OnConnectionRefused() => DueAt = _closed.Count > 0 ? 0 : DueAt;

    public override void Tick()
    {
        var outside = _uncheckedSeeds.ToList();
        _uncheckedSeeds.Clear();
        outside.ForEach(judged => judged(SeedPorts.Silent));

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

            if (!path.IsTcpRejected && (isRefused || (!port.NeedsRefusal && path.FrameHeardAt < port.Since)))
            {
                port.Ended();
            }
        }
    }

    /// <summary>Combines the two checks of a seed, each of which is null until it has ended. Returns null while the result depends on such a check.</summary>
    private static SeedPorts? PortsOf(DialEnd? tcp, PortVerdict? udp) =>
        (tcp, udp) switch
        {
            (DialEnd.Connected, _) => SeedPorts.Open,
            (DialEnd.Rejected, _) => SeedPorts.Rejected,
            (null, _) or (_, null) => null,
            (_, PortVerdict.Rejected) => SeedPorts.Rejected,
            (DialEnd.Refused or DialEnd.Ignored, PortVerdict.Closed) => SeedPorts.Closed,
            _ => SeedPorts.Silent,
        };

    private void CheckTcp(NodeIdentity other, Action<DialEnd> ended) =>
        member.Begin(
            new CheckTcpPort(other.EndPoint, StreamSettings.ConnectTimeoutOn(OperatingSystem.IsWindows())),
            (end, _) =>
            {
                paths.NoteDial(other, end);
                ended(end);
            }
        );

    /// <summary>
    /// Checks a UDP port. A closed port also answers the earlier checks of that port that still wait, because a machine that limits its ICMP errors may
    /// answer only the latest check.
    /// </summary>
    private void CheckUdp(NodeIdentity other, Action<PortVerdict> judged)
    {
        var check = new UdpCheck(other.EndPoint, judged);
        _udpChecks.Add(check);
        member.Begin(new CheckUdpPort(check.Port, member.Options.BindEndPoint.Address), End);

        void End(bool isClosed, Exception? fault)
        {
            var verdict =
                fault is UnauthorizedAccessException ? PortVerdict.Rejected
                : isClosed ? PortVerdict.Closed
                : PortVerdict.Unknown;
            var answered = _udpChecks
                .Take(_udpChecks.IndexOf(check) + 1)
                .Where(one => one == check || (isClosed && one.Port.Equals(check.Port)))
                .ToList();
            _udpChecks.RemoveAll(answered.Contains);
            answered.ForEach(one => one.Judged(verdict));
        }
    }

    /// <summary>Discounts a closed UDP port where a firewall rejects TCP, because that firewall's answer to a datagram looks like a closed port.</summary>
    private PortVerdict WithRejections(NodeIdentity other, PortVerdict udp) =>
        udp == PortVerdict.Closed && table.Find(other) is { IsTcpRejected: true }
            ? PortVerdict.Rejected
            : udp;

    /// <summary>
    /// Confirms a closed UDP port over TCP. A refused connection confirms it at once. A silent stream confirms it after a timeout, because TCP may be blocked
    /// or a proxy may accept for any address, but not where UDP seems blocked or a firewall rejects TCP.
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

    /// <summary>One check of a UDP port. It is no record, because two checks are never equal.</summary>
    private sealed class UdpCheck(IPEndPoint port, Action<PortVerdict> judged)
    {
        public IPEndPoint Port => port;
        public Action<PortVerdict> Judged => judged;
    }

    /// <summary>A closed UDP port that awaits confirmation by a refused or silent stream.</summary>
    private sealed record ClosedPort(PeerPath Path, long Since, long Until, bool NeedsRefusal, Action Ended);
}
