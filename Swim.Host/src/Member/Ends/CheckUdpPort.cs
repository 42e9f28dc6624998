using System.Net;

namespace Swim.Host;

/// <summary>Asks the machine of an endpoint whether that UDP port is closed. The result is true if it is.</summary>
/// <param name="Source">The local address to send from, so that firewalls treat the check like the member's packets; null for any address.</param>
internal sealed record CheckUdpPort(IPEndPoint EndPoint, IPAddress? Source = null) : Errand<bool>
{
    /// <summary>How long the check waits for the answer. Linux may send only one answer a second, so the timeout is longer than a second.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1.1);
}
