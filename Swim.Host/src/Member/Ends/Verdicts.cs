namespace Swim.Host;

/// <summary>A verdict on a silent process for which a lease or a cache can wait.</summary>
internal enum AwaitedVerdict
{
    /// <summary>Its port is closed, which <see cref="MemberSilence.IsPortClosed"/> then says.</summary>
    Ended,

    /// <summary>It is in <see cref="SignTable.Lost"/>.</summary>
    Lost,
}

/// <summary>What the evidence says about a process (R20.11).</summary>
internal enum Fate
{
    /// <summary>The process may be running, or may have ended.</summary>
    Unknown,

    /// <summary>The process is running, because it is connected or has sent a packet since its connection was closed.</summary>
    Heard,

    /// <summary>The process seems to have ended, but a firewall that rejects all packets of this member would look the same.</summary>
    Rejected,
    Ended,
}

/// <summary>What the check of a seed's UDP and TCP ports has shown.</summary>
internal enum SeedPorts
{
    /// <summary>The check proves nothing, as when the machine does not answer or cannot be reached.</summary>
    Silent,

    /// <summary>No process runs there. The UDP port is closed, and TCP is reset, dropped, turned off, or closed by a sidecar.</summary>
    Closed,

    /// <summary>A firewall rejects the check, so a process may be running behind the firewall.</summary>
    Rejected,

    /// <summary>Something has accepted the TCP connection.</summary>
    Open,
}

/// <summary>
/// R16.10: says what the <see cref="Signs"/> of a process prove. The more harm a wrong verdict does, the more signs it needs.
/// <list type="bullet">
/// <item><i>Crashed</i> permits a suspicion or a Down, which the process can refute.</item>
/// <item><i>Ended</i> permits shortening a lease, failing a call, and clearing a cache once.</item>
/// <item><i>Vacant</i> permits founding a cluster, and ending the search of a handover.</item>
/// <item><i>Lost</i> permits continuing without a quorum.</item>
/// </list>
/// </summary>
internal static class Verdicts
{
    /// <summary>How long the evidence of a loss must last. A firewall, a readiness probe or an outage of a database can forge it for a while.</summary>
    public static readonly TimeSpan EvidenceTime = TimeSpan.FromMinutes(2);

    /// <summary>How long a seed's refusal or a firewall's rejection counts if it is not repeated. After that time it is silence.</summary>
    public static readonly TimeSpan RefusalLifetime = TimeSpan.FromSeconds(30);

    /// <summary>How long after a closure packets are ignored, because they may have been sent before the connection was closed.</summary>
    public static readonly TimeSpan FlightTime = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// R14.12, R14.13: whether a member that has not answered a Ping since the given time has crashed. The UDP port of a paused member looks closed too if it
    /// forwards only TCP, or if a firewall passes only known flows. But its machine still accepts connections.
    /// </summary>
    public static bool HasCrashed(Signs signs, long since) =>
        signs.UdpClosedAt >= since && signs.TcpRefusedAt >= since;

    /// <summary>
    /// R20.11: whether a process has ended, after its connection was closed and the next connection has failed. A sidecar that restarts and a firewall that
    /// resets look the same over TCP, so the UDP port decides. A firewall around this member can fake a closed port too, but would do so for all other members
    /// alike. So after a reset, a closed port counts only after contact with a third member.
    /// </summary>
    public static Fate FateOf(Signs signs) =>
        signs switch
        {
            _ when signs.HeardAt >= signs.ClosureAt + FlightTime.Ticks => Fate.Heard,
            { IsPathTrusted: false } => Fate.Unknown,
            _ when signs.UdpClosedAt >= signs.ContactAt => Fate.Ended,
            _ when Math.Max(signs.UdpClosedAt, signs.UdpRejectedAt) >= (signs.ContactAt ?? signs.ClosureAt) =>
                Fate.Rejected,
            _ => Fate.Unknown,
        };

    /// <summary>R17.12: combines the checks of a seed's two ports, which have begun at the given time. A vacant seed is <see cref="SeedPorts.Closed"/>.</summary>
    public static SeedPorts PortsOf(Signs signs, long since, DialEnd tcp) =>
        tcp switch
        {
            DialEnd.Connected => SeedPorts.Open,
            _ when tcp == DialEnd.Rejected || signs.UdpRejectedAt >= since => SeedPorts.Rejected,
            DialEnd.Refused or DialEnd.Ignored or DialEnd.Closed when signs.UdpClosedAt >= since =>
                SeedPorts.Closed,
            DialEnd.Closed => SeedPorts.Open,
            _ => SeedPorts.Silent,
        };

    /// <summary>
    /// R17.8: whether an address whose UDP port is closed is vacant, judged by a request over a stream. A refusal shows that at once. So does a long silence,
    /// because TCP may be blocked, or a proxy may accept for any address.
    /// </summary>
    public static bool IsVacant(PeerPath path, long since, bool countsSilence) =>
        !path.IsTcpRejected
        && (
            (path.RefusedAt >= since && path.RefusedAt >= path.FrameHeardAt)
            || (countsSilence && path.FrameHeardAt < since)
        );

    /// <summary>R22.17: whether a silent process is lost. Silence alone proves nothing.</summary>
    /// <param name="unlistedFor">For how long the seeds have no longer listed the process.</param>
    public static bool IsLost(Signs signs, TimeSpan unlistedFor, long now) =>
        signs.SilentSince + EvidenceTime.Ticks is { } from
        && now >= from
        && (unlistedFor >= EvidenceTime || (signs.Ports == SeedPorts.Closed && signs.PortsAt >= from));
}
