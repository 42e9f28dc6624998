using System.Net;

namespace Swim.Host;

/// <summary>Asks the machines of these endpoints whether their UDP ports are closed. The result is true if all of them are.</summary>
/// <param name="Source">The local address to send from, so that firewalls treat the check like the member's packets; null for any address.</param>
internal sealed record CheckPortsClosed(IReadOnlyList<IPEndPoint> EndPoints, IPAddress? Source = null)
    : Errand<bool>
{
    /// <summary>How long the check waits for the answers. Linux may send only one answer a second, so the timeout is longer than a second.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1.1);
}
