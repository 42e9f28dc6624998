using System.Net;

namespace Swim.Host;

/// <summary>Opens a TCP connection to an endpoint, and sends nothing. A member that runs there ignores such a connection.</summary>
/// <param name="Timeout">How long the check waits for an answer.</param>
/// <param name="HoldTime">How long the check keeps the connection, to see whether the other end closes it.</param>
internal sealed record CheckTcpPort(IPEndPoint EndPoint, TimeSpan Timeout, TimeSpan HoldTime = default)
    : Errand<DialEnd>;
