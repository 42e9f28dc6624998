using System.Net;

namespace Swim.Host;

/// <summary>Opens a TCP connection to an endpoint, and closes the connection at once. A member that runs there ignores such a connection.</summary>
/// <param name="Timeout">How long the check waits for an answer.</param>
internal sealed record CheckTcpPort(IPEndPoint EndPoint, TimeSpan Timeout) : Errand<DialEnd>;
