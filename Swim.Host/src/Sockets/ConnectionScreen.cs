using System.Net;

namespace Swim.Host;

/// <summary>R18.6: refuses connections from outside the allowed networks before anything is read from them.</summary>
/// <param name="networks">The allowed networks.</param>
/// <param name="report">Is called with a refused address, at most ten times a second, because each call is queued for the loop.</param>
internal sealed class ConnectionScreen(NetworkSet networks, Action<NodeIdentity> report)
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(100);

    private TimeSpan _nextReportAt;

    public bool Admits(IPEndPoint remote, TimeSpan now)
    {
        if (networks.Allows(remote.Address))
        {
            return true;
        }

        if (now >= _nextReportAt && remote.Port != 0 && !SwimNodeOptions.IsAny(remote.Address))
        {
            _nextReportAt = now + ReportInterval;
            report(NodeIdentity.Unknown(remote));
        }

        return false;
    }
}
