namespace Swim.Host;

/// <summary>
/// The event that the other machine has closed an open connection. Each event is a separate object, so that a late verdict cannot be applied to
/// another closure.
/// </summary>
/// <param name="process">The process at the other end.</param>
/// <param name="wasReset">Whether the connection was reset, and not closed gracefully. A firewall can only reset a connection.</param>
internal sealed class Closure(NodeIdentity process, bool wasReset)
{
    public NodeIdentity Process => process;
    public bool WasReset => wasReset;
}

/// <summary>
/// R16.10: what a member has observed of one process or seed. <see cref="SignTable"/> and <see cref="PortProbe"/> write the signs, and
/// <see cref="Verdicts"/> says what they prove. Times are those of the member's clock. The time of a check is its beginning, because only a check that
/// has begun after an event says anything about that event.
/// </summary>
internal sealed class Signs(NodeIdentity process)
{
    public const long Never = long.MinValue / 2;

    /// <summary>The process, or the address of a seed.</summary>
    public NodeIdentity Process => process;

    /// <summary>The latest check that has found the UDP port closed.</summary>
    public long UdpClosedAt { get; set; } = Never;

    /// <summary>The latest check of the UDP port that a firewall has answered.</summary>
    public long UdpRejectedAt { get; set; } = Never;

    /// <summary>The latest check of the TCP port that was refused.</summary>
    public long TcpRefusedAt { get; set; } = Never;

    /// <summary>What the checks of both ports have shown; null until such a check has ended.</summary>
    public SeedPorts? Ports { get; set; }

    /// <summary>When a check has last set <see cref="Ports"/>.</summary>
    public long PortsAt { get; set; } = Never;

    /// <summary>How the channel's last open connection was closed; null if the messenger has reported no closure.</summary>
    public Closure? Closure { get; set; }

    public long ClosureAt { get; set; } = Never;

    /// <summary>The time from which a closed port explains the closure; null while that needs contact with a third member.</summary>
    public long? ContactAt { get; set; }

    /// <summary>Whether datagrams have passed at a check for this closure. Otherwise the port of a running process may look closed.</summary>
    public bool IsPathTrusted { get; set; }

    /// <summary>When a packet of the process has last come. It is recorded only after a closure.</summary>
    public long HeardAt { get; set; } = Never;

    /// <summary>When the process became Down without leaving. If this member has not seen that, it is the time at which a caller began to wait for it.</summary>
    public long? SilentSince { get; set; }

    /// <summary>Whether the process was suspected just after this member's start, and has not refuted that.</summary>
    public bool WasSuspectedAtStart { get; set; }

    /// <summary>The earliest time of the next check for <see cref="AwaitedVerdict.Ended"/> of a silent member.</summary>
    public long NextEndCheckAt { get; set; }

    /// <summary>The earliest time of the next check for <see cref="AwaitedVerdict.Lost"/>.</summary>
    public long NextLossCheckAt { get; set; }
}
