using System.Net;

namespace Swim.Host;

/// <summary>Limits the connections that others have opened to a member, in all and from one address.</summary>
internal sealed class IncomingLimits(StreamSettings settings, NodeTelemetry telemetry)
{
    /// <summary>
    /// Makes room for a new connection. At a limit, the oldest silent connection is closed, so that a port scanner cannot keep members out. Returns false if
    /// a limit is reached and no connection is silent.
    /// </summary>
    /// <param name="links">All connections, the oldest first.</param>
    /// <param name="from">The address of the new connection.</param>
    /// <param name="remove">Removes a connection that has been closed.</param>
    public bool TryMakeRoom(List<TcpLink> links, IPAddress from, Action<TcpLink> remove)
    {
        var incoming = links.FindAll(link => link.IsIncoming);

        // Members do not count, because all of them have one address on one machine or behind a sidecar.
        var fromThere = incoming.FindAll(link =>
            link.Remote.Address.Equals(from) && !link.Connection.IsFromMember
        );
        var isAddressFull = fromThere.Count >= settings.MaxIncomingPerAddress;

        if (!isAddressFull && incoming.Count < settings.MaxIncoming)
        {
            return true;
        }

        telemetry.StreamRefused(
            isAddressFull ? StreamRefusal.TooManyFromAddress : StreamRefusal.TooManyConnections
        );

        if ((isAddressFull ? fromThere : incoming).Find(link => link.IsSilent) is not { } silent)
        {
            return false;
        }

        silent.Connection.Close();
        silent.Socket!.Close(timeout: 0);
        remove(silent);
        return true;
    }
}
