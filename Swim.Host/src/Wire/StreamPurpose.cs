namespace Swim.Host;

/// <summary>
/// What a frame is for, which decides what follows if its destination cannot be connected to (R16.9). A connection that several frames wait
/// for has the first of their purposes in this order.
/// </summary>
internal enum StreamPurpose
{
    /// <summary>A sync or shared items. After a failure such frames fail at once for a moment.</summary>
    Exchange,

    /// <summary>A probe. It is always tried, as it may have no other way.</summary>
    Probe,

    /// <summary>A packet that usually is a datagram (R16.8). It may be lost like one, so its failure is not logged.</summary>
    Copy,

    /// <summary>An Announce. It is always tried, and a failure is not logged, as no member may run there.</summary>
    Announce,

    /// <summary>The Ping that opens a watch (R14.13). It gets a connection of its own, whose end is reported.</summary>
    Watch,
}

/// <summary>How an attempt to open a TCP connection has ended.</summary>
internal enum DialEnd
{
    /// <summary>An error that says nothing about the port, such as an unreachable machine.</summary>
    Failed,

    /// <summary>No answer has come in time.</summary>
    Ignored,

    /// <summary>A reset has come, as from a machine on which nothing listens at the port.</summary>
    Refused,

    /// <summary>A firewall has answered with an ICMP error, or has forbidden the attempt on this machine.</summary>
    Rejected,
    Connected,

    /// <summary>The connection was accepted and closed without a word, as by a sidecar whose process has ended.</summary>
    Closed,
}

/// <summary>A stream that could not be connected.</summary>
/// <param name="Member">The member that its frames were for.</param>
/// <param name="Purpose">What they were for.</param>
/// <param name="End">How the attempt has ended.</param>
/// <param name="Reason">The error, for the log.</param>
internal sealed record DialFailure(NodeIdentity Member, StreamPurpose Purpose, DialEnd End, string Reason);
