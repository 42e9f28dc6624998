namespace Swim.Host;

/// <summary>
/// R16.10: checks the ports of other members and of seeds, and writes the answers into their <see cref="Signs"/>. A machine limits its ICMP errors, so one
/// closed port answers all that have asked.
/// </summary>
internal sealed class PortProbe(HostedMember member) : Feature
{
    // The round trips to wait for an answer over a new stream: up to three, and one more for the time to handle them.
    private const int RoundTripsOfStream = 4;
    private static readonly TimeSpan MinSilence = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxSilence = TimeSpan.FromMilliseconds(500);

    // How long to wait for a connection to be refused. Windows reports a refusal only after two seconds.
    private static readonly TimeSpan RefusalTimeout = StreamSettings.ConnectTimeoutOn(isWindows: true);

    // A sidecar accepts each connection, and closes it within this time if the far port refuses. A member keeps a silent connection for longer.
    private static readonly TimeSpan SidecarTime = TimeSpan.FromMilliseconds(500);

    // A check without an answer leaves a closed port standing for this long, because the machine may have used up its ICMP errors.
    private static readonly TimeSpan AnswerLifetime = TimeSpan.FromSeconds(6);

    // The checks of UDP ports that wait for an answer, the earliest first.
    private readonly List<UdpCheck> _udpChecks = [];
    private readonly List<StreamCheck> _streamChecks = [];

    private long Now => member.Clock.Now;

    /// <summary>Checks a UDP port, unless a check since the given time has found it closed. Then the callback runs at once.</summary>
    public void CheckUdp(Signs signs, long since, Action ended)
    {
        if (signs.UdpClosedAt >= since)
        {
            ended();
            return;
        }

        var check = new UdpCheck(signs, Now, ended);
        _udpChecks.Add(check);
        member.Begin(
            new CheckUdpPort(signs.Process.EndPoint, member.Options.BindEndPoint.Address),
            (isClosed, fault) =>
                OnUdpAnswer(check, isClosed, isForbidden: fault is UnauthorizedAccessException)
        );
    }

    public void CheckTcp(Signs signs, Action<DialEnd> ended, TimeSpan holdTime = default)
    {
        var since = Now;
        var timeout = StreamSettings.ConnectTimeoutOn(OperatingSystem.IsWindows());
        member.Begin(new CheckTcpPort(signs.Process.EndPoint, timeout, holdTime), (end, _) =>
        {
            member.Paths.NoteDial(signs.Process, end);
            signs.TcpRefusedAt = Math.Max(signs.TcpRefusedAt, end == DialEnd.Refused ? since : Signs.Never);
            ended(end);
        });
    }

    /// <summary>Checks both ports, and calls back within about three seconds, when <see cref="Signs.Ports"/> has the result.</summary>
    public void CheckBoth(Signs signs, Action ended)
    {
        var since = Now;
        DialEnd? tcp = member.Options.Streams ? null : DialEnd.Ignored;
        var hasUdpEnded = false;

        // TCP asks first, because a firewall that limits its ICMP errors may answer only the first packet.
        if (tcp is null)
        {
            CheckTcp(signs, end => Conclude(end, hasUdpEnded), SidecarTime);
        }

        CheckUdp(signs, since, () => Conclude(tcp, isUdpOver: true));

        void Conclude(DialEnd? end, bool isUdpOver)
        {
            (tcp, hasUdpEnded) = (end, isUdpOver);

            if (end is not null && isUdpOver)
            {
                NotePorts(signs, Verdicts.PortsOf(signs, since, end.Value));
                ended();
            }
        }
    }

    /// <summary>
    /// Asks over a stream at an address whose UDP port was found closed, and calls back only if the address is vacant. Silence does not count where UDP seems
    /// blocked, because a port that forwards only TCP looks closed too.
    /// </summary>
    public void CheckStream(NodeIdentity other, PeerPath path, long since, Action vacant)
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

        var needsRefusal = path.TcpFallbacks > 0 || member.Paths.HearsOnlyStreams;
        var silence = Math.Min(MinSilence.Ticks + (RoundTripsOfStream * (Now - since)), MaxSilence.Ticks);
        var until = Now + (needsRefusal ? RefusalTimeout.Ticks : silence);
        _streamChecks.Add(new StreamCheck(path, since, until, needsRefusal, vacant));
        DueAt = 0;
    }

    public override void Noticed(Finding finding)
    {
        if (_streamChecks.Count > 0 && finding is Finding.SocketFault)
        {
            DueAt = 0;
        }
    }

    public override void Tick()
    {
        foreach (var check in _streamChecks.ToList())
        {
            var isOver = Now >= check.Until;
            var isVacant = Verdicts.IsVacant(check.Path, check.Since, isOver && !check.NeedsRefusal);

            if (!isVacant && !isOver)
            {
                DueAt = Math.Min(DueAt, check.Until);
            }
            else if (_streamChecks.Remove(check) && isVacant)
            {
                check.Vacant();
            }
        }
    }

    /// <summary>A closed port also answers the earlier checks of that port, because the machine may answer only the latest check.</summary>
    private void OnUdpAnswer(UdpCheck check, bool isClosed, bool isForbidden)
    {
        var port = check.Signs.Process;
        var answered = _udpChecks
            .Take(_udpChecks.IndexOf(check) + 1)
            .Where(one => one == check || (isClosed && one.Signs.Process.HasSameAddress(port)))
            .ToList();
        _udpChecks.RemoveAll(answered.Contains);

        // The answer of a firewall that rejects TCP looks like a closed port.
        var isRejected = isForbidden || (isClosed && member.Paths.IsTcpRejected(port));

        foreach (var signs in answered.Select(one => one.Signs))
        {
            if (isRejected)
            {
                signs.UdpRejectedAt = Math.Max(signs.UdpRejectedAt, check.BeganAt);
            }
            else if (isClosed)
            {
                signs.UdpClosedAt = check.BeganAt;
            }
        }

        answered.ForEach(one => one.Ended());
    }

    /// <summary>
    /// A rejection outlasts the answers that follow it, because a firewall limits its ICMP errors, and because the process behind a firewall that opens may have a
    /// cluster that this member has yet to join.
    /// </summary>
    private void NotePorts(Signs signs, SeedPorts ports)
    {
        var lifetime = (signs.Ports, ports) switch
        {
            (SeedPorts.Closed, SeedPorts.Silent) => AnswerLifetime,
            (SeedPorts.Rejected, SeedPorts.Silent or SeedPorts.Open) => Verdicts.RefusalLifetime,
            _ => TimeSpan.Zero,
        };

        if (Now - signs.PortsAt >= lifetime.Ticks)
        {
            (signs.Ports, signs.PortsAt) = (ports, Now);
        }
    }

    /// <summary>One check of a UDP port. It is no record, because two checks are never equal.</summary>
    private sealed class UdpCheck(Signs signs, long beganAt, Action ended)
    {
        public Signs Signs => signs;
        public long BeganAt => beganAt;
        public Action Ended => ended;
    }

    private sealed record StreamCheck(
        PeerPath Path,
        long Since,
        long Until,
        bool NeedsRefusal,
        Action Vacant
    );
}
