namespace Swim.FaultSimulation;

/// <summary>
/// R14.12, R14.13, R16.10: judges each member that <see cref="SwimNodeOptions.FastCrashDetection"/> declares Down before its suspicion is over. A crash has
/// two signs, which are a closed port and a refused stream. If that member is running, a fault must have forged both signs on its path during the
/// probe or the examination.
/// </summary>
internal sealed class EarlyDowns(FaultRun run)
{
    // How long the check of a port waits for the signs of a crash. A verdict can therefore belong to a probe before the latest probe.
    private const double CheckSeconds = 3;

    /// <summary>How many members were declared Down early after their process had ended.</summary>
    public int OfEnded { get; private set; }

    /// <summary>How many probes of a running member have failed while only its port looked closed.</summary>
    public int MisleadingProbes { get; private set; }

    private double Now => run.Cluster.Seconds;

    public void Follow(VirtualProcess prober)
    {
        List<FailedProbe> failed = [];
        Dictionary<IPEndPoint, double> tcpCheckedAt = [];
        prober.TcpChecked += port => tcpCheckedAt[port] = Now;

        // A member probes one peer at a time, so a probe has begun after the end of the one before.
        var lastEndedAt = Now;
        prober.ProbeEnded += probe =>
        {
            if (probe.RoundTrip is null)
            {
                failed.Add(new(probe.Target, lastEndedAt, Now));
                MisleadingProbes += IsMisleading(prober, failed[^1]) ? 1 : 0;
            }

            lastEndedAt = Now;
        };
        prober.Told += occurred =>
        {
            if (
                occurred is
                { Kind: SwimEventKind.MemberDown, Cause: ChangeCause.ClosedPort, Identity: var identity }
            )
            {
                var examinedAt = tcpCheckedAt.GetValueOrDefault(identity.EndPoint, double.MinValue);
                Judge(prober, identity, failed.FindAll(one => one.Target == identity), examinedAt);
            }
        };
    }

    private bool IsMisleading(VirtualProcess prober, FailedProbe probe) =>
        FindRunning(probe.Target) is { } target
        && LooksClosed(prober, target, probe.BeganAt)
        && !LooksRefused(prober, target, probe.BeganAt);

    /// <summary>Checks that an early Down was justified. A failure is thrown later, because the member catches what its callbacks throw.</summary>
    private void Judge(
        VirtualProcess prober,
        NodeIdentity identity,
        List<FailedProbe> probes,
        double tcpCheckedAt
    )
    {
        if (FindRunning(identity) is not { } target)
        {
            OfEnded++;
            return;
        }

        var since = probes.Find(one => one.EndedAt >= probes[^1].EndedAt - CheckSeconds)?.BeganAt ?? Now;

        // An examination checks the UDP port just before the TCP port.
        if (tcpCheckedAt >= Now - CheckSeconds)
        {
            since = Math.Min(since, tcpCheckedAt - CheckUdpPort.AnswerTimeout.TotalSeconds);
        }

        if (!LooksClosed(prober, target, since) || !LooksRefused(prober, target, since))
        {
            var failure =
                $"Down too early: {prober} takes {target} for crashed, although that process is running";
            run.Cluster.After(0, () => Assert.Fail(failure));
        }
    }

    private VirtualProcess? FindRunning(NodeIdentity identity) =>
        run.Fleet.Running.Find(one => one.IsRunning && one.Identity == identity);

    private bool LooksClosed(VirtualProcess prober, VirtualProcess target, double since) =>
        target.Machine.RejectsNewFlows || IsHit(prober, target, since, Harm.ForgedEnd | Harm.NoDatagrams);

    private bool LooksRefused(VirtualProcess prober, VirtualProcess target, double since) =>
        IsHit(prober, target, since, Harm.ForgedEnd | Harm.BrokenTcp);

    /// <summary>
    /// Whether a fault with this harm has hit the path to the target. A sign is forged only while its fault is in force, and not while the cluster
    /// recovers.
    /// </summary>
    private bool IsHit(VirtualProcess prober, VirtualProcess target, double since, Harm harm) =>
        run
            .Timeline.During(harm, since, Now)
            .Any(fault => since <= fault.Until && fault.Hits(prober, target));

    private sealed record FailedProbe(NodeIdentity Target, double BeganAt, double EndedAt);
}
