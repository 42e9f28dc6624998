using System.Net;

namespace Swim.Host;

/// <summary>Asks the machines of these endpoints whether their UDP ports are closed. The result is true if all of them are.</summary>
/// <param name="Source">The address to ask from, so that firewalls treat the question like the member's packets; null for any.</param>
internal sealed record CheckPortsClosed(IReadOnlyList<IPEndPoint> EndPoints, IPAddress? Source = null)
    : Errand<bool>
{
    /// <summary>How long the check waits for the answers. Linux may send only one a second, which must arrive within the check.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1.1);
}
